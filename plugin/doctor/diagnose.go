// Package doctor finds out why images are not pulled, from what the API server knows. Does a registry refuse pulls?
// Which limit was reached, on whose account, and who used it up? Or does the failure only look like a limit?
//
// [Diagnose] gets a [Snapshot] and asks nobody anything: no cluster, no registry, no clock. The same snapshot gives
// the same diagnosis. It never guesses: what a snapshot does not have is listed as unknown. Only pacer/core/feedback
// interprets messages of failed pulls.
package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
)

// The verdicts of a diagnosis.
const (
	RateLimited     = "RateLimited"
	WasRateLimited  = "WasRateLimited"
	NotRateLimiting = "NotRateLimiting"
	Warnings        = "Warnings"
	Healthy         = "Healthy"
	Unknown         = "Unknown"
)

// Diagnose runs all checks on a snapshot and returns the findings, the worst first, with fixes.
func Diagnose(s *Snapshot, scope Scope) view.Diagnosis {
	e := newExam(s, scope)
	d := view.Diagnosis{
		Scope: cmp.Or(scope.Name, "cluster"), Namespace: scope.Namespace, At: s.Now,
		Cluster: e.cluster(), Evidence: e.evidence(), Pulling: e.pulling(), Waiting: e.waiting(), Held: byFrequency(e.held),
		Findings: []view.Finding{}, Clear: []string{}, Unknown: []view.UnknownCheck{}, Fixes: []view.Fix{},
	}
	if !s.wasRead(Pods) {
		d.Verdict, d.Summary = Unknown, "pods could not be read, so no diagnosis is possible: "+s.Unread[Pods]
		return d
	}
	checks{e}.runChecks()
	d.Findings, d.Unknown = append(d.Findings, e.findings...), e.unknown()
	notClear := sets.New(neverClear...).Insert(view.Each(d.Findings, func(f view.Finding) string { return f.Check })...).
		Insert(view.Each(d.Unknown, func(u view.UnknownCheck) string { return u.Check })...)
	d.Clear = slices.DeleteFunc(Checks(), notClear.Has)
	d.Verdict, d.Summary = e.verdict()
	d.Fixes, d.Unavailable = remedies{e}.fixes()
	d.Guard = e.scaleUpGuard()
	d.Unprotected = e.unprotected()
	return d
}

// runChecks fills e.findings, the worst first.
func (e checks) runChecks() {
	for _, check := range []func(){
		e.checkFailures, e.checkAlwaysBlocks, e.checkStuckPods, e.checkWaitingPods, e.checkLogins, e.checkAccounts, e.checkAlwaysAsking, e.checkMovedTags,
		e.checkPrunedCaches, e.checkShortImageLists, e.checkCostlyRuntimes, e.checkSlowPulls, e.checkMirrors,
		e.checkHeldNodes, e.checkUndeclaredTaint, e.checkToleratedTaint, e.checkLongNodeHolds, e.checkPausedDisruption, e.checkHoldsLeft,
		e.checkFailingReplacements, e.checkPullFirstAnnotations,
	} {
		check()
	}
	slices.SortStableFunc(e.findings, func(a, b view.Finding) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), compareChecks(a.Check, b.Check))
	})
}

// rank is 0 for what fails now, 1 for what failed, and 2 for warnings.
func rank(f view.Finding) int {
	switch {
	case f.Severity != fail:
		return 2
	case !f.Now:
		return 1
	}
	return 0
}

