package plugin_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin"
)

// settingsOf sorts the fields of a kind, as the API references of Flux 2.7 and Argo CD 3.1 list them. An entry is a path in the spec
// with a value. Several are joined by " & " if one only acts together with another, and the last one is tried.
type settingsOf struct {
	name, object, others string
	// An applied field changes the answer. A harmless one does not, and a reported one forbids the all-clear.
	applied            []string
	harmless, reported string
}

func allSettings() []settingsOf {
	const patches = `[{target: {kind: Deployment}, patch: '[{"op": "replace", "path": "/spec/replicas", "value": 7}]'}]`
	const never, mesh = "{pullpace.dev/pull-first: Never}", "{sidecar.istio.io/inject: 'true'}"
	const vars = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: v}, data: {A: '5', values.yaml: 'replicas: 5', other: 'replicas: 6'}}\n"
	const git = "{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: flux-system}, spec: {}}"
	elsewhere := argoApp("other", ownSource("plain", "")+", destination: {name: other}")
	return []settingsOf{{
		name: "Kustomization", object: fluxKustomization("a", "path: base"), others: vars + elsewhere,
		applied: []string{
			"path=plain", "sourceRef={kind: Bucket, name: b}", "targetNamespace=a", "namePrefix=a-", "nameSuffix=-a", "patches=" + patches,
			"images=[{name: ghcr.io/acme/web, newTag: '2'}]", "components=[../extra]", "components=[none] & ignoreMissingComponents=true",
			"patchesStrategicMerge=[{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 7}}]",
			"patchesJson6902=[{target: {kind: Deployment, name: web}, patch: [{op: replace, path: /spec/replicas, value: 7}]}]",
			"path=open & postBuild.substitute={A: '3'}", "path=open & postBuild.substituteFrom=[{kind: ConfigMap, name: v}]",
			"commonMetadata.annotations=" + never, "kubeConfig.secretRef.name=a", "kubeConfig.configMapRef.name=a",
		},
		harmless: "interval retryInterval timeout suspend prune force wait dependsOn healthChecks healthCheckExprs deletionPolicy decryption serviceAccountName",
		reported: "later postBuild.later sourceRef.later TargetNamespace",
	}, {
		name: "GitRepository", object: git, others: fluxKustomization("a", "path: plain"),
		applied:  []string{"ignore=deep/", "sparseCheckout=[plain/deep]"},
		harmless: "interval timeout suspend secretRef proxySecretRef provider serviceAccountName verify recurseSubmodules",
		reported: "later include ref.later",
	}, {
		name: "HelmRelease", object: fluxRelease("chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: flux-system}}}"), others: vars + elsewhere,
		applied: []string{
			"chart.spec.valuesFiles=[web/three.yaml]", "chart.spec.valuesFiles=[none] & chart.spec.ignoreMissingValuesFiles=true", "chartRef={kind: OCIRepository, name: a}",
			"releaseName=a", "targetNamespace=a", "values.replicas=4", "valuesFrom=[{kind: ConfigMap, name: v}]",
			"valuesFrom=[{kind: ConfigMap, name: v, valuesKey: A, targetPath: replicas}]", "postRenderers=[{kustomize: {patches: " + patches + "}}]",
			"commonMetadata.annotations=" + never, "kubeConfig.secretRef.name=a", "test.enable=true", "install.disableHooks=true & upgrade.disableHooks=true",
		},
		harmless: `interval timeout suspend dependsOn serviceAccountName maxHistory persistentClient storageNamespace driftDetection rollback uninstall
			chart.metadata chart.spec.interval chart.spec.reconcileStrategy chart.spec.verify test.timeout test.ignoreFailures
			install.remediation install.crds install.createNamespace install.replace install.disableWait upgrade.force upgrade.cleanupOnFail upgrade.strategy`,
		reported: "later upgrade.preserveValues test.filters chart.spec.valuesFile",
	}, {
		name: "Application", object: argoApp("a", ownSource("base", "")), others: elsewhere,
		applied: []string{
			"destination.name=a", "destination.server=https://a.test", "destination.namespace=a", "source.repoURL=https://git.test/b/b", "source.targetRevision=v2",
			"source.chart=a", "source.plugin={}", "sources=[{repoURL: 'https://git.test/acme/shop', path: plain/deep}]",
			"source=null & sourceHydrator.drySource={repoURL: 'https://git.test/acme/shop', path: base}",
			"destination.namespace=a & syncPolicy.managedNamespaceMetadata.labels={istio-injection: enabled}",
			"source.path=plain & source.directory.recurse=true", "source.path=plain & source.directory.include=none", "source.path=plain & source.directory.exclude=a.yaml",
			"source.kustomize.namePrefix=a-", "source.kustomize.nameSuffix=-a", "source.kustomize.namespace=a", "source.kustomize.patches=" + patches,
			"source.kustomize.images=['ghcr.io/acme/web:2']", "source.kustomize.replicas=[{name: web, count: 4}]", "source.kustomize.components=[../extra]",
			"source.kustomize.components=[none] & source.kustomize.ignoreMissingComponents=true", "source.kustomize.commonAnnotations=" + never,
			"source.kustomize.commonLabels=" + mesh, "source.kustomize.commonLabels=" + mesh + " & source.kustomize.labelWithoutSelector=true",
			"source.kustomize={labelWithoutSelector: true, commonLabels: " + mesh + "} & source.kustomize.labelIncludeTemplates=true",
		},
		harmless: `project info ignoreDifferences revisionHistoryLimit syncPolicy.automated syncPolicy.syncOptions syncPolicy.retry sourceHydrator.syncSource
			sourceHydrator.hydrateTo source.name source.directory.jsonnet source.kustomize.version source.kustomize.forceCommonLabels
			source.kustomize.forceCommonAnnotations source.kustomize.commonAnnotationsEnvsubst`,
		reported: "later source.later source.kustomize.kubeVersion source.kustomize.apiVersions",
	}, {
		name: "Application with Helm", object: argoApp("a", ownSource("web", "")),
		applied: []string{
			"source.helm.releaseName=b", "source.helm.namespace=b", "source.helm.valueFiles=[three.yaml]", "source.helm.values='replicas: 4'",
			"source.helm.valueFiles=[none] & source.helm.ignoreMissingValueFiles=true", "source.helm.valuesObject.replicas=4",
			"source.helm.parameters=[{name: replicas, value: '4'}]", "source.helm.fileParameters=[{name: replicas, path: four}]",
			"source.helm.kubeVersion=1.33.0", "source.helm.apiVersions=[a.test/v1]",
		},
		harmless: "source.helm.version source.helm.passCredentials source.helm.skipCrds source.helm.skipSchemaValidation source.helm.skipTests",
		reported: "source.helm.later",
	}, {
		name: "ApplicationSet", object: argoSet("generators: [{list: {elements: [{ns: a}]}}]", "a", ownSource("base", "")),
		applied:  []string{"template.spec.destination.namespace='{{.ns}}' & goTemplate=true", "generators=[{list: {elements: [{ns: a}], later: a}}]"},
		harmless: "goTemplateOptions syncPolicy strategy preservedFields ignoreApplicationDifferences applyNestedSelectors",
		reported: "later templatePatch template.spec.later",
	}}
}

