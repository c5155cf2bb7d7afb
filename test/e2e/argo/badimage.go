//go:build linux

package argo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// abortWithin is two intervals of the health analysis.
const abortWithin = 2 * healthEvery

// notFound ends the kubelet's message for a missing tag, and for an image of another platform.
const notFound = ": not found"

// badImage is an image that cannot be pulled.
type badImage struct {
	tag string
	// platform is the only one that the image is pushed for. Empty: it is not pushed.
	platform string
	// doubtedFor is how long its pulls must fail before they show that the image is at fault.
	doubtedFor time.Duration
}

// mistyped is a tag that does not exist. The stage's registry may be a cache that can fetch nothing now, so its "not
// found" counts after a minute in which it served another new image: see docs/integrations/argo-rollouts.md.
func mistyped() badImage { return badImage{tag: "typo", doubtedFor: time.Minute} }

// otherPlatform is an image for no node of the cluster. The first pull shows that.
func otherPlatform() badImage { return badImage{tag: "mainframe", platform: "linux/s390x"} }

func (b badImage) name(a argoStage) string { return a.Host.Name() + "/web:" + b.tag }

// abortedByAnalysis rolls the image out. The health analysis must abort the rollout, and everybody
// who asks must see the kubelet's own message.
func (b badImage) abortedByAnalysis(ctx context.Context, a argoStage, r *suite.Report) error {
	message, err := b.rollOut(ctx, a, r, a.creates(options{steps: gated, health: true}, 1),
		a.givesUpOn(b.name(a)))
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
		if answer.Decision == "abort" && answer.Reason == "ImageFailing" && strings.Contains(answer.Message, message) {
			toldWords = true
		}
	}
	if !toldWords || aborts != 1 {
		return fmt.Errorf("want one measurement to abort by the kubelet's words %q: %+v", message, all)
	}
	return a.checkFailureTold(ctx, message)
}

// givesUpOn follows the rollout of a bad image. The command ends as soon as it sees the proof, or else the abort that follows from it.
func (a argoStage) givesUpOn(image string) action {
	return func(ctx context.Context) error {
		out := a.Kubectl(ctx, "pace", "rollout", rolloutArg, "-n", a.Name, "--allow-missing", "--image", "c0="+image)
		if out.Code == plugin.ExitPaused {
			return out.Tells(plugin.ExitPaused, "state=paused", "reason=ImageFailing", notFound)
		}
		return out.Tells(plugin.ExitError, "state=failed", notFound)
	}
}

// abortedWithoutProof rolls out a missing tag while the registry serves nothing else, so the image is never proven bad. The health analysis
// must abort once all new pods have failed for pauseOn.window.
func abortedWithoutProof(ctx context.Context, a argoStage, r *suite.Report) error {
	b := mistyped()
	if err := inOrder(ctx, a.creates(options{steps: gated, health: true}, 1), a.updates(b.name(a))); err != nil {
		return err
	}
	began := time.Now()
	err := inOrder(ctx,
		a.reads(0, []string{notFound}, "explain", rolloutArg),
		a.reads(3, []string{"abort or undo the Argo Rollout"}, "doctor", rolloutArg))
	if err := errors.Join(err, a.await(ctx, "the rollout to be aborted", func(s state) bool { return s.aborted })); err != nil {
		return err
	}
	s, err := a.readState(ctx)
	if err != nil {
		return err
	}
	took := s.abortedAt.Sub(began)
	r.Note("aborted_after", took.Round(time.Second))
	if took < failingWindow-time.Second { // Argo stores whole seconds
		return fmt.Errorf("aborted after %s, before the pods had failed for %s", took, failingWindow)
	}
	if n, err := a.countReady(ctx, s.stable); err != nil || n != stage.Nodes {
		return errors.Join(err, fmt.Errorf("%d pods of the stable revision serve, want %d", n, stage.Nodes))
	}
	return nil
}

// failingWindow is the pauseOn.window of the policy that givingUpSoon returns.
const failingWindow = 45 * time.Second

func givingUpSoon() *v1alpha1.PacePolicySpec {
	return &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PauseOn: &v1alpha1.PauseOn{Window: &metav1.Duration{Duration: failingWindow}}}
}

// aborting returns a policy that aborts rollouts of bad images.
func aborting() *v1alpha1.PacePolicySpec {
	return &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Rollouts: &v1alpha1.Rollouts{AbortBadImage: true}}
}

// abortedByPolicy rolls the image out in a Rollout without an analysis. The controller must abort it.
func (b badImage) abortedByPolicy(ctx context.Context, a argoStage, r *suite.Report) error {
	message, err := b.rollOut(ctx, a, r, a.creates(options{steps: notGated}, 1), a.updates(b.name(a)))
	if err != nil {
		return err
	}
	if all, err := a.measurements(ctx); err != nil || len(all) > 0 {
		return fmt.Errorf("want no analysis to have aborted it: %+v (%w)", all, err)
	}
	return a.checkFailureTold(ctx, message)
}

