package report

import (
	"cmp"
	"slices"
)

// measure is a way to say how long pods waited. Its value is the path of the figure.
type measure string

const (
	byLastPod     measure = "makespanSeconds"
	byLongestWait measure = "podReadySeconds.max"
	byMeanWait    measure = "podReadySeconds.mean"
	byMedianWait  measure = "podReadySeconds.p50"
)

// measure returns the one that suits the scenario's timeline.
func (r Result) measure() measure {
	compared := []Policy{r.Main()}
	if alone := r.alone(""); alone != nil {
		compared = append(compared, *alone)
	}
	if r.inOneBurst(compared...) {
		return byLastPod
	}
	return byLongestWait
}

// timing says how long a policy took, as a clause and the time in it. The time is empty if the run did not finish.
func (r Result) timing(p Policy, m measure) (clause, time string) {
	switch {
	case m == byMedianWait && p.PodReadySeconds.P50 != nil:
		clause = "the median wait of a pod is "
		time = Lasting(*p.PodReadySeconds.P50)
	case p.MakespanSeconds == nil && p.UnfinishedPods == 1:
		return "1 pod still waits after " + Lasting(r.HorizonSeconds), ""
	case p.MakespanSeconds == nil:
		return countOf(p.UnfinishedPods, "pod") + " still wait after " + Lasting(r.HorizonSeconds), ""
	case p.end() == nil:
		return "images are still missing after " + Lasting(r.HorizonSeconds), ""
	case p.bringsOnly():
		clause = "all images are pulled after "
		time = p.since(*p.end())
	case m == byMeanWait && p.PodReadySeconds.Mean != nil:
		clause = "the mean wait of a pod is "
		time = Lasting(*p.PodReadySeconds.Mean)
	case m == byLongestWait:
		clause = "the longest wait of a pod is "
		time = Lasting(r.longestWait(p))
	default:
		clause = "the last pod is ready after "
		time = p.since(*p.end())
	}
	return clause + time, time
}

// outcome says how a policy ended, if there is nothing to compare it with.
func (r Result) outcome(p Policy) string {
	subject := "With " + r.displayName(p)
	if p.Alone {
		subject = "Without pacing"
	}
	clause, _ := r.timing(p, r.measure())
	return subject + ", " + clause + ", and " + refusals(p, p) + "."
}

// refusals says how many pulls were throttled or failed, and how many otherwise.
func refusals(p, other Policy) string {
	clause := func(now, before int64, one, several string) string {
		text := Grouped(now) + several
		if now == 1 {
			text = "1" + one
		}
		if now == before {
			return text
		}
		return text + " instead of " + Grouped(before)
	}
	throttled := clause(p.ThrottledAttempts, other.ThrottledAttempts, " pull is throttled", " pulls are throttled")
	failed := clause(p.FailedAttempts, other.FailedAttempts, " pull fails", " pulls fail")
	switch {
	case p.FailedAttempts+other.FailedAttempts == 0:
		return throttled
	case p.ThrottledAttempts+other.ThrottledAttempts == 0:
		return failed
	}
	return throttled + ", and " + failed
}

// comparison sets a policy against another run, usually the one without pacing.
type comparison struct {
	run     Result
	with    Policy
	without Policy
	losses  []loss // only those that matter
	gains   []loss
	// decisive has the measures that decide whether pods are ready sooner, the most telling first.
	decisive []measure
}

func (r Result) compare(with, without Policy) comparison {
	decisive := []measure{r.measure(), byMeanWait, byLastPod}
	if with.UnfinishedPods > 0 && without.UnfinishedPods > 0 {
		decisive = []measure{byMedianWait} // the others are "never" in both runs
	}
	return comparison{
		run:      r,
		with:     with,
		without:  without,
		losses:   r.lossesThatMatter(with, without),
		gains:    r.lossesThatMatter(without, with),
		decisive: decisive,
	}
}

// has reports whether a figure of the whole run, in replication 0, is among the losses.
func has(all []loss, path string) bool {
	return slices.ContainsFunc(all, func(l loss) bool { return l.id == figureID{path: path} })
}

// slower returns the first measure by which pods wait longer, or "" if there is none.
func (c comparison) slower(all []loss) measure {
	if has(all, "unfinishedPods") {
		return byLastPod
	}
	for _, m := range c.decisive {
		if has(all, string(m)) {
			return m
		}
	}
	return ""
}

// effect is what a policy does on the whole.
type effect int

const (
	noGain effect = iota
	sooner
	later
	mixed // some pods are ready sooner, and others later
	fewerRefusals
	moreRefusals
	prePulls
)

// effect weighs time above refusals: a throttled pull does its harm by delaying a pod.
func (c comparison) effect() effect {
	gains := c.slower(c.gains) != ""
	loses := c.slower(c.losses) != ""
	// A limiter may answer 429 or 503, so the two kinds count together.
	now := c.with.ThrottledAttempts + c.with.FailedAttempts
	before := c.without.ThrottledAttempts + c.without.FailedAttempts
	switch {
	case c.with.bringsOnly() && c.without.Pulls == 0:
		return prePulls
	case gains && loses:
		return mixed
	case gains:
		return sooner
	case loses:
		return later
	case manyMore(float64(before), float64(now)):
		return fewerRefusals
	case manyMore(float64(now), float64(before)):
		return moreRefusals
	}
	return noGain
}

