package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
)

// karpenterPool returns a NodePool of Karpenter. edit changes its spec.
func karpenterPool(name string, edit ...func(spec map[string]any)) unstructured.Unstructured {
	spec := map[string]any{"template": map[string]any{
		"metadata": map[string]any{"labels": map[string]any{"team": "shop"}},
		"spec":     map[string]any{"requirements": []any{map[string]any{"key": "karpenter.sh/capacity-type", "operator": "In", "values": []any{"spot"}}}},
	}}
	for _, e := range edit {
		e(spec)
	}
	return unstructured.Unstructured{Object: map[string]any{"apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": map[string]any{"name": name}, "spec": spec}}
}

// startupTaint makes the nodes of a pool register with Pace's taint.
func startupTaint(spec map[string]any) {
	spec["template"].(map[string]any)["spec"].(map[string]any)["startupTaints"] = []any{
		map[string]any{"key": "example.com/cni", "effect": "NoExecute"}, map[string]any{"key": v1alpha1.Taint, "effect": "NoSchedule"}}
}

func limitNodes(spec map[string]any) { spec["limits"] = map[string]any{"nodes": "5", "cpu": "100"} }

// listing answers lists of kinds that have no Go type here.
func listing(objects ...unstructured.Unstructured) interceptor.Funcs {
	return interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		l, ok := list.(*unstructured.UnstructuredList)
		if !ok {
			return c.List(ctx, list, opts...)
		}
		for _, o := range objects {
			if l.GetKind() == o.GetKind()+"List" {
				l.Items = append(l.Items, *o.DeepCopy())
			}
		}
		return nil
	}}
}

// agents returns a DaemonSet that runs one image on every node.
func agents() *appsv1.DaemonSet {
	return &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "logs", Name: "agent"},
		Spec: appsv1.DaemonSetSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			InitContainers: []corev1.Container{{Name: "init", Image: "docker.io/acme/init:1"}},
			Containers:     []corev1.Container{{Name: "agent", Image: "docker.io/acme/agent:1"}},
		}}},
	}
}

// poolNode returns a node of a pool. It does not have the image of agents.
func poolNode(name, key, pool string) *corev1.Node {
	n := node(name, 0, "registry.k8s.io/pause:3.10")
	n.Labels[key] = pool
	n.CreationTimestamp = metav1.NewTime(now.Add(-time.Hour))
	return n
}

// nodesBudget has free units for new nodes.
func nodesBudget(free int64) *v1alpha1.PullBudget {
	b := budget(free)
	b.Status.Accounts[0].Available = append(b.Status.Accounts[0].Available, v1alpha1.ClassUnits{Class: "node-critical", Units: free})
	return b
}

func TestCostOfNodes(t *testing.T) {
	t.Parallel()
	const eks, karpenter = "eks.amazonaws.com/nodegroup", "karpenter.sh/nodepool"
	tests := map[string]struct {
		pools    []unstructured.Unstructured
		objects  []client.Object
		args     []string
		wantCode int
		words    []string
		// startNow is how many nodes can start now; -1 if unknown.
		startNow int32
	}{
		"a NodePool, enough": {[]unstructured.Unstructured{karpenterPool("general")}, []client.Object{nodesBudget(8), agents(), poolNode("a", karpenter, "general")},
			[]string{"general", "--nodes", "4"}, ExitOK, []string{"ALLOW  8 units of quota for 4 nodes; all can start now", "1 existing (Karpenter NodePool)", "DaemonSet logs/agent"}, 4},
		"a NodePool, short": {[]unstructured.Unstructured{karpenterPool("general", limitNodes)}, []client.Object{nodesBudget(8), agents(), poolNode("a", karpenter, "general")},
			[]string{"general", "--nodes", "5"}, ExitHold, []string{"HOLD  10 units of quota for 5 nodes; 4 can start now", "limits.nodes allows only 4 more", "check scaleup general --nodes 4"}, 4},
		"a NodePool without nodes": {[]unstructured.Unstructured{karpenterPool("empty")}, []client.Object{nodesBudget(8), agents()},
			[]string{"empty", "--nodes", "4"}, ExitOK, []string{"0 - 8 units", "may be preloaded in the pool's node image", "has no nodes yet"}, 4},
		"a node group by its label": {nil, []client.Object{nodesBudget(3), agents(), poolNode("a", eks, "workers")},
			[]string{"workers", "--nodes", "2"}, ExitHold, []string{"(label eks.amazonaws.com/nodegroup)", "1 can start now"}, 1},
		"a label of one's own": {nil, []client.Object{nodesBudget(8), agents(), poolNode("a", "acme/pool", "workers")},
			[]string{"workers", "--nodes", "1", "--pool-label", "acme/pool"}, ExitOK, []string{"(label acme/pool)"}, 1},
		"held back by our own taint": {[]unstructured.Unstructured{karpenterPool("general", startupTaint)}, []client.Object{nodesBudget(8), agents(), func() client.Object {
			n := poolNode("a", karpenter, "general")
			n.Spec.Taints = []corev1.Taint{{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}, {Key: "example.com/cni", Effect: corev1.TaintEffectNoExecute}}
			return n
		}()}, []string{"general", "--nodes", "4"}, ExitOK, []string{"8 units of quota for 4 nodes"}, 4},
		"a pod waits": {[]unstructured.Unstructured{karpenterPool("general")}, []client.Object{nodesBudget(8), agents(), poolNode("a", karpenter, "general"), func() client.Object {
			p := heldPod("api-1", "api")
			p.Spec.SchedulingGates = nil
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
			return p
		}()}, []string{"general", "--nodes", "4"}, ExitHold, []string{"1 pod pending for this pool", "Deployment shop/api", "3 can start now"}, 3},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, listing(tc.pools...), pacedCluster(tc.objects...)...)
			h.expect(h.run(append([]string{"cost", "nodepool/" + tc.args[0]}, tc.args[1:]...)...), tc.wantCode, tc.words...)
			decision := map[int]string{ExitOK: "allow", ExitHold: "hold"}[tc.wantCode]
			h.expect(h.run(append([]string{"check", "scaleup"}, tc.args...)...), tc.wantCode, `"decision": "`+decision+`"`)
			var got view.NodesCheck
			if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
				t.Fatalf("%v: %s", err, h.out.String())
			}
			if got.Now == nil || *got.Now != tc.startNow {
				t.Errorf("%s\nwant now %d", h.out.String(), tc.startNow)
			}
		})
	}
}

