package engine

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/ref"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

// statusLag is how late a node's own list of images may be. The kubelet renews it every 30 s and reports every 10 s.
const statusLag = 40 * time.Second

const listedWithin = statusLag + 20*time.Second // a busy kubelet reports later

// podUnseenFor is how long after a node got an image we may not have seen the pod that pulled it: pods and nodes are
// watched apart. A node's list is late itself, and no watch should be later than that.
const podUnseenFor = statusLag

// nodeTable is all nodes, and where each image is. Sets of nodes hold node indices.
type nodeTable struct {
	refs        ref.Table[core.NodeID, node]
	byIndex     []*node // nil: the index is free
	freeIndexes []int
	alive       bitset.Set

	imageNodes   map[core.Image]*bitset.Set // the nodes that have an image
	imageChanges int                        // how often an image came to its first node or left its last
	firstSeen    map[core.Image]stamp.Time  // when an image came to its first node, or was first seen there
	seenAt       stamp.Time                 // the time to put into firstSeen

	unexplained map[core.Image]map[*node]bool // see node.unexplained
	sweptAt     time.Time                     // when forgetUnexplained ran last

	newestMade time.Time // when the newest node was made
	lastGone   time.Time // when the last node left

	asksByGet   bitset.Set // nodes whose runtime asks with GET for images that it has
	egressSets  map[string]*bitset.Set
	zoneNumbers map[string]int
	earlySpare  map[core.NodeID]Spare // for nodes that were not seen yet
}

func newNodeTable() nodeTable {
	return nodeTable{
		refs:        ref.Table[core.NodeID, node]{},
		imageNodes:  map[core.Image]*bitset.Set{},
		firstSeen:   map[core.Image]stamp.Time{},
		unexplained: map[core.Image]map[*node]bool{},
		egressSets:  map[string]*bitset.Set{},
		zoneNumbers: map[string]int{},
		earlySpare:  map[core.NodeID]Spare{},
	}
}

func (t *nodeTable) find(id core.NodeID) *node { return t.refs.Find(id) }

// exists reports whether a node is still in the table. Another one may have its name or its index by now.
func (t *nodeTable) exists(n *node) bool { return n.index < len(t.byIndex) && t.byIndex[n.index] == n }

// setOf returns the known nodes among ids.
func (t *nodeTable) setOf(ids []core.NodeID) bitset.Set {
	set := make(bitset.Set, len(t.alive))
	for _, id := range ids {
		if n := t.find(id); n != nil {
			set.Add(n.index)
		}
	}
	return set
}

// each yields the nodes of a set, sorted by index.
func (t *nodeTable) each(set bitset.Set) iter.Seq[*node] { return t.eachOf(set, set, nil) }

// eachOf yields the nodes that are in set and in within, and not in except, sorted by index.
func (t *nodeTable) eachOf(set, within, except bitset.Set) iter.Seq[*node] {
	return func(yield func(*node) bool) {
		for i := range set.Each(within, except) {
			if i < len(t.byIndex) && t.byIndex[i] != nil && !yield(t.byIndex[i]) {
				return
			}
		}
	}
}

// behind returns the nodes of an egress group, or all nodes for "". Callers must not change the set.
func (t *nodeTable) behind(egress string) bitset.Set {
	if egress == "" {
		return t.alive
	}
	if set := t.egressSets[egress]; set != nil {
		return *set
	}
	return nil
}

// having returns the nodes that need not ask a registry for the image. Callers must not change the set.
func (t *nodeTable) having(u *use) bitset.Set {
	switch {
	case u.nodes == nil:
		return nil
	case !u.always || len(t.asksByGet) == 0:
		return *u.nodes
	}
	return u.nodes.Without(t.asksByGet)
}

// has reports whether a node lists an image, or is assumed to have it.
func (t *nodeTable) has(n *node, image core.Image) bool {
	nodes := t.imageNodes[image]
	return nodes != nil && nodes.Has(n.index)
}

// observe takes in what a node says. wholeWorld says that all nodes are told at once.
func (t *nodeTable) observe(now time.Time, n Node, wholeWorld bool) {
	t.seenAt = stamp.Of(now)
	if wholeWorld {
		t.seenAt = stamp.None // it has its images since an unknown time
	}
	known := t.find(n.ID)
	if known == nil {
		known = t.add(n)
	}
	if known.BootID != n.BootID || n.DiskPressure {
		t.forgetAssumedImages(known, now, 0)
	} else if !n.Truncated && len(n.Images) < len(known.listed) {
		t.forgetAssumedImages(known, now, statusLag)
	}
	t.setEgress(known, n.Egress)
	if _, numbered := t.zoneNumbers[n.Zone]; !numbered {
		t.zoneNumbers[n.Zone] = len(t.zoneNumbers)
	}
	known.zoneNumber = t.zoneNumbers[n.Zone]
	t.newestMade = quota.Later(t.newestMade, n.Created)
	known.Node = n
	known.Images = nil // listed has them
	if !slices.Equal(known.listed, n.Images) {
		before := known.listed
		t.setListed(known, n.Images)
		if !wholeWorld {
			t.noteUnexplained(now, known, before)
		}
	}
	t.asksByGet.Remove(known.index)
	if n.AlwaysCosts {
		t.asksByGet.Add(known.index)
	}
}

