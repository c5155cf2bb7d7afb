//go:build linux

package mainjob

import (
	"context"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/e2e/threats"
)

// grantNodeRole gives the controller the optional role for nodes, and leaves node holds off. Without the role, RBAC would
// refuse the threat model's attempts on nodes before the admission policy sees them.
func grantNodeRole(ctx context.Context, lab *stage.Lab) error {
	return lab.Install(ctx, append(stage.Enforcing(), "--node-waves")...) // it keeps the existing policy's setting
}

// threatModel tries everything that the threat model says an account cannot do.
func threatModel(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	refusals, err := threats.Try(ctx, threats.Cluster{Config: s.Cluster.RESTConfig(), Client: s.Client, Name: s.Name, Image: stage.Unmetered})
	r.Note("rbac", refusals.RBAC)
	r.Note("policy", refusals.Policy)
	return err
}
