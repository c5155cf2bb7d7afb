package manifest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
)

// jsonTree returns the nodes of a valid JSON text, so that JSON and YAML get the same checks and the same messages. The YAML
// parser cannot do this: it rejects some escapes of JSON, and keys of more than 1,024 characters.
func jsonTree(text []byte) (*yaml.Node, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	root := &yaml.Node{}
	open := []*yaml.Node{root}
	line, offset, values := 1, int64(0), 0
	for len(open) > 1 || len(root.Content) == 0 {
		token, err := decoder.Token()
		if err != nil {
			return nil, input.Error{Line: line, Problem: err.Error()}
		}
		line += bytes.Count(text[offset:decoder.InputOffset()], []byte("\n"))
		offset = decoder.InputOffset()
		if token == json.Delim('}') || token == json.Delim(']') {
			open = open[:len(open)-1]
			continue
		}
		n := &yaml.Node{Kind: yaml.ScalarNode, Line: line}
		parent := open[len(open)-1]
		parent.Content = append(parent.Content, n)
		switch token {
		case json.Delim('{'):
			n.Kind = yaml.MappingNode
			open = append(open, n)
		case json.Delim('['):
			n.Kind = yaml.SequenceNode
			open = append(open, n)
		default:
			n.Value = fmt.Sprint(token)
		}
		values++
		if values > input.MaxValues {
			return nil, input.TooManyValues(line)
		}
		if len(open)-1 > input.MaxDepth {
			return nil, input.TooDeep(line)
		}
	}
	return root.Content[0], nil
}

// repeatedKey is a key that a mapping has twice. Decoders keep only its last value.
type repeatedKey struct {
	first, again *yaml.Node
	severity     severity
	atTop        bool // of an object, as when files are joined without "---"
}

// worstRepeatedKey returns the first of the most severe repeated keys. field is the name under which n stands, and is empty
// for a whole object. The severity is 0 if no key is repeated.
func worstRepeatedKey(n *yaml.Node, field string) (worst repeatedKey) {
	consider := func(next repeatedKey) {
		if next.severity > worst.severity {
			worst = next
		}
	}
	if n.Kind != yaml.MappingNode {
		for _, item := range n.Content {
			consider(worstRepeatedKey(item, field))
		}
		return worst
	}
	var top repeatedKey // the first repeated key of an object is where the next object begins
	seen := map[string]int{}
	for i := 0; i < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		name := resolved(key).Value
		if first, repeated := seen[name]; repeated && key.Tag != "!!merge" {
			found := repeatedKey{first: n.Content[first], again: key, severity: repetition(field, name, n.Content[first+1], value)}
			if field == "" {
				top = cmp.Or(top, found)
				found = repeatedKey{first: top.first, again: top.again, severity: found.severity, atTop: true}
			}
			consider(found)
		}
		seen[name] = i
		if field == "" && name == "items" { // the items of a List are whole objects
			name = ""
		} else if name == "" {
			name = field + "."
		}
		consider(worstRepeatedKey(value, name))
	}
	return worst
}

// repetition returns the severity of a key that is repeated in the mapping under field, given its two values.
func repetition(field, key string, first, last *yaml.Node) severity {
	switch {
	case field == "" && key == "kind" && !sameValue(first, last) && bearsOnCount(first.Value):
		return fatal
	case field == "" && (key == "spec" || key == "items") && describesPods(first):
		return fatal
	case field == "":
		return invalid
	case first.Kind == yaml.ScalarNode && sameValue(first, last), field == "annotations", strings.HasSuffix(strings.ToLower(field), "labels"):
		return harmless
	case dropsPricedValue(key, first, last):
		return miscounts
	}
	return invalid
}

// sameValue reports whether two nodes are written alike.
func sameValue(a, b *yaml.Node) bool {
	a, b = resolved(a), resolved(b)
	return a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, sameValue)
}

// resolved returns the node that an alias stands for, and any other node as it is.
func resolved(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// nodeAt follows a path such as spec.containers[0].image as far as the tree has it, and returns the last node with the line
// of its key.
func nodeAt(n *yaml.Node, path string) (last *yaml.Node, line int) {
	line = n.Line
	for path != "" {
		n = resolved(n)
		key, value, rest := step(n, path)
		if value == nil {
			break
		}
		n, line, path = value, key.Line, strings.TrimPrefix(rest, ".")
	}
	return resolved(n), line
}

// step returns the child of n with which a path begins, or nil. The key of an item in a list is the item.
func step(n *yaml.Node, path string) (key, value *yaml.Node, rest string) {
	if n.Kind == yaml.SequenceNode {
		index, after, _ := strings.Cut(strings.TrimPrefix(path, "["), "]")
		if i, err := strconv.Atoi(index); err == nil && i >= 0 && i < len(n.Content) {
			return n.Content[i], n.Content[i], after
		}
		return nil, nil, ""
	}
	// Keys may have dots, so the longest one that fits counts.
	for i := 0; i+1 < len(n.Content); i += 2 {
		after, ok := strings.CutPrefix(path, n.Content[i].Value)
		if ok && (after == "" || after[0] == '.' || after[0] == '[') && (value == nil || len(after) <= len(rest)) {
			key, value, rest = n.Content[i], n.Content[i+1], after
		}
	}
	return key, value, rest
}

// findImage returns the first field named "image" that has a value, or nil.
func findImage(n *yaml.Node, image string) *yaml.Node {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 && child.Value == image && n.Content[i-1].Value == "image" {
			return child
		}
		if found := findImage(child, image); found != nil {
			return found
		}
	}
	return nil
}

// findImageless returns the container of that name which has no image, or nil.
func findImageless(n *yaml.Node, name string) *yaml.Node {
	textOf := func(container *yaml.Node, field string) string {
		if _, value, _ := step(resolved(container), field); value != nil && value.Tag != "!!null" {
			return resolved(value).Value
		}
		return ""
	}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 && child.Kind == yaml.SequenceNode && containerFields.MatchString(n.Content[i-1].Value) {
			for _, container := range child.Content {
				if textOf(container, "name") == name && textOf(container, "image") == "" {
					return container
				}
			}
		}
		if found := findImageless(child, name); found != nil {
			return found
		}
	}
	return nil
}
