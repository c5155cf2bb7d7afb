package failsafe

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics are the metrics of the failsafe. Their one label, the Reason, has few values.
type Metrics struct {
	released            *prometheus.CounterVec
	errors              prometheus.Counter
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
		looks:    gauge("last_look_timestamp_seconds", "When the failsafe last checked the heartbeat and the held objects."),
		acting:   gauge("acting", "Whether the controller is down and the failsafe is releasing all holds: 1 or 0."),
		held:     gauge("held_objects", "Held pods, Jobs, nodes and changed Deployments that the failsafe sees."),
	}
	for _, reason := range []string{reasonFailsafe, reasonHoldExpired} {
		m.released.WithLabelValues(reason) // a series that begins at 0 shows the first release as an increase
	}
	return m
}

func (m *Metrics) looked(now time.Time, gone bool, held int) {
	m.looks.Set(float64(now.UnixMilli()) / 1000)
	m.held.Set(float64(held))
	m.acting.Set(map[bool]float64{true: 1}[gone])
}
