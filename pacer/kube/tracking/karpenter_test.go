package tracking

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func makeClaim(name string, edit ...func(*unstructured.Unstructured)) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{},
		"status": map[string]any{"allocatable": map[string]any{"cpu": "4", "memory": "16Gi", "pods": "10"}}}}
	u.SetGroupVersionKind(inspect.NodeClaimKind())
	u.SetName(name)
	u.SetUID(types.UID(name))
	u.SetLabels(map[string]string{inspect.LabelNodePool: "general", corev1.LabelTopologyZone: "b"})
	u.SetCreationTimestamp(metav1.NewTime(kubetest.Start))
	for _, e := range edit {
		e(u)
	}
	return u
}

func withField(value any, path ...string) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) { _ = unstructured.SetNestedField(u.Object, value, path...) }
}

// joining returns a node that registers as the test begins.
func joining(n *corev1.Node) {
	n.UID, n.CreationTimestamp = types.UID(n.Name), metav1.NewTime(kubetest.Start)
	n.Labels[inspect.LabelNodePool] = "general"
	n.Spec.ProviderID = "fake://" + n.Name
	n.Spec.Taints = []corev1.Taint{kubetest.NoSchedule(corev1.TaintNodeNotReady)}
}

// sums returns a short word for each event.
func sums(events []engine.Event) []string {
	var out []string
	for _, ev := range events {
		switch {
		case ev.Node != nil && ev.Node.Coming:
			out = append(out, "coming "+string(ev.Node.ID))
		case ev.Node != nil:
			out = append(out, "node "+string(ev.Node.ID))
		case ev.NodeGone != "":
			out = append(out, "gone "+string(ev.NodeGone))
		case ev.Pod != nil:
			out = append(out, string(ev.Pod.Phase)+" "+string(ev.Pod.ID))
		case ev.PodGone != "":
			out = append(out, "left "+string(ev.PodGone))
		}
	}
	slices.Sort(out)
	return out
}

// TestAClaimIsDemandUntilItsNodeIsThere follows a NodeClaim to its node. The units reserved for the
// claim pass to the node in one step, so that they are never reserved twice, and never missing.
func TestAClaimIsDemandUntilItsNodeIsThere(t *testing.T) {
	t.Parallel()
	named := withField("n7", "status", "nodeName")
	provided := withField("fake://n7", "status", "providerID")
	cases := map[string]struct {
		steps func(*Tracker) []engine.Event
		want  []string
	}{
		"asked for": {func(tr *Tracker) []engine.Event { return tr.NodeClaim(kubetest.Start, makeClaim("c")) },
			[]string{"Bound /claim/c", "coming claim/c"}},
		"seen again": {func(tr *Tracker) []engine.Event {
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
			return tr.NodeClaim(kubetest.Start, makeClaim("c", provided))
		}, nil},
		"its node registers, known by its machine": {func(tr *Tracker) []engine.Event {
			tr.NodeClaim(kubetest.Start, makeClaim("c", provided))
			return tr.Node(kubetest.Start, kubetest.Node("n7", joining))
		}, []string{"Bound /n7/n7", "gone claim/c", "left /claim/c", "node n7"}},
		"its node is there before the claim knows": {func(tr *Tracker) []engine.Event {
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
			tr.Node(kubetest.Start, kubetest.Node("n7", joining))
			return tr.NodeClaim(kubetest.Start, makeClaim("c", named))
		}, []string{"gone claim/c", "left /claim/c"}},
		"it was never seen without its node": {func(tr *Tracker) []engine.Event {
			tr.Node(kubetest.Start, kubetest.Node("n7", joining))
			return tr.NodeClaim(kubetest.Start, makeClaim("c", named, provided))
		}, nil},
		"it comes to nothing": {func(tr *Tracker) []engine.Event {
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
			return tr.NodeClaimGone("c")
		}, []string{"gone claim/c", "left /claim/c"}},
		"it is being taken back": {func(tr *Tracker) []engine.Event {
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
			return tr.NodeClaim(kubetest.Start, makeClaim("c", func(u *unstructured.Unstructured) { u.SetDeletionTimestamp(&metav1.Time{Time: kubetest.Start}) }))
		}, []string{"gone claim/c", "left /claim/c"}},
		"its node will be held": {func(tr *Tracker) []engine.Event {
			tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Nodes = &v1alpha1.Nodes{Hold: true} })))
			tr.NodesHoldable(kubetest.Start, true)
			return tr.NodeClaim(kubetest.Start, makeClaim("c", withField([]any{map[string]any{"key": v1alpha1.Taint, "effect": "NoSchedule"}}, "spec", "startupTaints")))
		}, []string{"Bound /claim/c", "coming claim/c"}},
		"nothing of it is paced": {func(tr *Tracker) []engine.Event {
			tr.DaemonSetGone(kubetest.Start, "kube-system", "agent")
			return tr.NodeClaim(kubetest.Start, makeClaim("c"))
		}, []string{"coming claim/c"}},
		"a DaemonSet comes up meanwhile": {func(tr *Tracker) []engine.Event {
			tr.DaemonSetGone(kubetest.Start, "kube-system", "agent")
			tr.NodeClaim(kubetest.Start, makeClaim("c"))
			return tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent"))
		}, []string{"Bound /claim/c"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent"))
			if diff := cmp.Diff(tc.want, sums(tc.steps(tr))); diff != "" {
				t.Errorf("events (-want +got):\n%s", diff)
			}
			if len(tr.arrivals.claims) == 0 {
				for id, g := range tr.arrivals.bundles {
					if g.nodes != len(tr.arrivals.byNode) {
						t.Errorf("group %s is left with %d nodes, want the %d new ones", id, g.nodes, len(tr.arrivals.byNode))
					}
				}
			}
		})
	}
}

