//go:build linux

package mainjob

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Plans returns the suite.
func Plans() []stage.Plan {
	return slices.Concat(sharedPlans(), disturbingPlans(), installationPlans(), upgradePlans())
}

// spent is a stage whose quota somebody else has used up for longer than any case.
func spent() stage.Options { return stage.Options{Window: anHour, Taken: stage.Limit} }

func usualCluster() stage.Setup { return stage.Setup{Helm: true} }

// withNodeRole is for the cases in which Pace may write to nodes.
func withNodeRole() stage.Setup { return stage.Setup{Helm: true, Installed: grantNodeRole} }

func sharedPlans() []stage.Plan {
	return []stage.Plan{
		{Name: "commands", Setup: withNodeRole(), Cases: commandCases(), Last: []stage.Case{stage.ReplayCase("commands-decided-again")}},
		{Name: "queue", Setup: stage.Setup{Machines: 2, FakeWorkers: true, Helm: true}, Cases: queueCases(), Last: []stage.Case{stage.ReplayCase("queue-decided-again")}},
		{Name: "rollouts", Setup: usualCluster(), Cases: slices.Concat(rolloutCases(), lostImageCases()), Last: []stage.Case{stage.ReplayCase("decided-again")}},
	}
}

// commandCases have few images each. Some ask for a price, which is only a range if a node has more than the 50 images that it lists.
func commandCases() []stage.Case {
	return []stage.Case{
		stage.NewCase("cost", stage.Options{Limit: pulls}, cost),
		stage.NewCase("images-ahead", stage.Options{Limit: stage.Nodes, Window: anHour}, imagesAhead),
		stage.NewCase("prepull-admission", stage.Options{Window: anHour}, prePullAdmission),
		stage.NewCase("daemons-ahead", stage.Options{Limit: stage.Nodes, Window: anHour}, daemonsAhead),
		stage.NewCase("new-nodes", stage.Options{Limit: 3 * stage.Nodes, Window: anHour}, newNodes),
		stage.NewCase("tenants", spent(), tenants),
		stage.NewCase("waits-for-pulls", smallLimit, waitsForPulls),
		stage.NewCase("heads-cost", headsCharged, headsCost),
		stage.NewCase("downgraded", stage.Options{Login: true, NoBudget: true}, downgraded),
		stage.NewCase("tree", wavesOfOne(), treeOfARollout),
		stage.NewCase("as-typed", stage.Options{Window: anHour}, followedAsTyped),
		stage.NewCase("own-waves", stage.Options{Limit: 100, Window: anHour}, ownWaves),
		stage.NewCase("bad-input", spent(), badInput),
		stage.NewCase("missing-image", stage.Options{}, missingImage),
		stage.NewCase("lost-image", stage.Options{NoBudget: true}, lostImage).Within(4 * time.Minute),
		stage.NewCase("audit-from-nodes", stage.Options{NotPaced: true, NoBudget: true}, auditFromNodes),
		stage.NewCase("daily-check-from-nodes", auditsFromNodes(), dailyCheckFromNodes).Within(5 * time.Minute).Nightly(),
		stage.NewCase("bad-objects", stage.Options{NoBudget: true}, badObjects),
		stage.NewCase("no-permission", stage.Options{NoBudget: true}, noPermission),
		stage.NewCase("proven", stage.Options{}, proven),
		stage.NewCase("rights", stage.Options{NoBudget: true}, rights),
		stage.NewCase("threat-model", stage.Options{}, threatModel),
	}
}

// queueCases are about what the controller decides and writes, so they need no kubelet.
func queueCases() []stage.Case {
	return []stage.Case{
		stage.NewCase("mid-hold", spent(), midHold),
		stage.NewCase("tried-again", stage.Options{Limit: stage.Nodes, Window: anHour}, triedAgain),
		stage.NewCase("paused-first", pausing, pausedFirst),
		stage.NewCase("scaled-mid-hold", stage.Options{}, scaledMidHold),
		stage.NewCase("own-steps", stage.Options{Limit: 6 * stage.Nodes, Window: anHour}, ownSteps),
		stage.NewCase("bare-pod", stage.Options{}, barePod).Within(v1alpha1.DefaultMaxHoldCI + 3*time.Minute),
		stage.NewCase("foreign-gate", stage.Options{}, foreignGate),
		stage.NewCase("foreign-steady", stage.Options{}, foreignSteady),
		stage.NewCase("rollback-first", stage.Options{Limit: 2 * stage.Limit, Window: anHour}, rollbackFirst),
		stage.NewCase("fair-share", stage.Options{Limit: stage.Nodes, Window: 2 * stage.Window, Taken: stage.Nodes}, fairShare),
		stage.NewCase("first-in-line", stage.Options{Window: 2 * time.Minute}, firstInLine),
		stage.NewCase("told-once", stage.Options{Window: 3 * time.Minute}, toldOnce),
		{Name: "follow-the-image", Run: followTheImage},
		stage.NewCase("scaled-down", stage.Options{Limit: 2, Window: anHour}, scaledDown),
	}
}

