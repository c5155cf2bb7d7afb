package view

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// HeldDeletion describes the old pods of a workload that Pace keeps running until their replacements can pull.
type HeldDeletion struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	// State is Failing if a node fails to pull, else Queued if a pull waits, else Pulling.
	State string `json:"state"`
	// Pods counts the kept pods, and the next three count them by state.
	Pods    int `json:"pods"`
	Queued  int `json:"queued"`
	Pulling int `json:"pulling"`
	Failing int `json:"failing"`
	// Pod is one of the kept pods in State. Node pulls for its replacement; empty if none is chosen yet.
	Pod  string `json:"pod"`
	Node string `json:"node,omitempty"`
	// Drained is the node from which Pod is being evicted; empty if a rollout deletes it.
	Drained string `json:"drained,omitempty"`
	// WaitingNode is a node whose drain waits for this failing rollout, and EvictedAt is when its pods are evicted anyway.
	WaitingNode string    `json:"waitingNode,omitempty"`
	EvictedAt   time.Time `json:"evictedAt,omitzero"`
	// Requested says that `drain` waits for the pull, even after Until.
	Requested bool `json:"requested,omitempty"`
	// Reason says what a queued pull waits for, if that is known.
	Reason   string       `json:"reason,omitempty"`
	Message  string       `json:"message,omitempty"`
	Account  string       `json:"account,omitempty"` // the account that the pulls wait for, if that is known
	Since    time.Time    `json:"since,omitzero"`
	Until    time.Time    `json:"until,omitzero"`     // when the last hold expires; absent while a node fails to pull for a rollout
	Expected Window       `json:"expected,omitzero"`  // when the last pull starts
	Failure  *FailingPull `json:"failure,omitempty"`  // how a pre-pull fails
	Rollback string       `json:"rollback,omitempty"` // the command that returns to the running revision
	BadImage bool         `json:"badImage,omitempty"` // the new image is proven bad
}

// The states of a [HeldDeletion], as in the marks of its pods.
const (
	deletionQueued  = "Queued"
	deletionPulling = "Pulling"
	deletionFailing = "Failing"
)

// ShadowDeletion is a rollout whose deletions Pace would have held in Enforce mode.
type ShadowDeletion struct {
	Namespace string    `json:"namespace"`
	Workload  string    `json:"workload"`
	At        time.Time `json:"at"` // of the last such deletion
	Message   string    `json:"message"`
}

// UnprotectedRollout is a rollout whose deletions passed without a hold, because Pace's writes were rejected.
type UnprotectedRollout struct {
	Namespace string    `json:"namespace"`
	Workload  string    `json:"workload"`
	At        time.Time `json:"at"` // of the last such deletion
	Message   string    `json:"message"`
}

func keptPods(all []HeldDeletion) int {
	return lists.Sum(all, func(d HeldDeletion) int { return d.Pods })
}

// keeping returns "keeping 2 old pods running until their replacements can pull".
func keeping(pods int) string {
	return "keeping " + prose.Plural(pods, "old pod") + " running until " + prose.ByCount(pods, "its replacement", "their replacements") + " can pull"
}

// awaitsSibling is the Reason of a deletion that only waits for another workload of its owner.
const awaitsSibling = "AwaitsSibling"

// replacementRejected is the Reason of a deletion whose replacement the API server would not create.
const replacementRejected = "ReplacementRejected"

