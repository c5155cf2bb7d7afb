package engine

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// TestAPullThatNobodySawIsSetAsideStill releases a pod and takes a probe result. After a slow cycle it sees at once that a
// node came, lists the image, and has the pod past its pull. The probe result does not contain that pull, so its unit must
// stay reserved until the next one. Images that the node had before the release cost nothing.
func TestAPullThatNobodySawIsSetAsideStill(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		before []core.Image // on the node when the pod is released; nil: there is no node yet
		phases []PodPhase   // the phases in which the pod is seen on the node
		pods   int
		want   core.Units
	}{
		"past its pull on a node that came":    {nil, []PodPhase{PodPulled}, 1, 1},
		"bound first":                          {nil, []PodPhase{PodBound, PodPulled}, 1, 1},
		"three pods that shared the pull":      {nil, []PodPhase{PodPulled}, 3, 1},
		"a node that was there without it":     {[]core.Image{"other"}, []PodPhase{PodPulled}, 1, 1},
		"a node that had it":                   {[]core.Image{"app"}, []PodPhase{PodPulled}, 1, 0},
		"bound first, to a node that had it":   {[]core.Image{"app"}, []PodPhase{PodBound, PodPulled}, 1, 0},
		"three pods on a node that had it":     {[]core.Image{"app"}, []PodPhase{PodPulled}, 3, 0},
		"three pods, bound first and together": {nil, []PodPhase{PodBound, PodPulled}, 3, 1},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(8, time.Minute, 1, quota.Settings{})
			m.group("app", "shop", core.ClassRollout)
			if tc.before != nil {
				m.observe(Event{Node: &Node{ID: "new", Images: tc.before}})
			}
			m.advance(10 * time.Second)
			for range tc.pods {
				m.create("app")
			}
			m.probe()
			m.carryOut(m.decide())
			m.advance(6 * time.Second)
			m.probe()
			m.advance(2 * time.Second)
			m.observe(Event{Node: &Node{ID: "new", Images: append([]core.Image{"app"}, tc.before...)}})
			for _, phase := range tc.phases {
				for _, id := range slices.Sorted(maps.Keys(m.pods)) {
					m.pods[id].Phase, m.pods[id].Node = phase, "new"
					m.see(m.pods[id])
				}
			}
			if got := m.reserved(); got != tc.want {
				t.Errorf("%d units are set aside, want %d", got, tc.want)
			}
			m.advance(20 * time.Second)
			m.probe()
			if got := m.reserved(); got != 0 {
				t.Errorf("%d units are set aside after a reading that knows of all, want none", got)
			}
		})
	}
}

// A released pod is bound, pulls and is deleted during one slow cycle, so only its deletion is seen.
func TestAPodThatIsGoneUnseenMayHavePulled(t *testing.T) {
	t.Parallel()
	for phase, want := range map[PodPhase]core.Units{PodUnbound: 1, PodUnschedulable: 0} {
		m := newMachine(8, time.Minute, 1, quota.Settings{})
		m.group("app", "shop", core.ClassRollout)
		m.advance(10 * time.Second)
		id := m.create("app")
		m.probe()
		m.carryOut(m.decide())
		m.pods[id].Phase = phase
		m.see(m.pods[id])
		m.observe(Event{PodGone: id})
		if got := m.reserved(); got != want {
			t.Errorf("last seen %s: %d units are set aside, want %d", phase, got, want)
		}
		m.advance(20 * time.Second)
		m.probe()
		if got := m.reserved(); got != 0 {
			t.Errorf("last seen %s: %d units are set aside after the next probe, want none", phase, got)
		}
	}
}

