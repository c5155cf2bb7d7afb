package tracking

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// failureTracker stores and announces the pulls that fail.
type failureTracker struct {
	events   *eventQueue
	nodes    *nodeState
	pods     *podState
	accounts *accountTracker

	failing inspect.Index[core.NodeID, core.PodID, podFailures] // pods with a failing pull, by node
	recent  feedback.Recent                                     // what registries throttled lately
}

// noteFailures announces each failed attempt to pull an image once. Attempts on a node that is not
// ready are announced when the node is back: until then its pods show an old state, and how many
// they are says nothing of the registry.
func (t *failureTracker) noteFailures(now time.Time, p *trackedPod) {
	found := inspect.Failing(p.object())
	if len(found) > 0 && inspect.ChecksImage(p.object()) {
		// An audit asks for all lost images in a row, which would look like a failing registry and hold the pods of others.
		found = slices.DeleteFunc(found, func(f inspect.PullFailure) bool { return f.Class != feedback.Throttled })
	}
	before := t.failuresIn(p)
	if len(found) == 0 && len(before) == 0 {
		return
	}
	seen := make(podFailures, len(found))
	for _, f := range found {
		next := seenAgain(now, before[f.Container], f)
		if !next.announced {
			next.Failure = t.markSuspect(now, p, next.PullFailure)
		}
		seen[f.Container] = next
	}
	t.failing.Note(core.NodeID(p.object().Spec.NodeName), p.id, seen, len(seen) > 0)
	t.announceFailures(now, p)
}

// markSuspect returns a failure with Suspect set if it may be a throttle in disguise. A 429 for a pull secret makes only
// failures in its own namespace suspect.
func (t *failureTracker) markSuspect(now time.Time, p *trackedPod, f inspect.PullFailure) feedback.Failure {
	if f.Unproven {
		return f.Failure
	}
	if inspect.HasPullSecrets(&p.object().Spec) && !ruleset.RefusedAsAnonymous(f.Message) {
		own := t.pods.keepNamespace(p.object().Namespace).recent.See(now, f.Host, f.Failure)
		if own.Suspect || own.Class == feedback.Throttled {
			return own
		}
	}
	return t.recent.See(now, f.Host, f.Failure)
}

// announceFailures emits the failed attempts of a pod that were not announced yet, unless its node
// is not ready.
func (t *failureTracker) announceFailures(now time.Time, p *trackedPod) {
	if t.nodes.unreachable(p) {
		return
	}
	for _, f := range inspect.InOrder(t.failuresIn(p)) {
		if !f.announced {
			f.announced = true
			f.Last = now
			failed := engine.PullFailed{Pod: p.id, Image: f.Image, Account: t.accountOf(p, f.PullFailure), At: now, Failure: f.Failure}
			failed.Unproven = f.Unproven
			failed.UnknownCredentials = t.hasUnknownCredentials(p, f.PullFailure, failed.Account)
			t.accounts.lookAgain(now, p, failed)
			t.events.emit(engine.Event{Failed: &failed})
		}
	}
}

// noteRestarts emits how often containers were started again, if each start asks the registry for
// the image.
func (t *failureTracker) noteRestarts(before, after *corev1.Pod) {
	inspect.EachContainer(after, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if c.ImagePullPolicy != corev1.PullAlways || s == nil || s.RestartCount == 0 {
			return
		}
		last := cmp.Or(inspect.StatusOf(before.Status.InitContainerStatuses, c.Name), inspect.StatusOf(before.Status.ContainerStatuses, c.Name))
		if image, _, ok := inspect.NormalImage(c.Image); ok && last != nil && s.RestartCount > last.RestartCount {
			t.events.emit(engine.Event{Again: &engine.AskedAgain{Pod: inspect.PodID(after), Image: image, Times: int(s.RestartCount - last.RestartCount)}})
		}
	})
}

// noteThrottled implements [Tracker.Throttled].
func (t *failureTracker) noteThrottled(now time.Time, account core.AccountID) {
	if a, known := t.accounts.byID[account]; known {
		t.recent.Throttled(now, a.Host)
	}
}

// takeUnexplained implements [Tracker.Wordless].
func (t *failureTracker) takeUnexplained(now time.Time, limit int) []*corev1.Pod {
	var out []*corev1.Pod
	for _, pods := range inspect.InOrder(t.failing) {
		for id, failures := range inspect.InOrder(pods) {
			if len(out) == limit || !failures.lacksCause(now) {
				continue
			}
			for _, f := range failures {
				f.askedAt = now
			}
			out = append(out, t.pods.byID[id].object())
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

// applyHint implements [Tracker.Hint].
func (t *failureTracker) applyHint(now time.Time, h Hint) {
	p := t.pods.byID[h.Pod]
	if p == nil {
		return
	}
	f := t.failuresIn(p)[h.Container]
	if f == nil || f.Class != feedback.Unknown {
		return
	}
	understood := feedback.Classify(f.Reason, h.Message, f.Host)
	f.Message = inspect.TruncateMessage(h.Message)
	if understood.Class == feedback.Unknown {
		return
	}
	f.Failure = understood
	f.Unproven = true // whoever may create Events can write any source into them
	f.announced = false
	t.announceFailures(now, p)
}

// failuresIn returns the failed pulls of a pod.
func (t *failureTracker) failuresIn(p *trackedPod) podFailures {
	return t.failing[core.NodeID(p.object().Spec.NodeName)][p.id]
}

// accountOf returns the account that a failed pull was charged to, or nothing if no PullBudget
// paces it.
func (t *failureTracker) accountOf(p *trackedPod, failure inspect.PullFailure) core.AccountID {
	if failure.Image == "" {
		return ""
	}
	egress := ""
	if n := t.nodes.byID[core.NodeID(p.object().Spec.NodeName)]; n != nil {
		egress = n.announced.Egress
	}
	for _, id := range t.accounts.accountsFor(failure.Host, &p.object().Spec, t.pods.namespace(p.object().Namespace).labels) {
		if a := t.accounts.byID[id]; a.Egress == "" || a.Egress == egress {
			return id
		}
	}
	return ""
}

// hasUnknownCredentials reports whether a failed pull may have used other credentials than those of its account.
func (t *failureTracker) hasUnknownCredentials(p *trackedPod, f inspect.PullFailure, id core.AccountID) bool {
	account, paced := t.accounts.byID[id]
	if !paced || (!account.Credentials && ruleset.RefusedAsAnonymous(f.Message)) {
		return false
	}
	spec := &p.object().Spec
	budgets := ruleset.BudgetsFor(t.accounts.policies.rules, f.Host, spec, t.pods.namespace(p.object().Namespace).labels)
	return !slices.ContainsFunc(budgets, func(b *ruleset.Budget) bool { return b.AccountID(account.Egress) == id && b.KnowsCredentials(spec) })
}

// forget drops the failures of a pod that is gone.
func (t *failureTracker) forget(p *trackedPod) {
	t.failing.Note(core.NodeID(p.object().Spec.NodeName), p.id, nil, false)
}