// waitsFor says what the deletions wait for.
func (d HeldDeletion) waitsFor(textLimit int) string {
	message := prose.Cut(wording.WithoutDemand(d.Message), textLimit)
	switch {
	case d.State == deletionFailing && d.Failure != nil && d.Reason != replacementRejected:
		return fmt.Sprintf("%s cannot pull %s (%s)", cmp.Or(d.Node, "a node"), cmp.Or(d.Failure.Image, "the new image"), d.Failure.Class)
	case d.State == deletionFailing:
		return cmp.Or(message, "a node cannot pull the new images")
	case d.Reason == awaitsSibling:
		return message
	case d.State == deletionPulling:
		nodes := cmp.Or(when(d.Pods == 1, d.Node), prose.Plural(d.Pods, "node"))
		return nodes + prose.ByCount(d.Pods, " is", " are") + " pulling the new images" + when(d.Failure != nil, ", and the last attempt failed")
	}
	return prose.Plural(d.Queued, "pull") + prose.ByCount(d.Queued, " waits", " wait") + when(d.Pulling > 0, fmt.Sprintf(" behind %d in progress", d.Pulling)) +
		when(d.Reason != "", " ("+d.Reason+")") + when(message != "", ": "+message)
}

// end says until when the deletions are held.
func (d HeldDeletion) end(st Style) string {
	if d.Requested {
		return "`" + st.command("drain") + "` evicts nothing from " + d.Drained + " until the pull succeeds."
	}
	if d.State == deletionFailing && d.Drained != "" {
		return "Stop the drain or correct the pull before " + st.clock(d.Until) + ", when the hold expires."
	}
	notBack := " If a person deletes an old pod meanwhile, or its node is lost, it does not come back."
	if d.EvictedAt.After(st.Now) {
		notBack = " At " + st.clock(d.EvictedAt) + ", the drain of " + d.WaitingNode + " takes its pods down. To prevent that, roll back or stop the drain."
	}
	if d.Reason == replacementRejected {
		return "The rollout continues when the API server accepts the new pod, or at " + st.clock(d.Until) + "." + notBack
	}
	if d.State == deletionFailing && !d.Until.IsZero() {
		return "Pace cannot pre-pull here, so this hold expires at " + st.clock(d.Until) + "." + notBack
	}
	if d.State == deletionFailing {
		return "This hold has no deadline. It ends when the pull succeeds, or when you roll back." + notBack
	}
	pull := "The " + when(d.Queued > 1, "last ") + "pull is expected to start " + st.expected(d.Expected) + "."
	return joined(" ", when(!d.Expected.IsZero(), pull), when(d.Until.After(st.Now), "The hold expires at "+st.clock(d.Until)+"."))
}

func (d HeldDeletion) sentence(st Style, textLimit int) painted {
	text := prose.Plural(d.Pods, "old pod") + prose.ByCount(d.Pods, " has", " have") + " been kept for " + st.age(d.Since) +
		when(d.Drained != "", " in the drain of "+d.Drained) + ", because " + d.waitsFor(textLimit) + "."
	if d.State == deletionFailing {
		return painted{joined(" ", text, d.end(st)), bad}
	}
	return painted{joined(" ", text, d.end(st)), warn}
}

func (d HeldDeletion) overrideCommand(st Style) string {
	return st.quotedCommand("expedite %s -n %s", d.Workload, d.Namespace) + ` --now --reason "..."`
}

// deletionDetails adds why a pre-pull fails, and the commands that end the hold.
func (p *page) deletionDetails(d HeldDeletion) {
	if d.Failure != nil {
		p.optional("  kubelet", endOf(d.Failure.Words))
	}
	if d.State == deletionFailing && d.Drained != "" && !d.Requested {
		p.field("  stop", "Cancel the drain or the upgrade, and then run:")
		p.commandField("", "%s", shell.Command("kubectl uncordon %s", d.Drained))
	}
	if d.State == deletionFailing && d.Rollback != "" {
		p.commandField("  roll back", "%s", d.Rollback)
	}
	if d.Reason == string(core.Paused) {
		p.commandField("  resume", `%s --reason "..."`, p.style.quotedCommand("resume %s -n %s", d.Workload, d.Namespace))
	}
	p.field("  override", "To delete the old pods now, even if the service goes down, run:")
	p.commandField("", "%s", d.overrideCommand(p.style))
}

