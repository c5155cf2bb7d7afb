// Package reference writes docs/reference/cli.md from the commands themselves, so the page is always true.
//
// It explains no concepts: docs/concepts.md does.
package reference

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// heading is the beginning of the page.
const heading = `# Command line

<!-- Generated from the program by go test ./plugin/reference -update -->

%[1]s is a plugin of kubectl; the same binary under the name ` + "`pace`" + ` works alone. Results go to
standard output, diagnostics to standard error. Colour is used on a terminal only, and never
with NO_COLOR. With ` + "`-o json`" + ` and ` + "`-o yaml`" + ` the field names are API.

| exit code | meaning |
| --- | --- |
| 0 | done, or allowed |
| 1 | an error; nothing was changed unless it says so |
| 2 | the command line is wrong |
| 3 | it would be held, there are findings, or a goal was missed |
| 4 | paused, or timed out |
| 5 | nothing is known to be wrong, but not everything could be found out |

`

// Write writes the page for all commands below root.
func Write(w io.Writer, root *cobra.Command) error {
	var page strings.Builder
	fmt.Fprintf(&page, heading, "`"+root.CommandPath()+"`")
	commands(&page, root)
	page.WriteString("## Flags of every command\n\n")
	flags(&page, root.PersistentFlags())
	_, err := io.WriteString(w, strings.TrimRight(page.String(), "\n")+"\n")
	return err
}

// commands writes all visible commands below parent, sorted by name.
func commands(page *strings.Builder, parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() {
			command(page, cmd)
			commands(page, cmd)
		}
	}
}

func command(page *strings.Builder, cmd *cobra.Command) {
	fmt.Fprintf(page, "## %s\n\n", cmd.CommandPath())
	fmt.Fprintf(page, "%s\n\n```\n%s\n```\n\n", cmp.Or(cmd.Long, cmd.Short+"."), cmd.UseLine())
	flags(page, cmd.LocalNonPersistentFlags())
	if cmd.Example != "" {
		fmt.Fprintf(page, "```console\n%s\n```\n\n", strings.ReplaceAll(cmd.Example, "  "+cmd.Root().CommandPath(), "$ "+cmd.Root().CommandPath()))
	}
}

// flags writes the flags as --help shows them.
func flags(page *strings.Builder, set *pflag.FlagSet) {
	if home := set.Lookup("cache-dir"); home != nil {
		home.DefValue = "" // the default is in the home of whoever runs this
	}
	if set.HasAvailableFlags() {
		fmt.Fprintf(page, "```\n%s```\n\n", set.FlagUsages())
	}
}
