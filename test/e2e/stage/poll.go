//go:build linux

package stage

import (
	"context"
	"fmt"
	"time"
)

// A Check reports whether a goal is reached, and describes the state for the case that it never is.
type Check func(ctx context.Context) (done bool, state string, err error)

// Poll calls check until it reports done. Its error contains the last state. An error of check does
// not end the polling: the API server may be restarting.
func Poll(ctx context.Context, goal string, check Check) error {
	return poll(ctx, nextLook, goal, check)
}

// nextLook returns the time until the next check. Dozens of cases poll at once, so long waits and costly checks get fewer: a wait
// of 10 s is checked every 0.5 s, and a command that takes 0.3 s is run every 1.5 s.
func nextLook(waited, checkTook time.Duration) time.Duration {
	return max(200*time.Millisecond, min(waited/20, time.Second), min(5*checkTook, 2*time.Second))
}

// PollEvery is like Poll, with a fixed time between two checks.
func PollEvery(ctx context.Context, interval time.Duration, goal string, check Check) error {
	return poll(ctx, func(_, checkTook time.Duration) time.Duration { return interval - checkTook }, goal, check)
}

func poll(ctx context.Context, pause func(waited, checkTook time.Duration) time.Duration, goal string, check Check) error {
	last := "nothing known"
	for began := time.Now(); ctx.Err() == nil; {
		checkedAt := time.Now()
		done, state, err := check(ctx)
		if err != nil {
			state = err.Error()
		} else if done {
			return nil
		}
		if ctx.Err() == nil {
			last = state
		}
		_ = Pass(ctx, pause(time.Since(began), time.Since(checkedAt))) // the loop ends with ctx
	}
	return fmt.Errorf("waiting for %s: %w; last: %s", goal, ctx.Err(), last)
}

// Pass waits for d. Use it only where the passing of time is itself part of the test.
func Pass(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// Says repeats a command that only reads, until it ends with the code and has printed all words.
// One try is not enough: an Event, for example, is written a moment after the condition that it
// reports.
func (l *Lab) Says(ctx context.Context, code int, words []string, args ...string) error {
	return Poll(ctx, fmt.Sprintf("exit code %d and %q", code, words), func(ctx context.Context) (bool, string, error) {
		err := l.Kubectl(ctx, args...).Tells(code, words...)
		return err == nil, "all said", err
	})
}
