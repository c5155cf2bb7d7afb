package differential

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// statusInterval is how often the controller of this test reads the status of cluster-autoscaler.
const statusInterval = 5 * time.Second

// autoscalers has the objects of Karpenter and cluster-autoscaler.
type autoscalers struct {
	world *model.World
	// claims are those without a node, the oldest first. made counts all that there were.
	claims    map[model.PoolID][]*unstructured.Unstructured
	made      map[model.PoolID]int
	changes   []claimChange // since the last watch
	statusDue time.Duration // when the controller reads a status that may have changed; negative: none has
}

type claimChange struct {
	claim *unstructured.Unstructured
	node  model.NodeID // that has registered for it; None: the claim is new
}

func scalesBy(p *scenario.NodePool, kind scenario.AutoscalerType) bool {
	return p.Autoscaler != nil && p.Autoscaler.Type == kind
}

// newAutoscalers returns the objects that a new leader lists.
func newAutoscalers(w *model.World) *autoscalers {
	a := &autoscalers{world: w, claims: map[model.PoolID][]*unstructured.Unstructured{}, made: map[model.PoolID]int{}}
	for id := range model.PoolID(len(w.Spec().NodePools)) {
		a.follow(id)
	}
	a.statusDue = 0
	return a
}

// follow takes in that a node of a pool was ordered, has joined or has left.
func (a *autoscalers) follow(id model.PoolID) {
	pool := &a.world.Spec().NodePools[id]
	if scalesBy(pool, scenario.ClusterAutoscaler) && a.statusDue < 0 {
		a.statusDue = a.world.Now().Truncate(statusInterval) + statusInterval
	}
	if !scalesBy(pool, scenario.Karpenter) {
		return
	}
	coming := a.world.Pool(id).Coming
	for ; len(a.claims[id]) > coming; a.claims[id] = a.claims[id][1:] {
		a.changes = append(a.changes, claimChange{claim: a.claims[id][0], node: model.NodeID(a.world.Nodes() - 1)})
	}
	for ; len(a.claims[id]) < coming; a.made[id]++ {
		claim := nodeClaimObject(pool, claimName(id, a.made[id]), a.world.ZoneOfComing(id, len(a.claims[id])))
		a.claims[id] = append(a.claims[id], claim)
		a.changes = append(a.changes, claimChange{claim: claim, node: model.None})
	}
}

// listNodePools passes the NodePools to a new tracker.
func (a *autoscalers) listNodePools(tracker *tracking.Tracker) (events []engine.Event) {
	for _, pool := range a.world.Spec().NodePools {
		if scalesBy(&pool, scenario.Karpenter) {
			events = append(events, tracker.NodePool(clock(a.world.Now()), nodePoolObject(&pool))...)
		}
	}
	return events
}

// watchClaims passes new NodeClaims to the tracker, and the nodes that have registered for others, in the order in which they came.
func (c *cluster) watchClaims() (events []engine.Event) {
	for _, change := range c.autoscalers.changes {
		claim := change.claim
		if change.node != model.None {
			events = append(events, c.watchNode(change.node)...)
			claim.Object["status"].(map[string]any)["nodeName"] = nodeName(change.node)
		}
		events = append(events, c.tracker.NodeClaim(clock(c.world.Now()), claim.DeepCopy())...)
	}
	c.autoscalers.changes = nil
	return events
}

// readStatus passes the status of cluster-autoscaler to the tracker, if a read is due.
func (a *autoscalers) readStatus(tracker *tracking.Tracker) []engine.Event {
	if a.statusDue < 0 || a.world.Now() < a.statusDue {
		return nil
	}
	a.statusDue = -1
	status := statusObject(a.world)
	if status == nil {
		return nil
	}
	return tracker.AutoscalerStatus(clock(a.world.Now()), inspect.AutoscalerStatusOf(status))
}

// poolLabels returns the labels that all nodes of a pool have.
func poolLabels(pool *scenario.NodePool) map[string]string {
	labels := map[string]string{"eks.amazonaws.com/nodegroup": pool.Name}
	if scalesBy(pool, scenario.Karpenter) {
		labels = map[string]string{inspect.LabelNodePool: pool.Name}
	}
	for key, values := range pool.Labels {
		labels[key] = values[0]
	}
	return labels
}

// nodePoolObject returns a NodePool whose requirements allow all values of the pool's labels.
func nodePoolObject(pool *scenario.NodePool) *unstructured.Unstructured {
	requirements := []any{requirement(corev1.LabelTopologyZone, pool.Zones)}
	for _, key := range slices.Sorted(maps.Keys(pool.Labels)) {
		requirements = append(requirements, requirement(key, pool.Labels[key]))
	}
	out := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"limits":   map[string]any{"nodes": strconv.Itoa(pool.Autoscaler.Max)},
		"template": map[string]any{"spec": map[string]any{"requirements": requirements}},
	}}}
	out.SetGroupVersionKind(inspect.NodePoolKind())
	out.SetName(pool.Name)
	return out
}

func requirement(key string, values []string) any {
	var list []any
	for _, value := range values {
		list = append(list, value)
	}
	return map[string]any{"key": key, "operator": "In", "values": list}
}

// nodeClaimObject returns a NodeClaim that is launched.
func nodeClaimObject(pool *scenario.NodePool, name, zone string) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{
		"providerID":  "test://" + name,
		"allocatable": map[string]any{"pods": strconv.Itoa(pool.PodsPerNode)},
	}}}
	labels := poolLabels(pool)
	labels[corev1.LabelTopologyZone] = zone
	out.SetGroupVersionKind(inspect.NodeClaimKind())
	out.SetName(name)
	out.SetLabels(labels)
	return out
}

// statusObject returns the ConfigMap of cluster-autoscaler, or nil if there is none to read.
func statusObject(w *model.World) *corev1.ConfigMap {
	var groups strings.Builder
	nodes := 0
	for id, pool := range w.Spec().NodePools {
		state := w.Pool(model.PoolID(id))
		nodes += state.Nodes
		if scalesBy(&pool, scenario.ClusterAutoscaler) && !pool.Autoscaler.StatusUnavailable {
			fmt.Fprintf(&groups, "- {name: %s, health: {nodeCounts: {registered: {total: %d}}, cloudProviderTarget: %d, maxSize: %d}}\n",
				pool.Name, state.Nodes, state.Nodes+state.Coming, pool.Autoscaler.Max)
		}
	}
	if groups.Len() == 0 {
		return nil
	}
	text := fmt.Sprintf("autoscalerStatus: Running\nclusterWide: {health: {nodeCounts: {registered: {total: %d}}}}\nnodeGroups:\n%s", nodes, &groups)
	return &corev1.ConfigMap{Data: map[string]string{"status": text}}
}
