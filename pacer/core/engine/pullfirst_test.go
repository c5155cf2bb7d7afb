package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// holdDeletions declares a group of stand-ins, and one of them for each of the first nodes. Their holds end after ten minutes.
func (m *machine) holdDeletions(g Group, nodes int) {
	g.Workload, g.Pinned, g.PullsFirst, g.Pool = string(g.ID), true, true, "all"
	if g.Images == nil {
		g.Images = []ImageUse{hubUse(core.Image(g.ID))}
	}
	m.observe(Event{Shape: &ImageShape{Image: g.Images[0].Image, Manifests: 1}})
	m.observe(Event{Group: &g})
	for i := range nodes {
		p := &machinePod{image: g.Images[0].Image, Pod: Pod{
			ID: core.PodID(fmt.Sprintf("%s-%d", g.ID, i)), Group: g.ID, Phase: PodGated, Node: core.NodeID(fmt.Sprintf("n%d", i)),
			Created: m.now, HoldUntil: m.now.Add(10 * time.Minute),
		}}
		m.pods[p.ID] = p
		m.see(p)
	}
}

// pullFirst carries out a decision, starts the pulls of the stand-ins that it releases, and returns these.
func (m *machine) pullFirst() []core.PodID {
	m.carryOut(m.decide())
	released := m.phase(PodUnbound, func(p *machinePod) bool { return p.Node != "" })
	for _, id := range released {
		m.bind(id, m.pods[id].Node)
	}
	return released
}

// endPulls ends the pulls of stand-ins, which then go as they do in the controller.
func (m *machine) endPulls(standIns []core.PodID) {
	m.advance(5 * time.Second)
	for _, id := range standIns {
		m.finish(id)
		m.observe(Event{PodGone: id})
		delete(m.pods, id)
	}
	m.probe()
}

func reasonOfHold(d Decision, group core.GroupID) core.Reason {
	if i := slices.IndexFunc(d.Holds, func(h Hold) bool { return h.Group == group }); i >= 0 {
		return d.Holds[i].Reason
	}
	return ""
}

// One unit is left, and goes to the first in line.
func TestAHeldDeletionWaitsInTheClassOfItsWorkload(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		db, web core.Class
		first   core.GroupID
	}{
		"behind a more urgent Deployment":       {core.ClassRollout, core.ClassServing, "web"},
		"before a less urgent Deployment":       {core.ClassServing, core.ClassRollout, "db"},
		"behind an older Deployment of a class": {core.ClassRollout, core.ClassRollout, "web"},
		"not as a pre-pull, in the class batch": {core.ClassBatch, core.ClassCI, "db"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(10, 1, 3, 9)
			m.groupAs(Group{ID: "web", Workload: "web", Class: tc.web}, 1)
			m.advance(time.Second)
			m.holdDeletions(Group{ID: "db", Class: tc.db}, 1)
			d := m.decide()
			if len(d.Releases) != 1 || d.Releases[0].Group != tc.first {
				t.Errorf("released %+v, want only %s", d.Releases, tc.first)
			}
			if len(d.Holds) != 1 || d.Holds[0].Reason != core.WaitingForBudget {
				t.Errorf("held %+v, want the other one to wait for quota", d.Holds)
			}
		})
	}
}

func TestHeldDeletionsPullInWaves(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		waves  Waves
		atOnce int
		want   []int
	}{
		"no waves":              {Waves{}, 0, []int{7}},
		"three nodes at a time": {Waves{By: "Node", Size: 3}, 0, []int{3, 3, 1}},
		"as many as the rollout replaces at once":                 {Waves{}, 2, []int{2, 2, 2, 1}},
		"a canary, and then as many":                              {Waves{By: "Node", Canary: 1}, 4, []int{1, 4, 2}},
		"the size of the policy comes first":                      {Waves{By: "Node", Size: 5}, 1, []int{5, 2}},
		"a canary before the rest":                                {Waves{By: "Node", Canary: 2}, 0, []int{2, 5}},
		"more canaries than a wave, though stand-ins do not stay": {Waves{By: "Node", Canary: 3, Size: 2}, 0, []int{2, 1, 2, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 100, 7, 9)
			m.holdDeletions(Group{ID: "agent", Class: core.ClassRollout, Waves: tc.waves, AtOnce: tc.atOnce}, 7)
			var waves []int
			for wave := m.pullFirst(); len(wave) > 0; wave = m.pullFirst() {
				if more := m.pullFirst(); len(more) > 0 {
					t.Fatalf("%v are released while %v pull", more, wave)
				}
				waves = append(waves, len(wave))
				m.endPulls(wave)
			}
			if !slices.Equal(waves, tc.want) {
				t.Errorf("waves of %v nodes, want %v", waves, tc.want)
			}
		})
	}
}

