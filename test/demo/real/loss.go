//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pullpace/pace/test/demo/scene"
	"github.com/pullpace/pace/test/registry"
)

// buildMachine is the address of a machine outside the cluster.
const buildMachine = "192.0.2.10"

// loseNode drains the node with most pods of both teams. Before that, builds use up both accounts.
func (d *demo) loseNode(ctx context.Context, played *scene.Played) error {
	d.out.Say("\n3. A node is lost: the one with most pods of both teams. Builds have just used up both limits.")
	node, err := d.fullestNode(ctx)
	if err != nil {
		return err
	}
	for _, account := range []string{accountAlone, accountPaced} {
		if err := d.build(ctx, account); err != nil {
			return err
		}
	}
	began := time.Now()
	far := func() string {
		return fmt.Sprintf("without Pace: %s; with Pace: %s", d.progress(ctx, accountAlone, hub, began), d.progress(ctx, accountPaced, hub, began))
	}
	return d.out.While(far, func() error {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		group, ctx := errgroup.WithContext(ctx)
		group.Go(func() error { return d.drain(ctx, node) })
		for account, lost := range map[string]*scene.Loss{accountAlone: &played.Alone.Lost, accountPaced: &played.Paced.Lost} {
			group.Go(func() error {
				err := d.awaitElsewhere(ctx, account, node)
				*lost = scene.Loss{Took: time.Since(began), Refused: d.refused(account, began)}
				return err
			})
		}
		return group.Wait()
	})
}

// fullestNode returns the node with most pods of both teams.
func (d *demo) fullestNode(ctx context.Context) (string, error) {
	pods := map[string]int{}
	for _, account := range []string{accountAlone, accountPaced} {
		items, err := d.pods(ctx, account)
		if err != nil {
			return "", err
		}
		for _, p := range items {
			pods[p.Spec.NodeName]++
		}
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(pods)), func(a, b string) int { return pods[a] - pods[b] }), nil
}

// build pulls with an account's login until nothing is left.
func (d *demo) build(ctx context.Context, account string) error {
	ref, err := name.ParseReference(image(account, d.Workloads[0].Name))
	if err != nil {
		return fmt.Errorf("reading the image of a build: %w", err)
	}
	for d.hub.Remaining(0, registry.Account(account, buildMachine)) > 0 {
		_, err := remote.Get(ref, remote.WithContext(ctx), remote.WithTransport(d.ground.Registry.Transport(buildMachine)),
			remote.WithAuth(&authn.Basic{Username: account, Password: password}))
		if err != nil {
			return fmt.Errorf("pulling for a build: %w", err)
		}
	}
	return nil
}

func (d *demo) drain(ctx context.Context, node string) error {
	args := []string{"drain", node, "--ignore-daemonsets", "--delete-emptydir-data"}
	d.out.Say("$ kubectl %s", strings.Join(args, " "))
	if out := d.ground.Kubectl(ctx, args...); out.Code != 0 {
		return fmt.Errorf("draining %s: %s", node, out)
	}
	return nil
}

// awaitElsewhere waits until all pods of a team are Ready on other nodes.
func (d *demo) awaitElsewhere(ctx context.Context, account, node string) error {
	err := wait.PollUntilContextCancel(ctx, 200*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		pods, err := d.pods(ctx, account)
		if err != nil {
			return false, nil // the API server is busy
		}
		return ready(slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName == node }), hub) == d.Pods(), nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the pods of %q after the loss of %s: %w", account, node, err)
	}
	return nil
}
