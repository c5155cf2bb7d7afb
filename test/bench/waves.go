//go:build linux

package main

import (
	"context"
	"fmt"
	"time"

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// startTimeout limits the start and removal of one Deployment.
const startTimeout = 5 * time.Minute

// warmImage is on every node once the waves have begun.
const warmImage = "warm"

// waves measures what pods cost Pace that start with a warm image, with a cold one, and near the rate limit.
func (b *bench) waves(ctx context.Context) error {
	warm := b.paced.Image(warmImage)
	if err := b.paced.Push(ctx, warm); err != nil {
		return err
	}
	if err := b.startOnce(ctx, unpacedNamespace, "first", warm); err != nil {
		return err
	}
	if err := b.wave(ctx, "warm", b.paced, func(string) string { return warm }); err != nil {
		return err
	}
	if err := b.wave(ctx, "cold", b.paced, b.paced.Image); err != nil {
		return err
	}
	// With a fifth of the limit used up, each pod waits for a cycle, and there are pulls for all.
	near, err := b.paced.New(ctx, "bench-near", stage.Options{Limit: 10_000, Taken: 2_000, Window: time.Hour})
	if err != nil {
		return err
	}
	return b.wave(ctx, "near", near, near.Image)
}

// wave starts one Deployment after the other. imageOf returns the image for the name of a Deployment.
func (b *bench) wave(ctx context.Context, kind string, in *stage.Stage, imageOf func(string) string) error {
	before, err := measure.Look(ctx, in.Lab)
	if err != nil {
		return err
	}
	for round := range b.rounds {
		name := fmt.Sprintf("%s-%d", kind, round)
		if err := in.Push(ctx, imageOf(name)); err != nil {
			return err
		}
		if err := b.startOnce(ctx, in.Name, name, imageOf(name)); err != nil {
			return err
		}
	}
	after, err := measure.Look(ctx, in.Lab)
	if err != nil {
		return err
	}
	b.printWave(kind, before, after)
	return nil
}

// startOnce creates a Deployment, waits until it runs, and deletes it.
func (b *bench) startOnce(ctx context.Context, namespace, name, image string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := b.paced.Create(ctx, ground.Deployment(namespace, name, image, int32(b.pods))); err != nil {
		return err
	}
	if err := b.paced.AwaitRollout(ctx, namespace, name); err != nil {
		return err
	}
	return b.remove(ctx, namespace, name)
}

// remove deletes a Deployment, and waits until its pods are gone.
func (b *bench) remove(ctx context.Context, namespace, name string) error {
	if out := b.paced.Kubectl(ctx, "delete", "deployment", name, "-n", namespace, "--cascade=foreground"); out.Code != 0 {
		return fmt.Errorf("removing a Deployment: %s", out)
	}
	return nil
}
