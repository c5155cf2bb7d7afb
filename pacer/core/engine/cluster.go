package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// cluster is what there is: accounts, nodes, pools, and groups with their pods. It is the lowest layer.
type cluster struct {
	cfg       Config
	now       time.Time // the latest time seen; it never runs backwards
	pricedAt  time.Time // the time that prices are for: now, or a later one that somebody asks about
	replacing bool      // a whole world is being taken in

	nodes          nodeTable
	accounts       map[core.AccountID]*account
	accountList    []*account // sorted by id; nil: has to be sorted again
	accountChanges int        // how often an account came or went
	pools          map[core.PoolID]*pool
	groups         map[core.GroupID]*group
	groupRefs      refs[core.GroupID, group]
	groupList      []*group // sorted by id; nil: has to be sorted again
	pods           podTable
	pullingNodes   map[imageAccount]*bitset // the nodes that pull an image on an account
	manifestCounts map[core.Image]int
	exemptions     map[core.Image]exemption
	spareIndexes   map[podKind]*spareIndex // see nodesWithRoom
	growing        bool                    // an autoscaler adds nodes to a pool
}

// podTable finds pods by name.
type podTable struct {
	named    map[core.PodID]*pod
	numbered []*pod
	number   func(core.PodID) int // see Engine.NumberPods; nil: no pod has a number
}

// NumberPods lets the engine find pods in a list, for callers that number them from 0. With a million pods, a map takes a
// quarter of the time. number is negative for a pod without one. Call it before the first pod is observed.
func (e *Engine) NumberPods(number func(core.PodID) int) { e.pods.number = number }

func (t *podTable) numberOf(id core.PodID) int {
	if t.number == nil {
		return -1
	}
	return t.number(id)
}

func (t *podTable) find(id core.PodID) *pod {
	switch n := t.numberOf(id); {
	case n < 0:
		return t.named[id]
	case n < len(t.numbered):
		return t.numbered[n]
	}
	return nil
}

// set says which pod has the name; nil: none has.
func (t *podTable) set(id core.PodID, p *pod) {
	switch n := t.numberOf(id); {
	case n >= 0:
		t.numbered = append(t.numbered, make([]*pod, max(0, n+1-len(t.numbered)))...)
		t.numbered[n] = p
	case p == nil:
		delete(t.named, id)
	default:
		t.named[id] = p
	}
}

// account is an Account with its ledger, and what failed and waits there.
type account struct {
	Account
	ledger      *quota.Ledger
	breaker     feedback.Breaker // pauses the account while its pulls fail
	trial       trial            // the pod that the breaker tries
	failureRate feedback.Rate
	// excused are the pods that were pulling when a person resumed the account. The next failure of each of
	// them does not count until excusedUntil: it began before.
	excused      map[core.PodID]bool
	excusedUntil time.Time
	// lastDrip is when a pod last went without units, nextDrip when the next may.
	lastDrip, nextDrip time.Time
	tally              tally    // what the current turn found
	lastPulled         []Pulled // the oldest first
	// booked is what the ledger holds for pods without a node, estimated the newest estimate of that.
	booked, estimated unboundUnits
	fromPeers         int    // how many pods without a node will get an image from other nodes
	nameHash          uint64 // spreads the probes of accounts
}

// currentLedger returns the ledger with the newest estimate in it.
func (a *account) currentLedger() quota.Ledger {
	return a.ledger.With(a.estimated.released-a.booked.released, a.estimated.ungated-a.booked.ungated)
}

func (a *account) threshold() feedback.Threshold {
	return feedback.Threshold{FailurePercent: a.Breaker.WithDefaults().FailurePercent, ResumeBelow: feedback.DefaultResumeBelow}
}

// pool is a Pool with its nodes as a set, built when needed.
type pool struct {
	Pool
	nodeSet        bitset
	discouragedSet bitset // built with nodeSet
}

func (c *cluster) addAccount(a *account) {
	c.accounts[a.ID], c.accountList = a, nil
	c.accountChanges++
	a.nameHash = c.hashName(string(a.ID))
}

// listAccounts returns the accounts sorted by id. Callers must not change the slice.
func (c *cluster) listAccounts() []*account {
	if c.accountList == nil {
		c.accountList = slices.SortedFunc(maps.Values(c.accounts), func(a, b *account) int { return cmp.Compare(a.ID, b.ID) })
	}
	return c.accountList
}

func (c *cluster) sortedGroups() []*group {
	if c.groupList == nil {
		c.groupList = slices.SortedFunc(maps.Values(c.groups), func(a, b *group) int { return cmp.Compare(a.ID, b.ID) })
	}
	return c.groupList
}

// setPool replaces a pool, or removes it if p is nil.
func (c *cluster) setPool(id core.PoolID, p *Pool) {
	clear(c.spareIndexes)
	if delete(c.pools, id); p != nil {
		c.pools[id] = &pool{Pool: *p}
	}
}

func (c *cluster) poolNodes(id core.PoolID) bitset {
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
	}
	return p.nodeSet
}

// rebuildPools forgets where nodes are in pools and groups. Both are found again when needed.
func (c *cluster) rebuildPools() {
	clear(c.spareIndexes)
	for _, p := range c.pools {
		p.nodeSet = nil
	}
	for _, g := range c.groups {
		g.podCounts, g.revision.running = podCounts{}, nil
	}
}

