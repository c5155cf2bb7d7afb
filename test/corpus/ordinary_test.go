package main

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"testing"

	"github.com/pullpace/pace/simulate/report"
)

// The hash is that of the same days made with Python's random module.
func TestOrdinaryDaysAreThoseOfTheirSeeds(t *testing.T) {
	t.Parallel()
	h := sha256.New()
	for seed := 1; seed <= 192; seed++ {
		h.Write([]byte(newOrdinaryDay(seed, false).scenario()))
		h.Write([]byte(newOrdinaryDay(seed, true).scenario()))
	}
	const want = "3fa286d44eb673c337dd3e135a44cf4d36fb65a1c20eab7dcb62fa18b9d7df81"
	if got := hex.EncodeToString(h.Sum(nil)); got != want {
		t.Errorf("the ordinary days of seeds 1 to 192 have changed: sha256 %s, want %s", got, want)
	}
}

func TestAServiceIsChargedOnlyWhatPaceAdded(t *testing.T) {
	t.Parallel()
	alone := report.Workload{CrowdedSeconds: 100, LowestAvailability: 0.5}
	down := report.Workload{CrowdedSeconds: 1001}
	for name, c := range map[string]struct {
		alone, paced report.Workload
		want         price
	}{
		"the same":           {alone, alone, price{services: 1}},
		"down either way":    {down, down, price{services: 1}},
		"worse with Pace":    {alone, down, price{services: 1, packed: 1, outages: 1}},
		"better with Pace":   {down, alone, price{services: 1, saved: 1}},
		"packed for a while": {alone, report.Workload{CrowdedSeconds: 1000, LowestAvailability: 0.5}, price{services: 1}},
	} {
		if got := priceOfService(c.alone, c.paced); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestABrokenPromiseOfOrdinaryDaysIsSaid(t *testing.T) {
	t.Parallel()
	round := func(r ordinaryResult) []ordinaryResult { return slices.Repeat([]ordinaryResult{r}, minOrdinaryDays) }
	for name, c := range map[string]struct {
		days []ordinaryResult
		want int
	}{
		"kept":              {days: round(ordinaryResult{hit: true, mean: 0.5, last: 1, price: price{services: 10, packed: 1}})},
		"too few for means": {days: []ordinaryResult{{hit: true, mean: 1, last: 1}}},
		"slower":            {days: []ordinaryResult{{mean: 1, last: 1.21}}, want: 1},
		"not sooner":        {days: round(ordinaryResult{hit: true, mean: 0.51, last: 1}), want: 1},
		"throttled":         {days: round(ordinaryResult{hit: true, mean: 0.5, last: 1, throttledAlone: 4, throttledPaced: 1}), want: 1},
		"packed":            {days: round(ordinaryResult{hit: true, mean: 0.5, last: 1, price: price{services: 9, packed: 1}}), want: 1},
		"down more often":   {days: round(ordinaryResult{mean: 1, last: 1, price: price{outages: 1}}), want: 1},
		"packed when calm":  {days: round(ordinaryResult{mean: 1, last: 1, price: price{services: 99, packed: 1}}), want: 1},
	} {
		for i := range c.days {
			c.days[i].bound = maxOrdinaryRatio
			c.days[i].harms = c.days[i].shownHarms()
		}
		if broken := summarizeOrdinary(c.days, 0).brokenPromises(); len(broken) != c.want {
			t.Errorf("%s: %d promises are broken, want %d: %q", name, len(broken), c.want, broken)
		}
	}
}

// On both days the quota is far too small, so a pod that loses its turn waits for hours. Chance decides which pod gets the
// last pull, and moves the mean wait by a tenth even without Pace, so each day is played five times.
func TestPodsWaitNoLongerThanWithoutPace(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	for name, c := range map[string]struct {
		seed   int
		policy string
	}{
		"batches of Jobs in a full cluster": {seed: 9065},
		"a scale-up without placement":      {seed: 65, policy: "placement: {follow: Never}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var days []ordinaryResult
			for draw := range 5 {
				d := newOrdinaryDay(c.seed, false)
				d.policy = c.policy
				day, err := compareOrdinary(t.Context(), d, draw)
				if err != nil {
					t.Fatal(err)
				}
				days = append(days, day)
			}
			if all := totalsOf(days); !days[0].hit || twoDigits(max(all.mean, all.last)) > 1 {
				t.Errorf("want a day on which the registry delays pods, and no mean ratio above 1:\n%s", ordinaryTable(days, 5))
			}
		})
	}
}

func TestAFlagThatWouldBeIgnoredIsRefused(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]settings{
		"a policy on plain days":    {days: "1", policy: "waves: {size: 1}"},
		"a budget on ordinary days": {ordinaryDays: "1", budget: "reserve: {percent: 10}"},
		"peers on mixed days":       {mixedDays: "1", peers: "both"},
		"peers on odd days":         {oddDays: "1", peers: "both"},
	} {
		if err := run(t.Context(), s); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// On this day a cache starts empty, so its first pulls are charged.
func TestNodeHoldsDelayNoScaleUpBehindAMirror(t *testing.T) {
	t.Parallel()
	day, err := settings{policy: "nodes: {hold: true}"}.surgeDay(t.Context(), 41)
	if err != nil || day.trouble != mirroredQuota || day.worst() > maxSurgeRatio {
		t.Errorf("%v: %s, want a mirror and no ratio above %v", err, day, maxSurgeRatio)
	}
}
