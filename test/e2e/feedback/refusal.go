//go:build linux

package feedback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// refusal is a rollout on a registry that refuses everything for a while.
type refusal struct {
	*scene
	names []string
	// The registry refused from began to ended. The account was paused in the turn at pausedByTurn,
	// which was over when that was seen, at seenPaused.
	began, ended, pausedByTurn, seenPaused time.Time
	// firstRefused is when the first request met the fault. On a busy machine that is long after began.
	firstRefused time.Time
}

// awaitPaused waits until the account is in one of the states.
func (st *refusal) awaitPaused(ctx context.Context, states ...string) error {
	b, seen, err := awaitBreaker(ctx, st.scene, states...)
	if err != nil {
		return err
	}
	if b.Kept == nil || b.Kept.Since == nil {
		return fmt.Errorf("a breaker that is not ok does not keep since when: %+v", b)
	}
	st.pausedByTurn, st.seenPaused = b.Kept.Since.Time, seen
	return nil
}

// faultUntil returns a fault that tells clients when it ends, if it tells them anything.
type faultUntil func(until time.Time) registry.Fault

// refuseSecondWave starts a rollout and makes the registry refuse as soon as the second wave pulls.
// lift ends that.
func refuseSecondWave(ctx context.Context, s *scene, apps int, inject func(registry.Fault) func(), how faultUntil) (st *refusal, lift func(), err error) {
	st = &refusal{scene: s}
	if st.names, err = s.Fleet(ctx, apps); err != nil {
		return nil, nil, err
	}
	if _, err := s.AwaitCharged(ctx, stage.Limit+1); err != nil {
		return nil, nil, err
	}
	// The promised end counts from the first refusal, or it could pass before a slow node pulls.
	first := how(time.Time{})
	first.Name = "first refusal of " + s.Name
	first.Answer.RetryAfter.After = cmp.Or(first.Answer.RetryAfter.After, throttledFor)
	st.began = time.Now()
	liftFirst := inject(first)
	defer liftFirst()
	refused, err := s.Registry.Log().Wait(ctx, 1, registry.Filter{Fault: first.Name})
	if err != nil {
		return nil, nil, fmt.Errorf("waiting for the first refusal: %w", err)
	}
	st.firstRefused = refused[0].Time
	return st, inject(how(st.saidEnd())), nil
}

// saidEnd is when the registry has promised to serve again. On a busy machine the fault may end
// later, and then it says nothing.
func (st *refusal) saidEnd() time.Time { return st.firstRefused.Add(throttledFor) }

// end waits until the promised end and ends the fault.
func (st *refusal) end(ctx context.Context, lift func()) error {
	err := stage.Pass(ctx, time.Until(st.saidEnd()))
	lift()
	st.ended = time.Now()
	return err
}

// checkContained returns an error unless only pulls under way, or pods tried one at a time, were
// refused. If mayTry is false, no pod may have been released after the turn that saw the first
// refusal.
func (st *refusal) checkContained(ctx context.Context, r *suite.Report, mayTry bool) error {
	seen, err := failedPulls(st.witness, "")
	if err != nil {
		return err
	}
	if len(seen) == 0 {
		return errors.New("no pull failed: nothing is proved")
	}
	for _, f := range seen {
		if got := feedback.Classify(f.Waiting, f.Message, st.Host.Name()).Class; got != feedback.Throttled {
			err = errors.Join(err, fmt.Errorf("a refusal is taken for %s: %s", got, f.Message))
		}
	}
	released, also := st.witness.Releases()
	if err = errors.Join(err, also); err != nil {
		return err
	}
	after := releasedBetween(released, seen[0].At, st.ended)
	tries := releasedBetween(after, st.seenPaused, st.ended)
	r.Note("tried", len(tries))
	if n := countDecisions(tries); n < len(tries) {
		err = fmt.Errorf("%d pods were let go to try by %d decisions, want one at a time", len(tries), n)
	}
	if releasedLate := releasedBetween(released, st.pausedByTurn, st.ended); len(releasedLate) > 0 && !mayTry {
		err = fmt.Errorf("%d pods were let go from the turn on that took a refusal in, want none: the first is %+v", len(releasedLate), releasedLate[0])
	}
	if !mayTry {
		err = errors.Join(err, st.checkNotBound(released, r))
	}
	served := 0
	for _, chargedAt := range st.chargedAt() {
		if chargedAt.Before(st.began) {
			served++
		}
	}
	underWay := len(releasedBetween(released, time.Time{}, st.ended)) - served
	limit := underWay * triesWithin(st.ended.Sub(st.began)) * requestsPerPull
	r.Note("under_way", underWay)
	r.Note("let_go_after", len(after))
	if got := st.Throttled(time.Time{}); got == 0 || got > limit {
		err = errors.Join(err, fmt.Errorf("the nodes met %d answers of 429, want some and %d at most: %d for each of %d tries of %d pulls under way",
			got, limit, requestsPerPull, triesWithin(st.ended.Sub(st.began)), underWay))
	}
	if got := st.Throttled(st.ended); got > 0 {
		err = errors.Join(err, fmt.Errorf("the nodes met %d answers of 429 after the registry stopped refusing, want 0", got))
	}
	if got, want := st.Charges(""), int64(len(st.names)*stage.Nodes); got != want {
		err = errors.Join(err, fmt.Errorf("the nodes were charged %d units, want %d", got, want))
	}
	return err
}

