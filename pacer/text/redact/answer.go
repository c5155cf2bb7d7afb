package redact

import (
	"regexp"
	"slices"
	"strings"
)

const secretName = `[\w-]*(?:token|password|passwd|passphrase|pwd|secret|api[-_]?key|access[-_]?key|signature)`

var (
	// header matches a header that has credentials, as HTTP, JSON and Go's maps write it.
	header = regexp.MustCompile(`(?i)(\b(?:authorization|cookie|x-[\w-]*(?:auth|token|key))\\?"?(?::|=) ?(?:\[|\\?")*)(?:(bearer|basic|token|digest|negotiate) +)?([^\s"'\\\],]+(?: +[\w-]+=[^\s"'\\\],]*)*)`)
	// scheme matches credentials after their scheme, without the name of the header.
	scheme = regexp.MustCompile(`(?i)(\b(?:bearer|basic) +)([\w.~+/-]{8,}=*)`)
	// quotedSetting and assignedSetting match a value whose name says that it is secret.
	quotedSetting   = regexp.MustCompile(`(?i)(\b(?:` + secretName + `|auth)\\?(?:["']? ?[:=] ?\\?["']| '))(?:[^"'\\]|\\[^"'])+`)
	assignedSetting = regexp.MustCompile(`(?i)(\b` + secretName + `=)[^\s&"'\\,;]+`)
	// namedValue matches a word after such a name. It may as well be the next word of a sentence.
	namedValue = regexp.MustCompile(`(?i)((?:^|[\s(\[{,])[\w-]*(?:token|password|passwd|api[-_]?key):? )([^\s"'\\,;)\]}]{6,})`)
	// knownToken matches a JSON Web Token, and the tokens of GitHub, GitLab, Docker Hub, Google and AWS.
	knownToken = regexp.MustCompile(`\b(?:eyJ[\w=-]{10,}(?:\.[\w=-]+)*|gh[pousr]_\w{20,}|github_pat_\w{20,}|gl(?:pat|dt)-[\w.-]{16,}|dckr_(?:pat|oat)_[\w-]{16,}|ya29\.[\w.-]{16,}|A[KS]IA[A-Z\d]{16})`)

	// word matches what is no secret after a name: a word, a cause that a colon follows, an error code, a host or a URL.
	word = regexp.MustCompile(`^(?:[A-Z]?[a-z]+(?:[-_][a-z]+)*[.]?|.*:|UNAUTHORIZED|DENIED|FORBIDDEN|TOOMANYREQUESTS|https?://.*|[a-z\d.-]+\.[a-z]+(?:[:/].*)?|realm=?|error=?)$`)
)

// secretHints has a part of all that the patterns match, in lower case. Few texts have one, and the patterns are slow.
var secretHints = []string{"auth", "cookie", "token", "key", "bearer", "basic ", "pass", "pwd", "secret", "signature", "eyj", "gh", "glpat-", "gldt-", "dckr_", "ya29.", "akia", "asia"}

// Answer is [Credentials] for the error of a kubelet or a registry, which may repeat a whole request. It also removes tokens, headers
// and passwords outside of URLs. The words that tell the cause remain.
func Answer(text string) string {
	text = Credentials(text)
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(secretHints, func(hint string) bool { return strings.Contains(lower, hint) }) {
		return text
	}
	text = header.ReplaceAllStringFunc(text, func(match string) string {
		parts := header.FindStringSubmatch(match)
		if parts[2] == "" && word.MatchString(parts[3]) { // as in "authorization: failed"
			return match
		}
		return parts[1] + mark
	})
	text = quotedSetting.ReplaceAllString(text, "${1}"+mark)
	text = assignedSetting.ReplaceAllString(text, "${1}"+mark)
	text = withoutValue(scheme, text)
	text = withoutValue(namedValue, text)
	return knownToken.ReplaceAllString(text, mark)
}

// withoutValue replaces the second group of each match, unless that is a word.
func withoutValue(pattern *regexp.Regexp, text string) string {
	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		parts := pattern.FindStringSubmatch(match)
		if word.MatchString(parts[2]) {
			return match
		}
		return parts[1] + mark
	})
}
