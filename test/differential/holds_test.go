package differential

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
)

// holdingController is the pacer of simulate/policy, as worlds with held deletions call it.
type holdingController interface {
	simulatedController
	model.DeletionGate
	KeepEvicted(model.PodID) bool
}

// watchedHolds repeats the held deletions and evictions of one StatefulSet on a real tracker. The simulator says which are held, and
// when the engine releases a pre-pull. The tracker must choose the same nodes, retry as often, and end each hold in the same turn.
type watchedHolds struct {
	controller holdingController
	rules      *ruleset.Rules
	findings   *findings

	world   *model.World
	cluster *cluster
	holds   map[model.PodID]*watchedHold
}

type watchedHold struct {
	kept *pod
	// simulated and tracked are the last stand-ins.
	simulated, tracked engine.Pod
	prePull            *corev1.Pod
	releasedAt         time.Duration // by the tracker. 0: it is held
}

func (p *watchedHolds) Begin(w *model.World) {
	p.world = w
	p.findings.world = w
	p.cluster = newCluster(w, p.rules)
	p.cluster.tracker = tracking.NewTracker()
	p.cluster.tracker.Rules(p.rules)
	p.cluster.tracker.Namespace(namespaceObject(w.Spec().Workloads[0].Namespace))
	p.controller.Tap(p.hear)
	p.controller.Begin(w)
}

func (p *watchedHolds) Answer(r model.Reading)   { p.controller.Answer(r) }
func (p *watchedHolds) Gate(id model.PodID) bool { return p.controller.Gate(id) }

func (p *watchedHolds) Keep(pods []model.PodID) bool {
	held := p.controller.Keep(pods)
	if held {
		p.mark(pods[0], inspect.Digest(p.statefulSet().Spec.Template))
	}
	return held
}

func (p *watchedHolds) KeepEvicted(id model.PodID) bool {
	held := p.controller.KeepEvicted(id)
	if held && p.holds[id] == nil {
		p.mark(id, v1alpha1.DrainRevision)
	}
	return held
}

// mark does what the webhook does before it denies a request.
func (p *watchedHolds) mark(id model.PodID, revision string) {
	p.cluster.addPods()
	kept := p.cluster.pods[id]
	now := clock(p.world.Now())
	mark := v1alpha1.DeletionMark{Revision: revision, Since: now, State: v1alpha1.DeletionQueued, Risk: string(pullfirst.Always)}
	gate.Keep(kept.object, mark, now.Add(holdLimit), "")
	p.holds[id] = &watchedHold{kept: kept}
}

func (p *watchedHolds) Observe(e model.Event) {
	switch e.Kind {
	case model.FailureShown, model.StartShown:
		if h := p.holds[p.world.PullsFor(e.Puller)]; h != nil && h.prePull != nil && p.world.Puller(h.kept.id) == e.Puller {
			container := h.prePull.Spec.Containers[0]
			state := containerState{started: e.Kind == model.StartShown, failure: pullError(container.Image, e)}
			h.prePull.Status.ContainerStatuses = []corev1.ContainerStatus{state.status(container)}
		}
	case model.PodUnkept:
		h := p.holds[e.Pod]
		p.reconcile()
		if h.releasedAt == 0 {
			p.findings.fail("the simulator lets %s go, which the controller keeps: %s", podName(e.Pod), h.kept.object.Annotations[v1alpha1.AnnotationDeletion])
		}
		delete(p.holds, e.Pod)
	}
	p.controller.Observe(e)
}

func (p *watchedHolds) hear(call engine.Record, d *engine.Decision) {
	holdOf := func(standIn core.PodID) *watchedHold {
		number, err := strconv.Atoi(strings.TrimPrefix(string(standIn), "first-"))
		if err != nil {
			return nil
		}
		return p.holds[model.PodID(number)]
	}
	switch e := call.Event; {
	case d != nil:
		p.watch()
		p.reconcile()
	case e == nil:
	case e.Pod != nil && holdOf(e.Pod.ID) != nil:
		holdOf(e.Pod.ID).simulated = *e.Pod
	case e.Released != nil && holdOf(e.Released.Pod) != nil:
		p.createPrePull(holdOf(e.Released.Pod))
	}
}

