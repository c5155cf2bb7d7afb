package policy

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// steps answers the gates of Rollouts. Its claims are steps that wait, and released ones whose pods have not all come.
type steps struct {
	*feed
	workloads *workloads
	pods      *pods
	admission *admission
	intake.Steps[model.Step]
	groups map[model.Step]*group // of the pods that a claimed step makes
	asked  []model.Step          // questions that the next cycle answers
}

type stepClaim = intake.Claim[model.Step]

func (s *steps) reset() {
	s.Steps = intake.Steps[model.Step]{Progress: s.progress, Stand: s.standIn}
	s.groups, s.asked = map[model.Step]*group{}, nil
}

// ask takes in a question of a gate, as POST /v1/gate does. A claimed step gets the answer of the last cycle, any other
// one that of the next cycle, or "wait" if that takes too long. A policy that only watches has nothing to decide.
func (s *steps) ask(step model.Step) {
	if !s.enforce {
		why := s.admission.judge(s.workloads.all[step.Workload], step.Revision, 0)
		s.world.AnswerStep(step, model.Answer{Allow: true, Why: string(why)}, 0)
		return
	}
	if c := s.Of(step); c != nil {
		s.answer(c)
		return
	}
	s.asked = append(s.asked, step)
	s.signal()
	if s.cycleAt > s.world.Now()+intake.FirstAnswerWithin {
		s.world.AnswerStep(step, model.Answer{Why: string(core.WaitingForReading)}, intake.FirstAnswerWithin)
	}
}

func (s *steps) answer(c *stepClaim) {
	s.world.AnswerStep(c.Step, model.Answer{Allow: !c.Held(), Why: string(c.Reason)}, 0)
}

// announceClaims brings all claims up to date, and claims the steps that somebody asked about.
func (s *steps) announceClaims() {
	now := s.now()
	for _, c := range s.Quiet(now, intake.QuestionTTL) {
		s.End(now, c)
	}
	s.Check(now, func(model.Step) bool { return true })
	for _, step := range s.asked {
		if s.Of(step) == nil {
			s.claim(now, step)
		}
	}
}

// claim has a step wait for its budget, or answers at once that it need not.
func (s *steps) claim(now time.Time, step model.Step) {
	progress := s.progress(step)
	if !progress.Waits {
		return
	}
	w := s.workloads.all[step.Workload]
	s.workloads.observe(w)
	allowedBy := s.admission.judge(w, step.Revision, plan.StandIns(progress.Opens, progress.Live))
	if allowedBy == "" {
		rollout, _ := s.world.Rollout(step.Workload)
		c := s.newClaim(*rollout.Waits)
		if s.Add(now, c) {
			return
		}
		s.Drop(now, c)
		allowedBy = core.Warm
	}
	s.world.AnswerStep(step, model.Answer{Allow: true, Why: string(allowedBy)}, 0)
}

func (s *steps) newClaim(g model.Gate) *stepClaim {
	w := s.workloads.all[g.Workload]
	r := w.revision(g.Revision)
	lane := engine.LaneOf(w.GoesBack(r), math.MaxInt, r.Served) // never a repair
	s.groups[g.Step] = s.workloads.groups[s.workloads.group(w, g.Revision, lane)]
	return &stepClaim{Step: g.Step, Since: clock(g.Since), Until: clock(g.Since + s.policy.HoldFor(w.class)), Reason: core.WaitingForReading}
}

func (s *steps) progress(step model.Step) intake.Progress {
	rollout, _ := s.world.Rollout(step.Workload)
	workload := s.world.Workload(step.Workload)
	opens, lastStep, ok := s.world.Opens(step)
	return intake.Progress{
		Underway: ok && rollout.Underway && workload.Revision == step.Revision,
		Waits:    rollout.Waits != nil && rollout.Waits.Step == step,
		Behind:   rollout.Step > lastStep,
		Opens:    opens, Live: workload.Current,
	}
}

