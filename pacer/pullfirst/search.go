package pullfirst

import "time"

const (
	// nodesTried is how many nodes try a pull in one search. If so many fail, the cause is hardly that of a node.
	nodesTried = 3
	// searchEvery is the pause between two searches. It is a kubelet's longest back-off.
	searchEvery = 5 * time.Minute
)

// Search looks for another node for a hold whose pre-pull fails. N names a node. Its zero value is ready.
type Search[N comparable] struct {
	failed []N
	dueAt  time.Time
}

// Next returns the node that pulls from now on. best returns the best node except some, if there is one. If onlyWarm is set, that
// node must need no registry.
//
// Each node keeps the pull for ProbeEvery, so that a probe can show whether the image is missing. A probe without an answer proves
// nothing, because Pace may run on the node that fails. If all nodes fail, the first gets the pull back: it was the best choice, and the
// cause may be an outage, or a missing tag in a repository that probes cannot see.
func (s *Search[N]) Next(now time.Time, h Hold, current N, best func(except []N, onlyWarm bool) (node N, found bool)) N {
	stillFails := h.state == Failing && h.Facts.PrePull == Failed // the facts may be newer than the state
	if !stillFails || !h.Facts.Probed || now.Sub(h.seenAt) < ProbeEvery || now.Before(s.dueAt) {
		return current
	}
	s.failed = append(s.failed, current)
	if len(s.failed) < nodesTried {
		if next, found := best(s.failed, h.doubt == ImageMissing); found {
			return next
		}
	}
	first := s.failed[0]
	*s = Search[N]{dueAt: now.Add(searchEvery)}
	return first
}
