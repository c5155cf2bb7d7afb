//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// charted installs, upgrades and uninstalls Pace with Helm while pods wait. Then the plugin
// installs it again.
func charted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	chart, err := writeChart()
	defer os.RemoveAll(chart)
	if err != nil {
		return err
	}
	// The first version of the chart has another name for a column.
	kind := filepath.Join(chart, "crd", "pullpace.dev_pullbudgets.yaml")
	today, err := os.ReadFile(kind)
	if err != nil {
		return fmt.Errorf("reading the chart: %w", err)
	}
	const column = "name: Left"
	for _, step := range []struct {
		text, want string
		args       []string
	}{
		{strings.Replace(string(today), column, "name: Rest", 1), "Rest", []string{"install", "--create-namespace"}},
		{string(today), "Left", []string{"upgrade"}},
	} {
		if err := os.WriteFile(kind, []byte(step.text), 0o644); err != nil {
			return fmt.Errorf("writing the chart: %w", err)
		}
		args := append(step.args, "pace", chart, "--namespace", v1alpha1.Namespace, "--set", "image="+s.Ground.Image(), "--wait", "--timeout", "3m")
		out := s.Helm(ctx, args...)
		if out.Code != 0 {
			return errors.New(out.String())
		}
		if err := s.Kubectl(ctx, "get", "crd", "pullbudgets.pullpace.dev", "-o", "jsonpath={.spec.versions[0].additionalPrinterColumns[*].name}").Tells(0, step.want); err != nil {
			return err
		}
		if err := s.Kubectl(ctx, "get", "namespace", v1alpha1.Namespace, "--show-labels").Tells(0, "pullpace.dev/pace=proof"); err != nil {
			return err
		}
		app := step.args[0]
		if app == "install" { // without a mode the chart creates no policy
			policy := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce}}
			if err := errors.Join(s.Client.Create(ctx, policy), s.Client.Create(ctx, s.Budget())); err != nil {
				return fmt.Errorf("saying what to pace: %w", err)
			}
			if err := s.AwaitAccount(ctx, "a first reading", func(a v1alpha1.AccountStatus) bool { return a.Grade == "OK" }); err != nil {
				return err
			}
		}
		if err := errors.Join(awaitTurns(ctx, s), s.Deploy(ctx, app, stage.Nodes)); err != nil {
			return err
		}
		if err := awaitHeld(ctx, s, app, stage.Nodes); err != nil {
			return err
		}
	}
	out := s.Helm(ctx, "uninstall", "pace", "--namespace", v1alpha1.Namespace)
	if out.Code != 0 {
		return errors.New(out.String())
	}
	if _, err := s.AwaitPods(ctx, "", "no pod to be held", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == 0 }); err != nil {
		return fmt.Errorf("%w after %s", err, out)
	}
	return s.Install(ctx, stage.Enforcing()...)
}

// writeChart writes the chart into a new folder, which the caller removes.
func writeChart() (string, error) {
	chart, err := os.MkdirTemp("", "pace-chart-")
	if err == nil {
		err = os.CopyFS(chart, manifests.Files())
	}
	if err != nil {
		return chart, fmt.Errorf("writing the chart: %w", err)
	}
	return chart, nil
}
