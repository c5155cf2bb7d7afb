package gate

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func on(key string, values ...string) corev1.NodeSelectorRequirement {
	return corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: values}
}

func off(hosts ...string) corev1.NodeSelectorRequirement {
	return corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpNotIn, Values: hosts}
}

func term(expressions ...corev1.NodeSelectorRequirement) corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchExpressions: expressions}
}

// nowhere returns a term with these expressions that matches no node.
func nowhere(expressions ...corev1.NodeSelectorRequirement) corev1.PreferredSchedulingTerm {
	return corev1.PreferredSchedulingTerm{Weight: 100, Preference: corev1.NodeSelectorTerm{
		MatchExpressions: expressions, MatchFields: []corev1.NodeSelectorRequirement{on("metadata.name", "no-such-node.invalid")}}}
}

// weights returns the sum of the weights that a pod without preferences of its own gives each host.
func weights(p *corev1.Pod) map[string]int32 {
	sums := map[string]int32{}
	for _, t := range p.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution[1:] {
		for _, host := range t.Preference.MatchExpressions[0].Values {
			sums[host] += t.Weight
		}
	}
	return sums
}

func TestTheNodeWithAPlaceIsBestAndTheOthersBetterThanAnyThird(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		options ReleaseOptions
		want    map[string]int32
	}{
		"one with a place":           {ReleaseOptions{Hostnames: []string{"a", "b", "c"}, First: true}, map[string]int32{"a": 104, "b": 5, "c": 5}},
		"one with a place, no other": {ReleaseOptions{Hostnames: []string{"a"}, First: true}, map[string]int32{"a": 99}},
		"none with a place":          {ReleaseOptions{Hostnames: []string{"a", "b"}}, map[string]int32{"a": 99, "b": 99}},
	} {
		tc.options.Mark = v1alpha1.ReleaseMark{Time: start}
		p := held()
		Release(p, tc.options)
		if diff := cmp.Diff(tc.want, weights(p)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if p.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
			t.Errorf("%s: the pod may go nowhere else", name)
		}
	}
}

func TestExcludedNodesAreAvoidedAndNotForbidden(t *testing.T) {
	t.Parallel()
	p := held()
	Release(p, ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: start}, Hostnames: []string{"a"}, Excluded: []string{"b", "c"}})
	want := &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{nowhere(), {Weight: 99, Preference: term(off("b", "c"))}}}
	if diff := cmp.Diff(want, p.Spec.Affinity.NodeAffinity); diff != "" {
		t.Errorf("the node affinity (-want +got):\n%s", diff)
	}
}

// A required term would stay on the running pod, and keep autoscalers from replacing its node.
func TestAPodThatNoPreferenceBringsToANodeIsNominatedThere(t *testing.T) {
	t.Parallel()
	for policy, want := range map[corev1.PreemptionPolicy]string{corev1.PreemptLowerPriority: "a", corev1.PreemptNever: ""} {
		p := held(func(p *corev1.Pod) { p.Spec.PreemptionPolicy = &policy })
		told := Nominate(p, "a")
		Release(p, ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: start}, Hostnames: []string{"a", "b"}, Node: "a", Nominate: true})
		if told != (want != "") || p.Status.NominatedNodeName != want || p.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
			t.Errorf("%s: nominated for %q, affinity %+v; want %q and no required node", policy, p.Status.NominatedNodeName, p.Spec.Affinity.NodeAffinity, want)
		}
	}
}

// Whatever the user wrote, it can be told from what a release added.
func TestAPodsOwnAffinityIsKnownAfterItsRelease(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		terms := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) corev1.NodeSelectorTerm {
			return term(rapid.SliceOfN(rapid.SampledFrom([]corev1.NodeSelectorRequirement{
				on(corev1.LabelHostname, "a"), off("b"), on("disk", "ssd")}), 1, 2).Draw(t, "expressions")...)
		}), 0, 2)
		user := &corev1.NodeAffinity{}
		if required := terms.Draw(t, "required"); len(required) > 0 {
			user.RequiredDuringSchedulingIgnoredDuringExecution = &corev1.NodeSelector{NodeSelectorTerms: required}
		}
		for _, preferred := range terms.Draw(t, "preferred") {
			user.PreferredDuringSchedulingIgnoredDuringExecution = append(user.PreferredDuringSchedulingIgnoredDuringExecution,
				corev1.PreferredSchedulingTerm{Weight: 100, Preference: preferred})
		}
		p := held(func(p *corev1.Pod) { p.Spec.Affinity = &corev1.Affinity{NodeAffinity: user.DeepCopy()} })
		options := ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: start}, First: rapid.Bool().Draw(t, "first")}
		for i := range rapid.IntRange(0, 3).Draw(t, "hosts") {
			options.Hostnames = append(options.Hostnames, fmt.Sprint("h", i))
		}
		if !Release(p, options) {
			t.Fatal("nothing was released")
		}
		if diff := cmp.Diff(user, Affinity(p).NodeAffinity, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("affinity of the user (-written +read after the release):\n%s", diff)
		}
	})
}

// Earlier versions added their hostnames with weight 100 and no other term. Their pods still run.
func TestAPodsOwnAffinityIsKnownAfterAnEarlierRelease(t *testing.T) {
	t.Parallel()
	theirs := corev1.PreferredSchedulingTerm{Weight: 100, Preference: term(on(corev1.LabelHostname, "mine"))}
	p := held()
	p.Annotations[v1alpha1.AnnotationRelease] = v1alpha1.ReleaseMark{Time: start, Preferred: 2}.String()
	p.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
		theirs, {Weight: 5, Preference: term(on(corev1.LabelHostname, "a", "b"))}, {Weight: 100, Preference: term(on(corev1.LabelHostname, "a"))}}}}
	if diff := cmp.Diff([]corev1.PreferredSchedulingTerm{theirs}, Affinity(p).NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution); diff != "" {
		t.Errorf("preferences of the user (-written +read):\n%s", diff)
	}
}

// A client reads the API server's answer into one pod while it writes others.
func TestPodsOfOneReleaseShareNoList(t *testing.T) {
	t.Parallel()
	options := ReleaseOptions{Hostnames: []string{"a"}}
	p := held()
	Release(p, options)
	p.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution[1].Preference.MatchExpressions[0].Values[0] = "b"
	if options.Hostnames[0] != "a" {
		t.Errorf("%+v changed with a pod", options)
	}
}
