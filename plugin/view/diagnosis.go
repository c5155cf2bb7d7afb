package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// Diagnosis reports the image pull problems that were found, the evidence for them, and suggested fixes.
type Diagnosis struct {
	// Verdict is the overall result: RateLimited, WasRateLimited, NotRateLimiting (pulls fail, and no error shows a rate limit),
	// Warnings (there are findings, but no pull fails), Healthy or Unknown (pods could not be read).
	Verdict string `json:"verdict"`
	// Summary explains the verdict briefly.
	Summary string `json:"summary"`
	// Down lists the services that have no Ready pod because of a pull, as `status` does.
	Down []Down `json:"down,omitempty"`
	// LostImages lists the images in use that can no longer be pulled. Its entries have the same fields as
	// [those of `plan`](plan.md).
	LostImages []NodeOnlyImage `json:"lostImages,omitempty"`
	// Scope is what was examined: "cluster", or an object such as deploy/billing.
	Scope string `json:"scope"`
	// Namespace is the namespace of the examined object.
	Namespace string `json:"namespace,omitempty"`
	// At is when the diagnosis was made.
	At time.Time `json:"at"`
	// Cluster describes the examined cluster.
	Cluster DiagnosedCluster `json:"cluster"`
	// Evidence lists the kinds of data that doctor read from the cluster, and explains any that it could not read.
	Evidence []Evidence `json:"evidence"`
	// Pulling describes the pods that are pulling images now.
	Pulling Pulling `json:"pulling"`
	// Waiting counts the scheduled pods that are waiting for something other than a pull.
	Waiting []Waiting `json:"waiting"`
	// Held counts the pods that Pace is delaying with a scheduling gate, grouped by the Reason for the delay.
	Held []Counted `json:"held"`
	// Findings lists the problems that were found, with failures before warnings.
	Findings []Finding `json:"findings"`
	// Clear lists the checks that ran and found no problem.
	Clear []string `json:"clear"`
	// Unknown lists the checks that could not run, or that lacked some of their data.
	Unknown []UnknownCheck `json:"unknown"`
	// Replay describes a simulation of the throttled pulls, which doctor uses to compare the fixes. It is absent if there
	// was nothing to simulate.
	Replay *DiagnosisReplay `json:"replay,omitempty"`
	// Fixes lists the suggested fixes, cheapest first.
	Fixes []Fix `json:"fixes"`
	// Unavailable lists the fixes that would help, but that Pace does not have for the system or runtime of these nodes.
	Unavailable []UnavailableFix `json:"unavailable,omitempty"`
	// Upgrade is the simulated outcome of replacing all nodes. It is absent if no rate limit is known, or if only part
	// of the cluster was examined.
	Upgrade *Upgrade `json:"upgrade,omitempty"`
	// Guard lists the workloads that Pace would not guard in a scale-up. It is advice, and changes neither the verdict nor
	// the exit code. It is absent if all workloads would be guarded, or if there is no sign of an autoscaler.
	Guard *ScaleUpGuard `json:"guard,omitempty"`
	// Unprotected lists, for each PacePolicy that does not always pull first, the workloads that the setting would protect. It is
	// advice, and changes neither the verdict nor the exit code.
	Unprotected []UnprotectedWorkloads `json:"unprotected,omitempty"`
	// PullFirst says for each workload that deletes first whether Pace protects it. It is advice too, and is absent without a
	// PacePolicy.
	PullFirst []report.Protection `json:"pullFirst,omitempty"`
}

// UnprotectedWorkloads are the workloads of one PacePolicy whose rollouts delete a pod even if its replacement cannot pull.
type UnprotectedWorkloads struct {
	// Policy is the name of the PacePolicy, whose pullFirst.rollouts is not Always.
	Policy string `json:"policy"`
	// Mode is the mode of the policy. Pace holds deletions only in Enforce mode.
	Mode string `json:"mode"`
	// Workloads is the number of workloads.
	Workloads int `json:"workloads"`
	// Objects names all of the workloads.
	Objects []string `json:"objects"`
	// Rollouts is the policy's pullFirst.rollouts: Never or WhenAtRisk.
	Rollouts string `json:"rollouts,omitempty"`
	// Command sets pullFirst.rollouts of the policy to Always.
	Command string `json:"command"`
	// ManagedBy is Helm, Argo CD or Flux if that tool manages the policy, and may undo the command.
	ManagedBy string `json:"managedBy,omitempty"`
}

