// Package metrics tells Prometheus what the controller does and what its last turn knew.
//
// What it does not do: it decides nothing, and it names only so many workloads, to bound the number of series.
package metrics

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/proof"
	"github.com/pullpace/pace/pacer/shadow"
)

const namespace = "pullpace" // begins the name of every metric

// Metrics are what the controller tells Prometheus. The number of labels is bounded: accounts by the PullBudgets,
// Reasons and classes by closed lists. It is safe for concurrent use.
type Metrics struct {
	board    *board
	counters map[string]*prometheus.CounterVec
	gauges   map[string]*prometheus.GaugeVec
	turns    prometheus.Histogram
}

// series are counted and measured when something happens. Each has a name, a meaning and labels.
var series = [][]string{
	{"releases_total", "Pods let go.", "reason"},
	{"node_releases_total", "New nodes let go, held before or not.", "reason"},
	{"admissions_total", "Pods seen at admission: Held, or the Reason why not.", "answer"},
	{"probes_total", "Readings asked for, by what came back.", "account", "outcome"},
	{"throttled_pulls_total", "Pulls of this cluster answered by 429, as pods show them.", "account"},
	{"pull_failures_total", "Attempts to pull an image that failed, as pods show them, by class; account none: of no account that is paced.", "account", "class"},
	{"breaker_transitions_total", "How often the breaker of an account came into a state: closed, open, half-open.", "account", "to"},
	{"gate_bypasses_total", "How often a Rollout with gates made pods that no gate let go, by how.", "kind"},
	{"gate_answers_total", "Answers to steps of Rollouts.", "decision"},
	{"release_errors_total", "Releases that were not written."},
	{"release_refused_total", "Releases that the API server or a policy engine refused; alert on it."},
	{"evictions_total", "Pods that Pace evicted, by the reason of their Event. Only EvictedToRebalance restarts a running pod.", "reason"},
	{"eviction_errors_total", "Evictions that failed, or that the API server refused, for example because of a PodDisruptionBudget."},
	{"turn_errors_total", "Turns that were not completed."},
	{"node_holds_total", "New nodes that were held."},
	{"node_hold_errors_total", "New nodes that could not be held; they went as if Pace were not there."},
	{"held_nodes", "Nodes held now."},
	{"last_turn_timestamp_seconds", "When the last turn was completed."},
	{"lost_images", "Images that run and cannot be pulled again, by PullBudget.", "budget"},
	// Only the replica that tests the gate shows these two.
	{"gate_active", "Whether the last dry run of a pod came back gated: 1 or 0."},
	{"gate_proof_seconds", "How long the API server took for the last dry run of a pod, the webhook included."},
}

// New returns metrics that are registered with r.
func New(r prometheus.Registerer) *Metrics {
	registered := promauto.With(r)
	m := &Metrics{board: &board{descs: map[string]*prometheus.Desc{}}, counters: map[string]*prometheus.CounterVec{}, gauges: map[string]*prometheus.GaugeVec{}}
	for _, s := range series {
		opts := prometheus.Opts{Namespace: namespace, Name: s[0], Help: s[1]}
		if !strings.HasSuffix(s[0], "_total") {
			m.gauges[s[0]] = registered.NewGaugeVec(prometheus.GaugeOpts(opts), s[2:])
		} else if m.counters[s[0]] = registered.NewCounterVec(prometheus.CounterOpts(opts), s[2:]); len(s) == 2 {
			m.counters[s[0]].WithLabelValues() // it begins with 0, so that the first one shows as a rise
		}
	}
	for _, kind := range kube.BypassKinds() {
		m.counters["gate_bypasses_total"].WithLabelValues(string(kind)) // for the same reason
	}
	for _, reason := range v1alpha1.EvictionReasons() {
		m.counters["evictions_total"].WithLabelValues(string(reason))
	}
	m.set("held_nodes", 0)
	m.set("last_turn_timestamp_seconds", 0)
	m.turns = registered.NewHistogram(prometheus.HistogramOpts{Namespace: namespace, Name: "turn_duration_seconds", Help: "How long completed turns took.",
		// A turn of a large cluster should take less than a second, so there are most buckets below that.
		Buckets: []float64{0.001, 0.005, 0.025, 0.05, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 10, 30}})
	for _, s := range boardSeries {
		m.board.descs[s[0]] = prometheus.NewDesc(prometheus.BuildFQName(namespace, "", s[0]), s[1], s[2:], nil)
	}
	r.MustRegister(m.board)
	return m
}

