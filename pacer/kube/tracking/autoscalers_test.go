package tracking

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

const labelCapacityType = "karpenter.sh/capacity-type"

// growing is a cluster with one held pod of 1 CPU, and a DaemonSet whose pods take 1 CPU. It knows what the engine knows:
// only the events.
type growing struct {
	*Tracker
	t     *testing.T
	pools map[core.PoolID]engine.Pool
	group engine.Group
}

func makeGrowing(t *testing.T, edit ...func(*corev1.Pod)) *growing {
	t.Helper()
	g := &growing{Tracker: makeTracker(t), t: t, pools: map[core.PoolID]engine.Pool{}}
	for _, name := range []string{"n1", "n2", "n3"} {
		g.NodeGone(name)
	}
	g.DaemonSet(kubetest.Start, kubetest.DaemonSet("agent", func(d *appsv1.DaemonSet) {
		pod := kubetest.Pod("v1", 1, asking("1", "0"))
		d.Spec.Template.Spec.Containers[0].Resources = pod.Spec.Containers[0].Resources
	}))
	g.see(g.Pod(kubetest.Start, kubetest.Pod("v1", 1, append(edit, asking("1", "0"))...)))
	return g
}

// see takes in events, and ends the reconcile.
func (g *growing) see(events ...[]engine.Event) {
	for _, ev := range slices.Concat(slices.Concat(events...), g.Advance(kubetest.Start)) {
		if ev.Pool != nil {
			g.pools[ev.Pool.ID] = *ev.Pool
		}
		if ev.Group != nil && ev.Group.Revision == "v1" {
			g.group = *ev.Group
		}
	}
}

func (g *growing) pool() engine.Pool { return g.pools[g.group.Pool] }

// onTheirWay is what the engine can tell of the nodes that are to come.
type onTheirWay struct {
	Served    bool // an autoscaler that reports its requests serves the pool
	Requested int
	Coming    int // pods
}

func (g *growing) expect(when string, want onTheirWay) {
	g.t.Helper()
	var got onTheirWay
	if growth := g.pool().Growth; growth != nil {
		got = onTheirWay{Served: growth.Announced || growth.Counted, Requested: growth.Requested, Coming: g.group.Capacity.Coming}
	}
	if got != want {
		g.t.Errorf("%s: got %+v, want %+v", when, got, want)
	}
}

func selecting(key, value string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Spec.NodeSelector = map[string]string{key: value} }
}

func withLabel(key, value string) func(*corev1.Node) {
	return func(n *corev1.Node) { n.Labels[key] = value }
}

func withTaint(key string) func(*corev1.Node) {
	return func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{kubetest.NoSchedule(key)} }
}

func justCreated(n *corev1.Node) { n.CreationTimestamp = metav1.NewTime(kubetest.Start) }

func withCPUs(cpu string) func(*corev1.Node) { return allocatable(cpu, "16Gi", "100") }

func allowing(key, operator string, values ...any) map[string]any {
	return map[string]any{"spec": map[string]any{"requirements": []any{map[string]any{"key": key, "operator": operator, "values": values}}}}
}

func TestANodePoolServesPodsThatSelectOneOfItsValues(t *testing.T) {
	t.Parallel()
	g := makeGrowing(t, selecting(labelCapacityType, "spot"))
	for _, capacityType := range []string{"spot", "on-demand"} {
		g.see(g.DaemonSet(kubetest.Start, kubetest.DaemonSet(capacityType, func(d *appsv1.DaemonSet) {
			d.Spec.Template.Spec.NodeSelector = map[string]string{labelCapacityType: capacityType}
		})))
	}
	g.see(g.NodePool(kubetest.Start, kubetest.NodePool("general", allowing(labelCapacityType, "In", "on-demand", "spot"))))
	g.expect("it allows spot", onTheirWay{Served: true})
	var images []core.Image
	for _, use := range g.pool().Growth.Bundle {
		images = append(images, use.Image)
	}
	if diff := cmp.Diff([]core.Image{"docker.io/acme/agent:1", "docker.io/acme/spot:1"}, images); diff != "" {
		t.Errorf("images of a new node (-want +got):\n%s", diff)
	}

	g.see(g.NodePool(kubetest.Start, kubetest.NodePool("general", allowing(labelCapacityType, "In", "on-demand", "reserved"))))
	g.expect("it no longer allows spot", onTheirWay{})

	static := kubetest.NodePool("general", allowing(labelCapacityType, "In", "spot"))
	withField(int64(3), "spec", "replicas")(static)
	g.see(g.NodePool(kubetest.Start, static))
	g.expect("it is static", onTheirWay{})
}

