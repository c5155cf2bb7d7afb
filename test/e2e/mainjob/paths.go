//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// The README links to three guides that a reader can follow step by step. The test registry answers for the hosts that those pages name.
const (
	doctorPage    = "docs/doctor.md"
	pullFirstPage = "docs/pull-first.md"
	pacingPage    = "docs/pacing.md"

	// demoNamespace is that of the samples, and ownNamespace stands for one of the reader's.
	demoNamespace = "pace-demo"
	ownNamespace  = "shop"
)

// followDoctorPage begins with a Deployment that Docker Hub throttles, and one whose image was deleted while it ran.
func followDoctorPage(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	const hubLimit = 100
	hub, err := s.AddHost(registry.DockerHub(nil, hubLimit, 2*hubLimit, time.Hour))
	if err != nil {
		return err
	}
	own, err := s.AddHost(registry.HostConfig{Name: "registry.example.com"})
	if err != nil {
		return err
	}
	shop := &stage.Stage{Lab: s.Lab, Name: ownNamespace}
	deploy := func(app, image string, replicas int32) error {
		return errors.Join(s.Push(ctx, image), s.Create(ctx, ground.Deployment(ownNamespace, app, image, replicas)))
	}
	if err := errors.Join(s.Namespace(ctx, ownNamespace, false), deploy("billing", own.Name()+"/billing:1.4", 1), shop.Await(ctx, "billing")); err != nil {
		return err
	}
	hub.Spend(registry.Anonymous(s.Address), hubLimit)
	if err := errors.Join(deleteManifest(ctx, own, "billing", "1.4"), deploy("web", "docker.io/acme/web:2.0", 2)); err != nil {
		return err
	}
	onlyOwnPods := func(ctx context.Context) error {
		_, err := shop.AwaitPods(ctx, "", "the pods of the audit to be gone", func(pods []corev1.Pod) bool { return len(pods) == 3 })
		return err
	}
	return reader{stage: s, page: doctorPage, registries: s.Registry.Transport("192.0.2.1"), expectations: map[string]expectation{
		"kubectl pace doctor":                {exitCode: plugin.ExitHold},
		"kubectl pace audit -A":              {exitCode: plugin.ExitHold},
		"kubectl pace audit -A --from-nodes": {exitCode: plugin.ExitHold, after: onlyOwnPods},
	}}.follow(ctx)
}

func followPullFirstPage(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := prepareSamples(ctx, s); err != nil {
		return err
	}
	demo := &stage.Stage{Lab: s.Lab, Name: demoNamespace}
	first := sets.New[types.UID]()
	noteFirstPods := func(ctx context.Context) error {
		pods, err := demo.Pods(ctx, "db")
		for _, p := range pods {
			first.Insert(p.UID)
		}
		return err
	}
	firstPodsRun := func(ctx context.Context) error {
		pods, err := demo.Pods(ctx, "db")
		if n := stage.Count(pods, func(p *corev1.Pod) bool { return stage.Ready(p) && first.Has(p.UID) }); err == nil && n != 3 {
			return fmt.Errorf("%d of the first pods are Ready, want all 3", n)
		}
		return err
	}
	return reader{stage: s, page: pullFirstPage, registries: s.Registry.PushTransport(), expectations: map[string]expectation{
		"kubectl wait sts/db -n pace-demo --for=jsonpath='{.status.readyReplicas}'=3 --timeout=2m": {after: noteFirstPods},
		"kubectl pace explain sts/db -n pace-demo":                                                 {after: firstPodsRun},
		"kubectl pace uninstall --crds":                                                            {after: nothingIsLeft(s)},
	}}.follow(ctx)
}

func followPacingPage(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := prepareSamples(ctx, s); err != nil {
		return err
	}
	demo := &stage.Stage{Lab: s.Lab, Name: demoNamespace}
	packed := func(ctx context.Context) error {
		pods, err := demo.AwaitPods(ctx, "web", "six Ready pods", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == 6 })
		if nodes := stage.ReadyNodes(pods); err == nil && nodes != 2 {
			return fmt.Errorf("the pods run on %d nodes, want 2", nodes)
		}
		return err
	}
	// The page says that no pod waits elsewhere, so this namespace pulls from the same registry during the shortage.
	onlyTheDemoWaits := func(ctx context.Context) error {
		shop := &stage.Stage{Lab: s.Lab, Name: ownNamespace}
		err := errors.Join(s.Create(ctx, ground.Deployment(ownNamespace, "api", "registry.k8s.io/pause:3.3", stage.Nodes)), shop.Await(ctx, "api"))
		if err != nil {
			return err
		}
		_, err = demo.AwaitPods(ctx, "web", "six pods to run while new ones wait for quota", func(pods []corev1.Pod) bool {
			return stage.Count(pods, stage.Ready) == 6 && stage.Count(pods, stage.HeldFor(core.WaitingForBudget)) > 0
		})
		return err
	}
	return reader{stage: s, page: pacingPage, registries: s.Registry.PushTransport(), expectations: map[string]expectation{
		"kubectl pace plan -f docs/samples/shop --nodes 40 --grow-to 200":                       {exitCode: plugin.ExitHold},
		"kubectl create deploy web -n pace-demo --image registry.k8s.io/pause:3.1 --replicas 6": {after: packed},
		"kubectl pace status":           {after: onlyTheDemoWaits},
		"kubectl pace uninstall --crds": {after: nothingIsLeft(s)},
	}}.follow(ctx)
}

// prepareSamples serves the images of the samples, accepts that of the controller, and gives the reader a workload of their own.
func prepareSamples(ctx context.Context, s *stage.Stage) error {
	for _, name := range []string{"registry.k8s.io", "registry.example.com"} {
		if _, err := s.AddHost(registry.HostConfig{Name: name}); err != nil {
			return err
		}
	}
	for _, tag := range []string{"3.1", "3.2", "3.3", "3.4.1", "3.5"} {
		if err := s.Push(ctx, "registry.k8s.io/pause:"+tag); err != nil {
			return err
		}
	}
	ledger := ground.Deployment(ownNamespace, "ledger", "registry.example.com/ledger:1.4", 1)
	ledger.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
	return errors.Join(
		s.Push(ctx, ledger.Spec.Template.Spec.Containers[0].Image),
		s.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ownNamespace}}),
		s.Create(ctx, ledger),
	)
}

func nothingIsLeft(s *stage.Stage) func(context.Context) error {
	return func(ctx context.Context) error {
		return s.NothingLeft(ctx, func(stage.Finding) bool { return false })
	}
}
