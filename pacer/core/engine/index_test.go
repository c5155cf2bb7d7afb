package engine

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// The indexes follow events, and must give what a look at every group and every pull gives.
func TestIndexesAgreeWithAFullScan(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		e, now := New(Config{}), epoch
		for _, ev := range anyWorld(t) {
			e.Observe(now, ev)
		}
		rule := slotRule{countsFor: rapid.SampledFrom([]time.Duration{30 * time.Second, longestStall}).Draw(t, "countsFor")}
		for range rapid.IntRange(20, 200).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.SampledFrom([]int{0, 0, 1, 5, 15, 40, 4000}).Draw(t, "seconds")) * time.Second)
			e.Observe(now, anyEvent(t, now))
			announceSomePull(t, e, now)
			if rapid.IntRange(0, 9).Draw(t, "asks ahead") == 0 {
				checkIndexes(t, e.cluster, now.Add(time.Minute), rule)
			}
			checkIndexes(t, e.cluster, now, rule)
		}
	})
}

// announceSomePull may let a kubelet announce or end a pull that is under way. Events with random names seldom meet one.
func announceSomePull(t *rapid.T, e *Engine, now time.Time) {
	var pulls []*pull
	for _, a := range e.cluster.accountList {
		pulls = append(pulls, a.pulls...)
	}
	if len(pulls) == 0 || rapid.Bool().Draw(t, "quiet") {
		return
	}
	p := pulls[rapid.IntRange(0, len(pulls)-1).Draw(t, "pull")]
	e.Observe(now, Event{Pull: &PullSeen{
		Pod: p.pods[0].id, Image: p.key.image, Ended: rapid.IntRange(0, 3).Draw(t, "ends") == 0,
		Bytes: rapid.SampledFrom([]int64{0, 1e6, 1e8}).Draw(t, "bytes"), Took: 20 * time.Second,
	}})
}

func checkIndexes(t *rapid.T, c *cluster, now time.Time, rule slotRule) {
	for f := range groupFilters {
		want := slices.DeleteFunc(slices.Clone(c.sortedGroups()), func(g *group) bool { return !f.passes(g) })
		if got := c.groupsThatAre(f); !slices.Equal(got, want) {
			t.Fatalf("index %d has %d groups, want %d", f, len(got), len(want))
		}
	}
	at := stamp.Of(now)
	for _, a := range c.accountList {
		slots := 0
		for _, p := range a.pulls {
			if p.takesSlot(at, rule.countsFor) {
				slots++
			}
		}
		if got := c.countSlots(at, a, rule); got != slots {
			t.Fatalf("%s has %d pulls in flight, want %d", a.ID, got, slots)
		}
		var want []learner.Transfer
		for index := range c.nodes.byIndex {
			if transfer, runs := c.transferOn(at, index, a); runs && transfer.Took >= a.learner.StarvesAfter(transfer) {
				want = append(want, transfer)
			}
		}
		got, _ := c.starvedTransfers(now, a)
		if len(got) != len(want) || slices.ContainsFunc(got, func(transfer learner.Transfer) bool { return !slices.Contains(want, transfer) }) {
			t.Fatalf("%s has the starved pulls %+v, want %+v", a.ID, got, want)
		}
	}
}
