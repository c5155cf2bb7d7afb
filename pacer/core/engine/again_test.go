package engine

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A container with imagePullPolicy Always restarts three times on a node that has its image. Docker Hub charges for
// GET and not for HEAD. An image with one manifest therefore costs a unit a start on CRI-O, and nothing on
// containerd.
func TestWhoAsksAgainIsNamed(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		always, crio bool
		want         []quota.Use
	}{
		"asked for by GET":  {true, true, []quota.Use{{Workload: "Deployment/shop/app", Units: 4, Again: 4}}},
		"asked for by HEAD": {true, false, nil},
		"not asked for":     {false, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(8, time.Minute, 1, quota.Settings{})
			use := hubUse("app")
			use.Always = tc.always
			m.observe(Event{Node: &Node{ID: "n", Images: []core.Image{"app"}, AlwaysCosts: tc.crio}})
			m.observe(Event{Shape: &ImageShape{Image: "app", Manifests: 1}})
			m.observe(Event{Group: &Group{ID: "app", Workload: "Deployment/shop/app", Images: []ImageUse{use}}})
			m.observe(Event{Pod: &Pod{ID: "p", Group: "app", Phase: PodBound, Node: "n", Created: m.now}})
			m.observe(Event{Pod: &Pod{ID: "p", Group: "app", Phase: PodPulled, Node: "n", Created: m.now}})
			m.observe(Event{Again: &AskedAgain{Pod: "p", Image: "app", Times: 3}})
			got := m.engine.Export().Accounts[0].Use
			for i := range got {
				got[i].Last = time.Time{}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("use (-want +got)\n%s", diff)
			}
		})
	}
}

// A pod has three containers of one image with imagePullPolicy Always. The image has two manifests.
func TestEachContainerIsBookedOnce(t *testing.T) {
	t.Parallel()
	onRequests := quota.Settings{Fixed: &quota.Fixed{Pulls: 100, Window: time.Minute, Requests: true}}
	for name, tc := range map[string]struct {
		settings   quota.Settings
		crio, cold bool
		want       core.Units
	}{
		"two HEADs each":                                     {settings: onRequests, want: 3 * 2},
		"a pull, and then two HEADs each":                    {settings: onRequests, cold: true, want: 7 + 2*2},
		"on CRI-O, /v2/, both manifests and the config each": {settings: onRequests, crio: true, want: 3 * (1 + 2 + 1)},
		"a quota of pulls":                                   {cold: true, want: 2},
		"a quota of pulls on CRI-O":                          {crio: true, want: 3 * 2},
	} {
		for _, phases := range [][]PodPhase{{PodBound, PodBound, PodPulled}, {PodPulled}} { // informers may show only the last
			m := newMachine(100, time.Minute, 1, tc.settings)
			node := &Node{ID: "n", AlwaysCosts: tc.crio}
			if !tc.cold {
				node.Images = []core.Image{"app"}
			}
			use := hubUse("app")
			use.Always = true
			use.Repeats = 2
			m.observe(Event{Node: node})
			m.observe(Event{Shape: &ImageShape{Image: "app", Manifests: 2}})
			m.observe(Event{Group: &Group{ID: "app", Workload: "Deployment/shop/app", Images: []ImageUse{use}}})
			for _, phase := range phases {
				m.observe(Event{Pod: &Pod{ID: "p", Group: "app", Phase: phase, Node: "n", Created: m.now}})
			}
			if got := m.engine.Export().Accounts[0].Use; len(got) != 1 || got[0].Units != tc.want {
				t.Errorf("%s, seen as %v: the use is %+v, want %d units", name, phases, got, tc.want)
			}
		}
	}
}