// Nodes have the image by now, and no pod was seen there: nodes and pods are watched apart. The units stay reserved
// until a probe result contains the pulls, or until the pods are seen.
func TestWhatMadeANodeWarmIsSetAsideStill(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		then func(*machine)
		want core.Units
	}{
		"nothing more is seen":  {func(*machine) {}, 4},
		"a reading, too soon":   {(*machine).probe, 4},
		"a reading that knows":  {func(m *machine) { m.advance(10 * time.Second); m.probe() }, 2},
		"nobody reads any more": {func(m *machine) { m.advance(podUnseenFor) }, 2},
		"its pod, which pulled": {func(m *machine) {
			p := m.pods[slices.Sorted(maps.Keys(m.pods))[0]]
			p.Phase, p.Node = PodPulled, "n0"
			m.see(p)
		}, 4},
		"one lost it and has it again": {func(m *machine) {
			m.observe(Event{Node: &Node{ID: "n0"}})
			m.observe(Event{Node: &Node{ID: "n0", Images: []core.Image{"app"}}})
			m.observe(Event{NodeGone: "n1"})
		}, 3},
		"a node goes": {func(m *machine) { m.observe(Event{NodeGone: "n0"}) }, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(8, time.Minute, 4, quota.Settings{})
			m.group("app", "shop", core.ClassRollout)
			m.advance(10 * time.Second)
			for range 4 {
				m.create("app")
			}
			m.probe()
			m.carryOut(m.decide())
			m.advance(6 * time.Second)
			for _, id := range []core.NodeID{"n0", "n1"} {
				m.observe(Event{Node: &Node{ID: id, Images: []core.Image{"app"}}})
			}
			tc.then(m)
			if got := m.reserved(); got != tc.want {
				t.Errorf("%d units are set aside, want %d", got, tc.want)
			}
		})
	}
}

// A requested node is first seen with all images that it was to pull. Their units stay reserved until a probe result
// contains these pulls. If no pod has started from the images, the node came with them.
func TestABundleThatNobodySawBeingPulled(t *testing.T) {
	t.Parallel()
	for phases, want := range map[PodPhase]core.Units{PodPulled: 2, PodBound: 0} {
		m := growing(2, &Growth{}, &Capacity{Pods: 20, Nodes: 2})
		m.observe(Event{Group: &Group{ID: "nodes", Workload: "NodePool/general", Class: core.ClassNodeCritical, Pinned: true, Pool: "all", Images: []ImageUse{hubUse("agent"), hubUse("side")}}})
		m.observe(Event{Node: &Node{ID: "claim", Coming: true}})
		m.observe(Event{Pod: &Pod{ID: "claim", Group: "nodes", Phase: PodBound, Node: "claim", Created: m.now}})
		asked := m.now
		m.advance(20 * time.Second)
		m.observe(Event{NodeGone: "claim"})
		m.observe(Event{PodGone: "claim"})
		m.observe(Event{Node: &Node{ID: "new", Images: []core.Image{"agent", "side"}}})
		m.observe(Event{Pod: &Pod{ID: "node", Group: "nodes", Phase: phases, Node: "new", Created: asked}})
		if got := m.decide().Accounts[0].Ungated; got != want {
			t.Errorf("first seen %s: %d units are expected, want %d", phases, got, want)
		}
		m.observe(Event{Pod: &Pod{ID: "node", Group: "nodes", Phase: PodPulled, Node: "new", Created: asked}})
		if got := m.decide().Accounts[0].Ungated; got != want {
			t.Errorf("first seen %s, then past its pulls: %d units are expected, want %d", phases, got, want)
		}
	}
}

// An image that a node got is remembered as long as the node lists it.
func TestANodeRemembersNoMoreThanItLists(t *testing.T) {
	t.Parallel()
	m := newMachine(8, time.Minute, 1, quota.Settings{})
	for i := range 100 {
		m.advance(time.Second)
		m.observe(Event{Node: &Node{ID: "n0", Images: []core.Image{core.Image(fmt.Sprint("job", i)), core.Image(fmt.Sprint("job", i+1))}}})
	}
	if got := len(m.engine.cluster.nodes.find("n0").unexplained); got != 2 {
		t.Errorf("%d images are remembered of two that are listed", got)
	}
}
