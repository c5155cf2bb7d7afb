package policy

import (
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// line is held pods, the oldest first.
type line []model.PodID

// first returns the oldest pod that is still held, or None. It drops the others.
func (l *line) first(w *model.World) model.PodID {
	for len(*l) > 0 && w.Pod((*l)[0]).Phase != model.PodGated {
		l.pop()
	}
	if len(*l) == 0 {
		return model.None
	}
	return (*l)[0]
}

func (l *line) pop() model.PodID {
	id := (*l)[0]
	*l = (*l)[1:]
	return id
}

// queue releases pods first in, first out. It is what the simple policies share.
type queue struct {
	cluster int // index
	world   *model.World
	line    line
	// admit takes what a pod needs to go, or returns when there may be enough.
	admit  func(model.PodID) (next kernel.Time, ok bool)
	wakeAt kernel.Time
}

// Begin starts a run.
func (q *queue) Begin(w *model.World) { q.world, q.wakeAt = w, kernel.Never }

// Gate holds every pod. The world takes note of that after the call, so that even the first one waits for a timer.
func (q *queue) Gate(id model.PodID) bool {
	q.line = append(q.line, id)
	q.wake(kernel.Time(q.world.Now()))
	return true
}

// Answer ignores readings: the simple policies ask for none.
func (q *queue) Answer(model.Reading) {}

func (q *queue) release() {
	for id := q.line.first(q.world); id != model.None; id = q.line.first(q.world) {
		next, ok := q.admit(id)
		if !ok {
			q.wake(next)
			return
		}
		q.line.pop()
		q.world.Release(id, nil)
	}
}

// wake sets a timer, unless an earlier one is set.
func (q *queue) wake(due kernel.Time) {
	if due < q.wakeAt {
		q.wakeAt = due
		q.world.SetTimer(due.Sub(0), int32(q.cluster))
	}
}

// needsNoPull reports whether the node of a pod that was bound has all its images.
func (q *queue) needsNoPull(bound model.Event) bool {
	pod := q.world.Pod(bound.Pod)
	missing := func(image model.ImageID) bool { return !q.world.Holds(bound.Node, image) }
	return !slices.ContainsFunc(q.world.Images(pod.Workload, pod.Revision), missing)
}

// rated releases pods at a fixed rate. Each one takes a unit, as its node is not known yet. If the node has the
// images, the unit comes back.
type rated struct {
	queue
	bucket *limiter.Limiter
	paid   map[model.PodID]bool // released, and on no node yet
}

func newRated(cluster int, s *scenario.StaticRate) (*rated, error) {
	bucket, err := limiter.New(limiter.Config{Type: limiter.TokenBucket, Limit: max(s.Burst, 1), Refill: s.Rate.Units, Every: s.Rate.Every})
	if err != nil {
		return nil, fmt.Errorf("making a static rate: %w", err)
	}
	r := &rated{queue: queue{cluster: cluster}, bucket: bucket, paid: map[model.PodID]bool{}}
	r.admit = func(id model.PodID) (kernel.Time, bool) {
		now := kernel.Time(r.world.Now())
		if !bucket.Allows(now, 1) {
			return bucket.Next(now, 1), false
		}
		bucket.Charge(now, 1)
		r.paid[id] = true
		return 0, true
	}
	return r, nil
}

// Observe gives units back, and releases pods when there are some.
func (r *rated) Observe(e model.Event) {
	switch {
	case e.Kind == model.PodBound && r.paid[e.Pod]:
		delete(r.paid, e.Pod)
		if r.needsNoPull(e) {
			r.bucket.Charge(kernel.Time(r.world.Now()), -1)
		}
	case e.Kind == model.TimerFired:
		r.wakeAt = kernel.Never
	default:
		return
	}
	r.release()
}

// parallel lets a fixed number of nodes pull at a time, as tools that pull ahead do, and looks at nothing else. A node
// counts from when a pod goes to it that needs a pull until none of its pods needs one.
type parallel struct {
	queue
	nodes   map[model.PodID]model.NodeID // of released pods that may need a pull; None: not bound yet
	unbound int                          // how many of them
	pulling map[model.NodeID]int         // pods, by node
}

func newParallel(cluster int, limit int) *parallel {
	p := &parallel{queue: queue{cluster: cluster}, nodes: map[model.PodID]model.NodeID{}, pulling: map[model.NodeID]int{}}
	p.admit = func(id model.PodID) (kernel.Time, bool) {
		if p.unbound+len(p.pulling) >= limit {
			return kernel.Never, false
		}
		p.nodes[id] = model.None
		p.unbound++
		return 0, true
	}
	return p
}

// Observe counts the nodes that pull, and releases pods when there are fewer.
func (p *parallel) Observe(e model.Event) {
	switch e.Kind {
	case model.PodBound, model.PodUnschedulable, model.PullsDone, model.PodTerminating, model.PodGone:
		p.forget(e.Pod)
		if e.Kind == model.PodBound && e.Pod != model.None && !p.needsNoPull(e) {
			p.nodes[e.Pod] = e.Node
			p.pulling[e.Node]++
		}
	case model.TimerFired:
		p.wakeAt = kernel.Never
	default:
		return
	}
	p.release()
}

// forget takes a pod out of the count. One that finds no node frees capacity for others too.
func (p *parallel) forget(id model.PodID) {
	node, counted := p.nodes[id]
	switch {
	case !counted:
		return
	case node == model.None:
		p.unbound--
	default:
		if p.pulling[node]--; p.pulling[node] == 0 {
			delete(p.pulling, node)
		}
	}
	delete(p.nodes, id)
}
