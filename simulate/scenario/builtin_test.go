package scenario_test

import (
	"bytes"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate/scenario"
)

func stories(t *testing.T) []scenario.Story {
	t.Helper()
	all, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func decoded(t *testing.T, data []byte) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStoriesAreToldAndHaveGoals(t *testing.T) {
	t.Parallel()
	all := stories(t)
	if len(all) < 10 {
		t.Fatalf("%d stories are built in, want the nine that operators know and a game day", len(all))
	}
	for _, story := range all {
		if file, err := os.ReadFile("builtin/" + story.Name + ".yaml"); err != nil || !bytes.Equal(file, story.YAML) {
			t.Errorf("the file of %s has another name: %v", story.Name, err)
		}
		s := decoded(t, story.YAML)
		if len(s.Spec.Goals) == 0 || story.Story == "" {
			t.Errorf("%s has %d goals and the story %q, want both", story.Name, len(s.Spec.Goals), story.Story)
		}
	}
}

// TestStoriesUseEveryFaultAndEntry makes sure that each kind of event has an example.
func TestStoriesUseEveryFaultAndEntry(t *testing.T) {
	t.Parallel()
	used := map[string]bool{}
	modes := map[string]bool{}
	for _, story := range stories(t) {
		spec := decoded(t, story.YAML).Spec
		for _, v := range spec.Variants() {
			for _, e := range v.Spec.Timeline {
				mark(used, e)
			}
		}
		for _, f := range spec.Faults {
			mark(used, f)
			if f.Outage != nil {
				modes[string(f.Outage.Mode)] = true
			}
			if f.HeaderLies != nil {
				modes[string(f.HeaderLies.Mode)] = true
			}
		}
		for _, p := range spec.Policies {
			mark(used, p)
		}
	}
	for _, kind := range []reflect.Type{reflect.TypeFor[scenario.Entry](), reflect.TypeFor[scenario.Fault](), reflect.TypeFor[scenario.Policy]()} {
		for f := range kind.Fields() {
			if f.Type.Kind() == reflect.Pointer && !used[f.Name] {
				t.Errorf("no story has a %s", f.Name)
			}
		}
	}
	for _, mode := range []string{"Timeout", "Reset", "503", "HeadOnly429", "Slow", "Offset", "Stuck", "Missing"} {
		if !modes[mode] {
			t.Errorf("no story has the mode %s", mode)
		}
	}
}

// mark notes which pointers of a struct are set.
func mark(used map[string]bool, entry any) {
	v := reflect.ValueOf(entry)
	for i := range v.NumField() {
		if f := v.Field(i); f.Kind() == reflect.Pointer && !f.IsNil() {
			used[v.Type().Field(i).Name] = true
		}
	}
}

// Users' scripts select these names with --policy and --path.
func TestStoriesKeepTheirNames(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{}
	for _, story := range stories(t) {
		files[story.Name] = story.YAML
	}
	offered, err := os.ReadFile("testdata/builtin-names.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(offered)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		words := strings.Split(strings.TrimSpace(line), ", ")
		for _, name := range words[2:] {
			path := words[1] + "[" + name + "]"
			if got, err := scenario.At(files[words[0]], path+".name"); got != name {
				t.Errorf("%s has lost %s: %v", words[0], path, err)
			}
		}
	}
}
