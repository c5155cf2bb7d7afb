// Package inputtest makes the mistakes that people make when they type YAML, for the tests of what reads it.
package inputtest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// Slip is a text with one mistake.
type Slip struct {
	Kind string
	Text string
	Line int
	// Cause matches the words of a message that names the mistake.
	Cause *regexp.Regexp
	// MayBeValid is set if the text can have a meaning of its own, as when a field moves to a place that also has it.
	MayBeValid bool
}

// syntaxError matches the message for a text that the YAML parser refuses. That may name a later line than the slip's.
var syntaxError = regexp.MustCompile(`line \d+: is not valid YAML: `)

// Check fails the test unless the answer is a syntax error, or one of its lines has the line of the slip and names its cause. The
// answer is empty if the text was accepted.
func (s Slip) Check(t *testing.T, answer string) {
	t.Helper()
	place := regexp.MustCompile(fmt.Sprintf(`\bline %d\b`, s.Line))
	named := slices.ContainsFunc(strings.Split(answer, "\n"), func(line string) bool { return place.MatchString(line) && s.Cause.MatchString(line) })
	if !named && !syntaxError.MatchString(answer) && (answer != "" || !s.MayBeValid) {
		t.Errorf("%s in line %d, %q: want that line and %q, got:\n%.500s", s.Kind, s.Line, strings.Split(s.Text, "\n")[s.Line-1], s.Cause, answer)
	}
}

// InBlocks rewrites a text so that each field has a line of its own.
func InBlocks(t *testing.T, text []byte) string {
	t.Helper()
	var out bytes.Buffer
	encoder, err := yaml.NewDumper(&out, yaml.WithV3Defaults(), yaml.WithIndent(2), yaml.WithLineWidth(-1))
	if err != nil {
		t.Fatal(err)
	}
	for _, document := range documents(text) {
		walk(document, func(n *yaml.Node) {
			n.Style &^= yaml.FlowStyle
			n.HeadComment = ""
		})
		if err := encoder.Dump(document); err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

func documents(text []byte) []*yaml.Node {
	var all []*yaml.Node
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return all
		}
		all = append(all, &document)
	}
}

func walk(n *yaml.Node, visit func(*yaml.Node)) {
	visit(n)
	for _, child := range n.Content {
		walk(child, visit)
	}
}

// Slips returns perField different mistakes for each field of a text from InBlocks. The seed chooses them.
func Slips(text string, seed uint64, perField int) (chosen []Slip) {
	m := maker{lines: strings.Split(text, "\n"), random: rand.New(rand.NewPCG(seed, 0))}
	for _, document := range documents([]byte(text)) {
		walk(document, func(n *yaml.Node) {
			for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
				m.key = n.Content[i]
				m.slips = nil
				m.slipsOfLine()
				m.slipsOfValue(n.Content[i+1])
				for _, k := range m.random.Perm(len(m.slips))[:min(perField, len(m.slips))] {
					chosen = append(chosen, m.slips[k])
				}
			}
		})
	}
	return chosen
}

type maker struct {
	lines  []string
	random *rand.Rand
	key    *yaml.Node // of the current field
	slips  []Slip
}

// add adds a slip that replaces the lines from number on.
func (m *maker) add(kind, cause string, mayBeValid bool, number int, replaced ...string) {
	lines := slices.Clone(m.lines)
	copy(lines[number-1:], replaced)
	m.slips = append(m.slips, Slip{
		Kind: kind, Text: strings.Join(lines, "\n"), Line: number, Cause: regexp.MustCompile(cause), MayBeValid: mayBeValid,
	})
}

func (m *maker) slipsOfLine() {
	number, name := m.key.Line, m.key.Value
	line := m.lines[number-1]
	before, after := line[:m.key.Column-1], line[m.key.Column-1+len(name):]
	spaces := strings.Repeat(" ", 1+m.random.IntN(2))
	m.add("indented too far", "indent", true, number, spaces+line)
	if shorter, ok := strings.CutPrefix(line, spaces); ok {
		m.add("indented too little", "indent", true, number, shorter)
	}
	m.add("no colon", "colon", false, number, before+name+after[1:])
	if value, ok := strings.CutPrefix(after, ": "); ok {
		m.add("no space after the colon", "space after the colon", false, number, before+name+":"+value)
	}
	letter := m.random.IntN(len(name))
	m.add("a doubled letter", "did you mean "+regexp.QuoteMeta(name)+"|no such", true, number, before+name[:letter+1]+name[letter:]+after)
}

var withUnit = regexp.MustCompile(`^([0-9.]+)(?:m?s|m|h|[MG]i|[MG]B|[MG][bB]ps)$`)

func (m *maker) slipsOfValue(value *yaml.Node) {
	number := m.key.Line
	field := m.lines[number-1][:m.key.Column-1] + m.key.Value + ": "
	switch {
	case value.Kind == yaml.ScalarNode:
		m.add("a mapping for a value", "mapping", false, number, field+"{a: b}")
		if amount := withUnit.FindStringSubmatch(value.Value); amount != nil {
			m.add("no unit", "no unit", true, number, field+amount[1])
		}
		if value.Tag == "!!int" {
			m.add("a word for a number", `number|want int`, true, number, field+"many")
		}
		if strings.HasPrefix(value.Value, namePrefix) && m.key.Value != "name" {
			m.add("a name that refers to nothing", value.Value+"x", false, number, field+value.Value+"x")
		}
	case len(value.Content) == 0:
	case value.Kind == yaml.MappingNode:
		block := m.block(value)
		for i, line := range block {
			block[i] = "  " + line
		}
		block[0] = strings.Repeat(" ", value.Column-1) + "- " + strings.TrimLeft(block[0], " ")
		m.add("a list for a mapping", "is a list", false, number, append([]string{m.lines[number-1]}, block...)...)
	case value.Content[0].Kind == yaml.MappingNode:
		first := m.lines[value.Line-1]
		m.add("no space after the dash", "dash", false, value.Line, strings.Replace(first, "- ", "-", 1))
		if len(value.Content) == 1 {
			m.add("a mapping for a list", "want a list", false, value.Line, strings.Replace(first, "- ", "  ", 1))
		} else {
			m.add("no dash", "dash", false, value.Line, strings.Replace(first, "- ", "  ", 1))
		}
	}
}

// namePrefix begins the names that other fields of a sample refer to.
const namePrefix = "my-"

// block returns a copy of the lines of a value.
func (m *maker) block(value *yaml.Node) []string {
	last := value.Line
	walk(value, func(n *yaml.Node) { last = max(last, n.Line) })
	return slices.Clone(m.lines[value.Line-1 : last])
}
