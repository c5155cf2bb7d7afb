//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/ground"
)

// holdAndRelease makes pods of many workloads wait for a paused account, and then resumes it.
func (b *bench) holdAndRelease(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Minute)
	defer cancel()
	patch := fmt.Sprintf(`{"spec":{"maxGatedPerNamespace":%d}}`, 2*b.held)
	if out := b.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", patch); out.Code != 0 {
		return fmt.Errorf("changing the policy: %s", out)
	}
	if out := b.Kubectl(ctx, "pace", "pause", "budget/"+b.Name, "--reason", "until all are held"); out.Code != 0 {
		return fmt.Errorf("pausing: %s", out)
	}
	pods, err := watch(ctx, b.fast, b.Name)
	if err != nil {
		return err
	}
	workloads, err := b.hold(ctx, pods)
	if err != nil {
		return err
	}
	if err := b.release(ctx, pods); err != nil {
		return err
	}
	return b.events(ctx, workloads)
}

// hold creates Deployments as fast as their pods appear, until all pods wait. It returns how many
// Deployments there are.
func (b *bench) hold(ctx context.Context, pods *podCounts) (workloads int, err error) {
	workloads = (b.held + b.each - 1) / b.each
	for i := range workloads {
		if err := b.Push(ctx, b.Image(fmt.Sprint("app-", i))); err != nil {
			return 0, err
		}
	}
	before, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return 0, err
	}
	wanted := 0
	for i := range workloads {
		name, size := fmt.Sprint("app-", i), min(b.each, b.held-i*b.each)
		d := ground.Deployment(b.Name, name, b.Image(name), int32(size))
		d.Spec.Template.Spec = spec(b.Image(name))
		if err := b.Create(ctx, d); err != nil {
			return 0, err
		}
		wanted += size
		// The next Deployment is created while the last few pods of this one appear.
		if err := pods.await(ctx, "pods to be held", func(held, _ int) bool { return held >= wanted-size/10 }); err != nil {
			return 0, err
		}
	}
	if err := pods.await(ctx, "all pods to be held", func(held, _ int) bool { return held == b.held }); err != nil {
		return 0, err
	}
	holding, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return 0, err
	}
	b.show("holding", before, holding)
	return workloads, nil
}

// release releases all pods. The scheduler is stopped meanwhile, since binding and running pods
// needs far more CPU than releasing them.
func (b *bench) release(ctx context.Context, pods *podCounts) (err error) {
	thaw, err := b.Cluster.FreezeScheduler(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, thaw()) }()
	before, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	if out := b.Kubectl(ctx, "pace", "resume", "budget/"+b.Name, "--reason", "all are held"); out.Code != 0 {
		return fmt.Errorf("resuming: %s", out)
	}
	if err := pods.await(ctx, "all pods to be let go", func(_, went int) bool { return went == b.held }); err != nil {
		return err
	}
	after, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	b.show("letting_go", before, after)
	took := pods.releaseTime()
	b.releaseRate = float64(b.held) / took.Seconds()
	fmt.Printf("released pods=%d seconds=%.1f per_second=%.0f\n", b.held, took.Seconds(), b.releaseRate)
	b.atLeast("releases_per_second", b.releaseRate, minReleases)
	return nil
}

// events prints how many Events Pace has written for pods and for other objects.
func (b *bench) events(ctx context.Context, workloads int) error {
	all, err := b.fast.EventsV1().Events(b.Name).List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("listing Events: %w", err)
	}
	pods, others := 0, 0
	for _, e := range all.Items {
		switch {
		case e.ReportingController != v1alpha1.FieldManager:
		case e.Regarding.Kind == "Pod":
			pods++
		default:
			others++
		}
	}
	fmt.Printf("events workloads=%d of_pods=%d of_workloads=%d\n", workloads, pods, others)
	b.atMost("events_of_pods", float64(pods), 0)
	return nil
}
