//go:build linux

package argo

import (
	"context"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/suite"
)

// longWindow is longer than a case, so nothing refills.
const longWindow = 10 * time.Minute

// commands lets every command look at a Rollout whose steps wait, first because a person paused it
// and then for the limit.
func commands(ctx context.Context, a argoStage, _ *suite.Report) error {
	images, err := a.pushImages(ctx)
	if err != nil {
		return err
	}
	return inOrder(ctx,
		a.creates(options{steps: gated}, len(images)),
		a.says(0, []string{"paused", rolloutArg}, "pause", rolloutArg, "--reason", "2.0 leaks"),
		a.updates(images...),
		a.awaitsAnswer(`"hold"`, `"Paused"`),
		a.reads(0, []string{"HELD", "Paused", "2.0 leaks", "1 of 5: analysis pull-budget"}, "explain", rolloutArg),
		a.reads(0, []string{"rollout step", rolloutArg + " step 1", "2.0 leaks (admin)"}, "status", "-o", "wide"),
		a.reads(4, []string{`"decision": "hold"`, `"reason": "Paused"`, "2.0 leaks"}, "check", "rollout", rolloutArg),
		a.reads(4, []string{"state=paused", "step=1/5", "2.0 leaks"}, "rollout", rolloutArg, "--follow"),
		// One step is released by a person. The next waits as before.
		a.says(0, []string{"first in line", rolloutArg}, "expedite", rolloutArg, "--reason", "customers wait"),
		a.waitsAt(2),
		a.reads(0, []string{"HELD", "Paused", "3 of 5: analysis pull-budget", "paused by admin: 2.0 leaks", "released by admin: customers wait"}, "explain", rolloutArg),
		a.says(0, []string{"resumed", rolloutArg}, "resume", rolloutArg, "--reason", "2.0 does not"),
		// The last step needs 6 pulls and 2 are left.
		a.waitsAt(4),
		a.awaitsAnswer(`"hold"`, `"WaitingForBudget"`, `"need":6`),
		a.reads(0, []string{"HELD", "WaitingForBudget", "5 of 5: analysis pull-budget", "needs 6", "; more "}, "explain", rolloutArg),
		a.reads(0, []string{rolloutArg + " step 5", a.Host.Name() + " has 2 pulls left; needed: up to 6 pulls"}, "status", "-o", "wide"),
		a.reads(3, []string{rolloutArg, a.Image("front"), "available"}, "cost", rolloutArg),
		a.reads(3, []string{`"decision": "hold"`, `"workload": "` + rolloutArg + `"`}, "check", "rollout", rolloutArg),
		a.reads(4, []string{"state=held", "step=5/5", "reason=WaitingForBudget", "next="}, "rollout", rolloutArg, "--follow", "--max-wait", "2s"),
		func(ctx context.Context) error { return a.Push(ctx, a.Image("other")) },
		a.says(3, []string{"state=refused", "--max-wait 1m"}, "rollout", rolloutArg, "--image", "c0="+a.Image("other"), "--max-wait", "1m"),
		a.setsStatus(map[string]any{"abort": true}),
		a.awaitsAccount("nothing to be held any more", func(s v1alpha1.AccountStatus) bool { return s.Held == 0 && s.Demand == 0 }),
		a.reads(0, []string{"ABORTED", "Argo says Degraded: RolloutAborted"}, "explain", rolloutArg),
	)
}
