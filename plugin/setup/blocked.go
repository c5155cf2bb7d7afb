package setup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Blocked returns what would wait for ever without Pace: new nodes that come with Pace's taint or wait for its condition,
// and Argo Rollouts that ask Pace before a step. Its edits are in a safe order.
func Blocked(ctx context.Context, c *cluster.Cluster) (view.Blockers, error) {
	nodes, err := cluster.List[corev1.Node](ctx, c.Client, "nodes", &corev1.NodeList{}, nil)
	if err != nil {
		return view.Blockers{}, err
	}
	b := blockerSearch{cluster: c, nodes: nodes}
	policies := schema.GroupVersionKind{Group: "admissionregistration.k8s.io", Version: "v1", Kind: "MutatingAdmissionPolicy"}
	err = cmp.Or(b.addNodePools(ctx),
		b.addMentions(ctx, policies, "pullpace-hold-nodes", v1alpha1.Taint, "puts "+v1alpha1.Taint+" on every new node, so without Pace new nodes stay unschedulable"))
	b.addRegisteredNodes()
	b.addKubelets(ctx)
	taints := len(b.blockers.Blocked) // all so far are about the taint, which the failsafe takes off too
	err = cmp.Or(err, b.addMentions(ctx, readinessRuleKind(), "pull-budget", v1alpha1.ConditionPullBudgetGranted,
		"waits for the condition "+v1alpha1.ConditionPullBudgetGranted+", which only Pace sets, so without Pace new nodes stay unschedulable"), b.addRollouts(ctx))
	b.blockers.FailsafeFrees = taints > 0 && taints == len(b.blockers.Blocked)
	return b.blockers, err
}

func readinessRuleKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "readiness.node.x-k8s.io", Version: "v1alpha1", Kind: "NodeReadinessRule"}
}

// ReadinessRules returns the names of the NodeReadinessRules that wait for Pace's node condition, as far as the user may list them.
func ReadinessRules(ctx context.Context, c *cluster.Cluster) (names []string, err error) {
	b := blockerSearch{cluster: c}
	err = b.eachMention(ctx, readinessRuleKind(), v1alpha1.ConditionPullBudgetGranted, func(rule *unstructured.Unstructured) {
		names = append(names, rule.GetName())
	})
	return names, err
}

// blockerSearch collects what Blocked returns.
type blockerSearch struct {
	cluster  *cluster.Cluster
	nodes    []corev1.Node
	blockers view.Blockers
}

func (b *blockerSearch) add(why string, edits ...string) {
	b.blockers.Blocked = append(b.blockers.Blocked, why)
	b.blockers.Edits = append(b.blockers.Edits, edits...)
}

// addNodePools adds NodePools whose nodes come with the taint. Without the taint, Karpenter would replace all nodes of
// the pool, so the first edit stops that.
func (b *blockerSearch) addNodePools(ctx context.Context) error {
	pools, err := cluster.KarpenterPools(ctx, b.cluster.Client)
	for _, pool := range pools {
		if !pool.Registers() {
			continue
		}
		drifts := len(pool.Among(b.nodes))
		b.add(fmt.Sprintf("NodePool %s declares the startup taint %s, so without Pace its new nodes stay unschedulable. Removing the taint makes its nodes drift (%d), and Karpenter then replaces them unless a disruption budget prevents it",
			pool.Name, v1alpha1.Taint, drifts), append([]string{pool.StopDrift()}, pool.Withdraw()...)...)
		b.blockers.Later = append(b.blockers.Later, fmt.Sprintf("NodePool %s: remove the disruption budget for Drifted when its %d nodes may be replaced, and keep its other budgets", pool.Name, drifts))
	}
	return err
}

// addMentions adds the objects of a kind whose spec has a text. Only the object that is named like Pace's sample is to be
// deleted, because any other may also do things that the cluster needs.
func (b *blockerSearch) addMentions(ctx context.Context, kind schema.GroupVersionKind, sample, text, does string) error {
	return b.eachMention(ctx, kind, text, func(obj *unstructured.Unstructured) {
		edit := shell.Command("kubectl delete %s %s", strings.ToLower(kind.Kind), obj.GetName())
		if obj.GetName() != sample {
			edit = "remove " + text + " from its manifest. Only if it does nothing else, run: " + edit
		}
		b.add(kind.Kind+" "+obj.GetName()+" "+does, edit)
	})
}

