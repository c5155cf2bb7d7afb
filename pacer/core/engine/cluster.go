package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/lost"
	"github.com/pullpace/pace/pacer/core/engine/internal/ref"
	"github.com/pullpace/pace/pacer/core/engine/internal/scaleup"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

// cluster is what there is: accounts, nodes, pools, and groups with their pods.
type cluster struct {
	cfg       Config
	replacing bool // a whole world is being taken in

	accounts       map[core.AccountID]*account
	accountList    []*account // sorted by id
	accountChanges int        // how often an account came or went
	images         imageFacts
	evictions      evictions.History

	nodes          nodeTable
	pools          map[core.PoolID]*pool
	groups         map[core.GroupID]*group
	groupIndex     groupIndex
	groupRefs      ref.Table[core.GroupID, group]
	revisions      map[string]*revision // those with groups, and those that fail
	workloads      map[string]*workload // those with such a revision
	pods           podTable
	pullingNodes   map[imageAccount]*pullingNodes
	runs           lost.Runs[*node]
	refusals       lost.Refusals
	users          map[core.Image]*imageUsers
	scaleUps       []ScaleUp // as of the last decision, sorted by pool
	boots          bootTimes
	lastOpenedAt   time.Time // when a node last had capacity for the first time
	expireImagesAt time.Time
	stallSearch    stallSearch

	markedReleases map[core.GroupID]markedRelease // of the last decision

	// These are caches.
	groupList    []*group    // sorted by id; nil: has to be sorted again
	revisionList []*revision // sorted by name; nil: has to be sorted again
	spareIndexes map[podKind]*spareIndex
	separations  *separationIndex // nil: has to be built again

	transfers []learner.Transfer // memory for starvedTransfers
}

func newCluster(cfg Config) *cluster {
	c := &cluster{cfg: cfg, accounts: map[core.AccountID]*account{}, images: newImageFacts(), evictions: evictions.History{}}
	c.reset()
	return c
}

// reset forgets everything but the accounts, the evictions, the boot times and what is known of images.
func (c *cluster) reset() {
	c.nodes = newNodeTable()
	c.pools = map[core.PoolID]*pool{}
	c.groups = map[core.GroupID]*group{}
	c.groupRefs = ref.Table[core.GroupID, group]{}
	c.revisions = map[string]*revision{}
	c.workloads = map[string]*workload{}
	c.pods = podTable{named: map[core.PodID]*pod{}, number: c.pods.number}
	c.pullingNodes = map[imageAccount]*pullingNodes{}
	c.runs = lost.Runs[*node]{}
	c.refusals = lost.Refusals{}
	c.users = map[core.Image]*imageUsers{}
	c.boots = bootTimes{took: c.boots.took}
	c.groupIndex = groupIndex{}
	c.groupList = nil
	c.revisionList = nil
	c.separations = nil
	c.spareIndexes = map[podKind]*spareIndex{}
	for _, a := range c.accountList {
		a.pulls = nil
		a.pullingNodes = 0
		a.slots = slotIndex{}
		a.starvation = starvationIndex{}
	}
}

func (c *cluster) addAccount(a *account) {
	a.nameHash = hash.Name(c.cfg.Seed, string(a.ID))
	c.accounts[a.ID] = a
	c.sortAccounts()
}

// removeAccount forgets an account. Pulls that it paid for cost nothing any more.
func (c *cluster) removeAccount(id core.AccountID) {
	gone := c.accounts[id]
	if gone == nil {
		return
	}
	delete(c.accounts, id)
	c.sortAccounts()
	for _, running := range slices.Clone(gone.pulls) {
		running.unlink()
	}
	maps.DeleteFunc(c.pullingNodes, func(key imageAccount, _ *pullingNodes) bool { return key.account == gone })
}

func (c *cluster) sortAccounts() {
	c.accountChanges++
	c.accountList = slices.SortedFunc(maps.Values(c.accounts), func(a, b *account) int { return cmp.Compare(a.ID, b.ID) })
	for i, a := range c.accountList {
		a.index = i
	}
}

func (c *cluster) addGroup(spec Group) *group {
	g := &group{
		Group:        spec,
		oldestHeld:   stamp.None,
		firstHoldEnd: stamp.None,
		inbound:      map[*node]int{},
		nameHash:     hash.Name(c.cfg.Seed, string(spec.ID)),
		index:        &c.groupIndex,
	}
	c.groupIndex.note(g)
	c.joinRevision(g)
	c.noteSeparations(&Group{}, &g.Group)
	c.groups[g.ID] = g
	c.groupRefs.Set(g.ID, g)
	if c.groupList != nil {
		i, _ := slices.BinarySearchFunc(c.groupList, g, byGroupID)
		c.groupList = slices.Insert(c.groupList, i, g)
	}
	return g
}

