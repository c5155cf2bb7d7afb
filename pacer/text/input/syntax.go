package input

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/redact"
)

const notYAML = "is not valid YAML: "

// SyntaxError returns an error of a YAML parser with its line, and without the values that it quotes. The Error's line counts within
// the parsed text. A line that the message mentions also counts the linesAbove that text in its file.
func SyntaxError(err error, linesAbove int) Error {
	failure, ok := errors.AsType[*yaml.LoadError](err)
	if !ok { // kubectl's parser has its line only in the text
		var line int
		_, _ = fmt.Sscanf(err.Error(), "yaml: line %d:", &line) // 0 if there is none
		text := strings.TrimPrefix(strings.TrimPrefix(redact.Message(err.Error()), "yaml: "), fmt.Sprintf("line %d: ", line))
		return Error{Line: line, Problem: notYAML + text}
	}
	if strings.Contains(failure.Message, "exceeded max depth") { // the parser's own limit is higher than ours
		return tooDeep(failure.Mark.Line)
	}
	problem := notYAML + redact.Message(failure.Message)
	if start := failure.ContextMark.Line; failure.ContextMsg != "" && start != failure.Mark.Line {
		problem += fmt.Sprintf(" %s that starts in line %d", failure.ContextMsg, linesAbove+start)
	}
	return Error{Line: failure.Mark.Line, Problem: problem}
}
