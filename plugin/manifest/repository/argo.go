package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/manifest"
)

const argoGroup = "argoproj.io"

// application has the fields of an Application's spec that decide what it deploys.
type application struct {
	Project     any `json:"project"`
	Destination struct {
		Server    string `json:"server"`
		Name      string `json:"name"`
		Namespace string `json:"namespace"`
	} `json:"destination"`
	Source         *argoSource  `json:"source"`
	Sources        []argoSource `json:"sources"`
	SourceHydrator struct {
		DrySource *argoSource `json:"drySource"`
	} `json:"sourceHydrator"`
	SyncPolicy struct {
		ManagedNamespaceMetadata map[string]any `json:"managedNamespaceMetadata"`
	} `json:"syncPolicy"`
}

// deployedSources leaves out the sources that only have the values for another.
func (app application) deployedSources() []argoSource {
	if one := cmp.Or(app.Source, app.SourceHydrator.DrySource); len(app.Sources) == 0 && one != nil {
		return []argoSource{*one}
	}
	return slices.DeleteFunc(slices.Clone(app.Sources), func(s argoSource) bool { return s.Path == "" && s.Chart == "" && s.Ref != "" })
}

type argoSource struct {
	RepoURL        string        `json:"repoURL"`
	TargetRevision any           `json:"targetRevision"` // YAML reads 1.2 as a number
	Path           string        `json:"path"`
	Chart          string        `json:"chart"`
	Ref            string        `json:"ref"`
	Plugin         any           `json:"plugin"`
	Helm           argoHelm      `json:"helm"`
	Kustomize      argoKustomize `json:"kustomize"`
	Directory      argoDirectory `json:"directory"`
}

func (s argoSource) isRemoteChart() bool {
	return s.Chart != "" || strings.HasPrefix(s.RepoURL, "oci://")
}

func (s argoSource) at(path string) gitPath {
	p := gitPath{url: s.RepoURL, path: cmp.Or(path, ".")}
	if s.TargetRevision != nil {
		p.revision = fmt.Sprint(s.TargetRevision)
	}
	return p
}

type argoHelm struct {
	ReleaseName             string         `json:"releaseName"`
	ValueFiles              []string       `json:"valueFiles"`
	IgnoreMissingValueFiles bool           `json:"ignoreMissingValueFiles"`
	Values                  string         `json:"values"`
	ValuesObject            map[string]any `json:"valuesObject"`
	Namespace               string         `json:"namespace"`
	KubeVersion             string         `json:"kubeVersion"`
	APIVersions             []string       `json:"apiVersions"`
	Parameters              []struct {
		Name        string `json:"name"`
		Value       string `json:"value"`
		ForceString bool   `json:"forceString"`
	} `json:"parameters"`
	FileParameters []struct {
		Name string `json:"name"`
		Path string `json:"path"`
	} `json:"fileParameters"`
}

type argoDirectory struct {
	Recurse bool   `json:"recurse"`
	Include string `json:"include"`
	Exclude string `json:"exclude"`
}

func (g *rendering) followApplication(ctx context.Context, d *deployer) *manifest.Outcome {
	var spec application
	if err := applySpec(d, d.object, &spec); err != nil {
		return invalid(err)
	}
	d.at.cluster = destination(cmp.Or(spec.Destination.Name, withoutUser(spec.Destination.Server)))
	if metadata := spec.SyncPolicy.ManagedNamespaceMetadata; metadata != nil { // its labels may inject sidecars
		namespace := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": merged(metadata, map[string]any{"name": spec.Destination.Namespace})}
		text, _ := json.Marshal(namespace) // cannot fail: it was JSON
		g.addProduct(d.at, &product{text: text}, manifest.Origin{Found: true}, "")
	}
	var failure *manifest.Outcome
	sources := spec.deployedSources()
	if len(sources) == 0 {
		failure = new(notCounted(manifest.Unrendered, "has no source"))
	}
	for _, s := range sources {
		failure = cmp.Or(failure, g.addSource(ctx, d, spec, s))
	}
	if failure != nil && failure.Command == "" {
		return new(g.renderedBy(shell.Command("argocd app manifests %s", d.GetName()), "", *failure))
	}
	return failure
}

