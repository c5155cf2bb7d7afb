package v1alpha1

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// AccountStatusOf returns the status of an account: what people see, and what must survive a restart.
func AccountStatusOf(v engine.View, state engine.AccountState) AccountStatus {
	s := AccountStatus{
		Account: string(v.Account), Grade: string(v.Grade), Doubt: string(v.Doubt),
		Limit: int64(v.Limit), Window: metav1.Duration{Duration: v.Window},
		Remaining: int64(v.Remaining), Source: v.Source, Sources: v.Sources, SentAt: orNil(v.SentAt, metav1.NewMicroTime), RemainingSince: orNil(state.Changed, metav1.NewMicroTime),
		Reserved: int64(v.Reserved), UngatedDemand: int64(v.Ungated), Open: int64(state.Open),
		ForeignPerHour: formatFloat(v.ForeignPerHour), ForeignMargin: int64(v.Foreign), ForeignTaken: int64(state.ForeignTaken),
		Held: int32(min(v.Held, math.MaxInt32)), Demand: int64(v.Demand), Unlimited: v.Unlimited,
		Breaker: breakerOf(v, state.Breaker), Opened: v.Opened, Flow: flowOf(v.Flow), ProbesChargedSince: orNil(v.HeadsCharged, metav1.NewTime),
		Forecast: ForecastOf(v.Forecast), Peers: v.Peers, Headroom: int64(min(v.Headroom, maxUnits)),
		HeadWhenEmpty: string(state.HeadWhenEmpty),
		Learned:       learnedOf(v.Learned),
		StartRate:     startRateOf(v.StartRate),
		InFlight:      count32(v.InFlight),
	}
	if v.Requests {
		s.Counts = CountsRequests
	}
	for i, units := range v.Available {
		s.Available = append(s.Available, ClassUnits{Class: core.Class(i).String(), Units: int64(units)})
	}
	s.Spent = convertAll(state.Spent, func(b quota.Spent) SpentBucket { return SpentBucket{metav1.NewMicroTime(b.End), int64(b.Units)} })
	s.UsedBy = convertAll(state.Use, func(u quota.Use) UseStatus {
		return UseStatus{u.Workload, int64(u.Units), int64(u.Again), metav1.NewMicroTime(u.Last)}
	})
	s.Day = dayOf(state.Day)
	s.Unlisted = convertAll(state.Unlisted, func(p engine.Pulled) PulledImage {
		return PulledImage{string(p.Node), string(p.Image), metav1.NewTime(p.Time)}
	})
	s.ChargePerPull = convertAll(state.Charges, func(c quota.Charge) ChargePerPull {
		return ChargePerPull{c.Host, int32(c.Manifests), formatFloat(c.Mean), int32(c.Samples), int32(c.Batches), int64(c.Most), c.Shared}
	})
	return s
}

// breakerOf returns whether an account is paused and why, and what must survive a restart.
func breakerOf(v engine.View, k *feedback.Kept) *BreakerStatus {
	s := &BreakerStatus{State: string(cmp.Or(v.Breaker.State, feedback.OK)), Cause: v.Breaker.Cause.Sentence()}
	if k != nil {
		s.Kept = &BreakerKept{
			State: string(k.State), Class: string(k.Cause.Class), Kind: string(k.Cause.Kind),
			FailedPods: count32(k.Cause.Failed), Pods: count32(k.Cause.Pods), Head: k.Cause.Head, Since: orNil(k.Since, metav1.NewMicroTime), Until: orNil(k.Until, metav1.NewMicroTime),
			Opened: count32(k.Opened), Failed: count32(k.Failed), Passed: count32(k.Passed),
		}
	}
	if v.Paused {
		s.State, s.Cause = string(feedback.Paused), string(core.Paused)
		return s
	}
	if until := v.Breaker.Until; !until.IsZero() {
		// The API server stores whole seconds. Rounding down would show an end that is too early.
		s.Until = new(metav1.NewTime(until.Add(time.Second - 1).Truncate(time.Second)))
	}
	return s
}

