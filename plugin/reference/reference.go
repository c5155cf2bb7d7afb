// Package reference writes docs/reference/cli.md from the commands themselves, so the page is always true.
//
// It explains no concepts: docs/concepts.md does.
package reference

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// heading is the beginning of the page.
const heading = `# Command line

<!-- Generated from the program by go test ./plugin/reference -update -->

%[1]s is a kubectl plugin. The same binary also works on its own under the name ` + "`pace`" + `. Results go to
standard output, and diagnostics go to standard error. Output is coloured only on a terminal, unless NO_COLOR is set.
Scripts should use ` + "`-o json`" + ` or ` + "`-o yaml`" + `, whose field names are stable.

| exit code | meaning |
| --- | --- |
| 0 | The command succeeded, or the change is allowed. |
| 1 | An error occurred. Nothing was changed unless the message says so. |
| 2 | The command line is invalid. |
| 3 | Pods would wait, pulls would fail, there are findings, or a goal was missed. |
| 4 | The workload is paused, or the command timed out. |
| 5 | No problem was found, but some checks were inconclusive. |

Any command can exit with code 1 or 2. Two names change their meaning with the command:

- In the JSON of ` + "`plan` and `simulate`, the result `Hold`" + ` means that the pulls succeed. In that of ` + "`cost` and `check`, `hold`" + ` means
  that pods would wait.
- ` + "`--nodes`" + ` counts the existing nodes in ` + "`plan` and `simulate import`" + `, the new nodes in ` + "`cost` and `check scaleup`" + `, the nodes to
  test in ` + "`check mirror`" + `, and the nodes to pull onto in ` + "`prepull`" + `.

`

// Write writes the page for all commands below root.
func Write(w io.Writer, root *cobra.Command) error {
	var page strings.Builder
	fmt.Fprintf(&page, heading, "`"+root.CommandPath()+"`")
	index(&page, root)
	all := below(root)
	shared := sharedFlags(all)
	page.WriteString("## Shared flags\n\nEvery command takes kubectl's connection flags, which `kubectl options` describes: " + names(root.PersistentFlags()) + ".\n\n")
	fmt.Fprintf(&page, "Several commands take these flags:\n\n```\n%s```\n\n", shared.FlagUsages())
	for i, cmd := range all {
		command(&page, cmd, shared, all[:i])
	}
	_, err := io.WriteString(w, strings.TrimRight(page.String(), "\n")+"\n")
	return err
}

// index links to the commands, in the groups of the help.
func index(page *strings.Builder, root *cobra.Command) {
	for _, group := range root.Groups() {
		fmt.Fprintf(page, "**%s**\n\n", group.ID)
		for _, cmd := range root.Commands() {
			if cmd.GroupID == group.ID {
				fmt.Fprintf(page, "- %s: %s\n", link(cmd), cmd.Short)
			}
		}
		page.WriteString("\n")
	}
}

func link(cmd *cobra.Command) string {
	return fmt.Sprintf("[`%s`](#%s)", cmd.Name(), strings.ReplaceAll(cmd.CommandPath(), " ", "-"))
}

// below returns all visible commands below parent, sorted by name.
func below(parent *cobra.Command) (all []*cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() {
			all = append(append(all, cmd), below(cmd)...)
		}
	}
	return all
}

var (
	// exitCode matches the start of a line in the list of exit codes, which Markdown would join into one paragraph.
	exitCode = regexp.MustCompile(`(?m)^  ([0-9])  `)
	// usualExitCode matches the lines of that list which add nothing to the table at the top of the page.
	usualExitCode = regexp.MustCompile(`(?m)^  (1  An error occurred|2  The command line is invalid)\.\n`)
)

func command(page *strings.Builder, cmd *cobra.Command, shared *pflag.FlagSet, earlier []*cobra.Command) {
	text := usualExitCode.ReplaceAllString(cmp.Or(cmd.Long, cmd.Short+"."), "")
	fmt.Fprintf(page, "## %s\n\n%s\n\n", cmd.CommandPath(), exitCode.ReplaceAllString(text, "- $1: "))
	var references []string
	common, own := split(cmd.LocalNonPersistentFlags(), shared)
	if common.HasAvailableFlags() {
		references = append(references, "[Shared flags](#shared-flags): "+names(common)+".")
	}
	for _, other := range earlier {
		if same, rest := split(own, other.LocalNonPersistentFlags()); count(same) >= minRepeated {
			references = append(references, "As in "+link(other)+": "+names(same)+".")
			own = rest
		}
	}
	fmt.Fprintf(page, "```\n%s\n```\n\n", strings.TrimSpace(cmd.UseLine()+"\n\n"+own.FlagUsages()))
	if len(references) > 0 {
		page.WriteString(strings.Join(references, "\n") + "\n\n")
	}
	if cmd.Example != "" {
		prompts := strings.NewReplacer("  "+cmd.Root().CommandPath(), "$ "+cmd.Root().CommandPath(), "  # ", "# ")
		fmt.Fprintf(page, "```console\n%s\n```\n\n", prompts.Replace(cmd.Example))
	}
}
