package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Budgets reads every PullBudget, sorted by name.
func Budgets(ctx context.Context, c client.Reader) ([]v1alpha1.PullBudget, error) {
	list, err := List[v1alpha1.PullBudget](ctx, c, "pullbudgets", &v1alpha1.PullBudgetList{}, nil)
	slices.SortFunc(list, func(a, b v1alpha1.PullBudget) int { return cmp.Compare(a.Name, b.Name) })
	return list, err
}

// rows returns the rows of all budgets. The result is never nil, so JSON prints [] and not null.
func rows(budgets []v1alpha1.PullBudget) []view.Budget {
	rows := []view.Budget{}
	for i := range budgets {
		rows = append(rows, budgetRows(&budgets[i])...)
	}
	return rows
}

// RowsAt is [rows] for showing at that time. It marks the rows whose probe result is too old, and removes their
// forecasts. What was left at the last probe stays, with the time of that probe.
func RowsAt(budgets []v1alpha1.PullBudget, now time.Time) []view.Budget {
	all := []view.Budget{}
	for i := range budgets {
		b := &budgets[i]
		rows := budgetRows(b)
		for j := range b.Status.Accounts {
			if b.ReadingTooOld(&b.Status.Accounts[j], now) {
				forgetOldReading(&rows[j])
			}
		}
		all = append(all, rows...)
	}
	return all
}

func forgetOldReading(row *view.Budget) {
	row.ReadingTooOld = true
	row.Forecast = view.Window{}
	if w := row.Window; w != nil && w.NotThisCluster != nil { // others used that in an earlier window
		w.Used -= *w.NotThisCluster
		w.NotThisCluster = nil
	}
}

// budgetRows returns one row for each account of a budget, or one if nothing was read yet.
func budgetRows(b *v1alpha1.PullBudget) []view.Budget {
	accounts := b.Status.Accounts
	if len(accounts) == 0 {
		accounts = make([]v1alpha1.AccountStatus, 1)
	}
	declared := b.Spec.Limit != nil && b.Spec.Limit.Source == v1alpha1.Fixed
	rows := make([]view.Budget, len(accounts))
	for i, a := range accounts {
		row := &rows[i]
		*row = view.Budget{
			Name: b.Name, Registry: b.Spec.Registry, Identity: string(cmp.Or(b.Spec.Identity, v1alpha1.Anonymous)), Mirrors: b.Spec.Mirrors,
			// Readings name several addresses if the nodes use several.
			Account: a.Account, SeenAs: cmp.Or(strings.Join(a.Sources, ", "), a.Source), Share: share(b.Spec.Share, declared),
			Reserved: a.Reserved, UngatedDemand: a.UngatedDemand, OthersPerHour: a.ForeignPerHour, Held: a.Held, Demand: a.Demand,
			Grade: a.Grade, Unlimited: a.Unlimited, Doubt: a.Doubt, Peers: a.Peers, PausedReason: PausedBy(b), Forecast: Window(a.Forecast),
			ProbesChargedSince: ptr.Deref(a.ProbesChargedSince, metav1.Time{}).Time, ReadAt: ptr.Deref(a.SentAt, metav1.MicroTime{}).Time,
		}
		if f := a.Flow; f != nil {
			row.Flow = view.Flow{AskedPerHour: f.AskedPerHour, GivenPerHour: f.GivenPerHour, OverSeconds: int64(f.Over.Seconds()), HopelessSince: ptr.Deref(f.HopelessSince, metav1.Time{}).Time}
		}
		if a.Limit > 0 {
			row.Limit, row.Remaining, row.WindowSeconds, row.Available = &a.Limit, &a.Remaining, int64(a.Window.Seconds()), map[string]int64{}
			for _, class := range a.Available {
				row.Available[class.Class] = class.Units
			}
			if declared { // no probe reports it, so it is what the controller has counted
				row.Declared = true
				row.Remaining = new(min(a.Limit, row.Available[core.ClassRollout.String()]+a.Reserved+a.UngatedDemand))
			}
		}
		if a.Breaker != nil {
			row.Breaker = view.Breaker{State: a.Breaker.State, Cause: a.Breaker.Cause, Until: ptr.Deref(a.Breaker.Until, metav1.Time{}).Time}
			row.Breaker.Class = string(a.OpenFor())
			row.Breaker.Overridden = a.LearnedOverridesBreaker()
		}
		row.InFlight = a.InFlight
		row.MaxInFlight = ptr.Deref(b.Spec.Limit, v1alpha1.Limit{}).MaxInFlight
		row.Learned = learned(a.Learned)
		row.CountsRequests = a.Counts == v1alpha1.CountsRequests
		if r := a.StartRate; r != nil {
			row.StartRate = &view.StartRate{PerMinute: r.PerMinute, Burst: r.Burst, Last: r.Last.Time}
		}
		for _, c := range a.ChargePerPull {
			row.PerPull = append(row.PerPull, view.Charge{
				Host: c.Host, Manifests: c.Manifests, Mean: c.Mean, Samples: c.Samples, Most: c.Most, Certain: quota.Certain(int(c.Batches), int(c.Samples)), Shared: c.Shared,
			})
		}
		row.Spent = lists.Map(a.Spent, func(s v1alpha1.SpentBucket) view.Spent { return view.Spent{End: s.End.Time, Units: s.Units} })
		row.Window, row.Day = usagesOf(&a)
		row.WouldSave = savings(row)
	}
	// Pace's own image may share a registry that has never been short of anything.
	isLimited := slices.ContainsFunc(rows, func(row view.Budget) bool { return row.Limit != nil || row.Learned != nil })
	for _, c := range b.Status.Conditions {
		if c.Status == metav1.ConditionFalse && (isLimited || c.Type != v1alpha1.ConditionOwnImageApart) {
			rows[0].Problems = append(rows[0].Problems, view.Condition{Type: c.Type, Reason: c.Reason, Message: c.Message})
		}
	}
	return rows
}

