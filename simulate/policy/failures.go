package policy

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/simulate/model"
)

// failures tells the engine and admission of pulls that failed.
type failures struct {
	*feed
	registries *registries
	pods       *pods
	nodePulls  *nodePulls
	admission  *admission
	deletions  *deletions
	// shown has the failures in the status of each pod of a workload, by image.
	shown map[model.PodID][]engine.PullFailed
	// queued is the memory for the failures in pullNews. A day may have millions, so each cycle reuses it.
	queued []engine.PullFailed
	// backOffs are the times at which the statuses of retrying pods will show a back-off, in order.
	backOffs []backOff
}

// backOff is the change of a pod's status from ErrImagePull to ImagePullBackOff.
type backOff struct {
	pod model.PodID
	due time.Duration
}

// failedAttempt is what the status of a pod shows of a pull. The zero value is none.
type failedAttempt struct {
	image   model.ImageID
	cause   model.Cause
	fetched bool
	failed  bool
}

func attemptOf(e model.Event) failedAttempt {
	return failedAttempt{image: e.Image, cause: e.Cause, fetched: e.Fetched, failed: true}
}

// classes is what the controller would read out of the kubelet's message. A registry that answers 5xx counts as a
// failure on the way.
var classes = [...]feedback.Class{
	model.Throttled: feedback.Throttled, model.QPSExceeded: feedback.KubeletQPS, model.TimedOut: feedback.Timeout,
	model.WasReset: feedback.Reset, model.Unavailable: feedback.Reset, model.NotFound: feedback.NotFound, model.Denied: feedback.Auth,
}

// failed takes in a pull that failed.
func (r *failures) failed(e model.Event) {
	f := engine.PullFailed{Image: r.registries.images[e.Image], At: r.now(), Failure: feedback.Failure{Class: classes[e.Cause], Fetched: e.Fetched}}
	if f.Class == feedback.Throttled {
		f.Kind = feedback.KindPull
	}
	egress := r.registries.exit(r.world.Node(e.Node).Address)
	payers := r.registries.payers[e.Image]
	if i := slices.IndexFunc(payers, func(a *account) bool { return a.Egress == "" || a.Egress == egress }); i >= 0 {
		f.Account = payers[i].ID
	}
	r.signal()
	if e.Pod != model.None {
		f.Pod = r.pods.name(e.Pod)
		state := &r.pods.states[e.Pod]
		repeats := state.lastFailure == attemptOf(e)
		if !repeats { // most retries show the same failure
			r.show(e.Pod, append(r.withoutImage(e.Pod, e.Image), f))
			state.lastFailure = attemptOf(e)
		}
		if !repeats || !state.retrying { // otherwise the status stays as it is, and no watch tells of the attempt
			r.queue(f)
		}
		r.retryUntil(e.Pod, e.BackOffAt)
		return
	}
	if r.pullsFirst(e) {
		if h := r.deletions.pulling(e.Puller); h != nil {
			f.Pod = h.standIn
			r.deletions.showFailure(h, e.Image, new(f))
		}
		r.queue(f)
		return
	}
	for nodePull := range r.nodePulls.pulling(e.Node, e.Image) {
		f.Pod = nodePull.pod
		r.queue(f)
	}
	if f.Pod == "" {
		r.queue(f) // it still counts for its account
	}
}

// retryUntil notes that the status of a pod shows a failed pull, and when it will show the back-off.
func (r *failures) retryUntil(id model.PodID, due time.Duration) {
	r.pods.states[id].retrying = true
	r.pods.states[id].backOffAt = due
	r.pods.markChanged(id)
	i, _ := slices.BinarySearchFunc(r.backOffs, due+1, func(b backOff, after time.Duration) int { return cmp.Compare(b.due, after) })
	r.backOffs = slices.Insert(r.backOffs, i, backOff{pod: id, due: due})
}

// catchUp brings what a cycle is about to tell to the statuses as they are now. It ends the retries whose back-off shows, and drops the
// failures of pods that are gone or have their image.
func (r *failures) catchUp() {
	for ; len(r.backOffs) > 0 && r.backOffs[0].due <= r.world.Now(); r.backOffs = r.backOffs[1:] {
		next := r.backOffs[0]
		if state := &r.pods.states[next.pod]; state.retrying && state.backOffAt == next.due {
			state.retrying = false
			r.pods.changed = append(r.pods.changed, next.pod)
		}
	}
	r.pullNews = slices.DeleteFunc(r.pullNews, func(e engine.Event) bool {
		if e.Failed == nil {
			return false
		}
		id := model.PodID(numberIn(string(e.Failed.Pod), podPrefix))
		return id != model.None && !slices.ContainsFunc(r.shown[id], func(f engine.PullFailed) bool { return f.Image == e.Failed.Image })
	})
}

// nextBackOff returns when the next status changes to a back-off, or never.
func (r *failures) nextBackOff() time.Duration {
	if len(r.backOffs) == 0 {
		return never
	}
	return r.backOffs[0].due
}

// queue has the next cycle tell of a failure.
func (r *failures) queue(f engine.PullFailed) {
	if len(r.pullNews) == 0 {
		r.queued = r.queued[:0]
	}
	r.queued = append(r.queued, f)
	r.pullNews = append(r.pullNews, engine.Event{Failed: &r.queued[len(r.queued)-1]})
}

// started takes in that a container of a pod has its image.
func (r *failures) started(id model.PodID, image model.ImageID) {
	r.show(id, r.withoutImage(id, image))
}

func (r *failures) withoutImage(id model.PodID, image model.ImageID) []engine.PullFailed {
	return slices.DeleteFunc(slices.Clone(r.shown[id]), func(f engine.PullFailed) bool { return f.Image == r.registries.images[image] })
}

// show sets the failures in the status of a pod.
func (r *failures) show(id model.PodID, failures []engine.PullFailed) {
	r.pods.states[id].lastFailure = failedAttempt{}
	if change := min(len(failures), 1) - min(len(r.shown[id]), 1); change != 0 {
		r.admission.siblings.CountFailing(r.pods.group(id).owner(), change)
	}
	if len(failures) == 0 {
		delete(r.shown, id)
		r.pods.states[id].retrying = false
	} else {
		r.shown[id] = failures
	}
}

// meetAgain tells a new controller of the failures that the statuses of pods still show.
func (r *failures) meetAgain() {
	earlier := r.shown
	r.shown = map[model.PodID][]engine.PullFailed{}
	r.backOffs = slices.DeleteFunc(r.backOffs, func(b backOff) bool { return isGone(r.world.Pod(b.pod)) })
	for _, id := range slices.Sorted(maps.Keys(earlier)) {
		if isGone(r.world.Pod(id)) {
			continue
		}
		r.show(id, slices.DeleteFunc(earlier[id], func(f engine.PullFailed) bool {
			_, started := r.world.Started(id, model.ImageID(slices.Index(r.registries.images, f.Image)))
			return started
		}))
		for _, f := range r.shown[id] {
			f.At = r.now()
			r.pullNews = append(r.pullNews, engine.Event{Failed: &f})
		}
	}
}
