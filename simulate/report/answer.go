package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Answer returns the main results in sentences: what is worse with Pace, if anything is, how long it takes with Pace and
// without, and what limits it. Urgent workloads, other policies and the options follow.
func (r Result) Answer() []string {
	plain := slices.DeleteFunc(slices.Clone(r.Policies), func(p Policy) bool { return p.Option != "" })
	if len(plain) == 0 {
		return nil
	}
	alone := r.alone("")
	main := mainPolicy(plain)
	var first, later []string
	for i, p := range plain {
		if p.Paced || i == main {
			worse, withOptions := r.worse(p)
			first = append(first, worse)
			later = append(later, withOptions...)
		}
	}
	out := append(first, r.compare(plain[main], alone), r.limits(plain[main]), r.urgent(plain[main], alone))
	for i, p := range plain {
		if i != main && !p.Alone {
			out = append(out, r.compare(p, alone))
		}
		if i != main && !p.Paced {
			worse, withOptions := r.worse(p)
			out = append(out, worse)
			later = append(later, withOptions...)
		}
	}
	for line := range slices.Chunk(r.options(), optionsPerLine) {
		out = append(out, strings.Join(line, " "))
	}
	return nonEmpty(append(out, later...)...)
}

// mainPolicy returns the index of the policy that the answer is about: Pace if it ran, or else any that does something.
func mainPolicy(all []Policy) int {
	for _, matches := range []func(Policy) bool{
		func(p Policy) bool { return p.Paced && p.Name == paceName },
		func(p Policy) bool { return p.Paced },
		func(p Policy) bool { return !p.Alone },
	} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			return i
		}
	}
	return 0
}

// paceName is what scenarios call Pace with its defaults.
const paceName = "pace"

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// alone returns the policy that leaves pods alone with an option, or nil. An empty option is the file as it is.
func (r Result) alone(option string) *Policy {
	i := slices.IndexFunc(r.Policies, func(p Policy) bool { return p.Alone && p.Option == option })
	if i < 0 {
		return nil
	}
	return &r.Policies[i]
}

// orHorizon returns a time, or the horizon if it was not reached.
func (r Result) orHorizon(seconds *float64) float64 { return *cmp.Or(seconds, &r.HorizonSeconds) }

// urgent says when the most urgent workloads are complete, if others are less urgent.
func (r Result) urgent(p Policy, alone *Policy) string {
	least, top := 0, 1000
	for _, w := range p.Workloads {
		least, top = max(least, w.Urgency), min(top, w.Urgency)
	}
	names, ready, before := "", 0.0, 0.0
	for i, w := range p.Workloads {
		if w.Urgency == top && top < least && w.Restarts == 0 {
			names, ready = names+", "+w.Name, max(ready, r.orHorizon(w.ReadySeconds))
			if alone != nil {
				before = max(before, r.orHorizon(alone.Workloads[i].ReadySeconds))
			}
		}
	}
	if ready == 0 || ready == r.HorizonSeconds || len(names) > 100 {
		return ""
	}
	text := "The most urgent workloads (" + names[2:] + ") are ready after " + p.after(ready)
	switch {
	case alone == nil || asSoon(ready, before):
		return text + "."
	case before == r.HorizonSeconds:
		return text + ", without " + r.displayName(p) + " never."
	}
	return text + ", without " + r.displayName(p) + " after " + alone.after(before) + "."
}

// optionsPerLine is how many options one line of the answer compares.
const optionsPerLine = 3

// options says what each option leads to, left alone and with Pace.
func (r Result) options() (out []string) {
	for i, p := range r.Policies {
		if p.Option == "" || i > 0 && r.Policies[i-1].Option == p.Option {
			continue
		}
		var first *Policy
		text := ""
		for _, same := range r.Policies[i:] {
			switch {
			case same.Option != p.Option || !same.Alone && !same.Paced:
			case same.Alone && slices.ContainsFunc(r.Policies, Policy.bringsOnly): // it brings none
			case first == nil:
				first, text = &same, "With "+p.Option+": "+same.briefly()
			case !same.endsAs(*first):
				text += "; with " + r.displayName(same) + " too: " + same.briefly()
			}
		}
		if first != nil {
			out = append(out, text+".")
		}
	}
	return out
}