// Count adds one to a series.
func (m *Metrics) Count(name string, labels ...string) {
	m.counters[name].WithLabelValues(labels...).Inc()
}

func (m *Metrics) set(name string, value float64, labels ...string) {
	m.gauges[name].WithLabelValues(labels...).Set(value)
}

// Lost sets how many running images of a PullBudget cannot be pulled again.
func (m *Metrics) Lost(budget string, images int) { m.set("lost_images", float64(images), budget) }

// Bypassed counts a Rollout that went past its gate.
func (m *Metrics) Bypassed(how kube.Bypass) { m.Count("gate_bypasses_total", string(how)) }

// GateAnswered counts an answer of the gate.
func (m *Metrics) GateAnswered(decision string) { m.Count("gate_answers_total", decision) }

// Probed counts a probe by its outcome.
func (m *Metrics) Probed(account core.AccountID, outcome string) {
	m.Count("probes_total", string(account), outcome)
}

// Admitted counts a pod or Job that admission answered for.
func (m *Metrics) Admitted(v kube.Verdict) {
	answer := string(v.Reason)
	if v.Hold {
		answer = string(core.Held)
	}
	m.Count("admissions_total", answer)
}

// Failed counts a failed attempt to pull.
func (m *Metrics) Failed(f engine.PullFailed) {
	m.Count("pull_failures_total", cmp.Or(string(f.Account), "none"), string(f.Class.Info().Class))
	if f.Class == feedback.Throttled && f.Account != "" {
		m.Count("throttled_pulls_total", string(f.Account))
	}
}

// Transition counts that the breaker of an account has changed its state.
func (m *Metrics) Transition(account core.AccountID, to feedback.State) {
	m.Count("breaker_transitions_total", string(account), breakerStates[to])
}

// Proved shows the result of the dry run of a pod.
func (m *Metrics) Proved(a proof.Answer) {
	m.set("gate_active", truth(a.Gated()))
	m.set("gate_proof_seconds", a.Took.Seconds())
}

// TurnDone notes a completed turn.
func (m *Metrics) TurnDone(now time.Time, took time.Duration) {
	m.turns.Observe(took.Seconds())
	m.set("last_turn_timestamp_seconds", seconds(now))
}

func seconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// Only the workloads that spent most, and those with most held pods, have series of their own. The others are summed
// up under a name that no object can have.
const (
	maxNamed = 200
	unnamed  = "(other)"
)

var breakerStates = map[feedback.State]string{feedback.OK: "closed", feedback.Paused: "open", feedback.Trying: "half-open"}

