package tracking

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestPoolsFollowNodes(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	selects := func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"disk": "ssd"} }
	g := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, selects)))[0]
	pools := func(events []engine.Event) (last []core.NodeID, n int) {
		for _, ev := range events {
			if ev.Pool != nil && ev.Pool.ID == g.Pool {
				last, n = ev.Pool.Nodes, n+1
			}
		}
		return last, n
	}
	labelled := func(n *corev1.Node) { n.Labels["disk"] = "ssd" }
	if got, n := pools(tr.Node(kubetest.Start, kubetest.Node("n2", labelled))); n != 1 || !slices.Equal(got, []core.NodeID{"n2"}) {
		t.Errorf("after labelling n2 the pool is %v (%d times), want n2", got, n)
	}
	heartbeat := func(n *corev1.Node) {
		labelled(n)
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, LastHeartbeatTime: metav1.NewTime(kubetest.Start)}}
	}
	if events := tr.Node(kubetest.Start, kubetest.Node("n2", heartbeat)); len(events) != 0 {
		t.Errorf("a heartbeat announced %d events, want none", len(events))
	}
	tainted := func(n *corev1.Node) {
		labelled(n)
		n.Spec.Taints = []corev1.Taint{{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}}
	}
	if got, n := pools(tr.Node(kubetest.Start, kubetest.Node("n2", tainted))); n != 1 || len(got) != 0 {
		t.Errorf("after tainting n2 the pool is %v, want empty", got)
	}
	if _, n := pools(tr.NodeGone("n1")); n != 0 {
		t.Errorf("the end of a node outside announced the pool %d times, want never", n)
	}
}

func TestDaemonPodsGoToTheirNodeAndAreOneGroup(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	daemon := func(node string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			kubetest.Ungated(p)
			p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = "DaemonSet", "agent"
			p.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{
					{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}}}}}}}
		}
	}
	one := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, daemon("n1")))
	two := tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, daemon("n2")))
	if len(groupsOf(two)) != 0 {
		t.Error("the second pod of a DaemonSet announced a group, want the same one")
	}
	if got := []core.NodeID{podsOf(one)[0].Node, podsOf(two)[0].Node}; !slices.Equal(got, []core.NodeID{"n1", "n2"}) {
		t.Errorf("nodes %v, want n1 and n2", got)
	}
	if w := groupsOf(one)[0].Workload; w != "DaemonSet/shop/agent" {
		t.Errorf("workload %s", w)
	}
}
