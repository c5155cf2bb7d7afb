package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/deadline"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/ref"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// These are the objects that the engine remembers. They refer to each other, so they are declared together; their methods
// are in the files named after them. Only events and [Engine.Decide] change them. A field marked as a cache may be filled at
// any time, and changes no answer.

// account is an Account with its ledger, its circuit breaker and its running pulls.
type account struct {
	Account
	index    int    // its place among the accounts, sorted by id
	nameHash uint64 // spreads the probes of accounts

	ledger *quota.Ledger
	booked unboundUnits // what the ledger holds for pods without a node
	// awaited says that pods waited for the account in the last decision.
	awaited bool
	// lastForcedAt is when a pod was last released although there was no quota for it, nextForcedAt when the next may be.
	lastForcedAt, nextForcedAt time.Time

	// headDueUntil is until when a replacement may send a HEAD for an image that was pulled first; see keepsLastUnit.
	headDueUntil time.Time

	pulls        []*pull    // in no order
	lastPulled   []Pulled   // the oldest first
	pullingNodes int        // on how many nodes a kubelet has announced a pull from it
	endedPulls   int        // how many of its pulls have succeeded so far
	peaks        []loadPeak // see peakLoadSince

	slots      slotIndex       // cache
	starvation starvationIndex // cache

	history supply.History
	learner learner.Learner // measures the limit, if the registry states none
	// startRate measures the limit on starts, if the ledger does not charge them.
	startRate learner.StartRate

	breaker     feedback.Breaker // pauses the account while its pulls fail
	trial       trial            // the pod that the breaker tries
	failureRate feedback.Rate
	// excused are the pods that were pulling when a person resumed the account. The next failure of each of
	// them does not count until excusedUntil: it began before.
	excused      map[core.PodID]bool
	excusedUntil time.Time
}

// loadPeak is a number of pulling nodes that has not been reached again since it ended.
type loadPeak struct {
	nodes int
	until stamp.Time
}

// unboundUnits is what pods without a node may cost: those that we released, and those that we never held.
type unboundUnits struct{ released, ungated core.Units }

// trial is the one pod that is released while a circuit breaker is half-open.
type trial struct {
	pod       core.PodID
	startedAt time.Time
}

// node is a Node, and what is known of its image cache.
type node struct {
	// Each cycle reads these of all nodes, so they lie together in memory.
	index      int
	zoneNumber int
	announced  []announcedPull // the oldest first
	inbound    Spare           // the capacity that pods on their way to the node will take
	spare      Spare           // the capacity that the node has for more pods

	Node
	listed  []core.Image             // what the node says it has, sorted
	assumed map[core.Image]time.Time // what was seen to start or arrive there since it booted, and when last
	// unexplained are images that came into the list without a pull that we saw. A pod may have pulled them that we
	// have not seen there yet.
	unexplained map[core.Image]stamp.Time

	pulls     []*pull
	firstPull [1]*pull // memory for pulls: most nodes have one at a time

	openedAt time.Time // when it first had capacity; zero: it has had none
	// notPreemptedAt is when a pod that was to preempt others there last went elsewhere, or waited in vain.
	notPreemptedAt time.Time
	breaker        *feedback.Breaker // set while the node is to blame for failures
}

// imageUsers is what is known of an image that pods with pull secrets use.
type imageUsers struct {
	// downloaded has the namespaces of those pods, and whether the registry has served the image to each.
	downloaded map[string]bool
	// public says that the registry has served it to a pod without pull secrets.
	public bool
}

// pool is a Pool with its nodes as sets.
type pool struct {
	Pool
	nodeSet        bitset.Set // cache
	discouragedSet bitset.Set // cache, filled with nodeSet
	closedSet      bitset.Set // cache, filled with nodeSet
	zones          []int      // cache, filled with nodeSet; see zonesOf
	lastJoined     time.Time  // cache, filled with nodeSet: when its newest node registered
}

// workload is the revisions of one workload.
type workload struct {
	revisions []*revision // in no order
}

// revision is what the groups of one revision of a workload share. It outlives its pods while it fails, so that new
// pods do not fail all over again.
type revision struct {
	workload, revision string
	name               string // both
	owner              *workload
	reschedules        bool // a pod that is lost comes back on another node
	groups             []*group
	running            map[int]int          // cache; see runningPods
	sizes              map[core.Image]int64 // of its images, as the Events of its pods tell

	// A burst is a rollout, or one step of a scale-up. burstAt is when the last one began, earlierBurstAt the one before, and
	// lastPodAt when the newest pod was created. They are zero until that happens.
	burstAt, earlierBurstAt, lastPodAt stamp.Time
	// scalesUp says that the last burst added pods to those that ran, and replaced none.
	scalesUp bool

	breaker  feedback.Breaker // open while it is paused; see pause.go
	unproven bool             // it is paused although its image is not proven bad
	heldFor  core.Image       // the image that pauses it; empty after a restart
	trial    trial

	pauseOn      feedback.Threshold
	rollout      feedback.Rollout
	last         lastFailure
	allFailSince time.Time // zero: some of its pods do not fail

	rate        feedback.Rate // its successful pulls, which tell it apart from a failing account
	failingPods int           // how many of its pods failed to pull last, for another cause than a rate limit
}

