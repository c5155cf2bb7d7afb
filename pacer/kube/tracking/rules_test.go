package tracking

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// fresh returns a pod as it is sent to be created.
func fresh(edit ...func(*corev1.Pod)) *corev1.Pod {
	p := kubetest.Pod("v1", 1, kubetest.Ungated)
	p.Annotations = nil
	for _, e := range edit {
		e(p)
	}
	return p
}

func ofStatefulSet(p *corev1.Pod) { p.OwnerReferences[0].Kind = "StatefulSet" }

func TestJudge(t *testing.T) {
	t.Parallel()
	deployment := func(edit func(*appsv1.Deployment)) *appsv1.Deployment { return kubetest.Deployment(3, true, edit) }
	policy := func(edit func(*v1alpha1.PacePolicySpec)) v1alpha1.PacePolicy {
		return kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { edit(&p.Spec) })
	}
	placed := ruleset.Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}
	runsOnce := func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyNever }
	ci := func(p *v1alpha1.PacePolicySpec) {
		p.Classes = []v1alpha1.ClassMapping{{PriorityClass: "low", Class: "ci"}}
	}
	cases := map[string]struct {
		c      ruleset.Case
		policy *v1alpha1.PacePolicy
		want   ruleset.Verdict
	}{
		"held":                         {c: ruleset.Case{Pod: fresh()}, want: ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"ci is held shortly":           {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.PriorityClassName = "low" })}, policy: new(policy(ci)), want: ruleset.Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"on a node":                    {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.NodeName = "n1" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"mirror pod":                   {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "x"} })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"system priority":              {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.PriorityClassName = "system-node-critical" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of Kueue":                     {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/managed"] = "true" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of a group that Kueue admits": {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/pod-group-name"] = "g" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"gated already":                {c: ruleset.Case{Pod: kubetest.Pod("v1", 1)}, want: ruleset.Verdict{Reason: core.Excluded}},
		"in kube-system":               {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Namespace = "kube-system" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of Pace":                      {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Namespace = v1alpha1.Namespace })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"not opted in":                 {c: ruleset.Case{Pod: fresh(), Namespace: kubetest.Namespace("shop", func(n *corev1.Namespace) { n.Labels = nil })}, want: ruleset.Verdict{Reason: core.NotOptedIn}},
		"switched off": {c: ruleset.Case{Pod: fresh(), Namespace: kubetest.Namespace("shop", func(n *corev1.Namespace) {
			n.Annotations = map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}
		})}, want: ruleset.Verdict{Reason: core.NotOptedIn}},
		"of a DaemonSet":                 {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "DaemonSet" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of a bare set":                  {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Labels = nil })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of a StatefulSet":               {c: ruleset.Case{Pod: fresh(ofStatefulSet)}, want: ruleset.Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a ReplicationController":     {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "ReplicationController" })}, want: ruleset.Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a StatefulSet, only watched": {c: ruleset.Case{Pod: fresh(ofStatefulSet)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Shadow })), want: ruleset.Verdict{Reason: core.Excluded}},
		"of a StatefulSet, follows nothing": {c: ruleset.Case{Pod: fresh(ofStatefulSet)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
			p.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever}
		})), want: ruleset.Verdict{Reason: core.Excluded}},
		"of a StatefulSet, too many held": {c: ruleset.Case{Pod: fresh(ofStatefulSet), Gated: 10_000}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of a StatefulSet, no budget":     {c: ruleset.Case{Pod: fresh(ofStatefulSet, func(p *corev1.Pod) { p.Spec.Containers[0].Image = "ghcr.io/a/b" })}, want: ruleset.Verdict{Reason: core.NoBudget}},
		"of a StatefulSet, no wait helps": {c: ruleset.Case{Pod: fresh(ofStatefulSet), Hopeless: map[string]bool{"hub": true}}, want: ruleset.Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a deployer": {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) {
			p.OwnerReferences, p.Labels = nil, map[string]string{"openshift.io/deployer-pod-for.name": "web-3"}
		})}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of who knows whom":           {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "TaskRun" })}, want: placed},
		"of Spark's driver":           {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "Pod" })}, want: placed},
		"a task":                      {c: ruleset.Case{Pod: fresh(nobodys, runsOnce)}, want: placed},
		"a task of another scheduler": {c: ruleset.Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.SchedulerName = "volcano" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"a task behind another gate":  {c: ruleset.Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "other"}} })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"a task that may wait":        {c: ruleset.Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.PriorityClassName = "low" })}, policy: new(policy(ci)), want: ruleset.Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"nobody's":                    {c: ruleset.Case{Pod: fresh(nobodys)}, want: ruleset.Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"nobody's, held for less": {c: ruleset.Case{Pod: fresh(nobodys)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
			p.MaxHold = &metav1.Duration{Duration: time.Minute}
		})), want: ruleset.Verdict{Hold: true, MaxHold: time.Minute}},
		"nobody's, of a class that somebody gave it": {c: ruleset.Case{Pod: fresh(nobodys, func(p *corev1.Pod) { p.Spec.PriorityClassName = "shop" })},
			policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
				p.Classes = []v1alpha1.ClassMapping{{PriorityClass: "shop", Class: "serving"}}
			})), want: ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"nobody's, for debugging on a node": {c: ruleset.Case{Pod: fresh(nobodys, func(p *corev1.Pod) { p.Spec.NodeName = "n1" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"of a Job":                          {c: ruleset.Case{Pod: fresh(ofJob), Job: makeJob()}, want: ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"of a Job that nobody knows of":     {c: ruleset.Case{Pod: fresh(ofJob)}, want: ruleset.Verdict{Reason: core.Excluded}},
		"queued with Kueue":                 {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/queue-name"] = "team" })}, want: ruleset.Verdict{Reason: core.Excluded}},
		"no budget":                         {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "ghcr.io/a/b" })}, want: ruleset.Verdict{Reason: core.NoBudget}},
		"junk for an image":                 {c: ruleset.Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "::" })}, want: ruleset.Verdict{Reason: core.NoBudget}},
		"recreated":                         {c: ruleset.Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType })}, want: ruleset.Verdict{Reason: core.Recreate}},
		"only watched":                      {c: ruleset.Case{Pod: fresh()}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Shadow })), want: ruleset.Verdict{MaxHold: 24 * time.Hour, Reason: core.Shadow}},
		"off":                               {c: ruleset.Case{Pod: fresh()}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Off })), want: ruleset.Verdict{Reason: core.NotOptedIn}},
		"no wait helps":                     {c: ruleset.Case{Pod: fresh(), Hopeless: map[string]bool{"hub": true}}, want: ruleset.Verdict{Reason: core.Hopeless}},
		"no wait helps for another account": {c: ruleset.Case{Pod: fresh(), Hopeless: map[string]bool{"other": true}}, want: ruleset.Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"too many held":                     {c: ruleset.Case{Pod: fresh(), Gated: 10_000}, want: ruleset.Verdict{Reason: core.Excluded}},
		"never two copies": {c: ruleset.Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) {
			d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(1)), MaxSurge: new(intstr.FromInt32(0))}
		})}, want: ruleset.Verdict{Reason: core.Excluded}},
		"deletes first, never held": {c: ruleset.Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) {
			d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("10%"))}
		})}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.DeleteFirst = v1alpha1.NeverHold })), want: ruleset.Verdict{Reason: core.Excluded}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if tc.c.Namespace == nil {
				tc.c.Namespace = kubetest.Namespace("shop")
			}
			p := kubetest.Policy("default")
			if tc.policy != nil {
				p = *tc.policy
			}
			rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, p)
			if diff := cmp.Diff(tc.want, rules.Judge(tc.c)); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWithoutRulesNothingIsHeld(t *testing.T) {
	t.Parallel()
	if got := (&ruleset.Rules{}).Judge(ruleset.Case{Pod: fresh(), Namespace: kubetest.Namespace("shop")}); got.Hold {
		t.Error("held without any policy")
	}
}

