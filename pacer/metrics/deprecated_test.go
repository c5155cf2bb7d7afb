package metrics

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/test/shop"
)

func TestCountStillFindsEachCounterByName(t *testing.T) {
	t.Parallel()
	for name, labels := range map[string][]string{
		"releases_total":            {"reason"},
		"node_releases_total":       {"reason"},
		"admissions_total":          {"answer"},
		"probes_total":              {"account", "outcome"},
		"throttled_pulls_total":     {"account"},
		"pull_failures_total":       {"account", "class"},
		"breaker_transitions_total": {"account", "to"},
		"gate_bypasses_total":       {"kind"},
		"gate_answers_total":        {"decision"},
		"release_errors_total":      nil,
		"release_refused_total":     nil,
		"evictions_total":           {"reason"},
		"eviction_errors_total":     nil,
		"turn_errors_total":         nil,
		"node_holds_total":          nil,
		"node_hold_errors_total":    nil,
	} {
		registry := prometheus.NewPedanticRegistry()
		New(registry).Count(name, labels...)
		sum := 0.0
		for series, value := range shop.Scrape(registry) {
			if strings.HasPrefix(series, "pullpace_"+name) {
				sum += value
			}
		}
		if sum != 1 {
			t.Errorf("%s is %v after one call, want 1", name, sum)
		}
	}
}