// ScaleUpGuard says which workloads would ask for new nodes without a scheduling gate, so that Pace could not group their pods.
type ScaleUpGuard struct {
	// Workloads is the number of workloads that were examined: those of opted-in namespaces that may get new nodes, and
	// that pull from a rate-limited registry without a mirror.
	Workloads int `json:"workloads"`
	// Unguarded groups the workloads that would not be guarded by reason.
	Unguarded []UnguardedWorkloads `json:"unguarded"`
	// Unknown explains why the answer is incomplete, for example because of a missing permission.
	Unknown string `json:"unknown,omitempty"`
}

// UnguardedWorkloads are the workloads that a scale-up would not guard for one reason.
type UnguardedWorkloads struct {
	// Reason is NotOptedIn, ShadowMode, NeverHeld, NotPlaced, OnePodPerNode, Unpredictable, TurnedOff or AutoscalerUnknown.
	Reason string `json:"reason"`
	// Workloads is the number of workloads with this reason.
	Workloads int `json:"workloads"`
	// Objects names up to ten of the workloads.
	Objects []string `json:"objects"`
	// Cause is the reason in human-readable form.
	Cause string `json:"cause"`
	// Advice describes what to change.
	Advice string `json:"advice"`
}

// DiagnosedCluster is the cluster of a diagnosis.
type DiagnosedCluster struct {
	// Name is the name of the kubeconfig context.
	Name string `json:"name,omitempty"`
	// Version is the version of the API server.
	Version string `json:"version,omitempty"`
	// Nodes is the number of nodes in the cluster. If the scope is a node, only that node counts.
	Nodes int `json:"nodes"`
	// Architectures counts the nodes by CPU architecture, with the most common first.
	Architectures []Counted `json:"architectures"`
	// Runtimes lists the container runtimes of the nodes, with the most common first.
	Runtimes []RuntimeCost `json:"runtimes"`
	// Controller gives the state of Pace's controller: working, silent or absent. Silent means that the controller is
	// installed but down.
	Controller string `json:"controller"`
}

// Counted is a value and the number of times that it occurs.
type Counted struct {
	// Name is what is counted: a CPU architecture, or the Reason why pods are held.
	Name string `json:"name"`
	// Count is the number of nodes or pods.
	Count int `json:"count"`
}

// RuntimeCost is a container runtime and the requests that it sends for a pull.
type RuntimeCost struct {
	// Runtime is the runtime and version that the nodes report, such as containerd://2.1.4.
	Runtime string `json:"runtime"`
	// Nodes is the number of nodes with this runtime.
	Nodes int `json:"nodes"`
	// ColdPull is the number of manifest GETs (min and max) that the runtime sends to pull an uncached multi-platform
	// image.
	ColdPull *Units `json:"coldPullManifestGETs,omitempty"`
	// WarmAlways is the number of manifest GETs (min and max) that the runtime sends for a cached image when a container
	// with imagePullPolicy Always starts.
	WarmAlways *Units `json:"warmAlwaysManifestGETs,omitempty"`
	// OnThrottle describes how the runtime retries a throttled request.
	OnThrottle string `json:"onThrottle,omitempty"`
}

// Evidence is one part of the cluster that was read.
type Evidence struct {
	// Part is the kind of data, such as pods, nodes or events.
	Part string `json:"part"`
	// Count is the number of objects that were read.
	Count int `json:"count"`
	// Oldest is the time of the oldest Event that was read. It is set only if part is events.
	Oldest time.Time `json:"oldest,omitzero"`
	// Unread explains why the data could not be read, or which part is missing. It is absent if everything was read.
	Unread string `json:"unread,omitempty"`
}

// Pulling describes the pods that are pulling images now, and why.
type Pulling struct {
	// Pods is the number of pods that are pulling an image, retrying a failed pull, or were scheduled just now.
	Pods int `json:"pods"`
	// Nodes is the number of nodes that the pulling pods are on.
	Nodes int `json:"nodes"`
	// Causes groups the pulling pods by workload and cause, with the largest group first.
	Causes []Cause `json:"causes"`
}

