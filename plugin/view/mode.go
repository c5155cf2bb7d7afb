package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
)

// Mode is the answer of `mode`.
type Mode struct {
	Requested        string       `json:"requested,omitempty"` // Shadow, Enforce or Off; empty if the mode is only shown
	Result           string       `json:"result,omitempty"`    // one of the constants below, if a mode is requested
	DryRun           bool         `json:"dryRun,omitempty"`
	Policies         []PolicyMode `json:"policies"`
	ControllerWorks  bool         `json:"controllerWorks"`
	Held             *Holds       `json:"held,omitempty"`             // the holds that Shadow or Off mode ends
	Left             *Holds       `json:"left,omitempty"`             // those that remained when the command stopped waiting
	ReleasedByPlugin bool         `json:"releasedByPlugin,omitempty"` // the command ended holds itself, because the controller is down
	Notes            []string     `json:"notes,omitempty"`
	Unknown          []string     `json:"unknown,omitempty"` // what the user may not read
	Selected         []string     `json:"-"`                 // the flag --policy, for commands that repeat it
}

// The results of a change of mode.
const (
	ModeDone        = "Done"        // the mode has taken full effect
	ModeSet         = "Set"         // the mode is set, and the command did not wait
	ModeDryRun      = "DryRun"      // nothing was changed
	ModeManaged     = "Managed"     // nothing was changed, because another tool manages a policy
	ModeUnfinished  = "Unfinished"  // the mode is set, and the wait ended before it took full effect
	ModeUnconfirmed = "Unconfirmed" // the mode is set, and the user may not see all holds
)

// PolicyMode is the mode of one PacePolicy.
type PolicyMode struct {
	Name       string         `json:"name"`
	Mode       string         `json:"mode"`
	Previous   string         `json:"previous,omitempty"` // the mode before, if the command changed it
	Namespaces []string       `json:"namespaces"`         // the opted-in namespaces that it applies to; null if they are not known
	Manager    *PolicyManager `json:"managedBy,omitempty"`
	Effects    *Effects       `json:"effects,omitempty"` // only if Enforce mode is requested
	Applied    bool           `json:"-"`                 // the mode was changed, and `kubectl apply` would change it back
}

// PolicyManager is the tool that manages a PacePolicy.
type PolicyManager struct {
	Tool    string `json:"tool"`
	Object  string `json:"object,omitempty"`
	Field   string `json:"field"`             // what to set there: ChartModeValue, or spec.mode in a manifest
	Suspend string `json:"suspend,omitempty"` // the command that keeps the tool from syncing
}

// ChartModeValue is the value of Pace's chart that sets the mode.
const ChartModeValue = "policy.mode"

func (m *PolicyManager) name() string {
	if m == nil {
		return ""
	}
	return m.Tool + when(m.Object != "", " ("+m.Object+")")
}

// Holds counts what Pace holds or has changed.
type Holds struct {
	Pods        int `json:"pods"`
	Nodes       int `json:"nodes"`
	Jobs        int `json:"jobs"`        // always 0: Pace holds the pods of a Job, and not the Job
	Deployments int `json:"deployments"` // whose fields are overridden
	NodePools   int `json:"nodePools"`   // that have Pace's disruption budget

	Deletions int `json:"deletions,omitempty"` // of running pods
}

// String lists the counts above zero.
func (h Holds) String() string {
	counted := func(n int, noun string) string { return when(n > 0, prose.Plural(n, noun)) }
	return joined(", ", counted(h.Pods, "pod"), counted(h.Deletions, "deletion"), counted(h.Nodes, "node"),
		counted(h.Deployments, "Deployment"), counted(h.NodePools, "NodePool"))
}

// ModePage shows the mode of each policy.
func ModePage(w io.Writer, m Mode, st Style) error {
	p := page{style: st}
	if len(m.Policies) == 0 {
		p.line("The cluster has no PacePolicy, so Pace does nothing.")
		p.nextCommand("%s", st.command("install", "--dry-run"))
		return p.flush(w)
	}
	p.table(rows([]string{"POLICY", "MODE", "NAMESPACES", "MANAGED BY"}, m.Policies, func(r PolicyMode) []any {
		return []any{r.Name, r.Mode, r.namespaces(5), dash(r.Manager.name())}
	}))
	p.optional("controller", when(!m.ControllerWorks, "not running, so no new pod is held in any mode. Run `"+st.command("status")+"`"), bad)
	p.repeated("unknown", m.Unknown, warn)
	return p.flush(w)
}

func (r PolicyMode) namespaces(limit int) string {
	if r.Namespaces == nil {
		return "not known"
	}
	return cmp.Or(prose.Few(r.Namespaces, limit), "none")
}

// ModePlanPage shows what the requested mode will change.
func ModePlanPage(w io.Writer, m Mode, st Style) error {
	p := page{style: st}
	for _, r := range m.Policies {
		if r.Effects != nil {
			p.effects(r)
		}
	}
	if m.Held != nil {
		p.endingHolds(m)
	}
	p.repeated("note", m.Notes, warn)
	p.repeated("unknown", m.Unknown, warn)
	p.blank()
	return p.flush(w)
}

