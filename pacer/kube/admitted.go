package kube

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// A template does not name all that its pods pull. A service mesh adds a sidecar, and a policy may rewrite an image for a mirror or
// pin its digest. Only a dry run of the pod tells what they will do.

// dryRunName begins the name of such a pod. The admission policy pacer-prepulls permits its dry run by this name.
const dryRunName = "pace-dry-run-"

// maxAdmittedImages keeps a mark small.
const maxAdmittedImages = 12

// ChangedByAdmission reports whether a running pod suggests that admission changes the images of a template. It does if the pod has
// a container that the template lacks, or one whose image differs in more than its tag.
func ChangedByAdmission(running, template *corev1.PodSpec) bool {
	written := ImageUsers(template)
	return slices.ContainsFunc(ImageUsers(running), func(c corev1.Container) bool {
		i := slices.IndexFunc(written, func(other corev1.Container) bool { return other.Name == c.Name })
		return i < 0 || withoutVersion(c.Image) != withoutVersion(written[i].Image)
	})
}

// withoutVersion returns the repository of an image, followed by "@" if it has a digest.
func withoutVersion(reference string) string {
	image, _, _ := NormalImage(reference)
	if repository, _, pinned := strings.Cut(string(image), "@"); pinned {
		return repository + "@"
	}
	return string(image[:max(strings.LastIndex(string(image), ":"), 0)])
}

// DryRunPod returns the next pod of a workload, for a dry run. It has the node and the owner of a running one. With a node, it is not
// sent to Pace's own webhook.
func DryRunPod(workload client.Object, running *corev1.Pod) *corev1.Pod {
	template, _ := TemplateOf(workload)
	template = template.DeepCopy()
	pod := &corev1.Pod{Spec: template.Spec}
	pod.ObjectMeta = metav1.ObjectMeta{Namespace: running.Namespace, GenerateName: dryRunName, Labels: template.Labels, Annotations: template.Annotations}
	if owner := metav1.GetControllerOf(running); owner != nil {
		owner.BlockOwnerDeletion = nil // that needs a permission on the owner
		pod.OwnerReferences = []metav1.OwnerReference{*owner}
	}
	pod.Spec.NodeName = running.Spec.NodeName
	pod.Spec.SchedulingGates = nil
	for _, v := range running.Spec.Volumes { // a StatefulSet adds those of its claim templates
		named := func(other corev1.Volume) bool { return other.Name == v.Name }
		if v.PersistentVolumeClaim != nil && !slices.ContainsFunc(pod.Spec.Volumes, named) {
			pod.Spec.Volumes = append(pod.Spec.Volumes, v)
		}
	}
	return pod
}

// AdmittedImages returns the images of a pod that has passed a dry run. It returns nil if they are those of its template, or too many.
func AdmittedImages(admitted, template *corev1.PodSpec) []v1alpha1.AdmittedImage {
	pulls := Pulls(admitted)
	if slices.Equal(pulls, Pulls(template)) || len(pulls) > maxAdmittedImages {
		return nil
	}
	var images []v1alpha1.AdmittedImage
	for _, c := range ImageUsers(admitted) {
		image := v1alpha1.AdmittedImage{Image: c.Image, Always: c.ImagePullPolicy == corev1.PullAlways}
		if c.ImagePullPolicy != corev1.PullNever && !slices.Contains(images, image) {
			images = append(images, image)
		}
	}
	return images
}

// WithImages returns a spec that pulls these images and no others. Without images it returns the spec as it is.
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
