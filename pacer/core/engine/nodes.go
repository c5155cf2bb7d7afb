package engine

import (
	"maps"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// statusLag is how late a node's own list of images may be. The kubelet renews it every 30 s and reports every 10 s.
const statusLag = 40 * time.Second

const listedWithin = statusLag + 20*time.Second // a busy kubelet reports later

// node is a Node, and what we believe of its image cache.
type node struct {
	// Each turn reads these of all nodes, so they share cache lines.
	index      int
	zoneNumber int
	inbound    Spare // what pods take of the room that are on their way
	promised   Spare // what pods take of it that this turn released
	spare      Spare // the room that the node has for pods

	Node
	listed   []core.Image             // what the node says it has, sorted
	believed map[core.Image]time.Time // what was seen to start or arrive there since it booted, and when last
	// unexplained are images that came into the list without a pull that we saw. A pod may have pulled them that we
	// have not seen there yet.
	unexplained map[core.Image]stamp

	pulls     []*pull
	firstPull [1]*pull // room for pulls: most nodes have one at a time

	breaker *feedback.Breaker // set while the node is to blame for failures
	avoided bool              // the breaker is open at the time of the turn
}

func (n *node) lists(image core.Image) bool {
	_, found := slices.BinarySearch(n.listed, image)
	return found
}

// usable reports whether pods may be sent to the node.
func (n *node) usable() bool { return !n.Coming && !n.avoided }

// abandoned returns how a pull ends that no pod waits for any more. It may have been charged, unless the node never
// existed.
func (n *node) abandoned() quota.Outcome {
	if n.Coming {
		return quota.Present
	}
	return quota.Gone
}

// pullingSince returns when the node began to pull an image of the group, or notYet.
func (n *node) pullingSince(g *group) stamp {
	since := notYet
	for _, p := range n.pulls {
		if g.use(p.image) != nil {
			since = min(since, p.startedAt)
		}
	}
	return since
}

// wasRefused reports whether pods of the group wait on the node because a registry refused them.
func (n *node) wasRefused(g *group) bool {
	return slices.ContainsFunc(n.pulls, func(running *pull) bool {
		return g.use(running.image) != nil && slices.ContainsFunc(running.pods, func(p *pod) bool { return p.failureOf(running.image) != nil })
	})
}

// explained notes that we know how an image came to the node.
func (n *node) explained(image core.Image) { delete(n.unexplained, image) }

// unexplainedSince reports whether the image came after a time without a pull that we saw.
func (n *node) unexplainedSince(image core.Image, since stamp) bool {
	cameAt, came := n.unexplained[image]
	return came && cameAt > since
}

// nodeTable is all nodes, and where each image is. Sets of nodes hold node indices.
type nodeTable struct {
	refs        refs[core.NodeID, node]
	byIndex     []*node // nil: the index is free
	freeIndexes []int
	alive       bitset

	imageNodes   map[core.Image]*bitset // the nodes that have an image
	imageChanges int                    // how often an image came to its first node or left its last
	firstSeen    map[core.Image]stamp   // when an image came to its first node, or was first seen there
	seenAt       stamp                  // the time to put into firstSeen

	unexplained map[core.Image]map[*node]bool // see node.unexplained
	sweptAt     time.Time                     // when forgetUnexplained ran last

	newestMade   time.Time // when the newest node was made
	lastGone     time.Time // when the last node left
	leavesBefore time.Time // nodes made before that are being replaced; zero: none are

	asksByGet   bitset // nodes whose runtime asks with GET for images that it has
	egressSets  map[string]*bitset
	zoneNumbers map[string]int
	earlySpare  map[core.NodeID]Spare // for nodes that were not seen yet
	cold        coldList
}

func (f *nodeTable) find(id core.NodeID) *node { return f.refs[id].get() }

// setOf returns the known nodes among ids.
func (f *nodeTable) setOf(ids []core.NodeID) bitset {
	set := make(bitset, len(f.alive))
	for _, id := range ids {
		if n := f.find(id); n != nil {
			set.add(n.index)
		}
	}
	return set
}

const (
	// newFor is how long a node counts as new, and replacingFor how long after the last node left others may follow.
	newFor       = 24 * time.Hour
	replacingFor = time.Hour
)

// findLeaving finds out whether old nodes are being replaced by new ones, one after the other.
func (f *nodeTable) findLeaving(now time.Time) {
	if f.leavesBefore = (time.Time{}); now.Sub(f.lastGone) < replacingFor && now.Sub(f.newestMade) < newFor {
		f.leavesBefore = now.Add(-newFor)
	}
}

// leaves reports whether a node will probably be replaced soon. A pod there would have to move again.
func (f *nodeTable) leaves(n *node) bool {
	return !f.leavesBefore.IsZero() && n.Created.Before(f.leavesBefore)
}

// hasSuccessor reports whether nodes are being replaced, and one of a set stays. Else its old nodes are as good as any.
func (f *nodeTable) hasSuccessor(set bitset) bool {
	if f.leavesBefore.IsZero() {
		return false
	}
	for n := range f.each(set) {
		if !f.leaves(n) {
			return true
		}
	}
	return false
}

// observe takes in what a node says. wholeWorld says that all nodes are told at once.
func (f *nodeTable) observe(now time.Time, n Node, wholeWorld bool) {
	if f.seenAt = stampOf(now); wholeWorld {
		f.seenAt = noTime // it has its images since an unknown time
	}
	known := f.find(n.ID)
	if known == nil {
		known = f.add(n)
	}
	if known.BootID != n.BootID || n.DiskPressure {
		f.forgetBeliefs(known, now, 0)
	} else if !n.Truncated && len(n.Images) < len(known.listed) {
		f.forgetBeliefs(known, now, statusLag)
	}
	if known.Egress != "" {
		f.egressSet(known.Egress).remove(known.index)
	}
	if n.Egress != "" {
		f.egressSet(n.Egress).add(known.index)
	}
	if _, numbered := f.zoneNumbers[n.Zone]; !numbered {
		f.zoneNumbers[n.Zone] = len(f.zoneNumbers)
	}
	known.zoneNumber, f.newestMade = f.zoneNumbers[n.Zone], quota.Later(f.newestMade, n.Created)
	known.Node = n
	known.Images = nil // listed has them
	if !slices.Equal(known.listed, n.Images) {
		before := known.listed
		f.setListed(known, n.Images)
		if !wholeWorld {
			f.noteUnexplained(now, known, before)
		}
	}
	f.asksByGet.remove(known.index)
	if n.AlwaysCosts {
		f.asksByGet.add(known.index)
	}
}

func (f *nodeTable) add(n Node) *node {
	index := len(f.byIndex)
	if last := len(f.freeIndexes) - 1; last >= 0 {
		index = f.freeIndexes[last]
		f.freeIndexes = f.freeIndexes[:last]
	} else {
		f.byIndex = append(f.byIndex, nil)
	}
	known := &node{Node: Node{ID: n.ID, BootID: n.BootID}, index: index, spare: f.earlySpare[n.ID],
		believed: map[core.Image]time.Time{}, unexplained: map[core.Image]stamp{}}
	delete(f.earlySpare, n.ID)
	known.pulls = known.firstPull[:0]
	f.byIndex[index] = known
	f.refs.set(n.ID, known)
	f.alive.add(index)
	f.egressSet("").add(index)
	return known
}

func (f *nodeTable) drop(n *node) {
	f.forgetBeliefs(n, time.Time{}, 0)
	f.setListed(n, nil)
	f.alive.remove(n.index)
	f.asksByGet.remove(n.index)
	for _, set := range f.egressSets {
		set.remove(n.index)
	}
	f.refs.set(n.ID, nil)
	f.byIndex[n.index] = nil
	f.freeIndexes = append(f.freeIndexes, n.index)
}

// forgetBeliefs drops what was believed of a node and is older than age.
func (f *nodeTable) forgetBeliefs(n *node, now time.Time, age time.Duration) {
	for image, seenAt := range n.believed {
		if age <= 0 || now.Sub(seenAt) >= age {
			delete(n.believed, image)
			f.updateImage(n, image)
		}
	}
}

func (f *nodeTable) setListed(n *node, images []core.Image) {
	previous := n.listed
	n.listed = slices.Clone(images)
	slices.Sort(n.listed)
	n.listed = slices.Compact(n.listed)
	for _, image := range slices.Concat(previous, n.listed) {
		f.updateImage(n, image)
	}
}

// noteUnexplained notes the images that are new in the node's list and did not come by a pull that we saw.
func (f *nodeTable) noteUnexplained(now time.Time, n *node, before []core.Image) {
	f.forgetUnexplained(now)
	maps.DeleteFunc(n.unexplained, func(image core.Image, _ stamp) bool { return !n.lists(image) })
	for _, image := range n.listed {
		_, known := slices.BinarySearch(before, image)
		pulled := slices.ContainsFunc(n.pulls, func(p *pull) bool { return p.image == image })
		if _, believed := n.believed[image]; !known && !pulled && !believed {
			n.unexplained[image] = stampOf(now)
			if f.unexplained[image] == nil {
				f.unexplained[image] = map[*node]bool{}
			}
			f.unexplained[image][n] = true
		}
	}
}

// podUnseenFor is how long after a node got an image we may not have seen the pod that pulled it: pods and nodes are
// watched apart. A node's list is late itself, and no watch should be later than that.
const podUnseenFor = statusLag

// forgetUnexplained drops images that came so long ago that their pods were seen.
func (f *nodeTable) forgetUnexplained(now time.Time) {
	if now.Sub(f.sweptAt) < podUnseenFor {
		return
	}
	f.sweptAt = now
	for image, nodes := range f.unexplained {
		maps.DeleteFunc(nodes, func(n *node, _ bool) bool { return !n.unexplainedSince(image, stampOf(now.Add(-podUnseenFor))) })
		if len(nodes) == 0 {
			delete(f.unexplained, image)
		}
	}
}

func (f *nodeTable) believe(now time.Time, n *node, image core.Image) {
	f.seenAt = stampOf(now)
	n.explained(image)
	_, known := n.believed[image]
	n.believed[image] = now
	if !known {
		f.updateImage(n, image)
	}
}

// updateImage brings the nodes of an image up to date with one node.
func (f *nodeTable) updateImage(n *node, image core.Image) {
	set := f.imageNodes[image]
	if _, believed := n.believed[image]; believed || n.lists(image) {
		if set == nil {
			set = &bitset{}
			f.imageNodes[image], f.firstSeen[image] = set, f.seenAt
			f.imageChanges++
		}
		set.add(n.index)
		return
	}
	if set != nil {
		set.remove(n.index)
		if !slices.ContainsFunc(*set, func(w uint64) bool { return w != 0 }) {
			delete(f.imageNodes, image)
			delete(f.firstSeen, image)
			f.imageChanges++
		}
	}
}

// egressSet returns the nodes of an egress group, or all nodes for "".
func (f *nodeTable) egressSet(egress string) *bitset { return ensure(f.egressSets, egress) }

// nodesHaving returns the nodes that need not ask a registry for the image.
func (f *nodeTable) nodesHaving(use *use) bitset {
	if use.nodes == nil {
		return nil
	}
	if !use.always || len(f.asksByGet) == 0 {
		return *use.nodes
	}
	asked := make(bitset, len(*use.nodes))
	for w := range asked {
		asked[w] = (*use.nodes)[w] &^ f.asksByGet.word(w)
	}
	return asked
}

// bitset is a set of node indices.
type bitset []uint64

func (b *bitset) add(i int) {
	for len(*b) <= i/64 {
		*b = append(*b, 0)
	}
	(*b)[i/64] |= 1 << (i % 64)
}

func (b *bitset) addAll(other bitset) {
	*b = append(*b, make([]uint64, max(0, len(other)-len(*b)))...)
	for w, x := range other {
		(*b)[w] |= x
	}
}

// and returns what is in both sets.
func (b bitset) and(other bitset) bitset {
	out := slices.Clone(b)
	for w := range out {
		out[w] &= other.word(w)
	}
	return out
}

// without returns what is in b and not in the other set.
func (b bitset) without(other bitset) bitset {
	out := slices.Clone(b)
	for w := range out {
		out[w] &^= other.word(w)
	}
	return out
}

func (b bitset) remove(i int) {
	if i/64 < len(b) {
		b[i/64] &^= 1 << (i % 64)
	}
}

func (b bitset) has(i int) bool {
	return i/64 < len(b) && b[i/64]&(1<<(i%64)) != 0
}

// word returns the w-th word, or zero beyond the end.
func (b bitset) word(w int) uint64 {
	if w < len(b) {
		return b[w]
	}
	return 0
}

// count returns how many are in b and in within, and in none of except.
func (b bitset) count(within bitset, except ...bitset) int {
	return b.countUpTo(math.MaxInt, within, except...)
}

// countUpTo is count that may stop once it has found enough.
func (b bitset) countUpTo(enough int, within bitset, except ...bitset) int {
	n := 0
	for w, x := range b {
		if n >= enough {
			break
		}
		x &= within.word(w)
		for _, s := range except {
			x &^= s.word(w)
		}
		n += bits.OnesCount64(x)
	}
	return n
}

// ensure returns the entry of a key, and makes it if there is none.
func ensure[K comparable, V any](m map[K]*V, key K) *V {
	known := m[key]
	if known == nil {
		known = new(V)
		m[key] = known
	}
	return known
}
