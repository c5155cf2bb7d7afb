package input

import (
	"strings"
	"testing"
)

func TestExplainFindsTheSlip(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a:\n\tb:\n\t- c: 1\n\t  d: 2\n":           "line 2: is not valid YAML: indent with spaces",
		"a:\n    b: 1\n     c: 2\n    d: 3\n":      "line 3: is not valid YAML: check the indentation: the line has 5 spaces, and would fit with 4",
		"a:\n  b: 1\nc: 2\n  d: 3\n":               "would fit with 0, unless line 103 is",
		"a:\n- {b: 1\nc:\n- {d: 2}\n":              "line 2: is not valid YAML: close the { with }",
		"a:\n- {b: 1}}\n":                          "line 2: is not valid YAML: the } closes no {",
		"a:\n- {b: 1,\n   c: 2 d: 3,\n   e: 4}\n":  "line 3: is not valid YAML: put a comma",
		"a:\n- {b: 1}\n{c: 2}\n":                   "line 3: is not valid YAML: put a dash",
		"a: 1\nb: {op: >=, value: 1}\n":            "line 2: is not valid YAML: put a value that begins with >",
		"a: 1\nb = 2\nc: 3\n":                      "line 2: is not valid YAML: separate the name and the value with a colon",
		"a: 1\nb: *c\n":                            "line 2: is not valid YAML: the alias refers to no anchor",
		"a: 1\nstory: Monday: a release\n":         "line 2: is not valid YAML: put a value that contains a colon in quotes",
		"a: 1\nb:2\nc: 3\nd: 4\ne: 5\nf:6\ng: 7\n": "line 2: is not valid YAML: put a space after the colon",
	} {
		if got := new(YAMLGuard).Explain([]byte(text), 100, parseAll(strings.NewReader(text))); !strings.Contains(got.Error(), want) {
			t.Errorf("%q: %v, want %q", text, got, want)
		}
	}
}

// An open quote makes the parser read to the end, and no beginning after the quote parses.
func TestExplainGivesUpOnALongText(t *testing.T) {
	t.Parallel()
	text := "a: 1\nb: \"open\n" + strings.Repeat("  # a comment that makes the text long\n", 50_000)
	got := new(YAMLGuard).Explain([]byte(text), 0, parseAll(strings.NewReader(text)))
	if got.Line != 2 || !strings.Contains(got.Problem, "unexpected end of stream") {
		t.Errorf("%v, want the parser's own message for line 2", got)
	}
}
