package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/drain"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/view"
)

// poolUpgrade replaces the nodes of a pool step by step. What was done is on the nodes and PrePulls, so another run can
// go on. Two runs at a time do the same steps.
type poolUpgrade struct {
	*upgradeOptions
	cluster *cluster.Cluster
	pool    cluster.Pool
	until   time.Time // nodes that were created until then are replaced
	// prePullsUnserved is [drain.Cluster.PrePullsUnserved].
	prePullsUnserved bool

	drains   sync.WaitGroup
	draining map[string]chan error // by node; each gets the result when its drain ends
	refused  map[string]error      // why a node could not be drained; nil if it could

	shown view.NodesUpgrade
	more  int    // how many new nodes the limits pay for now, at least one
	stuck string // why nothing goes on without more nodes
}

// upgradeInterval is the time between two looks at the cluster. Each lists all pods.
const upgradeInterval = 5 * time.Second

// retries is how often in a row a step may fail before the command ends.
const retries = 60

var errGivenUp = errors.New("another user cancelled the drain")

func (u *poolUpgrade) run(parent context.Context) error {
	if err := u.begin(parent); err != nil {
		return err
	}
	if u.prePullsUnserved {
		u.s.Notef("Pace is installed without pacing, so it pre-pulls only in opted-in namespaces and in Enforce mode. All other pods are evicted without a pre-pull.")
	}
	nodeOnly := u.warnOfNodeOnlyImages(parent)
	ctx, cancel := context.WithCancel(parent)
	defer u.drains.Wait()
	defer cancel()
	u.shown = view.NodesUpgrade{NodePool: u.name, State: view.Progressing, Nodes: []view.OldNode{}, Started: u.s.Env.Now(), NodeOnlyImages: nodeOnly}
	wait := cli.Patience{Started: u.shown.Started, Timeout: u.timeout, Flag: "--timeout", Remark: u.howToGoOn()}
	failures := 0
	err := u.s.Every(ctx, upgradeInterval, func() (bool, error) {
		switch err := u.step(ctx); {
		case err == nil:
			failures = 0
		case failures == retries || errors.Is(err, errGivenUp) || apierrors.IsForbidden(err):
			return true, err
		default: // an upgrade takes hours, and API servers restart
			failures++
			u.s.Progressf("%v: trying again", err)
			return u.s.WaitVerdict(view.Progressing, wait)
		}
		return u.s.WaitVerdict(u.shown.State, wait)
	})
	if parent.Err() != nil {
		u.s.Notef("Stopped. %s", wait.Remark)
		err = &cli.CodeError{Code: cli.ExitPaused}
	}
	if err != nil && !cli.IsVerdict(err) {
		return fmt.Errorf("%w. %s", err, wait.Remark)
	}
	if err != nil {
		u.shown.State = view.PausedState
	}
	if u.shown.At.IsZero() && u.out.ForPeople() {
		return err // no step succeeded, and a summary without nodes would say that none is left
	}
	if u.out.ForPeople() {
		return cmp.Or(cli.ShowProgress(u.s, u.shown, view.NodesUpgradePage, view.NodesUpgradeLine), err)
	}
	return cmp.Or(cli.Show(u.s, u.out, u.shown, view.NodesUpgradePage), err)
}

func (u *poolUpgrade) howToGoOn() string {
	command := u.s.Program() + shell.Command(" drain nodepool/%s", u.name)
	if u.label != "" {
		command += shell.Command(" --pool-label %s", u.label)
	}
	return fmt.Sprintf("To continue, run `%s`. To cancel, run `%s --cancel`.", command, command)
}

