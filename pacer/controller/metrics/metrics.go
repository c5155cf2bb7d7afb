// Package metrics tells Prometheus what the controller does and what its last cycle knew.
//
// What it does not do: it decides nothing, and it names only so many workloads, to bound the number of series.
package metrics

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

const namespace = "pullpace" // begins the name of every metric

// Metrics are what the controller tells Prometheus. The number of labels is bounded: accounts by the PullBudgets,
// Reasons and classes by closed lists. It is safe for concurrent use.
type Metrics struct {
	// Callers increment these counters directly. [New] has the name and the meaning of each.
	Releases       *prometheus.CounterVec // by reason
	NodeReleases   *prometheus.CounterVec // by reason
	ReleaseErrors  prometheus.Counter
	ReleaseRefused prometheus.Counter
	Evictions      *prometheus.CounterVec // by reason
	EvictionErrors prometheus.Counter
	CycleErrors    prometheus.Counter
	NodeHolds      prometheus.Counter
	NodeHoldErrors prometheus.Counter

	// Methods update these metrics, because their labels or values have to be derived.
	cycleDuration      prometheus.Histogram
	admissions         *prometheus.CounterVec // by answer
	probes             *prometheus.CounterVec // by account and outcome
	throttledPulls     *prometheus.CounterVec // by account
	pullFailures       *prometheus.CounterVec // by account and class
	breakerTransitions *prometheus.CounterVec // by account and to
	gateBypasses       *prometheus.CounterVec // by kind
	gateAnswers        *prometheus.CounterVec // by decision
	deniedDeletions    *prometheus.CounterVec // by risk
	shadowDeletions    *prometheus.CounterVec // by risk
	heldNodes          prometheus.Gauge
	suspensions        prometheus.Gauge
	lastCycleTime      prometheus.Gauge
	lostImages         *prometheus.GaugeVec // by budget
	// These two are vectors without labels, so that they are absent on replicas that do not test the gate.
	gateActive       *prometheus.GaugeVec
	gateProofSeconds *prometheus.GaugeVec

	board *board
	pulls *pulls
}

// New returns metrics that are registered with r.
func New(r prometheus.Registerer) *Metrics {
	registered := promauto.With(r)
	counterVec := func(name, help string, labels ...string) *prometheus.CounterVec {
		return registered.NewCounterVec(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help}, labels)
	}
	counter := func(name, help string) prometheus.Counter {
		return counterVec(name, help).WithLabelValues()
	}
	gaugeVec := func(name, help string, labels ...string) *prometheus.GaugeVec {
		return registered.NewGaugeVec(prometheus.GaugeOpts{Namespace: namespace, Name: name, Help: help}, labels)
	}
	gauge := func(name, help string) prometheus.Gauge {
		return gaugeVec(name, help).WithLabelValues()
	}
	m := &Metrics{
		Releases:           counterVec("releases_total", "Pods that were released.", "reason"),
		NodeReleases:       counterVec("node_releases_total", "New nodes that Pace allowed to accept pods, whether or not it had tainted them first.", "reason"),
		admissions:         counterVec("admissions_total", "Pods seen at admission, by result: Held, or the Reason why the pod was not held.", "answer"),
		probes:             counterVec("probes_total", "Probes of registries, by result.", "account", "outcome"),
		throttledPulls:     counterVec("throttled_pulls_total", "Throttled pulls (429) in this cluster, as reported in the status of pods.", "account"),
		pullFailures:       counterVec("pull_failures_total", "Failed image pulls, as reported in the status of pods, by class. The account is none if no PullBudget covers the image.", "account", "class"),
		breakerTransitions: counterVec("breaker_transitions_total", "Transitions of an account's circuit breaker, by new state: closed, open or half-open.", "account", "to"),
		gateBypasses:       counterVec("gate_bypasses_total", "How often a Rollout created pods without passing its Pace analysis step, by cause.", "kind"),
		gateAnswers:        counterVec("gate_answers_total", "Responses to the analysis steps of Rollouts.", "decision"),
		ReleaseErrors:      counter("release_errors_total", "Requests to release a pod that could not be written to the API server."),
		ReleaseRefused:     counter("release_refused_total", "Releases that the API server or a policy engine rejected. Alert on this metric."),
		Evictions:          counterVec("evictions_total", "Pods that Pace evicted, by the reason of their Event. None of them had run.", "reason"),
		EvictionErrors:     counter("eviction_errors_total", "Evictions that failed or that the API server rejected, for example because of a PodDisruptionBudget."),
		CycleErrors:        counter("turn_errors_total", "Reconciles that did not complete."),
		NodeHolds:          counter("node_holds_total", "New nodes that Pace tainted so that they wait for quota."),
		NodeHoldErrors:     counter("node_hold_errors_total", "New nodes that Pace failed to taint, and that started without being paced."),
		deniedDeletions:    counterVec("deletions_denied_total", "Requests to delete or evict a Ready pod that Pace denied, by the risk to the replacement's pull. A controller repeats its request.", "risk"),
		shadowDeletions:    counterVec("deletions_would_hold_total", "Deletions that Pace would have held in Enforce mode, by the risk to the replacement's pull.", "risk"),
		heldNodes:          gauge("held_nodes", "New nodes that Pace keeps tainted until there is quota for their images."),
		suspensions:        gauge("hold_suspensions", "Namespaces in which Pace holds nothing because the API server rejected a release. Suspended node holds count as one."),
		lastCycleTime:      gauge("last_turn_timestamp_seconds", "When the last reconcile completed."),
		lostImages:         gaugeVec("lost_images", "Running images that can no longer be pulled, by PullBudget.", "budget"),
		gateActive:         gaugeVec("gate_active", "Whether the admission webhook gated the last dry-run pod: 1 or 0."),
		gateProofSeconds:   gaugeVec("gate_proof_seconds", "How long the API server took to admit the last dry-run pod, including the webhook."),
		cycleDuration: registered.NewHistogram(prometheus.HistogramOpts{
			Namespace: namespace,
			Name:      "turn_duration_seconds",
			Help:      "The duration of completed reconciles.",
			// A cycle of a large cluster should take less than a second, so there are most buckets below that.
			Buckets: []float64{0.001, 0.005, 0.025, 0.05, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 10, 30},
		}),
		board: newBoard(),
		pulls: newPulls(r),
	}
	// These series start at 0, so that their first increment shows as an increase.
	for _, kind := range workload.BypassKinds() {
		m.gateBypasses.WithLabelValues(string(kind))
	}
	for _, reason := range v1alpha1.EvictionReasons() {
		m.Evictions.WithLabelValues(string(reason))
	}
	r.MustRegister(m.board)
	return m
}

