package model

import (
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// canary is the state of an Argo Rollout.
type canary struct {
	shape   plan.Canary
	stable  *set // the revision that serves; nil before there is one
	step    int  // index of the current step; after the last one all pods have the new revision
	current stepState
	// opened has the gates that this revision has passed.
	opened []Gate
}

// stepState is the state of the current step.
type stepState struct {
	// done means that a pause or a gate is over.
	done   bool
	timer  kernel.Ticket
	asked  bool         // a question of the gate has no answer yet
	answer *Answer      // arrived, but not handled yet
	record *StepOutcome // nil until the step begins
}

// underway reports whether a Rollout is replacing its stable revision.
func (l *workload) underway() bool {
	return l.canary != nil && l.canary.stable != nil && l.canary.stable != l.current
}

// startRevision begins with the first step of a new revision. Without a stable revision, or if the new one is stable,
// there are no steps.
func (l *workload) startRevision() {
	r := l.canary
	r.current, r.step, r.opened = stepState{}, 0, nil
	if !l.underway() {
		r.step = len(l.spec.Steps)
	}
	if l.current != r.stable {
		l.current.want = l.current.total()
	}
}

// syncRollout does what Argo's controller does: it scales the sets and finishes steps until nothing changes.
func (l *workload) syncRollout(w *World) {
	l.canary.shape.Replicas = int(l.replicas)
	for again := true; again; {
		again = l.scaleSets(w)
		again = l.retireSets(w) || again
		again = l.takeStep(w) || again
	}
}

// oldStable returns the stable set while another revision is rolled out, or nil.
func (l *workload) oldStable() *set {
	if l.underway() {
		return l.canary.stable
	}
	return nil
}

// scaleSets sets how many pods the new and the stable set should have. It returns true if that changed.
func (l *workload) scaleSets(w *World) bool {
	fresh, stable := l.current, l.oldStable()
	want := l.wantedShares(stable)
	changed := want.fresh != fresh.want || stable != nil && want.stable != stable.want
	fresh.want = want.fresh
	if stable != nil {
		stable.want = want.stable
		stable.trim(w, stable.total()-stable.want)
	}
	fresh.trim(w, fresh.total()-fresh.want)
	return changed
}

// wantedShares returns how many pods the sets should have at the current step.
func (l *workload) wantedShares(stable *set) shares {
	r := l.canary
	if !r.shape.Routed {
		return l.basicShares(l.weight(), stable)
	}
	pods := l.replicas
	if stable != nil && r.step < len(l.spec.Steps) {
		pods = int32(r.shape.PodsAt(r.step))
	}
	return shares{fresh: pods, stable: l.replicas}
}

// weight returns the latest weight that a step has set.
func (l *workload) weight() int32 {
	if l.canary.step >= len(l.spec.Steps) {
		return 100
	}
	for _, step := range slices.Backward(l.spec.Steps[:l.canary.step+1]) {
		if step.SetWeight != nil {
			return *step.SetWeight
		}
	}
	return 0
}

// retireSets deletes pods of revisions that are neither wanted nor stable, and returns whether it deleted any. Pods that
// are not Ready go first, Ready ones only if enough others are Ready. With traffic routing the old stable set stays for
// a moment.
func (l *workload) retireSets(w *World) bool {
	deleted := int32(0)
	_, lower := l.bounds()
	for _, s := range slices.Backward(l.sets) {
		if s == l.current || s == l.oldStable() || s.keepUntil > w.now {
			continue
		}
		_, ready := l.existing()
		deleted += s.trim(w, s.pending.count+max(0, ready-lower))
	}
	return deleted > 0
}

// drainAfter is how long traffic routing keeps the old stable set: scaleDownDelaySeconds.
const drainAfter = 30 * time.Second

// takeStep goes on if the current step is done, and returns whether it did. After the last step the revision becomes
// stable.
func (l *workload) takeStep(w *World) bool {
	r := l.canary
	if r.step >= len(l.spec.Steps) {
		return l.promote(w)
	}
	s := &l.spec.Steps[r.step]
	if r.current.record == nil {
		l.noteStep(w)
		if s.Pause != nil {
			r.current.timer = w.queue.Push(w.after(s.Pause.Duration), dueStep, int(l.id))
		} else if s.Gate != nil {
			l.askGate(w)
		}
	}
	if !l.stepDone(s) {
		return false
	}
	r.current.record.Ended = time.Duration(w.now)
	r.current = stepState{}
	r.step++
	w.observe(Event{Kind: StepTaken, Workload: l.id, Pod: None, Node: None})
	return true
}

func (l *workload) stepDone(s *scenario.Step) bool {
	if s.Gate != nil || s.Pause != nil {
		return l.canary.current.done
	}
	return l.hasWantedPods()
}

// hasWantedPods reports whether both sets have the pods that they should have, the new ones Ready, and no other revision
// has any. Argo calls it AtDesiredReplicaCountsForCanary.
func (l *workload) hasWantedPods() bool {
	fresh, stable := l.current, l.canary.stable
	freshDone := fresh.ready.count == fresh.want && fresh.total() == fresh.want
	if !freshDone || stable.total() != stable.want {
		return false
	}
	if l.wantedShares(stable) != (shares{fresh.want, stable.want}) {
		return false
	}
	isOld := func(s *set) bool { return s != fresh && s != stable }
	return l.canary.shape.Routed || !slices.ContainsFunc(l.sets, func(s *set) bool { return isOld(s) && s.ready.count > 0 })
}

// promote makes the revision stable when all its pods are Ready.
func (l *workload) promote(w *World) bool {
	r := l.canary
	if r.stable == l.current || l.current.ready.count != l.replicas {
		return false
	}
	if r.stable != nil && r.shape.Routed {
		r.stable.keepUntil = w.after(drainAfter)
		w.queueAction(r.stable.keepUntil, func() { l.markDirty(w) })
	}
	r.stable = l.current
	w.observe(Event{Kind: StepTaken, Workload: l.id, Pod: None, Node: None})
	return true
}

// newImage returns the first image in which the current revision differs from the one before.
func (l *workload) newImage() *image {
	for i, c := range l.current.containers {
		if c.image != l.last.containers[i].image {
			return c.image
		}
	}
	return l.current.containers[len(l.spec.InitContainers)].image
}

func (l *workload) noteStep(w *World) {
	r := l.canary
	w.record(recStep, int32(l.id), int64(r.step))
	r.current.record = &StepOutcome{Step: l.step(), Image: l.newImage().id, Began: w.Now(), Ended: -1}
	if l.spec.Steps[r.step].Gate != nil {
		r.current.record.Opens, _, _ = r.shape.Opens(r.step)
	}
	if len(w.steps) == 1000 { // results tell how many more there were
		w.out.StepsLeftOut++
		return
	}
	w.steps = append(w.steps, r.current.record)
}

// shares has how many pods the new and the stable set should have.
type shares struct{ fresh, stable int32 }

// basicShares is CalculateReplicaCountsForBasicCanary of Argo Rollouts 1.10.1. It first adds pods while there is capacity,
// to the stable set before the new one. Then it removes pods while enough others are Ready. stable is nil if no other
// revision is stable.
func (l *workload) basicShares(weight int32, stable *set) shares {
	upper, lower := l.bounds()
	others := int32(0)
	for _, s := range l.sets {
		if s != l.current && s != stable {
			others += s.total()
		}
	}
	desired, fresh, old := shares{fresh: l.replicas}, l.current, &set{}
	if stable != nil {
		desired, old = approximate(l.replicas, weight, upper > l.replicas), stable
	}
	capacity := upper - fresh.want - old.want - others
	grow := func(from, target int32) int32 {
		more := max(0, min(target-from, capacity))
		capacity -= more
		return from + more
	}
	out := shares{stable: grow(old.want, desired.stable)}
	out.fresh = grow(fresh.want, desired.fresh)
	rising := desired.fresh >= fresh.want
	if others > 0 || rising && stable == nil {
		return out
	}
	// one set shrinks, the other keeps its pods
	shrinking, other, shrinkingTo, otherTo, target := old, fresh, &out.stable, &out.fresh, desired.stable
	if !rising {
		shrinking, other, shrinkingTo, otherTo, target = fresh, old, &out.fresh, &out.stable, desired.fresh
	}
	down := shrinking.want + min(other.want, other.ready.count) - lower
	if down <= 0 {
		return out
	}
	if shrinking.want > target {
		*shrinkingTo = max(target, shrinking.want-down)
	}
	*otherTo -= max(0, *otherTo+*shrinkingTo-upper)
	ready := min(shrinking.ready.count, *shrinkingTo) + min(other.ready.count, *otherTo)
	*otherTo += min(max(0, other.ready.count-*otherTo), max(0, lower-ready))
	*shrinkingTo -= max(0, *otherTo+*shrinkingTo-upper)
	return out
}

// approximate splits the pods as close to the weight as whole pods allow, with one extra pod if surge permits. It leaves
// no set without pods, unless the weight is 0 or 100 or there is only one pod. Example: 3 pods at weight 50 are 2 and 1,
// and with surge 2 and 2.
func approximate(replicas, weight int32, surge bool) shares {
	if replicas == 0 {
		return shares{}
	}
	part := float64(replicas) * float64(weight) / 100
	up, down := int32(math.Ceil(part)), int32(math.Floor(part))
	whole := weight == 100 || weight == 0 || replicas == 1 && !surge
	best, smallestError := shares{stable: replicas}, math.Inf(1)
	upper := replicas
	if surge {
		upper++
	}
	for total := replicas; total <= upper; total++ {
		_, rest := math.Modf(float64(total) * (float64(weight) / 100))
		leavesNone, takesNone := total == replicas && up == replicas, down == 0
		for _, option := range []struct {
			fresh int32
			open  bool
		}{{up, whole || !leavesNone}, {down, rest != 0.5 && (whole || !takesNone)}} {
			deviation := math.Abs(float64(option.fresh*100)/float64(total) - float64(weight))
			if option.open && deviation < smallestError {
				best, smallestError = shares{option.fresh, total - option.fresh}, deviation
			}
		}
	}
	return best
}
