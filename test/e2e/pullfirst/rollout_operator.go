//go:build linux

package pullfirst

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/pullpace/pace/test/e2e/stage"
)

// rolloutOperatorVariable names a build of github.com/grafana/rollout-operator, and rolloutOperatorCRDsVariable the folder of its CRDs.
const (
	rolloutOperatorVariable     = "PACE_ROLLOUT_OPERATOR"
	rolloutOperatorCRDsVariable = "PACE_ROLLOUT_OPERATOR_CRDS"
)

// realOperatorCase runs rollout-operator itself.
func realOperatorCase() stage.Case {
	c := operatorCase("rollout-operator",
		start(db()), runRolloutOperator, upgradeTo(missingTag), staysUp, operatorLogs(webhook), staysUp, push(missingTag), ends, pulledOnce)
	if os.Getenv(rolloutOperatorVariable) == "" || os.Getenv(rolloutOperatorCRDsVariable) == "" {
		c.Lacks = "the path of rollout-operator in " + rolloutOperatorVariable + ", and of its CRDs in " + rolloutOperatorCRDsVariable
	}
	return c.Nightly()
}

// runRolloutOperator runs it until ctx ends.
func runRolloutOperator(ctx context.Context, r *release) error {
	err := r.take(ctx, kubectl("apply", "-f", os.Getenv(rolloutOperatorCRDsVariable)), kubectl("label", db().String(), "rollout-group=db"))
	if err != nil {
		return err
	}
	log, err := os.Create(r.operatorConfig + ".log")
	if err != nil {
		return fmt.Errorf("creating the operator's log: %w", err)
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, os.Getenv(rolloutOperatorVariable), "-server.port=0",
		"-kubernetes.api-url="+r.Cluster.RESTConfig().Host, "-kubernetes.config-file="+r.operatorConfig, "-kubernetes.namespace="+r.Name)
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting rollout-operator: %w", err)
	}
	go func() { _ = cmd.Wait() }() // it ends by being killed
	return operatorLogs("reconcile done")(ctx, r)
}

func operatorLogs(words string) step {
	return func(ctx context.Context, r *release) error {
		return stage.Poll(ctx, "the operator to log "+words, func(context.Context) (bool, string, error) {
			log, err := os.ReadFile(r.operatorConfig + ".log")
			return strings.Contains(string(log), words), string(log), err
		})
	}
}
