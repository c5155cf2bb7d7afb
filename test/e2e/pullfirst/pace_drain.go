//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// paceDrain replaces the old nodes with `kubectl pace drain` under the default policy. While an image is gone, its pod must stay. Once
// it is back, each replacement must start on the node that pulled for it.
func paceDrain(ctx context.Context, s *stage.Stage, report *suite.Report) error {
	const label = "test.pullpace.dev/pool"
	p, releases, err := deployOnOldNodes(ctx, s)
	if err != nil {
		return err
	}
	r := releases[0]
	single := r.services[0]
	oldNodes := append([]string{"node"}, p.old...)
	if err := p.kubectl(ctx, "label", oldNodes, label+"=old"); err != nil {
		return err
	}
	command := []string{"pace", "drain", "nodepool/old", "--pool-label", label, "--delete-emptydir-data", "--force"}
	charged := s.Charges(single.name)

	gone := registry.Refusing(registry.NotFoundDenial())
	gone.Repo = single.name
	pushAgain := s.Host.Inject(gone)
	stopped := s.Kubectl(ctx, append(command, "--timeout=30s")...)
	status := s.Kubectl(ctx, "pace", "status")
	fmt.Printf("%s\n\n%s\n\n", stopped, status)
	err = errors.Join(stopped.Tells(4, "cannot be pulled (NotFound)"), status.Tells(0, "evicts nothing from"), r.checkUndisturbed(single))
	pushAgain()
	if err != nil {
		return err
	}

	drained := s.Kubectl(ctx, command...)
	fmt.Printf("%s\n\n", drained)
	if err := drained.Tells(0, "left=0"); err != nil {
		return err
	}
	down, err := r.awaitDone(ctx)
	if err != nil {
		return err
	}
	for _, service := range r.services {
		report.Note(service.name+"_down", seconds(down[service].down))
	}
	if pulls := s.Charges(single.name) - charged; pulls != 1 {
		err = fmt.Errorf("the pod of %s took %d pulls to move, want only its pre-pull", single, pulls)
	}
	return errors.Join(err, r.awaitClean(ctx), s.Kubectl(ctx, append(command, "--cancel")...).Tells(0))
}
