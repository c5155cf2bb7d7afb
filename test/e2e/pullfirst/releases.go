//go:build linux

package pullfirst

import (
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
)

// These cases touch nothing but their own namespace and registry. They have the policy of a new installation, unless their options
// say otherwise.

// failingPulls crosses each cause of a failed pull with each kind of workload.
func failingPulls() []stage.Case {
	all := eachKind()
	return []stage.Case{
		releaseCase("missing-tag", ampleQuota(),
			start(append(allServices(), gateway())...), upgradeTo(missingTag), staysUp, explainsFailure(db(), missingTag), rollBack, noticedNothing),
		releaseCase("missing-tag-at-risk", whenAtRisk(ampleQuota()),
			start(all...), upgradeTo(missingTag), staysUp, rollBack, noticedNothing),
		releaseCase("missing-init-image", ampleQuota(),
			start(all...), set("sidecar=REGISTRY/sidecar:"+missingTag), upgradeTo(newTag), staysUpFor("sidecar")),
		releaseCase("registry-503", ampleQuota(),
			start(all...), breakRegistry(http.StatusServiceUnavailable), upgradeTo(newTag), says("ReplacementFailing", "cannot pull"), isDeniedAgain, rollBack, noticedNothing).Nightly(),
		releaseCase("deleted-tag", ampleQuota(),
			set("container.imagePullPolicy=Always"), startAtOldTag(all...), breakRegistry(http.StatusNotFound), upgradeTo(oldTag), staysUp),
		releaseCase("private-missing-tag", unknownToPace(),
			logIn, start(all...), upgradeTo(missingTag), staysUp),
		releaseCase("expired-secret", unknownToPace(),
			logIn, start(all...), expirePassword, upgradeTo(newTag), staysUp),
		releaseCase("other-platform", ampleQuota(),
			start(all...), push(newTag, "linux/s390x"), upgradeTo(newTag), staysUp, rollBack, noticedNothing),
		releaseCase("manifest-denied", ampleQuota(),
			start(queue()), breakRegistry(http.StatusForbidden, registry.ManifestGET), upgradeTo(newTag), staysUp),
		releaseCase("blobs-denied", ampleQuota(),
			start(all...), breakRegistry(http.StatusForbidden, registry.Blob), upgradeTo(newTag), says("ReplacementFailing", "cannot pull"), isDeniedAgain, repairRegistry, ends),
		releaseCase("unreachable-registry", ampleQuota(),
			start(all...), set("registry=moved.REGISTRY"), upgradeTo(newTag), staysUp),
		releaseCase("only-get-throttled", ampleQuota(),
			start(all...), breakRegistry(http.StatusTooManyRequests, registry.ManifestGET), upgradeTo(newTag), says("Failed", "429"), isDeniedAgain),
		releaseCase("restart-without-login", ampleQuota(),
			startAtOldTag(all...), breakRegistry(http.StatusUnauthorized), upgradeTo(oldTag), endsSoon),
	}
}

// disturbedHolds are failing holds during which something else happens.
func disturbedHolds() []stage.Case {
	return []stage.Case{
		releaseCase("second-wrong-tag", ampleQuota(),
			start(eachKind()...), upgradeTo(missingTag), staysUp, upgradeTo("wrong"), staysUpFor(":wrong"), upgradeTo(newTag), ends).Nightly(),
		releaseCase("rollout-paused", ampleQuota(),
			start(worker(), gateway()), upgradeTo(missingTag), staysUp, kubectl("rollout", "pause", "deploy"), isDeniedAgain,
			upgradeTo(newTag), isDeniedAgain, staysUpFor(missingTag), kubectl("rollout", "resume", "deploy"), ends).Nightly(),
		releaseCase("scaled-up", ampleQuota(),
			start(gateway()), upgradeTo(missingTag), staysUp, kubectl("scale", gateway().String(), "--replicas=3"), isDeniedAgain,
			kubectl("set", "image", gateway().String(), "app=REGISTRY/gateway:wrong"), staysUpFor(":wrong"), isDeniedAgain).Nightly(),
		releaseCase("unready-moment", ampleQuota(),
			startWithReadinessGate(ledger()), upgradeTo(missingTag), staysUp, setReady(corev1.ConditionFalse), isKeptWhileUnready, setReady(corev1.ConditionTrue)),
		releaseCase("pre-pull-deleted", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, kubectl("delete", "pods", "--selector="+v1alpha1.LabelPullsFirst), awaitFailingPrePulls, isDeniedAgain).Nightly(),
		releaseCase("partition-raised", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp,
			kubectl("patch", queue().String(), "-p", `{"spec":{"updateStrategy":{"rollingUpdate":{"partition":1}}}}`), noticedNothing).Nightly(),
		releaseCase("deleted-and-reverted", ampleQuota(),
			start(db()), upgradeTo(missingTag), staysUp, kubectl("delete", "pod", "db-2"), awaitFailingPod("db-2"), kubectl("rollout", "undo", db().String()),
			says(string(v1alpha1.EvictedSuperseded), "db-2"), kubectl("rollout", "status", db().String())),
		releaseCase("pull-first-only", onlyPullingFirst(smallQuota(time.Hour)),
			start(queue()), startRolling, upgradeWithoutQuota, rollsIntoThrottling, isDeniedAgain, raiseLimit, ends, wroteNothingTo(rolling)),
		releaseCase("secret-renewed", unknownToPace(),
			giveServiceAccount("old", stage.Password), start(queue()), expirePassword, upgradeTo(newTag), staysUp, giveServiceAccount("new", "renewed"), endsSoon),
		releaseCase("overrides", smallQuota(time.Hour),
			start(db(), worker(), ledger(), queue(), agent()), holdForQuota, overrideHolds),
	}
}

