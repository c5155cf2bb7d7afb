package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// answer shows the engine a probe of an account with a limit of 100 an hour.
func (m *machine) answer(account core.AccountID, status int, remaining core.Units) {
	m.now = m.now.Add(10 * time.Second)
	header := quota.Header{Limit: 100, HasLimit: true, Remaining: remaining, HasRemaining: true, Window: time.Hour}
	m.observe(Event{ProbeResult: &ProbeResult{Account: account, Observation: quota.Observation{SentAt: m.now, Status: status, Header: header}}})
}

// alwaysPulling declares the group web with imagePullPolicy Always, and creates some of its pods.
func (m *machine) alwaysPulling(g Group, pods int, accounts ...core.AccountID) {
	g.ID, g.Workload, g.Pool = "web", "web", "all"
	g.Class = core.ClassRollout
	g.Images = []ImageUse{{Image: "web", Accounts: accounts, Always: true}}
	m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
	m.observe(Event{Group: &g})
	for range pods {
		m.create("web")
	}
}

// haveWeb lets nodes list the image web.
func (m *machine) haveWeb(nodes ...core.NodeID) {
	for _, id := range nodes {
		m.observe(Event{Node: &Node{ID: id, Images: []core.Image{"web"}}})
	}
}

func releasedOf(d Decision, group core.GroupID) (pods int) {
	byNode, _ := sentTo(d, group)
	for _, n := range byNode {
		pods += n
	}
	return pods
}

func TestAlwaysWaitsOnlyWhileItsHeadIsThrottled(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		warm   []core.NodeID
		follow *Follow
		status int
		want   int
	}{
		"on every node, throttled": {[]core.NodeID{"n0", "n1", "n2"}, nil, 429, 0},
		"on every node, answered":  {[]core.NodeID{"n0", "n1", "n2"}, nil, 200, 4},
		"on two nodes, throttled":  {[]core.NodeID{"n0", "n1"}, &Follow{MinNodes: 2}, 429, 0},
		"on two nodes, answered":   {[]core.NodeID{"n0", "n1"}, &Follow{MinNodes: 2}, 200, 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 1, 3, 9)
			m.haveWeb(tc.warm...)
			m.answer(hub, tc.status, 0)
			m.alwaysPulling(Group{Follow: tc.follow}, 4, hub)
			d := m.decide()
			if got := releasedOf(d, "web"); got != tc.want {
				t.Fatalf("%d pods go, want %d", got, tc.want)
			}
			if tc.want > 0 {
				return
			}
			if h := d.Holds[0]; h.Reason != core.WaitingForBudget || h.Account != hub || h.Need != 1 {
				t.Errorf("held as %+v, want that they wait for one unit of %s", h, hub)
			}
			// While pods wait an account is probed every 20 s, give or take a tenth.
			if next := d.Probes[0].At.Sub(m.now); next > 22*time.Second {
				t.Errorf("the next probe is in %s, want 22 s at most", next)
			}
			m.answer(hub, 200, 1)
			if got := releasedOf(m.decide(), "web"); got != 4 {
				t.Errorf("%d pods go once a unit is back, want all 4", got)
			}
		})
	}
}

func TestAlwaysGoesToTheAccountThatAnswers(t *testing.T) {
	t.Parallel()
	for name, follow := range map[string]*Follow{"with a place": {MinNodes: 1}, "by preference": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, 100, 2, 9)
			for node, egress := range map[core.NodeID]string{"n0": "empty", "n1": "full"} {
				m.observe(Event{Account: &Account{ID: core.AccountID(egress), Host: "docker.io", Egress: egress}})
				m.observe(Event{Node: &Node{ID: node, Egress: egress, Images: []core.Image{"web"}}})
			}
			m.answer("empty", 429, 0)
			m.answer("full", 200, 100)
			m.alwaysPulling(Group{Follow: follow}, 4, "empty", "full")
			m.runWebElsewhere(4)
			d := m.decide()
			if got := releasedOf(d, "web"); got != 4 {
				t.Errorf("%d pods go, want 4", got)
			}
			for _, r := range d.Releases {
				if r.Node == "n0" || !slices.Equal(r.Nodes, []core.NodeID{"n1"}) {
					t.Errorf("pods go to %q and prefer %v, want n1 only", r.Node, r.Nodes)
				}
			}
		})
	}
}

func TestTheLastUnitIsSpentAfterPodsThatSendOnlyAHead(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 3, 9)
	m.haveWeb("n0", "n1", "n2")
	m.alwaysPulling(Group{}, 1, hub)
	m.follower("api", Follow{MinNodes: 1}, 1)
	d := m.decide()
	if web, api := releasedOf(d, "web"), releasedOf(d, "api"); web != 1 || api != 0 {
		t.Fatalf("%d pods of web and %d of api go, want 1 and 0", web, api)
	}
	m.carryOut(d)
	web := m.pods[m.phase(PodUnbound, every)[0]]
	web.Phase, web.Node = PodBound, "n0"
	m.now = m.now.Add(time.Second)
	m.see(web)
	if got := releasedOf(m.decide(), "api"); got != 0 {
		t.Fatalf("%d pods of api go before that of web has started, want 0", got)
	}
	m.finish(web.ID)
	if got := releasedOf(m.decide(), "api"); got != 1 {
		t.Errorf("%d pods of api go after that of web has started, want 1", got)
	}
}

func TestAStuckRolloutDoesNotKeepTheLastUnit(t *testing.T) {
	t.Parallel()
	m := followed(100, 1, 3, 9)
	m.haveWeb("n0", "n1", "n2")
	m.alwaysPulling(Group{More: 5}, 1, hub)
	m.carryOut(m.decide())
	first := m.pods[m.phase(PodUnbound, every)[0]]
	first.Node = "n0"
	m.finish(first.ID)
	m.follower("api", Follow{MinNodes: 1}, 1)
	if got := releasedOf(m.decide(), "api"); got != 0 {
		t.Fatalf("%d pods of api go while web rolls out, want 0", got)
	}
	m.advance(nextPodsWithin)
	if got := releasedOf(m.decide(), "api"); got != 1 {
		t.Errorf("%d pods of api go after web made no pod for %s, want 1", got, nextPodsWithin)
	}
}

func TestNoPodIsEvictedTowardsAThrottledHead(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]int{429: 0, 200: 2} {
		m := followed(100, 1, 3, 9)
		m.haveWeb("n1")
		m.alwaysPulling(Group{Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0, hub)
		m.runWebElsewhere(2)
		m.refusedOn("n0", "web", 2)
		m.evictable(nil)
		m.answer(hub, status, 0)
		if got := m.decide().Evictions; len(got) != want {
			t.Errorf("a HEAD gets %d: %d pods are evicted, want %d", status, len(got), want)
		}
	}
}
