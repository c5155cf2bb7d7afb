//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// keepsNodeHolds upgrades installations that hold nodes, one of the plugin and one of Helm, and changes their mode.
func keepsNodeHolds(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
	mode := func(code int, says string, args ...string) error {
		return s.Says(ctx, code, []string{says}, append([]string{"pace", "mode"}, args...)...)
	}
	return thenUninstall(ctx, s, func(chart string) error {
		upgrade := func(flags ...string) error { return helmRelease(ctx, s, chart, s.Ground.Image(), flags...).Tells(0) }
		return holdsNodesAfterEach(ctx, s,
			func() error { return earlier.Install(ctx, s.Ground, "--enforce", "--node-waves") },
			func() error { return errors.Join(s.Install(ctx), s.AwaitVersion(ctx, "dev")) },
			func() error { return errors.Join(mode(0, "Shadow mode", "shadow"), mode(0, "any new node", "enforce")) },
			func() error { return errors.Join(mode(0, "Off mode", "off"), s.Install(ctx, "--enforce")) },
			func() error {
				removed := s.RemoveWithCRDs(ctx)
				return errors.Join(removed, helmRelease(ctx, s, earlier.Chart, earlier.Image, "--set", "policy.mode=Enforce,nodeWaves=true").Tells(0))
			},
			func() error { return errors.Join(upgrade("--reuse-values"), s.AwaitVersion(ctx, "dev")) },
			func() error { return mode(3, `policy.mode: "Shadow" in the chart's values`, "shadow") },
			func() error { // the steps for an emergency, and back
				back := []string{"--reuse-values", "--set", "policy.mode=Enforce"}
				if isHelm4(ctx, s) {
					back = append(back, "--force-conflicts")
				}
				return errors.Join(mode(0, "Helm 4 needs --force-conflicts", "shadow", "--force"), upgrade("--reuse-values", "--set", "policy.mode=Shadow"),
					checkMode(ctx, s, v1alpha1.Shadow), upgrade(back...))
			})
	})
}

// holdsNodesAfterEach returns an error unless the policy asks for node holds after each step, and the controller may carry them out.
func holdsNodesAfterEach(ctx context.Context, s *stage.Stage, steps ...func() error) error {
	const state = `jsonpath={.spec.nodes.hold} {.status.conditions[?(@.type=="NodesHeld")].reason}`
	for i, step := range steps {
		err := step()
		if err == nil {
			err = errors.Join(s.Kubectl(ctx, "get", "clusterrolebinding", "pacer-node-waves").Tells(0),
				s.Says(ctx, 0, []string{"true Holding"}, "get", "pacepolicy", "default", "-o", state))
		}
		if err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	return nil
}