// learned converts a learned limit. It returns nil for nil.
func learned(l *v1alpha1.LearnedLimit) *view.Learned {
	if l == nil {
		return nil
	}
	seconds := func(d *metav1.Duration) float64 { return ptr.Deref(d, metav1.Duration{}).Seconds() }
	return &view.Learned{
		Strain:          l.Strain,
		MaxInFlight:     l.MaxInFlight,
		IntervalSeconds: seconds(l.Interval),
		Since:           l.Since.Time,
		Last:            l.Last.Time,
		FailedPulls:     l.FailedPulls,
		ServedPerMinute: l.ServedPerMinute,
		BusyPullSeconds: seconds(l.BusyPullDuration),
		CalmPullSeconds: seconds(l.CalmPullDuration),
	}
}

// Window converts a forecast. It returns an empty window for nil.
func Window(f *v1alpha1.Forecast) view.Window {
	if f == nil {
		return view.Window{}
	}
	return view.Window{From: f.From.Time, To: f.To.Time}
}

// share says which part of an account this cluster may use. It is empty if that is all of it. If the limit is declared,
// nobody knows what remains, so the fraction is a share of the limit.
func share(s *v1alpha1.Share, declared bool) string {
	if s == nil {
		return ""
	}
	var parts []string
	if s.FractionOfRemaining != nil {
		base := " of the remaining quota"
		if declared {
			base = " of the limit"
		}
		parts = append(parts, strconv.FormatFloat(s.FractionOfRemaining.AsApproximateFloat64(), 'g', -1, 64)+base)
	}
	if s.Guard > 0 {
		parts = append(parts, fmt.Sprintf("%d kept back", s.Guard))
	}
	if s.MaxPerWindow > 0 {
		parts = append(parts, fmt.Sprintf("at most %d per window", s.MaxPerWindow))
	}
	return strings.Join(parts, ", ")
}

// Account returns the part of a row that says what is free.
func Account(row view.Budget) view.Account {
	a := view.Account{Name: cmp.Or(row.Account, row.Name), ReadAt: row.ReadAt, ReadingTooOld: row.ReadingTooOld, More: row.Forecast, Unlimited: row.Unlimited, Paused: row.PausedReason}
	if free, ok := row.Available["rollout"]; ok {
		a.Free = &free
	}
	a.Concurrency = row.Concurrency
	if a.Paused == "" && row.Breaker.State != "ok" && !row.Breaker.Overridden {
		a.Breaker = row.Breaker
	}
	return a
}

// RefillEvery returns how long the slowest account takes to allow one more pull. Example: 100 pulls an hour are one
// every 36 s. It returns 0 if no limit is known.
func RefillEvery(budgets []v1alpha1.PullBudget) time.Duration {
	var slowest time.Duration
	for _, b := range budgets {
		for _, a := range b.Status.Accounts {
			if a.Limit > 0 && a.Window.Duration > 0 {
				slowest = max(slowest, a.Window.Duration/time.Duration(a.Limit))
			}
		}
	}
	return slowest
}

