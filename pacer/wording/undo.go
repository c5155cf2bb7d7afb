package wording

import (
	"fmt"
	"strings"

	"github.com/pullpace/pace/internal/shell"
)

// WithUndo adds to a message about a held rollout how to return to the running revision. That is 0 if a plain undo does so.
func WithUndo(message, workload, namespace string, running int) string {
	if running == 0 {
		return message
	}
	// The override stays at the end, where nothing follows its command.
	override := " " + overrideAdvice(workload, namespace)
	advice := fmt.Sprintf(" To roll back, run `%s`, because a plain undo may skip the running revision.", undoCommand(workload, namespace, running)) + override
	return Cut(strings.TrimSuffix(message, override), maxNote-len(advice)) + advice
}

// maxNote is the longest note that the API server accepts in an Event.
const maxNote = 1024

// SkippedRevision returns the warnings for a change that takes a held Recreate Deployment past its running revision, to an earlier one.
func SkippedRevision(workload, namespace string, running, earlier int) []string {
	return []string{
		Warning(fmt.Sprintf("pace: %s runs revision %d, but this change deploys revision %d. While a Recreate rollout is held, a plain undo skips the running revision.",
			workload, running, earlier)),
		"pace: To return to the running revision, run: " + undoCommand(workload, namespace, running),
	}
}

func undoCommand(workload, namespace string, revision int) string {
	return shell.Command("kubectl rollout undo %s -n %s --to-revision=%d", workload, namespace, revision)
}
