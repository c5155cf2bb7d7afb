//go:build linux

package main

import (
	"regexp"
	"slices"

	"github.com/pullpace/pace/test/e2e/argo"
	"github.com/pullpace/pace/test/e2e/evictions"
	"github.com/pullpace/pace/test/e2e/feedback"
	"github.com/pullpace/pace/test/e2e/fidelity"
	"github.com/pullpace/pace/test/e2e/large"
	"github.com/pullpace/pace/test/e2e/lost"
	"github.com/pullpace/pace/test/e2e/mainjob"
	"github.com/pullpace/pace/test/e2e/nodes"
	"github.com/pullpace/pace/test/e2e/ordinary"
	"github.com/pullpace/pace/test/e2e/peers"
	"github.com/pullpace/pace/test/e2e/pullfirst"
	"github.com/pullpace/pace/test/e2e/silent"
	"github.com/pullpace/pace/test/e2e/stage"
)

// Three names select from several suites: all tests, those that are not nightly, and the cases that measure.
const (
	allSuites  = "all"
	promises   = "promises"
	benchmarks = "benchmarks"
)

type namedSuite struct {
	name  string
	plans func() []stage.Plan
	// isNightly stands for the same mark on each of its cases.
	isNightly bool
	// onlyByName is set for a suite that writes to the repository.
	onlyByName bool
}

func suites() []namedSuite {
	return []namedSuite{
		{name: "main", plans: mainjob.Plans},
		{name: "feedback", plans: feedback.Plans},
		{name: "pull-first", plans: pullfirst.Plans},
		{name: "ordinary", plans: ordinary.Plans},
		{name: "argo", plans: argo.Plans},
		{name: "nodes", plans: nodes.Plans},
		{name: "enforce", plans: nodes.EnforcePlans},
		{name: "requests", plans: silent.RequestPlans},
		{name: "evictions", plans: evictions.Plans, isNightly: true},
		{name: "lost", plans: lost.Plans, isNightly: true},
		{name: "large", plans: large.Plans, isNightly: true},
		{name: "silent", plans: silent.Plans, isNightly: true},
		{name: "peers", plans: peers.Plans, isNightly: true},
		{name: "fidelity", plans: fidelity.Plans, isNightly: true},
		{name: "record-stored", plans: nodes.RecordingPlans, onlyByName: true},
	}
}

func suiteNames() []string {
	names := []string{allSuites, promises, benchmarks}
	for _, s := range suites() {
		names = append(names, s.name)
	}
	return names
}

// has reports whether the value of -suite selects a case of this suite.
func (s namedSuite) has(selection string, c stage.Case) bool {
	switch {
	case selection == benchmarks:
		return c.IsMeasured
	case c.IsOnlyMeasured:
		return false
	case selection == allSuites:
		return !s.onlyByName
	case selection == promises:
		return !s.onlyByName && !s.isNightly && !c.IsNightly
	}
	return s.name == selection
}

// A plan is one cluster of a suite.
type plan struct {
	suite       string
	cluster     stage.Plan
	isBenchmark bool
}

func newPlan(suite string, cluster stage.Plan, isBenchmark bool) plan {
	if isBenchmark {
		cluster.Alone = "it is a benchmark"
		cluster.Exclusive = true
	} else {
		cluster.Setup.Calibrates = false // beside other clusters, Pace needs its higher priority
	}
	return plan{suite: suite, cluster: cluster, isBenchmark: isBenchmark}
}

func (p plan) nameOf(c stage.Case) string { return p.suite + "/" + c.Name }

// selectPlans returns the plans that have selected cases, without their other cases.
func selectPlans(selection string, names *regexp.Regexp) []plan {
	var plans []plan
	for _, s := range suites() {
		for _, whole := range s.plans() {
			p := newPlan(s.name, whole, selection == benchmarks)
			isLeftOut := func(c stage.Case) bool {
				matches := names.MatchString(c.Name) || names.MatchString(p.nameOf(c))
				return !matches || !s.has(selection, c)
			}
			p.cluster.Cases = slices.DeleteFunc(whole.Cases, isLeftOut)
			p.cluster.Last = slices.DeleteFunc(whole.Last, isLeftOut)
			if len(p.cluster.Cases) > 0 {
				plans = append(plans, p)
			}
		}
	}
	return plans
}

func caseNames(plans []plan) (names []string) {
	for _, p := range plans {
		for _, c := range slices.Concat(p.cluster.Cases, p.cluster.Last) {
			names = append(names, p.nameOf(c))
		}
	}
	return names
}
