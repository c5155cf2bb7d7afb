package metrics

import (
	"cmp"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/shadow"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// board is the collector of the metrics that each cycle replaces as a whole. A scrape never sees parts of two cycles.
type board struct {
	accountLimitUnits          series
	accountRemainingUnits      series
	accountReservedUnits       series
	accountUngatedUnits        series
	accountForeignUnitsPerHour series
	accountAvailableUnits      series
	accountReadingTime         series
	accountDemandUnits         series
	accountWindowSeconds       series
	accountGrade               series
	accountWindowUsedUnits     series
	accountWindowForeignUnits  series
	accountForecastFromTime    series
	accountForecastToTime      series
	accountAskedUnitsPerHour   series
	accountGivenUnitsPerHour   series
	accountHopeless            series
	accountProbesCharged       series
	accountPullsInFlight       series
	accountLearnedMaxInFlight  series
	accountStrainTime          series
	breakerState               series
	crowdedWorkloads           series
	workloadsAtRisk            series
	heldPods                   series
	heldDeletions              series
	workloadRolloutHeld        series
	workloadReplacementFailing series
	drainReplacementFailing    series
	drainHoldExpiryTime        series
	unpacedPods                series
	slippedPods                series
	scaleUpState               series
	scaleUpUnguardedPods       series
	// These two silence alerts about pods that are not ready.
	workloadHeldPods       series
	workloadHoldExpiryTime series
	shadowPods             series
	shadowRollouts         series
	shadowHeldForNothing   series
	shadowThrottledPulls   series
	shadowSavedPulls       series
	shadowPaged            series
	shadowHeldPods         series

	descs []*prometheus.Desc // of all the series above
	shown atomic.Pointer[snapshot]
}

func newBoard() *board {
	b := &board{}
	b.accountLimitUnits = b.gauge("account_limit_units", "The registry's rate limit, in pulls per window.", "account")
	b.accountRemainingUnits = b.gauge("account_remaining_units", "The remaining quota that the last probe reported.", "account")
	b.accountReservedUnits = b.gauge("account_reserved_units", "Quota set aside for released pods whose pulls no probe has confirmed yet.", "account")
	b.accountUngatedUnits = b.gauge("account_ungated_units", "Quota set aside for the pulls of pods that started without a scheduling gate.", "account")
	b.accountForeignUnitsPerHour = b.gauge("account_foreign_units_per_hour", "The rate at which other clients use the account's quota.", "account")
	b.accountAvailableUnits = b.gauge("account_available_units", "The quota that pods of a priority class may use now.", "account", "class")
	b.accountReadingTime = b.gauge("account_reading_timestamp_seconds", "When the last probe was sent.", "account")
	b.accountDemandUnits = b.gauge("account_demand_units", "The most quota that the held pods may need.", "account")
	b.accountWindowSeconds = b.gauge("account_window_seconds", "The window of the rate limit.", "account")
	b.accountGrade = b.gauge("account_grade", "The reliability of the last probe result: 1 for the current grade (OK, Never, Lost, Stale or Mismatch; None before the first probe).", "account", "grade")
	b.accountWindowUsedUnits = b.gauge("account_window_used_units", "Quota that a workload used in the current window. Workloads beyond the first 200 are summed up as (other).", "account", "namespace", "workload")
	b.accountWindowForeignUnits = b.gauge("account_window_foreign_units", "Quota of the current window that clients outside this cluster had used at the last probe.", "account")
	b.accountForecastFromTime = b.gauge("account_forecast_from_timestamp_seconds", "The earliest time at which there is enough quota for all held pods; absent if nothing is held or the time is unknown.", "account")
	b.accountForecastToTime = b.gauge("account_forecast_to_timestamp_seconds", "The latest time at which there is enough quota for all held pods; absent if nothing is held or the time is unknown.", "account")
	b.accountAskedUnitsPerHour = b.gauge("account_asked_units_per_hour", "The pulls per hour that pods needed from the account, measured over at most six rate limit windows.", "account")
	b.accountGivenUnitsPerHour = b.gauge("account_given_units_per_hour", "The pulls per hour that the account's quota could supply, measured over at most six rate limit windows.", "account")
	b.accountHopeless = b.gauge("account_hopeless", "Whether demand persistently exceeds supply, in which case waiting cannot help and nothing is held: 1 or 0.", "account")
	b.accountProbesCharged = b.gauge("account_probes_charged", "Whether the registry counts HEAD requests against the quota, in which case Pace stops probing it: 1 or 0.", "account")
	b.accountPullsInFlight = b.gauge("account_pulls_in_flight", "Pulls that are running or about to begin. Pulls in back-off do not count.", "account")
	b.accountLearnedMaxInFlight = b.gauge("account_learned_max_in_flight", "The limit on concurrent pulls that Pace has learned; absent if it has learned none.", "account")
	b.accountStrainTime = b.gauge("account_strain_timestamp_seconds", "When a registry that reports no rate limit last showed strain: Throttled, Overloaded, Slow or Recovering; absent while it keeps up.", "account", "strain")
	b.breakerState = b.gauge("breaker_state", "The state of the account's circuit breaker: 1 for the current state (closed, open or half-open).", "account", "state")
	b.crowdedWorkloads = b.gauge("crowded_workloads", "Workloads that run on fewer nodes than without Pace, because that saved a wait for pulls.")
	b.workloadsAtRisk = b.gauge("workloads_at_risk", "Workloads that would wait for pulls if one node were lost, by PullBudget.", "budget")
	b.heldPods = b.gauge("held_pods", "Pods held now.", "reason", "class")
	b.unpacedPods = b.gauge("unpaced_pods", "Pods in opted-in namespaces that are throttled (429) by a registry that has no PullBudget.")
	b.slippedPods = b.gauge("slipped_pods", "Existing pods that the policy covers but that bypassed the admission webhook.", "policy")
	b.scaleUpState = b.gauge("scale_up_state", "The state of a pool that grows while pulls are short: 1 for the current state, or the sum if pods with different node constraints use pools of the same name. Series beyond the first 200 are summed up as (other).", "pool", "state")
	b.scaleUpUnguardedPods = b.gauge("scale_up_unguarded_pods", "Pods that passed the current or last scale-up of a pool unguarded, by reason; absent once the PullBudget no longer lists the scale-up. Series beyond the first 200 are summed up as (other).", "pool", "reason")
	b.workloadHeldPods = b.gauge("workload_held_pods", "Pods of a workload that are held now. Workloads beyond the first 200 are summed up as (other).", "namespace", "kind", "workload", "class")
	b.workloadHoldExpiryTime = b.gauge("workload_hold_expiry_timestamp_seconds", "When the first hold of the workload's pods expires.", "namespace", "kind", "workload", "class")
	b.heldDeletions = b.gauge("deletions_held", "Running pods that are kept until their replacement can pull, by state: Queued, Pulling or Failing.", "state")
	b.workloadRolloutHeld = b.gauge("workload_rollout_held", "1 for a workload whose old pods are kept until their replacements can pull. At most 200 workloads are listed.", "namespace", "kind", "workload")
	b.workloadReplacementFailing = b.gauge("workload_replacement_failing", "1 for a workload whose old pods are kept, because the new images cannot be pulled. At most 200 workloads are listed.", "namespace", "kind", "workload")
	b.drainReplacementFailing = b.gauge("drain_replacement_failing", "1 for a workload whose eviction from a drained node is held, because another node cannot pull its images or its rollout is failing. At most 200 workloads are listed.", "node", "namespace", "kind", "workload")
	b.drainHoldExpiryTime = b.gauge("drain_hold_expiry_timestamp_seconds", "When the pods of such a workload are evicted anyway.", "node", "namespace", "kind", "workload")
	b.shadowPods = b.counter("shadow_pods_total", "Pods that would have been held.", "policy")
	b.shadowRollouts = b.counter("shadow_rollouts_total", "Revisions of workloads with pods that would have been held.", "policy")
	b.shadowHeldForNothing = b.counter("shadow_held_for_nothing_total", "Pods that would have been held although their pulls used no quota.", "policy")
	b.shadowThrottledPulls = b.counter("shadow_throttled_pulls_total", "Throttled pulls (429) of pods that the policy covers.", "policy")
	b.shadowSavedPulls = b.counter("shadow_saved_pulls_total", "Throttled pulls (429) that Enforce mode would have prevented by still holding the pod.", "policy")
	b.shadowPaged = b.counter("shadow_paged_total", "Pods that would have been held for 15 minutes.", "policy")
	b.shadowHeldPods = b.gauge("shadow_held_pods", "Pods that would be held now.", "reason")
	return b
}

// series describes one metric of the board.
type series struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
}

