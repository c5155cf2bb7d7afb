package kube

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
)

// deletionState stores the pods that held deletions concern. All that a new leader needs is on these pods.
type deletionState struct {
	// marked are the pods with a deletion mark, by their workload.
	marked  Index[Owner, core.PodID, *markedPod]
	ownerOf map[core.PodID]Owner // of the marked pods
	// pullers are the pods that pull first, by the kept pod that owns them. Those that have finished are among them.
	pullers Index[core.PodID, core.PodID, packed.Ref]
	keptFor map[core.PodID]core.PodID // of the pullers
	// gated are the pods of StatefulSets and Deployments that have our gate, and so may be replacements.
	gated      Index[Owner, core.PodID, bool]
	gatedOwner map[core.PodID]Owner

	rollouts map[Owner]*heldRollout
}

// markedPod is a pod with a deletion mark, as last seen.
type markedPod struct {
	ref         packed.Ref
	mark        v1alpha1.DeletionMark // zero: it is junk
	until       time.Time
	kept        bool // it has the label, without which a hold cannot be found and ended by others
	terminating bool
	override    string // a person's order to release it, as written
}

// heldRollout is the rollout to one revision, since its first deletion was held.
type heldRollout struct {
	revision  string
	revisedAt time.Time // when the revision was first seen
	deletions map[core.PodID]*heldDeletion
	// prepared has the nodes that wait for a replacement, the oldest first.
	prepared []*preparedNode
	// overridden says that a person wants the rest of the rollout now.
	overridden bool
	wokenAt    time.Time // when a released pod of a DaemonSet was last touched
	activeAt   time.Time // when it last had a marked pod
}

// heldDeletion is the hold of one pod's deletion.
type heldDeletion struct {
	hold pullfirst.Hold
	node core.NodeID
	// puller is the stand-in, and after its release the real pod. Empty: there is none.
	puller core.PodID
	// failure is the pull that fails, if hold.Pull is Failing.
	failure PullFailure
	ended   core.Reason // empty: the deletion is still held
	goneAt  time.Time   // when the pod was first missed
}

// preparedNode has pulled for the replacement of a pod.
type preparedNode struct {
	node        core.NodeID
	predecessor core.PodID
	name        string    // of the predecessor, and in a StatefulSet of the replacement too
	freeSince   time.Time // when the predecessor was first missed
}

func newDeletionState() *deletionState {
	return &deletionState{
		marked:     Index[Owner, core.PodID, *markedPod]{},
		ownerOf:    map[core.PodID]Owner{},
		pullers:    Index[core.PodID, core.PodID, packed.Ref]{},
		keptFor:    map[core.PodID]core.PodID{},
		gated:      Index[Owner, core.PodID, bool]{},
		gatedOwner: map[core.PodID]Owner{},
		rollouts:   map[Owner]*heldRollout{},
	}
}

// seePod takes in a pod.
func (s *deletionState) seePod(ref packed.Ref) {
	id := core.PodID(ref.Key())
	s.forgetPod(id)
	switch p := ref.Unpack(); {
	case PullsFirst(p):
		s.keptFor[id] = keptPodOf(p)
		s.pullers.Note(keptPodOf(p), id, ref, true)
	case p.Annotations[v1alpha1.AnnotationDeletion] != "":
		s.ownerOf[id] = OwnerOf(p)
		s.marked.Note(OwnerOf(p), id, markedPodOf(ref, p), true)
	case gate.Gated(p):
		if owner := OwnerOf(p); owner.Kind == statefulKind || owner.Kind == deploymentKind {
			s.gatedOwner[id] = owner
			s.gated.Note(owner, id, true, true)
		}
	}
}

func markedPodOf(ref packed.Ref, p *corev1.Pod) *markedPod {
	mark, _ := gate.DeletionOf(p)
	return &markedPod{
		ref:         ref,
		mark:        mark,
		until:       gate.HoldUntil(p),
		kept:        gate.Kept(p),
		terminating: p.DeletionTimestamp != nil || Finished(p),
		override:    p.Annotations[v1alpha1.AnnotationOverride],
	}
}

// forgetPod takes in the end of a pod.
func (s *deletionState) forgetPod(id core.PodID) {
	if owner, known := s.ownerOf[id]; known {
		s.marked.Note(owner, id, nil, false)
		delete(s.ownerOf, id)
	}
	if kept, known := s.keptFor[id]; known {
		s.pullers.Note(kept, id, nil, false)
		delete(s.keptFor, id)
	}
	if owner, known := s.gatedOwner[id]; known {
		s.gated.Note(owner, id, false, false)
		delete(s.gatedOwner, id)
	}
}

// deletionOf returns the held deletion that a pod pulls for, or nil.
func (s *deletionState) deletionOf(puller *trackedPod) *heldDeletion {
	if puller == nil || puller.pullsFor == nil {
		return nil
	}
	if rollout := s.rollouts[puller.owner()]; rollout != nil {
		return rollout.deletions[puller.pullsFor.id]
	}
	return nil
}

// Deletions is what the controller must do about held deletions, and what it reports of them.
type Deletions struct {
	// Marks are the pods whose marks are out of date.
	Marks []MarkChange
	// Spent are pre-pull pods that are not needed any more.
	Spent []*corev1.Pod
	// Failing has one failure for each rollout that waits for a node which cannot pull, sorted by workload.
	Failing []FailingReplacement
	// Held counts the deletions that stay held.
	Held map[v1alpha1.DeletionState]int
	// RecheckAt is when something is due without an event. Zero: nothing is.
	RecheckAt time.Time
}

// MarkChange is the next mark of a pod.
type MarkChange struct {
	Pod *corev1.Pod
	// Mark is zero if the pod is to have none, because its rollout is no longer held or no longer wanted.
	Mark v1alpha1.DeletionMark
	// Failure is the pull that keeps the deletion held, if the state is Failing.
	Failure FailingReplacement
}

// FailingReplacement is an image of a replacement that a node cannot pull.
type FailingReplacement struct {
	Owner   Owner
	Node    core.NodeID
	Failure PullFailure
}
