package learner

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// starvedPulls is the last starved pull of each node. Every cycle asks about them, so they are kept in the order of their ends. The
// zero value is empty.
type starvedPulls struct {
	pulls   []starvedPull // the oldest first
	endedAt map[core.NodeID]time.Time
}

type starvedPull struct {
	transfer Transfer
	endedAt  time.Time
}

func (s starvedPulls) clone() starvedPulls {
	return starvedPulls{pulls: slices.Clone(s.pulls), endedAt: maps.Clone(s.endedAt)}
}

// add notes a pull that ends now, and forgets those that ended at least keptFor ago.
func (s *starvedPulls) add(now time.Time, t Transfer, keptFor time.Duration) {
	for len(s.pulls) > 0 && now.Sub(s.pulls[0].endedAt) >= keptFor {
		delete(s.endedAt, s.pulls[0].transfer.Node)
		s.pulls = s.pulls[1:]
	}
	if _, known := s.endedAt[t.Node]; known {
		s.pulls = slices.DeleteFunc(s.pulls, func(p starvedPull) bool { return p.transfer.Node == t.Node })
	}
	if s.endedAt == nil {
		s.endedAt = map[core.NodeID]time.Time{}
	}
	s.endedAt[t.Node] = now
	s.pulls = slices.Insert(s.pulls, s.firstAfter(now), starvedPull{transfer: t, endedAt: now})
}

// within returns the pulls that have ended less than some time ago. Callers must not change them.
func (s *starvedPulls) within(now time.Time, span time.Duration) []starvedPull {
	return s.pulls[s.firstAfter(now.Add(-span)):]
}

func (s *starvedPulls) firstAfter(at time.Time) int {
	i, _ := slices.BinarySearchFunc(s.pulls, at.Add(time.Nanosecond), func(p starvedPull, from time.Time) int { return p.endedAt.Compare(from) })
	return i
}

// has reports whether a pull of a node has ended after some time.
func (s *starvedPulls) has(node core.NodeID, after time.Time) bool {
	endedAt, known := s.endedAt[node]
	return known && endedAt.After(after)
}