// TestChangedRulesTellTheSame changes the rules when nodes and pods are already known. Afterwards
// the tracker must know the same as with the new rules from the start. A change that concerns
// accounts alone announces only accounts.
func TestChangedRulesTellTheSame(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		budget func(*v1alpha1.PullBudget)
		policy func(*v1alpha1.PacePolicy)
		// accounts says that only accounts are announced.
		accounts bool
	}{
		"nothing":        {accounts: true},
		"paused":         {budget: func(b *v1alpha1.PullBudget) { b.Annotations = map[string]string{v1alpha1.AnnotationPaused: "kim"} }, accounts: true},
		"generation":     {budget: func(b *v1alpha1.PullBudget) { b.Generation++ }, accounts: true},
		"reserve":        {budget: func(b *v1alpha1.PullBudget) { b.Spec.Reserve = &v1alpha1.Reserve{Percent: new(int32(7))} }, accounts: true},
		"another host":   {budget: func(b *v1alpha1.PullBudget) { b.Spec.Registry = "ghcr.io" }},
		"one host more":  {budget: func(b *v1alpha1.PullBudget) { b.Spec.UpstreamOf = []string{"mirror.test"} }},
		"egress by node": {budget: func(b *v1alpha1.PullBudget) { b.Spec.Egress = &v1alpha1.Egress{PerNode: true} }},
		"of some nodes": {budget: func(b *v1alpha1.PullBudget) {
			b.Spec.Egress = &v1alpha1.Egress{Name: "nat", NodeSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"zone": "a"}}}
		}},
		"of some namespaces": {budget: func(b *v1alpha1.PullBudget) {
			b.Spec.Match = &v1alpha1.BudgetMatch{NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "a"}}}
		}},
		"of some accounts": {budget: func(b *v1alpha1.PullBudget) { b.Spec.Match = &v1alpha1.BudgetMatch{ServiceAccounts: []string{"ci"}} }},
		"another mode":     {policy: func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow }},
		"waves":            {policy: func(p *v1alpha1.PacePolicy) { p.Spec.Waves = &v1alpha1.Waves{Size: 7} }},
		"of other pods": {policy: func(p *v1alpha1.PacePolicy) {
			p.Spec.PodSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "none"}}
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default"))
			var edits []func(*v1alpha1.PullBudget)
			if tc.budget != nil {
				edits = append(edits, tc.budget)
			}
			policy := kubetest.Policy("default")
			if tc.policy != nil {
				tc.policy(&policy)
			}
			after := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", edits...)}, policy)
			cluster := func(rules *ruleset.Rules) *Tracker {
				tr := NewTracker()
				tr.Namespace(kubetest.Namespace("shop"))
				tr.Rules(rules)
				for _, zone := range []string{"a", "b"} {
					tr.Node(kubetest.Start, kubetest.Node(zone, func(n *corev1.Node) { n.Labels["zone"] = zone }))
				}
				tr.Pod(kubetest.Start, kubetest.Pod("v1", 1))
				return tr
			}
			tr := cluster(before)
			events := tr.Rules(after)
			if diff := cmp.Diff(cluster(after).World(), tr.World()); diff != "" {
				t.Errorf("(-these rules from the start +changed):\n%s", diff)
			}
			if tc.accounts && slices.ContainsFunc(events, func(ev engine.Event) bool { return ev.Account == nil }) {
				t.Errorf("announced %+v, want accounts alone", events)
			}
			if got, want := ruleset.ChooseAlike(after, before), tc.accounts; got != want {
				t.Errorf("choose the same: %v, want %v", got, want)
			}
		})
	}
}

