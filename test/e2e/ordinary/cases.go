//go:build linux

package ordinary

import (
	"slices"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
)

// nodes is enough for Pace to suspect a registry, which takes pulls on six nodes at once.
const nodes = 8

// Plans returns the suite.
func Plans() []stage.Plan {
	setup := stage.Setup{Machines: nodes}
	unlimited := stage.Options{Unlimited: true}
	return slices.Concat(
		setup.Shared("pods",
			newCase("healthy-registry", unlimited, waitWithoutPulling),
			newCase("free-slots", fewSlots(), releaseBesideWaitingPods),
			newCase("tasks", onePullLeft(), startTasks),
			newCase("tasks-on-a-full-node", onePullLeft(), startTasksBesideAFullNode),
			newCase("tasks-with-ample-quota", stage.Options{Limit: 10_000, Window: time.Hour}, startTasksWithAmpleQuota),
			newCase("devices", onePullLeft(), startWithDevices),
			newCase("members", onePullLeft(), databaseKind(plainSet).growsApartLikeItsTwin),
			newCase("members-with-claims", onePullLeft(), databaseKind(setWithClaims).growsApart),
			newCase("members-with-host-path", onePullLeft(), databaseKind(deploymentWithHostPath).growsApart),
			newCase("anti-affinity", stage.Options{Limit: 2, Window: time.Hour}, restartBesideOldPods),
		),
		setup.InTurn("timed", "other pods would change where the scheduler puts its own",
			newCase("outage", unlimited, scaleUpInOutage).Nightly().Measured(),
			newCase("small-services", smallQuota(), rollOutSmallServices).Nightly().Measured(),
		),
		setup.Alone("it changes the controller's permissions",
			newCase("without-events", unlimited, withoutEvents).Nightly(),
		),
		stage.Setup{Machines: 1}.Alone("Pace takes a cluster-autoscaler to serve all nodes",
			newCase("autoscaler-namespace", unlimited, findAutoscaler).Nightly(),
		),
	)
}

func newCase(name string, o stage.Options, play stage.Play) stage.Case {
	// A kubelet that just misses a ConfigMap or the quota tries again after up to 160 s.
	return stage.NewCase(name, o, play).Within(7 * time.Minute)
}
