package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// searchWithin bounds each search of pods or Events that the API server has no index for. A slow one must not keep the rest of the
// status from a person in an incident.
const searchWithin = 5 * time.Second

// addDown adds the services that are down because of a pull. own is the namespace of a user who may not see all.
func (s *session) addDown(ctx context.Context, c client.Reader, own string, reasons holdReasons, model *view.Status) {
	ctx, cancel := context.WithTimeout(ctx, searchWithin)
	defer cancel()
	var err error
	model.Down, err = allOrOwn(own, func(ctx context.Context, c client.Reader, namespace string) ([]view.Down, error) {
		return cluster.DownSearch{Client: c, Namespace: namespace, Now: s.env.Now(), HoldOf: reasons.ofPod, Blocked: model.Blocked}.Find(ctx)
	})(ctx, c)
	if err != nil && !(apierrors.IsForbidden(err) && isHidden(model, "held pods")) {
		model.Unknown = append(model.Unknown, fmt.Sprintf("stopped services: %v", s.explainError(err)))
	}
	model.AtRisk = withoutStopped(model.AtRisk, model.Down)
}

// withoutStopped removes the risks of services that have stopped already.
func withoutStopped(risks view.AtRisk, down []view.Down) view.AtRisk {
	listed := len(risks.Worst)
	risks.Worst = slices.DeleteFunc(risks.Worst, func(r view.Risk) bool {
		return slices.ContainsFunc(down, func(d view.Down) bool { return d.Namespace == r.Namespace && d.Workload == r.Workload })
	})
	risks.Workloads -= listed - len(risks.Worst)
	return risks
}

// readShadowDeletions returns the deletions that Pace would have held since a time. optedIn has the namespaces that are known to
// be opted in, and own is that of a user who may not see all.
func readShadowDeletions(ctx context.Context, c client.Reader, optedIn []string, own string, since time.Time) ([]view.ShadowDeletion, error) {
	ctx, cancel := context.WithTimeout(ctx, searchWithin)
	defer cancel()
	found, err := cluster.ShadowDeletions(ctx, c, optedIn, since)
	if apierrors.IsForbidden(err) {
		return cluster.ShadowDeletions(ctx, c, []string{own}, since)
	}
	return found, err
}

// addShadowDeletions adds the deletions of the last hour that a policy in Shadow mode would have held.
func (s *session) addShadowDeletions(ctx context.Context, c client.Reader, own string, model *view.Status) {
	shadows := slices.ContainsFunc(model.Policies, func(p view.Policy) bool { return p.Mode == string(v1alpha1.Shadow) })
	if !shadows && !isHidden(model, "policies") || len(model.Namespaces) == 0 && !isHidden(model, "namespaces") {
		return
	}
	var err error
	model.WouldHoldDeletions, err = readShadowDeletions(ctx, c, model.Namespaces, own, s.env.Now().Add(-time.Hour))
	if err != nil && shadows {
		model.Unknown = append(model.Unknown, fmt.Sprintf("deletions in Shadow mode: %v", s.explainError(err)))
	}
}

// isHidden reports whether the user may not read a part of the status.
func isHidden(model *view.Status, part string) bool {
	return slices.ContainsFunc(model.Unknown, func(text string) bool { return strings.HasPrefix(text, part+":") })
}
