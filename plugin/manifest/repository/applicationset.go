package repository

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/manifest"
)

// applicationSet has the fields of an ApplicationSet's spec that decide which Applications it has.
type applicationSet struct {
	GoTemplate    bool                         `json:"goTemplate"`
	Generators    []map[string]json.RawMessage `json:"generators"`
	Template      map[string]any               `json:"template"`
	TemplatePatch string                       `json:"templatePatch"`
}

// generator has the fields of the generators that need no cluster and no service.
type generator struct {
	Elements        []parameters                 `json:"elements"`
	ElementsYAML    string                       `json:"elementsYaml"`
	RepoURL         string                       `json:"repoURL"`
	Revision        string                       `json:"revision"`
	Directories     []pathPattern                `json:"directories"`
	Files           []pathPattern                `json:"files"`
	PathParamPrefix string                       `json:"pathParamPrefix"`
	Values          map[string]any               `json:"values"`
	Generators      []map[string]json.RawMessage `json:"generators"`
	Selector        map[string]any               `json:"selector"`
	Template        struct {
		Spec map[string]any `json:"spec"`
	} `json:"template"`
}

type pathPattern struct {
	Path    string `json:"path"`
	Exclude bool   `json:"exclude"`
}

// generation is one ApplicationSet while its generators run.
type generation struct {
	*rendering
	at site
	templating
	elsewhere *manifest.Outcome // set if a generator reads another repository
}

func (g *rendering) followApplicationSet(d *deployer) manifest.Outcome {
	var spec applicationSet
	if err := applySpec(d, d.object, &spec); err != nil {
		return *invalid(err)
	}
	run := &generation{rendering: g, at: d.at, templating: templating{isGo: spec.GoTemplate}}
	text, err := run.applications(spec)
	switch {
	case err == nil:
		g.addProduct(d.at, &product{text: text}, manifest.Origin{Found: true, Namespace: d.namespace}, "")
		return manifest.Outcome{List: manifest.Counted, Reason: "is rendered, and its Applications have their own entries"}
	case g.hasApplicationsOf(d, spec):
		return noPull(manifest.AlreadyRendered)
	case run.elsewhere != nil:
		return *run.elsewhere
	}
	outcome := notCounted(manifest.Unrendered, "cannot be rendered: "+brief(err))
	if !manifest.IsManifest(d.at.file) || manifest.IsKustomization(filepath.Base(d.at.file)) || filepath.Base(d.at.file) == chartFile {
		return outcome
	}
	return g.renderedBy(shell.Command("argocd appset generate -o yaml %s", g.show(d.at.file)), d.at.name, outcome)
}

// hasApplicationsOf reports whether the user has given Applications that a set has generated.
func (g *rendering) hasApplicationsOf(d *deployer, spec applicationSet) bool {
	name, _ := valueAt(spec.Template, "metadata.name").(string)
	literals := placeholder.Split(name, -1)
	for i := range literals {
		literals[i] = regexp.QuoteMeta(literals[i])
	}
	pattern, err := regexp.Compile("^" + strings.Join(literals, ".+") + "$")
	isTelling := err == nil && strings.Trim(strings.Join(literals, ""), `-\.`) != ""
	return slices.ContainsFunc(g.given, func(app given) bool {
		u := app.object
		for _, owner := range u.GetOwnerReferences() {
			if owner.Kind == "ApplicationSet" {
				return owner.Name == d.GetName()
			}
		}
		return app.flag != d.at.source.flag && is(u, argoGroup, "Application") && isTelling && pattern.MatchString(u.GetName())
	})
}

// applications returns the manifests of a set's Applications.
func (run *generation) applications(spec applicationSet) (text []byte, err error) {
	if spec.TemplatePatch != "" {
		return nil, errors.New("it has a templatePatch")
	}
	for _, entry := range spec.Generators {
		all, err := run.generate(entry)
		if err != nil {
			return nil, err
		}
		for _, p := range all {
			filled, err := run.fill(spec.Template, p)
			if err != nil {
				return nil, err
			}
			app, _ := json.Marshal(merged(filled, map[string]any{"apiVersion": argoGroup + "/v1alpha1", "kind": "Application"})) // cannot fail: it was JSON
			text = append(append(text, app...), '\n')
		}
	}
	if len(text) == 0 {
		return nil, errors.New("its generators find nothing in the input")
	}
	return text, nil
}

