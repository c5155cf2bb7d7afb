package repository

import (
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"

	kjson "sigs.k8s.io/json"

	"github.com/pullpace/pace/plugin/manifest"
)

// A field of an object of Flux or Argo CD is applied if the struct for its spec has it, and harmless if this file lists it. Any
// other field makes the object "not counted", so one that a later version adds needs no rule.

// harmlessFields returns the paths in the spec of a kind that change neither which pods run, nor their images.
func harmlessFields(kind string) []string {
	const ofFlux = "interval timeout suspend serviceAccountName "
	const ofDeployers = ofFlux + "dependsOn healthCheckExprs kubeConfig.secretRef.key "
	const ofCharts = "interval reconcileStrategy verify sourceRef.apiVersion"
	const ofActions = `timeout remediation strategy crds skipCRDs createNamespace replace force cleanupOnFail serverSideApply
		disableWait disableWaitForJobs disableOpenAPIValidation disableSchemaValidation disableTakeOwnership`
	// Jsonnet is reported by its files.
	const ofArgoSources = `name directory.jsonnet helm.version helm.passCredentials helm.skipCrds helm.skipSchemaValidation helm.skipTests
		kustomize.version kustomize.forceCommonLabels kustomize.forceCommonAnnotations kustomize.commonAnnotationsEnvsubst`
	switch kind {
	case "Kustomization": // what it would decrypt is reported where it is used
		return strings.Fields(ofDeployers + `retryInterval prune force wait healthChecks deletionPolicy decryption validation buildMetadata
			ignore sourceRef.apiVersion`)
	case "HelmRelease":
		own := strings.Fields(ofDeployers + `maxHistory persistentClient storageNamespace driftDetection waitStrategy rollback uninstall
			chart.metadata chartRef.apiVersion test.timeout test.ignoreFailures`)
		return slices.Concat(own, below("chart.spec", ofCharts), below("install", ofActions), below("upgrade", ofActions))
	case "HelmChart":
		return strings.Fields(ofCharts + " suspend accessFrom")
	case "GitRepository", "OCIRepository", "HelmRepository", "Bucket": // a submodule is reported if it is not checked out
		return strings.Fields(ofFlux + `secretRef certSecretRef proxySecretRef passCredentials provider verify accessFrom type
			gitImplementation recurseSubmodules layerSelector bucketName endpoint region sts`)
	case "ArtifactGenerator":
		return below("artifacts", "revision originRevision")
	case "Application":
		own := strings.Fields(`info ignoreDifferences revisionHistoryLimit syncPolicy.automated syncPolicy.syncOptions syncPolicy.retry
			sourceHydrator.syncSource sourceHydrator.hydrateTo`)
		return slices.Concat(own, below("source", ofArgoSources), below("sources", ofArgoSources), below("sourceHydrator.drySource", ofArgoSources))
	case "ApplicationSet":
		return strings.Fields("goTemplateOptions syncPolicy strategy preservedFields ignoreApplicationDifferences applyNestedSelectors")
	case generatorKind:
		return strings.Fields("requeueAfterSeconds template.metadata")
	}
	return nil
}

// generatorKind stands for the generators of an ApplicationSet.
const generatorKind = "generator"

func below(parent, fields string) (paths []string) {
	for field := range strings.FieldsSeq(fields) {
		paths = append(paths, parent+"."+field)
	}
	return paths
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// decodeSettings fills a struct from JSON, and returns the fields that are neither in the struct nor harmless.
func decodeSettings[T any](kind string, text []byte, into *T) (unknown []string, err error) {
	strict, err := kjson.UnmarshalStrict(text, into, kjson.DisallowUnknownFields)
	harmless := harmlessFields(kind)
	for _, problem := range strict {
		field, _ := errors.AsType[kjson.FieldError](problem)
		if path := field.FieldPath(); !slices.Contains(harmless, listIndex.ReplaceAllString(path, "")) {
			unknown = append(unknown, path)
		}
	}
	return unknown, err
}

func specOf(u *object) []byte {
	text, _ := json.Marshal(u.Object["spec"]) // cannot fail: it was JSON
	return text
}

// decodeSpec fills a struct from the spec of an object, for a look at some fields.
func decodeSpec[T any](u *object, into *T) error { return json.Unmarshal(specOf(u), into) }

// applySpec is decodeSpec for a deployer, or for an object that it is rendered with. It records the fields that get lost.
func applySpec[T any](d *deployer, u *object, into *T) error {
	unknown, err := decodeSettings(u.GetKind(), specOf(u), into)
	if err != nil {
		unknown = []string{"*"}
	}
	for _, path := range unknown {
		if u != d.object {
			path += " of " + u.GetKind() + " " + u.GetName()
		}
		d.unapplied = append(d.unapplied, "spec."+path)
	}
	return err
}

// qualify returns the outcome of a deployer, given that of its rendering.
func (d *deployer) qualify(rendered manifest.Outcome) manifest.Outcome {
	if rendered.List != manifest.Counted || len(d.unapplied) == 0 {
		return rendered
	}
	return notCounted(manifest.UnknownValues, "is rendered without "+strings.Join(d.unapplied, ", "))
}
