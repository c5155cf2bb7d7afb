package scenario

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/redact"
)

// Decode reads a scenario, fills in defaults and checks it. The error lists everything that is wrong.
func Decode(data []byte) (*Scenario, error) { return With(data) }

// DecodeTree is [Decode] for a tree that a program has built, without aliases, merge keys or options. The limits on the size of
// a file do not apply, but those of each field do. Errors have no line. DecodeTree changes the tree.
func DecodeTree(root *yaml.Node) (*Scenario, error) {
	setLines(root) // a field without a line counts as absent
	s, err := decode(root)
	if errs, ok := errors.AsType[Errors](err); ok {
		for i := range errs {
			errs[i].Line = 0
		}
	}
	return s, err
}

func setLines(n *yaml.Node) {
	n.Line = 1
	for _, c := range n.Content {
		setLines(c)
	}
}

// parse reads a file that has one document.
func parse(data []byte) (*yaml.Node, error) {
	if len(data) > MaxFileBytes {
		return nil, Errors{{Problem: input.TooLargeError{Limit: MaxFileBytes}.Error()}}
	}
	data = input.Text(data)
	guard := input.YAMLGuard{MaxValues: maxValues}
	if err := cmp.Or(input.CheckUTF8(data), guard.CheckText(data)); err != nil {
		return nil, inputError(err)
	}
	var root *yaml.Node
	for decoder := yaml.NewDecoder(bytes.NewReader(data)); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF) && root == nil:
			return nil, Errors{{Problem: "is empty"}}
		case errors.Is(err, io.EOF):
			return unfold(root)
		case err != nil:
			return nil, syntaxError(data, err)
		case isNull(document.Content[0]): // empty, as after a last ---
		case root != nil:
			return nil, Errors{{Line: document.Line, Problem: "starts a second document, but a file must contain only one scenario"}}
		default:
			root = document.Content[0]
		}
	}
}

// These match what is left when a file is copied from a web page or a chat.
var (
	codeFence    = regexp.MustCompile("(?m)^ *```")
	noBreakSpace = regexp.MustCompile(`(?m)^[^#\n"']*\x{a0}`)
)

// syntaxError returns the parser's message, unless the text was pasted from a web page.
func syntaxError(data []byte, err error) error {
	lineOf := func(found []int) int { return 1 + bytes.Count(data[:found[0]], []byte("\n")) }
	if found := codeFence.FindIndex(data); found != nil {
		return Errors{{Line: lineOf(found), Problem: "is not valid YAML: remove the lines with ``` around the scenario"}}
	}
	if found := noBreakSpace.FindIndex(data); found != nil {
		return Errors{{Line: lineOf(found), Problem: "is not valid YAML: it has a no-break space (U+00A0); replace it with an ordinary space"}}
	}
	return inputError(input.SyntaxError(err, 0))
}

// inputError turns an error of package input into one of a scenario.
func inputError(err error) error {
	if e, ok := errors.AsType[input.Error](err); ok {
		return Errors{{Line: e.Line, Problem: e.Problem}}
	}
	return err
}

func decode(root *yaml.Node) (*Scenario, error) {
	s, spec := &Scenario{}, fieldOf(root, "spec")
	d := &decoder{
		Spec: &s.Spec, names: map[string]*names{}, hosts: map[string]string{}, sizes: map[string]Size{}, running: map[string]int{},
		wrong: map[string]bool{}, broken: map[string]bool{}, lines: map[string]int{}, fields: map[reflect.Type][]structField{}, defaults: parsedDefaults(),
		rowAt: map[string]int{}, registryAt: map[string]string{}, copies: map[string]copyOf{}, start: textOf(spec, "start"), timesStart: anyHas(fieldOf(spec, "nodePools"), "runtime", "start"),
		limitsNetwork: anyHas(fieldOf(spec, "registries"), "bandwidth") || anyHas(fieldOf(spec, "egress"), "bandwidth") || anyHas(fieldOf(spec, "nodePools"), "nic"),
	}
	if d.expand(spec); d.nodes <= maxCopiedValues {
		d.value("", root, reflect.ValueOf(s).Elem())
	}
	if d.nodes > maxCopiedValues || len(d.errs) > maxErrors {
		return nil, d.errs.sorted()
	}
	version := v1alpha1.GroupVersion().String()
	d.require(s.Kind == Kind, "kind", "is %q, want %s", s.Kind, Kind)
	d.require(s.APIVersion == version, "apiVersion", "is %q, want %s", s.APIVersion, version)
	d.fillImplied()
	d.require(isName(s.Metadata.Name), "metadata.name", "is %q, want letters, digits and any of . _ / : @ - between them", s.Metadata.Name)
	d.validate()
	s.defaulted = d.rows
	if err := d.errs.sorted(); err != nil {
		return nil, err
	}
	return s, nil
}

// Error is one mistake in a file.
type Error struct {
	// Path is the field, such as spec.nodePools[1].egress. It is empty if the whole file is meant.
	Path string
	// Line counts from 1; 0 if there is none.
	Line int
	// Problem says what is wrong.
	Problem string
}

// Error returns the line that users see. It shows wrong values, but no credentials in them.
func (e Error) Error() string {
	var parts []string
	if e.Line > 0 {
		parts = append(parts, "line "+strconv.Itoa(e.Line))
	}
	if e.Path != "" {
		parts = append(parts, e.Path)
	}
	return redact.Values(strings.Join(append(parts, e.Problem), ": "))
}

// Errors has all mistakes in a file, sorted by line.
type Errors []Error

// maxErrors limits the answer to a file that is no scenario at all.
const maxErrors = 1000

// Error returns all errors, one on each line.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, one := range e {
		lines[i] = one.Error()
	}
	return strings.Join(lines, "\n")
}

// sorted sorts and limits the errors. Without any it returns nil.
func (e Errors) sorted() error {
	if len(e) == 0 {
		return nil
	}
	slices.SortStableFunc(e, func(a, b Error) int { return cmp.Compare(a.Line, b.Line) })
	if len(e) > maxErrors {
		e = append(e[:maxErrors:maxErrors], Error{Problem: "and possibly more errors"})
	}
	return e
}

// builtinFiles are the scenarios that every operator knows.
//
//go:embed builtin/*.yaml
var builtinFiles embed.FS

// Story is a built-in scenario.
type Story struct {
	// Name is the name of the scenario.
	Name string
	// Story says in one line what happens.
	Story string
	// YAML is the file, with its comments.
	YAML []byte
}

// BuiltInYAML returns the file of a built-in scenario, or nil if none has that name.
func BuiltInYAML(name string) []byte {
	data, _ := builtinFiles.ReadFile("builtin/" + name + ".yaml") // it refuses paths with dots and slashes at their ends
	return data
}

// BuiltIn returns the built-in scenarios, sorted by name.
func BuiltIn() ([]Story, error) {
	entries, _ := builtinFiles.ReadDir("builtin") // this cannot fail: the files are part of the program
	var out []Story
	for _, e := range entries {
		data, _ := builtinFiles.ReadFile("builtin/" + e.Name())
		s, err := Decode(data)
		if err != nil {
			return nil, fmt.Errorf("decoding %s: %w", e.Name(), err)
		}
		out = append(out, Story{Name: s.Metadata.Name, Story: s.Metadata.Story, YAML: data})
	}
	return out, nil
}
