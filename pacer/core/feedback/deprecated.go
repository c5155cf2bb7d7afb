package feedback

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Passes is another name for Succeed.
//
// Deprecated: Use [Breaker.Succeed].
func (b *Breaker) Passes(now time.Time) { b.Succeed(now) }

// Pass is another name for Succeed.
//
// Deprecated: Use [Rate.Succeed].
func (r *Rate) Pass(now time.Time, pod core.PodID, window time.Duration) { r.Succeed(now, pod, window) }

// Passed is another name for Succeeded.
//
// Deprecated: Use [Rate.Succeeded].
func (r *Rate) Passed(now time.Time, t Threshold) int { return r.Succeeded(now, t) }