// begin finds out which nodes are to be replaced. The first run decides that, and later ones read it from the nodes. It
// changes nothing if one of them could not be drained.
func (u *poolUpgrade) begin(ctx context.Context) error {
	u.adopt(u.pool.Nodes)
	if u.again || u.until.IsZero() {
		for i := range u.pool.Nodes {
			u.until = quota.Later(u.until, u.pool.Nodes[i].CreationTimestamp.Time)
		}
	}
	var errs []error
	for i := range u.pool.Nodes {
		if n := &u.pool.Nodes[i]; !n.CreationTimestamp.After(u.until) {
			errs = append(errs, u.cluster.Drainable(ctx, n.Name, u.drain))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("%w\nNo node was drained", err)
	}
	return nil
}

// adopt takes over what the nodes say of the upgrade. If two people began it at the same moment, the later one counts.
func (u *poolUpgrade) adopt(nodes []corev1.Node) {
	for i := range nodes {
		if u.pool.Has(&nodes[i]) {
			u.until = quota.Later(u.until, gate.ReplacedUntil(&nodes[i]))
		}
	}
}

// step looks at the cluster and does what is next.
func (u *poolUpgrade) step(ctx context.Context) error {
	now, err := u.read(ctx)
	if err != nil {
		return err
	}
	steps := drain.Next(now)
	for i := range steps { // all of them before the first pod moves
		if !steps[i].Cordon {
			continue
		}
		if err := u.change(ctx, steps[i].Node, gate.Cordon); err != nil {
			return err
		}
	}
	for i := range steps {
		if err := u.carryOut(ctx, &steps[i]); err != nil {
			return err
		}
	}
	return u.show(steps)
}

// stillDraining takes in the drains that have ended, and returns the nodes of the others.
func (u *poolUpgrade) stillDraining() map[string]bool {
	nodes := map[string]bool{}
	for node, ended := range u.draining {
		select {
		case u.refused[node] = <-ended:
			delete(u.draining, node)
		default:
			nodes[node] = true
		}
	}
	return nodes
}

// read reads the cluster, and marks nodes of the pool that have no mark yet.
func (u *poolUpgrade) read(ctx context.Context) (drain.Cluster, error) {
	c := u.cluster.Client
	now := drain.Cluster{Now: u.s.Env.Now(), Draining: u.stillDraining(), Pool: u.pool.Has, AskController: true, PrePullsUnserved: u.prePullsUnserved}
	var noNodes, noPods, noBudgets, noPrePulls error
	now.Nodes, noNodes = cluster.List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	now.Pods, noPods = cluster.List[corev1.Pod](ctx, c, "pods", &corev1.PodList{}, nil)
	now.Budgets, noBudgets = cluster.List[policyv1.PodDisruptionBudget](ctx, c, "poddisruptionbudgets", &policyv1.PodDisruptionBudgetList{}, nil)
	now.PrePulls, noPrePulls = u.listPrePulls(ctx)
	adds, noAdditions := estimate.ReadAdditions(ctx, c)
	now.Autoscaler = adds.Autoscaler
	if err := errors.Join(noNodes, noPods, noBudgets, noPrePulls, noAdditions); err != nil {
		return now, err
	}
	u.adopt(now.Nodes)
	for i := range now.Nodes {
		n := &now.Nodes[i]
		if slices.ContainsFunc(u.shown.Nodes, func(o view.OldNode) bool { return o.Name == n.Name }) && gate.ReplacedUntil(n).IsZero() {
			return now, errGivenUp
		}
		if now.Pool(n) && !gate.ReplacedUntil(n).Equal(u.until) {
			if err := u.change(ctx, n, func(n *corev1.Node) { gate.MarkUpgrade(n, u.until) }); err != nil {
				return now, err
			}
		}
	}
	now.Affordable = sync.OnceValues(func() (int, string) { return u.affordable(ctx, &now) })
	return now, nil
}

func (u *poolUpgrade) listPrePulls(ctx context.Context) ([]v1alpha1.PrePull, error) {
	if u.prePullsUnserved {
		return nil, nil
	}
	return cluster.List[v1alpha1.PrePull](ctx, u.cluster.Client, "prepulls", &v1alpha1.PrePullList{}, nil)
}

// change changes the marks of a node, and whether it takes pods.
func (u *poolUpgrade) change(ctx context.Context, n *corev1.Node, edit func(*corev1.Node)) error {
	before := n.DeepCopy()
	edit(n)
	if n.Spec.Unschedulable == before.Spec.Unschedulable && maps.Equal(n.Annotations, before.Annotations) {
		return nil
	}
	err := u.cluster.Client.Patch(ctx, n, client.MergeFrom(before), client.FieldOwner(cluster.FieldManager))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("marking node %s: %w", n.Name, err)
	}
	return nil
}