// addSource renders one source of an Application, with the tool that Argo CD would detect.
func (g *rendering) addSource(ctx context.Context, d *deployer, app application, s argoSource) *manifest.Outcome {
	at, dir := d.at, ""
	origin := manifest.Origin{Found: true, Namespace: app.Destination.Namespace, Scope: at.name}
	s = buildEnvironmentOf(d, app, s).apply(s)
	if !s.isRemoteChart() {
		var failure *manifest.Outcome
		if dir, at.source, failure = g.locate(at, s.at(s.Path)); failure != nil {
			return failure
		}
		g.folders = append(g.folders, dir)
		for _, name := range []string{".argocd-source.yaml", ".argocd-source-" + d.GetName() + ".yaml"} {
			if g.has(dir, name) {
				d.unapplied = append(d.unapplied, "the overrides in "+name)
				g.use(at, filepath.Join(dir, name))
			}
		}
	}
	asksForHelm := !reflect.ValueOf(s.Helm).IsZero()
	switch {
	case s.Plugin != nil:
		g.useAll(at, dir)
		return new(notCounted(manifest.Unrendered, "uses a plugin of Argo CD, which Pace does not run"))
	case s.isRemoteChart() || g.has(dir, chartFile) && (asksForHelm || g.kustomizationIn(dir) == ""):
		rel, failure := g.argoRelease(d, at, app, s, dir)
		return cmp.Or(g.addProduct(at, g.template(ctx, at, rel), origin, ""), failure)
	case g.kustomizationIn(dir) != "" && s.Directory == argoDirectory{}:
		return g.addProduct(at, g.buildAsArgo(ctx, at, dir, s.Kustomize), origin, "")
	case !g.isDir(dir):
		return new(notCounted(manifest.Unrendered, "names "+s.Path+", which is not a directory"))
	}
	before := len(g.outputs)
	failure := g.addDirectory(at, dir, dir, s.Directory, origin.Namespace)
	if failure == nil && len(g.outputs) == before { // such as a submodule that is not checked out
		return new(notCounted(manifest.EmptyInput, "deploys "+g.show(dir)+", which has no manifests"))
	}
	return failure
}

// useAll records that the files in and below a directory are deployed, in a way that Pace cannot render.
func (g *rendering) useAll(at site, dir string) {
	for _, f := range g.files {
		if dir != "" && dir != at.source.top && within(f.path, dir) {
			g.use(at, f.path)
		}
	}
}