// checkNotBound returns an error if a pod got a node while the account was paused, unless it had
// been released before.
func (st *refusal) checkNotBound(gone []stage.Release, r *suite.Report) error {
	bound, err := st.witness.Sights(func(s stage.Sight) bool { return s.Bound && s.At.After(st.seenPaused) && s.At.Before(st.ended) })
	r.Note("bound_after", len(bound))
	before := map[string]bool{}
	for _, g := range releasedBetween(gone, time.Time{}, st.seenPaused) {
		before[g.Pod] = true
	}
	for _, b := range bound {
		if !before[st.Name+"/"+b.Pod] {
			err = errors.Join(err, fmt.Errorf("%s was bound %s after the account was paused, and not let go before", b.Pod, b.At.Sub(st.seenPaused)))
		}
	}
	return err
}

// readingInterval is the longest time between readings while pods wait.
const readingInterval = 20 * time.Second

// checkResumed returns an error unless the first pod started soon after it could be served: within
// one interval of readings after the registry served again, had room for one more pull as far as
// Pace knew, and no longer asked to be left alone.
func (st *refusal) checkResumed(ctx context.Context, r *suite.Report) error {
	released, err := st.witness.Releases()
	if err != nil {
		return err
	}
	later := releasedBetween(released, st.ended, time.Now())
	if len(later) == 0 {
		return errors.New("no pod was left to go when the registry served again: nothing is proved")
	}
	arrived, err := st.arrivedAt()
	if err != nil {
		return err
	}
	asked, err := st.askedUntil(later[0].At)
	if err != nil {
		return err
	}
	roomAt := nextRoom(pulls{charged: st.chargedAt(), arrived: arrived}, st.ended, len(releasedBetween(released, time.Time{}, st.ended)))
	waited := min(later[0].At.Sub(roomAt), later[0].At.Sub(asked))
	r.Note("refilled_after", roomAt.Sub(st.ended).Round(100*time.Millisecond))
	r.Note("asked_until", asked.Sub(st.ended).Round(100*time.Millisecond))
	r.Note("resumed_after", waited.Round(100*time.Millisecond))
	r.Note("seen_after", st.seenPaused.Sub(st.began).Round(100*time.Millisecond))
	if waited > readingInterval {
		return fmt.Errorf("the first pod went %s after it could be served, want %s at most", waited, readingInterval)
	}
	return nil
}

// askedUntil returns until when the registry asked to be left alone, as far as Pace could know at
// that time. It is at least the end of the fault. The registry named a number of seconds, or else
// Pace waits as long as its breaker does at most. Pace counts from when it sees the failure, and
// kubelets on a busy machine report it late.
func (st *refusal) askedUntil(before time.Time) (time.Time, error) {
	seen, err := failedPulls(st.witness, "")
	type answer struct {
		pod   string
		after time.Duration
	}
	known := map[answer]bool{}
	until := st.ended
	for _, f := range seen {
		a := answer{f.Pod, feedback.Classify(f.Waiting, f.Message, st.Host.Name()).RetryAfter}
		if known[a] || f.At.After(before) {
			continue // a kubelet repeats the same message while it backs off
		}
		known[a] = true
		if end := f.At.Add(cmp.Or(a.after, hastyBreaker().Max.Duration)); end.After(until) {
			until = end
		}
	}
	return until, err
}

// chargedAt returns when the registry charged each pull, in order.
func (st *refusal) chargedAt() []time.Time {
	f := st.Own()
	f.Kind, f.Charged = registry.ManifestGET, true
	var out []time.Time
	for _, e := range st.Registry.Log().Entries(f) {
		out = append(out, e.Time)
	}
	return out
}

// arrivedAt returns when each pod was seen to have its image, in order.
func (st *refusal) arrivedAt() (out []time.Time, err error) {
	seen, err := st.witness.Sights(func(s stage.Sight) bool { return s.Arrived && slices.Contains(st.names, s.App) })
	for _, s := range seen {
		out = append(out, s.At)
	}
	return out, err
}
