package report

import (
	"cmp"
	"slices"
	"strings"
)

// worthwhile is the number of seconds that a remedy must save before anybody should set it up.
const worthwhile = 30

// Baseline returns the run that remedies are measured against: the unchanged scenario, without pacing if that ran.
func (r Result) Baseline() Policy {
	if alone := r.alone(""); alone != nil {
		return *alone
	}
	return r.Main()
}

// runs returns the scenario's own runs, and then those of the standard remedies.
func (r Result) runs() []Policy { return slices.Concat(r.Policies, r.Remedies) }

func (r Result) runsThat(match func(Policy) bool) []Policy {
	return slices.DeleteFunc(r.runs(), func(p Policy) bool { return !match(p) })
}

func isUnpacedOption(p Policy) bool { return p.Alone && p.Option != "" }

// BestUnpaced returns the best option or remedy that needs no pacing, if any is worth setting up.
func (r Result) BestUnpaced() (Policy, bool) {
	r = r.schedulable()
	return r.bestOf(r.runsThat(isUnpacedOption))
}

// recommended returns the run to aim for. Pace has to beat the other remedies clearly, and so has a combination.
func (r Result) recommended() (Policy, bool) {
	r = r.schedulable()
	paced := r.runsThat(func(p Policy) bool { return p.Paced || !p.Alone && !r.Main().Paced })
	if best, found := r.bestOf(append(r.runsThat(isUnpacedOption), paced...)); found {
		return best, true
	}
	return r.firstThatSucceeds()
}

// firstThatSucceeds returns a remedy for pulls that are throttled or fail, although that costs pods little time.
func (r Result) firstThatSucceeds() (Policy, bool) {
	base := r.Baseline()
	cures := r.runsThat(func(p Policy) bool { return isUnpacedOption(p) && !p.Troubled() && r.bySpeed(p, base) <= 0 })
	if !base.Troubled() || len(cures) == 0 {
		return Policy{}, false
	}
	return cures[0], true
}

// bestOf returns the first run that is nearly as fast as the fastest. Example: pods wait for 11 hours, for 297 s behind a
// mirror, and for 290 s with baked images. The mirror wins, because it comes first and is less work.
func (r Result) bestOf(runs []Policy) (Policy, bool) {
	base := r.Baseline()
	runs = slices.DeleteFunc(runs, func(p Policy) bool { return !r.isWorthIt(p, base) })
	if len(runs) == 0 {
		return Policy{}, false
	}
	// Twice the quota may do for the counted pulls, and not for the rest.
	if r.MayLackPulls() && base.Troubled() && slices.ContainsFunc(runs, func(p Policy) bool { return p.LiftsLimit }) {
		runs = slices.DeleteFunc(runs, func(p Policy) bool { return !p.LiftsLimit })
	}
	fastest := slices.MinFunc(runs, r.bySpeed)
	return runs[slices.IndexFunc(runs, func(p Policy) bool { return !r.isWorthIt(fastest, p) })], true
}

func (r Result) isWorthIt(p, instead Policy) bool {
	return r.helps(p, instead) && (instead.UnfinishedPods > 0 || r.longestWait(instead)-r.longestWait(p) >= worthwhile)
}

// firstStep says what to do first, or that no remedy helps.
func (r Result) firstStep() string {
	switch step := r.bestStep(); {
	case step != "":
		return "Do first: " + step
	case len(r.Remedies) > 0:
		return "No remedy that was tried cuts the longest wait by a fifth and by " + Lasting(worthwhile) + "."
	}
	return ""
}

// bestStep is bestRemedy, after the cure for downtime if that comes first.
func (r Result) bestStep() string {
	remedy := r.bestRemedy()
	switch cure, first := r.cureComesFirst(); {
	case first && remedy != "":
		return r.cureStep(cure) + " For shorter waits, " + remedy
	case first:
		return r.cureStep(cure)
	}
	return remedy
}

// bestRemedy says which remedy to set up, what it leads to, and what Pace adds to it. It is empty if none helps.
func (r Result) bestRemedy() string {
	best, found := r.recommended()
	if !found {
		return ""
	}
	action := cmp.Or(best.Action, `use the option "`+best.Option+`"`)
	switch {
	case best.Option == "":
		action = "use " + r.displayName(best)
	case best.Tuned != nil:
		action = "use Pace, and " + action
	case !best.Alone:
		action += ", together with " + r.displayName(best)
	}
	gain := r.compare(best, r.Baseline()).time(byLongestWait)
	if !r.isWorthIt(best, r.Baseline()) {
		gain = refusals(best, r.Baseline()) + ", and " + gain
	}
	if r.MayLackPulls() {
		gain += ", for the counted part"
	}
	if d, found := r.reversal(best); found && best.Holds() {
		gain += ". But if " + d.Condition + ", that is not enough"
	}
	return action + ". Then " + gain + "." + r.paceOnTop(best)
}

