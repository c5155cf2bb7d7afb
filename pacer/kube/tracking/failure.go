package tracking

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// FailingPull is a pull that fails now.
type FailingPull struct {
	inspect.PullFailure
	Pod     *corev1.Pod
	Account core.AccountID
	// First is when an attempt was first seen to fail, Last when the newest one was. Attempts
	// counts them.
	First, Last time.Time
	Attempts    int
	// Unreachable says that the node is not ready, so all this may be outdated.
	Unreachable bool
}

// trackedFailure is a failing pull as last seen. Pod, Account and Unreachable are filled in when
// somebody asks.
type trackedFailure struct {
	FailingPull
	announced bool      // the last attempt was announced
	askedAt   time.Time // when we last asked for Events that tell the cause
}

// podFailures are the failed pulls of a pod by container, as last seen.
type podFailures map[string]*trackedFailure

// seenAgain returns a failure as it stands after it was seen once more. before is nil the first
// time. The status of a container goes from an attempt to the back-off after it, then to the next
// attempt.
//
// Attempt, back-off, back-off: one attempt. Attempt, back-off, attempt: two.
func seenAgain(now time.Time, before *trackedFailure, f inspect.PullFailure) *trackedFailure {
	next := &trackedFailure{FailingPull: FailingPull{PullFailure: f, First: now, Last: now, Attempts: 1}}
	if before == nil {
		return next
	}
	if before.Image != f.Image {
		// The kubelet repeats the last error until it has tried the new image.
		next.Unproven = f.Unproven || (f.Message == before.Message && f.Host != before.Host)
		return next
	}
	next.First = before.First
	next.askedAt = before.askedAt
	next.Attempts = before.Attempts + 1
	noCause := f.Class == feedback.Unknown && !f.Attempt
	if noCause { // older kubelets do not repeat the cause during back-off
		next.Message = before.Message
	}
	sameAttempt := f.Class == before.Class && f.Kind == before.Kind && !retried(before, f)
	if noCause || sameAttempt {
		next.Failure = before.Failure
		next.Unproven = before.Unproven
		next.Last = before.Last
		next.Attempts = before.Attempts
		next.announced = before.announced
	}
	return next
}

// retried reports whether a failure belongs to a newer attempt than before. We may have missed a
// status in between. But a back-off repeats the message of its attempt, and the message of another
// attempt often differs, as in the time left to wait.
func retried(before *trackedFailure, f inspect.PullFailure) bool {
	if f.Attempt {
		return !before.Attempt || f.Message != before.Message
	}
	return !strings.Contains(f.Message, before.Message[:min(len(before.Message), inspect.MaxMessage/2)])
}

// askEvery is how long we wait before we ask for the Events of a pod again.
const askEvery = 5 * time.Minute

// lacksCause reports whether Events may tell why a pull of the pod fails.
func (p podFailures) lacksCause(now time.Time) bool {
	for _, f := range p {
		askedLately := !f.askedAt.IsZero() && now.Sub(f.askedAt) < askEvery
		if f.Class == feedback.Unknown && !f.Attempt && !askedLately {
			return true
		}
	}
	return false
}
