package view

import (
	"cmp"
	"io"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/simulate/report"
)

// Explanation is the answer of `explain`: why something waits, started or does not wait.
type Explanation struct {
	Namespace string        `json:"namespace,omitempty"`
	Object    string        `json:"object"`
	Answer    string        `json:"answer"` // Held, Released or NotHeld
	Reason    string        `json:"reason"` // a Reason as in docs/reference/reasons.md; empty if none is known
	Meaning   string        `json:"meaning,omitempty"`
	Message   string        `json:"message,omitempty"`
	Remedy    string        `json:"remedy,omitempty"`
	Placement string        `json:"placement,omitempty"`       // says that pods went to nodes with their image
	Since     time.Time     `json:"since,omitzero"`            // when the wait began
	Until     time.Time     `json:"until,omitzero"`            // when the longest wait ends
	Expected  Window        `json:"expected,omitzero"`         // when the last pod starts
	WouldBe   Window        `json:"wouldBeHeldUntil,omitzero"` // in mode Shadow: when it would start in mode Enforce
	Pods      int           `json:"pods,omitempty"`            // how many pods of a workload wait
	Accounts  []Account     `json:"accounts,omitempty"`
	Decision  string        `json:"decision,omitempty"`
	Workload  string        `json:"workload,omitempty"`
	History   []Entry       `json:"history,omitempty"`
	Groups    []HeldGroup   `json:"groups,omitempty"`   // the waiting pods of a workload, by reason
	Failing   []FailingPull `json:"failing,omitempty"`  // pulls that fail now, of the pod or of the workload's pods
	Steps     *Steps        `json:"steps,omitempty"`    // nil unless an Argo Rollout is at a step
	Failsafe  *Failsafe     `json:"failsafe,omitempty"` // it ends the wait if the controller is gone; nil: not looked at
	Aborted   bool          `json:"aborted,omitempty"`  // an Argo Rollout went back; Reason is set if Pace caused it
	Unknown   []string      `json:"unknown,omitempty"`  // parts that could not be read, each with the reason

	// HeldDeletion is set if Pace keeps the pod, or old pods of the workload, running. The fields above then describe that hold.
	HeldDeletion *HeldDeletion `json:"heldDeletion,omitempty"`
	// Pause is set if Pace has paused the rollout of the workload, because its pulls fail.
	Pause *Pause `json:"pause,omitempty"`
	// PullFirst says whether Pace protects the workload, if its rollouts delete first.
	PullFirst *report.Protection `json:"pullFirst,omitempty"`
}

// FailingPull is a pull that fails in one or more pods.
type FailingPull struct {
	Container string `json:"container"`
	Image     string `json:"image"`
	Class     string `json:"class"`           // the kind of failure, as in docs/reference/failures.md
	Kind      string `json:"kind,omitempty"`  // if the registry throttles: which limit it applies
	Also      string `json:"also,omitempty"`  // how the pull failed with another login or mirror
	Words     string `json:"words,omitempty"` // the kubelet's message
	Fault     string `json:"fault,omitempty"` // who is at fault: Image, Login, Node, Registry, Limit, or Unclear
	Text      string `json:"text,omitempty"`
	Pauses    string `json:"pauses,omitempty"` // what Pace pauses because of it
	Remedy    string `json:"remedy,omitempty"` // what helps
	Pods      int    `json:"pods"`
}

// Entry is an Event about the object.
type Entry struct {
	At     time.Time `json:"at"`
	Reason string    `json:"reason"`
	Note   string    `json:"note"`
}

