package manifest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// unknownField is a field that the Go type of its object lacks.
type unknownField struct {
	path     string
	name     string
	value    any
	siblings map[string]any // the mapping that has the field
	allowed  structFields   // the fields that this mapping may have
	outer    []structFields // those of the mappings around it
}

// structFields has the types of a struct's fields, by their names in JSON.
type structFields map[string]reflect.Type

// fieldTables remembers the fields of structs. The table of a type that decodes itself, such as Quantity, is nil.
type fieldTables map[reflect.Type]structFields

func (t fieldTables) of(structure reflect.Type) structFields {
	fields, known := t[structure]
	if known || reflect.PointerTo(structure).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return fields
	}
	fields = structFields{}
	for field := range structure.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous && name == "" && field.Type.Kind() == reflect.Struct {
			maps.Copy(fields, t.of(field.Type))
		} else if field.IsExported() && name != "-" {
			fields[cmp.Or(name, field.Name)] = field.Type
		}
	}
	t[structure] = fields
	return fields
}

// fieldSurvey compares an object with its Go type. The strict JSON decoder cannot do this job: it names neither the value of
// an unknown field nor the fields that may stand there, and it reports none once a value has the wrong type.
type fieldSurvey struct {
	tables  fieldTables
	unknown []unknownField
	wrong   []wrongChoice
	outer   []structFields  // of the mappings around the one that is visited
	priced  map[string]bool // the priced fields that the object sets in their proper places
	images  map[string]bool // the images among them
}

func surveyFields(object map[string]any, goType reflect.Type, tables fieldTables) *fieldSurvey {
	s := &fieldSurvey{tables: tables, priced: map[string]bool{}, images: map[string]bool{}}
	s.visit(object, goType, "")
	slices.SortFunc(s.unknown, func(a, b unknownField) int { return cmp.Compare(a.path, b.path) })
	slices.SortFunc(s.wrong, func(a, b wrongChoice) int { return cmp.Compare(a.path, b.path) })
	return s
}

func (s *fieldSurvey) visit(value any, goType reflect.Type, path string) {
	for goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}
	switch v := value.(type) {
	case string:
		if valid, severity := choicesOf(goType); len(valid) > 0 && v != "" && !slices.Contains(valid, v) && !inStatus(path) {
			s.wrong = append(s.wrong, wrongChoice{path: path, value: v, valid: valid, severity: severity})
		}
	case []any:
		for i := 0; i < len(v) && goType.Kind() == reflect.Slice; i++ {
			s.visit(v[i], goType.Elem(), fmt.Sprintf("%s[%d]", path, i))
		}
	case map[string]any:
		if goType.Kind() == reflect.Struct {
			s.visitStruct(v, s.tables.of(goType), path)
		} else if goType.Kind() == reflect.Map {
			for name, inner := range v {
				s.visit(inner, goType.Elem(), path+"."+name)
			}
		}
	}
}

func (s *fieldSurvey) visitStruct(mapping map[string]any, allowed structFields, path string) {
	if allowed == nil {
		return
	}
	if path != "" {
		path += "."
	}
	outer := slices.Clip(s.outer)
	s.outer = append(outer, allowed)
	defer func() { s.outer = outer }()
	for name, value := range mapping {
		if allowed[name] == nil {
			s.unknown = append(s.unknown, unknownField{path: path + name, name: name, value: value, siblings: mapping, allowed: allowed, outer: outer})
			continue
		}
		if slices.Contains(pricedFields, name) && !isEmpty(value) && !inStatus(path) {
			s.priced[name] = true
		}
		if image, ok := value.(string); ok && name == "image" {
			s.images[image] = true
		}
		s.visit(value, allowed[name], path+name)
	}
}

// inStatus reports whether a path leads into the status of an object, which tells of pods that are there already.
func inStatus(path string) bool { return strings.HasPrefix(path, "status.") }

// isEmpty reports whether a value sets nothing. Charts often render such values.
func isEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return value == nil || value == ""
}
