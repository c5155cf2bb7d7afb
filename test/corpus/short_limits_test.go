package main

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/limiter"
	"github.com/pullpace/pace/simulate/scenario"
)

// The scenario must have the limit from which the floor is computed, and a PullBudget must declare that same limit.
func TestDaysOfShortLimitsHaveTheLimitThatWasDrawn(t *testing.T) {
	t.Parallel()
	type kind struct {
		disclosure disclosure
		traffic    traffic
		algorithm  limiter.Type
	}
	kinds := map[kind]bool{}
	for seed := 1; seed <= minShortLimitDays; seed++ {
		d := newShortLimitDay(seed)
		kinds[kind{d.disclosure, d.traffic, d.limit.Type}] = true
		s, err := scenario.With([]byte(d.scenario("")))
		if err != nil {
			t.Fatalf("day %d: %v", seed, err)
		}
		enforced := s.Spec.Registries[0].Limiters[0]
		want := d.limit
		want.Headers = d.disclosure == reportedLimit
		if got := enforced.Config(); got != want {
			t.Errorf("day %d: the registry has the limit %+v, want %+v", seed, got, want)
		}
		if window := max(want.Window, want.Every); window < time.Second || window > 5*time.Minute || firstRelease%window != 0 {
			t.Errorf("day %d: the window is %s, want a divisor of %s from 1 s to 5 minutes", seed, window, firstRelease)
		}
		if countsPulls := enforced.Counts == scenario.CountPull; countsPulls != (d.traffic == pullTraffic) {
			t.Errorf("day %d of %s: the registry counts %s", seed, d.traffic, enforced.Counts)
		}
		budget, declared := s.Spec.Policies[1].Pace.Budgets["limited"]
		if declared != (d.disclosure == declaredLimit) {
			t.Errorf("day %d has a %s limit, and the PullBudget %+v", seed, d.disclosure, budget)
		}
		if declared && max(budget.Limit.Pulls, budget.Limit.Burst) != want.Limit {
			t.Errorf("day %d declares %+v, want the limit %+v", seed, budget.Limit, want)
		}
		for i := 1; i < len(s.Spec.Timeline); i++ {
			if gap := s.Spec.Timeline[i].At - s.Spec.Timeline[i-1].At; gap < 0 || gap > time.Minute {
				t.Errorf("day %d: two releases are %s apart", seed, gap)
			}
		}
	}
	if want := 3 * 3 * 3; len(kinds) != want {
		t.Errorf("the days have %d combinations of disclosure, traffic and algorithm, want %d", len(kinds), want)
	}
}

func TestTheFloorIsTheTimeForTheFewestPulls(t *testing.T) {
	t.Parallel()
	tenAMinute := limiter.Config{Type: limiter.RollingLog, Limit: 10, Window: time.Minute}
	oneASecond := limiter.Config{Type: limiter.TokenBucket, Limit: 5, Refill: 1, Every: time.Second}
	for name, c := range map[string]struct {
		limit    limiter.Config
		traffic  traffic
		releases []release
		want     time.Duration
	}{
		"25 pods fit on 3 nodes": {
			limit: tenAMinute, traffic: pullTraffic, releases: []release{{pods: 25}},
		},
		"25 pulls need a third window": {
			limit: tenAMinute, traffic: pullTraffic, releases: []release{{pods: 25, ownNodes: true}}, want: 2 * time.Minute,
		},
		"the third fixed window begins after 5 + 60 s": {
			limit:   limiter.Config{Type: limiter.FixedWindow, Limit: 10, Window: time.Minute, Phase: 5 * time.Second},
			traffic: pullTraffic, releases: []release{{pods: 25, ownNodes: true}}, want: 65 * time.Second,
		},
		"a release cannot use quota from before it": {
			limit: tenAMinute, traffic: pullTraffic, releases: []release{{pods: 1}, {after: 50 * time.Second, pods: 25, ownNodes: true}}, want: 170 * time.Second,
		},
		"two releases share a window": {
			limit: tenAMinute, traffic: pullTraffic, releases: []release{{pods: 60}, {after: time.Second, pods: 60}}, want: time.Minute,
		},
		"no day ends before its last release": {
			limit: tenAMinute, traffic: pullTraffic, releases: []release{{pods: 1}, {after: 7 * time.Second, pods: 1}}, want: 7 * time.Second,
		},
		"a HEAD is free if pulls count": {
			limit: oneASecond, traffic: pullTraffic, releases: []release{{pods: 25, always: true}},
		},
		"3 pulls of 2 + 2 + 3 requests, less a burst of 5": {
			limit: oneASecond, traffic: requestTraffic, releases: []release{{pods: 25, newLayers: 3}}, want: 16 * time.Second,
		},
		"25 starts of 2 requests and 3 pulls of 2 + 3 more, less a burst of 5": {
			limit: oneASecond, traffic: requestTraffic, releases: []release{{pods: 25, newLayers: 3, always: true}}, want: time.Minute,
		},
		"25 warm starts of 2 requests, less a burst of 5": {
			limit: oneASecond, traffic: alwaysTraffic, releases: []release{{pods: 25, newLayers: 3, always: true}}, want: 45 * time.Second,
		},
	} {
		d := shortLimitDay{limit: c.limit, traffic: c.traffic, podsPerNode: 10, releases: c.releases}
		if got := d.floor(); got != c.want {
			t.Errorf("%s: the floor is %s, want %s", name, got, c.want)
		}
	}
}