// The quota covers 4 nodes now. The rest was spent ten minutes ago, and is back a window after that.
func TestCheckScaleUpAnswersAsTheGuardDoes(t *testing.T) {
	t.Parallel()
	boot := func(took time.Duration) v1alpha1.PullBudgetStatus {
		return v1alpha1.PullBudgetStatus{BootTimes: []v1alpha1.BootTime{{Pool: "general", Took: metav1.Duration{Duration: took}}}}
	}
	scaleUp := func(pool string, marked int32) v1alpha1.PullBudgetStatus {
		return v1alpha1.PullBudgetStatus{ScaleUps: []v1alpha1.ScaleUpStatus{{Name: pool, Account: "docker.io/anonymous", State: "NodesComing", Waiting: 40, Marked: marked}}}
	}
	for name, tc := range map[string]struct {
		status     v1alpha1.PullBudgetStatus
		window     time.Duration
		nodes, now int
	}{
		"the nodes arrive before the quota":       {boot(time.Minute), 12 * time.Minute, 10, 4},
		"the quota is back when they arrive":      {boot(3 * time.Minute), 12 * time.Minute, 10, 10},
		"DaemonSets get no lead in a long window": {boot(51 * time.Minute), time.Hour, 10, 4},
		"the guard withholds nodes":               {scaleUp("general", 10), time.Hour, 2, 0},
		"the guard has asked for all":             {scaleUp("general", 40), time.Hour, 2, 2},
		"the guard withholds from another pool":   {scaleUp("gpu", 10), time.Hour, 2, 2},
	} {
		b := nodesBudget(8)
		b.Status.Accounts[0].Window.Duration = tc.window
		b.Status.BootTimes, b.Status.ScaleUps = tc.status.BootTimes, tc.status.ScaleUps
		h := newHarness(t, listing(karpenterPool("general")), pacedCluster(b, agents(), poolNode("a", "karpenter.sh/nodepool", "general"))...)
		code := h.run("check", "scaleup", "general", "--nodes", fmt.Sprint(tc.nodes))
		var got view.NodesCheck
		if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		if int(*got.Now) != tc.now || (code == ExitOK) != (tc.now == tc.nodes) {
			t.Errorf("%s: %d of %d nodes may come, with exit code %d, want %d", name, *got.Now, tc.nodes, code, tc.now)
		}
	}
}

func TestCheckScaleUpSaysWhenTheRestComes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing(karpenterPool("general")), pacedCluster(nodesBudget(8), agents(), poolNode("a", "karpenter.sh/nodepool", "general"))...)
	h.expect(h.run("check", "scaleup", "nodepool/general", "--nodes", "100"), ExitHold)
	var got view.NodesCheck
	if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	// The account has 8 units and the nodes need 200: that takes two windows of 100. The pulls of ten minutes ago come
	// back an hour after that, and the next 100 an hour later.
	soonest := 110 * time.Minute
	want := view.NodesCheck{Decision: "hold", Reason: "WaitingForBudget", RetryAfterSeconds: int64(soonest.Seconds()), Need: view.Units{Min: 200, Max: 200}, Free: new(int64(8)),
		Expected: view.Window{From: now.Add(soonest), To: now.Add(soonest)}, Pool: "general", Nodes: 100, Now: new(int32(4)), Binds: "docker.io/anonymous"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("answer (-want +got):\n%s", diff)
	}
	h.expect(h.run("check", "scaleup", "general", "--nodes", "100", "-o", "table"), ExitHold, "hold  WaitingForBudget  now 4 of 100 nodes", "binds        docker.io/anonymous")
	h.expect(h.run("check", "scaleup", "general", "--nodes", "100", "-o", "name"), ExitHold, "nodepool/general")
}

