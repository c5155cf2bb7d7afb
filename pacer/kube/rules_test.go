package kube

import (
	"errors"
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
)

// fresh returns a pod as it is sent to be created.
func fresh(edit ...func(*corev1.Pod)) *corev1.Pod {
	p := makePod("v1", 1, ungated)
	p.Annotations = nil
	for _, e := range edit {
		e(p)
	}
	return p
}

func ofStatefulSet(p *corev1.Pod) { p.OwnerReferences[0].Kind = "StatefulSet" }

func TestJudge(t *testing.T) {
	t.Parallel()
	deployment := func(edit func(*appsv1.Deployment)) *appsv1.Deployment { return makeDeployment(3, true, edit) }
	policy := func(edit func(*v1alpha1.PacePolicySpec)) v1alpha1.PacePolicy {
		return makePolicy("default", func(p *v1alpha1.PacePolicy) { edit(&p.Spec) })
	}
	placed := Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}
	runsOnce := func(p *corev1.Pod) { p.Spec.RestartPolicy = corev1.RestartPolicyNever }
	ci := func(p *v1alpha1.PacePolicySpec) {
		p.Classes = []v1alpha1.ClassMapping{{PriorityClass: "low", Class: "ci"}}
	}
	cases := map[string]struct {
		c      Case
		policy *v1alpha1.PacePolicy
		want   Verdict
	}{
		"held":                         {c: Case{Pod: fresh()}, want: Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"ci is held shortly":           {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.PriorityClassName = "low" })}, policy: new(policy(ci)), want: Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"on a node":                    {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.NodeName = "n1" })}, want: Verdict{Reason: core.Excluded}},
		"mirror pod":                   {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "x"} })}, want: Verdict{Reason: core.Excluded}},
		"system priority":              {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.PriorityClassName = "system-node-critical" })}, want: Verdict{Reason: core.Excluded}},
		"of Kueue":                     {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/managed"] = "true" })}, want: Verdict{Reason: core.Excluded}},
		"of a group that Kueue admits": {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/pod-group-name"] = "g" })}, want: Verdict{Reason: core.Excluded}},
		"gated already":                {c: Case{Pod: makePod("v1", 1)}, want: Verdict{Reason: core.Excluded}},
		"in kube-system":               {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Namespace = "kube-system" })}, want: Verdict{Reason: core.Excluded}},
		"of Pace":                      {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Namespace = v1alpha1.Namespace })}, want: Verdict{Reason: core.Excluded}},
		"not opted in":                 {c: Case{Pod: fresh(), Namespace: makeNamespace("shop", func(n *corev1.Namespace) { n.Labels = nil })}, want: Verdict{Reason: core.NotOptedIn}},
		"switched off": {c: Case{Pod: fresh(), Namespace: makeNamespace("shop", func(n *corev1.Namespace) {
			n.Annotations = map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}
		})}, want: Verdict{Reason: core.NotOptedIn}},
		"of a DaemonSet":                 {c: Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "DaemonSet" })}, want: Verdict{Reason: core.Excluded}},
		"of a bare set":                  {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Labels = nil })}, want: Verdict{Reason: core.Excluded}},
		"of a StatefulSet":               {c: Case{Pod: fresh(ofStatefulSet)}, want: Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a ReplicationController":     {c: Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "ReplicationController" })}, want: Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a StatefulSet, only watched": {c: Case{Pod: fresh(ofStatefulSet)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Shadow })), want: Verdict{Reason: core.Excluded}},
		"of a StatefulSet, follows nothing": {c: Case{Pod: fresh(ofStatefulSet)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
			p.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever}
		})), want: Verdict{Reason: core.Excluded}},
		"of a StatefulSet, too many held": {c: Case{Pod: fresh(ofStatefulSet), Gated: 10_000}, want: Verdict{Reason: core.Excluded}},
		"of a StatefulSet, no budget":     {c: Case{Pod: fresh(ofStatefulSet, func(p *corev1.Pod) { p.Spec.Containers[0].Image = "ghcr.io/a/b" })}, want: Verdict{Reason: core.NoBudget}},
		"of a StatefulSet, no wait helps": {c: Case{Pod: fresh(ofStatefulSet), Hopeless: map[string]bool{"hub": true}}, want: Verdict{Reason: core.Excluded, Lead: true, MaxHold: 15 * time.Second}},
		"of a deployer": {c: Case{Pod: fresh(func(p *corev1.Pod) {
			p.OwnerReferences, p.Labels = nil, map[string]string{"openshift.io/deployer-pod-for.name": "web-3"}
		})}, want: Verdict{Reason: core.Excluded}},
		"of who knows whom":           {c: Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "TaskRun" })}, want: placed},
		"of Spark's driver":           {c: Case{Pod: fresh(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "Pod" })}, want: placed},
		"a task":                      {c: Case{Pod: fresh(nobodys, runsOnce)}, want: placed},
		"a task of another scheduler": {c: Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.SchedulerName = "volcano" })}, want: Verdict{Reason: core.Excluded}},
		"a task behind another gate":  {c: Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "other"}} })}, want: Verdict{Reason: core.Excluded}},
		"a task that may wait":        {c: Case{Pod: fresh(nobodys, runsOnce, func(p *corev1.Pod) { p.Spec.PriorityClassName = "low" })}, policy: new(policy(ci)), want: Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"nobody's":                    {c: Case{Pod: fresh(nobodys)}, want: Verdict{Hold: true, MaxHold: 2 * time.Minute}},
		"nobody's, held for less": {c: Case{Pod: fresh(nobodys)}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
			p.MaxHold = &metav1.Duration{Duration: time.Minute}
		})), want: Verdict{Hold: true, MaxHold: time.Minute}},
		"nobody's, of a class that somebody gave it": {c: Case{Pod: fresh(nobodys, func(p *corev1.Pod) { p.Spec.PriorityClassName = "shop" })},
			policy: new(policy(func(p *v1alpha1.PacePolicySpec) {
				p.Classes = []v1alpha1.ClassMapping{{PriorityClass: "shop", Class: "serving"}}
			})), want: Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"nobody's, for debugging on a node": {c: Case{Pod: fresh(nobodys, func(p *corev1.Pod) { p.Spec.NodeName = "n1" })}, want: Verdict{Reason: core.Excluded}},
		"of a Job":                          {c: Case{Pod: fresh(ofJob), Job: makeJob(noDeadline)}, want: Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"of a Job with a deadline":          {c: Case{Pod: fresh(ofJob), Job: makeJob()}, want: Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"of a Job that nobody knows of":     {c: Case{Pod: fresh(ofJob)}, want: Verdict{Reason: core.Excluded}},
		"queued with Kueue":                 {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Labels["kueue.x-k8s.io/queue-name"] = "team" })}, want: Verdict{Reason: core.Excluded}},
		"no budget":                         {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "ghcr.io/a/b" })}, want: Verdict{Reason: core.NoBudget}},
		"junk for an image":                 {c: Case{Pod: fresh(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "::" })}, want: Verdict{Reason: core.NoBudget}},
		"recreated":                         {c: Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType })}, want: Verdict{Reason: core.Recreate}},
		"only watched":                      {c: Case{Pod: fresh()}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Shadow })), want: Verdict{MaxHold: 24 * time.Hour, Reason: core.Shadow}},
		"off":                               {c: Case{Pod: fresh()}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.Mode = v1alpha1.Off })), want: Verdict{Reason: core.NotOptedIn}},
		"no wait helps":                     {c: Case{Pod: fresh(), Hopeless: map[string]bool{"hub": true}}, want: Verdict{Reason: core.Hopeless}},
		"no wait helps for another account": {c: Case{Pod: fresh(), Hopeless: map[string]bool{"other": true}}, want: Verdict{Hold: true, MaxHold: 24 * time.Hour}},
		"too many held":                     {c: Case{Pod: fresh(), Gated: 10_000}, want: Verdict{Reason: core.Excluded}},
		"never two copies": {c: Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) {
			d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromInt32(1)), MaxSurge: new(intstr.FromInt32(0))}
		})}, want: Verdict{Reason: core.Excluded}},
		"deletes first, never held": {c: Case{Pod: fresh(), Deployment: deployment(func(d *appsv1.Deployment) {
			d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("10%"))}
		})}, policy: new(policy(func(p *v1alpha1.PacePolicySpec) { p.DeleteFirst = v1alpha1.NeverHold })), want: Verdict{Reason: core.Excluded}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if tc.c.Namespace == nil {
				tc.c.Namespace = makeNamespace("shop")
			}
			p := makePolicy("default")
			if tc.policy != nil {
				p = *tc.policy
			}
			rules := mustRules(t, []v1alpha1.PullBudget{makeBudget("hub", "docker.io")}, p)
			if diff := cmp.Diff(tc.want, rules.Judge(tc.c)); diff != "" {
				t.Errorf("verdict (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWithoutRulesNothingIsHeld(t *testing.T) {
	t.Parallel()
	if got := (&Rules{}).Judge(Case{Pod: fresh(), Namespace: makeNamespace("shop")}); got.Hold {
		t.Error("held without any policy")
	}
}

func TestInvalidRulesAreNamedAndLeftOut(t *testing.T) {
	t.Parallel()
	bad := makeBudget("bad", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Match = &v1alpha1.BudgetMatch{NamespaceSelector: &metav1.LabelSelector{
			MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "a", Operator: "Nonsense"}}}}
	})
	rules, err := NewRules([]v1alpha1.PullBudget{bad, makeBudget("hub", "docker.io")}, nil)
	var invalid *InvalidError
	if !errors.As(err, &invalid) || invalid.Name != "bad" || invalid.Kind != "PullBudget" {
		t.Errorf("error %v, want one about PullBudget bad", err)
	}
	if len(budgetsIn(rules)) != 1 || budgetsIn(rules)[0].name != "hub" {
		t.Errorf("%d budgets are used, want hub alone", len(budgetsIn(rules)))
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
			before := mustRules(t, []v1alpha1.PullBudget{makeBudget("hub", "docker.io")}, makePolicy("default"))
			var edits []func(*v1alpha1.PullBudget)
			if tc.budget != nil {
				edits = append(edits, tc.budget)
			}
			policy := makePolicy("default")
			if tc.policy != nil {
				tc.policy(&policy)
			}
			after := mustRules(t, []v1alpha1.PullBudget{makeBudget("hub", "docker.io", edits...)}, policy)
			cluster := func(rules *Rules) *Tracker {
				tr := NewTracker()
				tr.Namespace(makeNamespace("shop"))
				tr.Rules(rules)
				for _, zone := range []string{"a", "b"} {
					tr.Node(start, makeNode(zone, func(n *corev1.Node) { n.Labels["zone"] = zone }))
				}
				tr.Pod(start, makePod("v1", 1))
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
			if got, want := after.choosesSameAs(before), tc.accounts; got != want {
				t.Errorf("choose the same: %v, want %v", got, want)
			}
		})
	}
}

