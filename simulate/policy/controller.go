package policy

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// controller is Pace's controller in a simulated world. Its parts watch one kind of thing each and queue what they see
// in the feed. Cycles pass it to the engine and carry out what the engine decides.
type controller struct {
	*feed
	registries        *registries
	nodes             *nodes
	nodePulls         *nodePulls
	workloads         *workloads
	pods              *pods
	admission         *admission
	prePulls          *prePulls
	steps             *steps
	failures          *failures
	deletions         *deletions
	deletionAdmission *deletionAdmission
	drains            *drains

	newEngine    func(seed uint64) decider
	saved        engine.State // what the last controller wrote into PullBudgets
	writes       engine.Writes
	mayHaveMarks bool // see requestNodes
	intervened   bool // a decision has held a pod or chosen a node
}

// decider is what a controller needs of an engine.
type decider interface {
	Observe(now time.Time, ev engine.Event)
	Brief(now time.Time) (engine.Decision, bool)
	Decide(now time.Time) engine.Decision
	Price(core.Image, core.AccountID) core.Units
	NeedsGate(g *engine.Group) bool
	Replace(now time.Time, w engine.World)
	NumberPods(number func(core.PodID) int)
	Export() engine.State
	Restore(now time.Time, s engine.State)
}

// newController reads the policy and the budgets. It refuses selectors: pods and namespaces of a scenario have no labels.
func newController(spec *scenario.Spec, p *scenario.Pace, index int) (*controller, error) {
	policy := *inEffect(p)
	if policy.NamespaceSelector != nil || policy.PodSelector != nil {
		return nil, fmt.Errorf("reading the policy: scenarios have no labels, so selectors are not supported")
	}
	if policy.DeleteFirst == v1alpha1.PauseRollout {
		return nil, fmt.Errorf("reading the policy: deleteFirst %s is not simulated", v1alpha1.PauseRollout)
	}
	f := &feed{spec: spec, index: index, policy: policy, enforce: policy.Mode == v1alpha1.Enforce, debounce: engine.CycleDebounce}
	if len(spec.Clusters) > 0 {
		f.cluster = spec.Clusters[index]
	}

	c := &controller{feed: f, newEngine: func(seed uint64) decider { return engine.New(engine.Config{Seed: seed}) }}
	c.registries = &registries{feed: f}
	if err := c.registries.readBudgets(p.Budgets); err != nil {
		return nil, err
	}
	c.nodes = &nodes{feed: f, registries: c.registries}
	if maxHold, holds := policy.HoldsNodes(); holds {
		c.nodes.maxHold = maxHold
	}
	c.nodePulls = &nodePulls{feed: f, registries: c.registries, nodes: c.nodes, byNode: map[model.NodeID][]*nodePull{}, byGroup: map[core.GroupID][]*nodePull{}}
	c.admission = &admission{feed: f, registries: c.registries, maxHeld: int(*policy.MaxGatedPerNamespace)}
	policy.ApplyTo(&c.admission.group, v1alpha1.PlaceablePods)
	c.workloads = &workloads{feed: f, registries: c.registries, nodes: c.nodes, admission: c.admission, groupsByID: map[core.GroupID]*group{}}
	c.pods = &pods{feed: f, nodes: c.nodes, workloads: c.workloads, admission: c.admission, successors: map[model.PodID]successor{}}
	c.prePulls = &prePulls{feed: f, nodes: c.nodes, nodePulls: c.nodePulls, workloads: c.workloads}
	c.steps = &steps{feed: f, workloads: c.workloads, pods: c.pods, admission: c.admission}
	c.pods.stepReleasedAt = c.steps.releasedAt
	probes := &imageProbes{feed: f, registries: c.registries, answers: map[model.ImageID]model.Reading{}}
	c.deletions = &deletions{feed: f, probes: probes, registries: c.registries, nodes: c.nodes, workloads: c.workloads, pods: c.pods,
		rollouts: map[model.WorkloadID]*heldRollout{}, work: rolloutQueue{awaitQuota: map[*heldRollout]struct{}{}},
		byPod: map[model.PodID]*heldDeletion{}, byStandIn: map[core.PodID]*heldDeletion{}}
	c.deletionAdmission = &deletionAdmission{feed: f, registries: c.registries, deletions: c.deletions,
		probes: probes, failing: map[replicaSet]map[model.PodID]bool{}}
	c.drains = &drains{feed: f, workloads: c.workloads, deletions: c.deletions, admission: c.deletionAdmission, since: map[model.NodeID]time.Time{}}
	c.failures = &failures{feed: f, registries: c.registries, pods: c.pods, nodePulls: c.nodePulls, admission: c.admission, deletions: c.deletions}
	return c, nil
}

