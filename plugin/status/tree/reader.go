package tree

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/informer"
	"github.com/pullpace/pace/plugin/cluster/progress"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

// Reader reads the tree of one workload or node pool, again and again.
type Reader struct {
	s         *cli.Session
	c         *cluster.Cluster
	target    cluster.Target
	Started   time.Time
	builder   *builder
	nodes     cache.Store // nil if they are not watched
	unknown   []string
	lost      lostImages
	terms     *view.Terms
	rollbacks map[string]string // by the revision that is paused

	// refresh sets these.
	now            time.Time
	polledAt       time.Time
	budgets        []v1alpha1.PullBudget
	reasons        holds.Reasons
	controllerDown bool
}

func NewReader(s *cli.Session, c *cluster.Cluster, target cluster.Target) *Reader {
	return &Reader{s: s, c: c, target: target, Started: s.Env.Now(), builder: newBuilder(), rollbacks: map[string]string{}}
}

// WatchNodes watches all nodes until ctx ends. A user who may not list them still sees the nodes of the pods.
func (r *Reader) WatchNodes(ctx context.Context) (err error) {
	r.nodes, err = informer.Synced(ctx, r.c.Client, &corev1.NodeList{})
	if apierrors.IsForbidden(err) {
		r.unknown = append(r.unknown, "nodes without pods, because you may not list nodes")
		return nil
	}
	if err != nil {
		return fmt.Errorf("listing nodes: %w", err)
	}
	return nil
}

// Refresh takes the time and the nodes for the next tree, and polls what is not watched.
func (r *Reader) Refresh(ctx context.Context) {
	r.now = r.s.Env.Now()
	r.builder.SetNodes(informer.Items[corev1.Node](r.nodes))
	if r.now.Sub(r.polledAt) < cli.PollInterval {
		return
	}
	r.polledAt = r.now
	if budgets, err := cluster.FiguresOfBudgets(ctx, r.c.Client); err == nil {
		r.budgets = budgets
		r.reasons = holds.NewReasons(budgets)
	}
	controller, err := cluster.ControllerOf(ctx, r.c.Client)
	r.controllerDown = err == nil && controller.Installed && !controller.Alive(r.now)
}

// accounts returns the accounts that the pulls of any of these pods count for, first those with most held pods.
func (r *Reader) accounts(pods ...*corev1.Pod) []view.Account {
	covering := lists.Filter(r.budgets, func(b v1alpha1.PullBudget) bool {
		return slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return ruleset.CoversPod(&b, pod.Namespace, &pod.Spec) })
	})
	rows := cluster.RowsAt(covering, r.now)
	slices.SortStableFunc(rows, func(a, b view.Budget) int { return cmp.Compare(b.Held, a.Held) })
	return lists.Map(rows, func(row view.Budget) view.Account {
		account := cluster.Account(row)
		account.Limit = ptr.Deref(row.Limit, 0)
		account.WindowSeconds = row.WindowSeconds
		return account
	})
}

// accountsOfTemplate is [Reader.accounts] for the pods of the workload.
func (r *Reader) accountsOfTemplate(template *corev1.PodSpec) []view.Account {
	return r.accounts(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: r.c.Namespace}, Spec: *template})
}

func (r *Reader) withReasons(pods []*corev1.Pod) Pods {
	return Pods{Items: pods, ReasonOf: func(pod *corev1.Pod) string { return r.reasons.OfPod(pod).Reason }}
}

// newTree returns the parts that all trees have.
func (r *Reader) newTree(pods []*corev1.Pod, isOurs func(view.ScaleUp) bool) view.Tree {
	var held []corev1.Pod
	for _, pod := range pods {
		if gate.Gated(pod) && pod.DeletionTimestamp == nil {
			held = append(held, *pod)
		}
	}
	t := view.Tree{Object: r.target.String(), Held: r.reasons.Groups(held), ControllerDown: r.controllerDown, Unknown: r.unknown, Started: r.Started, At: r.now}
	if !r.controllerDown { // otherwise no deadline is kept
		t.ScaleUps = lists.Filter(holds.ScaleUpsOf(r.budgets), isOurs)
	}
	return t
}

