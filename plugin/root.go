// Package plugin is the command line of Pace: `kubectl pace`, also called `pace`.
//
// Each command has a file. It checks its arguments, reads the cluster, fills a model of plugin/view and prints
// that. As in kubectl, a struct named Options holds the flags of a command and what the command read for them.
// session.go has what all commands share. [New] builds the commands for an [Env]; nothing is global.
//
// The plugin decides nothing about budgets. Prices come from the controller or from pacer/kube. Only the
// controller holds and releases; the plugin asks it to with annotations.
package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// The exit codes of every command.
const (
	ExitOK     = 0 // done, or allowed
	ExitError  = 1 // something went wrong; nothing was changed unless it says so
	ExitUsage  = 2 // the command line is wrong
	ExitHold   = 3 // it would be held, there are findings, or a goal was missed
	ExitPaused = 4 // paused, or timed out
	// ExitUnknown: nothing is known to be wrong, but not everything could be found out.
	ExitUnknown = 5
)

// exitError ends the program with a code.
type exitError struct {
	code int
	err  error // nil if the command has printed the reason already
}

func (e *exitError) Error() string { return fmt.Sprint(e.err) }

func (e *exitError) Unwrap() error { return e.err }

// isVerdict reports whether err is only an exit code: the command has printed the reason.
func isVerdict(err error) bool {
	exit, ok := errors.AsType[*exitError](err)
	return ok && exit.err == nil
}

// exitIf returns err. If there is none and condition is true, it returns an exitError with code.
func exitIf(err error, condition bool, code int) error {
	if err != nil || !condition {
		return err
	}
	return &exitError{code: code}
}

func usagef(format string, args ...any) error {
	return &exitError{code: ExitUsage, err: fmt.Errorf(format, args...)}
}

// Main runs the command line of env and returns the exit code.
func Main(ctx context.Context, env Env) int {
	s := newSession(env)
	root := rootCommand(s)
	root.SetArgs(env.Args[min(len(env.Args), 1):])
	err := root.ExecuteContext(ctx)
	if err == nil {
		return ExitOK
	}
	if !isVerdict(err) {
		for line := range strings.SplitSeq(cluster.Explain(err, env.program()).Error(), "\n") {
			fmt.Fprintf(env.Err, "error: %s\n", s.inSameCluster(view.Clean(line)))
		}
	}
	if exit, ok := errors.AsType[*exitError](err); ok {
		return exit.code
	}
	return ExitError
}

// New builds the root command with all its subcommands.
func New(env Env) *cobra.Command { return rootCommand(newSession(env)) }

func newSession(env Env) *session {
	return &session{env: env, flags: genericclioptions.NewConfigFlags(true)}
}

func rootCommand(s *session) *cobra.Command {
	env := s.env
	name := env.program()
	root := &cobra.Command{
		Use:   strings.ReplaceAll(name, " ", "-"),
		Short: "Keep image pulls within the rate limits of registries",
		Long: "Pace keeps image pulls within the rate limits of container registries, so that pods start\n" +
			"instead of failing with ImagePullBackOff and 429 Too Many Requests. It schedules pods onto\n" +
			"nodes that already have their image, or holds the pods with a scheduling gate until the\n" +
			"registry has enough quota.",
		Example: s.examples(
			"# Find out why image pulls fail or are slow; this works without installing anything",
			"doctor",
			"# Find out whether the pulls hold if 40 nodes grow to 200; this needs no cluster",
			"plan -f manifests/ --nodes 40 --grow-to 200",
			"# Install Pace in Shadow mode, in which it holds no pods",
			"install",
			"# Show which pods are held, and why",
			"status",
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
			return usagef("unknown command %q: %s", args[0], hint)
		},
	}
	root.SetIn(env.In)
	root.SetOut(env.Out)
	root.SetErr(env.Err)
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return usagef("%w; see `%s --help`", err, cmd.CommandPath())
	})
	s.flags.AddFlags(root.PersistentFlags())
	addGroup(root, "Diagnose", newDoctor(s), newStatus(s), newExplain(s), newBudget(s), newAudit(s))
	addGroup(root, "Plan", newPlan(s), newCost(s), newCheck(s), newSimulate(s))
	addGroup(root, "Operate", newMode(s), newRollout(s), newPrePull(s), newDrain(s), newWait(s), newPause(s), newResume(s), newExpedite(s))
	addGroup(root, "Install", newInstall(s), newUninstall(s), newVersion(s), newCompletion(s))
	readNumbersAsTyped(root)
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

