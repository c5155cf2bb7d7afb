package engine

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/lost"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// withWeb has four nodes with capacity, an ample quota, and the Deployment shop/web. Its 10 other pods run outside these nodes, so that
// three pods on a node are a sound spread.
func withWeb() *machine {
	m := followed(1000, 1000, 4, 9)
	m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Learn: true}})
	m.groupAs(Group{ID: "web", Workload: "Deployment/shop/web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
	m.evictable(nil)
	m.runWebElsewhere(10)
	return m
}

// likeWeb declares a group with the image of web, or changes web itself.
func (m *machine) likeWeb(id core.GroupID, edit func(*Group)) {
	g := m.engine.cluster.groups["web"].Group
	g.ID = id
	edit(&g)
	m.observe(Event{Group: &g})
}

func (m *machine) createWithWeb(group string) core.PodID {
	id := m.create(group)
	m.pods[id].image = "web"
	return id
}

func (m *machine) runOn(node core.NodeID, group string) core.PodID {
	id := m.createWithWeb(group)
	m.bind(id, node)
	m.finish(id)
	return id
}

func (m *machine) remove(id core.PodID) {
	m.observe(Event{PodGone: id})
	delete(m.pods, id)
}

func (m *machine) failWith(id core.PodID, class feedback.Class) {
	m.observe(Event{Failed: &PullFailed{Pod: id, Image: "web", Account: hub, At: m.now, Failure: feedback.Failure{Class: class}}})
}

// failTwiceOn binds a pod to a node, where the kubelet's first two attempts fail.
func (m *machine) failTwiceOn(node core.NodeID, group string, class feedback.Class) core.PodID {
	id := m.createWithWeb(group)
	m.bind(id, node)
	m.failWith(id, class)
	m.advance(firstKubeletBackOff)
	m.failWith(id, class)
	return id
}

func ofAnotherTenant(g *Group) {
	g.Namespace = "bank"
	g.Workload = "Deployment/bank/web"
}

func (m *machine) runForOthersOn(node core.NodeID, edit func(*Group)) {
	m.likeWeb("other", edit)
	m.runOn(node, "other")
}

// A pod of web is refused on n0. It is evicted for the wanted node, and a new pod of web is sent there.
func TestPodsFollowALostImageOnlyToWhereTheirWorkloadRanIt(t *testing.T) {
	t.Parallel()
	runs := func(m *machine) { m.runOn("n1", "web") }
	runsWith := func(edit func(*Group)) func(*machine) {
		return func(m *machine) {
			m.likeWeb("web", edit)
			runs(m)
		}
	}
	for name, tc := range map[string]struct {
		before    func(*machine)
		class     feedback.Class
		want      core.NodeID
		onlyGated bool // the refused pod stays
	}{
		"deleted":                     {before: runs, class: feedback.NotFound, want: "n1"},
		"denied":                      {before: runs, class: feedback.Auth, want: "n1"},
		"the repository needs logins": {before: runs, class: feedback.NoLogin, want: "n1"},
		"the node's disk is full":     {before: runs, class: feedback.Disk},
		"a tag that no node has":      {before: func(*machine) {}, class: feedback.NotFound},
		"a node only lists the image": {before: func(m *machine) { m.haveWeb("n1") }, class: feedback.Auth},
		"another tenant runs it":      {before: func(m *machine) { m.runForOthersOn("n1", ofAnotherTenant) }, class: feedback.Auth},
		"another workload runs it": {class: feedback.Auth, before: func(m *machine) {
			m.runForOthersOn("n1", func(g *Group) { g.Workload = "Deployment/shop/api" })
		}},
		"another tenant's node is emptier": {class: feedback.Auth, want: "n1", before: func(m *machine) {
			runs(m)
			m.runForOthersOn("n2", ofAnotherTenant)
		}},
		"only another tenant's node has capacity": {class: feedback.Auth, before: func(m *machine) {
			runs(m)
			m.spare("n1", 0)
			m.runForOthersOn("n2", ofAnotherTenant)
		}},
		"an earlier revision ran it": {class: feedback.NotFound, want: "n1", before: func(m *machine) {
			m.likeWeb("earlier", func(g *Group) { g.Revision = "earlier" })
			m.remove(m.runOn("n1", "earlier"))
			m.observe(Event{GroupGone: "earlier"})
			m.advance(2 * time.Hour)
		}},
		"the node was replaced by a namesake": {class: feedback.NotFound, before: func(m *machine) {
			m.remove(m.runOn("n1", "web"))
			m.observe(Event{NodeGone: "n1"})
			m.haveWeb("n1")
			m.spare("n1", 9)
		}},
		"the workload was gone for a day": {class: feedback.NotFound, before: func(m *machine) {
			web := m.engine.cluster.groups["web"].Group
			m.remove(m.runOn("n1", "web"))
			m.observe(Event{GroupGone: "web"})
			m.advance(lost.KeptFor + time.Hour)
			m.observe(Event{Group: &web})
		}},
		"imagePullPolicy Always": {class: feedback.NotFound, before: runsWith(func(g *Group) {
			g.Images = []ImageUse{{Image: "web", Accounts: []core.AccountID{hub}, Always: true}}
		})},
		"the kubelet checks the credentials again": {class: feedback.Auth, before: func(m *machine) {
			runs(m)
			m.runOn("n2", "web")
			m.failTwiceOn("n2", "web", feedback.Auth)
		}},
		"the PullBudget has learn: false": {class: feedback.NotFound, before: func(m *machine) {
			runs(m)
			m.observe(Event{Account: &Account{ID: hub, Host: "docker.io"}})
		}},
		"pack: never": {class: feedback.NotFound, before: runsWith(func(g *Group) { g.Owner.NeverPack = true })},
		"a Job":       {class: feedback.NotFound, want: "n1", onlyGated: true, before: runsWith(func(g *Group) { g.Owner.Replaces = false })},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := withWeb()
			tc.before(m)
			refused := m.failTwiceOn("n0", "web", tc.class)
			evictions := m.decide().Evictions
			if wanted := (Eviction{Pod: refused, Reason: EvictToCachedImage, Node: tc.want}); tc.want != "" && !tc.onlyGated {
				if len(evictions) != 1 || evictions[0] != wanted {
					t.Errorf("evictions %+v, want %+v", evictions, wanted)
				}
			} else if len(evictions) > 0 {
				t.Errorf("evictions %+v, want none", evictions)
			}
			m.create("web")
			d := m.decide()
			if len(d.Releases) != 1 || d.Releases[0].Node != tc.want || len(d.Releases[0].Nodes) > len(tc.want)/len("n1") {
				t.Errorf("releases %+v and holds %+v, want the new pod released to %q", d.Releases, d.Holds, tc.want)
			}
		})
	}
}

