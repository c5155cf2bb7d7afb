package quota

import "time"

// TooOld reports whether a probe result says nothing about the remaining quota any more, because it is older than its
// window. Every pull that it counted has been returned since, and others may have used the quota again.
//
// Example: the limit is 12 pulls in 90 s, and a probe found 0 left five minutes ago. Now 0 to 12 are left.
//
// Pace grants no pulls on such a result, and does not call a quota exhausted or name a time because of it.
func TooOld(now, sentAt time.Time, window time.Duration) bool {
	return window > 0 && now.Sub(sentAt) > max(window, staleIntervals*probeFloor)
}

// TooOld reports whether the account depends on a probe result that is [TooOld]. It is false while Pace counts the
// pulls itself, because the limit is declared or cannot be read.
func (r *readings) TooOld(now time.Time) bool { return r.outlived(now) && !r.readingLost(now) }