// differs reports whether the policy changes waits, throttled pulls or downtime by enough to act on.
func (c comparison) differs() bool { return c.effect() != noGain || byDowntime(c.with, c.without) != 0 }

// result says whether the policy helps, with the figures that show it.
func (c comparison) result() string {
	name := c.run.displayName(c.with)
	if c.with.Paced && name != "Pace" {
		name = "Pace (" + name + ")"
	}
	if text := cmp.Or(c.harmResult(name), c.downtimeResult(name)); text != "" {
		return text
	}
	name = capitalized(name)
	time := c.time(c.run.measure())
	refused := refusals(c.with, c.without)
	switch c.effect() {
	case prePulls:
		clause, _ := c.run.timing(c.with, byLastPod)
		return name + " pre-pulls the images: " + clause + ", and " + refusals(c.with, c.with) + "."
	case sooner:
		return name + " helps: " + c.time(c.slower(c.gains)) + ", and " + refused + "."
	case later:
		return name + " makes this worse: " + c.time(c.slower(c.losses)) + ", and " + refused + "."
	case mixed:
		return name + " helps some pods and delays others: " + c.time(c.slower(c.gains)) + ", but " + c.time(c.slower(c.losses)) + "."
	case fewerRefusals:
		return name + " helps, but saves little or no time: " + refused + ", and " + time + "."
	case moreRefusals:
		return name + " makes this worse: " + refused + ", and " + time + "."
	}
	if c.with.sameAs(c.without) {
		clause, _ := c.run.timing(c.with, c.run.measure())
		return name + " changes nothing: " + clause + ", and " + refusals(c.with, c.with) + "."
	}
	return name + " does not help: " + time + ", and " + refused + "."
}

// harmResult is the result if the policy has a gain, and a service pays for it with an outage or a long delay. Otherwise it is empty.
func (c comparison) harmResult(name string) string {
	effect := c.effect()
	if effect != sooner && effect != mixed && effect != fewerRefusals && byDowntime(c.with, c.without) >= 0 {
		return ""
	}
	overall := ". Overall, " + c.time(c.run.measure()) + ", and " + refusals(c.with, c.without) + "."
	if outage := c.worstOutage(); outage != "" {
		return capitalized(name) + " makes this worse for " + outage + overall
	}
	if delay := c.worstDelay(); delay != "" {
		return capitalized(name) + " benefits some pods and delays others: " + delay + overall
	}
	return ""
}

// worstOutage names the service that is down longest, of those that are down much longer than without the policy.
func (c comparison) worstOutage() (outage string) {
	before := map[string]float64{}
	for _, d := range c.without.downtimes().services() {
		before[d.Workload] = d.Seconds
	}
	most := 0.0
	for _, d := range c.with.downtimes().services().long() {
		was := before[d.Workload]
		if more := d.Seconds - was; more > max(most, 60, was/5) {
			most = more
			outage = d.Workload + ", which is down for " + Lasting(d.Seconds) + " instead of " + Lasting(was)
		}
	}
	return outage
}

// longDelay is how many seconds later a service must be ready for that to outweigh a gain. Waiting for one more window of an hour
// is the usual cause.
const longDelay = 1800

// worstDelay names the service that the policy delays most, if that is long.
func (c comparison) worstDelay() (delay string) {
	isService := map[string]bool{}
	for _, d := range c.without.downtimes().services() {
		isService[d.Workload] = true
	}
	most := float64(longDelay)
	for _, l := range c.losses {
		if more := l.now - l.before; isService[l.id.subject] && l.rule.topic == ofWorkloads && more >= most {
			most = more
			delay = l.id.subject + " is " + c.delay([]loss{l})
		}
	}
	return delay
}

// downtimeResult is the result if the downtime decides it, or else empty.
func (c comparison) downtimeResult(name string) string {
	effect := c.effect()
	change := byDowntime(c.with, c.without)
	figures := c.time(c.run.measure()) + ", and " + refusals(c.with, c.without) + "."
	switch {
	case effect == sooner || effect == mixed || effect == prePulls:
		return ""
	case change < 0 && effect == later:
		return c.downtimeGain(name) + ", but pods are ready later: " + c.time(c.slower(c.losses)) + ", and " + refusals(c.with, c.without) + "."
	case change < 0:
		return c.downtimeGain(name) + ", but saves little or no time: " + figures
	case change > 0 && effect != later:
		return capitalized(name) + " makes this worse: the downtime is longer, " + figures
	case effect == noGain && c.with.hasDowntime():
		return capitalized(name) + " does not shorten the downtime: " + figures
	}
	return ""
}

func (c comparison) downtimeGain(name string) string {
	gain := " shortens the downtime"
	if !c.with.hasDowntime() {
		gain = " avoids nearly all downtime"
	}
	if c.with.pullsFirst() && len(c.without.Downtime.InRollouts()) > len(c.with.Downtime.InRollouts()) {
		gain += " by pulling first"
	}
	return capitalized(name) + gain
}

// time compares how long the two runs took.
func (c comparison) time(m measure) string {
	clause, now := c.run.timing(c.with, m)
	otherClause, before := c.run.timing(c.without, m)
	switch {
	case clause == otherClause:
		return clause + " either way"
	case now != "" && before != "":
		return clause + " instead of " + before
	case c.with.MakespanSeconds == nil && c.without.MakespanSeconds == nil:
		return clause + " instead of " + Grouped(c.without.UnfinishedPods)
	}
	return clause + " (otherwise " + otherClause + ")"
}
