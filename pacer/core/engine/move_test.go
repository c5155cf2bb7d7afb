package engine

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// refusedOn binds pods of a group to a node where the registry refuses their pulls.
func (m *machine) refusedOn(node core.NodeID, group string, pods int) []core.PodID {
	var out []core.PodID
	for range pods {
		id := m.create(group)
		m.bind(id, node)
		m.observe(Event{Failed: &PullFailed{Pod: id, Image: core.Image(group), Account: hub, At: m.now, Failure: throttled}})
		out = append(out, id)
	}
	return out
}

// bookEvictions decides, and books the evictions as the controller does before it requests them.
func (m *machine) bookEvictions() Decision {
	d := m.decide()
	for _, eviction := range d.Evictions {
		m.observe(Event{Evicting: &eviction})
	}
	return d
}

// discourageN1 gives n1 a PreferNoSchedule taint, and another node capacity.
func discourageN1(m *machine, _ []core.PodID) {
	m.spare("n2", 9)
	m.observe(Event{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1", "n2"}, Discouraged: []core.NodeID{"n1"}}})
}

// Four of eight pods were refused, and no unit is left. As many are replaced as find capacity where their image is.
func TestRefusedPodsMoveToNodesThatHaveTheirImage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		capacity int
		follow   *Follow
		edit     func(*machine, []core.PodID)
		want     int
	}{
		"room for all":               {capacity: 9, follow: &Follow{MinNodes: 3}, want: 4},
		"room for two":               {capacity: 2, follow: &Follow{MinNodes: 3}, want: 2},
		"no room":                    {capacity: 0, follow: &Follow{MinNodes: 3}},
		"a node takes one of them":   {capacity: 9, follow: &Follow{MinNodes: 3, PerNode: 1}, want: 1},
		"zones alike, it is another": {capacity: 9, follow: &Follow{MinNodes: 3, EachZone: true}},
		"nobody sends them":          {capacity: 9},
		"one of them is protected": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, refused []core.PodID) {
			m.pods[refused[0]].Protected = true
			m.see(m.pods[refused[0]])
		}, want: 3},
		"two of its pods run there": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			m.runOn("n1", "web")
			m.runOn("n1", "web")
		}, want: 3}, // 5 of 10
		"the pods are stateful": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			m.likeWeb("web", func(g *Group) { g.Stateful = true })
		}, want: 1},
		"a release": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
		}, want: 4},
		"a paused release": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}, Paused: true}, 0)
		}},
		"the node is discouraged, and pods are nominated":  {capacity: 9, follow: &Follow{MinNodes: 3, Nominate: true}, edit: discourageN1, want: 4},
		"the node is discouraged, and pods only prefer it": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: discourageN1},
		"their own node has the image, and asks at each start": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			always := m.engine.cluster.groups["web"].Group
			always.Images = []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}, Always: true}}
			m.observe(Event{Group: &always})
			m.observe(Event{Node: &Node{ID: "n0", Images: []core.Image{"web"}}})
		}},
		"the node only pulls it": {capacity: 9, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) { m.observe(Event{Node: &Node{ID: "n1", Zone: "b"}}) }},
		"others are on their way there": {capacity: 2, follow: &Follow{MinNodes: 3}, edit: func(m *machine, _ []core.PodID) {
			m.observe(Event{Released: &Booking{Pod: m.create("web"), Node: "n1"}})
		}, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 0, 3, 0)
			m.observe(Event{Node: &Node{ID: "n1", Zone: "b", Images: []core.Image{"web"}}})
			m.spare("n1", tc.capacity)
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: tc.follow}, 0)
			m.runWebElsewhere(4)
			refused := m.refusedOn("n0", "web", 4)
			if tc.edit != nil {
				tc.edit(m, refused)
			}
			m.evictable(nil)
			m.advance(time.Second)
			if got := m.bookEvictions().Evictions; len(got) != tc.want {
				t.Errorf("%d pods are replaced, want %d", len(got), tc.want)
			}
			if again := m.bookEvictions().Evictions; len(again) != 0 {
				t.Errorf("%d more are replaced before the next ones came", len(again))
			}
		})
	}
}

// A cluster that grows may have hundreds of refused pods for hours, and each of their attempts brings a cycle.
func TestRefusedPodsAreNotListedWhileNoNodeHasAPlace(t *testing.T) {
	t.Parallel()
	for capacity, want := range []bool{false, true} {
		m := followed(100, 0, 3, 0)
		m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
		m.spare("n1", capacity)
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
		m.refusedOn("n0", "web", 4)
		m.advance(time.Second)
		m.engine.Ask(m.now)
		listed := false
		stuckPods(m.engine.snapshotAt(m.now), m.engine.cluster.groupsThatAre(failing), false, func(*pod) bool {
			listed = true
			return true
		})
		if listed != want {
			t.Errorf("room for %d: listed is %t, want %t", capacity, listed, want)
		}
	}
}