// soundReleases would end without Pace, and so must end with it.
func soundReleases() []stage.Case {
	return []stage.Case{
		releaseCase("no-trouble", whenAtRisk(ampleQuota()),
			start(allServices()...), upgradeAndWait, wasLeftAlone),
		releaseCase("always", ampleQuota(),
			start(eachKind()...), upgradeAndWait, ends, pulledOnce, pulledBeforeDeletions),
		releaseCase("three-pods", ampleQuota(),
			start(db()), upgradeTo(newTag), ends, pulledOnce).Nightly(),
		releaseCase("private-images", whenAtRisk(privateRegistry()),
			hideImagesFromPace, start(queue(), ledger()), upgradeAndWait, ends, pulledOnce, paceWasMisled),
		releaseCase("tag-corrected", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, upgradeTo(newTag), ends),
		releaseCase("pushed-late", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, awaitLongBackOff, push(missingTag), within(longBackOff*3/4, ends)).Nightly(),
		releaseCase("secret-renamed", unknownToPace(),
			giveServiceAccount("old", stage.Password), start(queue()), giveServiceAccount("new", stage.Password), kubectl("delete", "secret", "old"),
			upgradeTo(newTag), endsSoon, pulledBeforeDeletions),
		releaseCase("runtime-class", ampleQuota(),
			start(queue()), selectByRuntimeClass, upgradeTo(newTag), endsSoon, pulledOnce, pulledBeforeDeletions),
		releaseCase("empty-pool", ampleQuota(),
			start(queue()), push(newTag, "linux/s390x"), set("pod.nodeSelector.pool=empty"), upgradeTo(newTag), losesOldPods),
	}
}

// releasesUnderAdmission meet an injector, a rewriter, a policy or a full quota.
func releasesUnderAdmission() []stage.Case {
	return []stage.Case{
		releaseCase("restricted-namespace", ampleQuota(),
			set(restricted), labelNamespace("pod-security.kubernetes.io/enforce=restricted"), start(queue()), upgradeTo(missingTag), staysUp, awaitFailingPrePulls),
		releaseCase("injector-moves", ampleQuota(),
			pushImages("mesh:1", "mesh:2"), mutate(injects("mesh:1")), start(queue(), shipper()),
			mutate(injects("mesh:"+missingTag)), upgradeTo(""), staysUpFor("mesh"), mutate(injects("mesh:2")), endsSoon),
		releaseCase("always-pull-images", ampleQuota(),
			startAtOldTag(queue(), shipper()), mutate(pullsAlways), breakRegistry(http.StatusServiceUnavailable), upgradeTo(oldTag),
			says("ReplacementFailing", "cannot pull"), isDeniedAgain, repairRegistry, ends),
		releaseCase(stage.Mutated+"proxy-prefix", ampleQuota(),
			pushImages("proxy/queue:"+oldTag, "proxy/queue:"+newTag), mutateOn("CREATE, UPDATE", addsProxy), startAtOldTag(queue()),
			upgradeTo(missingTag), staysUpFor("test/proxy/queue"), awaitFailingPrePulls, upgradeTo(newTag), endsSoon),
		releaseCase("placeholder-full-quota", ampleQuota(),
			pushImages("mesh:1"), mutate(injects("mesh:1")), set("sidecar=REGISTRY/auto:1,container.resources.requests.cpu=10m"), start(queue()),
			fillQuota("requests.cpu=20m"), upgradeTo(missingTag), staysUpFor("queue"), awaitFailingPrePulls, upgradeTo(newTag), endsSoon, pulledBeforeDeletions),
		releaseCase("no-room-for-a-pod", ampleQuota(),
			start(eachKind()...), fillQuota("pods=6"), upgradeTo(missingTag), staysUp, says("NotPrePulled", "exceeded quota"), isDeniedAgain, push(missingTag), ends),
		releaseCase("labels-demanded", unknownToPace(),
			logIn, start(queue()), demand(hasTeam), kubectl("create", "pdb", "backend", "--selector=tier=backend", "--min-available=1"),
			upgradeTo(missingTag), staysUp, selectsNoPrePull("app=queue", "tier=backend"), upgradeTo(newTag), endsSoon),
		releaseCase("probes-and-no-node", unknownToPace(),
			logIn, start(queue()), demand(hasProbes, hasNoNode), upgradeTo(missingTag), staysUp, upgradeTo(newTag), endsSoon, pulledBeforeDeletions),
		releaseCase("pre-pull-rejected", ampleQuota(),
			start(queue()), demand(hasOneName), upgradeTo(missingTag), staysUp, says("NotPrePulled", stage.Denial), upgradeTo(newTag), endsSoon),
		releaseCase("pre-pull-unfaithful", ampleQuota(),
			start(queue()), mutate(misleadsPrePulls), upgradeTo(newTag), endsSoon, says("NotPrePulled", "other images")),
	}
}
