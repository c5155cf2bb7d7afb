package inspect

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/spegel"
)

// PeerMirrors are the peer-to-peer mirrors of a cluster.
type PeerMirrors struct {
	Spegels  []*corev1.PodSpec
	Embedded bool
}

// Serve reports whether nodes serve each other the images of all hosts.
func (m PeerMirrors) Serve(hosts []string) bool {
	return !slices.ContainsFunc(hosts, func(host string) bool { return !m.serveHost(host) })
}

// serveHost reports whether nodes serve each other the images of a host.
//
// The API server does not show every mirror's registries: those of k3s and RKE2 are in a file on each node. Such a mirror
// is assumed to serve only Docker Hub, whose probe results correct a wrong assumption. For a registry that reports no
// limit, the same mistake would stop all pacing unnoticed.
func (m PeerMirrors) serveHost(host string) bool {
	hidden := m.Embedded
	for _, spec := range m.Spegels {
		coverage := spegel.CoverageOf(spec, host)
		if coverage == spegel.Mirrored {
			return true
		}
		hidden = hidden || coverage == spegel.Unknown
	}
	return hidden && host == core.DockerHub
}

// RunsSpegel reports whether pods like this are those of Spegel.
func RunsSpegel(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.Containers, spegel.IsContainer)
}

// IsSpegel reports whether a DaemonSet is Spegel. The name of an image proves nothing, because any tenant can choose it. So
// the DaemonSet must be where operators install Spegel, or have been admitted with a directory of the node: Spegel needs
// containerd's socket, and whoever may mount that controls the node anyway.
func IsSpegel(set *appsv1.DaemonSet) bool {
	spec := &set.Spec.Template.Spec
	if !RunsSpegel(spec) {
		return false
	}
	if set.Namespace == "spegel" || set.Namespace == metav1.NamespaceSystem {
		return true
	}
	admitted := set.Status.ObservedGeneration == set.Generation && set.Status.UpdatedNumberScheduled > 0
	return admitted && slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.HostPath != nil })
}

// HasEmbeddedMirror reports whether k3s or RKE2 runs its registry mirror on a node. Source:
// pkg/spegel of k3s, which RKE2 uses too.
func HasEmbeddedMirror(n *corev1.Node) bool {
	return n.Labels["p2p.k3s.cattle.io/enabled"] == "true" || n.Labels["p2p.rke2.cattle.io/enabled"] == "true"
}
