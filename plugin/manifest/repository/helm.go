package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/manifest"
)

// release is a chart with all that is needed to render it.
type release struct {
	name, namespace string
	dir             string      // of a chart on this machine
	chart           remoteChart // without dir
	layers          []layer
	set             []string     // arguments of Helm, such as --set=a=b
	cluster         capabilities // as far as the deployer states them
	skipHooks       bool
	withTests       bool
}

// remoteChart is a chart in a Helm repository or an OCI registry.
type remoteChart struct {
	repository string // with OCI, it may have the name too
	name       string
	version    string
	plainHTTP  bool
}

func (c remoteChart) String() string {
	return strings.TrimSuffix(strings.TrimSuffix(withoutUser(c.repository), "/")+"/"+c.name, "/")
}

// pulledChart is the directory of a chart that was downloaded, or why there is none.
type pulledChart struct {
	dir string
	err error
}

// renderChartRoot renders a chart that the user has named.
func (g *rendering) renderChartRoot(ctx context.Context, at site, x *root) *product {
	dir := x.dir()
	if len(g.Values) == 0 {
		g.remarks = append(g.remarks, manifest.Omission{Cause: manifest.DefaultValues, Subject: g.show(dir)})
	}
	made := g.template(ctx, at, release{name: strings.ToLower(g.chartName(dir)), dir: dir, layers: []layer{{values: g.values}}})
	// A chart that renders nothing without its own values is not meant to be installed that way.
	isEmpty := made.failure == nil && len(made.gaps) == 0 && len(g.documentsOf(made.text)) == 0
	if isEmpty && g.chartMayHavePods(at.source, dir) {
		const why = "renders no objects, because its values switch off its workloads. Name the values that you install it with in --values"
		return &product{used: made.used, failure: new(notCounted(manifest.UnknownValues, why))}
	}
	return made
}

// imageField matches the field with which a custom resource names its image.
var imageField = regexp.MustCompile(`\bimage(Name)?:`)

// chartMayHavePods reports whether any values could make a chart render a workload of its own or of a dependency.
func (r *repository) chartMayHavePods(s *source, dir string) (may bool) {
	for _, dir := range r.withLocalDependencies(s, dir, nil) {
		r.walk(dir, dir, func(inside, path string, isDir bool) {
			switch name := filepath.Base(path); {
			case may, isDir:
			case name == chartFile, name == "requirements.yaml":
				may = slices.ContainsFunc(r.documents(path), hasRemoteDependency)
			case filepath.Ext(name) == ".tgz", strings.Contains(inside, "templates/"):
				text, err := r.ReadText(path, manifest.MaxSize)
				may = err != nil || filepath.Ext(name) == ".tgz" || podFields.Match(text) || imageField.Match(text) || deployerKinds.Match(text)
			}
		})
	}
	return may
}

// withLocalDependencies adds the directory of a chart to some others, with those of the charts that it names by a path.
func (r *repository) withLocalDependencies(s *source, dir string, dirs []string) []string {
	if slices.Contains(dirs, dir) || !r.mayRead(s, dir) {
		return dirs
	}
	dirs = append(dirs, dir)
	for _, u := range slices.Concat(r.documents(filepath.Join(dir, chartFile)), r.documents(filepath.Join(dir, "requirements.yaml"))) {
		listed, _ := u.Object["dependencies"].([]any)
		for _, entry := range listed {
			if path, isLocal := strings.CutPrefix(dependencyOf(entry).Repository, "file://"); isLocal {
				dirs = r.withLocalDependencies(s, r.real(filepath.Join(dir, path)), dirs)
			}
		}
	}
	return dirs
}

func hasRemoteDependency(chart *object) bool {
	listed, _ := chart.Object["dependencies"].([]any)
	return slices.ContainsFunc(listed, func(entry any) bool {
		repository := dependencyOf(entry).Repository
		return repository != "" && !strings.HasPrefix(repository, "file://")
	})
}

func (r *repository) chartName(dir string) string {
	for _, u := range r.documents(filepath.Join(dir, chartFile)) {
		if name, _ := u.Object["name"].(string); name != "" {
			return name
		}
	}
	return filepath.Base(dir)
}

// template renders a release.
func (g *rendering) template(ctx context.Context, at site, rel release) *product {
	key := fmt.Sprint("helm ", rel.name, " ", rel.namespace, " ", rel.dir, " ", rel.chart, rel.chart.version, rel.set, rel.cluster, rel.skipHooks, rel.withTests)
	for _, l := range rel.layers {
		values, _ := json.Marshal(l.values) // cannot fail: it was JSON
		key += fmt.Sprint("\n", l.path, l.inChart, string(values))
	}
	return g.cached(at.name, key, func() *product {
		made := &product{}
		if made.failure = g.runHelm(ctx, at, rel, made); made.failure != nil {
			made.gaps = nil
		}
		return made
	})
}

