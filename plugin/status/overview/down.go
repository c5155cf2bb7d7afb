package overview

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

// searchWithin bounds each search of pods or Events that the API server has no index for. A slow one must not keep the rest of the
// status from a person in an incident.
const searchWithin = 5 * time.Second

// FindDown runs a search for the services that are down, for a limited time.
func FindDown(ctx context.Context, search cluster.DownSearch) ([]view.Down, error) {
	ctx, cancel := context.WithTimeout(ctx, searchWithin)
	defer cancel()
	return search.Find(ctx)
}

// addDown adds the services that are down because of a pull, and the rollouts that are paused. own is the namespace of a user who may
// not see all.
func addDown(ctx context.Context, s *cli.Session, c client.Reader, own string, reasons holds.Reasons, model *view.Status) {
	var err error
	model.Down, err = allOrOwn(own, func(ctx context.Context, c client.Reader, namespace string) ([]view.Down, error) {
		ctx, cancel := context.WithTimeout(ctx, searchWithin)
		defer cancel()
		pending, err := cluster.PendingPods(ctx, c, namespace)
		if err != nil {
			return nil, err
		}
		down, err := cluster.DownSearch{Client: c, Namespace: namespace, Now: s.Env.Now(), Pods: pending, HoldOf: reasons.OfPod, Blocked: model.Blocked}.Find(ctx)
		if model.Controller.Alive(s.Env.Now()) || isHidden(model, "controller") { // otherwise nothing is paused
			model.Paused = cluster.ReadPauses(ctx, c, pending)
		}
		return down, err
	})(ctx, c)
	if err != nil && !(apierrors.IsForbidden(err) && isHidden(model, "held pods")) {
		model.Unknown = append(model.Unknown, fmt.Sprintf("stopped services: %v", s.ExplainError(err)))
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

// isHidden reports whether the user may not read a part of the status.
func isHidden(model *view.Status, part string) bool {
	return slices.ContainsFunc(model.Unknown, func(text string) bool { return strings.HasPrefix(text, part+":") })
}
