package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// A figure is worse if it differs by more than worseBy, and the same if it differs by no more than sameWithin.
const (
	worseBy    = 0.05
	sameWithin = 0.01
)

// loss is a figure that is worse with a policy than without.
type loss struct {
	id          figureID
	rule        rule
	now, before float64
}

// losses returns all figures of p that are worse than those of alone by more than a share.
func losses(p, alone Policy, share float64) []loss {
	before := map[figureID]float64{}
	for _, f := range alone.figures() {
		before[f.id] = f.value
	}
	began := min(p.BeganSeconds, alone.BeganSeconds) // the same for both, or a policy would gain from beginning late
	var out []loss
	for _, f := range p.figures() {
		was, both := before[f.id]
		l := loss{id: f.id, rule: ruleOf(f.id.path), now: f.value, before: was}
		if l.rule.scale == asMoment {
			l.now, l.before = max(l.now-began, 0), max(l.before-began, 0)
		}
		if both && l.exceeds(share) {
			out = append(out, l)
		}
	}
	return out
}

func (l loss) exceeds(share float64) bool {
	if l.rule.topic == ofSpread && l.rule.scale == asShare && l.before == 0 {
		return false // the workload had no pod on any node, which is no better spread
	}
	worse := l.now - l.before // NaN, and so not worse, if neither time was reached
	if l.rule.lowerIsWorse {
		worse = -worse
	}
	return worse > share*l.before && worse >= l.rule.scale.negligible()
}

// severity orders the losses of one topic. Between 0.5 s and 2 s there is a factor of 4, but nobody minds, so times get a
// minute added.
func (l loss) severity() float64 {
	damping := max(60*l.rule.scale.negligible(), 1e-9)
	return math.Abs(math.Log((l.now + damping) / (l.before + damping)))
}

// rank prefers the figures that the table shows: those of replication 0 and of the whole run.
func (l loss) rank() int {
	rank := 0
	for _, lesser := range []bool{l.id.runs != "", l.rule.secondary, l.id.subject != ""} {
		rank *= 2
		if lesser {
			rank++
		}
	}
	return rank
}

// String compares the two values, such as "30 restarts instead of 20".
func (l loss) String() string {
	scale := l.rule.scale
	decimals := 1
	if scale == asShare && max(l.now, l.before) < 0.1 {
		decimals++
	}
	for decimals < 4 && scale.write(l.now, decimals) == scale.write(l.before, decimals) {
		decimals++
	}
	plural := "s"
	if l.now == 1 {
		plural = ""
	}
	text := fmt.Sprintf(strings.ReplaceAll(l.rule.words, "(s)", plural), scale.write(l.now, decimals))
	text = strings.NewReplacer("ready after never", "never ready", "is never", "outlasts the run").Replace(text)
	if math.IsInf(l.now, 1) && scale == asMoment {
		return strings.TrimSpace(text + " instead of after " + scale.write(l.before, decimals) + " " + l.id.runs)
	}
	return strings.TrimSpace(text + " instead of " + scale.write(l.before, decimals) + " " + l.id.runs)
}

// worse says everything that is worse with a policy than with none, or nothing.
func (r Result) worse(p, alone Policy) string {
	texts := strings.Join(p.worseThan(alone), "; ")
	switch {
	case texts == "":
		return ""
	case p.Option == "":
		return "Worse with " + r.displayName(p) + ": " + texts + "."
	}
	return "Worse with " + r.displayName(p) + " and " + p.Option + ": " + texts + "."
}

// worseThan returns a phrase for each topic that has a worse figure.
func (p Policy) worseThan(alone Policy) []string {
	var out []string
	for _, all := range byTopic(losses(p, alone, worseBy)) {
		named := map[string]bool{}
		for i, l := range all {
			if i == 0 || l.rule.topic == ofUnknown && !named[l.id.path] {
				out = append(out, p.phrase(l, all, alone))
				named[l.id.path] = true
			}
		}
	}
	return out
}

// byTopic groups losses, the most serious topic first. Each group begins with the loss that best stands for it.
func byTopic(all []loss) [][]loss {
	groups := map[topic][]loss{}
	for _, l := range all {
		groups[l.rule.topic] = append(groups[l.rule.topic], l)
	}
	var out [][]loss
	for _, t := range slices.Sorted(maps.Keys(groups)) {
		slices.SortStableFunc(groups[t], func(a, b loss) int {
			return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.severity(), a.severity()))
		})
		out = append(out, groups[t])
	}
	return out
}

// phrase speaks of the worst loss of a topic, and counts the workloads that have any of them.
func (p Policy) phrase(worst loss, all []loss, alone Policy) string {
	one, several := worst.rule.topic.affected()
	switch {
	case worst.rule.topic == ofIdleNodes:
		return worst.String() + " (" + p.bill(alone) + ")"
	case worst.id.subject == "":
		return worst.String()
	case one == "":
		return worst.String() + " in " + worst.id.subject
	}
	subjects := map[string]bool{}
	for _, l := range all {
		if l.id.subject != "" {
			subjects[l.id.subject] = true
		}
	}
	if len(subjects) == 1 {
		return fmt.Sprintf("%s %s (%s)", worst.id.subject, one, worst)
	}
	return fmt.Sprintf("%d of %d workloads %s (%s: %s)", len(subjects), len(p.Workloads), several, worst.id.subject, worst)
}

// bill says whether idle nodes cost money. They do not if the same nodes would have run anyway, with other pods on them.
func (p Policy) bill(alone Policy) string {
	more := p.NodeHours - alone.NodeHours
	if more < 0.05 {
		return "no extra cost: nodes run no longer than without"
	}
	return fmt.Sprintf("an extra cost: nodes run for %.1f more node-hours", more)
}

// sameAs reports whether no figure differs between two policies, in either direction.
func (p Policy) sameAs(other Policy) bool {
	return len(losses(p, other, sameWithin))+len(losses(other, p, sameWithin)) == 0
}
