package tracking

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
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
			p := kubetest.Pod("v1", 1)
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
			if got := inspect.Protection(p); got != want {
				t.Errorf("%s, %s: protected by %q, want %q", name, state, got, want)
			}
		}
	}
}

func TestVolumesThatHoldNothingOfTheOwnersDoNotProtect(t *testing.T) {
	t.Parallel()
	emptyDir := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	hostPath := corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/etc/ssl"}}
	allows := &ruleset.Policy{Spec: v1alpha1.PacePolicySpec{Placement: &v1alpha1.Placement{EvictWithEmptyDir: true}}}
	for name, tc := range map[string]struct {
		volume    corev1.Volume
		readOnly  bool
		sidecar   string
		policy    *ruleset.Policy
		protected bool
	}{
		"a hostPath that is read":             {volume: corev1.Volume{Name: "certs", VolumeSource: hostPath}, readOnly: true},
		"a hostPath that is written":          {volume: corev1.Volume{Name: "certs", VolumeSource: hostPath}, protected: true},
		"Istio's emptyDir":                    {volume: corev1.Volume{Name: "istio-envoy", VolumeSource: emptyDir}, sidecar: "istio-proxy"},
		"Linkerd's emptyDir":                  {volume: corev1.Volume{Name: "linkerd-identity-end-entity", VolumeSource: emptyDir}, sidecar: "linkerd-proxy"},
		"the same name without the proxy":     {volume: corev1.Volume{Name: "istio-data", VolumeSource: emptyDir}, protected: true},
		"the owner's emptyDir beside Istio":   {volume: corev1.Volume{Name: "cache", VolumeSource: emptyDir}, sidecar: "istio-proxy", protected: true},
		"the policy allows an emptyDir":       {volume: corev1.Volume{Name: "cache", VolumeSource: emptyDir}, policy: allows},
		"the policy does not allow hostPaths": {volume: corev1.Volume{Name: "data", VolumeSource: hostPath}, policy: allows, protected: true},
	} {
		p := kubetest.Pod("v1", 1)
		p.Status.Phase = corev1.PodRunning
		p.Spec.Volumes = []corev1.Volume{tc.volume}
		p.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: tc.volume.Name, ReadOnly: tc.readOnly}}
		if tc.sidecar != "" {
			p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: tc.sidecar})
		}
		if _, err := NewTrimmer().Pod(p); err != nil {
			t.Fatal(err)
		}
		if got := inspect.ProtectionUnder(tc.policy.Settings(), p); (got != "") != tc.protected {
			t.Errorf("%s: protected by %q, want protection: %t", name, got, tc.protected)
		}
	}
}

// The main container of each pod waits for its image.
func TestAPodWorksOnlyWhileAnInitContainerRuns(t *testing.T) {
	t.Parallel()
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for name, tc := range map[string]struct {
		init      corev1.Container
		initState corev1.ContainerState
		want      bool
	}{
		"it runs":             {initState: running, want: true},
		"it failed":           {initState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}, want: true},
		"it succeeded":        {initState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
		"it is a sidecar":     {init: corev1.Container{RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}, initState: running},
		"it waits for a pull": {initState: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}},
	} {
		p := kubetest.Pod("v1", 1)
		tc.init.Name = "init"
		p.Spec.InitContainers = []corev1.Container{tc.init}
		p.Spec.Containers = append([]corev1.Container{{Name: "linkerd-proxy"}}, p.Spec.Containers...)
		p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "init", State: tc.initState}}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "linkerd-proxy", State: running}}
		if _, err := NewTrimmer().Pod(p); err != nil {
			t.Fatal(err)
		}
		if got := inspect.HasWorkInProgress(p); got != tc.want {
			t.Errorf("%s: works is %t, want %t", name, got, tc.want)
		}
	}
}

func TestAnOwnerForbidsPacking(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]bool{"never": true, " Never ": true, "": false, "auto": false} {
		p := kubetest.Pod("v1", 1, func(p *corev1.Pod) { metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.AnnotationPack, value) })
		if got := groupsOf(makeTracker(t).Pod(kubetest.Start, p))[0].Owner.NeverPack; got != want {
			t.Errorf("%q forbids packing: %t, want %t", value, got, want)
		}
	}
}