// TestANodesPullsAreThoseOfItsDaemonSets compares what is reserved for a node with what is reserved
// for the pods that come to it. Both are the same images on the same accounts.
func TestANodesPullsAreThoseOfItsDaemonSets(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{
		kubetest.Budget("login", "docker.io", func(b *v1alpha1.PullBudget) {
			b.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"robot"}}
		}), kubetest.Budget("hub", "docker.io")}))
	tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent"))
	daemonPod := func(name, node string) *corev1.Pod {
		return kubetest.Pod("v1", 1, func(p *corev1.Pod) {
			p.Namespace, p.Name, p.UID = "kube-system", name, types.UID(name)
			p.Labels, p.OwnerReferences = nil, []metav1.OwnerReference{{Kind: "DaemonSet", Name: "agent", Controller: new(true)}}
			p.Spec.Containers[0].Image = "acme/agent:1"
			p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "robot"}} // admission adds the secrets of the ServiceAccount
			kubetest.Bound(node)(p)
		})
	}
	tr.Pod(kubetest.Start, daemonPod("agent-1", "n1"))
	groups := groupsOf(tr.Node(kubetest.Start, kubetest.Node("n7", joining)))
	if len(groups) != 1 {
		t.Fatalf("groups %v, want that of the node", groups)
	}
	pods := groupsOf(tr.World().Events)
	i := slices.IndexFunc(pods, func(g engine.Group) bool { return g.Workload == "DaemonSet/kube-system/agent" })
	if diff := cmp.Diff(pods[i].Images, groups[0].Images); diff != "" {
		t.Errorf("images of the node (-of the pods +got):\n%s", diff)
	}
	if g := groups[0]; !g.Pinned || g.Class != core.ClassNodeCritical || g.Workload != "Node//general" {
		t.Errorf("group %+v, want pinned, node-critical, of the pool", g)
	}
	// One of its pods starts, so the node needs no more pulls.
	started := daemonPod("agent-7", "n7")
	started.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1"}}
	if got := sums(tr.Pod(kubetest.Start, started)); !slices.Contains(got, "Pulled /n7/n7") {
		t.Errorf("events %v, want that the node needs no more pulls", got)
	}
}

// TestAnArrivalEnds removes a node, or lets time pass.
func TestAnArrivalEnds(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*Tracker) []engine.Event{
		"the node is gone": func(tr *Tracker) []engine.Event { return tr.NodeGone("n7") },
		"it is being ended": func(tr *Tracker) []engine.Event {
			return tr.Node(kubetest.Start, kubetest.Node("n7", joining, func(n *corev1.Node) { n.DeletionTimestamp = &metav1.Time{Time: kubetest.Start} }))
		},
		"it never got ready": func(tr *Tracker) []engine.Event { return tr.Advance(kubetest.Start.Add(maxPullTime)) },
		"another of its name": func(tr *Tracker) []engine.Event {
			return tr.Node(kubetest.Start, kubetest.Node("n7", joining, func(n *corev1.Node) { n.UID = "other" }))
		},
	}
	for name, step := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent"))
			tr.Node(kubetest.Start, kubetest.Node("n7", joining))
			if got := sums(step(tr)); !slices.Contains(got, "left /n7/n7") {
				t.Errorf("events %v, want that it left", got)
			}
			if tr.nodes.byID["n7"] != nil && tr.arrivals.byNode["n7"] == nil && len(tr.arrivals.bundles)+len(tr.arrivals.byNode) > 0 {
				t.Errorf("left behind: bundles %v, arrivals %v", tr.arrivals.bundles, tr.arrivals.byNode)
			}
		})
	}
}

