package scenario

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/redact"
)

// decoder reads values from a YAML tree and checks them. It goes on after errors, so that it finds all.
type decoder struct {
	*Spec
	errs Errors
	// wrong has the paths with errors, and broken also has everything around them.
	wrong    map[string]bool
	broken   map[string]bool
	lines    map[string]int
	fields   map[reflect.Type][]structField
	levels   []level // the mappings around the current value, the innermost last
	nodes    int
	defaults map[string][]Default
	start    string            // spec.start
	copies   map[string]copyOf // by the path of an entry that a count has made or moved
	// Some defaults depend on whether the file has a bandwidth between registries and nodes, or a runtime.start.
	limitsNetwork, timesStart bool
	// rows has the defaults that were used. fillingDefault is set while one is being read.
	rows           []Row
	rowAt          map[string]int // by path
	fillingDefault bool

	declaredRegistries int // without those that only images name

	names       map[string]*names // by the list of spec that has them
	hosts       map[string]string // path of the registry, by host
	registryAt  map[string]string // name of the first registry, by host
	sizes       map[string]Size   // by digest of the layer
	running     map[string]int    // pods at the start, by cluster
	versions    int               // images that rollouts have added, which do not count against the limit
	nodesAtMost int               // in all pools, with those that autoscalers may add
}

// fail adds an error at a path. If the file does not have the field, the error names the line of what the field is
// missing in.
func (d *decoder) fail(path, format string, args ...any) {
	shownAt := path
	for d.lines[shownAt] == 0 && shownAt != "" {
		shownAt = parentOf(shownAt)
	}
	d.failAt(path, d.lines[shownAt], format, args...)
}

func (d *decoder) failAt(path string, line int, format string, args ...any) {
	if len(d.errs) > maxErrors {
		return
	}
	d.wrong[path] = true
	for in := path; in != "" && !d.broken[in]; in = parentOf(in) {
		d.broken[in] = true
	}
	shown, _ := d.pathInFile(path)
	if shown != path && slices.ContainsFunc(d.errs, func(e Error) bool { return e.Path == shown && e.Line == line }) {
		return // an earlier copy of the same entry had this error
	}
	d.errs = append(d.errs, Error{Path: shown, Line: line, Problem: fmt.Sprintf(format, args...)})
}

// pathInFile returns where the file has a value that may have been copied. repeated is false only for the first copy.
func (d *decoder) pathInFile(path string) (shown string, repeated bool) {
	end := strings.Index(path, "]") + 1
	from := d.copies[path[:end]]
	return cmp.Or(from.path, path[:end]) + path[end:], from.repeated
}

// isWrong reports whether a field or anything around it has an error. Then no further error is added.
func (d *decoder) isWrong(path string) bool {
	for ; path != ""; path = parentOf(path) {
		if d.wrong[path] {
			return true
		}
	}
	return false
}

func parentOf(path string) string { return path[:max(strings.LastIndexAny(path, ".["), 0)] }

func child(path, name string) string { return strings.TrimPrefix(path+"."+name, ".") }

var (
	durationType        = reflect.TypeFor[time.Duration]()
	textUnmarshalerType = reflect.TypeFor[encoding.TextUnmarshaler]()
	jsonUnmarshalerType = reflect.TypeFor[json.Unmarshaler]()
	namesType           = reflect.TypeFor[Names]()
	limitType           = reflect.TypeFor[v1alpha1.Limit]()
	ownPackage          = reflect.TypeFor[Spec]().PkgPath()
)