// usageTemplate returns cobra's template with wrapped flag descriptions. Only the root command lists kubectl's global
// flags, because they would push a command's own help off the screen.
func usageTemplate(root *cobra.Command) string {
	return strings.NewReplacer(
		".LocalFlags.FlagUsages", ".LocalFlags.FlagUsagesWrapped 100",
		"{{.InheritedFlags.FlagUsages | trimTrailingWhitespaces}}",
		`  kubectl's flags, such as -n and --context. "{{.Root.CommandPath}} --help" lists them.`,
	).Replace(root.UsageTemplate())
}

// kubectl completes `kubectl pace` with a program on the PATH that is named CompletionFile.
// CompletionScript is its content. See kubernetes.io/docs/tasks/extend-kubectl/kubectl-plugins.
const (
	CompletionFile   = "kubectl_complete-pace"
	CompletionScript = "#!/bin/sh\n# kubectl runs this to complete `kubectl pace`.\nexec kubectl-pace __complete \"$@\"\n"
)

func newCompletion(s *session) *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell", "kubectl"}
	return &cobra.Command{
		Use:   "completion bash|zsh|fish|powershell|kubectl",
		Short: "Print a completion script for a shell",
		Long: "Print a completion script for a shell.\n\n" +
			"To complete `kubectl pace` through kubectl, save the output of `completion kubectl` as an\n" +
			"executable file named " + CompletionFile + " in a directory on your PATH.",
		Example:   s.examples("completion bash > /etc/bash_completion.d/pace", "completion kubectl > ~/.krew/bin/"+CompletionFile),
		Args:      argCount(1, 1),
		ValidArgs: shells,
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch args[0] {
			case "bash":
				return root.GenBashCompletionV2(s.env.Out, true)
			case "zsh":
				return root.GenZshCompletion(s.env.Out)
			case "fish":
				return root.GenFishCompletion(s.env.Out, true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(s.env.Out)
			case "kubectl":
				_, err := io.WriteString(s.env.Out, CompletionScript)
				return err
			}
			return oneOf("shell", args[0], shells...)
		},
	}
}

// argCount is cobra.RangeArgs with errors that show the usage.
func argCount(minimum, maximum int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < minimum:
			return usagef("an argument is missing; usage: %s", cmd.UseLine())
		case len(args) > maximum:
			return usagef("too many arguments (%q)%s; usage: %s", args[maximum], detachedValueHint(cmd, args[maximum]), cmd.UseLine())
		}
		return nil
	}
}

// parseTarget parses TYPE/NAME. It refuses kinds that the command does not know.
func parseTarget(arg, command string, kinds ...cluster.Kind) (cluster.Target, error) {
	target, err := cluster.ParseTarget(arg)
	if err != nil {
		return target, usagef("%w", err)
	}
	if !slices.Contains(kinds, target.Kind) {
		known := view.Each(kinds, func(k cluster.Kind) string { return strings.TrimSuffix(cluster.Target{Kind: k}.String(), "/") })
		return target, usagef("%s: %s supports %s", target, command, view.Enumerate(known, "and"))
	}
	return target, nil
}

// asPool completes a bare NAME to nodepool/NAME, for arguments that can only be a node pool.
func asPool(arg string) string {
	if strings.Contains(arg, "/") {
		return arg
	}
	return cluster.Target{Kind: cluster.NodePool, Name: arg}.String()
}

// checkFirst makes cmd call check before its other checks.
func checkFirst(cmd *cobra.Command, check func() error) {
	next := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if err := check(); err != nil || next == nil {
			return err
		}
		return next(cmd, args)
	}
}

// oneOf returns a usage error if value is not allowed.
func oneOf(name, value string, allowed ...string) error {
	if slices.Contains(allowed, value) {
		return nil
	}
	return usagef("unknown %s %q; use %s", name, value, view.Enumerate(allowed, "or"))
}
