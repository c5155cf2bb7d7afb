package history

import (
	"math/rand/v2"
	"slices"
	"time"
)

// lostImageEvery gives lost images the seeds that end in 9. A throw of the dice would change the history of every other seed.
const lostImageEvery = 10

// Of every 20 seeds, one goes to each of three subjects that the other draws rarely meet.
const (
	subjectEvery       = 20
	wavesSeed          = 3
	heldRecreateSeed   = 7
	blockedReleaseSeed = 13
)

// Draw returns the history of a seed.
func Draw(seed uint64) History {
	dice := rand.New(rand.NewPCG(seed, 0))
	if seed%lostImageEvery == lostImageEvery-1 {
		return drawLostImage(dice)
	}
	switch seed % subjectEvery {
	case wavesSeed:
		return drawWaves(dice)
	case heldRecreateSeed:
		return drawHeldRecreate(dice)
	case blockedReleaseSeed:
		return drawBlockedRelease(dice)
	}
	// Most can overlap in a rolling update that deletes first, because it creates pods while others are kept.
	kind := oneOf(dice, append(kinds(), NoSurge, NoSurge, NoSurge, StatefulSet, StatefulSet, Parallel, Recreate)...)
	// Each history has at most one further subject, because a person who meets several at once is rare.
	widen := oneOf(dice, nil, nil, nil, nil, withWebhook, withWebhook, withDrain, withLostNode, withPaceAway, withPaceAway, withLimit, withLimit)
	for {
		h := drawWorkload(dice, kind)
		h.Steps = drawSteps(dice, h.Replicas)
		if widen != nil {
			widen(dice, &h)
		}
		if h.Validate() == nil {
			if dice.IntN(4) == 0 {
				h.Traits = append(h.Traits, SlowImage)
			}
			return h
		}
	}
}

// drawLostImage returns a history in which the running image is deleted or denied, and pods are then needed on other nodes. The
// workload leaves some nodes without a copy.
func drawLostImage(dice *rand.Rand) History {
	kind := oneOf(dice, append(kinds(), Rolling, Rolling, Rolling, Rolling, NoSurge, Recreate)...)
	widen := oneOf(dice, nil, nil, nil, nil, withWebhook, withDrain, withLostNode, withPaceAway)
	for {
		h := drawWorkload(dice, kind)
		h.Replicas = min(h.Replicas, Nodes-1)
		h.Steps = []Step{{Verb: oneOf(dice, DeleteImage, DenyImage), Wait: drawWait(dice)}}
		for range 1 + dice.IntN(3) {
			next := Step{Verb: oneOf(dice, Scale, Scale, Scale, Scale, Delete, Evict, Fail, Restart, Release), Wait: oneOf(dice, drawWait(dice), time.Minute)}
			if next.Verb == Scale {
				next.Replicas = max(1, h.Replicas+oneOf(dice, -1, 1, 2, 4))
			}
			h.Steps = append(h.Steps, next)
		}
		if dice.IntN(2) == 0 { // otherwise the image returns when the history ends
			h.Steps = append(h.Steps, Step{Verb: Recover, Wait: oneOf(dice, drawWait(dice), 3*time.Minute)})
		}
		if widen != nil {
			widen(dice, &h)
		}
		if h.Validate() == nil {
			return h
		}
	}
}

// drawWaves returns a history of a workload that is large enough for waves, and for a pause on its rate of failures.
func drawWaves(dice *rand.Rand) History {
	kind := oneOf(dice, append(kinds(), Rolling, Rolling, Rolling, Rolling, SurgeOnly, AllUnavailable)...)
	widen := oneOf(dice, nil, nil, nil, withDrain, withLostNode, withPaceAway, withLimit)
	for {
		h := drawWorkload(dice, kind)
		h.Replicas = Nodes + dice.IntN(maxReplicas-Nodes+1)
		h.Stop = min(h.Stop, 10*time.Second)
		h.Traits = append(h.Traits, Waves)
		h.Steps = drawSteps(dice, h.Replicas)
		if widen != nil {
			widen(dice, &h)
		}
		if h.Validate() == nil {
			return h
		}
	}
}