// rollOut runs the actions that roll the image out, and waits until the Rollout is aborted. It returns the kubelet's
// message, or an error if the abort was too soon or too late, or if the old revision does not serve as before.
func (b badImage) rollOut(ctx context.Context, a argoStage, r *suite.Report, actions ...action) (string, error) {
	w, err := a.Witness(ctx)
	if err == nil && b.platform != "" {
		err = a.Push(ctx, b.name(a), b.platform)
	}
	if err != nil {
		return "", err
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return inOrder(groupCtx, actions...) })
	if b.doubtedFor > 0 {
		group.Go(func() error { return a.serveAnotherImage(groupCtx, w) })
	}
	if err := group.Wait(); err != nil {
		return "", err
	}
	if err := a.await(ctx, "the rollout to be aborted", func(s state) bool { return s.aborted && s.phase == "Degraded" }); err != nil {
		return "", err
	}
	s, err := a.readState(ctx)
	if err == nil {
		err = b.checkAbortedAt(s.abortedAt, w, r)
	}
	if err != nil {
		return "", err
	}
	if n, err := a.countReady(ctx, s.stable); err != nil || n != stage.Nodes {
		return "", errors.Join(err, fmt.Errorf("%d pods of the stable revision serve, want %d", n, stage.Nodes))
	}
	return a.kubeletMessage(ctx, b.name(a))
}

func saysNotFound(s stage.Sight) bool { return strings.Contains(s.Message, notFound) }

// serveAnotherImage deploys a new image of the stage's registry once a pull has failed.
func (a argoStage) serveAnotherImage(ctx context.Context, w *stage.Witness) error {
	err := stage.Poll(ctx, "a pull to fail", func(context.Context) (bool, string, error) {
		failed, err := w.Sights(saysNotFound)
		return len(failed) > 0, "none has", err
	})
	if err == nil {
		err = a.Deploy(ctx, "other", 1)
	}
	if err != nil {
		return err
	}
	return a.Await(ctx, "other")
}

// checkAbortedAt returns an error if the Rollout was aborted while there was doubt, or later than abortWithin after
// the first pull that failed beyond doubt.
func (b badImage) checkAbortedAt(abortedAt time.Time, w *stage.Witness, r *suite.Report) error {
	failed, err := w.Sights(saysNotFound)
	if err != nil || len(failed) == 0 {
		return errors.Join(err, fmt.Errorf("%d pods told that their image is %q", len(failed), notFound))
	}
	doubtEnds := failed[0].At.Add(b.doubtedFor)
	shown := slices.IndexFunc(failed, func(s stage.Sight) bool {
		return b.doubtedFor == 0 || s.Waiting == "ErrImagePull" && !s.At.Before(doubtEnds)
	})
	r.Note("aborted_after", abortedAt.Sub(failed[0].At))
	// Argo stores whole seconds.
	if shown < 0 || abortedAt.Before(doubtEnds.Add(-time.Second)) {
		return fmt.Errorf("aborted at %s, before a pull failed at %s or later: %+v", abortedAt, doubtEnds, failed)
	}
	if took := abortedAt.Sub(failed[shown].At); took > abortWithin {
		return fmt.Errorf("aborted at %s, %s after a pull had shown that the image is at fault, want %s at most", abortedAt, took, abortWithin)
	}
	return nil
}

// kubeletMessage waits for the kubelet's Event of a failed pull of an image, and returns its message.
func (a argoStage) kubeletMessage(ctx context.Context, image string) (message string, err error) {
	err = stage.Poll(ctx, "a kubelet's Event of the failed pull", func(ctx context.Context) (bool, string, error) {
		var list corev1.EventList
		err := a.Client.List(ctx, &list, client.InNamespace(a.Name))
		for _, e := range list.Items {
			_, words, failed := strings.Cut(e.Message, `Failed to pull image "`+image+`": `)
			if failed && strings.Contains(words, notFound) {
				message = strings.TrimSpace(words)
				return true, "", nil
			}
		}
		return false, fmt.Sprintf("%d Events", len(list.Items)), err
	})
	return message, err
}

// checkFailureTold returns an error unless the kubelet's message is in an Event on the Rollout and
// in `explain`.
func (a argoStage) checkFailureTold(ctx context.Context, message string) error {
	err := stage.Poll(ctx, "an Event on the rollout with the kubelet's words", func(ctx context.Context) (bool, string, error) {
		out := a.Kubectl(ctx, "get", "events.v1.events.k8s.io", "-n", a.Name, "--field-selector", "regarding.kind=Rollout,reason=ImageFailing", "-o", "jsonpath={.items[*].note}")
		return strings.Contains(out.Stdout, message), out.String(), nil
	})
	if err != nil {
		return err
	}
	return a.reads(0, []string{"ABORTED  ImageFailing", message}, "explain", rolloutArg)(ctx)
}
