package policy

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// refusals tells the engine of pulls that failed, and replaces pods that wait in back-off for longer than they need.
type refusals struct {
	*feed
	registries *registries
	nodes      *nodes
	pods       *pods
	errands    *errands
	waiting    map[pull]engine.Refused // pulls that were throttled or met an outage, until they succeed or fail otherwise
	throttled  map[pull]bool           // those of them that were throttled
	renewals   engine.Renewals
	moves      engine.Moves
	movedAt    time.Duration // when they were last looked through for moves
}

// pull is an image that a pod pulls on its node. Pods of DaemonSets have no number.
type pull struct {
	pod   model.PodID
	node  model.NodeID
	image model.ImageID
}

// classes is what the controller would read out of the kubelet's message. A registry that answers 5xx counts as a
// failure on the way.
var classes = [...]feedback.Class{
	model.Throttled: feedback.Throttled, model.QPSExceeded: feedback.KubeletQPS, model.TimedOut: feedback.Timeout,
	model.WasReset: feedback.Reset, model.Unavailable: feedback.Reset,
}

// failed takes in a pull that failed.
func (r *refusals) failed(e model.Event) {
	f := &engine.PullFailed{Image: r.registries.images[e.Image], At: r.now(), Failure: feedback.Failure{Class: classes[e.Cause], Fetched: e.Fetched}}
	if f.Class == feedback.Throttled {
		f.Kind = feedback.KindPull
	}
	egress, payers := r.registries.exit(r.world.Node(e.Node).Address), r.registries.payers[e.Image]
	if i := slices.IndexFunc(payers, func(a *account) bool { return a.Egress == "" || a.Egress == egress }); i >= 0 {
		f.Account = payers[i].ID
	}
	if e.Pod != model.None {
		f.Pod = r.pods.name(e.Pod)
	} else {
		f.Pod = r.errands.pulling(e.Node, e.Image)
	}
	failed := pull{e.Pod, e.Node, e.Image}
	r.forget(failed)
	if f.Class == feedback.Throttled {
		r.throttled[failed] = true
	}
	if f.Class == feedback.Throttled || f.Class.OfRoute() {
		r.waiting[failed] = engine.Refused{Pod: f.Pod, Node: r.nodes.names[e.Node], Image: f.Image, Account: f.Account, At: f.At}
	}
	r.pullNews = append(r.pullNews, engine.Event{Failed: f})
	r.signal()
}

func (r *refusals) succeeded(e model.Event) { r.forget(pull{e.Pod, e.Node, e.Image}) }

func (r *refusals) forget(p pull) {
	delete(r.waiting, p)
	delete(r.throttled, p)
}

func (r *refusals) nodeGone(id model.NodeID) {
	for p := range r.waiting {
		if p.node == id {
			r.forget(p)
		}
	}
}

// renew replaces pods that wait for the registry, so that the next ones ask at once or start where their image is.
func (r *refusals) renew(d engine.Decision) {
	isLearned := func(v engine.View) bool { return v.Learned != nil }
	if len(r.waiting) == 0 && !slices.ContainsFunc(d.Accounts, isLearned) {
		return
	}
	var moved []engine.Refused
	// A run with thousands of refused pods would not end if each turn sorted them.
	if now := r.world.Now(); len(r.waiting) <= 500 || now >= r.movedAt+10*time.Second {
		moved = r.engine.Move(r.now(), &r.moves, r.movable)
		r.movedAt = now
	}
	for _, p := range moved {
		if pod := model.PodID(numberIn(string(p.Pod), podPrefix)); r.isStalled(pod, p) {
			r.world.Evict(pod)
		} else {
			r.renewPod(p)
		}
	}
	for _, p := range r.renewals.Choose(d, r.inBackOff(true), r.engine.Price) {
		r.renewPod(p)
	}
}

func (r *refusals) imageOf(p engine.Refused) model.ImageID {
	return model.ImageID(slices.Index(r.registries.images, p.Image))
}

func (r *refusals) renewPod(p engine.Refused) { r.world.Renew(nodeNumber(p.Node), r.imageOf(p)) }

// isStalled reports whether a pod waits for a pull that runs, and not in back-off.
func (r *refusals) isStalled(id model.PodID, p engine.Refused) bool {
	_, failed := r.waiting[pull{id, nodeNumber(p.Node), r.imageOf(p)}]
	return !failed
}

// movable yields the pods in back-off, and then those whose pull has stalled.
func (r *refusals) movable(yield func(engine.Refused) bool) {
	for p := range r.inBackOff(false) {
		if !yield(p) {
			return
		}
	}
	for p := range r.engine.Stalled(r.now(), &r.moves) {
		id := model.PodID(numberIn(string(p.Pod), podPrefix))
		if id == model.None || !r.replaceable(id) {
			continue
		}
		p.Held, p.Repair = r.pods.replacement(id)
		if !yield(p) {
			return
		}
	}
}

// replaceable reports whether a pod may be evicted. A Job would count that as a failure.
func (r *refusals) replaceable(id model.PodID) bool {
	return r.spec.Workloads[r.world.Pod(id).Workload].Kind != scenario.Job
}

// inBackOff yields the pods that wait on their nodes since a pull failed, the oldest first.
func (r *refusals) inBackOff(throttledOnly bool) iter.Seq[engine.Refused] {
	byAge := func(a, b pull) int {
		return cmp.Or(cmp.Compare(a.pod, b.pod), cmp.Compare(a.node, b.node), cmp.Compare(a.image, b.image))
	}
	return func(yield func(engine.Refused) bool) {
		for _, p := range slices.SortedFunc(maps.Keys(r.waiting), byAge) {
			if p.pod != model.None && r.world.Pod(p.pod).Phase != model.PodBinding {
				r.forget(p)
				continue
			}
			if (throttledOnly && !r.throttled[p]) || (p.pod != model.None && !r.replaceable(p.pod)) {
				continue
			}
			refused := r.waiting[p]
			refused.Held, refused.Repair = r.pods.replacement(p.pod)
			if !r.moves.Moving(refused.Pod) && !yield(refused) {
				return
			}
		}
	}
}
