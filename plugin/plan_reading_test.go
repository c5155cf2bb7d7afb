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

// agentChart has a Deployment with one replica, and another with four if a condition holds.
func agentChart(condition string) map[string]string {
	return plus(chartIn("web", "web", ""), "web/templates/agent.yaml", "{{ if "+condition+" }}\n"+appOf("agent", 4)+"{{ end }}")
}

// setForClusters returns an ApplicationSet that deploys a source to each cluster.
func setForClusters(name, source string) string {
	set := argoSet("goTemplate: true, generators: [{clusters: {}}]", name+"-{{.name}}", source+", destination: {server: '{{.server}}', namespace: a}")
	return strings.Replace(set, "name: all", "name: "+name, 1)
}

func webWithValues(values string) string {
	return ownSource("web", fmt.Sprintf("helm: {values: %q}", values))
}

func TestAClusterThatATemplateNamesIsAnAlternative(t *testing.T) {
	t.Parallel()
	chart := agentChart(".Values.agent")
	agentIf := func(condition string) string { return "{{ if " + condition + " }}agent: true{{ end }}" }
	with := func(values string) map[string]string {
		return plus(chart, "set.yaml", setForClusters("web", webWithValues(values)))
	}
	prod := with(agentIf(`eq .name "prod"`))
	sizedIn := func(cluster string) string {
		return ownSource("db", `kustomize: {replicas: [{name: db, count: '{{ if eq .name "`+cluster+`" }}7{{ else }}2{{ end }}'}]}`)
	}
	db := []string{"db/kustomization.yaml", "resources: [db.yaml]", "db/db.yaml", appOf("db", 2)}
	for name, tc := range map[string]struct {
		files map[string]string
		pulls map[string]int64
	}{
		"one name":         {prod, map[string]int64{"prod": 5, "other-clusters": 1}},
		"all but one":      {with(agentIf(`ne "dev" .nameNormalized`)), map[string]int64{"dev": 1, "other-clusters": 5}},
		"several names":    {with(`{{ $n := .name }}` + agentIf(`eq $n "east" "west"`)), map[string]int64{"east": 5, "west": 5, "other-clusters": 1}},
		"an address":       {with(agentIf(`eq .server "https://prod.test"`)), map[string]int64{"https://prod.test": 5, "other-clusters": 1}},
		"the own cluster":  {with(agentIf(`ne .server "https://kubernetes.default.svc"`)), map[string]int64{"in-cluster": 1, "other-clusters": 5}},
		"in a further set": {plus(plus(prod, db...), "db.yaml", setForClusters("db", sizedIn("edge"))), map[string]int64{"prod": 5 + 2, "edge": 1 + 7, "other-clusters": 1 + 2}},
		"in an Application": {
			plus(plus(prod, db...), "db.yaml", argoApp("db", ownSource("db", "")+", destination: {name: edge}")),
			map[string]int64{"prod": 5, "edge": 1 + 2, "other-clusters": 1},
		},
		"in the values of a matrix": {
			plus(chart, "set.yaml", argoSet(`goTemplate: true, generators: [{matrix: {generators: [{list: {elements: [{app: web}]}}, {clusters: {values: {agent: '{{ eq .name "prod" }}'}}}]}}]`,
				"{{.app}}-{{.name}}", webWithValues("agent: {{ .values.agent }}")+", destination: {name: '{{.name}}'}")),
			map[string]int64{"prod": 5, "other-clusters": 1},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := helmPlannerOf(t, tc.files)
			for cluster, pulls := range tc.pulls {
				p.ask("-f DIR --choose "+cluster+doubling).expect(t, plugin.ExitOK, pulls, "")
			}
		})
	}
}

