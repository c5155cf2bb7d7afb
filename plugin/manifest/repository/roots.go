package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/manifest"
)

// form says how manifests are made of a root.
type form int

const (
	plainForm form = iota
	kustomizationForm
	chartForm
)

// root is something that the user would apply: a file of manifests, a kustomization or a chart.
type root struct {
	form   form
	source *source
	file   string // the manifests, or the file that defines the kustomization or the chart

	// The files that the user has named, standard input and the output of -k have a text. The files of a directory have none.
	named   bool
	isBuilt bool
	text    []byte
}

func (x *root) dir() string { return filepath.Dir(x.file) }

// deployerKinds matches the text of any object that deploys other manifests.
var deployerKinds = regexp.MustCompile(`kind"?: *["']?(Kustomization|HelmRelease|Application)`)

func (x *root) mayDeploy() bool { return x.form != plainForm || deployerKinds.Match(x.text) }

// asWritten returns the output of a named root.
func (x *root) asWritten() *output {
	return &output{origin: manifest.Origin{Name: x.source.name}, text: x.text, file: x.file, isBuilt: x.isBuilt}
}

// namedRoots reads the files that the user has named, and notes the directories.
func (r *repository) namedRoots() (roots []*root) {
	folders := map[string]*source{}
	for _, pattern := range r.Paths {
		for _, name := range r.reader.Expand(pattern) {
			if name != "-" && r.isDir(name) {
				s := r.newSource(name, name)
				s.flag = pattern
				r.sources = append(r.sources, s)
				continue
			}
			folder := filepath.Dir(name)
			if folders[folder] == nil {
				folders[folder] = r.newSource(folder, folder)
			}
			s := new(*folders[folder])
			s.name = name
			s.flag = pattern
			s.file = filepath.Join(s.dir, filepath.Base(name))
			if r.scanned[s.file] != nil {
				continue
			}
			text, err := r.ReadText(name, manifest.MaxSize)
			if err != nil {
				r.reader.Fail(manifest.Origin{Name: name}, err)
				continue
			}
			r.keep(s.file, text)
			roots = append(roots, r.addNamed(cmp.Or(r.rootOf(s.file, s), &root{source: s, file: s.file, named: true, text: text})))
		}
	}
	for _, k := range r.Kustomizations {
		s := r.newSource(k.Folder, k.Folder)
		if s.file = r.kustomizationIn(s.dir); k.Text == nil {
			roots = append(roots, r.addNamed(&root{form: kustomizationForm, source: s, file: s.file}))
			continue
		}
		s.file = filepath.Join(s.dir, "(built)")
		r.keep(s.file, k.Text)
		roots = append(roots, r.addNamed(&root{source: s, file: s.file, named: true, isBuilt: true, text: k.Text}))
	}
	return roots
}

func (r *repository) addNamed(x *root) *root {
	r.sources = append(r.sources, x.source)
	r.scanned[x.file] = &file{path: x.file, source: x.source}
	return x
}

// rootOf returns the chart or the kustomization that a file defines, or nil.
func (r *repository) rootOf(path string, s *source) *root {
	switch name := filepath.Base(path); {
	case name == chartFile:
		return &root{form: chartForm, source: s, file: path}
	case manifest.IsKustomization(name) && r.kustomizationIn(filepath.Dir(path)) == path:
		return &root{form: kustomizationForm, source: s, file: path}
	}
	return nil
}

// contents is what the named directories have.
type contents struct {
	// own has the kustomization or the chart of each directory, or else the manifests directly in it.
	own []*root
	// plain has the manifests in subdirectories, unless a kustomization or a chart is around them.
	plain []*root
	// nested has all other kustomizations and charts. Nothing says whether they run in one cluster, unless the input deploys them.
	nested []*root
}

