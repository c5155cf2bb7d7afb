package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
)

// deletionState stores the pods that held deletions concern. All that a new leader needs is on these pods.
type deletionState struct {
	// marked are the pods with a deletion mark, by their workload.
	marked inspect.Index[heldKey, core.PodID, *markedPod]
	keyOf  map[core.PodID]heldKey // of the marked pods
	// prePullPods are the pods that pull first, by the kept pod that owns them. Those that have finished are among them.
	prePullPods inspect.Index[core.PodID, core.PodID, packed.Ref]
	keptFor     map[core.PodID]core.PodID // of the pre-pull pods
	// gated are the pods that have our gate and may be replacements.
	gated      inspect.Index[workload.Owner, core.PodID, bool]
	gatedOwner map[core.PodID]workload.Owner

	rollouts map[heldKey]*heldRollout
}

// heldKey names the held deletions of a workload, or its held evictions. It may have both at once.
type heldKey struct {
	workload.Owner
	drain bool
}

// keys returns the sorted keys of all held deletions, or of all held evictions. Each has a rollout from then on.
func (s *deletionState) keys(drain bool) []heldKey {
	for key := range s.marked {
		keep(s.rollouts, key, heldRollout{deletions: map[core.PodID]*heldDeletion{}})
	}
	owners := map[workload.Owner]bool{}
	for key := range s.rollouts {
		if key.drain == drain {
			owners[key.Owner] = true
		}
	}
	var keys []heldKey
	for _, owner := range sortedOwners(owners) {
		keys = append(keys, heldKey{Owner: owner, drain: drain})
	}
	return keys
}

// markedPod is a pod with a deletion mark, as last seen.
type markedPod struct {
	ref         packed.Ref
	mark        v1alpha1.DeletionMark // zero: it is junk
	until       time.Time
	kept        bool // it has the label, without which a hold cannot be found and ended by others
	byPolicy    bool // see [gate.KeptByPolicy]
	terminating bool // it is deleted or has finished
	finished    bool
	override    string // a person's order to release it, as written
}

// lingers reports whether the pod has finished without being deleted, and so would keep its marks.
func (p *markedPod) lingers() bool { return p.finished && p.ref.Unpack().DeletionTimestamp == nil }

// isSpared reports whether the pod is kept only because another hold fails; see [pullfirst.RolloutFails].
func (p *markedPod) isSpared() bool {
	return p.mark.Risk == string(pullfirst.RolloutFails) && p.mark.State != v1alpha1.DeletionReleased
}

// heldRollout is the rollout to one revision, since its first deletion was held. The held evictions of a workload are
// one too, with the revision [v1alpha1.DrainRevision].
type heldRollout struct {
	revision  string
	revisedAt time.Time // when the revision was first seen
	deletions map[core.PodID]*heldDeletion
	// prepared has the nodes that wait for a replacement, the oldest first.
	prepared []*preparedNode
	// overridden says that a person wants the rest of the rollout now.
	overridden bool
	together   bool      // see [pullfirst.Rollout.Together]
	proven     bool      // a node has had the images for one of its holds
	stalled    bool      // a hold has ended because a pre-pull pod could not start
	late       bool      // a hold was late, so its owner may have gone on to other workloads
	releasedAt time.Time // when a hold last ended
	wokenAt    time.Time // when a released pod of a DaemonSet was last touched
	activeAt   time.Time // when it last had a marked pod
	// awaitedSince is [pullfirst.Rollout.AwaitedSince].
	awaitedSince time.Time
	// endangersOthers says that its controller would delete any outdated pod that is not Ready.
	endangersOthers bool
}

// firstFailing returns a hold whose own replacement fails, or nil.
func (r *heldRollout) firstFailing() *heldDeletion {
	for _, d := range inOrder(r.deletions) {
		if d.fails() {
			return d
		}
	}
	return nil
}

// heldDeletion is the hold of one pod's deletion or eviction.
type heldDeletion struct {
	hold pullfirst.Hold
	// replacement is what the API server and the registries say of the pod that follows. nil: not asked yet.
	replacement *trackedReplacement
	// pulls is the [PullIdentity] for which the node was chosen and the pre-pull was queued.
	pulls  string
	target target
	search pullfirst.Search[core.NodeID]

	// prePullPod is the stand-in, and after its release the real pod. Empty: there is none.
	prePullPod core.PodID
	attempts   int  // how many stand-ins there were
	hadPod     bool // one of them has become a real pod
	// failure is the last pull that failed, or that a probe expects to.
	failure inspect.PullFailure

	// waitingDrain is what its mark is to say of a drain that waits for the failing rollout.
	waitingDrain v1alpha1.WaitingDrain
	// undoTo is [ruleset.Replacement.UndoTo].
	undoTo int

	wasListed bool      // since the release, the node has listed the images
	goneAt    time.Time // when the pod was first missed

	// Only an eviction has these.
	drained   core.NodeID
	heldAgain bool // the mark still says Released
}

