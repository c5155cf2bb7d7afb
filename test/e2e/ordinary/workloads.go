//go:build linux

package ordinary

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/test/e2e/stage"
)

// A trait changes the pods of a Deployment.
type trait func(*corev1.PodTemplateSpec)

// deploy creates a Deployment with its own image, the default rollout strategy and no required spreading.
func deploy(ctx context.Context, s *stage.Stage, app string, replicas int, traits ...trait) error {
	d, err := s.Deployment(ctx, app, int32(replicas))
	if err != nil {
		return err
	}
	d.Spec.Strategy = appsv1.DeploymentStrategy{}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	for _, apply := range traits {
		apply(&d.Spec.Template)
	}
	return s.Create(ctx, d)
}

func withImage(image string) trait {
	return func(t *corev1.PodTemplateSpec) { t.Spec.Containers[0].Image = image }
}

// withInitContainer takes the image from a registry that is always up, as it does for a shared helper image.
func withInitContainer(runs time.Duration) trait {
	return func(t *corev1.PodTemplateSpec) {
		t.Spec.InitContainers = []corev1.Container{{Name: "init", Image: stage.Unmetered, Args: []string{"-exit-after=" + runs.String()}}}
	}
}

// withSidecar takes the image from a registry that is always up, as it does for the proxy of a service mesh.
func withSidecar(t *corev1.PodTemplateSpec) {
	t.Spec.InitContainers = []corev1.Container{{Name: "sidecar", Image: stage.Unmetered, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
}

// configMap is the name of the ConfigMap that withConfigMap mounts.
const configMap = "settings"

func withConfigMap(t *corev1.PodTemplateSpec) {
	mount(t, corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: configMap}}})
}

func withHostPath(t *corev1.PodTemplateSpec) {
	mount(t, corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/tmp"}})
}

func mount(t *corev1.PodTemplateSpec, source corev1.VolumeSource) {
	t.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: source}}
	t.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}
}

// preferringOwnNodes makes the scheduler choose a node for each pod, however many pods of other cases run there. Pace may
// still concentrate such pods.
func preferringOwnNodes(t *corev1.PodTemplateSpec) {
	siblings := corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: t.Labels}}
	t.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 100, PodAffinityTerm: siblings}},
	}}
}

// serviceNames returns n names that begin with a prefix.
func serviceNames(prefix string, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", prefix, i+1)
	}
	return names
}

// nodesOf returns on how many nodes each app is Ready, in the order of the apps.
func nodesOf(ctx context.Context, s *stage.Stage, apps []string) ([]int, error) {
	counts := make([]int, len(apps))
	for i, app := range apps {
		pods, err := s.Pods(ctx, app)
		if err != nil {
			return nil, err
		}
		counts[i] = stage.ReadyNodes(pods)
	}
	return counts, nil
}

// awaitBound waits until n pods of an app, or of all apps if it is empty, have a node.
func awaitBound(ctx context.Context, s *stage.Stage, app string, n int) ([]corev1.Pod, error) {
	return s.AwaitPods(ctx, app, fmt.Sprintf("%d pods to have a node", n), func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" }) == n
	})
}

// since returns the time since then, rounded for a report.
func since(then time.Time) time.Duration { return time.Since(then).Round(time.Second / 10) }
