package input

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/pullpace/pace/internal/redact"
)

// maxReparsed limits the text that one guard parses again in search of causes, which takes a few seconds.
const maxReparsed = 16 * MiB

// syntaxLine matches how the YAML parser says where it stopped.
var syntaxLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

// SyntaxError turns an error of the YAML parser into one with the parser's line, and without the values that it quotes.
func SyntaxError(err error) Error {
	text := redact.Message(err.Error())
	found := syntaxLine.FindStringSubmatch(text)
	if found == nil {
		return Error{Problem: text}
	}
	line, _ := strconv.Atoi(found[1]) // 0 if there is none
	return Error{Line: line, Problem: notYAML + strings.TrimPrefix(text, found[0])}
}

const notYAML = "is not valid YAML: "

// Explain returns the line and the cause of an error of the YAML parser. The parser names the start of the enclosing
// block, a later line, or none. So Explain undoes common slips near that place until the text parses. The Error's line
// counts within the text; other lines that it mentions count the linesAbove the text too.
func (g *YAMLGuard) Explain(text []byte, linesAbove int, err error) Error {
	cause := SyntaxError(err)
	if strings.Contains(cause.Problem, "exceeded max depth") { // the parser's own limit is higher than ours
		return tooDeep(cause.Line)
	}
	s := search{guard: g, text: text, lines: slices.Collect(strings.Lines(string(text)))}
	first, last, failed := s.failingLines()
	if !failed {
		return cause
	}
	// If the text has a second mistake, no single repair makes all of it parse.
	for _, end := range []int{len(s.lines), last + 1, first + 1} {
		if best := s.bestRepairs(s.suspects(first, last), end); len(best) > 0 {
			return causeOf(best, linesAbove)
		}
	}
	cause.Line = min(max(cause.Line, first+1), last+1)
	return cause
}

// search looks for the slip in a text. Lines are counted from 0.
type search struct {
	guard *YAMLGuard
	text  []byte
	lines []string
}

// spend reports whether some lines may still be parsed.
func (s search) spend(lines []string) bool {
	if s.guard.reparsed > maxReparsed {
		return false
	}
	for _, line := range lines {
		s.guard.reparsed += Size(len(line))
	}
	return s.guard.reparsed <= maxReparsed
}

func (s search) parses(lines []string) bool {
	return s.spend(lines) && parseAll(strings.NewReader(strings.Join(lines, ""))) == nil
}

func parseAll(r io.Reader) error {
	for decoder := yaml.NewDecoder(r); ; {
		if err := decoder.Decode(new(yaml.Node)); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// lineReader gives the parser one line at a time, which shows how far the parser got.
type lineReader struct {
	lines   []string
	begun   int
	current bytes.Buffer
}

func (r *lineReader) Read(p []byte) (int, error) {
	if r.current.Len() == 0 && r.begun < len(r.lines) {
		r.current.WriteString(r.lines[r.begun])
		r.begun++
	}
	return r.current.Read(p)
}

// failingLines returns the line after the longest beginning that parses, and the last line that the parser reads.
func (s search) failingLines() (first, last int, failed bool) {
	reader := &lineReader{lines: s.lines}
	if !s.spend(s.lines) || parseAll(reader) == nil {
		return 0, 0, false
	}
	last = reader.begun - 1
	for first = last; first >= 0 && s.guard.reparsed <= maxReparsed; first-- {
		if s.parses(s.lines[:first]) {
			return first, last, true
		}
	}
	return 0, 0, false
}

// suspects returns the lines that may have the mistake, the likeliest first. These are the lines at which the parser fails, and the
// lines above them that set their indentation.
func (s search) suspects(first, last int) []int {
	const mostBelow, mostAbove = 8, 24
	suspects := []int{first}
	depth := math.MaxInt
	for i := first - 1; i >= 0 && len(suspects) <= mostAbove; i-- {
		if isContent(s.lines[i]) && indentOf(s.lines[i]) <= depth {
			suspects = append(suspects, i)
			depth = indentOf(s.lines[i])
		}
	}
	for i := first + 1; i <= last; i++ {
		if isContent(s.lines[i]) && (i <= first+mostBelow || i >= last-1) {
			suspects = append(suspects, i)
		}
	}
	return suspects
}

// bestRepairs returns the repairs with which the lines before end parse and are indented most evenly, one for each line.
func (s search) bestRepairs(suspects []int, end int) (best []repair) {
	lines := slices.Clone(s.lines[:end])
	var all []repair
	for _, i := range suspects {
		if i >= end || !s.spend(s.lines) {
			continue
		}
		for _, r := range slices.Concat(bracketRepairs(lines[i], s.text), repairsOf(lines[i])) {
			lines[i] = r.line
			r.index = i
			r.doubt += unevenness(lines)
			all = append(all, r)
		}
		lines[i] = s.lines[i]
	}
	slices.SortStableFunc(all, func(a, b repair) int { return cmp.Compare(a.doubt, b.doubt) })
	for _, r := range all {
		if len(best) > 0 && (r.doubt > best[0].doubt || !best[0].moves || r.index == best[len(best)-1].index || !r.moves) {
			continue
		}
		lines[r.index] = r.line
		if s.parses(lines) {
			best = append(best, r)
		}
		lines[r.index] = s.lines[r.index]
	}
	return best
}

// causeOf tells the best repair. Of two lines that do not line up, the text alone may not show which one is wrong.
func causeOf(best []repair, linesAbove int) Error {
	cause := Error{Line: best[0].index + 1, Problem: notYAML + best[0].advice}
	if len(best) > 1 {
		cause.Problem += fmt.Sprintf(", unless line %d is the one that is wrong", linesAbove+best[1].index+1)
	}
	return cause
}
