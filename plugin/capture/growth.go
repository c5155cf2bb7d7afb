package capture

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/internal/kube/inspect"
	kubeworkload "github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/plugin/internal/draft"
	"github.com/pullpace/pace/plugin/internal/guess"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// MaxNodes is the most that a scenario accepts.
const MaxNodes = 500_000

// grow adds nodes to all pools in proportion, and pods for them to run.
func (s *capture) grow() error {
	from := view.Sum(s.pools, func(p *pool) int { return p.size })
	to := cmp.Or(s.plan.GrowTo, int(math.Round(float64(from)*s.plan.GrowBy)))
	switch {
	case to <= from || from == 0:
		return fmt.Errorf("a cluster of %s cannot grow to %d; ask for more nodes, as with --grow-to %d", view.Noun(from, "usable node"), to, 2*max(from, 1))
	case to > MaxNodes:
		return fmt.Errorf("a cluster of %s cannot grow to %d: a scenario has at most %d nodes", view.Noun(from, "usable node"), to, MaxNodes)
	}
	s.timelineComment = fmt.Sprintf("The cluster grows from %d to %d nodes.", from, to)
	seen, added := 0, 0
	for _, p := range s.pools { // rounding the running total makes the pools add up
		seen += p.size
		if p.added = seen*(to-from)/from - added; p.added > 0 {
			s.timeline = append(s.timeline, draft.Event{AddNodes: &draft.AddNodes{Pool: p.name, Count: p.added}})
			added += p.added
		}
	}
	before, after := 0, 0 // pods
	var limited []string
	for _, w := range s.sortedWorkloads() {
		replicas := w.maximum
		if w.batch {
			replicas = s.batchSize(w)
		}
		if replicas == 0 && (w.owner.Kind == deploymentKind || w.owner.Kind == kubeworkload.RolloutKind) {
			replicas = divideUp(w.replicas*to, from)
		}
		if most, why := s.mostReplicas(w); replicas > max(most, w.replicas) {
			replicas = most
			limited = append(limited, w.name+": "+why)
		}
		if replicas > w.replicas && mayBeTiedToANode(w) && s.decideFor(w, guess.NodeSelectors, guess.High).Side == guess.Low {
			replicas = w.replicas
		}
		replicas = s.autoscaled(w, replicas, from, to)
		if w.owner.Kind != daemonSetKind {
			before += w.replicas
			after += max(replicas, w.replicas)
		}
		if replicas > w.replicas {
			s.timeline = append(s.timeline, draft.Event{Scale: &draft.Scale{Workload: w.name, Replicas: replicas}})
		}
	}
	s.fillNodes(max(divideUp(before, from), divideUp(after, to)))
	s.assumeGrowth(limited)
	return nil
}

func (s *capture) assumeGrowth(limited []string) {
	s.assume(scenario.Assumption{
		Code: "Growth", Weight: scenario.Assumed, Action: editTimeline,
		Message: "New nodes join at once and without images. Deployments and Rollouts grow by the same factor, and other services keep their size.",
	})
	s.assumeOf("workload", scenario.Assumption{
		Code: "LimitedGrowth", Weight: scenario.Assumed, Action: editTimeline, Objects: limited,
		Message: "The growth of %s is limited.",
	})
}

// podRange is the least and the most pods that an autoscaler allows.
type podRange struct {
	fewest int
	most   int
}

// autoscaled returns the pods of a workload that may grow to a number while the nodes grow. The growth with the nodes is the event,
// and only the rest is a guess: from 40 nodes to 200, an autoscaler for 2 to 100 pods gives 10 or 100.
func (s *capture) autoscaled(w *workload, most, fromNodes, toNodes int) int {
	if w.scaled == nil {
		return most
	}
	withNodes := divideUp(max(w.scaled.fewest, 1)*toNodes, fromNodes)
	if withNodes < most && s.decideFor(w, guess.AutoscalerMaximum, guess.High).Side == guess.Low {
		return withNodes
	}
	return most
}

