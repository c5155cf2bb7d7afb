package failsafe

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics are the metrics of the failsafe. Their labels have few values.
type Metrics struct {
	released            *prometheus.CounterVec
	errors, replaced    prometheus.Counter
	stuck               *prometheus.GaugeVec
	shownStuck          []stuckSeries
	looks, acting, held prometheus.Gauge
}

// NewMetrics returns metrics that are registered with r.
func NewMetrics(r prometheus.Registerer) *Metrics {
	registered := promauto.With(prometheus.WrapRegistererWithPrefix("pullpace_failsafe_", r))
	gauge := func(name, help string) prometheus.Gauge {
		return registered.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	m := &Metrics{
		released: registered.NewCounterVec(prometheus.CounterOpts{Name: "releases_total", Help: "Objects that the failsafe released."}, []string{"reason"}),
		errors:   registered.NewCounter(prometheus.CounterOpts{Name: "release_errors_total", Help: "Objects that the failsafe failed to release."}),
		replaced: registered.NewCounter(prometheus.CounterOpts{Name: "replaced_pods_total", Help: "Held pods that the failsafe deleted for their owner to replace, because the API server rejected their release."}),
		stuck:    registered.NewGaugeVec(prometheus.GaugeOpts{Name: "stuck_hold", Help: "1 for an object whose hold only a person can end. At most 20 objects are listed."}, []string{"object_namespace", "object"}),
		looks:    gauge("last_look_timestamp_seconds", "When the failsafe last checked the heartbeat and the held objects."),
		acting:   gauge("acting", "Whether the controller is down and the failsafe is releasing all holds: 1 or 0."),
		held:     gauge("held_objects", "Held pods, nodes and changed Deployments that the failsafe sees."),
	}
	for _, reason := range []string{reasonFailsafe, reasonHoldExpired, reasonSuspended} {
		m.released.WithLabelValues(reason) // a series that begins at 0 shows the first release as an increase
	}
	return m
}

func (m *Metrics) looked(now time.Time, gone bool, held int) {
	m.looks.Set(float64(now.UnixMilli()) / 1000)
	m.held.Set(float64(held))
	m.acting.Set(map[bool]float64{true: 1}[gone])
}

// maxStuckSeries bounds the series of stuck objects.
const maxStuckSeries = 20

type stuckSeries struct{ namespace, object string }

// showStuck replaces the series of stuck objects. Those that remain are never absent from a scrape.
func (m *Metrics) showStuck(stuck []stuckSeries) {
	stuck = stuck[:min(len(stuck), maxStuckSeries)]
	for _, series := range m.shownStuck {
		if !slices.Contains(stuck, series) {
			m.stuck.DeleteLabelValues(series.namespace, series.object)
		}
	}
	for _, series := range stuck {
		m.stuck.WithLabelValues(series.namespace, series.object).Set(1)
	}
	m.shownStuck = stuck
}
