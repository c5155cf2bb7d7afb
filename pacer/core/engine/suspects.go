package engine

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// breakers finds out whether an account, a revision or a node is to blame for failing pulls, and opens its circuit breaker.
type breakers struct {
	cluster         *cluster
	openRevisions   []*revision // those whose breaker is not closed, sorted
	failingRollouts []*revision // those that roll out and have failing pods, sorted
	failingNodes    []*node     // the nodes that are to blame for failures, sorted
	egressRates     map[string]*feedback.Rate
	beside          feedback.Pulls // what fails and succeeds beside a pull
	answers         map[core.Image]imageAnswer
}

// imageAnswer is what a registry told Pace about an image.
type imageAnswer struct {
	heardAt time.Time
	missing bool
	denied  bool
}

func (b *breakers) listOpen(r *revision)    { b.openRevisions = withRevision(b.openRevisions, r) }
func (b *breakers) listFailing(r *revision) { b.failingRollouts = withRevision(b.failingRollouts, r) }

// withRevision adds a revision to a list that is sorted by name, unless it is there.
func withRevision(list []*revision, r *revision) []*revision {
	i, found := slices.BinarySearchFunc(list, r, byRevisionName)
	if found {
		list[i] = r // a forgotten revision of that name may still be listed
		return list
	}
	return slices.Insert(list, i, r)
}