// verdict returns the verdict and a sentence about the most important finding.
func (e *exam) verdict() (word, text string) {
	inScope := ""
	if !e.scope.wholeCluster() {
		inScope = " of " + e.scope.Name
	}
	for _, verdict := range []struct {
		word, begins string
		matches      func(f view.Finding) bool
	}{
		{RateLimited, "", func(f view.Finding) bool { return f.Check == CheckThrottled && f.Now }},
		{NotRateLimiting, "pulls" + inScope + " are failing, but not because of a registry's rate limit. ", func(f view.Finding) bool { return f.Class != "" && f.Now }},
		{WasRateLimited, "no pull" + inScope + " is failing now; ", func(f view.Finding) bool { return f.Check == CheckThrottled }},
	} {
		if i := slices.IndexFunc(e.findings, verdict.matches); i >= 0 {
			f := e.findings[i]
			if strings.HasSuffix(verdict.begins, ". ") {
				f.Text = strings.ToUpper(f.Text[:1]) + f.Text[1:]
			}
			return verdict.word, fmt.Sprintf("%s%s (%s, %s, %s)", verdict.begins, f.Text, view.Noun(f.Pods, "pod"), view.Noun(f.Nodes, "node"), view.Noun(f.Workloads, "workload"))
		}
	}
	if len(e.findings) == 0 {
		return Healthy, "no pull" + inScope + " is failing, and no problems were found"
	}
	text = "no pull" + inScope + " is failing now; " + e.findings[0].Text
	if n := len(e.findings); n > 1 {
		text += fmt.Sprintf(" (and %s)", view.Noun(n-1, "more finding"))
	}
	return Warnings, text
}

func (e *exam) cluster() view.DiagnosedCluster {
	c := view.DiagnosedCluster{Name: e.Context, Version: e.Version, Controller: e.controller(), Runtimes: []view.RuntimeCost{}}
	arch, runtimes := map[string]int{}, map[string]int{}
	for i := range e.Nodes {
		if n := &e.Nodes[i]; e.scope.Node == "" || n.Name == e.scope.Node {
			c.Nodes++
			arch[cmp.Or(n.Status.NodeInfo.Architecture, "unknown")]++
			runtimes[cmp.Or(n.Status.NodeInfo.ContainerRuntimeVersion, "unknown")]++
		}
	}
	c.Architectures = byFrequency(arch)
	c.Runtimes = view.Each(byFrequency(runtimes), func(r view.Counted) view.RuntimeCost { return runtimeCost(r.Name, r.Count) })
	return c
}

func (e *exam) controller() string {
	switch {
	case !e.Controller.Installed:
		return "absent"
	case e.Controller.Alive(e.Now):
		return "working"
	}
	return "silent"
}

func (e *exam) evidence() []view.Evidence {
	var out []view.Evidence
	add := func(part Part, n int, why ...string) {
		why = slices.DeleteFunc(append([]string{e.Unread[part], e.Cut[part]}, why...), func(s string) bool { return s == "" })
		out = append(out, view.Evidence{Part: string(part), Count: n, Unread: strings.Join(why, "; ")})
	}
	add(Pods, len(e.Pods))
	add(Nodes, len(e.Nodes))
	add(Events, len(e.Events), e.Unread[Pulled], e.Cut[Pulled], e.Unread[Pulling], e.Cut[Pulling])
	for i := range e.Events {
		_, last := kube.EventTimes(&e.Events[i])
		out[2].Oldest = quota.Earlier(out[2].Oldest, last)
	}
	add(ReplicaSets, len(e.ReplicaSets))
	add(Deployments, len(e.Deployments))
	add(Secrets, len(e.Secrets))
	add(ServiceAccounts, len(e.ServiceAccounts))
	add(Budgets, len(e.Budgets))
	add(Kubelets, len(e.Kubelets))
	if e.SpegelMetrics != nil {
		add(SpegelMetrics, len(e.SpegelMetrics))
	}
	if len(e.Workloads) > 0 || !e.wasRead(Workloads) {
		add(Workloads, len(e.Workloads))
	}
	if e.HoldsNodes() {
		add(DaemonSets, len(e.DaemonSets))
		add(NodePools, len(e.NodePools))
	}
	return out
}