func TestARefusedPodStaysIfItMustNotBeEvicted(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*machine, *machinePod){
		"Shadow mode": func(m *machine, _ *machinePod) { m.likeWeb("web", func(g *Group) { g.Mode = Shadow }) },
		"protected":   func(_ *machine, p *machinePod) { p.Protected = true },
	} {
		m := withWeb()
		m.runOn("n1", "web")
		p := m.pods[m.failTwiceOn("n0", "web", feedback.NotFound)]
		edit(m, p)
		m.see(p)
		if got := m.decide().Evictions; len(got) > 0 {
			t.Errorf("%s: evictions %+v, want none", name, got)
		}
	}
}

func TestOneRefusalMovesNoPod(t *testing.T) {
	t.Parallel()
	m := withWeb()
	m.runOn("n1", "web")
	id := m.create("web")
	m.bind(id, "n0")
	m.failWith(id, feedback.Auth)
	m.advance(firstKubeletBackOff - time.Second)
	if got := m.decide().Evictions; len(got) > 0 {
		t.Errorf("evictions %+v, want none before the second attempt", got)
	}
}

// Without quota, pods go to any node that has their image. That ends once the registry has denied the image to them.
func TestAShortageLeadsNoRefusedPodToAnotherTenantsCopy(t *testing.T) {
	t.Parallel()
	for class, wantLed := range map[feedback.Class]bool{feedback.Disk: true, feedback.Auth: false} {
		m := withWeb()
		m.runForOthersOn("n1", ofAnotherTenant)
		m.remove(m.failTwiceOn("n0", "web", class))
		for m.remaining() > 0 {
			m.charged = append(m.charged, m.now)
		}
		m.advance(time.Minute)
		m.probe()
		m.create("web")
		if pods, _ := sentTo(m.decide(), "web"); (pods["n1"] > 0) != wantLed {
			t.Errorf("after a failure of class %s, pods go to %v, want one on n1: %t", class, pods, wantLed)
		}
	}
}

