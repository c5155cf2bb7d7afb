//go:build linux

package mainjob

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// helmUser works on one release. It does not wait for pods, because the cases of this file look only at objects.
type helmUser struct {
	stage     *stage.Stage
	chart     string
	name      string
	namespace string
}

func (u helmUser) deploy(ctx context.Context, flags ...string) ground.Result {
	args := []string{"upgrade", "--install", u.name, u.chart, "--namespace", u.namespace, "--create-namespace", "--set", "image=" + u.stage.Ground.Image()}
	return u.stage.Helm(ctx, slices.Concat(args, flags)...)
}

func (u helmUser) uninstall(ctx context.Context) error {
	return u.stage.Helm(ctx, "uninstall", u.name, "--namespace", u.namespace).Tells(0)
}

// chartNames installs releases that are not pace in pullpace-system, with no flag for ownership.
func chartNames(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		// Helm creates the namespace of the release too, and that must not cost Pace's namespace its labels.
		beside := helmUser{stage: s, chart: chart, name: "pacing", namespace: v1alpha1.Namespace}
		if err := installAndUpgrade(ctx, beside); err != nil {
			return err
		}
		if err := s.RemoveWithCRDs(ctx); err != nil {
			return err
		}
		elsewhere := helmUser{stage: s, chart: chart, name: "pace", namespace: s.Name}
		if err := installAndUpgrade(ctx, elsewhere); err != nil {
			return err
		}
		return errors.Join(upgradePolicyCRD(ctx, elsewhere), elsewhere.uninstall(ctx))
	})
}

// installAndUpgrade installs in Shadow mode, and upgrades to Enforce mode.
func installAndUpgrade(ctx context.Context, u helmUser) error {
	for _, mode := range []v1alpha1.Mode{v1alpha1.Shadow, v1alpha1.Enforce} {
		if err := u.deploy(ctx, "--set", "policy.mode="+string(mode)).Tells(0); err != nil {
			return err
		}
		namespace := u.stage.Kubectl(ctx, "get", "namespace", v1alpha1.Namespace, "--show-labels")
		labelled := namespace.Tells(0, "Active", "pullpace.dev/pace=proof", "pod-security.kubernetes.io/enforce=restricted")
		if err := errors.Join(labelled, checkMode(ctx, u.stage, mode), checkPolicySchema(ctx, u.stage)); err != nil {
			return err
		}
	}
	return nil
}

// upgradePolicyCRD upgrades to a chart in which PacePolicy has another name for a column. Helm 3 could not hand that CRD
// over to the release, so it must refuse the upgrade until the user allows it to take the CRD.
func upgradePolicyCRD(ctx context.Context, u helmUser) error {
	file := filepath.Join(u.chart, "crd", "pullpace.dev_pacepolicies.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file, []byte(strings.Replace(string(text), "name: Mode", "name: Mood", 1)), 0o644); err != nil {
		return err
	}
	flags := []string{"--reuse-values"}
	if !isHelm4(ctx, u.stage) {
		if err := u.deploy(ctx, flags...).Tells(1, "invalid ownership metadata"); err != nil {
			return err
		}
		flags = append(flags, "--take-ownership")
	}
	if err := u.deploy(ctx, flags...).Tells(0); err != nil {
		return err
	}
	return u.stage.Kubectl(ctx, "get", "crd", "pacepolicies.pullpace.dev", "-o", "jsonpath={.spec.versions[0].additionalPrinterColumns[*].name}").Tells(0, "Mood")
}

// chartUpgrades checks the values whose meaning depends on what the cluster has.
func chartUpgrades(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		u := helmUser{stage: s, chart: chart, name: "pace", namespace: v1alpha1.Namespace}
		if err := u.deploy(ctx, "--set", "registries=false").Tells(0, "without a PacePolicy"); err != nil {
			return err
		}
		for _, step := range []struct {
			values string
			says   string
			mode   v1alpha1.Mode
			finds  bool
		}{
			{values: "registries=null,policy.mode=Shadow", says: "--set registries=true", mode: v1alpha1.Shadow},
			{values: "registries=true,policy.mode=Shadow", says: "in Shadow mode", mode: v1alpha1.Shadow, finds: true},
			{values: "registries=null,policy.mode=Enforce", says: "in Enforce mode", mode: v1alpha1.Enforce, finds: true},
		} {
			if err := u.deploy(ctx, "--set", step.values).Tells(0, step.says); err != nil {
				return err
			}
			if err := errors.Join(checkMode(ctx, s, step.mode), checkFindsRegistries(ctx, s, step.finds)); err != nil {
				return err
			}
		}
		return nil
	})
}

// checkFindsRegistries returns an error unless the controller has the permission to create PullBudgets exactly if wanted.
func checkFindsRegistries(ctx context.Context, s *stage.Stage, want bool) error {
	binding := s.Kubectl(ctx, "get", "clusterrolebinding", manifests.Registries)
	if want {
		return binding.Tells(0)
	}
	return binding.Tells(1, "NotFound")
}

// chartOverPlugin runs `helm install` where the CRDs exist. Helm 4 applies the CRD of the subchart before it checks
// anything, so PacePolicy must still have its schema after each installation that fails.
func chartOverPlugin(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(chart string) error {
		if err := s.Install(ctx, "--wait=false"); err != nil {
			return err
		}
		u := helmUser{stage: s, chart: chart, name: "pace", namespace: v1alpha1.Namespace}
		var force []string
		if isHelm4(ctx, s) {
			force = []string{"--force-conflicts"}
		}
		for _, flags := range [][]string{nil, force} {
			if err := errors.Join(u.deploy(ctx, flags...).Tells(1, "invalid ownership metadata"), checkPolicySchema(ctx, s)); err != nil {
				return err
			}
		}
		if err := u.deploy(ctx, append(force, "--take-ownership")...).Tells(0); err != nil {
			return err
		}
		if err := u.uninstall(ctx); err != nil {
			return err
		}
		if err := errors.Join(u.deploy(ctx, "--set", "trace=lots").Tells(1, "trace"), checkPolicySchema(ctx, s)); err != nil {
			return err
		}
		// The plugin's policy is still there, and a release without policy.mode must neither claim nor change it.
		if err := u.deploy(ctx).Tells(0, "without a PacePolicy"); err != nil {
			return err
		}
		return checkMode(ctx, s, v1alpha1.Shadow)
	})
}
