package differential

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// cluster is a simulated world as Kubernetes objects, with the tracker that watches them.
type cluster struct {
	world   *model.World
	rules   *ruleset.Rules
	tracker *tracking.Tracker // nil: the next watch begins with a list of all objects
	tracked *view             // what the tracker has said, in the simulator's names

	autoscalers *autoscalers // nil before the first watch
	deployments map[model.WorkloadID]*deployment
	pods        map[model.PodID]*pod
	nextPod     model.PodID           // the first that has no object yet
	nodes       map[model.NodeID]bool // that the tracker knows
	reporting   map[model.NodeID]bool // their kubelets list their images anew
	pullEvents  []*corev1.Event       // since the last watch
}

func newCluster(w *model.World, rules *ruleset.Rules) *cluster {
	c := &cluster{
		world:       w,
		rules:       rules,
		deployments: map[model.WorkloadID]*deployment{},
		pods:        map[model.PodID]*pod{},
		nodes:       map[model.NodeID]bool{},
		reporting:   map[model.NodeID]bool{},
	}
	for id, workload := range w.Spec().Workloads {
		if workload.Kind == scenario.Deployment {
			c.deployments[model.WorkloadID(id)] = &deployment{id: model.WorkloadID(id)}
		}
	}
	return c
}

// observe takes in what only events of the world tell.
func (c *cluster) observe(e model.Event) {
	switch e.Kind {
	case model.PodReady, model.WorkloadChanged: // a status that lasts only a moment may decide a later lane
		c.followWorkloads()
	case model.NodeComing:
		c.autoscalers.follow(e.Pool)
	case model.NodeAdded, model.NodeGone:
		c.autoscalers.follow(c.world.Node(e.Node).Pool)
	case model.NodeCordoned:
		c.reporting[e.Node] = true
	case model.PodUnschedulable:
		c.pods[e.Pod].unschedulable = true
		c.pods[e.Pod].changed = true
	case model.FailureShown:
		if p := c.pods[e.Pod]; p != nil {
			p.fail(imageReference(c.world.Spec(), e.Image), e)
		}
	case model.PullQueued, model.PullReported:
		if p := c.pods[e.Pod]; p != nil {
			p.reach(e.Image)
			p.pullEnded[imageReference(c.world.Spec(), e.Image)] = e.Kind == model.PullReported
			c.pullEvents = append(c.pullEvents, pullEventObject(c.world, p.object, e))
		}
	}
}

// addPods creates the objects of new pods.
func (c *cluster) addPods() {
	for ; int(c.nextPod) < c.world.Pods(); c.nextPod++ {
		if c.world.Pod(c.nextPod).Workload != model.None {
			c.pods[c.nextPod] = newPod(c.world, c.nextPod)
		}
	}
}

func (c *cluster) followWorkloads() {
	c.addPods()
	for id, d := range c.deployments {
		live := map[int32]int{}
		for podID := range c.pods {
			if p := c.world.Pod(podID); p.Workload == id && p.Phase != model.PodDeleted {
				live[p.Revision]++
			}
		}
		d.follow(c.world, live)
	}
}

// watch passes what has changed to the tracker, in the order of the controller's feed, and returns the tracker's events.
func (c *cluster) watch() (events []engine.Event) {
	now := clock(c.world.Now())
	listsAll := c.tracker == nil
	if listsAll {
		c.tracker = tracking.NewTracker()
		clear(c.nodes)
		c.pullEvents = nil
		events = append(events, c.tracker.Rules(c.rules)...)
		c.autoscalers = newAutoscalers(c.world)
		events = append(events, c.autoscalers.listNodePools(c.tracker)...)
		for _, workload := range c.world.Spec().Workloads {
			events = append(events, c.tracker.Namespace(namespaceObject(workload.Namespace))...)
		}
	}
	events = append(events, c.watchPullEvents()...)
	events = append(events, c.watchClaims()...)
	events = append(events, c.watchNodes()...)
	events = append(events, c.autoscalers.readStatus(c.tracker)...)
	c.followWorkloads()
	for id := range model.WorkloadID(len(c.world.Spec().Workloads)) {
		if d := c.deployments[id]; d != nil {
			events = append(events, d.show(c.world, c.tracker, listsAll)...)
		} else if listsAll {
			events = append(events, c.tracker.Job(now, jobObject(c.world, id))...)
		}
	}
	events = append(events, c.watchPods(listsAll)...)
	return append(events, c.tracker.Advance(now)...)
}

func (c *cluster) watchPullEvents() (events []engine.Event) {
	for _, object := range c.pullEvents {
		if seen, ok := tracking.ReadPullEvent(object); ok {
			events = append(events, c.tracker.PullEvent(clock(c.world.Now()), seen)...)
		}
	}
	c.pullEvents = nil
	return events
}

func (c *cluster) watchNodes() (events []engine.Event) {
	for id := range model.NodeID(c.world.Nodes()) {
		events = append(events, c.watchNode(id)...)
	}
	return events
}

func (c *cluster) watchNode(id model.NodeID) (events []engine.Event) {
	gone := c.world.Node(id).Gone
	switch {
	case gone && c.nodes[id]:
		events = c.tracker.NodeGone(nodeName(id))
	case !gone && (!c.nodes[id] || c.reporting[id]):
		events = c.tracker.Node(clock(c.world.Now()), nodeObject(c.world, id))
	}
	c.nodes[id] = !gone
	delete(c.reporting, id)
	return events
}

// watchPods shows deleted pods first, then those without a gate, then held ones.
func (c *cluster) watchPods(all bool) (events []engine.Event) {
	var ungated, held []*corev1.Pod
	for _, id := range slices.Sorted(maps.Keys(c.pods)) {
		p := c.pods[id]
		if simulated := c.world.Pod(id); simulated.Phase == model.PodDeleted && !simulated.Terminating {
			events = append(events, c.tracker.PodGone(inspect.PodID(p.object))...)
			delete(c.pods, id)
			continue
		}
		p.follow(c.world)
		switch {
		case !p.changed && !all:
		case gate.Gated(p.object):
			held = append(held, p.snapshot())
		default:
			ungated = append(ungated, p.snapshot())
		}
		p.changed = false
	}
	for _, object := range slices.Concat(ungated, held) {
		events = append(events, c.tracker.Pod(clock(c.world.Now()), object)...)
	}
	return events
}

// admissionCase returns what the webhook would know of a new pod.
func (c *cluster) admissionCase(p *pod, hopeless bool) ruleset.Case {
	id := c.world.Pod(p.id).Workload
	out := ruleset.Case{Pod: p.object, Namespace: namespaceObject(p.object.Namespace), Hopeless: map[string]bool{budgetName: hopeless}}
	if d := c.deployments[id]; d != nil {
		out.Deployment = deploymentObject(c.world, id, d.state)
	} else {
		out.Job = jobObject(c.world, id)
	}
	return out
}
