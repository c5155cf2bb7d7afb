package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// serving is a machine whose nodes serve each other or not, with that many pulls an hour, and pods of new images.
func serving(limit core.Units, nodes, pods int, peers bool, images ...string) *machine {
	m := newMachine(limit, time.Hour, nodes, quota.Settings{Peers: peers})
	m.now = m.now.Add(10 * time.Second)
	m.probe()
	for _, image := range images {
		m.group(image, "shop", core.ClassRollout)
		for range pods {
			m.create(image)
		}
	}
	return m
}

// There are eight pods for each of four new images, eight nodes that serve each other, and units for ten pulls. One
// pod of each image goes, and the others once its node has the image.
func TestOneNodePullsForAll(t *testing.T) {
	t.Parallel()
	images := []string{"a", "b", "c", "d"}
	m := serving(10, 8, 8, true, images...)
	d := m.decide()
	m.carryOut(d)
	seeds := m.phase(PodUnbound, every)
	if len(seeds) != len(images) {
		t.Fatalf("%d pods go first, want one of each of %d images: %+v", len(seeds), len(images), d.Releases)
	}
	for _, h := range d.Holds {
		if h.Reason != core.Seeding || h.Count != 7 {
			t.Errorf("%+v, want 7 that wait for the first", h)
		}
	}
	for i, id := range seeds {
		m.bind(id, core.NodeID([]string{"n0", "n1", "n2", "n3"}[i]))
	}
	m.advance(30 * time.Second)
	if d := m.decide(); len(d.Releases) > 0 {
		t.Fatalf("%+v go before any node has their image", d.Releases)
	}
	for _, id := range seeds {
		m.finish(id)
	}
	if d := m.decide(); len(d.Releases) > 0 || d.Wake.After(m.now.Add(servedAfter)) {
		t.Fatalf("%+v go before their image is served, or they are looked at again too late: %v", d.Releases, d.Wake)
	}
	m.advance(servedAfter)
	m.carryOut(m.decide())
	followers := m.phase(PodUnbound, every)
	if len(followers) != unprovenPulls {
		t.Errorf("%d pods follow before any node was seen to serve one, want %d", len(followers), unprovenPulls)
	}
	for i, id := range followers {
		m.bind(id, core.NodeID(fmt.Sprintf("n%d", i%8)))
		m.finish(id)
	}
	m.carryOut(m.decide())
	if left := m.phase(PodGated, every); len(left) > 0 {
		t.Errorf("%d pods are held though their image is served", len(left))
	}
	if spent := 10 - m.remaining(); spent != 4 {
		t.Errorf("%d pulls are charged, want one for each image", spent)
	}
}

// No pod waits for a first pull if the units pay for all nodes, or if the others gain nothing by it.
func TestNobodyWaitsForAFirstPullInVain(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		limit core.Units
		peers bool
		first int
	}{
		"units for all":                     {100, true, 8},
		"units for four":                    {4, true, 1},
		"units for four, nobody serves any": {4, false, 4},
	} {
		m := serving(tc.limit, 8, 8, tc.peers, "web")
		if m.carryOut(m.decide()); len(m.phase(PodUnbound, every)) != tc.first {
			t.Errorf("%s: %d pods go at once, want %d", name, len(m.phase(PodUnbound, every)), tc.first)
		}
	}
}

// A declared limit is never read, so no probe result shows that a mirror answers. If a mirror is declared too, it keeps
// what the first node pulled, and serves all others at once.
func TestADeclaredLimitBehindAMirrorIsForFirstPulls(t *testing.T) {
	t.Parallel()
	for mirrored, follow := range map[bool]int{true: 39, false: 3} { // no node has the whole image yet
		m := newMachine(4, time.Hour, 40, quota.Settings{Mirrored: mirrored, Fixed: &quota.Fixed{Pulls: 4, Window: time.Hour}})
		m.group("web", "shop", core.ClassNodeCritical)
		for range 40 {
			m.create("web")
		}
		m.carryOut(m.decide())
		first := m.phase(PodUnbound, every)
		for i, id := range first {
			m.bind(id, core.NodeID(fmt.Sprintf("n%d", i)))
		}
		m.advance(mirrorKeepsAfter)
		m.carryOut(m.decide())
		if got := len(first) + len(m.phase(PodUnbound, every)) - 1; got != follow {
			t.Errorf("mirrored %v: %d pods follow the first, want %d", mirrored, got, follow)
		}
	}
}

// If a first pull does not end, one more pod goes after a minute, and another after the next minute.
func TestAFirstPullThatIsStuckKeepsNobodyForLong(t *testing.T) {
	t.Parallel()
	m := serving(7, 8, 8, true, "web")
	for want := range 4 {
		d := m.decide()
		if len(d.Releases) != 1 || d.Releases[0].Count != 1 {
			t.Fatalf("after %d minutes %+v go, want one more", want, d.Releases)
		}
		m.carryOut(d)
		for _, id := range m.phase(PodUnbound, every) {
			m.bind(id, core.NodeID([]string{"n0", "n1", "n2", "n3"}[want]))
		}
		if d := m.decide(); len(d.Releases) > 0 || d.Wake.IsZero() || d.Wake.After(m.now.Add(seedPatience)) {
			t.Fatalf("%+v go at once after it; looked at again at %v", d.Releases, d.Wake)
		}
		m.advance(seedPatience)
		m.probe()
	}
}

// A hundred pods want an image that one node has. As many follow at once as that node can serve, and more when more
// nodes have it.
func TestAnImageSpreadsInWaves(t *testing.T) {
	t.Parallel()
	m := serving(10, 100, 100, true, "web")
	nodes := 0
	for _, want := range []int{1, pullsPerSource, pullsPerSource * (1 + pullsPerSource), 100 - 1 - pullsPerSource - pullsPerSource*(1+pullsPerSource)} {
		m.carryOut(m.decide())
		wave := m.phase(PodUnbound, every)
		if len(wave) != want {
			t.Fatalf("%d pods go while %d nodes have the image, want %d", len(wave), nodes, want)
		}
		for _, id := range wave {
			m.bind(id, core.NodeID(fmt.Sprintf("n%d", nodes)))
			nodes++
		}
		for _, id := range wave {
			m.finish(id)
		}
		m.advance(10 * time.Second) // then a probe result contains them
		m.probe()
	}
}
