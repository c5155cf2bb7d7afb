//go:build linux

package pullfirst

import (
	"context"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Plan returns the suite. The cases that compare times run first, and those that change the installation run last.
func Plan(lab *stage.Lab) stage.Plan {
	var compare comparison
	return stage.Plan{Helm: true, Cases: []suite.Case{
		first(newCase(lab, "no-trouble", ampleQuota(), compare.withoutTrouble)),
		first(newCase(lab, "quota-spent", smallQuota(troubleLasts), compare.with((*release).spendQuota))),
		first(newCase(lab, "registry-down", ampleQuota(), compare.with(registryDown))),
		MissingTag(lab),
		newCase(lab, "overrides", smallQuota(time.Hour), overrideHolds),
		newCase(lab, "always", alwaysPullFirst(), pullFirstAlways),
		newCase(lab, "private-images", privateRegistry(), pullPrivateImages),
		alone(newCase(lab, "drain-all", HoldingDrains(smallQuota(troubleLasts)), drainAll)),
		DeletedImage(lab),
		alone(newCase(lab, "drain-broken-nodes", alwaysHoldingDrains(), stopAtFirstNode(breakNewNodes))),
		alone(newCase(lab, "drain-reclaimed", HoldingDrains(smallQuota(time.Hour)), drainReclaimed)),
		alone(newCase(lab, "pace-drain", ampleQuota(), paceDrain)),
		alone(newCase(lab, "mode-shadow", smallQuota(time.Hour), leaveEnforce)),
		alone(newCase(lab, "leader-lost", smallQuota(shortWindow), loseLeader)),
		alone(newCase(lab, "controller-lost", smallQuota(time.Hour), loseController)),
		alone(newCase(lab, "without-prepulls", smallQuota(shortWindow), holdWithoutPrePulls)),
		alone(newCase(lab, "uninstall", smallQuota(time.Hour), uninstall)),
	}}
}

// MissingTag returns the case in which Helm upgrades to a tag that does not exist, and rolls back. It needs Helm.
func MissingTag(lab *stage.Lab) suite.Case {
	return newCase(lab, "missing-tag", ampleQuota(), rollBackMissingTag)
}

// shortWindow leaves a case enough time to reach a hold and to act on it before the quota returns.
const shortWindow = 45 * time.Second

func ampleQuota() stage.Options { return stage.Options{Limit: 10_000, Window: time.Hour} }

// smallQuota covers the 11 pods of all services within one window.
func smallQuota(window time.Duration) stage.Options { return stage.Options{Limit: 20, Window: window} }

func newCase(lab *stage.Lab, name string, o stage.Options, play stage.Play) suite.Case {
	c := stage.Case(name, o, play, func(context.Context) (*stage.Lab, error) { return lab, nil })
	c.Patience = freeWithin + 2*time.Minute // the longest case waits for the failsafe
	return c
}

func first(c suite.Case) suite.Case {
	c.First = true
	return c
}

func alone(c suite.Case) suite.Case {
	c.Alone = true
	return c
}
