package view

import (
	"fmt"
	"io"
	"slices"

	"github.com/pullpace/pace/pacer/text/prose"
)

// Uninstall is the answer of `uninstall`.
type Uninstall struct {
	DryRun    bool      `json:"dryRun,omitempty"`
	Released  int       `json:"released"`            // pods whose gate was removed
	Restored  int       `json:"restored"`            // workloads that got their original fields back
	Untainted int       `json:"untainted"`           // nodes whose taint was removed
	Stripped  int       `json:"stripped"`            // objects whose annotations were removed
	Resumed   int       `json:"resumed,omitempty"`   // NodePools that Karpenter may disrupt again
	Deletions int       `json:"deletions,omitempty"` // held deletions that were ended
	Deleted   []Applied `json:"deleted"`
	Blockers
	Left     Left     `json:"leftBehind"`
	Searched Searched `json:"searched"`
	Kept     Kept     `json:"kept"`
	Notes    []string `json:"notes,omitempty"`
}

// Blockers are the reasons why Pace cannot be removed yet.
type Blockers struct {
	Blocked       []string `json:"blocked,omitempty"`
	Edits         []string `json:"edits,omitempty"`         // the commands that remove the blockers, in this order
	Later         []string `json:"later,omitempty"`         // what to do after the removal
	FailsafeFrees bool     `json:"failsafeFrees,omitempty"` // only the taint blocks, and the failsafe could stay and remove it
	Unknown       []string `json:"unknown,omitempty"`       // possible blockers that could not be checked
}

// Left counts what a search still found after the removal.
type Left struct {
	Gates       int `json:"gates"`
	Taints      int `json:"taints"`
	Pauses      int `json:"pauses"`
	Annotations int `json:"annotations"`
	Webhooks    int `json:"webhooks"`
	Roles       int `json:"roles"`
}

// Searched counts the objects that the search looked at.
type Searched struct {
	Nodes     int `json:"nodes"`
	Pods      int `json:"pods"`
	Workloads int `json:"workloads"`
}

// Kept counts what stays on purpose.
type Kept struct {
	CRDs     int    `json:"crds"`
	Budgets  int    `json:"budgets"`
	Policies int    `json:"policies"`
	Failsafe string `json:"failsafe,omitempty"` // the namespace of the failsafe, if it stays to free new nodes with the taint
}

// Total returns how many things are left behind.
func (l Left) Total() int {
	return l.Gates + l.Taints + l.Pauses + l.Annotations + l.Webhooks + l.Roles
}

// UninstallPage shows what was removed, or why nothing could be.
func UninstallPage(w io.Writer, u Uninstall, st Style) error {
	p, would := page{style: st}, when(u.DryRun, "would be ")
	if len(u.Blocked) > 0 {
		p.blocked(u.Blockers)
		return p.flush(w)
	}
	if u.DryRun {
		p.line("%s", painted{"Dry run: nothing was changed.", warn})
	}
	p.field("gates", "%s %sreleased", prose.Plural(u.Released, "pod"), would)
	p.optional("deletions", when(u.Deletions > 0, prose.Plural(u.Deletions, "held deletion")+" "+would+"released. Services may be down until their new pods can pull"), warn)
	p.field("settings", "%s %srestored", prose.Plural(u.Restored, "workload"), would)
	p.field("taints", "%s %suntainted", prose.Plural(u.Untainted, "node"), would)
	p.field("annotations", "%s %scleaned", prose.Plural(u.Stripped, "object"), would)
	p.optional("resumed", when(u.Resumed > 0, prose.Plural(u.Resumed, "NodePool")+" of Karpenter: nodes may be replaced again"))
	p.applied(u.Deleted)
	p.repeated("note", u.Notes, warn)
	p.repeated("unknown", u.Unknown, warn)
	if !u.DryRun {
		l, s := u.Left, u.Searched
		p.field("left behind", "%s", painted{fmt.Sprintf("%d gates, %d taints, %d pauses, %d annotations, %d webhooks, %d roles   (searched %d nodes, %d pods, %d workloads)",
			l.Gates, l.Taints, l.Pauses, l.Annotations, l.Webhooks, l.Roles, s.Nodes, s.Pods, s.Workloads), goodIf(l.Total() == 0, bad)})
	}
	if u.Kept.Failsafe != "" {
		p.field("kept", "the failsafe, in namespace %s, which removes the taint from new nodes. Run uninstall again when new nodes no longer register with the taint", u.Kept.Failsafe)
	}
	if u.Kept.CRDs > 0 {
		p.field("kept", "%s, %s, %s (--crds removes them)", prose.Plural(u.Kept.CRDs, "CRD"), prose.Plural(u.Kept.Budgets, "PullBudget"), prose.Plural(u.Kept.Policies, "PacePolicy"))
	}
	return p.flush(w)
}

func (p *page) blocked(b Blockers) {
	p.repeated("BLOCKED", b.Blocked, bad)
	p.line("Nothing was changed. Make these changes in order (in Git, if the objects are managed there), and stop if one fails:")
	for i, edit := range slices.Concat(b.Edits, []string{p.style.command("uninstall")}) {
		p.commandField(fmt.Sprint(i+1), "%s", edit)
	}
	p.repeated("later", b.Later, "")
	if b.FailsafeFrees {
		p.field("or", "%s keeps the failsafe, which removes the taint from new nodes", p.style.command("uninstall --keep-failsafe"))
	}
	p.repeated("unknown", b.Unknown, warn)
}
