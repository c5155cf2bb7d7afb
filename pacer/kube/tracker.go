package kube

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// Tracker turns changes of cluster objects into engine events.
//
// Each method that takes in a change returns the events that follow from it, in the order in which
// the engine must observe them. A Tracker keeps the objects and never writes to them, so they may
// belong to an informer's cache. It is not safe for concurrent use.
//
// It is put together from parts, each in the file of its name. A state knows one subject. A type of facts answers
// questions. A tracker takes changes in, and embeds the trackers below it that a change reaches.
type Tracker struct {
	*facts
	holdFacts
	pullFacts
	workloadFacts
	nodeFacts

	*changes
	accountTracker
	poolTracker
	failureTracker
	evictionTracker
	ungatedTracker
	groupTracker
	arrivalTracker
	podTracker
	nodeTracker
	workloadTracker
	stepTracker
}

// NewTracker returns a tracker that knows nothing.
func NewTracker() *Tracker {
	f := &facts{
		rules: &Rules{},
		accountState: accountState{
			accounts: map[core.AccountID]engine.Account{}, budgetOf: map[core.AccountID]string{}, egress: map[string][]string{},
			accountLists: map[string]accountList{}, askedAt: map[core.Image]time.Time{},
		},
		nodeState: nodeState{
			nodes: map[core.NodeID]*trackedNode{}, untold: map[core.NodeID]bool{}, pools: map[core.PoolID]*trackedPool{},
			podsTake: map[core.NodeID]engine.Spare{}, sparesDirty: map[core.NodeID]bool{},
		},
		arrivalState: arrivalState{
			arrivals: map[core.NodeID]*arrival{}, bundles: map[core.GroupID]*trackedBundle{}, daemonSets: map[string]*appsv1.DaemonSet{},
			nodePools: map[string]NodeTemplate{}, claims: map[core.NodeID]*trackedClaim{}, preloaded: map[string][]core.Image{},
		},
		podState: podState{
			namespaces: map[string]*trackedNamespace{}, pods: map[core.PodID]*trackedPod{}, groups: map[core.GroupID]*trackedGroup{},
			byOwner: Index[Owner, core.GroupID, *trackedGroup]{}, stuck: map[core.PodID]time.Time{}, slipped: map[core.PodID]string{},
		},
		workloadState: workloadState{
			workloads: map[Owner]*trackedWorkload{}, sets: map[Owner]*replicaSet{}, altered: map[Owner]bool{},
			copies: map[Owner]*appsv1.ReplicaSet{}, timedJobs: map[Owner]bool{},
			rollouts: map[Owner]*trackedRollout{}, runs: map[[2]string]bool{}, unsure: map[rollouts.Step]rollouts.Run{},
		},
		failureState: failureState{failing: Index[core.NodeID, core.PodID, podFailures]{}},
	}
	c := &changes{facts: f}
	accounts, pools, failures, evictions, ungated := accountTracker{c}, poolTracker{c}, failureTracker{c}, evictionTracker{c}, ungatedTracker{c}
	groups, arrivals := groupTracker{c, accounts, pools, ungated}, arrivalTracker{c, accounts, pools}
	t := &Tracker{
		f, holdFacts{f}, pullFacts{f}, workloadFacts{f}, nodeFacts{f},
		c, accounts, pools, failures, evictions, ungated, groups, arrivals,
		podTracker{c, accounts, pools, failures, evictions, ungated, groups, arrivals},
		nodeTracker{c, pools, failures, arrivals}, workloadTracker{c, groups}, stepTracker{c, groups},
	}
	f.asked, c.steps.Progress, c.steps.Stand = &c.steps, f.stepProgress, t.updateStandIn
	return t
}

// Rules takes in all PullBudgets and PacePolicies. If they select other pods or nodes than before,
// it translates every node and pod again. That is rare, and takes half a second with 50,000 pods
// (BenchmarkRules).
func (t *Tracker) Rules(r *Rules) []engine.Event {
	same := r.choosesSameAs(t.rules)
	t.rules = r
	t.announceAccounts()
	if !same {
		for _, n := range inOrder(t.nodes) {
			next := n.announced
			next.Egress = nodeEgress(r.budgets, n.object)
			t.announceNode(n, next)
		}
		t.translateAll()
		t.updateNewNodes(t.seenAt)
	}
	return t.takeEvents()
}

// Advance updates what depends on time alone, and what is computed once a turn and not at each
// change.
func (t *Tracker) Advance(now time.Time) []engine.Event {
	t.seenAt = now
	t.refreshAccounts()
	if t.egressDirty {
		t.translateAll()
	}
	for id, a := range inOrder(t.arrivals) {
		if s := t.stageOf(now, t.nodes[id]); s == stageOver || s == stagePulling && a.standIn.Phase == engine.PodGated {
			t.updateArrival(now, t.nodes[id])
		}
	}
	t.learnPreloaded()
	t.announceRooms()
	t.announceSpares()
	return t.takeEvents()
}

// World returns everything as last announced.
func (t *Tracker) World() engine.World {
	for _, a := range inOrder(t.accounts) {
		t.emit(engine.Event{Account: &a})
	}
	for _, n := range inOrder(t.nodes) {
		t.emit(engine.Event{Node: new(n.announced)})
		if n.spare.Node != "" {
			t.emit(engine.Event{Spare: new(n.spare)})
		}
	}
	for _, p := range inOrder(t.pools) {
		t.announcePool(p)
	}
	for _, g := range inOrder(t.groups) {
		t.emit(engine.Event{Group: new(g.announced)})
	}
	for _, p := range inOrder(t.pods) {
		t.emit(engine.Event{Pod: new(p.announced)})
	}
	var standIns []engine.Pod
	for _, c := range inOrder(t.claims) {
		t.emit(engine.Event{Node: new(c.announcedNode)})
		standIns = append(standIns, c.standIn)
	}
	for _, b := range inOrder(t.bundles) {
		t.emit(engine.Event{Group: new(b.announced)})
	}
	for _, a := range inOrder(t.arrivals) {
		standIns = append(standIns, a.standIn)
	}
	for _, p := range standIns {
		if p.ID != "" {
			t.emit(engine.Event{Pod: &p})
		}
	}
	return engine.World{Events: t.takeEvents()}
}
