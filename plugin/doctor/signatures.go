package doctor

import (
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/shell"
)

// judgeSignature explains a failed verification. A runtime looks for a signature only after it has resolved the image.
func judgeSignature(f failure, fault feedback.Fault) feedback.Fault {
	fault.Cause = "the image exists, but the node's check of its signature failed"
	fault.Remedy = "check with `" + shell.Command("cosign tree %s", f.image) + "` that the image is signed, and that any mirror has the signature too. " +
		"Then sign the image with a key that the nodes trust, or correct the nodes' verification policy"
	if fault.Part == feedback.AtNode {
		fault.Remedy = "other nodes can pull this image, so compare the verification policy, the trusted keys and the mirrors of the failing nodes with theirs"
	}
	return fault
}
