//go:build linux

package measure

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

// Cost is what replicas of the controller have used since they started.
type Cost struct {
	At       time.Time
	CPU      float64 // seconds
	Memory   float64 // bytes now, of the larger one
	Peak     float64 // bytes at most since the start, of the larger one
	Requests float64
	// Methods has the requests by method, such as PATCH.
	Methods map[string]float64
	// Turn is the time of turns, and TurnSeconds its sum.
	Turn        Histogram
	TurnSeconds float64
}

// Histogram has a count for each upper bound in seconds.
type Histogram map[float64]float64

// Look reads the metrics of every replica.
func Look(ctx context.Context, l *stage.Lab) (Cost, error) {
	pods, err := l.Controllers(ctx)
	if err != nil {
		return Cost{}, err
	}
	var names []string
	for _, p := range pods {
		names = append(names, p.Name)
	}
	return LookAt(ctx, l, names...)
}

// LookUpImages reads the metrics of some replicas.
func LookAt(ctx context.Context, l *stage.Lab, replicas ...string) (Cost, error) {
	c := Cost{At: time.Now(), Methods: map[string]float64{}, Turn: Histogram{}}
	for _, name := range replicas {
		all, err := metrics(ctx, l, name)
		if err != nil {
			return c, err
		}
		used, err := l.Usage(ctx, v1alpha1.Namespace, name)
		if err != nil {
			return c, err
		}
		c.CPU += used.CPU.Seconds()
		c.Memory, c.Peak = max(c.Memory, float64(used.Memory)), max(c.Peak, float64(used.Peak))
		for _, m := range all["rest_client_requests_total"].GetMetric() {
			c.Requests += m.GetCounter().GetValue()
			c.Methods[label(m, "method")] += m.GetCounter().GetValue()
		}
		for _, m := range all["pullpace_turn_duration_seconds"].GetMetric() {
			c.Turn.add(m)
			c.TurnSeconds += m.GetHistogram().GetSampleSum()
		}
	}
	return c, nil
}

// MeanTurn returns the mean milliseconds of the turns since before.
func (c Cost) MeanTurn(before Cost) float64 {
	return 1000 * (c.TurnSeconds - before.TurnSeconds) / c.Turn.Count(before.Turn)
}

// label returns the value of a label.
func label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

func metrics(ctx context.Context, l *stage.Lab, name string) (map[string]*dto.MetricFamily, error) {
	var pod corev1.Pod
	if err := l.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: name}, &pod); err != nil {
		return nil, fmt.Errorf("reading pod %s: %w", name, err)
	}
	text, err := l.Scrape(ctx, &pod)
	if err != nil {
		return nil, fmt.Errorf("asking for metrics: %w", err)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	all, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("reading metrics of %s: %w", name, err)
	}
	return all, nil
}

// add adds the counts of a series, including those above the largest bound.
func (h Histogram) add(m *dto.Metric) {
	for _, bucket := range m.GetHistogram().GetBucket() {
		if !math.IsInf(bucket.GetUpperBound(), 1) {
			h[bucket.GetUpperBound()] += float64(bucket.GetCumulativeCount())
		}
	}
	h[math.Inf(1)] += float64(m.GetHistogram().GetSampleCount())
}

// Count returns how many calls there were since before.
func (h Histogram) Count(before Histogram) float64 { return h[math.Inf(1)] - before[math.Inf(1)] }

// Quantile returns the smallest bound that covers that share of the calls since before. It is +Inf
// if no bound does.
func (h Histogram) Quantile(before Histogram, q float64) float64 {
	all := h[math.Inf(1)] - before[math.Inf(1)]
	least := math.Inf(1)
	for bound, n := range h {
		if n-before[bound] >= q*all && bound < least {
			least = bound
		}
	}
	return least
}