// Gate is admission: it holds pods that the policy rules and a budget paces.
func (c *controller) Gate(id model.PodID) bool {
	replacesKept := c.deletions.adopt(id)
	if replacesKept {
		c.pods.successors[id] = successor{awaits: true, prepared: model.None}
	}
	w, revision := c.pods.meet(id), c.world.Pod(id).Revision
	g := c.pods.group(id)
	switch {
	case replacesKept:
		c.pods.hold(id)
	case w.spec.Kind == scenario.Rollout && g.lane != engine.LaneRepair: // its step was held, and pays
		c.steps.markPod(id)
	case w.patience() == intake.MustStart, w.patience() == intake.MayBePlaced && !c.admission.leads(w):
	case w.patience() == intake.MayBePlaced:
		if c.admission.pass(g) {
			c.pods.states[id].released = max(1, c.world.Now())
		} else {
			c.pods.hold(id)
		}
	case w.spec.Kind == scenario.Rollout, w.spec.Kind == scenario.StatefulSet: // it is held only until a cycle has chosen its node
		if c.admission.leads(w) && !c.admission.pass(g) {
			c.pods.hold(id)
		}
	case c.admission.judge(w, revision, 1) != "":
	case c.admission.pass(g):
		c.pods.states[id].released = max(1, c.world.Now())
	default:
		c.pods.hold(id)
		if !w.Settled && g.lane == engine.LaneNormal {
			c.workloads.keepOldPods(w)
		}
		if g.lane == engine.LaneRepair {
			c.pods.newRepairs = append(c.pods.newRepairs, id)
		}
	}
	if !c.pods.states[id].held {
		c.pods.leaveLane(id)
	}
	c.pods.markChanged(id)
	return c.pods.states[id].held
}

// Keep is admission for deletions: it holds those of a rollout whose replacements could not pull now.
func (c *controller) Keep(pods []model.PodID) bool {
	w := c.workloads.all[c.world.Pod(pods[0]).Workload]
	risk := c.deletionAdmission.judge(w, pods)
	if risk == "" {
		return false
	}
	c.deletions.hold(w, pods, risk)
	return true
}

// KeepEvicted is admission for the evictions of a drain.
func (c *controller) KeepEvicted(pod model.PodID) bool { return c.drains.keeps(pod) }

// GateNode decides whether a node that joins is held. The controller decides while a node gets ready, and taints none that may
// start. A simulated node is ready at once, so even a hold of one cycle would send waiting pods to other nodes.
func (c *controller) GateNode(id model.NodeID) bool {
	if c.nodes.maxHold == 0 {
		return false
	}
	pool := c.world.Node(id).Pool
	return !c.admission.passNode(c.nodes.bundle(pool), c.nodes.daemonImages(pool)) && c.nodes.mayHold(id)
}

// AskStep answers the gate of a Rollout, now or later.
func (c *controller) AskStep(s model.Step) { c.steps.ask(s) }

// Answer takes in what a registry answered.
func (c *controller) Answer(r model.Reading) { c.registries.answered(r) }

// Observe takes in what a watch would show. While the controller is away, the world tells and asks it nothing.
func (c *controller) Observe(e model.Event) {
	switch e.Kind {
	case model.ControllerBack:
		c.restart()
	case model.ControllerLost:
		c.stop()
	case model.TimerFired:
		if e.Timer == c.timer {
			c.cycle()
		}
	case model.NodeAdded:
		c.prePulls.nodesChanged()
		c.nodes.join(e.Node)
		c.nodePulls.nodeJoined(e.Node)
		c.signal()
	case model.NodeGone:
		c.prePulls.nodesChanged()
		c.nodes.gone(e.Node)
		c.nodePulls.nodeGone(e.Node)
		c.deletions.touchAll()
		c.signal()
	case model.NodeCordoned:
		c.nodes.filled = append(c.nodes.filled, e.Node)
		c.signal()
	case model.NodeComing:
		c.nodes.ordered(e.Pool)
	case model.NodePurged, model.OrphanPulled, model.PullFinished:
		c.nodes.reportLater(e.Node)
	case model.PullBegan:
		if e.Pod == model.None && !c.pullsFirst(e) { // of a DaemonSet
			c.nodePulls.daemonPulls(e)
		}
	case model.PullQueued, model.PullReported:
		c.pullEvent(e)
		c.pods.noteInitMayHaveEnded(e.Pod)
	case model.FailureShown:
		c.pods.noteInitMayHaveEnded(e.Pod)
		c.failures.failed(e)
		c.deletionAdmission.noteFailure(e.Puller)
	case model.StartShown:
		c.startShown(e)
	case model.PodUnkept:
		c.deletions.unkept(e.Pod)
	case model.PodGone:
		c.deletions.exited(e.Pod)
		c.failures.show(e.Pod, nil)
		c.pods.observe(e)
	case model.PodBound, model.PodUnschedulable, model.PodReady, model.PodTerminating:
		if e.Kind == model.PodTerminating {
			c.deletions.touchOwnerOf(e.Pod)
		}
		c.pods.observe(e)
	case model.EvictionRefused:
		c.notEvicted(e)
	case model.WorkloadChanged, model.StepTaken:
		c.workloads.changed = append(c.workloads.changed, e.Workload)
		c.workloads.observe(c.workloads.all[e.Workload])
		c.deletions.workloadChanged(c.workloads.all[e.Workload])
		c.signal()
	}
}