// TestANodeWaitsForNoImageThatNeverComes: the pull of the agent fails on a released node. Its pod
// then tells whether that can be charged, and the node blocks nobody.
func TestANodeWaitsForNoImageThatNeverComes(t *testing.T) {
	t.Parallel()
	agentPod := func(edit ...func(*corev1.Pod)) *corev1.Pod {
		return kubetest.Pod("v1", 1, append([]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Namespace, p.Name, p.UID = "kube-system", "agent-7", "agent-7"
			p.Labels, p.OwnerReferences = nil, []metav1.OwnerReference{{Kind: "DaemonSet", Name: "agent", Controller: new(true)}}
			p.Spec.Containers[0].Image = "acme/agent:1"
			kubetest.Bound("n7")(p)
		}}, edit...)...)
	}
	cases := map[string]struct {
		steps func(*Tracker) []engine.Event
		left  bool
	}{
		"it is pulled": {func(tr *Tracker) []engine.Event { return tr.Pod(kubetest.Start, agentPod()) }, false},
		"its pull fails": {func(tr *Tracker) []engine.Event {
			return tr.Pod(kubetest.Start, agentPod(kubetest.Waiting("ErrImagePull", "acme/agent:1: not found")))
		}, true},
		"its pull fails, and another pod is still to come": {func(tr *Tracker) []engine.Event {
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("logs"))
			return tr.Pod(kubetest.Start, agentPod(kubetest.Waiting("ErrImagePull", "acme/agent:1: not found")))
		}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent"))
			tr.Node(kubetest.Start, kubetest.Node("n7", joining))
			if got := slices.Contains(sums(tc.steps(tr)), "left /n7/n7"); got != tc.left {
				t.Errorf("the node left: %v, want %v", got, tc.left)
			}
			tr.Node(kubetest.Start.Add(time.Second), kubetest.Node("n7", joining))
			if got := tr.arrivals.byNode["n7"] == nil; got != tc.left {
				t.Errorf("the node is gone after another sight of it: %v, want %v", got, tc.left)
			}
		})
	}
}

// TestANodeIsNotHeldForTheTimeThatKarpenterGivesIt: Karpenter deletes a node once expireAfter has
// passed since its creation, whatever runs there. A node that was held until then would have been
// useless.
func TestANodeIsNotHeldForTheTimeThatKarpenterGivesIt(t *testing.T) {
	t.Parallel()
	for expireAfter, want := range map[string]time.Duration{
		"":      v1alpha1.DefaultNodeHold,
		"Never": v1alpha1.DefaultNodeHold,
		"720h":  v1alpha1.DefaultNodeHold,
		"12m":   6 * time.Minute,
	} {
		spec := map[string]any{"startupTaints": []any{map[string]any{"key": v1alpha1.Taint, "effect": "NoSchedule"}}}
		if expireAfter != "" {
			spec["expireAfter"] = expireAfter
		}
		tr := NewTracker()
		tr.NodePool(kubetest.Start, kubetest.NodePool("general", map[string]any{"spec": spec}))
		n := kubetest.Node("n1", func(n *corev1.Node) {
			n.Labels[inspect.LabelNodePool], n.CreationTimestamp = "general", metav1.NewTime(kubetest.Start)
		})
		if got := tr.arrivalTracker.holdUntil(n).Sub(kubetest.Start); got != want {
			t.Errorf("expireAfter %q: held for %s, want %s", expireAfter, got, want)
		}
	}
}

// TestANodeIsOfThePoolThatItsMakerNames: nodes of two pools are in two groups, whoever makes them.
func TestANodeIsOfThePoolThatItsMakerNames(t *testing.T) {
	t.Parallel()
	for _, label := range inspect.PoolLabels() {
		n := kubetest.Node("n1", func(n *corev1.Node) { n.Labels[label] = "gpu" })
		if got, _ := NewTracker().templates.nodeGroup(inspect.TemplateOfNode(n)); got.Workload != "Node//gpu" {
			t.Errorf("a node with %s=gpu is of %q", label, got.Workload)
		}
	}
}
