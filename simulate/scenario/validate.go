package scenario

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Limits for a whole scenario. Those for single fields are in their tags. Both keep runs within memory, and find typing
// mistakes before anything runs.
const (
	maxUnits      = 1_000_000_000
	maxBandwidth  = Bandwidth(1e15)
	maxNodesInAll = 500_000
	maxPods       = 10_000_000
	maxImages     = 20_000 // also in the tag of spec.images, which does not cover images that are only named
	maxForeign    = 10_000_000
	maxLayer      = Size(1 << 40)
	defaultLayer  = Size(100e6) // of images that are named but not described
	maxCached     = 1 << 32     // bits for the images on all nodes
	maxName       = 253
)

// namePattern matches the names of a scenario. It allows image references.
var namePattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._/:@-]*[A-Za-z0-9])?$`)

func isName(n string) bool { return len(n) <= maxName && namePattern.MatchString(n) }

func itemPath(path string, i int) string { return path + "[" + strconv.Itoa(i) + "]" }

func (d *decoder) given(path string) bool { return d.lines[path] != 0 }

// require adds an error if a condition does not hold. It is silent if the field had an error before.
func (d *decoder) require(holds bool, path, format string, args ...any) {
	if !holds && !d.isWrong(path) {
		d.fail(path, format, args...)
	}
}

// names has the names of a list and where each one is.
type names struct {
	path, kind string
	hint       string // added to errors about unknown names
	implied    bool   // unknown names are allowed: images that the file does not describe
	unreadable bool   // the name of an entry has an error, so an unknown name may be that one
	index      map[string]int
	order      []string
}

// collect reads the names in a list. Each must be valid and unique.
func (d *decoder) collect(path, kind string, list reflect.Value) *names {
	out := &names{path: path, kind: kind, index: map[string]int{}}
	for i := range list.Len() {
		item, field := list.Index(i), ""
		if item.Kind() == reflect.Struct {
			item, field = item.FieldByName("Name"), ".name"
		}
		n, full := item.String(), itemPath(path, i)+field
		out.unreadable = out.unreadable || n == "" && d.isWrong(full)
		d.require(isName(n), full, "is %q, want letters, digits and any of . _ / : @ - between them, at most %d", n, maxName)
		first, twice := out.index[n]
		switch {
		case !twice:
			out.index[n] = i
			out.order = append(out.order, n)
		case field == "":
			d.require(false, full, "is %q, which is already in the list", n)
		default:
			other, _ := d.pathInFile(itemPath(path, first))
			d.require(false, full, "is %q, the same as %s: want another name", n, other+field)
		}
	}
	return out
}

// resolve returns the index of a name in a list of spec, or reports an error if the name is unknown.
func (d *decoder) resolve(path, n, listName string) (int, bool) {
	list := d.names[listName]
	i, ok := list.index[n]
	switch {
	case !ok && listName == "registries" && isName(n) && (list.implied || d.isKnownAndUndeclared(n)):
		return d.addRegistry(path, n), true
	case !ok && list.implied && len(d.Images)-d.versions > maxImages: // validate reports it
	case !ok && list.implied && isName(n):
		d.addImage(path, Image{Name: n, Layers: []Layer{{Digest: n, Size: defaultLayer}}})
		return len(d.Images) - 1, true
	case ok || d.isWrong(list.path) || list.unreadable:
	case n != "" && !isName(n):
		d.require(false, path, "is %q, want letters, digits and any of . _ / : @ - between them, at most %d", n, maxName)
	case len(list.order) == 0:
		d.require(false, path, "is %q, but there is no %s%s", n, list.kind, list.hint)
	default:
		shown := list.order
		if len(shown) > 10 {
			shown = append(shown[:10:10], "...")
		}
		d.require(false, path, "is %q, but there is no such %s; there are %s%s", n, list.kind, strings.Join(shown, ", "), list.hint)
	}
	return i, ok
}

// validate checks what types cannot express.
func (d *decoder) validate() {
	spec := reflect.ValueOf(d.Spec).Elem()
	for _, f := range d.fieldsOf(spec.Type()) {
		if f.entryKind != "" {
			d.names[f.name] = d.collect("spec."+f.name, f.entryKind, spec.Field(f.index))
		}
	}
	d.names["images"].implied, d.names["registries"].implied = !d.given("spec.images"), !d.given("spec.registries")
	d.names["images"].hint = ": describe it in spec.images, as {name: ..., layers: ...}"
	d.require(len(d.NodePools) > 0, "spec.nodePools", "is empty: there is nothing to simulate")
	d.check("spec", spec)
	d.validateTimeline()
	d.require(len(d.Images)-d.versions <= maxImages || d.given("spec.images"), "spec.workloads", "name more than the limit of %d images", maxImages)
	d.validateCaches()
}

// validator is a type with rules that do not fit into the tags of its fields.
type validator interface {
	check(d *decoder, path string)
}

// check applies the rules in the tags of all fields, and then those of their types.
func (d *decoder) check(path string, v reflect.Value) {
	switch {
	case d.wrong[path] || len(d.errs) > maxErrors:
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			d.check(itemPath(path, i), v.Index(i))
		}
	case v.Kind() == reflect.Struct && v.Type().PkgPath() == ownPackage && !isText(v.Type()):
		kind := ""
		for _, f := range d.fieldsOf(v.Type()) {
			full := child(path, f.name)
			if f.onlyFor != "" && kind != "" {
				has := slices.Contains(strings.Split(f.onlyFor, ", "), kind)
				d.require(has || !d.given(full), full, "is not a field of a %s: want %s", kind, f.onlyFor)
				d.require(!has || !f.neededThere || d.given(full), full, "is missing: %s needs it", kind)
			}
			if field := reflect.Indirect(v.Field(f.index)); field.IsValid() {
				d.checkRule(full, f.rule, field)
				d.checkNames(full, f.list, field)
				d.check(full, field)
				if slices.Contains([]string{"type", "kind", "mode"}, f.name) && !d.wrong[full] {
					kind = field.String()
				}
			}
		}
		if r, ok := v.Addr().Interface().(validator); ok {
			r.check(d, path)
		}
		d.checkChoice(path, v)
	}
}

// checkRule checks a value against the rule in its tag: a range for a number, a time or a length, such as 1..100, or a
// list of words.
func (d *decoder) checkRule(path, rule string, v reflect.Value) {
	lowest, highest, ranged := strings.Cut(rule, "..")
	within := func(x float64) bool { return x >= bound(lowest) && x <= bound(highest) }
	switch {
	case rule == "" || !d.given(path): // defaults need no check
	case !ranged:
		d.require(slices.Contains(strings.Split(rule, ", "), v.String()), path, "is %q, want %s", v, rule)
	case v.Kind() == reflect.Slice:
		d.require(within(float64(v.Len())), path, "has %d entries, want %s to %s", v.Len(), lowest, highest)
	default:
		d.require(within(v.Convert(reflect.TypeFor[float64]()).Float()), path, "is %v, want %s to %s", v, lowest, highest)
	}
}

func bound(text string) float64 {
	if t, err := time.ParseDuration(text); err == nil {
		return float64(t)
	}
	n, _ := strconv.ParseFloat(text, 64)
	return n
}

// checkNames reports names that a list of spec does not have, and names that occur twice.
func (d *decoder) checkNames(path, listName string, v reflect.Value) {
	switch {
	case listName == "":
	case v.Kind() == reflect.String:
		// A default may stand in for a field that could not be read, as the workload's name does for its image.
		if d.given(path) || v.Len() > 0 && (!d.broken[parentOf(path)] || d.names[listName].implied) {
			d.resolve(path, v.String(), listName)
		}
	default:
		seen := map[string]bool{}
		for i := range v.Len() {
			n := v.Index(i).String()
			if _, ok := d.resolve(itemPath(path, i), n, listName); ok {
				d.require(!seen[n], itemPath(path, i), "is %q, which is already in the list", n)
			}
			seen[n] = true
		}
	}
}

// checkChoice checks structs that need exactly one of their fields. Those have two pointers or more.
func (d *decoder) checkChoice(path string, v reflect.Value) {
	var possible, set []string
	pointers := 0
	for _, f := range d.fieldsOf(v.Type()) {
		if f.kind == reflect.Pointer {
			pointers++
		} else if f.kind != reflect.Bool {
			continue
		}
		possible = append(possible, f.name)
		if !v.Field(f.index).IsZero() {
			set = append(set, f.name)
		}
	}
	if pointers < 2 || !d.given(path) {
		return
	}
	slices.Sort(possible)
	slices.Sort(set)
	d.require(len(set) != 0 || d.broken[path], path, "is empty: want one of %s", strings.Join(possible, ", "))
	d.require(len(set) <= 1, path, "sets %s: want only one of them", strings.Join(set, " and "))
}

// validateCaches limits the memory for the images on nodes: some bits for each image and layer.
func (d *decoder) validateCaches() {
	if d.broken["spec"] {
		return
	}
	layers := map[string]bool{}
	for _, image := range d.Images {
		for _, l := range image.Layers {
			layers[l.Digest] = true
		}
	}
	nodes, held := d.nodesAtMost+d.NewNodes(), 4*len(d.Images)+len(layers)
	d.require(int64(nodes)*int64(held) <= maxCached, "spec.images", "are %d with %d layers, which needs too much memory for %d nodes", len(d.Images), len(layers), nodes)
}