// ExplanationPage gives the answer first, then the reasons, and last what a reader can do.
func ExplanationPage(w io.Writer, e Explanation, st Style) error {
	p := fitted(st)
	p.line("%s", e.verdict(st))
	p.field("object", "%s%s%s%s", e.Object, when(e.Namespace != "", " in "+e.Namespace),
		when(e.Workload != "" && e.Workload != e.Object, ", owned by "+e.Workload), when(e.Decision != "", ", decision "+e.Decision))
	if d := e.HeldDeletion; d != nil {
		p.field("reason", "Pace is %s: %s.", keeping(d.Pods), d.waitsFor(maxText))
	} else if e.Pause != nil {
		p.field("reason", "Pace has paused this revision, because its pulls fail. %s", e.Pause.end())
	} else {
		p.optional("reason", e.Meaning)
		p.optional("details", when(!e.Steps.Held() && !e.Steps.Frozen() && !e.Steps.Unanswered(), e.Message))
	}
	p.optional("placement", e.Placement)
	if e.PullFirst != nil && e.HeldDeletion == nil {
		p.field("pull first", "%s", report.ProtectionGroup{First: *e.PullFirst, Workloads: []string{e.PullFirst.Workload}}.Sentences(1))
	}
	p.steps(e.Steps)
	for _, g := range e.Groups {
		known := !g.Expected.IsZero() || g.Reason == string(core.RegistryBusy)
		p.field("held", "%s for %s%s%s%s", prose.Plural(g.Pods, "pod"), st.age(g.Since), painted{when(g.Reason != "", " ("+g.Reason+")"), warn},
			when(known, ", starting "+st.starts(g.Reason, g.Expected)), when(g.Message != e.Message && g.Message != "", ": "+g.Message))
	}
	for _, f := range e.Failing {
		p.failing(f, e.HeldDeletion, e.Pause)
	}
	p.accounts(e.Accounts)
	for _, a := range e.Accounts {
		p.breaker(a)
	}
	p.deadline(e)
	p.howToStartSooner(e)
	for _, entry := range e.History {
		p.field("history", "%s  %s  %s", st.clock(entry.At), entry.Reason, entry.Note)
	}
	p.repeated("unknown", e.Unknown, warn)
	return p.flush(w)
}

// deadline says when a hold expires, and whether it does so without the controller.
func (p *page) deadline(e Explanation) {
	if d := e.HeldDeletion; d != nil && (d.Requested || d.State == deletionFailing && d.Drained == "") {
		p.field("deadline", "%s", d.end(p.style))
		return
	}
	if e.Answer != "Held" || e.Until.IsZero() {
		return
	}
	text := "At the latest, Pace ends this hold at " + when(!e.waitsForPulls(), "the first quota refill after ") + p.style.clock(e.Until) + "."
	if d := e.HeldDeletion; d != nil && d.Drained != "" {
		text = "The hold expires at " + p.style.clock(e.Until) + ". The drain of " + d.Drained + " then evicts the pods, even if their replacements cannot pull."
	} else if d != nil && d.Reason == awaitsSibling {
		text = "Pace waits for at most 10 minutes for each such workload."
	} else if d != nil {
		text = "The hold expires at " + p.style.clock(e.Until) + ". The node then tries the pull, and the old pods stay only if it fails for a reason other than a rate limit."
	}
	switch {
	case e.Failsafe == nil:
	case e.Failsafe.Alive(p.style.Now):
		text += cmp.Or(when(e.HeldDeletion != nil, " The hold also ends"), " This deadline applies even") + " if the controller is down (failsafe " + e.Failsafe.verdict(p.style).text + ")."
	default:
		text += " Pace's failsafe is not running, so nothing enforces this deadline if the controller is down."
	}
	p.field("deadline", "%s", text)
}

// waitsForPulls reports whether the object waits for other pulls to finish, and not for quota.
func (e Explanation) waitsForPulls() bool { return e.Reason == string(core.RegistryBusy) }

// failing adds a failing pull. With a held deletion or a pause, its effect is left out, because the page has said what Pace does.
func (p *page) failing(f FailingPull, held *HeldDeletion, pause *Pause) {
	class := f.Class + when(f.Kind != "", " ("+f.Kind+")")
	pods := prose.Plural(f.Pods, "pod") + ", container " + f.Container
	if held != nil && held.Failure != nil && held.Failure.Container == f.Container {
		pods = prose.Plural(f.Pods, "pre-pull pod") // the names of its containers, such as image-0, are not those of the workload
	}
	p.field("failing", "%s  %s  %s", painted{class, bad}, dash(f.Image), pods)
	p.field("cause", "%s", f.Text)
	p.optional("", when(f.Also != "", "Another attempt, with other credentials or through a mirror, failed with "+f.Also+"."))
	p.optional("effect", when(held == nil && pause == nil, f.effect()))
	p.optional("kubelet", f.Words)
	p.field("fix", "%s", f.Remedy)
}

