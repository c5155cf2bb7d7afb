package policy

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/simulate/model"
)

// refusals tells the engine of pulls that failed, and replaces pods that wait in back-off for longer than they need.
type refusals struct {
	*feed
	registries *registries
	nodes      *nodes
	pods       *pods
	errands    *errands
	failing    map[model.PodID][]failure // until the pod has the image; the latest failure is the last
	renewals   engine.Renewals
	moves      engine.Moves
	movedAt    time.Duration // when they were last looked through for moves
}

// failure is the last failed pull of one of a pod's images.
type failure struct {
	image   model.ImageID
	class   feedback.Class
	refused engine.Refused
	// backOffAt is when the status no longer tells of the attempt, but says that the kubelet waits.
	backOffAt time.Duration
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
	r.forget(e.Puller, e.Image)
	refused := engine.Refused{Pod: f.Pod, Node: r.nodes.names[e.Node], Image: f.Image, Account: f.Account, At: f.At}
	if r.replaceable(e.Puller) {
		r.failing[e.Puller] = append(r.failing[e.Puller], failure{image: e.Image, class: f.Class, refused: refused, backOffAt: e.BackOffAt})
	}
	r.pullNews = append(r.pullNews, engine.Event{Failed: f})
	r.signal()
}

// succeeded takes in that a container has started. Its pod is not replaceable any more.
func (r *refusals) succeeded(e model.Event) { delete(r.failing, e.Puller) }

func (r *refusals) forget(id model.PodID, image model.ImageID) {
	if known, failing := r.failing[id]; failing {
		r.failing[id] = slices.DeleteFunc(known, func(f failure) bool { return f.image == image })
	}
}

// renew replaces pods that wait for the registry, so that the next ones ask at once or start where their image is.
func (r *refusals) renew(d engine.Decision) {
	isLearned := func(v engine.View) bool { return v.Learned != nil }
	if len(r.failing) == 0 && !slices.ContainsFunc(d.Accounts, isLearned) {
		return
	}
	// A run with thousands of refused pods would not end if each turn sorted them.
	if now := r.world.Now(); len(r.failing) <= 500 || now >= r.movedAt+10*time.Second {
		for _, p := range r.engine.Move(r.now(), &r.moves, r.movable) {
			r.evict(p)
		}
		r.movedAt = now
	}
	backsOff := func(f failure) bool { return isThrottle(f) && f.backOffAt <= r.world.Now() }
	for _, p := range r.renewals.Choose(d, r.failedPods(backsOff), r.engine.Price) {
		r.evict(p)
	}
}

// evict evicts a pod that the engine has chosen. The engine knows a pod of a DaemonSet only by its errand.
func (r *refusals) evict(p engine.Refused) {
	if id := model.PodID(numberIn(string(p.Pod), podPrefix)); id != model.None {
		r.world.Evict(id)
		return
	}
	isChosen := func(f failure) bool {
		return f.refused.Node == p.Node && f.refused.Image == p.Image && f.refused.Pod == p.Pod
	}
	for _, id := range slices.Sorted(maps.Keys(r.failing)) {
		if slices.ContainsFunc(r.failing[id], isChosen) {
			delete(r.failing, id) // its successor has the same number
			r.world.Evict(id)
			return
		}
	}
}

// movable yields the pods in back-off, and then those whose pull has stalled.
func (r *refusals) movable(yield func(engine.Refused) bool) {
	for p := range r.failedPods(isThrottleOrOutage) {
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

func isThrottle(f failure) bool { return f.class == feedback.Throttled }

func isThrottleOrOutage(f failure) bool { return isThrottle(f) || f.class.OfRoute() }

// failedPods yields the pods that can be replaced and whose pulls all failed in a matching way, the oldest first.
func (r *refusals) failedPods(match func(failure) bool) iter.Seq[engine.Refused] {
	differs := func(f failure) bool { return !match(f) }
	return func(yield func(engine.Refused) bool) {
		for _, id := range slices.Sorted(maps.Keys(r.failing)) {
			if !r.replaceable(id) {
				delete(r.failing, id)
				continue
			}
			failures := r.failing[id]
			if slices.ContainsFunc(failures, differs) {
				continue
			}
			refused := failures[len(failures)-1].refused
			refused.Held, refused.Repair = r.pods.replacement(id)
			if !r.moves.Moving(refused.Pod) && !yield(refused) {
				return
			}
		}
	}
}
