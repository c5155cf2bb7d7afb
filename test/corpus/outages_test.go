package main

import (
	"slices"
	"testing"
)

func TestABrokenPromiseOfOutagesIsSaid(t *testing.T) {
	t.Parallel()
	alone := outageFigures{down: 100, missing: 100, done: 1000, took: 100}
	for name, c := range map[string]struct {
		day  outageResult
		days int
		want int
	}{
		"kept":                 {outageResult{hardship: shortQuota, paced: outageFigures{down: 5, missing: 15, done: 1310}}, minOutageDays, 0},
		"too few for sums":     {outageResult{hardship: shortQuota, paced: alone}, minOutageDays - 1, 0},
		"later":                {outageResult{hardship: shortQuota, paced: outageFigures{done: 1311}}, 1, 1},
		"down for a quota":     {outageResult{hardship: shortQuota, paced: outageFigures{down: 6, missing: 16}}, minOutageDays, 2},
		"down in an outage":    {outageResult{hardship: registryDown, paced: outageFigures{down: 11, missing: 21}}, minOutageDays, 2},
		"large images":         {outageResult{hardship: largeImages, paced: alone}, minOutageDays, 0},
		"large images, Always": {outageResult{hardship: largeImages, always: true, paced: outageFigures{down: 31, took: 70}}, minOutageDays, 1},
		"large images, slowly": {outageResult{hardship: largeImages, always: true, paced: outageFigures{took: 71}}, minOutageDays, 1},
		"calm":                 {outageResult{hardship: noHardship, paced: outageFigures{down: 101, missing: 101, done: 1010}}, minOutageDays, 3},
	} {
		c.day.alone = alone
		c.day.harms = c.day.shownHarms()
		if broken := sumOutages(slices.Repeat([]outageResult{c.day}, c.days))[0].brokenPromises(); len(broken) != c.want {
			t.Errorf("%s: %d promises are broken, want %d: %q", name, len(broken), c.want, broken)
		}
	}
}

// The first four days have one hardship each. Here each of them must meet the bound that is promised for the sum of many.
func TestServicesStayUpOnTheFirstDaysOfOutages(t *testing.T) {
	t.Parallel()
	for seed := 1; seed <= 4; seed++ {
		day, err := settings{}.outageDay(t.Context(), seed)
		if err != nil {
			t.Fatal(err)
		}
		if day.alone.down == 0 {
			t.Errorf("nothing is down without Pace, so the day shows nothing: %s", day)
		}
		for _, broken := range sumOutages(slices.Repeat([]outageResult{day}, minOutageDays))[0].brokenPromises() {
			t.Errorf("%s: %s", day, broken)
		}
	}
}

// Day 4 is calm. A probe has no credentials, so only the node's own pull shows a denial.
func TestServicesStayUpThroughBrokenReleases(t *testing.T) {
	t.Parallel()
	const whenAtRisk = "pullFirst: {rollouts: WhenAtRisk}"
	for _, tc := range []struct {
		hardship hardship
		policy   string
		staysUp  bool
	}{
		{hardship: missingImages, staysUp: true},
		{hardship: deniedPulls, staysUp: true},
		{hardship: missingImages, policy: whenAtRisk, staysUp: true},
		{hardship: deniedPulls, policy: whenAtRisk},
	} {
		day, err := settings{policy: tc.policy}.brokenReleases(tc.hardship)(t.Context(), 4)
		if err != nil {
			t.Fatal(err)
		}
		if day.alone.outages == 0 || (day.paced.outages == 0) != tc.staysUp || len(day.harms) > 0 {
			t.Errorf("%+v: %d outages without Pace and %d with it: %s", tc, day.alone.outages, day.paced.outages, day)
		}
	}
}
