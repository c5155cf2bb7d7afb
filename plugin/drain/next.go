// Package drain decides what comes next when all nodes of a pool are replaced: which node is drained, which images go
// to new nodes before that, and what the others wait for.
//
// It talks to no cluster, and keeps nothing: a step depends only on what is in the API server. So anybody can go on
// with an upgrade. It decides nothing about limits: the controller paces the pulls.
package drain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Cluster is what the next step depends on.
type Cluster struct {
	Nodes    []corev1.Node
	Pods     []corev1.Pod
	Budgets  []policyv1.PodDisruptionBudget
	PrePulls []v1alpha1.PrePull
	Now      time.Time
	// Pool reports whether a node belongs to the pool.
	Pool func(*corev1.Node) bool
	// Draining are the nodes that are being drained already.
	Draining map[string]bool
	// Affordable returns how many nodes the limits pay for now, and if none, what to wait for.
	Affordable func() (nodes int, wait string)
	// Autoscaler says that somebody adds nodes for pods that find no room.
	Autoscaler bool
	// AskController says that the caller carries out [Step.Request]. PrePulls are then only for the pods that the controller does not
	// prepare.
	AskController bool
	// PrePullsUnserved says that nobody would carry out a PrePull. Pods that the controller does not prepare are then evicted without one.
	PrePullsUnserved bool
}

// Step is what to do about one old node.
type Step struct {
	view.OldNode
	Node *corev1.Node
	// Cordon says that it takes no new pods from now on, and Drain to drain it.
	Cordon, Drain bool
	// Request says to ask the controller to prepare the node's pods, as it does for a held eviction.
	Request bool
	// Bring are PrePulls to create, and Drop those that nobody needs any more.
	Bring, Drop []*v1alpha1.PrePull
}

// Next returns the next step for each old node, by name.
func Next(c Cluster) []Step {
	r := &round{Cluster: c, placer: newPlacer(&c), moving: map[string][]*corev1.Pod{}, draining: map[string]bool{}}
	for i := range c.Pods {
		if pod := &c.Pods[i]; workload.Moves(pod) && pod.DeletionTimestamp == nil {
			r.moving[pod.Spec.NodeName] = append(r.moving[pod.Spec.NodeName], pod)
		}
	}
	maps.Copy(r.draining, c.Draining)
	for _, pod := range r.moving[""] {
		r.placer.place(pod, nil) // it takes its room first
	}
	steps := []Step{}
	for i := range c.Nodes {
		if node := &c.Nodes[i]; gate.IsOld(node) && c.Pool(node) {
			steps = append(steps, Step{OldNode: view.OldNode{Name: node.Name}, Node: node})
		}
	}
	slices.SortFunc(steps, func(a, b Step) int { return cmp.Compare(a.Name, b.Name) })
	for i := range steps {
		r.goOn(&steps[i])
	}
	for i := range steps {
		if steps[i].State == "" {
			r.begin(&steps[i])
		}
	}
	for i := range steps { // once pods move, they must not go to old nodes
		steps[i].Cordon = r.started > 0 || len(r.draining) > 0 || len(r.moving[steps[i].Name]) == 0
	}
	return steps
}

// round decides about all old nodes at one moment.
type round struct {
	Cluster
	placer   *placer
	moving   map[string][]*corev1.Pod // the pods that move when their node is drained, by node
	draining map[string]bool
	// bringing says that images of some nodes are on their way, and full that no more nodes can begin. started counts those
	// that began in this round.
	bringing, full bool
	started        int
}

// goOn decides about a node that is empty or drained already, or whose images are on their way. It leaves the state of any other node
// empty, for [round.begin].
func (r *round) goOn(step *Step) {
	pods, prePulls := r.moving[step.Name], PrePullsFor(step.Node, r.PrePulls)
	switch {
	case len(pods) == 0 && !step.Node.Spec.Unschedulable:
		step.State = view.NodeDraining
	case len(pods) == 0:
		step.State, step.Drop = view.NodeEmpty, prePulls
		if slices.ContainsFunc(r.Pods, func(p corev1.Pod) bool { return p.Spec.NodeName == step.Name && workload.Moves(&p) }) {
			step.State, step.Why = view.NodeDraining, "its last pods are terminating"
		}
	case r.draining[step.Name]:
		step.State, step.Why = view.NodeDraining, r.blockedBy(pods)
		r.placer.placeAll(pods, targets(prePulls))
	case len(prePulls) == 0 && gate.PreparationRequestedAt(step.Node).IsZero():
	case !r.placer.hostnames.HasAll(targets(prePulls)...) || slices.ContainsFunc(prePulls, isStranded): // choose another new node
		step.Drop = prePulls
	default:
		missing, homeless := r.placer.placeAll(pods, targets(prePulls))
		if homeless != nil && len(prePulls) == 0 {
			return // the room is gone, so it begins again
		}
		if !r.awaitsController(step) && !r.awaitsPrePulls(step, prePulls, missing) {
			r.drain(step)
		}
	}
}

