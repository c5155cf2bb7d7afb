package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// GuardOfPool returns the workloads that Pace would not guard if a pool grew. It returns nil if there is nothing to say.
func GuardOfPool(s *Snapshot, pool cluster.Pool) *view.ScaleUpGuard {
	e := newExam(s, Scope{})
	if pool.By != view.Karpenter {
		fleet := estimate.FleetOf(pool.Nodes, nil)
		return e.guardOf(s.Additions, func(w growingWorkload, _ *engine.Growth) bool { return len(fleet.Places(w.spec)) > 0 })
	}
	// A NodePool may have no node yet, and its nodes need not show all that it allows.
	adds := s.Additions
	adds.NodePools = lists.Filter(adds.NodePools, func(t inspect.NodeTemplate) bool { return t.Labels[inspect.LabelNodePool] == pool.Name })
	return e.guardOf(adds, func(_ growingWorkload, growth *engine.Growth) bool { return growth != nil && growth.Announced })
}

// scaleUpGuard returns the workloads in scope that Pace would not guard in a scale-up. It returns nil if there is nothing to say, as
// in a cluster of fixed size.
func (e *exam) scaleUpGuard() *view.ScaleUpGuard {
	isSeen := e.Additions.Autoscaler || len(e.Additions.NodePools) > 0
	if e.scope.Node != "" || !isSeen && !e.suspectsAutoscaler() {
		return nil
	}
	// If Pace sees an autoscaler, the pools that it does not serve have a fixed size.
	othersMayGrow := !isSeen || !e.wasRead(Autoscalers)
	return e.guardOf(e.Additions, func(_ growingWorkload, growth *engine.Growth) bool { return growth != nil || othersMayGrow })
}

// suspectsAutoscaler reports whether nodes belong to managed node groups, whose autoscaler may run outside the cluster, or whether
// cluster-autoscaler runs as a pod.
func (e *exam) suspectsAutoscaler() bool {
	isAutoscaler := func(c corev1.Container) bool { return strings.Contains(c.Image, "cluster-autoscaler") }
	return slices.ContainsFunc(e.Nodes, func(n corev1.Node) bool { return cluster.PoolOfNode(&n) != "" }) ||
		slices.ContainsFunc(e.Pods, func(p corev1.Pod) bool { return !finished(&p) && slices.ContainsFunc(p.Spec.Containers, isAutoscaler) })
}

// guardOf asks the controller's own rules about each workload, and sums up those for which mayGrow is true.
func (e *exam) guardOf(adds estimate.Additions, mayGrow func(growingWorkload, *engine.Growth) bool) *view.ScaleUpGuard {
	limited := e.limitedBudgets()
	if len(limited) == 0 || len(e.Policies) == 0 && e.wasRead(Budgets) {
		return nil
	}
	if why := cmp.Or(e.Unread[Budgets], e.Unread[Nodes], e.Unread[Namespaces], e.Unread[Deployments]); why != "" {
		return &view.ScaleUpGuard{Unguarded: []view.UnguardedWorkloads{}, Unknown: "cannot tell which workloads Pace would guard: " + why}
	}
	rules, _ := ruleset.NewRules(e.Budgets, e.Policies) // the controller leaves out invalid ones too
	workloads := e.workloadsThatPull(rules, limited)
	guards := tracking.Guards(tracking.ToGuard{
		Adds:       adds,
		Nodes:      e.Nodes,
		Namespaces: e.Namespaces,
		Rules:      rules,
		Now:        e.Now,
		Workloads:  lists.Map(workloads, func(w growingWorkload) tracking.GrowingWorkload { return w.next }),
	})
	result := &view.ScaleUpGuard{}
	byReason := map[engine.UnguardedReason][]string{}
	for i, guard := range guards {
		if !mayGrow(workloads[i], guard.Growth) {
			continue
		}
		result.Workloads++
		switch {
		case guard.Unguarded == engine.UnguardedAutoscalerUnknown && !e.wasRead(Autoscalers):
			// The controller has permissions of its own.
			result.Unknown = "cannot tell whether Pace sees an autoscaler: " + e.Unread[Autoscalers]
		case guard.Unguarded != "":
			byReason[guard.Unguarded] = append(byReason[guard.Unguarded], workloadName(workloads[i].owner))
		}
	}
	if len(byReason) == 0 && result.Unknown == "" {
		return nil
	}
	result.Unguarded = explainUnguarded(byReason)
	return result
}

