package model

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

// counting returns limits that refuse nothing, for pulls, manifests and requests.
func counting() []scenario.Limiter {
	var out []scenario.Limiter
	for _, counts := range []scenario.Counting{scenario.CountPull, scenario.CountManifestGET, scenario.CountRequest} {
		l := bucket(1_000_000, 1_000_000)
		l.Counts = counts
		out = append(out, l)
	}
	return out
}

// charged returns what each limiter of the first registry charges. An outcome tells that of the first limiter, so each
// one comes first in a run of its own.
func charged(t *testing.T, s *scenario.Spec) []int64 {
	t.Helper()
	var out []int64
	limiters := s.Registries[0].Limiters
	for i := range limiters {
		s.Registries[0].Limiters = slices.Concat(limiters[i:], limiters[:i])
		o := play(t, s, nil)
		if o.Unfinished != 0 {
			t.Errorf("%d pods are not ready", o.Unfinished)
		}
		out = append(out, o.UnitsCharged)
	}
	return out
}

// TestWhatAPullAsksFor counts pulls, manifest GETs and requests. Containerd sends HEAD twice, and gets the manifests,
// config and layers that it lacks. CRI-O gets manifests instead of HEADs, and gets them and the config even if it has
// the image.
func TestWhatAPullAsksFor(t *testing.T) {
	t.Parallel()
	layers := []scenario.Layer{{Digest: "a", Size: 1}, {Digest: "b", Size: 1}, {Digest: "c", Size: 1}}
	tests := map[string]struct {
		edit func(s *scenario.Spec)
		want []int64
	}{
		"multi-arch":  {func(*scenario.Spec) {}, []int64{1, 2, 2 + 2 + 1 + 3}},
		"single-arch": {func(s *scenario.Spec) { s.Images[0].MultiArch = false }, []int64{1, 1, 2 + 1 + 1 + 3}},
		"two pods at once": {func(s *scenario.Spec) {
			rtt := time.Second
			s.Registries[0].RTT.Constant = &rtt
			s.Workloads[0].Replicas = 2
		}, []int64{1, 2, 8 + 2}},
		"there and not asked": {func(s *scenario.Spec) {
			s.NodePools[0].Warm = []string{"app"}
		}, []int64{0, 0, 0}},
		"there and asked always": {func(s *scenario.Spec) {
			s.NodePools[0].Warm = []string{"app"}
			s.Workloads[0].ImagePullPolicy = scenario.Always
		}, []int64{0, 0, 2}},
		"an image of layers that are there": {func(s *scenario.Spec) {
			s.Images = append(s.Images, scenario.Image{Name: "old", Registry: "hub", Layers: layers[:2]})
			s.NodePools[0].Warm = []string{"old"}
		}, []int64{1, 2, 2 + 2 + 1 + 1}},
		"two images that share layers": {func(s *scenario.Spec) {
			s.Images = append(s.Images, scenario.Image{Name: "tool", Registry: "hub", Layers: layers[1:]})
			s.Workloads[0].Images = []string{"app", "tool"}
		}, []int64{2, 3, 8 + 4}},
		"CRI-O, multi-arch":  {crio, []int64{1, 2, 1 + 2 + 1 + 3}},
		"CRI-O, single-arch": {func(s *scenario.Spec) { crio(s); s.Images[0].MultiArch = false }, []int64{1, 1, 1 + 1 + 1 + 3}},
		// Each pod sends a ping and gets both manifests. Only the first gets the config and the 3 layers.
		"CRI-O, two pods at once": {func(s *scenario.Spec) {
			crio(s)
			s.NodePools[0].Kubelet.SerializeImagePulls = false
			s.Registries[0].RTT.Constant = new(time.Second)
			s.Workloads[0].Replicas = 2
		}, []int64{2, 4, 2*(1+2) + 1 + 3}},
		"exempt": {func(s *scenario.Spec) { s.Images[0].Exempt = true }, []int64{0, 0, 0}},
		"CRI-O, there and asked always": {func(s *scenario.Spec) {
			crio(s)
			s.NodePools[0].Warm = []string{"app"}
			s.Workloads[0].ImagePullPolicy = scenario.Always
		}, []int64{1, 2, 1 + 2 + 1}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := spec(func(s *scenario.Spec) {
				s.Registries[0].Limiters = counting()
				s.Images[0].Layers = layers
				tc.edit(s)
			})
			if diff := cmp.Diff(tc.want, charged(t, s)); diff != "" {
				t.Errorf("pulls, manifests, requests (-want +got):\n%s", diff)
			}
		})
	}
}

