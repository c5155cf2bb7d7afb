package pages

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// tableHead begins every table of fields.
const tableHead = "| field | type | meaning |\n| --- | --- | --- |\n"

// table lists the fields of a schema. It describes a type that occurs several times only once.
type table struct {
	strings.Builder
	// first has the path at which each shape was first listed.
	first map[string]string
	// named has a link for each shape that has its own section.
	named map[string]string
}

// fields returns a table with a row for each field below a path, in order of their names.
func fields(path string, s schema, named map[string]string) string {
	t := table{first: map[string]string{}, named: named}
	t.WriteString(tableHead)
	t.rows(path, s)
	return t.String()
}

func (t *table) rows(path string, parent schema) {
	for _, name := range slices.Sorted(maps.Keys(parent.Properties)) {
		field := parent.Properties[name]
		full := strings.TrimPrefix(path+"."+name, ".")
		kind, text := kindOf(field), meaning(name, field.Description)
		inner, innerPath := field, full
		if field.Items != nil && field.Items.Schema != nil {
			inner, innerPath = *field.Items.Schema, full+"[]"
		}
		switch key := shape(inner); {
		case documentedByKubernetes(name) || len(inner.Properties) == 0:
			inner.Properties = nil
		case t.named[key] != "":
			kind, inner.Properties = t.named[key], nil
		case t.first[key] != "":
			text, inner.Properties = text+sameFields(t.first[key]), nil
		default:
			t.first[key] = innerPath
			var shared []string
			if inner, shared = without(inner, parent); len(shared) > 0 {
				text += fmt.Sprintf(" Also has `%s`, as in `%s`.", strings.Join(shared, "`, `"), path)
			}
		}
		fmt.Fprintf(t, "| `%s` | %s | %s |\n", full, kind, text)
		t.rows(innerPath, inner)
	}
}

// shape returns a text that is equal for objects whose fields have the same names, types and descriptions.
func shape(s schema) string {
	text, _ := json.Marshal(s.Properties) // a schema has only types that JSON can represent
	return string(text)
}

// without returns an object without the fields that its parent has too, and their names. A single such field stays,
// because its row is no longer than a reference to it.
func without(inner, parent schema) (schema, []string) {
	var shared []string
	rest := maps.Clone(inner.Properties)
	for _, name := range slices.Sorted(maps.Keys(rest)) {
		if other, ok := parent.Properties[name]; ok && other.Description == rest[name].Description && kindOf(other) == kindOf(rest[name]) {
			shared = append(shared, name)
			delete(rest, name)
		}
	}
	if len(shared) < 2 {
		return inner, nil
	}
	inner.Properties = rest
	return inner, shared
}

func sameFields(path string) string { return " Same fields as `" + path + "`." }

// subject matches the start of a Go comment: a name, and then a verb, or "is" and the first word of a definition.
var subject = regexp.MustCompile(`^(\w+) (?:(?:is|are) (the|an?|how|what|when|why|true)|([a-z]{2,}s)) `)

// meaning returns the comment of a field as a table cell. It leaves out the name with which a Go comment begins, because
// the row already shows it: "Limit is the quota" becomes "The quota". A comment such as "Type is containerd or CRI-O"
// stays whole, because a capital letter would change the value.
func meaning(name, comment string) string {
	text := cell(comment)
	m := subject.FindStringSubmatch(text)
	if m == nil || !strings.EqualFold(m[1], name) {
		return text
	}
	word := m[2] + m[3]
	return strings.ToUpper(word[:1]) + word[1:] + " " + text[len(m[0]):]
}
