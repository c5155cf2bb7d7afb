package limiter

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// Type is a way of counting.
type Type string

const (
	// RollingLog allows Limit units in any span of Window.
	RollingLog Type = "RollingLog"
	// FixedWindow allows Limit units in each window. Windows follow each other without gaps.
	FixedWindow Type = "FixedWindow"
	// TokenBucket allows Limit units at once, and refills Refill units every Every.
	TokenBucket Type = "TokenBucket"
	// SlidingCounter counts like FixedWindow, and adds a part of the window before: after a quarter of a window, three
	// quarters of it still count.
	SlidingCounter Type = "SlidingCounter"
	// Concurrency allows Limit units at the same time, from their charge to their release.
	Concurrency Type = "Concurrency"
)

// Config describes a limiter. Every limiter starts full.
type Config struct {
	Type Type
	// Limit is units per window, or the burst of a bucket. Zero allows nothing.
	Limit int64
	// Window is set for the types that have windows. Phase is when the first one ends after the start; zero: one begins
	// at the start.
	Window, Phase time.Duration
	// Refill units come every Every, spread as evenly as nanoseconds allow. With a Refill of zero a bucket is unlimited.
	Refill int64
	Every  time.Duration
	// CountsDenied charges refused requests too.
	CountsDenied bool
	// Headers adds limit, window and remaining units to answers.
	Headers bool
	// DenyHeadWhenEmpty refuses even free requests while nothing remains.
	DenyHeadWhenEmpty bool
}

// Header is what an answer says about a limiter.
type Header struct {
	Limit     int64
	Window    time.Duration
	Remaining int64
}

// Drain is the average use of an account by others: Units every Every.
type Drain struct {
	Units float64
	Every time.Duration
}

func (d Drain) in(t time.Duration) float64 {
	if d.Every <= 0 {
		return 0
	}
	return float64(float64(d.Units*float64(t)) / float64(d.Every))
}

func (c Config) unlimited() bool { return c.Type == TokenBucket && c.Refill == 0 }

// Says returns the limit and window that headers show. For a bucket these are the burst and the time that refills it. It
// returns false if the limiter has no window.
func (c Config) Says() (limit int64, window time.Duration, ok bool) {
	switch {
	case c.Type == Concurrency || c.unlimited():
		return 0, 0, false
	case c.Type == TokenBucket:
		return c.Limit, time.Duration(muldiv(c.Limit, int64(c.Every), 0, c.Refill)), true
	}
	return c.Limit, c.Window, true
}

func (c Config) check() error {
	switch c.Type {
	case RollingLog, FixedWindow, SlidingCounter:
		if c.Window <= 0 {
			return fmt.Errorf("%s has a window of %v: want more than zero", c.Type, c.Window)
		}
		if c.Phase < 0 {
			return fmt.Errorf("%s has its first edge at %v: want zero or later", c.Type, c.Phase)
		}
	case TokenBucket:
		if c.Refill < 0 || c.Refill > 0 && c.Every <= 0 {
			return fmt.Errorf("%s refills %d units every %v: want both positive", c.Type, c.Refill, c.Every)
		}
		if unit, each := c.parts(); c.Limit > maxLevel/max(unit, each) {
			return fmt.Errorf("%s of %d units with %d every %v is too large to count in nanoseconds", c.Type, c.Limit, c.Refill, c.Every)
		}
	case Concurrency:
	default:
		return fmt.Errorf("unknown type of limiter %q: want %s, %s, %s, %s or %s", c.Type,
			RollingLog, FixedWindow, TokenBucket, SlidingCounter, Concurrency)
	}
	if c.Limit < 0 {
		return errors.New("a limit below zero")
	}
	return nil
}

// muldiv returns (a*b+more)/c rounded down, for numbers that are not negative. If that does not fit, it returns the
// largest number.
func muldiv(a, b, more, c int64) int64 {
	high, low := bits.Mul64(uint64(a), uint64(b))
	low, carry := bits.Add64(low, uint64(more), 0)
	if high += carry; high >= uint64(c) {
		return math.MaxInt64
	}
	quotient, _ := bits.Div64(high, low, uint64(c))
	return int64(min(quotient, math.MaxInt64))
}

// NextEdge returns when the current window ends.
func (c Config) NextEdge(now kernel.Time) kernel.Time {
	window := kernel.Time(c.Window)
	return now + window - ((now-kernel.Time(c.Phase))%window+window)%window
}

// Bound returns the earliest time at which the last of n pulls can start, in any order. Each pull costs one unit. The
// account is full at time zero, others drain it at a steady rate, and left units must stay unused in every window, or
// in a bucket. It returns Never if the last pull can never start.
//
// Example: with a limit of 100 an hour, 250 pulls start 100 at once, 100 after an hour and 50 after two hours.
//
// Why nothing can be earlier, for B units a window W, D drained and K unused (R = B-K at the start, B' = B-K-D later):
//
//   - rolling log: each window holds B' at most, so [0, T] holds at most B' times (T/W rounded down, plus one);
//   - fixed window: R until the first edge, then B' at the begin of each window;
//   - bucket: R at once, then the refill without the drain;
//   - sliding counter: R at once. Later the k-th unit of a window has to wait until enough of the window before is over.
//
// For unlimited buckets and for concurrency limits it returns zero: they do not delay pulls that take no time.
func (c Config) Bound(n int64, drain Drain, left int64) kernel.Time {
	if n <= 0 || c.Type == Concurrency || c.unlimited() {
		return 0
	}
	first := float64(c.Limit - left)
	if c.Type == TokenBucket {
		rate := float64(c.Refill) - drain.in(c.Every)
		return span(float64(float64(max(0, float64(n)-first))/rate), c.Every, first)
	}
	perWindow := first - drain.in(c.Window)
	edge := c.NextEdge(0)
	switch {
	case c.Type == RollingLog:
		return span(roundUp(float64(n)/perWindow)-1, c.Window, perWindow)
	case float64(n) <= first:
		return 0
	case c.Type == FixedWindow:
		return laterBy(edge, span(roundUp((float64(n)-first)/perWindow)-1, c.Window, perWindow))
	}
	return laterBy(edge, span((float64(n)-first)/perWindow, c.Window, perWindow))
}

// BoundFrom returns the bound for pulls that nobody wanted before a time. Zero means that no limit delays them.
func (c Config) BoundFrom(since kernel.Time, n, left int64) kernel.Time {
	if c.Window > 0 {
		c.Phase = time.Duration(c.NextEdge(since) - since)
	}
	if t := c.Bound(n, Drain{}, left); t > 0 {
		return laterBy(since, t)
	}
	return 0
}

// span returns times*d, or Never if that is too long or units is not positive.
func span(times float64, d time.Duration, units float64) kernel.Time {
	t := math.Round(float64(times * float64(d)))
	if units <= 0 || !(t >= 0) || t >= math.MaxInt64 {
		return kernel.Never
	}
	return kernel.Time(t)
}

func laterBy(t, d kernel.Time) kernel.Time { return t.Add(time.Duration(d)) }

// roundUp rounds up. It ignores what earlier rounding may have added.
func roundUp(x float64) float64 { return math.Ceil(x - 1e-9) }