// readDirectories scans the directories that the user has named.
func (r *repository) readDirectories() (c contents) {
	// A directory within another keeps its own files.
	innerFirst := func(a, b *source) int { return len(ancestors(b.dir)) - len(ancestors(a.dir)) }
	for _, s := range slices.SortedStableFunc(slices.Values(r.sources), innerFirst) {
		if s.isScanned() {
			r.scan(s, s.dir, surroundings{})
		}
	}
	for _, f := range r.files {
		if !f.readable || r.refusal != nil {
			continue
		}
		documents := r.documents(f.path)
		r.written.add(documents)
		x := r.rootOf(f.path, f.source)
		isOwn := filepath.Dir(f.path) == f.source.dir
		switch {
		case x != nil && slices.ContainsFunc(documents, isOnlyAPart):
			f.passOver(noPull("is a component or a library that nothing includes"))
		case x != nil && isOwn && (x.form == kustomizationForm || r.kustomizationIn(x.dir()) == ""), x != nil && r.bootstraps(x, f.source.dir):
			c.own = append(c.own, x)
		case x != nil:
			c.nested = append(c.nested, x)
		case slices.ContainsFunc(r.Values, func(name string) bool { return r.real(name) == f.path }):
			f.passOver(manifest.Outcome{List: manifest.Counted, Reason: "has the values of a chart"})
		case f.around.nearest != "":
			f.passOver(noPull("is not included by the kustomization or chart in " + r.show(f.around.nearest)))
		case isOwn:
			c.own = append(c.own, &root{source: f.source, file: f.path})
		default:
			c.plain = append(c.plain, &root{source: f.source, file: f.path})
		}
	}
	return c
}

// isOnlyAPart reports whether a kustomization or a chart cannot be deployed alone.
func isOnlyAPart(u *object) bool { return u.GetKind() == "Component" || u.Object["type"] == "library" }

// bootstraps reports whether a kustomization is the one that `flux bootstrap` writes into a directory, to deploy that directory.
func (r *repository) bootstraps(x *root, dir string) bool {
	if x.form != kustomizationForm || filepath.Dir(x.dir()) != dir {
		return false
	}
	deploysDir := func(u *object) bool {
		var spec fluxKustomization
		if !isFluxKustomization(u) || decodeSpec(u, &spec) != nil {
			return false
		}
		inside := filepath.Clean(strings.TrimLeft(spec.Path, "/"))
		return filepath.Join(r.topWith(x.source, inside), inside) == dir
	}
	return slices.ContainsFunc(r.partsOf(x.file, map[string]bool{}), func(path string) bool {
		return r.scanned[path] != nil && slices.ContainsFunc(r.documentsOf(r.texts[path]), deploysDir)
	})
}

// renderOnce renders roots, but not by themselves those that another one includes or deploys. That one may patch them.
func (r *repository) renderOnce(ctx context.Context, roots []*root) (*rendering, []*root) {
	// As with kubectl, the last definition of a workload counts.
	position := map[*source]int{}
	for i, s := range r.sources {
		position[s] = i
	}
	roots = slices.SortedStableFunc(slices.Values(roots), func(a, b *root) int { return position[a.source] - position[b.source] })
	for {
		g := r.render(ctx, roots) // kustomize and Helm do not run again for what they have made
		dropped := sets.New[*root]()
		for _, x := range roots {
			// Of two roots that deploy each other, one stays.
			if r.isIgnored(x) || len(g.includers[x.file].Difference(dropped)) > 0 {
				dropped.Insert(x)
			}
		}
		if len(dropped) == 0 {
			return g, roots
		}
		roots = slices.DeleteFunc(roots, dropped.Has)
	}
}

// isIgnored reports whether a root is in a subdirectory that Flux deploys, and Flux is told to ignore it.
func (r *repository) isIgnored(x *root) bool {
	return r.ignored[x.file] && x.dir() != x.source.dir && !slices.ContainsFunc(r.documents(x.file), isDeployer)
}

// startsPods reports whether an object has pods, or deploys other manifests.
func startsPods(u *object) bool {
	_, hasPods := manifest.Images(u)
	return hasPods || isDeployer(u)
}

func isObject(u *object) bool { return u.GetKind() != "" && u.GetAPIVersion() != "" }