// limitedBudgets returns the names of the PullBudgets whose pulls can run short, and that no mirror serves.
func (e *exam) limitedBudgets() sets.Set[string] {
	agents := mirror.FindAgents(e.Nodes, e.Pods)
	hasLimit := func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 || a.Learned != nil }
	names := sets.New[string]()
	for _, b := range e.Budgets {
		host := inspect.Host(b.Spec.Registry)
		isLimited := slices.ContainsFunc(b.Status.Accounts, hasLimit) || !limitKnown(b) && e.hasQuota(host)
		if isLimited && agents.For(host, []v1alpha1.PullBudget{b}).Kind == "" {
			names.Insert(b.Name)
		}
	}
	return names
}

// growingWorkload is a workload, and the pod that it would create next.
type growingWorkload struct {
	owner workload.Owner // what a person edits
	spec  *corev1.PodSpec
	next  tracking.GrowingWorkload
}

// workloadsThatPull returns the workloads in scope that have opted in and use one of some PullBudgets.
func (e *exam) workloadsThatPull(rules *ruleset.Rules, budgets sets.Set[string]) []growingWorkload {
	labelsOf := map[string]map[string]string{}
	for _, namespace := range e.Namespaces {
		labelsOf[namespace.Name] = namespace.Labels
	}
	return lists.Filter(e.growingWorkloads(), func(w growingWorkload) bool {
		labels, isOptedIn := labelsOf[w.owner.Namespace]
		return isOptedIn && slices.ContainsFunc(rules.Budgeted(w.spec, labels), func(b ruleset.Budgeted) bool { return budgets.Has(b.Budget) })
	})
}

// growingWorkloads returns the workloads in scope whose pods can ask for a node, sorted. The newest pod stands for its workload,
// because a template lacks injected sidecars and the pull secrets of the ServiceAccount.
func (e *exam) growingWorkloads() []growingWorkload {
	all := map[workload.Owner]growingWorkload{}
	for owner, d := range e.deployments() {
		if e.scope.wholeCluster() || e.scope.Owner == owner { // it may be scaled to zero
			next := tracking.GrowingWorkload{Owner: owner, Template: &d.Spec.Template, Deployment: d}
			all[owner] = growingWorkload{owner: owner, spec: &d.Spec.Template.Spec, next: next}
		}
	}
	for _, p := range e.activePods {
		owner := e.workloadOf(p)
		if workload.KindOf(owner.Kind).EachNode || inspect.OnlyPulls(p) || p.Annotations[corev1.MirrorPodAnnotationKey] != "" {
			continue // such pods belong to a node that exists
		}
		if known := all[owner].next.Pod; known == nil || known.CreationTimestamp.Before(&p.CreationTimestamp) {
			next := tracking.GrowingWorkload{Pod: p, Deployment: e.deployments()[owner]}
			all[owner] = growingWorkload{owner: owner, spec: specAsCreated(p), next: next}
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b growingWorkload) int { return cmp.Compare(a.owner.String(), b.owner.String()) })
}

// specAsCreated returns the spec of a pod without the node that Pace and the scheduler chose for it.
func specAsCreated(p *corev1.Pod) *corev1.PodSpec {
	spec := p.Spec
	spec.NodeName = ""
	spec.Affinity = gate.Affinity(p)
	return &spec
}

// explainUnguarded describes each reason. Those that the reader can change come first, and among them the most frequent.
func explainUnguarded(byReason map[engine.UnguardedReason][]string) []view.UnguardedWorkloads {
	const named = 10
	isByDesign := func(reason engine.UnguardedReason) int { return oneIf(wording.Unguarded(reason).ByDesign) }
	reasons := slices.SortedFunc(maps.Keys(byReason), func(a, b engine.UnguardedReason) int {
		return cmp.Or(cmp.Compare(isByDesign(a), isByDesign(b)), cmp.Compare(len(byReason[b]), len(byReason[a])), cmp.Compare(a, b))
	})
	return lists.Map(reasons, func(reason engine.UnguardedReason) view.UnguardedWorkloads {
		names := byReason[reason]
		text := wording.Unguarded(reason)
		return view.UnguardedWorkloads{
			Reason:    string(reason),
			Workloads: len(names),
			Objects:   names[:min(len(names), named)],
			Cause:     text.Cause,
			Advice:    text.Advice,
		}
	})
}
