package overview

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// addUnprotected adds the rollouts of the last hour whose pods Pace could not keep. A user who may not read Events sees none.
func addUnprotected(ctx context.Context, s *cli.Session, c client.Reader, own string, model *view.Status) {
	enforces := slices.ContainsFunc(model.Policies, func(p view.Policy) bool { return p.Mode == string(v1alpha1.Enforce) })
	if !enforces && !isHidden(model, "policies") || len(model.Namespaces) == 0 && !isHidden(model, "namespaces") {
		return
	}
	var err error
	model.Unprotected, err = searchEvents(ctx, model.Namespaces, own, func(ctx context.Context, namespaces []string) ([]view.UnprotectedRollout, error) {
		return cluster.UnprotectedRollouts(ctx, c, namespaces, s.Env.Now().Add(-time.Hour))
	})
	if err != nil && !apierrors.IsForbidden(err) {
		model.Unknown = append(model.Unknown, fmt.Sprintf("unprotected rollouts: %v", s.ExplainError(err)))
	}
}
