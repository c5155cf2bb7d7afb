package tracking

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

func TestOverlappedPolicies(t *testing.T) {
	t.Parallel()
	older := func(edit func(*v1alpha1.PacePolicySpec)) v1alpha1.PacePolicy {
		return kubetest.Policy("older", func(p *v1alpha1.PacePolicy) { edit(&p.Spec) })
	}
	younger := func(edit func(*v1alpha1.PacePolicySpec)) v1alpha1.PacePolicy {
		return kubetest.Policy("a-younger", func(p *v1alpha1.PacePolicy) {
			p.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(time.Hour))
			edit(&p.Spec)
		})
	}
	all := func(*v1alpha1.PacePolicySpec) {}
	shop := func(s *v1alpha1.PacePolicySpec) {
		s.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: "shop"}}
	}
	web := func(s *v1alpha1.PacePolicySpec) {
		s.PodSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	}
	labelled := func(p *corev1.Pod) { p.Labels["app"] = "web" }
	yes := map[string]Overlap{"a-younger": {Older: "older", Complete: true}}
	tests := map[string]struct {
		older, younger v1alpha1.PacePolicy
		pod            *corev1.Pod
		off            bool
		want           map[string]Overlap
	}{
		"the older selects everything":            {older(all), younger(shop), nil, false, yes},
		"both select the same":                    {older(shop), younger(shop), nil, false, yes},
		"the older selects less, no pod shows it": {older(web), younger(shop), nil, false, map[string]Overlap{}},
		"a pod that both select":                  {older(web), younger(shop), kubetest.Pod("1", 1, labelled), false, yes},
		"a pod that the younger selects":          {older(web), younger(shop), kubetest.Pod("1", 1), false, map[string]Overlap{}},
		"where Pace is switched off":              {older(web), younger(shop), kubetest.Pod("1", 1, labelled), true, map[string]Overlap{}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := NewTracker()
			tr.Rules(mustRules(t, nil, tc.younger, tc.older))
			tr.Namespace(kubetest.Namespace("shop", func(n *corev1.Namespace) {
				if tc.off {
					n.Labels = map[string]string{corev1.LabelMetadataName: "shop"}
				}
			}))
			if tc.pod != nil {
				tr.Pod(kubetest.Start, tc.pod)
			}
			if diff := cmp.Diff(tc.want, tr.Overlapped()); diff != "" {
				t.Errorf("overlapped (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTheOldestPolicyRules(t *testing.T) {
	t.Parallel()
	young := kubetest.Policy("a", func(p *v1alpha1.PacePolicy) { p.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(time.Hour)) })
	old := kubetest.Policy("b", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow })
	rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, young, old)
	if got := rules.Judge(ruleset.Case{Pod: fresh(), Namespace: kubetest.Namespace("shop")}); got.Reason != core.Shadow {
		t.Errorf("verdict %+v, want that of the older policy", got)
	}
}
