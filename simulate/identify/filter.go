// Package identify finds out how a registry counts pulls: with a rolling log, fixed windows, a token bucket or a sliding
// counter. It uses our own pulls and the remaining units that headers report.
//
// It runs a copy of each possible limiter beside the real one, with every possible start of its windows. Each copy is
// charged for our pulls, and each reading is compared with it. If the registry has less left than a copy, others may
// have pulled. If it has more, the copy is probably wrong. Every unit of difference counts against the copy.
//
// Nothing is decided by the result: Pace needs no rule to pace an account. Forecasts and simulations get better with
// one. The package does no I/O and reads no clock.
package identify

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
)

// How much one unit of difference counts against a copy, in nats: perMissing if the copy has one unit too few, perExtra
// if it has one too many. One unit can be rounding and does little harm, but a copy that is always off is given up soon.
const (
	perMissing = 3
	perExtra   = 2
)

// giveUpAfter is how far a copy may fall behind the best one, in nats.
const giveUpAfter = 40

// filter compares the ways in which an account may be counted. It is not safe for concurrent use, and times must not go
// backwards.
type filter struct {
	twins []*twin
	best  float64 // the highest fit of all twins
}

// twin is a copy of the limiter with one rule and one start of its windows.
type twin struct {
	limiter *limiter.Limiter
	rule    limiter.Type
	fit     float64 // logarithm of how likely all readings are with this twin
}

// Odds is how likely a rule is.
type Odds struct {
	Rule  limiter.Type
	Share float64
}

// newFilter returns a filter for an account that is full. limit and window are what its headers report, and every is the usual
// time between two readings. It distinguishes starts of windows only as finely as readings can show them.
func newFilter(limit int64, window, every time.Duration) (*filter, error) {
	f := &filter{}
	edges := max(1, int((window+every-1)/max(every, window/1440)))
	for _, rule := range []limiter.Type{limiter.RollingLog, limiter.TokenBucket, limiter.FixedWindow, limiter.SlidingCounter} {
		phases := edges
		if rule == limiter.RollingLog || rule == limiter.TokenBucket { // the start of a window makes no difference to them
			phases = 1
		}
		for i := range phases {
			c := limiter.Config{Type: rule, Limit: limit, Window: window, Phase: window * time.Duration(i) / time.Duration(phases), Refill: limit, Every: window}
			l, err := limiter.New(c)
			if err != nil {
				return nil, err
			}
			f.twins = append(f.twins, &twin{limiter: l, rule: rule, fit: -math.Log(float64(phases))})
		}
	}
	return f, nil
}

// Pulled charges units for our own pulls.
func (f *filter) Pulled(now kernel.Time, units int64) {
	for _, t := range f.twins {
		t.limiter.Charge(now, units)
	}
}

// Read takes in how many units are left. If a twin has more, others have pulled since the last reading, and it is
// charged for them.
func (f *filter) Read(now kernel.Time, left int64) {
	f.best = math.Inf(-1)
	for _, t := range f.twins {
		missing := max(0, t.limiter.Remaining(now)) - left
		t.limiter.Charge(now, max(missing, 0))
		t.fit -= float64(max(perExtra*missing, -perMissing*missing))
		f.best = max(f.best, t.fit)
	}
	f.twins = slices.DeleteFunc(f.twins, func(t *twin) bool { return t.fit < f.best-giveUpAfter })
}

// Odds returns the four rules, the likeliest first.
func (f *filter) Odds() []Odds {
	odds := []Odds{{Rule: limiter.RollingLog}, {Rule: limiter.FixedWindow}, {Rule: limiter.TokenBucket}, {Rule: limiter.SlidingCounter}}
	total := 0.0
	for _, t := range f.twins {
		weight := math.Exp(t.fit - f.best)
		total += weight
		odds[slices.IndexFunc(odds, func(o Odds) bool { return o.Rule == t.rule })].Share += weight
	}
	for i := range odds {
		odds[i].Share /= total
	}
	slices.SortStableFunc(odds, func(a, b Odds) int { return cmp.Compare(b.Share, a.Share) })
	return odds
}

// Reading is an answer from a time when none of our pulls was under way.
type Reading struct {
	// At is when the request was sent, by a clock that does not jump.
	At time.Time
	// Limit, Window and Left are what the headers report.
	Limit, Left int64
	Window      time.Duration
	// Spent is how much our cluster was charged so far, in total.
	Spent int64
}

// blur tells how well we know when a pull was charged: to a 64th of the window. We see a pull when the pod has its image, and
// the registry charged it earlier.
const blur = 64

// Of returns the odds for an account from its readings, the oldest first. It uses those with the usual limit and window.
// It skips readings about a window after a pull, because units may come back just then.
func Of(readings []Reading) ([]Odds, error) {
	readings = usable(readings)
	if len(readings) < 2 {
		return nil, fmt.Errorf("%d readings of one limit with a window, want 2 at least", len(readings))
	}
	first := readings[0]
	f, err := newFilter(first.Limit, first.Window, usualGap(readings))
	if err != nil {
		return nil, err
	}
	var charged []time.Time
	spent := first.Spent
	for _, r := range readings {
		now := kernel.Time(r.At.Sub(first.At))
		if r.Spent > spent {
			f.Pulled(now, r.Spent-spent)
			charged = append(charged, r.At)
		}
		spent = r.Spent
		returning := func(charged time.Time) bool { return r.At.Sub(charged.Add(r.Window)).Abs() <= r.Window/blur }
		if !slices.ContainsFunc(charged, returning) {
			f.Read(now, r.Left)
		}
	}
	return f.Odds(), nil
}

// usable returns the readings with the most frequent limit and window, in order of time. If Spent starts again from a
// lower value, it keeps only the readings after that.
func usable(readings []Reading) []Reading {
	type limitAndWindow struct {
		limit  int64
		window time.Duration
	}
	counts := map[limitAndWindow]int{}
	var usual limitAndWindow
	for _, r := range readings {
		key := limitAndWindow{r.Limit, r.Window}
		if counts[key]++; counts[key] > counts[usual] && r.Window > 0 {
			usual = key
		}
	}
	var out []Reading
	for _, r := range readings {
		switch {
		case limitAndWindow{r.Limit, r.Window} != usual || usual.window <= 0:
		case len(out) > 0 && !r.At.After(out[len(out)-1].At):
		case len(out) > 0 && r.Spent < out[len(out)-1].Spent: // the count has started again
			out = append(out[:0], r)
		default:
			out = append(out, r)
		}
	}
	return out
}

// usualGap returns the median time between two readings.
func usualGap(readings []Reading) time.Duration {
	var gaps []time.Duration
	for i := range readings[1:] {
		gaps = append(gaps, readings[i+1].At.Sub(readings[i].At))
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}
