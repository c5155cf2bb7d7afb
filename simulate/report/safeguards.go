package report

import "slices"

// cure returns the run with Pace that shortens the downtime of rollouts most, if any does. Among runs that do about as well, the
// first counts, because it changes the least.
func (r Result) cure() (best Policy, found bool) {
	best = r.Baseline()
	for _, p := range append([]Policy{r.Main()}, r.Safeguards...) {
		if p.pullsFirst() && len(best.Downtime.InRollouts()) > 0 && byDowntime(p, best) < 0 {
			best = p
			found = true
		}
	}
	return best, found
}

// cureComesFirst returns the cure, unless the best remedy for waits does as much against the downtime.
func (r Result) cureComesFirst() (Policy, bool) {
	cure, found := r.cure()
	remedy, hasRemedy := r.recommended()
	return cure, found && (!hasRemedy || remedy.hasDowntime() && byDowntime(cure, remedy) < 0)
}

// firstChoice returns the run that the answer says to aim for first.
func (r Result) firstChoice() (Policy, bool) {
	if cure, first := r.cureComesFirst(); first {
		return cure, true
	}
	return r.recommended()
}

// cureStep says how to get the cure, and what it leads to.
func (r Result) cureStep(cure Policy) string {
	if cure.Option == "" {
		action := "use " + r.displayName(cure) + " with `pullFirst.rollouts: " + cure.Downtime.PullFirst + "`"
		return action + ", so that old pods run until the new images are pulled."
	}
	return r.step("let "+r.displayName(r.Main())+" pull first: "+cure.Action, cure)
}

// step says what a safeguard leads to. It names the time of the last pod only if that changes.
func (r Result) step(action string, safeguard Policy) string {
	before := r.Main()
	if safeguard.Alone {
		before = r.Baseline()
	}
	text := action + ". Then " + safeguard.downtimeBeside(before)
	if r.isWorthIt(safeguard, before) || r.isWorthIt(before, safeguard) {
		text += ", and " + r.compare(safeguard, before).time(r.measure())
	}
	return text + "."
}

// againstDowntime says what shortens the downtime, apart from the first step. Each entry has whole sentences.
func (r Result) againstDowntime() (steps []string) {
	r = r.schedulable()
	if cure, first := r.cureComesFirst(); cure.Option != "" && !first {
		steps = append(steps, "Alternatively, "+r.cureStep(cure))
	}
	for _, p := range r.Safeguards {
		if p.Alone && byDowntime(p, r.Baseline()) < 0 {
			steps = append(steps, r.step("To lose fewer pods without Pace, "+p.Action, p))
		}
	}
	steps = append(steps, r.beyondThePolicy()...)
	isDrained := func(d WorkloadDowntime) bool { return d.isLong() && d.Drained }
	if remedy := r.DrainRemedy(); remedy != "" {
		steps = append(steps, "To keep services up while nodes are replaced, "+remedy+" `kubectl pace drain` also pre-pulls before it evicts.")
	} else if slices.ContainsFunc(r.Main().downtimes(), isDrained) || slices.ContainsFunc(r.Baseline().downtimes(), isDrained) {
		steps = append(steps, drainAdvice)
	}
	return steps
}

// DrainRemedy names the setting of pullFirst.drains that shortens the downtime most, with what it saves and the time that it costs.
// It is empty if none helps.
func (r Result) DrainRemedy() string {
	before := r.Main()
	best := before
	for _, p := range r.DrainSettings {
		if byDowntime(p, best) < 0 {
			best = p
		}
	}
	if best.Option == before.Option {
		return ""
	}
	took := func(p Policy) string {
		if p.Downtime.ReplacedSeconds == nil {
			return "more than " + Lasting(r.HorizonSeconds)
		}
		return Lasting(*p.Downtime.ReplacedSeconds)
	}
	price := took(best) + " instead of " + took(before)
	if took(best) == took(before) {
		price = took(best) + " either way"
	}
	saved := before.downtimesLike(best, before).services().total() - best.downtimesLike(best, before).services().total()
	return best.Action + ". Then " + best.downtimeBeside(before) + ", which saves " + Lasting(saved) +
		" of downtime in total. Replacing the nodes takes " + price + "."
}

// beyondThePolicy names the workloads that are down in a rollout with Pace, and that no value of pullFirst.rollouts can help.
func (r Result) beyondThePolicy() (sentences []string) {
	if !r.Main().Paced {
		return nil
	}
	down := downtimes(r.Main().Downtime.InRollouts()).where(func(d WorkloadDowntime) bool { return !d.FollowsPolicy() && !d.Protection.Protected })
	for _, group := range GroupProtections(down.protections()) {
		sentences = append(sentences, group.Sentences(maxNamed))
	}
	return sentences
}

const drainAdvice = "To keep services up while nodes are replaced, use `kubectl pace drain`. It pre-pulls a node's images onto the new " +
	"nodes before it evicts the pods. That is not simulated."
