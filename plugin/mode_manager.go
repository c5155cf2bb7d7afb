package plugin

import (
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// managerOf returns the tool that would undo a change of the policy, or nil.
func managerOf(p *v1alpha1.PacePolicy) *view.PolicyManager {
	found := cluster.ManagedBy(p)
	if found.Tool == "" {
		return nil
	}
	manager := &view.PolicyManager{Tool: found.Tool, Object: found.Object, Field: "spec.mode"}
	// Pace's own chart gives its policy this name and annotation. For any other chart, Pace does not know which value sets the mode.
	if p.Name == v1alpha1.DefaultPolicyName && p.Annotations["helm.sh/resource-policy"] == "keep" {
		manager.Field = view.ChartModeValue
	}
	switch found.Tool {
	case "Argo CD":
		// A tracking ID is "application:group/kind:namespace/name", and an application outside Argo CD's own namespace is
		// "namespace_application". Argo CD may run in another cluster, so only its own CLI is sure to reach it.
		application, _, _ := strings.Cut(found.Object, ":")
		application = strings.Replace(application, "_", "/", 1)
		manager.Object = "Application " + application
		manager.Suspend = shell.Command("argocd app set %s --sync-policy none", application)
	case "Flux":
		kind, key, _ := strings.Cut(found.Object, " ")
		namespace, name, _ := strings.Cut(key, "/")
		resource := map[string]string{"HelmRelease": "helmreleases.helm.toolkit.fluxcd.io", "Kustomization": "kustomizations.kustomize.toolkit.fluxcd.io"}[kind]
		manager.Suspend = shell.Command(`kubectl patch %s %s -n %s --type merge -p '{"spec":{"suspend":true}}'`, resource, name, namespace)
	}
	return manager
}