var breakerStates = map[feedback.State]string{feedback.OK: "closed", feedback.Paused: "open", feedback.Trying: "half-open"}

// Lost sets how many running images of a PullBudget cannot be pulled again.
func (m *Metrics) Lost(budget string, images int) {
	m.lostImages.WithLabelValues(budget).Set(float64(images))
}

// DeletionJudged counts a deletion that was denied, or that Enforce mode would have denied.
func (m *Metrics) DeletionJudged(mode v1alpha1.Mode, risk string) {
	if mode == v1alpha1.Enforce {
		m.deniedDeletions.WithLabelValues(risk).Inc()
	} else {
		m.shadowDeletions.WithLabelValues(risk).Inc()
	}
}

// Suspended sets in how many places holds are suspended.
func (m *Metrics) Suspended(places int) { m.suspensions.Set(float64(places)) }

// Forget drops the series of an account that is gone.
func (m *Metrics) Forget(account core.AccountID) {
	for _, counter := range []*prometheus.CounterVec{m.probes, m.throttledPulls, m.pullFailures, m.breakerTransitions} {
		counter.DeletePartialMatch(prometheus.Labels{"account": string(account)})
	}
}

// ForgetBudget drops the series of a PullBudget that is gone, and those of its registry if Pace had discovered that.
func (m *Metrics) ForgetBudget(b *v1alpha1.PullBudget) {
	m.lostImages.DeleteLabelValues(b.Name)
	if b.Found() && b.Spec.Match == nil {
		m.pulls.took.DeleteLabelValues(b.Spec.Registry)
		m.pulls.queued.DeleteLabelValues(b.Spec.Registry)
	}
}

// Bypassed counts a Rollout that went past its gate.
func (m *Metrics) Bypassed(how workload.Bypass) {
	m.gateBypasses.WithLabelValues(string(how)).Inc()
}

// GateAnswered counts an answer of the gate.
func (m *Metrics) GateAnswered(decision string) {
	m.gateAnswers.WithLabelValues(decision).Inc()
}

// Probed counts a probe by its outcome.
func (m *Metrics) Probed(account core.AccountID, outcome string) {
	m.probes.WithLabelValues(string(account), outcome).Inc()
}

// Admitted counts a pod that admission answered for.
func (m *Metrics) Admitted(v ruleset.Verdict) {
	answer := string(v.Reason)
	if v.Hold {
		answer = string(core.Held)
	}
	m.admissions.WithLabelValues(answer).Inc()
}

// Failed counts a failed attempt to pull.
func (m *Metrics) Failed(f engine.PullFailed) {
	m.pullFailures.WithLabelValues(cmp.Or(string(f.Account), "none"), string(f.Class.Info().Class)).Inc()
	if f.Class == feedback.Throttled && f.Account != "" {
		m.throttledPulls.WithLabelValues(string(f.Account)).Inc()
	}
}

// Transition counts that the breaker of an account has changed its state.
func (m *Metrics) Transition(account core.AccountID, to feedback.State) {
	m.breakerTransitions.WithLabelValues(string(account), breakerStates[to]).Inc()
}

// Proved shows the result of the dry run of a pod.
func (m *Metrics) Proved(a proof.Answer) {
	m.gateActive.WithLabelValues().Set(truth(a.Gated()))
	m.gateProofSeconds.WithLabelValues().Set(a.Took.Seconds())
}

// CycleDone notes a completed cycle.
func (m *Metrics) CycleDone(now time.Time, took time.Duration) {
	m.cycleDuration.Observe(took.Seconds())
	m.lastCycleTime.Set(seconds(now))
}

func seconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
