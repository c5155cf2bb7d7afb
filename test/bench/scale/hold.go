//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/ground"
)

// holdAndRelease makes pods of many workloads wait for a paused account, and then resumes it.
func (b *bench) holdAndRelease(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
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
	if err := b.hold(ctx, pods); err != nil {
		return err
	}
	if err := b.release(ctx, pods); err != nil {
		return err
	}
	return b.events(ctx)
}

func (b *bench) workloads() int { return (b.held + b.each - 1) / b.each }

func workloadName(i int) string { return fmt.Sprint("app-", i) }

// hold creates the pods that wait, and compares the webhooks and the turns meanwhile.
func (b *bench) hold(ctx context.Context, pods *podCounts) (err error) {
	for i := range b.workloads() {
		if err := b.Push(ctx, b.Image(workloadName(i))); err != nil {
			return err
		}
	}
	if b.baseline != "" {
		proxying, stop := context.WithCancel(ctx)
		defer stop()
		if err := b.startBaseline(proxying); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, b.stopBaseline(ctx)) }()
	}
	if b.favour {
		// Otherwise the time that the caller waits for a processor would hide the differences between the webhooks.
		if err := ground.FavourSelf(); err != nil {
			return err
		}
	}
	if err := b.addWorkload(ctx, pods, 0); err != nil {
		return err
	}
	sibling, err := b.fast.CoreV1().Pods(b.Name).Get(ctx, pods.someHeld(1)[0], metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("reading a held pod: %w", err)
	}
	err = b.phase(ctx, "holding", func() error {
		return b.compareTurns(ctx, func() error { return b.compareCreations(ctx, pods, sibling) })
	})
	if err != nil {
		return err
	}
	return b.phase(ctx, "deleting", func() error { return b.compareDeletions(ctx, sibling) })
}

// addWorkload creates a Deployment, and returns while its last few pods appear.
func (b *bench) addWorkload(ctx context.Context, pods *podCounts, i int) error {
	name, size := workloadName(i), min(b.each, b.held-i*b.each)
	d := ground.Deployment(b.Name, name, b.Image(name), int32(size))
	d.Spec.Template.Spec = spec(b.Image(name))
	if err := b.Create(ctx, d); err != nil {
		return err
	}
	return pods.await(ctx, "pods to be held", func(held, _ int) bool { return held >= i*b.each+size-size/10 })
}

// compareTurns compares the turns of the leader and of the baseline while do runs.
func (b *bench) compareTurns(ctx context.Context, do func() error) error {
	if b.baseline == "" {
		return do()
	}
	leader, errLeader := measure.LookAt(ctx, b.Lab, b.leader)
	baseline, errBaseline := measure.LookAt(ctx, b.Lab, baselinePod)
	if err := errors.Join(errLeader, errBaseline, do()); err != nil {
		return err
	}
	leaderAfter, errLeader := measure.LookAt(ctx, b.Lab, b.leader)
	baselineAfter, errBaseline := measure.LookAt(ctx, b.Lab, baselinePod)
	if err := errors.Join(errLeader, errBaseline); err != nil {
		return err
	}
	show("holding of=leader", leader, leaderAfter)
	show("holding of=baseline", baseline, baselineAfter)
	ratio := leaderAfter.MeanTurn(leader) / baselineAfter.MeanTurn(baseline)
	fmt.Printf("compared turns with=baseline mean_ratio=%.2f\n", ratio)
	b.AtMost("mean turn / that of the baseline", ratio, maxOfBaseline)
	return nil
}

// compareCreations calls the webhooks for new pods while the other Deployments are created. The API server's own calls come on top,
// but not for the baseline.
func (b *bench) compareCreations(ctx context.Context, pods *podCounts, sibling *corev1.Pod) error {
	creations, err := measure.Webhook(ctx, b.Lab, "pods", b.leader, measure.Creation(sibling, v1alpha1.Gate))
	if err != nil {
		return err
	}
	create := func() error {
		for i := 1; i < b.workloads(); i++ {
			if err := b.addWorkload(ctx, pods, i); err != nil {
				return err
			}
		}
		return pods.await(ctx, "all pods to be held", func(held, _ int) bool { return held == b.held })
	}
	return b.compareWebhooks(ctx, "holding", create, sibling, creations)
}

// compareWebhooks interleaves calls of the leader with calls that create a sibling, of the baseline and of a webhook that answers at
// once. The baseline has no webhook for deletions, so its webhook for new pods is the measure for both.
func (b *bench) compareWebhooks(ctx context.Context, phase string, during func() error, sibling *corev1.Pod, bounded *measure.Calls, others ...*measure.Calls) (err error) {
	creation := measure.Creation(sibling, v1alpha1.Gate)
	instant := measure.Instant(ctx, creation)
	all := append([]*measure.Calls{instant, bounded}, others...)
	var baseline *measure.Calls
	if b.baseline != "" {
		if baseline, err = measure.Webhook(ctx, b.Lab, "baseline", baselinePod, creation); err != nil {
			return err
		}
		all = append(all, baseline)
	}
	if err := measure.Interleave(ctx, during, all...); err != nil {
		return err
	}
	for _, calls := range all {
		fmt.Printf("%s webhook=%s %s p50_of_instant=%.1f p99_of_instant=%.1f\n", phase, calls.Name, calls.Times,
			calls.Times.Ratio(instant.Times, 50), calls.Times.Ratio(instant.Times, 99))
	}
	if baseline != nil {
		ratio := bounded.Times.Ratio(baseline.Times, 99)
		fmt.Printf("compared webhook=%s with=baseline p50_ratio=%.2f p99_ratio=%.2f\n", bounded.Name, bounded.Times.Ratio(baseline.Times, 50), ratio)
		b.AtMost("p99 of the webhook for "+bounded.Name+" / that of the baseline", ratio, maxOfBaseline)
	}
	return nil
}
