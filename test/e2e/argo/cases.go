//go:build linux

package argo

import (
	"context"
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// patience is the time limit of a case. In the longest the gate is down for 75 s, and a kubelet may
// wait for five minutes after a failed pull.
const patience = 10 * time.Minute

// Plans returns the suite.
func Plans() []stage.Plan {
	shared, bypassed, restarted := newGateProxy(), newGateProxy(), newGateProxy()
	return slices.Concat(
		shared.setup().Shared("steps",
			shared.newCase("gate-down-75s", stage.Options{}, gateDown),
			shared.newCase("throttled-mid-canary", stage.Options{Breaker: hastyBreaker()}, throttledMidCanary),
			shared.newCase("canary", stage.Options{Window: canaryWindow}, canaryWaits),
			shared.newCase("commands", stage.Options{Window: longWindow}, commands),
			shared.newCase("routed", stage.Options{}, routed),
			shared.newCase("blue-green", stage.Options{}, blueGreen),
			shared.newCase("bad-image", stage.Options{}, mistyped().abortedByAnalysis),
			shared.newCase("bad-image-by-policy", stage.Options{Policy: aborting()}, mistyped().abortedByPolicy),
			shared.newCase("missing-tag", stage.Options{Policy: givingUpSoon()}, abortedWithoutProof),
			shared.newCase("other-platform", stage.Options{}, otherPlatform().abortedByAnalysis),
			shared.newCase("other-platform-by-policy", stage.Options{Policy: aborting()}, otherPlatform().abortedByPolicy).Nightly(),
			shared.newCase("neighbour", stage.Options{}, neighbour),
		),
		bypassed.setup().Alone("bypasses are counted for the whole cluster",
			bypassed.newCase("bypasses", stage.Options{}, bypassGates).Nightly(),
		),
		restarted.setup().Alone("it stops the controller",
			restarted.newCase("restarted", stage.Options{}, controllerRestarted).Nightly(),
		),
	)
}

// setup describes the one cluster that the proxy serves.
func (f *gateProxy) setup() stage.Setup { return stage.Setup{Argo: true, Prepare: f.start} }

func (f *gateProxy) newCase(name string, o stage.Options, play func(context.Context, argoStage, *suite.Report) error) stage.Case {
	return stage.NewCase(name, o, func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		return play(ctx, argoStage{s, f}, r)
	}).Within(patience)
}
