package metrics

// Count adds one to the counter with this name, which lacks the prefix "pullpace_". It panics if there is no such counter.
//
// Deprecated: Use the fields and the other methods of [Metrics], whose names the compiler checks.
func (m *Metrics) Count(name string, labels ...string) {
	switch name {
	case "releases_total":
		m.Releases.WithLabelValues(labels...).Inc()
	case "node_releases_total":
		m.NodeReleases.WithLabelValues(labels...).Inc()
	case "admissions_total":
		m.admissions.WithLabelValues(labels...).Inc()
	case "probes_total":
		m.probes.WithLabelValues(labels...).Inc()
	case "throttled_pulls_total":
		m.throttledPulls.WithLabelValues(labels...).Inc()
	case "pull_failures_total":
		m.pullFailures.WithLabelValues(labels...).Inc()
	case "breaker_transitions_total":
		m.breakerTransitions.WithLabelValues(labels...).Inc()
	case "gate_bypasses_total":
		m.gateBypasses.WithLabelValues(labels...).Inc()
	case "gate_answers_total":
		m.gateAnswers.WithLabelValues(labels...).Inc()
	case "release_errors_total":
		m.ReleaseErrors.Inc()
	case "release_refused_total":
		m.ReleaseRefused.Inc()
	case "evictions_total":
		m.Evictions.WithLabelValues(labels...).Inc()
	case "eviction_errors_total":
		m.EvictionErrors.Inc()
	case "turn_errors_total":
		m.TurnErrors.Inc()
	case "node_holds_total":
		m.NodeHolds.Inc()
	case "node_hold_errors_total":
		m.NodeHoldErrors.Inc()
	default:
		panic("metrics: there is no counter " + name)
	}
}
