package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// MergeHeld sums up the holds that have the same workload and reason. The result is sorted by namespace, workload and reason.
func MergeHeld(holds []HeldGroup) []HeldGroup {
	compare := func(a, b HeldGroup) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload), cmp.Compare(a.Reason, b.Reason))
	}
	var merged []HeldGroup
	for _, hold := range slices.SortedStableFunc(slices.Values(holds), compare) {
		if len(merged) == 0 || compare(merged[len(merged)-1], hold) != 0 {
			merged = append(merged, hold)
			continue
		}
		g := &merged[len(merged)-1]
		g.Pods += hold.Pods
		g.Since = quota.Earlier(g.Since, hold.Since)
		g.Until = quota.Later(g.Until, hold.Until)
		if !hold.Said.Before(g.Said) { // the newest message of all pods counts
			g.Message = hold.Message
			g.Expected = hold.Expected
			g.Said = hold.Said
		}
	}
	return merged
}

// laterOf returns the window that ends later.
func laterOf(a, b Window) Window {
	if b.To.After(a.To) {
		return b
	}
	return a
}

// cause is one reason to wait, with all that waits for it.
type cause struct {
	reason, account string
	text            string // the same for all its holds
	message         string // of its first hold
	workloads       map[[2]string]bool
	holds           int
	pods, steps     int
	nodes           int
	expected        Window
	until           time.Time
}

// causesOf returns the causes of all holds, first those with the most pods and nodes.
func causesOf(s Status) []*cause {
	var causes []*cause
	add := func(reason, account, message string, expected Window, until time.Time) *cause {
		text := wording.WithoutDemand(message)
		i := slices.IndexFunc(causes, func(c *cause) bool {
			return c.reason == reason && (c.text == text || account != "" && c.account == account)
		})
		if i < 0 {
			i = len(causes)
			causes = append(causes, &cause{reason: reason, text: text, message: message, workloads: map[[2]string]bool{}})
		}
		c := causes[i]
		c.holds++
		c.account = cmp.Or(c.account, account)
		c.expected = laterOf(c.expected, expected)
		c.until = quota.Later(c.until, until)
		return c
	}
	for _, g := range s.Held {
		c := add(g.Reason, g.Account, g.Message, g.Expected, g.Until)
		if g.Step != "" {
			c.steps++
			continue
		}
		c.pods += g.Pods
		c.workloads[[2]string{g.Namespace, g.Workload}] = true
	}
	for _, n := range s.HeldNodes {
		add(n.Reason, "", n.Message, n.Expected, n.Until).nodes++
	}
	slices.SortStableFunc(causes, func(a, b *cause) int { return cmp.Compare(b.pods+b.steps+b.nodes, a.pods+a.steps+a.nodes) })
	return causes
}

// subject returns "20 pods of 3 workloads and 2 nodes".
func (c *cause) subject() string {
	pods := when(len(c.workloads) > 0, prose.Plural(c.pods, "pod")+when(len(c.workloads) > 1, " of "+prose.Plural(len(c.workloads), "workload")))
	return joined(" and ", pods, when(c.steps > 0, prose.Plural(c.steps, "rollout step")), when(c.nodes > 0, prose.Plural(c.nodes, "node")))
}

// explanation returns the whole message of a single hold. The figures of one hold say nothing about several.
func (c *cause) explanation() string {
	if c.holds == 1 {
		return c.message
	}
	if c.reason == string(core.RegistryBusy) || c.reason == string(core.WaitingForNode) { // these have counts in every clause
		first, _, _ := strings.Cut(c.text, "; ")
		return first
	}
	return c.text
}

// end says until when the cause lasts, as far as that is known.
func (c *cause) end(st Style) string {
	isAlone := c.pods+c.steps+c.nodes == 1
	switch {
	case !c.expected.IsZero():
		return cmp.Or(when(isAlone, "It"), "The last") + " is expected to start " + st.expected(c.expected) + "."
	case c.until.After(st.Now):
		return "The " + when(!isAlone, "last ") + "hold expires at " + st.clock(c.until) + "."
	}
	return ""
}

