package manifest

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// AlreadyRendered is the reason for which something that must be rendered causes no pull of its own.
const AlreadyRendered = "is rendered elsewhere in the input, and counted there"

// Release names the objects that a HelmRelease, an Application of Argo CD or a Kustomization of Flux stands for.
type Release struct{ tool, name string }

// HelmRelease returns the release that Helm has installed under a name.
func HelmRelease(name string) Release { return Release{tool: "helm", name: name} }

// RenderedFrom returns the release that an object was rendered from, by the marks of Helm, Argo CD and Flux. It is zero without
// any. An Application that manages itself has its own mark, which shows nothing.
func RenderedFrom(u *unstructured.Unstructured) Release {
	if mark := markOf(u); mark != ReleaseOf(u) {
		return mark
	}
	return Release{}
}

func markOf(u *unstructured.Unstructured) Release {
	labels := mapAt(u.Object, "metadata", "labels")
	if id := textIn(mapAt(u.Object, "metadata", "annotations"), "argocd.argoproj.io/tracking-id"); id != "" {
		name, _, _ := strings.Cut(id, ":")
		return Release{tool: "argocd", name: name}
	}
	if name := textIn(labels, "kustomize.toolkit.fluxcd.io/name"); name != "" {
		return Release{tool: "flux", name: name}
	}
	// Manifests that were written by hand have the label of an instance too, but not these.
	if labels["helm.sh/chart"] != nil || labels["app.kubernetes.io/managed-by"] == "Helm" || labels["heritage"] == "Helm" {
		return HelmRelease(cmp.Or(textIn(labels, "app.kubernetes.io/instance"), textIn(labels, "release")))
	}
	return Release{}
}

// ReleaseOf returns what the objects that are rendered from an object are marked with. It is zero if they have no mark.
func ReleaseOf(u *unstructured.Unstructured) Release {
	switch name := u.GetName(); {
	case name == "":
	case u.GetKind() == "HelmRelease", u.GetKind() == "HelmChart":
		return HelmRelease(name)
	case u.GetKind() == "Application":
		return Release{tool: "argocd", name: name}
	case u.GetKind() == "Kustomization" && strings.HasPrefix(u.GetAPIVersion(), "kustomize.toolkit.fluxcd.io/"):
		return Release{tool: "flux", name: name}
	}
	return Release{}
}