func (p *watchedHolds) statefulSet() *appsv1.StatefulSet {
	revision := p.world.Workload(0).Revision
	set := &appsv1.StatefulSet{ObjectMeta: workloadMeta(&p.world.Spec().Workloads[0])}
	set.Spec.Replicas = new(int32(math.MaxInt32)) // the number of a simulated pod serves as its ordinal
	set.Spec.Template = templateOf(p.world, 0, revision)
	set.Status.UpdateRevision = templateHash(revision)
	return set
}

// watch shows all objects to the tracker.
func (p *watchedHolds) watch() {
	for id := range model.NodeID(p.world.Nodes()) {
		p.cluster.reporting[id] = true
	}
	p.cluster.watchNodes()
	tracking.ObserveSet(p.cluster.tracker, p.statefulSet())
	p.cluster.addPods()
	p.cluster.watchPods(true)
	for id, h := range p.holds {
		if h.prePull != nil {
			p.cluster.tracker.Pod(clock(p.world.Now()), h.prePull.DeepCopy())
		}
		if _, released := p.world.Kept(id); !released && h.releasedAt > 0 && p.world.Now() > h.releasedAt+time.Second {
			p.findings.fail("the simulator keeps %s, which the controller released at %s", podName(id), h.releasedAt)
		}
	}
}

// reconcile takes turns of the controller until it has no question left.
func (p *watchedHolds) reconcile() {
	now := clock(p.world.Now())
	tracker := p.cluster.tracker
	for asked := true; asked; {
		tracker.Advance(now)
		held, events := tracker.Deletions(now)
		for _, h := range p.holds {
			p.carryOut(h, held, events)
		}
		for _, request := range held.Previews {
			tracker.Previewed(now, request.Key, ruleset.Preview{Pod: request.Written, Verified: true})
		}
		for _, request := range held.Probes {
			status := p.world.Head(0, p.world.Images(0, p.world.Workload(0).Revision)[0], 0).Status
			answer := pullfirst.Answer{Missing: status == http.StatusNotFound, Fails: status >= http.StatusInternalServerError}
			tracker.Probed(now, request.Key, deletions.ProbeResult{Risk: answer.Risk(false)})
		}
		asked = len(held.Previews)+len(held.Probes) > 0
	}
}

func (p *watchedHolds) carryOut(h *watchedHold, held deletions.Result, events []engine.Event) {
	for _, e := range events {
		if e.Pod != nil && strings.Contains(string(e.Pod.ID), "/pre-pull-"+h.kept.object.Name+"-") {
			h.tracked = *e.Pod
		}
	}
	for _, change := range held.Marks {
		if change.Pod.UID != h.kept.object.UID {
			continue
		}
		p.findings.met[string(change.Mark.State)+change.Mark.Reason]++
		gate.Keep(h.kept.object, change.Mark, change.Until, "")
		if change.Mark.State == v1alpha1.DeletionReleased {
			gate.AllowDeletion(h.kept.object, change.Mark)
			h.releasedAt = cmp.Or(h.releasedAt, p.world.Now())
		} else {
			h.releasedAt = 0
		}
	}
	if h.prePull != nil && slices.ContainsFunc(held.Spent, func(spent *corev1.Pod) bool { return spent.UID == h.prePull.UID }) {
		p.cluster.tracker.PodGone(inspect.PodID(h.prePull))
		h.prePull = nil
	}
}