// argoRelease returns the release of a source. dir is empty for a remote chart. The outcome tells of values that it lacks.
func (g *rendering) argoRelease(d *deployer, at site, app application, s argoSource, dir string) (rel release, failure *manifest.Outcome) {
	rel = release{name: cmp.Or(s.Helm.ReleaseName, d.GetName()), namespace: cmp.Or(s.Helm.Namespace, app.Destination.Namespace), dir: dir}
	rel.cluster = capabilities{version: s.Helm.KubeVersion, apis: s.Helm.APIVersions}
	if dir == "" {
		rel.chart = remoteChart{repository: s.RepoURL, name: s.Chart, version: s.at("").revision}
		if !strings.Contains(s.RepoURL, "://") {
			rel.chart.repository = "oci://" + s.RepoURL
		}
	}
	for _, name := range s.Helm.ValueFiles {
		l := valuesAt(dir, name)
		ref, inside, _ := strings.Cut(name, "/")
		// Pace does not know whether a URL or a pattern exists.
		isOptional := s.Helm.IgnoreMissingValueFiles && !strings.Contains(name, "://") && !strings.Contains(name, "*") && !hasPlaceholder(inside)
		switch i := slices.IndexFunc(app.Sources, func(other argoSource) bool { return "$"+other.Ref == ref }); {
		case i >= 0:
			path, in, missing := g.locate(d.at, app.Sources[i].at(inside))
			if missing != nil && !(isOptional && g.isKnownToLack(d.at, app.Sources[i].RepoURL, inside)) {
				failure = missing
			}
			if missing != nil {
				continue
			}
			l = layer{path: path, in: in}
		case strings.Contains(name, "://"):
		case dir == "":
			l = layer{inChart: name}
		case ref == "": // it begins at the top of the repository
			l = valuesAt(at.source.top, name)
		}
		l.optional = isOptional
		rel.layers = append(rel.layers, l)
	}
	values := s.Helm.ValuesObject
	if values == nil {
		var err error
		if values, err = parseValues([]byte(s.Helm.Values)); err != nil {
			failure = invalid(err)
		}
	}
	rel.layers = append(rel.layers, layer{values: values})
	for _, p := range s.Helm.Parameters {
		flag := "--set"
		if p.ForceString {
			flag = "--set-string"
		}
		rel.set = append(rel.set, setArgument(flag, p.Name, p.Value))
	}
	for _, p := range s.Helm.FileParameters {
		path := filepath.Join(dir, p.Path)
		text, err := g.readIn(at.source, path)
		if dir == "" || err != nil || standsIn(text) != "" {
			d.unapplied = append(d.unapplied, "the value in "+withoutUser(p.Path)+", which cannot be read")
			continue
		}
		g.use(at, path)
		rel.set = append(rel.set, "--set-literal="+p.Name+"="+string(text))
	}
	return rel, failure
}

// isKnownToLack reports whether a repository is on this machine, and does not have a path.
func (g *rendering) isKnownToLack(at site, url, inside string) bool {
	url = normalURL(url)
	isHere := g.checkouts[url] != nil || slices.Contains(at.source.remotes, url) || g.assumed[cmp.Or(at.source.top, at.source.dir)] == url
	return isHere && g.topWith(cmp.Or(g.checkouts[url], at.source), inside) == ""
}

// addDirectory adds the plain manifests of a source.
func (g *rendering) addDirectory(at site, top, dir string, options argoDirectory, namespace string) (failure *manifest.Outcome) {
	entries, _ := g.list(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		inside, _ := filepath.Rel(top, path)
		inside = filepath.ToSlash(inside)
		switch {
		case e.IsDir() && options.Recurse && !untrackedFolder.MatchString(e.Name()):
			failure = cmp.Or(g.addDirectory(at, top, path, options, namespace), failure)
		case e.IsDir(), options.Include != "" && !matchesGlob(options.Include, inside), options.Exclude != "" && matchesGlob(options.Exclude, inside):
		case filepath.Ext(path) == ".jsonnet":
			g.use(at, path)
			failure = new(notCounted(manifest.Unrendered, "deploys Jsonnet, which Pace does not render"))
		case !manifest.IsManifest(path):
		case !g.mayRead(at.source, g.real(path)):
			failure = new(notCounted(manifest.Unrendered, "deploys "+g.show(path)+", which is a link that leaves the repository"))
		default:
			g.use(at, path)
			g.addFile(at, g.real(path), namespace)
		}
	}
	return failure
}

// matchesGlob matches a path as Argo CD does in a directory: * also matches a slash, and {a,b} matches either.
func matchesGlob(pattern, path string) bool {
	expression := strings.NewReplacer(`\*`, `.*`, `\?`, `.`, `\{`, `(`, `\}`, `)`, `,`, `|`, `\[`, `[`, `\]`, `]`).Replace(regexp.QuoteMeta(pattern))
	matched, _ := regexp.MatchString("^(?:"+expression+")$", path) // an invalid pattern matches nothing
	return matched
}