// value reads a node into v, which may hold a default.
func (d *decoder) value(path string, n *yaml.Node, v reflect.Value) {
	if len(d.errs) > maxErrors {
		return
	}
	if d.lines[path] == 0 && !d.fillingDefault {
		d.lines[path] = n.Line
	}
	switch t := v.Type(); {
	case t.Kind() == reflect.Pointer:
		if isNull(n) {
			d.fail(path, "has no value: write %s, or omit the field", d.wanted(t.Elem()))
			return
		}
		v.Set(reflect.New(t.Elem()))
		d.value(path, n, v.Elem())
	case isText(t):
		d.text(path, n, v)
	case t == namesType && n.Kind == yaml.ScalarNode:
		if d.isScalar(path, n) {
			v.Set(reflect.ValueOf(Names{n.Value}))
		}
	case t.Kind() == reflect.Struct:
		d.structure(path, n, v)
	case t.Kind() == reflect.Slice:
		d.list(path, n, v)
	case t.Kind() == reflect.Map:
		d.mapping(path, n, v)
	default:
		d.scalar(path, n, v)
	}
}

// isText reports whether a type reads its values itself, from text.
func isText(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	if t == limitType { // it has fields, and reads one of them in its own way
		return false
	}
	return t == durationType || p.Implements(textUnmarshalerType) || p.Implements(jsonUnmarshalerType)
}

func (d *decoder) list(path string, n *yaml.Node, v reflect.Value) {
	if n.Kind != yaml.SequenceNode {
		d.wrongKind(path, n, v.Type(), "a list")
		return
	}
	out := reflect.MakeSlice(v.Type(), len(n.Content), len(n.Content))
	for i, item := range n.Content {
		d.value(itemPath(path, i), item, out.Index(i))
	}
	v.Set(out)
}

// mapping reads a map. Its values have paths such as budgets[hub].
func (d *decoder) mapping(path string, n *yaml.Node, v reflect.Value) {
	entries, _ := d.entries(path, n, v.Type())
	out := reflect.MakeMapWithSize(v.Type(), len(entries))
	for _, e := range entries {
		item := reflect.New(v.Type().Elem()).Elem()
		full := path + "[" + e.key.Value + "]"
		if !d.fillingDefault {
			d.lines[full] = e.key.Line
		}
		if above := emptyFieldAbove(n, e.key); above != nil && slices.Contains(d.fieldNames(item.Type()), e.key.Value) {
			d.fail(full, "is a field of %s in line %d: check the indentation", above.Value, above.Line)
			continue
		}
		d.value(full, e.value, item)
		out.SetMapIndex(reflect.ValueOf(e.key.Value), item)
	}
	v.Set(out)
}

type entry struct{ key, value *yaml.Node }

// entries returns the fields of a mapping, or none for a field without a value. It reports fields that occur twice.
func (d *decoder) entries(path string, n *yaml.Node, t reflect.Type) ([]entry, bool) {
	if n.Kind != yaml.MappingNode && !isNull(n) {
		d.wrongKind(path, n, t, "a mapping of fields")
		return nil, false
	}
	seen := map[string]int{}
	var out []entry
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		switch {
		case key.Kind != yaml.ScalarNode:
			d.failAt(path, key.Line, "has a name that is a %s", kindOf(key))
		case seen[key.Value] > 0:
			d.failAt(child(path, key.Value), key.Line, "is repeated from line %d%s", seen[key.Value], repeatHint(n, key))
		default:
			seen[key.Value] = key.Line
			out = append(out, entry{key, n.Content[i+1]})
		}
	}
	return out, true
}

