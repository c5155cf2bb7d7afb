package pullfirst

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

func TestARejectedReplacementKeepsItsPodUntilTheDeadline(t *testing.T) {
	t.Parallel()
	for _, pull := range []PrePull{Unresolved, Succeeded, Skipped, NoNode} {
		h := held(pull, 0)
		h.Facts.Rejected = true
		holds, recheckAt := Rollout{Holds: []Hold{h}}.Next(moment(30 * time.Minute))
		if holds[0].State() != Rejected || !recheckAt.Equal(h.Terms.Until) {
			t.Errorf("pre-pull %d: state %s until %s", pull, holds[0].State(), recheckAt)
		}
		if reasons, _ := ends(Rollout{Holds: holds}, h.Terms.Until); reasons[0] != core.HoldExpired {
			t.Errorf("pre-pull %d: at the deadline, the reason is %q", pull, reasons[0])
		}
		holds[0].Facts.Rejected = false
		holds, _ = Rollout{Holds: holds}.Next(moment(31 * time.Minute))
		if want := map[bool]State{true: Retrying, false: Released}[pull == Skipped]; holds[0].State() != want {
			t.Errorf("pre-pull %d: once it is accepted, the state is %s, want %s", pull, holds[0].State(), want)
		}
	}
}

func TestARejectionGivesAFailingHoldNoDeadline(t *testing.T) {
	t.Parallel()
	h := held(Failed, 0)
	h.Facts.Rejected = true
	if holds, _ := (Rollout{Holds: []Hold{h}}).Next(moment(72 * time.Hour)); !holds[0].Blocked() || holds[0].State() != Failing {
		t.Errorf("state %s, blocked: %t", holds[0].State(), holds[0].Blocked())
	}
}

func TestAScaleDownEndsOnlyTheSurplusAndLeavesTheHoldThatFails(t *testing.T) {
	t.Parallel()
	overridden := held(InQueue, 0)
	overridden.Facts.EndedAs = core.Override
	holds := []Hold{held(Failed, 0), held(InQueue, 0), overridden, held(Running, 0)}
	for surplus, want := range [][]core.Reason{
		{"", "", core.Override, ""},
		{"", "", core.Override, ""},
		{"", ScaledDown, core.Override, ""},
		{"", ScaledDown, core.Override, ScaledDown},
		{ScaledDown, ScaledDown, core.Override, ScaledDown},
	} {
		if got, _ := ends(Rollout{Holds: holds, Together: true, Surplus: surplus}, began); !slices.Equal(got, want) {
			t.Errorf("surplus %d: reasons %q, want %q", surplus, got, want)
		}
	}
}

func TestAKeptDaemonGoesOnlyIfMoreNewPodsSeemToWaitForIt(t *testing.T) {
	t.Parallel()
	for count, want := range map[Daemons]bool{
		{Old: 1, New: 5, Ready: 1}:   true,
		{Old: 1, New: 5, Ready: 2}:   false, // a new pod is Ready beside the old one
		{Old: 5, New: 1, Ready: 5}:   false, // more would be lost than gained
		{Old: 90, New: 9, Ready: 90}: false, // the first wave of a slow rollout
	} {
		if count.MayAwaitOldPods() != want {
			t.Errorf("%+v: want %t", count, want)
		}
	}
	r := Rollout{Holds: []Hold{held(Failed, 0)}, AwaitedSince: began}
	reasons, recheckAt := ends(r, began)
	if later, _ := ends(r, recheckAt); reasons[0] != "" || recheckAt != moment(awaitedFor) || later[0] != BlocksNewPods {
		t.Errorf("reason %q at first, and %q at %s", reasons[0], later[0], recheckAt)
	}
}

func TestASearchTriesAFewNodesAndThenReturnsToTheFirst(t *testing.T) {
	t.Parallel()
	for probe, want := range map[Risk]string{"": "abca", RegistryFails: "abca", ImageMissing: "ada"} {
		best := func(except []string, onlyWarm bool) (string, bool) {
			for _, node := range []string{"a", "b", "c", "d"} {
				if !slices.Contains(except, node) && (!onlyWarm || node == "d") {
					return node, true
				}
			}
			return "", false
		}
		var search Search[string]
		node, tried, since := "a", "a", time.Duration(0)
		for at := time.Duration(0); at < searchEvery; at += time.Second {
			h := withProbe(held(Failed, since), probe).observe(began.Add(at))
			if next := search.Next(began.Add(at), h, node, best); next != node {
				if at-since < ProbeEvery {
					t.Errorf("probe %q: %s had only %s", probe, node, at-since)
				}
				node, tried, since = next, tried+next, at
			}
		}
		if tried != want {
			t.Errorf("probe %q: the nodes were %s, want %s", probe, tried, want)
		}
	}
}

// The controller asks for the node before it takes the hold to its next state.
func TestASearchStaysOnANodeThatHasJustStoppedFailing(t *testing.T) {
	t.Parallel()
	for seen, want := range map[PrePull]string{Failed: "b", Succeeded: "a", Running: "a", RateLimited: "a"} {
		now := began.Add(ProbeEvery)
		h := withProbe(held(Failed, 0), "").observe(now)
		h.Facts.PrePull = seen
		var search Search[string]
		if got := search.Next(now, h, "a", func([]string, bool) (string, bool) { return "b", true }); got != want {
			t.Errorf("pre-pull in state %d: the node is %s, want %s", seen, got, want)
		}
	}
}

func TestAFailedHoldWithoutAnotherPrePullEndsWhenTheRegistryRecovers(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		facts []Facts
		want  core.Reason
	}{
		"the missing tag is pushed": {
			facts: []Facts{{PrePull: Failed, Probe: ImageMissing}, {PrePull: Failed}, {PrePull: InQueue}, {PrePull: Skipped}},
			want:  core.Budget,
		},
		"it is pushed after the pre-pull pod has gone": {
			facts: []Facts{{PrePull: Failed, Probe: ImageMissing}, {PrePull: Skipped, Probe: ImageMissing}, {PrePull: Skipped}},
			want:  core.Budget,
		},
		"no probe has ever seen the cause": {
			facts: []Facts{{PrePull: Failed}, {PrePull: Skipped}},
		},
		"the node fails again after the push": {
			facts: []Facts{{PrePull: Failed, Probe: ImageMissing}, {PrePull: Failed}, {PrePull: Created}, {PrePull: Failed}, {PrePull: Skipped}},
		},
	} {
		r := Rollout{Holds: []Hold{held(Created, 0)}}
		for i, facts := range tc.facts {
			facts.Probed = true
			r.Holds[0].Facts = facts
			r.Holds, _ = r.Next(began.Add(time.Duration(i) * time.Second))
		}
		if got := r.Holds[0].Reason(); got != tc.want {
			t.Errorf("%s: the hold ends with %q, want %q", name, got, tc.want)
		}
	}
}
