package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/heartbeat"
	"github.com/pullpace/pace/pacer/wording"
)

// Controller says whether the controller runs.
type Controller struct {
	Installed bool      `json:"installed"`
	Heartbeat time.Time `json:"heartbeat,omitzero"` // when it last completed a turn
	Version   string    `json:"version,omitempty"`  // as the replica with the last turn reports it; "" if none did
	Image     string    `json:"image,omitempty"`    // the one that its Deployment runs
	Ready     int32     `json:"ready"`              // replicas that are ready, out of Wanted
	Wanted    int32     `json:"wanted"`
}

// Failsafe says whether the failsafe runs.
type Failsafe struct {
	Replicas
	Seen time.Time `json:"seen,omitzero"` // when it last checked the holds
}

// Status is the answer of `status`.
type Status struct {
	Controller Controller  `json:"controller"`
	Failsafe   Failsafe    `json:"failsafe"`
	Webhook    bool        `json:"webhook"`           // the API server asks the controller about new pods
	Gate       Gate        `json:"gate"`              // whether new pods get their gate
	Slipped    Slipped     `json:"slipped"`           // pods that run or wait although the webhook never saw them
	Unpaced    string      `json:"unpaced,omitempty"` // which registry refuses pulls that nothing paces, and what to do
	Policies   []Policy    `json:"policies"`
	Namespaces []string    `json:"namespaces"`
	Held       []HeldGroup `json:"held"`
	HeldNodes  []HeldNode  `json:"heldNodes"`
	Accounts   []Budget    `json:"accounts"`
	AtRisk     AtRisk      `json:"atRisk"`            // workloads that would wait for pulls if one node were lost
	Crowded    Crowded     `json:"crowded"`           // workloads that stand on fewer nodes than without Pace
	Blocked    []Blocked   `json:"blocked,omitempty"` // workloads that cannot start while a registry is down
	Problems   []Condition `json:"problems,omitempty"`
	Unknown    []string    `json:"unknown,omitempty"` // parts that could not be read, each with the reason
}

// Gate is the result of the last dry-run pod: the controller sends one every minute to see whether pods get a gate.
type Gate struct {
	State   string    `json:"state"` // active, broken, or "" before the first dry run
	Reason  string    `json:"reason,omitempty"`
	Message string    `json:"message,omitempty"`
	AskedAt time.Time `json:"askedAt,omitzero"`
}

// The states of the gate.
const (
	GateActive = "active"
	GateBroken = "broken"
)

// Slipped counts pods and names the newest few.
type Slipped struct {
	Pods   int      `json:"pods"`
	Newest []string `json:"newest,omitempty"`
}

// Replicas counts the replicas of one of Pace's Deployments.
type Replicas struct {
	Ready  int32 `json:"ready"`
	Wanted int32 `json:"wanted"`
}

// Policy is a PacePolicy in short.
type Policy struct {
	Name                 string `json:"name"`
	Mode                 string `json:"mode"`
	MaxGatedPerNamespace int32  `json:"maxGatedPerNamespace,omitempty"` // how many pods in a namespace may wait at once
}