// A cluster that the input knows only by its address may be the one that the template names.
func TestAnAddressDoesNotTellTheNameOfACluster(t *testing.T) {
	t.Parallel()
	p := helmPlannerOf(t, plus(agentChart(".Values.agent"), "set.yaml", setForClusters("web", webWithValues(`agent: {{ eq .name "prod" }}`)),
		"db/db.yaml", appOf("db", 2), "db.yaml", argoApp("db", ownSource("db", "")+", destination: {server: 'https://a.test'}")))
	p.ask("-f DIR --choose https://a.test"+doubling).expect(t, plugin.ExitUnknown, 2, "UnknownValues")
}

func TestTheDaemonSetOfOneClusterForbidsAnAllClear(t *testing.T) {
	t.Parallel()
	p := helmPlannerOf(t, plus(chartIn("web", "web", ""), "web/values.yaml", "replicas: 2",
		"web/templates/agent.yaml", "{{ if .Values.agent }}\n"+daemonSetOf("agent", "acme/agent:2")+"{{ end }}",
		"set.yaml", setForClusters("web", webWithValues(`{{ if eq .name "prod" }}agent: true{{ end }}`))))
	if got := p.ask("-f DIR --nodes 150 --roll-out"); got.code != plugin.ExitUnknown || len(got.Alternatives) != 2 {
		t.Errorf("exit code %d with the alternatives %+v, want %d with two", got.code, got.Alternatives, plugin.ExitUnknown)
	}
	p.ask("-f DIR --nodes 150 --roll-out --choose prod").expect(t, plugin.ExitHold, 152, "")
}

func TestWhatDependsOnAnUnknownClusterIsNotCounted(t *testing.T) {
	t.Parallel()
	const unknown = "UnknownValues"
	inSet := func(source string) map[string]string {
		return plus(agentChart(".Values.agent"), "set.yaml", setForClusters("web", source))
	}
	// The chart counts as a root of its own if the set cannot be rendered.
	agentIf := func(condition string) repositoryCase {
		return repositoryCase{inSet(webWithValues("{{ if " + condition + " }}agent: true{{ end }}")), 1, unknown}
	}
	named := setForClusters("web", webWithValues("{cluster: {name: {{.name}}, size: s}, sizes: {prod: 4}, ports: [{name: http}], db: {site: {{.name}} } }"))
	inChart := func(condition string, more ...string) map[string]string {
		return plus(plus(agentChart(condition), "set.yaml", named), more...)
	}
	printing := func(text string) map[string]string { return inChart("false", "web/templates/more.yaml", text) }
	kustomized := func(settings string) map[string]string {
		return map[string]string{"a/kustomization.yaml": "resources: [a.yaml]", "a/a.yaml": appOf("a", 1), "set.yaml": setForClusters("a", ownSource("a", settings))}
	}
	checkAll(t, map[string]repositoryCase{
		"a prefix":              agentIf(`hasPrefix "prod" .name`),
		"a part of the name":    agentIf(`eq (trimSuffix "-eu" .name) "prod"`),
		"a label":               agentIf(`eq .metadata.labels.env "prod"`),
		"a label with default":  agentIf(`.metadata.labels.agent | default ""`),
		"an annotation":         agentIf(`index .metadata.annotations "agent"`),
		"a path":                {inSet(ownSource("{{.name}}", "")), 1, unknown},
		"an optional component": {kustomized("kustomize: {ignoreMissingComponents: true, components: ['{{.name}}']}"), 1, unknown},
		"one destination for all": {plus(chartIn("web", "web", ""), "set.yaml",
			argoSet("generators: [{clusters: {}}]", "{{name}}", ownSource("web", "")+", destination: {name: hub, namespace: '{{name}}'}")), 1, unknown},
		"the name of a value": {inSet(webWithValues("{{.name}}: {agent: true}")), 1, unknown},

		"a comparison in a chart": {inChart(`eq .Values.cluster.name "prod"`), 1, unknown},
		"an index":                {inChart(`index .Values.sizes .Values.cluster.name`), 1, unknown},
		"a list":                  {inChart(`list "a" "b" | has (lower .Values.cluster.name)`), 1, unknown},
		"a file":                  {inChart(`.Files.Get (printf "%s.yaml" .Values.cluster.name)`), 1, unknown},
		"the name of the release": {inChart(`hasSuffix "-prod" .Release.Name`), 1, unknown},
		"a helper": {inChart(`eq (include "site" (dict "c" .Values.cluster)) "prod"`,
			"web/templates/_a.tpl", `{{ define "site" }}{{ with .c }}{{ $n := .name }}{{ $n }}{{ end }}{{ end }}`), 1, unknown},
		"a template in a value": {inChart(`tpl .Values.when .`, "web/values.yaml", `{replicas: 1, when: '{{ if eq .Values.cluster.name "prod" }}a{{ end }}'}`), 1, unknown},
		"a subchart": {plus(plusChart(inChart("false"), "web/charts/db", "db", ""),
			"web/charts/db/templates/app.yaml", appOf("db", `{{ eq .Values.site "prod" | ternary 9 1 }}`)), 2, unknown},
		"a parameter": {plus(agentChart(`contains "prod" .Values.a.b`), "set.yaml", setForClusters("web", ownSource("web", "helm: {parameters: [{name: a.b, value: '{{.name}}'}]}"))), 1, unknown},

		"a host in the set":        {inSet(webWithValues("{agent: true, host: {{ .name | lower }}.test}")), 5, ""},
		"a label of kustomize":     {kustomized("kustomize: {commonLabels: {cluster: '{{.name}}'}}"), 1, ""},
		"any name":                 {inChart(`and .Values.cluster.name (ne .Values.cluster.name "")`), 5, ""},
		"a test of another value":  {inChart(`eq .Values.cluster.size "s"`), 5, ""},
		"a test of another name":   {printing(`{{ range .Values.ports }}{{ if eq .name "http" }}# {{ $.Values.cluster.name }}{{ end }}{{ end }}`), 1, ""},
		"the usual full name":      {printing(`{{ $name := .Chart.Name }}{{ if contains $name .Release.Name }}# {{ .Release.Name }}{{ end }}`), 1, ""},
		"a test in a ConfigMap":    {printing("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {debug: '{{ eq .Values.cluster.name \"dev\" }}'}"), 1, ""},
		"a helper that never ends": {inChart("false", "web/templates/more.yaml", `{{ define "a" }}{{ include "a" (dict "a" . "b" .) }}{{ end }}{{ if false }}{{ include "a" . }}{{ end }}`), 1, unknown},
	})
}

