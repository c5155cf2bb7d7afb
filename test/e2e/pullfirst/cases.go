//go:build linux

package pullfirst

import (
	"net/http"
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
)

// Plans returns the suite.
func Plans() []stage.Plan {
	setup := stage.Setup{Helm: true}
	return slices.Concat(
		setup.Shared("releases", releases()...),
		setup.Exclusive("downtimes", "it compares downtimes that it measures one after the other",
			newCase("quota-spent", smallQuota(troubleLasts), compareWith((*release).spendQuota)).Nightly(),
			newCase("registry-down", ampleQuota(), compareWith(registryDown)).Nightly(),
		),
		setup.Alone("it drains nodes",
			newCase("drain-deleted-image", HoldingDrains(ampleQuota()), stopAtFirstNode(deleteImages)),
			newCase("pace-drain", ampleQuota(), paceDrain),
			newCase("drain-all", HoldingDrains(smallQuota(troubleLasts)), drainAll).Nightly(),
			newCase("drain-broken-nodes", alwaysHoldingDrains(), stopAtFirstNode(breakNewNodes)).Nightly(),
			newCase("drain-reclaimed", HoldingDrains(smallQuota(time.Hour)), drainReclaimed).Nightly(),
		),
		setup.Alone("it stops the controller",
			releaseCase("leader-lost", smallQuota(shortWindow), startHeld, killLeader, endsWithQuota, controllerRecovers).Nightly(),
			releaseCase("controller-lost", smallQuota(time.Hour), startHeld, loseController).Nightly(),
		),
		setup.Alone("it changes the installation",
			releaseCase("mode-shadow", smallQuota(time.Hour), startHeld, leaveEnforce).Nightly(),
			releaseCase("without-prepulls", smallQuota(shortWindow), forbidPrePulls, startHeld, endsWithQuota, keptWithoutPrePulls).Nightly(),
			releaseCase("uninstall", smallQuota(time.Hour), startHeld, uninstall).Nightly(),
		),
	)
}

// releases are the cases that touch nothing but their own namespace and registry. Their steps are in steps.go.
func releases() []stage.Case {
	return []stage.Case{
		releaseCase("no-trouble", ampleQuota(),
			start(allServices()...), upgradeAndWait, wasLeftAlone),
		releaseCase("always", alwaysPullFirst(),
			start(queue(), ledger(), worker()), upgradeAndWait, ends, pulledOnce, pulledBeforeDeletions),
		releaseCase("private-images", privateRegistry(),
			hideImagesFromPace, start(queue(), ledger()), upgradeAndWait, ends, pulledOnce, paceWasMisled),
		releaseCase("missing-tag", ampleQuota(),
			start(allServices()...), upgradeTo(missingTag), staysUp, explainsFailure(db(), missingTag), rollBack, noticedNothing),
		releaseCase("tag-corrected", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, upgradeTo(newTag), ends),
		releaseCase("restricted-namespace", ampleQuota(),
			start(queue()), labelNamespace("pod-security.kubernetes.io/enforce=restricted"), upgradeTo(missingTag), staysUp),
		releaseCase("registry-503", ampleQuota(),
			start(queue()), breakRegistry(http.StatusServiceUnavailable), upgradeTo(newTag), staysUp, rollBack, noticedNothing),
		releaseCase("manifest-denied", alwaysPullFirst(),
			start(queue()), breakRegistry(http.StatusForbidden, registry.ManifestGET), upgradeTo(newTag), staysUp),
		releaseCase("pushed-late", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, push(missingTag), ends),
		releaseCase("other-platform", alwaysPullFirst(),
			start(queue()), push(newTag, "linux/s390x"), upgradeTo(newTag), staysUp, rollBack, noticedNothing),
		releaseCase("blobs-denied", alwaysPullFirst(),
			start(queue()), breakRegistry(http.StatusForbidden, registry.Blob), upgradeTo(newTag), staysUp, repairRegistry, ends),
		releaseCase("overrides", smallQuota(time.Hour),
			start(db(), worker(), ledger(), queue(), agent()), holdForQuota, overrideHolds),
	}
}

// shortWindow leaves a case enough time to reach a hold and to act on it before the quota returns.
const shortWindow = 45 * time.Second

func ampleQuota() stage.Options { return stage.Options{Limit: 10_000, Window: time.Hour} }

// smallQuota covers the 11 pods of all services within one window.
func smallQuota(window time.Duration) stage.Options { return stage.Options{Limit: 20, Window: window} }

func newCase(name string, o stage.Options, play stage.Play) stage.Case {
	return stage.NewCase(name, o, play).Within(freeWithin + 2*time.Minute) // the longest case waits for the failsafe
}