// The first tenth of the limit is 100 units, and the first pre-pull has booked at most 2.
func TestPrePullsThatWaitForAWaveLeaveQuotaToPullAhead(t *testing.T) {
	t.Parallel()
	m := followed(1000, 1000, 3, 9)
	m.holdDeletions(Group{ID: "agent", Class: core.ClassRollout, AtOnce: 1}, 3)
	m.pullFirst()
	if a := m.decide().Accounts[0]; a.Headroom != 0 || a.Unclaimed < 98 || a.Unclaimed > 100 {
		t.Errorf("the headroom is %d, and %d units are unclaimed; want 0, and 98 to 100", a.Headroom, a.Unclaimed)
	}

	near := followed(1000, 900, 3, 9)
	near.holdDeletions(Group{ID: "agent", Class: core.ClassRollout, AtOnce: 1}, 3)
	if a := near.decide().Accounts[0]; a.Unclaimed != 0 {
		t.Errorf("near the limit, %d units are unclaimed", a.Unclaimed)
	}
}

// Without the permission to create pods, a released stand-in stays booked until its pod is replaced.
func TestHeldDeletionsThatGetNoPrePullDoNotFillTheWave(t *testing.T) {
	t.Parallel()
	for name, g := range map[string]Group{
		"a DaemonSet":                {AtOnce: 1},
		"a Deployment with waves":    {Together: true, Waves: Waves{By: "Node", Size: 1}},
		"a Deployment with a canary": {Together: true, RollsOut: true, OwnWaves: Waves{Canary: 1}},
	} {
		g.ID, g.Class = "agent", core.ClassRollout
		m := followed(100, 100, 3, 9)
		m.holdDeletions(g, 3)
		for i := range 3 {
			d := m.decide()
			if releasedOf(d, "agent") != 1 {
				t.Fatalf("%s: decision %d released %+v, want the next node", name, i+1, d.Releases)
			}
			m.observe(Event{Released: new(d.Releases[0].Booking(d.Releases[0].Pods[0], d.ID))})
		}
	}
}

func TestAPauseHoldsDeletionsAndAnExpeditedOnePassesIt(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 3, 9)
	m.holdDeletions(Group{ID: "agent", Class: core.ClassRollout, Paused: true}, 3)
	if d := m.decide(); len(d.Releases) > 0 || reasonOfHold(d, "agent") != core.Paused {
		t.Fatalf("released %+v and held %+v, want all paused", d.Releases, d.Holds)
	}
	m.observe(Event{Override: &Override{Pod: "agent-1"}})
	if got := m.pullFirst(); !slices.Equal(got, []core.PodID{"agent-1"}) {
		t.Errorf("released %v, want the expedited one", got)
	}
}

func TestAnExpeditedDeletionGetsTheNextUnitOrGoesNow(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		left core.Units
		now  bool
		want int
	}{
		"first in line":           {left: 1, want: 1},
		"first in an empty quota": {left: 0, want: 0},
		"now in an empty quota":   {left: 0, now: true, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(10, tc.left, 3, 9)
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassServing}, 1)
			m.holdDeletions(Group{ID: "db", Class: core.ClassBatch}, 1)
			m.observe(Event{Override: &Override{Group: "db", Now: tc.now}})
			if d := m.decide(); releasedOf(d, "db") != tc.want || releasedOf(d, "web") != 0 {
				t.Errorf("released %+v, want %d of db and none of web", d.Releases, tc.want)
			}
		})
	}
}

