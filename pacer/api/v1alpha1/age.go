package v1alpha1

import (
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

// ReadingTooOld reports whether the figures of one of the PullBudget's accounts depend on a probe result that is
// [quota.TooOld]. They then say what was left at that probe, and nothing about now.
// It is false while Pace counts the pulls itself, because the limit is declared or cannot be read.
func (b *PullBudget) ReadingTooOld(a *AccountStatus, now time.Time) bool {
	probed := b.Spec.Limit.fixed() == nil && quota.Grade(a.Grade) == quota.GradeOK && a.SentAt != nil
	return probed && quota.TooOld(now, a.SentAt.Time, a.Window.Duration)
}
