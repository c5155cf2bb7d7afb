package measure

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// Times are samples of how long something took, in any order.
type Times []time.Duration

// Percentile returns the milliseconds that this percentage of the samples does not exceed, by nearest rank. It is NaN without samples.
func (t Times) Percentile(percent int) float64 {
	if len(t) == 0 {
		return math.NaN()
	}
	sorted := slices.Sorted(slices.Values(t))
	return 1000 * sorted[max(0, (len(t)*percent+99)/100-1)].Seconds()
}

// Ratio divides a percentile by the same percentile of other samples.
func (t Times) Ratio(other Times, percent int) float64 {
	return t.Percentile(percent) / other.Percentile(percent)
}

// String returns the number of samples and their percentiles, as key=value.
func (t Times) String() string {
	return fmt.Sprintf("samples=%d p50_ms=%.2f p90_ms=%.2f p99_ms=%.2f max_ms=%.0f", len(t), t.Percentile(50), t.Percentile(90), t.Percentile(99), t.Percentile(100))
}
