package kube

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// maxAdmittedImages keeps a mark small.
const maxAdmittedImages = 12

// ChangedByAdmission reports whether a running pod suggests that admission changes the images of a template. It does if the pod has
// a container that the template lacks, or one whose image differs in more than its tag.
//
// Deprecated: a [Preview] has the whole replacement after admission.
func ChangedByAdmission(running, template *corev1.PodSpec) bool {
	written := inspect.ImageUsers(template)
	return slices.ContainsFunc(inspect.ImageUsers(running), func(c corev1.Container) bool {
		i := slices.IndexFunc(written, func(other corev1.Container) bool { return other.Name == c.Name })
		return i < 0 || ruleset.WithoutVersion(c.Image) != ruleset.WithoutVersion(written[i].Image)
	})
}

// AdmittedImages returns the images of a pod that has passed a dry run. It returns nil if they are those of its template, or too many.
//
// Deprecated: a [Preview] has the whole replacement after admission.
func AdmittedImages(admitted, template *corev1.PodSpec) []v1alpha1.AdmittedImage {
	pulls := inspect.Pulls(admitted)
	if slices.Equal(pulls, inspect.Pulls(template)) || len(pulls) > maxAdmittedImages {
		return nil
	}
	var images []v1alpha1.AdmittedImage
	for _, c := range inspect.ImageUsers(admitted) {
		image := v1alpha1.AdmittedImage{Image: c.Image, Always: c.ImagePullPolicy == corev1.PullAlways}
		if c.ImagePullPolicy != corev1.PullNever && !slices.Contains(images, image) {
			images = append(images, image)
		}
	}
	return images
}

// WithImages returns a spec that pulls these images and no others. Without images it returns the spec as it is.
//
// Deprecated: a [Preview] has the whole replacement after admission.
func WithImages(spec *corev1.PodSpec, images []v1alpha1.AdmittedImage) *corev1.PodSpec {
	if len(images) == 0 {
		return spec
	}
	out := *spec
	out.InitContainers = nil
	out.Containers = nil
	out.Volumes = slices.DeleteFunc(slices.Clone(spec.Volumes), func(v corev1.Volume) bool { return v.Image != nil })
	for i, image := range images {
		c := corev1.Container{Name: fmt.Sprintf("image-%d", i), Image: image.Image, ImagePullPolicy: corev1.PullIfNotPresent}
		if image.Always {
			c.ImagePullPolicy = corev1.PullAlways
		}
		out.Containers = append(out.Containers, c)
	}
	return &out
}
