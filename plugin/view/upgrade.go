package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// Upgrade is what the simulator made of replacing nodes within an hour.
type Upgrade struct {
	Nodes int `json:"nodes"`
	// Pulls and Quota are as in the verdict of `plan --replace-nodes`. Quota is the tightest rate limit that the upgrade uses.
	Pulls int64         `json:"pulls,omitempty"`
	Quota *report.Quota `json:"quota,omitempty"`
	// Alone is left to the kubelets, Paced has Pace.
	Alone *UpgradeRun `json:"alone,omitempty"`
	Paced *UpgradeRun `json:"paced,omitempty"`
	Not   string      `json:"not,omitempty"` // Not says why there are no figures.
	// Drains names the setting of pullFirst.drains that shortens the downtime of services, with what it saves and costs.
	Drains string `json:"drains,omitempty"`
	// WithoutLostImages is true if the figures leave out pods whose image can no longer be pulled.
	WithoutLostImages bool `json:"withoutLostImages,omitempty"`
}

// UpgradeStep says when the limits pay for the first so many nodes of an upgrade.
type UpgradeStep struct {
	Nodes   int    `json:"nodes"`
	Verdict string `json:"verdict"` // "allow": now
	Ready   Window `json:"ready,omitzero"`
}

// UpgradeRun are figures of one run.
type UpgradeRun struct {
	Refused int64 `json:"refused"` // Refused counts the pulls that were answered 429.
	// AllReadySeconds is when the last pod was ready; nothing where it was not within HorizonSeconds.
	AllReadySeconds *float64 `json:"allReadySeconds"`
	HorizonSeconds  float64  `json:"horizonSeconds"`
}

// refuses reports whether pulls are refused without Pace.
func (u *Upgrade) refuses() bool { return u != nil && u.Alone != nil && u.Alone.Refused > 0 }

// Exceeds reports whether the upgrade needs more than a rate limit allows, so that pulls are throttled.
func (u *Upgrade) Exceeds() bool { return u.refuses() && u.Quota != nil }

// demand compares the upgrade with its Quota, which must not be nil.
func (u *Upgrade) demand() string {
	q := u.Quota
	return fmt.Sprintf("%s from %s, which allows %s", prose.Plural(q.Needed, q.Unit), q.Registry, q.Allowance)
}

// String returns the figures in a line.
func (u *Upgrade) String() string {
	switch {
	case u == nil:
		return ""
	case u.Not != "":
		return "not done: " + u.Not
	}
	pods := "all pods" + when(u.WithoutLostImages, " without a lost image")
	text := fmt.Sprintf("if %s replaced within an hour, starting with a full quota, %s run after %s with Pace, and after %s without it", prose.Plural(u.Nodes, "node")+when(u.Nodes == 1, " is")+when(u.Nodes != 1, " are"), pods, u.Paced, u.Alone)
	if u.Quota != nil {
		text += ". That takes " + u.demand()
	}
	return text
}

func (r *UpgradeRun) String() string {
	after := "more than " + seconds(r.HorizonSeconds)
	if r.AllReadySeconds != nil {
		after = seconds(*r.AllReadySeconds)
	}
	return fmt.Sprintf("%s (%s throttled)", after, prose.Plural(r.Refused, "pull"))
}

// The states of a node that an upgrade replaces.
const (
	NodeWaiting  = "waiting"
	NodeBringing = "images"
	NodeDraining = "draining"
	NodeEmpty    = "empty"
	NodeGone     = "gone"
)

// OldNode is a node that an upgrade replaces.
type OldNode struct {
	Name  string `json:"name"`
	State string `json:"state"`
	Why   string `json:"why,omitempty"` // what it waits for
	// NoCapacity says that its pods find no room on new nodes.
	NoRoom bool `json:"noRoom,omitempty"`
}

// NodesUpgrade is how far the replacement of all nodes of a pool is.
type NodesUpgrade struct {
	NodePool string    `json:"nodePool"`
	State    string    `json:"state"` // progressing, paused or done
	Nodes    []OldNode `json:"nodes"`
	Started  time.Time `json:"started"`
	At       time.Time `json:"at"`
	// NodeOnlyImages are those of the old nodes when the command started.
	NodeOnlyImages
}

// Left counts the nodes that are not empty yet.
func (u NodesUpgrade) Left() int {
	return len(lists.Filter(u.Nodes, func(n OldNode) bool { return n.State != NodeEmpty && n.State != NodeGone }))
}