// boardSeries are replaced as a whole after each turn. Each has a name, a meaning and labels.
var boardSeries = [][]string{
	{"account_limit_units", "What the registry allows in a window.", "account"},
	{"account_remaining_units", "What the registry said is left, by the last reading.", "account"},
	{"account_reserved_units", "Set aside for releases that no reading covers yet.", "account"},
	{"account_ungated_units", "Set aside for pods that were not held.", "account"},
	{"account_foreign_units_per_hour", "The pace of others on the account.", "account"},
	{"account_available_units", "What a class may spend now.", "account", "class"},
	{"account_reading_timestamp_seconds", "When the last reading was sent.", "account"},
	{"account_demand_units", "What held pods may cost at most.", "account"},
	{"account_window_seconds", "The window of the limit.", "account"},
	{"account_grade", "How far the last reading can be trusted: 1 for OK, Never, Lost, Stale, Mismatch, or None before the first.", "account", "grade"},
	{"account_window_used_units", "What pulls for a workload took of the window; of those that are not among the first 200 in sum, as (other).", "account", "namespace", "workload"},
	{"account_window_foreign_units", "What of the window was gone at the last reading and not taken by this cluster.", "account"},
	{"account_forecast_from_timestamp_seconds", "When what waits may have its units at the earliest; absent where nothing waits or nothing is known.", "account"},
	{"account_forecast_to_timestamp_seconds", "When what waits may have its units at the latest; absent where nothing waits or nothing is known.", "account"},
	{"account_asked_units_per_hour", "What was asked of the account, over six windows at most.", "account"},
	{"account_given_units_per_hour", "What the account could give in that time.", "account"},
	{"account_hopeless", "Whether demand stays above supply. Waiting would not help then, so nothing is held: 1 or 0.", "account"},
	{"account_probes_charged", "Whether the registry charges for the HEAD of a reading. Pace does not ask it then: 1 or 0.", "account"},
	{"breaker_state", "Whether pulls of the account go on: 1 for closed, open or half-open.", "account", "state"},
	{"crowded_workloads", "Workloads that stand on fewer nodes than without Pace, since a limit was near."},
	{"workloads_at_risk", "Workloads that would wait for pulls if one node were lost, by PullBudget.", "budget"},
	{"held_pods", "Pods held now.", "reason", "class"},
	{"unpaced_pods", "Pods of opted-in namespaces whose pulls a registry refuses with 429 while no PullBudget paces it."},
	{"slipped_pods", "Living pods that the policy would hold and that the webhook never saw.", "policy"},
	// These two silence alerts about pods that are not ready.
	{"workload_held_pods", "Pods of a workload held now; of those that are not among the first 200 in sum, as (other).", "namespace", "kind", "workload", "class"},
	{"workload_hold_expiry_timestamp_seconds", "When the first hold of the workload's pods ends by its bound.", "namespace", "kind", "workload", "class"},
	{"shadow_pods_total", "Pods that would have been held.", "policy"},
	{"shadow_rollouts_total", "Revisions of workloads with pods that would have been held.", "policy"},
	{"shadow_held_for_nothing_total", "Pods that would have been held and whose pulls were not charged.", "policy"},
	{"shadow_throttled_pulls_total", "Answers of 429 to pods that the policy rules.", "policy"},
	{"shadow_saved_pulls_total", "Answers of 429 to pods that would still have been held.", "policy"},
	{"shadow_paged_total", "Pods that would have been held for 15 minutes.", "policy"},
	{"shadow_held_pods", "Pods that would be held now.", "reason"},
}

// board shows what the last turn knew. A scrape never sees parts of two turns.
type board struct {
	descs map[string]*prometheus.Desc
	next  []prometheus.Metric // what it will show when the turn ends
	shown atomic.Pointer[[]prometheus.Metric]
}

