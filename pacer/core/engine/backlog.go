package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// When thousands of workloads wait for one account, a cycle can serve only the first few. Those far behind are its backlog:
// the cycle counts and explains them, and looks for no nodes.
//
// Example: 2,000 workloads of a namespace wait, and no node with capacity has their images. 3 units are free. Each needs a unit, so
// only the first 4 in the order of release can change. The cycle plans 35 of them, and 1,965 are backlog.

// plannedBeyondQuota is how many more groups of a queue are planned than there are free units.
const plannedBeyondQuota = 32

// mostWithoutBacklog is how many groups may wait in all before a cycle saves itself that work.
const mostWithoutBacklog = 64

// backlogged is a group in the backlog.
type backlogged struct {
	group      *group
	account    *accountState
	oldestHeld stamp.Time
	price      core.Units // of its images on one node
	capacity   int        // how many of its pods the roomiest node takes; 0: none has capacity
	firstNodes int        // how many more nodes it needs before any workload spreads further
	// unitsPerPod estimates the rank that it would have as a candidate. It is 0 once only its age counts.
	unitsPerPod float64
}

// need returns what that many pods of the group cost on the fewest nodes.
func (b *backlogged) need(pods int) core.Units {
	nodes := max(b.firstNodes, 1)
	if b.capacity > 0 {
		nodes = max(nodes, placement.PerNode(pods, b.capacity))
	}
	return core.Units(min(pods, nodes)) * b.price
}

// queueKey identifies groups that are served one after the other.
type queueKey struct {
	account   *accountState
	class     core.Class
	namespace string
	first     bool // they need their first nodes
}

// splitBacklog takes the backlog out of the waiting groups, which are sorted by id. It returns the others in that order, and
// the backlog by rank. It overwrites waiting, and reuses the memory of backlog.
func (s *snapshot) splitBacklog(waiting []*group, backlog []backlogged) ([]*group, []backlogged) {
	backlog = backlog[:0]
	if len(waiting) <= mostWithoutBacklog {
		return waiting, backlog
	}
	planned := waiting[:0]
	for _, g := range waiting {
		if entry, ok := s.waitsForUnits(g); ok {
			backlog = append(backlog, entry)
		} else {
			planned = append(planned, g)
		}
	}
	slices.SortStableFunc(backlog, func(a, b backlogged) int {
		if a.unitsPerPod != b.unitsPerPod {
			return cmp.Compare(a.unitsPerPod, b.unitsPerPod)
		}
		return cmp.Compare(a.oldestHeld, b.oldestHeld)
	})
	places := map[queueKey]*core.Units{}
	var lastKey queueKey
	var left *core.Units
	backlog = slices.DeleteFunc(backlog, func(b backlogged) bool {
		if key := (queueKey{account: b.account, class: b.group.Class, namespace: b.group.Namespace, first: b.firstNodes > 0}); key != lastKey {
			lastKey = key
			if places[key] == nil {
				places[key] = new(max(0, b.account.ledger.Available(s.now, core.ClassNodeCritical, b.account.demand)) + plannedBeyondQuota)
			}
			left = places[key]
		}
		if *left <= 0 {
			return false
		}
		*left--
		planned = append(planned, b.group)
		return true
	})
	slices.SortFunc(planned, byGroupID)
	return planned, backlog
}

// waitsForUnits reports whether nothing but units of one account can let a pod of a group start.
func (s *snapshot) waitsForUnits(g *group) (backlogged, bool) {
	entry := backlogged{group: g, oldestHeld: g.oldestHeld}
	if g.oldestHeld == stamp.None || !waitsPlainly(g) || g.holdsEnded(s.now) || s.now.Before(g.refusedUntil) {
		return entry, false
	}
	if s.openBreakerOf(g.revision) != nil || !s.cluster.canPlace(g) || s.cluster.addsNodes(g) {
		return entry, false
	}
	pool := s.cluster.poolNodes(g.Pool)
	withCapacity := s.cluster.nodesWithCapacity(g.Pool, g.Size)
	uses := s.cluster.uses(g)
	for i := range uses {
		u := &uses[i]
		if !u.paced {
			continue
		}
		if u.always || len(u.accounts) != 1 {
			return entry, false
		}
		a := s.of(u.accounts[0])
		if a.unlimited || a.hasFreePulls || a.account.Egress != "" || (entry.account != nil && entry.account != a) {
			return entry, false
		}
		entry.account = a
		has := s.cluster.nodes.having(u)
		pulling := u.pulling[0]
		hasPlace := has.CountUpTo(1, withCapacity.all)+pulling.all.CountUpTo(1, withCapacity.all, pulling.failed) > 0
		if !hasPlace && pool.CountUpTo(1, pool, has, pulling.all) > 0 {
			entry.price += a.ledger.PerPull(u.image.Host(), u.manifests)
		}
	}
	entry.capacity = withCapacity.mostCapacity()
	if g.Follow.PerNode > 0 {
		entry.capacity = min(entry.capacity, g.Follow.PerNode)
	}
	entry.firstNodes = min(g.Follow.MinNodes, placement.FewestNodes)
	for _, member := range g.revision.groups {
		entry.firstNodes -= member.occupiedNodes().CountUpTo(placement.FewestNodes, pool)
	}
	if s.prices.now.Sub(g.oldestHeld) < s.cluster.cfg.Aged {
		entry.unitsPerPod = float64(entry.need(len(g.held.pods))) / float64(len(g.held.pods))
	}
	return entry, entry.price > 0
}

// waitsPlainly reports whether no pod of a group is on its way to a node, and no person, wave or lane has a say in when the next starts.
func waitsPlainly(g *group) bool {
	if g.Lane != LaneNormal || g.Whole || g.Paused || g.hasWaves() {
		return false
	}
	return g.releaseNow+g.expedited+g.foreignGated+len(g.unbound.pods) == 0
}
