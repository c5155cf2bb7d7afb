// Package prose puts numbers, lists and untrusted texts into sentences. It knows nothing of Pace.
package prose

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pullpace/pace/pacer/text/redact"
)

// Plural writes a number of things: "1 pod", "2 pods", "2 registries", "2 patches".
func Plural[N ~int | ~int32 | ~int64](n N, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	if stem, ok := strings.CutSuffix(thing, "y"); ok {
		thing = stem + "ie"
	} else if strings.HasSuffix(thing, "ch") {
		thing += "e"
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// ByCount returns the words that go with a count: "has" for 1, else "have".
func ByCount[N ~int | ~int32 | ~int64](n N, one, several string) string {
	if n == 1 {
		return one
	}
	return several
}

// Few lists up to n things, and says how many more there are.
func Few(all []string, n int) string {
	if len(all) > n {
		return strings.Join(all[:n], ", ") + fmt.Sprintf(" and %d more", len(all)-n)
	}
	return strings.Join(all, ", ")
}

// Enumerate joins words as in "a, b and c".
func Enumerate(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// Cut returns a text as one printable line of at most n bytes. Parts of it may come from somebody we do not trust: a
// registry, a kubelet, another admission webhook, or whoever wrote an object. URLs lose their credentials, because more
// people can read Events and statuses than the place that the text came from.
func Cut(s string, n int) string {
	s = redact.Credentials(s)
	more := ""
	if len(s) > n {
		more = "..."
		n = max(n-len(more), 0)
		for n > 0 && !utf8.RuneStart(s[n]) {
			n--
		}
		s = s[:n]
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t' || r == '\r':
			return ' '
		case r == utf8.RuneError || !unicode.IsPrint(r):
			return '?'
		}
		return r
	}, s) + more
}

// MaxLine is how many bytes Clean leaves of a text.
const MaxLine = 600

// Clean is [Cut] for a terminal.
func Clean(s string) string { return Cut(s, MaxLine) }