// createPrePull carries out the simulator's release of a stand-in.
func (p *watchedHolds) createPrePull(h *watchedHold) {
	if h.tracked.Node != h.simulated.Node {
		p.findings.fail("for %s, the simulator pre-pulls on %q and the controller on %q", podName(h.kept.id), h.simulated.Node, h.tracked.Node)
		return
	}
	if string(h.tracked.Node) != h.kept.object.Spec.NodeName {
		p.findings.met["another node"]++
	}
	if mark, _ := gate.DeletionOf(h.kept.object); mark.State == v1alpha1.DeletionFailing {
		p.findings.met["a retry"]++
	}
	now := clock(p.world.Now())
	release := engine.Release{Group: h.tracked.Group, Count: 1, Pods: []core.PodID{h.tracked.ID}}
	for _, standIn := range p.cluster.tracker.PodChooser(engine.Decision{}, nil)(release) {
		h.prePull = inspect.PrePullPod(standIn, v1alpha1.ReleaseMark{Time: now})
		h.prePull.UID = types.UID(h.prePull.Name)
		p.cluster.tracker.PrePullCreated(now, h.tracked.ID, h.prePull)
	}
	h.tracked = engine.Pod{}
}

// holdLimit is maxHold and maxDrainHold of these worlds.
const holdLimit = 20 * time.Minute

const worldWithHolds = `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: holds}
spec:
  horizon: 3h
  registries: [{name: hub, host: reg.test, limiters: [{type: RollingLog, limit: %d, window: 15m}]}]
  nodePools: [{name: main, nodes: 4, podsPerNode: 10}]
  images: [{name: old}, {name: next}]
  workloads: [{name: db, kind: StatefulSet, replicas: %d, containers: [{image: old}]}]
  timeline: [{at: 1m, %s}]
  faults: [%s]
  policies:
  - {name: pace, pace: {policy: {mode: Enforce, maxHold: %[5]s, pullFirst: {rollouts: Always, drains: Always, maxDrainHold: %[5]s}}}}
`

func TestTheSimulatorHoldsDeletionsAsTheControllerDoes(t *testing.T) {
	t.Parallel()
	const (
		release = "setImage: {workload: db, image: next}"
		drain   = "replaceNodes: {pool: main, step: 1, every: 30m}"
		denied  = "{at: 0s, for: 25m, imageFailure: {image: old, mode: Denied}}"
	)
	met := map[string]int{}
	for name, w := range map[string]struct {
		limit, replicas int
		event, fault    string
	}{
		"a sound release":                        {limit: 100, replicas: 3, event: release},
		"a short quota":                          {limit: 1, replicas: 3, event: release},
		"an image is missing past maxHold":       {100, 3, release, "{at: 0s, for: 47m, imageFailure: {image: next, mode: Missing}}"},
		"a pull is denied":                       {100, 3, release, "{at: 0s, for: 47m, imageFailure: {image: next, mode: Denied}}"},
		"the registry is down":                   {100, 3, release, `{at: 59s, for: 7m, outage: {registry: hub, mode: "503"}}`},
		"a drain":                                {limit: 100, replicas: 3, event: drain},
		"a drain meets its deadline":             {100, 1, drain, denied},
		"a drain moves to the node of a sibling": {100, 3, "replaceNodes: {pool: main, step: 1, every: 3h}", denied},
	} {
		controller, spec, rules := prepare(t, fmt.Sprintf(worldWithHolds, w.limit, w.replicas, w.event, w.fault, holdLimit))
		watched := &watchedHolds{controller: controller.(holdingController), rules: rules, findings: newFindings(nil), holds: map[model.PodID]*watchedHold{}}
		model.Run(spec, 0, watched)
		if faults := watched.findings.faults; len(faults) > 0 {
			t.Errorf("%s: %s", name, faults[0])
		}
		maps.Copy(met, watched.findings.met)
	}
	for _, situation := range []string{"Failing", "ReleasedWarm", "ReleasedHoldExpired", "another node", "a retry"} {
		if met[situation] == 0 {
			t.Errorf("no world has the situation %q", situation)
		}
	}
}
