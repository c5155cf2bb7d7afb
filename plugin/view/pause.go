package view

import (
	"cmp"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/prose"
)

// Pause describes a rollout that Pace has paused because its pulls fail.
type Pause struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	// Reason is BadImage if the image is proven bad, BreakerOpen if all pulls of the account wait, and otherwise PullsFailing.
	Reason string `json:"reason"`
	Proven bool   `json:"-"` // Reason is BadImage
	// Message says which image fails, why, and who can act.
	Message string    `json:"message"`
	Since   time.Time `json:"since,omitzero"`
	// Rollback is the command that returns to the revision that runs. It is empty if none does, or if a commit must do that.
	Rollback string `json:"rollback,omitempty"`
}

// IsForBadImage reports whether waiting cannot end the pause. p may be nil.
func (p *Pause) IsForBadImage() bool { return p != nil && p.Proven }

func (p *Pause) same(next *Pause) bool {
	if p == nil || next == nil {
		return p == next
	}
	return p.Reason == next.Reason
}

// why returns as many whole clauses of the message as fit. The cause comes first in it, and the kubelet's words last.
func (p Pause) why(limit int) string {
	text := prose.Cut(p.Message, limit)
	if end := max(strings.LastIndex(text, "; "), strings.LastIndex(text, ". ")); len(p.Message) > limit && end > 0 {
		text = text[:end]
	}
	return asSentence(text)
}

// end says what ends the pause.
func (p Pause) end() string {
	if p.Reason == string(core.BreakerOpen) {
		return "Other pulls of the account wait too. The rollout continues when the registry serves them again."
	}
	return "One successful pull ends the pause."
}

// pause adds why a rollout is paused, what ends that, and the way back.
func (p *page) pause(pause *Pause, limit int) {
	if pause == nil {
		return
	}
	p.field("paused", "%s %s", painted{pause.why(limit), bad}, pause.end())
	p.wayBack(*pause, "roll back")
}

func (p *page) wayBack(pause Pause, field string) {
	if pause.Rollback != "" {
		p.commandField(field, "%s", pause.Rollback)
	} else {
		p.field(field, "%s", noWayBack)
	}
}

const noWayBack = "Correct the image, or revert the change at its source."

// pauses adds the first rollouts of a cluster that are paused.
func (p *page) pauses(all []Pause, limit statusLimits) {
	for i, pause := range shownOf(p, all, limit.deletions, "paused rollout") {
		p.field("paused", "%s: %s %s", painted{pause.Namespace + "/" + pause.Workload, bold}, painted{pause.why(limit.text), bad}, pause.end())
		if i < limit.deletionDetails {
			p.wayBack(pause, "  roll back")
		}
	}
}

func (p Pause) wayBackSentence() string {
	return cmp.Or(when(p.Rollback != "", "To roll back, run: "+p.Rollback), noWayBack)
}