// causes adds each cause with its end, and the remedy once for each Reason.
func (p *page) causes(all []*cause, limit statusLimits) {
	var advised []string
	shown := firstOf(all, limit.causes)
	for _, c := range shown {
		p.field("waiting", "%s%s: %s. %s", painted{c.subject(), bold}, painted{when(c.reason != "", " ("+c.reason+")"), warn},
			strings.TrimSuffix(prose.Cut(c.explanation(), limit.text), "."), c.end(p.style))
		if info, _ := core.Reason(c.reason).Info(); !slices.Contains(advised, c.reason) && len(advised) < limit.remedies {
			advised = append(advised, c.reason)
			p.optional("  remedy", cmp.Or(when(c.reason == string(core.WaitingForNode), "wait for the new nodes"), info.Remedy))
		}
	}
	if rest := all[len(shown):]; len(rest) > 0 {
		total := cause{workloads: map[[2]string]bool{}}
		var reasons []string
		for _, c := range rest {
			total.pods += c.pods
			total.steps += c.steps
			total.nodes += c.nodes
			for workload := range c.workloads {
				total.workloads[workload] = true
			}
			reasons = lists.AppendNew(reasons, cmp.Or(c.reason, "no reason yet"))
		}
		p.field("waiting", "%s, for %s: %s", total.subject(), prose.Plural(len(rest), "other cause"), prose.Few(reasons, 2))
	}
}

// heldRow is a workload with all its held pods, or a step of an Argo Rollout.
type heldRow struct {
	HeldGroup
	reasons []string
}

// heldRowsOf returns one row for each workload, first those that have waited longest.
func heldRowsOf(groups []HeldGroup) []heldRow {
	var all []heldRow
	index := map[[3]string]int{}
	for _, g := range groups {
		key := [3]string{g.Namespace, g.Workload, g.Step}
		i, known := index[key]
		if !known {
			i = len(all)
			index[key] = i
			all = append(all, heldRow{HeldGroup: HeldGroup{Namespace: g.Namespace, Workload: g.Workload, Step: g.Step}})
		}
		row := &all[i]
		row.Pods += g.Pods
		row.Since = quota.Earlier(row.Since, g.Since)
		row.Expected = laterOf(row.Expected, g.Expected)
		if g.Reason != "" {
			row.reasons = lists.AppendNew(row.reasons, g.Reason)
		}
	}
	slices.SortStableFunc(all, func(a, b heldRow) int { return a.Since.Compare(b.Since) })
	return all
}

// heldWorkloads adds the first rows, and counts the rest.
func (p *page) heldWorkloads(all []heldRow, limit int) {
	st := p.style
	shown := firstOf(all, limit)
	p.section(rows([]string{"NAMESPACE", "WORKLOAD", ">PODS", "?REASON", ">HELD FOR", "?STARTS"}, shown, func(r heldRow) []any {
		name, pods := r.nameAndPods()
		reason := strings.Join(r.reasons, ",")
		return []any{r.Namespace, name, pods, painted{dash(reason), warn}, st.age(r.Since), st.startsCell(reason, r.Expected)}
	}))
	if rest := all[len(shown):]; len(rest) > 0 {
		pods := lists.Sum(rest, func(r heldRow) int { return r.Pods })
		workloads := cmp.Or(when(len(shown) > 0, "and "+prose.Plural(len(rest), "more workload")), prose.Plural(len(rest), "workload"))
		p.line("%s%s (-o wide lists all)", workloads, when(pods > 0, " with "+prose.Plural(pods, "pod")))
	}
}

// heldNodes adds the nodes that have waited longest, and counts the rest.
func (p *page) heldNodes(all []HeldNode, limit int) {
	st := p.style
	shown := firstOf(slices.SortedStableFunc(slices.Values(all), func(a, b HeldNode) int { return a.Since.Compare(b.Since) }), limit)
	p.section(rows([]string{"NODE", "?REASON", ">HELD FOR", "?STARTS"}, shown, func(n HeldNode) []any {
		return []any{n.Name, painted{dash(n.Reason), warn}, st.age(n.Since), st.startsCell(n.Reason, n.Expected)}
	}))
	if more := len(all) - len(shown); more > 0 && len(shown) > 0 {
		p.line("and %s (-o wide lists all)", prose.Plural(more, "more node"))
	}
}

// startsCell is [Style.starts] for a table of 80 columns.
func (s Style) startsCell(reason string, expected Window) string {
	window := expected.Minutes()
	switch {
	case reason == string(core.WaitingForNode):
		return "on new nodes"
	case reason == string(core.Paused) && expected.IsZero():
		return "when resumed"
	case reason != string(core.RegistryBusy) && window.From.After(s.Now) && window.To.After(window.From):
		return fmt.Sprintf("%s-%s", wording.Clock(s.Now, window.From, s.zone(), "15:04"), wording.Clock(s.Now, window.To, s.zone(), "15:04"))
	}
	return s.starts(reason, expected)
}
