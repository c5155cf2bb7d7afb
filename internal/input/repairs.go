package input

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// repair is a line with one slip undone.
type repair struct {
	line   string
	advice string
	doubt  int  // 0 if the line alone looks wrong, more if the repair is only a guess
	moves  bool // it changes only the indentation
	index  int  // of the line
}

// entry matches the indentation of a line, its dashes, and the rest without a comment.
var entry = regexp.MustCompile(`^([ \t]*)((?:- +)*)(.*?)(\s+#.*)?\s*$`)

// slips are the mistakes that show in the text after the dashes of a line.
var slips = []struct {
	pattern      *regexp.Regexp
	with, advice string
}{
	{regexp.MustCompile(`^([\w./-]+):([^\s:].*)$`), "$1: $2", "put a space after the colon"},
	{regexp.MustCompile(`([{,] *\w+):([\[{"'])`), "$1: $2", "put a space after the colon"},
	{regexp.MustCompile(`^-([A-Za-z{"'].*)$`), "- $1", "put a space after the dash"},
	{regexp.MustCompile(`^([\w./-]+) *[=;] *(.*)$`), "$1: $2", "separate the name and the value with a colon"},
	{regexp.MustCompile(`^([A-Za-z][\w./-]*)( +[^:]*| +[\[{].*| +\S+)?$`), "$1:$2", "put a colon after the name of the field"},
	{regexp.MustCompile(`^([^"]*(?:"[^"]*"[^"]*)*)"([^"]*)$`), "$1$2", `close the quote (")`},
	{regexp.MustCompile(`^([^']*(?:'[^']*'[^']*)*)'([^']*)$`), "$1$2", "close the quote (')"},
	{regexp.MustCompile(`([^,{\[\s:]) +(\w+: )`), "$1, $2", "put a comma between the fields"},
	{regexp.MustCompile(`^([\w./-]+: +)\*\S.*$`), "${1}x", "the alias refers to no anchor. If it is a text, put it in quotes"},
	{regexp.MustCompile("^([\\w./-]+: +)?[@`%*].*$"), "${1}x", "put a value that begins with @, `, % or * in quotes"},
	{regexp.MustCompile("(\\w: +)[>|@`%]"), "${1}x", "put a value that begins with >, |, @, ` or % in quotes"},
	{regexp.MustCompile(`^([\w./-]+: +)[^\[{"'].*:(?: .*)?$`), "${1}x", "put a value that contains a colon in quotes, or start a new line for the next field"},
}

// repairsOf returns the ways in which a line may have been meant.
func repairsOf(line string) []repair {
	parts := entry.FindStringSubmatch(line)
	if parts == nil {
		return nil
	}
	indent, dashes, rest := parts[1], parts[2], parts[3]
	if strings.Contains(indent, "\t") {
		return indented(dashes+rest, 0, max(8*len(indent), 40), 0, func(int) string { return "indent with spaces, not with tabs" })
	}
	var repairs []repair
	add := func(doubt int, text, advice string) {
		repairs = append(repairs, repair{line: indent + text + "\n", advice: advice, doubt: doubt})
	}
	for _, slip := range slips {
		if slip.pattern.MatchString(rest) {
			add(0, dashes+slip.pattern.ReplaceAllString(rest, slip.with), slip.advice)
		}
	}
	const reach = 4
	repairs = append(repairs, indented(dashes+rest, max(len(indent)-reach, 0), len(indent)+reach, 1, func(want int) string {
		return fmt.Sprintf("check the indentation: the line has %d spaces, and would fit with %d", len(indent), want)
	})...)
	if dashes != "" {
		add(2, rest, "remove the dash, or check the indentation: the lines around it are fields, not entries of a list")
		return repairs
	}
	const addDash = "put a dash before the entry, or check the indentation: the lines around it are entries of a list"
	add(2, "- "+rest, addDash)
	if shorter, ok := strings.CutSuffix(indent, "  "); ok {
		repairs = append(repairs, repair{line: shorter + "- " + rest + "\n", advice: addDash, doubt: 1})
	}
	return repairs
}

// bracketRepairs replaces a line whose brackets do not match. Another line may close them, so those of the whole text
// must not match either.
func bracketRepairs(line string, text []byte) []repair {
	var repairs []repair
	plain := line[:len(line)-len(strings.TrimLeft(line, " -"))] + "x: y\n"
	for _, pair := range []string{"{}", "[]"} {
		opening, closing := pair[:1], pair[1:]
		inText := bytes.Count(text, []byte(opening)) - bytes.Count(text, []byte(closing))
		switch inLine := strings.Count(line, opening) - strings.Count(line, closing); {
		case inLine > 0 && inText > 0:
			repairs = append(repairs, repair{line: plain, advice: fmt.Sprintf("close the %s with %s", opening, closing)})
		case inLine < 0 && inText < 0:
			repairs = append(repairs, repair{line: plain, advice: fmt.Sprintf("the %s closes no %s", closing, opening), doubt: 1})
		}
	}
	return repairs
}

// indented returns a text with each indentation in a range.
func indented(text string, least, most, doubt int, advice func(spaces int) string) []repair {
	var repairs []repair
	for spaces := least; spaces <= min(most, 2*MaxDepth); spaces++ {
		repairs = append(repairs, repair{line: strings.Repeat(" ", spaces) + text + "\n", advice: advice(spaces), doubt: doubt, moves: doubt > 0})
	}
	return repairs
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

func isContent(line string) bool {
	text := strings.TrimSpace(line)
	return text != "" && text[0] != '#'
}

// unevenness rates how untidy a text is: two points for each block that is empty or indented by another step than most
// are, and for each line that is nested under a value. Many repairs parse, but people indent evenly.
func unevenness(lines []string) int {
	steps := map[int]int{}
	blocks, usual, odd := 0, 0, 0
	above, opensBlock := 0, false
	for _, line := range lines {
		if !isContent(line) {
			continue
		}
		switch step := indentOf(line) - above; {
		case step > 0 && opensBlock:
			steps[step]++
			blocks++
			usual = max(usual, steps[step])
		case step > 0, opensBlock && (step < 0 || line[above] != '-'):
			odd++
		}
		text, _, _ := strings.Cut(line, " #")
		above = len(line) - len(strings.TrimLeft(line, " -"))
		opensBlock = strings.HasSuffix(strings.TrimSpace(text), ":")
	}
	return 2 * (blocks - usual + odd)
}