// Waiting is a group of scheduled pods that wait for the same thing, which is not a pull.
type Waiting struct {
	// For is what the pods wait for: Node, Disk, Config (such as a ConfigMap or a Secret), Volume, Device, Address (an IP
	// address), Sandbox, Setup (a volume or the sandbox), InitContainer, Runtime or Unknown (nothing shows a pull).
	For string `json:"for"`
	// Pods is the number of pods in this group.
	Pods int `json:"pods"`
	// Text is a human-readable description of what the pods wait for.
	Text string `json:"text"`
}

// Cause is why pods pull.
type Cause struct {
	// Kind is why the pods are pulling: NewNodes, Rollout, ScaleUp, NewWorkload, Recreated (replacement pods) or Bare
	// (pods created manually or by a pipeline).
	Kind string `json:"kind"`
	// Workload is the workload that owns the pods, as namespace/name.
	Workload string `json:"workload"`
	// Pods is the number of pods in this group.
	Pods int `json:"pods"`
	// Nodes is the number of nodes that this group's pods are on.
	Nodes int `json:"nodes"`
	// Since is when the cause, such as the rollout, began.
	Since time.Time `json:"since,omitzero"`
	// Text is a human-readable description of the cause.
	Text string `json:"text"`
}

// Finding is a current, past or potential problem.
type Finding struct {
	// Check is the name of the check that found the problem. docs/reference/checks.md describes all checks.
	Check string `json:"check"`
	// Severity is FAIL (pulls are failing or have failed) or WARN.
	Severity string `json:"severity"`
	// Class is the failure class, if the finding is about failed pulls.
	Class string `json:"class,omitempty"`
	// Limiter is the kind of limit that throttled the pulls: pull, bytes, request, abuse (a blocked IP), token (the token
	// service), upstream (a mirror or the registry behind it), project, foreign (a quota that all users of a public
	// registry share), unsaid (the 429 names no limit) or kubelet (registryPullQPS).
	Limiter string `json:"limiter,omitempty"`
	// Registry is the host of the affected registry.
	Registry string `json:"registry,omitempty"`
	// Fault is what caused the pulls to fail: Image, Login (the credentials), Node, Registry, Limit or Unclear.
	Fault string `json:"fault,omitempty"`
	// Text describes the problem briefly.
	Text string `json:"text"`
	// Now is true if the problem is still occurring, and false if it is over.
	Now bool `json:"now"`
	// From is when the problem was first seen. This time is never earlier than the oldest Event that the cluster
	// still has.
	From time.Time `json:"from,omitzero"`
	// To is when the problem was last seen.
	To time.Time `json:"to,omitzero"`
	// Pods is the number of affected pods.
	Pods int `json:"pods"`
	// Nodes is the number of affected nodes.
	Nodes int `json:"nodes"`
	// Workloads is the number of affected workloads.
	Workloads int `json:"workloads"`
	// Namespaces is the number of affected namespaces.
	Namespaces int `json:"namespaces"`
	// Facts lists the observations that the finding is based on.
	Facts []Fact `json:"facts"`
	// Objects names up to ten of the affected objects.
	Objects []string `json:"objects"`
	// Fix describes how to fix the problem.
	Fix string `json:"fix"`
}

// Fact is something that was seen, and where.
type Fact struct {
	// Name identifies the kind of observation. Scripts can select facts by this name.
	Name string `json:"name"`
	// Text is the observation in human-readable form.
	Text string `json:"text"`
	// Source is the kind of cluster data that the observation comes from, or "the registry's documentation".
	Source string `json:"source"`
}

// UnknownCheck is a check that could not be made.
type UnknownCheck struct {
	// Check is the name of the check.
	Check string `json:"check"`
	// Why explains why the check could not run.
	Why string `json:"why"`
}

