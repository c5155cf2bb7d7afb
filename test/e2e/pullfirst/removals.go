//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// removedWhileFailing removes Pace in each documented way while the API server keeps pods. A corrected release must then end.
func removedWhileFailing(ctx context.Context, s *stage.Stage, report *suite.Report) error {
	deleteNamespace := inPaceNamespace("delete", "namespace", v1alpha1.Namespace)
	scaleToZero := inPaceNamespace("scale", "deploy", "--all", "--replicas=0")
	for _, way := range []struct {
		name    string
		install step
		remove  []step
	}{
		{"uninstall", installWith(), []step{inPaceNamespace("pace", "uninstall")}},
		{"script", installWith(), []step{scaleController(0), runRemovalScript}},
		{"scaled", installWith(), []step{scaleToZero}},
		{"scaled-small", installWith("--without-pacing"), []step{scaleToZero}},
		{"namespace", installWith(), []step{deleteNamespace}},
		// Nobody is left to remove the labels, so the policy must notice by itself.
		{"dead-namespace", installWith(), []step{scaleController(0), inPaceNamespace("delete", "clusterrolebinding", "pacer-failsafe"), deleteNamespace}},
		{"helm", installChart, []step{uninstallChart}},
	} {
		r := &release{Stage: s, report: report}
		if err := errors.Join(s.RemoveWithCRDs(ctx), way.install(ctx, r)); err != nil {
			return err
		}
		own, err := s.New(ctx, s.Name+"-"+way.name, stage.Options{Unlimited: true, NoBudget: true})
		if err != nil {
			return err
		}
		r.Stage = own
		err = r.take(ctx, start(queue(), ledger(), shipper()), upgradeTo(missingTag), staysUp, keptByPolicy)
		if err == nil {
			err = r.take(ctx, append(way.remove, upgradeTo(newTag), within(freeWithin/2, isRolledOut))...)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", way.name, err)
		}
	}
	return nil
}

func inPaceNamespace(args ...string) step {
	return func(ctx context.Context, r *release) error {
		return r.Kubectl(ctx, append(args, "-n", v1alpha1.Namespace)...).Tells(0)
	}
}

func installChart(ctx context.Context, r *release) error {
	dir, err := os.MkdirTemp("", "pace-chart-")
	if err != nil {
		return fmt.Errorf("writing the chart: %w", err)
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, manifests.Files()); err != nil {
		return fmt.Errorf("writing the chart: %w", err)
	}
	return r.Helm(ctx, "install", "pace", dir, "-n", v1alpha1.Namespace, "--create-namespace", "--wait", "--set", "policy.mode=Enforce,image="+r.Ground.Image()).Tells(0)
}

func uninstallChart(ctx context.Context, r *release) error {
	return r.Helm(ctx, "uninstall", "pace", "-n", v1alpha1.Namespace).Tells(0)
}

func runRemovalScript(ctx context.Context, r *release) error {
	script := r.Kubectl(ctx, "pace", "uninstall", "--print")
	bash := exec.CommandContext(ctx, "bash")
	bash.Env = r.Command(ctx).Env
	bash.Stdin = strings.NewReader(script.Stdout)
	if said, err := bash.CombinedOutput(); err != nil {
		return fmt.Errorf("running the script: %w\n%s", err, said)
	}
	return script.Tells(0)
}

// isRolledOut waits for the corrected pods. A pod of the missing tag may have started meanwhile, which a StatefulSet does not replace.
func isRolledOut(ctx context.Context, r *release) error {
	if err := push(missingTag)(ctx, r); err != nil {
		return err
	}
	_, err := r.awaitDone(ctx)
	return err
}