// HeldGroup counts the pods of a workload that wait for the same reason.
type HeldGroup struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	// Step is set if an Argo Rollout waits and its pods do not exist yet: the number of the step, from 1,
	// "prePromotion" if a blue-green rollout waits to be promoted, or "health" if Pace froze it because the
	// registry throttles its pulls.
	Step    string    `json:"step,omitempty"`
	Pods    int       `json:"pods"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Since   time.Time `json:"since"`
	Until   time.Time `json:"until,omitzero"` // the end of the longest wait
	// Expected is when the last pod starts. The controller estimated that at Said.
	Expected Window    `json:"expected,omitzero"`
	Said     time.Time `json:"-"`
}

// HeldNode is a node that Pace has tainted.
type HeldNode struct {
	Name    string    `json:"name"`
	Reason  string    `json:"reason,omitempty"`
	Message string    `json:"message,omitempty"`
	Since   time.Time `json:"since,omitzero"`
	Until   time.Time `json:"until,omitzero"`

	Expected Window `json:"expected,omitzero"`
}

// AtRisk counts the workloads that would wait for pulls if one node were lost, and describes the worst.
type AtRisk struct {
	Workloads int    `json:"workloads"`
	Worst     []Risk `json:"worst"`
}

// Risk describes a workload at risk. Example: if Node is lost, 5 (Waiting) of 8 pods (Pods) wait until Expected.
type Risk struct {
	Namespace  string   `json:"namespace"`
	Workload   string   `json:"workload"`
	Node       string   `json:"node"`
	Waiting    int32    `json:"waiting"`
	Pods       int32    `json:"pods"`
	ImageNodes int32    `json:"imageNodes"` // how many nodes have its images
	ImageOn    []string `json:"imageOn"`    // the first three of those nodes
	Account    string   `json:"account"`
	Need       int64    `json:"need"` // what the pulls cost on Account
	Free       int64    `json:"free"` // what Account has free
	Expected   Window   `json:"expected,omitzero"`
}

func (r Risk) sentence(s Style) string {
	images := "its image is on " + strings.Join(r.ImageOn, " and ") + " only"
	if r.ImageNodes > 2 {
		images = fmt.Sprintf("the %d nodes with its image lack room", r.ImageNodes)
	}
	left := "no pulls left"
	if r.Free > 0 {
		left = fmt.Sprintf("%s left of the %d it needs", Noun(r.Free, "pull"), r.Need)
	}
	pods := fmt.Sprintf("%d of %d pods %s", r.Waiting, r.Pods, ByCount(r.Waiting, "waits", "wait"))
	switch {
	case r.Pods == 1:
		pods = "its only pod waits"
	case r.Waiting == r.Pods:
		pods = fmt.Sprintf("all %d pods wait", r.Pods)
	}
	until := " for more pulls"
	if expected := r.Expected.Minutes(); expected.To.After(s.Now) {
		until = " until " + wording.Clock(s.Now, expected.To, s.zone(), "15:04") + when(expected.From.Before(expected.To), " at the latest")
	}
	return fmt.Sprintf("%s/%s: %s, and %s has %s. If %s is lost, %s%s.", r.Namespace, r.Workload, images, wording.Registry(r.Account), left, r.Node, pods, until)
}

// Crowded counts the workloads that stand on fewer nodes than without Pace, and describes the worst.
type Crowded struct {
	Workloads int     `json:"workloads"`
	Worst     []Crowd `json:"worst"`
}

// Crowd describes such a workload. Example: 8 Pods stand on 3 Nodes instead of 6 (Spread), 4 of them on one (Fullest).
type Crowd struct {
	Namespace  string    `json:"namespace"`
	Workload   string    `json:"workload"`
	Pods       int32     `json:"pods"`
	Fullest    int32     `json:"fullest"`
	Nodes      int32     `json:"nodes"`
	Spread     int32     `json:"spread"`
	Stays      bool      `json:"stays,omitempty"`     // Pace does not move its pods
	Protected  bool      `json:"protected,omitempty"` // they stay because they must not be evicted
	RestsUntil time.Time `json:"restsUntil,omitzero"` // none moves before that
}

func (c Crowd) sentence(s Style) string {
	end := "Pace spreads them when half of the limit is free."
	switch {
	case c.Protected:
		end = "They stay there until the next rollout: Pace does not evict pods that have a do-not-evict annotation or local storage."
	case c.Stays:
		end = "They stay there: Pace moves only pods of Deployments, with placement.rebalance: true."
	case c.RestsUntil.After(s.Now):
		end = "They have just been restarted: Pace spreads them after " + wording.Clock(s.Now, c.RestsUntil, s.zone(), "15:04") + "."
	}
	return fmt.Sprintf("%s/%s: a limit was near, so %d pods stand on %s%s, %d on one. %s", c.Namespace, c.Workload, c.Pods,
		Noun(c.Nodes, "node"), when(c.Spread > c.Nodes, fmt.Sprintf(" instead of %d", c.Spread)), c.Fullest, end)
}

// maxDescribed is how many workloads at risk the page describes, and how many crowded ones. It only counts the others.
const maxDescribed = 3

func describeWorst[T interface{ sentence(Style) string }](p *page, field string, worst []T, all int) {
	shown := worst[:min(len(worst), maxDescribed)]
	for _, one := range shown {
		p.field(field, "%s", painted{one.sentence(p.style), warn})
	}
	if more := all - len(shown); more > 0 {
		p.field("", "and %d more", more)
	}
}

// Alive reports whether the controller completed a turn recently. Only then does it hold and release pods.
func (c Controller) Alive(now time.Time) bool {
	return c.Installed && now.Sub(c.Heartbeat) < heartbeat.Fresh
}

// Alive reports whether the failsafe checked the holds recently.
func (f Failsafe) Alive(now time.Time) bool { return now.Sub(f.Seen) < heartbeat.Fresh }

func (f Failsafe) verdict(s Style) painted {
	const unbounded = ": nothing bounds a hold when the controller is gone"
	return choose([]phrase{
		{f.Alive(s.Now), "ok, seen " + s.age(f.Seen) + " ago", good},
		{f.Wanted == 0 && f.Seen.IsZero(), "not installed", warn},
		{f.Seen.IsZero(), "not seen yet" + unbounded, bad},
		{true, "not seen for " + s.age(f.Seen) + unbounded, bad},
	})
}

func (c Controller) verdict(s Style) painted {
	return choose([]phrase{
		{!c.Installed, "not installed", warn},
		{c.Wanted == 0, "switched off, 0 replicas are wanted: nothing new is held", bad},
		{c.Heartbeat.IsZero(), "installed, has not completed a turn yet", warn},
		{!c.Alive(s.Now), "no completed turn for " + s.age(c.Heartbeat) + ": nothing new is held", bad},
		{true, "working, last turn " + s.age(c.Heartbeat) + " ago", good},
	})
}

// HeldPods returns how many pods wait.
func (s Status) HeldPods() int {
	return Sum(s.Held, func(g HeldGroup) int { return g.Pods })
}

// StatusPage shows whether Pace works and what it holds.
func StatusPage(w io.Writer, s Status, st Style) error {
	p := page{style: st}
	if s.Controller.Alive(st.Now) || s.hidden("controller") { // otherwise the accounts are out of date
		p.troubles(s.Accounts)
	}
	p.line("%s", s.verdict(st))
	p.cannotStart(s.Blocked)
	p.concurrencies(s.Accounts)
	if s.onlyShadows() && slices.ContainsFunc(s.Accounts, func(b Budget) bool { return b.Learned != nil }) {
		p.sentence("shadow", "Shadow mode holds no pods. To see what Pace would have held: "+st.command("status", "--shadow"), warn)
	}
	unlessHidden := func(part string, text painted) painted {
		if s.hidden(part) {
			return painted{"not known: you may not see it", warn}
		}
		return text
	}
	p.field("controller", "%s%s", unlessHidden("controller", s.Controller.verdict(st)), when(s.Controller.Installed, fmt.Sprintf(", %d/%d ready", s.Controller.Ready, s.Controller.Wanted)))
	p.field("failsafe", "%s%s", unlessHidden("failsafe", s.Failsafe.verdict(st)), when(s.Failsafe.Wanted > 0, fmt.Sprintf(", %d/%d ready", s.Failsafe.Ready, s.Failsafe.Wanted)))
	p.field("webhook", "%s", unlessHidden("webhook", painted{when(s.Webhook, "on, fails open") + when(!s.Webhook, "off: nothing new is held"), goodIf(s.Webhook, warn)}))
	p.field("gate", "%s", s.gate(st))
	if s.Slipped.Pods > 0 {
		p.field("slipped", "%s", painted{Noun(s.Slipped.Pods, "living pod") + " that the webhook never saw, and so not held: " + strings.Join(s.Slipped.Newest, ", ") +
			when(s.Slipped.Pods > len(s.Slipped.Newest), ", ..."), warn})
	}
	modes := Each(s.Policies, func(p Policy) string { return fmt.Sprintf("%s (policy %s)", p.Mode, p.Name) })
	p.field("mode", "%s", unlessHidden("policies", painted{text: cmp.Or(strings.Join(modes, ", "), "no PacePolicy: nothing is held")}))
	p.field("opted in", "%s", unlessHidden("namespaces", painted{text: Noun(len(s.Namespaces), "namespace") + when(len(s.Namespaces) > 0, ": "+Few(s.Namespaces, 8))}))
	for _, c := range s.Problems {
		p.field("problem", "%s: %s", painted{c.Reason, warn}, c.Message)
	}
	describeWorst(&p, "at risk", s.AtRisk.Worst, s.AtRisk.Workloads)
	describeWorst(&p, "crowded", s.Crowded.Worst, s.Crowded.Workloads)
	p.repeated("unknown", s.Unknown, warn)
	p.section(rows([]string{"NAMESPACE", "WORKLOAD", ">HELD", "REASON", ">FOR", "STARTS", "WHY"}, s.Held, func(g HeldGroup) []any {
		name, pods := g.nameAndPods()
		return []any{g.Namespace, name, pods, painted{dash(g.Reason), warn}, st.age(g.Since), st.starts(g.Reason, g.Expected), dash(g.Message)}
	}))
	p.section(rows([]string{"NODE", "REASON", ">FOR", "STARTS", "WHY"}, s.HeldNodes, func(n HeldNode) []any {
		return []any{n.Name, painted{dash(n.Reason), warn}, st.age(n.Since), st.starts(n.Reason, n.Expected), dash(n.Message)}
	}))
	p.section(rows([]string{"ACCOUNT", ">LIMIT", ">LEFT", ">FREE", "MORE", ">READ", "STATE"}, s.Accounts, func(b Budget) []any {
		return []any{b.Name, b.limit(), b.left(), b.free(), b.nextUnits(st), st.age(b.ReadAt), b.state(s.Controller, st)}
	}))
	switch {
	case !s.Controller.Installed && !s.hidden("controller"):
		p.nextCommand("%s", st.command("install", "--shadow", "--dry-run"))
	case len(s.Held) > 0:
		p.nextCommand("%s", st.command("explain", s.Held[0].Workload, "-n", s.Held[0].Namespace))
	case len(s.HeldNodes) > 0:
		p.nextCommand("%s", st.command("explain", "node/"+s.HeldNodes[0].Name))
	case len(s.Namespaces) == 0:
		p.nextCommand("kubectl label namespace NAME pullpace.dev/pace=enabled")
	default:
		p.nextCommand("%s", st.command("budget"))
	}
	return p.flush(w)
}

// nameAndPods returns the first cells of a row. The pods of a step cannot be counted: they do not exist yet.
func (g HeldGroup) nameAndPods() (name, pods string) {
	if g.Step == "" {
		return g.Workload, fmt.Sprint(g.Pods)
	}
	return g.Workload + cmp.Or(map[string]string{prePromotion: " promotion", "health": " frozen"}[g.Step], " step "+g.Step), "-"
}

// onlyShadows reports whether a policy is in Shadow mode and none is in Enforce mode.
func (s Status) onlyShadows() bool {
	modes := Each(s.Policies, func(p Policy) string { return p.Mode })
	return slices.Contains(modes, "Shadow") && !slices.Contains(modes, "Enforce")
}

// hidden reports whether the reader may not see a part of the status.
func (s Status) hidden(part string) bool {
	return slices.ContainsFunc(s.Unknown, func(unknown string) bool { return strings.HasPrefix(unknown, part+":") })
}

func (s Status) verdict(st Style) painted {
	pods, hidden := Noun(s.HeldPods(), "pod"), s.hidden("controller") || s.hidden("held pods")
	steps := len(Where(s.Held, func(g HeldGroup) bool { return g.Step != "" }))
	rest := "let go by `kubectl pace release --now` or `uninstall` only"
	if s.Failsafe.Alive(st.Now) {
		rest = "let go by the failsafe within 5m of the last turn"
	}
	return choose([]phrase{
		{hidden && s.HeldPods() == 0, "Nothing that you may see is held.", warn},
		{hidden, pods + " held of those that you may see.", warn},
		{!s.Controller.Installed && s.HeldPods() > 0, fmt.Sprintf("Pace is not installed, and left %s held: `%s` frees them.", pods, st.command("uninstall")), bad},
		{!s.Controller.Installed, "Pace is not installed: nothing is held by it.", warn},
		{!s.Controller.Alive(st.Now), fmt.Sprintf("Pace is not working: nothing new is held; %s still held: %s.", pods, rest), bad},
		{s.Gate.State == GateBroken, fmt.Sprintf("The gate does not work: new pods start unpaced, %s still held.", pods), bad},
		{s.Unpaced != "", s.Unpaced, bad},
		{len(s.Held) == 0 && len(s.HeldNodes) == 0, "Nothing is held.", good},
		{true, fmt.Sprintf("%s%s and %s held.", pods, when(steps > 0, ", "+Noun(steps, "rollout step")), Noun(len(s.HeldNodes), "node")), warn},
	})
}

// gate says whether new pods get their gate. What a policy says of it is over once Pace is gone.
func (s Status) gate(st Style) painted {
	g := s.Gate
	asked, late := st.age(g.AskedAt)+" ago", st.Now.Sub(g.AskedAt) > 3*time.Minute // the controller asks every minute
	return choose([]phrase{
		{!s.Controller.Installed && !s.hidden("controller"), "off: Pace is not installed", warn},
		{g.State != "" && late, "not known, last asked " + asked + "; then: " + g.Message, warn},
		{g.State == GateActive, "active: " + g.Message + " (asked " + asked + ")", good},
		{g.State == GateBroken, "NOT active: " + g.Message + " (asked " + asked + ")", bad},
		{true, "not proven yet: the controller asks with a dry-run pod every minute and says it on PacePolicies", warn},
	})
}
