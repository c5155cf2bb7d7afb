// Package redact removes credentials from text that Pace prints, logs or stores.
//
// Pace's own messages name the file, the line and the cause, and never quote a line of the input. This package is for
// the text that Pace does not write itself:
//
//   - [Credentials] is for any text. The functions through which text leaves a program call it.
//   - [Answer] is for the errors of kubelets and registries, as they enter Pace.
//   - [Value] and [Key] are for a part of the input that an error has to show.
//   - [Message] and [Error] are for the errors of parsers and of other programs, which quote their input.
//   - [Known] is for a program that was given secrets, and may repeat them in any words.
//
// Redact a text before shortening it, because a part of a URL is no longer recognized.
package redact

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// mark stands in the place of what was removed. It needs no quotes in a shell or in YAML.
const mark = "REDACTED"

var (
	// userInfo matches the user and the password of a URL, also after a tool has cleaned it like a path. The user alone may
	// be a token, and a password may have a slash. A digest follows an @ too, so it is matched to tell the two apart.
	userInfo = regexp.MustCompile(`(:/+)(?:[^\s/:"]*:[^\s/"]*|[^\s/:"]+:\d*[^\s\d/"][^\s@"]*|[^\s/#"]*)@(sha\d+:)?`)
	// quotedUserInfo matches those of a URL in quotes, where a password may have spaces and quotes.
	quotedUserInfo = regexp.MustCompile(`("\w+://)[^\s/:"]*:\d*[^\s\d/"](?:[^"\\@]|\\.)*@(sha\d+:)?`)
	// bareUserInfo matches those of an image reference or a proxy. Without the path or the port, it would also match the
	// names of users, such as oidc:alice@example.com.
	bareUserInfo = regexp.MustCompile(`(^|[^\w.$%+~-])(?:[\w.$%+~-]+:[^\s/"]+|[\w$%+~-]+:\d*[^\s\d/"][^\s"]*)@([\w.-]+/|[\w.-]+:\d{1,5}\b)`)
	secretQuery  = regexp.MustCompile(`(?i)([?&][\w-]*(?:token|key|sig|pass|pwd|secret|credential|auth|verify|hmac|jwt)[\w-]*=)[^\s&'"\\]+`)
)

// Credentials removes the credentials from the URLs and image references in a text: the user, the password, and the values
// of query parameters such as tokens and signatures.
func Credentials(text string) string {
	if strings.Contains(text, "@") {
		text = withoutUserInfo(quotedUserInfo, text)
		text = withoutUserInfo(userInfo, text)
		text = withoutUserInfo(bareUserInfo, text)
	}
	if strings.ContainsAny(text, "?&") {
		text = secretQuery.ReplaceAllString(text, "${1}"+mark)
	}
	return text
}

var digest = regexp.MustCompile(`@sha\d+:\w*$`)

// withoutUserInfo replaces each match with its groups, unless the @ is that of an image's digest.
func withoutUserInfo(pattern *regexp.Regexp, text string) string {
	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		if digest.MatchString(match) {
			return match
		}
		return pattern.ReplaceAllString(match, "$1$2")
	})
}

var (
	// login matches the user and the password before a host.
	login = regexp.MustCompile(`^[^\s/:@]+:.*@([\w.-]+(?::\d{1,5})?(?:/|$))`)
	// setting matches a setting that a wrong indentation has joined to a value, with all that follows its name.
	setting = regexp.MustCompile(`(?is)(\w=|(?:pass|secret|token|credential)\w*(?:: ?| )).+`)
)

// Value returns what an error may show of a wrong value, if its field is not meant for secrets. If an image reference or a
// host is invalid because it has credentials, the result shows where they are.
func Value(value string) string {
	value = login.ReplaceAllString(value, mark+"@$1")
	return setting.ReplaceAllString(Credentials(value), "${1}"+mark)
}

// quoted matches a string of JSON, or one that the verb %q has printed.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// Values applies [Value] to each quoted string in a message.
func Values(message string) string {
	return Credentials(quoted.ReplaceAllStringFunc(message, func(literal string) string {
		return `"` + Value(literal[1:len(literal)-1]) + `"`
	}))
}

// JSON applies [Credentials] to each string in a valid JSON text, and changes nothing else.
func JSON(text []byte) []byte {
	return quoted.ReplaceAllFunc(text, func(literal []byte) []byte {
		var value string
		if !bytes.ContainsAny(literal, `@?&\`) || json.Unmarshal(literal, &value) != nil || Credentials(value) == value {
			return literal
		}
		redacted, _ := json.Marshal(Credentials(value)) // cannot fail for a string
		return redacted
	})
}

// Key returns what an error may show of an unknown field. If a colon or the space after it is missing, YAML reads the name
// and the value as one key, so only the name is kept.
func Key(key string) string {
	if end := strings.IndexAny(key, ":= \t"); end >= 0 && end < len(key)-1 {
		return key[:end+1] + mark
	}
	return key
}

// minSecret is the length of the shortest value that Known removes. Shorter ones are words of any message.
const minSecret = 4

// Known removes values from a text, also in their usual encodings. It keeps a value that is only a part of a longer name or
// of a path, so that a message still names its file.
func Known(text string, values []string) string {
	var forms []string
	for _, value := range values {
		if value = strings.TrimSpace(value); len(value) >= minSecret {
			escaped := strconv.Quote(value)
			forms = append(forms, value, escaped[1:len(escaped)-1], url.QueryEscape(value), base64.StdEncoding.EncodeToString([]byte(value)))
		}
	}
	slices.SortFunc(forms, func(a, b string) int { return len(b) - len(a) }) // one value may contain another
	for _, form := range forms {
		text = withoutWord(text, form)
	}
	return text
}

var (
	endsInName     = regexp.MustCompile(`[\w/.]$`)
	startsWithName = regexp.MustCompile(`^(\.?\w|/)`)
)

// withoutWord replaces a word wherever it stands alone.
func withoutWord(text, word string) string {
	parts := strings.Split(text, word)
	var kept strings.Builder
	kept.WriteString(parts[0])
	for i, after := range parts[1:] {
		if endsInName.MatchString(parts[i]) || startsWithName.MatchString(after) {
			kept.WriteString(word)
		} else {
			kept.WriteString(mark)
		}
		kept.WriteString(after)
	}
	return kept.String()
}