// sizeAutoscaled decides how many pods autoscalers have started before an event that adds no nodes.
func (s *capture) sizeAutoscaled() {
	for _, w := range s.sortedWorkloads() {
		if w.scaled == nil || w.batch {
			continue
		}
		possible, _ := s.mostReplicas(w)
		possible = min(possible, kubeletMaxPods*view.Sum(s.pools, func(p *pool) int { return p.size }))
		most := max(min(w.scaled.most, possible), w.replicas)
		if w.scaled.fewest >= most {
			continue
		}
		usual := guess.High
		if w.replicas == w.scaled.fewest {
			usual = guess.Low
		}
		w.replicas = most
		if s.decideFor(w, guess.AutoscalerMaximum, usual).Side == guess.Low {
			w.replicas = w.scaled.fewest
		}
	}
}

// mostReplicas returns how far a workload can grow, and why.
func (s *capture) mostReplicas(w *workload) (most int, why string) {
	most = math.MaxInt
	limit := func(replicas int, reason string) {
		if replicas < most {
			most, why = replicas, reason
		}
	}
	if w.ceiling > 0 {
		limit(w.ceiling, "the maximum of its autoscaler")
	}
	nodes, zones := 0, sets.New[string]()
	for _, p := range s.pools {
		if w.mayUse(p) {
			nodes += p.size + p.added
			zones = zones.Union(p.zones)
		}
	}
	if w.isOncePer(corev1.LabelHostname) {
		limit(nodes, "one pod per node")
	}
	if w.isOncePer(corev1.LabelTopologyZone) && len(zones) > 0 {
		limit(len(zones), "one pod per zone")
	}
	if !w.observed && !w.batch && isPinned(&w.sample.Spec) {
		limit(max(w.replicas, 1), "pinned to named nodes")
	}
	if s.hasSingleWriter(w) {
		limit(max(w.replicas, 1), "a volume that only one node can mount")
	}
	if d := objectOf[appsv1.Deployment](s, w.owner); d != nil && d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType && w.replicas == 1 && w.maximum+w.ceiling == 0 {
		limit(1, "a single pod with the strategy Recreate")
	}
	return most, why
}

// isOncePer reports whether a required anti-affinity or a host port keeps any two pods of the workload apart.
func (w *workload) isOncePer(topologyKey string) bool {
	for _, r := range inspect.SpreadRules(w.sample) {
		if r.TopologyKey == topologyKey && r.Required && r.OwnPods && r.MaxSkew == 0 {
			return true
		}
	}
	return false
}

// hasSingleWriter reports whether all pods of a workload mount one claim that cannot be shared between nodes. A claim that was
// not read counts as such if a single pod has it and no autoscaler expects more.
func (s *capture) hasSingleWriter(w *workload) bool {
	return w.owner.Kind != statefulSetKind && slices.ContainsFunc(w.sample.Spec.Volumes, func(v corev1.Volume) bool {
		if v.PersistentVolumeClaim == nil {
			return false
		}
		claim := objectOf[corev1.PersistentVolumeClaim](s, kubeworkload.Owner{Kind: claimKind, Namespace: w.owner.Namespace, Name: v.PersistentVolumeClaim.ClaimName})
		if claim == nil {
			return w.replicas == 1 && w.maximum+w.ceiling == 0
		}
		return !slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteMany) && !slices.Contains(claim.Spec.AccessModes, corev1.ReadOnlyMany)
	})
}

// fillNodes leaves each node one spare place. With the kubelet's maximum of pods, Pace would seem to need no pull at all: it
// would put every new pod on the old nodes, which in truth lack the CPU and memory.
func (s *capture) fillNodes(meanPods int) {
	if s.plan.RollOut { // old and new pods may run side by side
		meanPods *= 2
	}
	for _, p := range s.pools {
		p.tightRoom = max(p.fullestNode, meanPods) + 1
	}
}

// assumeCapacity says how many pods a node takes.
func (s *capture) assumeCapacity() {
	a := scenario.Assumption{
		Code: "NodeCapacity", Weight: scenario.Assumed,
		Message: "CPU and memory are assumed to suffice for as many pods as a kubelet allows.",
		Action:  "Set `podsPerNode` in the scenario. With more capacity, Pace can put more pods on nodes that have their images.",
	}
	if len(s.pools) > 0 && s.pools[0].tightRoom > 0 {
		a.Message = "The cluster is assumed to grow because its nodes are nearly full, so a node takes only one pod more than its share."
	}
	s.assume(a)
}
