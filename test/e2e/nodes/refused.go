//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// bind binds a policy on the updates of the fleet's nodes while they are held.
func (f *fleet) bind(ctx context.Context, mutation string) error {
	policy := stage.Neighbour{Name: "nodes", Resource: "nodes", Selector: "matchLabels: {" + labelGroup + ": " + f.Name + "}", Mutation: mutation}
	return f.Bind(ctx, policy, "node/"+f.namesOf("new", 1)[0])
}

// labelledOnUpdate binds a policy that gives a node a new label on every update. Held nodes must join within a minute.
func labelledOnUpdate(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := heldFleet(ctx, s, 3)
	if err != nil {
		return err
	}
	if err := errors.Join(f.bind(ctx, stage.StampsLabel), s.Resume(ctx)); err != nil {
		return err
	}
	began := time.Now()
	within, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = f.awaitJoined(within, f.namesOf("new", 3))
	r.Note("joined_after", time.Since(began).Round(time.Second))
	return errors.Join(err, s.CheckNoneRefused())
}

// taintDenied binds a policy that denies every update of a node by Pace. `status` must print a command that frees the
// held node, and no further node may be held, even once the policy would allow the taint.
func taintDenied(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	f, err := heldFleet(ctx, s, 1)
	if err != nil {
		return err
	}
	if err := errors.Join(f.bind(ctx, ""), s.Resume(ctx)); err != nil {
		return err
	}
	held := f.namesOf("new", 1)
	command := refusal.Command("node/"+held[0], refusal.Nodes)
	err = stage.Poll(ctx, "status to give the command", func(ctx context.Context) (bool, string, error) {
		status := s.Kubectl(ctx, "pace", "status").Stdout
		return strings.Contains(status, command) && strings.Contains(status, "Pace holds no further node"), status, nil
	})
	if err != nil {
		return err
	}
	if err := errors.Join(s.Says(ctx, 0, []string{"released"}, strings.Fields(command)[1:]...), f.awaitJoined(ctx, held)); err != nil {
		return err
	}
	later := f.namesOf("later", 1)
	if err := errors.Join(s.Unbind(ctx), s.Pause(ctx), f.addNodes(ctx, later, 0), f.awaitJoined(ctx, later)); err != nil {
		return err
	}
	return f.awaitCondition(ctx, later[0], "suspended node holds")
}

// awaitCondition waits until a condition of a node has these words.
func (f *fleet) awaitCondition(ctx context.Context, name, words string) error {
	return stage.Poll(ctx, fmt.Sprintf("node %s to say %q", name, words), func(ctx context.Context) (bool, string, error) {
		var node corev1.Node
		err := f.Client.Get(ctx, client.ObjectKey{Name: name}, &node)
		says := slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return strings.Contains(c.Message, words) })
		return says, fmt.Sprint(node.Status.Conditions), err
	})
}
