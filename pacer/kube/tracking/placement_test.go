package tracking

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// likeIt selects pods of revision v1.
func likeIt() *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{"pod-template-hash": "v1"}}
}

func apart(key string, selector *metav1.LabelSelector) corev1.PodAffinityTerm {
	return corev1.PodAffinityTerm{TopologyKey: key, LabelSelector: selector}
}

// mustNot and wouldRatherNot keep a pod apart from others.
func mustNot(term corev1.PodAffinityTerm) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}}}
	}
}

func wouldRatherNot(term corev1.PodAffinityTerm) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term}}}}
	}
}

func spreadOver(key string, skew int32, when corev1.UnsatisfiableConstraintAction) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.TopologySpreadConstraints = append(p.Spec.TopologySpreadConstraints,
			corev1.TopologySpreadConstraint{TopologyKey: key, MaxSkew: skew, WhenUnsatisfiable: when, LabelSelector: likeIt()})
	}
}

func TestHowPodsFollowTheirImage(t *testing.T) {
	t.Parallel()
	others := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "cache"}}
	unsure := func() *engine.Follow { return &engine.Follow{MinNodes: 3, Unsure: true} }
	ofOperator := func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "Cluster" }
	ofJob := func(p *corev1.Pod) { p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = workload.JobKind, "load" }
	for name, tc := range map[string]struct {
		edit []func(*corev1.Pod)
		want *engine.Follow
	}{
		"nothing said":                      {nil, &engine.Follow{MinNodes: 3}},
		"never two on a node":               {[]func(*corev1.Pod){mustNot(apart(corev1.LabelHostname, likeIt()))}, &engine.Follow{MinNodes: 3, PerNode: 1}},
		"never in a zone with another":      {[]func(*corev1.Pod){mustNot(apart(corev1.LabelTopologyZone, likeIt()))}, &engine.Follow{MinNodes: 3, PerNode: 1, Unsure: true}},
		"never beside others":               {[]func(*corev1.Pod){mustNot(apart(corev1.LabelHostname, others))}, unsure()},
		"rather not two on a node":          {[]func(*corev1.Pod){wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, &engine.Follow{MinNodes: 3, PrefersApart: true}},
		"rather not two in a zone":          {[]func(*corev1.Pod){wouldRatherNot(apart(corev1.LabelTopologyZone, likeIt()))}, &engine.Follow{MinNodes: 3, PrefersApart: true, EachZone: true}},
		"a Job that would rather be spread": {[]func(*corev1.Pod){ofJob, wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, &engine.Follow{MinNodes: 3, Transient: true, PrefersApart: true}},
		"a Job":                             {[]func(*corev1.Pod){ofJob}, &engine.Follow{MinNodes: 3, Transient: true}},
		"even over nodes and zones": {[]func(*corev1.Pod){spreadOver(corev1.LabelHostname, 2, corev1.DoNotSchedule), spreadOver(corev1.LabelTopologyZone, 1, corev1.DoNotSchedule)},
			&engine.Follow{MinNodes: 3, PerNode: 2, EachZone: true, ZoneSkew: 1}},
		"even over nodes if it can be": {[]func(*corev1.Pod){spreadOver(corev1.LabelHostname, 1, corev1.ScheduleAnyway)}, &engine.Follow{MinNodes: 3, PrefersApart: true}},
		"even over racks":              {[]func(*corev1.Pod){spreadOver("rack", 1, corev1.DoNotSchedule)}, unsure()},
		"a port of the node": {[]func(*corev1.Pod){func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}} }},
			&engine.Follow{MinNodes: 3, PerNode: 1}},
		"rather some nodes": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 1}}}}
		}}, &engine.Follow{MinNodes: 3}},
		"beside others": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{apart(corev1.LabelHostname, others)}}}
		}}, unsure()},
		"a GPU": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{"nvidia.com/gpu": resource.MustParse("1")}
		}}, unsure()},
		"a volume": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}}}
		}}, unsure()},
		"another scheduler": {[]func(*corev1.Pod){func(p *corev1.Pod) { p.Spec.SchedulerName = "volcano" }}, nil},
		"GKE's scheduler": {[]func(*corev1.Pod){func(p *corev1.Pod) { p.Spec.SchedulerName = "gke.io/optimize-utilization-scheduler" }},
			&engine.Follow{MinNodes: 3}},
		"never preempts": {[]func(*corev1.Pod){neverPreempts}, &engine.Follow{MinNodes: 3}},
		"never preempts, and would rather be spread": {[]func(*corev1.Pod){neverPreempts, wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, nil},
		"a StatefulSet": {[]func(*corev1.Pod){ofStatefulSet}, &engine.Follow{MinNodes: 3}},
		"a StatefulSet that would rather be spread": {[]func(*corev1.Pod){ofStatefulSet, wouldRatherNot(apart(corev1.LabelHostname, likeIt()))},
			&engine.Follow{MinNodes: 3, PerNode: 1, PrefersApart: true, KeepsApart: true}},
		"a StatefulSet that would rather be in other zones": {[]func(*corev1.Pod){ofStatefulSet, wouldRatherNot(apart(corev1.LabelTopologyZone, likeIt()))}, nil},
		"an operator's server":                              {[]func(*corev1.Pod){ofOperator}, &engine.Follow{MinNodes: 3}},
		"an operator's task":                                {[]func(*corev1.Pod){ofOperator, func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyNever }}, &engine.Follow{MinNodes: 3, Transient: true}},
	} {
		tr := makeTracker(t)
		groups := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, tc.edit...)))
		if len(groups) != 1 {
			t.Fatalf("%s: groups %+v, want one", name, groups)
		}
		if tc.want != nil {
			tc.want.Nominate = !strings.Contains(name, "never preempts")
			tc.want.NewNodes = true
		}
		if diff := cmp.Diff(tc.want, groups[0].Follow); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestPodsOfNoPolicyAndThoseOfOneThatSaysSoFollowNothing(t *testing.T) {
	t.Parallel()
	budgets := []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}
	never := kubetest.Policy("never", func(p *v1alpha1.PacePolicy) { p.Spec.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever} })
	for name, rules := range map[string]*ruleset.Rules{"no policy": mustRules(t, budgets), "never": mustRules(t, budgets, never)} {
		tr := makeTracker(t)
		tr.Rules(rules)
		if g := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))); len(g) != 1 || g[0].Follow != nil {
			t.Errorf("%s: groups %+v, want one that follows nothing", name, g)
		}
	}
}