// Admission and the plugin read the NodePools at once, and must match them as the tracker does.
func TestAdditionsKeepWhatNodePoolsAllow(t *testing.T) {
	t.Parallel()
	c := fake.NewClientBuilder().WithObjects(kubetest.NodePool("general", allowing("team", "In", "a", "b"))).Build()
	adds, err := estimate.ReadAdditions(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	for team, want := range map[string]bool{"b": true, "c": false} {
		pod := kubetest.Pod("v1", 1, selecting("team", team))
		constraints, _ := inspect.ConstraintsOf(&pod.Spec)
		if got := estimate.GrowthFor(adds, constraints, nil, &ruleset.Rules{}, nil); (got != nil) != want {
			t.Errorf("team %s: the quote has the growth %+v, want one: %v", team, got, want)
		}
		if got := Guards(ToGuard{Adds: adds, Workloads: []GrowingWorkload{{Pod: pod}}})[0]; (got.Pool == "general") != want {
			t.Errorf("team %s: the guard has the pool %q, want general: %v", team, got.Pool, want)
		}
	}
}

// A claim has 4 CPUs, which leaves 3 after the DaemonSet.
func TestANodeClaimIsCountedFromItsRequestUntilItsNodeHasStarted(t *testing.T) {
	t.Parallel()
	const taint = "example.com/agent-not-ready"
	startupTaints := []any{map[string]any{"key": taint, "effect": "NoSchedule"}}
	for _, declaredBy := range []string{"NodePool", "NodeClaim"} {
		t.Run(declaredBy, func(t *testing.T) {
			t.Parallel()
			g := makeGrowing(t, selecting(labelCapacityType, "spot"))
			pool := kubetest.NodePool("general", map[string]any{})
			claim := makeClaim("c", withField("spot", "metadata", "labels", labelCapacityType), withField("fake://n7", "status", "providerID"))
			if declaredBy == "NodePool" {
				withField(startupTaints, "spec", "template", "spec", "startupTaints")(pool)
			} else {
				withField(startupTaints, "spec", "startupTaints")(claim)
			}
			unlaunched := withField(map[string]any{}, "status")
			otherPool := withField("other", "metadata", "labels", inspect.LabelNodePool)
			g.see(g.NodePool(kubetest.Start, pool), g.NodeClaim(kubetest.Start, makeClaim("c", unlaunched)), g.NodeClaim(kubetest.Start, makeClaim("d", unlaunched, otherPool)))
			g.expect("two are not launched", onTheirWay{Served: true, Requested: 2})
			g.see(g.NodeClaim(kubetest.Start, makeClaim("d", unlaunched, func(u *unstructured.Unstructured) { u.SetDeletionTimestamp(new(metav1.NewTime(kubetest.Start))) })))
			g.expect("one is being deleted", onTheirWay{Served: true, Requested: 1})
			g.see(g.NodeClaim(kubetest.Start, claim))
			g.expect("the other is launched", onTheirWay{Served: true, Coming: 3})
			g.see(g.Node(kubetest.Start, kubetest.Node("n7", withCPUs("4"), joining, withTaint("karpenter.sh/unregistered"))))
			g.expect("its node lacks the labels", onTheirWay{Served: true, Coming: 3})

			tainted := kubetest.Node("n7", withCPUs("4"), joining, withLabel(labelCapacityType, "spot"), withTaint(taint))
			g.see(g.Node(kubetest.Start, tainted))
			g.expect("its node has the startup taint", onTheirWay{Served: true, Coming: 3})
			if spares := sparesOf(g.World().Events); slices.ContainsFunc(spares, func(s engine.Spare) bool { return s.Pods > 0 }) {
				t.Errorf("free capacity %+v, want none behind the startup taint", spares)
			}
			g.see(g.Advance(kubetest.Start.Add(maxNewAge)))
			g.expect("it keeps the taint for too long", onTheirWay{Served: true})

			g.see(g.Node(kubetest.Start, kubetest.Node("n7", withCPUs("4"), joining, withLabel(labelCapacityType, "spot"), func(n *corev1.Node) { n.Spec.Taints = nil })))
			if capacity := g.group.Capacity; capacity.Pods == 0 || capacity.Coming > 0 {
				t.Errorf("room %+v, want some on a node that has started", capacity)
			}
		})
	}
}

// nodeGroupStatus is a node group in the status of cluster-autoscaler.
type nodeGroupStatus struct {
	name                              string
	registered, starting, target, max int
}

func autoscalerSays(groups ...nodeGroupStatus) inspect.AutoscalerStatus {
	var list []string
	nodes := 0
	for _, g := range groups {
		nodes += g.registered
		list = append(list, fmt.Sprintf("{name: %s, health: {nodeCounts: {registered: {total: %d, notStarted: %d}}, cloudProviderTarget: %d, maxSize: %d}}",
			g.name, g.registered, g.starting, g.target, g.max))
	}
	text := fmt.Sprintf("{autoscalerStatus: Running, clusterWide: {health: {nodeCounts: {registered: {total: %d}}}}, nodeGroups: [%s]}", nodes, strings.Join(list, ","))
	return inspect.AutoscalerStatusOf(&corev1.ConfigMap{Data: map[string]string{"status": text}})
}

func TestNodeGroupsThatServeAPool(t *testing.T) {
	t.Parallel()
	web := kubetest.Node("web-1", withLabel("kind", "web"))
	gpu := kubetest.Node("gpu-1")
	cordoned := kubetest.Node("web-1", withLabel("kind", "web"), func(n *corev1.Node) { n.Spec.Unschedulable = true })
	unknown := kubetest.Node("ip-10-0-0-1", withLabel("kind", "web"))
	bundle := []engine.ImageUse{{Image: "docker.io/acme/agent:1", Accounts: []core.AccountID{"docker.io/anonymous"}}}
	counted := func(requested int) *engine.Growth {
		return &engine.Growth{Bundle: bundle, Counted: true, Requested: requested}
	}
	garbage := inspect.AutoscalerStatusOf(&corev1.ConfigMap{Data: map[string]string{"status": "Cluster-autoscaler status at noon"}})
	webIdle := nodeGroupStatus{name: "web", registered: 1, target: 1, max: 5}
	webFull := nodeGroupStatus{name: "web", registered: 1, target: 1, max: 1}
	webAddsTwo := nodeGroupStatus{name: "web", registered: 1, target: 3, max: 3}
	gpuAddsFour := nodeGroupStatus{name: "gpu", registered: 1, target: 5, max: 9}
	cases := map[string]struct {
		nodes  []*corev1.Node
		status inspect.AutoscalerStatus
		want   *engine.Growth
		name   string
	}{
		"its group can grow":              {[]*corev1.Node{web}, autoscalerSays(webIdle), counted(0), "web"},
		"its group is full":               {[]*corev1.Node{web}, autoscalerSays(webFull), nil, "web"},
		"its last nodes are on their way": {[]*corev1.Node{web, gpu}, autoscalerSays(webAddsTwo, gpuAddsFour), counted(2), "web"},
		"only another group can grow":     {[]*corev1.Node{web, gpu}, autoscalerSays(webFull, gpuAddsFour), nil, "web"},
		"no node can be identified":       {[]*corev1.Node{unknown}, autoscalerSays(webAddsTwo, gpuAddsFour), counted(6), "nodes"},
		"no node, and an empty group":     {[]*corev1.Node{gpu}, autoscalerSays(nodeGroupStatus{name: "web", max: 5}, gpuAddsFour), counted(0), "web"},
		"no node, and another group":      {[]*corev1.Node{gpu}, autoscalerSays(gpuAddsFour), &engine.Growth{}, ""},
		"its only node is cordoned":       {[]*corev1.Node{cordoned}, autoscalerSays(webIdle), counted(0), "web"},
		"a status that is not understood": {[]*corev1.Node{web}, garbage, &engine.Growth{Bundle: bundle}, "nodes"},
		"no node, and such a status":      {nil, garbage, &engine.Growth{}, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, statusFirst := range []bool{true, false} {
				g := makeGrowing(t, selecting("kind", "web"))
				if statusFirst {
					g.see(g.AutoscalerStatus(kubetest.Start, tc.status))
				}
				for _, n := range tc.nodes {
					g.see(g.Node(kubetest.Start, n))
				}
				g.see(g.AutoscalerStatus(kubetest.Start, tc.status))
				if diff := cmp.Diff(tc.want, g.pool().Growth); diff != "" || g.pool().Name != tc.name {
					t.Errorf("status first: %v; name %q, want %q; growth (-want +got):\n%s", statusFirst, g.pool().Name, tc.name, diff)
				}
			}
		})
	}
}

