package tracking

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// BenchmarkNodesJoin adds 500 nodes to a cluster of 5,000 with 20 DaemonSets, decides, and chooses
// the nodes to hold. It is the most that one cycle may see.
func BenchmarkNodesJoin(b *testing.B) {
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")},
		[]v1alpha1.PacePolicy{kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Nodes = &v1alpha1.Nodes{Hold: true} })})
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		b.StopTimer()
		tr, e := NewTracker(), engine.New(engine.Config{})
		observe := func(events []engine.Event) {
			for _, ev := range events {
				e.Observe(kubetest.Start, ev)
			}
		}
		observe(tr.NodesHoldable(kubetest.Start, true))
		observe(tr.Rules(rules))
		for i := range 20 {
			observe(tr.DaemonSet(kubetest.Start, kubetest.DaemonSet(fmt.Sprint("agent-", i))))
		}
		for i := range 5000 {
			observe(tr.Node(kubetest.Start, kubetest.Node(fmt.Sprint("old-", i), allocatable("4", "8Gi", "110"), func(n *corev1.Node) {
				n.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(-100 * time.Hour))
			})))
		}
		e.Decide(kubetest.Start)
		b.StartTimer()
		for i := range 500 {
			observe(tr.Node(kubetest.Start, kubetest.Node(fmt.Sprint("new-", i), joining, func(n *corev1.Node) { delete(n.Labels, inspect.LabelNodePool) })))
		}
		observe(tr.Advance(kubetest.Start))
		hold, _ := tr.Waiting(e.Decide(kubetest.Start))
		if len(hold) != 500 {
			b.Fatalf("%d nodes to be held, want all 500", len(hold))
		}
	}
}
