//go:build linux

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/pullpace/pace/test/e2e/stage"
)

func selected(selection, names string) []string {
	return caseNames(selectPlans(selection, regexp.MustCompile(names)))
}

func TestMakeTestCoversEveryUseOfPace(t *testing.T) {
	t.Parallel()
	cases := selected(promises, "")
	for use, names := range map[string][]string{
		"the README's three paths":  {"main/page-of-doctor", "main/page-of-pull-first", "main/page-of-pacing"},
		"paced rollouts":            {"main/paced", "main/follow-the-image", "main/mid-hold", "ordinary/healthy-registry", "ordinary/free-slots"},
		"a limit on requests":       {"requests/always"},
		"failing pulls":             {"feedback/bad-tag", "feedback/denies-for-ever"},
		"pull first":                {"pull-first/missing-tag", "pull-first/overrides"},
		"failing holds":             {"pull-first/controller-away", "pull-first/drain-failing", "pull-first/updates-fail"},
		"drains":                    {"pull-first/drain-deleted-image", "pull-first/pace-drain"},
		"the Argo Rollouts step":    {"argo/canary"},
		"a scale-up with Karpenter": {"nodes/scale-up"},
		"an upgrade":                {"enforce/from-" + stage.ReleasedCommit + "-mid-hold"},
		"removal":                   {"main/uninstall"},
		"failing open":              {"main/controller-killed", "main/api-server-restarted", "main/controller-gone", "main/release-denied"},
		"the threat model":          {"main/threat-model"},
	} {
		for _, name := range names {
			if !slices.Contains(cases, name) {
				t.Errorf("make test lacks %s, which covers %s", name, use)
			}
		}
	}
}

// A name is that of a namespace, a folder of logs and a row of timings.
func TestCasesAndClustersHaveTheirOwnNames(t *testing.T) {
	t.Parallel()
	names := selected(allSuites, "")
	for _, p := range selectPlans(allSuites, regexp.MustCompile("")) {
		names = append(names, (&fixture{plan: p}).name())
	}
	seen := map[string]bool{}
	for _, name := range names {
		if seen[name] {
			t.Errorf("%s is used twice", name)
		}
		seen[name] = true
	}
}

func TestCasesAreSelectedWithOrWithoutTheirSuite(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ suite, names, want string }{
		{suite: allSuites, names: "^uninstall$", want: "main/uninstall pull-first/uninstall"},
		{suite: allSuites, names: "^pull-first/uninstall$", want: "pull-first/uninstall"},
		{suite: promises, names: "^uninstall$", want: "main/uninstall"},
		{suite: "fidelity", names: "^paced$", want: "fidelity/paced"},
		{suite: allSuites, names: "^record-stored/"},
		{suite: allSuites, names: "^narrow-link$", want: "silent/narrow-link"},
		{suite: "fidelity", names: "^narrow-link$"},
		{suite: benchmarks, names: "^narrow-link$", want: "silent/narrow-link fidelity/narrow-link"},
		{suite: benchmarks, names: "^uninstall$"},
	} {
		if got := strings.Join(selected(tc.suite, tc.names), " "); got != tc.want {
			t.Errorf("-suite %s -run %s selects %q, want %q", tc.suite, tc.names, got, tc.want)
		}
	}
}

// A bound that a test tolerates must be able to fail somewhere.
func TestABenchmarkJudgesEachCaseThatToleratesMisses(t *testing.T) {
	t.Parallel()
	judged := map[string]bool{}
	for _, p := range selectPlans(benchmarks, regexp.MustCompile("")) {
		group := (&fixture{plan: p}).group()
		if !group.Exclusive || group.Alone == "" {
			t.Errorf("the benchmarks of %s share the machine", group.Name)
		}
		for _, c := range group.Cases {
			judged[c.Name] = !c.ToleratesMisses
		}
	}
	tolerant := 0
	for _, p := range selectPlans(allSuites, regexp.MustCompile("")) {
		for _, c := range (&fixture{plan: p}).group().Cases {
			if c.ToleratesMisses != judged[c.Name] {
				t.Errorf("%s tolerates misses as a test: %t, and is judged as a benchmark: %t", c.Name, c.ToleratesMisses, judged[c.Name])
			}
			if c.ToleratesMisses {
				tolerant++
			}
		}
	}
	if tolerant == 0 {
		t.Error("no test tolerates misses")
	}
}

// Of 4 s on two processors, 1 s goes to ordinary programs, 2 s to a program with a low priority, and 1 s is idle.
func TestProgramsWithALowPriorityMakeTheMachineBusy(t *testing.T) {
	t.Parallel()
	before := procfs.CPUStat{User: 100, Idle: 10}
	after := procfs.CPUStat{User: 100.5, System: 0.5, Nice: 2, Idle: 11}
	if got := usedShare(before, after); got != 0.75 {
		t.Errorf("the used share is %v, want 0.75", got)
	}
}

// Four looks of 1 s find the machine fully used, and the next ones half. The average of four falls by an eighth with each.
func TestAShortLullLeavesTheMachineBusy(t *testing.T) {
	t.Parallel()
	var meter loadMeter
	var before procfs.CPUStat
	var got []float64
	for _, used := range []float64{1, 1, 1, 1, 0.5, 0.5, 1} {
		after := procfs.CPUStat{User: before.User + used, Idle: before.Idle + 1 - used}
		got = append(got, meter.add(before, after))
		before = after
	}
	if want := []float64{1, 1, 1, 1, 0.875, 0.75, 1}; !slices.Equal(got, want) {
		t.Errorf("the loads are %v, want %v", got, want)
	}
}
