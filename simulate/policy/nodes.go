package policy

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// reportDelay is how late a node lists what it pulled: a kubelet looks every 30 s and reports every 10 s.
const reportDelay = 30 * time.Second

// Pods and nodes are called pod-00000012 and node-000012 for the engine, so that their names sort by age.
const (
	podPrefix  = "pod-"
	nodePrefix = "node-"
)

// numberIn returns the number in a name that we made: 12 for node-000012, and None for another prefix.
func numberIn(name, prefix string) (n int) {
	digits, ours := strings.CutPrefix(name, prefix)
	if !ours {
		return model.None
	}
	for i := range len(digits) {
		n = 10*n + int(digits[i]-'0')
	}
	return n
}

func nodeNumber(name core.NodeID) model.NodeID {
	return model.NodeID(numberIn(string(name), nodePrefix))
}

// nodes tells the engine of nodes, of pools and of the capacity there.
type nodes struct {
	*feed
	registries      *registries
	names           []core.NodeID // by node, those of other clusters included
	pools           []*pool
	listed          []bool         // by image: a node has listed it
	claims          []claims       // by node pool
	statuses        []groupStatus  // by node pool
	pollAt          time.Duration  // when the controller sees the next change of those
	capacityChanged bool           // for a pool, since groups were last told of it
	reports         []report       // due soon, in order
	reporting       []bool         // by node: it has a report due
	filled          []model.NodeID // where pods came or went since the last cycle

	maxHold time.Duration // how long a new node is held at most; 0: none is held
	notHeld int           // new nodes, because too many others were held
}

// pool is the nodes that pods with the same constraints may use.
type pool struct {
	id        core.PoolID
	user      *scenario.Workload // one that has these constraints
	name      string             // for people
	members   []model.PoolID
	suppliers []model.PoolID   // the node pools that seem to add nodes to it
	grows     bool             // the engine was told of a Growth
	capacity  *engine.Capacity // nil unless it grows
	changed   bool             // its nodes or its growth changed since the last cycle
}

// claims numbers the NodeClaims of a node pool: from the first whose node is not there yet to the next to be made.
type claims struct{ first, next int }

func (c claims) count() int { return c.next - c.first }

// report is the update of a node's status in which it lists new images.
type report struct {
	node model.NodeID
	due  time.Duration
}

func (n *nodes) reset() {
	n.names = nil
	n.claims, n.statuses = make([]claims, len(n.spec.NodePools)), make([]groupStatus, len(n.spec.NodePools))
	n.pollAt = 0
	for _, p := range n.pools {
		p.changed = true
	}
	n.reports, n.reporting, n.filled = nil, nil, nil
	n.listed = make([]bool, len(n.registries.images))
}

// allNodes returns the pool of pods that may use every node of the cluster.
func (n *nodes) allNodes() *pool { return n.poolOf(&scenario.Workload{Cluster: n.cluster}) }

// poolOf returns the pool of a workload's pods.
func (n *nodes) poolOf(w *scenario.Workload) *pool {
	for _, p := range n.pools {
		if slices.Equal(p.user.NodePools, w.NodePools) && maps.Equal(p.user.NodeSelector, w.NodeSelector) {
			return p
		}
	}
	p := &pool{id: core.PoolID("nodes/" + strings.Join(w.NodePools, ",")), user: w, changed: true}
	for _, key := range slices.Sorted(maps.Keys(w.NodeSelector)) {
		p.id += core.PoolID(";" + key + "=" + w.NodeSelector[key])
	}
	var memberNames []string
	for i := range n.spec.NodePools {
		member := &n.spec.NodePools[i]
		if w.MayUse(member) {
			p.members, memberNames = append(p.members, model.PoolID(i)), append(memberNames, member.Name)
		}
	}
	p.name = strings.Join(memberNames, ",")
	n.pools = append(n.pools, p)
	return p
}

// poolChanged notes that nodes of a node pool came or went. A node group of cluster-autoscaler may seem to serve any pool.
func (n *nodes) poolChanged(id model.PoolID) {
	for _, p := range n.pools {
		p.changed = p.changed || slices.Contains(p.members, id) || hasStatus(&n.spec.NodePools[id])
	}
}