// TestAPodStaysInItsGroupWhenItIsLetGo: the nodes that we choose for a pod do not move it to
// another group.
func TestAPodStaysInItsGroupWhenItIsLetGo(t *testing.T) {
	t.Parallel()
	edit := wouldRatherNot(apart(corev1.LabelHostname, likeIt()))
	for name, options := range map[string]gate.ReleaseOptions{
		"preferred": {Hostnames: []string{"n1", "n2"}, First: true}, "nominated": {Hostnames: []string{"n1"}, Node: "n1", Nominate: true},
	} {
		options.Mark.Time = kubetest.Start
		tr := makeTracker(t)
		before := podsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, edit)))
		after := podsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, edit, func(p *corev1.Pod) { gate.Release(p, options) })))
		if len(before) != 1 || len(after) != 1 || before[0].Group != after[0].Group {
			t.Errorf("%s: groups of %+v and %+v, want the same", name, before, after)
		}
	}
}

func TestTheEngineLearnsThatAPodIsBeingDeleted(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1")))
	events := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1"), func(p *corev1.Pod) { p.DeletionTimestamp = &p.CreationTimestamp }))
	if !slices.ContainsFunc(events, func(ev engine.Event) bool { return ev.Pod != nil && ev.Pod.Terminating }) {
		t.Errorf("no event tells it: %+v", events)
	}
}

func neverPreempts(p *corev1.Pod) { p.Spec.PreemptionPolicy = new(corev1.PreemptNever) }

func TestAPoolNamesItsDiscouragedNodes(t *testing.T) {
	t.Parallel()
	const key = "DeletionCandidateOfClusterAutoscaler"
	unneeded := func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: key, Effect: corev1.TaintEffectPreferNoSchedule}}
	}
	discouraged := func(events []engine.Event) (nodes []core.NodeID, told bool) {
		for _, ev := range events {
			if ev.Pool != nil {
				nodes, told = ev.Pool.Discouraged, true
			}
		}
		return nodes, told
	}
	tr := makeTracker(t)
	tr.Node(kubetest.Start, kubetest.Node("spare", unneeded))
	if got, _ := discouraged(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))); !slices.Equal(got, []core.NodeID{"spare"}) {
		t.Errorf("discouraged nodes %v, want spare", got)
	}
	tolerant := kubetest.Pod("v2", 1, func(p *corev1.Pod) {
		p.Spec.Tolerations = []corev1.Toleration{{Key: key, Operator: corev1.TolerationOpExists}}
	})
	if got, told := discouraged(tr.Pod(kubetest.Start, tolerant)); !told || got != nil {
		t.Errorf("for a pod that tolerates the taint: %v, want a pool without any", got)
	}
	if got, told := discouraged(tr.Node(kubetest.Start, kubetest.Node("spare"))); !told || got != nil {
		t.Errorf("after the taint is gone: %v, want a pool without any", got)
	}
}

// A pod shrinks from 2 CPUs to 1. The scheduler counts 2 until the kubelet has carried that out.
func TestAResizedPodTakesTheLargerOfSpecAndStatus(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	for _, step := range []struct {
		generation, spec, status, want int64
	}{{1, 2, 2, 2}, {2, 1, 2, 2}, {2, 1, 1, 1}, {3, 4, 1, 4}} {
		cpus := func(n int64) corev1.ResourceList {
			return corev1.ResourceList{corev1.ResourceCPU: *resource.NewQuantity(n, resource.DecimalSI)}
		}
		p := kubetest.Pod("v1", 1)
		p.Generation = step.generation
		p.Spec.NodeName = "a"
		p.Spec.Containers[0].Resources.Requests = cpus(step.spec)
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: p.Spec.Containers[0].Name, Resources: &corev1.ResourceRequirements{Requests: cpus(step.status)}}}
		if _, err := NewTrimmer().Pod(p); err != nil {
			t.Fatal(err)
		}
		tr.Pod(kubetest.Start, p)
		if got := tr.capacity.podsTake["a"].MilliCPU; got != step.want*1000 {
			t.Errorf("spec %d and status %d CPUs: the pod takes %dm, want %d", step.spec, step.status, got, step.want)
		}
	}
}
