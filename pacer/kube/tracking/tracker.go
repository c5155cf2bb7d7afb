package tracking

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Tracker turns changes of cluster objects into engine events.
//
// Each method that takes in a change returns the events that follow from it, in the order in which
// the engine must observe them. A Tracker keeps the objects and never writes to them, so they may
// belong to an informer's cache. It is not safe for concurrent use.
type Tracker struct {
	// The methods in tracker_*.go pass a change to the part that handles it, and return the events that
	// the parts emitted. The methods in *_facts.go only answer questions.
	events *eventQueue

	// These parts store what several others read. They use no other part.
	nodes     *nodeState
	arrivals  *arrivalState
	pods      *podState
	groups    *groupState
	workloads *workloadState
	steps     *stepState

	// Each of these parts has one job, and may use the fields above it.
	nodeGroups     *nodeGroupState
	policies       *policyState
	accounts       *accountTracker
	templates      *templateState
	pools          *poolTracker
	capacity       *capacityTracker
	failures       *failureTracker
	pullEvents     *pullEventTracker
	ungated        *ungatedTracker
	groupTracker   *groupTracker
	arrivalTracker *arrivalTracker
	podTracker     *podTracker
	nodeTracker    *nodeTracker
	stepTracker    *stepTracker
	deletions      *deletions.Tracker
}

// NewTracker returns a tracker that knows nothing.
func NewTracker() *Tracker {
	t := &Tracker{}
	t.events = &eventQueue{}
	t.nodes = &nodeState{
		byID:       map[core.NodeID]*trackedNode{},
		untold:     map[core.NodeID]bool{},
		starting:   map[core.NodeID]bool{},
		requests:   map[core.NodeID]time.Time{},
		daemonSets: map[string]*appsv1.DaemonSet{},
		imageSizes: map[core.Image]int64{},
	}
	t.arrivals = &arrivalState{
		byNode:     map[core.NodeID]*arrival{},
		bundles:    map[core.GroupID]*trackedBundle{},
		claims:     map[core.NodeID]*trackedClaim{},
		unlaunched: map[core.NodeID]bool{},
	}
	t.pods = &podState{
		byID:        map[core.PodID]*trackedPod{},
		namespaces:  map[string]*trackedNamespace{},
		askForNodes: map[core.PodID]bool{},
		autoscalers: map[core.PodID]*corev1.Pod{},
	}
	t.groups = &groupState{
		byID:        map[core.GroupID]*trackedGroup{},
		byOwner:     inspect.Index[workload.Owner, core.GroupID, *trackedGroup]{},
		byNamespace: inspect.Index[string, core.GroupID, *trackedGroup]{},
	}
	t.workloads = &workloadState{
		byOwner:  map[workload.Owner]*trackedWorkload{},
		sets:     map[workload.Owner]*replicaSet{},
		rollouts: map[workload.Owner]*trackedRollout{},
		altered:  map[workload.Owner]bool{},
		copies:   map[workload.Owner]*appsv1.ReplicaSet{},

		failingSets: map[workload.Owner]*appsv1.ReplicaSet{},
	}
	t.steps = &stepState{byRollout: map[workload.Owner]*intake.Steps[rollouts.Step]{}}
	t.nodeGroups = &nodeGroupState{nodes: t.nodes, members: inspect.Index[string, core.NodeID, *trackedNode]{}, unseen: map[string]int{}}
	t.policies = &policyState{pods: t.pods, workloads: t.workloads, rules: &ruleset.Rules{}}
	t.accounts = &accountTracker{
		events: t.events, nodes: t.nodes, policies: t.policies,
		byID:         map[core.AccountID]engine.Account{},
		budgetOf:     map[core.AccountID]string{},
		egress:       map[string][]string{},
		accountLists: map[string]accountList{},
		askedAt:      map[core.Image]time.Time{},
	}
	t.templates = &templateState{
		nodes: t.nodes, pods: t.pods, groups: t.groups, policies: t.policies,
		accounts: t.accounts, nodeGroups: t.nodeGroups,
		nodePools:  map[string]inspect.NodeTemplate{},
		preloaded:  map[string][]core.Image{},
		offers:     map[string]inspect.NodePoolOffer{},
		launched:   map[string]inspect.NodeTemplate{},
		providerOf: map[core.NodeID]string{},
	}
	t.pools = &poolTracker{
		events: t.events, nodes: t.nodes, arrivals: t.arrivals, policies: t.policies,
		accounts: t.accounts, templates: t.templates, nodeGroups: t.nodeGroups,
		byID: map[core.PoolID]*trackedPool{},
	}
	t.capacity = &capacityTracker{
		events: t.events, nodes: t.nodes, arrivals: t.arrivals, groups: t.groups,
		pools: t.pools, templates: t.templates,
		podsTake:   map[core.NodeID]engine.Spare{},
		dirtyNodes: map[core.NodeID]bool{},
		addedSize:  map[core.PoolID]engine.Spare{},
	}
	t.failures = &failureTracker{
		events: t.events, nodes: t.nodes, pods: t.pods, accounts: t.accounts,
		failing: inspect.Index[core.NodeID, core.PodID, podFailures]{},
	}
	t.pullEvents = &pullEventTracker{events: t.events, nodes: t.nodes, pods: t.pods}
	t.ungated = &ungatedTracker{
		pods: t.pods, groups: t.groups, workloads: t.workloads, policies: t.policies,
		slipped: map[core.PodID]string{},
	}
	t.groupTracker = &groupTracker{
		events: t.events, pods: t.pods, groups: t.groups, workloads: t.workloads,
		policies: t.policies, accounts: t.accounts, pools: t.pools,
		capacity: t.capacity, ungated: t.ungated, separations: newSeparationState(),
	}
	t.arrivalTracker = &arrivalTracker{
		events: t.events, nodes: t.nodes, arrivals: t.arrivals, pods: t.pods,
		policies: t.policies, accounts: t.accounts, templates: t.templates, pools: t.pools,
		capacity: t.capacity, failures: t.failures, nodeGroups: t.nodeGroups,
	}
	t.nodeTracker = &nodeTracker{
		events: t.events, nodes: t.nodes, arrivals: t.arrivals, pods: t.pods,
		policies: t.policies, accounts: t.accounts, templates: t.templates, pools: t.pools,
		capacity: t.capacity, failures: t.failures, arrivalTracker: t.arrivalTracker, nodeGroups: t.nodeGroups,
	}
	t.podTracker = &podTracker{
		events: t.events, pods: t.pods, groups: t.groups, workloads: t.workloads,
		steps: t.steps, accounts: t.accounts, capacity: t.capacity, failures: t.failures,
		ungated: t.ungated, groupTracker: t.groupTracker, arrivalTracker: t.arrivalTracker, nodeTracker: t.nodeTracker,
	}
	t.stepTracker = &stepTracker{
		pods: t.pods, workloads: t.workloads, steps: t.steps, policies: t.policies,
		groupTracker: t.groupTracker,
		runs:         map[[2]string]bool{},
		unsure:       map[rollouts.Step]rollouts.Run{},
	}
	view := &deletionView{
		events: t.events, nodes: t.nodes, pods: t.pods, groups: t.groups, workloads: t.workloads, policies: t.policies,
		accounts: t.accounts, capacity: t.capacity, failures: t.failures, groupTracker: t.groupTracker, podTracker: t.podTracker,
	}
	t.deletions = deletions.NewTracker(view, view)
	t.steps.progress = t.workloads.stepProgress
	// This is the only call from a part to one that is built after it: a step adds and removes its stand-in pods.
	t.steps.stand = t.podTracker.updateStandIn
	return t
}

