package plugin

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func newRoot() *cobra.Command { return New(Env{Args: []string{"kubectl-pace"}}) }

func withSubcommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, withSubcommands(sub)...)
	}
	return all
}

func TestHelpNamesWhatPaceDoes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.expect(h.run("--help"), ExitOK, "pull budget", "pauses a rollout", "waves", "Argo Rollout", "autoscaler", "keeps an old pod")
}

func TestHelpIsGrouped(t *testing.T) {
	t.Parallel()
	for _, cmd := range newRoot().Commands() {
		if cmd.GroupID == "" {
			t.Errorf("%s is in no group", cmd.Name())
		}
	}
	h := newHarness(t, interceptor.Funcs{})
	h.expect(h.run("--help"), ExitOK, "Diagnose:\n  audit", "Plan:\n  check", "Operate:\n  drain", "Install:\n  completion")
	h.expect(h.run("doctor", "--help"), ExitOK, "slow image pulls", "--fix N")
}

func TestHelpLeavesGlobalFlagsToKubectl(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	for _, cmd := range withSubcommands(newRoot()) {
		path := strings.Fields(cmd.CommandPath())[2:]
		h.expect(h.run(append(path, "--help")...), ExitOK, `"kubectl options"`)
		h.expectNone("--tls-server-name")
		cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
			listed := regexp.MustCompile(`(?m)^ +(-\w, )?--` + f.Name + `[ \[]`) // a Boolean flag is --wait[=true|false]
			if cmd.HasParent() && !f.Hidden && !listed.MatchString(h.out.String()) {
				t.Errorf("the help of %s lacks --%s", cmd.CommandPath(), f.Name)
			}
		})
	}
	h.expect(h.run("__complete", "doctor", "--tls"), ExitOK, "--tls-server-name")
}

func TestHelpShowsWhereToBegin(t *testing.T) {
	t.Parallel()
	var commands []string
	for _, args := range exampleArgs(newRoot().Example) {
		commands = append(commands, args[0])
	}
	if want := []string{"rollout", "rollout", "check", "simulate", "doctor", "audit"}; !slices.Equal(commands, want) {
		t.Errorf("the examples are %q, want %q", commands, want)
	}
	marks := map[string]string{"plan": "future", "cost": "remaining quota", "check": "pass or fail", "simulate": "scenario"}
	for _, cmd := range newRoot().Commands() {
		for name, mark := range marks {
			if cmd.GroupID == "Plan" && strings.Contains(cmd.Short, mark) != (cmd.Name() == name) {
				t.Errorf("%q should tell %s from the others, but %s has %q", mark, name, cmd.Name(), cmd.Short)
			}
		}
	}
}

// shellWord matches a word of a command line, which may be quoted.
var shellWord = regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`)

// exampleArgs returns the arguments of each command line in a help text, without redirections and pipes.
func exampleArgs(example string) (all [][]string) {
	for line := range strings.Lines(example) {
		_, arguments, isCommand := strings.Cut(line, "kubectl pace ")
		if !isCommand || strings.HasPrefix(line, "  #") {
			continue
		}
		var args []string
		for _, word := range shellWord.FindAllString(arguments, -1) {
			if word == ">" || word == "|" {
				break
			}
			args = append(args, strings.Trim(word, `"'`))
		}
		all = append(all, args)
	}
	return all
}

func TestEveryCommandHasAValidExample(t *testing.T) {
	t.Parallel()
	for _, cmd := range withSubcommands(newRoot()) {
		shown := false
		for _, args := range exampleArgs(cmd.Example) {
			found, rest, err := newRoot().Find(args)
			if err == nil {
				err = found.ParseFlags(rest)
			}
			if err == nil {
				err = found.ValidateArgs(found.Flags().Args())
			}
			if err != nil || !found.HasParent() {
				t.Errorf("the example %q of %s is invalid: %v", args, cmd.Name(), err)
				continue
			}
			shown = shown || strings.HasPrefix(found.CommandPath(), cmd.CommandPath())
		}
		if !shown {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
	}
}

func TestAPoolIsNamedWithOrWithoutItsKind(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"drain POOL --dry-run", "cost upgrade POOL", "cost POOL --nodes 2", "check scaleup POOL --nodes 2"} {
		h := poolAndHeldPod(t)
		for _, pool := range []string{"nodepool/general", "general"} {
			args := strings.Fields(strings.Replace(command, "POOL", pool, 1) + " -o name")
			h.expect(h.run(args...), ExitOK, "nodepool/general\n")
		}
	}
}

func poolAndHeldPod(t *testing.T) *harness {
	worker := node("worker", 0)
	worker.Labels = map[string]string{"eks.amazonaws.com/nodegroup": "general"}
	return newHarness(t, interceptor.Funcs{}, pacedCluster(budget(50), worker, heldPod("api-1", "api"))...)
}
