package overview

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

// ShadowDay is how far back a policy keeps counts by the hour. For a longer time there is only its total.
const ShadowDay = 24 * time.Hour

// ReadShadow sums up what policies in mode Shadow counted during the last span.
func ReadShadow(ctx context.Context, s *cli.Session, c client.Reader, own string, span time.Duration) (view.Shadow, error) {
	model := view.Shadow{Policies: []string{}, Watching: []string{}, Holds: []view.ShadowHold{}, Workloads: []view.ShadowWorkload{}}
	policies, err := cluster.Policies(ctx, c)
	if err != nil {
		return model, err
	}
	for _, p := range policies {
		watches := p.Spec.Mode == v1alpha1.Shadow
		if watches {
			model.Watching = append(model.Watching, p.Name)
		}
		if watches || p.Status.Shadow != nil {
			model.Policies = append(model.Policies, p.Name)
		}
		if p.Status.Shadow != nil {
			addShadowCounts(&model, p.Status.Shadow, s.Env.Now(), span)
			model.Holds = append(model.Holds, ShadowHolds(p)...)
		}
	}
	namespaces, err := inventory.OptedInNamespaces(ctx, c)
	model.Namespaces = len(namespaces)
	if err != nil || len(model.Policies) == 0 || len(namespaces) == 0 {
		return model, err
	}
	if model.Deletions, err = readShadowDeletions(ctx, c, namespaces, own, s.Env.Now().Add(-span)); err != nil {
		model.Unknown = append(model.Unknown, fmt.Sprintf("deletions: %v", s.ExplainError(err)))
	}
	return model, nil
}

func addShadowCounts(model *view.Shadow, status *v1alpha1.ShadowStatus, now time.Time, span time.Duration) {
	since := status.Since.Time
	counts := []v1alpha1.ShadowCounts{status.ShadowCounts}
	if span <= ShadowDay && now.Add(-span).After(since) {
		counts, since = nil, now.Add(-span).Truncate(time.Hour)
		for _, h := range status.Hours {
			if !h.Start.Time.Before(since) {
				counts = append(counts, h.ShadowCounts)
			}
		}
	}
	model.Since = quota.Earlier(model.Since, since)
	noteLongest := func(seconds int64, workload string) {
		if seconds > model.LongestSeconds {
			namespace, name := holds.ShortOwner(workload)
			model.LongestSeconds, model.LongestWorkload = seconds, strings.TrimPrefix(namespace+"/"+name, "/")
		}
	}
	for _, c := range counts {
		model.Pods, model.Rollouts, model.HeldForNothing = model.Pods+c.Pods, model.Rollouts+c.Rollouts, model.HeldForNothing+c.HeldForNothing
		model.Throttled, model.Saved, model.Paged = model.Throttled+c.Throttled, model.Saved+c.Saved, model.Paged+c.Paged
		model.Evicted += c.Evicted
		noteLongest(c.LongestSeconds, c.LongestWorkload)
	}
	for _, h := range status.Holds {
		noteLongest(int64(now.Sub(h.Since.Time).Seconds()), h.Workload)
	}
	for _, w := range status.Workloads {
		namespace, name := holds.ShortOwner(w.Workload)
		model.Workloads = append(model.Workloads, view.ShadowWorkload{Namespace: namespace, Workload: name, Pods: w.Pods})
	}
}

// ShadowHolds returns the pods that a policy in mode Shadow would hold now.
func ShadowHolds(p v1alpha1.PacePolicy) (out []view.ShadowHold) {
	for _, h := range p.Status.Shadow.Holds {
		namespace, name := holds.ShortOwner(h.Workload)
		out = append(out, view.ShadowHold{Policy: p.Name, Namespace: namespace, Workload: name, Pods: h.Pods,
			Reason: h.Reason, Message: h.Message, Since: h.Since.Time, Expected: cluster.Window(h.Expected)})
	}
	return out
}

// readShadowDeletions returns the deletions that Pace would have held since a time. optedIn has the namespaces that are known to
// be opted in, and own is that of a user who may not see all.
func readShadowDeletions(ctx context.Context, c client.Reader, optedIn []string, own string, since time.Time) ([]view.ShadowDeletion, error) {
	return searchEvents(ctx, optedIn, own, func(ctx context.Context, namespaces []string) ([]view.ShadowDeletion, error) {
		return cluster.ShadowDeletions(ctx, c, namespaces, since)
	})
}

// searchEvents reads from the namespaces that are opted in, or else from the user's own.
func searchEvents[T any](ctx context.Context, optedIn []string, own string, read func(context.Context, []string) ([]T, error)) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, searchWithin)
	defer cancel()
	found, err := read(ctx, optedIn)
	if apierrors.IsForbidden(err) {
		return read(ctx, []string{own})
	}
	return found, err
}

// addShadowDeletions adds the deletions of the last hour that a policy in Shadow mode would have held.
func addShadowDeletions(ctx context.Context, s *cli.Session, c client.Reader, own string, model *view.Status) {
	shadows := slices.ContainsFunc(model.Policies, func(p view.Policy) bool { return p.Mode == string(v1alpha1.Shadow) })
	if !shadows && !isHidden(model, "policies") || len(model.Namespaces) == 0 && !isHidden(model, "namespaces") {
		return
	}
	var err error
	model.WouldHoldDeletions, err = readShadowDeletions(ctx, c, model.Namespaces, own, s.Env.Now().Add(-time.Hour))
	if err != nil && shadows {
		model.Unknown = append(model.Unknown, fmt.Sprintf("deletions in Shadow mode: %v", s.ExplainError(err)))
	}
}
