package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"strings"

	fluxapi "github.com/fluxcd/pkg/apis/kustomize"

	"github.com/pullpace/pace/plugin/manifest"
)

const fluxSourceGroup = "source.toolkit.fluxcd.io"

func isFluxKustomization(u *object) bool {
	return is(u, "kustomize.toolkit.fluxcd.io", "Kustomization")
}

// fluxKustomization has the fields of a Kustomization's spec that decide what it deploys.
type fluxKustomization struct {
	Path                    string            `json:"path"`
	SourceRef               reference         `json:"sourceRef"`
	KubeConfig              kubeConfig        `json:"kubeConfig"`
	PostBuild               *postBuild        `json:"postBuild"`
	CommonMetadata          manifest.Metadata `json:"commonMetadata"`
	Components              []string          `json:"components"`
	IgnoreMissingComponents bool              `json:"ignoreMissingComponents"`

	// Flux's library applies these.
	TargetNamespace string                  `json:"targetNamespace"`
	NamePrefix      string                  `json:"namePrefix"`
	NameSuffix      string                  `json:"nameSuffix"`
	Images          []fluxapi.Image         `json:"images"`
	Patches         []fluxapi.Patch         `json:"patches"`
	OlderPatches    []json.RawMessage       `json:"patchesStrategicMerge"`
	OlderJSON       []fluxapi.JSON6902Patch `json:"patchesJson6902"`
}

// kubeConfig names another cluster to deploy to.
type kubeConfig struct {
	SecretRef    reference `json:"secretRef"`
	ConfigMapRef reference `json:"configMapRef"`
}

// fluxSource has the fields of a GitRepository, an OCIRepository or a HelmRepository.
type fluxSource struct {
	URL            string   `json:"url"`
	Insecure       bool     `json:"insecure"`
	Ignore         string   `json:"ignore"`
	SparseCheckout []string `json:"sparseCheckout"`
	Ref            struct {
		Branch string `json:"branch"`
		Tag    string `json:"tag"`
		Semver string `json:"semver"`
		Name   string `json:"name"`
		Commit string `json:"commit"`
		Digest string `json:"digest"`
	} `json:"ref"`
}

func (g *rendering) followKustomization(ctx context.Context, d *deployer) *manifest.Outcome {
	var spec fluxKustomization
	if err := applySpec(d, d.object, &spec); err != nil {
		return invalid(err)
	}
	d.at.cluster = cmp.Or(spec.KubeConfig.SecretRef.Name, spec.KubeConfig.ConfigMapRef.Name, d.at.cluster)
	dir, from, failure := g.locateInSource(d, spec.SourceRef, spec.Path)
	if failure != nil {
		return failure
	}
	d.at.folder = dir
	g.folders = append(g.folders, dir)
	resources := g.resourcesIn(d.at, from, dir)
	if len(resources) == 0 { // such as a submodule that is not checked out
		return new(notCounted(manifest.EmptyInput, "deploys "+g.show(dir)+", which has no manifests"))
	}
	made := *g.buildAsFlux(ctx, d, spec, resources)
	if made.failure != nil { // the build may not have got to all
		made.used = slices.Clone(made.used)
		for _, resource := range resources {
			made.used = append(append(made.used, resource), g.partsOf(g.kustomizationIn(resource), map[string]bool{})...)
		}
	}
	if spec.PostBuild != nil {
		if v := g.variablesOf(d, *spec.PostBuild); v.applies(*spec.PostBuild) {
			made.text = v.substitute(made.text)
		}
	}
	return g.addProduct(d.at, &made, manifest.Origin{Found: true, Scope: d.at.name, Metadata: spec.CommonMetadata}, "")
}

// locateInSource finds a path in the source that an object of Flux refers to, and moves the deployer to that repository.
func (g *rendering) locateInSource(d *deployer, ref reference, inside string) (string, fluxSource, *manifest.Outcome) {
	if ref.Kind == "ExternalArtifact" {
		ref, inside = g.originOfArtifact(d, ref, inside)
	}
	var spec fluxSource
	if u := g.find(d, ref); u != nil {
		_ = applySpec(d, u, &spec) // it records a mistake
	}
	p := gitPath{url: spec.URL, revision: cmp.Or(spec.Ref.Commit, spec.Ref.Name, spec.Ref.Semver, spec.Ref.Tag, spec.Ref.Branch), path: cmp.Or(inside, ".")}
	if !filepath.IsLocal(strings.TrimLeft(p.path, "/")) && p.path != "/" { // Flux takes ../agents for /agents
		p.path = "." + path.Clean("/"+p.path)
		p.fromTop = true
	}
	p.isOwn = ref.Name == "flux-system"
	if kind := cmp.Or(ref.Kind, "GitRepository"); kind != "GitRepository" && !p.isOwn && g.checkouts[normalURL(p.url)] == nil {
		return "", spec, new(notCounted(manifest.OtherRepository, "deploys from "+strings.TrimSpace(ref.String()+" "+withoutUser(p.url))+", which is not in the input"))
	}
	dir, in, failure := g.locate(d.at, p)
	d.at.source = cmp.Or(in, d.at.source)
	return dir, spec, failure
}

// artifactGenerator copies directories of sources to new artifacts.
type artifactGenerator struct {
	Sources []struct {
		reference
		Alias string `json:"alias"`
	} `json:"sources"`
	Artifacts []struct {
		Name string `json:"name"`
		Copy []struct {
			From string `json:"from"`
			To   string `json:"to"`
		} `json:"copy"`
	} `json:"artifacts"`
}

// originOfArtifact returns the source and the path from which a path in an ExternalArtifact is copied. It returns its arguments
// unless exactly one whole directory is copied there.
func (g *rendering) originOfArtifact(d *deployer, artifact reference, inside string) (reference, string) {
	generators := g.deployed[reference{Kind: "ArtifactGenerator"}]
	if len(generators) == 0 {
		generators = g.written[reference{Kind: "ArtifactGenerator"}]
	}
	type origin struct {
		ref  reference
		path string
	}
	var found []origin
	for _, u := range generators {
		var spec artifactGenerator
		_ = decodeSpec(u.object, &spec) // what it lacks stays unknown
		for _, a := range spec.Artifacts {
			for _, c := range a.Copy {
				to := path.Join(".", strings.TrimPrefix(c.To, "@artifact"))
				rest, err := filepath.Rel(to, path.Join(".", inside))
				if a.Name != artifact.Name || err != nil || !filepath.IsLocal(rest) && !within(to, path.Join(".", inside)) {
					continue
				}
				o := origin{ref: artifact}
				for _, s := range spec.Sources {
					if from, has := strings.CutPrefix(c.From, "@"+s.Alias+"/"); has && strings.HasSuffix(from, "**") && filepath.IsLocal(rest) {
						o = origin{ref: s.reference, path: path.Join(strings.TrimSuffix(from, "**"), rest)}
					}
				}
				if !slices.Contains(found, o) {
					found = append(found, o)
					_ = applySpec(d, u.object, &artifactGenerator{}) // it records a mistake
				}
			}
		}
	}
	if len(found) != 1 || found[0].ref == artifact {
		return artifact, inside
	}
	return found[0].ref, found[0].path
}
