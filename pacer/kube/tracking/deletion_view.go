package tracking

import (
	"iter"
	"maps"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// deletionView implements [deletions.Cluster] and [deletions.Queue].
type deletionView struct {
	events       *eventQueue
	nodes        *nodeState
	pods         *podState
	groups       *groupState
	workloads    *workloadState
	policies     *policyState
	accounts     *accountTracker
	capacity     *capacityTracker
	failures     *failureTracker
	groupTracker *groupTracker
	podTracker   *podTracker
}

func (v *deletionView) Rules() *ruleset.Rules                    { return v.policies.rules }
func (v *deletionView) Namespace(name string) *corev1.Namespace  { return v.pods.namespace(name).object }
func (v *deletionView) Workloads() iter.Seq[workload.Owner]      { return maps.Keys(v.workloads.byOwner) }
func (v *deletionView) Nodes() iter.Seq[core.NodeID]             { return maps.Keys(v.nodes.byID) }
func (v *deletionView) SpareOn(id core.NodeID) engine.Spare      { return v.capacity.spareOn(id) }
func (v *deletionView) DrainRequests() map[core.NodeID]time.Time { return v.nodes.requests }
func (v *deletionView) Pod(id core.PodID) deletions.Pod          { return viewOf(v.pods.byID[id]) }
func (v *deletionView) Pods() iter.Seq[deletions.Pod]            { return viewsOf(v.pods.byID) }

func (v *deletionView) Workload(owner workload.Owner) deletions.Workload {
	w := v.workloads.knownWorkload(owner)
	return deletions.Workload{Object: w.object(), ReplicaSets: w.Revisions, Override: w.override}
}

func (v *deletionView) RollsBack(owner workload.Owner) bool {
	return v.workloads.knownWorkload(owner).rollsBack()
}

func (v *deletionView) ReplicaSet(id workload.Owner) *workload.SetState {
	if set := v.workloads.sets[id]; set != nil {
		return &set.SetState
	}
	return nil
}

func (v *deletionView) FailingReplicaSets() map[workload.Owner]*appsv1.ReplicaSet {
	return v.workloads.failingSets
}

func (v *deletionView) Node(id core.NodeID) deletions.Node {
	if n := v.nodes.byID[id]; n != nil {
		return nodeView{node: n}
	}
	return nil
}

func (v *deletionView) PodsOf(owner workload.Owner) iter.Seq[deletions.Pod] {
	return func(yield func(deletions.Pod) bool) {
		for _, g := range v.groups.byOwner[owner] {
			for _, p := range g.pods {
				if !yield(viewOf(p)) {
					return
				}
			}
		}
	}
}

func (v *deletionView) SeparatedPods() iter.Seq2[*inspect.SeparatedPods, iter.Seq[deletions.Pod]] {
	return func(yield func(*inspect.SeparatedPods, iter.Seq[deletions.Pod]) bool) {
		for _, g := range v.groups.byID {
			if g.separated != nil && !yield(g.separated, viewsOf(g.pods)) {
				return
			}
		}
	}
}

func (v *deletionView) ImagesOf(id core.GroupID) []engine.ImageUse {
	return v.groups.byID[id].announced.Images
}

func (v *deletionView) ImagesFor(pod *corev1.Pod) []engine.ImageUse {
	uses, _ := v.accounts.imageUses(&pod.Spec, v.pods.namespace(pod.Namespace).labels)
	return uses
}

func (v *deletionView) PullFailures(id core.PodID) (failures []inspect.PullFailure) {
	for _, f := range inspect.InOrder(v.failures.failuresIn(v.pods.byID[id])) {
		failures = append(failures, f.PullFailure)
	}
	return failures
}

func (v *deletionView) AddStandIn(now time.Time, standIn *corev1.Pod) {
	v.podTracker.updatePod(now, packed.Whole(standIn), nil)
}

func (v *deletionView) ExpediteStandIn(id core.PodID) {
	v.events.emit(engine.Event{Override: &engine.Override{Pod: id, Now: true}})
}

func (v *deletionView) BookStandIn(id core.PodID) {
	v.pods.byID[id].releasing = true
	v.events.emit(engine.Event{Released: &engine.Booking{Pod: id}})
}

func (v *deletionView) WithdrawStandIn(id core.PodID) {
	v.events.emit(engine.Event{Withdrawn: id})
	v.podTracker.removePod(id)
}

func (v *deletionView) WidenPrePulls(owner workload.Owner, nodes int) {
	if w := v.workloads.byOwner[owner]; w != nil && w.prePullsAtOnce != nodes {
		w.prePullsAtOnce = nodes
		v.groupTracker.updateGroups(owner)
	}
}

func (v *deletionView) PlaceGatedPod(id core.PodID, node core.NodeID, awaits bool) bool {
	p := v.pods.byID[id]
	awaits = awaits && !p.order.AtOnce
	if awaits != p.awaitsPredecessor || node != "" {
		p.prepared = node
		p.awaitsPredecessor = awaits
		v.groupTracker.translate(p)
	}
	return awaits
}

type podView struct{ pod *trackedPod }

func (v podView) ID() core.PodID             { return v.pod.id }
func (v podView) Object() *corev1.Pod        { return v.pod.object() }
func (v podView) Announced() *engine.Pod     { return &v.pod.announced }
func (v podView) Owner() workload.Owner      { return v.pod.owner() }
func (v podView) ReplicaSet() workload.Owner { return v.pod.set() }
func (v podView) Requests() engine.Spare     { return v.pod.requests }
func (v podView) PullsFor() deletions.Pod    { return viewOf(v.pod.pullsFor) }
func (v podView) PreparedNode() core.NodeID  { return v.pod.prepared }
func (v podView) IsReleasing() bool          { return v.pod.releasing }

func viewOf(p *trackedPod) deletions.Pod {
	if p == nil {
		return nil
	}
	return podView{pod: p}
}

func viewsOf(pods map[core.PodID]*trackedPod) iter.Seq[deletions.Pod] {
	return func(yield func(deletions.Pod) bool) {
		for _, p := range pods {
			if !yield(viewOf(p)) {
				return
			}
		}
	}
}

type nodeView struct{ node *trackedNode }

func (v nodeView) Object() *corev1.Node    { return v.node.object }
func (v nodeView) Announced() *engine.Node { return &v.node.announced }
func (v nodeView) IsOpen() bool            { return v.node.isOpen() }
