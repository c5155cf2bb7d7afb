package deletions

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
)

const (
	// previewEvery is how often a dry run is repeated during a hold, because the cure may be a change of a ServiceAccount or of an
	// injector, which Pace does not watch.
	previewEvery = 30 * time.Second
	// previewAgainAfter is the pause after a dry run that got no answer.
	previewAgainAfter = 2 * time.Second
)

// previewReplacement returns what is known of a replacement, and asks for a dry run if one is due. All holds of a revision share it.
func (t *Tracker) previewReplacement(now time.Time, key ruleset.ReplacementKey, request func() ruleset.PreviewRequest, out *Result) *trackedReplacement {
	r := t.previews[key]
	if r == nil {
		r = &trackedReplacement{key: key, preview: request().Guess()}
		t.previews[key] = r
	}
	if now.Before(r.previewDue) {
		out.RecheckAt = quota.Earlier(out.RecheckAt, r.previewDue)
	} else if !r.wanted {
		next := request()
		next.Key = key
		out.Previews = append(out.Previews, next)
	}
	r.wanted = true
	return r
}

// ObservePreview records the answer to a [ruleset.PreviewRequest]. It is zero if the API server gave none.
func (t *Tracker) ObservePreview(now time.Time, key ruleset.ReplacementKey, preview ruleset.Preview) {
	r := t.previews[key]
	if r == nil {
		return
	}
	if preview.Pod != nil || preview.Rejection != "" {
		r.rejection = preview.Rejection
	}
	switch {
	case preview.Pod == nil:
		r.previewDue = now.Add(previewAgainAfter)
		return
	case preview.Rejection != "": // the rollout waits for nothing else
		r.previewDue = now.Add(pullfirst.ProbeEvery)
	default:
		r.previewDue = now.Add(previewEvery)
	}
	pulls := ruleset.PullIdentity(&preview.Pod.Spec)
	// A later rejection takes back nothing that is known. The pre-pull pod itself may have filled the ResourceQuota.
	if r.resolved && preview.Guessed || r.preview.Verified && !preview.Verified && pulls == r.pulls {
		return
	}
	if pulls != r.pulls {
		r.probedAt = time.Time{}
	}
	r.preview = preview
	r.pulls = pulls
	r.images = inspect.Pulls(&preview.Pod.Spec)
	r.resolved = true
}

// requestProbe asks for a probe if one is due. requested returns the images that the replacement's node would request.
func (t *Tracker) requestProbe(now time.Time, r *trackedReplacement, kept Pod, requested func() []inspect.Pull, out *Result) {
	if due := r.probedAt.Add(pullfirst.ProbeEvery); now.Before(due) {
		out.RecheckAt = quota.Earlier(out.RecheckAt, due)
		return
	}
	if slices.ContainsFunc(out.Probes, func(other ProbeRequest) bool { return other.Key == r.key }) {
		return
	}
	request := ProbeRequest{Key: r.key}
	pulls := requested()
	running := map[string]core.Image{}
	for _, pull := range inspect.Pulls(&kept.Object().Spec) {
		running[ruleset.WithoutVersion(string(pull.Image))] = pull.Image
	}
	for _, image := range t.cluster.Rules().Auditable(&r.preview.Pod.Spec, t.namespaceLabels(r.key.Owner.Namespace)) {
		predecessor, sameRepository := running[ruleset.WithoutVersion(string(image.Image))]
		mayBeRewritten := r.preview.Guessed && !sameRepository // like Istio's "auto"
		if mayBeRewritten || !slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return p.Image == image.Image }) {
			continue
		}
		probed := ProbedImage{Image: image}
		if image.Login {
			probed.Running = predecessor
		}
		request.Images = append(request.Images, probed)
	}
	out.Probes = append(out.Probes, request)
}

// ObserveProbe records the answer to a [ProbeRequest].
func (t *Tracker) ObserveProbe(now time.Time, key ruleset.ReplacementKey, result ProbeResult) {
	r := t.previews[key]
	if r == nil {
		return
	}
	if invalid := ruleset.InvalidImage(&r.preview.Pod.Spec); invalid != "" && !r.preview.Guessed {
		result = ProbeResult{Risk: pullfirst.ImageMissing}
	}
	r.probe = result
	r.probedAt = now
}

// applyProbe adds the last probe to the facts of a hold.
func (r *trackedReplacement) applyProbe(now time.Time, d *heldDeletion) {
	d.hold.Facts.Probe = r.probe.Risk
	d.hold.Facts.Probed = now.Sub(r.probedAt) < pullfirst.ProbeEvery
	if !d.hold.Facts.Probed || d.hold.HasFailed() || d.hold.Facts.PrePull == pullfirst.Failed {
		return
	}
	classes := map[pullfirst.Risk]feedback.Class{pullfirst.ImageMissing: feedback.NotFound, pullfirst.RegistryFails: feedback.Reset}
	if class, fails := classes[r.probe.Risk]; fails {
		d.failure = inspect.PullFailure{Image: r.probe.Image, Host: r.probe.Image.Host(), Failure: feedback.Failure{Class: class}}
	}
}

// forgetUnwantedPreviews ends a reconcile. The next pod of a StatefulSet may come hours later, and so gets its own dry run.
func (t *Tracker) forgetUnwantedPreviews() {
	for key, r := range t.previews {
		if !r.wanted {
			delete(t.previews, key)
		}
		r.wanted = false
		r.searchedInVain = nil
	}
}