// learnedOf returns nil if nothing was measured.
func learnedOf(l *feedback.LearnedLimit) *LearnedLimit {
	if l == nil {
		return nil
	}
	// The API server stores whole seconds, so a smaller change is not worth a write.
	return &LearnedLimit{
		Strain:           string(l.Strain),
		MaxInFlight:      count32(l.InFlight),
		Interval:         durationOrNil(l.Interval),
		OnlyFor:          l.OnlyFor,
		Since:            metav1.NewTime(l.Since.Truncate(time.Second)),
		Last:             metav1.NewTime(l.Last.Truncate(time.Second)),
		FailedPulls:      count32(l.Failed),
		ServedPerMinute:  count32(l.ServedPerMinute),
		BusyPullDuration: durationOrNil(l.Busy),
		CalmPullDuration: durationOrNil(l.Calm),
		BytesPerSecond:   l.BytesPerSecond,
	}
}

// restore returns what the engine needs to go on after a restart. The engine itself rejects an unknown strain, and
// bounds the numbers.
func (l *LearnedLimit) restore() *feedback.LearnedLimit {
	if l == nil {
		return nil
	}
	return &feedback.LearnedLimit{
		Strain:          feedback.Strain(l.Strain),
		InFlight:        int(max(l.MaxInFlight, 0)),
		Interval:        durationOf(l.Interval),
		OnlyFor:         l.OnlyFor,
		Since:           l.Since.Time,
		Last:            l.Last.Time,
		Failed:          int(max(l.FailedPulls, 0)),
		ServedPerMinute: int(max(l.ServedPerMinute, 0)),
		Busy:            durationOf(l.BusyPullDuration),
		Calm:            durationOf(l.CalmPullDuration),
		BytesPerSecond:  max(l.BytesPerSecond, 0),
	}
}

// startRateOf returns nil if nothing was measured.
func startRateOf(r *feedback.StartRate) *StartRate {
	if r == nil {
		return nil
	}
	return &StartRate{PerMinute: count32(r.PerMinute), Burst: count32(r.Burst), OnlyFor: r.OnlyFor, Last: metav1.NewTime(r.Last.Truncate(time.Second))}
}

// restore returns what the engine needs to go on after a restart. The engine itself bounds the numbers.
func (r *StartRate) restore() *feedback.StartRate {
	if r == nil {
		return nil
	}
	return &feedback.StartRate{PerMinute: int(r.PerMinute), Burst: int(r.Burst), OnlyFor: r.OnlyFor, Last: r.Last.Time}
}

// OpenFor returns the class of the failures that opened the circuit breaker. It is empty if the breaker is closed.
func (a AccountStatus) OpenFor() feedback.Class {
	if a.Breaker == nil || a.Breaker.Kept == nil || a.Breaker.Kept.State == string(feedback.OK) {
		return ""
	}
	return feedback.Class(a.Breaker.Kept.Class)
}

// LearnedOverridesBreaker reports whether 429s opened the circuit breaker, and the learned limit paces pods in its place.
func (a AccountStatus) LearnedOverridesBreaker() bool {
	return a.Learned != nil && a.Learned.MaxInFlight > 0 && a.OpenFor() == feedback.Throttled
}

// flowOf returns nil if nothing is known yet.
func flowOf(f quota.Flow) *FlowStatus {
	if f == (quota.Flow{}) {
		return nil
	}
	s := &FlowStatus{Over: metav1.Duration{Duration: f.Over.Round(time.Second)}, HopelessSince: orNil(f.Hopeless, metav1.NewTime)}
	if f.Over > 0 {
		s.AskedPerHour, s.GivenPerHour = formatFloat(f.AskedPerHour), formatFloat(f.GivenPerHour)
	}
	return s
}

// dayOf returns nil if nobody used anything.
func dayOf(d quota.Day) *DayStatus {
	if d.End.IsZero() {
		return nil
	}
	number := func(u core.Units) int64 { return int64(u) }
	return &DayStatus{End: metav1.NewTime(d.End), Others: convertAll(d.Others, number), UsedBy: convertAll(d.Users, func(u quota.DayUse) DayUse {
		return DayUse{Workload: u.Workload, Hours: convertAll(u.Hours, number), Again: convertAll(u.Again, number)}
	})}
}

// ForecastOf returns a range in whole minutes, or nil if nothing is expected.
func ForecastOf(r quota.Range) *Forecast {
	if r.IsZero() {
		return nil
	}
	r = r.Minutes()
	return &Forecast{From: metav1.NewTime(r.From), To: metav1.NewTime(r.To)}
}