func (c *cluster) removeGroup(g *group) {
	c.leaveRevision(g)
	c.noteSeparations(&g.Group, &Group{})
	delete(c.groups, g.ID)
	c.groupIndex.remove(g)
	g.touchPulls()
	c.groupRefs.Set(g.ID, nil)
	if i, found := slices.BinarySearchFunc(c.groupList, g, byGroupID); found {
		c.groupList = slices.Delete(c.groupList, i, i+1)
	}
}

// noteSeparations drops the index of separations if a change of a group affects it.
func (c *cluster) noteSeparations(before, after *Group) {
	if !slices.Equal(before.Separations, after.Separations) || !slices.Equal(before.CountedAs, after.CountedAs) {
		c.separations = nil
	}
}

// topologyOf returns the nodes and the pods to which the rules of a group apply.
func (c *cluster) topologyOf(g *group) topology {
	if c.separations == nil {
		c.separations = newSeparationIndex(c.sortedGroups())
	}
	t := topology{index: c.separations, nodes: &c.nodes, open: c.poolNodes(g.Pool)}
	if p := c.pools[g.Pool]; p != nil {
		t.closed = p.closedSet
	}
	return t
}

// sortedGroups returns the groups sorted by id. Callers must not change the slice.
func (c *cluster) sortedGroups() []*group {
	if c.groupList == nil {
		c.groupList = slices.SortedFunc(maps.Values(c.groups), byGroupID)
	}
	return c.groupList
}

// groupsThatAre returns the groups that pass a filter, sorted by id. Callers must not change the slice.
func (c *cluster) groupsThatAre(f groupFilter) []*group {
	c.groupIndex[f] = slices.DeleteFunc(c.groupIndex[f], func(g *group) bool {
		g.indexed[f] = f.passes(g)
		return !g.indexed[f]
	})
	return c.groupIndex[f]
}

func (c *cluster) joinRevision(g *group) {
	r := c.revisionNamed(g.Workload, g.Revision)
	r.pauseOn = g.PauseOn
	r.groups = append(r.groups, g)
	r.running = nil
	g.revision = r
}

// leaveRevision takes a group out of its revision. The revision is forgotten unless it fails.
func (c *cluster) leaveRevision(g *group) {
	r := g.revision
	r.groups = slices.DeleteFunc(r.groups, func(member *group) bool { return member == g })
	r.running = nil
	c.forgetIfUnused(r)
}

// forgetIfUnused forgets a revision that has no groups and does not fail.
func (c *cluster) forgetIfUnused(r *revision) {
	if len(r.groups) > 0 || !r.breaker.Closed() || c.revisions[r.name] != r {
		return
	}
	delete(c.revisions, r.name)
	r.owner.revisions = slices.DeleteFunc(r.owner.revisions, func(other *revision) bool { return other == r })
	if len(r.owner.revisions) == 0 {
		delete(c.workloads, r.workload)
	}
	if i, found := slices.BinarySearchFunc(c.revisionList, r, byRevisionName); found {
		c.revisionList = slices.Delete(c.revisionList, i, i+1)
	}
}

func revisionName(workload, revision string) string { return workload + "@" + revision }

// revisionNamed returns a revision, and adds it if it is new.
func (c *cluster) revisionNamed(workload, name string) *revision {
	if r := c.revisions[revisionName(workload, name)]; r != nil {
		return r
	}
	kind, _, _ := strings.Cut(workload, "/")
	r := &revision{
		workload:    workload,
		revision:    name,
		name:        revisionName(workload, name),
		reschedules: !slices.Contains([]string{"DaemonSet", "Job", "Node", "Pod"}, kind), // a Job starts again anyway
	}
	c.addRevision(r)
	return r
}

func (c *cluster) addRevision(r *revision) {
	c.revisions[r.name] = r
	r.owner = ensure(c.workloads, r.workload)
	r.owner.revisions = append(r.owner.revisions, r)
	if c.revisionList != nil {
		i, _ := slices.BinarySearchFunc(c.revisionList, r, byRevisionName)
		c.revisionList = slices.Insert(c.revisionList, i, r)
	}
}

func byRevisionName(a, b *revision) int { return cmp.Compare(a.name, b.name) }

