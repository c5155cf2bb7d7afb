package metrics

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// pulls are the times that kubelets report for successful pulls, by registry.
type pulls struct {
	took   *prometheus.HistogramVec
	queued *prometheus.HistogramVec
}

func newPulls(r prometheus.Registerer) *pulls {
	histogram := func(name, help string) *prometheus.HistogramVec {
		return promauto.With(r).NewHistogramVec(prometheus.HistogramOpts{
			Namespace: namespace,
			Name:      name,
			Help:      help + " Registries without a PullBudget are summed up as " + unnamed + ".",
			// Checking an image that the node has takes under a second; gigabytes over a congested link take an hour.
			Buckets: []float64{0.25, 1, 2.5, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 3600},
		}, []string{"registry"})
	}
	return &pulls{
		took:   histogram("pull_duration_seconds", "How long successful image pulls took, without the time queued on the node."),
		queued: histogram("pull_queued_seconds", "How long successful image pulls waited for other pulls on their node."),
	}
}

// ExpectPulls starts the series of some registries at 0, so that their first pulls show as an increase.
func (m *Metrics) ExpectPulls(registries []string) {
	for _, registry := range append([]string{unnamed}, registries...) {
		m.pulls.took.WithLabelValues(registry)
		m.pulls.queued.WithLabelValues(registry)
	}
}

// Pulled records a successful pull. The registry must be that of a PullBudget, or empty for all others.
func (m *Metrics) Pulled(registry string, took, queued time.Duration) {
	registry = cmp.Or(registry, unnamed)
	m.pulls.took.WithLabelValues(registry).Observe(took.Seconds())
	m.pulls.queued.WithLabelValues(registry).Observe(queued.Seconds())
}