// deletions adds the held deletions of the first workloads.
func (p *page) deletions(all []HeldDeletion, limit statusLimits) {
	for i, d := range shownOf(p, all, limit.deletions, "held rollout") {
		sentence := d.sentence(p.style, limit.text)
		p.field("kept", "%s: %s", painted{d.Namespace + "/" + d.Workload, bold}, sentence)
		if i < limit.deletionDetails {
			p.deletionDetails(d)
		}
	}
}

// deletionOfOne adds the held deletions of the workload that a tree is about.
func (p *page) deletionOfOne(d *HeldDeletion) {
	if d != nil {
		p.field("kept", "%s", d.sentence(p.style, maxText))
		p.deletionDetails(*d)
	}
}

// waysToEnd adds to an explanation how a person ends a held deletion.
func (p *page) waysToEnd(d HeldDeletion) {
	if d.Rollback != "" {
		p.commandField("roll back", "%s", d.Rollback)
	}
	if d.State == deletionQueued {
		p.commandField("expedite", `%s --reason "..."`, p.style.quotedCommand("expedite %s -n %s", d.Workload, d.Namespace))
		p.field("", "This command moves the pulls to the front of the queue. The old pods keep running meanwhile.")
	}
	p.commandField("override", "%s", d.overrideCommand(p.style))
	if d.Drained != "" {
		p.field("", "This command lets the drain evict the pods now, so %s may be down until the new pods have pulled.", d.Workload)
		return
	}
	p.field("", "This command lets the rollout delete its old pods now, so %s may be down until the new pods have pulled. Pace never holds a deletion that a person requests.", d.Workload)
}

// shadowDeletions adds the rollouts whose deletions Pace would have held.
func (p *page) shadowDeletions(all []ShadowDeletion, limit statusLimits) {
	for _, d := range shownOf(p, all, limit.deletions, "rollout") {
		p.field("would keep", "%s", painted{d.sentence(p.style, limit.text), warn})
	}
}

// unprotectedRollouts adds the rollouts whose pods Pace could not keep.
func (p *page) unprotectedRollouts(all []UnprotectedRollout, limit statusLimits) {
	for _, r := range shownOf(p, all, limit.deletions, "rollout") {
		p.field("unprotected", "%s", painted{ShadowDeletion(r).sentence(p.style, limit.text), bad})
	}
}

func (d ShadowDeletion) sentence(st Style, textLimit int) string {
	return d.Namespace + "/" + d.Workload + ", " + st.age(d.At) + " ago: " + prose.Cut(d.Message, textLimit)
}

// addTo adds the held deletions to a line for scripts.
func (d *HeldDeletion) addTo(l *line, st Style) {
	if d == nil {
		return
	}
	l.add("kept", d.Pods, "deletion", d.State, "deletion_reason", d.Reason, "pull_starts", when(d.Expected.To.After(st.Now), st.scriptWindow(d.Expected)))
	if d.Failure != nil {
		l.add("pre_pull_error", d.Failure.Words)
	}
}

// same reports whether next has no news but times and messages.
func (d *HeldDeletion) same(next *HeldDeletion) bool {
	if d == nil || next == nil {
		return d == next
	}
	return d.State == next.State && d.Reason == next.Reason && d.Pods == next.Pods && (d.Failure == nil) == (next.Failure == nil)
}

// protectionEntries adds to a diagnosis which workloads Pace pulls first for, and why not for the others.
func (p *page) protectionEntries(d Diagnosis) {
	listed := 4
	if p.style.Wide {
		listed = math.MaxInt
	}
	for _, group := range report.GroupProtections(d.PullFirst) {
		label := painted{text: "next"}
		if group.First.Protected {
			label = painted{"ok", good}
		} else if group.First.Remedy == "" {
			label.text = "note"
		}
		p.entry(label, "pull first", group.Sentences(listed))
	}
	for _, u := range d.Unprotected {
		if u.ManagedBy != "" {
			p.entry(painted{}, "note", u.ManagedBy+" manages PacePolicy "+u.Policy+", so set the field there. In Pace's chart, the value is policy.pullFirst.rollouts.")
		}
	}
}
