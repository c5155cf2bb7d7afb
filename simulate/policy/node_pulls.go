package policy

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// nodePulls tells the engine of images that come to a node without a pod of a workload: those that a new node pulls
// for itself, those that a DaemonSet rolls out, and those of PrePulls.
type nodePulls struct {
	*feed
	registries *registries
	nodes      *nodes
	byNode     map[model.NodeID][]*nodePull // not done yet
	byGroup    map[core.GroupID][]*nodePull // the same
	pulls      [][]nodePullImage            // by node: the images of the nodePulls that are released
}

// nodePullImage is one image of a node pull. Each of millions of attempts looks it up, so it has all that they need.
type nodePullImage struct {
	image     model.ImageID
	pod       core.PodID
	daemonSet *scenario.Workload
}

// nodePull is images on their way to one node. For the engine it is a pod.
type nodePull struct {
	engine.Pod
	group  engine.Group // without its images
	images []model.ImageID
	index  int // its place in byGroup
	// puller is the pod that it stands for, and daemonSet its owner if Pace may evict it.
	puller    model.PodID
	daemonSet *scenario.Workload
}

// isNewNode reports whether a group stands for what new nodes pull for themselves.
func isNewNode(group core.GroupID) bool { return strings.HasPrefix(string(group), bundlePrefix) }

// begin adds a node pull. pod says whether it waits for its release, and until when.
func (e *nodePulls) begin(pod engine.Pod, group engine.Group, node model.NodeID, images []model.ImageID) *nodePull {
	name := e.nodes.names[node]
	pod.ID, pod.Group, pod.Created, pod.Node = core.PodID(string(group.ID)+"/"+string(name)), group.ID, e.now(), name
	added := &nodePull{Pod: pod, group: group, images: images, index: len(e.byGroup[group.ID])}
	e.byNode[node] = append(e.byNode[node], added)
	e.byGroup[group.ID] = append(e.byGroup[group.ID], added)
	e.update(node, added)
	return added
}

// nodeJoined begins the node pull for what a new node pulls for itself.
func (e *nodePulls) nodeJoined(id model.NodeID) {
	node := e.world.Node(id)
	images := e.nodes.daemonImages(node.Pool)
	switch {
	case node.Held:
		e.begin(engine.Pod{Phase: engine.PodGated, HoldUntil: e.now().Add(e.nodes.maxHold)}, e.nodes.bundle(node.Pool), id, images)
	case len(images) > 0:
		e.begin(engine.Pod{Phase: engine.PodBound}, e.nodes.bundle(node.Pool), id, images)
	}
}

// nodeGone ends the nodePulls of a node.
func (e *nodePulls) nodeGone(id model.NodeID) {
	for _, nodePull := range e.byNode[id] {
		e.nodeNews = append(e.nodeNews, engine.Event{PodGone: nodePull.ID})
	}
	e.forgetNode(id)
}

func (e *nodePulls) forgetNode(id model.NodeID) {
	for _, nodePull := range e.byNode[id] {
		e.leaveGroup(nodePull)
	}
	delete(e.byNode, id)
	e.indexPulls(id)
}

// leaveGroup takes a node pull out of its group, whose order means nothing.
func (e *nodePulls) leaveGroup(done *nodePull) {
	members := e.byGroup[done.Group]
	last := members[len(members)-1]
	last.index = done.index
	members[done.index] = last
	e.byGroup[done.Group] = members[:len(members)-1]
	if len(members) == 1 {
		delete(e.byGroup, done.Group)
	}
}

// update tells how far a node pull is, and forgets one that is done.
func (e *nodePulls) update(node model.NodeID, changed *nodePull) {
	changed.group.Images = e.registries.uses(changed.images)
	changed.Pod = intake.Brings(changed.Pod, changed.group.Images, func(image core.Image) bool {
		return e.world.Holds(node, model.ImageID(slices.Index(e.registries.images, image)))
	})
	e.nodeNews = append(e.nodeNews, engine.Event{Group: new(changed.group)}, engine.Event{Pod: new(changed.Pod)})
	if changed.Phase == engine.PodPulled {
		e.end(node, changed)
	}
	e.indexPulls(node)
	e.signal()
}

func (e *nodePulls) end(node model.NodeID, done *nodePull) {
	e.nodeNews = append(e.nodeNews, engine.Event{PodGone: done.ID})
	e.byNode[node] = slices.DeleteFunc(e.byNode[node], func(other *nodePull) bool { return other == done })
	e.leaveGroup(done)
}

// updateAll tells of all nodePulls of a node, for an engine that starts. A controller that starts finds no pod that a rollout has
// replaced, so it reserves no quota for the image of such a pod, which never comes.
func (e *nodePulls) updateAll(node model.NodeID) {
	for _, nodePull := range slices.Clone(e.byNode[node]) {
		if nodePull.daemonSet != nil && isGone(e.world.Pod(nodePull.puller)) {
			e.end(node, nodePull)
			e.indexPulls(node)
		} else {
			e.update(node, nodePull)
		}
	}
}

