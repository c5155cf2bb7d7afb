package report

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode"
)

//go:embed page.html.tmpl
var pageText string

// HTML writes a page that needs no other file: no script, and no style, font or picture from elsewhere. Its content
// security policy forbids them. Text from the scenario is always shown as text.
func HTML(w io.Writer, r Result) error {
	t := template.Must(template.New("page").Funcs(template.FuncMap{
		"span":    Span,
		"since":   func(seconds float64) string { return Span(&seconds) },
		"grouped": Grouped,
		"odd":     func(i int) bool { return i%2 == 1 },
		"lower":   strings.ToLower,
		"split":   strings.Split,
	}).Parse(pageText))
	var text strings.Builder
	if err := t.Execute(&text, newPage(r)); err != nil {
		return fmt.Errorf("writing the page: %w", err)
	}
	_, err := io.WriteString(w, strings.Map(withoutControl, text.String()))
	return err
}

// withoutControl replaces the characters that a terminal would obey, because a page may be printed. Package template passes them on.
func withoutControl(r rune) rune {
	if r != '\n' && r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
		return unicode.ReplacementChar
	}
	return r
}

// page has what the template shows.
type page struct {
	Result
	Headline, Detail          string
	Brief                     Plan
	Sentences                 answer
	Waits, Causes, Registries []bar
	Assumed                   []Assumption
	Charts                    []panel
	// These are shown on request, like the tables of the result.
	FoldedAssumed []Assumption
	FoldedCharts  []panel
	Differences   []string

	chartedRuns []Policy
}

// openGuesses is how many of the scenario's assumptions the page shows without a click.
const openGuesses = 6

func newPage(r Result) page {
	p := page{Result: r, Brief: r.Plan(), Sentences: r.answer(), chartedRuns: r.charted()}
	p.Headline, p.Detail = r.Summary()
	p.Waits = p.waitBars()
	p.Causes = shareBars(shares(r.Baseline().downloads(), occasionOf))
	p.Registries = shareBars(shares(r.Baseline().downloads(), registryOf))
	p.Assumed, p.FoldedAssumed = r.Guesses(openGuesses)
	best, _ := r.recommended()
	for _, a := range r.Assumptions { // those of the other remedies stand only beside their bars
		if a.Remedy != "" && a.Remedy == best.Option {
			p.Assumed = append(p.Assumed, a)
		}
	}
	p.Charts, p.FoldedCharts = r.mainCharts(panels(r))
	p.Differences = r.details(func(run Policy) string { return capitalized(r.runName(run)) })
	return p
}

// unnamed is the name that the plugin gives a scenario unless the user chooses one.
const unnamed = "imported"

// Title returns the scenario's name, or what the page is about if nobody chose a name.
func (p page) Title() string {
	if p.Scenario == unnamed {
		return "Image pull forecast"
	}
	return p.Scenario
}

// Glossary says what the names of the standard remedies stand for.
func (p page) Glossary() []string { return Glossary(p.Choices()) }

// Name returns what the page calls a run everywhere.
func (p page) Name(run Policy) string { return p.runName(run) }

// NameOfGoal returns the name of the run that a goal is about.
func (p page) NameOfGoal(g Goal) string {
	if i := slices.IndexFunc(p.Policies, func(run Policy) bool { return run.Name == g.Policy }); i >= 0 {
		return p.runName(p.Policies[i])
	}
	return g.Policy
}

// Class returns the colour of a run.
func (p page) Class(run Policy) string { return p.colour(p.chartedRuns, run) }

// Table names rate limits in words, because the reader of a page may not have the scenario.
func (p page) Table() []Column {
	r := p.Result
	r.Policies = slices.Clone(r.Policies)
	for i, run := range r.Policies {
		r.Policies[i].Bound.LimitedBy = cmp.Or(run.Bound.Limit, run.Bound.LimitedBy)
	}
	return r.Table()
}

// Repeats returns the sentence about requests that the bars of causes lack.
func (p page) Repeats() string { return p.Baseline().repeats() }

// Tuning returns the advice beyond the remedies.
func (p page) Tuning() string { return p.advice() }

// Gated reports whether a policy has results about gates of Rollouts.
func (r Result) Gated() bool {
	return slices.ContainsFunc(r.Policies, func(p Policy) bool { return slices.ContainsFunc(p.Steps, Step.Gate) })
}

// Clustered reports whether a policy has results for several clusters.
func (r Result) Clustered() bool {
	return slices.ContainsFunc(r.Policies, func(p Policy) bool { return len(p.Clusters) > 0 })
}

// bar is one row of a bar chart.
type bar struct {
	Name, Class, Text, Note string
	Wide                    float64 // in percent of the longest
	Strong                  bool
}

// scaled turns the values of bars into percentages of the longest, or of a full scale if that is longer.
func scaled(all []bar, full float64) []bar {
	for _, b := range all {
		full = max(full, b.Wide)
	}
	for i := range all {
		all[i].Wide = min(max(100*all[i].Wide/full, 0.5), 100)
	}
	return all
}

// waitBars compares the longest waits of all runs. There are none if no pod waits long in any run.
func (p page) waitBars() (all []bar) {
	const tenMinutes = 600 // so that a wait of 40 seconds looks short, even if it is the longest
	for _, c := range p.Choices() {
		wait := p.longestWait(c.Run)
		b := bar{Name: c.Name, Class: p.Class(c.Run), Text: Lasting(wait), Wide: wait, Strong: c.Recommended && !p.FailsForLostImages()}
		if c.Run.end() == nil {
			b.Text = "over " + b.Text
		}
		b.Note = Grouped(c.Run.ThrottledAttempts) + " throttled"
		if c.Downtime != "" {
			b.Note = "downtime " + c.Downtime + "; " + b.Note
		}
		if c.Run.Assumes != "" {
			b.Note += "; assumes " + c.Run.Assumes
		}
		all = append(all, b)
	}
	if !slices.ContainsFunc(all, func(b bar) bool { return b.Wide >= worthwhile || b.Strong }) {
		return nil
	}
	return scaled(all, tenMinutes)
}

func shareBars(sums []share) (all []bar) {
	for _, s := range sums {
		all = append(all, bar{Name: s.Name, Class: grey, Text: Grouped(s.Pulls), Note: s.Who(), Wide: float64(s.Pulls)})
	}
	return scaled(all, 1)
}

// grey is the class of everything that has no curve.
const grey = "c7"
