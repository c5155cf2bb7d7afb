// Package holds tells why pods, Jobs and deletions are held, from the held objects and the status of PullBudgets.
package holds

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// WorkloadKey identifies a workload: "shop" and "deploy/api".
type WorkloadKey struct{ Namespace, Name string }

// listedHold is an entry in the status of a PullBudget.
type listedHold struct {
	*v1alpha1.HoldEntry
	budget *v1alpha1.PullBudget
}

func (h listedHold) changedAt() time.Time { return h.budget.Status.Holds.ChangedAt.Time }

// cause words the entry without figures.
func (h listedHold) cause() string {
	hold := engine.Hold{Reason: core.Reason(h.Reason), Account: core.AccountID(h.Account)}
	for _, account := range h.budget.Status.Accounts {
		for _, available := range account.Available {
			if account.Account == h.Account && available.Class == core.ClassRollout.String() {
				hold.Free = core.Units(available.Units)
			}
		}
	}
	return wording.Cause(hold, "")
}

// Reasons has the holds that PullBudgets list. The controller updates these lists within seconds, but writes the conditions of
// only a few pods per second.
type Reasons struct {
	byWorkload map[WorkloadKey][]listedHold
	incomplete []listedHold // the entries that do not name all their workloads
}

func NewReasons(budgets []v1alpha1.PullBudget) Reasons {
	r := Reasons{byWorkload: map[WorkloadKey][]listedHold{}}
	for i := range budgets {
		budget := &budgets[i]
		if budget.Status.Holds == nil {
			continue
		}
		for j := range budget.Status.Holds.Entries {
			entry := listedHold{HoldEntry: &budget.Status.Holds.Entries[j], budget: budget}
			for _, workload := range entry.Workloads {
				namespace, name := ShortOwner(workload)
				key := WorkloadKey{Namespace: namespace, Name: name}
				r.byWorkload[key] = append(r.byWorkload[key], entry)
			}
			if entry.Unnamed > 0 {
				r.incomplete = append(r.incomplete, entry)
			}
		}
	}
	return r
}

// OfPod returns the hold of one gated pod.
func (r Reasons) OfPod(pod *corev1.Pod) view.HeldGroup {
	hold := r.update(cluster.HoldOf(pod), &pod.Spec)
	if hold.Reason == string(core.WaitingForOldPod) {
		hold.Until = time.Time{} // its deadline depends on the old pod, and is in the message
	}
	return hold
}

// Groups counts gated pods by workload and reason.
func (r Reasons) Groups(pods []corev1.Pod) []view.HeldGroup {
	holds := make([]view.HeldGroup, len(pods))
	for i := range pods {
		holds[i] = r.OfPod(&pods[i])
	}
	return lists.Map(view.MergeHeld(holds), r.WithFigures)
}

// update returns a hold, as read from the held object, with what the PullBudgets know better.
func (r Reasons) update(hold view.HeldGroup, spec *corev1.PodSpec) view.HeldGroup {
	listed := r.byWorkload[WorkloadKey{Namespace: hold.Namespace, Name: hold.Workload}]
	if len(listed) == 0 {
		listed = r.unnamed(hold.Namespace, spec)
	}
	if len(listed) == 0 {
		return hold
	}
	// Two revisions of a workload may wait for different reasons.
	entry := listed[max(slices.IndexFunc(listed, func(h listedHold) bool { return h.Reason == hold.Reason }), 0)]
	// For a replacement, the entry says why its old pod is kept, and for how long.
	isNewer := hold.Reason == "" || hold.Reason == string(core.WaitingForOldPod) || entry.changedAt().After(hold.Said)
	switch {
	case entry.Reason == hold.Reason:
	case isNewer:
		hold.Reason = entry.Reason
		hold.Message = entry.cause()
		hold.Said = time.Time{} // the condition of a sibling says more
	default:
		return hold
	}
	hold.Account = entry.Account
	if isNewer {
		hold.Expected = cluster.Window(entry.Expected)
	}
	return hold
}

// unnamed returns the entry of a workload that no entry names, if only one of those that lack names can be meant.
func (r Reasons) unnamed(namespace string, spec *corev1.PodSpec) []listedHold {
	possible := lists.Filter(r.incomplete, func(h listedHold) bool { return h.Account == "" || ruleset.CoversPod(h.budget, namespace, spec) })
	if len(possible) != 1 {
		return nil
	}
	return possible
}

// WithFigures gives a group the message of its entry, unless that counts other pods. It does so for a moment after pods come or go.
func (r Reasons) WithFigures(group view.HeldGroup) view.HeldGroup {
	for _, entry := range r.byWorkload[WorkloadKey{Namespace: group.Namespace, Name: group.Workload}] {
		if entry.Reason == group.Reason && int(entry.Pods) == group.Pods {
			group.Message = cmp.Or(entry.Message, group.Message)
		}
	}
	return group
}

// ShortOwner splits the owner in a status into its namespace and "deploy/web".
func ShortOwner(text string) (namespace, name string) {
	owner, ok := workload.ParseOwner(text)
	if !ok {
		return "", text
	}
	return owner.Namespace, cluster.Target{Kind: cluster.Kind(owner.Kind), Name: owner.Name}.String()
}