// The group grows from nothing to its maximum of one node, with 4 CPUs.
func TestARequestedNodeIsAlwaysCountedSomewhere(t *testing.T) {
	t.Parallel()
	g := makeGrowing(t)
	g.see(g.AutoscalerStatus(kubetest.Start, autoscalerSays(nodeGroupStatus{name: "web", target: 1, max: 1})))
	g.expect("it is requested", onTheirWay{Served: true, Requested: 1})
	g.see(g.AutoscalerStatus(kubetest.Start, autoscalerSays(nodeGroupStatus{name: "web", registered: 1, starting: 1, target: 1, max: 1})))
	g.expect("the status is ahead of the watch", onTheirWay{Served: true, Requested: 1})
	booting := func(n *corev1.Node) { n.Status.Conditions = nil }
	g.see(g.Node(kubetest.Start, kubetest.Node("web-1", withCPUs("4"), justCreated, booting, withTaint("example.com/agent-not-ready"))))
	g.expect("it has a startup taint that Pace does not know", onTheirWay{Served: true, Requested: 1})
	g.see(g.Node(kubetest.Start, kubetest.Node("web-1", withCPUs("4"), justCreated, booting, withTaint(corev1.TaintNodeNotReady))))
	g.expect("it is not ready", onTheirWay{Served: true, Coming: 3})
}

