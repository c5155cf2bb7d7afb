package commands

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/test/earlier"
)

func TestEarlierScriptsWork(t *testing.T) {
	t.Parallel()
	now := observe(t)
	released := readRecording(t)
	for _, problem := range earlier.Problems("commands", compare(released, now)) {
		t.Error(problem)
	}
	for name, run := range now.Runs {
		if run.Exit != released.Runs[name].Exit && run.stderr != "" {
			t.Logf("the case %s printed: %s", name, run.stderr)
		}
	}
}

// A command that no case runs could lose any field that it fills.
func TestEachCommandWithJSONHasACase(t *testing.T) {
	t.Parallel()
	root := plugin.New(plugin.Env{})
	released := readRecording(t)
	covered := map[string]bool{}
	for _, c := range readInputs(t).cases {
		cmd, _, err := root.Find(c.args)
		if err == nil && slices.Contains(c.args, "-o=json") && len(released.Runs[c.name].Fields) > 0 {
			covered[cmd.CommandPath()] = true
		}
	}
	for path, flags := range released.Flags {
		cmd, _, err := root.Find(strings.Fields(path)[1:])
		isGone := err != nil || cmd == root // TestEarlierScriptsWork reports that
		if !isGone && slices.Contains(flags, "--output") && !covered[cmd.CommandPath()] {
			t.Errorf("%s prints JSON, but no case in testdata/cases.txt has recorded any", path)
		}
	}
}

func TestWhatBreaksScriptsIsFound(t *testing.T) {
	t.Parallel()
	released := behaviour{
		Flags:   map[string][]string{"pace cost": {"--filename", "-f"}, "pace upgrade": {}},
		Answers: map[string][]string{"Cost": {".pods number", ".class string"}},
		Runs:    map[string]outcome{"rbac": {Fields: []string{".who", ".with"}}, "held": {Exit: 3}, "usage": {Exit: 2}},
	}
	now := behaviour{
		Flags:   map[string][]string{"pace cost": {"--filename", "--validate"}},
		Answers: map[string][]string{"Cost": {".pods string", ".class string", ".more bool"}},
		Runs: map[string]outcome{
			"rbac": {Fields: []string{".who", ".without"}}, "usage": {Exit: 1},
			"new": {command: "pace cost"}, "of-a-later-command": {command: "pace plan"},
		},
	}
	want := []string{
		"pace cost has lost -f",
		"pace upgrade is gone",
		"Cost has lost .pods number",
		"the case held is gone",
		"the case rbac has lost .with",
		"the case new is not recorded: see doc.go",
		"the case usage exits with code 1 instead of 2",
	}
	if diff := cmp.Diff(want, compare(released, now)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// compare returns what a script that was written for the released commit no longer finds.
func compare(released, now behaviour) []string {
	differences := slices.Concat(
		lost(released.Flags, now.Flags),
		lost(released.Answers, now.Answers),
		lost(released.fieldsOfRuns(), now.fieldsOfRuns()),
	)
	for _, name := range slices.Sorted(maps.Keys(now.Runs)) {
		run := now.Runs[name]
		then, recorded := released.Runs[name]
		_, hadCommand := released.Flags[run.command]
		if recorded && run.Exit != then.Exit {
			differences = append(differences, fmt.Sprintf("the case %s exits with code %d instead of %d", name, run.Exit, then.Exit))
		} else if !recorded && hadCommand {
			differences = append(differences, fmt.Sprintf("the case %s is not recorded: see doc.go", name))
		}
	}
	return differences
}

func (b behaviour) fieldsOfRuns() map[string][]string {
	fields := map[string][]string{}
	for name, run := range b.Runs {
		fields["the case "+name] = run.Fields
	}
	return fields
}

// lost returns the subjects, and the items of subjects, that are missing now.
func lost(then, now map[string][]string) (differences []string) {
	for _, subject := range slices.Sorted(maps.Keys(then)) {
		items, exists := now[subject]
		if !exists {
			differences = append(differences, subject+" is gone")
			continue
		}
		for _, item := range then[subject] {
			if !slices.Contains(items, item) {
				differences = append(differences, subject+" has lost "+item)
			}
		}
	}
	return differences
}
