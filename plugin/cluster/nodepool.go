package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/kubectl/pkg/drain"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// PoolOfNode returns the label that names the pool of a node, as key=value. It is empty if the node has none.
func PoolOfNode(n *corev1.Node) string {
	for _, key := range inspect.PoolLabels() {
		if value := n.Labels[key]; value != "" {
			return key + "=" + value
		}
	}
	return ""
}

// Pool is a group of nodes that are created alike.
type Pool struct {
	Name    string
	By      string               // how the pool is known: "Karpenter NodePool", or the label that its nodes share
	Label   string               // has the name of the pool on its nodes
	Nodes   []corev1.Node        // the present nodes
	Next    inspect.NodeTemplate // what its next node will look like
	Most    *int64               // limits.nodes of a Karpenter NodePool; nil: any number
	Unknown []string             // what could not be found out, in words
}

// Has reports whether a node belongs to the pool.
func (p Pool) Has(n *corev1.Node) bool { return n.Labels[p.Label] == p.Name }

// PoolOf finds a NodePool of Karpenter by name. If there is none, it takes the nodes that have the name as value of the
// label. Without a label it tries all known ones.
func PoolOf(ctx context.Context, c client.Reader, name, label string) (Pool, error) {
	pool := Pool{Name: name}
	nodes, err := List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	if err != nil {
		return pool, err
	}
	var declared []KarpenterPool
	if label == "" || label == inspect.LabelNodePool {
		declared, err = KarpenterPools(ctx, c)
		if err = Unseen(err, &pool.Unknown, "the settings of Karpenter NodePools, because you lack the permission to list them"); err != nil {
			return pool, err
		}
	}
	if i := slices.IndexFunc(declared, func(p KarpenterPool) bool { return p.Name == name }); i >= 0 {
		pool.By, pool.Label, pool.Most = view.Karpenter, inspect.LabelNodePool, declared[i].Most
		pool.Nodes = declared[i].Among(nodes)
		pool.Next = declared[i].nextNode(pool.Nodes)
		if len(pool.Nodes) == 0 {
			pool.Unknown = append(pool.Unknown, "the labels that the cloud provider adds to nodes. The pool has no nodes yet, so DaemonSets that select those labels are not counted")
		}
		return pool, nil
	}
	keys := inspect.PoolLabels()
	if label != "" {
		keys = []string{label}
	}
	for _, key := range keys {
		if pool.Nodes = withLabel(nodes, key, name); len(pool.Nodes) > 0 {
			pool.By, pool.Label, pool.Next = "label "+key, key, (KarpenterPool{Name: name}).nextNode(pool.Nodes)
			return pool, nil
		}
	}
	return pool, unknownPool(name, keys, nodes, declared)
}

func withLabel(nodes []corev1.Node, key, value string) []corev1.Node {
	return lists.Filter(nodes, func(n corev1.Node) bool { return n.Labels[key] == value })
}

func unknownPool(name string, keys []string, nodes []corev1.Node, declared []KarpenterPool) error {
	there := sets.New(lists.Map(declared, func(p KarpenterPool) string { return p.Name })...)
	for i := range nodes {
		for _, key := range keys {
			there.Insert(nodes[i].Labels[key])
		}
	}
	if there.Delete(""); len(there) == 0 {
		return fmt.Errorf("no node has a known pool label (Karpenter NodePools, or %s); use --pool-label to name the label that the nodes of %s share",
			strings.Join(keys, ", "), name)
	}
	return fmt.Errorf("there is no node pool %q; the pools are %s. A node group without nodes cannot be found, so use a similar one, or name another label with --pool-label",
		name, prose.Few(sets.List(there), 10))
}

// KarpenterPool is what a NodePool of Karpenter says.
type KarpenterPool struct {
	Name      string
	Most      *int64               // limits.nodes; nil: any number
	Template  inspect.NodeTemplate // the nodes that it creates
	Paused    bool                 // Pace keeps Karpenter from replacing its nodes, with a disruption budget
	Ours      int                  // the index of Pace's disruption budget; -1 if somebody removed it
	Bound     int                  // how many nodes that budget lets Karpenter replace at once
	Unbounded bool                 // its owner wrote an empty list of budgets
	Budgets   int                  // how many disruption budgets the NodePool has
}

