package tape

import (
	"sync"
	"sync/atomic"
	"time"
)

// maxOff is how far the clock may be from the wall clock before we believe that somebody has set the latter. No
// process is paused for so long between two readings, and it is less than the second to which objects tell their
// times.
const maxOff = 500 * time.Millisecond

// Clock tells wall time that advances exactly as monotonic time does. Times that are written down and read back are
// then as far apart as before. With time.Now they differ by some nanoseconds, and decisions that are repeated from a
// tape could differ too. It is safe for concurrent use.
type Clock struct {
	wall    func() time.Time
	elapsed func() time.Duration // the monotonic time since the start
	sets    atomic.Int64

	mu     sync.Mutex
	base   time.Time // the wall time at elapsed time baseAt
	baseAt time.Duration
}

// NewClock returns the clock of the machine.
func NewClock() *Clock {
	start := time.Now()
	return &Clock{wall: time.Now, elapsed: func() time.Duration { return time.Since(start) }, base: start}
}

// Now returns the current time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed, wall := c.elapsed(), c.wall()
	now := c.base.Add(elapsed - c.baseAt)
	if off := wall.Round(0).Sub(now.Round(0)); off.Abs() > maxOff {
		// Somebody has set the clock. Earlier times cannot be compared with later ones.
		c.base, c.baseAt, now = wall, elapsed, wall
		c.sets.Add(1)
	}
	return now
}

// Since returns how much time has passed since t.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Sets returns how often somebody has set the wall clock since the start.
func (c *Clock) Sets() int { return int(c.sets.Load()) }
