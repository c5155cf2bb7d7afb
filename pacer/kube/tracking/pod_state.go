package tracking

import (
	"time"
	"unique"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// podState stores the pods and their namespaces.
type podState struct {
	byID        map[core.PodID]*trackedPod
	namespaces  map[string]*trackedNamespace
	askForNodes map[core.PodID]bool // the pods that are unschedulable, or marked as such
	// autoscalers are the pods that run cluster-autoscaler.
	autoscalers map[core.PodID]*corev1.Pod
}

// groupState stores the groups of pods.
type groupState struct {
	byID        map[core.GroupID]*trackedGroup
	byOwner     inspect.Index[workload.Owner, core.GroupID, *trackedGroup]
	byNamespace inspect.Index[string, core.GroupID, *trackedGroup]
}

// trackedNamespace is what is known of a Namespace.
type trackedNamespace struct {
	object *corev1.Namespace // nil: not seen yet, so nothing is known of it
	labels map[string]string
	since  time.Time // when it was opted in. Zero: not known
	paced  bool      // its label opts in, and no annotation switches Pace off
	pods   map[core.PodID]*trackedPod
	gated  map[core.PodID]bool // the pods that have our gate
	recent feedback.Recent     // the registries that throttled its pull secrets lately
}

// trackedPod is a pod with what was last announced of it.
type trackedPod struct {
	id        core.PodID
	ref       packed.Ref
	asRun     packed.Ref // ref with the images that its containers really have
	owners    unique.Handle[podOwners]
	group     core.GroupID
	announced engine.Pod

	lane      engine.Lane
	laneKnown bool // the lane was decided, and stays

	releasing   bool                 // its release is under way, and not in the cache yet
	order       inspect.ReleaseOrder // a person's order to release it
	shadowUntil time.Time            // when its hold would have ended in Enforce mode. Zero: it would not be held

	step           *rollouts.Step // it stands in for a pod of this step of a Rollout. nil: it is a real pod
	stepReleasedAt time.Time      // when the step that made it was released. Zero: no such step

	pullsFor          *trackedPod // it pulls for the replacement of this pod. nil: it does not
	prepared          core.NodeID // the node that has pulled for it, as a replacement
	awaitsPredecessor bool        // it stays gated while the pod that it replaces is there

	countedLive bool         // it counts among the live pods of its ReplicaSet
	requests    engine.Spare // what it takes from its node
	countedOn   core.NodeID  // the node where its requests are counted
}

// podOwners is the same for many pods, so they share it.
type podOwners struct{ workload, set workload.Owner }

func ownersOf(p *corev1.Pod) unique.Handle[podOwners] {
	return unique.Make(podOwners{workload: workload.OwnerOf(p), set: workload.ReplicaSetOf(p)})
}

// owner returns the workload of the pod.
func (p *trackedPod) owner() workload.Owner { return p.owners.Value().workload }

// set returns the ReplicaSet of the pod. Zero: it has none.
func (p *trackedPod) set() workload.Owner { return p.owners.Value().set }

func (p *trackedPod) setObject(ref packed.Ref) {
	p.ref = ref
	p.asRun = inspect.ReferenceAsRun(p.asRun, ref)
}

// object returns the pod. It may have to be unpacked, so a loop over all pods looks at announced first.
func (p *trackedPod) object() *corev1.Pod { return p.ref.Unpack() }

// running returns the pod with the images that its containers really have.
func (p *trackedPod) running() *corev1.Pod { return p.asRun.Unpack() }

// subject returns the pod whose policy and class apply: itself, or the one whose replacement it pulls for.
func (p *trackedPod) subject() *corev1.Pod {
	if p.pullsFor != nil {
		return p.pullsFor.object()
	}
	return p.object()
}

// belongsToStep reports whether a step of a Rollout pays for the pod's pulls, wherever the scheduler puts it.
func (p *trackedPod) belongsToStep() bool { return p.step != nil || !p.stepReleasedAt.IsZero() }

// trackedGroup is pods that are alike for the engine.
type trackedGroup struct {
	announced engine.Group
	owner     workload.Owner
	set       workload.Owner
	pods      map[core.PodID]*trackedPod
	gated     map[core.PodID]*trackedPod
	sample    *trackedPod // see anyPod
	separated *inspect.SeparatedPods

	placementRefused bool // the API server refused to nominate its pods, or to change their node affinity
	// marked are the held pods that ask for a node.
	marked map[core.PodID]bool
}

// anyPod returns a pod of the group. All are alike for every rule, and a group without pods is gone. It returns the same
// pod for as long as it can, so that only one has to be unpacked.
func (g *trackedGroup) anyPod() *trackedPod {
	if g.sample != nil && g.pods[g.sample.id] == g.sample {
		return g.sample
	}
	for _, p := range g.pods {
		g.sample = p
		return p
	}
	return nil
}

// hasUnplaced reports whether a pod of the group has no node yet.
func (g *trackedGroup) hasUnplaced() bool {
	for _, p := range g.pods {
		if p.announced.Node == "" {
			return true
		}
	}
	return false
}

// namespace returns what is known of a namespace, to read it only. It is never nil.
func (s *podState) namespace(name string) *trackedNamespace {
	if ns := s.namespaces[name]; ns != nil {
		return ns
	}
	return &trackedNamespace{}
}

// gatedIn counts the pods of a namespace that are held.
func (s *podState) gatedIn(namespace string) int { return len(s.namespace(namespace).gated) }

// keepNamespace returns what is known of a namespace, and keeps it from now on.
func (s *podState) keepNamespace(name string) *trackedNamespace {
	return keep(s.namespaces, name, trackedNamespace{pods: map[core.PodID]*trackedPod{}, gated: map[core.PodID]bool{}})
}
