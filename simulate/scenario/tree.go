package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
)

// isNull reports whether a field has no value.
func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

func kindOf(n *yaml.Node) string {
	return cmp.Or(map[yaml.Kind]string{yaml.MappingNode: "mapping", yaml.SequenceNode: "list"}[n.Kind], "single value")
}

// copied returns a deep copy. All nodes get the line, or keep their own if line is 0.
func copied(n *yaml.Node, line int) *yaml.Node {
	out := *n
	out.Line = cmp.Or(line, n.Line)
	out.Content = make([]*yaml.Node, len(n.Content))
	for i, c := range n.Content {
		out.Content[i] = copied(c, line)
	}
	return &out
}

// valuesIn returns how many values a tree has.
func valuesIn(n *yaml.Node) int {
	count := 1
	for _, c := range n.Content {
		count += valuesIn(c)
	}
	return count
}

// fieldOf returns the value of a field, or nil if n has no such field.
func fieldOf(n *yaml.Node, name string) *yaml.Node {
	for i := 0; n != nil && n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return n.Content[i+1]
		}
	}
	return nil
}

// textOf returns the text of a field, or "" if n has no such field.
func textOf(n *yaml.Node, name string) string { return cmp.Or(fieldOf(n, name), &yaml.Node{}).Value }

// itemsOf returns the entries of a list, or nothing for anything else.
func itemsOf(list *yaml.Node) []*yaml.Node {
	if list == nil || list.Kind != yaml.SequenceNode {
		return nil
	}
	return list.Content
}

// allHave reports whether a list has entries, and each of them has a field.
func allHave(list *yaml.Node, name string) bool {
	return len(itemsOf(list)) > 0 && !slices.ContainsFunc(list.Content, func(n *yaml.Node) bool { return fieldOf(n, name) == nil })
}

// unfold replaces aliases by what they stand for, and merge keys (<<) by the fields that they add. The result is a plain
// tree. It reuses the nodes of root, because a copy would double the memory of a large file.
func unfold(root *yaml.Node) (*yaml.Node, error) {
	guard := input.YAMLGuard{MaxValues: maxValues}
	if err := guard.Check(root); err != nil {
		return nil, inputError(err)
	}
	u := unfolder{story: fieldOf(fieldOf(root, "metadata"), "story"), assumptions: fieldOf(fieldOf(root, "spec"), "assumptions")}
	root = u.unfold(root, false)
	return root, u.errs.sorted()
}

type unfolder struct {
	story, assumptions *yaml.Node // these are prose, whose values may be long
	errs               Errors     // after the first one nothing more is unfolded
}

func (u *unfolder) fail(line int, format string, args ...any) {
	u.errs = append(u.errs, Error{Line: line, Problem: fmt.Sprintf(format, args...)})
}

func (u *unfolder) unfold(n *yaml.Node, isProse bool) *yaml.Node {
	if len(u.errs) > 0 {
		return n
	}
	line := n.Line
	isProse = isProse || n == u.story || n == u.assumptions
	if n.Kind == yaml.AliasNode {
		n = copied(n.Alias, 0) // an anchor precedes its aliases, so it is unfolded already
	}
	if len(n.Value) > maxText && !isProse {
		u.fail(line, "has a value that is longer than the limit of %d bytes", maxText)
	}
	items := n.Content
	n.Anchor, n.Content = "", items[:0]
	var merged []*yaml.Node
	for i := 0; i < len(items); i++ {
		item := u.unfold(items[i], isProse)
		if n.Kind != yaml.MappingNode || i%2 == 1 || item.Tag != "!!merge" {
			n.Content = append(n.Content, item)
			continue
		}
		i++
		if item = u.unfold(items[i], isProse); item.Kind == yaml.SequenceNode {
			merged = append(merged, item.Content...)
		} else {
			merged = append(merged, item)
		}
	}
	if len(merged) > 0 && len(u.errs) == 0 {
		u.merge(n, merged)
	}
	if n.Kind == yaml.MappingNode && len(n.Content) > 2*maxFields && len(u.errs) == 0 {
		u.fail(line, "has a mapping with more than the limit of %d fields", maxFields)
	}
	return n
}

// merge adds fields that a mapping does not have yet. Earlier sources win.
func (u *unfolder) merge(into *yaml.Node, from []*yaml.Node) {
	there := map[string]bool{}
	for i := 0; i < len(into.Content); i += 2 {
		there[into.Content[i].Value] = true
	}
	for _, f := range from {
		if f.Kind != yaml.MappingNode {
			u.fail(f.Line, "a merge key (<<) has a %s, want a mapping of fields", kindOf(f))
			return
		}
		for i := 0; i < len(f.Content); i += 2 {
			if key := f.Content[i]; !there[key.Value] {
				there[key.Value] = true
				into.Content = append(into.Content, key, f.Content[i+1])
			}
		}
	}
}