// lastFailure is the newest failed pull of a rollout.
type lastFailure struct {
	image     core.Image
	account   *account // nil: none pays for it
	cause     feedback.Cause
	throttled bool // the registry throttles, or may do so in disguise
}

// group is a Group with its pods. It counts them as they come and go, so that a cycle looks at groups and not at pods.
type group struct {
	Group
	held, unbound, bound, pulled podSet

	// Among the held pods: those with another owner's gate too, and those that a person released or put first.
	foreignGated, releaseNow, expedited int
	prepared                            int // the held pods for which a node has pulled first
	// Among the unbound pods: those that we released, those that we never held, and those without a node to go to.
	released, ungated int
	unschedulable     []*pod

	// Among the pods on nodes: how many have a failed pull, and how many of their failures name each account.
	failing    int
	failuresOn map[core.AccountID]int

	terminating  []*pod    // the pods on nodes that are being deleted
	keepsPlaces  bool      // the last decision kept places for some of its held pods
	marked       int       // how many of its pods the last decision showed to autoscalers
	pastPulls    int       // the most pods that had pulled everything at once
	pulledFirst  int       // how many of its pods have pulled for a held deletion so far
	heldSince    time.Time // since when it has held pods, by our own clock
	oldestHeld   stamp.Time
	firstHoldEnd stamp.Time
	refusedUntil time.Time     // when the next pod may be released after the API server refused one
	inbound      map[*node]int // pods on their way to nodes that keep a place for them
	revision     *revision
	nameHash     uint64 // decides between equal nodes, so that not all workloads choose the same

	index   *groupIndex
	indexed [groupFilters]bool // the indexes that list it

	podCounts    podCounts  // cache
	nodeQueue    *nodeQueue // cache; see queuedNodes
	uses         []use      // cache of Images, as of usesVersion
	usesVersion  int
	nodesVersion int // as of which uses has the nodes of its images
}

// podSet is a set of pods of a group. A pod knows its place in it, so that adding and removing cost the same in a set
// of any size. The order means nothing.
type podSet struct{ pods []*pod }

// nodeQueue is the held pods of a pinned group, in the orders in which cycles ask for them. Events keep it sorted, because the
// rollout of a DaemonSet takes several cycles for each node, and all its other nodes are held in each of them.
type nodeQueue struct {
	// byAge and byZone have the pods that may be released, the oldest first. They leave out nodes that are not there: nobody can
	// say what those would pull.
	byAge  []*pod
	byZone map[egressZone][]*pod

	nodes  bitset.Set  // the known nodes of all held pods
	podsOn map[int]int // how many held pods each of them has, by node index
}

// egressZone is a zone within an egress group.
type egressZone struct{ egress, name string }

// podCounts is how many pods of a group are on each node, by node index. They are counted at the first use after the
// nodes of the cluster change.
type podCounts struct {
	counted bool
	perNode []int32
	perZone []int // by zone number
	nodes   bitset.Set
}

// use is an ImageUse with its names looked up. Every pod asks for it, and a lookup each time would take longer
// than all the rest.
type use struct {
	image     core.Image
	upTo      []core.Image    // the group's images up to that one, as a list that pods share
	manifests int             // how many a cold pull requests
	always    bool            // every start asks the registry
	repeats   int             // see ImageUse.Repeats
	paced     bool            // it names accounts, known or not
	accounts  []*account      // the known ones, in order of preference
	pulling   []*pullingNodes // for each of these accounts
	nodes     *bitset.Set     // the nodes that have the image; nil: none
}

// pullingNodes are the nodes that pull an image on one account.
type pullingNodes struct {
	all    bitset.Set
	failed bitset.Set // where the last attempt of a waiting pod has failed
}

// pod is what is remembered of a Pod.
type pod struct {
	// Each retry of a pull reads these, so they lie together in memory.
	group     *ref.Ref[core.GroupID, group]
	started   []core.Image // images that have started on its node
	failures  []failure
	phase     PodPhase
	announced int16 // how many of its pulls its kubelet has announced

	id        core.PodID
	node      *ref.Ref[core.NodeID, node]
	created   stamp.Time
	holdUntil stamp.Time // when its hold ends; once it is released: when that was

	notedStarts  []core.Image // those of started that startUnseen has looked at
	pulls        []*pull      // the pulls that it waits for
	promisedNode *node        // the node that keeps a place for it
	prepared     *node        // the node that has pulled first for it

	failingRevision    *revision  // the revision that counts it as failing
	evictedAt          stamp.Time // when its eviction was last requested; 0: never
	pulledAt           stamp.Time // when an Event last said that one of its pulls has succeeded
	unschedulableSince stamp.Time // 0: the scheduler may find a node

	// set is the set of its group that holds it, and setIndex its place there.
	set      *podSet
	setIndex int32

	booked      bool // a release was decided, and is being written
	released    bool // it was released
	releaseNow  bool // a person released it at once
	expedited   bool // a person put it first in line
	placed      bool // Pace chose its node
	protected   bool // it must not be evicted
	ran         bool // it has begun to work
	retrying    bool // its kubelet may be pulling again after a failure
	terminating bool
	foreignGate bool
	standsBy    bool // see Pod.AwaitsPredecessor
	preempts    bool // its place on promisedNode is free only once the scheduler has preempted other pods
	reported    bool // a scale-up has counted it as unguarded
}