func TestEachFieldIsAppliedHarmlessOrReported(t *testing.T) {
	t.Parallel()
	const telling = `{{ .Release.Name }}-{{ .Release.Namespace }}-{{ .Capabilities.KubeVersion.Minor }}-{{ .Capabilities.APIVersions.Has "a.test/v1" }}`
	recreated := func(replicas string) string {
		return appOf("web", replicas) + "  strategy: {type: Recreate}\n" // so that pull-first matters
	}
	files := plus(chartIn("web", "web", ""), "web/templates/app.yaml", recreated("{{ .Values.replicas }}"), "web/three.yaml", "replicas: 3", "web/four", "4",
		"web/templates/hook.yaml", "apiVersion: v1\nkind: Service\nmetadata:\n  annotations: {helm.sh/hook: pre-install}\n  name: "+telling,
		"base/kustomization.yaml", "resources: [web.yaml]", "base/web.yaml", recreated("2"), "open/a.yaml", appOf("a", "${A}"),
		"extra/kustomization.yaml", "kind: Component\nresources: [a.yaml]", "extra/a.yaml", appOf("a", 2),
		"plain/a.yaml", appOf("a", 2), "plain/deep/b.yaml", appOf("b", 3))
	for _, kind := range allSettings() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			p := plannerOf(t, files)
			if strings.Contains(kind.name, "Helm") {
				p.env.Helm = plugin.HelmAt(realHelm(t, "v4"))
			}
			plain, code := p.askWith(kind)
			if code != plugin.ExitOK {
				t.Fatalf("without settings, the exit code is %d: %s", code, plain)
			}
			for _, entry := range kind.applied {
				settings, before := strings.Split(entry, " & "), plain
				if len(settings) > 1 {
					before, _ = p.askWith(kind, settings[:len(settings)-1]...)
				}
				if got, _ := p.askWith(kind, settings...); got == before || strings.Contains(got, "rendered without") || strings.Contains(got, "cannot be built") || strings.Contains(got, "is not valid") {
					t.Errorf("%s is not applied", entry)
				}
			}
			for field := range strings.FieldsSeq(kind.harmless) {
				if got, _ := p.askWith(kind, field+"=a"); got != plain {
					t.Errorf("%s changes the answer", field)
				}
			}
			for field := range strings.FieldsSeq(kind.reported) {
				if got, code := p.askWith(kind, field+"=a"); code != plugin.ExitUnknown || !strings.Contains(got, strings.TrimPrefix(field, "template.")) {
					t.Errorf("%s is not reported, and the exit code is %d", field, code)
				}
			}
		})
	}
}

// askWith returns the answer and the scenario for an object with some settings.
func (p *planner) askWith(kind settingsOf, settings ...string) (said string, code int) {
	p.t.Helper()
	var object map[string]any
	err := yaml.Unmarshal([]byte(kind.object), &object)
	for _, setting := range settings {
		path, text, _ := strings.Cut(setting, "=")
		var value any
		err = errors.Join(err, yaml.Unmarshal([]byte(text), &value))
		err = errors.Join(err, unstructured.SetNestedField(object, value, strings.Split("spec."+path, ".")...))
	}
	text, _ := json.Marshal(object)
	if err := errors.Join(err, os.WriteFile(filepath.Join(p.dir, "a.yaml"), []byte("---\n"+string(text)+"\n"+kind.others), 0o600)); err != nil {
		p.t.Fatal(err)
	}
	code = p.ask("-f DIR/a.yaml --save DIR/../saved.yaml --nodes 4").code
	saved, _ := os.ReadFile(filepath.Join(p.dir, "../saved.yaml"))
	return p.out.String() + string(saved), code
}
