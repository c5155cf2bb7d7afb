// Package pulled reads the Events that a kubelet writes about an image pull: that it began, how long it took, how long it
// was queued on the node, and how large the image is.
//
// Anybody who may create Events in a namespace can write such a message. The package bounds what it returns, but it
// cannot tell whether a message is true.
package pulled

import (
	"regexp"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Reason is the reason of the Event. Kubelets also use it for images that were already present on the node.
const Reason = "Pulled"

// Report is what a kubelet says about one successful pull.
type Report struct {
	// Image is the reference as the kubelet wrote it. It is printable ASCII, but not necessarily a valid reference.
	Image string
	// Took is how long the container runtime needed to download and unpack the image.
	Took time.Duration
	// Queued is how long the pull waited for other pulls on the node before it began.
	Queued time.Duration
	// Bytes is the size of the whole image, including layers that the node already had. It is 0 if unknown.
	Bytes int64
}

// No real pull exceeds these bounds. They keep a forged Event from overflowing a sum or costing much to read.
const (
	maxMessage  = 2048
	maxDuration = 24 * time.Hour
	maxBytes    = 1 << 40
)

// message matches what pkg/kubelet/images/image_manager.go writes. The prefix is added by client-go when a pod has ten
// similar Events within ten minutes. The end is open, so that a later kubelet may append to the message.
var message = regexp.MustCompile(`^(?:\(combined from similar events\): )?` +
	`Successfully pulled image "([!#-~]+)" in ([0-9a-zµ.]+) \(([0-9a-zµ.]+) including waiting\)` +
	`(?:\. Image size: (\d+) bytes)?`)

// Read returns the pull that an Event reports. It returns false for all other Events, including those about an image
// that was already present, and for durations that no pull has.
func Read(e *corev1.Event) (Report, bool) {
	if e.Reason != Reason || len(e.Message) > maxMessage {
		return Report{}, false
	}
	match := message.FindStringSubmatch(e.Message)
	if match == nil {
		return Report{}, false
	}
	took, tookErr := time.ParseDuration(match[2])
	total, totalErr := time.ParseDuration(match[3])
	if tookErr != nil || totalErr != nil || max(took, total) > maxDuration {
		return Report{}, false
	}
	size, err := strconv.ParseInt(match[4], 10, 64)
	if err != nil || size > maxBytes {
		size = 0
	}
	return Report{Image: match[1], Took: took, Queued: max(total-took, 0), Bytes: size}, true
}

// startMessage is also from pkg/kubelet/images/image_manager.go.
var startMessage = regexp.MustCompile(`^(?:\(combined from similar events\): )?Pulling image "([!#-~]+)"`)

// Started returns the image whose pull an Event announces. Kubelets write that Event before the pull enters their queue.
func Started(e *corev1.Event) (image string, ok bool) {
	match := startMessage.FindStringSubmatch(e.Message)
	if e.Reason != "Pulling" || match == nil {
		return "", false
	}
	return match[1], true
}
