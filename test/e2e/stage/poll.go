//go:build linux

package stage

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// pollEvery is the time between two looks at the cluster.
const pollEvery = 200 * time.Millisecond

// Poll calls check until it reports done. Its error contains the last state. An error of check does
// not end the polling: the API server may be restarting.
func Poll(ctx context.Context, goal string, check func(ctx context.Context) (done bool, state string, err error)) error {
	return PollEvery(ctx, pollEvery, goal, check)
}

// PollEvery is like Poll, for checks that read so much that they would slow the cluster down.
func PollEvery(ctx context.Context, interval time.Duration, goal string, check func(ctx context.Context) (done bool, state string, err error)) error {
	last := "nothing known"
	err := wait.PollUntilContextCancel(ctx, interval, true, func(ctx context.Context) (bool, error) {
		done, state, err := check(ctx)
		if err != nil {
			state = err.Error()
		}
		if ctx.Err() == nil {
			last = state
		}
		return done && err == nil, nil
	})
	if err != nil {
		return fmt.Errorf("waiting for %s: %w; last: %s", goal, err, last)
	}
	return nil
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
func (s *Stage) Says(ctx context.Context, code int, words []string, args ...string) error {
	return Poll(ctx, fmt.Sprintf("exit code %d and %q", code, words), func(ctx context.Context) (bool, string, error) {
		err := s.Kubectl(ctx, args...).Tells(code, words...)
		return err == nil, "all said", err
	})
}
