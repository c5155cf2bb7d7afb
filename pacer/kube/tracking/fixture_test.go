package tracking

import (
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// makeTracker returns a tracker that knows three nodes, namespace shop, and a PullBudget for Docker
// Hub without a login.
func makeTracker(t *testing.T) *Tracker {
	t.Helper()
	tr := NewTracker()
	tr.Namespace(kubetest.Namespace("shop"))
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default")))
	for _, name := range []string{"n1", "n2", "n3"} {
		tr.Node(kubetest.Start, kubetest.Node(name))
	}
	return tr
}

// podsOf, groupsOf and throttledOf return the events of one kind.
func podsOf(events []engine.Event) []engine.Pod {
	var out []engine.Pod
	for _, ev := range events {
		if ev.Pod != nil {
			out = append(out, *ev.Pod)
		}
	}
	return out
}

func groupsOf(events []engine.Event) []engine.Group {
	var out []engine.Group
	for _, ev := range events {
		if ev.Group != nil {
			out = append(out, *ev.Group)
		}
	}
	return out
}

func throttledOf(events []engine.Event) []engine.PullFailed {
	var out []engine.PullFailed
	for _, ev := range events {
		if ev.Failed != nil && ev.Failed.Class == feedback.Throttled {
			out = append(out, *ev.Failed)
		}
	}
	return out
}
