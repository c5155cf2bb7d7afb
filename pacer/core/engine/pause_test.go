package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// rollingOut has a revision of web that rolls out with ample quota. Its nodes n0 to n5 are in the zones a, b, c, a, b and c.
func rollingOut(edit func(*Group)) *machine {
	m := followed(1000, 1000, 6, 10)
	g := Group{ID: "web", Workload: "web", Revision: "2", Class: core.ClassRollout, RollsOut: true}
	if edit != nil {
		edit(&g)
	}
	m.groupAs(g, 0)
	return m
}

// sendTo releases a pod of web to each node.
func (m *machine) sendTo(nodes ...int) (pods []core.PodID) {
	for range nodes {
		pods = append(pods, m.create("web"))
	}
	m.carryOut(m.decide())
	for i, node := range nodes {
		m.bind(pods[i], core.NodeID(fmt.Sprint("n", node)))
	}
	m.advance(time.Second)
	return pods
}

func (m *machine) failOn(class feedback.Class, nodes ...int) []core.PodID {
	pods := m.sendTo(nodes...)
	for _, id := range pods {
		m.failWith(id, class)
	}
	m.advance(time.Second)
	return pods
}

func (m *machine) startOn(nodes ...int) {
	for _, id := range m.sendTo(nodes...) {
		m.finish(id)
	}
	m.advance(time.Second)
}

// nextPodWaits reports whether a further pod of web is held because its rollout is paused.
func (m *machine) nextPodWaits() bool {
	m.create("web")
	d := m.decide()
	return len(d.Releases) == 0 && len(d.Holds) == 1 && d.Holds[0].Reason == core.ImageFailing
}

func TestAnyCausePausesARolloutWhosePodsAllFail(t *testing.T) {
	t.Parallel()
	for _, class := range []feedback.Class{feedback.NotFound, feedback.Auth, feedback.PlainHTTP, feedback.Unknown} {
		m := rollingOut(nil)
		m.failOn(class, 0, 1)
		if !m.nextPodWaits() {
			t.Errorf("%s: the next pod is not held: %+v", class, m.decide())
		}
	}
}

func TestWhenARolloutPauses(t *testing.T) {
	t.Parallel()
	const class = feedback.PlainHTTP // which proves nothing about the image
	for name, tc := range map[string]struct {
		edit   func(*Group)
		play   func(*machine)
		pauses bool
	}{
		"two of five recent pods fail": {play: func(m *machine) { m.startOn(0, 1, 2); m.failOn(class, 3, 4) }, pauses: true},
		"four pods are no rate":        {play: func(m *machine) { m.startOn(0, 1); m.failOn(class, 3, 4) }},
		"a pull has succeeded since":   {play: func(m *machine) { pods := m.sendTo(2); m.failOn(class, 0, 1); m.finish(pods[0]) }},
		"all failures share a node":    {play: func(m *machine) { m.failOn(class, 0, 0, 0) }},
		"all failures share a zone":    {play: func(m *machine) { m.failOn(class, 0, 3) }},
		"the kubelet rejects the pull": {play: func(m *machine) { m.failOn(feedback.KubeletQPS, 0, 1) }},
		"a running revision grows":     {edit: func(g *Group) { g.RollsOut = false }, play: func(m *machine) { m.failOn(class, 0, 1) }},
	} {
		m := rollingOut(tc.edit)
		tc.play(m)
		if got := m.nextPodWaits(); got != tc.pauses {
			t.Errorf("%s: the next pod waits: %t, want %t", name, got, tc.pauses)
		}
	}
}

func TestAPolicyThatOnlyPullsFirstPausesNothing(t *testing.T) {
	t.Parallel()
	for _, class := range []feedback.Class{feedback.Throttled, feedback.PlainHTTP, feedback.WrongPlatform} {
		m := rollingOut(func(g *Group) { g.Unpaced = true })
		m.failOn(class, 0, 1)
		if d := m.decide(); slices.ContainsFunc(d.Rollouts, func(r FailingRollout) bool { return r.Paused }) {
			t.Errorf("%s: %+v", class, d.Rollouts)
		}
	}
}

func TestOneSuccessfulPullEndsThePause(t *testing.T) {
	t.Parallel()
	m := rollingOut(nil)
	pods := m.failOn(feedback.PlainHTTP, 0, 1, 2)
	if !m.nextPodWaits() {
		t.Fatal("the rollout is not paused")
	}
	m.finish(pods[0])
	if d := m.decide(); len(d.Releases) != 1 || len(d.Rollouts) > 0 {
		t.Errorf("%+v are released and %+v paused, want the held pod and none", d.Releases, d.Rollouts)
	}
}

// The pods that fail may all be on bad nodes, so a pause without proof tries another pod.
func TestAfterAWindowOnePodTriesAndTheRolloutIsHopeless(t *testing.T) {
	t.Parallel()
	m := rollingOut(nil)
	m.failOn(feedback.PlainHTTP, 0, 1)
	m.create("web")
	m.create("web")
	if d := m.decide(); len(d.Releases) > 0 || len(d.Rollouts) != 1 || d.Rollouts[0].Hopeless || d.Rollouts[0].Proven {
		t.Fatalf("at first, %+v are released and %+v paused", d.Releases, d.Rollouts)
	}
	m.advance(feedback.Threshold{}.WithDefaults().Window * 3 / 2)
	m.probe()
	d := m.decide()
	if pods, _ := sentTo(d, "web"); pods[""] != 1 || len(d.Rollouts) != 1 || !d.Rollouts[0].Hopeless {
		t.Errorf("later, %v are released and %+v paused, want one pod and a hopeless rollout", pods, d.Rollouts)
	}
}

func TestOwnWavesOnlyNarrowThoseOfThePolicy(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		policy, own Waves
		runs        bool
		released    int
	}{
		"without waves of the policy":  {own: Waves{Size: 2}, released: 2},
		"smaller than the policy's":    {policy: Waves{Size: 4}, own: Waves{Size: 2}, released: 2},
		"larger than the policy's":     {policy: Waves{Size: 3}, own: Waves{Size: 5}, released: 3},
		"a canary":                     {own: Waves{Size: 3, Canary: 1}, released: 1},
		"a canary beside the policy's": {policy: Waves{Canary: 1}, own: Waves{Canary: 3}, released: 1},
		"a running revision grows":     {own: Waves{Size: 2, Canary: 1}, runs: true, released: 6},
	} {
		m := rollingOut(func(g *Group) { g.Waves, g.OwnWaves, g.RollsOut = tc.policy, tc.own, !tc.runs })
		for range 6 {
			m.create("web")
		}
		if pods, _ := sentTo(m.decide(), "web"); pods[""] != tc.released {
			t.Errorf("%s: %v are released, want %d", name, pods, tc.released)
		}
	}
}