// addRollouts adds the Argo Rollouts that use a template of Pace.
func (b *blockerSearch) addRollouts(ctx context.Context) error {
	templates, err := madeByPace(ctx, b.cluster.Client, gateTemplates)
	err = cluster.Unseen(err, &b.blockers.Unknown, "whether Rollouts use Pace's analysis step, because you lack the permission to list ClusterAnalysisTemplates")
	for _, t := range templates {
		used := fmt.Sprintf(`"templateName":%q`, t.GetName())
		err := b.eachMention(ctx, gateTemplates.GroupVersion().WithKind(workload.RolloutKind), used, func(obj *unstructured.Unstructured) {
			b.add(fmt.Sprintf("rollout %s/%s uses Pace's analysis template %s, so without Pace it would wait forever", obj.GetNamespace(), obj.GetName(), t.GetName()),
				fmt.Sprintf("remove the analysis step %s: %s", t.GetName(), shell.Command("kubectl edit rollout %s -n %s", obj.GetName(), obj.GetNamespace())))
		})
		if err != nil {
			return err
		}
	}
	return err
}

// eachMention calls found for each object of a kind whose spec has a text. It notes a kind that the user may not list.
func (b *blockerSearch) eachMention(ctx context.Context, kind schema.GroupVersionKind, text string, found func(obj *unstructured.Unstructured)) error {
	list, err := cluster.Objects(ctx, b.cluster.Client, kind)
	err = cluster.Unseen(err, &b.blockers.Unknown, "whether a "+kind.Kind+" depends on Pace, because you lack the permission to list them")
	for i := range list {
		if strings.Contains(v1alpha1.Mark(list[i].Object["spec"]), text) {
			found(&list[i])
		}
	}
	return err
}

// addRegisteredNodes adds nodes that came with the taint, though neither Pace nor a NodePool gave it to them. Further
// nodes will come with it too.
func (b *blockerSearch) addRegisteredNodes() {
	var names []string
	for i := range b.nodes {
		n := &b.nodes[i]
		_, ours := n.Annotations[v1alpha1.AnnotationHoldUntil]
		pool := n.Labels[inspect.LabelNodePool]
		declared := pool != "" && slices.ContainsFunc(b.blockers.Blocked, func(why string) bool { return strings.HasPrefix(why, "NodePool "+pool+" ") })
		if !ours && !declared && gate.NodeHeld(n) {
			names = append(names, n.Name)
		}
	}
	if len(names) > 0 {
		b.add(fmt.Sprintf("%s registered with the taint %s, so new nodes will have it too (from --register-with-taints, or the node group's template)", nodeNames(names), v1alpha1.Taint),
			"remove "+v1alpha1.Taint+" from the configuration that creates these nodes, then run: kubectl taint nodes --all "+v1alpha1.Taint+"-")
	}
}

// addKubelets asks one kubelet of each pool, that of the newest node, whether it registers its node with the taint.
func (b *blockerSearch) addKubelets(ctx context.Context) {
	if b.cluster.Kubelet == nil {
		return
	}
	var names, samples []string
	pools := sets.New[string]()
	for _, n := range slices.SortedFunc(slices.Values(b.nodes), func(x, y corev1.Node) int { return y.CreationTimestamp.Compare(x.CreationTimestamp.Time) }) {
		if pool := cluster.PoolOfNode(&n); !pools.Has(pool) {
			pools.Insert(pool)
			samples = append(samples, n.Name)
		}
	}
	known, err := capture.AskSomeKubelets(ctx, b.cluster, samples)
	if err != nil {
		b.blockers.Unknown = append(b.blockers.Unknown, "whether kubelets register with the taint, because reading their configuration requires the get permission on nodes/proxy")
	}
	for name, config := range known {
		if slices.ContainsFunc(config.RegisterWithTaints, func(t corev1.Taint) bool { return t.Key == v1alpha1.Taint }) {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		b.add(fmt.Sprintf("the kubelet of %s registers its node with the taint %s", nodeNames(names), v1alpha1.Taint),
			"remove "+v1alpha1.Taint+" from registerWithTaints of these kubelets and from the configuration that creates such nodes")
	}
}

func nodeNames(names []string) string {
	slices.Sort(names)
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + prose.Few(names, 5)
}
