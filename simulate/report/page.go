package report

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
)

//go:embed page.html.tmpl
var pageText string

// HTML writes a page that needs no other file: no script, and no style, font or picture from elsewhere. Its content
// security policy forbids them. Text from the scenario is always shown as text.
func HTML(w io.Writer, r Result) error {
	charted := r.charted()
	colour := func(p Policy) string {
		if i := slices.IndexFunc(charted, func(shown Policy) bool { return shown.Name == p.Name }); i >= 0 {
			return class(i)
		}
		return grey
	}
	t := template.Must(template.New("page").Funcs(template.FuncMap{
		"span": Span, "since": func(seconds float64) string { return Span(&seconds) }, "grouped": Grouped,
		"panels": panels, "class": colour, "odd": func(i int) bool { return i%2 == 1 },
		"lower": strings.ToLower, "split": strings.Split, "answer": r.answer,
		"waits":      func() []bar { return waitBars(r, colour) },
		"causes":     func() []bar { return shareBars(shares(r.Baseline().downloads(), occasionOf)) },
		"registries": func() []bar { return shareBars(shares(r.Baseline().downloads(), registryOf)) },
	}).Parse(pageText))
	if err := t.Execute(w, r); err != nil {
		return fmt.Errorf("writing the page: %w", err)
	}
	return nil
}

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

// scaled turns the values of bars into percentages.
func scaled(all []bar) []bar {
	longest := 1e-9
	for _, b := range all {
		longest = max(longest, b.Wide)
	}
	for i := range all {
		all[i].Wide = min(max(100*all[i].Wide/longest, 0.5), 100)
	}
	return all
}

// waitBars compares the longest waits of all runs.
func waitBars(r Result, colour func(Policy) string) (all []bar) {
	for _, c := range r.Choices() {
		wait := r.longestWait(c.Run)
		b := bar{Name: c.Name, Class: colour(c.Run), Text: Lasting(wait), Note: Grouped(c.Run.ThrottledAttempts) + " throttled", Wide: wait, Strong: c.Recommended}
		if c.Run.end() == nil {
			b.Text = "over " + b.Text
		}
		all = append(all, b)
	}
	return scaled(all)
}

func shareBars(sums []share) (all []bar) {
	for _, s := range sums {
		all = append(all, bar{Name: s.Name, Class: grey, Text: Grouped(s.Pulls), Note: s.Who(), Wide: float64(s.Pulls)})
	}
	return scaled(all)
}

// grey is the class of everything that has no curve.
const grey = "c7"