// in returns the names of a pool's nodes, those that are coming included.
func (n *nodes) in(p *pool) []core.NodeID {
	out := make([]core.NodeID, 0, len(n.names))
	for id, name := range n.names {
		if node := n.world.Node(model.NodeID(id)); !node.Gone && slices.Contains(p.members, node.Pool) {
			out = append(out, name)
		}
	}
	for _, id := range p.members {
		for c := n.claims[id]; c.first < c.next; c.first++ {
			out = append(out, claimName(id, c.first))
		}
	}
	return out
}

// imagesGone reports whether each node of a pool lacks one of some images.
func (n *nodes) imagesGone(p *pool, images []model.ImageID) bool {
	for id := range model.NodeID(n.world.Nodes()) {
		lacks := func(image model.ImageID) bool { return !n.world.Holds(id, image) }
		if node := n.world.Node(id); !node.Gone && slices.Contains(p.members, node.Pool) && !slices.ContainsFunc(images, lacks) {
			return false
		}
	}
	return true
}

// meet names the nodes that are new.
func (n *nodes) meet() {
	for len(n.names) < n.world.Nodes() {
		n.names = append(n.names, core.NodeID(fmt.Sprintf("%s%06d", nodePrefix, len(n.names))))
		n.reporting = append(n.reporting, false)
	}
}

// join takes in a new node.
func (n *nodes) join(id model.NodeID) {
	n.meet()
	n.nodeNews = append(n.nodeNews, n.status(id))
	n.announceClaims(n.world.Node(id).Pool)
	n.pollSoon(n.world.Node(id).Pool)
	n.filled = append(n.filled, id)
}

func (n *nodes) gone(id model.NodeID) {
	n.poolChanged(n.world.Node(id).Pool)
	n.pollSoon(n.world.Node(id).Pool)
	n.nodeNews = append(n.nodeNews, engine.Event{NodeGone: n.names[id]})
}

// status is a node as its object shows it.
func (n *nodes) status(id model.NodeID) engine.Event {
	node := n.world.Node(id)
	out := &engine.Node{ID: n.names[id], Zone: node.ZoneName, Egress: n.registries.exit(node.Address), AlwaysCosts: n.alwaysCosts(node)}
	if node.Joined >= 0 {
		out.Created = clock(node.Joined)
	}
	for image := range n.world.ImagesOn(id) {
		out.Images = append(out.Images, n.registries.images[image])
		n.listed[image] = true
	}
	return engine.Event{Node: out}
}

// alwaysCosts is [engine.Node.AlwaysCosts].
func (n *nodes) alwaysCosts(node model.Node) bool {
	return n.spec.NodePools[node.Pool].Runtime.Type == scenario.CRIO
}

// reportLater notes that a node's list of images will change. Reports of the same ten seconds come together.
func (n *nodes) reportLater(id model.NodeID) {
	if id == model.None || n.reporting[id] {
		return
	}
	n.reporting[id] = true
	due := (n.world.Now() + reportDelay).Truncate(reportDelay/3) + reportDelay/3
	n.reports = append(n.reports, report{id, due})
	if len(n.reports) == 1 && !n.signalled && due < n.cycleAt {
		n.wakeAt(max(due, n.writtenAt))
	}
}

// announceReports tells of the nodes that report by now.
func (n *nodes) announceReports() {
	for ; len(n.reports) > 0 && n.reports[0].due <= n.world.Now(); n.reports = n.reports[1:] {
		id := n.reports[0].node
		n.reporting[id] = false
		if !n.world.Node(id).Gone {
			n.tell(n.status(id))
		}
	}
}

// announceCapacity tells how many more pods the nodes take where some came or went. A held node stays in the list until it takes pods.
func (n *nodes) announceCapacity() {
	slices.Sort(n.filled)
	n.filled = slices.DeleteFunc(slices.Compact(n.filled), func(id model.NodeID) bool {
		node := n.world.Node(id)
		if !node.Held && !node.Gone && n.owns(node) {
			n.tell(engine.Event{Spare: &engine.Spare{Node: n.names[id], Pods: node.Capacity}}) // pods of a scenario ask for no CPU or memory
		}
		return !node.Held
	})
}