// ofWorkload returns the tree of the pods of the newest revision, without its state.
func (r *Reader) ofWorkload(ctx context.Context, template *corev1.PodSpec, pods []*corev1.Pod, wanted int) view.Tree {
	t := r.newTree(pods, func(s view.ScaleUp) bool { return s.Namespace == r.c.Namespace && s.Workload == r.target.String() })
	t.Namespace = r.c.Namespace
	t.Wanted = wanted
	t.Accounts = r.accountsOfTemplate(template)
	t.Branches = r.builder.Workload(template, r.withReasons(pods), max(wanted-len(pods), 0))
	t.Terms = r.terms
	t.AllNodes = r.nodes != nil
	for _, c := range slices.Concat(template.Containers, template.InitContainers) {
		t.Images = lists.AppendNew(t.Images, c.Image)
	}
	for _, pod := range pods {
		if failing := inspect.Failing(pod); len(failing) > 0 {
			t.Kubelet = cmp.Or(t.Kubelet, failing[0].Message)
			t.Pause = cmp.Or(t.Pause, r.pauseOf(ctx, pod))
		}
	}
	return t
}

// pauseOf returns the pause that a pod reports, or nil.
func (r *Reader) pauseOf(ctx context.Context, pod *corev1.Pod) *view.Pause {
	pause := cluster.PauseOf(pod)
	if pause == nil || r.controllerDown {
		return nil
	}
	revision := workload.RevisionOf(pod)
	if _, known := r.rollbacks[revision]; !known {
		r.rollbacks[revision] = cluster.RollbackFrom(ctx, r.c.Client, pod)
	}
	pause.Rollback = r.rollbacks[revision]
	return pause
}

// addOld adds the old pods, which of them are kept, and the nodes that have pulled ahead. pods may include the new ones, and those of
// other workloads with the same labels.
func (r *Reader) addOld(ctx context.Context, t *view.Tree, pods []corev1.Pod, isNew func(*corev1.Pod) bool) {
	for i := range pods {
		pod := &pods[i]
		if cluster.OwnerOf(pod) != r.target.String() || isNew(pod) || gate.Kept(pod) || inspect.Finished(pod) {
			continue
		}
		old := view.TreePod{Namespace: pod.Namespace, Name: pod.Name, State: view.TreeOld, Reason: pod.Spec.NodeName, Created: pod.CreationTimestamp.Time}
		if pod.DeletionTimestamp != nil {
			old.State = view.TreeStopping
		}
		t.Old = append(t.Old, old)
	}
	slices.SortFunc(t.Old, func(a, b view.TreePod) int { return cmp.Compare(a.Name, b.Name) })
	t.PulledNodes = holds.PulledNodesOf(r.target, pods)
	kept := lists.Filter(pods, func(p corev1.Pod) bool { return gate.Kept(&p) && cluster.OwnerOf(&p) == r.target.String() })
	if t.HeldDeletion = holds.DeletionOfOne(ctx, r.c.Client, kept, r.reasons); t.HeldDeletion != nil {
		addKept(&t.Branches, kept)
		holds.NoteSuccessors(t.Held, []view.HeldDeletion{*t.HeldDeletion})
	}
}

// OfRollout returns the tree of a Deployment or an Argo Rollout.
func (r *Reader) OfRollout(ctx context.Context, world progress.World) view.Tree {
	t := r.ofWorkload(ctx, &world.Workload.Template.Spec, world.NewPods(), int(world.Workload.Replicas))
	r.addOld(ctx, &t, world.Pods, world.IsNew())
	world.Pause = t.Pause
	world.HeldDeletion = t.HeldDeletion
	world.Accounts = t.Accounts
	world.HoldOf = r.reasons.OfPod
	rollout := world.State(r.now)
	rollout.Started = r.Started
	rollout.PulledNodes = t.PulledNodes
	rollout.Runs = t.Images
	t.Rollout = &rollout
	t.State = rollout.State
	return t
}

