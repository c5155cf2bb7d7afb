package held

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/events"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/profile"
)

// coresOfNode is how many pods a node has room for.
const coresOfNode = 4

// rather returns a pod that asks for a core, and would rather share no node with others of its workload.
func rather(name string) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name), Labels: map[string]string{"app": "web"}}}
	p.Spec.SchedulerName = corev1.DefaultSchedulerName
	p.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/web:2", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}}}}
	p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
		Weight: 1, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: p.Labels}}}}}}
	return p
}

// schedule returns the node that the scheduler binds the pod "next" to, or the status that it writes if there is none.
// On each of the nodes run so many pods.
func schedule(t *testing.T, running []int, next *corev1.Pod, options ...scheduler.Option) string {
	t.Helper()
	objects := []runtime.Object{next}
	if next.Spec.Affinity.PodAntiAffinity == nil { // the scheduler spreads the pods of a Service by itself
		objects = append(objects, &corev1.Service{ObjectMeta: next.ObjectMeta, Spec: corev1.ServiceSpec{Selector: next.Labels}})
	}
	for i, pods := range running {
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("node-", i), Labels: map[string]string{corev1.LabelHostname: fmt.Sprint("node-", i)}}}
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: *resource.NewQuantity(coresOfNode, resource.DecimalSI), corev1.ResourcePods: resource.MustParse("110")}
		objects = append(objects, n)
		for j := range pods {
			p := next.DeepCopy()
			p.Name, p.UID, p.Spec.NodeName, p.Status = fmt.Sprint("running-", i, "-", j), types.UID(fmt.Sprint(i, "-", j)), n.Name, corev1.PodStatus{}
			objects = append(objects, p)
		}
	}
	said := make(chan string, 1)
	client := fake.NewClientset(objects...)
	client.PrependReactor("*", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		switch a := action.(type) {
		case clienttesting.CreateAction:
			said <- a.GetObject().(*corev1.Binding).Target.Name
			return true, a.GetObject(), nil
		case clienttesting.PatchAction:
			said <- string(a.GetPatch())
			return true, next, nil
		}
		return false, nil, nil
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	informers := scheduler.NewInformerFactory(client, 0, nil)
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: client.EventsV1()})
	s, err := scheduler.New(ctx, client, informers, nil, profile.NewRecorderFactory(broadcaster), options...)
	if err != nil {
		t.Fatal(err)
	}
	informers.Start(ctx.Done())
	informers.WaitForCacheSync(ctx.Done())
	if err := s.WaitForHandlersSync(ctx); err != nil {
		t.Fatal(err)
	}
	go s.Run(ctx)
	return <-said
}

// Near a limit Pace wants a pod on the node that has its image. No preference brings it there against the pod's own
// wish to be apart, as scores are normalised. status.nominatedNodeName does, and forbids nothing.
func TestANominationBringsAPodToItsImageAndForbidsNothing(t *testing.T) {
	t.Parallel()
	const warm, full = "node-0", coresOfNode
	prefers := func(p *corev1.Pod) {
		p.Spec.Affinity.NodeAffinity = &corev1.NodeAffinity{}
		for range 2 { // more than a release does
			p.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution = append(p.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution,
				corev1.PreferredSchedulingTerm{Weight: 100, Preference: corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
					{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{warm}}}}})
		}
	}
	nominated := func(p *corev1.Pod) { prefers(p); p.Status.NominatedNodeName = warm }
	for name, tc := range map[string]struct {
		running []int
		edit    func(*corev1.Pod)
		want    string
	}{
		"preferred":                 {[]int{3, 0}, prefers, "node-1"},
		"nominated":                 {[]int{3, 0}, nominated, warm},
		"nominated, and full":       {[]int{full, 2}, nominated, "node-1"},
		"nominated, and gone":       {[]int{full, 2}, func(p *corev1.Pod) { p.Status.NominatedNodeName = "gone" }, "node-1"},
		"nominated, no room at all": {[]int{full, full}, nominated, `"nominatedNodeName":null`}, // else no autoscaler would care for it
	} {
		next := rather("next")
		tc.edit(next)
		if got := schedule(t, tc.running, next); got != tc.want && !strings.Contains(got, tc.want) {
			t.Errorf("%s: %s, want %s", name, got, tc.want)
		}
	}
}

// A pod without wishes of its own prefers node-0 by 99, and node-0 and node-1 by a second weight. Pace counts on it going to
// node-0 for up to three pods there, and to node-1 rather than any other if it does not fit. The heaviest term is meant for
// Karpenter: it must give no points, even if its expressions name a node.
func TestASecondChoiceTakesNoPodFromTheFirst(t *testing.T) {
	t.Parallel()
	prefer := func(weight int32, nodes ...string) corev1.PreferredSchedulingTerm {
		return corev1.PreferredSchedulingTerm{Weight: weight, Preference: corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
			{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: nodes}}}}
	}
	standIn := prefer(100, "node-2")
	standIn.Preference.MatchFields = []corev1.NodeSelectorRequirement{
		{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{"no-such-node.invalid"}}}
	for name, tc := range map[string]struct {
		running []int
		second  int32
		want    string
	}{
		"the third pod":                {[]int{2, 0, 0}, 5, "node-0"},
		"the third pod, equal weights": {[]int{2, 0, 0}, 99, "node-1"},
		"the first is full":            {[]int{coresOfNode, 2, 0}, 5, "node-1"},
	} {
		next := rather("next")
		next.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
			standIn, prefer(tc.second, "node-0", "node-1"), prefer(99, "node-0")}}}
		if got := schedule(t, tc.running, next); got != tc.want {
			t.Errorf("%s: %s, want %s", name, got, tc.want)
		}
	}
}

// GKE gives ordinary pods a scheduler of another name, which favors full nodes. A profile like that changes the scores, but
// the nominated node is tried before any score counts.
func TestAProfileThatFillsNodesTriesTheNominatedNodeFirst(t *testing.T) {
	t.Parallel()
	defaults, err := latest.Default()
	if err != nil {
		t.Fatal(err)
	}
	filling := defaults.Profiles[0]
	filling.SchedulerName = "gke.io/optimize-utilization-scheduler"
	filling.Plugins.Score = config.PluginSet{
		Enabled:  []config.Plugin{{Name: "NodeResourcesFit", Weight: 100}},
		Disabled: []config.Plugin{{Name: "*"}},
	}
	for _, plugin := range filling.PluginConfig {
		if args, ok := plugin.Args.(*config.NodeResourcesFitArgs); ok {
			args.ScoringStrategy.Type = config.MostAllocated
		}
	}
	for nominated, want := range map[string]string{"": "node-1", "node-0": "node-0"} {
		next := rather("next")
		next.Spec.SchedulerName = filling.SchedulerName
		next.Status.NominatedNodeName = nominated
		if got := schedule(t, []int{0, 3}, next, scheduler.WithProfiles(filling)); got != want {
			t.Errorf("nominated for %q: %s, want %s", nominated, got, want)
		}
	}
}
