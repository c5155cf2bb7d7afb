package capture

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// MaxNodes is the most that a scenario accepts.
const MaxNodes = 500_000

// grow adds nodes to all pools in proportion, and pods for them to run.
func (s *capture) grow() error {
	from := lists.Sum(s.pools, func(p *pool) int { return p.size })
	to := s.plan.NodesAfter(from)
	switch {
	case s.Pool != nil && to <= from:
		return fmt.Errorf("a pool of %s cannot grow to %d; ask for more nodes, as with --grow-to %d", prose.Plural(from, "usable node"), to, 2*from)
	case from == 0 && len(s.unusableNodes) > 0:
		return errors.New("all nodes are tainted or cordoned; name the pool that grows, as nodepool/NAME")
	case to <= from || from == 0:
		return fmt.Errorf("a cluster of %s cannot grow to %d; ask for more nodes, as with --grow-to %d", prose.Plural(from, "usable node"), to, 2*max(from, 1))
	case to > MaxNodes:
		return fmt.Errorf("a cluster of %s cannot grow to %d: a scenario has at most %d nodes", prose.Plural(from, "usable node"), to, MaxNodes)
	}
	s.timelineComment = fmt.Sprintf("The cluster grows from %d to %d nodes.", from, to)
	seen, added := 0, 0
	for _, p := range s.pools { // rounding the running total makes the pools add up
		seen += p.size
		p.added = seen*(to-from)/from - added
		added += p.added
	}
	if s.Pool != nil && !s.plan.RollOut && !s.plan.ReplaceNodes { // these need room beside the pods that fill the nodes
		s.growNamedPool(from, to)
		return nil
	}
	for _, p := range lists.Filter(s.pools, func(p *pool) bool { return p.added > 0 }) {
		s.timeline = append(s.timeline, draft.Event{AddNodes: &draft.AddNodes{Pool: p.name, Count: p.added}})
	}
	before, after := 0, 0 // pods
	var limited []string
	for _, w := range s.sortedWorkloads() {
		replicas := w.maximum
		if w.batch {
			replicas = s.batchSize(w)
		}
		if replicas == 0 && w.growsWithNodes() {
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
	s.fillNodes(scenario.PodsPerFullNode(before, from, after, to))
	s.assumeGrowth(limited)
	return nil
}

func (w *workload) growsWithNodes() bool {
	return w.owner.Kind == deploymentKind || w.owner.Kind == kubeworkload.RolloutKind
}

func (s *capture) assumeGrowth(limited []string) {
	s.assume(scenario.Assumption{
		Code: "Growth", Weight: scenario.Assumed, Action: editTimeline,
		Message: "New nodes join at once and without images. Deployments and Rollouts grow by the same factor, and other services keep their size.",
	})
	s.assumeLimitedGrowth(limited)
}

func (s *capture) assumeLimitedGrowth(limited []string) {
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
		possible = min(possible, scenario.MaxPods*lists.Sum(s.pools, func(p *pool) int { return p.size }))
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
	if reason := s.whySingleton(w); reason != "" {
		limit(w.replicas, reason)
	}
	return most, why
}

// whySingleton returns why more nodes give a workload no more pods, or nothing. In manifests, one pod is often only the default.
func (s *capture) whySingleton(w *workload) string {
	d := objectOf[appsv1.Deployment](s, w.owner)
	switch {
	case !w.growsWithNodes() || w.maximum+w.ceiling > 0:
	case w.owner.Namespace == v1alpha1.Namespace:
		return "a part of Pace"
	case slices.ContainsFunc(w.sample.Spec.Containers, electsLeader):
		return "a controller that elects a leader"
	case w.observed && w.owner.Namespace == metav1.NamespaceSystem && w.sample.Labels["k8s-app"] != "kube-dns": // DNS grows with the nodes
		return "an add-on of the cluster"
	case w.observed && w.replicas == 1 && (d == nil || ptr.Deref(d.Spec.Replicas, 1) == 1):
		return "a single pod without an autoscaler"
	}
	return ""
}

// electsLeader reports whether a container has a flag such as --leader-elect or --enable-leader-election.
func electsLeader(c corev1.Container) bool {
	return slices.ContainsFunc(slices.Concat(c.Command, c.Args), func(arg string) bool {
		name, value, _ := strings.Cut(arg, "=")
		return value != "false" && (strings.HasSuffix(name, "-leader-elect") || strings.HasSuffix(name, "-leader-election"))
	})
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

// fillNodes gives each node that much room, and no less than one place more than the fullest node uses now.
func (s *capture) fillNodes(room int) {
	if s.plan.RollOut { // old and new pods may run side by side
		room = 2*room - 1
	}
	for _, p := range s.pools {
		p.tightRoom = max(p.fullestNode+1, room)
	}
}

// assumeCapacity says how many pods a node takes.
func (s *capture) assumeCapacity() {
	a := scenario.Assumption{
		Code: scenario.FullNodesCode, Weight: scenario.Assumed,
		Message: "CPU and memory are assumed to suffice for as many pods as a kubelet allows.",
		Action:  "Set `podsPerNode` in the scenario. With more capacity, Pace can put more pods on nodes that have their images.",
	}
	if s.hasAutoscaler() { // the assumption on growth says it
		return
	}
	if len(s.pools) > 0 && s.pools[0].tightRoom > 0 {
		a.Message = "The cluster is assumed to grow because its nodes are nearly full, so a node takes only one pod more than its share."
	}
	s.assume(a)
}
