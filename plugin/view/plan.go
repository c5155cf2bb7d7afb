package view

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// Plan is the answer of `plan`.
type Plan struct {
	report.Plan
	Result report.Result `json:"-"`
	// Shown is the headline that [PlanHeadline] has printed already, or is empty.
	Shown string `json:"-"`
}

// Names returns the name of the scenario.
func (p Plan) Names() []string { return []string{p.Scenario} }

const (
	// screenLines is the height up to which the answer of `plan` gets assumptions.
	screenLines = 32
	// maxMissing is how many kinds of uncounted things the short answer names.
	maxMissing = 3
	// The short answer has so many other assumptions, depending on its room.
	minGuesses = 2
	maxGuesses = 6
	// roomForObjects is how many characters the objects of an assumption get in a short answer.
	roomForObjects = 60
)

// PlanHeadline shows the first sentence of [PlanPage].
func PlanHeadline(w io.Writer, plan Plan, st Style) error {
	p := fitted(st)
	p.headline(plan.Result)
	return p.flush(w)
}

// PlanPage shows the verdict, what to do first, the causes, the remedies and the assumptions that could change the verdict.
// `-o wide` adds all other remedies and assumptions, and the account of the input.
func PlanPage(w io.Writer, plan Plan, st Style) error {
	p := fitted(st)
	if headline, _ := plan.Result.Summary(); headline != plan.Shown {
		p.headline(plan.Result)
	}
	p.detail(plan.Result)
	p.blank()
	p.nodeOnlyImages(NodeOnlyImages{LostImages: plan.LostImages, PreloadedImages: plan.PreloadedImages})
	missing := plan.Missing
	if !st.Wide {
		missing = missing[:min(len(missing), maxMissing)]
	}
	for i, a := range missing {
		p.assumption(a, st.Wide || i == 0)
	}
	p.testedPolicy(plan.Policy)
	p.unabridgedField("do first", plan.DoFirst)
	if plan.DoFirstCommand != "" {
		p.commandField("", "%s", plan.DoFirstCommand)
	}
	if len(plan.LostImages) > 0 {
		p.commandField("save a copy", "%s", st.auditCommand(plan.LostImages))
	}
	p.settlements(plan.Readings)
	if plan.AcceptCommand != "" {
		p.field("or accept", "To get a verdict on the counted part alone, run:")
		p.commandField("", "%s", plan.AcceptCommand)
	} else if st.Wide && plan.Verdict != nil && plan.Verdict.Result == report.CannotTell && !plan.Readings.Disagree() {
		p.field("or accept", "If you know that something starts no pods, name it with --accept.")
	}
	p.declaration(plan.Declaration)
	p.betterPolicy(plan.BetterPolicy)
	p.unabridgedField("kubelets", strings.Join(plan.Kubelets, " "))
	p.unabridgedField("downtime", strings.Join(plan.AgainstDowntime, " "))
	p.unabridgedField("event", plan.Event+".")
	p.unabridgedField("causes", strings.TrimPrefix(plan.Origins, "Causes of "))
	p.unabridgedField("waits", plan.Limit)
	p.unabridgedField("uncertain", strings.TrimPrefix(plan.Uncertainty, "Uncertain: "))
	if choices := plan.Result.Choices(); st.Wide || hasRecommendation(choices) || plan.Declaration != nil || plan.Policy != nil {
		mark := cmp.Or(when(plan.Result.FailsForLostImages(), " (do next)"), doFirst)
		p.section(remedyTable(lists.Filter(choices, func(c report.Choice) bool { return st.Wide || !c.Minor }), mark, false))
	}
	if st.Wide {
		p.blank()
		p.unabridgedField("remedies", strings.Join(report.Glossary(plan.Result.Choices()), " "))
		for _, group := range report.GroupProtections(plan.PullFirst) {
			p.unabridgedField("pull first", "With Pace, "+group.Sentences(math.MaxInt))
		}
	}
	p.blank()
	shown, rest := plan.Result.Guesses(p.roomForGuesses(plan))
	if st.Wide {
		shown = append(shown, rest...)
	}
	for _, a := range shown {
		p.assumption(a, st.Wide)
	}
	if !st.Wide {
		hidden := len(plan.Missing) - len(missing) + len(rest)
		p.field("more", "-o wide shows %s; --html FILE writes a report", cmp.Or(when(hidden > 0, prose.Plural(hidden, "more assumption")), "all details"))
		return p.flush(w)
	}
	p.input(plan.Input)
	return p.flush(w)
}

