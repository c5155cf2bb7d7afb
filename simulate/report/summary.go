package report

import (
	"slices"
	"strings"
)

// Summary returns the verdict in words: a headline, and a few sentences about waits and margins. Both are empty without a
// verdict. If services go down although the pulls succeed, the headline says that.
func (r Result) Summary() (headline, detail string) {
	if r.Verdict == nil {
		return "", ""
	}
	headline, detail = r.summary()
	return headline, strings.TrimSpace(r.Coverage.sentence() + " " + detail)
}

func (r Result) summary() (headline, detail string) {
	if r.FailsForLostImages() {
		return r.lostSummary()
	}
	headline, sentences := r.verdictInWords()
	sentences = r.narrowed(sentences)
	downtime := r.downtime()
	if len(downtime) > 0 && r.finds(Hold) {
		sentences = slices.Concat(downtime[1:], []string{headline}, sentences)
		return downtime[0], strings.Join(sentences, " ")
	}
	return headline, strings.Join(append(downtime, sentences...), " ")
}

func (r Result) verdictInWords() (headline string, sentences []string) {
	v := r.Verdict
	if v.Result == CannotTell && r.Readings.Disagree() {
		return r.disagreement()
	}
	if v.Result == CannotTell && r.Coverage != nil && r.Coverage.Workloads == 0 {
		return "Cannot tell whether the pulls succeed: no workload from " + r.Coverage.Input + " is counted.", nil
	}
	wait, _ := r.timing(v.Run, byLongestWait)
	switch v.Result {
	case DoNotHold:
		headline = v.trouble() + ": " + v.shortage() + "."
		sentences = []string{capitalized(wait) + ".", r.reach(), v.otherQuotas()}
		if r.MayLackPulls() {
			sentences = slices.Insert(sentences, 0, mayNeedMore)
		}
	case CannotTell:
		headline = "Cannot tell whether the pulls succeed: " + v.countedPart() + ", but not everything is counted."
		sentences = []string{v.Margin.roomForDaemonSets()}
	default:
		headline = r.judgedPulls() + " succeed: the event " + v.use() + v.spare() + "."
		sentences = []string{r.reach(), v.otherQuotas()}
		if r.longestWait(v.Run) > 0 {
			sentences = slices.Insert(sentences, 0, capitalized(wait)+".")
		}
		if v.Pulls == 0 && r.Main().bringsOnly() {
			sentences = append(sentences, "This verdict is about the cluster without Pace, which pre-pulls nothing.")
		}
	}
	switch d, found := r.reversal(r.Baseline()); {
	case found && v.Result != DoNotHold && !d.Otherwise.Holds():
		sentences = slices.Insert(sentences, 0, "Pods would wait if "+d.Condition+".")
	case found && v.Result == DoNotHold && d.Otherwise.Holds() && !r.isIncomplete():
		sentences = slices.Insert(sentences, 0, "The pulls succeed if "+d.Condition+".")
	}
	return headline, nonEmpty(append(r.agreement(), sentences...)...)
}

// judgedPulls is the subject of a good verdict. That covers neither what the user has accepted to be missing, nor lost images,
// which the simulation took for ones that can be pulled.
func (r Result) judgedPulls() string {
	pulls := "the pulls"
	if r.HasAccepted() {
		pulls = "the counted pulls"
	}
	if len(r.LostImages) > 0 {
		return "Except for " + countOf(int64(len(r.LostImages)), "lost image") + ", " + pulls
	}
	return capitalized(pulls)
}

// The first words of a bad verdict. Waiting ends throttling and outages, but somebody has to fix a missing or denied image.
const (
	podsWouldWait  = "Pods would wait"
	pullsWouldFail = "Pulls would fail"
)

func (v *Verdict) trouble() string {
	if len(v.Run.FailedImages) > 0 {
		return pullsWouldFail
	}
	return podsWouldWait
}

// shortage says why pods would wait, or pulls would fail.
func (v *Verdict) shortage() string {
	var reasons []string
	if len(v.Quotas) > 0 && v.Quotas[0].isExceeded() {
		q := v.Quotas[0]
		reasons = append(reasons, q.demand()+", and "+q.Registry+" allows "+q.Allowance)
	}
	for _, s := range shares(v.Run.Sources, registryOf) {
		switch {
		case !slices.Contains(v.Outages, s.Name):
		case len(reasons) > 0:
			reasons = append(reasons, s.Name+" is also down")
		default:
			reasons = append(reasons, needed(s.Pulls, "pull")+" from "+s.Name+", which is down")
		}
	}
	switch {
	case len(reasons) > 0:
	case len(v.Outages) > 0: // no pull ever got through
		reasons = append(reasons, "pods cannot pull from "+few(v.Outages, 3))
	case v.Run.ThrottledAttempts+v.Run.FailedAttempts > 0:
		reasons = append(reasons, refusals(v.Run, v.Run))
	case v.Run.RegistryFailed():
		reasons = append(reasons, "pods wait for "+causes[ForRegistry])
	case len(v.Run.FailedImages) == 0:
		return "no pull is throttled, but downloads keep pods waiting for over " + Lasting(progressDeadline)
	}
	return strings.Join(append(reasons, imageFailures(v.Run.FailedImages)...), "; ")
}

