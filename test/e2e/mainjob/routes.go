//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// thenUninstall plays with today's chart in a folder. Afterwards, the plugin must be able to remove whatever was installed.
func thenUninstall(ctx context.Context, s *stage.Stage, play func(chart string) error) error {
	chart, err := writeChart()
	defer os.RemoveAll(chart)
	if err != nil {
		return err
	}
	if err := play(chart); err != nil {
		return err
	}
	return s.RemoveWithCRDs(ctx)
}

// helmRelease installs or upgrades the release, as docs/install.md does.
func helmRelease(ctx context.Context, s *stage.Stage, chart, image string, flags ...string) ground.Result {
	return s.Helm(ctx, slices.Concat([]string{"upgrade", "--install", "pace", chart, "--namespace", v1alpha1.Namespace, "--create-namespace",
		"--wait", "--timeout", "3m", "--set", "image=" + image}, flags)...)
}

func checkMode(ctx context.Context, s *stage.Stage, want v1alpha1.Mode) error {
	return s.Kubectl(ctx, "get", "pacepolicy", "default", "-o", "jsonpath={.spec.mode}").Tells(0, string(want))
}

// modeInGit applies the output of `helm template`, as Argo CD does. The mode must follow the value, even after an edit by hand.
func modeInGit(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		file := filepath.Join(s.Cluster.LogsDir(), s.Name+".yaml")
		sync := func(mode v1alpha1.Mode) error {
			out := s.Helm(ctx, "template", "pace", chart, "--kube-version", "1.37", "--set", "image="+s.Ground.Image(), "--set", "policy.mode="+string(mode))
			if err := errors.Join(out.Tells(0), os.WriteFile(file, []byte(out.Stdout), 0o600)); err != nil {
				return err
			}
			// kubectl cannot apply the policy in the same run as its CRD, so the first sync takes two attempts.
			err := s.Says(ctx, 0, nil, "apply", "--server-side", "--force-conflicts", "-f", file)
			return errors.Join(err, checkMode(ctx, s, mode))
		}
		if err := errors.Join(sync(v1alpha1.Shadow), sync(v1alpha1.Enforce)); err != nil {
			return err
		}
		if err := s.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", `{"spec":{"mode":"Off"}}`).Tells(0); err != nil {
			return err
		}
		return errors.Join(sync(v1alpha1.Enforce), awaitGateActive(ctx, s))
	})
}

// awaitGateActive waits until the controller has seen a dry-run pod come back from the API server with the gate.
func awaitGateActive(ctx context.Context, s *stage.Stage) error {
	return s.Kubectl(ctx, "wait", "--for=condition=GateActive", "pacepolicy/default", "--timeout=2m").Tells(0)
}

// chartValues installs with a policy, and then changes the mode and moves the webhook to another port in the network of
// the nodes. Pods must still be held. A rollback must restore the mode.
func chartValues(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		if err := helmRelease(ctx, s, chart, s.Ground.Image(), "--set", "policy.mode=Shadow").Tells(0, "in Shadow mode"); err != nil {
			return err
		}
		if err := errors.Join(checkPolicySchema(ctx, s), checkInstalledAsRendered(ctx, s, chart, "image="+s.Ground.Image()+",policy.mode=Shadow")); err != nil {
			return err
		}
		values := "policy.mode=Enforce,webhook.hostNetwork=true,webhook.port=10260,controller.ports.health=9403,networkPolicy.enabled=true,monitoring.dashboard=true"
		if err := errors.Join(helmRelease(ctx, s, chart, s.Ground.Image(), "--set", values).Tells(0), checkMode(ctx, s, v1alpha1.Enforce)); err != nil {
			return err
		}
		if err := s.Kubectl(ctx, "get", "endpointslices", "-n", v1alpha1.Namespace, "-o", "jsonpath={..ports[*].port}").Tells(0, "10260"); err != nil {
			return err
		}
		if err := holdAService(ctx, s); err != nil {
			return err
		}
		return errors.Join(s.Helm(ctx, "rollback", "pace", "1", "--namespace", v1alpha1.Namespace).Tells(0), checkMode(ctx, s, v1alpha1.Shadow))
	})
}

// checkPolicySchema returns an error unless the CRD of PacePolicy has its short name and validates the default policy.
func checkPolicySchema(ctx context.Context, s *stage.Stage) error {
	return s.Kubectl(ctx, "patch", "pp", "default", "--type=merge", "-p", `{"spec":{"mode":"Loud"}}`).Tells(1, "Unsupported value")
}

// checkInstalledAsRendered returns an error unless the release has the objects that `helm template` gives to Argo CD.
func checkInstalledAsRendered(ctx context.Context, s *stage.Stage, chart, values string) error {
	installed := s.Helm(ctx, "get", "manifest", "pace", "--namespace", v1alpha1.Namespace)
	rendered := s.Helm(ctx, "template", "pace", chart, "--namespace", v1alpha1.Namespace, "--kube-version", "1.37", "--set", values)
	if err := errors.Join(installed.Tells(0, "kind: PacePolicy"), rendered.Tells(0)); err != nil {
		return err
	}
	if diff := cmp.Diff(strings.Fields(rendered.Stdout), strings.Fields(installed.Stdout)); diff != "" {
		return fmt.Errorf("the release differs from the output of helm template (-template +release):\n%s", diff)
	}
	return nil
}

// isHelm4 reports whether the lab has Helm 4, which applies server-side.
func isHelm4(ctx context.Context, s *stage.Stage) bool {
	return strings.HasPrefix(s.Helm(ctx, "version", "--short").Stdout, "v4")
}