// structure reads the fields of a struct. Missing fields get their defaults, or an error if they have none and are
// required.
func (d *decoder) structure(path string, n *yaml.Node, v reflect.Value) {
	entries, ok := d.entries(path, n, v.Type())
	if !ok {
		return
	}
	fields := d.fieldsOf(v.Type())
	d.levels = append(d.levels, level{path: path, node: n, of: v.Type()})
	defer func() { d.levels = d.levels[:len(d.levels)-1] }()
	given, empty := map[string]string{}, map[string]bool{}
	for _, e := range entries {
		name := e.key.Value
		full := child(path, name)
		i := slices.IndexFunc(fields, func(f structField) bool { return f.name == name })
		if i < 0 {
			problem, meant := d.unknownField(e.key)
			d.failAt(child(path, redact.Key(name)), e.key.Line, "%s", problem)
			if meant != "" && fieldOf(n, meant) == nil {
				d.wrong[child(path, meant)] = true // that it is missing follows from this error
			}
			continue
		}
		d.lines[full] = e.key.Line
		if isNull(e.value) && fields[i].kind != reflect.Pointer {
			empty[name] = fields[i].isValue
			continue
		}
		given[name] = e.value.Value
		if d.isTooLong(full, fields[i], e.value) {
			continue
		}
		d.value(full, e.value, v.Field(fields[i].index))
	}
	if v.Type().PkgPath() != ownPackage {
		return // the API checks its own types
	}
	for _, f := range fields {
		if _, ok := given[f.name]; ok {
			continue
		}
		if full := child(path, f.name); f.required {
			if !d.wrong[full] {
				d.fail(full, "is missing")
			}
		} else if !d.fillDefault(full, given, f, v.Field(f.index)) && empty[f.name] {
			d.fail(full, "has no value: write one, or omit the field")
		}
	}
}

// isTooLong reports an error if a list has more entries than its rule allows. Such a list is not read, because its entries and
// their defaults may take a hundred times the memory of their text.
func (d *decoder) isTooLong(path string, f structField, list *yaml.Node) bool {
	lowest, highest, ranged := strings.Cut(f.rule, "..")
	entries := len(itemsOf(list))
	if f.kind != reflect.Slice || !ranged || float64(entries) <= bound(highest) {
		return false
	}
	d.fail(path, "has %d entries, want %s to %s", entries, lowest, highest)
	return true
}

// structField is a field of a struct, with the name that files use.
type structField struct {
	name  string
	index int
	kind  reflect.Kind
	// required means that the file must have it: its json tag has no omitempty.
	required bool
	// nested means that its own fields have defaults. isValue means that it is neither a struct, a list, a map nor a
	// pointer.
	nested, isValue bool
	// rule limits its values. list is the list of spec that its names must be in. entryKind is how errors call its
	// entries.
	rule, list, entryKind string
	// onlyFor lists the types, kinds or modes for which the field exists. neededThere means that these require it.
	onlyFor     string
	neededThere bool
}

func (d *decoder) fieldsOf(t reflect.Type) []structField {
	if known, ok := d.fields[t]; ok {
		return known
	}
	var out []structField
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name != "" && name != "-" {
			out = append(out, structField{
				name: name, index: f.Index[0], kind: f.Type.Kind(), required: options == "",
				nested: f.Type.Kind() == reflect.Struct && f.Type.PkgPath() == ownPackage && !isText(f.Type),
				rule:   f.Tag.Get("want"), list: f.Tag.Get("of"), entryKind: f.Tag.Get("names"),
				onlyFor: f.Tag.Get("for") + f.Tag.Get("needs"), neededThere: f.Tag.Get("needs") != "",
				isValue: isText(f.Type) || !slices.Contains([]reflect.Kind{reflect.Struct, reflect.Slice, reflect.Map, reflect.Pointer}, f.Type.Kind()),
			})
		}
	}
	d.fields[t] = out
	return out
}

// text reads a value of a type that parses itself.
func (d *decoder) text(path string, n *yaml.Node, v reflect.Value) {
	if !d.isScalar(path, n) {
		return
	}
	var err error
	switch into := v.Addr().Interface().(type) {
	case *time.Duration:
		if clock, wrong := time.Parse(timeOfDay, n.Value); wrong == nil && strings.HasSuffix(path, ".at") {
			*into, err = d.sinceStart(clock)
		} else {
			*into, err = parseDuration(n.Value)
		}
	case *metav1.Duration:
		into.Duration, err = parseDuration(n.Value)
	case *resource.Quantity:
		if strings.HasSuffix(path, ".limit.rate") {
			*into, err = v1alpha1.ParseRate(n.Value)
			err = cmp.Or(checkRateMonth(n.Value), err)
		} else if *into, err = resource.ParseQuantity(n.Value); err != nil {
			err = fmt.Errorf("%q is not a number such as 0.5", n.Value)
		}
	case encoding.TextUnmarshaler:
		err = into.UnmarshalText([]byte(n.Value))
	case json.Unmarshaler:
		text := []byte(n.Value)
		if n.Tag != "!!int" && n.Tag != "!!float" || !json.Valid(text) {
			text, _ = json.Marshal(n.Value) // this cannot fail for a string
		}
		err = into.UnmarshalJSON(text)
	}
	if err != nil {
		d.fail(path, "%v", err)
	}
}