// everyPull calls do for every pull. do may forget the pull.
func (c *cluster) everyPull(do func(*pull)) {
	for n := range c.nodes.each(c.nodes.alive) {
		for _, running := range slices.Clone(n.pulls) {
			do(running)
		}
	}
}

// unbound counts the pods of a group that may go to any node, without the parked ones: those that we released, and
// those that we never held.
func (c *cluster) unbound(g *group, now time.Time) (released, ungated int) {
	released, ungated = g.released, g.ungated
	for _, p := range g.unschedulable {
		switch {
		case !c.parked(p, now):
		case p.letGo():
			released--
		default:
			ungated--
		}
	}
	return released, ungated
}

// parked reports whether a pod has found no node for so long that its cost no longer blocks others.
func (c *cluster) parked(p *pod, now time.Time) bool {
	return p.unschedulableSince != 0 && stampOf(now)-p.unschedulableSince >= stamp(c.cfg.ParkAfter)
}

// use is an ImageUse with its names looked up. Every pod asks for it, and a lookup each time would take longer
// than all the rest.
type use struct {
	image    core.Image
	alone    []core.Image // a list of that image, which pods share
	always   bool         // every start asks the registry
	paced    bool         // it names accounts, known or not
	accounts []*account   // the known ones, in order of preference
	pulling  []*bitset    // for each of these accounts, the nodes that pull the image
	nodes    *bitset      // the nodes that have the image; nil: none
}

// uses looks the names up anew after an account came or went, or an image came to its first node or left its last.
func (c *cluster) uses(g *group) []use {
	if version := c.accountChanges + c.nodes.imageChanges; g.uses == nil || g.usesVersion != version {
		g.uses, g.usesVersion = c.resolveUses(g.Images), version
	}
	return g.uses
}

func (c *cluster) resolveUses(images []ImageUse) []use {
	out := make([]use, len(images))
	for i := range images {
		used := &images[i]
		u := use{image: used.Image, alone: []core.Image{used.Image}, always: used.Always, paced: len(used.Accounts) > 0, nodes: c.nodes.imageNodes[used.Image]}
		for _, id := range used.Accounts {
			if a := c.accounts[id]; a != nil {
				u.accounts, u.pulling = append(u.accounts, a), append(u.pulling, ensure(c.pullingNodes, imageAccount{used.Image, a}))
			}
		}
		out[i] = u
	}
	return out
}

// accountOn returns the account that a pull to the node is charged to, or nil.
func (u *use) accountOn(n *node) *account {
	for _, a := range u.accounts {
		if a.Egress == "" || a.Egress == n.Egress {
			return a
		}
	}
	return nil
}

// presentOn reports whether the node can start the image without asking the registry.
func (u *use) presentOn(n *node) bool {
	if u.nodes == nil || !u.nodes.has(n.index) {
		return false
	}
	return !u.always || !n.AlwaysCosts
}

// jitter returns a number in [0, 1), always the same for the same arguments.
func (c *cluster) jitter(name string, numbers ...int) float64 {
	h := c.hashName(name)
	for _, n := range numbers {
		h = hashWord(h, uint64(n))
	}
	return float64((h^h>>29)>>11) / (1 << 53)
}

func (c *cluster) hashName(name string) uint64 {
	h := hashWord(hashStart, c.cfg.Seed)
	for _, b := range []byte(name) {
		h = hashWord(h, uint64(b))
	}
	return h
}

// hashStart and hashWord are the 64-bit FNV-1a hash over words.
const hashStart uint64 = 14695981039346656037

func hashWord(h, word uint64) uint64 {
	for range 8 {
		h = (h ^ word&0xff) * 1099511628211
		word >>= 8
	}
	return h
}

// ref is how pods refer to their group or node. It leads there without a lookup, and works before the group or
// node is seen and after it is gone.
type ref[K ~string, T any] struct {
	id     K
	target *T // nil: not seen yet, or gone
	users  int
}

// get returns the object that has this name now, or nil.
func (n *ref[K, T]) get() *T {
	if n == nil {
		return nil
	}
	return n.target
}

// refs holds a ref for each name that is in use or has an object.
type refs[K ~string, T any] map[K]*ref[K, T]

// set says which object has the name; nil: none has.
func (n refs[K, T]) set(id K, target *T) {
	x := n.entry(id)
	x.target = target
	n.forgetUnused(x)
}

func (n refs[K, T]) entry(id K) *ref[K, T] {
	known := ensure(n, id)
	known.id = id
	return known
}

// change returns the ref of id for a pod that had the old one until now.
func (n refs[K, T]) change(old *ref[K, T], id K) *ref[K, T] {
	if old != nil && old.id == id {
		return old
	}
	next := n.entry(id)
	next.users++
	n.unuse(old)
	return next
}

func (n refs[K, T]) unuse(old *ref[K, T]) {
	if old != nil {
		old.users--
		n.forgetUnused(old)
	}
}

func (n refs[K, T]) forgetUnused(x *ref[K, T]) {
	if x.users == 0 && x.target == nil {
		delete(n, x.id)
	}
}
