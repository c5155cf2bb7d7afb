// Package mirror recognizes a cluster's registry mirrors, writes the node configuration for them, and tests whether nodes use them.
//
// It operates no mirror, and changes no node.
package mirror

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Kind is a way to mirror a registry, as people call it.
type Kind string

// The kinds of mirror.
const (
	Spegel    Kind = "Spegel"
	Embedded  Kind = "the embedded mirror"
	Dragonfly Kind = "Dragonfly"
	Peers     Kind = "the peer-to-peer mirror" // declared in a PullBudget
	Cache     Kind = "the pull-through cache"
)

// Mirror is what should serve the images of a registry. Kind is empty if no mirror is known.
type Mirror struct {
	Kind     Kind
	Registry string
	Address  string // of a Cache; empty if unknown
}

// Agents are the peer-to-peer mirrors that run in a cluster.
type Agents struct {
	Kind Kind                   // empty if there are none
	Pods map[string]*corev1.Pod // by node
}

// FindAgents looks for peer-to-peer mirrors.
func FindAgents(nodes []corev1.Node, pods []corev1.Pod) Agents {
	a := Agents{Pods: map[string]*corev1.Pod{}}
	if slices.ContainsFunc(nodes, func(n corev1.Node) bool { return inspect.HasEmbeddedMirror(&n) }) {
		a.Kind = Embedded
	}
	for i := range pods {
		p := &pods[i]
		switch {
		case inspect.Finished(p) || p.DeletionTimestamp != nil || p.Spec.NodeName == "":
			continue
		case inspect.RunsSpegel(&p.Spec):
			a.Kind = Spegel
		case slices.ContainsFunc(p.Spec.Containers, runsDragonfly):
			a.Kind = Dragonfly
		default:
			continue
		}
		a.Pods[p.Spec.NodeName] = p
	}
	return a
}

func runsDragonfly(c corev1.Container) bool {
	return strings.Contains(c.Image, "dragonflyoss/client") || strings.Contains(c.Image, "dragonflyoss/dfdaemon")
}

// For returns the mirror of a registry. Nodes ask their peers before a cache.
func (a Agents) For(registry string, budgets []v1alpha1.PullBudget) Mirror {
	m := Mirror{Kind: a.Kind, Registry: registry}
	for _, b := range budgets {
		if inspect.Host(b.Spec.Registry) != registry {
			continue
		}
		detected := slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Peers })
		if b.Spec.Peers == v1alpha1.PeersNever {
			m.Kind = ""
		} else if b.Spec.ServesPeers(detected) {
			m.Kind = cmp.Or(a.Kind, Peers)
		}
		if len(b.Spec.Mirrors) > 0 {
			m.Address = b.Spec.Mirrors[0]
		}
	}
	if m.Address != "" {
		m.Kind = cmp.Or(m.Kind, Cache)
	}
	return m
}

// FindsByDigest reports whether the mirror is Spegel, which serves a digest under any repository name.
func (m Mirror) FindsByDigest() bool { return m.Kind == Spegel || m.Kind == Embedded }
