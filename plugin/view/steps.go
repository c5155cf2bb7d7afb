package view

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Steps says at which step an Argo Rollout is, or that it waits to be promoted.
type Steps struct {
	Number int       `json:"step"`             // the current step, from 1
	Of     int       `json:"of"`               // how many steps there are; 0 for a blue-green rollout
	Name   string    `json:"name"`             // empty if the Rollout is between steps or done
	Paused []string  `json:"paused,omitempty"` // Argo's reasons for a pause
	Words  string    `json:"words,omitempty"`  // Argo's own message
	Gate   *StepGate `json:"gate,omitempty"`   // the gate's last answer to this step; nil if it was not asked
	Health *StepGate `json:"health,omitempty"` // the gate's last complaint about pulls of the new revision; nil if there is none
}

// StepGate is an answer of the gate to an Argo Rollout.
type StepGate struct {
	Decision string    `json:"decision"`
	Reason   string    `json:"reason,omitempty"`
	Message  string    `json:"message,omitempty"`
	Need     int64     `json:"need"`
	Free     int64     `json:"free"`
	Expected Window    `json:"expected,omitzero"`
	Since    time.Time `json:"since,omitzero"`   // when the step began to ask
	AskedAt  time.Time `json:"askedAt,omitzero"` // when the gate last answered
	Error    string    `json:"error,omitempty"`  // why Argo's last request to the gate failed
}

// Unreachable says that Argo gets no answer, and what to check.
func (g StepGate) Unreachable() string {
	return "Argo Rollouts cannot reach Pace's gate: " + endOf(g.Error) + ". Check that Pace runs, and that NetworkPolicies let Argo's controller connect to it"
}

// StepName returns the number of the step, or the name of the one before a promotion.
func (s *Steps) StepName() string {
	return cmp.Or(when(s.Of > 0, strconv.Itoa(s.Number)), prePromotion)
}

// Unanswered reports whether the Rollout stays at its step because Argo's requests to the gate fail.
func (s *Steps) Unanswered() bool { return s != nil && s.Gate != nil && s.Gate.Error != "" }

// inconclusive is Argo's reason for a pause after an analysis that neither succeeded nor failed.
const inconclusive = "InconclusiveAnalysisRun"

// prePromotion stands for the step in which a blue-green rollout waits to be promoted. It has no number.
const prePromotion = "prePromotion"

// ForPerson reports whether only a person can let the Rollout continue. That is so at a pause without an end, and
// after an inconclusive analysis. Pace itself continues the Rollout if the analysis was one of Pace.
func (s *Steps) ForPerson() bool {
	if s == nil || s.Frozen() {
		return false
	}
	return s.Name == "manual pause" || slices.Contains(s.Paused, inconclusive) && !s.Held()
}

// Held reports whether the gate keeps the Rollout at its step.
func (s *Steps) Held() bool { return s != nil && s.Gate != nil && s.Gate.Decision == "hold" }

// Frozen reports whether Argo paused the Rollout because a registry throttles its pulls.
func (s *Steps) Frozen() bool {
	throttled := s != nil && s.Health != nil && s.Health.Decision == "hold"
	return throttled && slices.Contains(s.Paused, inconclusive)
}

// BadImage returns the answer with which the gate told Argo to abort because of an image, or nil.
func (s *Steps) BadImage() *StepGate {
	if s != nil && s.Health != nil && s.Health.Decision == "abort" {
		return s.Health
	}
	return nil
}

// same reports whether next has no news for a reader of rollout lines.
func (s *Steps) same(next *Steps) bool {
	if s == nil || next == nil {
		return s == next
	}
	return s.Number == next.Number && s.Held() == next.Held() && s.Frozen() == next.Frozen() && s.Unanswered() == next.Unanswered()
}

// steps shows where a Rollout is, why it waits there, and what is wrong with its pulls.
func (p *page) steps(s *Steps) {
	if s == nil {
		return
	}
	if s.Name != "" && s.Of > 0 {
		p.field("step", "%d of %d: %s", s.Number, s.Of, s.Name)
	} else {
		p.optional("step", s.Name)
	}
	p.repeated("paused", s.Paused, warn)
	if h := s.Health; h != nil && h.Decision == "abort" {
		p.field("pulls", "%s: %s", painted{"Pace aborts the Rollout (" + dash(h.Reason) + ")", bad}, dash(h.Message))
	} else if h != nil && h.Error != "" {
		p.optional("pulls", when(!s.Unanswered(), "not checked, because "+h.Unreachable()), warn)
	} else if h != nil {
		p.field("pulls", "%s: %s", painted{"Pace paused the Rollout (" + dash(h.Reason) + ")", warn}, dash(h.Message))
		p.field("", "checked %s ago; Pace resumes the Rollout at this step when pulls succeed again", p.style.age(h.AskedAt))
	}
	switch g := s.Gate; {
	case g == nil:
	case s.Unanswered():
		p.field("gate", "%s", painted{g.Unreachable(), bad})
	case s.Held():
		p.field("gate", "%s: %s", painted{"Pace holds this step (" + dash(g.Reason) + ")", warn}, dash(g.Message))
		free := when(g.Reason != string(core.WaitingForReading), fmt.Sprintf("%d available, ", g.Free))
		p.field("", "%schecked %s ago, held for %s%s", when(g.Need > 0, fmt.Sprintf("needs %d, %s", g.Need, free)),
			p.style.age(g.AskedAt), p.style.age(g.Since), when(!g.Expected.IsZero(), "; more quota is expected "+p.style.expected(g.Expected)))
	case g.Decision == "abort":
		p.field("gate", "%s: %s", painted{"Pace aborts the Rollout (" + dash(g.Reason) + ")", bad}, dash(g.Message))
	default:
		p.field("gate", "%s", cmp.Or(g.Decision, "not answered yet"))
	}
}
