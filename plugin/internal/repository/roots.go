package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// form says how manifests are made of a root.
type form int

const (
	plainForm form = iota
	kustomizationForm
	chartForm
)

// root is something that a person or a pipeline would apply, because nothing else in the input includes it.
type root struct {
	form   form
	path   string // by which the user chooses it: a directory, a file of manifests, or the values of a chart
	source *source
	files  []string // plain manifests, or the one file that defines the kustomization or the chart
	values string   // a further file for a chart, or ""

	// named roots are the files that the user has named, standard input, and the output of -k. They have a text.
	named   bool
	isBuilt bool
	text    []byte

	contents contents
}

// deployerKinds matches the text of any object that deploys other manifests.
var deployerKinds = regexp.MustCompile(`kind"?: *["']?(Kustomization|HelmRelease|Application)`)

func (x *root) mayDeploy() bool { return x.form != plainForm || deployerKinds.Match(x.text) }

// asWritten returns the output of a named root.
func (x *root) asWritten() *output {
	return &output{origin: manifest.Origin{Name: x.source.name}, text: x.text, file: x.path, isBuilt: x.isBuilt}
}

// namedRoots reads the files that the user has named, and scans the directories.
func (r *repository) namedRoots() (roots []*root) {
	named, folders := map[string]bool{}, map[string]*source{}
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
			x := &root{path: s.file, source: s, named: true}
			if named[x.path] {
				continue
			}
			named[x.path] = true
			text, err := r.ReadText(name, manifest.MaxSize)
			if err != nil {
				r.reader.Fail(manifest.Origin{Name: name}, err)
				continue
			}
			r.sources = append(r.sources, s)
			r.keep(x.path, text)
			x.text = text
			x.files = []string{x.path}
			roots = append(roots, cmp.Or(r.rootOf(x.path, s), x))
		}
	}
	for _, b := range r.Built {
		s := r.newSource(b.Folder, b.Folder)
		s.file = filepath.Join(s.dir, "(built)")
		r.sources = append(r.sources, s)
		r.keep(s.file, b.Text)
		roots = append(roots, &root{path: s.file, source: s, files: []string{s.file}, named: true, isBuilt: true, text: b.Text})
	}
	return roots
}

// rootOf returns the chart or the kustomization that a file defines, or nil.
func (r *repository) rootOf(path string, s *source) *root {
	switch name, dir := filepath.Base(path), filepath.Dir(path); {
	case name == chartFile:
		return &root{form: chartForm, path: dir, source: s, files: []string{path}}
	case manifest.IsKustomization(name) && r.kustomizationIn(dir) == path:
		return &root{form: kustomizationForm, path: dir, source: s, files: []string{path}}
	}
	return nil
}

// findRoots returns what nothing else includes, of the named roots and of all that the directories have.
func (r *repository) findRoots(ctx context.Context, named []*root) []*root {
	for _, x := range named {
		r.scanned[x.files[0]] = &file{path: x.files[0], source: x.source}
	}
	// A directory within another keeps its own files, so that nothing around it can set them aside.
	innerFirst := func(a, b *source) int { return len(ancestors(b.dir)) - len(ancestors(a.dir)) }
	for _, s := range slices.SortedStableFunc(slices.Values(r.sources), innerFirst) {
		if s.isScanned() {
			r.scan(s, s.dir, surroundings{})
		}
	}
	for _, x := range named {
		r.written.add(r.documents(x.files[0]))
	}
	r.findValues()
	candidates := slices.Concat(named, r.candidates())
	chosen := r.surveyChosen(ctx, candidates)
	roots := r.withVariants(ctx, r.uncovered(ctx, candidates, chosen), chosen)
	roots = slices.DeleteFunc(roots, func(x *root) bool { return r.passOverValues(x) || r.passOverIgnored(x) || r.passOverStray(x) })
	// As with kubectl, the last definition of a workload counts.
	position := map[*source]int{}
	for i, s := range r.sources {
		position[s] = i
	}
	return slices.SortedStableFunc(slices.Values(r.grouped(roots)), func(a, b *root) int { return position[a.source] - position[b.source] })
}

// candidates returns a root for each file in the directories that could be one.
func (r *repository) candidates() (all []*root) {
	hasWorkloads := map[*source]bool{} // outside of examples
	for _, f := range r.files {
		if f.readable && f.around.example == "" && !hasWorkloads[f.source] {
			hasWorkloads[f.source] = r.rootOf(f.path, f.source) != nil || slices.ContainsFunc(r.documents(f.path), startsPods)
		}
	}
	for _, f := range r.files {
		isChosen := slices.ContainsFunc(r.Choose, func(name string) bool { return within(f.path, r.real(name)) && within(r.real(name), f.around.example) })
		if f.around.example != "" && (isChosen || !hasWorkloads[f.source]) { // a repository of examples has nothing else to ask about
			f.around.example = ""
			if f.readable {
				_, _ = r.read(f.path) // the limits apply before any of them is parsed
			}
		}
	}
	for _, f := range r.files {
		if f.target != "" {
			all = append(all, &root{path: f.path, source: f.source, files: []string{f.path}})
		}
		if !f.readable || f.around.example != "" {
			continue
		}
		documents := r.documents(f.path)
		r.written.add(documents)
		x := r.rootOf(f.path, f.source)
		switch {
		case x != nil && slices.ContainsFunc(documents, isOnlyAPart):
			f.passOver(noPull("is a component or a library that nothing includes"))
			r.passOverParts(f.path)
		case x != nil:
			all = append(all, x)
		case filepath.Dir(f.path) == f.around.chart && slices.Contains([]string{"values.yaml", "requirements.yaml"}, filepath.Base(f.path)):
			f.passOver(noPull("belongs to a chart that is not deployed"))
		case slices.ContainsFunc(r.Values, func(name string) bool { return r.real(name) == f.path }):
			f.passOver(manifest.Outcome{List: manifest.Counted, Reason: "has the values of a chart"})
		default:
			all = append(all, &root{path: f.path, source: f.source, files: []string{f.path}})
		}
	}
	return slices.DeleteFunc(all, func(x *root) bool {
		return x.form == plainForm && !r.scanned[x.path].readable && r.targetOf(x.path) == ""
	})
}