// A rollout with a pod on every node cannot save a pull, so the simulator must charge exactly the fewest units.
func TestTheFewestUnitsAreWhatTheSimulatorCharges(t *testing.T) {
	t.Parallel()
	for _, traffic := range traffics() {
		rollout := release{name: "web", pods: 4, ownNodes: true, always: true, newLayers: 3, layerMB: 1}
		d := shortLimitDay{
			traffic: traffic, nodes: 4, podsPerNode: 10, releases: []release{rollout},
			limit: limiter.Config{Type: limiter.RollingLog, Limit: 1000, Window: time.Minute},
		}
		_, result, err := simulated(t.Context(), d.scenario(""), 0)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := d.fewestUnits(rollout), result.Policies[0].UnitsCharged; got != want {
			t.Errorf("%s: the fewest units are %d, and the simulator charges %d", traffic, got, want)
		}
	}
}

// These are two days of each kind. The command plays all.
func TestTheFirstDaysOfShortLimitsKeepTheirFloorAndPromises(t *testing.T) {
	t.Parallel()
	var days []shortLimitResult
	for seed := 1; seed <= 18; seed++ {
		day, err := settings{}.shortLimitDay(t.Context(), seed)
		if err != nil {
			t.Fatalf("day %d: %v", seed, err)
		}
		if floor := day.day.floor().Seconds(); min(day.endAlone, day.endPaced) < floor {
			t.Errorf("a run ends before its floor:\n%s%s", shortLimitHeading, day)
		}
		days = append(days, day)
	}
	if broken := brokenShortLimitPromises(days, 0); len(broken) > 0 {
		t.Errorf("%q\n%s", broken, shortLimitTable(days, 5))
	}
}

func TestABrokenPromiseOfShortLimitsIsSaid(t *testing.T) {
	t.Parallel()
	days := func(n int, d disclosure, wait float64, harms ...harm) []shortLimitResult {
		day := shortLimitResult{day: shortLimitDay{disclosure: d}, ratios: ordinaryResult{hit: true, mean: wait}, harms: harms}
		return slices.Repeat([]shortLimitResult{day}, n)
	}
	for name, c := range map[string]struct {
		days   []shortLimitResult
		failed int
		want   int
	}{
		"kept":                      {days: days(200, reportedLimit, 0.6)},
		"slow on a reported limit":  {days: days(200, reportedLimit, 0.61), want: 1},
		"slow on a declared limit":  {days: days(200, declaredLimit, 0.61), want: 1},
		"slow on a silent limit":    {days: days(200, silentLimit, 1)},
		"too few days for the mean": {days: days(199, reportedLimit, 1)},
		"two harmful days":          {days: slices.Concat(days(198, reportedLimit, 0.5), days(2, silentLimit, 2, laterHarm))},
		"three harmful days":        {days: slices.Concat(days(197, reportedLimit, 0.5), days(3, silentLimit, 1, refusedHarm)), want: 1},
		"not simulated":             {failed: 1, want: 1},
	} {
		if broken := brokenShortLimitPromises(c.days, c.failed); len(broken) != c.want {
			t.Errorf("%s: %d promises are broken, want %d: %q", name, len(broken), c.want, broken)
		}
	}
}
