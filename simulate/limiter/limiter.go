package limiter

import (
	"math"
	"math/bits"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
)

// Limiter is the state of one account. Times must not go backwards, and it is not safe for concurrent use.
//
// If several limiters apply to a request, ask all of them first. Then charge all or none:
//
//	if a.Allows(now, 1) && b.Allows(now, 1) {
//		a.Charge(now, 1)
//		b.Charge(now, 1)
//	} else { // each limiter knows whether it counts refused requests
//		a.Deny(now, 1)
//		b.Deny(now, 1)
//	}
type Limiter struct {
	config Config        // the meter reads the current limit here
	window time.Duration // as headers show it; 0: they show none
	meter
}

// meter is one way of counting.
type meter interface {
	// Remaining returns how many units will be left at a time if nothing is charged before. It can be negative.
	Remaining(t kernel.Time) int64
	// Charge takes units, even if there are not enough.
	Charge(now kernel.Time, units int64)
}

// New returns a full limiter.
func New(c Config) (*Limiter, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	l := &Limiter{config: c}
	_, l.window, _ = c.Says()
	switch c.Type {
	case RollingLog:
		l.meter = &rollingLog{config: &l.config}
	case TokenBucket:
		b := &tokenBucket{unlimited: c.unlimited(), level: maxLevel} // set cuts the level to the burst
		b.unit, b.refillPerUnit = c.parts()
		b.set(0, c.Limit)
		l.meter = b
	case FixedWindow, SlidingCounter:
		l.meter = &counter{config: &l.config, windowEnd: c.NextEdge(0)}
	case Concurrency:
		l.meter = &concurrency{config: &l.config}
	}
	return l, nil
}

// Allows reports whether this many units are left.
func (l *Limiter) Allows(now kernel.Time, units int64) bool { return l.Remaining(now) >= units }

// Next returns the first time at which this many units are left if nothing is charged before, or Never. It can search by
// halves, because units only come back meanwhile.
func (l *Limiter) Next(now kernel.Time, units int64) kernel.Time {
	if l.Allows(now, units) {
		return now
	}
	early, late := kernel.Time(0), kernel.Time(1)
	for ; l.Remaining(now+late) < units; early, late = late, 2*late {
		if late > maxLevel {
			return kernel.Never
		}
	}
	for late-early > 1 {
		if middle := (early + late) / 2; l.Remaining(now+middle) < units {
			early = middle
		} else {
			late = middle
		}
	}
	return now + late
}

// AllowsFree reports whether a request without cost is answered now.
func (l *Limiter) AllowsFree(now kernel.Time) bool {
	return !l.config.DenyHeadWhenEmpty || l.Remaining(now) > 0
}

// Deny takes in that a request was refused. It charges the request if this limiter refused it and counts refused
// requests.
func (l *Limiter) Deny(now kernel.Time, units int64) {
	if l.config.CountsDenied && l.config.Type != Concurrency && !l.Allows(now, units) {
		l.Charge(now, units)
	}
}

// Release gives back units of a concurrency limit. Other types keep what was charged.
func (l *Limiter) Release(now kernel.Time, units int64) {
	if l.config.Type == Concurrency {
		l.Charge(now, -units)
	}
}

// Header returns what an answer says now, or false if it says nothing. Remaining is never negative there.
func (l *Limiter) Header(now kernel.Time) (Header, bool) {
	if l.window == 0 || !l.config.Headers {
		return Header{}, false
	}
	return Header{Limit: l.config.Limit, Window: l.window, Remaining: max(0, l.Remaining(now))}, true
}

// Limit returns the current limit: units per window, burst, or units at once.
func (l *Limiter) Limit() int64 { return l.config.Limit }

// SetLimit changes the limit from now on. What was charged stays charged. A bucket still refills in the same time, so
// half the burst comes half as fast.
func (l *Limiter) SetLimit(now kernel.Time, limit int64) {
	l.config.Limit = limit
	if b, ok := l.meter.(*tokenBucket); ok {
		b.set(now, limit)
	}
}

// maxLevel limits levels and debts, so that sums and differences do not overflow.
const maxLevel = math.MaxInt64 / 4

