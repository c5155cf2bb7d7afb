package kernel

import (
	"cmp"
	"math"
	"slices"
)

// Link is bandwidth that flows share: one link, and the network card of each node. Flows share fairly (max-min).
// Example: the link moves 10 bytes a second and has three flows. The card of one node allows it 2, so each of the others
// gets 4.
//
// Flows whose cards allow them the same rate form a class. A class counts the bytes that each of its flows has moved. A
// flow ends when this count reaches a number that is known from the start, so no flow needs an update of its own. A
// change costs the number of classes and the logarithm of the number of nodes.
//
// The caller keeps one event in its queue, for the time Next, and asks for it again after every call that changes the
// link.
type Link struct {
	capacity  float64 // bytes a nanosecond; +Inf: unlimited
	classes   []*class
	spare     []*class
	nodes     []*linkNode
	active    int
	started   uint64
	updatedAt Time
	next      Time
	first     *class // with the flow that ends next
	moved     float64
}

// linkNode is a node's card and its flows. Its clock counts the bytes that each of its flows has moved. While it is in a
// class, it advances with the clock of the class.
type linkNode struct {
	maxRate   float64 // bytes a nanosecond
	flows     []flow  // the first to end comes first
	heapIndex int     // in its class
	class     *class
	clock     float64 // when it joined the class
	joinedAt  float64 // the clock of the class at that time
}

type flow struct {
	end float64 // on the clock of its node
	seq uint64  // flows that end at the same time end in the order of their start
	ref int
}

// NewLink returns a link with a capacity in bytes a second. 0 is unlimited.
func NewLink(capacity float64) *Link {
	return &Link{capacity: perNanosecond(capacity), next: Never}
}

func perNanosecond(bytesPerSecond float64) float64 {
	if bytesPerSecond <= 0 {
		return math.Inf(1)
	}
	return bytesPerSecond / 1e9
}

// AddNode adds a node whose card has a capacity in bytes a second, and returns its index. 0 is unlimited. Indices start
// at zero.
func (l *Link) AddNode(capacity float64) int {
	l.nodes = append(l.nodes, &linkNode{maxRate: perNanosecond(capacity)})
	return len(l.nodes) - 1
}

// SetCapacity changes the capacity from now on, in bytes a second. 0 is unlimited.
func (l *Link) SetCapacity(now Time, capacity float64) {
	l.advance(now)
	l.capacity = perNanosecond(capacity)
	l.share()
}

// Flows returns how many flows are under way.
func (l *Link) Flows() int { return l.active }

// Next returns when the next flow ends if nothing changes, or Never without flows.
func (l *Link) Next() Time { return l.next }

// Start begins a flow of bytes to a node and returns its number. Finish will return ref for it.
func (l *Link) Start(now Time, node int, bytes int64, ref int) (number int) {
	l.advance(now)
	n := l.nodes[node]
	l.leave(n)
	l.started++
	f := flow{end: n.clock + float64(max(bytes, 0)), seq: l.started, ref: ref}
	i := len(n.flows)
	for i > 0 && n.flows[i-1].end > f.end {
		i--
	}
	n.flows = slices.Insert(n.flows, i, f)
	l.active++
	l.join(n)
	l.share()
	return int(f.seq)
}

// Finish ends the next flow if its time has come, and returns its ref. It returns false if none ends yet.
func (l *Link) Finish(now Time) (ref int, ok bool) {
	if now < l.next || l.first == nil {
		return 0, false
	}
	l.advance(l.next)
	n := l.first.heap[0].node
	ref = n.flows[0].ref
	l.end(n, 0)
	return ref, true
}

func (l *Link) end(n *linkNode, i int) {
	l.leave(n)
	n.flows = slices.Delete(n.flows, i, i+1)
	l.active--
	if len(n.flows) > 0 {
		l.join(n)
	} else {
		n.clock = 0
	}
	l.share()
}

func (l *Link) advance(now Time) {
	if now <= l.updatedAt {
		return
	}
	span := float64(now - l.updatedAt)
	l.updatedAt = now
	for _, c := range l.classes {
		step := float64(c.rate * span)
		c.clock += step
		l.moved += float64(step * float64(c.flows))
	}
}

