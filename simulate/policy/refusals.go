package policy

import (
	"cmp"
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
	waiting    map[pull]engine.Refused // pulls that were refused with a 429, until they succeed or fail otherwise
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
	}
	if failed := (pull{e.Pod, e.Node, e.Image}); f.Class == feedback.Throttled {
		r.waiting[failed] = engine.Refused{Pod: f.Pod, Node: r.nodes.names[e.Node], Image: f.Image, Account: f.Account, At: f.At}
	} else {
		delete(r.waiting, failed)
	}
	r.pullNews = append(r.pullNews, engine.Event{Failed: f})
	r.signal()
}

func (r *refusals) succeeded(e model.Event) { delete(r.waiting, pull{e.Pod, e.Node, e.Image}) }

func (r *refusals) nodeGone(id model.NodeID) {
	maps.DeleteFunc(r.waiting, func(p pull, _ engine.Refused) bool { return p.node == id })
}

// renew replaces refused pods, so that the next ones ask at once or start where their image is.
func (r *refusals) renew(d engine.Decision) {
	if len(r.waiting) == 0 {
		return
	}
	var moved []engine.Refused
	// A run with thousands of refused pods would not end if each turn sorted them.
	if now := r.world.Now(); len(r.waiting) <= 500 || now >= r.movedAt+10*time.Second {
		moved, r.movedAt = r.engine.Move(r.now(), &r.moves, r.all), now
	}
	for _, p := range append(moved, r.renewals.Choose(d, r.all, r.engine.Price)...) {
		r.world.Renew(nodeNumber(p.Node), model.ImageID(slices.Index(r.registries.images, p.Image)))
	}
}

// all yields the pods that wait on their nodes since a refusal, the oldest first.
func (r *refusals) all(yield func(engine.Refused) bool) {
	byAge := func(a, b pull) int {
		return cmp.Or(cmp.Compare(a.pod, b.pod), cmp.Compare(a.node, b.node), cmp.Compare(a.image, b.image))
	}
	for _, p := range slices.SortedFunc(maps.Keys(r.waiting), byAge) {
		if p.pod != model.None {
			pod := r.world.Pod(p.pod)
			if pod.Phase != model.PodBinding {
				delete(r.waiting, p)
				continue
			}
			if r.spec.Workloads[pod.Workload].Kind == scenario.Job {
				continue // a Job would count it as a failure
			}
		}
		refused := r.waiting[p]
		refused.Held, refused.Repair = r.pods.replacement(p.pod)
		if !r.moves.Moving(refused.Pod) && !yield(refused) {
			return
		}
	}
}
