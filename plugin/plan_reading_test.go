package plugin_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

const remoteRelease = "---\n{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: s}, spec: {url: 'https://charts.test'}}\n" +
	"---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web}, spec: {chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: s}}}}}\n"

// renderedFor gives a manifest the labels of a Helm release.
func renderedFor(release, manifest string) string {
	labels := "labels: {app.kubernetes.io/managed-by: Helm, app.kubernetes.io/instance: " + release + "}"
	return strings.NewReplacer("metadata:\n", "metadata:\n  "+labels+"\n", "metadata: {", "metadata: {"+labels+", ").Replace(manifest)
}

func TestAFetchedChartReplacesItsCopy(t *testing.T) {
	t.Parallel()
	helm, chart := plugin.HelmAt(realHelm(t, "v4")), plannerOf(t, chartIn("web", "web", "")).dir
	p := plannerOf(t, map[string]string{"release.yaml": remoteRelease, "rendered/a.yaml": renderedFor("web", strings.Replace(appOf("web", 1), "web:1", "web:0.9", 1))})
	p.env.Helm = func(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
		if i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--destination=") }); i >= 0 {
			return nil, os.CopyFS(filepath.Clean(strings.TrimPrefix(args[i], "--destination=")), os.DirFS(chart))
		}
		return helm(ctx, stdin, args...)
	}
	p.ask("-f DIR --fetch"+doubling).expect(t, plugin.ExitOK, 1, "")
}

func TestADirectoryWithItsOwnFlagIsReached(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]repositoryCase{
		"in a kustomization": {files: map[string]string{"kustomization.yaml": "resources: [web.yaml]", "web.yaml": appOf("web", 1), "apps/b/b.yaml": appOf("b", 4)}, pulls: 5},
		"beside what Flux deploys": {files: map[string]string{
			"cluster/a.yaml": fluxKustomization("a", "path: apps/a"), "apps/a/a.yaml": appOf("a", 1), "apps/b/b.yaml": appOf("b", 4),
		}, pulls: 5},
		"deployed by Flux":   {files: map[string]string{"cluster/a.yaml": fluxKustomization("b", "path: apps/b"), "apps/b/b.yaml": appOf("b", 4)}, pulls: 4},
		"with all manifests": {files: map[string]string{"README.md": "", "apps/b/b.yaml": appOf("b", 4)}, pulls: 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plannerOf(t, tc.files).ask("-f DIR -f DIR/apps/b"+doubling).expect(t, plugin.ExitOK, tc.pulls, "")
		})
	}
}

func TestSettingsOfNodesAndToolsStartNoPods(t *testing.T) {
	t.Parallel()
	with := func(text, codes string) repositoryCase {
		return repositoryCase{map[string]string{"web.yaml": appOf("web", 1), "more/a.yaml": text}, 1, codes}
	}
	nameless := func(version, kind, rest string) string {
		return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, %s}\n", version, kind, rest)
	}
	kubelet := func(rest string) string {
		return nameless("kubelet.config.k8s.io/v1beta1", "KubeletConfiguration", rest)
	}
	checkAll(t, map[string]repositoryCase{
		"a kubelet":            with(kubelet("imageGCHighThresholdPercent: 80, staticPodPath: /etc/kubernetes/manifests, staticPodURL: ''"), ""),
		"a scheduler":          with(nameless("kubescheduler.config.k8s.io/v1", "KubeSchedulerConfiguration", "profiles: []"), ""),
		"an audit policy":      with(nameless("audit.k8s.io/v1", "Policy", "rules: [{level: None, resources: [{resources: [pods]}]}]"), ""),
		"a kubeconfig":         with(nameless("v1", "Config", "clusters: [{name: a, cluster: {server: 'https://a.test'}}]"), ""),
		"a test of a policy":   with(objectOf("cli.kyverno.io/v1alpha1", "Test", "policies: [a.yaml], resources: [b.yaml]"), ""),
		"a test with a pod":    with(objectOf("chainsaw.kyverno.io/v1alpha1", "Test", "spec: {steps: [{try: [{apply: {resource: {spec: {containers: [{name: c, image: 'acme/a:1'}]}}}}]}]}"), ""),
		"a template of a tool": with(objectOf("scaffolder.backstage.io/v1beta3", "Template", "spec: {}"), ""),
		"any other program":    with(nameless("descheduler/v1alpha2", "DeschedulerPolicy", "profiles: [{name: a}]"), ""),

		"static pods":              with(kubelet("staticPodURL: 'https://a.test/pods'"), "UnrenderedManifests"),
		"the add-ons of a cluster": with(objectOf("k0sctl.k0sproject.io/v1beta1", "Cluster", "spec: {extensions: {helm: {charts: [{name: a}]}}}"), "UnrenderedManifests"),
		"an installer":             with(nameless("acme.test/v1", "Setup", "extraManifests: ['https://a.test/a.yaml']"), "UnknownKinds"),
		"a well-known installer":   with(nameless("install.istio.io/v1alpha1", "IstioOperator", "spec: {profile: demo}"), "UnrenderedManifests"),
		"a custom resource":        with(objectOf("config.acme.test/v1", "Config", "spec: {}"), "UnknownKinds"),
		"one without its name":     with(nameless("acme.test/v1", "Agent", "metadata: {namespace: a}, spec: {}"), "UnknownKinds"),
	})
}

func TestAChartWithoutObjectsIsAnObstacleOnlyIfItHasWorkloads(t *testing.T) {
	t.Parallel()
	empty := map[string]string{
		"extras/Chart.yaml": "{apiVersion: v2, name: extras, version: 1.0.0}", "extras/values.yaml": "enabled: false",
		"extras/templates/a.yaml": "{{ if .Values.enabled }}\n" + objectOf("v1", "ConfigMap", "data: {}") + "{{ end }}",
	}
	files := plus(empty, "apps/web.yaml", appOf("web", 1))
	switchedOff := func(text string) map[string]string {
		return plus(files, "extras/templates/b.yaml", "{{ if .Values.enabled }}\n"+text+"{{ end }}")
	}
	checkAll(t, map[string]repositoryCase{
		"a ConfigMap":    {files, 1, ""},
		"a DaemonSet":    {switchedOff(daemonSetOf("a", "acme/a:1")), 1, "UnknownValues"},
		"an Application": {switchedOff(argoApp("a", "")), 1, "UnknownValues"},
		"a dependency": {plus(files, "extras/Chart.yaml",
			"{apiVersion: v2, name: extras, version: 1.0.0, dependencies: [{name: db, repository: 'https://charts.test', condition: enabled}]}"), 1, "UnknownValues"},
	})
	p := helmPlannerOf(t, files)
	if p.ask("-f DIR/apps -f DIR/extras" + doubling); !strings.Contains(p.out.String(), "DefaultValues") {
		t.Errorf("the answer does not say that the chart has its default values:\n%s", &p.out)
	}
	p = helmPlannerOf(t, empty)
	p.expect(p.run(plugin.Words("plan -f "+p.dir+"/extras"+doubling)...), plugin.ExitError, "contains no Deployment")
}
