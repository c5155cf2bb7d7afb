//go:build linux

package argo

import (
	"context"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// patience is the time limit of a case. In the longest the gate is down for 75 s, and a kubelet may
// wait for five minutes after a failed pull.
const patience = 10 * time.Minute

// Plan returns the suite for a lab with Argo's controller. The longest cases come first.
func Plan(lab *stage.Lab) stage.Plan {
	proxy := &gateProxy{lab: lab, cut: map[string]int{}}
	newCase := func(name string, o stage.Options, play func(context.Context, argoStage, *suite.Report) error) suite.Case {
		c := stage.Case(name, o, func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
			return play(ctx, argoStage{s, proxy}, r)
		}, func(context.Context) (*stage.Lab, error) { return lab, nil })
		c.Patience = patience
		return c
	}
	bypasses := newCase("bypasses", stage.Options{}, bypassGates)
	restarted := newCase("restarted", stage.Options{}, controllerRestarted)
	bypasses.Alone, restarted.Alone = true, true // bypasses are counted for all cases together, and every case needs the controller
	return stage.Plan{Ready: proxy.start, Cases: []suite.Case{
		newCase("gate-down-75s", stage.Options{}, gateDown),
		newCase("throttled-mid-canary", stage.Options{Breaker: hastyBreaker()}, throttledMidCanary),
		newCase("canary", stage.Options{Window: canaryWindow}, canaryWaits),
		newCase("commands", stage.Options{Window: longWindow}, commands),
		newCase("routed", stage.Options{}, routed),
		newCase("blue-green", stage.Options{}, blueGreen),
		newCase("bad-image", stage.Options{}, mistyped().abortedByAnalysis),
		newCase("bad-image-by-policy", stage.Options{Policy: aborting()}, mistyped().abortedByPolicy),
		newCase("other-platform", stage.Options{}, otherPlatform().abortedByAnalysis),
		newCase("other-platform-by-policy", stage.Options{Policy: aborting()}, otherPlatform().abortedByPolicy),
		newCase("neighbour", stage.Options{}, neighbour),
		bypasses,
		restarted, // its counters start from zero
	}}
}
