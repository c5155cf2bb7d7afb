package pricing

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

// NodeFlags are the flags of commands that price new nodes.
type NodeFlags struct {
	Nodes   int
	Label   string
	Upgrade bool // the new nodes replace those of the pool
	Guard   bool // answer as the guard of scale-ups would, and find the workloads that it would not guard
	Steps   bool // also find when each part of an upgrade may begin, which takes longer than all the rest
}

func (f *NodeFlags) AddFlags(flags *pflag.FlagSet) {
	flags.IntVar(&f.Nodes, "nodes", 0, "number of new nodes")
	flags.StringVar(&f.Label, "pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
}

func (f *NodeFlags) Validate(cmd *cobra.Command) error {
	if f.Upgrade && f.Nodes == 0 {
		return nil // replace all nodes of the pool
	}
	if f.Nodes < 1 || f.Nodes > 100_000 { // Kubernetes supports 5,000
		return cli.Usagef("--nodes must be the number of new nodes, from 1 to 100000; usage: %s", cmd.UseLine())
	}
	return nil
}

// Nodes returns what new nodes of a pool cost and how many of them may come now. The user need not be allowed to
// list pods and namespaces; without them the price is less exact.
func Nodes(ctx context.Context, s *cli.Session, c *cluster.Cluster, name string, flags NodeFlags) (view.NodeCost, error) {
	objects := inventory.New(c)
	cost := view.NodeCost{NodePool: name, Nodes: int32(flags.Nodes), Source: byClient, Images: []view.NodeImage{}, Accounts: []view.Account{}}
	within, cancel := context.WithTimeout(ctx, SimulateWithin)
	defer cancel()
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err != nil {
		return cost, err
	}
	s.WarnOfSkew(controller)
	pool, err := cluster.PoolOf(ctx, c.Client, name, flags.Label)
	if err != nil {
		return cost, err
	}
	cost.By, cost.Present, cost.Upgrade = pool.By, int32(len(pool.Nodes)), flags.Upgrade
	if flags.Upgrade && pool.By == view.Karpenter {
		policies, _ := objects.Policies.All(ctx) // without policies Pace does not slow the upgrade down
		cost.Bounded = slices.ContainsFunc(policies, func(p v1alpha1.PacePolicy) bool { return p.Spec.PausesDisruption() })
	}
	if flags.Upgrade && slices.ContainsFunc(pool.Nodes, isOld) { // in the middle of an upgrade only the rest counts
		pool.Nodes = slices.DeleteFunc(pool.Nodes, func(n corev1.Node) bool { return !isOld(n) })
	}
	if flags.Upgrade && flags.Nodes == 0 {
		flags.Nodes, cost.Nodes = len(pool.Nodes), int32(len(pool.Nodes))
	}
	if flags.Nodes == 0 {
		return cost, fmt.Errorf("node pool %q has no node to replace", name)
	}
	if pool.Most != nil {
		cost.Room = new(max(*pool.Most-int64(len(pool.Nodes)), 0))
	}
	in, unknown, err := ToQuoteNodes(ctx, s, objects, pool, flags)
	if cost.Unknown = append(pool.Unknown, unknown...); err != nil {
		return cost, err
	}
	if in.ControllerRuns = controller.Alive(s.Env.Now()); in.ControllerRuns {
		cost.Source = byBoth
	}
	if flags.Upgrade {
		cost.NodeOnlyImages = copies.OnReplaced(in.Budgets, in.Pods, copies.ReadIdle(ctx, c.Client, in.Budgets), pool.Nodes)
		if _, err := objects.Pods.All(ctx); err != nil && copies.AnyLost(in.Budgets) {
			cost.Unknown = append(cost.Unknown, "whether these nodes have the last copies of the lost images that Pace has found, because you lack the permission to list pods")
		}
	}
	if flags.Upgrade && len(in.Budgets) == 0 {
		cost.Unknown = append(cost.Unknown, assumeBudgets(s, &in)...)
	}
	if flags.Guard {
		in.Boot = v1alpha1.BootTimeOf(in.Budgets, name)
	}
	q := estimate.QuoteNodes(in)
	cost.Verdict, cost.Reason, cost.Binds, cost.Finish = q.Verdict, q.Reason, string(q.Binds), cluster.Window(&q.Finish)
	cost.MovingPods = int32(q.Moving)
	cost.WaitingPods, cost.Unknown = int32(q.Waiting), append(cost.Unknown, q.Unknown...)
	if q.Allowed != nil {
		cost.Now = new(int32(*q.Allowed))
	}
	cost.Images, cost.Accounts = lists.Map(q.Images, imageView), AccountViews(q.Accounts)
	for i := range cost.Images {
		cost.Images[i].Workloads = q.Workloads[i]
	}
	if flags.Guard {
		cost.Guard = guardOfPool(ctx, s, objects, pool)
		holdWithGuard(&cost, in)
	}
	if flags.Upgrade {
		cost.Simulated = Upgrade{Pool: pool.Nodes, Count: flags.Nodes}.Simulate(within, s, objects) // takes the time that is left
	}
	if flags.Upgrade && flags.Steps {
		cost.Steps = upgradeSteps(in)
	}
	// Pace holds nothing for a rate limit that it does not know, but the pods wait all the same.
	hasUnpacedImages := slices.ContainsFunc(cost.Images, func(i view.Image) bool { return i.Account == "" })
	isIncomplete := cost.Verdict == v1alpha1.QuoteUnknown || cost.Verdict == v1alpha1.QuoteAllow && hasUnpacedImages
	if isIncomplete && cost.Simulated.Exceeds() {
		cost.Verdict = v1alpha1.QuoteHold
		cost.Reason = view.ExceedsRateLimit
		cost.Now = nil
	}
	return cost, nil
}

// holdWithGuard allows no further node while the controller withholds nodes of the pool from gated pods. Those pods are in no quote,
// and are first in line for the quota.
func holdWithGuard(cost *view.NodeCost, in estimate.ToQuoteNodes) {
	for _, scaleUp := range holds.ScaleUpsOf(in.Budgets) {
		if in.ControllerRuns && scaleUp.Name == cost.NodePool && scaleUp.Waiting > scaleUp.Marked {
			cost.Verdict, cost.Reason = v1alpha1.QuoteHold, string(core.WaitingForBudget)
			cost.Binds, cost.Now = scaleUp.Account, new(int32(0))
			cost.ScaleUp = &scaleUp
			return
		}
	}
}

// assumeBudgets gives a cluster without PullBudgets those that `install` would propose, so that its pulls are counted.
func assumeBudgets(s *cli.Session, in *estimate.ToQuoteNodes) (notes []string) {
	var census setup.Census
	for i := range in.Pods {
		census.Add(&in.Pods[i])
	}
	in.Budgets, notes = proposedBudgets(s, census, ruleset.Known{})
	in.Rules, _ = ruleset.NewRules(in.Budgets, nil)
	in.ControllerRuns = false // the controller knows no quota of these
	return notes
}

func isOld(n corev1.Node) bool { return gate.IsOld(&n) }

// ToQuoteNodes reads what the price of new nodes of a pool depends on.
func ToQuoteNodes(ctx context.Context, s *cli.Session, objects *inventory.Inventory, pool cluster.Pool, flags NodeFlags) (in estimate.ToQuoteNodes, unknown []string, err error) {
	in = estimate.ToQuoteNodes{Node: pool.Next, Count: flags.Nodes, Replaced: flags.Upgrade, Present: pool.Nodes, Now: s.Env.Now()}
	if in.Budgets, in.Rules, unknown, err = rulesOf(objects.Budgets.All(ctx)); err != nil {
		return in, unknown, err
	}
	sets, err := objects.DaemonSets.All(ctx)
	if err != nil {
		return in, unknown, fmt.Errorf("DaemonSets determine the pulls of new nodes: %w", err)
	}
	for i := range sets {
		in.DaemonSets = append(in.DaemonSets, &sets[i])
	}
	var noPods, noNamespaces error
	in.Pods, noPods = objects.Pods.All(ctx)
	in.Namespaces, noNamespaces = objects.Namespaces.All(ctx)
	noPods = cluster.Unseen(noPods, &unknown, "the pending pods and the images that new nodes start with, because you lack the permission to list pods")
	noNamespaces = cluster.Unseen(noNamespaces, &unknown, "which PullBudgets apply to which namespace, because you lack the permission to list namespaces")
	return in, unknown, cmp.Or(noPods, noNamespaces)
}

// shownSteps is how many steps of an upgrade are shown at most.
const shownSteps = 12

// upgradeSteps returns when the limits pay for the first nodes of an upgrade, for some more, and for all. There are none
// while nobody knows what is free.
func upgradeSteps(in estimate.ToQuoteNodes) (steps []view.UpgradeStep) {
	if !in.ControllerRuns {
		return nil
	}
	size := max(1, (min(in.Count, len(in.Present))+shownSteps-1)/shownSteps)
	for _, q := range estimate.QuoteFirstNodes(in, size) {
		step := view.UpgradeStep{Nodes: int(q.Nodes), Verdict: q.Verdict, Ready: cluster.Window(&q.Finish)}
		if last := len(steps) - 1; last >= 0 && steps[last].Verdict == step.Verdict && steps[last].Ready == step.Ready {
			steps[last] = step
		} else {
			steps = append(steps, step)
		}
	}
	return steps
}

// guardOfPool returns the workloads that Pace would not guard if a pool grew, or nil.
func guardOfPool(ctx context.Context, s *cli.Session, objects *inventory.Inventory, pool cluster.Pool) *view.ScaleUpGuard {
	r := inventory.NewReader(s, objects)
	// The price has reported what is wrong with these two.
	r.Budgets, _ = objects.Budgets.All(ctx)
	r.Pods, _ = objects.Pods.All(ctx)
	if len(r.Budgets) == 0 {
		return nil
	}
	var noPolicies, noNodes, noDeployments error
	r.Policies, noPolicies = objects.Policies.All(ctx)
	r.Nodes, noNodes = objects.Nodes.All(ctx)
	r.Deployments, noDeployments = objects.Deployments.All(ctx)
	r.NoteUnread(doctor.Budgets, noPolicies)
	r.NoteUnread(doctor.Nodes, noNodes)
	r.NoteUnread(doctor.Deployments, noDeployments)
	r.ReadScaleUps(ctx)
	return doctor.GuardOfPool(r.Snapshot, pool)
}