// Fix is a suggested fix.
type Fix struct {
	// Number identifies the fix. Pass this number to --fix to print the fix's commands.
	Number int `json:"number"`
	// Kind is UseSecret, Undo, MakeSecret, Pin, KubeletQPS, ParallelPulls, MaxPods, PrePull, FreeNodes, DeclareTaint,
	// ResumeDisruption, CacheCredentials, Peers, Mirror, Pace or DeclareLimit.
	Kind string `json:"kind"`
	// Registry is the registry's host, if the fix applies to one registry.
	Registry string `json:"registry,omitempty"`
	// Title describes the fix in one line.
	Title string `json:"title"`
	// Change contains the commands or manifests that --fix N --dry-run prints.
	Change string `json:"change"`
	// Replay is the simulated outcome with this fix applied. It is absent if the fix cannot be simulated.
	Replay *Replayed `json:"replay,omitempty"`
}

// UnavailableFix is a fix that doctor does not offer for these nodes.
type UnavailableFix struct {
	// Kind has the same values as the kind of a suggested fix.
	Kind string `json:"kind"`
	// Title describes the fix in one line.
	Title string `json:"title"`
	// Why explains why the fix is not offered.
	Why string `json:"why"`
}

// DiagnosisReplay describes the simulation of the throttled pulls.
type DiagnosisReplay struct {
	// Registry is the host of the registry whose rate limit was simulated.
	Registry string `json:"registry"`
	// Limit is the number of units per window that the simulated registry allows.
	Limit int64 `json:"limit"`
	// Unit is what the limit counts: pull, manifest request or request.
	Unit string `json:"unit,omitempty"`
	// WindowSeconds is the length of the simulated rate limit's time window, in seconds.
	WindowSeconds float64 `json:"windowSeconds"`
	// Pods is the number of simulated pods, which all need the registry's images at the same time.
	Pods int `json:"pods"`
	// Nodes is the number of nodes that the simulated pods are on in the real cluster.
	Nodes int `json:"nodes"`
	// Seed is the random seed of the simulation.
	Seed uint64 `json:"seed"`
	// Assumed lists the assumptions that the simulation makes.
	Assumed []string `json:"assumed"`
	// AsItIs is the simulated outcome without any fix or pacing.
	AsItIs *Replayed `json:"asItIs,omitempty"`
	// Not is set only if the simulation could not run, and contains the reason.
	Not string `json:"not,omitempty"`
}

// Replayed contains the figures of one simulation run.
type Replayed struct {
	// Pulls counts the pulls that used quota, or the requests if the rate limit counts requests.
	Pulls int64 `json:"pulls"`
	// Throttled counts the 429 responses.
	Throttled int64 `json:"throttled"`
	// HalfReadySeconds is the time until half of the pods were Ready, or null if the simulation ended first.
	HalfReadySeconds *float64 `json:"halfReadySeconds"`
	// AllReadySeconds is the time until all pods were Ready, or null if the simulation ended first.
	AllReadySeconds *float64 `json:"allReadySeconds"`
	// HorizonSeconds is the simulated time after which the simulation ends.
	HorizonSeconds float64 `json:"horizonSeconds"`
}

// DiagnosisPage shows the diagnosis of a cluster or of one object.
func DiagnosisPage(w io.Writer, d Diagnosis, st Style) error {
	p := fitted(st)
	verdict := cmp.Or(map[string]painted{
		"RateLimited":     {"RATE LIMITED", bad},
		"WasRateLimited":  {"WAS RATE LIMITED", warn},
		"NotRateLimiting": {"NOT RATE LIMITING", bad},
		"Warnings":        {"WARNINGS", warn},
		"Healthy":         {"HEALTHY", good},
	}[d.Verdict], painted{"UNKNOWN", warn})
	if d.Verdict == "NotRateLimiting" && d.lacksAllErrors() {
		verdict.text = "PULLS FAILING"
	}
	if len(d.Down) > 0 {
		const mostDown = 5
		limits := statusLimits{down: mostDown} // the findings have the kubelets' messages
		if st.Wide {
			limits.down = len(d.Down)
		}
		p.down(d.Down, limits)
		p.blank()
	}
	p.line("%s  %s", verdict, painted{d.Summary, bold})
	p.blank()
	for _, f := range d.Findings {
		p.finding(f)
		p.blank()
	}
	p.observations(d)
	p.blank()
	if d.Scope == "cluster" {
		p.diagnosedCluster(d.Cluster)
	}
	p.evidence(d.Evidence)
	p.fixes(d)
	p.diagnosisNext(d)
	return p.flush(w)
}

