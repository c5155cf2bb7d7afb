package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// findValues marks the files that seem to have values for a chart: by their names, or by their keys.
func (r *repository) findValues() {
	charts := map[string]*chartKeys{} // by directory
	for _, f := range r.files {
		if dir := filepath.Dir(f.path); filepath.Base(f.path) == chartFile {
			charts[dir] = r.keysOf(dir)
		}
	}
	for _, f := range r.files {
		isNamed := f.readable && manifest.IsValuesFile(f.path)
		mayBe := len(charts) > 0 && f.mayBeValues && !manifest.IsToolFile(f.path) && r.rootOf(f.path, f.source) == nil
		if !isNamed && !mayBe {
			continue
		}
		documents := r.documents(f.path)
		if slices.ContainsFunc(documents, isObject) {
			continue
		}
		f.isValues = isNamed
		for _, u := range documents {
			for dir, keys := range charts {
				f.isValues = f.isValues || keys.areSetBy(u.Object, f.around.chart == dir)
			}
		}
		f.readable = f.readable || f.isValues
	}
}

// chartKeys are the values that a chart has.
type chartKeys struct {
	top      sets.Set[string] // the keys at the top of its defaults, those that its templates read, and its dependencies
	switches sets.Set[string] // the paths among both that are likely to change its pods, such as logs.enabled
}

// valueInTemplate matches the path of a value that a template reads.
var valueInTemplate = regexp.MustCompile(`\.Values\.(\w+(?:\.\w+)*)`)

func (r *repository) keysOf(dir string) *chartKeys {
	var paths []string
	for _, u := range r.documents(filepath.Join(dir, "values.yaml")) {
		paths = append(paths, pathsIn(u.Object)...)
	}
	r.walk(dir, filepath.Join(dir, "templates"), func(_, path string, isDir bool) {
		if isDir {
			return
		}
		text, _ := r.ReadText(path, manifest.MaxSize) // Helm reports a mistake
		for _, match := range valueInTemplate.FindAllSubmatch(text, -1) {
			paths = append(paths, string(match[1]))
		}
	})
	for _, u := range r.documents(filepath.Join(dir, chartFile)) {
		listed, _ := u.Object["dependencies"].([]any)
		for _, entry := range listed {
			d := dependencyOf(entry)
			paths = append(paths, cmp.Or(d.Alias, d.Name), d.Condition)
		}
	}
	keys := &chartKeys{top: sets.New[string](), switches: sets.New[string]()}
	for _, path := range paths {
		first, _, _ := strings.Cut(path, ".")
		keys.top.Insert(first)
		if switchesPods.MatchString(lastName(path)) {
			keys.switches.Insert(path)
		}
	}
	return keys
}

// areSetBy reports whether a document may have values for the chart. Within the chart's directory, one key is enough. Elsewhere, the
// settings of any program may share a key such as "service", so most keys must be the chart's, or one that changes its pods.
func (k *chartKeys) areSetBy(document map[string]any, isInChart bool) bool {
	known := 0
	for key := range document {
		if k.top.Has(key) {
			known++
		}
	}
	return known > 0 && (isInChart || 2*known > len(document) || k.switches.HasAny(pathsIn(document)...))
}

// pathsIn returns the paths of the values that are no mappings, or empty ones.
func pathsIn(values map[string]any) (paths []string) {
	for name, value := range values {
		inner, _ := value.(map[string]any)
		if len(inner) == 0 {
			paths = append(paths, name)
		}
		for _, path := range pathsIn(inner) {
			paths = append(paths, name+"."+path)
		}
	}
	return paths
}

// withVariants pairs each file of values with its chart. The chart with that file is an alternative to the chart without it.
func (r *repository) withVariants(ctx context.Context, roots, chosen []*root) []*root {
	if len(r.Values) > 0 {
		return slices.DeleteFunc(slices.Clone(roots), func(x *root) bool {
			isUnused := r.chartFor(x, roots) != nil
			if isUnused {
				r.scanned[x.path].passOver(noPull("has values that --values does not name"))
			}
			return isUnused
		})
	}
	all := slices.Clone(roots)
	for i, x := range roots {
		if chart := r.chartFor(x, roots); chart != nil {
			all[i] = variantOf(chart, x)
		}
	}
	// A chart of Applications often deploys nothing without its values. The charts that it deploys with them are no roots.
	variants := slices.DeleteFunc(slices.Clone(all), func(x *root) bool { return x.values == "" })
	slices.SortStableFunc(variants, func(a, b *root) int { return len(ancestors(a.files[0])) - len(ancestors(b.files[0])) })
	included := map[string]bool{}
	for _, x := range variants {
		if included[x.files[0]] && !r.isAtChoice(x) || ctx.Err() != nil {
			continue
		}
		x.contents = r.contentsOf(ctx, x, chosen)
		for path := range x.contents.files {
			included[path] = included[path] || x.contents.deploys && path != x.values && path != x.files[0]
		}
	}
	return slices.DeleteFunc(all, func(x *root) bool {
		isIncluded := included[x.files[0]] && !x.named && !r.isAtChoice(x)
		if isIncluded && x.values != "" {
			r.scanned[x.values].passOver(noPull(unusedValues))
		}
		return isIncluded
	})
}

// variantOf returns a chart with a further file of values.
func variantOf(chart, values *root) *root {
	return &root{form: chartForm, path: values.path, source: values.source, files: chart.files, values: values.path}
}

const unusedValues = "has values with which nothing deploys the chart"

// chartFor returns the chart for which a root has values: the one around it, or else the only one. It is nil for other roots.
func (r *repository) chartFor(x *root, roots []*root) *root {
	if !r.isValues(x) {
		return nil
	}
	around := r.scanned[x.path].around.chart
	charts := slices.DeleteFunc(slices.Clone(roots), func(c *root) bool {
		return c.form != chartForm || c.source != x.source || around != "" && c.path != around
	})
	if len(charts) != 1 {
		return nil
	}
	return charts[0]
}

// passOverValues reports whether a root is a file of values within a chart, although something deploys that chart without it.
func (r *repository) passOverValues(x *root) bool {
	if !r.isValues(x) || r.scanned[x.path].around.chart == "" {
		return false
	}
	r.scanned[x.path].passOver(noPull(unusedValues))
	return true
}

func (r *repository) isValues(x *root) bool {
	return x.form == plainForm && !x.named && r.scanned[x.path].isValues
}