func (s series) sample(value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(s.desc, s.kind, value, labels...)
}

func (b *board) gauge(name, help string, labels ...string) series {
	return b.declare(prometheus.GaugeValue, name, help, labels)
}

func (b *board) counter(name, help string, labels ...string) series {
	return b.declare(prometheus.CounterValue, name, help, labels)
}

func (b *board) declare(kind prometheus.ValueType, name, help string, labels []string) series {
	desc := prometheus.NewDesc(prometheus.BuildFQName(namespace, "", name), help, labels, nil)
	b.descs = append(b.descs, desc)
	return series{desc: desc, kind: kind}
}

// snapshot is what one cycle knew. It does not change once the board shows it.
type snapshot struct {
	samples []prometheus.Metric
	// Workloads are ranked when Prometheus scrapes, because cycles are far more frequent than scrapes.
	held     []heldGroup
	used     []usedUnits
	scaleUps []engine.ScaleUp
}

func (s *snapshot) add(of series, value float64, labels ...string) {
	s.samples = append(s.samples, of.sample(value, labels...))
}

// Describe implements prometheus.Collector.
func (b *board) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range b.descs {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (b *board) Collect(out chan<- prometheus.Metric) {
	shown := b.shown.Load()
	if shown == nil {
		return
	}
	for _, sample := range shown.samples {
		out <- sample
	}
	b.collectUsed(out, shown.used)
	b.collectHeld(out, shown.held)
	b.collectScaleUps(out, shown.scaleUps)
}

// Cycle is what a cycle knew.
type Cycle struct {
	Decision  engine.Decision
	State     engine.State
	Tracker   *tracking.Tracker
	Deletions deletions.Result
	// Shadows is what was counted for policies that only watch. WouldHold counts the pods that they would hold now.
	Shadows      shadow.Record
	WouldHold    map[core.Reason]int
	Risks        map[string][]engine.Risk // the workloads at risk, by PullBudget
	Concentrated int                      // how many workloads stand on fewer nodes than without Pace
}

// Show replaces what the board shows by what a cycle knew.
func (m *Metrics) Show(cy Cycle) {
	m.heldNodes.Set(float64(cy.Tracker.TaintedNodes()))
	b := m.board
	next := &snapshot{scaleUps: cy.State.ScaleUps}
	for _, a := range cy.Decision.Accounts {
		m.throttledPulls.WithLabelValues(string(a.Account)) // it begins with 0, so that the first 429 shows as a rise
		b.account(next, a)
	}
	b.spent(next, cy.State)
	b.holds(next, cy.Decision, cy.Tracker)
	b.deletions(next, cy.Deletions)
	unpaced := 0
	for _, pods := range cy.Tracker.Unpaced() {
		unpaced += pods
	}
	next.add(b.unpacedPods, float64(unpaced))
	slipped := cy.Tracker.Slipped()
	for _, policy := range cy.Tracker.Policies() {
		next.add(b.slippedPods, float64(slipped[policy]), policy)
	}
	for policy, tally := range cy.Shadows {
		next.add(b.shadowPods, float64(tally.Total.Pods), policy)
		next.add(b.shadowRollouts, float64(tally.Total.Rollouts), policy)
		next.add(b.shadowHeldForNothing, float64(tally.Total.Nothing), policy)
		next.add(b.shadowThrottledPulls, float64(tally.Total.Throttled), policy)
		next.add(b.shadowSavedPulls, float64(tally.Total.Saved), policy)
		next.add(b.shadowPaged, float64(tally.Total.Paged), policy)
	}
	for reason, n := range cy.WouldHold {
		next.add(b.shadowHeldPods, float64(n), string(reason))
	}
	next.add(b.crowdedWorkloads, float64(cy.Concentrated))
	for budget, risks := range cy.Risks {
		next.add(b.workloadsAtRisk, float64(len(risks)), budget)
	}
	b.shown.Store(next)
}

// account shows the ledger of an account, how good its reading is, and whether and when demand can be met.
func (b *board) account(next *snapshot, a engine.View) {
	account := string(a.Account)
	next.add(b.accountLimitUnits, float64(a.Limit), account)
	next.add(b.accountRemainingUnits, float64(a.Remaining), account)
	next.add(b.accountReservedUnits, float64(a.Reserved), account)
	next.add(b.accountUngatedUnits, float64(a.Ungated), account)
	next.add(b.accountForeignUnitsPerHour, a.ForeignPerHour, account)
	next.add(b.accountDemandUnits, float64(a.Demand), account)
	next.add(b.accountWindowSeconds, a.Window.Seconds(), account)
	next.add(b.accountGrade, 1, account, string(cmp.Or(a.Grade, "None")))
	next.add(b.accountHopeless, truth(!a.Flow.Hopeless.IsZero()), account)
	next.add(b.accountProbesCharged, truth(!a.HeadsCharged.IsZero()), account)
	next.add(b.accountPullsInFlight, float64(a.InFlight), account)
	if learned := a.Learned; learned != nil {
		next.add(b.accountStrainTime, seconds(learned.Last), account, string(learned.Strain))
		if learned.InFlight > 0 {
			next.add(b.accountLearnedMaxInFlight, float64(learned.InFlight), account)
		}
	}
	if !a.SentAt.IsZero() {
		next.add(b.accountReadingTime, seconds(a.SentAt), account)
	}
	for i, units := range a.Available {
		next.add(b.accountAvailableUnits, float64(units), account, core.Class(i).String())
	}
	if a.Flow.Over > 0 {
		next.add(b.accountAskedUnitsPerHour, a.Flow.AskedPerHour, account)
		next.add(b.accountGivenUnitsPerHour, a.Flow.GivenPerHour, account)
	}
	if !a.Forecast.IsZero() {
		next.add(b.accountForecastFromTime, seconds(a.Forecast.From), account)
		next.add(b.accountForecastToTime, seconds(a.Forecast.To), account)
	}
	state := a.Breaker.State
	if a.Paused {
		state = feedback.Paused
	}
	next.add(b.breakerState, 1, account, breakerStates[state])
}