// Rules takes in all PullBudgets and PacePolicies. If they select other pods or nodes than before,
// it translates every node and pod again. That is rare, and takes half a second with 50,000 pods
// (BenchmarkRules).
func (t *Tracker) Rules(r *ruleset.Rules) []engine.Event {
	same := ruleset.ChooseAlike(r, t.policies.rules)
	t.policies.rules = r
	t.accounts.announceAccounts()
	if !same {
		for _, n := range inspect.InOrder(t.nodes.byID) {
			next := n.announced
			next.Egress = ruleset.NodeEgress(r, n.object)
			t.nodeTracker.announceNode(n, next)
		}
		t.groupTracker.translateAll()
		t.nodeTracker.updateNewNodes(t.nodes.seenAt)
	}
	return t.events.take()
}

// Advance updates what depends on time alone, and what is computed once per reconcile and not at each
// change.
func (t *Tracker) Advance(now time.Time) []engine.Event {
	t.nodeTracker.noteTime(now)
	t.accounts.refreshAccounts()
	t.accounts.forgetUnusedImages(t.groups)
	if t.accounts.egressDirty {
		t.groupTracker.translateAll()
	}
	t.nodeTracker.expireStartups(now)
	for id, a := range inspect.InOrder(t.arrivals.byNode) {
		if s := t.arrivalTracker.stageOf(now, t.nodes.byID[id]); s == stageOver || (s == stagePulling && a.standIn.Phase == engine.PodGated) {
			t.arrivalTracker.updateArrival(now, t.nodes.byID[id])
		}
	}
	t.pullEvents.announceEarly(now)
	t.nodeTracker.learnPreloaded()
	t.pools.refreshPools()
	t.capacity.announceGroupCapacity()
	t.capacity.announceNodeCapacity()
	return t.events.take()
}

// World returns everything as last announced.
func (t *Tracker) World() engine.World {
	for _, a := range inspect.InOrder(t.accounts.byID) {
		t.events.emit(engine.Event{Account: &a})
	}
	for _, n := range inspect.InOrder(t.nodes.byID) {
		t.events.emit(engine.Event{Node: new(n.announced)})
		if n.spare.Node != "" {
			t.events.emit(engine.Event{Spare: new(n.spare)})
		}
	}
	for _, p := range inspect.InOrder(t.pools.byID) {
		t.pools.announcePool(p)
	}
	for _, g := range inspect.InOrder(t.groups.byID) {
		t.events.emit(engine.Event{Group: new(g.announced)})
	}
	for _, p := range inspect.InOrder(t.pods.byID) {
		t.events.emit(engine.Event{Pod: new(p.announced)})
	}
	var standIns []engine.Pod
	for _, c := range inspect.InOrder(t.arrivals.claims) {
		t.events.emit(engine.Event{Node: new(c.announcedNode)})
		standIns = append(standIns, c.standIn)
	}
	for _, b := range inspect.InOrder(t.arrivals.bundles) {
		t.events.emit(engine.Event{Group: new(b.announced)})
	}
	for _, a := range inspect.InOrder(t.arrivals.byNode) {
		standIns = append(standIns, a.standIn)
	}
	for _, p := range standIns {
		if p.ID != "" {
			t.events.emit(engine.Event{Pod: &p})
		}
	}
	return engine.World{Events: t.events.take()}
}
