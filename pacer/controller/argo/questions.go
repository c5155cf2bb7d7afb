package argo

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Questions are the steps that callers asked about. The gate adds them, and the cycle answers them. Questions are safe
// for concurrent use.
type Questions struct {
	clock   clock.PassiveClock
	wake    func()      // tells the cycle that there is a new question
	leading atomic.Bool // this replica takes turns

	mu     sync.Mutex
	byStep map[workload.Step]*question
}

type question struct {
	waitingSince time.Time
	askedAt      time.Time // the last time
	answer       Answer
	answered     chan struct{} // closed once there is an answer
	first        sync.Once
}

// NewQuestions returns no questions. They call wake when a new one comes.
func NewQuestions(clk clock.PassiveClock, wake func()) *Questions {
	return &Questions{clock: clk, wake: wake, byStep: map[workload.Step]*question{}}
}

// Lead notes whether this replica takes turns, and forgets all questions: only the leader can answer them.
func (q *Questions) Lead(leading bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.leading.Store(leading)
	for _, asked := range q.byStep {
		asked.settle(Hold(core.NotLeader, RetryLeader))
	}
	q.byStep = map[workload.Step]*question{}
}

// settle sets the answer, and wakes callers that wait for the first one.
func (asked *question) settle(answer Answer) {
	asked.answer = answer
	asked.first.Do(func() { close(asked.answered) })
}

// ask returns the answer for a step. It waits a moment for the first one, so a step with budget goes on at once.
func (q *Questions) ask(ctx context.Context, step workload.Step, waitingSince time.Time) Answer {
	asked, isNew := q.note(step, waitingSince)
	if isNew {
		q.wake()
	}
	select {
	case <-asked.answered:
	case <-time.After(intake.FirstAnswerWithin):
	case <-ctx.Done():
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return asked.answer
}

// Note notes that somebody waits at a step, and since when.
func (q *Questions) Note(step workload.Step, waitingSince time.Time) { q.note(step, waitingSince) }

func (q *Questions) note(step workload.Step, waitingSince time.Time) (asked *question, isNew bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	asked = q.byStep[step]
	isNew = asked == nil
	if isNew {
		asked = &question{waitingSince: waitingSince, answered: make(chan struct{}), answer: Hold(core.WaitingForReading, RetryLeader)}
		q.byStep[step] = asked
	}
	asked.askedAt = q.clock.Now()
	return asked, isNew
}

// Waiter is a step at which somebody waits, and since when.
type Waiter struct {
	Step  workload.Step
	Since time.Time
}

// Pending returns the steps at which somebody waits, the longest first. Steps that nobody has asked about for
// [intake.QuestionTTL] are forgotten, and returned as lost.
func (q *Questions) Pending(now time.Time) (live []Waiter, lost []workload.Step) {
	q.mu.Lock()
	defer q.mu.Unlock()
	// Each name is built once, because sorting 1,000 steps compares about 10,000 pairs in every cycle.
	type named struct {
		waiter Waiter
		name   string
	}
	waiting := make([]named, 0, len(q.byStep))
	for step, asked := range q.byStep {
		if now.Sub(asked.askedAt) > intake.QuestionTTL {
			lost = append(lost, step)
			asked.settle(Hold(core.Unverified, retryUnverified))
			delete(q.byStep, step)
			continue
		}
		waiting = append(waiting, named{waiter: Waiter{Step: step, Since: asked.waitingSince}, name: step.String()})
	}
	slices.SortFunc(waiting, func(a, b named) int {
		return cmp.Or(a.waiter.Since.Compare(b.waiter.Since), cmp.Compare(a.name, b.name))
	})
	for _, w := range waiting {
		live = append(live, w.waiter)
	}
	slices.SortFunc(lost, func(a, b workload.Step) int { return cmp.Compare(a.String(), b.String()) })
	return live, lost
}

// withQuestion calls do with the question about a step, if there is one.
func (q *Questions) withQuestion(step workload.Step, do func(*question)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if asked := q.byStep[step]; asked != nil {
		do(asked)
	}
}

// Answer answers the question about a step.
func (q *Questions) Answer(step workload.Step, answer Answer) {
	q.withQuestion(step, func(asked *question) { asked.settle(answer) })
}

// Doubt sets an answer that may be another one in a moment. A caller who waits for the first answer goes on waiting.
func (q *Questions) Doubt(step workload.Step, answer Answer) {
	q.withQuestion(step, func(asked *question) { asked.answer = answer })
}

// Allowed reports whether the last answer for a step was to go on.
func (q *Questions) Allowed(step workload.Step) bool { return q.Decision(step) == workload.Allow }

// Decision returns the decision in the last answer for a step. It is empty if nobody waits there.
func (q *Questions) Decision(step workload.Step) (decision string) {
	q.withQuestion(step, func(asked *question) { decision = asked.answer.Decision })
	return decision
}

// End forgets a step at which nobody waits any more.
func (q *Questions) End(step workload.Step) {
	q.withQuestion(step, func(asked *question) {
		asked.settle(Hold(core.Unverified, retryUnverified))
		delete(q.byStep, step)
	})
}
