package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// Controller says whether the controller runs.
type Controller struct {
	Installed bool      `json:"installed"`
	Heartbeat time.Time `json:"heartbeat,omitzero"` // when it last completed a cycle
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
	Controller Controller   `json:"controller"`
	Failsafe   Failsafe     `json:"failsafe"`
	Webhook    bool         `json:"webhook"`           // the API server asks the controller about new pods
	Gate       Gate         `json:"gate"`              // whether new pods get their gate
	Slipped    Slipped      `json:"slipped"`           // pods that run or wait although the webhook never saw them
	Unpaced    string       `json:"unpaced,omitempty"` // which registry refuses pulls that nothing paces, and what to do
	Policies   []Policy     `json:"policies"`
	Namespaces []string     `json:"namespaces"`
	Held       []HeldGroup  `json:"held"`
	HeldNodes  []HeldNode   `json:"heldNodes"`
	Accounts   []Budget     `json:"accounts"`
	AtRisk     AtRisk       `json:"atRisk"`              // workloads that would wait for pulls if one node were lost
	Crowded    Crowded      `json:"crowded"`             // workloads that run on fewer nodes than without Pace
	NotEvicted NotEvicted   `json:"notEvicted,omitzero"` // workloads whose waiting pods Pace does not replace
	ScaleUps   []ScaleUp    `json:"scaleUps,omitempty"`  // pools that grow while pulls are short, first those that need action
	Blocked    []Blocked    `json:"blocked,omitempty"`   // workloads that cannot start while a registry is down
	Suspended  []Suspension `json:"suspended,omitempty"` // where Pace holds nothing, because releases are rejected
	Stuck      []StuckHold  `json:"stuck,omitempty"`     // holds that only a person can end
	Problems   []Condition  `json:"problems,omitempty"`
	Unknown    []string     `json:"unknown,omitempty"` // parts that could not be read, each with the reason

	Down               []Down               `json:"down,omitempty"`               // services that are down because of a pull
	Paused             []Pause              `json:"paused,omitempty"`             // rollouts that are paused because their pulls fail
	LostImages         []NodeOnlyImage      `json:"lostImages,omitempty"`         // images in use that can no longer be pulled
	HeldDeletions      []HeldDeletion       `json:"heldDeletions,omitempty"`      // rollouts whose old pods Pace keeps running
	PulledNodes        []PulledNodes        `json:"pulledNodes,omitempty"`        // rollouts whose nodes are pulling ahead
	WouldHoldDeletions []ShadowDeletion     `json:"wouldHoldDeletions,omitempty"` // in Shadow mode: those of the last hour for which it would have
	Unprotected        []UnprotectedRollout `json:"unprotected,omitempty"`        // the rollouts of the last hour whose pods Pace could not keep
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
	Account string    `json:"account,omitempty"` // the account that the pods wait for, if that is known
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
	images := "The image is only on " + strings.Join(r.ImageOn, " and ")
	if r.ImageNodes > 2 {
		images = fmt.Sprintf("The %d nodes that have the image cannot fit more pods", r.ImageNodes)
	}
	left := "no quota left"
	if r.Free > 0 {
		left = fmt.Sprintf("quota for only %d of the %d pulls needed", r.Free, r.Need)
	}
	pods := fmt.Sprintf("%d of %d pods", r.Waiting, r.Pods)
	switch {
	case r.Pods == 1:
		pods = "its only pod"
	case r.Waiting == r.Pods:
		pods = fmt.Sprintf("all %d pods", r.Pods)
	}
	until := " for quota"
	if expected := r.Expected.Minutes(); expected.To.After(s.Now) {
		until = " until " + wording.Clock(s.Now, expected.To, s.zone(), "15:04") + when(expected.From.Before(expected.To), " at the latest")
	}
	return fmt.Sprintf("%s/%s: if %s is lost, %s will wait%s. %s, and %s has %s.", r.Namespace, r.Workload, r.Node, pods, until, images, wording.Registry(r.Account), left)
}

// Crowded counts the workloads that run on fewer nodes than without Pace, and describes the worst.
type Crowded struct {
	Workloads int     `json:"workloads"`
	Worst     []Crowd `json:"worst"`
}

// Crowd describes such a workload. Example: 8 Pods run on 3 Nodes instead of 6 (Spread), 4 of them on one (Fullest).
type Crowd struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	Pods      int32  `json:"pods"`
	Fullest   int32  `json:"fullest"`
	Nodes     int32  `json:"nodes"`
	Spread    int32  `json:"spread"`
}

