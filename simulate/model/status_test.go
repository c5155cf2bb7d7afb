package model

import (
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// statusLog keeps when pulls end, and when statuses show that.
type statusLog struct {
	watcher
	ended, shown, backOff []time.Duration
}

func (l *statusLog) Begin(w *World) {
	l.world = w
	w.WatchStatuses()
}

func (l *statusLog) Observe(e Event) {
	switch e.Kind {
	case PullFailed, PullFinished:
		l.ended = append(l.ended, l.world.Now())
	case FailureShown, StartShown:
		l.shown, l.backOff = append(l.shown, l.world.Now()), append(l.backOff, e.BackOffAt)
	}
}

// A pod is throttled three times, at about 0, 15 and 41 s, and gets its image at about 89 s. Looks are 10 to 15 s apart, and
// come on a tick of a second.
func TestAStatusShowsAPullAtTheNextSync(t *testing.T) {
	t.Parallel()
	log := &statusLog{}
	s := spec(func(s *scenario.Spec) {
		s.Registries[0].Limiters = []scenario.Limiter{hourly(1)}
		s.Faults = []scenario.Fault{{For: 65 * time.Second, Quota: &scenario.QuotaFault{Registry: "hub"}}}
	})
	watched := play(t, s, log)
	lags := [][2]float64{{1, 2}, {10, 16}, {10, 16}, {0, 1}}
	if len(log.ended) != len(lags) || len(log.shown) != len(lags) {
		t.Fatalf("pulls end at %v and are shown at %v, want %d of each", log.ended, log.shown, len(lags))
	}
	for i, want := range lags {
		if lag := (log.shown[i] - log.ended[i]).Seconds(); lag < want[0] || lag > want[1] {
			t.Errorf("pull %d is shown after %.1f s, want %v to %v s", i, lag, want[0], want[1])
		}
	}
	if lag := log.backOff[2] - log.shown[2]; lag < 10*time.Second || lag > 16*time.Second {
		t.Errorf("the status says back-off %v after the failure is shown, want one look later", lag)
	}
	if watched.Digest != play(t, s, nil).Digest {
		t.Error("watching statuses changes the run")
	}
}

// The first of two containers starts at 1 s, but the kubelet pulls for the second until 61 s.
func TestAStatusShowsNoContainerWhileTheKubeletPulls(t *testing.T) {
	t.Parallel()
	log := &statusLog{}
	play(t, spec(func(s *scenario.Spec) {
		withSidecars(s)
		s.Images[1].Layers[0].Size = 60e6
		s.Workloads[0].Images = []string{"app", "proxy"}
	}), log)
	if len(log.shown) != 2 || log.shown[0] < 61*time.Second || log.shown[1] != log.shown[0] {
		t.Errorf("the containers start at %v and are shown at %v, want both shown after the second", log.ended, log.shown)
	}
}
