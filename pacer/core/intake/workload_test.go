package intake

import (
	"strings"
	"testing"
)

// after returns a workload that has had these templates in turn, all made in the same second, and its current revision. The
// templates in serving still have pods.
func after(templates, serving string) (*Workload[string], *Revision[string]) {
	w := &Workload[string]{}
	known := map[string]*Revision[string]{}
	var current *Revision[string]
	for i, name := range strings.Fields(templates) {
		if current = known[name]; current == nil {
			current = &Revision[string]{Template: name, First: i + 1, Wanted: strings.Count(serving, name)}
			known[name] = current
			w.Revisions = append(w.Revisions, current)
		}
		current.Number = i + 1
		current.Returned = current.Number > current.First
	}
	return w, current
}

func TestARollbackReturnsToWhatRan(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		templates, serving string
		want               bool
	}{
		"a first rollout":                         {"v1", "", false},
		"a new template":                          {"v1 v2", "v1", false},
		"back from a held rollout":                {"v1 v2 v1", "v1 v2", true},
		"back from a complete rollout":            {"v1 v2 v1", "v2", true},
		"back, and the newer pods are gone":       {"v1 v2 v1", "", true},
		"two revisions back":                      {"v1 v2 v3 v1", "v3", true},
		"back from two rollouts at once":          {"v1 v2 v3 v1", "v2 v3", true},
		"a second attempt":                        {"v1 v2 v1 v2", "v1", false},
		"a second attempt that has some pods":     {"v1 v2 v1 v2", "v1 v2", false},
		"a second attempt, the old pods are gone": {"v1 v2 v1 v2", "", false},
		"back from a second attempt":              {"v1 v2 v1 v2 v1", "v1 v2", true},
		"a third attempt":                         {"v1 v2 v1 v2 v1 v2", "v1", false},
		"a second attempt after another failed":   {"v1 v2 v1 v3 v1 v2", "v1", false},
		"from one held rollout to an earlier one": {"v1 v2 v3 v2", "v1 v3", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := after(tc.templates, tc.serving)
			if got := w.GoesBack(r); got != tc.want {
				t.Errorf("a rollback: %t, want %t", got, tc.want)
			}
			for _, gone := range []bool{false, true} {
				if got, want := w.KeepsOldPods(r, func() bool { return gone }), gone || !tc.want; got != want {
					t.Errorf("images gone: %t. Keeps its old pods: %t, want %t", gone, got, want)
				}
			}
		})
	}
}
