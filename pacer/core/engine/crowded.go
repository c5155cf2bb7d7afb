package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
)

// Crowded is a workload that Pace has packed beyond a sound spread, because that saved a wait for pulls.
type Crowded struct {
	Workload string
	Account  core.AccountID // pays for its pulls
	Pods     int            // how many of its pods run
	Fullest  int            // how many of them share a node
	Nodes    int            // on how many nodes they run
	Spread   int            // on how many they would have a sound spread, as far as nodes have capacity
}

// Crowded lists the workloads that Pace has packed beyond a sound spread, those with the largest part on one node first. It looks at
// every pod, so call it once a minute and not each cycle.
func (e *Engine) Crowded(now time.Time) (crowded []Crowded) {
	d := newDistribution(e.snapshotAt(now))
	for g := range e.cluster.reschedulingGroups() {
		if g.Follow == nil || g.Follow.Transient {
			continue
		}
		d.count(g)
		if c, isCrowded := d.crowding(); isCrowded {
			crowded = append(crowded, c)
		}
	}
	slices.SortStableFunc(crowded, func(a, b Crowded) int { return cmp.Compare(b.Fullest*a.Pods, a.Fullest*b.Pods) })
	return crowded
}

// crowding describes the workload. It returns false if the spread is sound, or if no node has capacity for a better one.
func (d *distribution) crowding() (Crowded, bool) {
	g := d.group
	sound := placement.SoundPerNode(d.pods, g.Follow.MinNodes)
	if d.fullest <= sound {
		return Crowded{}, false
	}
	fullest := g.revision.fullestPlaced()
	if fullest <= sound {
		return Crowded{}, false
	}
	c := Crowded{Workload: g.Workload, Account: g.firstAccount(), Pods: d.pods, Fullest: fullest, Nodes: len(d.used), Spread: len(d.used)}
	wanted := max(placement.PerNode(d.pods, sound), c.Nodes+1)
	hasEmptierNode := false
	for i := range d.withCapacity(d.snapshot.cluster.poolNodes(g.Pool)) {
		hasEmptierNode = hasEmptierNode || d.running[i] <= fullest-2
		if d.running[i] == 0 {
			c.Spread++
		}
		if c.Spread == wanted {
			break
		}
	}
	return c, hasEmptierNode
}