func rolloutCases() []stage.Case {
	return []stage.Case{
		stage.NewCase("paced", stage.Options{}, paced),
		stage.NewCase("left-alone", stage.Options{NotPaced: true, NoBudget: true}, leftAlone),
		stage.NewCase("jobs", stage.Options{NotPaced: true}, jobs),
		stage.NewCase("job-short-deadline", stage.Options{}, jobWithDeadline(40*time.Second, 25*time.Second, "")),
		stage.NewCase("job-long-deadline", stage.Options{}, jobWithDeadline(5*time.Minute, 280*time.Second, core.Repair)).Within(8 * time.Minute).Nightly(),
		stage.NewCase("limit-cut", stage.Options{}, limitCut).Nightly(),
		stage.NewCase("foreign-burst", stage.Options{}, foreignBurst),
		stage.NewCase("deleted-mid-pull", stage.Options{Window: time.Minute}, deletedMidPull(30, 0)),
		stage.NewCase("force-deleted-mid-pull", stage.Options{Window: time.Minute}, deletedMidPull(0, deletedPods)).Nightly(),
		stage.NewCase("slow-pulls-delay-no-other", stage.Options{NotPaced: true, NoBudget: true, Limit: 4 * stage.Nodes}, slowPullsDelayNoOther).Nightly(),
		stage.NewCase(stage.Mutated+"releases", pausing, mutatedReleases),
		stage.NewCase("warm-goes", stage.Options{Limit: stage.Nodes, Window: anHour}, warmPodsStart),
		stage.NewCase(stage.Mirrored, stage.Options{Window: anHour}, mirror),
		stage.NewCase(stage.MirroredDeclared, stage.Options{Fixed: true, Limit: 1, Window: anHour}, mirrorDeclared),
		stage.NewCase("shadow", withoutRefill(v1alpha1.Shadow), shadowed).Nightly(),
		stage.NewCase("foreign-private-image", onePrivatePull(), foreignPrivateImage),
		stage.NewCase("never-gated", spent(), neverGated),
	}
}

func disturbingPlans() []stage.Plan {
	usual := usualCluster()
	small := stage.Setup{Machines: 2}
	return slices.Concat(
		usual.Alone("it stops the controller",
			stage.NewCase("controller-killed", stage.Options{}, controllerKilled),
		),
		small.Alone("it stops the controller",
			stage.NewCase("controller-gone", spent(), controllerGone).Within(freeWithin+2*time.Minute),
			stage.NewCase("turns-wedged", spent(), turnsWedged).Nightly(),
			stage.NewCase(stage.Mutated+"controller-gone", heldForAMinute, refusedWithoutController).Within(8*time.Minute).Nightly(),
		),
		usual.Alone("it stops the API server",
			stage.NewCase("api-server-restarted", stage.Options{}, apiServerRestarted),
		),
		small.Alone("it breaks the webhook",
			stage.NewCase("webhook-unreachable", stage.Options{}, webhookUnreachable).Nightly(),
			stage.NewCase("certificate-expired", stage.Options{}, certificateExpired).Nightly(),
		),
		small.Alone("it reads the status of the whole cluster",
			stage.NewCase("release-denied", spent(), releaseDenied),
		),
		usual.Alone("it changes the default policy, and releases all pods",
			stage.NewCase("bounds-passed", emptyAtFirst, boundsPassed).Nightly(),
		),
		usual.Alone("it changes the egress IPs of nodes",
			stage.NewCase("egress-groups", stage.Options{Window: anHour, NoBudget: true}, egressGroups).Nightly(),
			stage.NewCase("egress-per-node", stage.Options{Window: anHour, NoBudget: true}, egressPerNode).Nightly(),
		),
		usual.Alone("it times the controller",
			stage.NewCase("headers-vanish", stage.Options{}, headersVanish).Nightly().Measured(),
		),
		stage.Setup{Machines: 1}.Alone("its node would count in the spread constraints of other cases",
			// A kubelet cleans up every 5 minutes, and spares what it has not seen before.
			stage.NewCase("full-disk", stage.Options{Window: anHour}, fullDisk).Within(14*time.Minute).Nightly(),
		),
		usual.Alone("it starts a second cluster",
			stage.NewCase("two-clusters", sharedAccount, twoClusters).ThenReplayed().Nightly(),
		),
		usual.Exclusive("burst", "its 200 pods take the whole machine",
			stage.NewCase("burst", stage.Options{Limit: 100, Window: anHour}, burst).ThenReplayed().Within(8*time.Minute).Nightly(),
		),
		usual.Exclusive("one-screen", "its 1,000 pods take the whole machine",
			stage.NewCase("one-screen", crowdStage, oneScreen).Within(12*time.Minute).Nightly().Measured(),
		),
	)
}

