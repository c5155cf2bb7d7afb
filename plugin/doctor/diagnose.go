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

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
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

// Diagnose runs all checks on a snapshot and returns the findings, the worst first, with fixes. limit is the rate limit of the
// throttling registry, or nil if the reader does not know it.
func Diagnose(s *Snapshot, scope Scope, limit *Limit) view.Diagnosis {
	e := newExam(s, scope)
	e.statedLimit = limit
	d := view.Diagnosis{
		Scope: cmp.Or(scope.Name, "cluster"), Namespace: scope.Namespace, At: s.Now,
		Cluster: e.cluster(), Evidence: e.evidence(), Pulling: e.pulling(), Waiting: e.waiting(), Held: byFrequency(e.held),
		Findings: []view.Finding{}, Clear: []string{}, Unknown: []view.UnknownCheck{}, Fixes: []view.Fix{},
	}
	if !s.wasRead(Pods) {
		d.Verdict, d.Summary = Unknown, "pods could not be read, so no diagnosis is possible: "+s.Unread[Pods]
		return d
	}
	d.Down = e.down()
	d.LostImages = e.lostImages()
	d.Clear, d.Unknown = e.runChecks()
	d.Findings = append(d.Findings, e.findings...)
	d.Verdict, d.Summary = e.verdict()
	e.replayed = e.registryToReplay(e.findings)
	d.Fixes, d.Unavailable = remedies{e}.fixes()
	d.Guard = e.scaleUpGuard()
	d.PullFirst, d.Unprotected = e.protection()
	return d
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
	} else if e.Only != "" {
		inScope = " in namespace " + e.Only
	}
	for _, verdict := range []struct {
		word, begins string
		matches      func(f view.Finding) bool
	}{
		{RateLimited, "", func(f view.Finding) bool { return f.Check == CheckThrottled && f.Now }},
		{NotRateLimiting, "pulls" + inScope + " are failing, but not because of a registry's rate limit. ", func(f view.Finding) bool { return f.Class != "" && f.Now && !hasNoError(f) }},
		{NotRateLimiting, "pulls" + inScope + " are failing for an unknown reason. ", func(f view.Finding) bool { return f.Class != "" && f.Now }},
		{WasRateLimited, "no pull" + inScope + " is failing now; ", func(f view.Finding) bool { return f.Check == CheckThrottled }},
	} {
		if i := slices.IndexFunc(e.findings, verdict.matches); i >= 0 {
			f := e.findings[i]
			if strings.HasSuffix(verdict.begins, ". ") {
				f.Text = strings.ToUpper(f.Text[:1]) + f.Text[1:]
			}
			return verdict.word, fmt.Sprintf("%s%s (%s, %s, %s)", verdict.begins, f.Text, prose.Plural(f.Pods, "pod"), prose.Plural(f.Nodes, "node"), prose.Plural(f.Workloads, "workload"))
		}
	}
	if len(e.findings) == 0 {
		text = "no pull" + inScope + " is failing, and no problems were found"
		if blind := lists.Filter(allChecks, e.lacksDataFor); len(blind) > 0 {
			text += ", but the data for " + prose.Plural(len(blind), "check") + " could not be read"
		}
		return Healthy, text
	}
	text = "no pull" + inScope + " is failing now; " + e.findings[0].Text
	if n := len(e.findings); n > 1 {
		text += fmt.Sprintf(" (and %s)", prose.Plural(n-1, "more finding"))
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
	c.Runtimes = lists.Map(byFrequency(runtimes), func(r view.Counted) view.RuntimeCost { return runtimeCost(r.Name, r.Count) })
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
		_, last := inspect.EventTimes(&e.Events[i])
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
	if !e.wasRead(Services) {
		add(Services, 0)
	}
	if !e.wasRead(Ingresses) {
		add(Ingresses, 0)
	}
	if e.HoldsNodes() {
		add(DaemonSets, len(e.DaemonSets))
		add(NodePools, len(e.NodePools))
	}
	return out
}

// The severities of a finding.
const (
	fail = "FAIL"
	warn = "WARN"
)
