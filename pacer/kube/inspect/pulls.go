package inspect

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/redact"
)

// StartedImages returns the images that containers of a pod started from, sorted.
func StartedImages(p *corev1.Pod) []core.Image {
	var images []core.Image
	EachContainer(p, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if image, _, ok := NormalImage(c.Image); ok && hasStarted(s) {
			images = append(images, image)
		}
	})
	slices.Sort(images)
	return slices.Compact(images)
}

// PullFailure is a container that waits because a pull failed.
type PullFailure struct {
	Container string
	// Image could not be pulled: that of the container or of a volume. Host is its registry. Both
	// are empty if the reference is invalid.
	Image core.Image
	Host  string
	// Reason and Message are those of the kubelet. The message may quote a registry, so anybody may
	// have written it. It has passed [TruncateMessage].
	Reason, Message string
	// Attempt says that the status tells of an attempt, and not of the back-off after it.
	Attempt bool
	// Unproven says that the cause is no evidence about the registry: it is from an Event, it may be about another image, or
	// the name of the image reads like it.
	Unproven bool
	feedback.Failure
}

// ThrottledBy reports whether the registry is known to have answered the pull with 429.
func (f PullFailure) ThrottledBy(host string) bool {
	return f.Host == host && f.Class == feedback.Throttled && !f.Unproven
}

// MaxMessage is how many bytes we keep of a kubelet's message.
const MaxMessage = 1024

// pullReasons are the reasons why a container waits after a failed pull. Source:
// pkg/kubelet/images/types.go of kubelet 1.37. RegistryUnavailable and SignatureValidationFailed
// used to come from the runtime.
var pullReasons = map[string]bool{
	"ErrImagePull": true, "ImagePullBackOff": true, "RegistryUnavailable": true, "SignatureValidationFailed": true,
	"ImageInspectError": true, "ErrImageNeverPull": true, "InvalidImageName": true,
}

// PullFails reports whether the last pull of a container failed.
func PullFails(p *corev1.Pod) (fails bool) {
	EachContainer(p, func(_ *corev1.Container, s *corev1.ContainerStatus) {
		fails = fails || s != nil && s.State.Waiting != nil && pullReasons[s.State.Waiting.Reason]
	})
	return fails
}

// ShowsFailedAttempt reports whether the status of a container tells of a failed pull, and not yet of the back-off after it.
func ShowsFailedAttempt(p *corev1.Pod) (shows bool) {
	EachContainer(p, func(_ *corev1.Container, s *corev1.ContainerStatus) {
		if s != nil && s.State.Waiting != nil && s.State.Waiting.Reason != "ImagePullBackOff" {
			shows = shows || pullReasons[s.State.Waiting.Reason]
		}
	})
	return shows
}

// Failing returns the containers of a pod whose last pull failed, in the order in which they start:
// init containers and sidecars, containers, ephemeral containers. A container that ran before
// counts too if its restart needs a pull.
func Failing(p *corev1.Pod) []PullFailure {
	var failures []PullFailure
	visit := func(name, ref string, s *corev1.ContainerStatus) {
		if s == nil || s.State.Waiting == nil || !pullReasons[s.State.Waiting.Reason] {
			return
		}
		w := s.State.Waiting
		f := PullFailure{Container: name, Reason: w.Reason, Message: TruncateMessage(w.Message), Attempt: w.Reason != "ImagePullBackOff"}
		f.Image, f.Host, _ = NormalImage(failedReference(p, w.Message, ref))
		f.Failure = feedback.Classify(w.Reason, `image "`+string(f.Image)+`": `+w.Message, f.Host) // not all messages name it
		f.Unproven = isUnproven(p, ref, s, f.Image, f.Class)
		failures = append(failures, f)
	}
	EachContainer(p, func(c *corev1.Container, s *corev1.ContainerStatus) { visit(c.Name, c.Image, s) })
	for _, c := range p.Spec.EphemeralContainers {
		visit(c.Name, c.Image, StatusOf(p.Status.EphemeralContainerStatuses, c.Name))
	}
	return failures
}

// failedReference returns the image that a message is about: that of the container, or of an image
// volume that it mounts. Kubelets report the pull of a volume in the status of the container.
func failedReference(p *corev1.Pod, message, containerImage string) string {
	for _, user := range ImageUsers(&corev1.PodSpec{Containers: []corev1.Container{{Image: containerImage}}, Volumes: p.Spec.Volumes}) {
		if strings.Contains(message, `"`+user.Image+`"`) {
			return user.Image
		}
	}
	return containerImage
}

// TruncateMessage shortens a message to its beginning and its end, where the cause is. It removes credentials first:
// runtimes quote the signed URLs of layers, and proxies the headers of a request.
func TruncateMessage(message string) string {
	message = redact.Answer(message)
	if len(message) <= MaxMessage {
		return message
	}
	const head = MaxMessage / 2
	return message[:head] + " ... " + message[len(message)-(MaxMessage-head-5):]
}

// failedPull matches how kubelets report a failed pull. The runtime itself pulls the image of a
// pod's sandbox. Source: pkg/kubelet/images/image_manager.go of kubelet 1.37.
var failedPull = regexp.MustCompile(`^Failed to (?:pull image|inspect image|apply default image tag) "([^"]*)|sandbox image(?: "([^"]*))?`)

// FailedPull returns the image whose pull failed, if an Event of a kubelet is about that.
func FailedPull(reason, message string) (image string, ok bool) {
	match := failedPull.FindStringSubmatch(message)
	if match == nil || !slices.Contains([]string{"Failed", "InspectFailed", "FailedCreatePodSandBox"}, reason) {
		return "", false
	}
	return match[1] + match[2], true
}

// Quoted returns what a message says after some words, up to the next quotation mark.
func Quoted(message, before string) string {
	_, rest, _ := strings.Cut(message, before)
	text, _, _ := strings.Cut(rest, `"`)
	return text
}

// ContainerIn returns the container that an Event is about, by a path such as
// spec.initContainers{NAME}. Empty: none.
func ContainerIn(fieldPath string) string {
	_, name, _ := strings.Cut(strings.TrimSuffix(fieldPath, "}"), "{")
	return name
}

// EventTimes returns when an Event happened first and last.
func EventTimes(e *corev1.Event) (first, last time.Time) {
	last = e.LastTimestamp.Time
	if e.Series != nil && e.Series.LastObservedTime.After(last) {
		last = e.Series.LastObservedTime.Time
	}
	last = cmp.Or(last, e.EventTime.Time, e.CreationTimestamp.Time)
	return cmp.Or(e.FirstTimestamp.Time, e.EventTime.Time, last), last
}

// RedactErrors removes the secrets from what a kubelet has written into a pod or an Event. It leaves other objects alone.
func RedactErrors(object runtime.Object) {
	switch o := object.(type) {
	case *corev1.Event:
		if o.Type != corev1.EventTypeNormal || o.Reason == "BackOff" {
			o.Message = redact.Answer(o.Message)
		}
	case *eventsv1.Event:
		if o.Type != corev1.EventTypeNormal || o.Reason == "BackOff" {
			o.Note = redact.Answer(o.Note)
		}
	case *corev1.Pod:
		o.Status.Message = redact.Answer(o.Status.Message)
		for _, statuses := range [][]corev1.ContainerStatus{o.Status.InitContainerStatuses, o.Status.ContainerStatuses, o.Status.EphemeralContainerStatuses} {
			for _, s := range statuses {
				if s.State.Waiting != nil {
					s.State.Waiting.Message = redact.Answer(s.State.Waiting.Message)
				}
			}
		}
	}
}
