package model

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/core/plan"
)

// The analysis of a gate, as Argo Rollouts 1.10.1 runs it with the template pull-budget. A question without an answer
// fails after answerWithin. After a failure the next question comes after askAgain, whatever the interval. A failure
// never aborts the Rollout.
const (
	answerWithin = 5 * time.Second
	askAgain     = 10 * time.Second
)

// Step identifies a step of a Rollout's revision. A gate asks about it.
type Step struct {
	Workload WorkloadID
	Revision int32
	Step     int
}

// Gate is a gate that a Rollout waits at or has passed.
type Gate struct {
	Step
	// Since is when the wait began, Through when the Rollout was told to go on.
	Since, Through time.Duration
}

// StepGate is a Pacer that answers the gates of Rollouts. With any other pacer all gates are open.
type StepGate interface {
	// AskStep asks whether a step may go on. The pacer calls World.AnswerStep, at once or later.
	AskStep(s Step)
}

func (l *workload) askGate(w *World) {
	state := &l.canary.current
	pacer, ok := w.pacer.(StepGate)
	if !ok {
		state.done = true
		return
	}
	state.record.Asked++
	if w.controllerAway { // nobody answers
		state.timer = w.queue.Push(w.after(askAgain), dueStep, int(l.id))
		return
	}
	state.asked = true
	state.timer = w.queue.Push(w.after(answerWithin), dueStep, int(l.id))
	pacer.AskStep(l.step())
}

func (l *workload) step() Step {
	return Step{Workload: l.id, Revision: l.current.revision, Step: l.canary.step}
}

// stepDue ends a pause, or takes the next action of a gate's analysis.
func (l *workload) stepDue(w *World) {
	r, state := l.canary, &l.canary.current
	asked, answer, gate := state.asked, state.answer, l.spec.Steps[r.step].Gate
	state.asked, state.answer = false, nil
	switch {
	case gate == nil || answer != nil && answer.Allow:
		if gate != nil {
			r.opened = append(r.opened, Gate{Step: l.step(), Since: state.record.Began, Through: time.Duration(w.now)})
		}
		state.done = true
		l.markDirty(w)
	case answer != nil:
		state.timer = w.queue.Push(w.after(gate.Interval), dueStep, int(l.id))
	case asked:
		state.timer = w.queue.Push(w.after(askAgain), dueStep, int(l.id))
	default:
		l.askGate(w)
	}
}

// Answer is a pacer's answer to a gate.
type Answer struct {
	Allow bool
	// Why is the Reason, shown in the result.
	Why string
}

func (l *workload) awaitsAnswer(s Step) bool {
	return l.canary != nil && l.canary.current.asked && l.step() == s
}

// AnswerStep answers the open question about a step after a delay. Without such a question it does nothing.
func (w *World) AnswerStep(s Step, a Answer, after time.Duration) {
	l := w.workloads[s.Workload]
	if w.controllerAway || !l.awaitsAnswer(s) {
		return
	}
	state := &l.canary.current
	state.asked, state.answer = false, &a
	if a.Allow {
		state.record.Went = cmp.Or(a.Why, state.record.Went)
	} else {
		state.record.Held = cmp.Or(a.Why, state.record.Held)
	}
	state.timer = w.queue.Push(w.after(after), dueStep, int(l.id))
}

// Rollout is what the API server knows of a Rollout.
type Rollout struct {
	// Step is the index of the current step, or the number of steps if all are done.
	Step int
	// Waits is the gate that it waits at, or nil.
	Waits *Gate
	// Passed are the gates that its revision has passed.
	Passed []Gate
	// Underway means that its revision is not the stable one yet.
	Underway bool
	// Shape tells how many pods its steps make.
	Shape plan.Canary
}

// Rollout returns the state of a workload, or false if that is no Rollout.
func (w *parts) Rollout(id WorkloadID) (Rollout, bool) {
	l := w.workloads[id]
	r := l.canary
	if r == nil {
		return Rollout{}, false
	}
	out := Rollout{Step: r.step, Passed: r.opened, Underway: l.underway(), Shape: r.shape}
	out.Shape.Replicas = int(l.replicas)
	if r.current.record != nil && !r.current.done && l.spec.Steps[r.step].Gate != nil {
		out.Waits = &Gate{Step: l.step(), Since: r.current.record.Began}
	}
	return out, true
}

// Opens returns how many pods of its revision a Rollout may have after the gate at a step, and the index of the step
// that creates them. It returns false if there is no such step.
func (w *parts) Opens(s Step) (pods, lastStep int, ok bool) {
	r, _ := w.Rollout(s.Workload)
	return r.Shape.Opens(s.Step)
}
