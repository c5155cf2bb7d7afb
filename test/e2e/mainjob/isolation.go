//go:build linux

package mainjob

import (
	"context"
	"fmt"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// slowPullsDelayNoOther checks the test cluster, not Pace. Cases share nodes, so pulls that the registry delays for one case must
// not delay those of another.
func slowPullsDelayNoOther(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	const downloadSlots = 3 // containerd's default
	for i := range downloadSlots {
		fault := registry.Fault{Kinds: []registry.Kind{registry.ManifestGET}, Repo: fmt.Sprintf("app-%d", i+1), Delay: chargedAfter}
		defer s.Host.Inject(fault)()
	}
	if _, err := s.Fleet(ctx, downloadSlots); err != nil {
		return err
	}
	resolved := s.Own()
	resolved.Kind = registry.ManifestHEAD
	if _, err := s.Registry.Log().Wait(ctx, downloadSlots*stage.Nodes, resolved); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "quick", 1); err != nil {
		return err
	}
	charged, err := s.AwaitCharged(ctx, 1)
	if err != nil {
		return err
	}
	if first := charged[0].Repo; first != "quick" {
		return fmt.Errorf("the registry first answered the delayed pull of %s, so the later pull waited for it", first)
	}
	return nil
}