// Describe implements prometheus.Collector.
func (b *board) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range b.descs {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (b *board) Collect(out chan<- prometheus.Metric) {
	for _, m := range ptr.Deref(b.shown.Load(), nil) {
		out <- m
	}
}

// Turn is what a turn knew.
type Turn struct {
	Decision engine.Decision
	State    engine.State
	Tracker  *kube.Tracker
	// Shadows is what was counted for policies that only watch. WouldHold counts the pods that they would hold now.
	Shadows   shadow.Record
	WouldHold map[core.Reason]int
	Risks     map[string][]engine.Risk // the workloads at risk, by PullBudget
	Crowded   int                      // how many workloads stand on fewer nodes than without Pace
}

func (b *board) add(name string, value float64, labels ...string) {
	kind := prometheus.GaugeValue
	if strings.HasSuffix(name, "_total") {
		kind = prometheus.CounterValue
	}
	b.next = append(b.next, prometheus.MustNewConstMetric(b.descs[name], kind, value, labels...))
}

// Show replaces what the board shows by what a turn knew.
func (m *Metrics) Show(t Turn) {
	m.set("held_nodes", float64(t.Tracker.WornNodes()))
	b := m.board
	for _, a := range t.Decision.Accounts {
		m.counters["throttled_pulls_total"].WithLabelValues(string(a.Account)) // it begins with 0, so that the first 429 shows as a rise
		b.account(a)
	}
	b.spent(t.State)
	b.holds(t.Decision, t.Tracker)
	unpaced := 0
	for _, pods := range t.Tracker.Unpaced() {
		unpaced += pods
	}
	b.add("unpaced_pods", float64(unpaced))
	slipped := t.Tracker.Slipped()
	for _, policy := range t.Tracker.Policies() {
		b.add("slipped_pods", float64(slipped[policy]), policy)
	}
	for policy, tally := range t.Shadows {
		b.add("shadow_pods_total", float64(tally.Total.Pods), policy)
		b.add("shadow_rollouts_total", float64(tally.Total.Rollouts), policy)
		b.add("shadow_held_for_nothing_total", float64(tally.Total.Nothing), policy)
		b.add("shadow_throttled_pulls_total", float64(tally.Total.Throttled), policy)
		b.add("shadow_saved_pulls_total", float64(tally.Total.Saved), policy)
		b.add("shadow_paged_total", float64(tally.Total.Paged), policy)
	}
	for reason, n := range t.WouldHold {
		b.add("shadow_held_pods", float64(n), string(reason))
	}
	b.add("crowded_workloads", float64(t.Crowded))
	for budget, risks := range t.Risks {
		b.add("workloads_at_risk", float64(len(risks)), budget)
	}
	b.shown.Store(new(b.next))
	b.next = nil
}

// account shows the ledger of an account, how good its reading is, and whether and when demand can be met.
func (b *board) account(a engine.View) {
	account := string(a.Account)
	b.add("account_limit_units", float64(a.Limit), account)
	b.add("account_remaining_units", float64(a.Remaining), account)
	b.add("account_reserved_units", float64(a.Reserved), account)
	b.add("account_ungated_units", float64(a.Ungated), account)
	b.add("account_foreign_units_per_hour", a.ForeignPerHour, account)
	b.add("account_demand_units", float64(a.Demand), account)
	b.add("account_window_seconds", a.Window.Seconds(), account)
	b.add("account_grade", 1, account, string(cmp.Or(a.Grade, "None")))
	b.add("account_hopeless", truth(!a.Flow.Hopeless.IsZero()), account)
	b.add("account_probes_charged", truth(!a.HeadsCharged.IsZero()), account)
	if !a.SentAt.IsZero() {
		b.add("account_reading_timestamp_seconds", seconds(a.SentAt), account)
	}
	for i, units := range a.Available {
		b.add("account_available_units", float64(units), account, core.Class(i).String())
	}
	if a.Flow.Over > 0 {
		b.add("account_asked_units_per_hour", a.Flow.AskedPerHour, account)
		b.add("account_given_units_per_hour", a.Flow.GivenPerHour, account)
	}
	if !a.Forecast.IsZero() {
		b.add("account_forecast_from_timestamp_seconds", seconds(a.Forecast.From), account)
		b.add("account_forecast_to_timestamp_seconds", seconds(a.Forecast.To), account)
	}
	state := a.Breaker.State
	if a.Paused {
		state = feedback.Paused
	}
	b.add("breaker_state", 1, account, breakerStates[state])
}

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

// spent shows the workloads that spent most, and for each account the sum of the others.
func (b *board) spent(state engine.State) {
	var all []share
	unname := func(l labels) labels { return labels{l[0], unnamed, unnamed} }
	for _, s := range state.Accounts {
		b.add("account_window_foreign_units", float64(s.ForeignTaken), string(s.Account))
		for _, u := range s.Use {
			owner, ok := kube.ParseOwner(u.Workload)
			workload := labels{string(s.Account), owner.Namespace, owner.Kind + "/" + owner.Name}
			if !ok {
				workload = unname(workload)
			}
			all = append(all, share{labels: workload, n: float64(u.Units)})
		}
	}
	for _, s := range nameLargest(all, unname) {
		b.add("account_window_used_units", s.n, s.labels[:3]...)
	}
}

// holds shows the reasons of held pods for each workload. New nodes have series of their own.
func (b *board) holds(d engine.Decision, t *kube.Tracker) {
	var all []share
	reasons, nobody := map[[2]string]int{}, labels{unnamed, unnamed, unnamed, unnamed}
	for _, h := range d.Holds {
		g, ok := t.Group(h.Group)
		if !ok || g.Pinned {
			continue
		}
		class, workload := g.Class.String(), nobody
		reasons[[2]string{string(h.Reason), class}] += h.Count
		if owner, ok := kube.ParseOwner(g.Workload); ok { // an owner may have any kind
			workload = labels{owner.Namespace, owner.Kind, owner.Name, class}
		}
		all = append(all, share{workload, float64(h.Count), t.FirstExpiry(h.Group)})
	}
	for reason, n := range reasons {
		b.add("held_pods", float64(n), reason[:]...)
	}
	for _, s := range nameLargest(all, func(labels) labels { return nobody }) {
		b.add("workload_held_pods", s.n, s.labels[:]...)
		if !s.expiry.IsZero() {
			b.add("workload_hold_expiry_timestamp_seconds", seconds(s.expiry), s.labels[:]...)
		}
	}
}