// A place is kept until the next pod is seen, and then by the release of that pod.
func TestAPlaceIsKeptForTheSuccessorOfAMovedPod(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 3, 0)
	m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
	m.spare("n1", 1)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	refused := m.refusedOn("n0", "web", 2)
	m.evictable(nil)
	move := func() []Eviction {
		m.advance(time.Second)
		d := m.bookEvictions()
		m.carryOut(d)
		return d.Evictions
	}
	if got := move(); len(got) != 1 || got[0].Pod != refused[0] {
		t.Fatalf("%v are replaced, want the first", got)
	}
	m.observe(Event{PodGone: refused[0]})
	delete(m.pods, refused[0])
	next := m.create("web")
	if got := move(); len(got) != 0 || m.pods[next].to != "n1" {
		t.Fatalf("%v are replaced and the next goes to %q, want it on n1 and nobody replaced for that place", got, m.pods[next].to)
	}
}

// Every successor misses the webhook, and is throttled at once. Moves come after 0, 0, 5, 10, 20, 40, 80 and 160 s, which
// is 315 s and a second for each, and then every 5 minutes: 8 + 10 in an hour. A kubelet would have asked 16 times.
func TestSuccessorsThatAreThrottledAgainMoveWithABackOff(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 3, 0)
	m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
	m.spare("n1", 9)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	for range 20 { // a larger workload may have more evictions in an hour than the back-off allows
		m.observe(Event{Pod: &Pod{ID: m.create("web"), Group: "web", Phase: PodPulled, Node: "n2", Created: m.now}})
	}
	refused := m.refusedOn("n0", "web", 1)
	m.evictable(nil)
	evictions := 0
	for range 3600 {
		m.advance(time.Second)
		if len(m.bookEvictions().Evictions) == 0 {
			continue
		}
		evictions++
		m.observe(Event{PodGone: refused[0]})
		delete(m.pods, refused[0])
		refused = m.refusedOn("n0", "web", 1)
	}
	if evictions != 18 {
		t.Errorf("%d evictions in an hour, want 18", evictions)
	}
}

// The API server refuses to evict a pod that changed meanwhile. Such a pod is chosen again after an idle cycle. One that is
// being deleted keeps its place for its successor.
func TestAPodThatWasNotEvictedIsChosenAgain(t *testing.T) {
	t.Parallel()
	for terminating, want := range map[bool]int{false: 1, true: 0} {
		m := followed(100, 0, 3, 0)
		m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
		m.spare("n1", 1)
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
		refused, created := m.refusedOn("n0", "web", 1), m.now
		m.evictable(nil)
		moveAfter := func(d time.Duration) int {
			m.advance(d)
			return len(m.bookEvictions().Evictions)
		}
		if first, second := moveAfter(time.Second), moveAfter(time.Second); first != 1 || second != 0 {
			t.Fatalf("%d pods are replaced and a second later %d, want 1 and 0", first, second)
		}
		m.observe(Event{Pod: &Pod{ID: refused[0], Group: "web", Phase: PodBound, Node: "n0", Created: created, Terminating: terminating}})
		if got := moveAfter(CycleIdle); got != want {
			t.Errorf("terminating %t: %d pods are replaced after an idle turn, want %d", terminating, got, want)
		}
	}
}

// Of two nodes one has the image, and the other is refused it. So no pod causes another pull, wherever it goes. It must
// go to the first all the same.
func TestANewPodDoesNotJoinARefusedPull(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 2, 9)
	m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
	m.follower("web", Follow{MinNodes: 2}, 0)
	m.refusedOn("n0", "web", 1)
	next := m.create("web")
	m.advance(time.Second)
	if m.carryOut(m.decide()); m.pods[next].to != "n1" {
		t.Errorf("the pod goes to %q, want n1", m.pods[next].to)
	}
}

// A PullBudget that comes after the refusals moves all pods to another group. The node is refused as before.
func TestARefusalOutlivesTheGroupOfItsPod(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 2, 9)
	m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
	m.follower("web", Follow{MinNodes: 2}, 0)
	refused := m.pods[m.refusedOn("n0", "web", 1)[0]]
	again := m.engine.cluster.groups["web"].Group
	again.ID = "web-again"
	m.observe(Event{Group: &again})
	refused.Group = again.ID
	m.see(refused)
	next := m.create("web-again")
	m.advance(time.Second)
	if m.carryOut(m.decide()); m.pods[next].to != "n1" {
		t.Errorf("the pod goes to %q, want n1", m.pods[next].to)
	}
}

// A refusal from before the PullBudget pauses no account. A pod that joins it would cost nothing, and never start.
func TestNoPodJoinsAPullThatWasRefusedBeforeItsAccountExisted(t *testing.T) {
	t.Parallel()
	for capacity, want := range []core.NodeID{"", "n1"} { // without capacity beside its image, the scheduler chooses
		m := followed(100, 0, 2, 9)
		m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"web"}}})
		m.spare("n1", capacity)
		m.follower("web", Follow{MinNodes: 2}, 0)
		refused := m.create("web")
		m.bind(refused, "n0")
		m.observe(Event{Failed: &PullFailed{Pod: refused, Image: "web", At: m.now, Failure: throttled}})
		m.create("web")
		m.advance(time.Second)
		if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Node != want {
			t.Errorf("room for %d: %+v go and %+v wait, want the pod sent to %q", capacity, d.Releases, d.Holds, want)
		}
	}
}
