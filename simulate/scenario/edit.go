package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Edit changes the value of a field in a file.
type Edit struct {
	// Path is the field, such as registries[0].limiters[0].limit, or with a name registries[hub].limiters[0].limit. A
	// leading "spec." may be left out.
	Path string
	// Value is YAML, such as 200, 6h or [a, b]. A number for a list of named things sets its length: 3 for mirrors keeps
	// the first three, or repeats the last one under new names.
	Value string
}

// With reads a scenario with edits. It is as strict as if the file were written like that. An edit of a list entry that
// does not exist is an error.
func With(data []byte, edits ...Edit) (*Scenario, error) {
	root, err := parse(data)
	if err != nil {
		return nil, err
	}
	var ed editor
	for _, e := range edits {
		if err := ed.apply(root, e); err != nil {
			return nil, Errors{{Path: e.Path, Problem: err.Error()}}
		}
	}
	spec := fieldOf(root, "spec")
	options := fieldOf(spec, "options")
	if options == nil {
		return decode(root)
	}
	i := slices.Index(spec.Content, options)
	spec.Content = slices.Delete(spec.Content, i-1, i+1) // options change the rest of the file
	if err := checkSizeOfOptions(root, options); err != nil {
		return nil, err
	}
	s, err := decode(copied(root, 0))
	if err == nil {
		err = s.readOptions(root, options)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// editor changes a file, and limits how much that adds to it.
type editor struct {
	added int // values
}

// apply sets the value of an edit. It adds mappings that are missing on the way.
func (ed *editor) apply(root *yaml.Node, e Edit) error {
	var value yaml.Node
	if err := yaml.Unmarshal([]byte(e.Value), &value); err != nil || len(value.Content) != 1 {
		return fmt.Errorf("%q is not valid YAML", e.Value)
	}
	plain, err := unfold(value.Content[0])
	if err != nil {
		return err
	}
	node, err := find(root, e.Path)
	if err != nil {
		return err
	}
	return ed.set(node, plain, node.Line) // errors then name the line of the value that was replaced
}

const maxCopies = 10_000

// set replaces a value. If value is a number and node a list of named things, it sets the length of the list. All new
// nodes get the line, or keep their own if line is 0.
func (ed *editor) set(node, value *yaml.Node, line int) error {
	count, err := strconv.Atoi(value.Value)
	isNumber := err == nil && value.Tag == "!!int"
	if !isNumber || !allHave(node, "name") {
		*node = *copied(value, line)
		return nil
	}
	if count < 0 || count > maxCopies {
		return fmt.Errorf("wants %d entries, but only 0 to %d are possible", count, maxCopies)
	}
	last := node.Content[len(node.Content)-1]
	ed.added += max(count-len(node.Content), 0) * valuesIn(last)
	if ed.added > maxCopiedValues {
		return fmt.Errorf("wants %d entries, which exceeds the limit of %d values", count, maxCopiedValues)
	}
	node.Content = node.Content[:min(count, len(node.Content))]
	for n := len(node.Content) + 1; n <= count; n++ {
		entry := copied(last, 0)
		fieldOf(entry, "name").Value += "-" + strconv.Itoa(n)
		node.Content = append(node.Content, entry)
	}
	return nil
}

// At returns the value at a path, or the length of a list there. It is empty if the file leaves the field to its
// default.
func At(data []byte, path string) (string, error) {
	root, err := parse(data)
	if err != nil {
		return "", err
	}
	node, err := find(root, path)
	switch {
	case err != nil:
		return "", Errors{{Path: path, Problem: err.Error()}}
	case node.Kind == yaml.SequenceNode:
		return strconv.Itoa(len(node.Content)), nil
	case node.Kind != yaml.ScalarNode || isNull(node):
		return "", nil
	}
	return node.Value, nil
}

func find(root *yaml.Node, path string) (*yaml.Node, error) {
	if !wholePath.MatchString(path) {
		return nil, fmt.Errorf("%q is not a path such as registries[0].limiters[0].limit", path)
	}
	steps := pathStep.FindAllString(path, -1)
	if steps[0] != "spec" && steps[0] != "metadata" {
		steps = slices.Insert(steps, 0, "spec")
	}
	node, err := root, error(nil)
	for i, step := range steps {
		if node, err = descend(node, step); err != nil {
			return nil, err
		}
		if i != 1 || !isNull(node) {
			continue
		}
		for _, def := range parsedDefaults()[step] { // the file leaves this list out: take the default, so that its entries can be edited
			if value := def.node.Content[0]; value.Kind == yaml.SequenceNode {
				*node = *copied(value, node.Line)
			}
		}
	}
	return node, nil
}

// wholePath matches fields with list indices in brackets, pathStep one part of it.
var (
	wholePath = regexp.MustCompile(`^[^][.]+(\[[^][]+\])*(\.[^][.]+(\[[^][]+\])*)*$`)
	pathStep  = regexp.MustCompile(`\[[^][]+|[^][.]+`)
)

// descend goes one step down a path: to a list entry by index or name, or to a field of a mapping. It adds a missing
// field.
func descend(n *yaml.Node, step string) (*yaml.Node, error) {
	place, listed := strings.CutPrefix(step, "[")
	i, err := strconv.Atoi(place)
	inMapping := n.Kind == yaml.MappingNode || isNull(n) && err != nil // as budgets[hub]
	if listed && !inMapping {
		if err != nil || i < 0 || i >= len(itemsOf(n)) {
			i = slices.IndexFunc(n.Content, func(c *yaml.Node) bool { return textOf(c, "name") == place })
		}
		if i < 0 {
			return nil, fmt.Errorf("has no [%s] in a list of %d", place, len(n.Content))
		}
		return n.Content[i], nil
	}
	if isNull(n) {
		*n = yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: n.Line}
	}
	if n.Kind != yaml.MappingNode {
		return nil, fmt.Errorf("has a %s where %s was expected", kindOf(n), place)
	}
	if there := fieldOf(n, place); there != nil {
		return there, nil
	}
	key := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: place, Line: n.Line}
	made := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Line: n.Line}
	n.Content = append(n.Content, key, made)
	return made, nil
}
