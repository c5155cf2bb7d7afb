package capture

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/simulate/scenario"
)

var (
	// injectionKey matches the labels and annotations that ask a webhook to add containers to a pod. Most say so in their
	// name, as istio-injection, linkerd.io/inject and vault.hashicorp.com/agent-inject do.
	injectionKey = regexp.MustCompile(`(?i)inject(ion|orWebhook)?$|opentelemetry\.io/inject-|^(istio\.io/rev|dapr\.io/enabled|gke-gcsfuse/volumes)$|^admission\.datadoghq\.com/.*-lib\.version$`)
	// meshName finds the mesh that a key or a container belongs to.
	meshName = regexp.MustCompile(`istio|linkerd|kuma|consul|appmesh|dapr|vault|opentelemetry`)
)

// istioPlaceholder is the image of a gateway's container until Istio's webhook has replaced it.
const istioPlaceholder = "auto"

// injections returns the keys of a pod template and of its namespace that will add containers to its pods.
func injections(pod *corev1.Pod, namespace corev1.Namespace) (keys []string) {
	settled := map[string]bool{} // by injector
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Image == istioPlaceholder {
			return []string{"image: " + istioPlaceholder}
		}
		if core.IsMeshProxy(c.Name) { // as after istioctl kube-inject
			settled[meshName.FindString(c.Name)] = true
		}
	}
	for _, marks := range []map[string]string{pod.Labels, pod.Annotations, namespace.Labels, namespace.Annotations} { // the pod overrides
		for _, key := range slices.Sorted(maps.Keys(marks)) {
			injector := meshName.FindString(key)
			if !injectionKey.MatchString(key) || settled[injector] {
				continue
			}
			settled[injector] = injector != ""
			if !slices.Contains([]string{"false", "disabled", "off", "no"}, strings.ToLower(marks[key])) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// assumeInjections names the workloads to whose pods a webhook adds images. The pods of a live cluster have these already.
func (s *capture) assumeInjections(all []corev1.Namespace) {
	namespaces := map[string]corev1.Namespace{}
	for _, n := range all {
		namespaces[n.Name] = n
	}
	var objects []string
	for _, w := range s.sortedWorkloads() {
		if keys := injections(w.sample, namespaces[w.owner.Namespace]); len(keys) > 0 {
			objects = append(objects, w.name+": "+prose.Enumerate(keys, "and"))
		}
	}
	s.assumeOfPrivate("workload", scenario.Assumption{
		Code: "InjectedContainers", Weight: scenario.NotCounted, Objects: objects,
		Message: "The images of injected sidecars, such as the proxy of a service mesh, are not counted for %s.",
		Action:  "Inject the sidecars first, as `istioctl kube-inject` and `linkerd inject --manual` do, or " + readTheCluster,
	})
}
