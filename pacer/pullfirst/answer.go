package pullfirst

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// AnswerWithin is how long a registry may take before it counts as not answering. The API server waits 5 s for the webhook.
	AnswerWithin = 2500 * time.Millisecond
	// AnswerValidFor is how long an answer stands for all deletions that need the image.
	AnswerValidFor = 3 * time.Second
)

// Answer is what a registry answered to a HEAD for the image of a replacement.
type Answer struct {
	// Missing says that the registry does not have the image, and Fails that it answered with a server error or not at all.
	Missing, Fails bool
	// Throttled says that it answered 429 to the account that the kubelet uses.
	Throttled bool
	// Remaining is what that account has left, if Counted says that the registry counts this image and has reported a number.
	Remaining core.Units
	Counted   bool
}

// Risk returns what the answer means for a kubelet that downloads the image, or that has it and only asks again.
//
// A wrong guess of a risk costs a few seconds, because the pre-pull then succeeds. But a refusal is no risk: Pace usually lacks the
// pod's credentials, and would hold every rollout of a private image.
func (a Answer) Risk(downloads bool) Risk {
	switch {
	case a.Missing:
		return ImageMissing
	case a.Fails:
		return RegistryFails
	case a.Throttled, downloads && a.Counted && a.Remaining < quota.MaxPerPull:
		return QuotaShort
	}
	return ""
}
