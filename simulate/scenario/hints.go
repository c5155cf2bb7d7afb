package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/text/input"
)

// level is a mapping that is being read, with the type of its fields.
type level struct {
	path string
	node *yaml.Node
	of   reflect.Type
}

func (d *decoder) fieldNames(t reflect.Type) []string {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || isText(t) {
		return nil
	}
	var names []string
	for _, f := range d.fieldsOf(t) {
		names = append(names, f.name)
	}
	return names
}

// unknownField says what was probably meant by a key that the current mapping cannot have. meant is set if that is another
// field of this mapping.
func (d *decoder) unknownField(key *yaml.Node) (problem, meant string) {
	const unknown = "is not a known field; "
	known := d.fieldNames(d.levels[len(d.levels)-1].of)
	if advice := input.MissingPunctuation(key.Value, known); advice != "" {
		return unknown + advice, ""
	}
	if place := d.placeOf(key); place != "" {
		return fmt.Sprintf("is not a known field here, but %s: check the indentation", place), ""
	}
	if meant := input.Misspelled(key.Value, known); meant != "" {
		return unknown + "did you mean " + meant + "?", meant
	}
	if above := emptyFieldAbove(d.levels[len(d.levels)-1].node, key); above != nil {
		return fmt.Sprintf("%scheck the indentation, because %s in line %d is empty", unknown, above.Value, above.Line), ""
	}
	return unknown + "the fields are " + strings.Join(known, ", "), ""
}

// placeOf says where nearby a field belongs: in a field above it, or in a mapping around it. It is empty if neither has it.
func (d *decoder) placeOf(key *yaml.Node) string {
	here := d.levels[len(d.levels)-1]
	if here.node.Style&yaml.FlowStyle != 0 || key.Column == 0 { // in braces, or added by an option or an edit
		return ""
	}
	for i := slices.Index(here.node.Content, key) - 2; i >= 0; i -= 2 {
		above := here.node.Content[i]
		for _, f := range d.fieldsOf(here.of) {
			if f.name == above.Value && slices.Contains(d.fieldNames(here.of.Field(f.index).Type), key.Value) {
				return fmt.Sprintf("one of %s in line %d", above.Value, above.Line)
			}
		}
	}
	for _, outer := range slices.Backward(d.levels[:len(d.levels)-1]) {
		if !slices.Contains(d.fieldNames(outer.of), key.Value) {
			continue
		}
		if outer.path == "" {
			return "one at the top of the file"
		}
		shown, _ := d.pathInFile(outer.path)
		return fmt.Sprintf("one of %s, not of the field in line %d", shown, d.lines[here.path])
	}
	return ""
}

// wrongKind reports a value that is not the list or the mapping that a field of type t wants.
func (d *decoder) wrongKind(path string, n *yaml.Node, t reflect.Type, want string) {
	problem := fmt.Sprintf("is a %s, want %s", kindOf(n), want)
	first := n
	if n.Kind == yaml.MappingNode && len(n.Content) > 0 {
		first = n.Content[0]
	}
	names := d.fieldNames(t)
	if end := strings.IndexAny(first.Value, " :"); t.Kind() == reflect.Map && end > 0 {
		names = []string{first.Value[:end]} // any word can be the key of a map
	}
	switch advice := input.MissingPunctuation(first.Value, names); {
	case advice != "" && (n.Kind == yaml.ScalarNode || strings.HasPrefix(first.Value, "-")):
		d.failAt(path, first.Line, "%s: %s", problem, advice)
	case n.Kind == yaml.MappingNode && n.Line > d.lines[path]:
		d.fail(path, "%s: put a dash before line %d, or check its indentation", problem, n.Line)
	case n.Kind == yaml.SequenceNode && n.Line > d.lines[path]:
		d.fail(path, "%s: remove the dash in line %d, or check its indentation", problem, n.Line)
	case n.Kind == yaml.ScalarNode:
		d.fail(path, "%s%s", problem, d.shapeHint(t, n.Value))
	default:
		d.fail(path, "%s", problem)
	}
}

// emptyFieldAbove returns the key before another if it has no value. The later key was then probably meant to be inside it.
func emptyFieldAbove(mapping, key *yaml.Node) *yaml.Node {
	if i := slices.Index(mapping.Content, key); i >= 2 && isNull(mapping.Content[i-1]) && mapping.Content[i-2].Line < key.Line {
		return mapping.Content[i-2]
	}
	return nil
}

// repeatHint names the slips that repeat a field in a block of lines.
func repeatHint(mapping, key *yaml.Node) string {
	if mapping.Style&yaml.FlowStyle != 0 || key.Line == mapping.Line {
		return ""
	}
	return ": remove one, check the indentation, or start a new entry with a dash"
}

// shapeHint says how to write a single value that stands in the place of a list or a mapping.
func (d *decoder) shapeHint(t reflect.Type, value string) string {
	fields := d.fieldNames(t)
	switch {
	case t == reflect.TypeFor[Distribution]():
		if _, err := parseDuration(value); err != nil {
			value = "30s"
		}
		return ": write {constant: " + value + "}"
	case t.Kind() == reflect.Slice && len(fields) == 0 && isName(value):
		return ": write [" + value + "]"
	case t.Kind() == reflect.Struct && len(fields) > 0:
		return ": the fields are " + strings.Join(fields, ", ")
	}
	return ""
}

// wanted describes the values of a type. It offers {} only if that is valid.
func (d *decoder) wanted(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[Portion](), t == reflect.TypeFor[intstr.IntOrString]():
		return "a whole number or a percentage"
	case t == durationType, t == reflect.TypeFor[metav1.Duration]():
		return "a duration such as 90s"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.String:
		return "a value"
	case t.Kind() != reflect.Struct || isText(t):
		return "a number"
	case t == reflect.TypeFor[CanaryScale]():
		return "a mapping with one of " + strings.Join(d.fieldNames(t), ", ")
	}
	var required []string
	for _, f := range d.fieldsOf(t) {
		if f.required {
			required = append(required, f.name)
		}
	}
	if len(required) == 0 {
		return "{} for the defaults"
	}
	return "a mapping with " + strings.Join(required, " and ")
}

// fractionHint converts a percentage for a field that takes none. It is empty for any other text.
func fractionHint(text string) string {
	digits, isPercentage := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if !isPercentage || err != nil {
		return ""
	}
	return fmt.Sprintf(": write a share as a fraction from 0 to 1, such as %.6g", percent/100)
}