// tokenBucket counts in parts of a unit. They are so small that each nanosecond refills a whole number of them.
type tokenBucket struct {
	unit          int64 // parts in a unit
	refillPerUnit int64 // parts that a nanosecond refills, for each unit of the limit
	refill        int64 // parts that a nanosecond refills
	full, level   int64 // in parts
	filledAt      kernel.Time
	unlimited     bool
}

// parts returns how many parts a unit has, and how many a nanosecond refills for each unit of the limit. The second
// number depends on the limit, because a bucket whose limit changes still refills in the same time.
func (c Config) parts() (unit, each int64) {
	if c.Refill == 0 {
		return 1, 0
	}
	g := gcd(c.Refill, int64(c.Every))
	each, every := c.Refill/g, int64(c.Every)/g
	burst := max(c.Limit, 1)
	g = gcd(each, burst)
	each, burst = each/g, burst/g
	return muldiv(every, burst, 0, 1), each
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

func (b *tokenBucket) fill(now kernel.Time) {
	if since := int64(now - b.filledAt); since > 0 {
		overflow, refilled := bits.Mul64(uint64(since), uint64(b.refill))
		if missing := b.full - b.level; overflow == 0 && refilled < uint64(max(missing, 0)) {
			b.level += int64(refilled)
		} else {
			b.level = b.full
		}
		b.filledAt = now
	}
}

func (b tokenBucket) Remaining(t kernel.Time) int64 {
	if b.unlimited {
		return math.MaxInt64
	}
	b.fill(t)
	if 0 <= b.level && b.level < b.unit { // as for most requests of a storm, which need no slow division then
		return 0
	}
	whole := b.level / b.unit
	if b.level%b.unit < 0 {
		whole--
	}
	return whole
}

func (b *tokenBucket) Charge(now kernel.Time, units int64) {
	b.fill(now)
	b.level = max(b.level-min(units, maxLevel/b.unit)*b.unit, -maxLevel)
}

// set keeps the time that refills the bucket: half the limit comes half as fast.
func (b *tokenBucket) set(now kernel.Time, limit int64) {
	b.fill(now)
	limit = min(limit, maxLevel/max(b.unit, b.refillPerUnit))
	b.full, b.refill = limit*b.unit, limit*b.refillPerUnit
	b.level = min(b.level, b.full)
}

// concurrency counts units that were charged and not given back.
type concurrency struct {
	config *Config
	count  int64
}

func (c *concurrency) Remaining(kernel.Time) int64       { return c.config.Limit - c.count }
func (c *concurrency) Charge(_ kernel.Time, units int64) { c.count += units }

type rollingLog struct {
	config *Config
	log    []charge
	sum    int64
}

type charge struct {
	chargedAt kernel.Time
	units     int64
}

// Remaining ignores charges that are a window old. Charge removes them.
func (r *rollingLog) Remaining(t kernel.Time) int64 {
	left := r.config.Limit - r.sum
	for i := 0; i < len(r.log) && r.log[i].chargedAt <= t-kernel.Time(r.config.Window); i++ {
		left += r.log[i].units
	}
	return left
}

func (r *rollingLog) Charge(now kernel.Time, units int64) {
	for len(r.log) > 0 && r.log[0].chargedAt <= now-kernel.Time(r.config.Window) {
		r.sum -= r.log[0].units
		r.log = r.log[1:]
	}
	r.sum += units
	if last := len(r.log) - 1; last >= 0 && r.log[last].chargedAt == now {
		r.log[last].units += units
		return
	}
	r.log = append(r.log, charge{now, units})
}

// counter counts until the window ends. A sliding counter also keeps the count of the window before.
type counter struct {
	config          *Config
	windowEnd       kernel.Time
	previous, count int64
}

func (c *counter) roll(now kernel.Time) {
	if now < c.windowEnd {
		return
	}
	c.previous = 0
	if c.config.Type == SlidingCounter && now < c.windowEnd+kernel.Time(c.config.Window) {
		c.previous = c.count
	}
	c.count, c.windowEnd = 0, c.config.NextEdge(now)
}

// Remaining rounds the part of the window before up, because there are no parts of a unit.
func (c counter) Remaining(t kernel.Time) int64 {
	c.roll(t)
	return c.config.Limit - c.count - muldiv(c.previous, int64(c.windowEnd-t), int64(c.config.Window)-1, int64(c.config.Window))
}

func (c *counter) Charge(now kernel.Time, units int64) {
	c.roll(now)
	c.count += units
}