// lacksAllErrors reports whether no pull that fails now has an error to read, so that a rate limit is still possible.
func (d Diagnosis) lacksAllErrors() bool {
	failing := lists.Filter(d.Findings, func(f Finding) bool { return f.Class != "" && f.Now })
	return len(failing) > 0 && !slices.ContainsFunc(failing, func(f Finding) bool {
		return !slices.ContainsFunc(f.Facts, func(fact Fact) bool { return fact.Name == "unknown cause" })
	})
}

// checkWidth is the length of the longest name of a check.
const checkWidth = len("demand-above-supply")

// entry adds a line of a diagnosis: a status such as FAIL, the name of a check or of a fact, and a text.
func (p *page) entry(status painted, name, text string) {
	const statusWidth = len("FAIL")
	start := p.format("%s", status)
	start += strings.Repeat(" ", max(statusWidth-columns(start), 0)) + p.format("  %-*s ", checkWidth, name)
	p.write(statusWidth+len(gap)+checkWidth+1, start+prose.Clean(text))
}

// observations adds what is happening now, and the checks without a finding.
func (p *page) observations(d Diagnosis) {
	if d.Pulling.Pods > 0 {
		const shown = 3
		p.entry(painted{text: "now"}, "pulling", prose.Plural(d.Pulling.Pods, "pod")+" on "+prose.Plural(d.Pulling.Nodes, "node"))
		for _, c := range d.Pulling.Causes[:min(len(d.Pulling.Causes), shown)] {
			p.entry(painted{}, "", c.Text)
		}
		if more := len(d.Pulling.Causes) - shown; more > 0 {
			p.entry(painted{}, "", fmt.Sprintf("and %d more", more))
		}
	}
	for _, w := range d.Waiting {
		p.entry(painted{text: "now"}, "waiting", prose.Plural(w.Pods, "pod")+", for "+w.Text)
	}
	if len(d.Held) > 0 {
		p.entry(painted{text: "now"}, "held by Pace", counts(d.Held))
	}
	if d.Upgrade.refuses() {
		p.entry(painted{text: "next"}, "node upgrade", d.Upgrade.String()+". `"+p.style.command("plan", "--replace-nodes")+"` lists the assumptions and the remedies")
	}
	p.guardEntries(d.Guard)
	p.protectionEntries(d)
	if len(d.Clear) > 0 {
		names := cmp.Or(when(p.style.Wide, strings.Join(d.Clear, ", ")), "found no problem; -o wide lists them")
		p.entry(painted{"ok", good}, prose.Plural(len(d.Clear), "check"), names)
	}
	p.skipped(d.Unknown)
	if d.Guard != nil && d.Guard.Unknown != "" {
		p.entry(painted{"skip", faint}, "scale-up", d.Guard.Unknown)
	}
}

// skipped adds a line for each check that has no answer. Many checks with one reason share a line: over 20 need Events.
func (p *page) skipped(unknown []UnknownCheck) {
	const many = 12
	byReason := map[string][]string{}
	for _, u := range unknown {
		byReason[u.Why] = append(byReason[u.Why], u.Check)
	}
	for _, u := range unknown {
		if checks := byReason[u.Why]; len(checks) < many {
			p.entry(painted{"skip", faint}, u.Check, u.Why)
		} else if u.Check == checks[0] {
			p.entry(painted{"skip", faint}, prose.Plural(len(checks), "check"), u.Why+" ("+strings.Join(checks, ", ")+")")
		}
	}
}

func (p *page) diagnosedCluster(c DiagnosedCluster) {
	nodes := prose.Plural(c.Nodes, "node") + when(len(c.Architectures) > 0, " ("+counts(c.Architectures)+")")
	controller := cmp.Or(map[string]string{"absent": "not installed", "working": "running", "silent": "down"}[c.Controller], c.Controller)
	p.field("cluster", "%s", joined(", ", c.Name, c.Version, nodes, "Pace is "+controller))
	runtimes := lists.Map(c.Runtimes, func(r RuntimeCost) string {
		return strings.Replace(r.Runtime, "://", " ", 1) + " on " + prose.Plural(r.Nodes, "node")
	})
	p.optional("runtimes", strings.Join(runtimes, ", "))
}

