package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// twoPools has a tainted Karpenter pool of 3 nodes, each with one pod of api and one of web. Beside it, 2 fixed nodes run a
// service of their own, Pace, and other workloads that more nodes give no more pods.
func twoPools(t *testing.T, remaining int64, more ...client.Object) *harness {
	t.Helper()
	b := budget(remaining - 5)
	b.Status.Accounts[0].Held = 0
	objects := append(more, b, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Labels: map[string]string{"tier": "front"}}})
	run := func(namespace, app, node string, args ...string) {
		p := runningPod(app+"-"+node, "ReplicaSet", app+"-abc")
		p.Namespace, p.Spec.NodeName, p.Spec.Containers[0].Args = namespace, node, args
		objects = append(objects, p)
	}
	add := func(name, key, pool string, taints ...corev1.Taint) {
		n := poolNode(name, key, pool)
		n.Spec.Taints = taints
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110")}
		objects = append(objects, n)
	}
	kinds := []unstructured.Unstructured{karpenterPool("batch")}
	for i, boot := range []time.Duration{40 * time.Second, 70 * time.Second, 50 * time.Second} {
		name := fmt.Sprint("batch-", i)
		add(name, inspect.LabelNodePool, "batch", corev1.Taint{Key: "pool", Effect: corev1.TaintEffectNoSchedule})
		run("shop", "api", name)
		run("shop", "web", name)
		kinds = append(kinds, nodeClaim(name, "batch", boot))
	}
	for _, name := range []string{"fixed-0", "fixed-1"} {
		add(name, "eks.amazonaws.com/nodegroup", "fixed")
		run("shop", "cart", name)
		run(v1alpha1.Namespace, "pacer", name)
		run("kube-system", "metrics", name)
		run("shop", "operator", name, "--leader-elect=true")
	}
	run("shop", "admin", "fixed-0")
	return newHarness(t, listing(append(kinds, nodeClaim("other", "slow", 9*time.Minute))...), objects...)
}

func nodeClaim(name, pool string, boot time.Duration) unstructured.Unstructured {
	created := now.Add(-time.Hour)
	ready := map[string]any{"type": "Initialized", "status": "True", "lastTransitionTime": created.Add(boot).Format(time.RFC3339)}
	claim := unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": []any{ready}}}}
	claim.SetGroupVersionKind(inspect.NodeClaimKind())
	claim.SetName(name)
	claim.SetLabels(map[string]string{inspect.LabelNodePool: pool})
	claim.SetCreationTimestamp(metav1.NewTime(created))
	return claim
}

func importedSpec(t *testing.T, h *harness, flags string) scenario.Spec {
	t.Helper()
	h.expect(h.run(strings.Fields("simulate import "+flags)...), ExitOK)
	sc, err := scenario.Decode(h.out.Bytes())
	if err != nil {
		t.Fatalf("%v\n%s", err, &h.out)
	}
	return sc.Spec
}

func scaledIn(spec scenario.Spec) map[string]int {
	scaled := map[string]int{}
	for _, e := range spec.Timeline {
		if e.Scale != nil {
			scaled[e.Scale.Workload] = e.Scale.Replicas
		}
	}
	return scaled
}

func TestANamedPoolHasItsWorkloadsItsBootTimeAndTheQuotaThatRemains(t *testing.T) {
	t.Parallel()
	spec := importedSpec(t, twoPools(t, 30), "nodepool/batch --grow-to 10")
	if diff := cmp.Diff(map[string]int{"shop/api": 10, "shop/web": 10}, scaledIn(spec)); diff != "" || len(spec.Workloads) != 2 {
		t.Errorf("of %d workloads, these grow (-want +got)\n%s", len(spec.Workloads), diff)
	}
	pool := spec.NodePools[0]
	boot := scenario.Uniform{Min: 40 * time.Second, Max: 70 * time.Second}
	if len(spec.NodePools) != 1 || pool.Nodes != 3 || pool.PodsPerNode != 2 || pool.Autoscaler.Type != scenario.Karpenter || *pool.Autoscaler.Boot.Uniform != boot {
		t.Errorf("the pools are %+v, with the autoscaler %+v", spec.NodePools, pool.Autoscaler)
	}
	// The count last changed 10 minutes ago.
	if l := spec.Registries[0].Limiters[0]; l.Spent != 70 || l.SpentFor != 50*time.Minute {
		t.Errorf("%d pulls are spent for %v, want 70 for 50 minutes", l.Spent, l.SpentFor)
	}
}