func TestPerNodeGoesByWhatTheAutoscalerAdds(t *testing.T) {
	t.Parallel()
	g := makeGrowing(t)
	expect := func(when string, want int) {
		t.Helper()
		if got := g.group.Capacity.PerNode; got != want {
			t.Errorf("%s: %d pods on a new node, want %d", when, got, want)
		}
	}
	g.see(g.NodePool(kubetest.Start, kubetest.NodePool("general", nil)), g.Node(kubetest.Start, kubetest.Node("fixed", withCPUs("96"))))
	expect("it has added no node", 0)
	for _, cpus := range []string{"2", "8", "64"} {
		g.see(g.Node(kubetest.Start, kubetest.Node("n"+cpus, withCPUs(cpus), withLabel(inspect.LabelNodePool, "general"))))
	}
	expect("its median node has 8 CPUs", 7)
	g.see(g.NodeClaim(kubetest.Start, makeClaim("c")))
	expect("a node with 4 CPUs is coming", 3)
	g.see(g.NodeClaimGone("c"), g.NodePoolGone(kubetest.Start, "general"), g.Node(kubetest.Start, kubetest.Node("web-1", withCPUs("16"))),
		g.AutoscalerStatus(kubetest.Start, autoscalerSays(nodeGroupStatus{name: "web", registered: 1, target: 1, max: 5})))
	expect("a node group has a node with 16 CPUs", 15)
}

func TestCapacityFollowsANodeThatLeavesItsPool(t *testing.T) {
	t.Parallel()
	g := makeGrowing(t)
	g.see(g.NodePool(kubetest.Start, kubetest.NodePool("general", nil)), g.Node(kubetest.Start, kubetest.Node("a", withCPUs("4"))), g.Node(kubetest.Start, kubetest.Node("b", withCPUs("4"))))
	g.see(g.Node(kubetest.Start, kubetest.Node("b", withCPUs("4"), withTaint("dedicated"))))
	if got := g.group.Capacity.Pods; got != 4 {
		t.Errorf("room for %d pods, want the 4 of the node without a taint", got)
	}
}