// target is the node that pulls for a replacement.
type target struct {
	node core.NodeID // empty: there is none
	// requests is what the replacement needs there, beyond what the kept pod frees.
	requests engine.Spare
	// onlyProves says that the replacement cannot go there. The pull still shows whether the images and the credentials are sound.
	onlyProves bool
}

// newHeldDeletion takes over what the webhook or an earlier leader has stored on a pod.
func newHeldDeletion(p *markedPod) *heldDeletion {
	terms := pullfirst.Terms{Risk: pullfirst.KnownRisk(p.mark.Risk), Since: p.mark.Since, Until: p.until, Drain: p.mark.Drains()}
	terms.NetworkAgent = ruleset.IsNetworkAgent(p.ref.Unpack())
	d := &heldDeletion{hold: pullfirst.Begin(terms), target: target{node: core.NodeID(p.mark.Node)}}
	if !p.mark.Expires() && !p.isSpared() {
		d.hold = pullfirst.ResumeBlocked(terms, p.mark.Failure.Class != "")
		d.failure.Image, d.failure.Host, _ = inspect.NormalImage(p.mark.Failure.Image)
		d.failure.Class = feedback.Class(p.mark.Failure.Class)
	}
	return d
}

func (d *heldDeletion) isHeld() bool { return d.hold.State() != pullfirst.Released }

// isSpared is [markedPod.isSpared], unless a person has ended the hold.
func (d *heldDeletion) isSpared() bool {
	return d.hold.Terms.Risk == pullfirst.RolloutFails && d.hold.Facts.EndedAs == ""
}

// fails reports whether the pod is kept because its own replacement could not be created or could not pull.
func (d *heldDeletion) fails() bool {
	return d.isHeld() && (d.isRejected() || d.hold.HasFailed() || d.hold.Doubted() && d.failure.Class != "")
}

func (d *heldDeletion) isRejected() bool { return d.hold.State() == pullfirst.Rejected }

// needsPolicy reports whether the API server itself is to keep the pod. It never keeps a network agent, because the rollout may be the
// repair without which Pace cannot run.
func (d *heldDeletion) needsPolicy() bool {
	return d.isHeld() && d.hold.Blocked() && !d.hold.Terms.NetworkAgent
}

func (d *heldDeletion) failing(owner workload.Owner) FailingReplacement {
	f := FailingReplacement{Owner: owner, Failure: d.failure, UndoTo: d.undoTo, Drained: d.drained, Requested: d.hold.Terms.Risk == pullfirst.Requested}
	if d.hold.HasFailed() {
		f.Node = d.target.node
	}
	if d.isRejected() {
		f.Rejection = d.replacement.rejection
	}
	if !d.hold.Blocked() {
		f.Until = d.hold.Terms.Until
	}
	return f
}

// preparedNode has pulled for the replacement of a pod.
type preparedNode struct {
	node        core.NodeID
	predecessor core.PodID
	name        string    // of the predecessor, and in a StatefulSet of the replacement too
	freeSince   time.Time // since when the predecessor is out of the way
	revision    string    // of the predecessor
	requests    engine.Spare
}

func newDeletionState() *deletionState {
	return &deletionState{
		marked:      inspect.Index[heldKey, core.PodID, *markedPod]{},
		keyOf:       map[core.PodID]heldKey{},
		prePullPods: inspect.Index[core.PodID, core.PodID, packed.Ref]{},
		keptFor:     map[core.PodID]core.PodID{},
		gated:       inspect.Index[workload.Owner, core.PodID, bool]{},
		gatedOwner:  map[core.PodID]workload.Owner{},
		rollouts:    map[heldKey]*heldRollout{},
	}
}

