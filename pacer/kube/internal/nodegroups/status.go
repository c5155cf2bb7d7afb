// Package nodegroups reads the node groups in the status of cluster-autoscaler, and relates them to nodes.
package nodegroups

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/yaml"
)

const (
	// maxBytes is the most that a ConfigMap can hold.
	maxBytes = 1 << 20
	// maxNodes is more than any node group has. It keeps sums from overflowing.
	maxNodes = 1_000_000
)

// Status is the part of the status that says which nodes can come. It leaves out the times, which change with every write.
type Status struct {
	// Nodes is how many nodes the whole cluster has, including those of no group.
	Nodes  int
	Groups []Group // sorted by ID
}

// Group is a node group.
type Group struct {
	// ID is the cloud provider's name for it, which may be a URL.
	ID string
	// Registered is how many of its nodes exist. Starting is how many of those are not ready yet, or have a startup taint.
	Registered, Starting int
	// Pending is how many nodes are requested and have not registered, without those that cluster-autoscaler has given up on.
	Pending int
	// BelowMax says that more nodes may be requested.
	BelowMax bool
}

// HasNodesOnTheirWay reports whether nodes were requested that take no pods yet.
func (g Group) HasNodesOnTheirWay() bool { return g.Pending > 0 || g.Starting > 0 }

// CanGrow reports whether pods that find no capacity can expect some from the group.
func (g Group) CanGrow() bool { return g.BelowMax || g.HasNodesOnTheirWay() }

// document is what cluster-autoscaler writes (clusterstate/api/types.go).
type document struct {
	AutoscalerStatus string `json:"autoscalerStatus"`
	ClusterWide      struct {
		Health health `json:"health"`
	} `json:"clusterWide"`
	NodeGroups []struct {
		Name   string `json:"name"`
		Health health `json:"health"`
	} `json:"nodeGroups"`
}

type health struct {
	NodeCounts struct {
		Registered struct {
			Total      uint32 `json:"total"`
			NotStarted uint32 `json:"notStarted"`
		} `json:"registered"`
		LongUnregistered uint32 `json:"longUnregistered"`
	} `json:"nodeCounts"`
	CloudProviderTarget uint32  `json:"cloudProviderTarget"`
	MaxSize             *uint32 `json:"maxSize"`
}

// Parse reads the key "status" of the ConfigMap. It fails for the text format of older versions, and while
// cluster-autoscaler is initializing.
func Parse(text string) (*Status, error) {
	if len(text) > maxBytes {
		return nil, fmt.Errorf("the status has %d bytes, which is more than a ConfigMap holds", len(text))
	}
	var d document
	if err := yaml.Unmarshal([]byte(text), &d); err != nil {
		return nil, fmt.Errorf("the status is not in the YAML format: %w", err)
	}
	if d.AutoscalerStatus != "Running" {
		return nil, errors.New("the status does not say Running")
	}
	status := &Status{Nodes: count(d.ClusterWide.Health.NodeCounts.Registered.Total)}
	for _, g := range d.NodeGroups {
		if g.Name == "" || g.Health.MaxSize == nil {
			return nil, errors.New("a node group lacks its name or maxSize")
		}
		nodes := g.Health.NodeCounts
		status.Groups = append(status.Groups, Group{
			ID:         g.Name,
			Registered: count(nodes.Registered.Total),
			Starting:   count(nodes.Registered.NotStarted),
			Pending:    max(0, count(g.Health.CloudProviderTarget)-count(nodes.Registered.Total)-count(nodes.LongUnregistered)),
			BelowMax:   g.Health.CloudProviderTarget < *g.Health.MaxSize,
		})
	}
	slices.SortStableFunc(status.Groups, func(a, b Group) int { return cmp.Compare(a.ID, b.ID) })
	return status, nil
}

func count(nodes uint32) int { return int(min(nodes, maxNodes)) }