// startShown takes in that the status of a pod shows a container that has its image.
func (c *controller) startShown(e model.Event) {
	if e.Pod != model.None {
		c.failures.started(e.Pod, e.Image)
		c.pods.observe(e)
		return
	}
	c.nodePulls.pulled(e.Node, e.Image)
	if h := c.deletions.pulling(e.Puller); h != nil {
		c.deletions.started(h, e.Image)
	}
}

// Wants reports whether there is anything left to do when all pods are Ready.
func (c *controller) Wants() bool { return c.prePulls.underway() }

// Idle says why nothing was paced, or is empty.
func (c *controller) Idle() string {
	if !c.enforce {
		return "the mode of its policy is " + string(c.policy.Mode)
	}
	if host := c.registries.limitUnknown(); host != "" && !c.intervened {
		return host + " reports no rate limit, no budget declares one, and limit.learn is false"
	}
	return ""
}

// Capped says that more pods of a namespace had to wait than may, or is empty.
func (c *controller) Capped() string {
	if c.admission.overCap == 0 {
		return ""
	}
	return fmt.Sprintf("At most %d pods per namespace can be held at once (maxGatedPerNamespace), so %d others started without being paced", c.admission.maxHeld, c.admission.overCap)
}

// Notes returns what a reader of the result should know of the policy.
func (c *controller) Notes() (notes []string) {
	note := func(applies bool, format string, args ...any) {
		if applies {
			notes = append(notes, fmt.Sprintf(format, args...))
		}
	}
	a := c.admission
	note(a.overCap > 0, "%s", c.Capped())
	note(a.hopeless > 0, "%d pods were not held, because demand exceeded the registry's rate limit and waiting could not help", a.hopeless)
	note(c.nodes.notHeld > 0, "%d new nodes were not held, because Pace holds at most half of a pool and always leaves two schedulable nodes", c.nodes.notHeld)
	isKarpenters := func(p scenario.NodePool) bool { return p.Autoscaler != nil && p.Autoscaler.Type == scenario.Karpenter }
	note(c.policy.PausesDisruption() && !slices.ContainsFunc(c.spec.NodePools, isKarpenters),
		"nodes.pauseDisruption had no effect, because it applies only to Karpenter and no pool has autoscaler.type %s", scenario.Karpenter)
	for _, group := range c.registries.declaredByAddress() {
		note(true, "the simulation assumes a PullBudget with spec.egress for each egress IP of %s; without them, Pace uses the IP with the least remaining quota", group)
	}
	note(!c.enforce, "nothing was held, because the policy's mode is %s", c.policy.Mode)
	note(!c.enforce && len(c.prePulls.all) > 0, "the timeline's pre-pulls were left out, because the simulator writes nothing in %s mode; a real PrePull works in every mode", c.policy.Mode)
	return notes
}

// MayReplace returns how many nodes of a pool Karpenter may replace at once, by what the accounts have after the last
// decision. Nobody asks Pace about pools of others.
func (c *controller) MayReplace(id model.PoolID) int {
	if scaler := c.spec.NodePools[id].Autoscaler; !c.policy.PausesDisruption() || scaler == nil || scaler.Type != scenario.Karpenter {
		return math.MaxInt
	}
	c.signal() // a cycle asks for new probe results, if the last ones are old
	if c.away() {
		return 0 // what it wrote last still holds
	}
	nodes := c.world.Pool(id).Nodes
	daemonImages := c.nodes.daemonImages(id)
	needs := map[*account]core.Units{}
	for image, pulls := range c.pullsOfNodes(id) {
		payers := c.registries.payers[image] // of nodes behind several addresses, each pays its part
		for _, a := range payers {
			needs[a] += core.Units((pulls+len(payers)-1)/len(payers)) * c.engine.Price(c.registries.images[image], a.ID)
		}
	}
	var purses []intake.Purse
	for a, need := range needs {
		purse := a.purse
		purse.Need = need
		purse.Down = a.outage.PausesReplacement(clock(c.world.Now()))
		paysForNodes := slices.ContainsFunc(daemonImages, func(image model.ImageID) bool { return slices.Contains(c.registries.payers[image], a) })
		if purse.Pauses(paysForNodes) {
			return 0
		}
		purses = append(purses, purse)
	}
	return intake.NodesAtOnce(nodes, purses)
}

// pullsOfNodes returns how often each image is pulled if all nodes of a pool are replaced.
func (c *controller) pullsOfNodes(id model.PoolID) map[model.ImageID]int {
	nodes, pulls := c.world.Pool(id).Nodes, map[model.ImageID]int{}
	for pod := range model.PodID(c.world.Pods()) {
		p := c.world.Pod(pod)
		if p.Daemon || p.Node == model.None || p.Phase == model.PodDeleted || c.world.Node(p.Node).Pool != id {
			continue
		}
		for _, image := range c.world.Images(p.Workload, p.Revision) {
			pulls[image] = min(pulls[image]+1, nodes)
		}
	}
	for _, image := range c.nodes.daemonImages(id) {
		pulls[image] = nodes
	}
	return pulls
}