// generate returns the parameters of each Application that an entry of generators gives.
func (run *generation) generate(entry map[string]json.RawMessage) (all []parameters, err error) {
	kinds := slices.Sorted(maps.Keys(entry))
	var spec generator
	var unknown []string
	if len(kinds) == 1 {
		unknown, err = decodeSettings(generatorKind, entry[kinds[0]], &spec)
	}
	if len(kinds) != 1 || err != nil || len(unknown)+len(spec.Template.Spec)+len(spec.Selector)+len(spec.ElementsYAML) > 0 {
		return nil, fmt.Errorf("its generator %s has settings that Pace does not evaluate", strings.Join(kinds, " and "))
	}
	switch kinds[0] {
	case "list":
		all = spec.Elements
	case "clusters":
		err = errors.New("it depends on the clusters of Argo CD, which the files do not list")
	case "git":
		all, err = run.fromGit(spec)
	case "matrix":
		all, err = run.matrix(spec.Generators)
	default:
		err = fmt.Errorf("its generator %s is one that Pace does not evaluate", kinds[0])
	}
	for i := 0; i < len(all) && len(spec.Values) > 0 && err == nil; i++ {
		var values map[string]any
		values, err = run.fill(spec.Values, all[i])
		all[i] = merged(all[i], parameters{"values": values})
	}
	return all, err
}

// matrix combines two generators. The second may use the parameters of the first.
func (run *generation) matrix(pair []map[string]json.RawMessage) (all []parameters, err error) {
	if len(pair) != 2 {
		return nil, errors.New("its matrix does not have two generators")
	}
	firsts, err := run.generate(pair[0])
	if err != nil {
		return nil, err
	}
	for _, first := range firsts {
		second, err := run.fillGenerator(pair[1], first)
		if err != nil {
			return nil, err
		}
		seconds, err := run.generate(second)
		if err != nil {
			return nil, err
		}
		for _, p := range seconds {
			all = append(all, merged(p, first))
		}
		if len(all) > maxDeployers {
			return nil, fmt.Errorf("it has more than %d Applications", maxDeployers)
		}
	}
	return all, nil
}

// fromGit returns the parameters of the directories or files that match.
func (run *generation) fromGit(spec generator) (all []parameters, err error) {
	patterns, wantsFiles := slices.Concat(spec.Directories, spec.Files), len(spec.Directories) == 0
	found := map[string]string{} // by their paths in the repository
	for _, p := range patterns {
		if p.Exclude {
			continue
		}
		fixed := path.Dir(p.Path[:strings.IndexAny(p.Path+"*", "*?[{")] + "x")
		dir, in, failure := run.locate(site{name: run.at.name, source: run.at.source}, gitPath{url: spec.RepoURL, revision: spec.Revision, path: fixed})
		if failure != nil {
			run.elsewhere = failure
			return nil, errors.New(failure.Reason)
		}
		run.walk(in.top, dir, func(inside, path string, isDir bool) {
			matches := func(p pathPattern) bool { return matchesPath(p.Path, inside, wantsFiles) }
			if isDir != wantsFiles && matches(p) && !slices.ContainsFunc(patterns, func(p pathPattern) bool { return p.Exclude && matches(p) }) {
				found[inside] = path
			}
		})
	}
	for _, inside := range slices.Sorted(maps.Keys(found)) {
		if !wantsFiles {
			all = append(all, run.pathParameters(inside, "", spec.PathParamPrefix))
			continue
		}
		run.use(run.at, found[inside])
		documents := run.documents(found[inside])
		if len(documents) == 0 {
			documents = []*object{{}}
		}
		for _, u := range documents {
			all = append(all, merged(u.Object, run.pathParameters(path.Dir(inside), path.Base(inside), spec.PathParamPrefix)))
		}
	}
	return all, nil
}

// walk visits what is below a directory, without hidden directories and links.
func (r *repository) walk(top, dir string, visit func(inside, path string, isDir bool)) {
	entries, _ := r.list(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		inside, _ := filepath.Rel(top, path)
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			visit(filepath.ToSlash(inside), path, true)
			r.walk(top, path, visit)
		} else if e.Type().IsRegular() {
			visit(filepath.ToSlash(inside), path, false)
		}
	}
}

// matchesPath matches as the Git generator does. For files, it uses the patterns of Git, in which * also matches a slash.
func matchesPath(pattern, inside string, isFile bool) bool {
	pattern = path.Clean(pattern)
	if isFile {
		return matchesGlob(strings.ReplaceAll(pattern, "**/", "*"), inside)
	}
	matched, _ := path.Match(pattern, inside) // an invalid pattern matches nothing
	return matched
}
