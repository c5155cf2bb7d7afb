package view

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// Simulation is the answer of `simulate` for one scenario.
type Simulation struct {
	report.Result
	Next string `json:"-"` // a command that a person could try next
}

// maxRows is how many rows the tables of workloads and steps show.
const maxRows = 30

// fixedColumns is how many columns of figures stay in the table of policies, however narrow the page is.
const fixedColumns = 2

// Defaulted is the answer of `simulate --explain`: the fields that a scenario leaves out, with their defaults.
type Defaulted struct {
	Scenario string           `json:"scenario,omitempty"` // empty if no file was named: these are the defaults of every scenario
	Fields   []DefaultedField `json:"fields"`
	Policy   []DefaultedField `json:"policy"` // the defaults of a PacePolicy and a PullBudget
}

// DefaultedField is a field and its default.
type DefaultedField struct {
	Field  string `json:"field"`
	Value  string `json:"value"`
	Source string `json:"source,omitempty"`
}

// Stories is the answer of `simulate --list`.
type Stories struct {
	Items []Story `json:"items"`
}

// Story is a built-in scenario.
type Story struct {
	Name  string `json:"name"`
	Story string `json:"story"`
}

// SimulationPage shows the verdict and the answer in sentences, then one table and the goals. The other tables, small differences,
// the meaning of the columns, the goals that are met and the hash are left to `-o wide`.
func SimulationPage(w io.Writer, s Simulation, st Style) error {
	p := fitted(st)
	p.summary(s.Result)
	for _, a := range s.Missing() {
		p.assumption(a, true)
	}
	if s.Verdict != nil || len(s.Missing()) > 0 {
		p.blank()
	}
	for _, text := range s.Answer() {
		p.unabridged(text)
	}
	if d := s.Declaration(); d != nil {
		p.blank()
		p.declaration(d)
	}
	if better := s.BetterPolicy(); better != nil {
		p.blank()
		p.betterPolicy(better)
	}
	compared := s.remedies(p)
	if st.Wide || !compared {
		p.blank()
		s.policies(p)
	}
	if st.Wide {
		s.clusters(p)
		s.steps(p)
		s.details(p)
		s.trials(p)
		s.workloads(p)
	}
	s.assumptions(p, compared)
	p.blank()
	p.line("%s: %s", s.Scenario, s.verdict())
	s.goals(p)
	p.repeated("note", s.notes(), "")
	if st.Wide || s.Replications > 1 {
		took := when(s.WallSeconds > 0, fmt.Sprintf(" in %.1fs", s.WallSeconds))
		p.field("run", "seed %d, %s of each policy, %s events%s", s.Seed, prose.Plural(s.Replications, "run"), report.Grouped(s.Events), took)
	}
	if st.Wide {
		p.field("trust", "docs/fidelity.md says what is modelled, and how the simulator compares with a cluster")
		p.field("log", "sha256 %s", s.LogSHA256)
	} else {
		p.field("more", "-o wide shows %s", s.onlyWide())
	}
	if s.Next != "" {
		p.nextCommand("%s", s.Next)
	}
	return p.flush(w)
}

// remedies compares all runs, if there are more than the table of policies has. Without `-o wide`, it takes the place of that
// table, and leaves out the standard remedies that do not help. That table stays if none helps, or if it has the ranges over
// several replications.
func (s Simulation) remedies(p *page) (shown bool) {
	choices := s.Choices()
	if len(s.Remedies)+len(s.Safeguards) == 0 {
		return false
	}
	if p.style.Wide {
		p.section(remedyTable(choices, doFirst, false))
		return true
	}
	if s.Replications > 1 || !hasRecommendation(choices) && s.Declaration() == nil {
		return false
	}
	choices = lists.Filter(choices, func(c report.Choice) bool { return !c.Minor || s.hasPolicy(c.Run.Name) })
	restartsDiffer := slices.ContainsFunc(choices, func(c report.Choice) bool { return c.Run.Restarts != choices[0].Run.Restarts })
	p.section(remedyTable(choices, doFirst, restartsDiffer))
	return true
}

func (s Simulation) hasPolicy(name string) bool {
	return slices.ContainsFunc(s.Policies, func(run report.Policy) bool { return run.Name == name })
}

// onlyWide says what `-o wide` adds.
func (s Simulation) onlyWide() string {
	hasClusters := slices.ContainsFunc(s.Policies, func(run report.Policy) bool { return len(run.Clusters) > 0 })
	hasSteps := slices.ContainsFunc(s.Policies, func(run report.Policy) bool { return len(run.Steps) > 0 })
	return "more figures, and every goal" + when(hasClusters, ", cluster") + when(hasSteps, ", Rollout step") + " and workload"
}