const remoteRelease = "---\n{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: s}, spec: {url: 'https://charts.test'}}\n" +
	"---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web}, spec: {chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: s}}}}}\n"

// renderedFor gives a manifest the labels of a Helm release.
func renderedFor(release, manifest string) string {
	labels := "labels: {app.kubernetes.io/managed-by: Helm, app.kubernetes.io/instance: " + release + "}"
	return strings.NewReplacer("metadata:\n", "metadata:\n  "+labels+"\n", "metadata: {", "metadata: {"+labels+", ").Replace(manifest)
}

// beside returns a kustomization with a release, and a file in its directory that it does not include.
func beside(release, rendered string) map[string]string {
	return map[string]string{"app/kustomization.yaml": "resources: [release.yaml]", "app/release.yaml": release, "app/manifests/a.yaml": rendered}
}

func TestARenderedDaemonSetBesideItsReleaseCounts(t *testing.T) {
	t.Parallel()
	rendered := renderedFor("web", daemonSetOf("pinger", "acme/pinger:1"))
	for name, release := range map[string]string{"Flux": remoteRelease, "Argo CD": argoApp("web", "source: {repoURL: 'https://charts.test', chart: web}")} {
		for flags, codes := range map[string]string{"-f DIR": "RemoteSources", "-f DIR -f DIR/app/manifests": "", "-f DIR/app/manifests -f DIR": ""} {
			t.Run(name+" "+flags, func(t *testing.T) {
				t.Parallel()
				plannerOf(t, beside(release, rendered)).ask(flags+" --nodes 40 --grow-to 200").expect(t, plugin.ExitHold, 160, codes)
			})
		}
	}
}

