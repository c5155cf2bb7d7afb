package engine

import (
	"fmt"
	"testing"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// onCRIO is a machine with three CRI-O nodes, and that many of 100 units left.
func onCRIO(left core.Units) *machine {
	m := followed(100, left, 3, 20)
	for i := range 3 {
		m.observe(Event{Node: &Node{ID: core.NodeID(fmt.Sprintf("n%d", i)), AlwaysCosts: true}})
	}
	return m
}

// 12 pods on 3 nodes: one pod pulls on each node, and the other 9 go when the images are there.
func TestOnCRIOPodsJoinAfterThePull(t *testing.T) {
	t.Parallel()
	m := onCRIO(8)
	m.follower("web", Follow{MinNodes: 3}, 12)
	d := m.decide()
	if _, units := sentTo(d, "web"); releasedOf(d, "web") != 3 || units != 3 {
		t.Fatalf("%d pods go for %d units, want 3 for 3", releasedOf(d, "web"), units)
	}
	m.carryOut(d)
	first := m.phase(PodUnbound, every)
	for _, id := range first {
		m.bind(id, m.pods[id].to)
	}
	if d = m.decide(); len(d.Releases) > 0 || d.Holds[0].Reason != core.Seeding {
		t.Fatalf("during the pulls: %+v go and %+v wait, want that all wait as Seeding", d.Releases, d.Holds)
	}
	for _, id := range first {
		m.finish(id)
	}
	d = m.decide()
	if _, units := sentTo(d, "web"); releasedOf(d, "web") != 9 || units != 0 {
		t.Errorf("after the pulls %d pods go for %d units, want 9 for 0", releasedOf(d, "web"), units)
	}
}

// The scheduler may put all pods on one node at once, so 5 units pay for 5 pods although there are only 3 nodes.
func TestOnCRIOEachPodWithoutAPlaceIsPriced(t *testing.T) {
	t.Parallel()
	m := onCRIO(5)
	m.groupAs(Group{ID: "web", Class: core.ClassRollout}, 12)
	if got := releasedOf(m.decide(), "web"); got != 5 {
		t.Errorf("%d pods go, want 5", got)
	}
}

// Four pods come to one node at once. Each sends a GET for the one manifest, whatever its pull policy.
func TestOnCRIOEachPodThatJoinsIsBookedOnce(t *testing.T) {
	t.Parallel()
	for _, always := range []bool{false, true} {
		m := onCRIO(100)
		m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
		use := ImageUse{Image: "web", Accounts: []core.AccountID{hub}, Always: always}
		m.observe(Event{Group: &Group{ID: "web", Pool: "all", Images: []ImageUse{use}}})
		for range 4 {
			m.bind(m.create("web"), "n0")
		}
		for started, id := range m.phase(PodBound, every) {
			if got := m.decide().Accounts[0].Ungated; got != 4 {
				t.Errorf("always %t: %d units are booked after %d starts, want 4", always, got, started)
			}
			m.finish(id)
		}
		if spent, open := m.engine.cluster.accounts[hub].ledger.Spent(); spent != 4 || open {
			t.Errorf("always %t: %d units are spent, more open: %t; want 4 and none", always, spent, open)
		}
	}
}

// The kubelet refuses the fourth of four pods for its own rate limit. With IfNotPresent that pod will find the image, and with Always
// it will send its GET after all.
func TestOnCRIOAPostponedPullIsBookedIfItAlwaysAsks(t *testing.T) {
	t.Parallel()
	for always, want := range map[bool]core.Units{false: 3, true: 4} {
		m := onCRIO(100)
		m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
		use := ImageUse{Image: "web", Accounts: []core.AccountID{hub}, Always: always}
		m.observe(Event{Group: &Group{ID: "web", Pool: "all", Images: []ImageUse{use}}})
		var last core.PodID
		for range 4 {
			last = m.create("web")
			m.bind(last, "n0")
		}
		m.observe(Event{Failed: &PullFailed{Pod: last, Image: "web", Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.KubeletQPS}}})
		if got := m.decide().Accounts[0].Ungated; got != want {
			t.Errorf("always %t: %d units are booked, want %d", always, got, want)
		}
	}
}

// The replacement of a held deletion pays for its image again, so a pre-pull doubles the price.
func TestOnCRIOHeldDeletionsPrePullOnlyIfThatIsCheapOrProvesSomething(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		left                           core.Units
		containerd, ifMissing, unknown bool
		reservesOnly                   bool
	}{
		"under nine tenths would be left": {left: 90, reservesOnly: true},
		"nine tenths would be left":       {left: 91},
		"the last unit":                   {left: 1, reservesOnly: true},
		"the image may not exist":         {left: 50, unknown: true},
		"containerd sends only a HEAD":    {left: 50, containerd: true},
		"IfNotPresent":                    {left: 50, ifMissing: true},
	} {
		m := onCRIO(tc.left)
		m.observe(Event{Node: &Node{ID: "n0", AlwaysCosts: !tc.containerd}})
		images := []ImageUse{hubUse("db")}
		images[0].Always = !tc.ifMissing
		if tc.unknown { // the registry answers only for the first
			images = append(images, hubUse("sidecar"))
		}
		m.holdDeletions(Group{ID: "db", Class: core.ClassRollout, Images: images}, 1)
		m.probe()
		if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].ReservesOnly != tc.reservesOnly || len(d.Releases[0].Cost) != 1 {
			t.Errorf("%s: released %+v, want one stand-in with its cost, and ReservesOnly %t", name, d.Releases, tc.reservesOnly)
		}
	}
}

// Each of a pod's three containers sends a GET for the one manifest, so 7 units pay for 2 pods.
func TestOnCRIOEachContainerThatAlwaysPullsIsPriced(t *testing.T) {
	t.Parallel()
	m := onCRIO(7)
	use := hubUse("web")
	use.Always = true
	use.Repeats = 2
	m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1}})
	m.observe(Event{Group: &Group{ID: "web", Class: core.ClassRollout, Pool: "all", Images: []ImageUse{use}}})
	for range 12 {
		m.create("web")
	}
	if got := releasedOf(m.decide(), "web"); got != 2 {
		t.Errorf("%d pods go, want 2", got)
	}
}
