package metrics

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Only the workloads that spent most, and those with most held pods, have series of their own. The others are summed
// up under a name that no object can have.
const (
	maxNamed = 200
	unnamed  = "(other)"
)

// labels name a workload on an account, or a workload and the class of its pods.
type labels [4]string

// share is the part of a whole that belongs to one workload. expiry is when its first hold reaches its bound.
type share struct {
	labels labels
	n      float64
	expiry time.Time
}

// nameLargest keeps the labels of the largest shares. The others get those that unname returns, and are summed up.
func nameLargest(all []share, unname func(labels) labels) []share {
	all = joined(all)
	for i := maxNamed; i < len(all); i++ {
		all[i].labels = unname(all[i].labels)
	}
	return joined(all)
}

// joined sums up shares with the same labels. The largest come first, and those without a name last.
func joined(all []share) []share {
	sums := map[labels]share{}
	for _, s := range all {
		sums[s.labels] = share{s.labels, sums[s.labels].n + s.n, quota.Earlier(sums[s.labels].expiry, s.expiry)}
	}
	nameless := func(s share) float64 { return truth(slices.Contains(s.labels[:], unnamed)) }
	return slices.SortedFunc(maps.Values(sums), func(x, y share) int {
		return cmp.Or(cmp.Compare(nameless(x), nameless(y)), cmp.Compare(y.n, x.n), slices.Compare(x.labels[:], y.labels[:]))
	})
}

// usedUnits is the quota that the pulls of one workload used on one account.
type usedUnits struct {
	account  core.AccountID
	workload string
	units    core.Units
}

// spent records who used the quota of each account.
func (b *board) spent(next *snapshot, state engine.State) {
	for _, s := range state.Accounts {
		next.add(b.accountWindowForeignUnits, float64(s.ForeignTaken), string(s.Account))
		for _, u := range s.Use {
			next.used = append(next.used, usedUnits{account: s.Account, workload: u.Workload, units: u.Units})
		}
	}
}

// collectUsed reports the workloads that used the most quota, and for each account the sum of the others.
func (b *board) collectUsed(out chan<- prometheus.Metric, used []usedUnits) {
	unname := func(l labels) labels { return labels{l[0], unnamed, unnamed} }
	all := make([]share, 0, len(used))
	for _, u := range used {
		owner, ok := workload.ParseOwner(u.workload)
		workload := labels{string(u.account), owner.Namespace, owner.Kind + "/" + owner.Name}
		if !ok {
			workload = unname(workload)
		}
		all = append(all, share{labels: workload, n: float64(u.units)})
	}
	for _, s := range nameLargest(all, unname) {
		out <- b.accountWindowUsedUnits.sample(s.n, s.labels[:3]...)
	}
}

// heldGroup is the held pods of one group. expiry is when the first of their holds reaches maxHold.
type heldGroup struct {
	workload string
	class    core.Class
	reason   core.Reason
	pods     int
	expiry   time.Time
}

// holds records the held pods. Held nodes have a metric of their own.
func (b *board) holds(next *snapshot, d engine.Decision, t *tracking.Tracker) {
	next.held = make([]heldGroup, 0, len(d.Holds))
	for _, h := range d.Holds {
		g, ok := t.Group(h.Group)
		if !ok || g.Pinned {
			continue
		}
		next.held = append(next.held, heldGroup{workload: g.Workload, class: g.Class, reason: h.Reason, pods: h.Count, expiry: t.FirstExpiry(h.Group)})
	}
}

// deletions records the held deletions.
func (b *board) deletions(next *snapshot, held deletions.Result) {
	for _, state := range []v1alpha1.DeletionState{v1alpha1.DeletionQueued, v1alpha1.DeletionPulling, v1alpha1.DeletionFailing} {
		next.add(b.heldDeletions, float64(held.Held[state]), string(state))
	}
	for _, owner := range held.Rollouts[:min(len(held.Rollouts), maxNamed)] {
		next.add(b.workloadRolloutHeld, 1, owner.Namespace, owner.Kind, owner.Name)
	}
	for _, f := range held.Failing[:min(len(held.Failing), maxNamed)] {
		if f.Drained != "" {
			next.add(b.drainReplacementFailing, 1, string(f.Drained), f.Owner.Namespace, f.Owner.Kind, f.Owner.Name)
			next.add(b.drainHoldExpiryTime, float64(f.Until.Unix()), string(f.Drained), f.Owner.Namespace, f.Owner.Kind, f.Owner.Name)
		} else {
			next.add(b.workloadReplacementFailing, 1, f.Owner.Namespace, f.Owner.Kind, f.Owner.Name)
		}
	}
}

// collectHeld reports the held pods by Reason, and for the workloads that have the most of them.
func (b *board) collectHeld(out chan<- prometheus.Metric, held []heldGroup) {
	others := labels{unnamed, unnamed, unnamed, unnamed}
	reasons := map[[2]string]int{}
	all := make([]share, 0, len(held))
	for _, h := range held {
		class := h.class.String()
		reasons[[2]string{string(h.reason), class}] += h.pods
		of := others
		if owner, ok := workload.ParseOwner(h.workload); ok { // an owner may have any kind
			of = labels{owner.Namespace, owner.Kind, owner.Name, class}
		}
		all = append(all, share{labels: of, n: float64(h.pods), expiry: h.expiry})
	}
	for reason, n := range reasons {
		out <- b.heldPods.sample(float64(n), reason[:]...)
	}
	for _, s := range nameLargest(all, func(labels) labels { return others }) {
		out <- b.workloadHeldPods.sample(s.n, s.labels[:]...)
		if !s.expiry.IsZero() {
			out <- b.workloadHoldExpiryTime.sample(seconds(s.expiry), s.labels[:]...)
		}
	}
}