// unknown lists the checks that this snapshot does not allow, each with the reason.
func (e *exam) unknown() []view.UnknownCheck {
	out := []view.UnknownCheck{}
	needs := func(part Part, checks ...string) {
		for _, check := range checks {
			if !e.wasRead(part) {
				out = append(out, view.UnknownCheck{Check: check, Why: e.Unread[part]})
			}
		}
	}
	limitsKnown := slices.ContainsFunc(e.Budgets, limitKnown)
	controller := map[string]string{"absent": "is not installed", "silent": "is down", "working": "has not read a registry's rate limit yet"}[e.controller()]
	needsLimits := func(check string) {
		if !limitsKnown {
			out = append(out, view.UnknownCheck{Check: check, Why: "needs Pace's controller, which " + controller})
		}
	}
	needsLimits(CheckDemand)
	if needs(Secrets, CheckAnonymous); e.wasRead(Secrets) {
		needs(ServiceAccounts, CheckAnonymous)
	}
	needsLimits(CheckEgress)
	needs(Nodes, CheckNodesDiffer, CheckCachePruned, CheckCacheUnknown, CheckRuntime, CheckNodesHeld)
	needs(Events, CheckSlowSource, CheckSlowNode, CheckSlowPull, CheckSlowQueue)
	if e.wasRead(Events) {
		needs(Pulled, CheckSlowSource, CheckSlowNode, CheckSlowPull, CheckSlowQueue)
	}
	if e.uncompared != "" {
		out = append(out, view.UnknownCheck{Check: CheckSlowSource, Why: e.uncompared})
	}
	needs(Deployments, CheckHoldLeft)
	if why := cmp.Or(e.Unread[Deployments], e.Unread[StatefulSets], e.Unread[DaemonSets]); why != "" && len(e.Policies) > 0 {
		out = append(out, view.UnknownCheck{Check: CheckPullFirst, Why: why})
	}
	if e.HoldsNodes() {
		needs(NodePools, CheckTaint)
		needs(DaemonSets, CheckTolerates)
	}
	if e.scope.wholeCluster() {
		needs(NodePools, CheckDisruption)
	}
	if why := e.mirrors.whyUnknown(); why != "" {
		out = append(out, view.UnknownCheck{Check: CheckMirrorInUse, Why: why})
	}
	needsLimits(CheckWindow)
	if e.scope.wholeCluster() {
		needs(ReplicaSets, CheckManyAtOnce)
		needs(Kubelets, CheckKubeletConfig)
	}
	return out
}

// limitKnown reports whether the controller has found out the limit of an account, or that it has none.
func limitKnown(b v1alpha1.PullBudget) bool {
	return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
		return a.Limit > 0 || a.Unlimited || a.Grade == "Never"
	})
}

// The names of the checks. They are API: docs/reference/checks.md describes them.
const (
	CheckThrottled     = "throttled"
	CheckKubeletQPS    = "kubelet-qps"
	CheckAuth          = "auth"
	CheckBadTag        = "bad-tag"
	CheckPlatform      = "wrong-platform"
	CheckDNS           = "dns"
	CheckTLS           = "tls"
	CheckTimeout       = "timeout"
	CheckUnreachable   = "unreachable"
	CheckDisk          = "disk"
	CheckMirror        = "mirror"
	CheckPolicy        = "policy"
	CheckRejected      = "rejected"
	CheckUnclassified  = "unclassified"
	CheckNodesDiffer   = "nodes-differ"
	CheckForever       = "asks-for-ever"
	CheckAlwaysBlocks  = "always-blocks"
	CheckWaiting       = "waiting-pods"
	CheckAnonymous     = "silently-anonymous"
	CheckDemand        = "demand-above-supply"
	CheckEgress        = "shared-egress"
	CheckSlowSource    = "slow-source"
	CheckSlowNode      = "slow-node"
	CheckSlowQueue     = "slow-queue"
	CheckSlowPull      = "slow-pull"
	CheckAlways        = "always-asks"
	CheckMoved         = "tag-moved"
	CheckCachePruned   = "cache-pruned"
	CheckCacheUnknown  = "cache-unknown"
	CheckRuntime       = "runtime-cost"
	CheckNodesHeld     = "nodes-held"
	CheckTaint         = "taint-undeclared"
	CheckTolerates     = "taint-tolerated"
	CheckNodeHold      = "node-hold-too-long"
	CheckDisruption    = "disruption-left"
	CheckHoldLeft      = "hold-left"
	CheckReplacement   = "replacement-failing"
	CheckPullFirst     = "pull-first-ignored"
	CheckMirrorInUse   = "mirror-in-use"
	CheckWindow        = "limit"
	CheckManyAtOnce    = "many-at-once"
	CheckKubeletConfig = "kubelet-config"
)

