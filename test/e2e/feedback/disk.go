//go:build linux

package feedback

import (
	"context"
	"fmt"
	"runtime"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// A node's room for images in KiB. The manifests and configuration of an image fit into the first,
// but its layer of 64 KiB does not.
const (
	roomForManifests = 56
	roomForAll       = 64 << 10
)

// diskFull fills the disk of a node, so that pulls fail after the registry has sent the manifests.
// containerd's garbage collector drops these, so each try is charged again: once for a plain image, twice for one with
// several platforms. On a busy node a retry can come before the collector, and is free. No pod status shows that, so Pace
// must count every try, and never less than the registry.
func diskFull(ctx context.Context, s *scene, r *suite.Report) error {
	nodes, err := nodesWithoutController(ctx, s)
	if err != nil {
		return err
	}
	node := nodes[0]
	for app, platforms := range map[string][]string{"plain": nil, "index": {"linux/" + runtime.GOARCH}} {
		if err := node.SetImageRoom(ctx, roomForManifests); err != nil {
			return err
		}
		d, err := s.Deployment(ctx, app, 1)
		if err != nil {
			return err
		}
		if err := s.Push(ctx, s.Image(app), platforms...); err != nil {
			return err
		}
		d.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelHostname: node.Name()}
		if err := s.Create(ctx, d); err != nil {
			return err
		}
		// The disk stays full through free retries, which would not show that a failed try is charged.
		manifests := 1 + len(platforms)
		charged := registry.Filter{Host: s.Host.Name(), Repo: app, Kind: registry.ManifestGET, Charged: true, UserAgent: stage.Runtime}
		if _, err := s.Registry.Log().Wait(ctx, 2*manifests, charged); err != nil {
			return fmt.Errorf("waiting for a second charged try of %s: %w", app, err)
		}
		if err := node.SetImageRoom(ctx, roomForAll); err != nil {
			return err
		}
		if err := s.Await(ctx, app); err != nil {
			return err
		}
		counted := s.Charges(app)
		tried := s.Registry.Log().Count(registry.Filter{Host: s.Host.Name(), Repo: app, Kind: registry.ManifestHEAD, UserAgent: stage.Runtime})
		r.Note(app+"_tries", tried)
		r.Note(app+"_counted", counted)
		want := max(counted, int64(tried*manifests))
		waiting, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		if err := s.AwaitAccount(waiting, fmt.Sprintf("%d units to be booked for %s", want, app), func(a v1alpha1.AccountStatus) bool {
			return unitsOf(a, "Deployment/"+s.Name+"/"+app) == want
		}); err != nil {
			return err
		}
	}
	return checkClass(s, feedback.Disk)
}

// unitsOf returns how much Pace thinks that the pulls of a workload have cost.
func unitsOf(a v1alpha1.AccountStatus, workload string) (units int64) {
	for _, use := range a.UsedBy {
		if use.Workload == workload {
			units += use.Units
		}
	}
	return units
}
