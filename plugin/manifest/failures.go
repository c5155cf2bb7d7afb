package manifest

import (
	"bytes"
	"fmt"
	"regexp"
)

// A script that renders manifests into a file leaves the file behind when it fails. The messages of most tools are valid YAML, such
// as "Error: repo vendor not found", and would pass for a document that describes no pods.

var (
	// errorMessage matches a line that no manifest has outside of a nested value.
	errorMessage = regexp.MustCompile(`^(Error|ERROR|error|fatal|FATAL|panic)( from server[^:]*)?: +\S|^\S*sh: .*(not found|No such file|Permission denied)`)
	// failureStart matches further lines with which the output of a failed command or download begins.
	failureStart = regexp.MustCompile(`(?i)^\W{0,4}((error|fatal|failed|unable to|the connection to|traceback|unknown (command|flag)|[45]\d\d|(page )?not found)\b|` +
		`usage:|(curl|wget): |<(!doctype|html|\?xml)|(message|errors)":|time=.*level=(error|fatal))` +
		`|command not found|no such file or directory|permission denied`)
	// chatter matches the lines that come before the output proper.
	chatter = regexp.MustCompile(`(?i)^\s*($|#|---|\{\s*$|warn(ing)?\b)`)
	// nestedField matches the keys with which settings may begin, such as "error:" without a value, or "error-page:".
	nestedField = regexp.MustCompile(`^[\w-]+:\s*$|^[a-zA-Z]+-[\w-]*:`)
)

// failedOutput returns the line in which a text has the message of a failed command, or 0.
func failedOutput(text []byte) int {
	const longestLine = 1 << 10 // the patterns are for the start of a line, and JSON may have only one
	hasObjects := bytes.Contains(text, []byte("apiVersion"))
	number, isFirst := 0, true
	for line := range bytes.Lines(text) {
		number++
		line = line[:min(len(line), longestLine)]
		if line[0] == ' ' && !isFirst || chatter.Match(line) {
			continue
		}
		if errorMessage.Match(line) || isFirst && !hasObjects && failureStart.Match(line) && !nestedField.Match(line) {
			return number
		}
		if !hasObjects { // further down, "error: Try again" is one of many settings or translations
			return 0
		}
		isFirst = false
	}
	return 0
}

// omitFailedOutput records the message of a failed command in a text. It reports whether the text has nothing else to read.
func (r *Reader) omitFailedOutput(from *Origin, text []byte) bool {
	line := failedOutput(text)
	if line == 0 {
		return false
	}
	r.omitFailure(r.entered(place{Origin: from}, line))
	return !bytes.Contains(text, []byte("apiVersion"))
}

// omitFailure does not quote the message, because it may have credentials.
func (r *Reader) omitFailure(at place) {
	subject := at.Name
	if at.entry.Line > 0 {
		subject = fmt.Sprintf("line %d of %s", at.entry.Line, at.Name)
	}
	r.omit(at.entry, Omission{Cause: FailedCommand, Subject: subject, Reason: "has the error message of a command"}, "")
}