func TestAPoolIsNamedAfterItsNodes(t *testing.T) {
	t.Parallel()
	g := makeGrowing(t)
	id := g.group.Pool
	g.see(g.Node(kubetest.Start, kubetest.Node("a", withLabel("agentpool", "web"))), g.Node(kubetest.Start, kubetest.Node("b", withLabel("agentpool", "api"))))
	if got := g.pool().Name; got != "api,web" {
		t.Errorf("name %q, want the pools of its nodes", got)
	}
	g.Node(kubetest.Start, kubetest.Node("c", withLabel("agentpool", "web")))
	if slices.ContainsFunc(g.Advance(kubetest.Start), func(ev engine.Event) bool { return ev.Pool != nil }) {
		t.Error("a node that leaves the name as it is announces the pool again")
	}
	g.see(g.NodePool(kubetest.Start, kubetest.NodePool("spot", nil)), g.NodePool(kubetest.Start, kubetest.NodePool("general", nil)))
	if got := g.pool(); got.Name != "general,spot" || got.ID != id {
		t.Errorf("pool %s is named %q, want %s with the names of the NodePools", got.ID, got.Name, id)
	}
	if got := joinNames(sets.New(strings.Repeat("é", 200))); len(got) > maxPoolName || strings.ToValidUTF8(got, "") != got {
		t.Errorf("name %q, want valid text of at most %d bytes", got, maxPoolName)
	}
}

// The engine counts the victims of preemption by group, so it needs every running pod with its own priority.
func TestRunningPodsReachTheEngineWithPriorityAndSize(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	priorities := []int32{-1, 0, 1000}
	for i, priority := range priorities {
		pod, _ := NewTrimmer().Pod(kubetest.Pod("v1", i, kubetest.Running("n1"), asking("2", "1Gi"), func(p *corev1.Pod) {
			p.Namespace = "not-opted-in"
			p.Spec.Containers[0].Image = "registry.k8s.io/pause:3.10"
			p.Spec.Priority = &priority
		}))
		tr.Pod(kubetest.Start.Add(time.Second), pod.(*corev1.Pod))
	}
	world := tr.World().Events
	groups := groupsOf(world)
	var got []int32
	for _, pod := range podsOf(world) {
		group := groups[slices.IndexFunc(groups, func(g engine.Group) bool { return g.ID == pod.Group })]
		got = append(got, group.Priority)
		if want := (engine.Size{MilliCPU: 2000, Memory: 1 << 30}); group.Size != want || pod.Node != "n1" {
			t.Errorf("pod %s has the size %+v on %q, want %+v on n1", pod.ID, group.Size, pod.Node, want)
		}
	}
	if !slices.Equal(got, priorities) {
		t.Errorf("priorities %v, want %v", got, priorities)
	}
}

// BenchmarkAutoscalerStatus polls the status with 5,000 nodes in 50 node groups, and 20 pools that have all nodes.
func BenchmarkAutoscalerStatus(b *testing.B) {
	tr := NewTracker()
	var groups []nodeGroupStatus
	for i := range 50 {
		groups = append(groups, nodeGroupStatus{name: fmt.Sprint("group", i), registered: 100, target: 100, max: 200})
		for j := range 100 {
			tr.Node(kubetest.Start, kubetest.Node(fmt.Sprintf("group%d-%d", i, j), withCPUs("4")))
		}
	}
	for i := range 20 {
		tr.Pod(kubetest.Start, kubetest.Pod("v1", i, func(p *corev1.Pod) { p.Spec.Tolerations = []corev1.Toleration{{Key: fmt.Sprint("team", i)}} }))
	}
	idle := autoscalerSays(groups...)
	idleAgain := autoscalerSays(groups...)
	groups[0].target++
	for name, statuses := range map[string][2]inspect.AutoscalerStatus{"unchanged": {idle, idleAgain}, "changed": {idle, autoscalerSays(groups...)}} {
		b.Run(name, func(b *testing.B) {
			tr.AutoscalerStatus(kubetest.Start, statuses[1])
			tr.Advance(kubetest.Start)
			for i := 0; b.Loop(); i++ {
				tr.AutoscalerStatus(kubetest.Start, statuses[i%2])
				tr.Advance(kubetest.Start)
			}
		})
	}
}
