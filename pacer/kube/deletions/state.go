package deletions

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// releasedFor is how long a release or a pull ahead counts for a pod that is not deleted, because its rollout stands still. The webhook
// then judges the deletion anew, since the node may have lost the images.
const releasedFor = time.Hour

// Tracker follows all held deletions and evictions. It is not safe for concurrent use.
type Tracker struct {
	cluster Cluster
	queue   Queue

	// marked are the pods with a deletion mark, by their workload. The marks have all that a new leader needs.
	marked inspect.Index[heldKey, core.PodID, *markedPod]
	keyOf  map[core.PodID]heldKey // of the marked pods
	// prePullPods are the pods that pull first, by the kept pod that owns them. Those that have finished are among them.
	prePullPods inspect.Index[core.PodID, core.PodID, packed.Ref]
	keptFor     map[core.PodID]core.PodID // of the pre-pull pods
	// pulled are the running pods whose mark says that their node has pulled ahead. They are not held, and so not among the marked ones.
	pulled      inspect.Index[workload.Owner, core.PodID, *markedPod]
	pulledOwner map[core.PodID]workload.Owner
	// aheadPods are the pre-pull pods for which no deletion waits. They are not among prePullPods.
	aheadPods map[core.PodID]packed.Ref
	// gated are the pods that have our gate and may be replacements.
	gated      inspect.Index[workload.Owner, core.PodID, bool]
	gatedOwner map[core.PodID]workload.Owner
	// awaiting has the workloads whose gated pods may have been told to await their predecessors.
	awaiting map[workload.Owner]bool

	rollouts     map[heldKey]*heldRollout
	previews     map[ruleset.ReplacementKey]*trackedReplacement
	onDeleteSets map[workload.Owner]*onDeleteSet
	waitingNodes map[core.NodeID]*waitingNode
	wakes        map[workload.Owner]*wakeSchedule

	// accounts is what the last decision has left of each account.
	accounts []engine.View
	// startedAt is the time of the first reconcile. An earlier leader may have released any deletion just before.
	startedAt time.Time
	// byParent is built at most once in a reconcile, and only if a workload with an owner is held.
	byParent map[parent][]workload.Owner
}

// heldKey names the held deletions of a workload, or its held evictions. It may have both at once.
type heldKey struct {
	workload.Owner
	drain bool
}

