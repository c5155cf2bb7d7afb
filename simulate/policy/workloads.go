package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// workloads tells the engine of groups: pods alike in workload, revision and lane.
type workloads struct {
	*feed
	registries *registries
	nodes      *nodes
	admission  *admission
	all        []*workload // by number in the world; nil: another cluster has it
	groups     []*group
	groupsByID map[core.GroupID]*group
	changed    []model.WorkloadID // since the last cycle
	// mayRestore are the workloads whose maxUnavailable may be due back, sorted by number. Most cycles have none.
	mayRestore []*workload
}

// workload is what the controller knows of a workload. Its revisions have the numbers of the world.
type workload struct {
	intake.Workload[int32]
	id        model.WorkloadID
	spec      *scenario.Workload
	name      string // Kind/namespace/name
	class     core.Class
	pool      *pool
	neverHeld bool
	surgeOnly bool // a rollout keeps old pods until new ones are ready, whatever maxUnavailable says
	prepared  bool // Pace has done what the rollout under way needs if its pods wait
	// ownBoundsAt is when the rollout under way gets its maxUnavailable back, because nothing holds its pods; 0: not planned.
	ownBoundsAt time.Duration
	keepsOld    bool          // its maxUnavailable is 0 now
	noCapacity  int           // how many of its pods fit on no node
	progressAt  time.Duration // when something last happened to one of its pods
	groups      []int         // indices, the oldest first
}

func (w *workload) revision(number int32) *intake.Revision[int32] {
	for len(w.Revisions) <= int(number) {
		w.Revisions = append(w.Revisions, &intake.Revision[int32]{Template: int32(len(w.Revisions)), First: len(w.Revisions) + 1})
	}
	return w.Revisions[number]
}

func (w *workload) patience() intake.Patience { return intake.PatienceFor(w.spec.Deadline) }

// lane returns what the next pod of a revision would be for.
func (w *workload) lane(r *intake.Revision[int32]) engine.Lane {
	return engine.LaneOf(w.GoesBack(r), r.Live, r.Served)
}

// group is pods alike, as the engine knows them.
type group struct {
	workload  *workload
	revision  int32
	lane      engine.Lane
	images    []model.ImageID
	announced engine.Group // as last told
	known     bool         // to the engine
	line      line         // of held pods
	held      int          // how many of them
	marked    int          // how many of those ask for a node
	pods      int
}

// replicaSet identifies the pods of one revision of a workload.
type replicaSet struct {
	workload model.WorkloadID
	revision int32
}

func (g *group) owner() replicaSet { return replicaSet{g.workload.id, g.revision} }

func (l *workloads) reset() {
	l.groups = nil
	l.groupsByID = map[core.GroupID]*group{}
	l.changed = nil
}

// meet reads the workloads of the cluster as the run begins.
func (l *workloads) meet() {
	l.all = make([]*workload, len(l.spec.Workloads))
	for i := range l.spec.Workloads {
		spec := &l.spec.Workloads[i]
		if spec.Cluster != l.cluster {
			continue
		}
		w := &workload{id: model.WorkloadID(i), spec: spec, name: fmt.Sprintf("%s/%s/%s", spec.Kind, spec.Namespace, spec.Name),
			class: l.policy.ClassOf(""), pool: l.nodes.poolOf(spec), neverHeld: l.policy.OnlyPullsFirst()}
		if spec.Class != "" {
			w.class = spec.Class.Core()
		}
		l.all[i] = w
		l.observe(w)
		deletesFirst := spec.Kind == scenario.Deployment && (spec.Strategy.MaxUnavailable.Number > 0 || spec.Strategy.Type == scenario.Recreate)
		if l.enforce && deletesFirst {
			w.neverHeld = l.policy.DeleteFirst == v1alpha1.NeverHold || spec.Strategy.MaxSurge.Number == 0
			w.surgeOnly = !w.neverHeld
		}
	}
}

// meetAgain has a new controller look at the workloads.
func (l *workloads) meetAgain() {
	for _, w := range l.all {
		if w != nil {
			w.groups, w.noCapacity = nil, 0
			for _, r := range w.Revisions {
				r.Served = l.world.Ready(w.id, r.Template)
			}
			l.observe(w)
		}
	}
}

// observe takes in the state of a workload.
func (l *workloads) observe(w *workload) {
	state := l.world.Workload(w.id)
	r := w.revision(state.Revision)
	for _, other := range w.Revisions {
		other.Live = l.world.Live(w.id, other.Template)
		other.Wanted = other.Live
		if other == r {
			other.Wanted = state.Replicas
		}
		other.Served = min(other.Served, other.Wanted)
	}
	if r.Number == 0 || !w.Current(r) {
		l.beginRollout(w, r)
	}
	// A complete rollout of a Deployment stays so when it is scaled, or loses a pod.
	w.Settled = w.Settled && w.spec.Kind == scenario.Deployment || l.isComplete(w)
	// The steps of a Rollout tell how many pods are to come, and the controller does not watch StatefulSets.
	if w.spec.Kind != scenario.Rollout && w.spec.Kind != scenario.StatefulSet {
		w.Replicas = state.Replicas
	}
}

