package pricing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// SimulateWithin bounds a simulation for which somebody waits, with all that is read before it.
const SimulateWithin = 4 * time.Second

// maxSimulatedPods spares a large cluster the wait for a simulation that is unlikely to end within [SimulateWithin]. The number
// is an estimate.
const maxSimulatedPods = 10_000

// Upgrade says which nodes are replaced.
type Upgrade struct {
	// Pool has the nodes of a pool. Nil stands for all nodes that accept ordinary pods, as in `plan --replace-nodes`.
	Pool []corev1.Node
	// Count is how many are replaced at most.
	Count int
}

// Simulate runs the scenario of `plan --replace-nodes` for these nodes, without Pace and with it. It returns nil if no rate limit
// applies. The caller bounds ctx by SimulateWithin.
func (u Upgrade) Simulate(ctx context.Context, s *cli.Session, objects *inventory.Inventory) *view.Upgrade {
	simulated, err := u.simulate(ctx, s, objects)
	usePlan := "; use `" + s.Program() + " plan --replace-nodes`"
	switch {
	case err == nil:
		return simulated
	case errors.Is(err, errTooManyPods):
		return &view.Upgrade{Nodes: u.Count, Not: err.Error() + usePlan}
	case ctx.Err() != nil:
		return &view.Upgrade{Nodes: u.Count, Not: "the simulator needs longer than " + SimulateWithin.String() + usePlan}
	}
	return &view.Upgrade{Not: s.ExplainError(err).Error()}
}

var errTooManyPods = fmt.Errorf("the cluster has more than %s pods", report.Grouped(maxSimulatedPods))

func (u Upgrade) simulate(ctx context.Context, s *cli.Session, objects *inventory.Inventory) (*view.Upgrade, error) {
	if err := ctx.Err(); err != nil { // reading took all the time, and the scenario would take more
		return nil, err
	}
	if pods, _ := objects.Pods.All(ctx); len(pods) > maxSimulatedPods { // ForSimulation reports the error
		return nil, errTooManyPods
	}
	read, err := objects.ForSimulation(ctx, s.Env.Now())
	if err != nil {
		return nil, err
	}
	inPool := sets.New(lists.Map(u.Pool, func(n corev1.Node) string { return n.Name })...)
	isReplaced := func(n *corev1.Node) bool { return u.Pool == nil && !inspect.InControlPlane(n) || inPool.Has(n.Name) }
	lost := copies.Lost(read.Budgets, read.Pods, copies.OnNodes(lists.Filter(read.Nodes, func(n corev1.Node) bool { return isReplaced(&n) })))
	read.Pods = copies.Without(read.Pods, lost)
	read.Nodes = slices.Clone(read.Nodes)
	for i := range read.Nodes {
		if inPool.Has(read.Nodes[i].Name) {
			read.Nodes[i].Spec.Taints = nil // a pool of its own has them, and its pods tolerate them
		}
	}
	upgrade, err := capture.Upgrade(read, isReplaced, u.Count)
	if err != nil || !slices.ContainsFunc(upgrade.Spec.Registries, func(r scenario.Registry) bool { return len(r.Limiters) > 0 }) {
		return nil, err
	}
	result, err := simulate.Run(ctx, upgrade, simulate.Options{Verdict: true, Version: s.Env.Version, Now: s.Env.Now})
	if err != nil {
		return nil, err
	}
	figures := func(p report.Policy) *view.UpgradeRun {
		return &view.UpgradeRun{Refused: p.ThrottledAttempts, AllReadySeconds: p.MakespanSeconds, HorizonSeconds: result.HorizonSeconds}
	}
	simulated := &view.Upgrade{
		Nodes: upgrade.Spec.NewNodes(),
		Pulls: result.Verdict.Pulls,
		Alone: figures(result.Verdict.Run),
		Paced: figures(result.Policies[1]),

		WithoutLostImages: len(lost) > 0,
	}
	if quotas := result.Verdict.Quotas; len(quotas) > 0 {
		simulated.Quota = &quotas[0]
	}
	if u.Pool != nil { // only `cost upgrade` shows it. If the time runs out, the figures above still stand.
		if result, err := simulate.WithDrainSettings(ctx, result, &upgrade.Spec, simulate.Options{}); err == nil {
			simulated.Drains = result.DrainRemedy()
		}
	}
	return simulated, nil
}
