package nodegroups

import (
	"maps"
	"regexp"
	"strings"
)

// eksGroup matches the Auto Scaling groups of managed node groups and of eksctl. Both contain the name in the nodes' label.
var eksGroup = regexp.MustCompile(`^(?:eks-(.+)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|eksctl-.+-nodegroup-(.+)-NodeGroup-\w+)$`)

// scaleSetSuffix is how many characters Azure appends to the name of a scale set to name a node.
const scaleSetSuffix = 6

// Name returns what people call the group, and what its nodes are named or labelled after.
func (g Group) Name() string {
	if parts := eksGroup.FindStringSubmatch(g.ID); parts != nil {
		return parts[1] + parts[2]
	}
	// GKE has a URL that ends in "-grp", and Cluster API has "MachineDeployment/namespace/name".
	return strings.TrimSuffix(g.ID[strings.LastIndex(g.ID, "/")+1:], "-grp")
}

// Index finds the group of a node. The status lists neither nodes nor labels, so it goes by names.
type Index map[string]string

// NewIndex returns the index of some groups. Groups that share a name get no nodes.
func NewIndex(groups []Group) Index {
	index := Index{}
	for _, g := range groups {
		index.add(g.Name(), g.ID)
	}
	// kOps calls a group GROUP.CLUSTER on AWS, and labels its nodes with GROUP. Both parts may contain dots.
	prefixes := Index{}
	for _, g := range groups {
		name := g.Name()
		for end, letter := range name {
			if _, taken := index[name[:end]]; letter == '.' && !taken {
				prefixes.add(name[:end], g.ID)
			}
		}
	}
	maps.Copy(index, prefixes)
	return index
}

func (x Index) add(name, id string) {
	if _, taken := x[name]; taken {
		x[name] = ""
	} else if name != "" {
		x[name] = id
	}
}

// GroupOf returns the ID of a node's group, or nothing. pool is the value of the label that names the node's pool.
//
// The longest name wins: with the groups web and web-large, the node web-large-x7k2p belongs to the second.
func (x Index) GroupOf(node, pool string) string {
	if id, ok := x[pool]; ok {
		return id
	}
	for end := len(node) - 1; end > 0; end-- {
		endsScaleSet := len(node)-end == scaleSetSuffix && strings.HasPrefix(node, "aks")
		if node[end] != '-' && !endsScaleSet {
			continue
		}
		if id, ok := x[node[:end]]; ok {
			return id
		}
	}
	return ""
}