// failingFirstNode returns a rollout of three nodes in waves of one, whose first node has failed its pull.
func failingFirstNode(failure feedback.Failure) *machine {
	m := followed(100, 100, 3, 9)
	m.holdDeletions(Group{ID: "agent", Class: core.ClassRollout, Waves: Waves{By: "Node", Size: 1}}, 3)
	first := m.pullFirst()[0]
	m.advance(time.Second)
	m.observe(Event{Failed: &PullFailed{Pod: first, Image: "agent", Account: hub, At: m.now, Failure: failure}})
	return m
}

func TestACircuitBreakerStopsHeldDeletions(t *testing.T) {
	t.Parallel()
	m := failingFirstNode(throttled)
	m.holdDeletions(Group{ID: "db", Class: core.ClassServing}, 1)
	if d := m.decide(); len(d.Releases) > 0 || reasonOfHold(d, "db") != core.BreakerOpen {
		t.Errorf("released %+v and held %+v, want db behind the open breaker", d.Releases, d.Holds)
	}
}

func TestAtTheDeadlineEachNodeTriesUnlessOneCannotGetTheImage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		failure feedback.Failure
		want    int
	}{
		"the first node is throttled":   {throttled, 2},
		"the first node finds no image": {feedback.Failure{Class: feedback.NotFound}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := failingFirstNode(tc.failure)
			m.advance(10*time.Minute - 2*time.Second)
			if d := m.decide(); len(d.Releases) > 0 {
				t.Fatalf("released %+v a second before the deadline", d.Releases)
			}
			m.advance(time.Second)
			d := m.decide()
			if got := releasedOf(d, "agent"); got != tc.want || (got > 0 && d.Releases[0].Reason != core.HoldExpired) {
				t.Errorf("released %+v, want %d as expired", d.Releases, tc.want)
			}
		})
	}
}

// A held node whose units come after its deadline is released early. For a held deletion, that would begin the outage early.
func TestAHeldDeletionWaitsUntilItsDeadlineEvenIfTheQuotaComesLater(t *testing.T) {
	t.Parallel()
	m := followed(10, 0, 3, 9)
	m.holdDeletions(Group{ID: "db", Class: core.ClassRollout}, 1)
	m.advance(9 * time.Minute)
	if d := m.decide(); len(d.Releases) > 0 {
		t.Errorf("released %+v before the deadline", d.Releases)
	}
}

// A registry may throttle HEAD requests while the account is empty, and the replacement of db sends one after the pull.
func TestTheLastUnitStaysUntilAReplacementHasAskedForItsImage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		always bool
		kept   bool
	}{
		"imagePullPolicy Always":       {always: true, kept: true},
		"imagePullPolicy IfNotPresent": {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(10, 2, 3, 9)
			m.holdDeletions(Group{ID: "db", Class: core.ClassServing, Images: []ImageUse{{Image: "db", Accounts: []core.AccountID{hub}, Always: tc.always}}}, 1)
			pulling := m.pullFirst()
			m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassServing}, 1)
			if kept := releasedOf(m.decide(), "web") == 0; len(pulling) != 1 || kept != tc.kept {
				t.Fatalf("while %v pull, the last unit is kept: %t; want one pull and %t", pulling, kept, tc.kept)
			}
			m.endPulls(pulling)
			if kept := releasedOf(m.decide(), "web") == 0; kept != tc.kept {
				t.Fatalf("after the pull, the last unit is kept: %t; want %t", kept, tc.kept)
			}
			m.advance(replacementWithin)
			if releasedOf(m.decide(), "web") != 1 {
				t.Error("the last unit is still kept when the replacement has had its time")
			}
		})
	}
}

// replacement creates a gated pod of the group db.
func (m *machine) replacement(edit func(*Pod)) *machinePod {
	p := m.pods[m.create("db")]
	edit(&p.Pod)
	m.see(p)
	return p
}