// noticeable is how many seconds of waiting are told as such.
const noticeable = 10

// displayName returns "Pace" for the policy of that name or the only one that is Pace, and the name of the policy otherwise.
func (r Result) displayName(p Policy) string {
	name := strings.TrimSuffix(p.Name, ", "+p.Option)
	isOtherPace := func(o Policy) bool { return o.Paced && o.Option == "" && o.Name != name }
	if p.Paced && (name == paceName || !slices.ContainsFunc(r.Policies, isOtherPace)) {
		return "Pace"
	}
	return "policy " + name
}

// ending says when the last pod was ready, counted from when the first was wanted, or how many pods still wait at the
// horizon. Without pods it is about the images that come ahead.
func (p Policy) ending(horizon float64) string {
	switch {
	case p.MakespanSeconds == nil && p.UnfinishedPods == 1:
		return "1 pod still waits after " + Lasting(horizon)
	case p.MakespanSeconds == nil:
		return countOf(p.UnfinishedPods, "pod") + " still wait after " + Lasting(horizon)
	case p.bringsOnly() && p.BroughtSeconds == nil:
		return "images are still missing after " + Lasting(horizon)
	case p.bringsOnly():
		return "all images are pulled after " + p.after(*p.BroughtSeconds)
	}
	return "the last pod is ready after " + p.after(*p.MakespanSeconds)
}

// bringsOnly reports whether images came to nodes, and no pod waited for any.
func (p Policy) bringsOnly() bool {
	return p.LastPullStartSeconds != nil && p.MakespanSeconds != nil && *p.MakespanSeconds == 0
}

// end returns when the last pod was ready or, without pods, when the last image was there. It is nil if that was never.
func (p Policy) end() *float64 {
	if p.bringsOnly() {
		return p.BroughtSeconds
	}
	return p.MakespanSeconds
}

// after says how long something took since the first pod was wanted, and at what time it was over. Without a time of day
// tables count from the start, so that a time is named only if it differs.
func (p Policy) after(end float64) string {
	text := Lasting(end - p.BeganSeconds)
	if p.Start != "" || !asSoon(end, end-p.BeganSeconds) {
		text += " (at " + p.clock(&end) + ")"
	}
	return text
}

// clock writes a time since the start as the time of day, if the scenario has one.
func (p Policy) clock(seconds *float64) string {
	start, err := time.Parse("15:04", p.Start)
	if err != nil || seconds == nil {
		return Span(seconds)
	}
	end := start.Add(time.Duration(*seconds * float64(time.Second)))
	text := end.Format("15:04")
	if days := end.YearDay() - start.YearDay(); days > 0 {
		text += fmt.Sprintf(" on day %d", days+1)
	}
	return text
}

// briefly is ending and refusals in a few words.
func (p Policy) briefly() string {
	refused := ", " + Grouped(p.ThrottledAttempts) + " throttled"
	if p.FailedAttempts > 0 {
		refused += ", " + Grouped(p.FailedAttempts) + " failed"
	}
	switch {
	case p.MakespanSeconds == nil:
		return countOf(p.UnfinishedPods, "pod") + " never ready" + refused
	case p.end() == nil:
		return "images still missing" + refused
	}
	return p.after(*p.end()) + refused
}

// endsAs reports whether two policies are the same for a reader: as soon, and with as many refusals and failures.
func (p Policy) endsAs(other Policy) bool {
	if p.ThrottledAttempts != other.ThrottledAttempts || p.FailedAttempts != other.FailedAttempts || p.UnfinishedPods != other.UnfinishedPods {
		return false
	}
	return p.MakespanSeconds == nil || asSoon(*p.MakespanSeconds, *other.MakespanSeconds)
}

// asSoon reports whether two times are the same for a reader.
func asSoon(a, b float64) bool { return math.Abs(a-b) < max(1, b/100) }

