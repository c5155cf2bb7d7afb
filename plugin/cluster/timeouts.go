package cluster

import (
	"cmp"
	"context"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The defaults of helm-controller v1.6 and Flagger v1.44.
const (
	helmReleaseTimeout = 5 * time.Minute
	canaryDeadline     = 600 * time.Second
)

// HelmRelease says how a HelmRelease of Flux waits for an upgrade.
type HelmRelease struct {
	Timeout time.Duration
	// TimeoutField is the field that changes Timeout.
	TimeoutField string
	DisableWait  bool
	// Retries says that it has the strategy RetryOnFailure.
	Retries bool
	// Assumed says that it could not be read, so these are the defaults.
	Assumed bool
}

// HelmReleaseOf reads the HelmRelease that manages an object. It returns false if the manager is something else.
func HelmReleaseOf(ctx context.Context, c client.Reader, m Manager) (HelmRelease, bool) {
	key, isRelease := strings.CutPrefix(m.Object, "HelmRelease ")
	if m.Tool != "Flux" || !isRelease {
		return HelmRelease{}, false
	}
	release := HelmRelease{Timeout: helmReleaseTimeout, TimeoutField: "spec.timeout"}
	var object unstructured.Unstructured
	object.SetGroupVersionKind(schema.GroupVersionKind{Group: "helm.toolkit.fluxcd.io", Version: "v2", Kind: "HelmRelease"})
	namespace, name, _ := strings.Cut(key, "/")
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &object); err != nil {
		release.Assumed = true
		return release, true
	}
	for _, field := range []string{"spec.timeout", "spec.upgrade.timeout"} { // the second takes precedence
		if timeout, err := time.ParseDuration(textAt(&object, field)); err == nil {
			release.Timeout = timeout
			release.TimeoutField = field
		}
	}
	release.DisableWait, _, _ = unstructured.NestedBool(object.Object, "spec", "upgrade", "disableWait")
	release.Retries = textAt(&object, "spec.upgrade.strategy.name") == "RetryOnFailure"
	return release, true
}

// Canary is a Canary of Flagger, which fails if its pods are not available within Deadline.
type Canary struct {
	Name     string
	Deadline time.Duration
}

// CanaryOf returns the Canary that has a Deployment as its target or its primary. It returns false if there is none, or if Canaries
// cannot be listed.
func CanaryOf(ctx context.Context, c client.Reader, w *Workload) (Canary, bool) {
	var canaries unstructured.UnstructuredList
	canaries.SetGroupVersionKind(schema.GroupVersionKind{Group: "flagger.app", Version: "v1beta1", Kind: "CanaryList"})
	if err := c.List(ctx, &canaries, client.InNamespace(w.Namespace)); err != nil {
		return Canary{}, false
	}
	for _, canary := range canaries.Items {
		target := textAt(&canary, "spec.targetRef.name")
		if textAt(&canary, "spec.targetRef.kind") == "Deployment" && (w.Name == target || w.Name == target+"-primary") {
			seconds, _, _ := unstructured.NestedInt64(canary.Object, "spec", "progressDeadlineSeconds")
			return Canary{Name: canary.GetName(), Deadline: cmp.Or(time.Duration(seconds)*time.Second, canaryDeadline)}, true
		}
	}
	return Canary{}, false
}

// textAt returns the text at a path such as spec.timeout, or nothing.
func textAt(object *unstructured.Unstructured, path string) string {
	text, _, _ := unstructured.NestedString(object.Object, strings.Split(path, ".")...)
	return text
}
