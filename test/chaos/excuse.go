//go:build linux

package main

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
)

// bypassPeriod is a time in which somebody used an account without Pace, and why.
type bypassPeriod struct {
	from, to time.Time
	why      string
}

// excusedAfter is how long such pulls may still cause refusals: they take a moment to come, and
// then a window to expire.
const excusedAfter = stage.Window + 20*time.Second

// excuse records that refusals of an account may not be Pace's fault from now until end is called.
func (r *round) excuse(account, why string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.excused[account] == nil {
		r.excused[account] = map[int]bypassPeriod{}
	}
	key := len(r.excused[account])
	s := bypassPeriod{from: time.Now(), to: time.Now().Add(time.Hour), why: why}
	r.excused[account][key] = s
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		s.to = time.Now()
		r.excused[account][key] = s
	}
}

// excuseOf returns why the nodes may have been refused at that time, or nothing if Pace is to
// blame.
func (r *round) excuseOf(s *stage.Stage, refusedAt time.Time) string {
	return excuseAt(refusedAt, append(r.excusedPeriods(s.Name), r.watch.unplannedStarts(s.Name, s.Host.Name())...))
}

func (r *round) excusedPeriods(account string) []bypassPeriod {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.excused[account]))
}

func excuseAt(at time.Time, periods []bypassPeriod) string {
	for _, e := range periods {
		// Objects have times in whole seconds.
		if !at.Before(e.from.Add(-time.Second)) && !at.After(e.to.Add(excusedAfter)) {
			return e.why
		}
	}
	return ""
}