func crio(s *scenario.Spec) { s.NodePools[0].Runtime.Type = scenario.CRIO }

// TestAHalfSpentPullIsSpentAgain: the registry allows three manifests an hour, and a pull needs two. The third is
// wasted: when the next attempt comes, it is gone from the content store.
func TestAHalfSpentPullIsSpentAgain(t *testing.T) {
	t.Parallel()
	s := spec(func(s *scenario.Spec) {
		apart(3, scenario.Limiter{Type: scenario.RollingLog, Per: scenario.PerEgressIP, Counts: scenario.CountManifestGET, Limit: 3, Window: time.Hour})(s)
	})
	o := play(t, s, nil)
	// one and a half pulls at once, the same after an hour, and the last pull after two hours
	if o.UnitsCharged != 3+3+2 || o.Pulls != 3 || o.Unfinished != 0 || o.ReadyAt[2] < 2*time.Hour || o.ReadyAt[2] > 130*time.Minute {
		t.Errorf("%d manifests for %d pulls by %v, want 8 for 3 soon after two hours", o.UnitsCharged, o.Pulls, o.ReadyAt)
	}
}

// TestTwoPullsOfANodeShareALayer that both lack: one downloads it, and the other waits.
func TestTwoPullsOfANodeShareALayer(t *testing.T) {
	t.Parallel()
	s := spec(func(s *scenario.Spec) {
		s.Registries[0].Limiters = counting()
		s.NodePools[0].Kubelet.SerializeImagePulls = false
		s.NodePools[0].NIC = 8e6 // 1 MB/s
		s.NodePools[0].Runtime.Unpack = 8e6
		s.Images[0].Layers = []scenario.Layer{{Digest: "base", Size: 2e6}, {Digest: "app", Size: 1e6}}
		s.Images = append(s.Images, scenario.Image{Name: "tool", Registry: "hub", Layers: []scenario.Layer{{Digest: "base", Size: 2e6}, {Digest: "tool", Size: 1e6}}})
		s.Workloads = append(s.Workloads, scenario.Workload{Name: "tool", Kind: scenario.Deployment, Image: "tool", Replicas: 1, Cold: true})
	})
	if got, want := charged(t, s), []int64{2, 3, 4 + 3 + 2 + 3}; !cmp.Equal(want, got) {
		t.Errorf("pulls, manifests, requests are %v, want %v: base once", got, want)
	}
	o := play(t, s, nil)
	// The three downloads share the card: app and tool are there after 3 s, base after 4 s. Base is unpacked at 6 s, app
	// and tool a second later, both at once.
	if diff := cmp.Diff([]time.Duration{7 * time.Second, 7 * time.Second}, o.ReadyAt); diff != "" {
		t.Errorf("ready (-want +got):\n%s", diff)
	}
}