// indexPulls lists the pulls of a node anew. Call it after its nodePulls have changed.
func (e *nodePulls) indexPulls(node model.NodeID) {
	e.pulls = append(e.pulls, make([][]nodePullImage, max(0, int(node)+1-len(e.pulls)))...)
	var pulls []nodePullImage
	for _, known := range e.byNode[node] {
		for i, image := range known.images {
			if known.Phase == engine.PodBound && !slices.Contains(known.images[:i], image) {
				pulls = append(pulls, nodePullImage{image: image, pod: known.ID, daemonSet: known.daemonSet})
			}
		}
	}
	e.pulls[node] = pulls
}

// pulling yields the nodePulls that pull an image to a node.
func (e *nodePulls) pulling(node model.NodeID, image model.ImageID) iter.Seq[nodePullImage] {
	return func(yield func(nodePullImage) bool) {
		if int(node) >= len(e.pulls) {
			return
		}
		for _, pull := range e.pulls[node] {
			if pull.image == image && !yield(pull) {
				return
			}
		}
	}
}

// daemonPulls takes in that a pod of a DaemonSet pulls. If no node pull explains it, the DaemonSet has another image:
// nothing else in a scenario shows that. A pod that Pace may evict always gets a node pull of its own.
func (e *nodePulls) daemonPulls(pull model.Event) {
	var evictable *scenario.Workload
	if id := e.world.Pod(pull.Puller).Workload; id != model.None && !ownerOf(&e.spec.Workloads[id]).System {
		evictable = &e.spec.Workloads[id]
	}
	for known := range e.pulling(pull.Node, pull.Image) {
		if evictable == nil || known.daemonSet == evictable {
			return
		}
	}
	name := "DaemonSet/" + systemNamespace + "/" + e.spec.Images[pull.Image].Name
	group := engine.Group{Namespace: systemNamespace, Class: core.ClassNodeCritical, Pool: e.nodes.allNodes().id}
	pod := engine.Pod{Phase: engine.PodBound}
	if w := evictable; w != nil {
		name = "DaemonSet/" + w.Namespace + "/" + w.Name + "/" + e.spec.Images[pull.Image].Name
		group.Namespace = w.Namespace
		group.Owner = ownerOf(w)
		e.policy.ApplyTo(&group, v1alpha1.UnplaceablePods)
		e.describeWork(&pod, pull.Puller)
	}
	group.ID = core.GroupID(name)
	group.Workload = name
	added := e.begin(pod, group, pull.Node, []model.ImageID{pull.Image})
	added.puller = pull.Puller
	added.daemonSet = evictable
	e.indexPulls(pull.Node)
}

// evict evicts the pod of a DaemonSet that a node pull stands for. Its successor gets another node pull when it pulls.
func (e *nodePulls) evict(id core.PodID) {
	node := nodeNumber(core.NodeID(id[strings.LastIndex(string(id), "/")+1:]))
	i := slices.IndexFunc(e.byNode[node], func(known *nodePull) bool { return known.ID == id })
	evicted := e.byNode[node][i]
	e.world.Evict(evicted.puller)
	e.end(node, evicted)
	e.indexPulls(node)
	e.signal()
}

// pulled takes in that a node has an image which no pod of a workload pulled.
func (e *nodePulls) pulled(node model.NodeID, image model.ImageID) {
	for _, nodePull := range slices.Clone(e.byNode[node]) {
		newNode := isNewNode(nodePull.group.ID)
		if newNode { // a DaemonSet may have got another image meanwhile: the earlier one never comes
			nodePull.images = e.nodes.daemonImages(e.world.Node(node).Pool)
		}
		if nodePull.Phase == engine.PodBound && (newNode || slices.Contains(nodePull.images, image)) {
			e.update(node, nodePull)
		}
	}
}

// release lets a node pull go, and calls wrote with the time at which each write is done.
func (e *nodePulls) release(r engine.Release, id core.PodID, decision string, wrote func(time.Duration)) {
	node := model.NodeID(numberIn(string(id), string(r.Group)+"/"+nodePrefix))
	i := slices.IndexFunc(e.byNode[node], func(known *nodePull) bool { return known.ID == id })
	if i < 0 {
		return
	}
	e.tell(engine.Event{Released: new(r.Booking(id, decision))})
	released := e.byNode[node][i]
	if isNewNode(r.Group) {
		wrote(e.world.LetGo(node))
	} else {
		for _, image := range released.images {
			wrote(e.world.Bring(node, image))
		}
	}
	released.Phase, released.ReleasedAt = engine.PodBound, e.now()
	e.update(node, released)
}

// count returns how many nodePulls of a group wait, and how many are on their way.
func (e *nodePulls) count(group core.GroupID) (waiting, underWay int) {
	for _, nodePull := range e.byGroup[group] {
		if nodePull.Phase == engine.PodGated {
			waiting++
		} else {
			underWay++
		}
	}
	return waiting, underWay
}