// LacksRoom returns why no node can go on before there are more new ones. It is empty if one goes on.
func (u NodesUpgrade) LacksRoom() (why string) {
	for _, n := range u.Nodes {
		switch {
		case n.State == NodeBringing, n.State == NodeDraining && n.Why == "":
			return ""
		case n.NoRoom && why == "":
			why = n.Why
		}
	}
	return why
}

// OldNodeLine writes the time of day and then key=value pairs.
func OldNodeLine(w io.Writer, n OldNode, st Style) error {
	var l line
	l.add("node", n.Name, "state", n.State, "why", n.Why)
	return l.write(w, st.Now, st)
}

// OldNodePage writes one sentence.
func OldNodePage(w io.Writer, n OldNode, st Style) error {
	p := page{style: st}
	text := map[string]painted{
		NodeWaiting: {"is waiting", warn}, NodeBringing: {"is next", ""}, NodeDraining: {"is being drained", ""},
		NodeEmpty: {"is empty, and its machine can be deleted", good}, NodeGone: {"was deleted", faint},
	}[n.State]
	text.text += when(n.Why != "", ": "+n.Why)
	p.line("%s  %s  %s", st.clock(st.Now), n.Name, text)
	return p.flush(w)
}

// NodesUpgradeLine writes the time of day and then key=value pairs.
func NodesUpgradeLine(w io.Writer, u NodesUpgrade, st Style) error {
	var l line
	l.add("state", u.State, "nodes", len(u.Nodes), "left", u.Left(), "took", duration(u.At.Sub(u.Started)))
	return l.write(w, u.At, st)
}

// NodesUpgradePage says how it ended.
func NodesUpgradePage(w io.Writer, u NodesUpgrade, st Style) error {
	p := page{style: st}
	switch {
	case u.Left() > 0:
		p.line("%d of %s of nodepool/%s are still to be replaced.", u.Left(), prose.Plural(len(u.Nodes), "old node"), u.NodePool)
	case len(u.Nodes) == 0:
		p.line("All old nodes of nodepool/%s have already been replaced. To drain the current nodes, run: %s", u.NodePool, st.quotedCommand("drain nodepool/%s --again", u.NodePool)+st.samePool())
	default:
		p.line("All old nodes of nodepool/%s are empty.", u.NodePool)
	}
	if empty := lists.Filter(u.Nodes, func(n OldNode) bool { return n.State == NodeEmpty }); len(empty) > 0 {
		names := lists.Map(empty, func(n OldNode) string { return n.Name })
		p.line("These machines can be deleted: %s", strings.Join(names, " "))
		p.lastCopiesOn(names, u.LostImages)
	}
	return p.flush(w)
}

// NewNodes says what nodes to add for an upgrade. Managed node groups keep their version when they grow: EKS changes it
// only in an update of its own, which replaces the nodes itself (EKS User Guide, managed-node-update-behavior, 2026-12).
func NewNodes(pool string, nodes int) string {
	return fmt.Sprintf("Add %s with the new version. If nodepool/%s still creates nodes with the old version, as managed node groups do, add the new nodes in another node group.", prose.Plural(nodes, "node"), pool)
}

// UpgradePlan says what an upgrade costs and when its nodes may be replaced.
func UpgradePlan(w io.Writer, c NodeCost, st Style) error {
	p := page{style: st}
	p.nodeCostHeadline(c)
	p.line("nodepool/%s  %s to replace, %s move%s (%s)", c.NodePool, prose.Plural(c.Nodes, "node"), prose.Plural(c.MovingPods, "pod"), when(c.MovingPods == 1, "s"), c.By)
	p.nodeOnlySection(c.NodeOnlyImages)
	p.section(rows([]string{">NODES", "CAN BE DRAINED"}, c.Steps, func(s UpgradeStep) []any {
		return []any{fmt.Sprint(s.Nodes), when(s.Verdict == "allow", "now") + when(s.Verdict != "allow", st.expected(s.Ready))}
	}))
	p.blank()
	p.optional("simulated", c.Simulated.String())
	p.accounts(c.Accounts)
	p.repeated("unknown", c.Unknown, warn)
	if len(c.LostImages) > 0 {
		p.nextCommand("%s", st.auditCommand(c.LostImages))
	} else {
		p.nextCommand("%s", st.quotedCommand("drain nodepool/%s", c.NodePool)+st.samePool())
	}
	return p.flush(w)
}