// drain drains a node, unless a service would lose pods of two nodes at a time and has no budget for that. Pods that run
// to an end may do so: a Job counts an eviction as a failure, and a step of a pipeline fails.
func (r *round) drain(step *Step) {
	for _, pod := range r.moving[step.Name] {
		if policy := pod.Spec.RestartPolicy; policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure {
			step.State, step.Why = view.NodeWaiting, fmt.Sprintf("pod %s/%s has to finish first. Delete it if you cannot wait", pod.Namespace, pod.Name)
			return
		}
		if protection := inspect.ProtectionFromDrain(pod); protection != "" {
			step.State = view.NodeWaiting
			step.Why = fmt.Sprintf("pod %s/%s is protected by %s. Delete the pod or remove the annotation to continue", pod.Namespace, pod.Name, protection)
			return
		}
	}
	if owner := r.unprotected(step.Name); owner != "" {
		step.State, step.Why = view.NodeWaiting, owner+" has no PodDisruptionBudget, so it is drained from one node at a time"
		return
	}
	r.draining[step.Name] = true
	step.State, step.Drain = view.NodeDraining, true
}

// groupSize is how many nodes begin at a time at most, so that few pods move at once where nothing is limited.
const groupSize = 20

// begin decides about a node that still serves. Nodes begin in groups, as many at a time as the limits pay for. The others
// have no reason to wait but that.
func (r *round) begin(step *Step) {
	step.State = view.NodeWaiting
	if r.bringing || r.full {
		return
	}
	missing, homeless := r.placer.placeAll(r.moving[step.Name], nil)
	if homeless == nil && len(missing) == 0 {
		r.drain(step)
		return
	}
	affordable, wait := r.Affordable()
	switch {
	case r.started >= min(affordable, groupSize):
		r.full, step.Why = true, wait
	case homeless == nil:
		r.started++
		step.State, step.Why = view.NodeBringing, imagesFirst
		step.Request = r.AskController
		if !step.Request {
			step.Bring = prePullsOf(step.Node, missing)
		}
	case r.Autoscaler && r.started == 0 && len(r.moving[""]) == 0: // it adds a node once pods wait for one
		r.full = true
		r.drain(step)
	default:
		step.NoRoom = true
		step.Why = fmt.Sprintf("no new node has capacity for pod %s/%s", homeless.Namespace, homeless.Name)
	}
}

// budgetOf returns the PodDisruptionBudget that covers a pod, or nil.
func (c *Cluster) budgetOf(pod *corev1.Pod) *policyv1.PodDisruptionBudget {
	for i := range c.Budgets {
		b := &c.Budgets[i]
		selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
		if err == nil && b.Namespace == pod.Namespace && selector.Matches(labels.Set(pod.Labels)) {
			return b
		}
	}
	return nil
}

// blockedBy says which budget keeps pods on their node. It is empty if none does.
func (c *Cluster) blockedBy(pods []*corev1.Pod) string {
	for _, pod := range pods {
		b := c.budgetOf(pod)
		if b == nil || b.Status.DisruptionsAllowed > 0 || letsUnreadyGo(b, pod) {
			continue
		}
		text := fmt.Sprintf("PodDisruptionBudget %s/%s allows no eviction: %d %s healthy, and it requires %d", b.Namespace, b.Name, b.Status.CurrentHealthy, prose.ByCount(b.Status.CurrentHealthy, "is", "are"), b.Status.DesiredHealthy)
		if b.Status.DesiredHealthy >= b.Status.ExpectedPods {
			text += ". It will never allow an eviction, so change the PodDisruptionBudget, or delete the pod yourself"
		}
		return text
	}
	return ""
}

// letsUnreadyGo reports whether a pod may go because it is not ready, although its budget allows no disruption
// (kubernetes: pkg/registry/core/pod/storage/eviction.go, 1.37).
func letsUnreadyGo(b *policyv1.PodDisruptionBudget, pod *corev1.Pod) bool {
	if cluster.Ready(pod) {
		return false
	}
	enough := b.Status.DesiredHealthy > 0 && b.Status.CurrentHealthy >= b.Status.DesiredHealthy
	policy := ptr.Deref(b.Spec.UnhealthyPodEvictionPolicy, policyv1.IfHealthyBudget)
	return enough || policy == policyv1.AlwaysAllow || pod.Status.Phase == corev1.PodPending
}

// settlesWithin is how long a new pod may take to be ready. A pod that takes longer delays nobody.
const settlesWithin = 10 * time.Minute

// unprotected returns a workload without a PodDisruptionBudget that has pods on the node, and is short of pods already:
// some are on nodes that are being drained, or have just been made and are not ready. Draining several nodes at a time
// could stop all of its pods.
func (r *round) unprotected(node string) string {
	for _, pod := range r.moving[node] {
		owner := workload.OwnerOf(pod)
		if r.budgetOf(pod) != nil {
			continue
		}
		for i := range r.Pods {
			other := &r.Pods[i]
			if other.Spec.NodeName == node || !workload.Moves(other) || other.DeletionTimestamp != nil || workload.OwnerOf(other) != owner {
				continue
			}
			starts := !cluster.Ready(other) && r.Now.Sub(other.CreationTimestamp.Time) < settlesWithin
			if starts || r.draining[other.Spec.NodeName] {
				return cluster.OwnerOf(pod) + " in " + pod.Namespace
			}
		}
	}
	return ""
}
