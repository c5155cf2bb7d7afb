package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/search"
)

// Sweep is the answer of `simulate sweep`: one scenario with every combination of some values.
type Sweep struct {
	Scenario     string       `json:"scenario"`
	Seed         uint64       `json:"seed"`
	Replications int          `json:"replications"`
	Paths        []string     `json:"paths"` // the varied fields
	Points       []SweepPoint `json:"points"`
	Metrics      []string     `json:"-"` // the columns of the table
}

// SweepPoint has the results for one combination: a value for each path.
type SweepPoint struct {
	Values    []string        `json:"values"`
	Policies  []report.Policy `json:"policies"`
	Goals     []report.Goal   `json:"goals"`
	LogSHA256 string          `json:"logSHA256"` // a hash of everything that happened in the runs
}

// Solution is the answer of `simulate solve`: the smallest value that meets a goal.
type Solution struct {
	Scenario     string `json:"scenario"`
	Seed         uint64 `json:"seed"`
	Replications int    `json:"replications"`
	Path         string `json:"path"`
	Now          string `json:"now,omitempty"` // the value in the scenario; empty if there is no single one
	Policy       string `json:"policy"`
	Goal         string `json:"goal"`
	Metric       string `json:"metric"`
	search.Solution
}

// Missed returns at how many points a goal is missed.
func (s Sweep) Missed() int {
	return len(lists.Filter(s.Points, func(p SweepPoint) bool { return report.Result{Goals: p.Goals}.Missed() > 0 }))
}

// SweepTable shows one row for each point and policy.
func SweepTable(w io.Writer, s Sweep, st Style) error {
	p := page{style: st}
	p.line("%s: %s, %s of each policy, seed %d", s.Scenario, prose.Plural(len(s.Points), "point"), prose.Plural(s.Replications, "run"), s.Seed)
	if missed := s.Missed(); missed > 0 {
		p.line("%s", painted{fmt.Sprintf("a goal is missed at %d of these points", missed), warn})
	}
	p.blank()
	right := func(name string) string { return ">" + name }
	t := table{heads: slices.Concat(lists.Map(s.Paths, right), []string{"POLICY"}, lists.Map(s.Metrics, right), []string{"GOALS"})}
	for _, point := range s.Points {
		for _, policy := range point.Policies {
			cells := lists.Map(point.Values, func(value string) any { return value })
			t.row(append(withFigures(append(cells, policy.Name), policy, s.Metrics...), goalsMet(point.Goals, policy.Name))...)
		}
	}
	p.table(t)
	return p.flush(w)
}

func goalsMet(goals []report.Goal, policy string) painted {
	mine := lists.Filter(goals, func(g report.Goal) bool { return g.Policy == policy })
	missed := report.Result{Goals: mine}.Missed()
	return choose([]phrase{{len(mine) == 0, "-", ""}, {missed > 0, fmt.Sprintf("%d of %d missed", missed, len(mine)), bad}, {true, "met", good}})
}

// SolutionPage shows the answer first, then every value that was tried.
func SolutionPage(w io.Writer, s Solution, st Style) error {
	p, every := page{style: st}, cmp.Or(when(s.Replications != 1, fmt.Sprintf("each of %d runs", s.Replications)), "one run")
	if s.Answer == "" && s.Largest {
		p.line("%s: %s", s.Scenario, painted{"even the smallest value of " + s.Path + " misses the goal", bad})
	} else if s.Answer == "" {
		p.line("%s: %s", s.Scenario, painted{"no value of " + s.Path + " up to " + s.Most + " meets the goal", bad})
	} else {
		p.line("%s: %s = %s", s.Scenario, s.Path, painted{s.Answer, good})
	}
	p.field(cmp.Or(when(s.Largest, "largest"), "smallest"), "value of %s%s with which policy %s meets %s, in %s with seed %d", s.Path, when(s.Now != "", " (now "+s.Now+")"), s.Policy, s.Goal, every, s.Seed)
	switch {
	case s.Largest && s.Answer == s.Most:
		p.field("note", "the search ends at this value, so larger ones may also meet the goal")
	case s.Largest && !s.Monotone:
		p.field("note", "%s", painted{"a larger value is not always worse: the goal is missed at " + strings.Join(s.Odd, ", met at "), warn})
	case !s.Monotone:
		p.field("note", "%s", painted{"a larger value is not always better: the goal is met at " + strings.Join(s.Odd, ", missed at ") + "; smaller values than the answer may also meet the goal", warn})
	}
	p.blank()
	m, _ := report.MetricOf(s.Metric) // an unknown metric prints plain numbers
	t := table{heads: []string{">TRIED", ">" + s.Metric, "GOAL"}}
	for _, try := range s.Tried {
		t.row(try.Value, m.Figure(try.Actual), painted{when(try.Met, "met") + when(!try.Met, "missed"), goodIf(try.Met, bad)})
	}
	p.table(t)
	return p.flush(w)
}