// BenchmarkRules changes the rules in a cluster of 5,000 nodes and 50,000 pods of 500 workloads.
func BenchmarkRules(b *testing.B) {
	hub, policy := kubetest.Budget("hub", "docker.io"), kubetest.Policy("default")
	rules := func(hub v1alpha1.PullBudget, policy v1alpha1.PacePolicy) *ruleset.Rules {
		r, err := ruleset.NewRules([]v1alpha1.PullBudget{hub}, []v1alpha1.PacePolicy{policy})
		if err != nil {
			b.Fatal(err)
		}
		return r
	}
	paused := hub.DeepCopy()
	paused.Annotations = map[string]string{v1alpha1.AnnotationPaused: "kim"}
	slower := policy.DeepCopy()
	slower.Spec.Waves = &v1alpha1.Waves{Size: 7}
	cases := map[string][2]*ruleset.Rules{
		"paused": {rules(hub, policy), rules(*paused, policy)},
		"policy": {rules(hub, policy), rules(hub, *slower)},
	}
	for name, tc := range cases {
		b.Run(name, func(b *testing.B) {
			tr := NewTracker()
			tr.Namespace(kubetest.Namespace("shop"))
			tr.Rules(tc[1])
			for i := range 5000 {
				tr.Node(kubetest.Start, kubetest.Node(fmt.Sprint("n-", i)))
			}
			for i := range 50_000 {
				tr.Pod(kubetest.Start, kubetest.Pod(fmt.Sprint("v", i/100), i, func(p *corev1.Pod) { p.Spec.NodeName = fmt.Sprint("n-", i%5000) }))
			}
			for i := 0; b.Loop(); i++ {
				tr.Rules(tc[i%2])
			}
		})
	}
}
