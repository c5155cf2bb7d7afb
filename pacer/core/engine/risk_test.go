package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// serves puts running pods of a group on nodes that have their image, and leaves capacity for that many more on each.
func (m *machine) serves(g Group, capacity int, pods ...int) {
	for i := range pods {
		node := core.NodeID(fmt.Sprintf("n%d", i))
		m.observe(Event{Node: &Node{ID: node, Images: []core.Image{core.Image(g.ID)}}})
		m.spare(node, capacity)
	}
	m.advance(time.Second)
	m.groupAs(g, 0)
	for i, count := range pods {
		for pod := range count {
			m.observe(Event{Pod: &Pod{ID: core.PodID(fmt.Sprintf("%s-%d-%d", g.ID, i, pod)), Group: g.ID, Phase: PodPulled, Node: core.NodeID(fmt.Sprintf("n%d", i)), Created: m.now}})
		}
	}
}

func TestWhatIsAtRiskIfANodeIsLost(t *testing.T) {
	t.Parallel()
	web := Group{ID: "web", Workload: "Deployment/shop/web", Revision: "1"}
	daemon, alone := web, web
	daemon.Workload, alone.Follow = "DaemonSet/shop/web", &Follow{PerNode: 1}
	for name, tc := range map[string]struct {
		group     Group
		left      core.Units
		capacity  int   // on each node that has the image
		elsewhere int   // capacity on each other node
		pods      []int // on n0, n1, ...
		node      core.NodeID
		waiting   int // 0: no risk
		need      core.Units
	}{
		"the others are full":                  {web, 0, 0, 30, []int{5, 3}, "n0", 5, 1},
		"the other has room for two":           {web, 0, 2, 30, []int{5, 3}, "n0", 3, 1},
		"the other has room for all":           {web, 0, 5, 30, []int{5, 3}, "", 0, 0},
		"the pull can be paid":                 {web, 1, 0, 30, []int{5, 3}, "", 0, 0},
		"two places a node: three must pull":   {web, 2, 0, 2, []int{3, 5}, "n1", 5, 3},
		"three can pull":                       {web, 3, 0, 2, []int{3, 5}, "", 0, 0},
		"no node has room: another must come":  {web, 0, 0, 0, []int{5, 3}, "n0", 5, 1},
		"one pod, its image is nowhere else":   {web, 0, 9, 30, []int{1}, "n0", 1, 1},
		"one pod, its image is elsewhere too":  {web, 0, 9, 30, []int{1, 0}, "", 0, 0},
		"one pod a node, by a rule of its own": {alone, 0, 9, 30, []int{1, 1}, "n0", 1, 1},
		"pods that belong to their node":       {daemon, 0, 0, 30, []int{1, 1}, "", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := followed(100, tc.left, 6, tc.elsewhere)
			m.serves(tc.group, tc.capacity, tc.pods...)
			var want []Risk
			if tc.waiting > 0 {
				risk := Risk{Workload: tc.group.Workload, Revision: "1", Node: tc.node, Waiting: tc.waiting, ImageNodes: len(tc.pods), Account: hub, Need: tc.need, Free: tc.left}
				for i, pods := range tc.pods {
					risk.Pods += pods
					risk.ImageOn = append(risk.ImageOn, core.NodeID(fmt.Sprintf("n%d", i)))
				}
				want = []Risk{risk}
			}
			got := m.engine.Risks(m.now)
			for i := range got {
				// All units were spent when the window began.
				if in := got[i].Expected.To.Sub(epoch); in <= 0 || in > m.window+time.Minute {
					t.Errorf("units are expected after %v, want within a window of %v", in, m.window)
				}
				got[i].Expected = quota.Range{}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("at risk (-want +got):\n%s", diff)
			}
		})
	}
}

