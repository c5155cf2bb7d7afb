package engine

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/quota"
)

// loss is a workload that loses a node while the registry refuses every pull. It plays the ReplicaSet controller, the
// scheduler, the kubelets and the controller's cycles, one second at a time.
type loss struct {
	t       *rapid.T
	engine  *Engine
	now     time.Time
	account Account
	reading *quota.Observation // what a probe answers; nil: it fails

	nodes    []core.NodeID
	hasImage map[core.NodeID]bool
	capacity int // pods on a node
	groups   map[Lane]Group
	lane     Lane // of new pods: a leader that came after the loss does not know that they are repairs
	pods     map[core.PodID]*lossPod
	created  int
}

type lossPod struct {
	Pod
	throttledAt time.Time // when its kubelet was refused; zero: it was not
	// stuckSince is when the first of the pods was throttled that this one replaces, or this one itself.
	stuckSince time.Time
	// faults is how often an eviction may still fail, or a successor miss the webhook.
	faults int
}

// After the first refusal: a cycle to evict and one to release. Each of two faults adds the wait for an idle cycle or for the
// first back-off, which is 5 s, and a cycle.
const (
	lossFaults   = 2
	rescueWithin = 2*time.Second + lossFaults*(CycleIdle+time.Second)
)

// A throttled pod ends up within seconds on a node that has its image and capacity, if that keeps the spread sound. That holds whatever
// the probes say, whether the circuit breaker is open, and whenever the leader changes.
func TestAThrottledPodReachesANodeWithItsImageWithinSeconds(t *testing.T) {
	t.Parallel()
	rescued := 0
	rapid.Check(t, func(t *rapid.T) {
		l := newLoss(t)
		l.loseNode()
		for range 40 {
			l.now = l.now.Add(time.Second)
			if rapid.IntRange(0, 9).Draw(t, "leader") == 9 {
				l.changeLeader()
			}
			l.cycle()
			for _, p := range l.sortedPods() {
				if p.Phase != PodPulled && !p.stuckSince.IsZero() && l.now.Sub(p.stuckSince) > rescueWithin {
					t.Fatalf("%s after the first refusal, pod %s is %s on %q; nodes with the image: %v", l.now.Sub(p.stuckSince), p.ID, p.Phase, p.Node, l.hasImage)
				}
			}
		}
		for _, p := range l.pods {
			if !p.stuckSince.IsZero() {
				rescued++
			}
		}
	})
	if rescued == 0 {
		t.Error("no pod was throttled, so the property shows nothing")
	}
}

func newLoss(t *rapid.T) *loss {
	replicas := rapid.IntRange(8, 12).Draw(t, "replicas") // two on a node are sound
	l := &loss{
		t: t, engine: New(Config{}), now: epoch, account: Account{ID: hub, Host: "docker.io"},
		hasImage: map[core.NodeID]bool{}, capacity: replicas, groups: map[Lane]Group{}, pods: map[core.PodID]*lossPod{},
		lane: rapid.SampledFrom([]Lane{LaneRepair, LaneNormal}).Draw(t, "lane"),
	}
	warm := rapid.IntRange(1+placement.PerNode(replicas, 2), replicas).Draw(t, "nodes with the image")
	for i := range warm + rapid.IntRange(1, 6).Draw(t, "nodes without") {
		id := core.NodeID(fmt.Sprintf("n%d", i))
		l.nodes = append(l.nodes, id)
		l.hasImage[id] = i < warm
	}
	follow := &Follow{MinNodes: rapid.IntRange(1, 4).Draw(t, "minNodes"), Nominate: true}
	waves := Waves{By: "Node", Size: rapid.IntRange(0, 1).Draw(t, "wave size")}
	for _, lane := range []Lane{LaneNormal, LaneRepair} {
		l.groups[lane] = Group{
			ID: core.GroupID("web" + lane), Workload: "web", Class: core.ClassRollout, Lane: lane, Pool: "all", Follow: follow, Waves: waves,
			Mode: Enforce, Owner: Owner{Replaces: true, Gated: true},
			Images: []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}}},
		}
	}
	for i := range replicas {
		p := l.newPod(LaneNormal)
		p.Phase = PodPulled
		p.Node = l.nodes[i%warm]
	}
	l.engine.Replace(l.now, l.world())
	l.drawReadings()
	return l
}

// drawReadings chooses what the engine has read before the loss, and what it reads afterwards.
func (l *loss) drawReadings() {
	left := func(units core.Units) *quota.Observation {
		return &quota.Observation{Status: http.StatusOK, Header: quota.Header{Limit: 100, HasLimit: true, Remaining: units, HasRemaining: true, Window: time.Hour}}
	}
	answers := map[string]*quota.Observation{
		"empty": left(0), "a few left": left(3), "all left": left(100), "no answer": nil,
		"no limit": {Status: http.StatusOK}, "429": {Status: http.StatusTooManyRequests},
	}
	names := rapid.SampledFrom(slices.Sorted(maps.Keys(answers)))
	l.reading = answers[names.Draw(l.t, "reading before")]
	l.now = l.now.Add(10 * time.Second)
	l.probe()
	l.engine.Decide(l.now)
	l.now = l.now.Add(time.Duration(rapid.IntRange(1, 1200).Draw(l.t, "its age")) * time.Second)
	l.reading = answers[names.Draw(l.t, "readings after")]
}

func (l *loss) probe() {
	if l.reading != nil {
		answer := *l.reading
		answer.SentAt = l.now
		l.engine.Observe(l.now, Event{ProbeResult: &ProbeResult{Account: hub, Observation: answer}})
	}
}