// drawHeldRecreate returns a history in which a held Recreate release is paused or undone. Which version that starts depends on the
// earlier ones, so some have been rolled out and rolled back before.
func drawHeldRecreate(dice *rand.Rand) History {
	for {
		h := drawWorkload(dice, Recreate)
		rolledOut := h.Stop + 20*time.Second
		for _, verb := range oneOf(dice, nil, []Verb{Release}, []Verb{Release, Revert}, []Verb{Release, Revert}) {
			h.Steps = append(h.Steps, Step{Verb: verb, Wait: rolledOut})
		}
		then := func(verbs ...Verb) {
			for _, verb := range verbs {
				h.Steps = append(h.Steps, Step{Verb: verb, Wait: drawWait(dice)})
			}
		}
		then(oneOf(dice, []Verb{Break}, []Verb{Break}, []Verb{Break, Break}, []Verb{Release}, []Verb{Outage, Revert})...)
		// A pause that meets the twin's shutdown cancels its release by accident, so a lasting hold outlasts that shutdown.
		if h.Does(Break, Outage) {
			h.Steps[len(h.Steps)-1].Wait += h.Stop + 2*time.Second
		}
		then(oneOf(dice, nil, nil, []Verb{ControllerStops}, []Verb{PaceStops})...)
		then(oneOf(dice, []Verb{Undo}, []Verb{Pause}, []Verb{Pause, Push}, []Verb{Pause, Release}, []Verb{Pause, Revert}, []Verb{Pause, Fail})...)
		if h.Does(Pause) {
			h.Steps[len(h.Steps)-1].Wait = oneOf(dice, drawWait(dice), rolledOut, 6*time.Minute) // the failsafe acts within 5 minutes
			then(Resume)
		}
		h.Steps[len(h.Steps)-1].Wait = 0
		if h.Validate() == nil {
			return h
		}
	}
}

// drawBlockedRelease returns a sound release whose pods block their nodes while they shut down slowly, so that it matters which node each
// new pod gets. Any further step would widen the margins of the verdict.
func drawBlockedRelease(dice *rand.Rand) History {
	return History{
		Kind: oneOf(dice, NoSurge, NoSurge, NoSurgeHalf), Replicas: 2 + dice.IntN(Nodes-1), Stop: oneOf[time.Duration](dice, 26, 40) * time.Second,
		Traits: []Trait{oneOf(dice, AntiAffinity, HostPort)}, Steps: []Step{{Verb: Release}},
	}
}

func drawWorkload(dice *rand.Rand, kind Kind) History {
	h := History{Kind: kind, Replicas: oneOf(dice, 1, 1, 2, 2, 3, 3, 3, 1+dice.IntN(maxReplicas))}
	// Pods may stop one after another, so larger workloads get shorter shutdowns.
	h.Stop = min(oneOf[time.Duration](dice, 0, 0, 0, 10, 40, 40), 80/time.Duration(h.Replicas)) * time.Second
	for _, t := range workloadTraits() {
		if dice.IntN(5) == 0 {
			h.Traits = append(h.Traits, t)
		}
	}
	return h
}

// drawSteps returns a release, what happens during it, and how a person ends its trouble. Steps in a uniform order would rarely meet a
// hold, and a last release in every history would restart the rollouts that have stalled.
func drawSteps(dice *rand.Rand, replicas int) []Step {
	type plot struct{ beginning, endings []Verb }
	sound := plot{beginning: []Verb{oneOf(dice, Release, Release, Restart)}}
	broken := plot{beginning: []Verb{oneOf(dice, Break, Break, Break, BreakAccount)}, endings: []Verb{Revert, Undo, Push, Release}}
	p := oneOf(dice, sound, sound, broken, broken, broken, broken,
		plot{beginning: []Verb{Outage, sound.beginning[0]}, endings: []Verb{Recover, Revert}},
		plot{beginning: []Verb{SpendQuota, Release}},
	)
	var steps []Step
	for _, verb := range p.beginning {
		steps = append(steps, Step{Verb: verb})
	}
	then := func(next Step) {
		steps[len(steps)-1].Wait = drawWait(dice)
		steps = append(steps, next)
	}
	for range dice.IntN(4) {
		next := Step{Verb: oneOf(dice, Release, Break, Revert, Undo, Restart, Pause, Scale, Scale, Outage, SpendQuota,
			Delete, DeleteOther, Evict, EvictOther, Fail, Fail, Unready, UnreadyOther, UnreadyOther)}
		if next.Verb == Scale {
			next.Replicas = max(1, replicas+oneOf(dice, -2, -1, 1, 2))
		}
		then(next)
	}
	if len(p.endings) > 0 {
		then(Step{Verb: oneOf(dice, p.endings...)})
		// A virtual hour costs as much as ten other histories, so few holds last that long.
		if dice.IntN(100) == 0 {
			steps[len(steps)-2].Wait = oneOf[time.Duration](dice, 20, 70, 130) * time.Minute
		}
	}
	if (History{Steps: steps}).Does(Pause) {
		then(Step{Verb: Resume})
	}
	return steps
}

