//go:build linux

package ordinary

import (
	"context"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// nodes is enough for Pace to suspect a registry, which takes pulls on six nodes at once.
const nodes = 8

// Plan returns the suite. The cases that measure a time or restart the controller run alone.
func Plan(lab *stage.Lab) stage.Plan {
	return stage.Plan{Machines: nodes, Cases: []suite.Case{
		HealthyRegistry(lab),
		FreeSlots(lab),
		newCase(lab, "tasks", onePullLeft(), startTasks),
		newCase(lab, "tasks-on-a-full-node", onePullLeft(), startTasksBesideAFullNode),
		newCase(lab, "tasks-with-ample-quota", stage.Options{Limit: 10_000, Window: time.Hour}, startTasksWithAmpleQuota),
		newCase(lab, "devices", onePullLeft(), startWithDevices),
		newCase(lab, "volumes", onePullLeft(), startWithVolumes),
		newCase(lab, "anti-affinity", stage.Options{Limit: 2, Window: time.Hour}, restartBesideOldPods),
		alone(newCase(lab, "outage", stage.Options{Unlimited: true}, scaleUpInOutage)),
		alone(newCase(lab, "small-services", smallQuota(), rollOutSmallServices)),
		alone(newCase(lab, "autoscaler-namespace", stage.Options{Unlimited: true}, findAutoscaler)),
		alone(newCase(lab, "without-events", stage.Options{Unlimited: true}, withoutEvents)),
	}}
}

// HealthyRegistry returns the case in which pods wait for minutes, but not for their registry.
func HealthyRegistry(lab *stage.Lab) suite.Case {
	return newCase(lab, "healthy-registry", stage.Options{Unlimited: true}, waitWithoutPulling)
}

// FreeSlots returns the case in which such pods must not use up limit.maxInFlight.
func FreeSlots(lab *stage.Lab) suite.Case {
	return newCase(lab, "free-slots", fewSlots(), releaseBesideWaitingPods)
}

func newCase(lab *stage.Lab, name string, o stage.Options, play stage.Play) suite.Case {
	c := stage.Case(name, o, play, func(context.Context) (*stage.Lab, error) { return lab, nil })
	c.Patience = 7 * time.Minute // a kubelet that just misses a ConfigMap or the quota tries again after up to 160 s
	return c
}

func alone(c suite.Case) suite.Case {
	c.Alone = true
	return c
}
