package kube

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
	"github.com/pullpace/pace/pacer/gate"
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
	ofJob := func(p *corev1.Pod) { p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = jobKind, "load" }
	for name, tc := range map[string]struct {
		edit []func(*corev1.Pod)
		want *engine.Follow
	}{
		"nothing said":                      {nil, &engine.Follow{MinNodes: 3}},
		"never two on a node":               {[]func(*corev1.Pod){mustNot(apart(corev1.LabelHostname, likeIt()))}, &engine.Follow{MinNodes: 3, PerNode: 1}},
		"never in a zone with another":      {[]func(*corev1.Pod){mustNot(apart(corev1.LabelTopologyZone, likeIt()))}, nil},
		"never beside others":               {[]func(*corev1.Pod){mustNot(apart(corev1.LabelHostname, others))}, nil},
		"rather not two on a node":          {[]func(*corev1.Pod){wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, &engine.Follow{MinNodes: 3, Stray: true}},
		"rather not two in a zone":          {[]func(*corev1.Pod){wouldRatherNot(apart(corev1.LabelTopologyZone, likeIt()))}, &engine.Follow{MinNodes: 3, Stray: true, EachZone: true}},
		"a Job that would rather be spread": {[]func(*corev1.Pod){ofJob, wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, nil},
		"a Job":                             {[]func(*corev1.Pod){ofJob}, &engine.Follow{MinNodes: 3}},
		"even over nodes and zones": {[]func(*corev1.Pod){spreadOver(corev1.LabelHostname, 2, corev1.DoNotSchedule), spreadOver(corev1.LabelTopologyZone, 1, corev1.DoNotSchedule)},
			&engine.Follow{MinNodes: 3, PerNode: 2, EachZone: true}},
		"even over nodes if it can be": {[]func(*corev1.Pod){spreadOver(corev1.LabelHostname, 1, corev1.ScheduleAnyway)}, &engine.Follow{MinNodes: 3, Stray: true}},
		"even over racks":              {[]func(*corev1.Pod){spreadOver("rack", 1, corev1.DoNotSchedule)}, nil},
		"a port of the node": {[]func(*corev1.Pod){func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}} }},
			&engine.Follow{MinNodes: 3, PerNode: 1}},
		"rather some nodes": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 1}}}}
		}}, &engine.Follow{MinNodes: 3, Stray: true}},
		"beside others": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{apart(corev1.LabelHostname, others)}}}
		}}, nil},
		"a GPU": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{"nvidia.com/gpu": resource.MustParse("1")}
		}}, nil},
		"a volume": {[]func(*corev1.Pod){func(p *corev1.Pod) {
			p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}}}
		}}, nil},
		"a StatefulSet": {[]func(*corev1.Pod){ofStatefulSet}, &engine.Follow{MinNodes: 3}},
		"a StatefulSet that would rather be spread": {[]func(*corev1.Pod){ofStatefulSet, wouldRatherNot(apart(corev1.LabelHostname, likeIt()))}, nil},
	} {
		tr := makeTracker(t)
		groups := groupsOf(tr.Pod(start, makePod("v1", 1, tc.edit...)))
		if len(groups) != 1 {
			t.Fatalf("%s: groups %+v, want one", name, groups)
		}
		if tc.want != nil {
			tc.want.Firm = strings.HasPrefix(groups[0].Workload, "Deployment/")
		}
		if diff := cmp.Diff(tc.want, groups[0].Follow); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestPodsOfNoPolicyAndThoseOfOneThatSaysSoFollowNothing(t *testing.T) {
	t.Parallel()
	budgets := []v1alpha1.PullBudget{makeBudget("hub", "docker.io")}
	never := makePolicy("never", func(p *v1alpha1.PacePolicy) { p.Spec.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever} })
	for name, rules := range map[string]*Rules{"no policy": mustRules(t, budgets), "never": mustRules(t, budgets, never)} {
		tr := makeTracker(t)
		tr.Rules(rules)
		if g := groupsOf(tr.Pod(start, makePod("v1", 1))); len(g) != 1 || g[0].Follow != nil {
			t.Errorf("%s: groups %+v, want one that follows nothing", name, g)
		}
	}
}

// TestAPodStaysInItsGroupWhenItIsLetGo: the nodes that we choose for a pod do not move it to
// another group.
func TestAPodStaysInItsGroupWhenItIsLetGo(t *testing.T) {
	t.Parallel()
	edit := wouldRatherNot(apart(corev1.LabelHostname, likeIt()))
	for name, letting := range map[string]gate.Letting{
		"preferred": {Hostnames: []string{"n1", "n2"}, First: true}, "nominated": {Hostnames: []string{"n1"}, Node: "n1", Only: true},
	} {
		letting.Mark.Time = start
		tr := makeTracker(t)
		before := podsOf(tr.Pod(start, makePod("v1", 1, edit)))
		after := podsOf(tr.Pod(start, makePod("v1", 1, edit, func(p *corev1.Pod) { gate.Release(p, letting) })))
		if len(before) != 1 || len(after) != 1 || before[0].Group != after[0].Group {
			t.Errorf("%s: groups of %+v and %+v, want the same", name, before, after)
		}
	}
}

func TestOtherHostnamesAreThoseOfThePool(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	pod := makePod("v1", 1)
	tr.Pod(start, pod)
	names, all := tr.OtherHostnames(tr.pods[PodID(pod)].group, []core.NodeID{"n2"})
	if want := tr.Hostnames([]core.NodeID{"n1", "n3"}); len(names) != 2 || !slices.Equal(names, want) || !all {
		t.Errorf("got %v, %t; want %v, true", names, all, want)
	}
}

func TestTheEngineLearnsThatAPodIsBeingDeleted(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(start, makePod("v1", 1, running("n1")))
	events := tr.Pod(start, makePod("v1", 1, running("n1"), func(p *corev1.Pod) { p.DeletionTimestamp = &p.CreationTimestamp }))
	if !slices.ContainsFunc(events, func(ev engine.Event) bool { return ev.Pod != nil && ev.Pod.Terminating }) {
		t.Errorf("no event tells it: %+v", events)
	}
}