// sortedRevisions returns the revisions sorted by name. Callers must not change the slice.
func (c *cluster) sortedRevisions() []*revision {
	if c.revisionList == nil {
		c.revisionList = slices.SortedFunc(maps.Values(c.revisions), byRevisionName)
	}
	return c.revisionList
}

// Bursts form a series if they begin within seriesWithin of each other. Rollouts within sameEventWithin are one event, whose
// demand is known and needs no forecast. Scale-ups are not; see [snapshot.continuesSeries].
const (
	seriesWithin    = 10 * time.Minute
	sameEventWithin = 15 * time.Second
)

// noteNewPod begins a burst with a pod that comes after a pause, unless it is the next one of a rollout.
func (c *cluster) noteNewPod(g *group, created stamp.Time) {
	r := g.revision
	if r.lastPodAt == 0 || (created > r.lastPodAt.Add(sameEventWithin) && !c.servesElsewhere(r)) {
		r.earlierBurstAt = r.burstAt
		r.burstAt = created
		r.scalesUp = g.Lane == LaneNormal && r.runs()
	}
	r.lastPodAt = max(r.lastPodAt, created)
}

// runs reports whether a pod of the revision has started and is not terminating.
func (r *revision) runs() bool {
	return slices.ContainsFunc(r.groups, func(g *group) bool { return len(g.pulled.pods) > len(g.terminating) })
}

// servesElsewhere reports whether pods of another revision of the same workload run.
func (c *cluster) servesElsewhere(r *revision) bool {
	return slices.ContainsFunc(r.owner.revisions, func(other *revision) bool { return other != r && other.runs() })
}

// setPool replaces a pool, or removes it if p is nil.
func (c *cluster) setPool(id core.PoolID, p *Pool) {
	clear(c.spareIndexes)
	delete(c.pools, id)
	if p != nil {
		c.pools[id] = &pool{Pool: *p}
	}
}

// poolNodes returns the known nodes of a pool. Callers must not change the set.
func (c *cluster) poolNodes(id core.PoolID) bitset.Set {
	p := c.pools[id]
	if p == nil {
		return nil
	}
	if p.nodeSet == nil {
		p.nodeSet = c.nodes.setOf(p.Nodes)
		p.discouragedSet = nil
		if len(p.Discouraged) > 0 {
			p.discouragedSet = c.nodes.setOf(p.Discouraged)
		}
		p.closedSet = nil
		if len(p.Closed) > 0 {
			p.closedSet = c.nodes.setOf(p.Closed)
		}
		p.zones = nil
		p.lastJoined = time.Time{}
		for n := range c.nodes.each(p.nodeSet) {
			if n.Coming {
				continue
			}
			p.lastJoined = quota.Later(p.lastJoined, n.Created)
			if n.Zone != "" && !slices.Contains(p.zones, n.zoneNumber) {
				p.zones = append(p.zones, n.zoneNumber)
			}
		}
	}
	return p.nodeSet
}

// zonesOf returns the numbers of the zones in which a pool has a node. Callers must not change the list.
func (c *cluster) zonesOf(id core.PoolID) []int {
	if c.poolNodes(id) == nil {
		return nil
	}
	return c.pools[id].zones
}

// lastJoined returns when the newest node of a pool registered.
func (c *cluster) lastJoined(id core.PoolID) time.Time {
	if c.poolNodes(id) == nil {
		return time.Time{}
	}
	return c.pools[id].lastJoined
}

// scaleUpOf returns the scale-up of a pool as of the last decision.
func (c *cluster) scaleUpOf(id core.PoolID) ScaleUp {
	if i := slices.IndexFunc(c.scaleUps, func(r ScaleUp) bool { return r.Pool == id }); i >= 0 {
		return c.scaleUps[i]
	}
	return ScaleUp{}
}

// restoreScaleUps takes back the scale-ups of the last leader, whose clock may be ahead of ours.
func (c *cluster) restoreScaleUps(now time.Time, records []ScaleUp) {
	c.scaleUps = nil
	for _, r := range records {
		if c.scaleUpOf(r.Pool).State == "" { // one that was moving to another PullBudget may be stored twice
			c.scaleUps = append(c.scaleUps, r.Restored(now))
		}
	}
}

// coversPool reports whether a set has every node of the group's pool.
func (c *cluster) coversPool(g *group, nodes bitset.Set) bool {
	return c.poolNodes(g.Pool).CountUpTo(1, c.nodes.alive, nodes) == 0
}

// forgetNodeIndexes drops the caches that hold node indices, because a node came, went or changed its zone.
func (c *cluster) forgetNodeIndexes() {
	clear(c.spareIndexes)
	for _, p := range c.pools {
		p.nodeSet = nil
	}
	for _, g := range c.groups {
		g.podCounts = podCounts{}
		g.nodeQueue = nil
		g.revision.running = nil
	}
}

