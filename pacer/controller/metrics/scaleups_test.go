package metrics

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// scrapeScaleUps shows a cycle with these records, and returns the series about scale-ups.
func scrapeScaleUps(m *Metrics, registry *prometheus.Registry, records ...engine.ScaleUp) map[string]float64 {
	m.Show(Cycle{State: engine.State{ScaleUps: records}, Tracker: tracking.NewTracker()})
	series := shop.Scrape(registry)
	maps.DeleteFunc(series, func(name string, _ float64) bool { return !strings.HasPrefix(name, "pullpace_scale_up_") })
	return series
}

func TestPoolsOfOneNameAreSummedUpAndGoWithTheirRecords(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewPedanticRegistry()
	m := New(registry)
	early := func(pods int) []engine.UnguardedPods {
		return []engine.UnguardedPods{{Reason: engine.UnguardedReleasedEarlier, Pods: pods}}
	}
	got := scrapeScaleUps(m, registry,
		engine.ScaleUp{Pool: "a", Name: "general", State: engine.ScaleUpNodesComing, Unguarded: early(2)},
		engine.ScaleUp{Pool: "b", Name: "general", State: engine.ScaleUpNodesComing, Unguarded: early(3)},
		engine.ScaleUp{Pool: "c", State: engine.ScaleUpMarksIgnored},
	)
	want := map[string]float64{
		"pullpace_scale_up_state{pool=general,state=NodesComing}":               2,
		"pullpace_scale_up_state{pool=(unknown),state=MarksIgnored}":            1,
		"pullpace_scale_up_unguarded_pods{pool=general,reason=ReleasedEarlier}": 2 + 3,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if left := scrapeScaleUps(m, registry); len(left) > 0 {
		t.Errorf("without a scale-up there are still %v", left)
	}
}

func TestSeriesOfPoolsAreBounded(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewPedanticRegistry()
	const beyond = 50
	var records []engine.ScaleUp
	for i := range maxNamed + beyond {
		records = append(records, engine.ScaleUp{Name: fmt.Sprint("pool\n\"", i), State: engine.ScaleUpUnguarded})
	}
	got := scrapeScaleUps(New(registry), registry, records...)
	if others := got["pullpace_scale_up_state{pool=(other),state=Unguarded}"]; len(got) != maxNamed+1 || others != beyond {
		t.Errorf("%d series, and %v pools without a name; want %d and %d", len(got), others, maxNamed+1, beyond)
	}
}