// affordable asks for the price of the nodes that are left. It returns how many of them the limits pay for now.
func (u *poolUpgrade) affordable(ctx context.Context, now *drain.Cluster) (nodes int, wait string) {
	pool, busy := u.pool, map[string]bool{}
	for i := range now.Pods {
		busy[now.Pods[i].Spec.NodeName] = busy[now.Pods[i].Spec.NodeName] || workload.Moves(&now.Pods[i])
	}
	pool.Nodes = lists.Filter(now.Nodes, func(n corev1.Node) bool { return now.Pool(&n) && gate.IsOld(&n) && busy[n.Name] })
	in, _, err := pricing.ToQuoteNodes(ctx, u.s, inventory.New(u.cluster), pool, pricing.NodeFlags{Nodes: len(pool.Nodes), Upgrade: true})
	if err != nil {
		return 0, err.Error()
	}
	controller, err := cluster.ControllerOf(ctx, u.cluster.Client)
	if in.ControllerRuns = controller.Alive(in.Now); err != nil || !in.ControllerRuns {
		return 0, "Pace's controller is not running, so the remaining quota is unknown"
	}
	nodes = *estimate.QuoteNodes(in).Allowed
	if u.more = max(nodes, 1); nodes > 0 {
		return nodes, ""
	}
	in.Count, in.Present = 1, in.Present[:1]
	q := estimate.QuoteNodes(in)
	wait = "its images need more pulls than the remaining quota allows"
	if next := cluster.Window(&q.Finish); !next.IsZero() {
		wait += ". More quota is expected " + wording.When(in.Now, next, u.s.Env.Location)
	}
	return 0, wait
}

// carryOut does what a step says.
func (u *poolUpgrade) carryOut(ctx context.Context, step *drain.Step) error {
	for _, p := range step.Drop {
		if err := u.cluster.Client.Delete(ctx, p); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting a PrePull: %w", err)
		}
	}
	for _, p := range step.Bring {
		if err := u.cluster.Client.Create(ctx, p, client.FieldOwner(cluster.FieldManager)); err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("creating a PrePull for a new node: %w", err)
		}
	}
	if step.Request {
		if err := u.change(ctx, step.Node, func(n *corev1.Node) { gate.RequestPreparation(n, u.s.Env.Now()) }); err != nil {
			return err
		}
	}
	if step.Drain {
		ended := make(chan error, 1)
		u.draining[step.Name] = ended
		u.drains.Go(func() { ended <- u.cluster.Drain(ctx, step.Name, u.drain) })
	}
	return nil
}

// show tells what has changed on the old nodes since the last step.
func (u *poolUpgrade) show(steps []drain.Step) error {
	for i := range steps {
		if err := u.refused[steps[i].Name]; err != nil && steps[i].State != view.NodeEmpty {
			steps[i].State, steps[i].Why = view.NodeWaiting, err.Error()
		}
	}
	last := u.shown.Nodes
	u.shown.At, u.shown.Nodes = u.s.Env.Now(), lists.Map(steps, func(s drain.Step) view.OldNode { return s.OldNode })
	for _, n := range last {
		if !slices.ContainsFunc(u.shown.Nodes, func(o view.OldNode) bool { return o.Name == n.Name }) {
			n.State, n.Why, n.NoRoom = view.NodeGone, "", false
			u.shown.Nodes = append(u.shown.Nodes, n)
		}
	}
	slices.SortFunc(u.shown.Nodes, func(a, b view.OldNode) int { return strings.Compare(a.Name, b.Name) })
	if u.shown.Left() == 0 {
		u.shown.State = view.Done
	}
	for _, n := range u.shown.Nodes {
		i := slices.IndexFunc(last, func(o view.OldNode) bool { return o.Name == n.Name })
		waitsItsTurn := n.State == view.NodeWaiting && (n.Why == "" || n.NoRoom)
		if i >= 0 && last[i] == n || waitsItsTurn || !u.out.ForPeople() {
			continue
		}
		if err := cli.ShowProgress(u.s, n, view.OldNodePage, view.OldNodeLine); err != nil {
			return err
		}
	}
	stuck := u.shown.LacksRoom()
	if stuck != "" && u.stuck == "" {
		u.s.Notef("The drain is waiting because %s. %s It continues when the new nodes are ready.", stuck, view.NewNodes(u.name, u.more))
	}
	u.stuck = stuck
	return nil
}

// giveUp ends the upgrade: nodes that it has closed take pods again, and no more images come to new nodes.
func (u *poolUpgrade) giveUp(ctx context.Context) error {
	all, err := u.listPrePulls(ctx)
	if err != nil {
		return err
	}
	for i := range u.pool.Nodes {
		n := &u.pool.Nodes[i]
		if err := errors.Join(u.carryOut(ctx, &drain.Step{Drop: drain.PrePullsFor(n, all)}), u.change(ctx, n, gate.KeepNode)); err != nil {
			return err
		}
	}
	u.s.Notef("The drain of nodepool/%s was cancelled, and its nodes are uncordoned.", u.name)
	return nil
}