// forgetNodeQueues drops the queues of all groups, because a node has registered or changed its egress group.
func (c *cluster) forgetNodeQueues() {
	for _, g := range c.groups {
		g.nodeQueue = nil
	}
}

// nodesWithCapacity returns the index of the nodes that have capacity for pods of a size in a pool.
func (c *cluster) nodesWithCapacity(pool core.PoolID, size Size) *spareIndex {
	key := podKind{pool, size}
	known := c.spareIndexes[key]
	if known == nil {
		known = &spareIndex{}
		for n := range c.nodes.each(c.poolNodes(pool)) {
			known.move(n, 0, n.spare.Takes(size))
		}
		c.spareIndexes[key] = known
	}
	return known
}

func (c *cluster) observeSpare(now time.Time, s Spare) {
	n := c.nodes.find(s.Node)
	if n == nil {
		c.nodes.earlySpare[s.Node] = s
		return
	}
	for key, nodes := range c.spareIndexes {
		if c.poolNodes(key.pool).Has(n.index) {
			nodes.move(n, n.spare.Takes(key.size), s.Takes(key.size))
		}
	}
	n.spare = s
	if s.Pods > 0 && n.openedAt.IsZero() {
		n.openedAt = now
		c.lastOpenedAt = now
		if len(c.boots.requestedAt) > 0 {
			c.boots.opened = append(c.boots.opened, n)
		}
	}
}

// discouragedNodes returns the nodes that the scheduler avoids for pods of a group because of a PreferNoSchedule taint.
// It returns none if no other node has capacity: the taint then makes no difference.
func (c *cluster) discouragedNodes(g *group) bitset.Set {
	p := c.pools[g.Pool]
	if p == nil || len(p.Discouraged) == 0 {
		return nil
	}
	nodes := c.poolNodes(g.Pool)
	if nodes.CountUpTo(1, c.nodesWithCapacity(g.Pool, g.Size).all, p.discouragedSet) == 0 {
		return nil
	}
	return p.discouragedSet
}

// addsNodes reports whether an autoscaler adds nodes for pods of a group.
func (c *cluster) addsNodes(g *group) bool {
	if g.Capacity == nil {
		return false
	}
	p := c.pools[g.Pool]
	return p != nil && p.Growth != nil
}

// whyUnguarded is [WhyUnguarded] for a group of the cluster.
func (c *cluster) whyUnguarded(g *group) UnguardedReason {
	var growth *Growth
	if p := c.pools[g.Pool]; p != nil {
		growth = p.Growth
	}
	// An empty pool is expected to grow, but only an autoscaler that reports its requests shows that one serves it.
	if growth != nil && !growth.Announced && !growth.Counted && (g.Capacity == nil || g.Capacity.PerNode == 0) {
		growth = nil
	}
	return WhyUnguarded(&g.Group, growth)
}

// allScoredUpTo is the number of feasible nodes up to which the scheduler scores all of them. Beyond that it scores a
// rotating sample, and may never see a preferred node. Source: minFeasibleNodesToFind in pkg/scheduler/schedule_one.go of
// Kubernetes 1.37.
const allScoredUpTo = 100

// canPlace reports whether the scheduler binds pods of a group to the nodes that a release names. If it may not, each pod is
// priced as if it pulled.
func (c *cluster) canPlace(g *group) bool {
	if g.Follow == nil || g.Pinned {
		return false
	}
	if g.Follow.Nominate {
		return true
	}
	p := c.pools[g.Pool]
	return p == nil || len(p.Nodes) <= allScoredUpTo
}

// unbound counts the pods of a group that may go to any node, without the parked ones: those that we released, and
// those that we never held.
func (c *cluster) unbound(g *group, now time.Time) (released, ungated int) {
	released = g.released
	ungated = g.ungated
	at := stamp.Of(now)
	for _, p := range g.unschedulable {
		switch {
		case !c.parked(p, at):
		case p.wasReleased():
			released--
		default:
			ungated--
		}
	}
	return released, ungated
}

// parked reports whether a pod has found no node for so long that its cost no longer blocks others. A pod whose node is on its way
// keeps its quota, or the same units would be granted again every few minutes.
func (c *cluster) parked(p *pod, now stamp.Time) bool {
	if p.unschedulableSince == 0 {
		return false
	}
	waited := now.Sub(p.unschedulableSince)
	if waited < c.cfg.ParkAfter {
		return false
	}
	g := p.group.Get()
	mayBindNow := c.addsNodes(g) && now.Time().Sub(c.lastOpenedAt) < longestSchedulerBackOff
	return waited >= scaleup.NodeWithin || !(c.nodesComing(g) || mayBindNow)
}