// Registers reports whether new nodes come with Pace's taint.
func (p KarpenterPool) Registers() bool {
	return slices.ContainsFunc(slices.Concat(p.Template.StartupTaints, p.Template.Taints), isOurTaint)
}

func isOurTaint(t corev1.Taint) bool { return t.Key == v1alpha1.Taint }

// Among returns the nodes that belong to the pool.
func (p KarpenterPool) Among(nodes []corev1.Node) []corev1.Node {
	return withLabel(nodes, inspect.LabelNodePool, p.Name)
}

// KarpenterPools returns the NodePools of Karpenter, sorted by name. There are none if Karpenter is not installed.
func KarpenterPools(ctx context.Context, c client.Reader) ([]KarpenterPool, error) {
	list, err := Objects(ctx, c, inspect.NodePoolKind())
	if err != nil {
		return nil, err
	}
	var out []KarpenterPool
	for i := range list {
		pool, err := readPool(&list[i])
		if err != nil {
			return nil, err
		}
		out = append(out, pool)
	}
	slices.SortFunc(out, func(a, b KarpenterPool) int { return cmp.Compare(a.Name, b.Name) })
	return out, nil
}

// readPool decodes a NodePool.
func readPool(obj *unstructured.Unstructured) (KarpenterPool, error) {
	pool := KarpenterPool{Name: obj.GetName(), Paused: gate.DisruptionPaused(obj)}
	pool.Ours, pool.Budgets = gate.PausedBudget(obj)
	pool.Unbounded, pool.Bound = gate.Unbounded(obj), gate.DisruptionBound(obj)
	var err error
	if pool.Template, err = inspect.NodePoolTemplate(obj); err != nil {
		return pool, err
	}
	limits, _, err := unstructured.NestedMap(obj.Object, "spec", "limits")
	if err != nil {
		return pool, fmt.Errorf("reading NodePool %q: %w", pool.Name, err)
	}
	if value, ok := limits["nodes"]; ok {
		limit, err := resource.ParseQuantity(fmt.Sprint(value))
		if err != nil {
			return pool, fmt.Errorf("reading limits.nodes of NodePool %q: %w", pool.Name, err)
		}
		pool.Most = new(limit.Value())
	}
	return pool, nil
}

// nextNode returns what the next node will look like: like the youngest one, with the taints that the pool declares and
// without temporary ones.
func (p KarpenterPool) nextNode(present []corev1.Node) inspect.NodeTemplate {
	if len(present) == 0 {
		return p.Template
	}
	youngest := slices.MaxFunc(present, func(a, b corev1.Node) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(b.Name, a.Name))
	})
	t := inspect.TemplateOfNode(&youngest)
	t.Name, t.Labels = "", maps.Clone(t.Labels)
	delete(t.Labels, corev1.LabelHostname)
	t.StartupTaints = p.Template.StartupTaints
	t.Taints = slices.DeleteFunc(t.Taints, func(taint corev1.Taint) bool {
		return hasTaint(t.StartupTaints, taint) || slices.ContainsFunc(temporaryTaints, func(prefix string) bool { return strings.HasPrefix(taint.Key, prefix) })
	})
	for _, taint := range p.Template.Taints {
		if !hasTaint(t.Taints, taint) {
			t.Taints = append(t.Taints, taint)
		}
	}
	return t
}

func hasTaint(taints []corev1.Taint, one corev1.Taint) bool {
	return slices.ContainsFunc(taints, func(t corev1.Taint) bool { return t.MatchTaint(&one) })
}

// temporaryTaints are prefixes of taints that a node only has until it is ready, or while it is drained or unhealthy.
var temporaryTaints = []string{
	"node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "karpenter.sh/", "ToBeDeletedByClusterAutoscaler", "DeletionCandidateOfClusterAutoscaler",
	"ignore-taint.cluster-autoscaler.kubernetes.io/",
}

// The following methods return commands for a person. A changed template makes all nodes drift, so StopDrift must run
// before Declare.