func drawWait(dice *rand.Rand) time.Duration {
	return oneOf[time.Duration](dice, 1, 2, 4, 7, 12, 20, 45) * time.Second
}

// withWebhook has another team's webhook get into trouble before some step. It recovers after a later one, or when the history ends.
func withWebhook(dice *rand.Rand, h *History) {
	h.Steps[len(h.Steps)-1].Wait = oneOf[time.Duration](dice, 4, 12, 20) * time.Second
	begin := dice.IntN(len(h.Steps))
	if end := begin + 1 + dice.IntN(len(h.Steps)-begin); end < len(h.Steps) {
		h.Steps = slices.Insert(h.Steps, end, Step{Verb: WebhookRecovers})
	}
	h.Steps = slices.Insert(h.Steps, begin, Step{Verb: oneOf(dice, WebhookFails, WebhookSlow, WebhookRejects)})
}

// interrupt inserts steps after some step, and before the last if there are several.
func (h *History) interrupt(dice *rand.Rand, steps ...Step) {
	at := 1 + dice.IntN(max(1, len(h.Steps)-1))
	if h.Steps[at-1].Wait == 0 {
		h.Steps[at-1].Wait = drawWait(dice)
	}
	h.Steps = slices.Insert(h.Steps, at, steps...)
}

// withDrain lets half of the drains outlast the default maxDrainHold of 10 minutes before the history goes on.
func withDrain(dice *rand.Rand, h *History) {
	if h.Kind.IsDaemonSet() {
		withLostNode(dice, h)
		return
	}
	h.interrupt(dice, Step{Verb: oneOf(dice, drainVerbs()...), Wait: oneOf(dice, drawWait(dice), 13*time.Minute)})
}

// withLostNode has a node away for a reboot, until it is NotReady after 50 s, or until its pods are evicted 5 minutes later.
func withLostNode(dice *rand.Rand, h *History) {
	away := oneOf(dice, 20*time.Second, 90*time.Second, 90*time.Second, 7*time.Minute)
	h.interrupt(dice, Step{Verb: oneOf(dice, NodeLost, NodeShutsDown), Wait: away}, Step{Verb: NodeReturns, Wait: drawWait(dice)})
}

func withPaceAway(dice *rand.Rand, h *History) {
	steps := []Step{{Verb: oneOf(dice, PaceRestarts, PaceCrashes, ControllerStops, PaceStops, PaceRemoved), Wait: drawWait(dice)}}
	if verb := steps[0].Verb; (verb == ControllerStops || verb == PaceStops) && dice.IntN(2) == 0 {
		steps = append(steps, Step{Verb: PaceStarts, Wait: drawWait(dice)})
	}
	h.interrupt(dice, steps...)
}

// withLimit has several workloads and Jobs share a rate limit, which ranges from too few pulls for one release to enough for all.
func withLimit(dice *rand.Rand, h *History) {
	h.Limit = Limit{Source: oneOf(dice, sources()...), Pulls: oneOf(dice, 4, 6, 10, 20, 40), Window: oneOf[time.Duration](dice, 1, 2) * time.Minute}
	h.Others = 1 + dice.IntN(2)
	for range 1 + dice.IntN(3) {
		step := Step{Verb: oneOf(dice, ReleaseOthers, ReleaseOthers, ScaleOthers, Job), Wait: drawWait(dice)}
		if step.Verb.takesNumber() {
			step.Replicas = 1 + dice.IntN(6)
		}
		h.Steps = slices.Insert(h.Steps, dice.IntN(len(h.Steps)), step)
	}
}

func oneOf[T any](dice *rand.Rand, choices ...T) T { return choices[dice.IntN(len(choices))] }