// listKeys returns the sorted keys of all held deletions, or of all held evictions. Each has a rollout from then on.
func (t *Tracker) listKeys(drain bool) []heldKey {
	ensure := func(key heldKey) {
		if t.rollouts[key] == nil {
			t.rollouts[key] = &heldRollout{deletions: map[core.PodID]*heldDeletion{}}
		}
	}
	for key := range t.marked {
		ensure(key)
	}
	for owner := range t.pulled {
		ensure(heldKey{Owner: owner})
	}
	owners := map[workload.Owner]bool{}
	for key := range t.rollouts {
		if key.drain == drain {
			owners[key.Owner] = true
		}
	}
	var keys []heldKey
	for _, owner := range workload.SortedOwners(owners) {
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
	digested  client.Object // the workload as it was when the revision was computed
	revisedAt time.Time     // when the revision was first seen
	deletions map[core.PodID]*heldDeletion
	// prepared has the nodes that wait for a replacement, the oldest first.
	prepared []*preparedNode
	ahead    pullsAhead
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
	for _, d := range inspect.InOrder(r.deletions) {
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
	// pulls is the [ruleset.PullIdentity] for which the node was chosen and the pre-pull was queued.
	pulls  string
	target target
	search pullfirst.Search[core.NodeID]

	// prePullPod is the stand-in, and after its release the real pod. Empty: there is none.
	prePullPod core.PodID
	attempts   int  // how many stand-ins there were
	hadPod     bool // one of them has become a real pod
	// pullBegan is when that pod was created. It is zero again once its success has been counted for [pullfirst.Ahead].
	pullBegan time.Time
	// failure is the last pull that failed, or that a probe expects to.
	failure inspect.PullFailure

	// waitingDrain is what its mark is to say of a drain that waits for the failing rollout.
	waitingDrain v1alpha1.WaitingDrain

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
	f := FailingReplacement{Owner: owner, Failure: d.failure, Drained: d.drained, Requested: d.hold.Terms.Risk == pullfirst.Requested}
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

func newPreparedNode(predecessor Pod, to target) *preparedNode {
	pod := predecessor.Object()
	return &preparedNode{node: to.node, predecessor: predecessor.ID(), name: pod.Name, revision: workload.RevisionOf(pod), requests: to.requests}
}

// deletionOf returns the held deletion that a pod pulls for, or nil.
func (t *Tracker) deletionOf(prePullPod Pod) *heldDeletion {
	if prePullPod == nil || prePullPod.PullsFor() == nil || inspect.PullsAhead(prePullPod.Object()) {
		return nil
	}
	if rollout := t.rollouts[keyOfPrePull(prePullPod)]; rollout != nil {
		return rollout.deletions[prePullPod.PullsFor().ID()]
	}
	return nil
}

func keyOfPrePull(prePullPod Pod) heldKey {
	return heldKey{Owner: prePullPod.Owner(), drain: workload.RevisionOf(prePullPod.Object()) == v1alpha1.DrainRevision}
}

// trackedReplacement is the answers for one [ruleset.ReplacementKey].
type trackedReplacement struct {
	key    ruleset.ReplacementKey
	wanted bool // by a hold in this reconcile
	// searchedInVain has the zones of the kept pods that found no node in this reconcile. Their siblings need not search all nodes again.
	searchedInVain []string

	// preview is a guess until resolved is set.
	preview    ruleset.Preview
	resolved   bool
	pulls      string // its PullIdentity
	images     []inspect.Pull
	previewDue time.Time
	rejection  string // of the last dry run that got an answer; see [ruleset.Preview.Rejection]

	probe    ProbeResult
	probedAt time.Time
}

// onDeleteSet is an OnDelete StatefulSet while it has outdated pods.
type onDeleteSet struct {
	object  client.Object
	ordered workload.Ordered
	// marked has the pods that have had a mark for the revision. If nobody deletes them, they do not pull again every hour.
	marked map[core.PodID]bool
}

// waitingNode is a node whose drain waits for a pull.
type waitingNode struct {
	// since is when this process first saw that. The time in a mark would let the owner of one pod end the holds of all others.
	since    time.Time
	risk     pullfirst.Risk
	unmarked []core.PodID
}

// wakeSchedule says when the ReplicaSets of a Deployment are woken.
type wakeSchedule struct {
	marked  sets.Set[core.PodID] // the marked pods that count against a ResourceQuota
	freedAt time.Time            // when the last of them went, or lost its mark
	dueAt   time.Time
}

// parent is the object that owns a workload, such as an operator's custom resource. Anybody can write an owner reference, so workloads
// in different namespaces never have the same parent.
type parent struct {
	namespace string
	uid       types.UID
}

// runningPods returns the pods of a workload that have their images, and are not being deleted.
func (t *Tracker) runningPods(owner workload.Owner) map[core.PodID]Pod {
	running := map[core.PodID]Pod{}
	for p := range t.cluster.PodsOf(owner) {
		if p.PullsFor() == nil && p.Announced().Phase == engine.PodPulled && !p.Announced().Terminating {
			running[p.ID()] = p
		}
	}
	return running
}

func (t *Tracker) namespaceLabels(name string) map[string]string {
	if namespace := t.cluster.Namespace(name); namespace != nil {
		return namespace.Labels
	}
	return nil
}

func countFunc[K comparable, V any](values map[K]V, counts func(V) bool) int {
	n := 0
	for _, value := range values {
		if counts(value) {
			n++
		}
	}
	return n
}

// pullsAhead is what a rollout has pulled ahead. Its zero value is ready.
type pullsAhead struct {
	rule pullfirst.Ahead
	// replacement is that of the last hold whose node had the images. nil: there was none. It needs no further dry runs, because the
	// webhook compares the mark with a dry run of its own.
	replacement *trackedReplacement
	// pulls has the nodes that pull ahead or have tried, and those that have pulled for a hold.
	pulls map[core.NodeID]*aheadPull
	// vacated has the nodes whose pods were replaced elsewhere because they blocked their nodes. The next replacements will go there.
	vacated []core.NodeID
	// findsOtherNode says that a pod which blocks its node has found another. Only its hold can choose among those in time.
	findsOtherNode bool
	// passing has the pods whose deletion passes without a hold, each with the node for its replacement.
	passing map[core.PodID]*preparedNode
	// due has the pods that have had a hold, until they are deleted.
	due map[core.PodID]bool
}

// aheadPull is the pull of one node. A node tries only once: after a failure, or if it drops the images again, the hold of its pod pulls.
type aheadPull struct {
	// progress is InQueue, Created, Running, Succeeded or Skipped. It becomes Skipped TriesWithin after the creation of a pod that does
	// not begin to pull, and releasedFor after any other change.
	progress  pullfirst.PrePull
	changedAt time.Time
	// pod is the stand-in, and after its release the real pod. owner is the outdated pod that it belongs to.
	pod, owner core.PodID
	wasListed  bool // since the pull, the node has listed the images
}

func (p *aheadPull) isUnderWay() bool { return p.progress == pullfirst.InQueue || p.progress.HasPod() }