// roomForGuesses returns how many assumptions fit on the screen, with a line to spare.
func (p *page) roomForGuesses(plan Plan) int {
	r := plan.Result
	for count := maxGuesses; count > minGuesses; count-- {
		trial := fitted(p.style)
		if plan.Shown != "" {
			trial.headline(r)
		}
		first, _ := r.Guesses(count)
		for _, a := range first {
			trial.assumption(a, false)
		}
		if p.height()+trial.height() < screenLines {
			return count
		}
	}
	return minGuesses
}

func (p *page) height() int { return strings.Count(p.text.String(), "\n") }

// summary adds the verdict of a result, if it has one.
func (p *page) summary(r report.Result) {
	if r.Verdict == nil {
		return
	}
	p.headline(r)
	p.detail(r)
}

func (p *page) headline(r report.Result) {
	colours := map[report.Finding]paint{report.Hold: good, report.DoNotHold: bad, report.CannotTell: warn}
	if r.HasDowntime() {
		colours[report.Hold] = warn
	}
	headline, _ := r.Summary()
	p.write(minIndent, p.whole(painted{headline, colours[r.Verdict.Result]}))
}

func (p *page) detail(r report.Result) {
	if _, detail := r.Summary(); detail != "" {
		p.unabridged(detail)
	}
}

// assumption adds an assumption under its weight, and if wanted the way to replace it with facts.
func (p *page) assumption(a report.Assumption, withAction bool) {
	room := roomForObjects
	if p.style.Wide {
		room = math.MaxInt
	}
	p.unabridgedField(a.Weight.Label(), strings.TrimSpace(a.Sentence(room)+when(withAction, " "+a.Action)))
	if withAction && a.Command != "" {
		p.commandField("", "%s", a.Command)
	}
}

// declaration adds the advice to declare rate limits, if there is any, with the PullBudgets to apply.
func (p *page) declaration(d *report.Declaration) {
	if d == nil {
		return
	}
	p.unabridgedField("declare", d.Summary)
	for _, b := range d.PullBudgets {
		if b.Manifest == "" {
			p.unabridgedField("", b.Caution+" To declare it, run:")
			p.commandField("", "%s", b.Command)
			continue
		}
		p.unabridgedField("", b.Caution+" To declare it, apply:")
		for line := range strings.Lines(b.Manifest) {
			p.commandField("", "%s", strings.TrimSuffix(line, "\n"))
		}
	}
}

// testedPolicy adds the result for the policy of --policy, if there is one.
func (p *page) testedPolicy(t *report.TestedPolicy) {
	if t == nil {
		return
	}
	p.unabridgedField("policy", t.Summary)
	p.unabridgedField("", strings.Join(t.Cautions, " "))
	if t.Command != "" {
		p.commandField("apply", "%s", t.Command)
	}
}

// betterPolicy adds the advice to patch the policy, if there is any.
func (p *page) betterPolicy(b *report.BetterPolicy) {
	if b != nil {
		p.unabridgedField("tune", b.Summary)
		p.commandField("", "%s", b.Command)
	}
}

func hasRecommendation(choices []report.Choice) bool {
	return slices.ContainsFunc(choices, func(c report.Choice) bool { return c.Recommended })
}

const doFirst = " (do first)"

// remedyTable compares the remedies. The recommended one gets the mark. Downtime and restarts take the room of the mean wait.
func remedyTable(choices []report.Choice, mark string, withRestarts bool) table {
	hasDowntime := slices.ContainsFunc(choices, func(c report.Choice) bool { return c.Downtime != "" })
	heads := []string{"REMEDY"}
	if hasDowntime {
		heads = append(heads, ">DOWNTIME")
	}
	heads = append(heads, ">LONGEST WAIT", when(hasDowntime || withRestarts, "+")+">MEAN WAIT", "?>THROTTLED")
	metrics := []string{"podReadySeconds.max", "podReadySeconds.mean", "throttledAttempts"}
	if withRestarts {
		heads = append(heads, "?>RESTARTS")
		metrics = append(metrics, "restarts")
	}
	assumes := slices.ContainsFunc(choices, func(c report.Choice) bool { return c.Run.Alone && c.Run.Assumes != "" })
	heads = append(heads, when(!assumes, "+")+"?ASSUMES")
	return rows(heads, choices, func(c report.Choice) []any {
		cells := []any{c.Name + when(c.Recommended, mark)}
		if hasDowntime {
			cells = append(cells, c.Downtime)
		}
		cells = withFigures(cells, c.Run, metrics...)
		return append(cells, when(c.Run.Alone, c.Run.Assumes))
	})
}
