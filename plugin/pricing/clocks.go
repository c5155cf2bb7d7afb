package pricing

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
)

// addClocks adds the timeouts of other tools that may run out before the last pod starts.
func addClocks(ctx context.Context, s *cli.Session, c client.Reader, cost *view.Cost, w *cluster.Workload, deleteFirst string) {
	if cost.Finish.IsZero() {
		return
	}
	// breaksAfter says whether a timeout that begins now runs out.
	breaksAfter := func(limit time.Duration) string {
		switch end := s.Env.Now().Add(limit); {
		case !cost.Finish.To.After(end):
			return "no"
		case cost.Finish.From.After(end):
			return "yes"
		}
		return "unknown"
	}
	add := func(name, limit, breaks, why string) {
		cost.Breaks = append(cost.Breaks, view.Clock{Name: name, Limit: limit, Breaks: breaks, Why: why})
	}
	helm, advice := breaksAfter(estimate.HelmWait), "Helm uses that timeout by default"
	if helm != "no" {
		advice += ". Set --timeout " + estimate.HelmTimeout(cost.Finish.To.Sub(s.Env.Now())) + ". After a timeout, --rollback-on-failure (--atomic) rolls back the release"
	}
	add("helm --wait", estimate.HelmWait.String(), helm, advice)
	if d := w.Deployment(); d != nil && d.Spec.ProgressDeadlineSeconds != nil {
		limit := time.Duration(*d.Spec.ProgressDeadlineSeconds) * time.Second
		breaks, why := breaksAfter(limit), ""
		if deleteFirst == string(v1alpha1.SurgeOnly) && cost.NotHeld == "" && cost.PullFirst == "" {
			breaks, why = "no", "Pace extends this deadline while pods are held"
		}
		add("progressDeadlineSeconds", limit.String(), breaks, why)
	}
	if canary, found := cluster.CanaryOf(ctx, c, w); found {
		breaks, why := breaksAfter(canary.Deadline), "Canary "+canary.Name+" has its own deadline, which Pace does not extend"
		if breaks != "no" {
			why += ". Flagger then rolls back. Raise spec.progressDeadlineSeconds in the Canary"
		}
		add("Flagger deadline", canary.Deadline.String(), breaks, why)
	}
	manager := cluster.ManagedBy(w)
	switch release, isRelease := cluster.HelmReleaseOf(ctx, c, manager); {
	case isRelease:
		cost.Breaks = append(cost.Breaks, helmReleaseClock(manager, release, breaksAfter(release.Timeout), cost.Finish.To.Sub(s.Env.Now())))
	case manager.Tool == "Flux":
		add("Flux health check", "spec.timeout", "unknown", manager.Object+" waits this long if it has health checks")
	default:
		add("Argo CD health", "none", "no", "it stays Progressing until the pods are ready")
	}
	policies, _ := cluster.Policies(ctx, c) // without policies no node is held
	for _, p := range policies {
		if longest, holds := p.Spec.HoldsNodes(); holds {
			breaks := map[bool]string{true: "yes", false: "no"}[longest > doctor.AutoscalerPatience]
			add("autoscaler patience", doctor.AutoscalerPatience.String(), breaks, "this is how long cluster-autoscaler waits for a new node, and policy "+p.Name+" holds nodes for up to "+longest.String())
		}
	}
}

// helmReleaseClock describes the timeout of a Flux HelmRelease, which applies even without health checks. wait is how long the last
// pod may wait.
func helmReleaseClock(manager cluster.Manager, release cluster.HelmRelease, breaks string, wait time.Duration) view.Clock {
	clock := view.Clock{Name: "Flux HelmRelease", Limit: release.Timeout.String(), Breaks: breaks, Why: manager.Object + " waits this long for an upgrade"}
	switch {
	case release.DisableWait:
		return view.Clock{Name: clock.Name, Limit: "none", Breaks: "no", Why: manager.Object + " does not wait for pods"}
	case release.Assumed:
		clock.Breaks = "unknown"
		clock.Why = manager.Object + " could not be read, so this is the default"
	}
	if breaks == "no" {
		return clock
	}
	clock.Why += ". Set " + release.TimeoutField + " to " + estimate.HelmTimeout(wait)
	if !release.Retries {
		clock.Why += ". After a timeout, the release stays failed or is rolled back, unless spec.upgrade.strategy.name is RetryOnFailure"
	}
	return clock
}