func (l *loss) newPod(lane Lane) *lossPod {
	l.created++
	p := &lossPod{faults: lossFaults, Pod: Pod{
		ID: core.PodID(fmt.Sprintf("p%03d", l.created)), Group: l.groups[lane].ID, Phase: PodGated, Created: l.now,
	}}
	l.pods[p.ID] = p
	return p
}

func (l *loss) sortedPods() (pods []*lossPod) {
	for _, id := range slices.Sorted(maps.Keys(l.pods)) {
		pods = append(pods, l.pods[id])
	}
	return pods
}

func (l *loss) spare(node core.NodeID) *Spare {
	spare := &Spare{Node: node, Pods: l.capacity}
	for _, p := range l.pods {
		if p.Node == node {
			spare.Pods--
		}
	}
	return spare
}

// world returns the cluster as a new leader lists it.
func (l *loss) world() World {
	events := []Event{{Account: &l.account}, {Shape: &ImageShape{Image: "web", Manifests: 1}}, {Pool: &Pool{ID: "all", Nodes: l.nodes}}}
	events = append(events, Event{Abilities: &Abilities{Evict: true, Gate: true}})
	for _, id := range l.nodes {
		n := &Node{ID: id}
		if l.hasImage[id] {
			n.Images = []core.Image{"web"}
		}
		events = append(events, Event{Node: n}, Event{Spare: l.spare(id)})
	}
	for _, g := range l.groups {
		events = append(events, Event{Group: &g})
	}
	for _, p := range l.sortedPods() {
		events = append(events, Event{Pod: new(p.Pod)})
		if !p.throttledAt.IsZero() {
			events = append(events, l.failure(p))
		}
	}
	return World{Events: events}
}

func (l *loss) failure(p *lossPod) Event {
	return Event{Failed: &PullFailed{Pod: p.ID, Image: "web", Account: hub, At: l.now, Failure: throttled}}
}

func (l *loss) changeLeader() {
	state := l.engine.Export()
	l.engine = New(Config{})
	l.engine.Restore(l.now, state)
	l.engine.Replace(l.now, l.world())
}

// loseNode removes the first node. Its pods are replaced.
func (l *loss) loseNode() {
	lost := l.nodes[0]
	l.nodes = l.nodes[1:]
	delete(l.hasImage, lost)
	l.engine.Observe(l.now, Event{Pool: &Pool{ID: "all", Nodes: l.nodes}})
	l.engine.Observe(l.now, Event{NodeGone: lost})
	for _, p := range l.sortedPods() {
		if p.Node == lost {
			l.replace(p, rapid.Bool().Draw(l.t, "misses the webhook"))
		}
	}
}

// replace deletes a pod and creates its successor. The watch shows the two in any order.
func (l *loss) replace(old *lossPod, missesWebhook bool) {
	lane := l.lane
	if missesWebhook {
		lane = LaneNormal
	}
	next := l.newPod(lane)
	next.stuckSince = old.stuckSince
	next.faults = old.faults
	delete(l.pods, old.ID)
	events := []Event{{PodGone: old.ID}, {Pod: new(next.Pod)}}
	for _, ev := range rapid.Permutation(events).Draw(l.t, "order of events") {
		l.engine.Observe(l.now, ev)
	}
	if slices.Contains(l.nodes, old.Node) {
		l.engine.Observe(l.now, Event{Spare: l.spare(old.Node)})
	}
	if missesWebhook {
		l.bind(next, "")
	}
}

// bind puts a pod on a node, or on any if none is named. The pod starts if the node has the image.
func (l *loss) bind(p *lossPod, node core.NodeID) {
	if node == "" {
		node = rapid.SampledFrom(l.nodes).Draw(l.t, "the scheduler's choice")
	}
	p.Node = node
	p.Phase = PodBound
	if l.hasImage[node] {
		p.Phase = PodPulled
	}
	l.engine.Observe(l.now, Event{Pod: new(p.Pod)})
	l.engine.Observe(l.now, Event{Spare: l.spare(node)})
	if p.Phase == PodPulled {
		return
	}
	p.throttledAt = l.now
	if p.stuckSince.IsZero() {
		p.stuckSince = l.now
	}
	l.engine.Observe(l.now, l.failure(p))
}

// cycle releases and evicts what the engine says.
func (l *loss) cycle() {
	d := l.engine.Decide(l.now)
	for _, r := range d.Releases {
		// Successors of throttled pods are chosen first. The engine counts pods, and all of a group are alike.
		held := slices.DeleteFunc(l.sortedPods(), func(p *lossPod) bool { return p.Group != r.Group || p.Phase != PodGated })
		slices.SortStableFunc(held, func(a, b *lossPod) int { return b.stuckSince.Compare(a.stuckSince) })
		for _, p := range held[:r.Count] {
			l.engine.Observe(l.now, Event{Released: new(r.Booking(p.ID, d.ID))})
			p.ReleasedAt = l.now
			l.bind(p, r.Node)
		}
	}
	for _, eviction := range d.Evictions {
		l.engine.Observe(l.now, Event{Evicting: &eviction})
		p, fault := l.pods[eviction.Pod], "none"
		if p.faults > 0 {
			fault = rapid.SampledFrom([]string{"none", "not evicted", "no webhook"}).Draw(l.t, "fault")
		}
		if fault != "none" {
			p.faults--
		}
		if fault != "not evicted" {
			l.replace(p, fault == "no webhook")
		}
	}
	if slices.ContainsFunc(d.Probes, func(p Probe) bool { return !p.At.After(l.now) }) {
		l.probe()
	}
}