// The severities of a finding.
const (
	fail = "FAIL"
	warn = "WARN"
)

// checkOrder is the order in which the output lists checks.
var checkOrder = []string{
	CheckThrottled, CheckKubeletQPS, CheckAuth, CheckBadTag, CheckPlatform, CheckDNS, CheckTLS, CheckTimeout, CheckUnreachable, CheckDisk,
	CheckMirror, CheckPolicy, CheckRejected, CheckUnclassified, CheckReplacement, CheckNodesDiffer, CheckAlwaysBlocks, CheckForever, CheckWaiting, CheckDemand, CheckAnonymous, CheckEgress,
	CheckSlowSource, CheckSlowNode, CheckSlowPull, CheckSlowQueue, CheckAlways, CheckMoved, CheckCachePruned,
	CheckCacheUnknown, CheckRuntime, CheckNodesHeld, CheckTaint, CheckTolerates, CheckNodeHold, CheckDisruption, CheckHoldLeft, CheckPullFirst, CheckMirrorInUse, CheckWindow, CheckManyAtOnce, CheckKubeletConfig,
}

// neverClear are the checks that only ever say what could not be found out. They are never listed as fine.
var neverClear = []string{CheckWindow, CheckManyAtOnce, CheckKubeletConfig}

// Checks returns the names of all checks, in the order of the output.
func Checks() []string { return slices.Clone(checkOrder) }

func compareChecks(a, b string) int {
	return cmp.Compare(slices.Index(checkOrder, a), slices.Index(checkOrder, b))
}

// checkFor returns the check that reports a class of failed pulls.
func checkFor(c feedback.Class) string {
	return cmp.Or(map[feedback.Class]string{
		feedback.Throttled: CheckThrottled, feedback.KubeletQPS: CheckKubeletQPS, feedback.Auth: CheckAuth, feedback.NotFound: CheckBadTag,
		feedback.WrongPlatform: CheckPlatform, feedback.DNS: CheckDNS, feedback.TLS: CheckTLS, feedback.Timeout: CheckTimeout,
		feedback.Reset: CheckUnreachable, feedback.Disk: CheckDisk, feedback.Mirror: CheckMirror, feedback.Policy: CheckPolicy,
		feedback.OldImage: CheckPlatform, feedback.NodeStore: CheckDisk, feedback.Storage: CheckUnreachable, feedback.Retired: CheckBadTag, feedback.ShortName: CheckBadTag, feedback.NoLogin: CheckAuth,
		feedback.Full: CheckMirror, feedback.Payment: CheckMirror, feedback.NodeNetwork: CheckUnreachable, feedback.Blocked: CheckUnreachable,
		feedback.NotAnImage: CheckPlatform, feedback.Localhost: CheckMirror, feedback.Upstream: CheckMirror, feedback.PlainHTTP: CheckTLS,
		feedback.NodeConfig: CheckUnreachable, feedback.Incomplete: CheckBadTag, feedback.NodeTimeout: CheckTimeout, feedback.Rejected: CheckRejected,
	}[c], CheckUnclassified)
}