// emptyCluster has never seen Pace.
func emptyCluster(machines int) stage.Setup {
	return stage.Setup{Machines: machines, Helm: true, WithoutPace: true}
}

// spentWithoutBudget is spent on such a cluster, where the case creates the PullBudget.
func spentWithoutBudget() stage.Options {
	o := spent()
	o.NoBudget = true
	return o
}

func installationPlans() []stage.Plan {
	const (
		installs = 8 * time.Minute
		builds   = 15 * time.Minute
	)
	noBudget := stage.Options{NoBudget: true}
	notOptedIn := stage.Options{NotPaced: true, NoBudget: true}
	return slices.Concat(
		withNodeRole().Alone("it removes Pace",
			stage.NewCase("uninstall", stage.Options{}, uninstall),
		),
		stage.Setup{Machines: 2, Installed: grantNodeRole}.Alone("it removes Pace",
			stage.NewCase("page-of-removal", spent(), removedByHand).Nightly(),
			stage.NewCase("removed", spent(), removed).Nightly(),
			stage.NewCase("saved-in-a-hold", spent(), savedManifests).Nightly(),
		),
		emptyCluster(stage.Nodes).Alone("it installs Pace",
			stage.NewCase("from-a-clone", notOptedIn, fromAClone).Within(builds).Nightly(),
			stage.NewCase("from-go-install", notOptedIn, fromGoInstall).Within(builds).Nightly(),
			stage.NewCase("from-a-release", notOptedIn, fromARelease).Within(builds).Nightly(),
			stage.NewCase("chart-values", spentWithoutBudget(), chartValues).Within(installs).Nightly(),
			stage.NewCase("incident", anIncident, incident).Within(installs).Nightly(),
			stage.NewCase("incident-with-helm", anIncident, incidentWithHelm).Within(installs).Nightly(),
			stage.NewCase("first-pod", noBudget, firstPod).Within(installs).Nightly(),
			stage.NewCase("page-of-pull-first", notOptedIn, followPullFirstPage).Within(installs),
			stage.NewCase("page-of-pacing", notOptedIn, followPacingPage).Within(installs),
		),
		emptyCluster(2).Alone("it needs a cluster without Pace",
			stage.NewCase("audit-without-pace", notOptedIn, auditFromNodes).Nightly(),
			stage.NewCase("page-of-doctor", notOptedIn, followDoctorPage),
		),
		emptyCluster(1).Alone("it installs Pace",
			stage.NewCase("charted", spentWithoutBudget(), charted).Within(installs).Nightly(),
			stage.NewCase("mode-in-git", noBudget, modeInGit).Within(installs).Nightly(),
			stage.NewCase("restricted", spentWithoutBudget(), restricted).Within(installs).Nightly(),
			stage.NewCase("chart-names", noBudget, chartNames).Within(installs).Nightly(),
			stage.NewCase("chart-upgrades", noBudget, chartUpgrades).Within(installs).Nightly(),
			stage.NewCase("chart-over-plugin", noBudget, chartOverPlugin).Within(installs).Nightly(),
		),
	)
}

func upgradePlans() []stage.Plan {
	const released = stage.ReleasedCommit
	return slices.Concat(
		usualCluster().Alone("it upgrades Pace",
			stage.NewCase("upgraded-mid-hold", stage.Options{}, upgraded).Nightly(),
			stage.UpgradeCase("back-and-forth", released, spent(), backAndForth).Nightly(),
		),
		emptyCluster(2).Alone("it upgrades Pace",
			stage.UpgradeCase("from-"+released+"-with-helm", released, spentWithoutBudget(), upgradedWithItsPolicy).Nightly(),
			stage.UpgradeCase("from-"+released+"-with-kubectl", released, spentWithoutBudget(), upgradedWithKubectl).Nightly(),
			stage.UpgradeCase("from-"+released+"-with-node-holds", released, stage.Options{NoBudget: true}, keepsNodeHolds).Nightly(),
		),
	)
}

// leftAlone is the control. Without Pace the same rollout is refused, so the other cases prove
// something.
func leftAlone(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if _, err := s.Fleet(ctx, pulls/stage.Nodes); err != nil {
		return err
	}
	// All 24 pods ask within the window, which allows 8. One refusal is enough.
	f := s.Own()
	f.Throttled = true
	if _, err := s.Registry.Log().Wait(ctx, 1, f); err != nil {
		return fmt.Errorf("an unpaced rollout was never refused: %w", err)
	}
	return nil
}

// pulls is how many pulls a whole rollout needs: 6 Deployments on 4 nodes. With 8 pulls in any 10 s
// the last comes at least (24/8-1)*10 s = 20 s after the first.
const pulls = 24