// BenchmarkRules changes the rules in a cluster of 5,000 nodes and 50,000 pods of 500 workloads.
func BenchmarkRules(b *testing.B) {
	hub, policy := makeBudget("hub", "docker.io"), makePolicy("default")
	rules := func(hub v1alpha1.PullBudget, policy v1alpha1.PacePolicy) *Rules {
		r, err := NewRules([]v1alpha1.PullBudget{hub}, []v1alpha1.PacePolicy{policy})
		if err != nil {
			b.Fatal(err)
		}
		return r
	}
	paused := hub.DeepCopy()
	paused.Annotations = map[string]string{v1alpha1.AnnotationPaused: "kim"}
	slower := policy.DeepCopy()
	slower.Spec.Waves = &v1alpha1.Waves{Size: 7}
	cases := map[string][2]*Rules{
		"paused": {rules(hub, policy), rules(*paused, policy)},
		"policy": {rules(hub, policy), rules(hub, *slower)},
	}
	for name, tc := range cases {
		b.Run(name, func(b *testing.B) {
			tr := NewTracker()
			tr.Namespace(makeNamespace("shop"))
			tr.Rules(tc[1])
			for i := range 5000 {
				tr.Node(start, makeNode(fmt.Sprint("n-", i)))
			}
			for i := range 50_000 {
				tr.Pod(start, makePod(fmt.Sprint("v", i/100), i, func(p *corev1.Pod) { p.Spec.NodeName = fmt.Sprint("n-", i%5000) }))
			}
			for i := 0; b.Loop(); i++ {
				tr.Rules(tc[i%2])
			}
		})
	}
}
