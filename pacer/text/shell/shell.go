// Package shell formats the commands that Pace prints for pasting. Names of files and objects are written by other
// people, so they must reach the program as plain arguments, never as shell syntax or as an option.
//
// It runs nothing.
package shell

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pullpace/pace/pacer/text/redact"
)

// Command returns a command line for a POSIX shell. The pattern is Pace's own text, with one verb of package fmt for
// each value. Users' text belongs in the values only:
//
//	Command(`kubectl patch deploy/%s -n %s -p {"spec":{"replicas":%d}}`, name, namespace, 3)
//
// Spaces divide the pattern into words. A word without a verb is printed as it is, so it may be a pipe or a
// placeholder. A word with a verb becomes exactly one argument, and is quoted if necessary: do not quote it in the
// pattern.
//
// If a value would start an argument with a dash, "./" is put before it. For a file that is the same file, and for
// anything else it is a name that the program rejects. Write --flag=%s for a value that may start with a dash.
//
// URLs lose their credentials, because printed commands end up in logs and tickets.
func Command(pattern string, values ...any) string {
	words := strings.Split(pattern, " ")
	for i, word := range words {
		verbs := strings.Count(word, "%") - 2*strings.Count(word, "%%")
		if verbs == 0 {
			words[i] = strings.ReplaceAll(word, "%%", "%")
			continue
		}
		taken := min(verbs, len(values))
		argument := redact.Credentials(fmt.Sprintf(word, values[:taken]...))
		values = values[taken:]
		if isOption(argument) && !isOption(word) {
			argument = "./" + argument
		}
		words[i] = quote(argument)
	}
	return strings.Join(words, " ")
}

// isOption reports whether programs read an argument as an option. A single dash is standard input.
func isOption(argument string) bool { return len(argument) > 1 && argument[0] == '-' }

// plain matches arguments that no shell changes. zsh expands a leading "=".
var plain = regexp.MustCompile(`^[\w./:@%+,-][\w./:@%+,=-]*$`)

// special matches what cannot stand between single quotes: the quote itself, and the backslashes that fish reads as
// an escape there.
var special = regexp.MustCompile(`[\\']*'|\\\\+|\\$`)

func quote(argument string) string {
	switch {
	case plain.MatchString(argument):
		return argument
	case !utf8.ValidString(argument) || strings.ContainsFunc(argument, func(r rune) bool { return !unicode.IsPrint(r) }):
		return quoteBytes(argument)
	}
	escape := strings.NewReplacer(`\`, `\\`, `'`, `\'`)
	return "'" + special.ReplaceAllStringFunc(argument, func(s string) string { return "'" + escape.Replace(s) + "'" }) + "'"
}

// quoteBytes writes an argument as $'...', so that line breaks and control characters never reach the terminal.
// Quotes are written as numbers too: a shell that does not know this form then still reads one harmless word.
func quoteBytes(argument string) string {
	var b strings.Builder
	for _, c := range []byte(argument) {
		if c < ' ' || c > '~' || c == '\'' || c == '\\' {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}