// compare says how a policy ended, and how it ends without any pacing.
func (r Result) compare(p Policy, alone *Policy) string {
	text := "With " + r.displayName(p) + " " + p.ending(r.HorizonSeconds)
	switch {
	case p.Alone:
		text, alone = "Without pacing "+p.ending(r.HorizonSeconds), &p
	case alone == nil:
		alone = &p // no figure differs
	case p.bringsOnly() && alone.Pulls == 0:
		text += "; without it they are not pre-pulled"
	case p.MakespanSeconds == nil || alone.MakespanSeconds == nil:
		text += "; without it " + alone.ending(r.HorizonSeconds)
	default:
		text += "; without it, after " + alone.after(*alone.MakespanSeconds)
	}
	instead := func(now, before int64) string {
		if now == before {
			return ""
		}
		return " instead of " + Grouped(before)
	}
	failed := ""
	if p.FailedAttempts+alone.FailedAttempts > 0 {
		failed = ", " + Grouped(p.FailedAttempts) + " failed" + instead(p.FailedAttempts, alone.FailedAttempts)
	}
	return text + ". " + countOf(p.Pulls, "pull") + instead(p.Pulls, alone.Pulls) +
		", " + Grouped(p.ThrottledAttempts) + " throttled" + instead(p.ThrottledAttempts, alone.ThrottledAttempts) + failed + "."
}

func countOf(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return Grouped(n) + " " + noun
}

// Lasting writes seconds in words, with the two largest units: 24 seconds, 2 hours 3 minutes.
func Lasting(seconds float64) string {
	whole := int64(seconds + 0.5)
	if whole >= 3600 {
		whole = whole / 60 * 60 // as Span does, so that sentences agree with tables
	}
	var parts []string
	for _, u := range []struct {
		name        string
		size, least int64
	}{{"day", 86400, 172800}, {"hour", 3600, 3600}, {"minute", 60, 60}, {"second", 1, 1}} {
		if n := whole / u.size; whole >= u.least && len(parts) < 2 {
			parts = append(parts, countOf(n, u.name))
			whole -= n * u.size
		} else if len(parts) > 0 {
			break
		}
	}
	return cmp.Or(strings.Join(parts, " "), "less than a second")
}

// Nodes says when the last node that joined had all pods of its DaemonSets, or nothing if none joined.
func (p Policy) Nodes() string {
	switch ready := p.NodesReadySeconds; {
	case ready == nil:
		return "The DaemonSet pods of some new nodes never became ready."
	case *ready == 0:
		return ""
	default:
		return "The DaemonSet pods of the last new node were ready at " + p.clock(ready) + "."
	}
}

// Waited says which pod of a policy waited longest, and why.
func (p Policy) Waited() string {
	w := p.LongestWait
	if w == nil || w.WaitedSeconds < noticeable {
		return ""
	}
	text := fmt.Sprintf("A pod of %s waited longest: %s", w.Workload, Lasting(w.WaitedSeconds))
	if w.Withdrawn {
		return text + ", until it was no longer needed."
	}
	if !w.Ready {
		text += ", and still waits"
	}
	switch {
	case w.HeldSeconds >= w.WaitedSeconds/2:
		text += fmt.Sprintf(". Pace held it for %s of that time.", Lasting(w.HeldSeconds))
	case w.BeforeCreationSeconds >= w.WaitedSeconds/2:
		text += fmt.Sprintf(". For %s of that time, the pod did not exist yet, because its rollout was waiting for earlier pods or steps.", Lasting(w.BeforeCreationSeconds))
	case w.Refused > 0 && p.ThrottledAttempts+p.FailedAttempts == 0 && p.Waits[ForKubelet] > p.Waits[ForRegistry]:
		text += fmt.Sprintf(". Its own kubelet rejected the pull %s (registryPullQPS).", countOf(int64(w.Refused), "time"))
	case w.Refused > 0:
		text += fmt.Sprintf(". Its node tried to pull the image and failed %s.", countOf(int64(w.Refused), "time"))
	default:
		text += ". Pace did not hold it; it spent that time on scheduling, pulling and starting."
	}
	return text
}
