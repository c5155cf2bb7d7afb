package manifest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
)

// fieldName matches a word that may be the name of a field or of a label. A placeholder of a template is none.
var fieldName = regexp.MustCompile(`^-?[A-Za-z][\w./-]{0,62}$`)

// hint says what was probably meant by an unknown field. It is empty if the field resembles none, as one of a newer
// Kubernetes would.
func (s *fieldSurvey) hint(f unknownField) string {
	allowed := slices.Sorted(maps.Keys(f.allowed))
	if advice := input.MissingPunctuation(f.name, allowed); advice != "" {
		return advice
	}
	for _, sibling := range allowed {
		if _, present := f.siblings[sibling]; present && s.fieldsIn(f.allowed[sibling])[f.name] != nil {
			return "check the indentation, because it is a field of " + sibling
		}
	}
	if slices.ContainsFunc(f.outer, func(fields structFields) bool { return fields[f.name] != nil }) {
		return "check the indentation, because it is a field further out"
	}
	if meant := input.Misspelled(f.name, allowed); meant != "" {
		return "did you mean " + meant + "?"
	}
	return ""
}

// fieldsIn returns the fields of a struct, or of the structs in a list.
func (s *fieldSurvey) fieldsIn(t reflect.Type) structFields {
	if t = innermost(t); t.Kind() == reflect.Struct {
		return s.tables.of(t)
	}
	return nil
}

func innermost(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

// causeOf joins why an unknown field changes the count with a hint at its correction. Either may be empty.
func causeOf(why, hint string) string {
	if why == "" || hint == "" || strings.HasPrefix(why, "did you mean") {
		return cmp.Or(why, hint)
	}
	return strings.TrimSuffix(why, ", so check the indentation") + "; " + hint
}

// afterEmptyField returns a hint if a field follows one without a value, and so was probably meant to be inside it.
func afterEmptyField(at place, object *yaml.Node, f unknownField) string {
	mapping, _ := nodeAt(object, strings.TrimSuffix(strings.TrimSuffix(f.path, f.name), "."))
	for i := 2; mapping.Kind == yaml.MappingNode && i < len(mapping.Content); i += 2 {
		if above := mapping.Content[i-2]; mapping.Content[i].Value == f.name && mapping.Content[i-1].Tag == "!!null" {
			return fmt.Sprintf("check the indentation, because %s in line %d is empty", above.Value, at.linesAbove+above.Line)
		}
	}
	return ""
}

// lacksPunctuation reports whether a value is what YAML makes of a mapping without its colon, or a list without its dash.
func lacksPunctuation(err error, value any) bool {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	_, isList := value.([]any)
	return ok && !isList && slices.Contains([]reflect.Kind{reflect.Slice, reflect.Struct, reflect.Map}, wrong.Type.Kind())
}

// shapeHint says how a text, a list or a mapping comes to stand where another of them is wanted.
func shapeHint(value any) string {
	switch v := value.(type) {
	case string:
		name, _, _ := strings.Cut(strings.ReplaceAll(v, ":", " "), " ")
		if advice := input.MissingPunctuation(v, []string{strings.TrimPrefix(name, "-")}); fieldName.MatchString(name) && name != v {
			return ": " + advice
		}
	case []any:
		return ": remove the dash, or check the indentation"
	case map[string]any:
		return ": put a dash and a space before each entry, or check the indentation"
	}
	return ""
}