func joined(separator string, words ...string) string {
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), separator)
}

func counts(list []Counted) string {
	return strings.Join(lists.Map(list, func(c Counted) string { return fmt.Sprintf("%d %s", c.Count, c.Name) }), ", ")
}

// evidence says what the diagnosis was made from, and how far back events go.
func (p *page) evidence(all []Evidence) {
	text := "the current status of objects"
	for _, e := range all {
		if e.Part == "events" && e.Count > 0 {
			text += " and the Events of the last " + p.style.age(e.Oldest)
		} else if e.Part == "events" && e.Unread == "" {
			text += " only, because there are no Events about pulls"
		}
	}
	p.optional("based on", text, faint)
	for _, e := range all {
		if e.Unread != "" {
			p.optional(cmp.Or(when(e.Count > 0, "partly read"), "not read"), e.Part+": "+e.Unread, faint)
		}
	}
}

// label returns the name of a fact as people read it. Name itself stays as it is, because scripts select facts by it.
func (f Fact) label() string {
	return cmp.Or(map[string]string{
		"whose bucket":       "account",
		"what drew on it":    "quota used by",
		"budget":             "quota",
		"paused":             "circuit breaker",
		"metered as":         "seen as",
		"kubelet says":       "kubelet error",
		"beside":             "related pulls",
		"when it is down":    "during an outage",
		"for which registry": "registry",
		"at the latest":      "deadline",
	}[f.Name], f.Name)
}

func (p *page) finding(f Finding) {
	colour := warn
	if f.Severity == "FAIL" {
		colour = bad
	}
	p.entry(painted{f.Severity, colour}, f.Check, f.Text)
	addFact := func(name, text string) {
		if text != "" {
			p.entry(painted{}, name, text)
		}
	}
	addFact("class", when(f.Class != "", joined(", ", f.Class, f.Limiter)))
	reached := joined(", ", when(f.Pods > 0, prose.Plural(f.Pods, "pod")), when(f.Nodes > 0, prose.Plural(f.Nodes, "node")),
		when(f.Workloads > 0, prose.Plural(f.Workloads, "workload")), when(f.Namespaces > 0, prose.Plural(f.Namespaces, "namespace")))
	seen := when(!f.From.IsZero(), "; seen "+p.style.clock(f.From)+" - "+p.style.clock(f.To))
	addFact("affects", strings.TrimPrefix(reached+seen+when(!f.Now, ", no longer occurring"), "; "))
	for _, seen := range f.Facts {
		addFact(seen.label(), seen.Text)
	}
	addFact("workloads", when(f.Class != "", strings.Join(f.Objects, ", ")))
	addFact("fix", f.Fix)
}

func (p *page) fixes(d Diagnosis) {
	if d.Replay == nil && len(d.Fixes)+len(d.Unavailable) == 0 {
		return
	}
	p.blank()
	if len(d.Fixes) > 0 {
		p.line("%s", painted{"Suggested fixes, cheapest first:", bold})
	}
	for _, f := range d.Fixes {
		number := fmt.Sprintf("  %d  ", f.Number)
		p.write(len(number), number+prose.Clean(f.Title))
	}
	for _, f := range d.Unavailable {
		p.line("Not offered: %s. %s.", f.Title, f.Why)
	}
	switch r := d.Replay; {
	case r == nil:
	case r.Not != "":
		p.line("The fixes were not simulated: %s.", r.Not)
	case r.AsItIs != nil:
		p.blank()
		p.replay(*r, d.Fixes)
	}
	p.blank()
}

