package docs_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin"
)

var (
	// pluginCall captures the arguments of a call, up to the next shell operator or comment.
	pluginCall = regexp.MustCompile(`kubectl pace ([^|;&#)>]*)`)
	quoted     = regexp.MustCompile(`"[^"]*"|'[^']*'`)
	longFlag   = regexp.MustCompile(`^\[?--([a-z][a-z-]*)`)
	shortFlag  = regexp.MustCompile(`^\[?-([a-zA-Z])\]?$`)
	makeCall   = regexp.MustCompile(`^(?:\w+=\S+ )*make ([a-z][a-z0-9-]*)`)
)

// unknownWords returns the commands and flags in a line of code that the plugin does not have. It also checks a line that
// omits "kubectl pace", as in "prepull --keep".
func unknownWords(root *cobra.Command, code string) []string {
	code = quoted.ReplaceAllString(code, "TEXT")
	first, _, _ := strings.Cut(code, " ")
	if slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return c.Name() == first }) {
		code = "kubectl pace " + code
	}
	var unknown []string
	for _, call := range pluginCall.FindAllStringSubmatch(code, -1) {
		unknown = append(unknown, unknownArguments(root, strings.Fields(call[1]))...)
	}
	return unknown
}

func unknownArguments(root *cobra.Command, words []string) []string {
	command, rest, _ := root.Find(words) // an unknown command leaves its name in rest
	if len(rest) > 0 && command == root && rest[0][0] >= 'a' && rest[0][0] <= 'z' {
		return rest[:1]
	}
	command.InitDefaultHelpFlag()
	var unknown []string
	for _, word := range rest {
		if m := longFlag.FindStringSubmatch(word); m != nil && command.Flag(m[1]) == nil {
			unknown = append(unknown, "--"+m[1])
		}
		if m := shortFlag.FindStringSubmatch(word); m != nil && command.Flags().ShorthandLookup(m[1]) == nil {
			unknown = append(unknown, "-"+m[1])
		}
	}
	return unknown
}

func newPlugin() *cobra.Command {
	return plugin.New(plugin.Env{Args: []string{"kubectl-pace"}})
}

func TestEveryCommandAndFlagExists(t *testing.T) {
	t.Parallel()
	root := newPlugin()
	for page, d := range documents(t) {
		for _, code := range d.code {
			if unknown := unknownWords(root, code); len(unknown) > 0 {
				t.Errorf("%s: the plugin has no %s: %s", page, strings.Join(unknown, " or "), code)
			}
		}
	}
}

func TestUnknownCommandsAndFlagsAreFound(t *testing.T) {
	t.Parallel()
	root := newPlugin()
	for markdown, want := range map[string][]string{
		"`kubectl pace budget hub --spent -o json | jq --raw-output .`": nil,
		"`kubectl pace pause deploy/api -n shop --reason \"a --test\"`": nil,
		"Run `kubectl pace\nbudgit`.":                                   {"budgit"},
		"`prepull deploy/api --spent`":                                  {"--spent"},
		"    x=$(kubectl pace check scaleup general -Z)":                {"-Z"},
		"```\n$ kubectl pace status \\\n  --nodes 3\nstatus --up\n```":  {"--nodes"},
	} {
		var got []string
		for _, code := range parseMarkdown([]byte(markdown)).code {
			got = append(got, unknownWords(root, code)...)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%q (-want +got):\n%s", markdown, diff)
		}
	}
}

func TestEveryMakeTargetExists(t *testing.T) {
	t.Parallel()
	makefile, err := os.ReadFile("../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	for page, d := range documents(t) {
		for _, code := range d.code {
			if m := makeCall.FindStringSubmatch(code); m != nil && !strings.Contains(string(makefile), "\n"+m[1]+":") {
				t.Errorf("%s: the Makefile has no target %s", page, m[1])
			}
		}
	}
}

func TestCommandsAreSafeToPaste(t *testing.T) {
	t.Parallel()
	hazards := map[string]*regexp.Regexp{
		"puts a password into the shell's history": regexp.MustCompile(`--docker-password=[^"]|"accessToken":"\w`),
		"may overwrite a Secret":                   regexp.MustCompile(`create secret .*\| *kubectl (apply|replace)`),
		"deletes more than it names":               regexp.MustCompile(`kubectl delete .* (-A|--all)\b|rmi --prune`),
	}
	changesWorkload := regexp.MustCompile(`kubectl (rollout undo|annotate|pace expedite) (deploy|pod)/`)
	for page, d := range documents(t) {
		for _, code := range d.code {
			for harm, pattern := range hazards {
				if pattern.MatchString(code) {
					t.Errorf("%s: this command %s: %s", page, harm, code)
				}
			}
			isHelp := strings.HasSuffix(page, "cli.md") // examples in help texts use the current namespace, as those of kubectl do
			if !isHelp && changesWorkload.MatchString(code) && !strings.Contains(code, " -n ") {
				t.Errorf("%s: this command names no namespace: %s", page, code)
			}
		}
	}
}