func (c Crowd) sentence(s Style) string {
	return fmt.Sprintf("%s/%s: to save pulls, %d pods run on %s%s, with %d on one node. They stay there until the next rollout.", c.Namespace, c.Workload, c.Pods,
		prose.Plural(c.Nodes, "node"), when(c.Spread > c.Nodes, fmt.Sprintf(" instead of %d", c.Spread)), c.Fullest)
}

// NotEvicted counts the workloads whose waiting pods Pace does not replace, and describes the worst.
type NotEvicted struct {
	Workloads int                  `json:"workloads"`
	Worst     []NotEvictedWorkload `json:"worst"`
}

// NotEvictedWorkload describes such a workload.
type NotEvictedWorkload struct {
	Namespace    string    `json:"namespace"`
	Workload     string    `json:"workload"`
	Pods         int32     `json:"pods"`
	Obstacle     string    `json:"obstacle"`
	BlockedUntil time.Time `json:"blockedUntil,omitzero"`
}

func (w NotEvictedWorkload) sentence(s Style) string {
	return w.Namespace + "/" + w.Workload + ": " + wording.NotReplaced(int(w.Pods), engine.Obstacle(w.Obstacle), s.Now, w.BlockedUntil, s.zone())
}

// Alive reports whether the controller completed a cycle recently. Only then does it hold and release pods.
func (c Controller) Alive(now time.Time) bool {
	return c.Installed && now.Sub(c.Heartbeat) < heartbeat.Fresh
}

// Alive reports whether the failsafe checked the holds recently.
func (f Failsafe) Alive(now time.Time) bool { return now.Sub(f.Seen) < heartbeat.Fresh }

func (f Failsafe) verdict(s Style) painted {
	const unbounded = ", so held pods stay held if the controller is down"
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
		{c.Wanted == 0, "scaled to 0 replicas", bad},
		{c.Heartbeat.IsZero(), "installed, but has not reconciled yet", warn},
		{!c.Alive(s.Now), "down, last reconcile " + s.age(c.Heartbeat) + " ago", bad},
		{true, "running, last reconcile " + s.age(c.Heartbeat) + " ago", good},
	})
}

// HeldPods returns how many pods wait.
func (s Status) HeldPods() int {
	return lists.Sum(s.Held, func(g HeldGroup) int { return g.Pods })
}

// optIn is the command that makes Pace pace a namespace.
const optIn = "kubectl label namespace NAME pullpace.dev/pace=enabled"

// next returns the command that a reader most likely needs now.
func (s Status) next(st Style) string {
	switch {
	case len(s.Stuck) > 0 && (s.Controller.Installed || s.hidden("controller")):
		return s.Stuck[0].Command
	case len(s.Down) > 0 && s.Down[0].Cause != DownHeld:
		return st.quotedCommand("doctor %s -n %s", s.Down[0].Workload, s.Down[0].Namespace)
	case len(s.LostImages) > 0 && len(s.Down)+len(s.Paused)+len(s.HeldDeletions)+len(s.Held)+len(s.HeldNodes) == 0:
		return st.auditCommand(s.LostImages)
	case !s.Controller.Installed && !s.hidden("controller"):
		return st.command("install", "--shadow", "--dry-run")
	case len(s.Down) > 0:
		return st.quotedCommand("explain %s -n %s", s.Down[0].Workload, s.Down[0].Namespace)
	case len(s.Paused) > 0:
		return st.quotedCommand("explain %s -n %s", s.Paused[0].Workload, s.Paused[0].Namespace)
	case len(s.HeldDeletions) > 0:
		return st.quotedCommand("explain %s -n %s", s.HeldDeletions[0].Workload, s.HeldDeletions[0].Namespace)
	case len(s.Held) > 0:
		oldest := slices.MinFunc(s.Held, func(a, b HeldGroup) int { return a.Since.Compare(b.Since) })
		return st.quotedCommand("explain %s -n %s", oldest.Workload, oldest.Namespace)
	case len(s.HeldNodes) > 0:
		return st.quotedCommand("explain node/%s", s.HeldNodes[0].Name)
	case len(s.Namespaces) == 0:
		return optIn
	}
	return st.command("budget")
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
	modes := lists.Map(s.Policies, func(p Policy) string { return p.Mode })
	return slices.Contains(modes, "Shadow") && !slices.Contains(modes, "Enforce")
}

