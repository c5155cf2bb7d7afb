package kube

import (
	"iter"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
)

// evictionTracker finds pods that start sooner if they are evicted and their owners replace them.
type evictionTracker struct {
	pods      *podState
	workloads *workloadState
	policies  *policyState
	failures  *failureTracker

	mayEvict bool                     // the API server lets us evict pods
	stuck    map[core.PodID]time.Time // pods that fit on none of the nodes that we chose for them, and since when
	renewals engine.Renewals
	moves    engine.Moves
}

// setMayEvict implements [Tracker.MayEvict].
func (t *evictionTracker) setMayEvict(allowed bool) {
	t.mayEvict = allowed
}

// stuckFor is how long a pod may look for capacity on the nodes that an earlier version bound it to.
const stuckFor = 10 * time.Second

// noteStuck notes since when a pod finds no capacity on those nodes.
func (t *evictionTracker) noteStuck(now time.Time, p *trackedPod) {
	lacksCapacity := p.announced.Phase == engine.PodUnschedulable && gate.Only(p.object) && len(p.object.Spec.SchedulingGates) == 0
	if !lacksCapacity || p.object.DeletionTimestamp != nil {
		delete(t.stuck, p.id)
	} else if _, known := t.stuck[p.id]; !known {
		t.stuck[p.id] = now
	}
}

// takeStuck implements [Tracker.Stuck].
func (t *evictionTracker) takeStuck(now time.Time, limit int) []*corev1.Pod {
	var out []*corev1.Pod
	for id, since := range inOrder(t.stuck) {
		p := t.pods.byID[id]
		if len(out) == limit || !t.mayEvict || now.Sub(since) < stuckFor || !isMadeAgain(p.object) {
			continue
		}
		t.stuck[id] = now // it is returned again if it still exists later
		out = append(out, p.object)
	}
	return out
}

// renewable implements [Tracker.Renewable].
func (t *evictionTracker) renewable(d engine.Decision, price func(core.Image, core.AccountID) core.Units) []*corev1.Pod {
	var out []*corev1.Pod
	for _, p := range t.renewals.Choose(d, t.podsInBackOff, price) {
		out = append(out, t.pods.byID[p.Pod].object)
	}
	return out
}

// movable implements [Tracker.Movable].
func (t *evictionTracker) movable(now time.Time, e *engine.Engine) []*corev1.Pod {
	var out []*corev1.Pod
	waiting := func(yield func(engine.Refused) bool) {
		for refusal := range t.failedPods(isThrottleOrOutage) {
			if !yield(refusal) {
				return
			}
		}
		for stalled := range e.Stalled(now, &t.moves) {
			p := t.pods.byID[stalled.Pod]
			if p == nil || !t.replaceable(p) {
				continue
			}
			stalled.Held, stalled.Repair = t.successorOf(p)
			if !yield(stalled) {
				return
			}
		}
	}
	for _, p := range e.Move(now, &t.moves, waiting) {
		out = append(out, t.pods.byID[p.Pod].object)
	}
	return out
}

// cancelMove implements [Tracker.NotEvicted].
func (t *evictionTracker) cancelMove(id core.PodID) { t.moves.Cancel(id) }

// podsInBackOff iterates over the throttled pods whose kubelet says that it waits.
func (t *evictionTracker) podsInBackOff(yield func(engine.Refused) bool) {
	for refusal := range t.failedPods(isThrottle) {
		tries := false
		for _, f := range t.failures.failuresIn(t.pods.byID[refusal.Pod]) {
			tries = tries || f.Attempt
		}
		if !tries && !yield(refusal) {
			return
		}
	}
}

func isThrottle(class feedback.Class) bool { return class == feedback.Throttled }

func isThrottleOrOutage(class feedback.Class) bool { return isThrottle(class) || class.OfRoute() }

// failedPods iterates over the pods that can be replaced and whose pulls failed in the matching ways only, by node.
func (t *evictionTracker) failedPods(match func(feedback.Class) bool) iter.Seq[engine.Refused] {
	return func(yield func(engine.Refused) bool) {
		for _, pods := range inOrder(t.failures.failing) {
			for id := range inOrder(pods) {
				p := t.pods.byID[id]
				refusal := t.refusalOf(p, match)
				if refusal.Image == "" || !t.replaceable(p) || t.moves.Moving(p.id) {
					continue
				}
				if !yield(refusal) {
					return
				}
			}
		}
	}
}

// successorOf reports whether the pod that replaces this one would get the gate, and whether it would be a repair.
func (t *evictionTracker) successorOf(p *trackedPod) (held, repair bool) {
	held = KindOf(p.owner.Kind).Hold != NeverHeld && t.policies.freeReason(p.object) == ""
	return held, held && t.leavesRepair(p)
}

// refusalOf returns the last failed pull of a pod. It has no image if a pull failed in a way that does not match.
func (t *evictionTracker) refusalOf(p *trackedPod, match func(feedback.Class) bool) engine.Refused {
	refusal := engine.Refused{Pod: p.id, Node: core.NodeID(p.object.Spec.NodeName)}
	refusal.Held, refusal.Repair = t.successorOf(p)
	for _, f := range t.failures.failuresIn(p) {
		if !match(f.Class) {
			return engine.Refused{}
		}
		if refusal.Image == "" || f.Last.After(refusal.At) {
			refusal.Image = f.Image
			refusal.Account = t.failures.accountOf(p, f.PullFailure)
			refusal.At = f.Last
		}
	}
	return refusal
}

// leavesRepair reports whether the pod that replaces this one would be a repair.
func (t *evictionTracker) leavesRepair(p *trackedPod) bool {
	r := t.workloads.sets[p.set]
	return KindOf(p.owner.Kind).Hold == Led || (r != nil && t.workloads.knownWorkload(p.owner).laneOf(r, r.Live) == engine.LaneRepair)
}

// replaceable reports whether a pod can be evicted without harm: it never ran, its owner surely
// makes another, and we may hold such pods. Jobs and pipelines would count it as a failure.
func (t *evictionTracker) replaceable(p *trackedPod) bool {
	pod := p.object
	if !isMadeAgain(pod) || pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodPending || everRan(pod) {
		return false
	}
	if !t.pods.namespace(pod.Namespace).paced || neverHeld(pod) {
		return false
	}
	policy := t.policies.podPolicy(pod)
	return policy != nil && policy.spec.Mode == v1alpha1.Enforce
}

// forget drops a pod that is gone.
func (t *evictionTracker) forget(id core.PodID) { delete(t.stuck, id) }
