package inspect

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

// RepositoryOf returns an image without its tag or digest.
func RepositoryOf(image core.Image) string {
	name, _, _ := strings.Cut(string(image), "@")
	if colon := strings.LastIndexByte(name, ':'); colon > strings.LastIndexByte(name, '/') {
		return name[:colon]
	}
	return name
}

// Pull is one image that a pod pulls.
type Pull struct {
	Image core.Image `json:"image"`
	Host  string     `json:"-"`
	// Always says that every start asks the registry, even if the node has the image.
	Always bool `json:"always,omitempty"`
	// Repeats is how many more times a pod then asks. The kubelet asks for each container with that policy, and not for each image.
	Repeats int `json:"-"`
}

// ImageUsers returns all that names an image in a pod: init containers, containers, then image volumes as containers.
func ImageUsers(spec *corev1.PodSpec) []corev1.Container {
	all := slices.Concat(spec.InitContainers, spec.Containers)
	for _, v := range spec.Volumes {
		if v.Image != nil && v.Image.Reference != "" {
			all = append(all, corev1.Container{Name: v.Name, Image: v.Image.Reference, ImagePullPolicy: v.Image.PullPolicy})
		}
	}
	return all
}

// Pulls returns the images that a pod pulls, each once, in the order of [ImageUsers]. It leaves out images that are never
// pulled, and invalid references.
func Pulls(spec *corev1.PodSpec) []Pull {
	var images []Pull
	for _, c := range ImageUsers(spec) {
		image, host, ok := NormalImage(c.Image)
		if !ok || c.ImagePullPolicy == corev1.PullNever {
			continue
		}
		i := slices.IndexFunc(images, func(p Pull) bool { return p.Image == image })
		if i < 0 {
			i, images = len(images), append(images, Pull{Image: image, Host: host})
		}
		if c.ImagePullPolicy != corev1.PullAlways {
			continue
		}
		if images[i].Always {
			images[i].Repeats++
		}
		images[i].Always = true
	}
	return images
}

// Preloaded returns the images that a pod needs and never pulls.
func Preloaded(spec *corev1.PodSpec) []Pull {
	pulled := Pulls(spec)
	var images []Pull
	for _, c := range ImageUsers(spec) {
		image, host, ok := NormalImage(c.Image)
		isSame := func(p Pull) bool { return p.Image == image }
		if ok && !slices.ContainsFunc(pulled, isSame) && !slices.ContainsFunc(images, isSame) {
			images = append(images, Pull{Image: image, Host: host})
		}
	}
	return images
}

func NodeImages(n *corev1.Node) []core.Image {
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
