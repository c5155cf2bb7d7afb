package kube

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// failureTracker announces pulls that fail.
type failureTracker struct{ *changes }

// noteFailures announces each failed attempt to pull an image once. Attempts on a node that is not
// ready are announced when the node is back: until then its pods show an old state, and how many
// they are says nothing of the registry.
func (t *failureTracker) noteFailures(now time.Time, p *trackedPod) {
	found, before := Failing(p.object), t.failuresIn(p)
	if len(found) == 0 && len(before) == 0 {
		return
	}
	seen := make(podFailures, len(found))
	for _, f := range found {
		next := seenAgain(now, before[f.Container], f)
		if !next.announced {
			next.Failure = t.recent.See(now, f.Host, next.Failure)
		}
		seen[f.Container] = next
	}
	t.failing.Note(core.NodeID(p.object.Spec.NodeName), p.id, seen, len(seen) > 0)
	t.announceFailures(now, p)
}

// announceFailures emits the failed attempts of a pod that were not announced yet, unless its node
// is not ready.
func (t *failureTracker) announceFailures(now time.Time, p *trackedPod) {
	if t.unreachable(p) {
		return
	}
	for _, f := range inOrder(t.failuresIn(p)) {
		if !f.announced {
			f.announced, f.Last = true, now
			failed := engine.PullFailed{Pod: p.id, Image: f.Image, Account: t.accountOf(p, f.PullFailure), At: now, Failure: f.Failure}
			t.lookAgain(now, p, failed)
			t.emit(engine.Event{Failed: &failed})
		}
	}
}

// lookEvery is how often the registry is asked for an image that cannot be pulled, however many pods want it.
const lookEvery = time.Minute

// lookAgain has the registry asked again for an image that it refuses to a node.
func (t *failureTracker) lookAgain(now time.Time, p *trackedPod, f engine.PullFailed) {
	if f.Account != "" && f.OfWorkload() && now.Sub(t.askedAt[f.Image]) >= lookEvery {
		t.askedAt[f.Image] = now
		t.newImages = append(t.newImages, PacedImage{f.Image, f.Account, len(p.object.Spec.ImagePullSecrets) > 0})
	}
}

// noteRestarts emits how often containers were started again, if each start asks the registry for
// the image.
func (t *failureTracker) noteRestarts(before, after *corev1.Pod) {
	eachContainer(after, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if c.ImagePullPolicy != corev1.PullAlways || s == nil || s.RestartCount == 0 {
			return
		}
		last := cmp.Or(statusOf(before.Status.InitContainerStatuses, c.Name), statusOf(before.Status.ContainerStatuses, c.Name))
		if image, _, ok := NormalImage(c.Image); ok && last != nil && s.RestartCount > last.RestartCount {
			t.emit(engine.Event{Again: &engine.AskedAgain{Pod: PodID(after), Image: image, Times: int(s.RestartCount - last.RestartCount)}})
		}
	})
}

// Throttled notes that a registry answered something other than a pull with 429, such as a probe.
// For a while other refusals of it may mean the same.
func (t *failureTracker) Throttled(now time.Time, account core.AccountID) {
	if a, known := t.accounts[account]; known {
		t.recent.Throttled(now, a.Host)
	}
}

// Wordless returns pods whose pull is in back-off for a cause that is not known, at most limit of
// them. Events may tell it. A pod is returned again only after a while. Kubelets before 1.32 do not
// repeat the cause during back-off, and a watch may miss the moment when they tell it.
func (t *failureTracker) Wordless(now time.Time, limit int) []*corev1.Pod {
	var out []*corev1.Pod
	for _, pods := range inOrder(t.failing) {
		for id, failures := range inOrder(pods) {
			if len(out) == limit || !failures.lacksCause(now) {
				continue
			}
			for _, f := range failures {
				f.askedAt = now
			}
			out = append(out, t.pods[id].object)
		}
	}
	return out
}

// Hint is what an Event says of a failed pull.
type Hint struct {
	Pod       core.PodID
	Container string
	Message   string
}

// Hint takes in what an Event says of a failed pull. It counts only if the status of the pod does
// not tell the cause.
func (t *failureTracker) Hint(now time.Time, h Hint) []engine.Event {
	p := t.pods[h.Pod]
	if p == nil {
		return nil
	}
	f := t.failuresIn(p)[h.Container]
	if f == nil || f.Class != feedback.Unknown {
		return nil
	}
	understood := feedback.Classify(f.Reason, h.Message, f.Host)
	f.Message = truncate(h.Message)
	if understood.Class == feedback.Unknown {
		return nil
	}
	f.Failure, f.announced = t.recent.See(now, f.Host, understood), false
	t.announceFailures(now, p)
	return t.takeEvents()
}