// TestTwoPullsThatWaitForEachOthersLayers need the same layers in opposite orders.
func TestTwoPullsThatWaitForEachOthersLayers(t *testing.T) {
	t.Parallel()
	o := play(t, spec(func(s *scenario.Spec) {
		s.NodePools[0].Kubelet.SerializeImagePulls = false
		s.NodePools[0].NIC = 8e6
		s.NodePools[0].Runtime.MaxConcurrentDownloads = 1
		s.Images[0].Layers = []scenario.Layer{{Digest: "a", Size: 1e6}, {Digest: "b", Size: 1e6}}
		s.Images = append(s.Images, scenario.Image{Name: "tool", Registry: "hub", Layers: []scenario.Layer{{Digest: "b", Size: 1e6}, {Digest: "a", Size: 1e6}}})
		s.Workloads = append(s.Workloads, scenario.Workload{Name: "tool", Kind: scenario.Deployment, Image: "tool", Replicas: 1, Cold: true})
	}), nil)
	if diff := cmp.Diff([]time.Duration{2 * time.Second, 2 * time.Second}, o.ReadyAt); diff != "" {
		t.Errorf("ready (-want +got):\n%s", diff)
	}
}

// TestConcurrency has a registry that serves two pulls at a time, each for 8 s, and one that serves a number of requests
// at a time.
func TestConcurrency(t *testing.T) {
	t.Parallel()
	rtt := time.Second
	tests := map[string]scenario.Counting{"pulls": scenario.CountPull, "requests": scenario.CountRequest}
	for name, counts := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			highest, now := 0, 0
			o := play(t, spec(func(s *scenario.Spec) {
				apart(6, scenario.Limiter{Type: scenario.Concurrency, Per: scenario.PerRegistry, Counts: counts, Limit: 2})(s)
				s.Registries[0].RTT.Constant = &rtt
			}), &watcher{observe: func(w *World, e Event) {
				switch e.Kind {
				case PullFinished:
					now++
				case PodReady:
					now--
				}
				highest = max(highest, now)
			}})
			if o.Unfinished != 0 || o.Pulls != 6 || o.Throttled == 0 {
				t.Errorf("%d pulls, %d unfinished, %d refusals; want 6, none, some", o.Pulls, o.Unfinished, o.Throttled)
			}
			pullsAt := map[time.Duration]int{}
			for _, d := range o.ReadyAt {
				if pullsAt[d]++; pullsAt[d] > 2 {
					t.Errorf("more than two pods are ready at %v", d)
				}
			}
		})
	}
}

// TestAMirrorsAnswerFreesNoUnit loses a mirror in the middle of a pull, which goes on at the registry. The registry gets
// back only the units that it gave. Each request to the mirror takes a second: the first manifest comes after 2 s, and
// the third layer is asked for after 6 s.
func TestAMirrorsAnswerFreesNoUnit(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		counts scenario.Counting
		lostAt time.Duration
	}{
		"a manifest": {scenario.CountPull, 1500 * time.Millisecond},
		"a layer":    {scenario.CountRequest, 6250 * time.Millisecond},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pacer := &watcher{}
			o := play(t, spec(func(s *scenario.Spec) {
				s.Registries[0].Limiters = []scenario.Limiter{{Type: scenario.Concurrency, Per: scenario.PerRegistry, Counts: tc.counts, Limit: 2}}
				s.Mirrors = []scenario.Mirror{{Name: "zot", For: []string{"hub"}, Warm: []string{"app"}, Egress: "nat", RTT: scenario.Distribution{Constant: new(time.Second)}}}
				s.NodePools[0].NIC, s.NodePools[0].Runtime.MaxConcurrentDownloads = 80, 2
				s.Images[0].Layers = []scenario.Layer{{Digest: "a", Size: 5}, {Digest: "b", Size: 10}, {Digest: "c", Size: 1}, {Digest: "d", Size: 1}}
				s.Faults = []scenario.Fault{{At: tc.lostAt, MirrorLoss: &scenario.MirrorLoss{Mirror: "zot"}}}
			}), pacer)
			if left := pacer.world.registries[0].limiters[0].accounts[0].Remaining(pacer.world.now); left != 2 || o.Pulls != 1 {
				t.Errorf("%d units are left after %d pulls, want 2 after one", left, o.Pulls)
			}
		})
	}
}