// replay compares the simulated outcome of each fix with doing nothing.
func (p *page) replay(r DiagnosisReplay, fixes []Fix) {
	p.line("%s", painted{fmt.Sprintf("Simulated with %s on %s, and %s per %s from %s (seed %d):",
		prose.Plural(r.Pods, "pod"), prose.Plural(r.Nodes, "node"), prose.Plural(r.Limit, cmp.Or(r.Unit, "pull")), seconds(r.WindowSeconds), r.Registry, r.Seed), bold})
	t := table{heads: []string{"FIX", ">PULLS", ">429s", ">HALF READY", ">ALL READY"}}
	if cmp.Or(r.Unit, "pull") != "pull" {
		t.heads[1] = ">REQUESTS"
	}
	add := func(fix any, run *Replayed) {
		t.row(fix, run.Pulls, run.Throttled, run.readyAfter(run.HalfReadySeconds), run.readyAfter(run.AllReadySeconds))
	}
	add("none", r.AsItIs)
	simulated := lists.Filter(fixes, func(f Fix) bool { return f.Replay != nil })
	for _, f := range simulated {
		add(f.Number, f.Replay)
	}
	p.table(t)
	for _, f := range simulated {
		if f.Kind == "Peers" && f.Replay.Throttled == 0 {
			p.line("Fix %d alone is enough: no pull is throttled when nodes share their images.", f.Number)
		}
		if f.Kind == "DeclareLimit" {
			p.line("%s", declarationVerdict(f, *r.AsItIs, simulated))
		}
	}
	if slices.ContainsFunc(simulated, func(f Fix) bool {
		return f.Kind == "Pace" && f.Replay.Throttled == 0 && !f.Replay.fasterThan(*r.AsItIs)
	}) {
		p.line("With Pace alone, the last pod is not ready any sooner, but the 429s stop and urgent pods start first.")
	}
	p.repeated("assumed", r.Assumed, faint)
}

// declarationVerdict says whether declaring the limit is worth the risk of a wrong number.
func declarationVerdict(declared Fix, asItIs Replayed, simulated []Fix) string {
	const risk = "A limit that is too low can make pods wait longer than without Pace."
	if !declared.Replay.fasterThan(asItIs) {
		return fmt.Sprintf("With fix %d, the last pod is not ready any sooner. %s", declared.Number, risk)
	}
	for _, f := range simulated {
		if f.Kind == "Pace" && !declared.Replay.fasterThan(*f.Replay) {
			return fmt.Sprintf("With fix %d, the last pod is not ready any sooner than with fix %d, which needs no number. %s", declared.Number, f.Number, risk)
		}
	}
	return fmt.Sprintf("Fix %d helps only if this limit is right. %s", declared.Number, risk)
}

// fasterThan reports whether the last pod was ready sooner than in another run.
func (r Replayed) fasterThan(other Replayed) bool {
	return *cmp.Or(r.AllReadySeconds, &r.HorizonSeconds) < *cmp.Or(other.AllReadySeconds, &other.HorizonSeconds)
}

// readyAfter returns "+3m", or "over 24h" if that was not reached in the simulated time.
func (r Replayed) readyAfter(readyAt *float64) string {
	if readyAt == nil {
		return "over " + seconds(r.HorizonSeconds)
	}
	return "+" + seconds(*readyAt)
}

func (p *page) diagnosisNext(d Diagnosis) {
	again := p.style.command("doctor")
	if d.Scope != "cluster" {
		again = p.style.quotedCommand("doctor %s", d.Scope) + inNamespace(d.Namespace)
	}
	for _, u := range d.Unprotected {
		p.commandField("to protect", "%s", u.Command)
	}
	if len(d.LostImages) > 0 {
		p.commandField("save a copy", "%s", p.style.auditCommand(d.LostImages))
	}
	switch {
	case len(d.Fixes) > 0:
		p.nextCommand("%s --fix %d --dry-run", again, d.Fixes[0].Number)
	case d.Verdict == "NotRateLimiting", len(d.LostImages) > 0, d.Verdict == "Warnings" && len(d.Waiting) > 0:
		p.commandField("after a fix", "%s", again)
	case d.Cluster.Controller == "absent":
		p.nextCommand("%s", p.style.command("install", "--shadow", "--dry-run"))
	default:
		p.nextCommand("%s", p.style.command("budget"))
	}
}

// FixPage prints the commands or manifests of a fix. A person reviews and applies them.
func FixPage(w io.Writer, f Fix, st Style) error {
	p := page{style: st}
	p.line("# %s", f.Title)
	p.line("# Nothing was changed. Review the following, then apply it yourself.")
	for line := range strings.SplitSeq(strings.TrimRight(f.Change, "\n"), "\n") {
		p.text.WriteString(prose.Cut(line, len(line)) + "\n") // never shorten a command: it would do something else
	}
	return p.flush(w)
}
