package policy

import (
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// pods tells the engine of the pods of workloads.
type pods struct {
	*feed
	nodes     *nodes
	workloads *workloads
	admission *admission
	names     []string   // of namesInBlock pods each, made when first used
	states    []podState // by pod
	changed   []model.PodID
	// newRepairs are the pods of Deployments that were gated as repairs since the last cycle.
	newRepairs []model.PodID
	// stepReleasedAt returns when the step of a Rollout was released that pays for a pod. Zero: none does.
	stepReleasedAt func(model.PodID) time.Time
	successors     map[model.PodID]successor
}

// successor is a pod that has the gate only because it replaces a kept pod.
type successor struct {
	awaits   bool         // its predecessor is still there
	prepared model.NodeID // has pulled first for it; None: no node has
}

// podState is what the controller knows of a pod besides what the world shows.
type podState struct {
	released   time.Duration // 0: it was not
	group      int32         // None: the engine does not hear of it
	held       bool
	marked     bool // it asks for a node while it is gated
	noCapacity bool // the scheduler found no node
	placed     bool // we chose its node

	retrying bool // its status shows a failed pull, and no back-off yet

	lastFailure failedAttempt
	backOffAt   time.Duration // when retrying ends
}

func (p *pods) reset() {
	capacity := p.world.PodCapacity()
	p.newRepairs = nil
	p.states, p.changed = make([]podState, 0, capacity), make([]model.PodID, 0, capacity)
}

// Names share blocks of text. There may be millions, and the garbage collector would visit each.
const (
	namesInBlock = 256
	nameLength   = len(podPrefix) + 8
)

func (p *pods) name(id model.PodID) core.PodID {
	for len(p.names) <= int(id)/namesInBlock {
		block, digits := make([]byte, 0, namesInBlock*nameLength), make([]byte, 0, 9)
		for i := range namesInBlock {
			block = append(append(block, podPrefix...), strconv.AppendInt(digits, int64(100_000_000+len(p.names)*namesInBlock+i), 10)[1:]...)
		}
		p.names = append(p.names, string(block))
	}
	return core.PodID(p.names[id/namesInBlock][int(id)%namesInBlock*nameLength:][:nameLength])
}

func (p *pods) group(id model.PodID) *group { return p.workloads.groups[p.states[id].group] }

// meet takes in a new pod and returns its workload. It returns nil for pods of other clusters and of DaemonSets: the
// engine knows DaemonSets by their pulls.
func (p *pods) meet(id model.PodID) *workload {
	for len(p.states) <= int(id) {
		p.states = append(p.states, podState{group: model.None})
	}
	pod := p.world.Pod(id)
	if pod.Daemon || isGone(pod) || p.workloads.all[pod.Workload] == nil {
		return nil
	}
	w := p.workloads.all[pod.Workload]
	lane := engine.LaneNormal
	isNew := pod.Created >= 0 && pod.Phase < model.PodBinding
	_, replacesKept := p.successors[id]
	switch {
	case !isNew || !p.enforce:
	case replacesKept, w.patience() != intake.MayWait:
		lane = engine.LaneRepair
	case w.spec.IsBatch(): // the controller knows repairs only of ReplicaSets
	case w.spec.Kind == scenario.StatefulSet:
		lane = engine.LaneRepair // its pods never wait
	case w.spec.Kind != scenario.Rollout:
		p.workloads.observe(w)
		lane = w.lane(w.revision(pod.Revision))
	case p.stepReleasedAt(id).IsZero():
		lane = engine.LaneRepair // a pod of a Rollout never waits
	}
	p.states[id].group = int32(p.workloads.group(w, pod.Revision, lane))
	p.group(id).pods++
	return w
}

// meetAgain has a new controller look at all pods. Marks on pods show it which were released, placed or found no capacity.
func (p *pods) meetAgain(marks []podState) {
	for id := range model.PodID(p.world.Pods()) {
		if p.meet(id) == nil {
			continue
		}
		if int(id) < len(marks) {
			marks[id].group, marks[id].held = p.states[id].group, false
			p.states[id] = marks[id]
			p.states[id].noCapacity = false
			p.setNoCapacity(id, marks[id].noCapacity && p.world.Pod(id).Phase == model.PodPending)
		}
		if p.world.Pod(id).Phase == model.PodGated {
			p.hold(id)
		} else {
			p.leaveLane(id)
		}
		p.changed = append(p.changed, id)
	}
}

// leaveLane moves a pod that the engine has not heard of to the normal lane. The controller gives another lane only to pods that it
// finds gated. The groups of a Rollout follow its steps instead.
func (p *pods) leaveLane(id model.PodID) {
	g, state := p.group(id), &p.states[id]
	if g.lane == engine.LaneNormal || g.workload.spec.Kind == scenario.Rollout {
		return
	}
	held := state.held
	if held {
		p.unhold(id)
		g.line = slices.DeleteFunc(g.line, func(other model.PodID) bool { return other == id })
	}
	g.pods--
	p.workloads.forgetEmpty(g)
	state.group = int32(p.workloads.group(g.workload, g.revision, engine.LaneNormal))
	p.group(id).pods++
	if held {
		p.hold(id)
		slices.Sort(p.group(id).line)
	}
}

// checkRepairs does what the controller does when it first sees a pod, a moment after admission: if the ReplicaSet has more pods by
// then than ever served, the pod is no repair.
func (p *pods) checkRepairs() {
	for _, id := range p.newRepairs {
		g := p.group(id)
		p.workloads.observe(g.workload)
		if p.states[id].held && g.workload.lane(g.workload.revision(g.revision)) == engine.LaneNormal {
			p.leaveLane(id)
		}
	}
	p.newRepairs = p.newRepairs[:0]
}

// markChanged has the next cycle tell of a pod.
func (p *pods) markChanged(id model.PodID) {
	p.changed = append(p.changed, id)
	p.signal()
}

// noteInitMayHaveEnded tells of a pod again that is past its first container. The end of an init container has no event of its own.
func (p *pods) noteInitMayHaveEnded(id model.PodID) {
	if id != model.None && p.world.Pod(id).Pulled > 0 {
		p.markChanged(id)
	}
}

func (p *pods) hold(id model.PodID) {
	p.states[id].held = true
	g := p.group(id)
	g.line = append(g.line, id)
	g.held++
	if p.states[id].marked {
		g.marked++
	}
	p.admission.count(g.workload, 1)
}

// prepare lets the engine release a successor, to a node unless that is None.
func (p *pods) prepare(id model.PodID, node model.NodeID) {
	p.successors[id] = successor{prepared: node}
	g := p.group(id)
	g.line = append(g.line, id) // choose may have dropped it
	p.markChanged(id)
}

func (p *pods) unhold(id model.PodID) {
	delete(p.successors, id)
	if state := &p.states[id]; state.held {
		state.held = false
		p.group(id).held--
		if state.marked {
			p.group(id).marked--
		}
		p.admission.count(p.group(id).workload, -1)
	}
}

// setNoCapacity notes whether the scheduler has found no node for a pod.
func (p *pods) setNoCapacity(id model.PodID, noCapacity bool) {
	state, w := &p.states[id], p.group(id).workload
	switch {
	case noCapacity && !state.noCapacity:
		w.noCapacity++
		p.workloads.watchBounds(w)
	case !noCapacity && state.noCapacity:
		w.noCapacity--
	}
	state.noCapacity = noCapacity
}

// observe takes in what happened to a pod.
func (p *pods) observe(e model.Event) {
	p.group(e.Pod).workload.progressAt = p.world.Now()
	switch e.Kind {
	case model.PodReady: // changes no pull
		g := p.group(e.Pod)
		r := g.workload.revision(g.revision)
		r.Served = max(r.Served, p.world.Ready(g.workload.id, g.revision))
		if !g.workload.Settled && p.workloads.isComplete(g.workload) {
			p.workloads.changed = append(p.workloads.changed, g.workload.id)
		}
		return
	case model.PodUnschedulable:
		p.setNoCapacity(e.Pod, true)
	case model.PodBound:
		p.setNoCapacity(e.Pod, false)
	case model.PodTerminating: // it keeps its place
		p.markChanged(e.Pod)
		return
	case model.PodGone:
		p.unhold(e.Pod)
		p.setNoCapacity(e.Pod, false)
	}
	if e.Kind != model.StartShown && e.Node != model.None {
		p.nodes.filled = append(p.nodes.filled, e.Node)
	}
	p.markChanged(e.Pod)
}

// announceChanged tells of the pods that changed since the last cycle, and of their groups first.
func (p *pods) announceChanged() {
	p.checkRepairs()
	slices.Sort(p.changed)
	p.changed = slices.Compact(p.changed)
	for _, id := range p.changed {
		p.workloads.changed = append(p.workloads.changed, p.group(id).workload.id)
	}
	p.workloads.announceGroups()
	for _, id := range p.changed {
		p.announceState(id)
	}
	p.changed = p.changed[:0]
}

func (p *pods) announceState(id model.PodID) {
	pod, state, g := p.world.Pod(id), &p.states[id], p.group(id)
	if isGone(pod) {
		p.tell(engine.Event{PodGone: p.name(id)})
		g.pods--
		p.workloads.forgetEmpty(g)
		return
	}
	out := engine.Pod{ID: p.name(id), Group: g.announced.ID, Created: clock(pod.Created), Placed: state.placed}
	out.Terminating = pod.Terminating
	p.describeWork(&out, id)
	if state.released > 0 {
		out.ReleasedAt = clock(state.released)
	}
	if pod.Node != model.None {
		out.Node = p.nodes.names[pod.Node]
	}
	switch pod.Phase {
	case model.PodGated:
		out.Phase, out.HoldUntil = engine.PodGated, clock(pod.Created+p.policy.HoldFor(g.workload.class))
		if g.workload.patience() == intake.MayBePlaced {
			out.HoldUntil = clock(pod.Created + intake.PlacedWithin)
		}
		if s, replacesKept := p.successors[id]; replacesKept {
			out.AwaitsPredecessor = s.awaits
			if s.prepared != model.None {
				out.Prepared = p.nodes.names[s.prepared]
			}
		}
	case model.PodPending:
		out.Phase = engine.PodUnbound
		if state.noCapacity {
			out.Phase = engine.PodUnschedulable
		}
	default:
		out.Phase, out.Started = p.progress(id, g)
		out.Retrying = state.retrying && out.Phase == engine.PodBound
	}
	p.announcePod(&out)
}

func isGone(pod model.Pod) bool { return pod.Phase == model.PodDeleted && !pod.Terminating }

// progress returns the phase of a pod on a node, and the images with which containers have started while others wait.
func (p *pods) progress(id model.PodID, g *group) (engine.PodPhase, []core.Image) {
	waits := func(image model.ImageID) bool {
		_, all := p.world.Started(id, image)
		return !all
	}
	if !slices.ContainsFunc(g.images, waits) {
		return engine.PodPulled, nil
	}
	var started []core.Image
	for i, image := range g.images {
		if some, _ := p.world.Started(id, image); some {
			started = append(started, g.announced.Images[i].Image)
		}
	}
	return engine.PodBound, started
}

// choose returns the pods that a release lets go, at most limit: those that it names, or the oldest.
func (p *pods) choose(g *group, r engine.Release, limit int) (out []model.PodID) {
	limit = min(limit, r.Count)
	if len(r.Pods) > 0 {
		for _, name := range r.Pods[:min(limit, len(r.Pods))] {
			out = append(out, model.PodID(numberIn(string(name), podPrefix)))
		}
		return out
	}
	for len(out) < limit && g.line.first(p.world) != model.None {
		if id := g.line.pop(); p.states[id].held && !p.successors[id].awaits {
			out = append(out, id)
		}
	}
	return out
}
