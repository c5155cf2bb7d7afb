package arch

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// commandsIn returns the names of the commands that a file of the package plugin defines.
func commandsIn(t *testing.T, file string) (names []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../plugin", file))
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`\bUse: +"([a-z]+)`).FindAllSubmatch(text, -1) {
		names = append(names, string(match[1]))
	}
	return names
}

// commandOf returns the top-level command that a file belongs to: "check" for check_mirror.go.
func commandOf(file string) string {
	command, _, _ := strings.Cut(strings.TrimSuffix(file, ".go"), "_")
	return command
}

func TestEachCommandHasAFileOfItsName(t *testing.T) {
	t.Parallel()
	paths, err := filepath.Glob("../../plugin/*.go")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no file of the plugin was found: %v", err)
	}
	for _, path := range paths {
		file := filepath.Base(path)
		if strings.HasSuffix(file, "_test.go") || file == "root.go" || file == "env.go" {
			continue
		}
		for _, name := range commandsIn(t, file) {
			if file != name+".go" && file != commandOf(file)+"_"+name+".go" {
				t.Errorf("plugin/%s defines the command %q: give that a file of its name", file, name)
			}
		}
		owner := commandOf(file) + ".go"
		if !slices.Contains(paths, "../../plugin/"+owner) || !slices.Contains(commandsIn(t, owner), commandOf(file)) {
			t.Errorf("plugin/%s is named after no command: move it to a package below plugin", file)
		}
	}
}

func TestCommandsShareOnlyPackages(t *testing.T) {
	t.Parallel()
	// `rollout` runs these two as steps: it pre-pulls before a StatefulSet changes, and expedites at the press of a key.
	runs := map[string][]string{"rollout": {"prepull", "expedite"}}
	uses := usesBetweenFiles(t, "plugin")
	if len(uses["root.go"]) == 0 {
		t.Error("root.go uses no file: the test found no uses, and guards nothing")
	}
	for _, user := range slices.Sorted(maps.Keys(uses)) {
		if strings.Contains(user, "/") || user == "root.go" {
			continue
		}
		for used, name := range uses[user] {
			isShared := strings.Contains(used, "/") || used == "env.go"
			if !isShared && commandOf(used) != commandOf(user) && !slices.Contains(runs[commandOf(user)], commandOf(used)) {
				t.Errorf("plugin/%s uses %s of %s: move that to a package below plugin", user, name, used)
			}
		}
	}
}

// A second writer would soon differ from the first, and so would the answers of the commands.
func TestOnlyTheDraftWritesScenarios(t *testing.T) {
	t.Parallel()
	writes := regexp.MustCompile(`scenario\.DecodeTree|: scenario\.Kind\b|kind: Scenario|nodePools: `)
	var writers []string
	err := filepath.WalkDir("../../plugin", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		if writes.Match(text) {
			writers = append(writers, filepath.Dir(path))
		}
		return err
	})
	if writers = slices.Compact(writers); err != nil || !slices.Equal(writers, []string{"../../plugin/capture/draft"}) {
		t.Errorf("scenarios are written in %v (%v): fill a draft of plugin/capture/draft instead", writers, err)
	}
}