const timeOfDay = "15:04"

func (d *decoder) sinceStart(clock time.Time) (time.Duration, error) {
	start, err := time.Parse(timeOfDay, d.start)
	if err != nil {
		return 0, fmt.Errorf("is a time of day, but the scenario has no start time: add start: \"08:00\" to spec, or write a time since the start such as 90m")
	}
	return (clock.Sub(start) + 24*time.Hour) % (24 * time.Hour), nil
}

func parseDuration(text string) (time.Duration, error) {
	if _, err := strconv.ParseFloat(text, 64); err == nil && text != "0" {
		return 0, fmt.Errorf("%q has no unit: write a duration such as 90s, 25m or 6h", text)
	}
	read, err := duration(text)
	if errors.Is(err, errMinutesOrMonths) {
		return 0, err
	}
	if err != nil {
		return 0, fmt.Errorf("%q is not a duration such as 90s, 25m or 6h", text)
	}
	if read < 0 {
		return 0, fmt.Errorf("%q is negative", text)
	}
	return read, nil
}

// isScalar reports whether a node is a single value, and adds an error if it is not.
func (d *decoder) isScalar(path string, n *yaml.Node) bool {
	switch {
	case n.Kind != yaml.ScalarNode:
		d.fail(path, "is a %s, want a single value", kindOf(n))
	case isNull(n):
		d.fail(path, "has no value")
	case !slices.Contains([]string{"!!str", "!!int", "!!float", "!!bool", "!!timestamp"}, n.Tag):
		d.fail(path, "has the unsupported tag %s", n.Tag)
	default:
		return true
	}
	return false
}

func (d *decoder) scalar(path string, n *yaml.Node, v reflect.Value) {
	if !d.isScalar(path, n) {
		return
	}
	switch {
	case v.Kind() == reflect.String && n.Tag == "!!bool":
		d.fail(path, "is %s, want a string: put it in quotes", n.Value)
	case v.Kind() == reflect.String:
		v.SetString(n.Value)
	case v.Kind() == reflect.Bool && n.Tag != "!!bool" && (strings.EqualFold(n.Value, "true") || strings.EqualFold(n.Value, "false")) && n.Style != 0:
		d.fail(path, "is the string %q: remove the quotes", n.Value)
	case v.Kind() == reflect.Bool && n.Tag != "!!bool":
		d.fail(path, "is %q, want true or false", n.Value)
	case v.Kind() == reflect.Bool:
		v.SetBool(strings.EqualFold(n.Value, "true"))
	case v.CanFloat():
		if f, err := strconv.ParseFloat(n.Value, 64); err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
			d.fail(path, "is %q, want a number%s", n.Value, fractionHint(n.Value))
		} else {
			v.SetFloat(f)
		}
	case v.CanUint():
		if u, err := strconv.ParseUint(n.Value, 10, v.Type().Bits()); err != nil {
			d.fail(path, "is %q, want a whole number from 0 to %d", n.Value, uint64(math.MaxUint64)>>(64-v.Type().Bits()))
		} else {
			v.SetUint(u)
		}
	default:
		if i, err := strconv.ParseInt(n.Value, 10, v.Type().Bits()); err != nil {
			d.fail(path, "is %q, want a whole number of at most %d", n.Value, int64(math.MaxInt64)>>(64-v.Type().Bits()))
		} else {
			v.SetInt(i)
		}
	}
}