// failure is the last failed attempt of a pod to pull an image.
type failure struct {
	image     core.Image
	account   core.AccountID
	since     stamp.Time // when the first attempt failed
	failedAt  stamp.Time
	free      bool // the attempt cannot have cost anything
	throttled bool // the registry refused it because of a rate limit
	outage    bool // the registry did not answer, or answered with an error
	refused   bool // the registry has no such image, or denies it to the pod
	postponed bool // the kubelet's own rate limit refused it, so the next attempt follows within seconds
	movable   bool // the registry throttled it or was down, so that the pod would start on a node that has the image
	outdated  bool // an Event says that a later attempt has succeeded, which the status does not show yet
	// price and sharedPrice are what such a pull cost then. The pull is booked anew if the next attempt finds others.
	price, sharedPrice int16
}

// notBooked is the price in the failure of a pod that has joined another pull since. Its next failure then books that pull.
const notBooked = -1

// pull is one expected or running pull, and the pods that wait for it.
type pull struct {
	key        pullKey
	nodes      *pullingNodes // of its image and account
	claimID    string
	joinersID  string        // the claim for the pods after the first, on nodes where each is charged; empty: there is none
	index      int32         // its place among the pulls of its account
	over       bool          // its kubelet has reported its end
	failedOnce bool          // an attempt has failed
	unpaid     bool          // it began while the account had no quota left
	inherited  bool          // it was found at a restart, so its kubelet may have announced it to the last leader
	fromPeer   bool          // another node served the image when the pull began
	wasPresent bool          // the node had the image already, and asks all the same
	startedAt  stamp.Time    // when a pod that needs it was first seen on the node
	expectedAt stamp.Time    // the same, or when the kubelet ended another pull for that pod
	took       time.Duration // as its kubelet reported; 0: not known
	pods       []*pod
	firstPod   [1]*pod // memory for pods: most pulls have one
}

// announcedPull is a pull that a kubelet has queued for a pod, and that has not ended.
type announcedPull struct {
	pod     *pod
	image   core.Image
	account *account // nil: none pays for it
	bytes   int64    // 0: not known
	// since is when it was announced, runsSince when it became the first on its node.
	since, runsSince stamp.Time
	endedBefore      int   // account.endedPulls when it was announced
	onNode           int32 // the most images that the node pulled meanwhile
}

// pullKey identifies the pull of an image to a node.
type pullKey struct {
	image   core.Image
	account *account // pays for it
	node    *node
}

// charge is what pods of a group may cost for one image, and the account that pays.
type charge struct {
	ask     plan.Ask
	account *account
	start   startCharge
}

// startCharge is what a pod costs that asks the registry for an image and downloads nothing. The zero value is nothing; see starts.go.
type startCharge struct {
	use      *use
	price    core.Units
	measured bool // a measured rate applies
}

// reservedStart is a start that a bound pod is about to send.
type reservedStart struct {
	image   core.Image
	account *account
	claimID string
}

// imageAccount is an image on the account that pays for it.
type imageAccount struct {
	image   core.Image
	account *account
}

// markedRelease is how many held pods of a group a decision released because no node came for them, and how many it kept.
type markedRelease struct {
	released, kept int
}

// groupFilter names an index of groups.
type groupFilter int

const (
	withoutNodes groupFilter = iota // some of their pods are held, or have no node yet
	pulling                         // some have a node, and lack an image
	failing                         // some have failed to pull
	mayGrow                         // they know the capacity in a pool that an autoscaler serves
	expecting                       // they have pods to come, or images to roll back to
	groupFilters
)

// groupIndex has the groups that pass each filter, sorted by id. Groups that no longer pass stay until the next read, because every
// event takes a pod out of its group and puts it back.
type groupIndex [groupFilters][]*group

// slotIndex counts the pulls of an account that take a slot.
type slotIndex struct {
	rule   slotRule
	asOf   stamp.Time
	due    deadline.Queue[stamp.Time] // by node index
	onNode []int
	total  int
}

// slotRule says which pulls take a slot.
type slotRule struct {
	countsFor time.Duration // see [pull.takesSlot]
	// onlyFor and strain are those of the learned limit, if it applies to one namespace.
	onlyFor string
	strain  feedback.Strain
}

// starvationIndex has the nodes whose running pull from an account is starved.
type starvationIndex struct {
	asOf  stamp.Time
	due   deadline.Queue[stamp.Time] // the other nodes with a running pull, by when it will be starved
	since deadline.Queue[stamp.Time] // the starved ones, by when their pull began to run
}

// stallSearch is when the pods that wait for a slow registry were last searched in vain, and when they are next.
type stallSearch struct{ at, next time.Time }
