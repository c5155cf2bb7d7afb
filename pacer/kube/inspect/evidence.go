package inspect

// Whoever may create pods chooses the names of their images, can change the image of a running pod, and may run a registry
// that answers with any text. This file separates what a node really met from what a tenant can make it look like.

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/packed"
)

// registryOf returns the registry of an image name as runtimes write it, and whether the name spells it out. A bare image ID
// has no registry. It is much faster than [NormalImage], and does not validate the name.
func registryOf(name string) (host string, explicit bool) {
	name = strings.TrimPrefix(strings.TrimPrefix(name, "docker-pullable://"), "docker://")
	if name == "" || strings.HasPrefix(name, "sha256:") {
		return "", false
	}
	first, _, hasPath := strings.Cut(name, "/")
	if hasPath && (strings.ContainsAny(first, ".:") || first == "localhost") {
		return Host(first), true
	}
	return core.DockerHub, false
}

func isFrom(name, host string) bool {
	own, _ := registryOf(name)
	return own == host
}

// ServedBy reports whether the status of a pod shows that its node has an image from the registry. The spec does not show
// that: after `kubectl set image` it names an image that nobody has pulled.
func ServedBy(p *corev1.Pod, host string) (served bool) {
	EachContainer(p, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if served || s == nil || s.ImageID == "" || !isFrom(c.Image, host) {
			return
		}
		served = s.Image == "" || isFrom(s.Image, host) || (strings.Contains(s.ImageID, "@") && isFrom(s.ImageID, host))
	})
	return served
}

// asRun returns a pod with the images that its containers really have. If the image of a started container is changed, the
// spec is ahead of the node until the pull succeeds, which may be never. last is the previous result for the pod, or nil.
// It returns next itself unless there is such a container.
func asRun(last, next *corev1.Pod) *corev1.Pod {
	if last == nil {
		return next
	}
	inits := keepImages(last.Spec.InitContainers, next.Spec.InitContainers, last.Status.InitContainerStatuses, next.Status.InitContainerStatuses)
	mains := keepImages(last.Spec.Containers, next.Spec.Containers, last.Status.ContainerStatuses, next.Status.ContainerStatuses)
	if inits == nil && mains == nil {
		return next
	}
	p := *next
	if inits != nil {
		p.Spec.InitContainers = inits
	}
	if mains != nil {
		p.Spec.Containers = mains
	}
	return &p
}

// ReferenceAsRun is [asRun] for pods that may be packed.
func ReferenceAsRun(last, next packed.Ref) packed.Ref {
	if last == nil {
		return next
	}
	pod := next.Unpack()
	if running := asRun(last.Unpack(), pod); running != pod {
		return packed.Whole(running)
	}
	return next
}

// keepImages returns a copy of next in which containers that have not got their new image have the last one. It returns nil
// if there are none.
func keepImages(last, next []corev1.Container, lastStatuses, nextStatuses []corev1.ContainerStatus) (kept []corev1.Container) {
	for i := range min(len(last), len(next)) {
		if last[i].Image == next[i].Image {
			continue
		}
		before := StatusOf(lastStatuses, next[i].Name)
		after := StatusOf(nextStatuses, next[i].Name)
		if !hasStarted(after) || hasImage(before, after, next[i].Image) {
			continue
		}
		if kept == nil {
			kept = slices.Clone(next)
		}
		kept[i].Image = last[i].Image
	}
	return kept
}

// hasImage reports whether a container has got the image that its spec was changed to. A runtime reports any one of an image's
// names, so another image ID counts too.
func hasImage(before, after *corev1.ContainerStatus, ref string) bool {
	if after.ImageID == "" {
		return false
	}
	reported, _, _ := NormalImage(after.Image)
	wanted, _, valid := NormalImage(ref)
	replaced := before != nil && before.ImageID != "" && before.ImageID != after.ImageID
	return replaced || (valid && reported == wanted)
}

// isUnproven reports whether the failure in a container's status may be about another registry than that of the failed image,
// or owe its class to that image's name. ref is the image of the container.
func isUnproven(p *corev1.Pod, ref string, s *corev1.ContainerStatus, failed core.Image, class feedback.Class) bool {
	if failed == "" {
		return false // it is charged to nobody
	}
	message := s.State.Waiting.Message
	if named := firstRegistryIn(message); named != "" && named != failed.Host() {
		return true
	}
	host, _ := registryOf(ref)
	if s.ImageID == "" && s.Image != "" && !isFrom(s.Image, host) {
		return true // the image was changed, and the kubelet has not seen that yet
	}
	// The status does not say which image of a container failed. Only the beginning of a back-off is sure to be the kubelet's.
	mixed := slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Image != nil && !isFrom(v.Image.Reference, host) })
	rest, backsOff := strings.CutPrefix(message, `Back-off pulling image "`)
	name, _, _ := strings.Cut(rest, `"`)
	if mixed && !(backsOff && isFrom(name, failed.Host())) {
		return true
	}
	return soundsLike(failed, class)
}

// imageInMessage matches how kubelets, containerd and CRI-O name the image that they could not pull.
var imageInMessage = regexp.MustCompile(`(?:image "|reference "|docker://)([^\s"]+)`)

// firstRegistryIn returns the registry of the first image whose name in a message spells one out, or "". Later names may be
// part of the registry's answer.
func firstRegistryIn(message string) string {
	const mostNames = 4 // a back-off and the error that it quotes have three
	for _, match := range imageInMessage.FindAllStringSubmatch(message, mostNames) {
		if host, explicit := registryOf(match[1]); explicit {
			return host
		}
	}
	return ""
}

// soundsLike reports whether a part of an image's name reads as a failure of the class. Resolvers and registries repeat such
// parts in their errors, as in "lookup toomanyrequests.example.com: no such host".
func soundsLike(image core.Image, class feedback.Class) bool {
	if class == feedback.Unknown {
		return false
	}
	parts := strings.FieldsFunc(string(image), func(r rune) bool { return strings.ContainsRune("/:@", r) })
	return slices.ContainsFunc(parts, func(part string) bool { return feedback.Classify("", "error: "+part, "").Class == class })
}