// effect says what Pace does about this kind of failure.
func (f FailingPull) effect() string {
	switch fault := (feedback.Fault{Pauses: f.Pauses}); {
	case fault.PausesAccount():
		return "after such failures, Pace holds new pods that pull with the same registry account"
	case fault.HoldsRevision():
		return "after such failures, Pace holds the remaining pods of this revision"
	case fault.AvoidsNode():
		return "Pace makes new pods prefer other nodes"
	}
	return "Pace pauses a rollout once all its new pods or enough of them fail, unless one node or zone may be the cause"
}

func (p *page) breaker(a Account) {
	p.optional("paused", when(a.Paused != "", a.Name+" is paused until a user resumes it: "+a.Paused), warn)
	const trial = "one pod as a trial. If that pod's pull succeeds, the other pods start as the quota allows."
	switch a.Breaker.State {
	case "paused":
		p.field("breaker", "%s", painted{"The circuit breaker of " + a.Name + " is " + a.Breaker.openUntil(p.style) + ".", bad})
		p.field("", "Pace then probes the registry and releases "+trial)
	case "trying one":
		p.field("breaker", "%s", painted{"The circuit breaker of " + a.Name + " is half-open: " + a.Breaker.Cause + ".", warn})
		p.field("", "Pace releases "+trial+" If the pull fails, Pace waits longer before the next trial.")
	}
}

func (e Explanation) verdict(st Style) painted {
	text, colour := "", good
	switch {
	case e.HeldDeletion != nil:
		text = joined("  ", "DELETION HELD"+when(!e.Since.IsZero(), " "+st.age(e.Since)), cmp.Or(e.Reason, e.HeldDeletion.State), when(!e.Expected.IsZero(), "the pull starts "+st.expected(e.Expected)))
		if e.HeldDeletion.State == deletionFailing {
			return painted{text, bad}
		}
		return painted{text, warn}
	case e.Pause != nil:
		return painted{joined("  ", "PAUSED "+st.age(e.Pause.Since), cmp.Or(e.Reason, string(core.ImageFailing))), bad}
	case e.Answer == "Held":
		text = "HELD" + when(!e.Since.IsZero(), " "+st.age(e.Since)) + when(e.Reason != "", "  "+e.Reason)
		return painted{text + when(!e.Expected.IsZero() || e.waitsForPulls(), "  starts "+st.starts(e.Reason, e.Expected)), warn}
	case e.Answer == "Released":
		text = "RELEASED  " + e.Reason
	case e.Aborted:
		return painted{strings.TrimRight("ABORTED  "+e.Reason, " "), bad}
	default:
		text = strings.TrimRight("NOT HELD  "+e.Reason, " ") + when(!e.WouldBe.IsZero(), ": in Enforce mode it would start "+st.expected(e.WouldBe))
	}
	if len(e.Failing) > 0 {
		text, colour = text+", and a pull FAILS: "+e.Failing[0].Class, bad
	}
	return painted{text, colour}
}

func (p *page) howToStartSooner(e Explanation) {
	p.optional("remedy", e.Remedy)
	if e.HeldDeletion != nil {
		p.waysToEnd(*e.HeldDeletion)
		return
	}
	if e.Pause != nil {
		p.wayBack(*e.Pause, "roll back")
		return
	}
	if e.Answer != "Held" || e.Steps.Frozen() || e.Steps.Unanswered() {
		return // expediting does not fix failing pulls
	}
	if strings.HasPrefix(e.Workload, "deploy/") {
		p.commandField("roll back", "%s", shell.Command("kubectl rollout undo %s -n %s", e.Workload, e.Namespace))
	}
	p.commandField("expedite", `%s%s --reason "..."`, p.style.quotedCommand("expedite %s", e.Object), inNamespace(e.Namespace))
	p.field("", "This command moves %s to the front of the queue. With --now, Pace releases it immediately, but its pulls may %s.", e.Object, cmp.Or(when(e.waitsForPulls(), "fail"), "be throttled"))
}
