package cli

import (
	"context"
	"sync"
	"time"
)

const (
	// FirstProgress is how long a command works before it says how far it is.
	FirstProgress = 2 * time.Second
	// terminalProgress is the longest pause between two progress lines on a terminal.
	terminalProgress = 15 * time.Second
)

// progressSchedule says when a command prints a progress line, over all of its steps. The pauses grow, so that a log
// gets lines after 2 s, 8 s, 32 s, 2 minutes and 9 minutes, and eight lines in a day.
type progressSchedule struct {
	began time.Time
	next  time.Duration // since began
}

// take reports whether a line is due, and if so schedules the next.
func (p *progressSchedule) take(now time.Time, terminal bool) bool {
	since := now.Sub(p.began).Round(time.Second)
	if since < p.next {
		return false
	}
	p.next = 4 * since
	if terminal {
		p.next = min(p.next, since+terminalProgress)
	}
	return true
}

// BeginProgress starts the schedule of progress lines, unless an earlier step has.
func (s *Session) BeginProgress(now time.Time) {
	if s.simulating.began.IsZero() {
		s.simulating = progressSchedule{began: now, next: FirstProgress}
	}
}

// IsProgressDue reports whether a progress line is due, and if so schedules the next.
func (s *Session) IsProgressDue(now time.Time) bool { return s.simulating.take(now, s.Env.Terminal) }

// ShowProgress tells a user at a terminal what the command is doing, until stop is called.
func (s *Session) ShowProgress(ctx context.Context, describe func() string) (stop func()) {
	if !s.Env.Terminal {
		return func() {}
	}
	began := s.Env.Now()
	s.BeginProgress(began)
	running, end := context.WithCancel(ctx)
	var telling sync.WaitGroup
	telling.Go(func() {
		_ = s.Every(running, FirstProgress, func() (bool, error) {
			if now := s.Env.Now(); s.IsProgressDue(now) {
				s.Notef("running for %s, now %s", now.Sub(began).Round(time.Second), describe())
			}
			return false, nil
		})
	})
	return func() {
		end()
		telling.Wait()
	}
}