// announcePools tells of the pools that changed, and looks how much capacity there is in those that grow.
// What new nodes will pull changes with the images of DaemonSets.
func (n *nodes) announcePools(daemonSetsChanged bool) {
	n.pollStatus()
	for _, p := range n.pools {
		if p.changed || p.grows && daemonSetsChanged {
			nodes := n.in(p)
			p.suppliers = n.suppliers(p)
			growth := n.growth(p, len(nodes) == 0)
			p.changed, p.grows = false, growth != nil
			n.tell(engine.Event{Pool: &engine.Pool{ID: p.id, Name: p.name, Nodes: nodes, Growth: growth}})
		}
		before := p.capacity
		if !p.grows {
			p.capacity = nil
		} else if capacity := n.capacity(p); before == nil || *before != capacity {
			p.capacity = new(capacity)
		}
		n.capacityChanged = n.capacityChanged || p.capacity != before
	}
}

// announceClaims tells of the nodes that Karpenter has launched, and of the images that each will pull for itself.
func (n *nodes) announceClaims(id model.PoolID) {
	n.poolChanged(id)
	if !hasClaims(&n.spec.NodePools[id]) {
		return
	}
	c, count := n.claims[id], n.world.Pool(id).Coming
	for ; c.count() > count; c.first++ { // it has arrived, and has another name now
		name := claimName(id, c.first)
		n.nodeNews = append(n.nodeNews, engine.Event{NodeGone: name}, engine.Event{PodGone: core.PodID(name)})
	}
	for ; c.count() < count; c.next++ {
		name := claimName(id, c.next)
		egress := n.registries.exit(n.world.AddressOfNext(id, c.count()))
		zone := n.world.ZoneOfComing(id, c.count())
		n.nodeNews = append(n.nodeNews, engine.Event{Node: &engine.Node{ID: name, Zone: zone, Egress: egress, Coming: true}})
		if group := n.bundle(id); len(n.daemonImages(id)) > 0 {
			group.Images = n.registries.uses(n.daemonImages(id))
			n.nodeNews = append(n.nodeNews, engine.Event{Group: &group},
				engine.Event{Pod: &engine.Pod{ID: core.PodID(name), Group: group.ID, Phase: engine.PodBound, Created: n.now(), Node: name}})
		}
	}
	n.claims[id] = c
}

func claimName(pool model.PoolID, number int) core.NodeID {
	return core.NodeID(fmt.Sprintf("claim-%03d-%06d", pool, number))
}

const bundlePrefix = "NodePool/"

// bundle returns the group for what new nodes of a pool pull for themselves, without its images.
func (n *nodes) bundle(id model.PoolID) engine.Group {
	name := bundlePrefix + n.spec.NodePools[id].Name
	group := engine.Group{ID: core.GroupID(name), Workload: name, Class: core.ClassNodeCritical, Pinned: true, Pool: n.allNodes().id}
	n.policy.ApplyTo(&group, v1alpha1.NewNodes)
	return group
}

// daemonImages returns the images that DaemonSets run on each node of a pool.
func (n *nodes) daemonImages(id model.PoolID) []model.ImageID {
	pool := &n.spec.NodePools[id]
	var out []model.ImageID
	for _, name := range pool.DaemonSets {
		out = append(out, model.ImageID(slices.IndexFunc(n.spec.Images, func(i scenario.Image) bool { return i.Name == name })))
	}
	for i := range n.spec.Workloads {
		w := &n.spec.Workloads[i]
		if w.Kind == scenario.DaemonSet && w.MayUse(pool) {
			out = append(out, n.world.Images(model.WorkloadID(i), n.world.Workload(model.WorkloadID(i)).Revision)...)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// mayHold decides whether a node that joins is held until its images may be pulled.
func (n *nodes) mayHold(id model.NodeID) bool {
	node := n.world.Node(id)
	if !n.owns(node) || len(n.daemonImages(node.Pool)) == 0 {
		return false
	}
	own := n.world.Pool(node.Pool)
	standing := plan.Standing{Pool: own.Nodes, Held: own.Held, Others: -1} // this node is in the sum below
	for _, id := range n.allNodes().members {
		member := n.world.Pool(id)
		standing.Others += member.Nodes - member.Held
	}
	if !standing.MayHold() {
		n.notHeld++
		return false
	}
	return true
}