// holdAService creates the stage's PullBudget, whose quota is exhausted, and the Deployment "waits", whose pods are held.
func holdAService(ctx context.Context, s *stage.Stage) error {
	if err := s.Client.Create(ctx, s.Budget()); err != nil {
		return fmt.Errorf("creating the PullBudget: %w", err)
	}
	if err := s.AwaitAccount(ctx, "a first reading", func(a v1alpha1.AccountStatus) bool { return a.Grade == "OK" }); err != nil {
		return err
	}
	if err := errors.Join(awaitTurns(ctx, s), s.Deploy(ctx, "waits", stage.Nodes)); err != nil {
		return err
	}
	return awaitHeld(ctx, s, "waits", stage.Nodes)
}

// upgradedWithItsPolicy upgrades a release that owns its policy: first with the values that Helm has stored, and then
// with the defaults of today's chart.
func upgradedWithItsPolicy(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		const values = "policy.mode=Enforce,policy.placement.rebalance=false"
		if err := helmRelease(ctx, s, earlier.Chart, earlier.Image, "--set", values).Tells(0); err != nil {
			return err
		}
		upgrade := func(flags ...string) error {
			return errors.Join(helmRelease(ctx, s, chart, s.Ground.Image(), flags...).Tells(0), checkFindsRegistries(ctx, s, true))
		}
		return upgradeLosesNothing(ctx, s,
			func() error { return upgrade("--reuse-values") },
			func() error { return upgrade("--set", values) })
	})
}

// upgradedWithKubectl upgrades plain manifests with a client-side `kubectl apply`, which prunes nothing.
func upgradedWithKubectl(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		apply := func(folder, image string) error {
			built := s.Kubectl(ctx, "kustomize", folder)
			if err := built.Tells(0, "ghcr.io/pullpace/pacer:dev"); err != nil {
				return err
			}
			return errors.Join(s.Ground.Apply(ctx, strings.ReplaceAll(built.Stdout, "ghcr.io/pullpace/pacer:dev", image)),
				s.Kubectl(ctx, "rollout", "status", "deployment", "-n", v1alpha1.Namespace).Tells(0))
		}
		if err := apply(earlier.Chart, earlier.Image); err != nil {
			return err
		}
		if err := s.Ground.Apply(ctx, "{apiVersion: pullpace.dev/v1alpha1, kind: PacePolicy, metadata: {name: default}, spec: {mode: Enforce}}"); err != nil {
			return err
		}
		return upgradeLosesNothing(ctx, s, func() error { return apply(chart, s.Ground.Image()) })
	})
}

// upgradeLosesNothing edits the policy by hand, has pods wait, and runs the steps of an upgrade. After each step the
// policy must be the same and the pods must still wait. In the end no other tenant may find them, and they must start without a 429.
func upgradeLosesNothing(ctx context.Context, s *stage.Stage, steps ...func() error) error {
	const edit = `{"spec":{"mode":"Enforce","maxHold":"3h","placement":{"rebalance":false}}}`
	if err := s.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", edit).Tells(0); err != nil {
		return err
	}
	var before v1alpha1.PacePolicy
	if err := errors.Join(s.Client.Get(ctx, client.ObjectKey{Name: "default"}, &before), holdAService(ctx, s)); err != nil {
		return err
	}
	for i, step := range steps {
		if err := step(); err != nil {
			return err
		}
		var after v1alpha1.PacePolicy
		if err := errors.Join(s.AwaitVersion(ctx, "dev"), s.Client.Get(ctx, client.ObjectKey{Name: "default"}, &after)); err != nil {
			return err
		}
		if after.UID != before.UID || !reflect.DeepEqual(after.Spec, before.Spec) {
			return fmt.Errorf("step %d replaced or changed the policy: %s", i+1, s.Kubectl(ctx, "get", "pacepolicy", "default", "-o", "yaml"))
		}
		pods, err := s.Pods(ctx, "waits")
		if held := stage.Count(pods, stage.Held); err != nil || held != stage.Nodes {
			return errors.Join(err, fmt.Errorf("%d of %d pods still wait after step %d", held, stage.Nodes, i+1))
		}
	}
	if err := s.CheckNamesHidden(ctx, "waits"); err != nil {
		return err
	}
	s.Host.SetLimit(0, 10*stage.Limit)
	return errors.Join(s.Await(ctx, "waits"), s.CheckNoneRefused(), checkCannotChangeJobs(ctx, s))
}

// checkCannotChangeJobs returns an error if an upgrade has left the webhook on Jobs, or the permission to patch them.
func checkCannotChangeJobs(ctx context.Context, s *stage.Stage) error {
	webhooks := s.Kubectl(ctx, "get", "mutatingwebhookconfiguration", "pacer", "-o", "jsonpath={.webhooks[*].name}")
	err := webhooks.Tells(0, "pods.pullpace.dev")
	if strings.Contains(webhooks.Stdout, "jobs.pullpace.dev") {
		err = errors.Join(err, fmt.Errorf("the webhook on Jobs is left: %s", webhooks.Stdout))
	}
	for _, account := range []string{"pacer", "pacer-failsafe"} {
		user := "system:serviceaccount:" + v1alpha1.Namespace + ":" + account
		err = errors.Join(err, s.Kubectl(ctx, "auth", "can-i", "patch", "jobs", "-n", s.Name, "--as", user).Tells(1, "no"))
	}
	return err
}
