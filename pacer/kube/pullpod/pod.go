// Package pullpod describes a pod that pulls images and runs nothing of them, and creates it in a form that its namespace accepts.
//
// It chooses no node.
package pullpod

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// notRun is where a container that only brings its image has a file with the pod's name.
const notRun = "/pullpace.dev"

// notRunVolume has that file.
const notRunVolume = "not-run"

// Command is that of every such container. That file is no program, so the container ends right after the pull,
// and nothing of the image runs. It must exist: where a program is missing, CRI-O makes no container at all (cri-o:
// server/container_create.go, 2026-08), and then no kubelet counts the image as used.
const Command = notRun + "/not-run"

// Nobody is the user of these containers. The image need not have it.
const Nobody = 65534

// AnnotationRuntimeHandler on a pod makes containerd unpack its images with the snapshotter of that runtime handler.
const AnnotationRuntimeHandler = "io.containerd.cri.runtime-handler"

// UnpacksElsewhere reports whether a pod may use another snapshotter than the pods of this package. It may then fail to start after their
// pull, because containerd can discard the layers that it has unpacked, and does not download an image that it has.
func UnpacksElsewhere(pod *corev1.Pod) bool { return pod.Annotations[AnnotationRuntimeHandler] != "" }

// New returns such a pod, without a name. It requests nothing, and meets the restricted Pod Security Standard.
func New(images ...string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{}, Annotations: map[string]string{}}}
	pod.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, TerminationGracePeriodSeconds: new(int64(0)),
		AutomountServiceAccountToken: new(false), EnableServiceLinks: new(false),
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), RunAsUser: new(int64(Nobody)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Volumes: []corev1.Volume{{Name: notRunVolume, VolumeSource: corev1.VolumeSource{DownwardAPI: &corev1.DownwardAPIVolumeSource{Items: []corev1.DownwardAPIVolumeFile{
			{Path: "not-run", FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}, Mode: new(int32(0o555))}}}}}},
	}
	for i, image := range images {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
			Name: fmt.Sprintf("image-%d", i), Image: image, ImagePullPolicy: corev1.PullIfNotPresent, Command: []string{Command},
			VolumeMounts: []corev1.VolumeMount{{Name: notRunVolume, MountPath: notRun, ReadOnly: true}},
			// A ResourceQuota may demand requests and limits. Nothing runs, so any limit is enough.
			Resources: corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("0"), corev1.ResourceMemory: resource.MustParse("0")},
				Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("16Mi")},
			},
			SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
		})
	}
	declineInjection(pod)
	return pod
}

// For returns a pod that pulls images to one node, with the credentials and tolerations of the pods that will run them.
func For(pods *corev1.PodSpec, node string, images []string) *corev1.Pod {
	pod := New(images...)
	pod.Annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"] = "true" // no node is kept for it
	pod.Spec.ServiceAccountName = pods.ServiceAccountName
	pod.Spec.ImagePullSecrets = pods.ImagePullSecrets
	pod.Spec.Tolerations = pods.Tolerations
	pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}}}}}}}
	return pod
}
