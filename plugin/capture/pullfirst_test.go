package capture

import (
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/scenario"
)

func pacePolicy(spec string) string {
	return other("pullpace.dev/v1alpha1", "PacePolicy", "name: default", "spec: {"+spec+"}")
}

func TestRecreateIsImported(t *testing.T) {
	t.Parallel()
	s := question{manifests: app("Deployment", "web", "replicas: 2, strategy: {type: Recreate},", "")}.scenario(t)
	if got := s.Spec.Workloads[0].Strategy; got != (scenario.Strategy{Type: scenario.Recreate}) {
		t.Errorf("the strategy is %+v", got)
	}
}

func TestAStatefulSetThatRecreatesItsPodsIsNamed(t *testing.T) {
	t.Parallel()
	s := question{manifests: app("StatefulSet", "db", "updateStrategy: {type: Recreate},", "")}.scenario(t)
	if got := assumed(s, "UnsupportedRules").Objects; len(got) != 1 || !strings.Contains(got[0], "its update strategy") {
		t.Errorf("the unsupported rules are %q", got)
	}
}

// A scenario's policy without the field has Always, and a cluster's has Never.
func TestAnImportedPolicyKeepsItsPullFirst(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]v1alpha1.PullFirstWhen{
		"mode: Enforce":                     v1alpha1.PullFirstNever,
		"pullFirst: {}":                     v1alpha1.PullFirstNever,
		"pullFirst: {rollouts: WhenAtRisk}": v1alpha1.PullFirstWhenAtRisk,
		"pullFirst: {rollouts: Always}":     v1alpha1.PullFirstAlways,
	} {
		got := question{manifests: web(1, "") + pacePolicy(spec)}.scenario(t).Spec.Policies[1].Pace.Policy.PullFirst
		if got == nil || got.Rollouts != want {
			t.Errorf("%s: pullFirst is %+v, want %s", spec, got, want)
		}
	}
}

func TestAWorkloadKeepsItsOwnPullFirst(t *testing.T) {
	t.Parallel()
	annotated := func(kind, value, pod string) string {
		return strings.Replace(app(kind, "db", "", pod), "name: db", "name: db, annotations: {pullpace.dev/pull-first: "+value+"}", 1)
	}
	for name, tc := range map[string]struct {
		manifests string
		want      scenario.PullFirstWhen
		named     bool
	}{
		"no annotation":        {manifests: app("StatefulSet", "db", "", "")},
		"Always":               {manifests: annotated("StatefulSet", "Always", ""), want: "Always"},
		"lower case":           {manifests: annotated("DaemonSet", "never", ""), want: "Never"},
		"no setting":           {manifests: annotated("StatefulSet", "sometimes", "")},
		"new pods start first": {manifests: annotated("Deployment", "Always", "")},
		"system-critical":      {manifests: app("DaemonSet", "db", "", "priorityClassName: system-node-critical,"), want: "Never", named: true},
		"that, annotated":      {manifests: annotated("DaemonSet", "Always", "priorityClassName: system-node-critical,"), want: "Always"},
		"OnDelete":             {manifests: app("StatefulSet", "db", "updateStrategy: {type: OnDelete},", ""), want: "Never", named: true},
		"another kind":         {manifests: app("ReplicaSet", "db", "", ""), want: "Never", named: true},
	} {
		s := question{manifests: tc.manifests, plan: Plan{RollOut: true}}.scenario(t)
		named := slices.Contains(assumed(s, "NeverPullsFirst").Objects, "db")
		if got := s.Spec.Workloads[0].PullFirst; got != tc.want || named != tc.named {
			t.Errorf("%s: pullFirst is %q, and an assumption names it: %t; want %q and %t", name, got, named, tc.want, tc.named)
		}
	}
}
