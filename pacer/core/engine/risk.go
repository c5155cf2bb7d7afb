package engine

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Risk is a workload that would not come back at once if one node were lost: the other nodes with its images lack room,
// and an account lacks the units to pull them elsewhere.
type Risk struct {
	Workload string
	Revision string
	Node     core.NodeID // the node whose loss is worst
	Waiting  int         // how many of its pods would wait then
	Pods     int         // how many run now
	// ImageOn names the first few nodes that have all its images, ImageNodes counts them all.
	ImageOn    []core.NodeID
	ImageNodes int
	Account    core.AccountID
	Need, Free core.Units  // what the pulls cost on Account, and what it has now
	Expected   quota.Range // when Account has the units; zero: not known
}

const (
	maxRisks   = 1000
	maxImageOn = 3
)

// Risks lists the workloads at risk, the worst first. It looks at each workload alone: others that lose pods with the
// same node may take the same room and units. It looks at every pod, so call it once a minute and not each turn.
func (e *Engine) Risks(now time.Time) []Risk {
	e.pricedAt = quota.Later(now, e.now)
	ledgers := e.limitedLedgers()
	if len(ledgers) == 0 {
		return nil
	}
	var risks []Risk
	for w := range e.standings() {
		have := e.nodesWithImages(nil, w.group, e.uses(w.group), false)
		lost, waiting := w.worstLoss(have)
		if waiting == 0 {
			continue
		}
		risk := Risk{Workload: w.Workload, Revision: w.Revision, Node: lost.ID, Waiting: waiting, Pods: w.pods}
		costs, nodes := w.elsewhere(have, lost, waiting)
		for _, cost := range costs {
			risk.noteLack(e.pricedAt, Cost{cost.Account, cost.Units * core.Units(max(nodes, 1))}, ledgers[cost.Account])
		}
		if risk.Account == "" {
			continue
		}
		have.add(lost.index) // a cordoned node is in no pool
		risk.ImageNodes = have.count(have)
		for n := range e.nodes.each(have) {
			if risk.ImageOn = append(risk.ImageOn, n.ID); len(risk.ImageOn) == maxImageOn {
				break
			}
		}
		risks = append(risks, risk)
	}
	slices.SortStableFunc(risks, func(a, b Risk) int { return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Pods, b.Pods)) })
	return risks[:min(len(risks), maxRisks)]
}

// limitedLedgers returns the ledgers of accounts with a known limit.
func (e *Engine) limitedLedgers() map[core.AccountID]*quota.Ledger {
	ledgers := map[core.AccountID]*quota.Ledger{}
	for _, a := range e.listAccounts() {
		ledger := a.currentLedger()
		if ledger.Unlimited(e.pricedAt) || ledger.Limit() <= 0 {
			continue
		}
		if ledger.Usable(e.pricedAt) || ledger.Refused(e.pricedAt) {
			ledgers[a.ID] = &ledger
		}
	}
	return ledgers
}

// noteLack notes an account that has not the units for a cost. Of several, the one counts that gets them last.
func (r *Risk) noteLack(now time.Time, cost Cost, ledger *quota.Ledger) {
	if ledger == nil {
		return
	}
	free := max(0, ledger.Available(now, core.ClassNodeCritical, quota.Demand{}))
	if cost.Units <= free {
		return
	}
	expected := ledger.Expected(now, cost.Units-free)
	if r.Account == "" || expected.To.After(r.Expected.To) {
		r.Account, r.Need, r.Free, r.Expected = cost.Account, cost.Units, free, expected
	}
}

// standing is how the running pods of a revision stand on nodes. The group is the one with most of them.
type standing struct {
	*group
	// nodesFor has the nodes that take a pod of each size. Most workloads request few sizes, so full nodes are looked at
	// once and not for each workload.
	nodesFor map[Size]bitset
	engine   *Engine
	running  []int // pods by node index; the next standing overwrites it
	nodes    int
	pods     int
	fullest  int // the most on one node
}

// standings yields the revisions whose pods would come back on another node, sorted by name.
func (e *Engine) standings() iter.Seq[standing] {
	return func(yield func(standing) bool) {
		nodesFor, running := map[Size]bitset{}, make([]int, len(e.nodes.byIndex))
		for _, name := range slices.Sorted(maps.Keys(e.revisions)) {
			g := e.revisions[name].mainGroup()
			if g == nil {
				continue
			}
			clear(running)
			w := standing{group: g, nodesFor: nodesFor, engine: e, running: running}
			for i, pods := range g.revision.runningPods() {
				running[i], w.nodes, w.pods, w.fullest = pods, w.nodes+1, w.pods+pods, max(w.fullest, pods)
			}
			if !yield(w) {
				return
			}
		}
	}
}

// worstLoss finds the node whose loss leaves most pods without a place on the other nodes that have their images, and
// counts these pods.
//
// Example: 5 pods run on a, 3 on b, and b has room for 1 more. The worst loss is a, and 4 pods would wait.
func (w standing) worstLoss(have bitset) (lost *node, pods int) {
	places, largest, roomOn := 0, 0, map[int]int{}
	for i, room := range w.withRoom(have) {
		places, largest = places+room, max(largest, room)
		if places-largest >= w.fullest {
			return nil, 0 // whichever node is lost, the others take its pods
		}
		roomOn[i] = room
	}
	for i, there := range w.revision.runningPods() {
		left, n := there-(places-roomOn[i]), w.engine.nodes.byIndex[i]
		tie := left == pods && lost != nil
		if left > pods || tie && n.ID < lost.ID {
			lost, pods = n, left
		}
	}
	return lost, pods
}

// elsewhere returns what the images cost on the roomiest node that lacks them, and how many such nodes the pods need. If
// no node has room, that is none, and the costs are those of a new node like the one that the pods leave.
func (w standing) elsewhere(have bitset, from *node, pods int) (costs []Cost, nodes int) {
	e := w.engine
	target, largest := &node{Node: Node{Egress: from.Egress}, index: len(e.nodes.byIndex)}, 0
	for i, room := range w.withRoom(e.poolNodes(w.Pool)) {
		if room > largest && i != from.index && !have.has(i) {
			target, largest = e.nodes.byIndex[i], room
		}
		if largest >= pods {
			break
		}
	}
	if largest > 0 {
		nodes = (pods + largest - 1) / largest
	}
	return e.addPulls(nil, w.group, target), nodes
}

// runningPods counts the pods of a revision that have pulled everything, by node index. Callers must not change the map.
func (r *revision) runningPods() map[int]int {
	if r.running != nil {
		return r.running
	}
	r.running = map[int]int{}
	for _, g := range r.groups {
		for _, p := range g.pulled.pods {
			if n := p.node.get(); n != nil {
				r.running[n.index]++
			}
		}
	}
	return r.running
}

// mainGroup returns the group with most running pods of a revision. It returns nil if none is paced, or if its pods
// would not come back on another node. Jobs do not count: they start again anyway.
func (r *revision) mainGroup() *group {
	kind, _, _ := strings.Cut(r.workload, "/")
	if slices.Contains([]string{"DaemonSet", "Job", "Node", "Pod"}, kind) {
		return nil
	}
	var best *group
	for _, g := range r.groups {
		running := len(g.pulled.pods)
		if running == 0 || g.Pinned || !g.isPaced() {
			continue
		}
		if best == nil || running > len(best.pulled.pods) {
			best = g
		}
	}
	return best
}