func TestACopyStandsInOnlyForItsOwnRelease(t *testing.T) {
	t.Parallel()
	three := renderedFor("web", appOf("web", 3))
	local := fluxRelease("chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system}}}, targetNamespace: a, releaseName: web, values: {replicas: 3}")
	checkAll(t, map[string]repositoryCase{
		"Helm's comment":     {beside(remoteRelease, "---\n# Source: web/templates/a.yaml"+appOf("web", 3)[3:]), 3, "RemoteSources"},
		"a target namespace": {beside(strings.Replace(remoteRelease, "spec: {chart: {", "spec: {targetNamespace: a, chart: {", 1), renderedFor("a-web", appOf("web", 3))), 3, "RemoteSources"},
		"outside of what Flux deploys": {map[string]string{
			"cluster/a.yaml": fluxKustomization("a", "path: apps/a"), "apps/a/release.yaml": remoteRelease, "apps/rendered/a.yaml": three,
		}, 3, "RemoteSources"},
		"another release":         {beside(remoteRelease, renderedFor("old", appOf("web", 3))), 0, "PossibleExamples RemoteSources"},
		"no marks":                {beside(remoteRelease, appOf("web", 3)), 0, "PossibleExamples RemoteSources"},
		"a local chart":           {plusChart(beside(local, three), "web", "web", ""), 3, ""},
		"a plain directory":       {plus(chartIn("web", "web", ""), "release.yaml", local, "rendered/a.yaml", three), 3, ""},
		"a stale copy":            {plus(chartIn("web", "web", ""), "release.yaml", local, "rendered/a.yaml", renderedFor("web", appOf("web", 9))), 3, "RedefinedWorkloads"},
		"labels that were copied": {plus(chartIn("web", "web", ""), "release.yaml", local, "more/a.yaml", renderedFor("web", appOf("agent", 4))), 7, ""},
		"more than the chart has": {plusChart(beside(local, three+renderedFor("web", appOf("agent", 4))), "web", "web", ""), 3, "PossibleExamples"},
		"a dependency of a chart": {plusChart(beside(local, three+renderedFor("web", appOf("db", 4))), "web", "web", "{name: db, repository: 'https://charts.test'}"), 7, "RemoteSources"},
	})
	t.Run("a local chart and another flag", func(t *testing.T) {
		t.Parallel()
		helmPlannerOf(t, plusChart(beside(local, three), "web", "web", "")).ask("-f DIR -f DIR/app/manifests"+doubling).expect(t, plugin.ExitOK, 3, "")
	})
	t.Run("environments", func(t *testing.T) {
		t.Parallel()
		files := map[string]string{}
		for environment, replicas := range map[string]int{"dev": 2, "prod": 6} {
			files = plus(files, environment+"/kustomization.yaml", "resources: [release.yaml]", environment+"/release.yaml", remoteRelease,
				environment+"/manifests/a.yaml", renderedFor("web", appOf("web", replicas)))
		}
		plannerOf(t, files).ask("-f DIR --choose DIR/prod"+doubling).expect(t, plugin.ExitUnknown, 6, "RemoteSources")
	})
}

func TestAFetchedChartReplacesItsCopy(t *testing.T) {
	t.Parallel()
	helm, chart := plugin.HelmAt(realHelm(t, "v4")), plannerOf(t, chartIn("web", "web", "")).dir
	p := plannerOf(t, beside(remoteRelease, renderedFor("web", strings.Replace(appOf("web", 1), "web:1", "web:0.9", 1))))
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
	if p.ask("-f DIR" + doubling); !strings.Contains(p.out.String(), "DefaultValues") {
		t.Errorf("the answer does not say that the chart has its default values:\n%s", &p.out)
	}
	p = helmPlannerOf(t, empty)
	p.expect(p.run(plugin.Words("plan -f "+p.dir+doubling)...), plugin.ExitError, "contains no Deployment")
}
