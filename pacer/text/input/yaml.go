package input

import (
	"cmp"
	"fmt"

	"go.yaml.in/yaml/v4"
)

// Limits of YAML and JSON. A value is a key, a single value, a list or a mapping.
const (
	// MaxDepth limits how deep lists and mappings are nested. The schemas in CustomResourceDefinitions reach about 40.
	MaxDepth = 200
	// MaxValues limits one document. A parsed value takes about 200 bytes, and its text may take only 2.
	MaxValues = 2_000_000
	// MaxAliasValues and MaxAliasText limit what aliases add when they are expanded.
	MaxAliasValues = 1_000_000
	MaxAliasText   = 16 * MiB
)

// TooDeep returns the error for a line in which nesting exceeds MaxDepth.
func TooDeep(line int) error { return tooDeep(line) }

func tooDeep(line int) Error {
	return Error{Line: line, Problem: fmt.Sprintf("is nested deeper than the limit of %d levels", MaxDepth)}
}

// TooManyValues returns the error for a line in which a document exceeds MaxValues.
func TooManyValues(line int) error { return tooManyValues(line, MaxValues) }

func tooManyValues(line, limit int) error {
	return Error{Line: line, Problem: fmt.Sprintf("the document exceeds the limit of %d values", limit)}
}

// CheckYAMLText is [YAMLGuard.CheckText] with the limit MaxValues.
func CheckYAMLText(text []byte) error { return new(YAMLGuard).CheckText(text) }

// CountSeparators counts the punctuation that separates values in YAML and JSON, without parsing. It stops once the count
// exceeds limit, and returns the line that it has reached.
func CountSeparators(text []byte, limit int) (count, line int) {
	line = 1
	for i, c := range text {
		switch c {
		case '\n':
			line++
		case ',', '[', '{':
			count++
		case ':', '-', '?':
			if i+1 == len(text) || text[i+1] <= ' ' {
				count++
			}
		}
		if count > limit {
			break
		}
	}
	return count, line
}

// YAMLGuard checks parsed documents against the limits before their aliases are expanded. The limits of aliases apply to all
// documents that one guard checks, because many small documents could otherwise take as long as one large one. The zero value
// is ready for use.
type YAMLGuard struct {
	// MaxValues replaces the constant of that name, unless it is 0.
	MaxValues int

	aliasValues int
	aliasText   Size
}

func (g *YAMLGuard) maxValues() int { return cmp.Or(g.MaxValues, MaxValues) }

// CheckText refuses a document that is too large to parse. Separators are at least half as many as values, so a document
// that passes needs at most twice the memory of one at the limit.
func (g *YAMLGuard) CheckText(text []byte) error {
	if count, line := CountSeparators(text, g.maxValues()); count > g.maxValues() {
		return tooManyValues(line, g.maxValues())
	}
	return nil
}

// Check returns an Error that names the limit which a document exceeds, or nil. It expands nothing, so its time grows only with
// the size of the text.
func (g *YAMLGuard) Check(document *yaml.Node) error {
	m := measurer{guard: *g, anchors: map[*yaml.Node]extent{}}
	if _, err := m.measure(document, 0); err != nil {
		return err
	}
	*g = m.guard // a refused document is never expanded, so it does not count
	return nil
}

// extent is the size of a node with its aliases expanded.
type extent struct {
	values int
	text   Size
	depth  int
}

type measurer struct {
	guard   YAMLGuard
	values  int
	anchors map[*yaml.Node]extent // of the anchored nodes that have ended
}

// measure returns the extent of a node that is inside of depth lists and mappings.
func (m *measurer) measure(n *yaml.Node, depth int) (extent, error) {
	if n.Kind == yaml.AliasNode {
		return m.measureAlias(n, depth)
	}
	own := extent{values: 1, text: Size(len(n.Value))}
	levels := 0
	if n.Kind == yaml.MappingNode || n.Kind == yaml.SequenceNode {
		levels = 1
	}
	if depth+levels > MaxDepth {
		return extent{}, TooDeep(n.Line)
	}
	m.values++
	if limit := m.guard.maxValues(); m.values > limit {
		return extent{}, tooManyValues(n.Line, limit)
	}
	for _, child := range n.Content {
		inner, err := m.measure(child, depth+levels)
		if err != nil {
			return extent{}, err
		}
		own.values += inner.values
		own.text += inner.text
		own.depth = max(own.depth, inner.depth)
	}
	own.depth += levels
	if n.Anchor != "" {
		m.anchors[n] = own
	}
	return own, nil
}

func (m *measurer) measureAlias(n *yaml.Node, depth int) (extent, error) {
	target, ended := m.anchors[n.Alias]
	m.guard.aliasValues += target.values
	m.guard.aliasText += target.text
	switch {
	case !ended:
		return extent{}, Error{Line: n.Line, Problem: fmt.Sprintf("the alias *%s is inside of its own anchor, or in another document", n.Value)}
	case depth+target.depth > MaxDepth:
		return extent{}, TooDeep(n.Line)
	case m.guard.aliasValues > MaxAliasValues:
		return extent{}, Error{Line: n.Line, Problem: fmt.Sprintf("aliases expand to more than the limit of %d values", MaxAliasValues)}
	case m.guard.aliasText > MaxAliasText:
		return extent{}, Error{Line: n.Line, Problem: fmt.Sprintf("aliases expand to more than the limit of %s of text", MaxAliasText)}
	}
	return target, nil
}