// demand says what is needed of a quota. It names the window if the event does not need everything in one.
func (q Quota) demand() string {
	text := needed(q.Needed, q.Unit)
	switch {
	case q.WindowSeconds == 0:
		text += " at a time"
	case q.Total > q.Needed:
		text += " within " + Lasting(q.WindowSeconds)
	}
	if q.Total > q.Needed {
		text += " (" + Grouped(q.Total) + " in total)"
	}
	return text + q.others()
}

func needed(n int64, unit string) string {
	amount := countOf(n, unit)
	if n == 1 {
		return amount + " is needed"
	}
	return amount + " are needed"
}

func (q Quota) others() string {
	if q.Spent > 0 {
		return " together with the " + Grouped(q.Spent) + " already spent"
	}
	if q.Shared {
		return " together with other clients"
	}
	return ""
}

// use says what the event takes of the tightest quota, as a predicate.
func (v *Verdict) use() string {
	switch {
	case len(v.Quotas) > 0:
		q := v.Quotas[0]
		text := "uses " + Grouped(q.Needed) + " of " + countOf(q.Allowed, q.Unit) + " at " + q.Registry + q.others()
		if q.Total > q.Needed {
			text += " at its peak (" + Grouped(q.Total) + " in total)"
		}
		return text
	case v.Pulls == 0:
		return "needs no pull"
	case len(v.Mirrored) > 0:
		return "needs " + countOf(v.Pulls, "pull") + ", and thanks to the mirror none counts against the rate limit of " + few(v.Mirrored, 2)
	}
	return "needs " + countOf(v.Pulls, "pull") + ", for which no rate limit is assumed"
}

// countedPart says what an incomplete scenario takes of the tightest quota, and what it leaves.
func (v *Verdict) countedPart() string {
	text := "the counted part " + v.use()
	if len(v.Quotas) > 0 && !v.Quotas[0].isExceeded() {
		text += ", which leaves " + Grouped(v.Quotas[0].Allowed-v.Quotas[0].Needed)
	}
	return text
}

// roomForDaemonSets gives the margin of an incomplete scenario.
func (m Margin) roomForDaemonSets() string {
	switch {
	case m.DaemonSets == nil, m.AtLeast && *m.DaemonSets == 0:
		return ""
	case *m.DaemonSets == 0:
		return "One further DaemonSet from Docker Hub would be too much."
	case m.AtLeast:
		return "At least " + countOf(int64(*m.DaemonSets), "further DaemonSet") + " from Docker Hub would fit."
	}
	return countOf(int64(*m.DaemonSets), "further DaemonSet") + " from Docker Hub would fit, but no more."
}

func (v *Verdict) spare() string {
	switch spare := v.Margin.Pulls; {
	case spare == nil:
		return ""
	case *spare <= 0:
		return ", which leaves no margin"
	default:
		return ", which leaves a margin of " + Grouped(*spare)
	}
}

// otherQuotas gives the figures of the rate limits that the headline does not name.
func (v *Verdict) otherQuotas() string {
	label := "Quotas: "
	others := v.Quotas
	if len(others) > 0 && (v.Result == Hold || others[0].isExceeded()) {
		label = "Other quotas: "
		others = others[1:]
	}
	var texts []string
	for _, q := range others {
		texts = append(texts, Grouped(q.Needed)+" needed and "+Grouped(q.Allowed)+" allowed at "+q.Registry)
	}
	if len(texts) == 0 {
		return ""
	}
	return label + few(texts, 2) + "."
}

// reach gives the margin in nodes.
func (r Result) reach() string {
	m := r.Verdict.Margin
	nodes := countOf(int64(m.Nodes), "node")
	smaller := "Pods would wait with only " + countOf(int64(m.FailsAt), "node") + ", so "
	switch {
	case m.FailsAt > 0 && m.Nodes == 0:
		return smaller + "do not rely on this result."
	case m.FailsAt > 0:
		return smaller + "rely on the pulls only up to " + nodes + "."
	case m.Nodes == 0:
		return ""
	case m.AtLeast:
		return "The pulls still succeed with " + nodes + ", the most that was tried."
	case r.isIncomplete():
		return "The counted pulls alone would succeed with up to " + nodes + "."
	case r.Verdict.Result == DoNotHold || m.Beyond == nil:
		return "The pulls succeed with up to " + nodes + "."
	}
	wait, _ := r.timing(*m.Beyond, byLongestWait)
	return "The pulls succeed with up to " + nodes + "; with " + Grouped(int64(m.Nodes+1)) + ", " + wait + "."
}