// AtRiskOf returns the number of risks and the first of them. risks must be sorted, the worst first.
func AtRiskOf(risks []engine.Risk) *AtRiskStatus {
	s := &AtRiskStatus{Workloads: int32(len(risks)), Worst: []WorkloadAtRisk{}}
	for _, r := range risks[:min(len(risks), MostAtRisk)] {
		s.Worst = append(s.Worst, WorkloadAtRisk{
			Workload: r.Workload, Revision: r.Revision, Node: string(r.Node), Waiting: int32(r.Waiting), Pods: int32(r.Pods),
			ImageNodes: int32(r.ImageNodes), ImageOn: convertAll(r.ImageOn, func(n core.NodeID) string { return string(n) }),
			Account: string(r.Account), Need: int64(r.Need), Free: int64(r.Free), Expected: ForecastOf(r.Expected),
		})
	}
	return s
}

// NewCrowdedStatus returns the number of crowded workloads and the first of them.
func NewCrowdedStatus(crowded []engine.Crowded) *CrowdedStatus {
	s := &CrowdedStatus{Workloads: int32(len(crowded)), Worst: []CrowdedWorkload{}}
	for _, c := range crowded[:min(len(crowded), MostAtRisk)] {
		s.Worst = append(s.Worst, CrowdedWorkload{Workload: c.Workload, Pods: int32(c.Pods), Fullest: int32(c.Fullest),
			Nodes: int32(c.Nodes), Spread: int32(c.Spread), Stays: true})
	}
	return s
}

// States returns what the engine needs to go on after a restart. If the spec has changed, Pace may ask the registry
// in another way, so States leaves out what Pace learned about asking. With a declared limit it asks nobody, and that
// stays.
func (b *PullBudget) States() []engine.AccountState {
	var out []engine.AccountState
	for _, a := range b.Status.Accounts {
		s := a.State()
		if b.Status.ObservedGeneration != b.Generation && b.Spec.Limit.fixed() == nil {
			s.HeadsCharged, s.Never = time.Time{}, false
		}
		out = append(out, s)
	}
	return out
}

// State returns what the engine needs to go on after a restart. Somebody else may have edited the status. That can
// make the engine more careful or misplace a few pods, but frees no units once a reading has told the limit.
func (a AccountStatus) State() engine.AccountState {
	out := engine.AccountState{Account: core.AccountID(a.Account)}
	out.Open, out.Never = core.Units(max(a.Open, 0)), a.Unlimited && a.Limit == 0
	out.ForeignPerHour, out.ForeignTaken = parseFloat(a.ForeignPerHour), core.Units(max(a.ForeignTaken, 0))
	out.HeadsCharged = ptr.Deref(a.ProbesChargedSince, metav1.Time{}).Time
	out.HeadWhenEmpty = quota.HeadWhenEmpty(a.HeadWhenEmpty)
	out.Hopeless = ptr.Deref(ptr.Deref(a.Flow, FlowStatus{}).HopelessSince, metav1.Time{}).Time
	if a.SentAt != nil && a.Limit > 0 {
		out.Last = &quota.Observation{SentAt: a.SentAt.Time, Status: 200, Header: quota.Header{
			Limit: core.Units(a.Limit), HasLimit: true, Remaining: core.Units(a.Remaining), HasRemaining: true,
			Window: a.Window.Duration, Source: a.Source,
		}}
	}
	out.Learned = a.Learned.restore()
	out.StartRate = a.StartRate.restore()
	out.Changed = ptr.Deref(a.RemainingSince, metav1.MicroTime{}).Time
	if a.Breaker != nil {
		out.Breaker = a.Breaker.Kept.restore()
	}
	out.Spent = convertAll(a.Spent, func(b SpentBucket) quota.Spent {
		return quota.Spent{End: b.End.Time, Units: core.Units(max(b.Units, 0))}
	})
	out.Unlisted = convertAll(a.Unlisted, func(p PulledImage) engine.Pulled {
		return engine.Pulled{Node: core.NodeID(p.Node), Image: core.Image(p.Image), Time: p.Time.Time}
	})
	out.Use = convertAll(a.UsedBy, func(u UseStatus) quota.Use {
		return quota.Use{Workload: u.Workload, Units: core.Units(max(u.Units, 0)), Again: core.Units(max(u.Again, 0)), Last: u.Last.Time}
	})
	if a.Day != nil {
		out.Day = quota.Day{End: a.Day.End.Time, Others: convertAll(a.Day.Others, unitsOf), Users: convertAll(a.Day.UsedBy, func(u DayUse) quota.DayUse {
			return quota.DayUse{Workload: u.Workload, Hours: convertAll(u.Hours, unitsOf), Again: convertAll(u.Again, unitsOf)}
		})}
	}
	out.Charges = convertAll(a.ChargePerPull, func(c ChargePerPull) quota.Charge {
		return quota.Charge{Host: c.Host, Manifests: int(c.Manifests), Mean: parseFloat(c.Mean), Samples: int(max(c.Samples, 0)),
			Batches: int(max(c.Batches, 0)), Most: core.Units(max(c.Most, 0)), Shared: c.Shared}
	})
	return out
}