// assumptions lists those that neither the verdict nor the table of remedies has shown.
func (s Simulation) assumptions(p *page, compared bool) {
	hasOptions := slices.ContainsFunc(s.Policies, func(run report.Policy) bool { return run.Option != "" })
	rest := lists.Filter(s.Assumptions, func(a report.Assumption) bool {
		return a.Weight != report.NotCounted && (a.Remedy == "" || hasOptions && !compared)
	})
	if len(rest) > 0 {
		p.blank()
	}
	for _, a := range rest {
		p.assumption(a, p.style.Wide)
	}
}

// goals lists the goals that are missed, and with `-o wide` all.
func (s Simulation) goals(p *page) {
	shown := s.Result
	shown.Goals = lists.Filter(s.Goals, func(g report.Goal) bool { return p.style.Wide || !g.Met })
	name := "goal"
	for _, g := range shown.Goals {
		p.field(name, "%s  %s  %s", g.Policy, g.Sentence(), painted{g.Outcome(s.Replications), goodIf(g.Met, bad)})
		name = ""
	}
	p.optional("note", s.GoalsBesideVerdict())
	p.optional("note", shown.GoalNote())
}

func (s Simulation) details(p *page) {
	for i, text := range s.Details() {
		if i == 0 {
			p.blank()
		}
		p.unabridged(text)
	}
}

// trials shows the runs that were made to find what limits the result.
func (s Simulation) trials(p *page) {
	base, _ := s.TrialPolicy()
	heads := []string{"RELAXED FOR POLICY " + base.Name, "HOW", ">LONGEST WAIT"}
	p.section(rows(heads, s.Trials, func(t report.Trial) []any { return []any{t.Limit, t.Change, t.Outcome.Told("podReadySeconds.max")} }))
}

// unabridged adds a line of any length.
func (p *page) unabridged(text string) { p.write(minIndent, p.whole(painted{text: text})) }

// unabridgedField adds a field of any length, unless its text is empty.
func (p *page) unabridgedField(name, text string) {
	if text != "" {
		p.write(fieldWidth, p.named(name, "")+p.whole(painted{text: text}))
	}
}

// whole cleans and paints a text word by word. A long argument of a line is cut, which would hide something worse.
func (p *page) whole(text painted) string {
	return strings.Join(lists.Map(strings.Split(text.text, " "), func(word string) string { return p.style.render(painted{word, text.paint}) }), " ")
}

// policies shows the figures of each policy, and with `-o wide` what each column means.
func (s Simulation) policies(p *page) {
	columns := lists.Filter(s.Table(), func(c report.Column) bool { return p.style.Wide || !c.Detail })
	t := table{heads: []string{"POLICY"}}
	widest := 0
	for i, c := range columns {
		t.heads = append(t.heads, when(i >= fixedColumns, "?")+">"+c.Head)
		widest = max(widest, len(c.Head))
	}
	for i, policy := range s.Policies {
		t.row(append([]any{policy.Name}, lists.Map(columns, func(c report.Column) any { return c.Cells[i] })...)...)
	}
	p.table(t)
	if !p.style.Wide {
		return
	}
	p.blank()
	for _, c := range columns {
		p.write(widest+len(gap), p.format("%-*s%s", widest+len(gap), c.Head, painted{c.Meaning, faint}))
	}
}

// withFigures appends a policy's figures for some metrics to the cells of a row.
func withFigures(cells []any, p report.Policy, metrics ...string) []any {
	for _, m := range metrics {
		cells = append(cells, p.Told(m))
	}
	return cells
}

func (s Simulation) verdict() painted {
	missed := s.Missed()
	return choose([]phrase{
		{len(s.Goals) == 0 && s.Interrupted, "no goal was checked", ""},
		{len(s.Goals) == 0, "no goals are set", ""},
		{missed > 0, fmt.Sprintf("%d of %s missed", missed, prose.Plural(len(s.Goals), "goal")), bad},
		{len(s.Goals) == 1, "its goal is met", good},
		{true, fmt.Sprintf("all %d goals are met", len(s.Goals)), good},
	})
}

func (s Simulation) clusters(p *page) {
	t := table{heads: []string{"POLICY", "CLUSTER", ">THROTTLED", ">PULLS", ">QUOTA USED", ">LAST PULL", ">NEVER READY"}}
	for _, policy := range s.Policies {
		for _, c := range policy.Clusters {
			t.row(policy.Name, c.Name, report.Grouped(c.ThrottledAttempts), report.Grouped(c.Pulls), report.Grouped(c.UnitsCharged),
				report.Span(c.LastPullStartSeconds), report.Grouped(c.UnfinishedPods))
		}
	}
	p.section(t)
}

