package kube

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// The rules are those of IsDisruptable in Karpenter's pkg/utils/pod/scheduling.go, cluster-autoscaler's utils/drain/drain.go,
// and the descheduler's README. Each pod is trimmed first, as in the controller's cache.
func TestProtection(t *testing.T) {
	t.Parallel()
	type annotations = map[string]string
	emptyDir := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	inMemory := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{Medium: corev1.StorageMediumMemory}}
	hostPath := corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/data"}}
	configMap := corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{}}
	const volume = "the local volume data"
	for name, tc := range map[string]struct {
		annotations annotations
		volume      corev1.VolumeSource
		want        string
	}{
		"nothing":                      {volume: configMap},
		"Karpenter":                    {annotations{"karpenter.sh/do-not-disrupt": "true"}, configMap, "the annotation karpenter.sh/do-not-disrupt"},
		"Karpenter, for a while":       {annotations{"karpenter.sh/do-not-disrupt": "30m"}, configMap, "the annotation karpenter.sh/do-not-disrupt"},
		"Karpenter, turned off":        {annotations{"karpenter.sh/do-not-disrupt": "false"}, configMap, ""},
		"Karpenter, old name":          {annotations{"karpenter.sh/do-not-evict": "true"}, configMap, "the annotation karpenter.sh/do-not-evict"},
		"cluster-autoscaler":           {annotations{"cluster-autoscaler.kubernetes.io/safe-to-evict": "false"}, configMap, "the annotation cluster-autoscaler.kubernetes.io/safe-to-evict"},
		"descheduler":                  {annotations{"descheduler.alpha.kubernetes.io/prefer-no-eviction": ""}, configMap, "the annotation descheduler.alpha.kubernetes.io/prefer-no-eviction"},
		"emptyDir":                     {nil, emptyDir, volume},
		"emptyDir in memory":           {nil, inMemory, volume},
		"hostPath":                     {nil, hostPath, volume},
		"safe to evict":                {annotations{"cluster-autoscaler.kubernetes.io/safe-to-evict": "true"}, emptyDir, ""},
		"the volume is safe":           {annotations{"cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "tmp,data"}, emptyDir, ""},
		"another volume is safe":       {annotations{"cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "tmp"}, emptyDir, volume},
		"the descheduler may evict it": {annotations{"descheduler.alpha.kubernetes.io/evict": "true"}, hostPath, ""},
		"one allows, another forbids": {
			annotations{"cluster-autoscaler.kubernetes.io/safe-to-evict": "true", "karpenter.sh/do-not-disrupt": "true"}, configMap,
			"the annotation karpenter.sh/do-not-disrupt",
		},
	} {
		for state, status := range map[string]corev1.ContainerStatus{
			"runs":                  {State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
			"ran before the reboot": {RestartCount: 1, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}},
			"never ran":             {State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}},
		} {
			p := makePod("v1", 1)
			p.Annotations = tc.annotations
			p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: tc.volume}}
			status.Name = p.Spec.Containers[0].Name
			p.Status.ContainerStatuses = []corev1.ContainerStatus{status}
			if _, err := NewTrimmer().Pod(p); err != nil {
				t.Fatal(err)
			}
			want := tc.want
			if state == "never ran" {
				want = ""
			}
			if got := Protection(p); got != want {
				t.Errorf("%s, %s: protected by %q, want %q", name, state, got, want)
			}
		}
	}
}
