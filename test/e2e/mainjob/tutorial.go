//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/release"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// tutorialStep is a section of docs/tutorial.md that has commands.
type tutorialStep struct{ heading, script string }

func tutorialSteps(page string) (steps []tutorialStep) {
	for section := range strings.SplitSeq(page, "\n## ") {
		var step tutorialStep
		step.heading, _, _ = strings.Cut(section, "\n")
		for _, block := range strings.Split(section, "```console\n")[1:] {
			commands, _, _ := strings.Cut(block, "```")
			step.script += commands
		}
		if step.script != "" {
			steps = append(steps, step)
		}
	}
	return steps
}

// followTutorial runs the commands of the tutorial as written, on a cluster without Pace. Like a reader, it sets only the
// page's two variables.
func followTutorial(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	tree, err := release.Find(ctx)
	if err != nil {
		return err
	}
	page, err := os.ReadFile(filepath.Join(tree.Root, "docs/tutorial.md"))
	if err != nil {
		return err
	}
	for _, tag := range []string{"3.1", "3.2", "3.3"} {
		if err := s.Push(ctx, s.Host.Name()+"/pause:"+tag); err != nil {
			return err
		}
	}
	authority := filepath.Join(s.Cluster.LogsDir(), "registry-ca.pem")
	if err := os.WriteFile(authority, s.Registry.CA().PEM(), 0o600); err != nil {
		return err
	}
	proxy, stop, err := pushProxy(s)
	if err != nil {
		return err
	}
	defer stop()
	env := append(s.Command(ctx).Env, "PACE_REPOSITORY="+ground.Infra, "REGISTRY="+s.Host.Name(),
		"HTTPS_PROXY="+proxy, "NO_PROXY="+apiServer(s), "SSL_CERT_FILE="+authority)

	checks := tutorial{own: &stage.Stage{Lab: s.Lab, Name: "pace-tutorial", Host: s.Host}, neighbour: s, authority: authority}.checks()
	for _, step := range tutorialSteps(string(page)) {
		bash := exec.CommandContext(ctx, "bash", "-euc", step.script)
		bash.Env, bash.WaitDelay = env, slack
		out, err := bash.CombinedOutput()
		fmt.Printf("# %s\n%s", step.heading, out)
		if check := checks[step.heading]; err == nil && check != nil {
			err = check(ctx, string(out))
		}
		if err != nil {
			return fmt.Errorf("step %q: %w", step.heading, err)
		}
	}
	return nil
}

// tutorial checks what the page tells its reader to expect. The neighbour is opted in, and pulls from the same registry.
type tutorial struct {
	own, neighbour *stage.Stage
	// authority is the file with the test registry's CA.
	authority string
}

// checks returns the check that follows each step, by heading.
func (t tutorial) checks() map[string]func(ctx context.Context, output string) error {
	return map[string]func(context.Context, string) error{
		"1. Install Pace":                  t.neighbourHasBudget,
		"3. Start six pods with two pulls": t.packed,
		"4. Deploy without quota":          t.onlyOwnPodsHeld,
		"5. Find out why pods wait":        t.explained,
		"6. Start one workload now":        t.webWaits,
		"8. Remove the test":               t.policyRestored,
		"9. Remove Pace":                   t.nothingLeft,
	}
}

// neighbourHasBudget prepares a game day, on which Pace already has a PullBudget for the tutorial's registry.
func (t tutorial) neighbourHasBudget(ctx context.Context, _ string) error {
	// The reader's registry has a public certificate. Without this CA, probes fail and `status` reports a problem.
	if err := t.neighbour.Kubectl(ctx, "pace", "install", "--ca-bundle", t.authority).Tells(0); err != nil {
		return err
	}
	if err := t.neighbour.Deploy(ctx, "before", 1); err != nil {
		return err
	}
	// A replica without the CA may have sent the first probe while it shut down.
	return t.neighbour.Says(ctx, 0, []string{"Never"}, "get", "pullbudget", t.neighbour.Host.Name(), "-o", "jsonpath={.status.accounts[0].grade}")
}

func (t tutorial) packed(ctx context.Context, _ string) error {
	pods, err := t.own.Pods(ctx, "web")
	if nodes := stage.ReadyNodes(pods); err == nil && nodes != 2 {
		return fmt.Errorf("the pods run on %d nodes, want 2", nodes)
	}
	return err
}

func (t tutorial) onlyOwnPodsHeld(ctx context.Context, _ string) error {
	if err := t.neighbour.Deploy(ctx, "during", stage.Nodes); err != nil {
		return err
	}
	return errors.Join(t.neighbour.Await(ctx, "during"), awaitHeld(ctx, t.own, "urgent", 1), t.webWaits(ctx, ""))
}

func (t tutorial) webWaits(ctx context.Context, _ string) error {
	_, err := t.own.AwaitPods(ctx, "web", "six pods to run while new ones wait for quota", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == 6 && stage.Count(pods, stage.HeldFor(core.WaitingForBudget)) > 0
	})
	return err
}

func (tutorial) explained(_ context.Context, output string) error {
	if strings.Contains(output, "\nproblem ") {
		return errors.New("status reports a problem that the page does not explain")
	}
	return ground.Result{Stdout: output}.Tells(0, corev1.PodReasonSchedulingGated, string(core.WaitingForBudget))
}

func (t tutorial) policyRestored(ctx context.Context, _ string) error {
	var policy v1alpha1.PacePolicy
	if err := t.own.Client.Get(ctx, client.ObjectKey{Name: "default"}, &policy); err != nil {
		return fmt.Errorf("reading the default policy: %w", err)
	}
	if spec := policy.Spec; spec.Mode != v1alpha1.Shadow || spec.NamespaceSelector != nil {
		return fmt.Errorf("the default policy is in %s mode for %s, want Shadow mode for all namespaces", spec.Mode, spec.NamespaceSelector)
	}
	return nil
}

func (t tutorial) nothingLeft(ctx context.Context, _ string) error {
	return t.own.NothingLeft(ctx, func(stage.Finding) bool { return false })
}
