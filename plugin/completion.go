package plugin

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
)

// kubectl completes `kubectl pace` with a program on the PATH that is named CompletionFile.
// CompletionScript is its content. See kubernetes.io/docs/tasks/extend-kubectl/kubectl-plugins.
const (
	CompletionFile   = "kubectl_complete-pace"
	CompletionScript = "#!/bin/sh\n# kubectl runs this to complete `kubectl pace`.\nexec kubectl-pace __complete \"$@\"\n"
)

func newCompletion(s *cli.Session) *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell", "kubectl"}
	return &cobra.Command{
		Use:   "completion bash|zsh|fish|powershell|kubectl",
		Short: "Print a completion script for a shell",
		Long: "Print a completion script for a shell.\n\n" +
			"To complete `kubectl pace` through kubectl, save the output of `completion kubectl` as an\n" +
			"executable file named " + CompletionFile + " in a directory on your PATH.",
		Example:   s.Examples("completion bash > /etc/bash_completion.d/pace", "completion kubectl > ~/.krew/bin/"+CompletionFile),
		Args:      cli.ArgCount(1, 1),
		ValidArgs: shells,
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch args[0] {
			case "bash":
				return root.GenBashCompletionV2(s.Env.Out, true)
			case "zsh":
				return root.GenZshCompletion(s.Env.Out)
			case "fish":
				return root.GenFishCompletion(s.Env.Out, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(s.Env.Out)
			case "kubectl":
				_, err := io.WriteString(s.Env.Out, CompletionScript)
				return err
			}
			return cli.OneOf("shell", args[0], shells...)
		},
	}
}
