package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"github.com/pullpace/pace/plugin/manifest"
)

// helmRelease has the fields of a HelmRelease's spec that decide what it deploys.
type helmRelease struct {
	Chart struct {
		Spec fluxChart `json:"spec"`
	} `json:"chart"`
	ChartRef        *reference        `json:"chartRef"`
	KubeConfig      kubeConfig        `json:"kubeConfig"`
	ReleaseName     string            `json:"releaseName"`
	TargetNamespace string            `json:"targetNamespace"`
	Values          map[string]any    `json:"values"`
	ValuesFrom      []dataReference   `json:"valuesFrom"`
	PostRenderers   []postRenderer    `json:"postRenderers"`
	CommonMetadata  manifest.Metadata `json:"commonMetadata"`
	Install         helmAction        `json:"install"`
	Upgrade         helmAction        `json:"upgrade"`
	Test            struct {
		Enable bool `json:"enable"`
	} `json:"test"`
}

type helmAction struct {
	DisableHooks bool `json:"disableHooks"`
}

// fluxChart is the spec of a HelmChart.
type fluxChart struct {
	Chart                    string    `json:"chart"`
	Version                  string    `json:"version"`
	SourceRef                reference `json:"sourceRef"`
	ValuesFiles              []string  `json:"valuesFiles"`
	IgnoreMissingValuesFiles bool      `json:"ignoreMissingValuesFiles"`
}

// nameFor returns the name under which Flux installs the release.
func (spec helmRelease) nameFor(d *deployer) string {
	name := cmp.Or(spec.ReleaseName, strings.TrimPrefix(spec.TargetNamespace+"-"+d.GetName(), "-"))
	return strings.TrimRight(name[:min(len(name), maxReleaseName)], "-.")
}

func (g *rendering) followHelmRelease(ctx context.Context, d *deployer) *manifest.Outcome {
	var spec helmRelease
	if err := applySpec(d, d.object, &spec); err != nil {
		return invalid(err)
	}
	d.at.cluster = cmp.Or(spec.KubeConfig.SecretRef.Name, spec.KubeConfig.ConfigMapRef.Name, d.at.cluster)
	rel := release{name: spec.nameFor(d), namespace: cmp.Or(spec.TargetNamespace, d.namespace)}
	if failure := g.findChart(d, spec, &rel); failure != nil {
		return failure
	}
	g.addValuesFrom(d, spec, &rel)
	rel.layers = append(rel.layers, layer{values: spec.Values})
	rel.skipHooks = spec.Install.DisableHooks && spec.Upgrade.DisableHooks
	rel.withTests = spec.Test.Enable
	made := *g.template(ctx, d.at, rel)
	for _, p := range spec.PostRenderers {
		if text, err := g.postRender(made.text, p); err == nil {
			made.text = text
		} else {
			d.unapplied = append(d.unapplied, "a post-renderer that fails: "+brief(err))
		}
	}
	return g.addProduct(d.at, &made, manifest.Origin{Found: true, Namespace: rel.namespace, Scope: d.at.name, Metadata: spec.CommonMetadata}, "")
}

// maxReleaseName is the longest name that Helm accepts.
const maxReleaseName = 53

// findChart completes a release with the chart that a HelmRelease names.
func (g *rendering) findChart(d *deployer, spec helmRelease, rel *release) *manifest.Outcome {
	chart := spec.Chart.Spec
	if spec.ChartRef != nil {
		chart = fluxChart{SourceRef: *spec.ChartRef}
		if u := g.find(d, *spec.ChartRef); u != nil && u.GetKind() == "HelmChart" {
			_ = applySpec(d, u, &chart) // it records a mistake
			chart.SourceRef.Namespace = spec.ChartRef.Namespace
		}
	}
	if kind := chart.SourceRef.Kind; kind == "GitRepository" || kind == "Bucket" || kind == "ExternalArtifact" {
		dir, _, failure := g.locateInSource(d, chart.SourceRef, chart.Chart)
		if failure != nil {
			return failure
		}
		rel.dir = dir
		for _, name := range chart.ValuesFiles {
			rel.layers = append(rel.layers, layer{path: filepath.Join(d.at.source.top, name), optional: chart.IgnoreMissingValuesFiles})
		}
		return nil
	}
	if chart.SourceRef.Name == "" && len(d.unapplied) > 0 {
		return new(notCounted(manifest.Unrendered, "names its chart with fields that Pace does not know: "+strings.Join(d.unapplied, ", ")))
	}
	var from fluxSource
	if u := g.find(d, chart.SourceRef); u == nil || applySpec(d, u, &from) != nil {
		return new(notCounted(manifest.UnrenderedChart, "takes its chart from "+cmp.Or(strings.TrimSpace(chart.SourceRef.String()), "a source")+", which is not in the files"))
	}
	rel.chart = remoteChart{repository: from.URL, name: chart.Chart, version: cmp.Or(chart.Version, from.Ref.Semver, from.Ref.Tag), plainHTTP: from.Insecure}
	if from.Ref.Digest != "" && rel.chart.version == "" {
		rel.chart.repository += "@" + from.Ref.Digest
	}
	for _, name := range chart.ValuesFiles {
		rel.layers = append(rel.layers, layer{inChart: name, optional: chart.IgnoreMissingValuesFiles})
	}
	return nil
}

// addValuesFrom adds the values in ConfigMaps and Secrets to a release.
func (g *rendering) addValuesFrom(d *deployer, spec helmRelease, rel *release) {
	for _, from := range spec.ValuesFrom {
		ref := reference{Kind: from.Kind, Name: from.Name}
		u := g.find(d, ref)
		data, _ := dataIn(u)
		text, known := data[cmp.Or(from.ValuesKey, "values.yaml")]
		values, err := parseValues([]byte(text))
		switch {
		case from.TargetPath != "" && known:
			rel.set = append(rel.set, setArgument("--set", from.TargetPath, text))
		case from.TargetPath != "" && !mayChangePods(lastName(from.TargetPath)):
			rel.set = append(rel.set, setArgument("--set-string", from.TargetPath, "unknown")) // such as a password, which a chart may require
		case known && err == nil:
			rel.layers = append(rel.layers, layer{values: values})
			g.valuesOf[u] = d.at.name
		case u != nil || !g.isAbsent(from):
			d.unapplied = append(d.unapplied, "the values in "+ref.String()+", which is missing or encrypted")
		}
	}
}

// setArgument returns an argument of Helm that sets one value.
func setArgument(flag, path, value string) string {
	if isList := strings.HasPrefix(value, "{") && strings.HasSuffix(value, "}"); !isList {
		value = strings.NewReplacer(`\,`, `\,`, ",", `\,`).Replace(value) // a comma may be escaped already
	}
	return flag + "=" + path + "=" + value
}
