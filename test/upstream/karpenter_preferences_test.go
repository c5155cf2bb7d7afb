package upstream

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/record"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	karpenter "sigs.k8s.io/karpenter/pkg/apis/v1"
	"sigs.k8s.io/karpenter/pkg/cloudprovider"
	simulation "sigs.k8s.io/karpenter/pkg/controllers/provisioning/scheduling"
	"sigs.k8s.io/karpenter/pkg/controllers/state"
	"sigs.k8s.io/karpenter/pkg/events"
	"sigs.k8s.io/karpenter/pkg/operator/options"
	"sigs.k8s.io/karpenter/pkg/scheduling"

	"github.com/pullpace/pace/pacer/kube/gate"
)

// Karpenter simulates scheduling to size new nodes, and to decide whether it can replace a node. The nodes that a release
// prefers stay in the pod for good, and must not change the result.
func TestKarpenterPlansTheSameNodesForAReleasedPod(t *testing.T) {
	t.Parallel()
	apart := &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
		Weight: 1, PodAffinityTerm: corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}}}}}
	requires := func(terms ...corev1.NodeSelectorTerm) *corev1.NodeAffinity {
		return &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms}}
	}
	prefers := func(weights map[string]int32) *corev1.NodeAffinity {
		affinity := &corev1.NodeAffinity{}
		for zone, weight := range weights {
			affinity.PreferredDuringSchedulingIgnoredDuringExecution = append(affinity.PreferredDuringSchedulingIgnoredDuringExecution,
				corev1.PreferredSchedulingTerm{Weight: weight, Preference: inZone(zone)})
		}
		return affinity
	}
	// The cloud has the zones a and b, and each of its nodes has capacity for both pods.
	for name, tc := range map[string]struct {
		affinity corev1.Affinity
		want     []string // the zones that each new node may be in
	}{
		"no affinity":                       {corev1.Affinity{}, []string{"[a b]"}},
		"soft anti-affinity":                {corev1.Affinity{PodAntiAffinity: apart}, []string{"[a b]", "[a b]"}},
		"only the first required term fits": {corev1.Affinity{NodeAffinity: requires(inZone("a"), inZone("c"))}, []string{"[a]"}},
		"only the last required term fits":  {corev1.Affinity{NodeAffinity: requires(inZone("c"), inZone("b"))}, []string{"[b]"}},
		"light preferences":                 {corev1.Affinity{NodeAffinity: prefers(map[string]int32{"a": 1, "b": 2}), PodAntiAffinity: apart}, []string{"[b]", "[b]"}},
		"a heavy preference":                {corev1.Affinity{NodeAffinity: prefers(map[string]int32{"a": 100}), PodAntiAffinity: apart}, []string{"[a]", "[a]"}},
		"only the second preference fits":   {corev1.Affinity{NodeAffinity: prefers(map[string]int32{"c": 50, "b": 1})}, []string{"[b]"}},
	} {
		for release, letting := range map[string]gate.ReleaseOptions{ // the forms that the controller writes
			"no node":        {},
			"equal nodes":    {Hostnames: []string{"n1", "n2"}},
			"a first choice": {Hostnames: []string{"n1", "n2"}, First: true},
		} {
			var pods []*corev1.Pod
			for _, podName := range []string{"web-1", "web-2"} {
				pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: podName, UID: types.UID(podName), Labels: map[string]string{"app": "web"}}}
				pod.Spec.Affinity = tc.affinity.DeepCopy()
				gate.Hold(pod, time.Unix(0, 0), time.Hour)
				gate.Release(pod, letting)
				pods = append(pods, pod)
			}
			if got := plannedNodes(t, pods); !slices.Equal(got, tc.want) {
				t.Errorf("%s, released with %s: Karpenter plans nodes in the zones %v, want %v", name, release, got, tc.want)
			}
		}
	}
}

func inZone(zone string) corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: []string{zone}}}}
}

// plannedNodes runs Karpenter's simulation on an empty cluster, and returns the zones that each new node may be in.
func plannedNodes(t *testing.T, pods []*corev1.Pod) (nodes []string) {
	t.Helper()
	ctx := options.ToContext(t.Context(), &options.Options{IgnoreDRARequests: true})
	clock := clocktesting.NewFakeClock(time.Unix(0, 0))
	c := fake.NewClientBuilder().WithScheme(scheme.Scheme).Build()
	zones := []string{"a", "b"}
	offered := func() scheduling.Requirements {
		return scheduling.NewRequirements(
			scheduling.NewRequirement(corev1.LabelTopologyZone, corev1.NodeSelectorOpIn, zones...),
			scheduling.NewRequirement(karpenter.CapacityTypeLabelKey, corev1.NodeSelectorOpIn, karpenter.CapacityTypeOnDemand))
	}
	pool := &karpenter.NodePool{ObjectMeta: metav1.ObjectMeta{Name: "general"}}
	pool.Spec.Template.Spec.NodeClassRef = &karpenter.NodeClassReference{Group: "karpenter.sh", Kind: "NodePool", Name: "any"}
	pools := []*karpenter.NodePool{pool}
	instanceTypes := map[string][]*cloudprovider.InstanceType{pool.Name: {{
		Name:         "large",
		Requirements: offered(),
		Offerings:    cloudprovider.Offerings{{Requirements: offered(), Available: true}},
		Capacity:     corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")},
		Overhead:     &cloudprovider.InstanceTypeOverhead{},
	}}}
	cluster := state.NewCluster(clock, c, cloud{})
	topology, err := simulation.NewTopology(ctx, c, cluster, nil, pools, instanceTypes, pods)
	if err != nil {
		t.Fatal(err)
	}
	recorder := events.NewRecorder(&record.FakeRecorder{})
	results, err := simulation.NewScheduler(ctx, c, pools, cluster, nil, topology, instanceTypes, nil, recorder, clock, nil, nil, nil, nil).Solve(ctx, pods)
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range results.NewNodeClaims {
		allowed := node.Requirements.Get(corev1.LabelTopologyZone)
		nodes = append(nodes, fmt.Sprint(slices.DeleteFunc(slices.Clone(zones), func(zone string) bool { return !allowed.Has(zone) })))
	}
	return nodes
}
