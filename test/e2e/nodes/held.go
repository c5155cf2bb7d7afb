//go:build linux

package nodes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// nodeWaves registers three times as many new nodes at once as the limit can serve, in a pool with
// as many old nodes. Those that must wait have the taint meanwhile, and no pull is refused.
func nodeWaves(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return joinInWaves(ctx, s, r, nil)
}

// failedOver is the same, but the leader is killed after the first pulls.
func failedOver(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return joinInWaves(ctx, s, r, func(ctx context.Context, s *stage.Stage) error { return s.KillLeader(ctx) })
}

func joinInWaves(ctx context.Context, s *stage.Stage, r *suite.Report, meanwhile func(context.Context, *stage.Stage) error) error {
	f, err := newFleet(ctx, s, pulls)
	if err != nil {
		return err
	}
	names := f.namesOf("new", pulls)
	if err := f.addNodes(ctx, names, 0); err != nil {
		return err
	}
	if meanwhile != nil {
		if _, err := s.AwaitCharged(ctx, stage.Limit); err != nil {
			return err
		}
		if err := meanwhile(ctx, s); err != nil {
			return err
		}
	}
	if err := f.awaitJoined(ctx, names); err != nil {
		return err
	}
	wore := f.record.names(f.record.tainted)
	r.Note("held", len(wore))
	spread := s.Spread()
	r.Note("spread", spread.Round(100*time.Millisecond))
	var wrong error
	if len(wore) < pulls-2*stage.Limit {
		wrong = fmt.Errorf("%d nodes were held, want those of the last window at least", len(wore))
	}
	if robbed := f.record.names(f.record.lostTaint); len(robbed) > 0 {
		wrong = errors.Join(wrong, fmt.Errorf("taints of others went from %v", robbed))
	}
	return errors.Join(wrong, s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// nodesUnheld is the control. Without a PullBudget nodes are not held, and their pulls are refused.
func nodesUnheld(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	f, err := newFleet(ctx, s, pulls)
	if err != nil {
		return err
	}
	if err := f.addNodes(ctx, f.namesOf("new", pulls), 0); err != nil {
		return err
	}
	own := s.Own()
	own.Throttled = true
	if _, err := s.Registry.Log().Wait(ctx, 1, own); err != nil {
		return fmt.Errorf("nodes that nobody holds were never refused: %w", err)
	}
	if wore := f.record.names(f.record.tainted); len(wore) > 0 {
		return fmt.Errorf("%v were held for a registry without a PullBudget", wore)
	}
	return nil
}

// heldFleet returns a fleet with a paused account and n new nodes that are held. The pool has
// enough old nodes, since Pace holds at most half of it.
func heldFleet(ctx context.Context, s *stage.Stage, n int) (*fleet, error) {
	f, err := newFleet(ctx, s, 2*stage.Limit)
	if err != nil {
		return nil, err
	}
	if err := s.Pause(ctx); err != nil {
		return nil, err
	}
	return f, errors.Join(f.addNodes(ctx, f.namesOf("new", n), 0), f.awaitHeld(ctx, n))
}

// editedTaint lets a person remove the taint from one held node and add another taint to a second.
// The first must join and stay free. The second must keep the other taint.
func editedTaint(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	f, err := heldFleet(ctx, s, 3)
	if err != nil {
		return err
	}
	names := f.namesOf("new", 3)
	const other = "example.com/inspected"
	for _, args := range [][]string{{names[0], v1alpha1.Taint + "-"}, {names[1], other + "=yes:NoSchedule"}} {
		if out := s.Kubectl(ctx, append([]string{"taint", "node"}, args...)...); out.Code != 0 {
			return fmt.Errorf("editing a taint: %s", out)
		}
	}
	if err := f.awaitJoined(ctx, names[:1]); err != nil {
		return fmt.Errorf("a node whose taint was taken off: %w", err)
	}
	if held := f.record.names(f.record.held); slices.Contains(held, names[0]) || !slices.Contains(held, names[2]) {
		return fmt.Errorf("held are %v, want all but %s", held, names[0])
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	// The agent does not tolerate the other taint, so that node only loses Pace's.
	err = stage.Poll(ctx, "the taint to go", func(ctx context.Context) (bool, string, error) {
		var n corev1.Node
		if err := s.Client.Get(ctx, client.ObjectKey{Name: names[1]}, &n); err != nil {
			return false, "", err
		}
		return !nodeHeld(&n) && slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == other }), fmt.Sprint(n.Spec.Taints), nil
	})
	return errors.Join(err, f.awaitJoined(ctx, names[2:]), s.CheckNoneRefused())
}

// rebooted reboots a known node. Pace must not treat it as new.
func rebooted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	f, err := newFleet(ctx, s, stage.Limit)
	if err != nil {
		return err
	}
	if err := s.Pause(ctx); err != nil {
		return err
	}
	known := f.namesOf("warm", 1)[0]
	status, err := json.Marshal(map[string]any{"status": map[string]any{
		"nodeInfo":   map[string]any{"bootID": known + "-2"},
		"conditions": []any{map[string]any{"type": "Ready", "status": "False", "reason": "KubeletNotReady", "message": "it boots"}},
	}})
	if err != nil {
		return err
	}
	n := &corev1.Node{}
	n.Name = known
	if err := s.Client.Status().Patch(ctx, n, client.RawPatch(types.StrategicMergePatchType, status)); err != nil {
		return fmt.Errorf("booting a node again: %w", err)
	}
	// A new node beside it shows that Pace does hold nodes here.
	fresh := f.namesOf("new", 1)
	if err := f.addNodes(ctx, fresh, 0); err != nil {
		return err
	}
	if err := f.awaitHeld(ctx, 1); err != nil {
		return err
	}
	err = stage.Poll(ctx, "the node to be Ready again", func(ctx context.Context) (bool, string, error) {
		if err := s.Client.Get(ctx, client.ObjectKey{Name: known}, n); err != nil {
			return false, "", err
		}
		return nodeReady(n) && n.Status.NodeInfo.BootID == known+"-2", fmt.Sprint(n.Status.Conditions), nil
	})
	if err != nil {
		return err
	}
	if wore := f.record.names(f.record.tainted); len(wore) != 1 || wore[0] != fresh[0] {
		err = fmt.Errorf("%v were held, want %v: a node that boots again is not new", wore, fresh)
	}
	return errors.Join(err, s.Resume(ctx), f.awaitJoined(ctx, fresh), s.CheckNoneRefused())
}

// allLetGo frees all held nodes by one command.
func allLetGo(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	f, err := heldFleet(ctx, s, 3)
	if err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "pace", "expedite", "--all", "--now", "--reason", "we cannot wait"); out.Code != 0 {
		return fmt.Errorf("letting all go: %s", out)
	}
	return f.awaitJoined(ctx, f.namesOf("new", 3))
}

// manyNodes registers 500 nodes within a minute, slowly enough for the limit. All must join and
// none may be refused.
func manyNodes(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := newFleet(ctx, s, stage.Limit)
	if err != nil {
		return err
	}
	f.startsIn = startsSooner
	began := time.Now()
	names := f.namesOf("new", manyNodesCount)
	if err := f.addNodes(ctx, names, 50*time.Second); err != nil {
		return err
	}
	r.Note("registered", time.Since(began).Round(time.Second))
	if err := f.awaitJoined(ctx, names); err != nil {
		return err
	}
	r.Note("joined", time.Since(began).Round(time.Second))
	r.Note("held", len(f.record.names(f.record.tainted)))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(manyNodesCount))
}

// manyNodesCount is how many nodes register within a minute.
const manyNodesCount = 500
