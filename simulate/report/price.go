package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// lossesThatMatter returns the losses that somebody might act on. [Result.Details] has the others too.
func (r Result) lossesThatMatter(p, other Policy) []loss {
	oneBurst := r.inOneBurst(p, other)
	return slices.DeleteFunc(losses(p, other, worseBy), func(l loss) bool {
		if l.rule.topic == ofWorkloads && !oneBurst {
			return true // it says which workload the last event happened to hit
		}
		return !l.matters()
	})
}

func (l loss) matters() bool {
	if l.id.runs != "" && l.id.runs != inMedianRun {
		return false // an extreme of many runs
	}
	more := math.Abs(l.now - l.before)
	switch l.id.path {
	case string(byLastPod), string(byLongestWait):
		return more >= noticeable
	case string(byMeanWait):
		return more >= max(noticeable, l.before/10)
	case "workloads[].restarts":
		return false // the sum is compared
	case "nodesPerWorkload":
		return more >= l.before/4
	case "unfinishedPods", "restarts", "kubeletRefusedPods":
		return true
	}
	switch l.rule.scale {
	case asWait, asMoment:
		return more >= max(60, l.before/5)
	case asPodSeconds:
		return more >= max(600, l.before/5) // each restart of a pod adds a few seconds
	case asShare:
		return more >= 0.1
	case asCount:
		return manyMore(l.now, l.before)
	case asNodeHours:
		return more >= 1
	}
	return true
}

// manyMore reports whether a count of pulls is higher by at least ten, and by a tenth.
func manyMore(now, before float64) bool { return now-before >= max(10, before/10) }

// price says what is worse with the policy, apart from what the result has said. It is empty if the policy changes nothing.
func (c comparison) price() string {
	effect := c.effect()
	var phrases []string
	for _, all := range byTopic(c.losses) {
		if !c.isInResult(all[0], effect) {
			phrases = append(phrases, c.pricePhrase(all))
		}
	}
	phrases = nonEmpty(append(phrases, c.bill())...)
	lost := effect == later || effect == mixed || effect == moreRefusals
	switch {
	case len(phrases) > 0 && lost:
		return "Further price: " + strings.Join(phrases, "; ") + "."
	case len(phrases) > 0:
		return "Price: " + strings.Join(phrases, "; ") + "."
	case lost || c.with.sameAs(c.without):
		return ""
	case effect != prePulls && len(losses(c.with, c.without, worseBy)) > 0:
		return "Price: nothing significant."
	}
	return "Price: none."
}

// isInResult reports whether the sentence about the result has covered the topic of a loss.
func (c comparison) isInResult(l loss, e effect) bool {
	switch l.rule.topic {
	case ofUnfinished, ofWaits, ofLastPod, ofWorkloads:
		return e == later || e == mixed
	case ofRefusals, ofFailures:
		return e != mixed && l.id.subject == "" && l.id.runs == ""
	}
	return false
}

// pricePhrase speaks of the losses of one topic.
func (c comparison) pricePhrase(all []loss) string {
	worst := all[0]
	switch worst.rule.topic {
	case ofAvailability:
		return fmt.Sprintf("%s availability (%s)", affected(all, "loses", "lose"), strings.Replace(worst.String(), "lowest availability", "down to", 1))
	case ofWorkloads:
		return affected(all, "is", "are") + " " + c.delay(all)
	case ofSpread:
		return spreadPhrase(all)
	case ofIdleNodes, ofBill:
		return "" // bill says what they cost
	}
	return c.with.phrase(worst, all, c.without)
}

// delay says how much later workloads are ready.
func (c comparison) delay(all []loss) string {
	most := slices.MaxFunc(all, func(a, b loss) int { return cmp.Compare(a.now-a.before, b.now-b.before) })
	if math.IsInf(most.now, 1) {
		return "ready later or never"
	}
	return "ready " + upTo(all) + Lasting(most.now-most.before) + " later"
}

// spreadPhrase names the worst kind of concentration: a lasting one comes before one that passes.
func spreadPhrase(all []loss) string {
	of := func(path string) []loss {
		return slices.DeleteFunc(slices.Clone(all), func(l loss) bool { return l.id.path != path })
	}
	if fewer := of("nodesPerWorkload"); len(fewer) > 0 {
		return fmt.Sprintf("%s on fewer nodes (%s%s instead of %s)",
			affected(fewer, "ends", "end"), downTo(fewer), Grouped(int64(fewer[0].now)), Grouped(int64(fewer[0].before)))
	}
	if crowded := of("workloads[].crowdedSeconds"); len(crowded) > 0 {
		longest := slices.MaxFunc(crowded, func(a, b loss) int { return cmp.Compare(a.now, b.now) })
		return affected(crowded, "runs", "run") + " mostly on one node for " + upTo(crowded) + Lasting(longest.now)
	}
	return affected(all, "is", "are") + " spread less evenly"
}

// affected returns the workloads that have the losses, with a verb: "web ends" or "3 workloads end".
func affected(all []loss, one, several string) string {
	subjects := map[string]bool{}
	for _, l := range all {
		subjects[l.id.subject] = true
	}
	if len(subjects) == 1 {
		return all[0].id.subject + " " + one
	}
	return countOf(int64(len(subjects)), "workload") + " " + several
}

func upTo(all []loss) string {
	if len(all) > 1 {
		return "up to "
	}
	return ""
}

func downTo(all []loss) string {
	if len(all) > 1 {
		return "down to "
	}
	return ""
}

// bill says what the nodes cost more. Idle nodes cost nothing extra if they would have run anyway.
func (c comparison) bill() string {
	more := c.with.NodeHours - c.without.NodeHours
	if more < 1 {
		return ""
	}
	return fmt.Sprintf("%.1f more node-hours", more)
}
