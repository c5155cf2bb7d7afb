package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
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
// tree.
func unfold(root *yaml.Node) (*yaml.Node, error) {
	u := unfolder{within: map[*yaml.Node]bool{}}
	root = u.unfold(root)
	return root, u.errs.sorted()
}

type unfolder struct {
	within map[*yaml.Node]bool // mappings and lists around the current node, to find an alias to itself
	nodes  int
	errs   Errors // after the first one nothing more is unfolded
}

func (u *unfolder) fail(line int, format string, args ...any) {
	u.errs = append(u.errs, Error{Line: line, Problem: fmt.Sprintf(format, args...)})
}

func (u *unfolder) unfold(n *yaml.Node) *yaml.Node {
	line := n.Line
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	out := *n
	out.Anchor, out.Content = "", nil
	switch u.nodes++; {
	case len(u.errs) > 0:
		return &out
	case u.within[n]:
		u.fail(line, "*%s stands in what it stands for", n.Anchor)
		return &out
	case u.nodes > maxNodes:
		u.fail(line, "is where the file unfolds to more than %d values", maxNodes)
		return &out
	}
	u.within[n] = true
	var merged []*yaml.Node
	for i := 0; i < len(n.Content); i++ {
		item := u.unfold(n.Content[i])
		if n.Kind != yaml.MappingNode || i%2 == 1 || item.Tag != "!!merge" {
			out.Content = append(out.Content, item)
			continue
		}
		i++
		if item = u.unfold(n.Content[i]); item.Kind == yaml.SequenceNode {
			merged = append(merged, item.Content...)
		} else {
			merged = append(merged, item)
		}
	}
	if len(merged) > 0 {
		u.merge(&out, merged)
	}
	delete(u.within, n)
	return &out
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