func (g *rendering) runHelm(ctx context.Context, at site, rel release, made *product) *manifest.Outcome {
	failed := func(err error) *manifest.Outcome {
		return new(notCounted(manifest.UnrenderedChart, "cannot be rendered: "+brief(err)))
	}
	dir := rel.dir
	var pullErr error
	if dir == "" && g.fetch {
		dir, pullErr = g.pull(ctx, rel.chart)
	}
	values := g.mergeLayers(at, rel, dir, made)
	switch {
	case pullErr != nil:
		return failed(pullErr)
	case dir == "" && !remoteRepository.MatchString(rel.chart.repository):
		return failed(errUnknownRepository)
	case dir == "":
		return new(g.remote("the chart " + rel.chart.String()))
	case rel.dir != "":
		made.used = append(made.used, g.partsOfChart(dir)...)
		var err error
		if dir, err = g.newFolder(); err != nil {
			return failed(err)
		}
		copied := &chartCopy{rendering: g, source: at.source, made: made, set: rel.set}
		if err := copied.chart(ctx, rel.dir, dir, values, 0); err != nil {
			return failed(err)
		}
	}
	stdin, _ := json.Marshal(merged(nil, values)) // cannot fail: it was JSON
	text, doubt, err := g.forAnyCluster(dir, stdin, rel.cluster, func(c capabilities) ([]byte, error) {
		return g.helm(ctx, stdin, rel.arguments(dir, c)...)
	})
	if i := slices.IndexFunc(made.gaps, func(missing gap) bool { return missing.outcome.Cause == manifest.Remote }); err != nil && i >= 0 {
		return &made.gaps[i].outcome // its templates may use those of the missing dependency
	}
	if err != nil {
		// A template can put any of its values into an error.
		text := redact.Known(strings.ReplaceAll(err.Error(), dir, rel.name), g.valuesGiven(rel, dir, values))
		return failed(errors.New(text))
	}
	if name := unknownValueOf(rel, values); name != "" {
		doubt = "has the value " + name + ", which is encrypted or a variable that the files do not set"
	}
	if doubt != "" {
		made.gaps = append(made.gaps, gap{name: "Chart/" + g.chartName(dir), outcome: notCounted(manifest.UnknownValues, doubt)})
	}
	made.text = text
	return nil
}

// valuesGiven returns the texts that the templates of a chart in a directory can read, including its defaults.
func (g *rendering) valuesGiven(rel release, dir string, values map[string]any) []string {
	texts := textsIn(values)
	for _, defaults := range g.documents(filepath.Join(dir, "values.yaml")) {
		texts = append(texts, textsIn(defaults.Object)...)
	}
	for _, argument := range rel.set {
		value := strings.SplitN(argument, "=", 3)[2] // after the flag and the path
		texts = append(texts, strings.ReplaceAll(value, `\,`, ","))
	}
	return texts
}

// arguments returns those with which Helm renders a release from a directory, with the values on standard input.
func (rel release) arguments(dir string, c capabilities) []string {
	// A schema may refer to others by their URLs, which Helm would download.
	args := []string{
		"template", "--skip-schema-validation", "--values=-", "--namespace=" + cmp.Or(rel.namespace, "default"), "--kube-version=" + c.version,
		fmt.Sprint("--skip-tests=", !rel.withTests), fmt.Sprint("--no-hooks=", rel.skipHooks),
	}
	for _, api := range c.apis {
		args = append(args, "--api-versions="+api)
	}
	return slices.Concat(args, rel.set, []string{"--", rel.name, dir})
}

// partsOfChart returns the entries of a chart's directory that Helm renders.
func (r *repository) partsOfChart(dir string) (parts []string) {
	for _, name := range []string{chartFile, "values.yaml", "requirements.yaml", "templates", "charts", "crds"} {
		parts = append(parts, filepath.Join(dir, name))
	}
	return parts
}

func (r *repository) helm(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
	if r.Helm == nil {
		return nil, errors.New("helm is not available")
	}
	return r.Helm(ctx, stdin, args...)
}

var (
	// remoteRepository matches the URLs that Helm reads without a plugin.
	remoteRepository     = regexp.MustCompile(`^(https?|oci)://`)
	errUnknownRepository = errors.New("the files give no HTTP or OCI address for its chart")
)

// pull downloads a chart once, and returns its directory.
func (r *repository) pull(ctx context.Context, c remoteChart) (string, error) {
	if _, known := r.pulled[c]; !known {
		dir, err := r.download(ctx, c)
		r.pulled[c] = pulledChart{dir: dir, err: err}
	}
	return r.pulled[c].dir, r.pulled[c].err
}

func (r *repository) download(ctx context.Context, c remoteChart) (string, error) {
	if !remoteRepository.MatchString(c.repository) {
		return "", errUnknownRepository
	}
	folder, err := r.newFolder()
	if err != nil {
		return "", err
	}
	args, name := []string{"pull", "--untar", "--destination=" + folder, "--version=" + c.version}, c.name
	if c.plainHTTP {
		args = append(args, "--plain-http")
	}
	if strings.HasPrefix(c.repository, "oci://") {
		name = strings.TrimSuffix(strings.TrimSuffix(c.repository, "/")+"/"+c.name, "/")
	} else {
		args = append(args, "--repo="+c.repository)
	}
	if _, err := r.helm(ctx, nil, append(args, "--", name)...); err != nil {
		return "", errors.New(strings.ReplaceAll(err.Error(), c.repository, withoutUser(c.repository)))
	}
	entries, _ := r.list(folder)
	for _, e := range entries {
		if dir := filepath.Join(folder, e.Name()); r.has(dir, chartFile) {
			return dir, nil
		}
	}
	return "", fmt.Errorf("%s is not a chart", c)
}

// newFolder returns an empty temporary directory.
func (r *repository) newFolder() (string, error) {
	if r.TempDir == nil || r.Disk == nil {
		return "", errors.New("there is no temporary directory")
	}
	if r.scratch == "" {
		scratch, err := r.TempDir()
		if err != nil {
			return "", err
		}
		r.scratch = r.real(scratch)
	}
	r.staged++
	folder := filepath.Join(r.scratch, fmt.Sprint(r.staged))
	return folder, r.Disk.MkdirAll(folder)
}

func (r *repository) removeScratch() {
	if r.scratch != "" {
		_ = r.Disk.RemoveAll(r.scratch) // the system removes what is left
	}
}
