package repository

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin/manifest"
)

// layer is values for a chart. Later layers replace the values of earlier ones.
type layer struct {
	values map[string]any
	// Without values, it is a file: at a path, or else within the chart.
	path, inChart string
	in            *source // has the file; nil for the source of the chart
	optional      bool
}

// valuesAt returns the layer of a file that is named relative to a directory. A URL stays as it is, and is never read.
func valuesAt(dir, name string) layer {
	if remotePath.MatchString(name) || strings.Contains(name, "://") {
		return layer{path: withoutUser(name)}
	}
	return layer{path: filepath.Join(dir, name)}
}

// parseValues reads the values of a chart.
func parseValues(text []byte) (values map[string]any, err error) {
	documents := manifest.Documents(text)
	for _, u := range documents {
		values = merged(values, u.Object)
	}
	if len(documents) == 0 && len(text) < 1<<20 {
		err = yaml.Unmarshal(text, &values) // for its error
	} else if len(documents) == 0 {
		err = errors.New("is not valid YAML")
	}
	return values, err
}

// merged returns values with others in their place, as Helm merges files. It changes neither.
func merged(below, above map[string]any) map[string]any {
	all := map[string]any{}
	maps.Copy(all, below)
	for name, value := range above {
		inner, isMapping := value.(map[string]any)
		if earlier, wasMapping := all[name].(map[string]any); isMapping && wasMapping {
			value = merged(earlier, inner)
		}
		all[name] = value
	}
	return all
}

// textsIn returns all strings and whole numbers in a value, as text.
func textsIn(value any) (texts []string) {
	switch v := value.(type) {
	case string, int64:
		texts = append(texts, fmt.Sprint(v))
	case []any:
		for _, item := range v {
			texts = append(texts, textsIn(item)...)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			texts = append(texts, textsIn(v[name])...)
		}
	}
	return texts
}

// valueAt returns the value at a path such as redis.enabled, or nil.
func valueAt(values map[string]any, path string) (value any) {
	value = values
	for name := range strings.SplitSeq(path, ".") {
		mapping, _ := value.(map[string]any)
		value = mapping[name]
	}
	return value
}

// mergeLayers returns the values for a chart in a directory. It adds the files that it reads, and those that it cannot read, to a
// product.
func (g *rendering) mergeLayers(at site, rel release, dir string, made *product) (values map[string]any) {
	for _, l := range rel.layers {
		if l.path == "" && l.inChart == "" {
			values = merged(values, l.values)
			continue
		}
		if l.path == "" && dir == "" {
			continue // the chart is not here
		}
		path, name, in := l.path, l.path, at.source
		if l.path == "" {
			path, name = filepath.Join(dir, l.inChart), l.inChart
		} else if filepath.IsAbs(path) {
			name = g.show(path)
		}
		if l.in != nil {
			in = l.in
		}
		if l.optional && !g.exists(path) && !hasPlaceholder(g.withinRepository(in, path)) {
			continue
		}
		more, err := g.valuesIn(in, path)
		if err != nil {
			made.gaps = append(made.gaps, gap{name: name, outcome: notCounted(manifest.UnknownValues, "has values that are not applied: "+brief(err))})
		}
		made.used = append(made.used, path, g.real(path))
		values = merged(values, more)
	}
	return values
}

func (g *rendering) valuesIn(s *source, path string) (map[string]any, error) {
	if !filepath.IsAbs(path) || !g.mayRead(s, g.real(path)) {
		return nil, errors.New("it is outside of the repository")
	}
	text, err := g.read(g.real(path))
	if err != nil {
		return nil, errors.New("it cannot be read")
	}
	values, err := parseValues(text)
	if values["sops"] != nil || ciphertext.Match(text) {
		return nil, errors.New("it is encrypted")
	}
	return values, err
}

// encryptedMark begins a value that SOPS has encrypted.
const encryptedMark = "ENC["

var (
	// decidesPulls matches the names of a chart's values that are likely to change its pods or their images.
	decidesPulls = regexp.MustCompile(`(?i)replica|count|enabled?$|image|repository|registry|^(kind|type|mode|instances)$`)
	// onlyConfigures matches the names of credentials, addresses, annotations, arguments and environment variables.
	onlyConfigures = regexp.MustCompile(`(?i:pass|secret|token|key|cert|user|mail|host|domain|ur[il]|addr|cidr|endpoint|timezone|datasource|args|command|(id|ips?|name|server|value)$)|[./]|^[A-Z\d_]+$`)
	// standIn matches what another tool replaces: a value of SOPS, a variable, or a reference of argocd-vault-plugin or vals.
	standIn = regexp.MustCompile(`^(ENC\[.*\]|\$\{[A-Za-z_]\w*\}|\$(ARGOCD|KUBE)_\w+|<path:.*>|ref\+\w+://.*)$`)
)

// hasPlaceholder reports whether a name has a variable that is not filled in. What it names may exist, although the files lack it.
func hasPlaceholder(name string) bool {
	return strings.Contains(name, "$") || strings.Contains(name, "{{")
}

func mayChangePods(name string) bool {
	return decidesPulls.MatchString(name) || !onlyConfigures.MatchString(name)
}

// unknownValue returns the name of a value that may change pods and is only a stand-in, or "". A chart would take the text for 0,
// or for true.
func unknownValue(value any, name string) string {
	switch v := value.(type) {
	case string:
		if standIn.MatchString(v) && mayChangePods(name) || strings.Contains(v, "${") && decidesPulls.MatchString(name) {
			return name
		}
	case []any:
		for _, item := range v {
			if found := unknownValue(item, name); found != "" {
				return found
			}
		}
	case map[string]any:
		for _, field := range slices.Sorted(maps.Keys(v)) {
			if found := unknownValue(v[field], field); found != "" {
				return found
			}
		}
	}
	return ""
}

// unknownValueOf is unknownValue for all that a release sets.
func unknownValueOf(rel release, values map[string]any) string {
	name := unknownValue(values, "")
	for _, argument := range rel.set {
		parts := strings.SplitN(argument, "=", 3) // the flag, the path and the value
		name = cmp.Or(name, unknownValue(parts[2], lastName(parts[1])))
	}
	return name
}

func lastName(path string) string { return path[strings.LastIndex(path, ".")+1:] }
