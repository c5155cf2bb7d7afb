package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Every calls f now and then once per interval, until f is done or fails, or ctx ends.
func (s *Session) Every(ctx context.Context, interval time.Duration, f func() (done bool, err error)) error {
	tick, stop := s.Env.Tick(interval)
	defer stop()
	for {
		if done, err := f(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		}
	}
}

// RunWithWatch makes run the action of cmd, and adds the flag --watch that repeats it.
func (s *Session) RunWithWatch(cmd *cobra.Command, run func(context.Context, *cluster.Cluster) error) {
	watch := cmd.Flags().BoolP("watch", "w", false, "refresh the output every 5 seconds until interrupted")
	cmd.RunE = s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
		return s.RepeatIf(ctx, *watch, func() error { return run(ctx, c) })
	})
}

// RepeatIf calls run once, or with watch every 5 seconds on a cleared screen until ctx ends.
func (s *Session) RepeatIf(ctx context.Context, watch bool, run func() error) error {
	between := ""
	err := s.Every(ctx, 5*time.Second, func() (bool, error) {
		_, err := io.WriteString(s.Env.Out, between)
		if between = "\n"; s.Env.Terminal {
			between = "\x1b[H\x1b[2J" // clear the screen
		}
		if err == nil {
			err = run()
		}
		return !watch, err
	})
	if watch && ctx.Err() != nil {
		return nil
	}
	return err
}

// PollInterval is the time between two looks at something that a command waits for.
const PollInterval = 2 * time.Second

// DefaultMaxWait is the default of --max-wait: a rollout that would take longer is not started.
const DefaultMaxWait = 30 * time.Minute

// Patience says how long a command watches a change that it started.
type Patience struct {
	Started time.Time
	Timeout time.Duration
	Flag    string // the flag that sets timeout
	Remark  string // what goes on in the cluster after the command ended
}

// WaitUntilDone reads obj again and calls look, until the state that it returns is final or the time is over.
func (s *Session) WaitUntilDone(ctx context.Context, c client.Reader, obj client.Object, p Patience, look func() (state string, err error)) error {
	err := s.Every(ctx, PollInterval, func() (bool, error) {
		if err := c.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
			return true, fmt.Errorf("checking progress: %w", err)
		}
		state, err := look()
		if err != nil {
			return true, err
		}
		return s.WaitVerdict(state, p)
	})
	return s.StoppedWatching(ctx, p.Remark, err)
}

// WaitVerdict reports whether the wait is over, with the exit code as an error.
func (s *Session) WaitVerdict(state string, p Patience) (bool, error) {
	switch {
	case state == view.Done:
		return true, nil
	case state == view.Failed:
		return true, &CodeError{Code: ExitError}
	case state == view.PausedState:
		return true, &CodeError{Code: ExitPaused}
	case s.Env.Now().Sub(p.Started) > p.Timeout:
		s.Notef("not done after %s %s; %s", p.Flag, p.Timeout, p.Remark)
		return true, &CodeError{Code: ExitPaused}
	}
	return false, nil
}

// StoppedWatching returns err, unless the user interrupted the command. A person who does that knows what
// happened. A script gets ExitPaused.
func (s *Session) StoppedWatching(ctx context.Context, remark string, err error) error {
	if ctx.Err() == nil {
		return err
	}
	s.Notef("stopped watching; %s", remark)
	return ExitIf(nil, !s.Env.Terminal, ExitPaused)
}