// paceOnTop says what Pace changes beside a remedy that works without it.
func (r Result) paceOnTop(remedy Policy) string {
	both := r.runsThat(func(p Policy) bool { return p.Paced && p.Name == Named(r.Main().Name, remedy.Option) })
	if !remedy.Alone || len(both) == 0 {
		return ""
	}
	c := r.compare(both[0], remedy)
	if !c.differs() {
		return " You do not need Pace on top of that."
	}
	return " On top of that, " + c.result()
}

// harms names the other options with which Pace makes pods wait clearly longer.
func (r Result) harms() string {
	best, _ := r.recommended()
	var options []string
	for _, p := range r.Policies {
		alone := r.alone(p.Option)
		if p.Option != "" && p.Option != best.Option && p.Paced && alone != nil && !p.bringsOnly() && r.isWorthIt(*alone, p) {
			options = append(options, p.Option)
		}
	}
	if len(options) == 0 {
		return ""
	}
	return "Pace makes pods wait longer with " + strings.Join(slices.Compact(options), ", and with ") + "."
}

// Choice is one row in the comparison of remedies.
type Choice struct {
	// Name says what differs from the cluster as it is.
	Name string
	// Run has the figures.
	Run Policy
	// Downtime is the longest downtime of a service, or else the pod-time that DaemonSets lack. It is empty for all choices
	// unless [Result.HasDowntime].
	Downtime string
	// Recommended is set for the choice that the answer says to make first.
	Recommended bool
	// Minor is set for a remedy that does not help, and for a combination that is not recommended. A short answer omits it.
	Minor bool
}

// Choices returns all runs side by side: the policies, the options, the standard remedies and the safeguards.
func (r Result) Choices() (all []Choice) {
	r = r.schedulable()
	base := r.Baseline()
	best, found := r.firstChoice()
	found = found && !r.finds(CannotTell) // completing the scenario comes first
	cure, _ := r.cure()
	for _, p := range slices.Concat(r.runs(), r.Safeguards, r.DrainSettings) {
		p.Spread = nil // remedies run once, so the first runs are compared
		c := Choice{Name: r.runName(p), Run: p, Downtime: r.downtimeFigure(p), Recommended: found && p.Name == best.Name}
		helps := p.Name == cure.Name || p.Alone && (r.isWorthIt(p, base) || byDowntime(p, base) < 0)
		// A declared limit is shown even if it does not help, because people would otherwise try it.
		c.Minor = p.Option != "" && !c.Recommended && !helps && p.ParallelSetting == "" && len(p.Declares) == 0 && p.Tuned == nil
		all = append(all, c)
	}
	return all
}

// Glossary returns a sentence for each standard remedy among the choices, which says what its name stands for.
func Glossary(choices []Choice) (sentences []string) {
	for _, c := range choices {
		if (c.Run.Alone || len(c.Run.Declares) > 0) && c.Run.Option != "" && c.Run.Action != "" {
			sentences = append(sentences, capitalized(c.Name)+": "+c.Run.Action+".")
		}
	}
	return sentences
}

// runName says what differs in a run from the cluster as it is.
func (r Result) runName(p Policy) string {
	switch {
	case p.Alone:
		return cmp.Or(p.Option, "no change")
	case p.Option != "":
		return p.Option + " and " + r.displayName(p)
	}
	return r.displayName(p)
}

// Doubt is a run that was repeated with another value for a fact that the user cannot be sure of.
type Doubt struct {
	// Condition is that other value, as a clause that can follow "if".
	Condition          string
	Assumed, Otherwise Policy
}

// reversal returns the doubt that decides whether a registry throttles a run, if there is one.
func (r Result) reversal(run Policy) (Doubt, bool) {
	for _, d := range r.Doubts {
		if d.Assumed.Name == run.Name && d.Assumed.Troubled() != d.Otherwise.Troubled() && d.Assumed.Holds() != d.Otherwise.Holds() {
			return d, true
		}
	}
	return Doubt{}, false
}

// uncertainty names the doubts that change the longest wait at least twofold, or decide whether pods start at all.
func (r Result) uncertainty() string {
	var text, condition string
	for _, d := range r.Doubts {
		slow, fast := d.Otherwise, d.Assumed
		if r.bySpeed(slow, fast) < 0 {
			slow, fast = fast, slow
		}
		twofold := slow.UnfinishedPods > 2*fast.UnfinishedPods || r.longestWait(slow) >= 2*r.longestWait(fast)
		if !twofold || !r.isWorthIt(fast, slow) {
			continue
		}
		text += "; "
		if d.Condition != condition {
			condition = d.Condition
			text += "if " + condition + ", "
		}
		clause, _ := r.timing(d.Otherwise, byLongestWait)
		remedy := "no remedy"
		if d.Assumed.Paced {
			remedy = r.displayName(d.Assumed)
		}
		text += clause + " with " + cmp.Or(d.Assumed.Option, remedy)
	}
	if text == "" {
		return ""
	}
	return "Uncertain: " + strings.TrimPrefix(text, "; ") + "."
}