func TestNodesOfUnknownBootTimeDoNotAllOpenAtOnce(t *testing.T) {
	t.Parallel()
	scaler := importedSpec(t, twoPools(t, 100), "nodepool/fixed --grow-to 4").NodePools[0].Autoscaler
	if want := (scenario.Uniform{Min: time.Minute, Max: 2 * time.Minute}); scaler.Type != scenario.ClusterAutoscaler || *scaler.Boot.Uniform != want {
		t.Errorf("the autoscaler is %s, and nodes boot in %+v", scaler.Type, scaler.Boot.Uniform)
	}
}

// 7 new nodes take 2 pods each, and so need 7 to 14 pulls.
func TestTheVerdictOnAPoolDependsOnTheQuotaThatRemains(t *testing.T) {
	t.Parallel()
	for remaining, want := range map[int64]int{100: ExitOK, 14: ExitOK, 6: ExitHold} {
		plan, code := planned(t, twoPools(t, remaining), "nodepool/batch --grow-to 10")
		if code != want || !strings.Contains(plan.Summary, "This covers 2 workloads from the node pool batch.") || *plan.Verdict.LongestWaitSeconds < 40 {
			t.Errorf("with %d pulls left, the exit code is %d, want %d: %s", remaining, code, want, plan.Summary)
		}
	}
}

func TestAPoolWhoseWorkloadsCannotFillItStillGetsItsNodes(t *testing.T) {
	t.Parallel()
	limit := func(app string) client.Object {
		return &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: app},
			Spec: autoscalingv2.HorizontalPodAutoscalerSpec{MaxReplicas: 4, ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{Kind: "Deployment", Name: app}}}
	}
	// 8 pods fill 4 nodes.
	if spec := importedSpec(t, twoPools(t, 100, limit("api"), limit("web")), "nodepool/batch --grow-to 10"); spec.NewNodes() != 6 {
		t.Errorf("the timeline adds %d nodes, want 6", spec.NewNodes())
	}
}

func TestWithoutAPoolThereIsNoAllClearWhileATaintedOneIsLeftOut(t *testing.T) {
	t.Parallel()
	h := twoPools(t, 100)
	plan, code := planned(t, h, "--grow-to 4")
	i := slices.IndexFunc(plan.Assumptions, func(a report.Assumption) bool { return a.Code == "TaintedPools" })
	if code != cli.ExitUnknown || i < 0 || !slices.Equal(plan.Assumptions[i].Objects, []string{"batch"}) || !strings.Contains(plan.Summary, "whose node pool fixed grows") {
		t.Errorf("exit code %d: %s\n%+v", code, plan.Summary, plan.Assumptions)
	}
	if _, code := planned(t, h, "--grow-to 4 --accept TaintedPools"); code != ExitOK {
		t.Errorf("once that is accepted, the exit code is %d", code)
	}
}

func TestSingletonsDoNotGrow(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"--grow-to 4", "nodepool/fixed --grow-to 4"} {
		if scaled := scaledIn(importedSpec(t, twoPools(t, 100), flags)); len(scaled) != 1 || scaled["shop/cart"] < 4 {
			t.Errorf("%s: these grow: %v, want only cart", flags, scaled)
		}
	}
}

func TestPlanRefusesWhatIsNoPoolToGrow(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"nodepool/bach":                      "the pools are batch, fixed",
		"deploy/api":                         "[nodepool/NAME | -f PATH --nodes N]",
		"manifests":                          "[nodepool/NAME | -f PATH --nodes N]",
		"nodepool/batch -f a.yaml --nodes 2": "cannot be combined",
		"nodepool/batch --grow-to 3":         "a pool of 3 usable nodes cannot grow to 3",
		"--pool-label team":                  "requires nodepool/NAME",
	} {
		h := twoPools(t, 100)
		if code := h.run(strings.Fields("plan " + args)...); code == ExitOK || !strings.Contains(h.err.String(), want) {
			t.Errorf("%s: exit code %d, want %q in: %s", args, code, want, &h.err)
		}
	}
}
