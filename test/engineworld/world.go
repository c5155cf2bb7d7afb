package engineworld

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// epoch is when every world starts.
var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// registry is one account, as its registry sees it.
type registry struct {
	account engine.Account
	limiter meter
	kind    string
	// silent: it sends no headers. down: it does not answer.
	silent, down bool
	countsDenied bool
	// headsCharge: a probe costs a unit. chargedHeads counts them.
	headsCharge  bool
	chargedHeads int
	// windowless: its headers do not say the window. late: they say what was left that long ago.
	windowless   bool
	late, phase  time.Duration
	foreignEvery time.Duration
	probeGen     int
	probing      bool  // a probe is under way
	units        int64 // charged to us
	foreignLost  int64
}

// image is an image, and what a pull of it asks for.
type image struct {
	name core.Image
	// accounts may be charged for it: the first one that serves the node is.
	accounts  []core.AccountID
	manifests int
	// unshaped: the engine does not know how many manifests it has.
	unshaped bool
	pull     time.Duration
}

// node is a node with its images and its queue of pulls.
type node struct {
	engine.Node
	cache map[core.Image]bool
	// half has images with an index but without the manifest for the node's platform.
	half  map[core.Image]bool
	pods  int
	held  bool // tainted: it takes no pods yet
	queue []func(done func())
	busy  bool
}

// group is a group and how its pods behave.
type group struct {
	engine.Group
	podsMade int
	// initFor is how long the first container runs before the next image is pulled. stuck is how long the scheduler
	// finds no node for a released pod. hold is the longest wait.
	initFor, stuck, hold time.Duration
	ungated              bool
}

// pod is a pod and what its kubelet knows of it.
type pod struct {
	engine.Pod
	group      *group
	preferred  []core.NodeID
	stuckUntil time.Duration
	backoff    time.Duration
	failed     *engine.PullFailed // the failure in its status
	gone       bool
	// releasing: the release is booked but not yet written.
	releasing bool
}

type (
	// commands carries out the commands of a script.
	commands struct{ *World }
	// kubelets does what the scheduler, kubelets and runtimes do.
	kubelets struct{ *World }
)

// World is a cluster in virtual time. Make one with New.
type World struct {
	clock
	engine *engine.Engine
	down   bool

	registries map[core.AccountID]*registry
	images     map[core.Image]*image
	nodes      []*node
	groups     []*group
	pods       []*pod
	faults     []*fault

	slots            int  // pods that fit on a node. 0: any number
	firstFit         bool // the scheduler fills one node after the other
	write, bind, rtt time.Duration
	nodeStatus       time.Duration
	turnPending      bool
	wakeGen          int
	pendingActions   int // commands that wait for their time
	unfinished       int // pods that still need pulls
	turns            int
	report           report
}

// New returns an empty world at time zero.
func New() *World {
	return &World{
		engine: engine.New(engine.Config{}), registries: map[core.AccountID]*registry{}, images: map[core.Image]*image{},
		write: 20 * time.Millisecond, bind: 100 * time.Millisecond, rtt: 50 * time.Millisecond, nodeStatus: 30 * time.Second,
	}
}

func (w *World) time() time.Time { return epoch.Add(w.now) }

// observe gives the engine an event and asks for a turn. While the engine is down nothing happens.
func (w *World) observe(ev engine.Event) {
	if w.down {
		return
	}
	w.engine.Observe(w.time(), ev)
	w.requestTurn()
}

// observePod shows the engine a pod as it is now.
func (w *World) observePod(p *pod) {
	seen := p.Pod
	seen.Started = slices.Clone(p.Started)
	w.observe(engine.Event{Pod: &seen})
}

// observeNode shows the engine a node and its images.
func (w *World) observeNode(n *node) { w.observe(engine.Event{Node: n.status()}) }

func (n *node) status() *engine.Node {
	seen := n.Node
	for image := range n.cache {
		seen.Images = append(seen.Images, image)
	}
	slices.Sort(seen.Images)
	return &seen
}

// addNodes adds nodes. If a group is named, it holds them.
func (w *World) addNodes(a args) {
	holder := w.groupNamed(a.text("of", ""))
	from := len(w.nodes)
	for range a.int("count", 1) {
		n := &node{Node: engine.Node{ID: core.NodeID(fmt.Sprintf("n%03d", len(w.nodes))), Egress: a.text("egress", ""), Zone: a.text("zone", "")},
			cache: map[core.Image]bool{}, half: map[core.Image]bool{}, held: holder != nil}
		w.nodes = append(w.nodes, n)
		w.observeNode(n)
	}
	w.observe(engine.Event{Pool: w.pool()})
	if holder != nil {
		holder.hold = a.span("hold", 0)
		w.holdNodes(holder, w.nodes[from:])
	}
}

// holdNodes adds a pod for each node. As long as that waits, the node takes no other pods.
func (w *World) holdNodes(g *group, nodes []*node) {
	for _, n := range nodes {
		w.addPod(g, n.ID)
	}
}

func (w *World) pool() *engine.Pool {
	p := &engine.Pool{ID: "all"}
	for _, n := range w.nodes {
		p.Nodes = append(p.Nodes, n.ID)
	}
	return p
}

