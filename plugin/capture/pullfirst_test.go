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

// A scenario's policy without the field has WhenAtRisk, and a cluster's has Never.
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

func TestExceptionsToPullFirstAreNamed(t *testing.T) {
	t.Parallel()
	annotated := func(kind, value string) string {
		return strings.Replace(app(kind, "db", "", ""), "name: db", "name: db, annotations: {pullpace.dev/pull-first: "+value+"}", 1)
	}
	for name, tc := range map[string]struct {
		manifests string
		want      []string
	}{
		"no annotation":           {app("StatefulSet", "db", "", ""), nil},
		"another setting":         {annotated("StatefulSet", "never"), []string{"db: Never, by its annotation"}},
		"the same setting":        {annotated("StatefulSet", "WhenAtRisk"), nil},
		"an older policy":         {annotated("StatefulSet", "WhenAtRisk") + pacePolicy(""), []string{"db: WhenAtRisk, by its annotation"}},
		"new pods start first":    {annotated("Deployment", "Always"), nil},
		"a system-critical agent": {app("DaemonSet", "cni", "", "priorityClassName: system-node-critical,"), []string{"cni: Never, because its pods are exempt"}},
	} {
		if got := assumed(question{manifests: tc.manifests}.scenario(t), "PullFirstExceptions").Objects; !slices.Equal(got, tc.want) {
			t.Errorf("%s: the exceptions are %q, want %q", name, got, tc.want)
		}
	}
}
