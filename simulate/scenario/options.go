package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
)

// maxOptions limits the options of a file, because each one runs every policy again.
const maxOptions = 20

// readOptions reads the file once more for each option, with its changes.
func (s *Scenario) readOptions(root, options *yaml.Node) error {
	if options.Kind == yaml.MappingNode {
		return Errors{{Path: "spec.options", Line: options.Line, Problem: "is a mapping, want a list: put a dash before each option"}}
	}
	if options.Kind != yaml.SequenceNode && !isNull(options) || len(options.Content) > maxOptions {
		return Errors{{Path: "spec.options", Line: options.Line, Problem: fmt.Sprintf("want a list of at most %d options", maxOptions)}}
	}
	var wrong Errors
	for i, option := range options.Content {
		path, name := itemPath("spec.options", i), strings.Join(strings.Fields(textOf(option, "name")), " ")
		if option.Kind == yaml.ScalarNode {
			remedy, err := s.Spec.remedy(option.Value)
			if err == nil && s.hasOption(remedy.Name) {
				err = fmt.Errorf("is %q, which repeats another option", option.Value)
			}
			if err != nil {
				wrong = append(wrong, Error{Path: path, Line: option.Line, Problem: err.Error()})
			}
			s.Spec.Options = append(s.Spec.Options, remedy)
			continue
		}
		if misnamed, ok := checkOptionName(path, option); !ok {
			wrong = append(wrong, misnamed)
			continue
		}
		if s.hasOption(name) || !isTitle(name) {
			wrong = append(wrong, Error{Path: path + ".name", Line: option.Line, Problem: fmt.Sprintf("is %q, want a name that no other option has", name)})
		}
		varied, errs := decodeOption(copied(root, 0), option)
		for _, e := range errs {
			wrong = append(wrong, Error{Path: strings.TrimSuffix(path+": "+e.Path, ": "), Line: max(e.Line, option.Line), Problem: e.Problem})
		}
		s.Spec.Options = append(s.Spec.Options, Option{Name: name, Spec: varied})
	}
	return wrong.sorted()
}

// checkSizeOfOptions refuses options that would read too many values. A standard remedy, which is one word, reads none.
func checkSizeOfOptions(root, options *yaml.Node) error {
	count := 0
	for _, option := range itemsOf(options) {
		if option.Kind != yaml.ScalarNode {
			count++
		}
	}
	if values := valuesIn(root); count*values > maxValuesOfOptions {
		problem := fmt.Sprintf("has %d options that each repeat the file's %d values, which exceeds the limit of %d values: keep at most %d",
			count, values, maxValuesOfOptions, maxValuesOfOptions/values)
		return Errors{{Path: "spec.options", Line: options.Line, Problem: problem}}
	}
	return nil
}

// checkOptionName reports a name that is misspelled, or is no text. The other keys of an option are fields of the spec.
func checkOptionName(path string, option *yaml.Node) (Error, bool) {
	name := fieldOf(option, "name")
	if name != nil && name.Kind != yaml.ScalarNode {
		return Error{Path: path + ".name", Line: name.Line, Problem: fmt.Sprintf("is a %s, want a single value", kindOf(name))}, false
	}
	for i := 0; name == nil && option.Kind == yaml.MappingNode && i < len(option.Content); i += 2 {
		if key := option.Content[i]; input.Misspelled(key.Value, []string{"name"}) != "" {
			return Error{Path: child(path, key.Value), Line: key.Line, Problem: "is not a known field; did you mean name?"}, false
		}
	}
	return Error{}, true
}

func (s *Scenario) hasOption(name string) bool {
	return slices.ContainsFunc(s.Spec.Options, func(o Option) bool { return o.Name == name })
}

// isTitle reports whether an option can have this name, which people will read.
func isTitle(name string) bool {
	return name != "" && len(name) <= maxName && !strings.ContainsFunc(name, unicode.IsControl)
}

// decodeOption reads a file with the changes of one option.
func decodeOption(root, option *yaml.Node) (Spec, Errors) {
	var ed editor
	for i := 0; i+1 < len(option.Content); i += 2 {
		path, value := option.Content[i].Value, option.Content[i+1]
		if path == "name" {
			continue
		}
		node, err := find(root, path)
		moveKey(fieldOf(root, "spec"), node, option.Content[i].Line)
		switch {
		case path == "options":
			err = errors.New("applies to the whole file, and cannot be set in an option")
		case err != nil:
		case path == "timeline" && node.Kind == yaml.SequenceNode && allHave(value, "prePull"): // pre-pulls alone are added to the timeline of the file
			node.Content = append(node.Content, value.Content...)
		case strings.ContainsAny(path, ".["):
			err = ed.set(node, value, 0)
		default:
			err = ed.patch(node, value)
		}
		if err != nil {
			return Spec{}, Errors{{Path: path, Line: value.Line, Problem: err.Error()}}
		}
	}
	s, err := decode(root)
	if err != nil {
		errs, _ := err.(Errors)
		return Spec{}, errs
	}
	return s.Spec, nil
}

// patch changes the fields that a change names, and list entries by name. Anything else, such as times, is replaced as a
// whole.
func (ed *editor) patch(n, change *yaml.Node) error {
	switch {
	case n.Kind != change.Kind || len(change.Content) == 0 || isTime(change):
	case change.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(change.Content); i += 2 {
			field, _ := descend(n, change.Content[i].Value) // this cannot fail in a mapping
			moveKey(n, field, change.Content[i].Line)
			if err := ed.patch(field, change.Content[i+1]); err != nil {
				return err
			}
		}
		return nil
	case !slices.ContainsFunc(change.Content, func(c *yaml.Node) bool { return textOf(c, "name") == "" }):
		return ed.patchByName(n, change)
	}
	return ed.set(n, change, 0)
}

// patchByName changes the entries of a list that a change names, and adds those that the list lacks.
func (ed *editor) patchByName(list, change *yaml.Node) error {
	byName := map[string]*yaml.Node{}
	for _, entry := range slices.Backward(list.Content) { // the first of a name wins
		byName[textOf(entry, "name")] = entry
	}
	for _, c := range change.Content {
		name := textOf(c, "name")
		if byName[name] == nil {
			byName[name] = c
			list.Content = append(list.Content, c)
		} else if err := ed.patch(byName[name], c); err != nil {
			return err
		}
	}
	return nil
}

// moveKey gives a field of a mapping the line at which an option changes it, so that errors name that line.
func moveKey(mapping, value *yaml.Node, line int) {
	if i := slices.Index(mapping.Content, value); i > 0 {
		mapping.Content[i-1].Line = line
	}
}

// isTime reports whether a mapping is a Distribution. It has one field only, so it is never merged.
func isTime(n *yaml.Node) bool {
	return slices.ContainsFunc([]string{"constant", "lognormal", "uniform", "exponential"}, func(way string) bool { return fieldOf(n, way) != nil })
}
