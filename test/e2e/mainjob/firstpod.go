//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// firstPod starts the first workloads of a cluster that has no PullBudget. The one from Docker Hub must wait for quota from its first
// pod on. The other has a private registry and no node, so Pace must say so, and leave the registry alone.
//
// Docker Hub is a host of the lab's registry. The cluster's name server knows no other.
func firstPod(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const image = "docker.io/acme/first:1"
	hub, err := s.AddHost(registry.DockerHub(nil, stage.Nodes, 0, time.Hour))
	if err != nil {
		return err
	}
	if err := errors.Join(s.Push(ctx, image), s.Push(ctx, "docker.io/ratelimitpreview/test:latest")); err != nil {
		return err
	}
	hub.Spend(s.Identity(), stage.Nodes)
	return asNewcomer(ctx, s, r, func(n newcomer) error {
		if err := n.install(ctx, []string{"--enforce"}); err != nil {
			return err
		}
		if err := errors.Join(awaitTurns(ctx, s), reportsPrivateRegistry(ctx, s)); err != nil {
			return err
		}
		if asked := s.Registry.Log().Count(registry.Filter{Host: hub.Name(), Kind: registry.ManifestHEAD, Repo: "ratelimitpreview/test"}); asked > 0 {
			return fmt.Errorf("%d probes went to Docker Hub before any pod named it", asked)
		}
		if err := s.Create(ctx, ground.Deployment(s.Name, "first", image, stage.Nodes)); err != nil {
			return err
		}
		if _, err := s.AwaitPods(ctx, "first", "all first pods to wait for quota", func(pods []corev1.Pod) bool {
			return stage.Count(pods, stage.HeldFor(core.WaitingForBudget)) == stage.Nodes
		}); err != nil {
			return err
		}
		hub.SetLimit(0, 4*stage.Nodes)
		if err := s.Await(ctx, "first"); err != nil {
			return err
		}
		if throttled := s.Registry.Log().Count(registry.Filter{Host: hub.Name(), Throttled: true, UserAgent: stage.Runtime}); throttled > 0 {
			return fmt.Errorf("%d pulls were throttled", throttled)
		}
		return n.useLaterRegistry(ctx)
	})
}

// reportsPrivateRegistry creates pods that fit on no node, and waits until status says that they passed unpaced.
func reportsPrivateRegistry(ctx context.Context, s *stage.Stage) error {
	d, err := s.Deployment(ctx, "private", 2)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "empty"}
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	err = stage.Poll(ctx, "status to name the registry", func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "pace", "status")
		return out.Tells(0, "2 pods without a node passed unpaced", `"registry":"`+s.Host.Name()+`"`) == nil, out.String(), nil
	})
	return errors.Join(err, s.Kubectl(ctx, "get", "pullbudget", s.Host.Name()).Tells(1, "not found"))
}
