//go:build linux

package peers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// newImages is how many images are rolled out at once. With a pod on every node that is 24 pulls,
// and the registry allows 12.
const newImages = 3

// delayImages makes the registry delay both parts of each image, which are pulled one after the
// other. The next pull of the same image is fast.
func delayImages(s *stage.Stage, images int, part time.Duration) {
	s.Host.Inject(registry.Fault{Kinds: []registry.Kind{registry.Blob}, Delay: part, Times: 2 * images})
}

// onePull rolls out new images to all nodes. Each must be pulled once, and all nodes must have it
// hardly later than the first.
func onePull(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	delayImages(s, newImages, 20*time.Second) // after a minute Pace would let another node try
	w, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	names, err := s.FleetOn(ctx, newImages, nodes)
	if err != nil {
		return err
	}
	if err := s.Await(ctx, names...); err != nil {
		return err
	}
	came, err := w.Sights(func(seen stage.Sight) bool { return seen.Arrived })
	if err != nil {
		return err
	}
	first := map[string]bool{}
	var firstNode, allNodes time.Duration
	for _, seen := range came {
		if allNodes = seen.At.Sub(began); !first[seen.App] {
			first[seen.App], firstNode = true, allNodes
		}
	}
	r.Note("one_pull", firstNode.Round(time.Second))
	r.Note("all_nodes", allNodes.Round(time.Second))
	if allNodes > firstNode*3/2 {
		r.Miss(fmt.Errorf("all nodes had their images after %s, want one and a half times the %s of one pull at most", allNodes, firstNode))
	}
	return errors.Join(checkCharged(s, newImages, nodes), s.CheckNoneRefused())
}

// lostPulls is what two images need on every node. The registry allows two less in a window. The
// window is longer than the minute that pods wait for a first node.
const lostPulls = 2 * nodes

// peersLost stops nodes from serving each other while the first of them pull. Pace still releases
// the others, and the registry refuses two of them. All must run in the end, and the next rollout
// must be paced as if nodes had never served each other.
func peersLost(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	delayImages(s, lostPulls/nodes, 5*time.Second)
	w, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	names, err := s.FleetOn(ctx, lostPulls/nodes, nodes)
	if err != nil {
		return err
	}
	if _, err := s.AwaitCharged(ctx, len(names)); err != nil {
		return err
	}
	// The cluster ends with this case, so the peers need no restart.
	if _, err := s.Cluster.KillPeers(ctx); err != nil {
		return err
	}
	if err := s.Await(ctx, names...); err != nil {
		return err
	}
	lost := time.Now()
	if err := s.Deploy(ctx, "next", nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "next"); err != nil {
		return err
	}
	refused, err := w.FailedPods()
	if err != nil {
		return err
	}
	r.Note("refused_pods", len(refused))
	if len(refused) > 2 {
		err = fmt.Errorf("%d pods were refused, want 2 at most: %v", len(refused), refused)
	}
	if n := s.Throttled(lost); n != 0 {
		err = errors.Join(err, fmt.Errorf("%d requests of the next rollout were refused, want none", n))
	}
	if got := s.Charges("next"); got != nodes {
		err = errors.Join(err, fmt.Errorf("%d nodes were charged %d pulls, want one each", nodes, got))
	}
	return err
}