// StopDrift keeps Karpenter from replacing drifted nodes.
func (p KarpenterPool) StopDrift() string {
	return p.patch(`{"op":"add","path":"/spec/disruption/budgets/-","value":{"nodes":"0","reasons":["Drifted"]}}`)
}

// Declare makes new nodes come with Pace's taint.
func (p KarpenterPool) Declare() string {
	taint := fmt.Sprintf(`{"key":%q,"effect":"NoSchedule"}`, v1alpha1.Taint)
	if len(p.Template.StartupTaints) == 0 {
		return p.patch(`{"op":"add","path":"/spec/template/spec/startupTaints","value":[` + taint + `]}`)
	}
	return p.patch(`{"op":"add","path":"/spec/template/spec/startupTaints/-","value":` + taint + `}`)
}

// Withdraw removes Pace's taint from the template.
func (p KarpenterPool) Withdraw() []string {
	var edits []string
	for _, field := range []struct {
		name   string
		taints []corev1.Taint
	}{{"startupTaints", p.Template.StartupTaints}, {"taints", p.Template.Taints}} {
		if i := slices.IndexFunc(field.taints, isOurTaint); i >= 0 {
			path := fmt.Sprintf("/spec/template/spec/%s/%d", field.name, i)
			edits = append(edits, p.patch(fmt.Sprintf(`{"op":"test","path":"%s/key","value":%q},{"op":"remove","path":%q}`, path, v1alpha1.Taint, path)))
		}
	}
	return edits
}

// Resume removes Pace's disruption budget and its annotation. If no budget is left it removes the list too, because
// Karpenter uses its default only without a list.
func (p KarpenterPool) Resume() string {
	mark := fmt.Sprintf(`{"op":"remove","path":"/metadata/annotations/%s"}`, strings.ReplaceAll(v1alpha1.AnnotationDisruption, "/", "~1"))
	switch {
	case p.Ours < 0:
		return p.patch(mark)
	case p.Budgets == 1 && !p.Unbounded:
		onlyOurs := fmt.Sprintf(`,{"op":"test","path":"/spec/disruption/budgets","value":[{"nodes":"%d"}]}`, p.Bound)
		return p.patch(mark + onlyOurs + `,{"op":"remove","path":"/spec/disruption/budgets"}`)
	}
	path := fmt.Sprintf("/spec/disruption/budgets/%d", p.Ours)
	return p.patch(fmt.Sprintf(`%s,{"op":"test","path":%q,"value":{"nodes":"%d"}},{"op":"remove","path":%q}`, mark, path, p.Bound, path))
}

func (p KarpenterPool) patch(operations string) string {
	return shell.Command("kubectl patch nodepool %s --type json -p [%s]", p.Name, operations)
}

// DrainFlags are flags of `kubectl drain`.
type DrainFlags struct {
	Force              bool // delete pods that nobody makes anew
	DeleteEmptyDirData bool // move pods whose emptyDir volumes are lost then
	GracePeriodSeconds int  // for each pod; negative: as the pod says
}

// Drainable returns an error if `kubectl drain` would refuse to drain the node. The error names the flag that allows it.
func (c *Cluster) Drainable(ctx context.Context, node string, flags DrainFlags) error {
	_, errs := c.drainer(ctx, flags).GetPodsForDeletion(node)
	return errors.Join(errs...)
}

// Drain evicts all pods of a node as `kubectl drain` does, and returns when they have ended. It waits for
// PodDisruptionBudgets as long as ctx lets it.
func (c *Cluster) Drain(ctx context.Context, node string, flags DrainFlags) error {
	drainer := c.drainer(ctx, flags)
	pods, errs := drainer.GetPodsForDeletion(node)
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	return drainer.DeleteOrEvictPods(pods.Pods())
}

func (c *Cluster) drainer(ctx context.Context, flags DrainFlags) *drain.Helper {
	return &drain.Helper{
		Ctx: ctx, Client: c.Kubernetes, Out: io.Discard, ErrOut: io.Discard, ChunkSize: 500, EvictErrorRetryDelay: 5 * time.Second,
		IgnoreAllDaemonSets: true, Force: flags.Force, DeleteEmptyDirData: flags.DeleteEmptyDirData, GracePeriodSeconds: flags.GracePeriodSeconds,
	}
}