// LeastFree returns what the scarcest account has free for a rollout. It returns 0 if nothing is known.
func LeastFree(budgets []v1alpha1.PullBudget) int64 {
	all := view.Cost{Accounts: lists.Map(rows(budgets), Account)}
	return max(ptr.Deref(all.Least(), 0), 0)
}

// Policies reads every PacePolicy, the oldest first. If several match a pod, the oldest applies.
func Policies(ctx context.Context, c client.Reader) ([]v1alpha1.PacePolicy, error) {
	list, err := List[v1alpha1.PacePolicy](ctx, c, "pacepolicies", &v1alpha1.PacePolicyList{}, nil)
	slices.SortFunc(list, func(a, b v1alpha1.PacePolicy) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return list, err
}

// usagesOf returns who used the account in the window and in the last 24 hours. Each is nil if nothing was counted.
func usagesOf(a *v1alpha1.AccountStatus) (window, day *view.Usage) {
	if len(a.UsedBy) > 0 || a.SentAt != nil || len(a.Spent) > 0 {
		window = usage(a, a.UsedBy, a.ForeignTaken)
		window.UnderWay = a.Open
	}
	if a.Day != nil {
		day = usage(a, lists.Map(a.Day.UsedBy, func(u v1alpha1.DayUse) v1alpha1.UseStatus {
			return v1alpha1.UseStatus{Workload: u.Workload, Units: sum(u.Hours), Again: sum(u.Again)}
		}), sum(a.Day.Others))
	}
	return window, day
}

func sum(hours []int64) int64 { return lists.Sum(hours, func(units int64) int64 { return units }) }

// usage adds up uses by namespace. An entry without a workload stands for all workloads that are not listed.
func usage(a *v1alpha1.AccountStatus, uses []v1alpha1.UseStatus, others int64) *view.Usage {
	u := &view.Usage{Namespaces: []view.NamespaceUse{}}
	if a.SentAt != nil && a.Limit > 0 {
		u.NotThisCluster, u.Used = &others, others
	}
	for _, use := range uses {
		u.Used += use.Units
		owner, ok := workload.ParseOwner(use.Workload)
		if !ok {
			u.Unnamed += use.Units
			continue
		}
		i := slices.IndexFunc(u.Namespaces, func(n view.NamespaceUse) bool { return n.Namespace == owner.Namespace })
		if i < 0 {
			i, u.Namespaces = len(u.Namespaces), append(u.Namespaces, view.NamespaceUse{Namespace: owner.Namespace})
		}
		n := &u.Namespaces[i]
		n.Units += use.Units
		n.Workloads = append(n.Workloads, view.WorkloadUse{Workload: owner.Kind + "/" + owner.Name, Units: use.Units, Again: use.Again})
	}
	slices.SortStableFunc(u.Namespaces, func(a, b view.NamespaceUse) int {
		return cmp.Or(cmp.Compare(b.Units, a.Units), cmp.Compare(a.Namespace, b.Namespace))
	})
	return u
}

// savings returns the changes that would have saved pulls in the last day, or in the window if no day is known.
func savings(b *view.Budget) (out []view.Saving) {
	u := cmp.Or(b.Day, b.Window)
	if u == nil {
		return nil
	}
	var pulls int64
	var pinned []view.Saving
	for _, n := range u.Namespaces {
		for _, w := range n.Workloads {
			pulls += max(w.Units-w.Again-1, 0) // a mirror pulls once for all nodes
			if w.Again > 0 {
				pinned = append(pinned, view.Saving{By: view.SavedByPolicy, Units: w.Again, Namespace: n.Namespace, Workload: w.Workload})
			}
		}
	}
	slices.SortStableFunc(pinned, func(a, b view.Saving) int { return cmp.Compare(b.Units, a.Units) })
	if pulls > 0 && !b.Peers && len(b.Mirrors) == 0 {
		out = append(out, view.Saving{By: view.SavedByMirror, Units: pulls})
	}
	if others := u.NotThisCluster; others != nil && *others > 0 && b.Identity == string(v1alpha1.Anonymous) {
		out = append(out, view.Saving{By: view.SavedByLogin, Units: *others})
	}
	return append(out, pinned...)
}
