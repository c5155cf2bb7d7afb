// Package stamp has points in time that take a third of the memory of [time.Time]. The engine keeps several for each of up
// to a million pods.
package stamp

import (
	"math"
	"time"
)

// Time is a time in nanoseconds since 1970.
type Time int64

// None is before every time, and Never after every time.
const (
	None  Time = math.MinInt64 // not known
	Never Time = math.MaxInt64 // still to come
)

// Of converts a time. The zero time becomes None.
func Of(t time.Time) Time {
	switch seconds := t.Unix(); {
	case seconds <= math.MinInt64/int64(time.Second):
		return None
	case seconds >= math.MaxInt64/int64(time.Second):
		return Never
	}
	return Time(t.UnixNano())
}

// Time is the inverse of Of.
func (t Time) Time() time.Time {
	if t == None {
		return time.Time{}
	}
	return time.Unix(0, int64(t)).UTC()
}

// Add returns t+d.
func (t Time) Add(d time.Duration) Time { return t + Time(d) }

// Sub returns t-u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }
