package kube

import (
	"slices"
	"strings"
	"unique"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
)

// Host returns the canonical name of a registry host.
func Host(host string) string { return core.RegistryHost(host) }

// NormalImage returns an image in the form in which nodes list it, with its registry. An image with
// a digest has no tag, as the digest alone decides what is pulled. It returns false if the
// reference is invalid. Equal images share memory.
func NormalImage(ref string) (image core.Image, host string, ok bool) {
	named, err := reference.ParseNormalizedNamed(strings.TrimPrefix(ref, "docker-pullable://"))
	if err != nil {
		return "", "", false
	}
	host = Host(reference.Domain(named))
	name := host + "/" + reference.Path(named)
	switch r := reference.TagNameOnly(named).(type) {
	case reference.Digested:
		name += "@" + r.Digest().String()
	case reference.Tagged:
		name += ":" + r.Tag()
	}
	return unique.Make(core.Image(name)).Value(), host, true
}

// Pull is one image that a pod pulls.
type Pull struct {
	Image core.Image `json:"image"`
	Host  string     `json:"-"`
	// Always says that every start asks the registry, even if the node has the image.
	Always bool `json:"always,omitempty"`
}

// Pulls returns the images that a pod pulls, each once: those of init containers, of containers,
// then of image volumes. It leaves out images that are never pulled, and invalid references.
func Pulls(spec *corev1.PodSpec) []Pull {
	var images []Pull
	add := func(ref string, pullPolicy corev1.PullPolicy) {
		image, host, ok := NormalImage(ref)
		if !ok || pullPolicy == corev1.PullNever {
			return
		}
		i := slices.IndexFunc(images, func(p Pull) bool { return p.Image == image })
		if i < 0 {
			i, images = len(images), append(images, Pull{Image: image, Host: host})
		}
		images[i].Always = images[i].Always || pullPolicy == corev1.PullAlways
	}
	for _, c := range spec.InitContainers {
		add(c.Image, c.ImagePullPolicy)
	}
	for _, c := range spec.Containers {
		add(c.Image, c.ImagePullPolicy)
	}
	for _, v := range spec.Volumes {
		if v.Image != nil && v.Image.Reference != "" {
			add(v.Image.Reference, v.Image.PullPolicy)
		}
	}
	return images
}

func nodeImages(n *corev1.Node) []core.Image {
	var images []core.Image
	for _, listed := range n.Status.Images {
		for _, name := range listed.Names {
			if image, _, ok := NormalImage(name); ok {
				images = append(images, image)
			}
		}
	}
	slices.Sort(images)
	return slices.Compact(images)
}
