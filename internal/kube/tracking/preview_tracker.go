package tracking

import (
	"slices"
	"time"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// previewEvery is how often a dry run is repeated during a hold, because the cure may be a change of a ServiceAccount or of an
	// injector, which Pace does not watch.
	previewEvery = 30 * time.Second
	// previewAgainAfter is the pause after a dry run that got no answer.
	previewAgainAfter = 2 * time.Second
)

// previewTracker asks what replaces the kept pods and whether its images are served, once for all holds of a revision.
type previewTracker struct {
	pods     *podState
	policies *policyState

	byKey map[ruleset.ReplacementKey]*trackedReplacement
}

// replacementOf returns what is known of a replacement, and asks for a dry run if one is due.
func (t *previewTracker) replacementOf(now time.Time, key ruleset.ReplacementKey, request func() ruleset.PreviewRequest, out *Deletions) *trackedReplacement {
	r := t.byKey[key]
	if r == nil {
		r = &trackedReplacement{key: key, preview: request().Guess()}
		t.byKey[key] = r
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

// previewed implements [Tracker.Previewed].
func (t *previewTracker) previewed(now time.Time, key ruleset.ReplacementKey, preview ruleset.Preview) {
	r := t.byKey[key]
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

// askRegistry asks for a probe if one is due. requested returns the images that the replacement's node would request.
func (t *previewTracker) askRegistry(now time.Time, r *trackedReplacement, kept *trackedPod, requested func() []inspect.Pull, out *Deletions) {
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
	for _, pull := range inspect.Pulls(&kept.object().Spec) {
		running[ruleset.WithoutVersion(string(pull.Image))] = pull.Image
	}
	for _, image := range t.policies.rules.Auditable(&r.preview.Pod.Spec, t.pods.namespace(r.key.Owner.Namespace).labels) {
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

// probed implements [Tracker.Probed].
func (t *previewTracker) probed(now time.Time, key ruleset.ReplacementKey, result ProbeResult) {
	r := t.byKey[key]
	if r == nil {
		return
	}
	if invalid := ruleset.InvalidImage(&r.preview.Pod.Spec); invalid != "" && !r.preview.Guessed {
		result = ProbeResult{Risk: pullfirst.ImageMissing}
	}
	r.probe = result
	r.probedAt = now
}

// tellProbe adds the last probe to the facts of a hold.
func (r *trackedReplacement) tellProbe(now time.Time, d *heldDeletion) {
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

// forgetUnwanted ends a reconcile. The next pod of a StatefulSet may come hours later, and so gets its own dry run.
func (t *previewTracker) forgetUnwanted() {
	for key, r := range t.byKey {
		if !r.wanted {
			delete(t.byKey, key)
		}
		r.wanted = false
		r.searchedInVain = nil
	}
}