// WatchPodsOf watches the pods of a StatefulSet or a DaemonSet until ctx ends.
func (r *Reader) WatchPodsOf(ctx context.Context, object client.Object) (cache.Store, error) {
	labelled, err := metav1.LabelSelectorAsSelector(workload.SelectorOf(object))
	if err != nil {
		return nil, fmt.Errorf("reading the selector of %s: %w", r.target, err)
	}
	pods, err := informer.Synced(ctx, r.c.Client, &corev1.PodList{}, client.InNamespace(r.c.Namespace), client.MatchingLabelsSelector{Selector: labelled})
	if err != nil {
		return nil, fmt.Errorf("listing the pods of %s: %w", r.target, err)
	}
	return pods, nil
}

// OfInPlace returns the tree of a StatefulSet or a DaemonSet. pods has at least its own.
func (r *Reader) OfInPlace(ctx context.Context, object client.Object, pods []*corev1.Pod) view.Tree {
	set, isSet := workload.As[workload.Set](object)
	counts := workload.CountsOf(object)
	isNew := func(pod *corev1.Pod) bool { return metav1.IsControlledBy(pod, object) && isSet && set.IsUpdated(pod) }
	newPods := lists.Filter(pods, func(pod *corev1.Pod) bool { return isNew(pod) && pod.DeletionTimestamp == nil })
	t := r.ofWorkload(ctx, workload.PodsIn(object), newPods, int(counts.Wanted))
	r.addOld(ctx, &t, lists.Map(pods, func(pod *corev1.Pod) corev1.Pod { return *pod }), isNew)
	switch {
	case counts.Observed && counts.Updated >= counts.Wanted && min(counts.Ready, counts.Available) >= counts.Wanted:
		t.State = view.Done
	case t.HeldDeletion != nil:
		t.State = stateOfHeldDeletion(object)
	case t.Pause != nil:
		t.State = view.PausedState
	default:
		t.State = stateOfBranches(t.Branches)
	}
	return t
}

// stateOfHeldDeletion returns the state of a StatefulSet or a DaemonSet whose old pods Pace keeps.
func stateOfHeldDeletion(workload client.Object) string {
	if cluster.PausedBy(workload) != "" {
		return view.PausedState
	}
	return view.HeldState
}

// ofPool returns the tree of a node pool. The watched nodes are those of the pool, and all has the pods of the cluster.
func (r *Reader) ofPool(pool cluster.Pool, all cache.Store) view.Tree {
	pods := r.builder.PoolPods(pool.Next, informer.Items[corev1.Pod](all))
	t := r.newTree(pods, func(s view.ScaleUp) bool { return s.Name == pool.Name })
	t.Wanted = len(pods)
	t.Branches = r.builder.Pool(r.withReasons(pods))
	t.Accounts = r.accounts(oneOfEachWorkload(pods)...)
	for _, node := range informer.Items[corev1.Node](r.nodes) {
		if hold, held := cluster.HeldNode(node); held {
			t.HeldNodes = append(t.HeldNodes, hold)
		}
	}
	slices.SortFunc(t.HeldNodes, func(a, b view.HeldNode) int { return cmp.Compare(a.Name, b.Name) })
	t.State = stateOfBranches(t.Branches)
	nodesReady := !slices.ContainsFunc(t.Nodes, func(n view.TreeNode) bool { return n.State != view.TreeReady })
	if nodesReady && !slices.ContainsFunc(t.Pods(), func(p view.TreePod) bool { return p.State != view.TreeReady }) {
		t.State = view.Done
	}
	return t
}

func oneOfEachWorkload(pods []*corev1.Pod) []*corev1.Pod {
	byOwner := map[workload.Owner]*corev1.Pod{}
	for _, pod := range pods {
		byOwner[workload.OwnerOf(pod)] = pod
	}
	return slices.Collect(maps.Values(byOwner))
}

// stateOfBranches returns the state of a tree that is not done. It is held if every pod that is not ready waits for Pace.
func stateOfBranches(b view.Branches) string {
	unready := lists.Filter(b.Pods(), func(p view.TreePod) bool { return p.State != view.TreeReady })
	if len(unready) > 0 && !slices.ContainsFunc(unready, func(p view.TreePod) bool { return p.State != view.TreeHeld }) {
		return view.HeldState
	}
	return view.Progressing
}