// isComplete reports whether no pod of an earlier revision is left. A Deployment also waits until its new pods are Ready.
func (l *workloads) isComplete(w *workload) bool {
	state := l.world.Workload(w.id)
	return !state.Rolling && (w.spec.Kind != scenario.Deployment || l.world.Ready(w.id, state.Revision) >= state.Replicas)
}

// beginRollout gives the highest number to a revision that becomes current, and does what admission does with the new template.
func (l *workloads) beginRollout(w *workload, r *intake.Revision[int32]) {
	r.Returned = r.Number > 0
	for _, other := range w.Revisions {
		r.Number = max(r.Number, other.Number+1)
	}
	w.Settled = false
	w.prepared = !w.surgeOnly
	if !w.surgeOnly {
		return
	}
	imagesGone := func() bool { return l.nodes.imagesGone(w.pool, l.world.Images(w.id, r.Template)) }
	if w.KeepsOldPods(r, imagesGone) && !l.admission.fits(w, r.Template) {
		l.keepOldPods(w)
	} else {
		l.restore(w)
	}
}

// keepOldPods has a rollout keep its old pods, because a new one waits.
func (l *workloads) keepOldPods(w *workload) {
	if !w.prepared {
		w.prepared, w.keepsOld = true, true
		l.world.SurgeOnly(w.id)
	}
}

// restoreBounds gives rollouts back their own maxUnavailable when it is time. It returns when the next one is due.
func (l *workloads) restoreBounds() (next time.Duration) {
	next = never
	for _, w := range l.mayRestore {
		if due := l.restoreAt(w); due > l.world.Now() {
			next = min(next, due)
			continue
		}
		w.ownBoundsAt = 0
		l.restore(w)
	}
	l.mayRestore = slices.DeleteFunc(l.mayRestore, func(w *workload) bool { return w.ownBoundsAt == 0 && w.noCapacity == 0 })
	return next
}

// restoreForCapacity gives rollouts back their own maxUnavailable if their held pods lack only capacity.
func (l *workloads) restoreForCapacity(holds []engine.Hold) {
	for i := range holds {
		if !holds[i].Rest {
			continue
		}
		for _, g := range l.groups {
			if g.announced.ID == holds[i].Group && g.workload.keepsOld {
				l.restore(g.workload)
			}
		}
	}
}

// watchBounds has restoreBounds look at a workload. Call it when ownBoundsAt is set or noCapacity rises.
func (l *workloads) watchBounds(w *workload) {
	i, found := slices.BinarySearchFunc(l.mayRestore, w, func(a, b *workload) int { return cmp.Compare(a.id, b.id) })
	if !found {
		l.mayRestore = slices.Insert(l.mayRestore, i, w)
	}
}

// restoreAt returns when a rollout gets its maxUnavailable back, or never. One that cannot surge would stand still without
// it, for example with required anti-affinity and a pod on each node.
func (l *workloads) restoreAt(w *workload) time.Duration {
	due := cmp.Or(w.ownBoundsAt, never)
	if w.keepsOld && w.noCapacity > 0 && !slices.ContainsFunc(w.groups, func(i int) bool { return l.groups[i].held > 0 }) {
		due = min(due, w.progressAt+intake.RolloutQuietTime)
	}
	return due
}

func (l *workloads) restore(w *workload) {
	w.keepsOld = false
	l.world.OwnBounds(w.id)
}