func TestAReplacementGoesToItsPreparedNodeWhateverHoldsOthers(t *testing.T) {
	t.Parallel()
	m := followed(10, 0, 3, 9)
	m.groupAs(Group{ID: "db", Workload: "db", Class: core.ClassRollout, Paused: true}, 1)
	p := m.replacement(func(p *Pod) { p.Prepared = "n2" })
	d := m.decide()
	if len(d.Releases) != 1 || len(d.Holds) != 1 || d.Holds[0].Count != 1 {
		t.Fatalf("released %+v and held %+v, want one of each", d.Releases, d.Holds)
	}
	if r := d.Releases[0]; !slices.Equal(r.Pods, []core.PodID{p.ID}) || r.Node != "n2" || !r.Nominate || len(r.Cost) > 0 {
		t.Errorf("released %+v, want %s nominated for n2 at no cost", r, p.ID)
	}
}

func TestAReplacementIsWarmOnlyIfItsNodeHasTheImages(t *testing.T) {
	t.Parallel()
	for node, want := range map[core.NodeID]core.Reason{"n1": core.Warm, "n2": core.Budget} {
		m := followed(10, 0, 3, 9)
		m.observe(Event{Node: &Node{ID: "n1", Images: []core.Image{"db"}}})
		m.groupAs(Group{ID: "db", Workload: "db", Class: core.ClassRollout}, 0)
		m.replacement(func(p *Pod) { p.Prepared = node })
		if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Reason != want {
			t.Errorf("released %+v, want the pod on %s as %s", d.Releases, node, want)
		}
	}
}

func TestAReplacementWhosePreparedNodeIsGoneStartsElsewhere(t *testing.T) {
	t.Parallel()
	m := followed(10, 0, 3, 9)
	m.groupAs(Group{ID: "db", Workload: "db", Class: core.ClassRollout, Lane: LaneRepair}, 0)
	m.replacement(func(p *Pod) { p.Prepared = "n2" })
	m.observe(Event{NodeGone: "n2"})
	if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Node != "" {
		t.Errorf("released %+v, want the pod without a node", d.Releases)
	}
}

func TestAReplacementStaysGatedWhileItsPredecessorRuns(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 3, 9)
	m.groupAs(Group{ID: "db", Workload: "db", Class: core.ClassRollout, Lane: LaneRepair}, 0)
	p := m.replacement(func(p *Pod) { p.AwaitsPredecessor, p.HoldUntil = true, m.now.Add(time.Minute) })
	m.observe(Event{Override: &Override{Group: "db", Now: true}})
	m.advance(2 * time.Minute)
	if d := m.decide(); len(d.Releases)+len(d.Holds) > 0 {
		t.Fatalf("released %+v and held %+v, want that neither its deadline nor an order counts", d.Releases, d.Holds)
	}
	p.AwaitsPredecessor, p.Prepared = false, "n1"
	m.see(p)
	if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Node != "n1" {
		t.Errorf("released %+v, want the pod on n1", d.Releases)
	}
}

// The pull for the first pod has ended, and the probe that covers it is due in a second.
func TestTheNextPodWaitsForAProbeOnlyNearTheLimit(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		machine *machine
		want    core.Reason
	}{
		"far":  {followed(100, 100, 3, 9), ""},
		"near": {followed(100, 5, 3, 9), core.WaitingForReading},
	} {
		m := tc.machine
		m.holdDeletions(Group{ID: "first", Class: core.ClassRollout}, 1)
		m.endPulls(m.pullFirst())
		m.now = m.now.Add(4 * time.Second)
		m.holdDeletions(Group{ID: "second", Class: core.ClassRollout}, 1)
		if got := reasonOfHold(m.decide(), "second"); got != tc.want {
			t.Errorf("%s: the pull is held as %q, want %q", name, got, tc.want)
		}
	}
}

// Pods and nodes are watched apart, so a stand-in may outlast its node.
func TestAHoldExpiresAlthoughItsNodeIsGone(t *testing.T) {
	t.Parallel()
	m := newMachine(100, time.Hour, 1, quota.Settings{})
	m.holdDeletions(Group{ID: "db"}, 1)
	m.observe(Event{NodeGone: "n0"})
	m.advance(10 * time.Minute)
	if d := m.engine.Decide(m.now); len(d.Releases) != 1 || d.Releases[0].Reason != core.HoldExpired {
		t.Errorf("releases %+v, want one for %s", d.Releases, core.HoldExpired)
	}
}
