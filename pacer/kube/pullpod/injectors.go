package pullpod

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// declineInjection marks a pod so that service meshes and monitoring agents add no container to it. Pace's admission policy would
// deny the pod, because such a container runs. Only injectors that can be turned on for a whole namespace or cluster are listed:
// the others, such as those of Vault and Dapr, wait for an annotation that this pod does not have.
func declineInjection(pod *corev1.Pod) {
	maps.Copy(pod.Labels, map[string]string{
		"admission.datadoghq.com/enabled": "false",
		"kuma.io/sidecar-injection":       "disabled",
		"sidecar.istio.io/inject":         "false",
	})
	maps.Copy(pod.Annotations, map[string]string{
		"appmesh.k8s.aws/sidecarInjectorWebhook": "disabled",
		"consul.hashicorp.com/connect-inject":    "false",
		"dynatrace.com/inject":                   "false",
		"linkerd.io/inject":                      "disabled",
		"openservicemesh.io/sidecar-injection":   "disabled",
		"sidecar.opentelemetry.io/inject":        "false",
	})
	// The OpenTelemetry Operator has one annotation for each kind of instrumentation, and none for all.
	for _, kind := range []string{"apache-httpd", "dotnet", "go", "java", "nginx", "nodejs", "python", "sdk"} {
		pod.Annotations["instrumentation.opentelemetry.io/inject-"+kind] = "false"
	}
}

// Strip removes from a pre-pull pod what injectors add although they were declined: containers, volumes, mounts, variables and hooks.
// None of it is of use to a pod that runs nothing. The replacement's own dry run shows which images they add to that.
func Strip(spec *corev1.PodSpec) {
	spec.InitContainers = nil
	spec.Containers = slices.DeleteFunc(spec.Containers, func(c corev1.Container) bool { return !slices.Equal(c.Command, []string{Command}) })
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name != notRunVolume })
	for i := range spec.Containers {
		c := &spec.Containers[i]
		c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name != notRunVolume })
		c.Env = nil
		c.EnvFrom = nil
		c.Lifecycle = nil
	}
}
