package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
	kubejson "k8s.io/apimachinery/pkg/util/json"
	kubeyaml "sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/redact"
)

// document is one YAML document or one JSON value. Each is parsed alone, because a parser stops at its first error.
type document struct {
	text       []byte
	linesAbove int
	isJSON     bool
}

// documents splits a file. YAML documents start with "---" or end with "...". JSON values need no separator.
func documents(text []byte) iter.Seq[document] {
	return func(yield func(document) bool) {
		start, end := 0, 0
		linesAbove, lines := 0, 0
		for line := range bytes.Lines(text) {
			if isMarker(line) {
				if !splitJSON(document{text: text[start:end], linesAbove: linesAbove}, yield) {
					return
				}
				start = end
				linesAbove = lines
				if line[0] == '.' {
					start += len("...")
				}
			}
			end += len(line)
			lines++
		}
		splitJSON(document{text: text[start:], linesAbove: linesAbove}, yield)
	}
}

// isMarker reports whether a line begins with a marker between YAML documents.
func isMarker(line []byte) bool {
	marked := bytes.HasPrefix(line, []byte("---")) || bytes.HasPrefix(line, []byte("..."))
	return marked && (len(line) == 3 || line[3] <= ' ')
}

// withoutPreamble skips blank lines, comments, directives and byte order marks before the content of a document.
func withoutPreamble(text []byte) []byte {
	if isMarker(text) {
		text = text[len("---"):]
	}
	for {
		text = bytes.TrimLeft(text, " \t\n\ufeff")
		if !bytes.HasPrefix(text, []byte("#")) && !bytes.HasPrefix(text, []byte("%YAML ")) {
			return text
		}
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
}

// nextObject finds where the next object begins after one that is not valid JSON.
var nextObject = regexp.MustCompile(`}\s*\n{`)

// splitJSON yields the JSON values in the text between two markers. Anything else is YAML, whose flow style begins as JSON
// does. It returns false if yield does.
func splitJSON(rest document, yield func(document) bool) bool {
	take := func(length int) document {
		taken := document{text: rest.text[:length], linesAbove: rest.linesAbove}
		rest.text = rest.text[length:]
		rest.linesAbove += bytes.Count(taken.text, []byte("\n"))
		return taken
	}
	for {
		content := withoutPreamble(rest.text)
		if len(content) == 0 {
			return true
		}
		if content[0] != '{' && content[0] != '[' {
			return yield(rest)
		}
		take(len(rest.text) - len(content))
		length, err := lengthOfJSON(content)
		if err != nil {
			length = len(content)
			if found := nextObject.FindIndex(content); found != nil {
				length = found[1] - 1
			}
		}
		next := take(length)
		next.isJSON = err == nil
		if !yield(next) {
			return false
		}
	}
}

// lengthOfJSON returns where the JSON value ends with which a text begins.
func lengthOfJSON(text []byte) (int, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	err := decoder.Decode(new(json.RawMessage))
	return int(decoder.InputOffset()), err
}

// tree parses a document into nodes, which know their lines, and checks it against the limits. Errors are of type input.Error.
func (d document) tree(guard *input.YAMLGuard) (*yaml.Node, error) {
	if err := input.CheckUTF8(d.text); err != nil {
		return nil, err
	}
	if err := input.CheckYAMLText(d.text); err != nil {
		return nil, err
	}
	if d.isJSON {
		return jsonTree(d.text)
	}
	var root yaml.Node
	decoder := yaml.NewDecoder(bytes.NewReader(d.text))
	if err := decoder.Decode(&root); err != nil {
		return nil, d.syntaxError(err)
	}
	// The parser returns the first node, and would leave what follows it unread.
	var next yaml.Node
	if err := decoder.Decode(&next); err == nil {
		return nil, input.Error{Line: next.Line, Problem: "starts another document: put --- on a line of its own before it"}
	} else if !errors.Is(err, io.EOF) {
		return nil, d.syntaxError(err)
	}
	return root.Content[0], guard.Check(&root)
}

// value decodes a document as kubectl does, which reads YAML 1.1. The document must have passed tree.
func (d document) value() (value any, err error) {
	text := d.text
	if !d.isJSON {
		if text, err = kubeyaml.YAMLToJSON(text); err != nil {
			return nil, d.syntaxError(err)
		}
	}
	if err := kubejson.Unmarshal(text, &value); err != nil {
		return nil, input.Error{Problem: redact.Message(err.Error())}
	}
	return value, nil
}

// syntaxError is an error of a parser, with the text of its line. The text is only for finding a remedy, and is never
// printed, because any line may have a secret.
type syntaxError struct {
	cause input.Error
	text  string
}

func (e syntaxError) Error() string { return e.cause.Error() }
func (e syntaxError) Unwrap() error { return e.cause }

const noBreakSpace = "\u00a0"

// likeJSON matches the start of a text that was meant to be JSON.
var likeJSON = regexp.MustCompile(`^[\[\s]*{\s*"`)

// syntaxError returns the parser's message, with the line that shows whether the text is a template or was pasted from a web page.
func (d document) syntaxError(err error) error {
	wrong := input.SyntaxError(err, d.linesAbove)
	if strings.Contains(err.Error(), "exceeded max depth") {
		return wrong
	}
	if likeJSON.Match(d.text) {
		if notJSON, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(d.text, new(json.RawMessage))); ok {
			wrong.Line = 1 + bytes.Count(d.text[:max(notJSON.Offset-1, 0)], []byte("\n"))
			wrong.Problem = "is not valid JSON: " + notJSON.Error()
		}
	}
	number, text := 0, ""
	for line := range strings.Lines(string(d.text)) {
		line = strings.TrimSuffix(line, "\n")
		number++
		isTemplate := strings.Contains(line, "{{") && strings.Contains(setAtRunTime.ReplaceAllString(line, ""), "{{")
		isPasted := strings.HasPrefix(strings.TrimLeft(line, " "), noBreakSpace) || strings.Contains(line, ":"+noBreakSpace)
		if isTemplate || isPasted {
			return syntaxError{cause: input.Error{Line: number, Problem: "is not valid YAML"}, text: line}
		}
		if number <= max(wrong.Line, 1) {
			text = line
		}
	}
	return syntaxError{cause: wrong, text: text}
}
