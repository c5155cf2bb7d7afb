package failsafe

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// watchedGauge keeps every value that a scrape could have seen.
type watchedGauge struct {
	prometheus.Gauge
	values []float64
}

func (g *watchedGauge) Set(value float64) { g.values = append(g.values, value) }

// An alert that waits for some minutes begins anew at each 0.
func TestNoScrapeSeesAnActingFailsafeAtRest(t *testing.T) {
	t.Parallel()
	acting := &watchedGauge{}
	m := Metrics{looks: &watchedGauge{}, held: &watchedGauge{}, acting: acting}
	for _, gone := range []bool{true, true, false} {
		m.looked(time.Time{}, gone, 0)
	}
	if want := []float64{1, 1, 0}; !slices.Equal(acting.values, want) {
		t.Errorf("it shows %v, want %v", acting.values, want)
	}
}