// share divides the link among the classes, the slowest cards first, and finds the next flow to end.
func (l *Link) share() {
	left, flows := l.capacity, l.active
	l.next, l.first = Never, nil
	for _, c := range l.classes {
		c.rate = min(c.maxRate, left/float64(flows))
		if !math.IsInf(left, 1) {
			left = max(0, left-float64(c.rate*float64(c.flows)))
		}
		flows -= c.flows
		if t := c.next(l.updatedAt); t < l.next || l.first == nil {
			l.next, l.first = t, c
		}
	}
}

// class has the flows with the same highest rate, as the cards of their nodes allow it.
type class struct {
	maxRate float64 // bytes a nanosecond that the cards allow each flow
	rate    float64 // bytes a nanosecond that each flow gets
	clock   float64 // bytes that each flow has moved since the class began
	flows   int
	heap    []ending // the first to end on top
}

// ending is the next end among a node's flows, on the clock of the class.
type ending struct {
	clock float64
	seq   uint64
	node  *linkNode
}

func (e ending) before(o ending) bool {
	return e.clock < o.clock || e.clock == o.clock && e.seq < o.seq
}

// next returns when the first flow ends. Rounding can be off by half a nanosecond.
func (c *class) next(now Time) Time {
	rest := c.heap[0].clock - c.clock
	if rest <= 0 || math.IsInf(c.rate, 1) {
		return now
	}
	span := math.Round(rest / c.rate)
	if !(span < float64(Never-now)) {
		return Never
	}
	return now + Time(span)
}

// now returns the clock of a node with flows.
func (n *linkNode) now() float64 { return n.clock + (n.class.clock - n.joinedAt) }

// join puts a node into the class for its card and its number of flows.
func (l *Link) join(n *linkNode) {
	c := l.classOf(n.maxRate / float64(len(n.flows)))
	n.class, n.joinedAt = c, c.clock
	c.flows += len(n.flows)
	first := &n.flows[0]
	c.heap = append(c.heap, ending{})
	c.placeInHeap(len(c.heap)-1, ending{clock: c.clock + (first.end - n.clock), seq: first.seq, node: n})
}

// leave takes a node out of its class and updates its clock.
func (l *Link) leave(n *linkNode) {
	c := n.class
	if c == nil {
		return
	}
	n.clock = n.now()
	n.class = nil
	c.flows -= len(n.flows)
	last := len(c.heap) - 1
	moved := c.heap[last]
	c.heap = c.heap[:last]
	if n.heapIndex < last {
		c.placeInHeap(n.heapIndex, moved)
	}
	if last == 0 {
		i := slices.Index(l.classes, c)
		l.classes = slices.Delete(l.classes, i, i+1)
		l.spare = append(l.spare, c)
	}
}

// classOf returns the class for a rate, and adds it if need be. Classes are sorted by rate.
func (l *Link) classOf(maxRate float64) *class {
	i, found := slices.BinarySearchFunc(l.classes, maxRate, func(c *class, maxRate float64) int { return cmp.Compare(c.maxRate, maxRate) })
	if found {
		return l.classes[i]
	}
	var c *class
	if last := len(l.spare) - 1; last >= 0 {
		c, l.spare = l.spare[last], l.spare[:last]
		*c = class{maxRate: maxRate, heap: c.heap}
	} else {
		c = &class{maxRate: maxRate}
	}
	l.classes = slices.Insert(l.classes, i, c)
	return c
}

// placeInHeap puts an ending into the heap, starting from a free place.
func (c *class) placeInHeap(i int, e ending) {
	for i > 0 && e.before(c.heap[(i-1)/2]) {
		c.put(i, c.heap[(i-1)/2])
		i = (i - 1) / 2
	}
	for child := 2*i + 1; child < len(c.heap); child = 2*i + 1 {
		if child+1 < len(c.heap) && c.heap[child+1].before(c.heap[child]) {
			child++
		}
		if !c.heap[child].before(e) {
			break
		}
		c.put(i, c.heap[child])
		i = child
	}
	c.put(i, e)
}

func (c *class) put(i int, e ending) { c.heap[i], e.node.heapIndex = e, i }
