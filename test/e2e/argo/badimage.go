//go:build linux

package argo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// abortWithin is two intervals of the health analysis.
const abortWithin = 2 * healthEvery

// badImage rolls out an image that does not exist. The health analysis must abort the rollout, and
// everybody who asks must see the kubelet's own message.
func badImage(ctx context.Context, a argoStage, r *suite.Report) error {
	w, err := a.Witness(ctx)
	if err != nil {
		return err
	}
	err = inOrder(ctx, a.creates(options{steps: gated, health: true}, 1),
		a.says(1, []string{"state=failed", ": not found"}, "rollout", rolloutArg, "--allow-missing", "--image", "c0="+missingImage(a)))
	if err != nil {
		return err
	}
	f, err := a.awaitAborted(ctx, w, r)
	if err != nil {
		return err
	}
	all, err := a.measurements(ctx)
	if err != nil {
		return err
	}
	toldWords, aborts := false, 0
	for _, m := range all {
		if m.phase != "Failed" {
			continue
		}
		aborts++
		var answer struct{ Decision, Reason, Message string }
		if err := json.Unmarshal([]byte(m.value), &answer); err != nil {
			return fmt.Errorf("a measurement is %+v: %w", m, err)
		}
		if answer.Decision == "abort" && answer.Reason == "ImageFailing" && strings.Contains(answer.Message, f.message) {
			toldWords = true
		}
	}
	if !toldWords || aborts != 1 {
		return fmt.Errorf("want one measurement to abort by the kubelet's words %q: %+v", f.message, all)
	}
	return a.checkFailureTold(ctx, f)
}

// aborting returns a policy that aborts rollouts of bad images.
func aborting() *v1alpha1.PacePolicySpec {
	return &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Rollouts: &v1alpha1.Rollouts{AbortBadImage: true}}
}

// badImageByPolicy rolls out an image that does not exist in a Rollout without an analysis. The
// controller must abort it.
func badImageByPolicy(ctx context.Context, a argoStage, r *suite.Report) error {
	w, err := a.Witness(ctx)
	if err != nil {
		return err
	}
	if err := inOrder(ctx, a.creates(options{steps: notGated}, 1), a.updates(missingImage(a))); err != nil {
		return err
	}
	f, err := a.awaitAborted(ctx, w, r)
	if err != nil {
		return err
	}
	if all, err := a.measurements(ctx); err != nil || len(all) > 0 {
		return fmt.Errorf("want no analysis to have aborted it: %+v (%w)", all, err)
	}
	return a.checkFailureTold(ctx, f)
}

// missingImage returns an image that does not exist.
func missingImage(a argoStage) string { return a.Host.Name() + "/web:typo" }

// failure is the message of a failed pull, and when a pod first showed it.
type failure struct {
	seenAt  time.Time
	message string
}

// awaitAborted waits until the Rollout is aborted. It returns an error if that took longer than
// abortWithin from the first failed pull, or if the old revision does not serve as before.
func (a argoStage) awaitAborted(ctx context.Context, w *stage.Witness, r *suite.Report) (failure, error) {
	if err := a.await(ctx, "the rollout to be aborted", func(s state) bool { return s.aborted && s.phase == "Degraded" }); err != nil {
		return failure{}, err
	}
	s, err := a.readState(ctx)
	if err != nil {
		return failure{}, err
	}
	f, err := a.firstFailure(ctx, w)
	if err != nil {
		return failure{}, err
	}
	took := s.abortedAt.Sub(f.seenAt)
	r.Note("aborted_after", took)
	if s.abortedAt.IsZero() || took > abortWithin {
		return f, fmt.Errorf("aborted at %s, %s after the first pull had failed, want %s at most", s.abortedAt, took, abortWithin)
	}
	n, err := a.countReady(ctx, s.stable)
	if err == nil && n != stage.Nodes {
		err = fmt.Errorf("%d pods of the stable revision serve, want %d", n, stage.Nodes)
	}
	return f, err
}

// firstFailure returns the first failed pull with the message of the kubelet's Event, which may
// come later.
func (a argoStage) firstFailure(ctx context.Context, w *stage.Witness) (failure, error) {
	const notFound = ": not found"
	told, err := w.Sights(func(s stage.Sight) bool { return strings.Contains(s.Message, notFound) })
	if err != nil || len(told) == 0 {
		return failure{}, errors.Join(err, fmt.Errorf("%d pods told that their image is %q", len(told), notFound))
	}
	first := failure{seenAt: told[0].At}
	err = stage.Poll(ctx, "a kubelet's Event of the failed pull", func(ctx context.Context) (bool, string, error) {
		var list corev1.EventList
		err := a.Client.List(ctx, &list, client.InNamespace(a.Name))
		for _, e := range list.Items {
			_, words, failed := strings.Cut(e.Message, `Failed to pull image "`+missingImage(a)+`": `)
			if failed && strings.Contains(words, notFound) {
				first.message = strings.TrimSpace(words)
				return true, "", nil
			}
		}
		return false, fmt.Sprintf("%d Events", len(list.Items)), err
	})
	return first, err
}

// checkFailureTold returns an error unless the kubelet's message is in an Event on the Rollout and
// in `explain`.
func (a argoStage) checkFailureTold(ctx context.Context, f failure) error {
	err := stage.Poll(ctx, "an Event on the rollout with the kubelet's words", func(ctx context.Context) (bool, string, error) {
		out := a.Kubectl(ctx, "get", "events.v1.events.k8s.io", "-n", a.Name, "--field-selector", "regarding.kind=Rollout,reason=ImageFailing", "-o", "jsonpath={.items[*].note}")
		return strings.Contains(out.Stdout, f.message), out.String(), nil
	})
	if err != nil {
		return err
	}
	return a.reads(0, []string{"ABORTED  ImageFailing", f.message}, "explain", rolloutArg)(ctx)
}
