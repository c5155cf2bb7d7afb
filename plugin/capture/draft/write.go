package draft

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// YAML returns the file of a draft.
func (s *Scenario) YAML() []byte {
	// This cannot fail for a tree of mappings, lists and valid UTF-8. Long lines stay whole, so that each entry has one.
	file, _ := yaml.Dump(s.tree(), yaml.WithV3Defaults(), yaml.WithIndent(2), yaml.WithCompactSeqIndent(true), yaml.WithLineWidth(-1))
	return file
}

// tree returns a draft as the YAML parser would return its file. The library can make such a tree of a value too, but only by
// printing and parsing it, and `plan` does this once for every size that it tries.
func (s *Scenario) tree() *yaml.Node {
	type metadata struct {
		Name string `draft:"name"`
	}
	type file struct {
		APIVersion string   `draft:"apiVersion"`
		Kind       string   `draft:"kind"`
		Metadata   metadata `draft:"metadata"`
		Spec       *Spec    `draft:"spec,block"`
	}
	root := nodeOf(reflect.ValueOf(file{APIVersion: v1alpha1.GroupVersion().String(), Kind: scenario.Kind, Metadata: metadata{Name: s.Name}, Spec: &s.Spec}), block)
	root.HeadComment = s.Title
	return root
}

// layout is an option of the tag `draft`. Without one, a value stands on one line.
type layout string

const (
	oneLine layout = ""
	// lines gives each entry of a list or a map a line.
	lines layout = "lines"
	// block gives each field of a struct a line, also in the entries of a list.
	block layout = "block"
)

func nodeOf(v reflect.Value, l layout) *yaml.Node {
	v = reflect.Indirect(v)
	n := &yaml.Node{}
	var ofEntries layout
	switch l {
	case oneLine:
		n.Style = yaml.FlowStyle
	case block:
		ofEntries = block
	case lines:
		ofEntries = oneLine
	}
	switch value := v.Interface().(type) {
	case time.Duration:
		return text(report.Short(value))
	case intstr.IntOrString:
		if value.Type == intstr.Int {
			return scalar("!!int", value.String())
		}
		return text(value.StrVal)
	case encoding.TextMarshaler:
		written, _ := value.MarshalText() // a size cannot fail
		return text(string(written))
	case v1alpha1.PacePolicySpec, v1alpha1.PullBudgetSpec:
		return asInTheAPI(v)
	}
	switch {
	case v.CanInt():
		return scalar("!!int", strconv.FormatInt(v.Int(), 10))
	case v.CanUint():
		return scalar("!!int", strconv.FormatUint(v.Uint(), 10))
	case v.Kind() == reflect.Bool:
		return scalar("!!bool", strconv.FormatBool(v.Bool()))
	case v.Kind() == reflect.String:
		return text(v.String())
	case v.Kind() == reflect.Slice:
		n.Kind = yaml.SequenceNode
		for i := range v.Len() {
			n.Content = append(n.Content, nodeOf(v.Index(i), ofEntries))
		}
	case v.Kind() == reflect.Map:
		n.Kind = yaml.MappingNode
		for _, key := range slices.SortedFunc(slices.Values(v.MapKeys()), func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }) {
			n.Content = append(n.Content, text(key.String()), nodeOf(v.MapIndex(key), ofEntries))
		}
	case v.Kind() == reflect.Struct:
		n.Kind = yaml.MappingNode
		addFields(n, v)
	default:
		panic(fmt.Sprintf("a draft cannot have a field of type %s", v.Type()))
	}
	if len(n.Content) == 0 {
		n.Style = yaml.FlowStyle
	}
	return n
}

// addFields adds the fields of a struct to a mapping. A field with the tag `comment` is the comment of the field that the tag
// names, or else of the whole mapping.
func addFields(mapping *yaml.Node, v reflect.Value) {
	for field, value := range v.Fields() {
		if tag, isField := field.Tag.Lookup("draft"); isField {
			name, options, _ := strings.Cut(tag, ",")
			options, isOptional := strings.CutPrefix(options, "omitzero")
			if !isOptional || !value.IsZero() {
				mapping.Content = append(mapping.Content, scalar("!!str", name), nodeOf(value, layout(strings.TrimPrefix(options, ","))))
			}
		} else if of, isComment := field.Tag.Lookup("comment"); isComment && !value.IsZero() {
			addComment(mapping, of, value.String())
		}
	}
}

func addComment(mapping *yaml.Node, field, comment string) {
	if field == "" {
		mapping.LineComment = comment
	}
	for pair := range slices.Chunk(mapping.Content, 2) {
		key, value := pair[0], pair[1]
		switch {
		case key.Value != field:
		case value.Kind == yaml.ScalarNode:
			value.LineComment = comment
		default:
			key.HeadComment = comment
		}
	}
}

// asInTheAPI returns the spec of a PullBudget or a PacePolicy with the fields that it has in a cluster.
func asInTheAPI(spec reflect.Value) *yaml.Node {
	var document yaml.Node
	// These cannot fail for our own types, and JSON is also YAML.
	written, _ := json.Marshal(spec.Interface())
	_ = yaml.Unmarshal(written, &document)
	return document.Content[0]
}

func scalar(tag, value string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: value}
}

// plainWord matches words and quantities that need no quotes. The library adds them to those that look like another type, such as 503.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/-]*$`)

func text(value string) *yaml.Node {
	n := scalar("!!str", strings.ToValidUTF8(value, "\uFFFD"))
	// Tools that read YAML 1.1 take these for booleans.
	if !plainWord.MatchString(value) || slices.Contains([]string{"yes", "no", "on", "off", "y", "n"}, strings.ToLower(value)) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}
