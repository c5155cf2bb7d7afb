package input

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/internal/redact"
)

// SyntaxError returns an error of the YAML parser with its line, and without the values that it quotes. The Error's line counts within
// the parsed text. A line that the message mentions also counts the linesAbove that text in its file.
func SyntaxError(err error, linesAbove int) Error {
	failure, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return Error{Problem: redact.Message(err.Error())}
	}
	if strings.Contains(failure.Message, "exceeded max depth") { // the parser's own limit is higher than ours
		return tooDeep(failure.Mark.Line)
	}
	problem := "is not valid YAML: " + redact.Message(failure.Message)
	if start := failure.ContextMark.Line; failure.ContextMsg != "" && start != failure.Mark.Line {
		problem += fmt.Sprintf(" %s that starts in line %d", failure.ContextMsg, linesAbove+start)
	}
	return Error{Line: failure.Mark.Line, Problem: problem}
}