// An image that most nodes have puts nothing at risk. Only what the next node lacks does.
func TestOnlyWhatAnotherNodeLacksIsARisk(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 6, 30)
	m.observe(Event{Account: &Account{ID: "free", Host: "free.test", Settings: quota.Settings{Fixed: &quota.Fixed{Pulls: 9, Window: time.Hour}}}})
	m.serves(Group{ID: "proxy", Workload: "proxy"}, 0, 0, 0, 0, 0, 0, 0)
	for i := range 6 {
		m.spare(core.NodeID(fmt.Sprintf("n%d", i)), min(i, 1)*30)
	}
	m.observe(Event{Node: &Node{ID: "n0", Images: []core.Image{"proxy", "app"}}})
	m.observe(Event{Group: &Group{ID: "app", Workload: "app", Pool: "all", Images: []ImageUse{{Image: "app", Accounts: []core.AccountID{"free"}}, {Image: "proxy", Accounts: []core.AccountID{hub}}}}})
	m.observe(Event{Pod: &Pod{ID: "app", Group: "app", Phase: PodPulled, Node: "n0", Created: m.now}})
	if got := m.engine.Risks(m.now); len(got) != 0 {
		t.Errorf("at risk: %+v, want nothing: the account of the image that is lacking has units", got)
	}
}

// A pod may outlive its node for a while, and after a start no limit is known.
func TestNoRisksWithoutANodeOrALimit(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 6, 30)
	m.serves(Group{ID: "web", Workload: "web"}, 0, 5)
	m.observe(Event{NodeGone: "n0"})
	if got := m.engine.Risks(m.now); len(got) != 0 {
		t.Errorf("at risk on a node that is gone: %+v", got)
	}
	m = followed(100, 0, 6, 30)
	m.serves(Group{ID: "web", Workload: "web"}, 0, 5)
	m.replace(m.world)
	m.serves(Group{ID: "web", Workload: "web"}, 0, 5)
	if got := m.engine.Risks(m.now); len(got) != 0 {
		t.Errorf("at risk before a reading: %+v", got)
	}
	m.advance(time.Minute)
	m.probe()
	if got := m.engine.Risks(m.now); len(got) != 1 {
		t.Errorf("at risk after a reading: %+v, want web", got)
	}
}

func TestTheWorstRisksComeFirst(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 6, 30)
	for i := range maxRisks + 5 {
		m.serves(Group{ID: core.GroupID(fmt.Sprint(i)), Workload: fmt.Sprintf("w%04d", i)}, 0, 1)
	}
	m.serves(Group{ID: "large", Workload: "large"}, 0, 2)
	got := m.engine.Risks(m.now)
	if len(got) != maxRisks || got[0].Workload != "large" || got[1].Workload != "w0000" {
		t.Errorf("%d risks, first %+v, want %d, large first", len(got), got[:min(len(got), 2)], maxRisks)
	}
}

// BenchmarkRisks is 2,500 workloads of 20 pods each on 5,000 nodes that lack capacity. Either each image is on two
// nodes alone, or all are everywhere.
func BenchmarkRisks(b *testing.B) {
	const nodes, workloads, pods, images = 5000, 2500, 20, 50
	for _, everywhere := range []bool{false, true} {
		b.Run(fmt.Sprintf("everywhere=%t", everywhere), func(b *testing.B) {
			m := followed(100, 0, nodes, 100)
			all := make([]core.Image, images)
			for i := range images {
				all[i] = core.Image(fmt.Sprintf("i%d", i))
			}
			for i := range nodes {
				n := Node{ID: core.NodeID(fmt.Sprintf("n%d", i)), Images: all}
				if !everywhere {
					n.Images = []core.Image{core.Image(fmt.Sprintf("w%d", i/2))}
				}
				m.engine.Observe(m.now, Event{Node: &n})
			}
			for i := range workloads {
				g := Group{ID: core.GroupID(fmt.Sprintf("w%d", i)), Workload: fmt.Sprintf("w%d", i), Pool: "all", Size: Size{MilliCPU: 500}}
				g.Images = []ImageUse{{Image: core.Image(g.ID), Accounts: []core.AccountID{hub}}}
				if everywhere {
					g.Images[0].Image = all[i%images]
				}
				m.engine.Observe(m.now, Event{Group: &g})
				for pod := range pods {
					m.engine.Observe(m.now, Event{Pod: &Pod{ID: core.PodID(fmt.Sprintf("%s-%d", g.ID, pod)), Group: g.ID, Phase: PodPulled, Node: core.NodeID(fmt.Sprintf("n%d", 2*i+pod%2)), Created: m.now}})
				}
			}
			for b.Loop() {
				if got := len(m.engine.Risks(m.now)); got != maxRisks {
					b.Fatalf("%d at risk", got)
				}
			}
		})
	}
}