// parkedForGood reports whether a pod stays parked whatever nodes are coming.
func (c *cluster) parkedForGood(p *pod, now stamp.Time) bool {
	return p.unschedulableSince != 0 && now.Sub(p.unschedulableSince) >= max(c.cfg.ParkAfter, scaleup.NodeWithin)
}

// longestSchedulerBackOff is how long kube-scheduler may take to try a pod again: the default of podMaxBackoffSeconds.
const longestSchedulerBackOff = 10 * time.Second

// nodesComing reports whether nodes for the pods of a group are on their way.
func (c *cluster) nodesComing(g *group) bool {
	return c.addsNodes(g) && (g.Capacity.Coming > 0 || c.pools[g.Pool].Growth.Requested > 0)
}

// uses returns the images of a group. It looks their names up again after an account came or went, or a registry told something new
// about an image. It looks up their nodes after an image came to its first node or left its last.
func (c *cluster) uses(g *group) []use {
	if version := c.accountChanges + c.images.changes; g.uses == nil || g.usesVersion != version {
		g.uses = c.resolveUses(g.Images)
		g.usesVersion = version
	} else if g.nodesVersion != c.nodes.imageChanges {
		for i := range g.uses {
			g.uses[i].nodes = c.nodes.imageNodes[g.uses[i].image]
		}
	}
	g.nodesVersion = c.nodes.imageChanges
	return g.uses
}

func (c *cluster) resolveUses(images []ImageUse) []use {
	out := make([]use, len(images))
	names := make([]core.Image, len(images))
	for i := range images {
		used := &images[i]
		names[i] = used.Image
		u := use{
			image:     used.Image,
			upTo:      slices.Clip(names[:i+1]),
			manifests: c.images.manifests(used.Image),
			always:    used.Always,
			repeats:   used.Repeats,
			paced:     len(used.Accounts) > 0,
			nodes:     c.nodes.imageNodes[used.Image],
		}
		for _, id := range used.Accounts {
			if a := c.accounts[id]; a != nil {
				u.accounts = append(u.accounts, a)
				u.pulling = append(u.pulling, ensure(c.pullingNodes, imageAccount{used.Image, a}))
			}
		}
		out[i] = u
	}
	return out
}

// nodesHavingImages appends to an empty set the nodes of the group's pool that have all the images. If pulling is set,
// nodes that still pull them count too.
func (c *cluster) nodesHavingImages(nodes bitset.Set, g *group, uses []use, pulling bool) bitset.Set {
	nodes = append(nodes, c.poolNodes(g.Pool)...)
	for i := range uses {
		u := &uses[i]
		if !u.paced {
			continue
		}
		has := c.nodes.having(u)
		pulls := u.pulling
		if !pulling || (u.always && len(c.nodes.asksByGet) > 0) {
			pulls = nil
		}
		if len(has) == 0 && !slices.ContainsFunc(pulls, func(set *pullingNodes) bool { return len(set.all) > 0 }) {
			return nodes[:0]
		}
		for w := range nodes {
			word := has.Word(w)
			for _, set := range pulls {
				word |= set.all.Word(w)
			}
			nodes[w] &= word
		}
	}
	return nodes
}

// withoutColdNodes returns a new set without the nodes that lack an image of a group, do not pull it, and have an account that would
// pay for it. A pod of the group certainly begins a pull there, so [prices.newPulls] need only be asked about the others.
func (c *cluster) withoutColdNodes(nodes bitset.Set, g *group) bitset.Set {
	nodes = slices.Clone(nodes)
	uses := c.uses(g)
	for i := range uses {
		u := &uses[i]
		var cold bitset.Set
		for _, a := range u.accounts {
			cold.AddAll(c.nodes.behind(a.Egress))
		}
		cold.RemoveAll(c.nodes.having(u))
		for _, pulling := range u.pulling {
			cold.RemoveAll(pulling.all)
		}
		nodes.RemoveAll(cold)
	}
	return nodes
}

// nodesFailingToPull returns the nodes where pods wait in back-off for an image of a group.
func (c *cluster) nodesFailingToPull(g *group) (nodes bitset.Set) {
	for _, u := range c.uses(g) {
		for _, pulling := range u.pulling {
			nodes.AddAll(pulling.failed)
		}
	}
	return nodes
}
