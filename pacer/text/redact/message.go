package redact

import "regexp"

// quotation is a way in which a library repeats its input in an error.
type quotation struct {
	pattern *regexp.Regexp
	with    string
}

// notInline replaces the error for inline YAML with a mistake, which Kustomize takes for the name of a file.
const notInline = "an entry is neither a file nor valid inline YAML"

// quotations has the libraries that Pace, Helm and Kustomize parse with. Input may contain any delimiter, so the patterns
// rather take too much than too little.
var quotations = []quotation{
	// YAML
	{regexp.MustCompile("(?s)(cannot (?:unmarshal|decode) \\S+) `.*` (into|as a) "), "$1 $2 "},
	{regexp.MustCompile(`unknown anchor '.*' referenced`), "an alias refers to no anchor: put a value that begins with * in quotes"},
	{regexp.MustCompile(`(?s)invalid map key: .*`), "invalid map key: put a value that begins with { or [ in quotes"},
	{regexp.MustCompile(`(?is)(unsupported map key) of type.*`), "$1"},
	{regexp.MustCompile(`(mapping key) ".*" (already defined)`), "$1 $2"},

	// The standard library
	{regexp.MustCompile(`(cannot unmarshal number) \S+ into`), "$1 into"},
	{regexp.MustCompile(`parsing time ".*"`), "a time is not of the form 2006-01-02T15:04:05Z"},
	{regexp.MustCompile(`(invalid (?:port|URL escape)) "(?:[^"\\]|\\.)*"`), "$1"},
	{regexp.MustCompile(`parse "(?:[^"\\]|\\.)*":`), "parse URL:"},
	{regexp.MustCompile(`(?s)&\{.*\}|map\[[^\]]*\]interface \{\}\{.*\}|map\[[^\]:]*:.*\]`), mark}, // whole objects, as fmt prints them

	// Kubernetes, Kustomize and Helm
	{regexp.MustCompile("(?s) with config: `.*`"), ""},
	{regexp.MustCompile(`\[patch: "(?:[^"\\]|\\.)*"\]`), "an inline patch"},
	{regexp.MustCompile(`(?s)(invalid literal source) .*(, expected key=value)`), "$1$2"},
	{regexp.MustCompile(`(?s)(literal sources) \[.*\]`), "$1"},
	{regexp.MustCompile(`line \[[\d ]*\] (has invalid utf8)`), "a line $1"},
	{regexp.MustCompile(`(?s)(?:accumulation err='accumulating resources from|evalsymlink failure on) '[^']*(?:: |\n).*`), notInline},
	{regexp.MustCompile(`(?s)(Transformer: )open (?:[^\n]*\n|\S*: [^\n']*: ).*`), "${1}" + notInline},
	{regexp.MustCompile(`(?s)(: decoding) [\[{-].*`), "$1 a patch"},
	{regexp.MustCompile(`(?s)(invalid utf8 bytes|one of patch and path|can't be set at the same time|must specify a target for patch|patch appears to be empty|expected 1 resource|is out of bounds|' is missing|failed parsing --set\S* data)[ ,:;\n].*`), "$1"},
	{regexp.MustCompile(`(?s)(: node contents:| in object [{\[&]).*`), ""},
}

// Message returns the error message of a parser or of another program without the input that it quotes, and without
// credentials. File names, line numbers and the cause remain.
func Message(text string) string {
	for _, q := range quotations {
		text = q.pattern.ReplaceAllString(text, q.with)
	}
	return Credentials(text)
}

// Error returns an error whose text has passed [Message]. It wraps err, which must not be nil.
func Error(err error) error { return redactedError{cause: err} }

type redactedError struct {
	cause error
}

func (e redactedError) Error() string { return Message(e.cause.Error()) }
func (e redactedError) Unwrap() error { return e.cause }