// Without a controller nothing waits, and the answer lists what is unknown.
func TestCostOfNodesWithoutController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, noCRDs(), agents(), poolNode("a", "agentpool", "pool1"))
	h.expect(h.run("cost", "nodepool/pool1", "--nodes", "9"), ExitOK, "UNKNOWN", "no PullBudget paces it", "no controller is probing the registry", "install --shadow")
	h.expect(h.run("check", "scaleup", "pool1", "--nodes", "9"), ExitOK, `"decision": "allow"`, `"now": null`)
}

func TestCostOfNodesSaysWhatToDo(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing(karpenterPool("general")), pacedCluster(poolNode("a", "agentpool", "pool1"))...)
	h.expect(h.run("cost", "nodepool/none", "--nodes", "1"), ExitError, `there is no node pool "none"; the pools are general, pool1`, "--pool-label")
	h.expect(h.run("cost", "nodepool/general"), ExitUsage, "--nodes must be the number")
	h.expect(h.run("cost", "nodepool/general", "--nodes", "-1"), ExitUsage)
	h.expect(h.run("cost", "nodepool/general", "--nodes", "1", "--image", "a=b"), ExitUsage, "--image requires a workload")
	h.expect(h.run("cost", "deploy/api", "--nodes", "1"), ExitUsage, "require nodepool/NAME")
	h.expect(h.run("check", "scaleup", "deploy/api", "--nodes", "1"), ExitUsage, "is not a node pool")
	h.expect(h.run("check"), ExitUsage, "scaleup NODEPOOL")
	h.expect(h.run("rollout", "nodepool/general", "--restart"), ExitError, "`cost` or `check scaleup`")
	h = newHarness(t, listing(), pacedCluster(node("a", 0))...)
	h.expect(h.run("cost", "nodepool/none", "--nodes", "1"), ExitError, "no node has a known pool label")
}

// An upgrade replaces both nodes of a pool. Each new node pulls two images for its DaemonSet, and one for the pods that
// move to it.
func TestCostOfAnUpgrade(t *testing.T) {
	t.Parallel()
	const karpenter = "karpenter.sh/nodepool"
	objects := []client.Object{agents(), poolNode("a", karpenter, "general"), poolNode("b", karpenter, "general"), poolNode("c", karpenter, "other"),
		running("shop", "api-a", "a", "acme/api:1", ""), running("shop", "api-b", "b", "acme/api:1", ""), running("shop", "far-a", "c", "acme/far:1", "")}
	for name, tc := range map[string]struct {
		free  int64
		args  []string
		code  int
		words []string
	}{
		"enough":     {20, []string{"nodepool/general"}, ExitOK, []string{"for 2 nodes; all can start now", "docker.io/acme/api:1", "2 pods move to the new nodes", "if 2 nodes are replaced within an hour, starting with a full quota, all pods run after"}},
		"short":      {5, []string{"nodepool/general"}, ExitHold, []string{"1 node at a time", "nodes.pauseDisruption: true", "kubectl patch pacepolicy default"}},
		"a part":     {20, []string{"nodepool/general", "--nodes", "1"}, ExitOK, []string{"for 1 node", "if 1 node is replaced"}},
		"a workload": {20, []string{"deploy/api"}, ExitUsage, []string{"upgrade requires nodepool/NAME"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, listing(karpenterPool("general")), pacedCluster(append(objects, nodesBudget(tc.free))...)...)
			h.expect(h.run(append([]string{"cost", "upgrade"}, tc.args...)...), tc.code, tc.words...)
			if text := h.out.String(); strings.Contains(text, "far") {
				t.Errorf("a pod of another pool is in the price:\n%s", text)
			}
		})
	}
	h := newHarness(t, listing(), pacedCluster(objects...)...)
	h.expect(h.run("cost", "deploy/api", "deploy/web"), ExitUsage, "too many arguments")
}

// Only the pods of one team may use the pool. Its upgrade is simulated all the same.
func TestCostOfAnUpgradeOfATaintedPool(t *testing.T) {
	t.Parallel()
	const karpenter = "karpenter.sh/nodepool"
	objects := []client.Object{agents(), nodesBudget(20)}
	for _, name := range []string{"a", "b"} {
		n := poolNode(name, karpenter, "general")
		n.Spec.Taints = []corev1.Taint{{Key: "team", Value: "shop", Effect: corev1.TaintEffectNoSchedule}}
		objects = append(objects, n, running("shop", "api-"+name, name, "acme/api:1", ""))
	}
	h := newHarness(t, listing(karpenterPool("general")), pacedCluster(objects...)...)
	h.expect(h.run("cost", "upgrade", "nodepool/general"), ExitOK, "if 2 nodes are replaced within an hour")
}