func (p *page) endingHolds(m Mode) {
	h := *m.Held
	p.line("In %s mode, Pace holds and evicts no pods%s.", m.Requested, when(m.Requested == "Shadow", ", and only reports which pods would wait"))
	p.optional("held", when(h == Holds{} && len(m.Unknown) == 0, "nothing is held now"))
	p.optional("pods", when(h.Pods > 0, prose.Plural(h.Pods, "held pod")+" will be released at once. The registry may throttle their pulls (429)"), warn)
	p.optional("deletions", when(h.Deletions > 0, prose.Plural(h.Deletions, "old pod")+" that Pace keeps running will be deleted by "+prose.ByCount(h.Deletions, "its rollout", "their rollouts")+". Services may then be down until the new pods can pull"), warn)
	p.optional("nodes", when(h.Nodes > 0, prose.Plural(h.Nodes, "node")+" will lose Pace's taint"))
	p.optional("deployments", when(h.Deployments > 0, prose.Plural(h.Deployments, "Deployment")+" will get the original strategy and deadline back, and may then delete old pods before new ones are ready"), warn)
	p.optional("nodepools", when(h.NodePools > 0, prose.Plural(h.NodePools, "NodePool")+" will lose Pace's disruption budget"))
	p.field("running", "no %srunning pod is restarted, so packed workloads stay packed until their next rollout", when(h.Deletions > 0, "other "))
}

// ModeResultPage shows what became of the request. It follows [ModePlanPage].
func ModeResultPage(w io.Writer, m Mode, st Style) error {
	p := page{style: st}
	switch m.Result {
	case ModeDryRun:
		p.line("%s", painted{"Dry run: nothing was changed.", warn})
		return p.flush(w)
	case ModeManaged:
		p.managed(m)
		return p.flush(w)
	}
	for _, r := range m.Policies {
		if r.Previous == "" {
			p.line("PacePolicy %s is in %s mode already.", r.Name, r.Mode)
			continue
		}
		p.line("PacePolicy %s is now in %s mode (it was in %s mode).", r.Name, painted{r.Mode, bold}, r.Previous)
		switch {
		case r.Manager != nil:
			p.field("note", "%s", painted{fmt.Sprintf("%s may change the mode back, or fail with a conflict, until you set %s", r.Manager.name(), r.Manager.setting(r.Mode)), warn})
			p.optional("note", when(r.Manager.Tool == "Helm", "Helm 4 needs --force-conflicts the next time that it changes the mode"), warn)
		case r.Applied:
			p.field("note", "%s", painted{"change spec.mode in your manifest too, or the next `kubectl apply` changes the mode back", warn})
		}
	}
	p.modeOutcome(m)
	return p.flush(w)
}

func (p *page) modeOutcome(m Mode) {
	st := p.style
	isLeft := m.Left != nil && *m.Left != Holds{}
	switch {
	case m.Result == ModeUnfinished && isLeft:
		p.field("still held", "%s", painted{m.Left.String() + ". The controller keeps trying, and `" + st.command("status") + "` says why", bad})
		p.commandField("to release", "%s", st.command("expedite", "--all", "--now", `--reason "leaving Enforce mode"`))
	case m.Result == ModeUnfinished:
		p.field("waiting", "%s", painted{"the controller has not confirmed the mode yet", warn})
		p.nextCommand("%s", st.command("status"))
	case m.Result == ModeUnconfirmed:
		p.field("held", "%s", painted{"not known, because you may not list everything that Pace can hold", warn})
	case m.Requested == "Enforce":
		p.commandField("to stop", "%s", st.command("mode", "shadow"))
	case m.Result == ModeDone:
		p.field("held", "%s", painted{"nothing" + when(len(m.Notes) > 0, " that this change ends"), good})
	case !m.ControllerWorks:
		p.field("controller", "%s", painted{"not running, so the failsafe ends the holds. To end them now, run this command without --wait=false", warn})
	}
}

// setting returns what to write where. YAML would read a bare Off as false.
func (m *PolicyManager) setting(mode string) string {
	if m.Field == ChartModeValue {
		return fmt.Sprintf("%s: %q in the chart's values", m.Field, mode)
	}
	return fmt.Sprintf("%s: %q in the manifest of the PacePolicy", m.Field, mode)
}

func (p *page) managed(m Mode) {
	var commands []string
	for _, r := range m.Policies {
		if r.Manager == nil || r.Mode == m.Requested {
			continue
		}
		p.line("%s", painted{fmt.Sprintf("Nothing was changed, because %s manages PacePolicy %s.", r.Manager.name(), r.Name), warn})
		p.field("set", "%s", r.Manager.setting(m.Requested))
		commands = lists.AppendNew(commands, r.Manager.Suspend)
	}
	if m.Requested == "Enforce" {
		return // nobody needs that in an emergency
	}
	force := p.style.command("mode", strings.ToLower(m.Requested), "--force")
	if len(m.Selected) > 0 {
		force += shell.Command(" --policy %s", strings.Join(m.Selected, ","))
	}
	commands = slices.DeleteFunc(commands, func(command string) bool { return command == "" })
	p.line("In an emergency, run this now, and set the value before %s:", cmp.Or(when(len(commands) > 0, "you resume the sync"), "the next upgrade"))
	for i, command := range append(commands, force) {
		p.commandField(fmt.Sprint(i+1), "%s", command)
	}
}
