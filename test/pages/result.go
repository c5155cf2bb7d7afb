package pages

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// Result returns the page about results of simulations. source is the file that declares their types.
func Result(source []byte) (string, error) {
	b, err := typePage(reflect.TypeFor[report.Result](), "This is the output of `simulate FILE` with `-o json` or `-o yaml`. %s", source)
	b.WriteString("\n## Metrics\n\nYou can use these metrics in goals, `sweep` and `solve`. A goal counts as missed if its metric is null. For a metric in seconds,\nyou can also write a duration such as 25m.\n\n| metric | unit |\n| --- | --- |\n")
	for _, m := range report.Metrics() {
		unit := cmp.Or(m.Unit, "a ratio")
		if m.Seconds() {
			unit = "seconds"
		}
		fmt.Fprintf(b, "| `%s` | %s |\n", m.Name, unit)
	}
	return b.String(), err
}

// Plan returns the page about the JSON of plan. sources are the files that declare its types.
func Plan(sources ...[]byte) (string, error) {
	b, err := typePage(reflect.TypeFor[report.Plan](), "This is the output of `plan` with `-o json` or `-o yaml`. %s See [the guide](../plan.md).\n\n"+
		"**The result `Hold` means that the pulls succeed**, and the exit code is 0. In the JSON of `cost` and `check`, `hold` means that pods would wait.", sources...)
	return b.String(), err
}

// Diagnosis returns the page about the JSON of doctor. source is the file that declares its types.
func Diagnosis(source []byte) (string, error) {
	b, err := typePage(reflect.TypeFor[view.Diagnosis](), "This is the output of `doctor` with `-o json` or `-o yaml`. %s To fix a finding, see [the doctor guide](../doctor.md).", source)
	b.WriteString("\n## Checks\n\n`findings[].check`, `clear[]` and `unknown[].check` contain these check names, in this order: ")
	b.WriteString("`" + strings.Join(doctor.Checks(), "`, `") + "`.\n")
	return b.String(), err
}

// typePage begins a page about a type with a text and a table of the fields. The type's comment replaces %s in the text.
func typePage(t reflect.Type, text string, sources ...[]byte) (*strings.Builder, error) {
	s, err := sourceOf(sources...)
	b := &strings.Builder{}
	fmt.Fprintf(b, generated+"# "+t.Name()+"\n\n"+text+"\n\n"+tableHead, s.Comment(t.Name(), ""))
	s.rows(b, t, "", map[reflect.Type]string{})
	return b, err
}

// rows writes a row for each field of a type. Fields of inner types follow if the source declares them, unless
// first has a path at which they were already listed.
func (s Source) rows(b *strings.Builder, t reflect.Type, path string, first map[reflect.Type]string) {
	for f := range t.Fields() {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if tag == "" || tag == "-" {
			continue
		}
		kind, inner, suffix := kindInJSON(f.Type)
		text := meaning(f.Name, s.Comment(t.Name(), f.Name))
		if first[inner] != "" {
			text, inner = text+sameFields(first[inner]), nil
		}
		fmt.Fprintf(b, "| `%s%s` | %s | %s |\n", path, tag, kind, text)
		if inner != nil && s.Comment(inner.Name(), "") != "" {
			first[inner] = path + tag + suffix
			s.rows(b, inner, first[inner]+".", first)
		}
	}
}

// kindInJSON returns what a type is in JSON. If it has a struct inside, it also returns that, and what is added to the
// path of its fields.
func kindInJSON(t reflect.Type) (kind string, inner reflect.Type, suffix string) {
	switch t.Kind() {
	case reflect.Pointer:
		kind, inner, suffix = kindInJSON(t.Elem())
		return kind + " or null", inner, suffix
	case reflect.Slice:
		_, inner, _ = kindInJSON(t.Elem())
		return "list", inner, "[]"
	case reflect.Map:
		if kind, inner, _ = kindInJSON(t.Elem()); inner == nil {
			return kind + " by name", nil, ""
		}
		return "object by metric", inner, ".METRIC"
	case reflect.Struct:
		if t == reflect.TypeFor[time.Time]() {
			return "time", nil, ""
		}
		return "object", t, ""
	}
	names := map[reflect.Kind]string{reflect.String: "text", reflect.Bool: "true or false", reflect.Float64: "number"}
	return cmp.Or(names[t.Kind()], "whole number"), nil, ""
}
