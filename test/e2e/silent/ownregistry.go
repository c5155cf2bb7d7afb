//go:build linux

package silent

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// ownRegistry is the case throttled, with Pace installed from the registry that throttles. The installation must then be
// repeatable, and warn of the shared quota.
func ownRegistry(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	flags, err := lab.DiscoveryFlags()
	if err != nil {
		return err
	}
	return compareThrottled(ctx, lab, r, func(s *scene, releases func() error) error {
		image, err := s.pushPace(ctx)
		if err != nil {
			return err
		}
		install := slices.Concat([]string{"pace", "install", "--image", image}, stage.Enforcing(), flags)
		if err := s.Kubectl(ctx, install...).Tells(0, "Installed."); err != nil {
			return err
		}
		if err := s.awaitOnlyImage(ctx, image); err != nil {
			return err
		}
		measured := releases()
		repeated := s.Kubectl(ctx, install...).Tells(0, "Installed.", "own image shares the quota of PullBudget")
		return errors.Join(measured, repeated)
	})
}

// pushPace stores the controller's image in the scene's registry, and returns its reference.
func (s *scene) pushPace(ctx context.Context) (string, error) {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return "", err
	}
	tree.KeepPaths = true
	image, err := tree.Image(ctx, artifacts.Commit{Version: "dev", At: time.Unix(0, 0)}, artifacts.Platform{OS: runtime.GOOS, Arch: runtime.GOARCH})
	if err != nil {
		return "", err
	}
	ref := s.registry.Host() + "/pace/pacer:dev"
	return ref, s.registry.Push(ctx, ref, image)
}

// awaitOnlyImage waits until the pods of the earlier installation are gone, so that none of them can find the registry.
func (s *scene) awaitOnlyImage(ctx context.Context, image string) error {
	return stage.Poll(ctx, "all pods of Pace to have "+image, func(ctx context.Context) (bool, string, error) {
		others := fmt.Sprintf("jsonpath={.items[*].spec.containers[?(@.image!=%q)].image}", image)
		out := s.Kubectl(ctx, "get", "pods", "-n", v1alpha1.Namespace, "-o", others)
		return out.Stdout == "", "some have " + out.Stdout, out.Tells(0)
	})
}
