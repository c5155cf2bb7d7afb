package tracking

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func allocatable(cpu, memory, pods string) func(*corev1.Node) {
	return func(n *corev1.Node) {
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory), corev1.ResourcePods: resource.MustParse(pods)}
	}
}

func asking(cpu, memory string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory)}
	}
}

// TestCapacity counts how many pods with 1 CPU and 1 GiB fit. PerNode is what remains after a DaemonSet pod with 1 CPU.
func TestCapacity(t *testing.T) {
	t.Parallel()
	other := func(i int, node string, size func(*corev1.Pod)) *corev1.Pod {
		return kubetest.Pod("v0", i, size, kubetest.Running(node))
	}
	cases := map[string]struct {
		steps func(*Tracker)
		want  *engine.Capacity
	}{
		"no autoscaler": {func(tr *Tracker) { tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10"))) }, nil},
		"by CPU": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("3500m", "8Gi", "10")))
		}, &engine.Capacity{Pods: 3, Nodes: 1, PerNode: 2}},
		"by memory": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("8", "2Gi", "10")))
		}, &engine.Capacity{Pods: 2, Nodes: 1, PerNode: 2}},
		"by pods": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("8", "8Gi", "1")))
		}, &engine.Capacity{Pods: 1, Nodes: 1}},
		"less what others take": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10")))
			tr.Pod(kubetest.Start, other(1, "n1", asking("2500m", "1Gi")))
		}, &engine.Capacity{Pods: 1, Nodes: 1, PerNode: 3}},
		"again when they are gone": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10")))
			tr.Pod(kubetest.Start, other(1, "n1", asking("2500m", "1Gi")))
			tr.Advance(kubetest.Start)
			tr.PodGone(inspect.PodID(other(1, "n1", asking("2500m", "1Gi"))))
		}, &engine.Capacity{Pods: 4, Nodes: 1, PerNode: 3}},
		"on two nodes": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10")))
			tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "8Gi", "10")))
		}, &engine.Capacity{Pods: 6, Nodes: 2, PerNode: 1}},
		"none that it may not use": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10"), func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{kubetest.NoSchedule("dedicated")} }))
		}, &engine.Capacity{}},
		"none that is not ready any more": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10"), func(n *corev1.Node) { n.Status.Conditions = nil }))
		}, &engine.Capacity{PerNode: 3}},
		"one that is coming": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", nil))
			tr.DaemonSetGone(kubetest.Start, "kube-system", "agent")
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
		}, &engine.Capacity{Pods: 4, Nodes: 1, Coming: 4, PerNode: 4}},
		"one that is coming, less what its DaemonSets take": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", nil))
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
		}, &engine.Capacity{Pods: 3, Nodes: 1, Coming: 3, PerNode: 3}},
		"one that starts": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", nil))
			tr.Node(kubetest.Start, kubetest.Node("n7", allocatable("2", "8Gi", "10"), joining))
		}, &engine.Capacity{Pods: 1, Nodes: 1, Coming: 1, PerNode: 1}},
		"one that starts, on which a DaemonSet's pod is already": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", nil))
			tr.Node(kubetest.Start, kubetest.Node("n7", allocatable("2", "8Gi", "10"), joining))
			tr.Pod(kubetest.Start, kubetest.Pod("v0", 7, asking("1", "0"), kubetest.Running("n7"), func(p *corev1.Pod) {
				p.Namespace, p.OwnerReferences = "kube-system", []metav1.OwnerReference{{Kind: "DaemonSet", Name: "agent", Controller: new(true)}}
			}))
		}, &engine.Capacity{Pods: 1, Nodes: 1, Coming: 1, PerNode: 1}},
		"one that starts, and is full with its DaemonSet": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", nil))
			tr.Node(kubetest.Start, kubetest.Node("n7", allocatable("1", "8Gi", "10"), joining))
		}, &engine.Capacity{}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent", func(d *appsv1.DaemonSet) {
				d.Spec.Template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
			}))
			tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, asking("1", "1Gi")))
			tc.steps(tr)
			tr.Advance(kubetest.Start.Add(time.Second))
			groups := groupsOf(tr.World().Events)
			i := slices.IndexFunc(groups, func(g engine.Group) bool { return g.Revision == "v1" })
			if diff := cmp.Diff(tc.want, groups[i].Capacity); diff != "" {
				t.Errorf("room (-want +got):\n%s", diff)
			}
			if want := (engine.Size{MilliCPU: 1000, Memory: 1 << 30}); groups[i].Size != want {
				t.Errorf("size %+v, want %+v", groups[i].Size, want)
			}
		})
	}
}

// TestPodsWithoutANodeGoAtOnce: pods that fit on no node yet do not wait, whatever they cost. An
// autoscaler, whose objects may be seen later, brings a node for those that it sees.
func TestPodsWithoutANodeGoAtOnce(t *testing.T) {
	t.Parallel()
	tr, e := makeTracker(t), engine.New(engine.Config{})
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 3, Window: &metav1.Duration{Duration: time.Hour}}
	})}, kubetest.Policy("default")))
	for i := range 5 {
		tr.Pod(kubetest.Start, kubetest.Pod("v1", i, func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"kind": "x"} }))
	}
	tr.Advance(kubetest.Start)
	e.Replace(kubetest.Start, tr.World())
	if d := e.Decide(kubetest.Start); len(d.Releases) != 1 || d.Releases[0].Reason != core.Budget || d.Releases[0].Count != 5 {
		t.Errorf("released %+v, want all 5 pods", d.Releases)
	}
}