// group returns the index of the group for these pods, and makes it if need be.
func (l *workloads) group(w *workload, revision int32, lane engine.Lane) int {
	for _, i := range w.groups {
		if g := l.groups[i]; g.revision == revision && g.lane == lane {
			return i
		}
	}
	g := &group{workload: w, revision: revision, lane: lane, images: l.world.Images(w.id, revision)}
	g.announced = engine.Group{
		ID: core.GroupID(fmt.Sprintf("%s/%d%s", w.name, revision, lane)), Namespace: w.spec.Namespace, Workload: w.name,
		Revision: strconv.Itoa(int(revision)), Class: w.class, Priority: w.spec.Priority, Lane: lane,
		Whole: w.spec.Kind == scenario.Rollout && lane != engine.LaneRepair, Pool: w.pool.id, Stateful: isStateful(w.spec),
	}
	kind := v1alpha1.PlaceablePods
	if w.spec.Kind == scenario.DaemonSet {
		kind = v1alpha1.UnplaceablePods
	}
	l.policy.ApplyTo(&g.announced, kind)
	spread, deployed := intake.SpreadOf(w.spec.SpreadRules()), w.spec.Kind == scenario.Deployment
	spread.Nominable = true // no pod of a scenario has a preemptionPolicy
	g.announced.Follow = spread.Follow(g.announced.Follow, deployed, deployed || w.spec.Kind == scenario.Rollout || w.spec.Kind == scenario.StatefulSet)
	g.announced.Separations, g.announced.CountedAs = separationsOf(w.spec)
	g.announced.Images = l.uses(w, revision)
	for _, image := range l.world.LaterImages(w.id, revision) {
		g.announced.LaterImages = append(g.announced.LaterImages, l.registries.images[image])
	}
	g.announced.Owner = ownerOf(w.spec)
	g.announced.Owner.Gated = !w.neverHeld && !g.announced.Whole // the pods of a step get no gate
	l.groups = append(l.groups, g)
	l.groupsByID[g.announced.ID] = g
	w.groups = append(w.groups, len(l.groups)-1)
	return len(l.groups) - 1
}

// isStateful is [engine.Group.Stateful].
func isStateful(w *scenario.Workload) bool {
	return w.Kind == scenario.StatefulSet || (w.PersistentStorage && !w.IsBatch())
}

// separationsOf returns the required rules of a workload, and what they call its pods. Each counts the pods of all revisions, as
// one does that selects the label app.
func separationsOf(w *scenario.Workload) (rules []engine.Separation, countedAs []string) {
	pods := w.Namespace + "/app=" + w.Name
	for _, rule := range w.SpreadRules() {
		if rule.Required {
			rules = append(rules, engine.Separation{Pods: pods, Zones: rule.TopologyKey == intake.ZoneKey, MaxSkew: rule.MaxSkew})
			countedAs = []string{pods}
		}
	}
	return rules, countedAs
}

func (l *workloads) uses(w *workload, revision int32) []engine.ImageUse {
	images := l.world.Images(w.id, revision)
	uses := l.registries.uses(images)
	for i, image := range images {
		containers := l.world.AlwaysPulling(w.id, revision, image)
		uses[i].Always = containers > 0
		uses[i].Repeats = max(0, containers-1)
	}
	return uses
}

// daemonSetChanged reports whether a DaemonSet has changed since the last cycle.
func (l *workloads) daemonSetChanged() bool {
	return slices.ContainsFunc(l.changed, func(id model.WorkloadID) bool { return l.all[id].spec.Kind == scenario.DaemonSet })
}

// announceGroups tells of the groups whose workload or capacity has changed.
func (l *workloads) announceGroups() {
	slices.Sort(l.changed)
	for _, id := range slices.Compact(l.changed) {
		l.observe(l.all[id])
		for _, i := range l.all[id].groups {
			if l.groups[i].pods > 0 {
				l.announceGroup(l.groups[i])
			}
		}
	}
	l.changed = l.changed[:0]
	if !l.nodes.capacityChanged {
		return
	}
	l.nodes.capacityChanged = false
	for _, g := range l.groups {
		if g.known && g.announced.Capacity != g.workload.pool.capacity {
			l.announceGroup(g)
		}
	}
}

// announceGroup tells of a group, unless the engine knows it as it is.
func (l *workloads) announceGroup(g *group) {
	w, next := g.workload, g.announced
	more, earlier := w.Ahead(w.revision(g.revision), g.lane)
	next.More, next.Back, next.Capacity = more, nil, w.pool.capacity
	hasReplicaSets := w.spec.Kind == scenario.Deployment || w.spec.Kind == scenario.Rollout
	next.RollsOut = hasReplicaSets && w.RollsOut(w.revision(g.revision))
	next.Owner.Superseded = next.Owner.Ordered && g.revision != l.world.Workload(w.id).Revision && l.pullFirstOf(w.spec) != v1alpha1.PullFirstNever
	if earlier != nil {
		next.Back = intake.Back(next.Images, l.uses(w, earlier.Template))
	}
	if !g.known || !sameOutlook(next, g.announced) {
		g.known, g.announced = true, next
		l.tell(engine.Event{Group: &next})
	}
}

// sameOutlook reports whether nothing has changed in a group that can change: its pods to come, the images of a
// rollback, its capacity, and whether it rolls out or is superseded.
func sameOutlook(a, b engine.Group) bool {
	return a.More == b.More && len(a.Back) == len(b.Back) && a.Capacity == b.Capacity && a.Owner == b.Owner && a.RollsOut == b.RollsOut
}

// forgetEmpty tells that a group is gone if it has no pods left.
func (l *workloads) forgetEmpty(g *group) {
	if g.pods == 0 && g.known {
		g.known = false
		l.tell(engine.Event{GroupGone: g.announced.ID})
	}
}
