// Package plugin is the command line of Pace: `kubectl pace`, also called `pace`.
//
// Each command has a file of its name, such as check_mirror.go for `check mirror`, with its flags and its run. It checks its
// arguments, reads the cluster, fills a model of plugin/view and prints that. As in kubectl, a struct named Options holds
// the flags of a command and what the command read for them. What commands share is in the packages below this one.
// [New] builds the commands for an [Env]; nothing is global.
//
// The plugin decides nothing about budgets. Prices come from the controller or from pacer/kube. Only the
// controller holds and releases; the plugin asks it to with annotations.
package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
)

// The exit codes of every command.
const (
	ExitOK     = cli.ExitOK     // done, or allowed
	ExitError  = cli.ExitError  // something went wrong; nothing was changed unless it says so
	ExitUsage  = cli.ExitUsage  // the command line is wrong
	ExitHold   = cli.ExitHold   // it would be held, there are findings, or a goal was missed
	ExitPaused = cli.ExitPaused // paused, or timed out
	// ExitUnknown: nothing is known to be wrong, but not everything could be found out.
	ExitUnknown = cli.ExitUnknown
)

// Main runs the command line of env and returns the exit code.
func Main(ctx context.Context, env Env) int {
	s := cli.NewSession(env)
	root := rootCommand(s)
	root.SetArgs(env.Args[min(len(env.Args), 1):])
	// Code that the controller shares would otherwise print a stack trace for the missing logger.
	err := root.ExecuteContext(logr.NewContext(ctx, logr.Discard()))
	if err == nil {
		return ExitOK
	}
	if !cli.IsVerdict(err) {
		for line := range strings.SplitSeq(s.ExplainError(err).Error(), "\n") {
			fmt.Fprintf(env.Err, "error: %s\n", s.InSameCluster(prose.Clean(line)))
		}
	}
	if exit, ok := errors.AsType[*cli.CodeError](err); ok {
		return exit.Code
	}
	return ExitError
}

// New builds the root command with all its subcommands.
func New(env Env) *cobra.Command { return rootCommand(cli.NewSession(env)) }

func rootCommand(s *cli.Session) *cobra.Command {
	env := s.Env
	name := s.Program()
	root := &cobra.Command{
		Use:   strings.ReplaceAll(name, " ", "-"),
		Short: "Pace rollouts and scale-ups to what the registry will serve",
		Long: "Pace gates rollouts and node-pool scale-ups on a pull budget that it reads from the registry's\n" +
			"headers. It pauses a rollout whose pulls fail, staggers waves by node, and tests a policy in a\n" +
			"simulator. It also keeps an old pod until its replacement can pull.",
		Example: s.Examples(
			"# Follow a rollout: its pull budget, its waves, and why it waits",
			"rollout deploy/api",
			"# Follow an Argo Rollout that has Pace's analysis step",
			"rollout rollout/web",
			"# Ask whether the quota covers 8 more nodes of an autoscaler's pool",
			"check scaleup general --nodes 8",
			"# Simulate a busy morning with and without Pace; this needs no cluster",
			"simulate morning",
			"# Find out why pulls fail, and which images can no longer be pulled; this needs no installation",
			"doctor",
			"audit -A",
		),
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: name},
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,
		Args:              cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			hint := fmt.Sprintf("see `%s --help`", cmd.CommandPath())
			if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
				hint = fmt.Sprintf("did you mean %q?", near[0])
			}
			return cli.Usagef("unknown command %q: %s", args[0], hint)
		},
	}
	root.SetIn(env.In)
	root.SetOut(env.Out)
	root.SetErr(env.Err)
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return cli.Usagef("%w; see `%s --help`", err, cmd.CommandPath())
	})
	s.Flags.AddFlags(root.PersistentFlags())
	addGroup(root, "Operate", newRollout(s), newMode(s), newPrePull(s), newDrain(s), newWait(s), newPause(s), newResume(s), newExpedite(s))
	addGroup(root, "Plan", newCheck(s), newSimulate(s), newPlan(s), newCost(s))
	addGroup(root, "Diagnose", newStatus(s), newExplain(s), newBudget(s), newDoctor(s), newAudit(s))
	addGroup(root, "Install", newInstall(s), newUninstall(s), newVersion(s), newCompletion(s))
	cli.ReadNumbersAsTyped(root)
	root.SetUsageTemplate(usageTemplate(root))
	return root
}

// addGroup adds commands that the help lists under one heading.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, cmd := range commands {
		cmd.GroupID = title
		root.AddCommand(cmd)
	}
}

// usageTemplate returns cobra's template with wrapped flag descriptions. As in kubectl's own help, no command lists the global
// flags, because they would push its own help off the screen.
func usageTemplate(root *cobra.Command) string {
	return strings.NewReplacer(
		".LocalFlags.FlagUsages", ".LocalNonPersistentFlags.FlagUsagesWrapped 100",
		".HasAvailableInheritedFlags", ".Root.HasAvailablePersistentFlags", // the root command inherits none
		"{{.InheritedFlags.FlagUsages | trimTrailingWhitespaces}}",
		`  kubectl's connection flags, such as -n and --context. "kubectl options" describes them.`,
	).Replace(root.UsageTemplate())
}