// standIn tells of a pod that stands in for number i of a step until that one comes: held while the step waits, and
// on its way afterwards.
func (s *steps) standIn(_ time.Time, c *stepClaim, i int, existed, exists bool) {
	g, id := s.groups[c.Step], standInName(c.Step, i)
	if existed != exists {
		change := 1
		if existed {
			change = -1
		}
		g.pods += change
		if c.Held() {
			s.admission.count(g.workload, change)
		}
	}
	if !exists {
		s.tell(engine.Event{PodGone: id})
		s.workloads.forgetEmpty(g)
		return
	}
	if !g.known {
		s.workloads.announceGroup(g)
	}
	pod := engine.Pod{ID: id, Group: g.announced.ID, Created: c.Since, Phase: engine.PodGated, HoldUntil: c.Until}
	if !c.Held() {
		pod.Phase, pod.HoldUntil, pod.ReleasedAt = engine.PodUnbound, time.Time{}, c.Released
	}
	if c.Idle {
		pod.Phase = engine.PodUnschedulable
	}
	s.announcePod(&pod)
}

func standInName(step model.Step, i int) core.PodID {
	return core.PodID(fmt.Sprintf("step-%06d-%06d-%04d-%04d", step.Workload, step.Revision, step.Step, i))
}

// waiting returns the claim that waits with pods of this group, or nil.
func (s *steps) waiting(g *group) *stepClaim {
	i := slices.IndexFunc(s.Claims, func(c *stepClaim) bool { return c.Held() && s.groups[c.Step] == g })
	if i < 0 {
		return nil
	}
	return s.Claims[i]
}

// release lets a step go on.
func (s *steps) release(c *stepClaim, r engine.Release, decision string) {
	s.admission.count(s.workloads.all[c.Step.Workload], -c.StandIns)
	for i := range c.StandIns {
		s.tell(engine.Event{Released: new(r.Booking(standInName(c.Step, i), decision))})
	}
	now := s.now()
	s.Go(now, c, now, r.Reason)
}

// markPod notes on a pod of a Rollout when its step was released.
func (s *steps) markPod(id model.PodID) {
	if released := s.releasedAt(id); !released.IsZero() {
		s.pods.states[id].released = sinceStart(released)
	}
}

// releasedAt returns when the step was released that pays for a pod. Zero: none does.
func (s *steps) releasedAt(id model.PodID) time.Time {
	pod := s.world.Pod(id)
	sameRollout := func(step model.Step) bool { return step.Workload == pod.Workload && step.Revision == pod.Revision }
	return s.ReleaseOf(clock(pod.Created), sameRollout)
}

// answerAsked answers the questions of the last cycle, and keeps why other steps wait. It returns when the first released
// step has been quiet for too long.
func (s *steps) answerAsked(d engine.Decision) (next time.Duration) {
	next = never
	for _, c := range s.Claims {
		hold := slices.IndexFunc(d.Holds, func(h engine.Hold) bool { return h.Group == s.groups[c.Step].announced.ID })
		if hold >= 0 && c.Held() {
			c.Reason = d.Holds[hold].Reason
		}
		if !c.Held() && !c.Idle {
			next = min(next, sinceStart(c.Heard)+intake.QuestionTTL+1)
		}
	}
	for _, step := range s.asked {
		if c := s.Of(step); c != nil {
			s.answer(c)
		}
	}
	s.asked = s.asked[:0]
	return next
}

// claimAgain finds released and waiting steps after a restart, as a controller does from AnalysisRuns. It returns the
// waiting ones. Pods that have come are marked, so that nothing is booked twice.
func (s *steps) claimAgain() (waiting []model.Step) {
	for i, w := range s.workloads.all {
		if w == nil || w.spec.Kind != scenario.Rollout {
			continue
		}
		rollout, _ := s.world.Rollout(model.WorkloadID(i))
		for _, g := range rollout.Passed {
			c := s.newClaim(g)
			c.Released, c.Reason = clock(g.Through), core.Budget
			s.Add(s.now(), c)
		}
		if rollout.Waits != nil {
			waiting = append(waiting, rollout.Waits.Step)
		}
	}
	for id := 0; id < len(s.pods.states) && len(s.Claims) > 0; id++ {
		if s.pods.states[id].group != model.None && s.pods.group(model.PodID(id)).workload.spec.Kind == scenario.Rollout {
			s.markPod(model.PodID(id))
		}
	}
	return waiting
}
