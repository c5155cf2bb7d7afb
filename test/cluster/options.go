//go:build linux

package cluster

import (
	"context"
	"io"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// Config configures Prepare. The zero value is usable.
type Config struct {
	// LogsDir receives the logs of all processes and is never removed. If it is empty, a temporary
	// folder is used, which Stop removes unless something failed.
	LogsDir string
	// Helpers is a folder that BuildHelpers has filled. If it is empty, the cluster builds its own.
	Helpers string
	// Log receives progress for people. It may be nil.
	Log io.Writer
}

// Options configures Start. The zero value starts only a control plane.
type Options struct {
	// Nodes are started together.
	Nodes []NodeOptions
	// RegistryCA is a PEM bundle that containerd trusts beside the cluster's own
	// CA (see ServerCertificate).
	RegistryCA []byte
	// Registries says how containerd reaches a registry, by the host in image references. Other
	// hosts are reached by their own name on port 443.
	Registries map[string]Registry
	// Peers makes nodes serve images to each other. Each runs a Spegel, and containerd asks it
	// before other mirrors and the registry. It needs two nodes.
	Peers bool
	// Images are on every node from the start, by their full reference. EvictImages keeps them.
	Images map[string]v1.Image
	// Frugal makes the programs of Kubernetes use less processor time and more memory than by default, for a machine that runs
	// several clusters. Pods are admitted, scheduled and pulled as usual. Nodes keep their images in memory, so a reboot loses them.
	Frugal bool
	// Further arguments of the control plane.
	APIServerArgs, ControllerManagerArgs, SchedulerArgs []string
}

// Registry is how containerd reaches one registry.
type Registry struct {
	// Server is the URL of the registry. If it is empty, it is https:// and the host.
	Server string
	// Mirrors are URLs that are asked first, in order.
	Mirrors []string
}

// NodeOptions describes one node.
type NodeOptions struct {
	// Name is the node's name. If it is empty, it is "node-" and a number from 1.
	Name string
	// EgressGroup names the source address that the node and its pods have outside the cluster.
	// Nodes of a group share it.
	EgressGroup string
	// Zone becomes the label topology.kubernetes.io/zone.
	Zone string
	// Labels are further labels.
	Labels map[string]string
	// Taints are in the form key=value:effect or key:effect.
	Taints []string
	// Network, if set, delays the pods' network until it returns. The node is registered but not
	// Ready meanwhile, as with a CNI that comes later.
	Network func(ctx context.Context) error
	// NoDNS starts the node with a name server that never answers.
	NoDNS bool
	// UnlimitedDownloads lifts containerd's limit of three downloads at a time, which all pulls of a node share.
	UnlimitedDownloads bool
	// Kubelet overrides fields of the KubeletConfiguration, by their names there.
	Kubelet map[string]any
}
