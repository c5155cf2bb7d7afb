//go:build linux

package pullfirst

import (
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
)

// Plans returns the suite.
func Plans() []stage.Plan {
	setup := stage.Setup{Helm: true}
	return slices.Concat(
		setup.Shared("releases", slices.Concat(failingPulls(), disturbedHolds(), heldRecreates())...),
		setup.Shared("lasting", slices.Concat(lastingHolds(), rejectedReplacements(), troubledNeighbours())...),
		setup.Shared("sound", slices.Concat(soundReleases(), overlappingPods(), releasesUnderAdmission())...),
		setup.Shared("operated", operatedReleases()...),
		setup.Alone("it changes the installation and kube-system", systemReleases()...),
		stage.Setup{Helm: true, WithoutPace: true}.Alone("it installs an earlier version",
			stage.UpgradeCase("upgraded-mid-hold", stage.ReleasedCommit, stage.Options{NoBudget: true}, upgradedMidHold),
		),
		stage.Setup{Helm: true, WithoutPace: true}.Alone("it installs an earlier version",
			stage.UpgradeCase("upgraded-mid-hold-with-helm", stage.ReleasedCommit, stage.Options{NoBudget: true}, upgradedMidHoldWithHelm).Nightly(),
		),
		setup.Alone("it adds CRDs", realOperatorCase()),
		setup.Alone("a kubelet pulls one image at a time",
			releaseCase("slow-download", ampleQuota(),
				start(queue()), slowDownRegistry, upgradeTo(newTag), ends, ranDuringDownload, pulledBeforeDeletions),
		),
		setup.Shared("downtimes",
			newCase("quota-spent", smallQuota(troubleLasts), compareWith((*release).spendQuota)).Nightly().Measured(),
			newCase("registry-down", ampleQuota(), compareWith(registryDown)).Nightly().Measured(),
		),
		setup.Alone("it drains nodes",
			newCase("drain-deleted-image", HoldingDrains(ampleQuota()), stopAtFirstNode(deleteImages)),
			newCase("pace-drain", ampleQuota(), paceDrain),
			releaseCase("drain-failing", shortDrainHold(ampleQuota()),
				start(shipper(), queue(), ledger(), worker()), upgradeTo(missingTag), staysUp, keptByPolicy, drainLeavesNoPrePull, drainWaitsForItsDeadline),
			newCase("drain-all", HoldingDrains(smallQuota(troubleLasts)), drainAll).Nightly().Measured(),
			newCase("drain-broken-nodes", alwaysHoldingDrains(), stopAtFirstNode(breakNewNodes)).Nightly(),
			newCase("drain-reclaimed", HoldingDrains(smallQuota(time.Hour)), drainReclaimed).Nightly(),
		),
		setup.Alone("it stops the controller",
			releaseCase("controller-away", ampleQuota(),
				start(append(eachKind(), agent())...), upgradeTo(missingTag), staysUp, keptByPolicy, scaleController(0), isDeniedAgain,
				says("FailedDelete", policy, "expedite sts/queue", "expedite ds/agent", "expedite deploy/ledger -n"),
				scaleController(2), staysUp, isDeniedAgain, push(missingTag), ends),
			releaseCase("corrected-without-controller", ampleQuota(),
				start(eachKind()...), upgradeTo(missingTag), staysUp, keptByPolicy, endsWithoutController).Nightly(),
			releaseCase("recreate-without-controller", ampleQuota(), recreatesWithoutController).Nightly(),
			releaseCase("leader-lost", smallQuota(shortWindow), startHeld, killLeader, endsWithQuota, controllerRecovers).Nightly(),
			releaseCase("controller-lost", smallQuota(time.Hour), startHeld, loseController).Nightly(),
		),
		setup.Alone("a failure would end the holds of other cases",
			releaseCase("strangers", ampleQuota(),
				start(db(), ledger()), upgradeTo(missingTag), staysUp, keptByPolicy,
				changesNoHold(sendMadeUpRequests), changesNoHold(failToDeletePace), staysUp, isDeniedAgain, push(missingTag), ends),
		),
		setup.Alone("it changes the installation",
			releaseCase("without-pacing", ampleQuota(),
				start(eachKind()...), upgradeTo(missingTag), staysUp, keptByPolicy, changesNoHold(installWith("--without-pacing")),
				staysUp, isDeniedAgain, hidesNames, askForPacing, push(missingTag), ends, lackedNoPermission),
			releaseCase("recreate-without-pacing", ampleQuota(), installWith("--without-pacing"), recreatesWithoutController).Nightly(),
			releaseCase("mode-shadow", smallQuota(time.Hour), startHeld, leaveEnforce).Nightly(),
			releaseCase("without-prepulls", smallQuota(shortWindow), installWith("--without-prepulls"), startHeld, endsWithQuota, keptWithoutPrePulls).Nightly(),
			releaseCase("uninstall", smallQuota(time.Hour), startHeld, uninstall).Nightly(),
			newCase("removed-while-failing", ampleQuota(), removedWhileFailing).Within(15*time.Minute).Nightly(),
		),
	)
}

// shortWindow leaves a case enough time to reach a hold and to act on it before the quota returns.
const shortWindow = 45 * time.Second

func ampleQuota() stage.Options { return stage.Options{Limit: 10_000, Window: time.Hour} }

// smallQuota covers the 11 pods of all services within one window.
func smallQuota(window time.Duration) stage.Options { return stage.Options{Limit: 20, Window: window} }

func newCase(name string, o stage.Options, play stage.Play) stage.Case {
	return stage.NewCase(name, o, play).Within(freeWithin + 2*time.Minute) // the longest case waits for the failsafe
}
