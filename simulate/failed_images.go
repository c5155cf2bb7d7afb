package simulate

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// failedImagesOf returns the missing and denied images that pods waited for in a run, sorted by name.
func failedImagesOf(spec *scenario.Spec, out *model.Outcome) (all []report.FailedImage) {
	for failed := range out.FailedImages {
		reason := report.ImageMissing
		if failed.Cause == model.Denied {
			reason = report.PullDenied
		}
		all = append(all, report.FailedImage{Image: spec.Images[failed.Image].Name, Reason: reason})
	}
	slices.SortFunc(all, func(a, b report.FailedImage) int {
		return cmp.Or(cmp.Compare(a.Image, b.Image), cmp.Compare(a.Reason, b.Reason))
	})
	return all
}

// faultAdvice says what to do about faults. A pre-pull fails like any other pull while an image is missing or denied, so it is
// advised only if other faults are to blame. waitedFor has the images that pods are known to have waited for.
func faultAdvice(faults []scenario.Fault, waitedFor []report.FailedImage) string {
	var declared, met []report.FailedImage
	hasOtherFaults := false
	for _, f := range faults {
		if f.ImageFailure == nil {
			hasOtherFaults = true
			continue
		}
		image := report.FailedImage{Image: f.ImageFailure.Image, Reason: report.ImageFailure(f.ImageFailure.Mode)}
		if slices.Contains(declared, image) {
			continue
		}
		declared = append(declared, image)
		if slices.Contains(waitedFor, image) {
			met = append(met, image)
		}
	}
	switch {
	case len(met) > 0:
		return report.ImageAdvice(met)
	case hasOtherFaults:
		return tryBaking
	}
	return report.ImageAdvice(declared) // a policy may hold pods back, so that none of them tries the pull
}
