package learner

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// starvedPulls is the last starved pull of each node. Every turn asks about them, so they are kept in the order of their ends. The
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

// add notes a pull that ends now, and forgets those that are no evidence any more.
func (s *starvedPulls) add(now time.Time, t Transfer) {
	for len(s.pulls) > 0 && now.Sub(s.pulls[0].endedAt) >= evidenceWithin {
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
	return sort.Search(len(s.pulls), func(i int) bool { return s.pulls[i].endedAt.After(at) })
}

// has reports whether a pull of a node has ended after some time.
func (s *starvedPulls) has(node core.NodeID, after time.Time) bool {
	endedAt, known := s.endedAt[node]
	return known && endedAt.After(after)
}

// starvedSum adds up starved pulls, one for each node.
type starvedSum struct {
	nodes    int
	longest  time.Duration
	together int64
	// namespaces are the first two that were seen. No other can have all pulls but one.
	namespaces [2]namespacePulls
}

type namespacePulls struct {
	name  string
	nodes int
}

func (s *starvedSum) add(t *Transfer) {
	s.nodes++
	s.longest = max(s.longest, t.Took)
	s.together += int64(t.rate()) * int64(t.Load)
	for i := range s.namespaces {
		if n := &s.namespaces[i]; n.nodes == 0 || n.name == t.Namespace {
			n.name = t.Namespace
			n.nodes++
			return
		}
	}
}

// stall describes the pulls. There must be at least three.
func (s *starvedSum) stall() Stall {
	stall := Stall{Took: s.longest, BytesPerSecond: max(1, s.together/int64(s.nodes))}
	for _, n := range s.namespaces {
		if s.nodes-n.nodes < 2 {
			stall.OnlyFor = n.name
		}
	}
	return stall
}
