package input

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// endless is a stream that counts the bytes that were read from it.
type endless struct{ read Size }

func (e *endless) Read(p []byte) (int, error) {
	e.read += Size(len(p))
	return len(p), nil
}

func TestReadStopsAtTheLimit(t *testing.T) {
	t.Parallel()
	stream := &endless{}
	if _, err := Read(stream, 4*KiB); err == nil || err.Error() != "is larger than the limit of 4 KiB" || stream.read != 4*KiB+1 {
		t.Errorf("an endless stream gave %v after %s", err, stream.read)
	}
	text := strings.Repeat("12345", 10_000)
	if data, err := Read(strings.NewReader(text), Size(len(text))); err != nil || string(data) != text {
		t.Errorf("a stream of the largest size gave %d bytes, %v", len(data), err)
	}
	for limit, refused := range map[Size]bool{4: true, 5: false} {
		file, err := fstest.MapFS{"a": {Data: []byte("12345")}}.Open("a")
		if err != nil {
			t.Fatal(err)
		}
		data, err := Read(file, limit)
		if errors.Is(err, TooLargeError{Limit: limit}) != refused || !refused && string(data) != "12345" {
			t.Errorf("5 bytes with a limit of %s gave %q, %v", limit, data, err)
		}
	}
}

func TestTextIsTheSameHoweverItWasSaved(t *testing.T) {
	t.Parallel()
	const clean = "a: ü🚀\n---\nb: 2\n"
	for name, saved := range map[string]encoding.Encoding{
		"UTF-8":             unicode.UTF8,
		"UTF-8 with a mark": unicode.UTF8BOM,
		"UTF-16 LE":         unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16 BE":         unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			var joined []byte
			for _, file := range []string{"a: ü🚀\n", "---\nb: 2\n"} {
				data, err := saved.NewEncoder().Bytes([]byte(strings.ReplaceAll(file, "\n", end)))
				if err != nil {
					t.Fatal(err)
				}
				joined = append(joined, data...)
			}
			if got := string(Text(joined)); got != clean {
				t.Errorf("%s with %q gave %q", name, end, got)
			}
		}
	}
}

func TestOtherEncodingsAreNamedAsTheCause(t *testing.T) {
	t.Parallel()
	for name, saved := range map[string]encoding.Encoding{
		"Latin-1":               charmap.ISO8859_1,
		"UTF-16 LE and no mark": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
		"UTF-16 BE and no mark": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
		"UTF-32 LE":             utf32.UTF32(utf32.LittleEndian, utf32.UseBOM),
		"UTF-32 BE":             utf32.UTF32(utf32.BigEndian, utf32.UseBOM),
	} {
		data, err := saved.NewEncoder().Bytes([]byte("a: ü\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if err := CheckUTF8(Text(data)); err == nil || !strings.HasPrefix(err.Error(), "line 1: is not UTF-8") {
			t.Errorf("%s gave %v", name, err)
		}
	}
}

func check(t *testing.T, guard *YAMLGuard, text string) error {
	t.Helper()
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}
	return guard.Check(&document)
}

func nested(levels int, inner string) string {
	return strings.Repeat("[", levels) + inner + strings.Repeat("]", levels)
}

// repeated is a document whose aliases add so many KiB of text.
func repeated(kib Size) string {
	return "a: &a " + strings.Repeat("x", int(KiB)) + "\nb: [" + strings.Repeat("*a,", int(kib)) + "]"
}

func TestGuardNamesTheLimit(t *testing.T) {
	t.Parallel()
	tenfold := "a0: &a0 []\n"
	for i := 1; i < 30; i++ {
		tenfold += fmt.Sprintf("a%d: &a%d [%s]\n", i, i, strings.Repeat(fmt.Sprintf("*a%d,", i-1), 10))
	}
	for name, c := range map[string]struct{ text, want string }{
		"deepest":         {nested(MaxDepth, "a"), "<nil>"},
		"too deep":        {nested(MaxDepth+1, "a"), "line 1: is nested deeper than the limit of 200 levels"},
		"deep by aliases": {"a: &a " + nested(100, "a") + "\nb: " + nested(100, "*a"), "line 2: is nested deeper than the limit of 200 levels"},
		"most text":       {repeated(MaxAliasText / KiB), "<nil>"},
		"too much text":   {repeated(MaxAliasText/KiB + 1), "line 2: aliases expand to more than the limit of 16 MiB of text"},
		// a5 has 111,111 values, and a6 in line 7 has ten of them.
		"too many values": {tenfold, "line 7: aliases expand to more than the limit of 1000000 values"},
		"a ring":          {"a: &a [*a]", "line 1: the alias *a is inside of its own anchor, or in another document"},
	} {
		if got := fmt.Sprint(check(t, &YAMLGuard{}, c.text)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAliasesOfAllDocumentsCountTogether(t *testing.T) {
	t.Parallel()
	var guard YAMLGuard
	for i, refused := range []bool{false, false, true} {
		if err := check(t, &guard, repeated(MaxAliasText/KiB/2)); (err != nil) != refused {
			t.Errorf("document %d with half of the limit gave %v", i+1, err)
		}
	}
}

func TestDenseTextIsRefusedBeforeItIsParsed(t *testing.T) {
	t.Parallel()
	for _, item := range []string{"a,", "- a\n", "a:\n", "? a\n"} {
		if err := CheckYAMLText([]byte(strings.Repeat(item, MaxValues))); err != nil {
			t.Errorf("%q at the limit gave %v", item, err)
		}
		if err := CheckYAMLText([]byte(strings.Repeat(item, MaxValues+1))); err == nil {
			t.Errorf("%q past the limit is not refused", item)
		}
	}
}
