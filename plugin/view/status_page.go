package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// StatusPage shows the situation, the quota, Pace's health, and the workloads that have waited longest. It fits one screen,
// unless the reader asked for `-o wide`.
func StatusPage(w io.Writer, s Status, st Style) error {
	content := statusContent{Status: s, causes: causesOf(s), rows: heldRowsOf(s.Held)}
	if st.Wide {
		return content.draw(st, noStatusLimits()).flush(w)
	}
	return fitStatus(func(limit statusLimits) *page { return content.draw(st, limit) }, st.screenLines()).flush(w)
}

// statusContent is a status, sorted and summed up for its page.
type statusContent struct {
	Status
	causes []*cause
	rows   []heldRow
}

func (s statusContent) draw(st Style, limit statusLimits) *page {
	p := fitted(st)
	p.situation(s, limit)
	p.quota(s, limit)
	if limit.accounts > 0 { // otherwise every line counts
		p.blank()
	}
	if holding := len(s.causes)+len(s.HeldDeletions) > 0; st.Wide || limit.health > 0 && !holding {
		p.health(s.Status, limit)
	} else {
		p.briefHealth(s.Status, limit)
	}
	p.problems(s.Status, limit)
	describeWorst(p, "not evicted", s.NotEvicted.Worst, s.NotEvicted.Workloads, limit.warnings)
	describeWorst(p, "at risk", s.AtRisk.Worst, s.AtRisk.Workloads, limit.warnings)
	describeWorst(p, "concentrated", s.Crowded.Worst, s.Crowded.Workloads, limit.warnings)
	if len(p.omitted) > 0 {
		p.field("not shown", "%s (-o wide lists all)", strings.Join(p.omitted, ", "))
	}
	p.heldWorkloads(s.rows, limit.workloads)
	p.heldNodes(s.HeldNodes, limit.nodes)
	if len(s.causes) > 0 {
		p.blank()
	}
	p.nextCommand("%s", s.next(st))
	return p
}

// situation adds what happens, why, until when, and what to do.
func (p *page) situation(s statusContent, limit statusLimits) {
	p.down(s.Down, limit)
	if s.Controller.Alive(p.style.Now) || s.hidden("controller") { // otherwise the accounts are out of date
		p.firstTroubles(s.Accounts, limit.troubles)
	}
	p.line("%s", s.verdict(p.style))
	p.refusals(s.Status, limit.stuck)
	p.unprotectedRollouts(s.Unprotected, limit)
	p.pauses(s.Paused, limit)
	p.deletions(s.HeldDeletions, limit)
	p.causes(s.causes, limit)
	p.pulledNodes(s.PulledNodes, limit)
	p.shadowDeletions(s.WouldHoldDeletions, limit)
	p.cannotStart(s.Blocked, limit.blocked)
	p.lostImages(s.LostImages, limit.lost)
	bounded := lists.Filter(s.Accounts, func(b Budget) bool { return b.Learned != nil || b.StartRate != nil || b.MaxInFlight > 0 })
	p.concurrencies(firstOf(bounded, limit.learned)) // the table of accounts has the limits too
	if s.onlyShadows() && slices.ContainsFunc(s.Accounts, func(b Budget) bool { return b.Learned != nil }) {
		p.field("shadow", "%s", painted{"Shadow mode holds no pods. To see what Pace would have held, run `" + p.style.command("status", "--shadow") + "`.", warn})
	}
	p.scaleUps(s.ScaleUps, limit)
}

// quota adds the table of accounts. If not all fit, it prefers those with held pods, and then those in trouble.
func (p *page) quota(s statusContent, limit statusLimits) {
	st := p.style
	accounts := slices.Clone(s.Accounts)
	if len(accounts) > limit.accounts {
		severity := func(b Budget) int { return slices.Index([]paint{warn, bad}, b.state(s.Controller, st).label.paint) }
		slices.SortStableFunc(accounts, func(a, b Budget) int {
			return cmp.Or(cmp.Compare(b.Held, a.Held), cmp.Compare(severity(b), severity(a)))
		})
	}
	accounts = shownOf(p, accounts, limit.accounts, "account")
	p.section(rows([]string{"ACCOUNT", ">LIMIT", ">REMAINING", ">AVAILABLE", "?>PROBED", "STATE"}, accounts, func(b Budget) []any {
		return []any{b.Name, b.limit(), b.left(), b.free(), st.age(b.ReadAt), b.state(s.Controller, st).label}
	}))
	if slices.ContainsFunc(s.causes, func(c *cause) bool { return !c.expected.IsZero() }) {
		for i := range accounts {
			accounts[i].Forecast = Window{} // the causes have said it
		}
	}
	p.accountNotes(accounts, s.Controller)
}

// shownOf returns the first items of a list, and notes on the page how many others there are.
func shownOf[T any](p *page, all []T, limit int, noun string) []T {
	if more := len(all) - limit; more > 0 {
		p.omitted = append(p.omitted, prose.Plural(more, when(limit > 0, "more ")+noun))
	}
	return firstOf(all, limit)
}

// unknownRegistryCondition is the type of the condition whose message ends with the command that declares a registry.
const unknownRegistryCondition = "UnknownRegistry"