// hidden reports whether the reader may not see a part of the status.
func (s Status) hidden(part string) bool {
	return slices.ContainsFunc(s.Unknown, func(unknown string) bool { return strings.HasPrefix(unknown, part+":") })
}

func (s Status) verdict(st Style) painted {
	gated, kept := s.HeldPods(), keptPods(s.HeldDeletions)
	holds := gated + kept
	hidden := s.hidden("controller") || s.hidden("held pods")
	counts := joined(" and ", when(gated > 0, prose.Plural(gated, "pod")), when(kept > 0, prose.Plural(kept, "deletion")))
	stillHeld := counts + prose.ByCount(holds, " is", " are") + " still held."
	them := prose.ByCount(holds, "it", "them")
	noneWaits := len(s.Held) == 0 && len(s.HeldNodes) == 0
	rescue := fmt.Sprintf("To release %s, run `%s`.", them, st.command("expedite", "--all", "--now", "--reason", "TEXT"))
	if s.Failsafe.Alive(st.Now) {
		rescue = "The failsafe releases " + them + " within 5m of the controller's last reconcile."
	}
	paused := "Pace has paused " + prose.Plural(len(s.Paused), "rollout") + " whose pulls fail"
	const unpaced = ", so new pods start without being paced."
	return choose([]phrase{
		{hidden && holds == 0 && len(s.Paused) > 0, paused + ".", bad},
		{hidden && holds == 0, "Nothing that you have permission to see is held.", warn},
		{hidden, "Pace is holding " + counts + " that you have permission to see.", warn},
		{!s.Controller.Installed && holds > 0, fmt.Sprintf("Pace is not installed, but %s To release %s, run `%s`.", stillHeld, them, st.command("uninstall")), bad},
		{!s.Controller.Installed, "Pace is not installed.", warn},
		{len(s.Stuck) > 0, prose.Plural(len(s.Stuck), "hold") + " cannot end without you, because the API server rejects Pace's releases.", bad},
		{!s.Controller.Alive(st.Now), "The controller is down" + unpaced + when(holds > 0, " "+stillHeld+" "+rescue), bad},
		{s.Gate.State == GateBroken, "The admission webhook is not gating pods" + unpaced + when(holds > 0, " "+stillHeld), bad},
		{len(s.Suspended) > 0, "The API server rejects Pace's releases, so some pods or nodes start without being paced.", bad},
		{len(s.Unprotected) > 0, "Pace could not protect " + prose.Plural(len(s.Unprotected), "rollout") + ", because the API server rejects its writes.", bad},
		{s.Unpaced != "", s.Unpaced, bad},
		{noneWaits && len(s.Paused) > 0, paused + when(kept > 0, ", and is "+keeping(kept)) + ".", bad},
		{noneWaits && kept > 0, "Pace is " + keeping(kept) + ".", warn},
		{noneWaits, "Nothing is held.", goodIf(len(s.Down)+len(s.LostImages) == 0, "")},
		{true, "Pace is holding " + s.heldCounts() + when(kept > 0, ", and "+keeping(kept)) + ".", warn},
	})
}

// heldCounts returns "20 pods, 1 rollout step and 2 nodes", without the kinds of which none is held.
func (s Status) heldCounts() string {
	steps := len(lists.Filter(s.Held, func(g HeldGroup) bool { return g.Step != "" }))
	nodes := len(s.HeldNodes)
	podsAndSteps := joined(when(nodes > 0, ", ")+when(nodes == 0, " and "),
		when(len(s.Held) > steps, prose.Plural(s.HeldPods(), "pod")), when(steps > 0, prose.Plural(steps, "rollout step")))
	return joined(" and ", podsAndSteps, when(nodes > 0, prose.Plural(nodes, "node")))
}

// gate says whether new pods get their gate. What a policy says of it is over once Pace is gone.
func (s Status) gate(st Style) painted {
	g := s.Gate
	asked, late := st.age(g.AskedAt)+" ago", st.Now.Sub(g.AskedAt) > 3*time.Minute // the controller asks every minute
	return choose([]phrase{
		{!s.Controller.Installed && !s.hidden("controller"), "off, because Pace is not installed", warn},
		{g.State != "" && late, "not known; the last check was " + asked + ": " + g.Message, warn},
		{g.State == GateActive, "active: " + g.Message + " (checked " + asked + ")", good},
		{g.State == GateBroken, "NOT active: " + g.Message + " (checked " + asked + ")", bad},
		{true, "not checked yet; the controller checks it with a dry-run pod every minute", warn},
	})
}