// workloads shows when each workload was complete, where it stands and how often it restarted.
func (s Simulation) workloads(p *page) {
	for _, b := range s.Breakdowns() {
		t := table{heads: []string{"WORKLOAD"}}
		for _, policy := range s.Policies {
			t.heads = append(t.heads, ">"+b.Title+", "+policy.Name)
		}
		for _, row := range b.Rows[:min(len(b.Rows), maxRows)] {
			t.row(lists.Map(row, func(cell string) any { return cell })...)
		}
		p.section(t)
		p.moreRows(len(b.Rows) - maxRows)
		p.line("%s", painted{b.Meaning, faint})
	}
}

func (p *page) moreRows(more int) {
	if more > 0 {
		p.line("%s", painted{fmt.Sprintf("and %d more; -o json lists them all", more), faint})
	}
}

// steps shows the steps of each Rollout, and why its gates held it.
func (s Simulation) steps(p *page) {
	t := table{heads: []string{"POLICY", "ROLLOUT", "IMAGE", ">STEP", "DOES", ">PODS", ">STARTED", ">WAITED", ">WENT ON", ">ASKED", "?WHY"}}
	more := 0
	for _, policy := range s.Policies {
		for _, step := range policy.Steps {
			if len(t.rows) == maxRows {
				more++
				continue
			}
			pods, asked := dash(when(step.Gate(), fmt.Sprint(step.Opens))), dash(when(step.Asked > 0, fmt.Sprint(step.Asked)))
			t.row(policy.Name, step.Workload, step.Image, step.Step, step.Does, pods, report.Span(&step.StartedSeconds), report.Span(step.WaitedSeconds),
				report.Span(step.WentOnSeconds), asked, step.Why())
		}
	}
	p.section(t)
	p.moreRows(more)
	if len(t.rows) > 0 {
		p.line("%s", painted{"These are the steps of Argo Rollouts. PODS is how many pods may run the new image after a gate, and ASKED is how many times the gate checked the quota.", faint})
	}
}

// notes returns what the figures do not show by themselves.
func (s Simulation) notes() []string {
	var notes, never []string
	if s.Replications > 1 {
		notes = append(notes, fmt.Sprintf("figures are from the first run (replication 0), with [min-max] over all %d runs; a goal counts as met only if every run meets it", s.Replications))
	}
	for _, p := range s.Policies {
		for _, text := range p.Notes {
			notes = append(notes, "policy "+p.Name+": "+text)
		}
		bound, reserved := p.Bound.Seconds, p.Bound.WithReserveSeconds
		switch {
		case bound == nil:
			notes = append(notes, fmt.Sprintf("policy %s: the rate limit %s never allows all the pulls that are needed, so no policy can finish", p.Name, p.Bound.LimitedBy))
		case reserved == nil:
			notes = append(notes, fmt.Sprintf("policy %s keeps the whole quota of the rate limit %s in reserve, so pods that may not use the reserve get no quota", p.Name, p.Bound.LimitedBy))
		case *reserved > *bound:
			notes = append(notes, fmt.Sprintf("policy %s keeps part of the quota in reserve, which delays the earliest start of the last pull from %s to %s", p.Name, report.Span(bound), report.Span(reserved)))
		}
		if p.UnfinishedPods > 0 {
			never = append(never, fmt.Sprintf("policy %s: %s pods not ready", p.Name, report.Grouped(p.UnfinishedPods)))
		}
	}
	if len(never) > 0 {
		notes = append(notes, fmt.Sprintf("\"never\" means not within the simulated time of %s (%s)", report.Span(&s.HorizonSeconds), strings.Join(never, "; ")))
	}
	return notes
}

// DefaultedTable lists the defaults of a scenario, then those of Pace.
func DefaultedTable(w io.Writer, d Defaulted, st Style) error {
	p := page{style: st}
	if d.Scenario == "" {
		p.line("Defaults for the fields that a scenario omits:")
	} else {
		p.line("%s omits %s, so these defaults apply:", d.Scenario, prose.Plural(len(d.Fields), "field"))
	}
	p.blank()
	p.table(rows([]string{"FIELD", "DEFAULT", "FROM"}, d.Fields, func(f DefaultedField) []any { return []any{f.Field, f.Value, f.Source} }))
	p.blank()
	p.line("Defaults of PacePolicy and PullBudget, in the simulator and in a cluster:")
	p.blank()
	p.table(rows([]string{"FIELD", "DEFAULT"}, d.Policy, func(f DefaultedField) []any { return []any{f.Field, f.Value} }))
	return p.flush(w)
}

// StoriesTable lists the built-in scenarios.
func StoriesTable(w io.Writer, s Stories, st Style) error {
	p := page{style: st}
	p.table(rows([]string{"NAME", "WHAT HAPPENS"}, s.Items, func(s Story) []any { return []any{s.Name, s.Story} }))
	if len(s.Items) > 0 {
		p.blank()
		p.nextCommand("%s", st.command("simulate", s.Items[0].Name))
	}
	return p.flush(w)
}
