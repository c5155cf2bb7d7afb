package pullfirst

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

var began = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// held returns a hold that began at began, lasts an hour at most, and whose pre-pull was seen after some time. Probes find nothing.
func held(pull PrePull, seenAfter time.Duration) Hold {
	h := Begin(Terms{Since: began, Until: began.Add(time.Hour)})
	h.Facts = Facts{PrePull: pull, Probed: true}
	return h.observe(began.Add(seenAfter))
}

func withProbe(h Hold, risk Risk) Hold {
	h.Facts.Probe = risk
	return h
}

func ends(r Rollout, now time.Time) (reasons []core.Reason, recheckAt time.Time) {
	holds, recheckAt := r.Next(now)
	for _, h := range holds {
		reasons = append(reasons, h.Reason())
	}
	return reasons, recheckAt
}

// moment returns a time after began, or the zero time for 0.
func moment(after time.Duration) time.Time {
	if after == 0 {
		return time.Time{}
	}
	return began.Add(after)
}

func TestWhenAHoldEnds(t *testing.T) {
	t.Parallel()
	const minute, hour, week = time.Minute, time.Hour, 7 * 24 * time.Hour
	for name, tc := range map[string]struct {
		hold    Hold
		now     time.Duration
		want    core.Reason
		recheck time.Duration
	}{
		"the node has the images":                        {hold: held(Succeeded, minute), now: minute, want: core.Warm},
		"a queued pull is for the engine to release":     {hold: held(InQueue, 0), now: week},
		"a failing pull has no deadline":                 {hold: held(Failed, minute), now: week},
		"no pre-pull, with quota":                        {hold: held(Skipped, minute), now: minute, want: core.Budget},
		"no pre-pull, and no image":                      {hold: withProbe(held(Skipped, 0), ImageMissing), now: minute, recheck: hour},
		"a probe holds only until the deadline":          {hold: withProbe(held(Skipped, 0), ImageMissing), now: hour, want: core.HoldExpired},
		"no node, so an autoscaler must add one":         {hold: held(NoNode, 0), want: NoCapacity},
		"no node, and no image":                          {hold: withProbe(held(NoNode, 0), ImageMissing), now: minute, recheck: hour},
		"a dry run that gets no answer":                  {hold: held(Unresolved, 0), now: TriesWithin, want: core.Budget},
		"no pre-pull, at the deadline":                   {hold: held(Skipped, hour), now: hour, want: core.HoldExpired},
		"a pod that has just been created":               {hold: held(Created, minute), now: 2 * minute, recheck: minute + TriesWithin},
		"a pod that does not begin to pull":              {hold: held(Created, minute), now: minute + TriesWithin, want: core.Budget},
		"a pull before the deadline":                     {hold: held(Running, minute), now: 30 * minute, recheck: hour},
		"a pull that outlasts the deadline":              {hold: held(Running, minute), now: hour, want: core.HoldExpired},
		"a pull that begins at the deadline gets a try":  {hold: held(Running, hour), now: hour, recheck: hour + TriesWithin},
		"that try is bounded":                            {hold: held(Running, hour), now: hour + TriesWithin, want: core.HoldExpired},
		"a throttled pull before the deadline":           {hold: held(RateLimited, minute), now: 2 * minute, recheck: hour},
		"a throttled pull gets no try past the deadline": {hold: held(RateLimited, hour), now: hour, want: core.HoldExpired},
	} {
		reasons, recheckAt := ends(Rollout{Holds: []Hold{tc.hold}}, began.Add(tc.now))
		if reason := reasons[0]; reason != tc.want || !recheckAt.Equal(moment(tc.recheck)) {
			t.Errorf("%s: ends with %q and is rechecked at %v, want %q and %v", name, reason, recheckAt, tc.want, moment(tc.recheck))
		}
	}
}

func TestWhichHoldsOfARolloutEnd(t *testing.T) {
	t.Parallel()
	done, running, failing, expired := held(Succeeded, 0), held(Running, 0), held(Failed, 0), held(RateLimited, 0)
	starting, doubted := held(Created, 0), held(Created, 0)
	doubted = withProbe(doubted, ImageMissing)
	later := done
	later.Terms.Since = began.Add(10 * time.Second)
	for name, tc := range map[string]struct {
		rollout Rollout
		now     time.Duration
		want    []core.Reason
		recheck time.Duration
	}{
		"each by itself":                        {Rollout{Holds: []Hold{done, running}}, time.Minute, []core.Reason{core.Warm, ""}, time.Hour},
		"a slow node, with quota":               {Rollout{Holds: []Hold{starting}}, TriesWithin, []core.Reason{core.Budget}, 0},
		"slow nodes, without the image":         {Rollout{Holds: []Hold{doubted, doubted}}, TriesWithin, []core.Reason{"", ""}, TriesWithin + ProbeEvery},
		"a slow node beside a failing one":      {Rollout{Holds: []Hold{starting, failing}}, TriesWithin, []core.Reason{"", ""}, TriesWithin + ProbeEvery},
		"a rejected pod waits for another node": {Rollout{Holds: []Hold{held(Skipped, 0), running}}, time.Minute, []core.Reason{"", ""}, time.Hour},
		"unless one has pulled before":          {Rollout{Holds: []Hold{held(Skipped, 0), running}, Proven: true}, time.Minute, []core.Reason{core.Budget, ""}, time.Hour},
		"none before the last":                  {Rollout{Holds: []Hold{done, running}, Together: true}, time.Minute, []core.Reason{"", ""}, time.Hour},
		"all, each for its reason":              {Rollout{Holds: []Hold{done, expired}, Together: true}, time.Hour, []core.Reason{core.Warm, core.HoldExpired}, 0},
		"none while one is failing":             {Rollout{Holds: []Hold{expired, failing}, Together: true}, 2 * time.Hour, []core.Reason{"", ""}, 0},
		"none while more are to come":           {Rollout{Holds: []Hold{later, done}, Together: true, Unasked: 1}, AskedWithin, []core.Reason{"", ""}, 10*time.Second + AskedWithin},
		"all if those do not come":              {Rollout{Holds: []Hold{done}, Together: true, Unasked: 1}, AskedWithin, []core.Reason{core.Warm}, 0},
		"a DaemonSet waits for none":            {Rollout{Holds: []Hold{done}, Unasked: 1}, time.Second, []core.Reason{core.Warm}, 0},
	} {
		reasons, recheckAt := ends(tc.rollout, began.Add(tc.now))
		if !slices.Equal(reasons, tc.want) || !recheckAt.Equal(moment(tc.recheck)) {
			t.Errorf("%s: end with %q and are rechecked at %v, want %q and %v", name, reasons, recheckAt, tc.want, moment(tc.recheck))
		}
	}
}
