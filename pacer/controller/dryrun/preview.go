package dryrun

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Unfaithful says why a pre-pull pod that was admitted proves nothing.
const Unfaithful = "admission gives the pre-pull pod other images, pull policies or pull secrets than the replacement"

// Previewer answers the requests of the tracker. It is safe for concurrent use.
type Previewer struct {
	Client client.Client
	// Live reads Services, PodDisruptionBudgets and whole pods, which are in no cache.
	Live client.Reader
}

// Preview returns an error only if asking again may help. The preview then has at most a rejection.
func (p Previewer) Preview(ctx context.Context, request ruleset.PreviewRequest) (ruleset.Preview, error) {
	preview, err := p.previewReplacement(ctx, request)
	switch {
	case refusal.Is(err): // a webhook is down, and would fail the real request too
		return ruleset.Preview{Rejection: err.Error()}, fmt.Errorf("creating a replacement as a dry run: %w", err)
	case err != nil:
		return ruleset.Preview{}, fmt.Errorf("creating a replacement as a dry run: %w", err)
	case preview.Guessed:
		return preview, nil
	}
	if err := p.findForm(ctx, request, &preview); err != nil && !refusal.IsFinal(err) {
		return ruleset.Preview{Rejection: preview.Rejection}, fmt.Errorf("creating a pre-pull pod as a dry run: %w", err)
	}
	return preview, nil
}

func (p Previewer) previewReplacement(ctx context.Context, request ruleset.PreviewRequest) (ruleset.Preview, error) {
	preview := request.Guess()
	if request.Written == nil {
		return preview, nil
	}
	admission, err := Admit(ctx, p.Client, request.Written)
	switch {
	case err != nil:
		return preview, err
	case admission.Pod != nil:
		preview = ruleset.Preview{Pod: admission.Pod}
	case preview.Guessed:
		preview.NoPrePull = "the dry run of the replacement was rejected: " + admission.Rejection.Error()
	}
	if request.SameTemplate {
		return preview, nil
	}
	isCaused, err := admission.IsCausedByRelease(ctx, p.Client, request.Written, func() (*corev1.Pod, error) {
		var whole corev1.Pod // the cache has only a part of it
		return &whole, p.Live.Get(ctx, client.ObjectKeyFromObject(request.Kept), &whole)
	})
	if isCaused {
		preview.Rejection = admission.Rejection.Error()
	}
	return preview, err
}

// findForm gives a preview the plainest form in which its pre-pull pod is admitted and faithful.
func (p Previewer) findForm(ctx context.Context, request ruleset.PreviewRequest, preview *ruleset.Preview) (err error) {
	pod := request.PrePullPod(&preview.Pod.Spec)
	if len(pod.Spec.Containers) == 0 {
		return nil
	}
	podLabels := func() []map[string]string {
		like := &corev1.Pod{Spec: request.Kept.Spec}
		like.Namespace = request.Kept.Namespace
		like.Labels = cmp.Or(request.Written, request.Kept).Labels
		return workload.LabelsForPullPods(ctx, p.Live, like, request.Selector)
	}
	for form := range pullpod.Forms(podLabels) {
		preview.Form = form
		err = p.try(ctx, pod, request.Written, preview)
		switch {
		case preview.Verified:
			preview.NoPrePull = ""
			return nil
		case err == nil:
			preview.NoPrePull = Unfaithful
		case !refusal.IsFinal(err), exceedsQuota(err):
			return err
		}
	}
	return err
}

// try creates a pre-pull pod in the form of a preview as a dry run. If admission rewrites its images, it tries other spellings.
func (p Previewer) try(ctx context.Context, pod, written *corev1.Pod, preview *ruleset.Preview) error {
	admit := func() (*corev1.Pod, error) {
		admitted, err := pullpod.CreateUrgent(ctx, client.NewDryRunClient(p.Client), preview.Form.Apply(pod))
		preview.Verified = err == nil && ruleset.PullsAlike(&admitted.Spec, &preview.Pod.Spec)
		return admitted, err
	}
	admitted, err := admit()
	if err != nil || preview.Verified {
		return err
	}
	guessed := spellingsBeforeRewrite(pod, admitted)
	for _, images := range []map[string]string{guessed, withTemplateSpellings(guessed, written, preview.Pod)} {
		if len(images) > 0 && !preview.Verified {
			preview.Form.Images = images
			_, err = admit()
		}
	}
	return err
}