func (t *nodeTable) setEgress(n *node, egress string) {
	if n.Egress != "" {
		t.egressSets[n.Egress].Remove(n.index)
	}
	if egress != "" {
		ensure(t.egressSets, egress).Add(n.index)
	}
}

func (t *nodeTable) add(n Node) *node {
	index := len(t.byIndex)
	if last := len(t.freeIndexes) - 1; last >= 0 {
		index = t.freeIndexes[last]
		t.freeIndexes = t.freeIndexes[:last]
	} else {
		t.byIndex = append(t.byIndex, nil)
	}
	known := &node{
		Node:        Node{ID: n.ID, BootID: n.BootID},
		index:       index,
		spare:       t.earlySpare[n.ID],
		assumed:     map[core.Image]time.Time{},
		unexplained: map[core.Image]stamp.Time{},
	}
	delete(t.earlySpare, n.ID)
	known.pulls = known.firstPull[:0]
	t.byIndex[index] = known
	t.refs.Set(n.ID, known)
	t.alive.Add(index)
	return known
}

func (t *nodeTable) drop(n *node) {
	t.forgetAssumedImages(n, time.Time{}, 0)
	t.setListed(n, nil)
	t.setEgress(n, "")
	t.alive.Remove(n.index)
	t.asksByGet.Remove(n.index)
	t.refs.Set(n.ID, nil)
	t.byIndex[n.index] = nil
	t.freeIndexes = append(t.freeIndexes, n.index)
}

// forgetAssumedImages drops what was assumed of a node and is older than age.
func (t *nodeTable) forgetAssumedImages(n *node, now time.Time, age time.Duration) {
	for image, seenAt := range n.assumed {
		if age <= 0 || now.Sub(seenAt) >= age {
			delete(n.assumed, image)
			t.updateImage(n, image)
		}
	}
}

func (t *nodeTable) setListed(n *node, images []core.Image) {
	previous := n.listed
	n.listed = slices.Clone(images)
	slices.Sort(n.listed)
	n.listed = slices.Compact(n.listed)
	updateUnlessIn := func(images, other []core.Image) {
		for _, image := range images {
			if _, same := slices.BinarySearch(other, image); !same {
				t.updateImage(n, image)
			}
		}
	}
	updateUnlessIn(previous, n.listed)
	updateUnlessIn(n.listed, previous)
}

// noteUnexplained notes the images that are new in the node's list and did not come by a pull that we saw.
func (t *nodeTable) noteUnexplained(now time.Time, n *node, before []core.Image) {
	t.forgetUnexplained(now)
	maps.DeleteFunc(n.unexplained, func(image core.Image, _ stamp.Time) bool { return !n.lists(image) })
	for _, image := range n.listed {
		if _, known := slices.BinarySearch(before, image); known {
			continue
		}
		pulled := slices.ContainsFunc(n.pulls, func(p *pull) bool { return p.key.image == image })
		if _, assumed := n.assumed[image]; assumed || pulled {
			continue
		}
		n.unexplained[image] = stamp.Of(now)
		if t.unexplained[image] == nil {
			t.unexplained[image] = map[*node]bool{}
		}
		t.unexplained[image][n] = true
	}
}

// forgetUnexplained drops images that came so long ago that their pods were seen.
func (t *nodeTable) forgetUnexplained(now time.Time) {
	if now.Sub(t.sweptAt) < podUnseenFor {
		return
	}
	t.sweptAt = now
	since := stamp.Of(now.Add(-podUnseenFor))
	for image, nodes := range t.unexplained {
		maps.DeleteFunc(nodes, func(n *node, _ bool) bool { return !n.unexplainedSince(image, since) })
		if len(nodes) == 0 {
			delete(t.unexplained, image)
		}
	}
}

// assumeImage notes that a node has an image, whether it lists it or not.
func (t *nodeTable) assumeImage(now time.Time, n *node, image core.Image) {
	t.seenAt = stamp.Of(now)
	n.explained(image)
	_, known := n.assumed[image]
	n.assumed[image] = now
	if !known {
		t.updateImage(n, image)
	}
}

// updateImage brings the nodes of an image up to date with one node.
func (t *nodeTable) updateImage(n *node, image core.Image) {
	set := t.imageNodes[image]
	if _, assumed := n.assumed[image]; assumed || n.lists(image) {
		if set == nil {
			set = &bitset.Set{}
			t.imageNodes[image] = set
			t.firstSeen[image] = t.seenAt
			t.imageChanges++
		}
		set.Add(n.index)
		return
	}
	if set == nil {
		return
	}
	set.Remove(n.index)
	if set.IsEmpty() {
		delete(t.imageNodes, image)
		delete(t.firstSeen, image)
		t.imageChanges++
	}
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