// TestGrowth checks what an autoscaler adds for pods that need a certain label.
func TestGrowth(t *testing.T) {
	t.Parallel()
	labelled := func(value string) map[string]any {
		return map[string]any{"metadata": map[string]any{"labels": map[string]any{"kind": value}}}
	}
	bundle := []engine.ImageUse{{Image: "docker.io/acme/agent:1", Accounts: []core.AccountID{"docker.io/anonymous"}}}
	cases := map[string]struct {
		steps func(*Tracker)
		want  *engine.Growth
	}{
		"no node, and who adds one is not known": {func(*Tracker) {}, &engine.Growth{}},
		"a node, and nobody adds another": {func(tr *Tracker) {
			tr.Node(kubetest.Start, kubetest.Node("n7", func(n *corev1.Node) { n.Labels["kind"] = "x" }))
		}, nil},
		"a node that is gone": {func(tr *Tracker) {
			tr.Node(kubetest.Start, kubetest.Node("n7", func(n *corev1.Node) { n.Labels["kind"] = "x" }))
			tr.NodeGone("n7")
		}, &engine.Growth{}},
		"a NodePool that fits":     {func(tr *Tracker) { tr.NodePool(kubetest.Start, kubetest.NodePool("a", labelled("x"))) }, &engine.Growth{Bundle: bundle, Announced: true}},
		"a NodePool of other kind": {func(tr *Tracker) { tr.NodePool(kubetest.Start, kubetest.NodePool("a", labelled("y"))) }, &engine.Growth{}},
		"one that is gone": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("a", labelled("x")))
			tr.NodePoolGone(kubetest.Start, "a")
		}, &engine.Growth{}},
		"cluster-autoscaler, by a node that is there": {func(tr *Tracker) {
			tr.AutoscalerStatus(kubetest.Start, inspect.AutoscalerStatus{Runs: true})
			tr.Node(kubetest.Start, kubetest.Node("n7", func(n *corev1.Node) { n.Labels["kind"] = "x" }))
		}, &engine.Growth{Bundle: bundle}},
		"whose nodes have an image from the start": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", labelled("x")))
			tr.Node(kubetest.Start, kubetest.Node("new", joining, kubetest.Listing("acme/base:1")))
			tr.Advance(kubetest.Start)
		}, &engine.Growth{Images: []core.Image{"docker.io/acme/base:1"}, Bundle: bundle, Announced: true}},
		"with a node that first lists what a pod pulled too": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("general", labelled("x")))
			tr.Node(kubetest.Start, kubetest.Node("new", joining, kubetest.Listing("acme/base:1", "acme/web:v1")))
			tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("new"), func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"kind": "x"} }))
			tr.Advance(kubetest.Start)
		}, &engine.Growth{Images: []core.Image{"docker.io/acme/base:1"}, Bundle: bundle, Announced: true}},
		"without DaemonSets": {func(tr *Tracker) {
			tr.NodePool(kubetest.Start, kubetest.NodePool("a", labelled("x")))
			tr.DaemonSetGone(kubetest.Start, "kube-system", "agent")
		}, &engine.Growth{Announced: true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent", func(*appsv1.DaemonSet) {}))
			tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{"kind": "x"} }))
			tc.steps(tr)
			var got *engine.Growth
			for _, p := range tr.pools.byID {
				got = p.growth
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("growth (-want +got):\n%s", diff)
			}
		})
	}
}

func sparesOf(events []engine.Event) []engine.Spare {
	var out []engine.Spare
	for _, ev := range events {
		if ev.Spare != nil {
			out = append(out, *ev.Spare)
		}
	}
	return out
}

func TestWhatNodesHaveToSpareIsToldOnceACycle(t *testing.T) {
	t.Parallel()
	tr := NewTracker()
	tr.Node(kubetest.Start, kubetest.Node("n1", allocatable("4", "8Gi", "10")))
	tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "4Gi", "10")))
	told := func(change string, want ...engine.Spare) {
		t.Helper()
		if diff := cmp.Diff(want, sparesOf(tr.Advance(kubetest.Start))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", change, diff)
		}
	}
	spare := func(node core.NodeID, pods int, cpu, gigabytes int64) engine.Spare {
		return engine.Spare{Node: node, Pods: pods, Size: engine.Size{MilliCPU: cpu, Memory: gigabytes << 30}}
	}
	told("two nodes", spare("n1", 10, 4000, 8), spare("n2", 10, 2000, 4))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, asking("500m", "1Gi"), kubetest.Bound("n1")))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, asking("500m", "1Gi"), kubetest.Bound("n1")))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 3, asking("500m", "1Gi")))
	told("two pods of three came to a node", spare("n1", 8, 3000, 6))
	told("nothing")
	tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "4Gi", "10"), func(n *corev1.Node) { n.Spec.Unschedulable = true }))
	told("a node is cordoned", engine.Spare{Node: "n2"})
	tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "4Gi", "10"), func(n *corev1.Node) { gate.HoldNode(n, kubetest.Start.Add(time.Hour)) }))
	told("it is held instead")
	tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "4Gi", "10")))
	tr.PodGone(inspect.PodID(kubetest.Pod("v1", 1)))
	told("it takes pods again, and a pod is gone", spare("n1", 9, 3500, 7), spare("n2", 10, 2000, 4))
	tr.Node(kubetest.Start, kubetest.Node("n2", allocatable("2", "4Gi", "10"), func(n *corev1.Node) { n.Status.Conditions = nil }))
	told("it is not ready", engine.Spare{Node: "n2"})
	tr.NodeGone("n1")
	told("a node is gone")
}
