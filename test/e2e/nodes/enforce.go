//go:build linux

package nodes

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
)

// EnforcePlans is the suite on what Enforce mode reaches, on leaving it, and on keeping it in an upgrade.
func EnforcePlans() []stage.Plan {
	// Nothing is left, and the window is short enough that nodes really wait for it.
	spent := stage.Options{Limit: 100, Taken: 100, Window: 10 * time.Minute}
	notOptedIn := spent
	notOptedIn.NotPaced = true
	defaults := stage.Setup{Machines: machines, FakeNodes: true}
	holdingNodes := stage.Setup{Machines: machines, FakeNodes: true, Flags: []string{"--node-waves"}, Installed: awaitHolding}
	return slices.Concat(
		defaults.Alone("it reads all writes of Pace in the audit log",
			newCase("defaults", spent, defaultsStayInside).Nightly(),
		),
		holdingNodes.Alone("it changes the mode",
			newCase("mode-shadow", spent, leftMidHold("shadow", controllerRuns)).Nightly(),
			newCase("mode-off", spent, leftMidHold("off", controllerRuns)).Nightly(),
			newCase("mode-without-controller", spent, leftMidHold("shadow", removeController, "the controller is down")).Nightly(),
		),
		holdingNodes.Alone("Pace takes a cluster-autoscaler to serve all nodes",
			needsClusterAutoscaler(newCase("autoscaler-later", notOptedIn, autoscalerLater)).Nightly().Measured(),
		),
		withoutPace().Alone("it upgrades Pace",
			stage.UpgradeCase("from-"+stage.ReleasedCommit+"-mid-hold", stage.ReleasedCommit, stage.Options{NoBudget: true}, upgradedMidHold),
		),
	)
}

func withoutPace() stage.Setup {
	return stage.Setup{Machines: machines, FakeNodes: true, WithoutPace: true}
}

// clusterAutoscaler returns the path of that program, which the repository does not build.
func clusterAutoscaler() string { return os.Getenv(cluster.ClusterAutoscalerVariable) }

func needsClusterAutoscaler(c stage.Case) stage.Case {
	if clusterAutoscaler() == "" {
		c.Lacks = "the path of cluster-autoscaler in " + cluster.ClusterAutoscalerVariable
	}
	return c
}

// awaitHolding waits until the policy of an installation with --node-waves holds nodes.
func awaitHolding(ctx context.Context, lab *stage.Lab) error {
	const reason = `jsonpath={.status.conditions[?(@.type=="NodesHeld")].reason}`
	return lab.Says(ctx, 0, []string{"Holding"}, "get", "pacepolicy", "default", "-o", reason)
}