func (f *file) passOver(outcome manifest.Outcome) {
	f.readable = false
	f.outcome = outcome
}

// passOverParts keeps the files of a component from being roots.
func (r *repository) passOverParts(kustomization string) {
	for _, path := range r.partsOf(kustomization, map[string]bool{}) {
		if f := r.scanned[path]; f != nil && within(path, filepath.Dir(kustomization)) {
			f.passOver(noPull("belongs to a component that nothing includes"))
		}
	}
}

// isOnlyAPart reports whether a kustomization or a chart cannot be deployed alone.
func isOnlyAPart(u *unstructured.Unstructured) bool {
	return u.GetKind() == "Component" || u.Object["type"] == "library"
}

// startsPods reports whether an object has pods, or deploys other manifests.
func startsPods(u *unstructured.Unstructured) bool {
	_, hasPods := manifest.Images(u)
	return hasPods || isDeployer(u)
}

// surveyChosen returns what the user has chosen, which spares the rendering of what it rules out.
func (r *repository) surveyChosen(ctx context.Context, candidates []*root) []*root {
	chosen := r.uncovered(ctx, slices.DeleteFunc(slices.Clone(candidates), func(x *root) bool { return !r.isAtChoice(x) }), nil)
	// A chosen file of values stands for its chart, rendered with those values.
	for i, x := range chosen {
		if chart := r.chartFor(x, candidates); chart != nil && len(r.Values) == 0 {
			chosen[i] = variantOf(chart, x)
			chosen[i].contents = r.look(ctx, chosen[i], survey)
		}
	}
	// A directory may have roots below the one that it names.
	var named []*root
	for _, name := range r.Choose {
		named = append(named, r.rootsAt(name, chosen)...)
	}
	return named
}

// uncovered looks at each candidate alone, and returns those that no other includes. Of candidates that include each other, the
// first stays.
func (r *repository) uncovered(ctx context.Context, candidates, chosen []*root) (roots []*root) {
	// Whatever is known to be included need not be rendered, so those that include much come first.
	rank := func(x *root) int {
		switch {
		case x.form == kustomizationForm:
			return 0
		case x.form == plainForm && slices.ContainsFunc(r.documents(x.files[0]), isDeployer):
			return 1
		case x.form == chartForm:
			return 2
		}
		return 3
	}
	byRank := slices.SortedStableFunc(slices.Values(candidates), func(a, b *root) int {
		return cmp.Or(rank(a)-rank(b), len(ancestors(a.path))-len(ancestors(b.path)))
	})
	includedBy := map[string]*root{}
	for _, x := range byRank {
		if includedBy[x.files[0]] != nil || ctx.Err() != nil || r.refusal != nil {
			continue
		}
		x.contents = r.contentsOf(ctx, x, chosen)
		for path := range x.contents.files {
			includedBy[path] = x
		}
		includedBy[x.files[0]] = x
	}
	return slices.DeleteFunc(candidates, func(x *root) bool { return includedBy[x.files[0]] != x })
}

func isObject(u *unstructured.Unstructured) bool { return u.GetKind() != "" && u.GetAPIVersion() != "" }

// passOverStray reports whether a root is a file with pods that the kustomization or the chart around it does not include. It may be
// a patch that is no longer used, or something that is applied by hand.
func (r *repository) passOverStray(x *root) bool {
	if x.form != plainForm || x.named || !x.contents.matters {
		return false
	}
	f := r.scanned[x.path]
	around := cmp.Or(f.around.kustomization, f.around.chart)
	isChosen := slices.ContainsFunc(r.Choose, func(name string) bool {
		path := r.real(name)
		return within(x.path, path) && !within(around, path)
	})
	if around == "" || isChosen || len(x.contents.files) > 1 { // one that deploys other files may deploy that very directory
		return false
	}
	f.passOver(unreached("is not included by the kustomization or chart in " + r.show(around)))
	return true
}

// grouped joins the plain files of each directory, except those that are alternatives to each other.
func (r *repository) grouped(roots []*root) (all []*root) {
	byDir := rivalIndex{}
	for _, x := range roots {
		if x.form == plainForm && !x.named && x.contents.matters {
			byDir.add(filepath.Dir(x.path), x)
		}
	}
	groups := map[string]*root{}
	for _, x := range roots {
		dir := filepath.Dir(x.path)
		if x.form != plainForm || x.named || r.isDir(x.path) || byDir.hasRival(dir, x) {
			all = append(all, x)
			continue
		}
		if groups[dir] == nil {
			groups[dir] = &root{path: dir, source: x.source, contents: newContents()}
			groups[dir].contents.inEnvironment = isInEnvironment(dir, x.source)
			all = append(all, groups[dir])
		}
		g := groups[dir]
		g.files = append(g.files, x.path)
		g.contents.join(x.contents)
	}
	return all
}