// A new leader knows of the pods that run, and of no earlier ones.
func TestAfterARestartOnlyRunningPodsShowWhereAnImageRan(t *testing.T) {
	t.Parallel()
	for stillRuns, want := range map[bool]int{true: 1, false: 0} {
		m := withWeb()
		sibling := m.runOn("n1", "web")
		web := m.engine.cluster.groups["web"].Group
		w := World{Events: []Event{
			{Account: &Account{ID: hub, Host: "docker.io", Learn: true}},
			{Node: &Node{ID: "n0"}}, {Node: &Node{ID: "n1", Images: []core.Image{"web"}}}, {Spare: &Spare{Node: "n1", Pods: 9}},
			{Pool: &Pool{ID: "all", Nodes: []core.NodeID{"n0", "n1"}}}, {Group: &web},
		}}
		for i := range 6 {
			w.Events = append(w.Events, Event{Pod: &Pod{ID: core.PodID(fmt.Sprint("elsewhere-", i)), Group: "web", Phase: PodPulled, Node: "elsewhere"}})
		}
		if stillRuns {
			w.Events = append(w.Events, Event{Pod: new(m.pods[sibling].Pod)})
		}
		refused := m.failTwiceOn("n0", "web", feedback.NotFound)
		w.Events = append(w.Events, Event{Pod: new(m.pods[refused].Pod)})
		m.replace(w)
		m.failWith(refused, feedback.NotFound) // its status shows only the last attempt
		if got := m.decide().Evictions; len(got) != want {
			t.Errorf("the sibling still runs: %t. Evictions %+v, want %d", stillRuns, got, want)
		}
	}
}

// Two pods run on n1 and n2, and four more are refused on n0. A third pod on a node is beyond a sound spread, and so is a second.
func TestALostImageConcentratesAWorkloadOnlyIfItStaysLost(t *testing.T) {
	t.Parallel()
	m := withWeb()
	for i := range 10 {
		m.observe(Event{PodGone: core.PodID(fmt.Sprint("elsewhere-", i))})
	}
	m.runOn("n1", "web")
	m.runOn("n2", "web")
	var refused []core.PodID
	for range 4 {
		refused = append(refused, m.createWithWeb("web"))
		m.bind(refused[len(refused)-1], "n0")
	}
	// The kubelet tries after 0, 10, 30, 70 and 150 s. Only four times the last is above five minutes.
	for _, pause := range []time.Duration{0, 10, 20, 40, 80} {
		if got := m.decide().Evictions; len(got) > 0 {
			t.Fatalf("evictions %+v before the pause of %d s, want none", got, pause)
		}
		m.advance(pause * time.Second)
		for _, id := range refused {
			m.failWith(id, feedback.NotFound)
		}
	}
	to := map[core.NodeID]int{}
	for _, e := range m.decide().Evictions {
		to[e.Node]++
	}
	if !maps.Equal(to, map[core.NodeID]int{"n1": 2, "n2": 2}) {
		t.Errorf("the successors go to %v, want two to each node with the image", to)
	}
}
