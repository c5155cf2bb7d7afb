package input

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

func TestASyntaxErrorHasTheParsersLinesAndNoValue(t *testing.T) {
	t.Parallel()
	const linesAbove = 100
	for text, want := range map[string]string{
		"a:\n\tb: 1\n":               "line 2: is not valid YAML: found character that cannot start any token",
		"a:\n  b: 1\n c: 2\n":        "line 3: is not valid YAML: did not find expected key while parsing a block mapping that starts in line 101",
		"a: 1\nb: \"SECRET\nc: 1":    "line 3: is not valid YAML: found unexpected end of stream while scanning a quoted scalar that starts in line 102",
		"a: 1\nb: *SECRET\n":         "line 2: is not valid YAML: an alias refers to no anchor",
		strings.Repeat("[", 100_000): "line 1: is nested deeper than the limit of 200 levels",
	} {
		got := SyntaxError(yaml.Unmarshal([]byte(text), new(yaml.Node)), linesAbove).Error()
		if !strings.HasPrefix(got, want) || strings.Contains(got, "SECRET") {
			t.Errorf("%.40q: got %s, want %s", text, got, want)
		}
	}
}
