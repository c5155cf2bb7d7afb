package report

// FailedImage is an image that pods could not pull although its registry was up.
type FailedImage struct {
	// Image is the image's name in the scenario.
	Image string `json:"image"`
	// Reason is Missing if the registry does not have the image (404), or Denied if it denies access to the image (403).
	Reason ImageFailure `json:"reason"`
}

// ImageFailure says why the pulls of an image fail.
type ImageFailure string

// The reasons have the names of the modes of a scenario's `imageFailure`.
const (
	ImageMissing ImageFailure = "Missing"
	PullDenied   ImageFailure = "Denied"
)

// RegistryFailed reports whether pods waited for a registry that was down or failing, and not only for missing or denied images.
func (p Policy) RegistryFailed() bool { return p.Waits[ForRegistry] > p.FailedImageSeconds }

// imageFailures names the missing and the denied images, in one clause for each reason.
func imageFailures(images []FailedImage) (clauses []string) {
	switch missing, count := imagesThatAre(ImageMissing, images); {
	case count == 1:
		clauses = append(clauses, missing+" is missing from its registry")
	case count > 1:
		clauses = append(clauses, missing+" are missing from their registries")
	}
	if denied, count := imagesThatAre(PullDenied, images); count > 0 {
		clauses = append(clauses, "access to "+denied+" is denied")
	}
	return clauses
}

// ImageAdvice says how to make the pulls of missing and denied images succeed, as the Advice of a [Trial].
func ImageAdvice(images []FailedImage) string {
	missing, missingCount := imagesThatAre(ImageMissing, images)
	denied, deniedCount := imagesThatAre(PullDenied, images)
	push := "push " + missing + ", or correct the tag in the workload"
	grant := "renew the pull secret for " + denied + ", or grant it access"
	switch {
	case deniedCount == 0:
		return push
	case missingCount == 0:
		return grant
	}
	return push + ". Also " + grant
}

// imagesThatAre names the images that fail for one reason, such as "the images api, db", and counts them.
func imagesThatAre(reason ImageFailure, images []FailedImage) (text string, count int) {
	var names []string
	for _, image := range images {
		if image.Reason == reason {
			names = append(names, image.Image)
		}
	}
	if len(names) == 1 {
		return "the image " + names[0], 1
	}
	return "the images " + few(names, 3), len(names)
}
