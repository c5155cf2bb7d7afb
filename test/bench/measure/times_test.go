package measure

import (
	"testing"
	"time"
)

func TestPercentilesAreByNearestRank(t *testing.T) {
	t.Parallel()
	var hundred Times
	for i := range 100 {
		hundred = append(hundred, time.Duration(100-i)*time.Second)
	}
	for percent, want := range map[int]float64{50: 50_000, 99: 99_000, 100: 100_000} {
		if got := hundred.Percentile(percent); got != want {
			t.Errorf("p%d is %v ms, want %v", percent, got, want)
		}
	}
	if got := hundred.Ratio(Times{25 * time.Second}, 50); got != 2 {
		t.Errorf("50 s are %v times 25 s", got)
	}
}

func TestARatioWithoutSamplesMissesItsBound(t *testing.T) {
	t.Parallel()
	one := Times{time.Second}
	for name, ratio := range map[string]float64{"none measured": Times{}.Ratio(one, 99), "nothing to compare with": one.Ratio(nil, 99)} {
		var upper, lower Bounds
		upper.AtMost(name, ratio, 1.25)
		lower.AtLeast(name, ratio, 0.8)
		if upper.Err() == nil || lower.Err() == nil {
			t.Errorf("%s: the ratio %v passes", name, ratio)
		}
	}
}