// seePod takes in a pod.
func (s *deletionState) seePod(ref packed.Ref) {
	id := core.PodID(ref.Key())
	s.forgetPod(id)
	switch p := ref.Unpack(); {
	case inspect.PullsFirst(p):
		s.keptFor[id] = inspect.KeptPodOf(p)
		s.prePullPods.Note(inspect.KeptPodOf(p), id, ref, true)
	case p.Annotations[v1alpha1.AnnotationDeletion] != "":
		marked := markedPodOf(ref, p)
		s.keyOf[id] = heldKey{Owner: workload.OwnerOf(p), drain: marked.mark.Drains()}
		s.marked.Note(s.keyOf[id], id, marked, true)
	case gate.Gated(p):
		if owner := workload.OwnerOf(p); ruleset.IsReplacedElsewhere(p) {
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
		byPolicy:    gate.KeptByPolicy(p),
		terminating: p.DeletionTimestamp != nil || inspect.Finished(p),
		finished:    inspect.Finished(p),
		override:    p.Annotations[v1alpha1.AnnotationOverride],
	}
}

// forgetPod takes in the end of a pod.
func (s *deletionState) forgetPod(id core.PodID) {
	if key, known := s.keyOf[id]; known {
		s.marked.Note(key, id, nil, false)
		delete(s.keyOf, id)
	}
	if kept, known := s.keptFor[id]; known {
		s.prePullPods.Note(kept, id, nil, false)
		delete(s.keptFor, id)
	}
	if owner, known := s.gatedOwner[id]; known {
		s.gated.Note(owner, id, false, false)
		delete(s.gatedOwner, id)
	}
}

// deletionOf returns the held deletion that a pod pulls for, or nil.
func (s *deletionState) deletionOf(prePullPod *trackedPod) *heldDeletion {
	if prePullPod == nil || prePullPod.pullsFor == nil {
		return nil
	}
	if rollout := s.rollouts[keyOfPrePull(prePullPod)]; rollout != nil {
		return rollout.deletions[prePullPod.pullsFor.id]
	}
	return nil
}

func keyOfPrePull(prePullPod *trackedPod) heldKey {
	return heldKey{Owner: prePullPod.owner(), drain: workload.RevisionOf(prePullPod.object()) == v1alpha1.DrainRevision}
}

// Deletions is what the controller must do about held deletions, and what it reports of them.
type Deletions struct {
	// Marks are the pods whose marks are out of date.
	Marks []MarkChange
	// Spent are pre-pull pods that are not needed any more.
	Spent []*corev1.Pod
	// Waiting are the gated pods that wait for the pods which they replace.
	Waiting []WaitingReplacement
	// BackingOff are the ReplicaSets that must try again now to create their pods.
	BackingOff []*appsv1.ReplicaSet
	// Previews and Probes are the questions for the API server and the registries. They are repeated until they are answered.
	Previews []ruleset.PreviewRequest
	Probes   []ProbeRequest
	// Failing has one failure for each rollout that waits for a node which cannot pull, sorted by workload, and one for each drain that waits.
	Failing []FailingReplacement
	// Held counts the deletions that stay held.
	Held map[v1alpha1.DeletionState]int
	// Rollouts has the workloads with held deletions, sorted.
	Rollouts []workload.Owner
	// RecheckAt is when something is due without an event. Zero: nothing is.
	RecheckAt time.Time
}

// WaitingReplacement is a gated pod that waits for an old one.
type WaitingReplacement struct {
	Pod  *corev1.Pod
	Wait pullfirst.Wait
}

// MarkChange is the next mark of a pod.
type MarkChange struct {
	Pod *corev1.Pod
	// Mark is zero if the pod is to have none, because its rollout is no longer held or no longer wanted.
	Mark v1alpha1.DeletionMark
	// Failure is the pull that keeps the deletion held, if the state is Failing.
	Failure FailingReplacement
	// Until is the deadline of the hold. Zero: the pod keeps the one that it has.
	Until time.Time
	// ByPolicy says that the API server itself is to deny the deletion; see [gate.KeepByPolicy].
	ByPolicy bool
	// HasGatedReplacement says that the mark releases a pod whose replacement exists, and starts only once an update has removed its gate.
	HasGatedReplacement bool
}

// FailingReplacement is a replacement that cannot start. Mostly, a node cannot pull one of its images.
type FailingReplacement struct {
	Owner workload.Owner
	// Node has tried the pull. Empty: only a probe shows the failure.
	Node    core.NodeID
	Failure inspect.PullFailure
	// Rejection is set instead of these two if the API server would not create the replacement.
	Rejection string
	// Until is when the hold expires. Zero: it does not.
	Until time.Time
	// UndoTo is [ruleset.Replacement.UndoTo].
	UndoTo int
	// Drained is the node whose drain waits for the pull. Empty: a rollout waits.
	Drained core.NodeID
	// Requested says that the drain waits of its own accord, and evicts nothing when the hold expires.
	Requested bool
	// OfRollout says that the drain waits because the workload's rollout fails.
	OfRollout bool
}