// restore returns what the engine needs to go on after a restart. It replaces an unknown class, and returns nil for
// an unknown state.
func (k *BreakerKept) restore() *feedback.Kept {
	if k == nil || !slices.Contains([]feedback.State{feedback.OK, feedback.Paused, feedback.Trying}, feedback.State(k.State)) {
		return nil
	}
	out := &feedback.Kept{
		State:  feedback.State(k.State),
		Cause:  feedback.Cause{Class: feedback.Class(k.Class), Failed: int(max(k.FailedPods, 0)), Pods: int(max(k.Pods, 0)), Head: k.Head},
		Opened: int(max(k.Opened, 0)), Failed: int(max(k.Failed, 0)), Passed: int(max(k.Passed, 0)),
	}
	if k.Class != "" && !slices.Contains(feedback.Classes(), out.Cause.Class) {
		out.Cause.Class = feedback.Unknown
	}
	if slices.Contains(feedback.Kinds(), feedback.Kind(k.Kind)) {
		out.Cause.Kind = feedback.Kind(k.Kind)
	}
	out.Since, out.Until = ptr.Deref(k.Since, metav1.MicroTime{}).Time, ptr.Deref(k.Until, metav1.MicroTime{}).Time
	return out
}

// ProbesCharged reports whether the registry is known to charge for a HEAD.
func (b *PullBudget) ProbesCharged() bool {
	return slices.ContainsFunc(b.Status.Accounts, func(a AccountStatus) bool { return a.ProbesChargedSince != nil })
}

// Headroom returns what new pods may cost each account without waiting for a decision.
func (b *PullBudget) Headroom() int64 {
	if len(b.Status.Accounts) == 0 || b.Annotations[AnnotationPaused] != "" {
		return 0
	}
	return slices.MinFunc(b.Status.Accounts, func(a, b AccountStatus) int { return cmp.Compare(a.Headroom, b.Headroom) }).Headroom
}

// Hopeless reports whether demand exceeds supply on every account, so that waiting cannot help.
func (b *PullBudget) Hopeless() bool {
	accounts := b.Status.Accounts
	return len(accounts) > 0 && !slices.ContainsFunc(accounts, func(a AccountStatus) bool { return a.Flow == nil || a.Flow.HopelessSince == nil })
}

func convertAll[From, To any](list []From, convert func(From) To) (out []To) {
	for _, item := range list {
		out = append(out, convert(item))
	}
	return out
}

// orNil converts a time for a status. It returns nil for the zero time.
func orNil[T any](t time.Time, convert func(time.Time) T) *T {
	if t.IsZero() {
		return nil
	}
	return new(convert(t))
}

func durationOrNil(d time.Duration) *metav1.Duration {
	if d <= 0 {
		return nil
	}
	return &metav1.Duration{Duration: max(d.Round(time.Millisecond), time.Millisecond)}
}

func durationOf(d *metav1.Duration) time.Duration {
	return max(ptr.Deref(d, metav1.Duration{}).Duration, 0)
}

// formatFloat returns a number as text, as a status may not have floats.
func formatFloat(f float64) string {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return ""
	}
	return strconv.FormatFloat(f, 'f', 2, 64)
}

// parseFloat reads a number that somebody may have edited. It returns 0 for junk, and for a number above the largest
// limit.
func parseFloat(text string) float64 {
	f, err := strconv.ParseFloat(text, 64)
	if isValid := 0 <= f && f <= maxUnits; err != nil || !isValid { // NaN is not valid either
		return 0
	}
	return f
}

func unitsOf(units int64) core.Units { return core.Units(max(units, 0)) }

func count32(n int) int32 { return int32(min(max(n, 0), math.MaxInt32)) }
