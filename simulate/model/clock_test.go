package model

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// counted returns how often each wait occurs.
func counted(waits []time.Duration) map[time.Duration]int {
	out := map[time.Duration]int{}
	for _, wait := range waits {
		out[wait]++
	}
	return out
}

// TestWaitsOfARollout: 100 pods get a new image at 60 s, and are replaced 25 at a time in rounds of 10 s.
func TestWaitsOfARollout(t *testing.T) {
	t.Parallel()
	const s = time.Second
	tests := map[string]struct {
		then             scenario.Entry
		horizon          time.Duration
		ready, withdrawn map[time.Duration]int
		unfinished       int
	}{
		"later rounds wait for earlier ones": {
			ready: map[time.Duration]int{10 * s: 25, 20 * s: 25, 30 * s: 25, 40 * s: 25},
		},
		"pods that the horizon keeps from being created are unfinished": {
			horizon: 75 * s, ready: map[time.Duration]int{10 * s: 25}, unfinished: 75,
		},
		// 75 places still have their old pod at 75 s. The other 25 get it back in one round.
		"a rollback ends the waits for the new image": {
			then:  scenario.Entry{At: 75 * s, Rollback: &scenario.Rollback{Workload: "web"}},
			ready: map[time.Duration]int{10 * s: 50}, withdrawn: map[time.Duration]int{15 * s: 75},
		},
		// Nothing is Ready at 65 s, so four rounds begin then.
		"a further image does not restart the clocks": {
			then:  scenario.Entry{At: 65 * s, SetImage: &scenario.SetImage{Workload: "web", Image: "app-v3"}},
			ready: map[time.Duration]int{15 * s: 25, 25 * s: 25, 35 * s: 25, 45 * s: 25},
		},
		"a scale-down ends the waits of the pods that it takes": {
			then:  scenario.Entry{At: 65 * s, Scale: &scenario.Scale{Workload: "web", Replicas: 25}},
			ready: map[time.Duration]int{10 * s: 25}, withdrawn: map[time.Duration]int{5 * s: 75},
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := rollout(percent(25), percent(0))
			spec.Images = append(spec.Images, scenario.Image{Name: "app-v3", Registry: "hub"})
			if tc.then.At > 0 {
				spec.Timeline = append(spec.Timeline, tc.then)
			}
			if tc.horizon > 0 {
				spec.Horizon = tc.horizon
			}
			o := play(t, spec, nil)
			if diff := cmp.Diff(tc.ready, counted(o.ReadyAfter)); diff != "" {
				t.Errorf("waits until Ready (-want +got):\n%s", diff)
			}
			if got := counted(o.WithdrawnAfter); len(got)+len(tc.withdrawn) > 0 && !cmp.Equal(got, tc.withdrawn) {
				t.Errorf("waits until no longer wanted are %v, want %v", got, tc.withdrawn)
			}
			if o.Unfinished != tc.unfinished || o.Began != time.Minute {
				t.Errorf("%d pods are unfinished, the first was wanted at %v; want %d and 1m", o.Unfinished, o.Began, tc.unfinished)
			}
		})
	}
}

// TestASuccessorKeepsTheClock: a pod that takes 10 s to start is deleted after 6 s, and its successor is Ready at 16 s.
func TestASuccessorKeepsTheClock(t *testing.T) {
	t.Parallel()
	w := newWorld(spec(func(s *scenario.Spec) { s.Workloads[0].Startup.Constant = new(10 * time.Second) }), 0, nil)
	w.begin()
	w.queueAction(6e9, func() { w.Evict(0) })
	w.run()
	o := w.outcome()
	want := report.Wait{Workload: "web", WaitedSeconds: 16, BeforeCreationSeconds: 6, Ready: true}
	if !slices.Equal(o.ReadyAfter, []time.Duration{16 * time.Second}) || o.Longest != want {
		t.Errorf("the waits are %v and the longest is %+v, want one of 16s: %+v", o.ReadyAfter, o.Longest, want)
	}
}

// accountant adds up the time during which pods are missing, from what any pacer can see. It also deletes pods that are
// not Ready, as Pace does.
type accountant struct {
	restless
	at      time.Duration
	missing int
	sum     time.Duration
}