func (p *page) problems(s Status, limit statusLimits) {
	// The scale-ups say the same as their condition.
	problems := lists.Filter(s.Problems, func(c Condition) bool { return c.Type != scaleUpCondition || len(s.ScaleUps) == 0 })
	for _, c := range shownOf(p, lists.AppendNew(nil, problems...), limit.problems, "problem") {
		text, command := c.Message, ""
		if c.Type == unknownRegistryCondition { // a command that is cut or wrapped cannot be pasted
			text, command, _ = strings.Cut(text, " Run: ")
		}
		p.field("problem", "%s: %s", painted{c.Reason, warn}, prose.Cut(text, limit.text))
		if command != "" {
			p.commandField("  declare", "%s", command)
		}
	}
	for _, text := range shownOf(p, s.Unknown, limit.problems, "unreadable part") {
		p.field("unknown", "%s", painted{prose.Cut(text, limit.text), warn})
	}
}

// describeWorst adds a sentence for each of the first workloads, and counts the others.
func describeWorst[T interface{ sentence(Style) string }](p *page, field string, worst []T, all, limit int) {
	if limit == 0 && all > 0 {
		p.omitted = append(p.omitted, prose.Plural(all, "workload")+" "+field)
		return
	}
	shown := firstOf(worst, limit)
	for _, one := range shown {
		p.field(field, "%s", painted{one.sentence(p.style), warn})
	}
	if more := all - len(shown); more > 0 {
		p.field("", "and %d more", more)
	}
}

// part is a component of Pace, with its state.
type part struct {
	name     string
	state    painted
	replicas Replicas
}

// degraded reports whether the part does not work, or lacks a replica.
func (c part) degraded() bool { return c.state.paint != good || c.replicas.Ready < c.replicas.Wanted }

func (s Status) unlessHidden(part string, text painted) painted {
	if s.hidden(part) {
		return painted{"not known, because you lack the permission to read it", warn}
	}
	return text
}

func (s Status) parts(st Style) []part {
	webhook := choose([]phrase{
		{s.Webhook, "registered, fails open", good},
		{true, "not registered, so new pods start without being paced", warn},
	})
	return []part{
		{name: "controller", state: s.unlessHidden("controller", s.Controller.verdict(st)), replicas: Replicas{Ready: s.Controller.Ready, Wanted: s.Controller.Wanted}},
		{name: "failsafe", state: s.unlessHidden("failsafe", s.Failsafe.verdict(st)), replicas: s.Failsafe.Replicas},
		{name: "webhook", state: s.unlessHidden("webhook", webhook)},
		{name: "gate", state: s.gate(st)},
	}
}

func (p *page) part(c part, limit statusLimits) {
	ready := when(c.replicas.Wanted > 0, fmt.Sprintf(" (%d/%d ready)", c.replicas.Ready, c.replicas.Wanted))
	p.field(c.name, "%s%s", painted{prose.Cut(c.state.text, limit.text), c.state.paint}, ready)
}

// health adds the state of Pace's own components, and what it is configured to pace.
func (p *page) health(s Status, limit statusLimits) {
	for _, c := range s.parts(p.style) {
		p.part(c, limit)
	}
	p.bypassed(s.Slipped, limit)
	modes := lists.Map(s.Policies, func(p Policy) string { return fmt.Sprintf("%s (policy %s)", p.Mode, p.Name) })
	p.field("mode", "%s", s.unlessHidden("policies", painted{text: cmp.Or(strings.Join(modes, ", "), noPolicy)}))
	p.optedIn(s)
}

const noPolicy = "there is no PacePolicy, so nothing is held"

func (p *page) optedIn(s Status) {
	p.field("opted in", "%s", s.unlessHidden("namespaces", painted{text: prose.Plural(len(s.Namespaces), "namespace") + when(len(s.Namespaces) > 0, ": "+prose.Few(s.Namespaces, 8))}))
}

// briefHealth is [page.health] with one line for all that is well.
func (p *page) briefHealth(s Status, limit statusLimits) {
	var well, modes []string
	for _, c := range s.parts(p.style) {
		if c.degraded() {
			p.part(c, limit)
		} else {
			well = append(well, c.name)
		}
	}
	for _, policy := range s.Policies {
		modes = lists.AppendNew(modes, policy.Mode)
	}
	mode := cmp.Or(when(len(modes) > 0, strings.Join(modes, " and ")+" mode"), when(!s.hidden("policies"), noPolicy))
	p.optional(cmp.Or(when(len(well) > 0, "health"), "mode"), joined("; ", when(len(well) > 0, "ok: "+strings.Join(well, ", ")), mode))
	p.bypassed(s.Slipped, limit)
	if s.hidden("namespaces") {
		p.optedIn(s)
	}
}

func (p *page) bypassed(slipped Slipped, limit statusLimits) {
	if slipped.Pods == 0 {
		return
	}
	if limit.problems == 0 {
		p.omitted = append(p.omitted, prose.Plural(slipped.Pods, "unpaced pod"))
		return
	}
	names := strings.Join(slipped.Newest, ", ") + when(slipped.Pods > len(slipped.Newest), ", ...")
	text := prose.Plural(slipped.Pods, "pod") + " bypassed the admission webhook and started without being paced: " + names
	p.field("bypassed", "%s", painted{prose.Cut(text, limit.text), warn})
}
