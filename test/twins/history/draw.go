package history

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Draw returns the history of a seed.
func Draw(seed uint64) History {
	dice := rand.New(rand.NewPCG(seed, 0))
	// Most can overlap in a rolling update that deletes first, because it creates pods while others are kept.
	kind := oneOf(dice, append(kinds(), NoSurge, NoSurge, NoSurge, StatefulSet, Recreate)...)
	for {
		h := drawWorkload(dice, kind)
		h.Steps = drawSteps(dice, h.Replicas)
		if h.Validate() == nil {
			if dice.IntN(3) == 0 {
				h.Steps = withWebhook(dice, h.Steps)
			}
			return h
		}
	}
}

// withWebhook has another team's webhook get into trouble before some step. It recovers after a later one, or when the history ends.
func withWebhook(dice *rand.Rand, steps []Step) []Step {
	steps[len(steps)-1].Wait = oneOf[time.Duration](dice, 4, 12, 20) * time.Second
	begin := dice.IntN(len(steps))
	if end := begin + 1 + dice.IntN(len(steps)-begin); end < len(steps) {
		steps = slices.Insert(steps, end, Step{Verb: WebhookRecovers})
	}
	return slices.Insert(steps, begin, Step{Verb: oneOf(dice, WebhookFails, WebhookSlow, WebhookRejects)})
}

func drawWorkload(dice *rand.Rand, kind Kind) History {
	h := History{Kind: kind, Replicas: oneOf(dice, 1, 1, 1, 2, 2, 3, 3, 1+dice.IntN(maxReplicas))}
	// Pods may stop one after another, so larger workloads get shorter shutdowns.
	h.Stop = min(oneOf[time.Duration](dice, 0, 0, 0, 10, 40, 40), 80/time.Duration(h.Replicas)) * time.Second
	for _, t := range traits() {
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
	broken := plot{beginning: []Verb{Break}, endings: []Verb{Revert, Push, Release}}
	p := oneOf(dice, sound, sound, broken, broken, broken,
		plot{beginning: []Verb{Outage, sound.beginning[0]}, endings: []Verb{Recover, Revert}},
		plot{beginning: []Verb{SpendQuota, Release}},
	)
	var steps []Step
	for _, verb := range p.beginning {
		steps = append(steps, Step{Verb: verb})
	}
	then := func(next Step) {
		steps[len(steps)-1].Wait = oneOf[time.Duration](dice, 1, 2, 4, 7, 12, 20, 45) * time.Second
		steps = append(steps, next)
	}
	for range dice.IntN(4) {
		next := Step{Verb: oneOf(dice, Release, Break, Revert, Restart, Pause, Scale, Scale, Delete, DeleteOther, Evict, Fail, Fail, Fail, Outage, SpendQuota)}
		if next.Verb == Scale {
			next.Replicas = max(1, replicas+oneOf(dice, -2, -1, 1, 2))
		}
		then(next)
	}
	if len(p.endings) > 0 {
		then(Step{Verb: oneOf(dice, p.endings...)})
	}
	if (History{Steps: steps}).Does(Pause) {
		then(Step{Verb: Resume})
	}
	return steps
}

func oneOf[T any](dice *rand.Rand, choices ...T) T { return choices[dice.IntN(len(choices))] }
