package failsafe

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics are the metrics of the failsafe. Anybody may read them, so they name no object.
type Metrics struct {
	released            *prometheus.CounterVec
	errors, replaced    prometheus.Counter
	stuck               prometheus.Gauge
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
		stuck:    gauge("stuck_hold", "Objects whose hold only a person can end."),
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
