package view

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/report"
)

// Plan is the answer of `plan`.
type Plan struct {
	report.Plan
	Result report.Result `json:"-"`
}

// Names returns the name of the scenario.
func (p Plan) Names() []string { return []string{p.Scenario} }

const (
	// screenLines is the height that the answer of `plan` fills with assumptions.
	screenLines = 32
	// maxMissing is how many kinds of uncounted things the short answer explains, and minGuesses how many other assumptions it
	// shows even on a full screen.
	maxMissing = 3
	minGuesses = 2
	// fewObjects is how many of its objects an assumption names in a short answer.
	fewObjects = 3
)

// PlanPage shows the verdict, what to do first, the causes, the remedies and the weightiest assumptions. `-o wide` adds all other
// remedies and assumptions.
func PlanPage(w io.Writer, plan Plan, st Style) error {
	p := fitted(st)
	p.summary(plan.Result)
	p.blank()
	explained := len(plan.Missing)
	if !st.Wide {
		explained = min(explained, maxMissing)
	}
	for _, a := range plan.Missing[:explained] {
		p.assumption(a, true)
	}
	p.unabridgedField("do first", plan.DoFirst)
	if plan.DoFirstCommand != "" {
		p.commandField("", "%s", plan.DoFirstCommand)
	}
	p.unabridgedField("event", plan.Event+".")
	p.unabridgedField("causes", strings.TrimPrefix(plan.Origins, "Causes of "))
	p.unabridgedField("waits", plan.Limit)
	p.unabridgedField("uncertain", strings.TrimPrefix(plan.Uncertainty, "Uncertain: "))
	if choices := plan.Result.Choices(); st.Wide || hasRecommendation(choices) {
		p.section(remedyTable(Where(choices, func(c report.Choice) bool { return st.Wide || !c.Minor })))
	}
	p.blank()
	hidden := p.fillWith(Where(plan.Assumptions[explained:], func(a report.Assumption) bool { return a.Remedy == "" }))
	if !st.Wide {
		p.field("more", "-o wide shows %s; --html FILE writes a report", inWideOutput(hidden))
	}
	return p.flush(w)
}

func inWideOutput(hidden int) string {
	if hidden == 0 {
		return "how to replace each assumption with facts"
	}
	return fmt.Sprintf("%s, and how to replace each with facts", Noun(hidden, "more assumption"))
}

// fillWith adds assumptions while the screen has room for them and one more line. It returns how many are left.
func (p *page) fillWith(assumptions []report.Assumption) int {
	for i, a := range assumptions {
		next := fitted(p.style)
		next.assumption(a, p.style.Wide)
		if !p.style.Wide && i >= minGuesses && p.height()+next.height() >= screenLines {
			return len(assumptions) - i
		}
		p.text.WriteString(next.text.String())
	}
	return 0
}

func (p *page) height() int { return strings.Count(p.text.String(), "\n") }

// summary adds the verdict of a result, if it has one.
func (p *page) summary(r report.Result) {
	if r.Verdict == nil {
		return
	}
	colours := map[report.Finding]paint{report.Hold: good, report.DoNotHold: bad, report.CannotTell: warn}
	headline, detail := r.Summary()
	p.write(minIndent, p.whole(painted{headline, colours[r.Verdict.Result]}))
	if detail != "" {
		p.unabridged(detail)
	}
}

// assumption adds an assumption under its weight, and if wanted the way to replace it with facts.
func (p *page) assumption(a report.Assumption, withAction bool) {
	objects := fewObjects
	if p.style.Wide {
		objects = len(a.Objects)
	}
	p.unabridgedField(a.Weight.Label(), strings.TrimSpace(a.Sentence(objects)+when(withAction, " "+a.Action)))
	if withAction && a.Command != "" {
		p.commandField("", "%s", a.Command)
	}
}

func hasRecommendation(choices []report.Choice) bool {
	return slices.ContainsFunc(choices, func(c report.Choice) bool { return c.Recommended })
}

func remedyTable(choices []report.Choice) table {
	return rows([]string{"REMEDY", ">LONGEST WAIT", ">MEAN WAIT", "?>THROTTLED", "?ASSUMES"}, choices, func(c report.Choice) []any {
		figures := withFigures([]any{c.Name + when(c.Recommended, " (do first)")}, c.Run, "podReadySeconds.max", "podReadySeconds.mean", "throttledAttempts")
		return append(figures, when(c.Run.Alone, c.Run.Assumes))
	})
}
