package learner

import (
	"testing"
	"time"
)

// serve reports that many pulls of 100 ms, while more were wanted.
func serve(l *Learner, second, pulls int) {
	for range pulls {
		l.Served(at(second), Pull{Took: 100 * time.Millisecond}, true)
	}
}

func TestAPullThatIsRefusedAloneShowsARate(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		bound, beside, began int
		unannounced          bool
		want                 int
	}{
		"alone":                                {bound: 4, began: 3, want: 1},
		"alone under a high bound":             {bound: 50, began: 3, want: 1},
		"alone, from before the bound":         {bound: 4, want: 1},
		"beside one other":                     {bound: 4, beside: 1, began: 3, want: 1},
		"beside others":                        {bound: 4, beside: 2, began: 3, want: 3},
		"beside others, from before the bound": {bound: 4, beside: 2, want: 4},
		"where kubelets report no pulls":       {bound: 4, began: 3, unannounced: true, want: 3},
	} {
		l := throttled()
		l.bound = float64(c.bound)
		l.Failed(Failure{Node: "a", BeganAt: at(c.began), FailedAt: at(4), Throttled: true, Beside: c.beside, Announced: !c.unannounced})
		if limit := limitAt(t, l, 4); limit.InFlight != c.want || (limit.Interval > 0) != (c.want == 1) {
			t.Errorf("%s: %d pulls in flight, %v apart, want %d", name, limit.InFlight, limit.Interval, c.want)
		}
	}
}

// All pulls that are in flight when a burst ends are refused. A rate that is gone must not keep the bound low, though.
func TestTheBoundRisesSlowlySoonAfterARateWasExceeded(t *testing.T) {
	t.Parallel()
	// 1 + 7/8 is less than 2. Later it goes 2, 2.5, 2.9, 3.2, 3.6, 3.8, 4.1.
	for second, want := range map[int]int{60: 1, 200: 4} {
		l := throttled()
		serve(l, 2, 1)
		l.Failed(Failure{Node: "a", BeganAt: at(3), FailedAt: at(4), Throttled: true, Announced: true})
		serve(l, 6, 1) // ends the spacing
		serve(l, second, 7)
		if got := limitAt(t, l, second).InFlight; got != want {
			t.Errorf("%d pulls may be in flight after a burst at second %d, want %d", got, second, want)
		}
	}
}

// The best minute has 20 pulls, so they are 3 s apart after the 429.
func TestSpacingEndsSoonAfterARest(t *testing.T) {
	t.Parallel()
	for second, want := range map[int]time.Duration{70: 2750 * time.Millisecond, 3600: 1500 * time.Millisecond} {
		l := &Learner{}
		serve(l, 0, 20)
		throttle(l, 1, 1)
		throttle(l, 1, 2)
		l.Failed(Failure{Node: "a", BeganAt: at(3), FailedAt: at(4), Throttled: true, Announced: true})
		serve(l, second, 1)
		if got := limitAt(t, l, second).Interval; got != want {
			t.Errorf("pulls are %v apart after one at second %d, want %v", got, second, want)
		}
	}
}