func (p *accountant) Observe(e Event) {
	w := p.world
	p.count(w.Now())
	p.missing = 0
	for i, l := range w.Spec().Workloads {
		state := w.Workload(WorkloadID(i))
		if l.Kind != scenario.DaemonSet {
			p.missing += max(0, state.Replicas-w.Ready(WorkloadID(i), state.Revision))
		}
	}
	if e.Kind == PullFailed && p.next(3) == 0 {
		w.renew(e.Node, e.Image)
	}
	p.restless.Observe(e)
}

func (p *accountant) Begin(w *World) {
	p.world = w
	p.Observe(Event{Kind: TimerFired})
}

func (p *accountant) count(now time.Duration) {
	p.sum += time.Duration(p.missing) * (now - p.at)
	p.at = now
}

// TestNoWaitingTimeIsLost: in any world, the waits add up to at least the time during which wanted pods were missing. Each
// unfinished pod counts with the longest wait.
func TestNoWaitingTimeIsLost(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := anySpec(t)
		s.Faults = slices.DeleteFunc(s.Faults, func(f scenario.Fault) bool { return f.ControllerRestart != nil }) // it would hide events
		pacer := &accountant{restless: restless{state: s.Seed}}
		o, err := RunChecked(s, 0, pacer)
		if err != nil {
			t.Fatal(err)
		}
		pacer.count(o.End)
		longest := time.Duration(o.Longest.WaitedSeconds*1e9) + time.Microsecond
		sum := time.Duration(o.Unfinished) * longest
		for _, wait := range slices.Concat(o.ReadyAfter, o.WithdrawnAfter) {
			sum += wait
			if wait > longest {
				t.Fatalf("a pod waited %v, but the longest wait is %v", wait, longest)
			}
		}
		if sum < pacer.sum {
			t.Fatalf("pods were missing for %v in all, but their waits add up to %v", pacer.sum, sum)
		}
	})
}

// TestLowestAvailability starts with 100 Ready pods on 10 nodes.
func TestLowestAvailability(t *testing.T) {
	t.Parallel()
	only := func(e ...scenario.Entry) func(*scenario.Spec) { return func(s *scenario.Spec) { s.Timeline = e } }
	scale := func(n int) scenario.Entry {
		return scenario.Entry{Scale: &scenario.Scale{Workload: "web", Replicas: n}}
	}
	loseNode := scenario.Entry{At: time.Second, RemoveNodes: &scenario.RemoveNodes{Pool: "general", Count: 1}}
	tests := map[string]struct {
		edit      func(*scenario.Spec)
		ready, of int64
	}{
		"a rollout that deletes a quarter first": {func(*scenario.Spec) {}, 75, 100},
		"a rollout that only surges":             {func(s *scenario.Spec) { s.Workloads[0].Strategy.MaxUnavailable = percent(0) }, 100, 100},
		"a lost node":                            {only(loseNode), 90, 100},
		"a scale-up is no outage":                {only(scale(200)), 200, 200},
		"a scale-down is no outage":              {only(scale(10)), 10, 10},
		"a lost node during a scale-up":          {only(scale(200), loseNode), 90, 100},
		"replicas that never find room":          {only(scale(400)), 300, 400}, // 10 nodes of 30 pods
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := rollout(percent(25), percent(25))
			tc.edit(s)
			got := play(t, s, nil).Workloads[0]
			if got.LowestReadyPods != tc.ready || got.LowestReadyOf != tc.of || got.LowestAvailability != float64(tc.ready)/float64(tc.of) {
				t.Errorf("%d of %d pods, or %v; want %d of %d", got.LowestReadyPods, got.LowestReadyOf, got.LowestAvailability, tc.ready, tc.of)
			}
		})
	}
}

// renew evicts the first pod that is in back-off for an image on a node.
func (w *World) renew(node NodeID, image ImageID) {
	pods := w.nodes[node].pods
	if i := slices.IndexFunc(pods, func(id PodID) bool { return w.pods[id].waitsFor(w, w.images[image]) }); i >= 0 {
		w.Evict(pods[i])
	}
}

// waitsFor reports whether a pod is in back-off for an image.
func (p *pod) waitsFor(w *World, im *image) bool { return p.backingOff(w, im) != nil }