func (w *World) addGroup(g *group, pods int) {
	w.groups = append(w.groups, g)
	seen := g.Group
	w.observe(engine.Event{Group: &seen})
	w.addPods(g, pods)
}

func (w *World) addPods(g *group, count int) {
	for range count {
		w.addPod(g, "")
	}
}

// addPod adds a pod, which is held unless its group is ungated or hopeless. It can go only to the given node, or to any
// if that is empty.
func (w *World) addPod(g *group, to core.NodeID) {
	g.podsMade++
	p := &pod{group: g, Pod: engine.Pod{
		ID: core.PodID(fmt.Sprintf("%s/%s-%04d/1", g.Namespace, g.ID, g.podsMade)), Group: g.ID, Phase: engine.PodGated, Created: w.time(), Node: to,
	}}
	if g.hold > 0 {
		p.HoldUntil = w.time().Add(g.hold)
	}
	w.pods = append(w.pods, p)
	w.unfinished++
	if to == "" && (g.ungated || w.hopeless(g)) {
		p.Phase = engine.PodUnbound
		w.after(w.bind, func() { kubelets{w}.schedule(p) })
	}
	w.observePod(p)
}

// hopeless reports whether waiting cannot help pods of the group. Admission does not hold such pods.
func (w *World) hopeless(g *group) bool {
	for _, use := range g.Images {
		for _, id := range use.Accounts {
			if !slices.ContainsFunc(w.report.accounts, func(v engine.View) bool { return v.Account == id && !v.Flow.Hopeless.IsZero() }) {
				return false
			}
		}
	}
	return true
}

// removePods deletes pods, held ones first, then the youngest.
func (w *World) removePods(g *group, count int) {
	own := w.podsOf(g)
	slices.Reverse(own)
	slices.SortStableFunc(own, func(a, b *pod) int { return b2i(b.held()) - b2i(a.held()) })
	for _, p := range own[:min(count, len(own))] {
		p.gone = true
		if p.Phase != engine.PodPulled {
			w.unfinished--
		}
		if n := w.node(p.Node); n != nil {
			n.pods--
		}
		w.observe(engine.Event{PodGone: p.ID})
	}
	w.pods = slices.DeleteFunc(w.pods, func(p *pod) bool { return p.gone })
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (w *World) podsOf(g *group) []*pod {
	var out []*pod
	for _, p := range w.pods {
		if p.group == g {
			out = append(out, p)
		}
	}
	return out
}

// held reports whether the pod waits and no release of it is under way.
func (p *pod) held() bool { return p.Phase == engine.PodGated && !p.releasing }

func (w *World) node(id core.NodeID) *node {
	for _, n := range w.nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

func (w *World) groupNamed(id string) *group {
	for _, g := range w.groups {
		if string(g.ID) == id {
			return g
		}
	}
	return nil
}

// snapshot returns the whole world as events, for an engine that has just started.
func (w *World) snapshot() engine.World {
	var world engine.World
	add := func(ev engine.Event) { world.Events = append(world.Events, ev) }
	for _, r := range w.accounts() {
		account := r.account
		add(engine.Event{Account: &account})
	}
	for _, i := range slices.SortedFunc(maps.Values(w.images), func(a, b *image) int { return cmp.Compare(a.name, b.name) }) {
		if !i.unshaped {
			add(engine.Event{Shape: &engine.ImageShape{Image: i.name, Manifests: i.manifests}})
		}
	}
	for _, n := range w.nodes {
		add(engine.Event{Node: n.status()})
	}
	add(engine.Event{Pool: w.pool()})
	for _, g := range w.groups {
		seen := g.Group
		add(engine.Event{Group: &seen})
	}
	for _, p := range w.pods {
		seen := p.Pod
		seen.Started = slices.Clone(p.Started)
		add(engine.Event{Pod: &seen})
		if p.failed != nil {
			again := *p.failed
			again.At = w.time()
			add(engine.Event{Failed: &again})
		}
	}
	return world
}

func (w *World) accounts() []*registry {
	out := make([]*registry, 0, len(w.registries))
	for _, r := range w.registries {
		out = append(out, r)
	}
	slices.SortFunc(out, func(a, b *registry) int { return cmp.Compare(a.account.ID, b.account.ID) })
	return out
}

// crash ends the engine. After d a new one starts. With kept it gets the state that the old one exported.
func (w *World) crash(d time.Duration, kept bool) {
	state := w.engine.Export()
	w.down = true
	for _, p := range w.pods {
		if p.releasing { // booked but not written: the release is lost
			p.releasing = false
		}
	}
	w.after(d, func() {
		w.down = false
		w.engine = engine.New(engine.Config{})
		if kept {
			w.engine.Restore(w.time(), state)
		}
		w.engine.Replace(w.time(), w.snapshot())
		w.requestTurn()
	})
}

// chargeForeign charges units that others pull on the account.
func (w *World) chargeForeign(r *registry, units int) {
	for range units {
		if r.limiter.remaining(w.now) > 0 {
			r.limiter.charge(w.now)
		} else {
			r.foreignLost++
		}
	}
}
