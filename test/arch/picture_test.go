package arch

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "draw the picture in docs/contributing/architecture.md anew")

const architecturePage = "../../docs/contributing/architecture.md"

// boxName returns the box of a package in the picture. Empty: it has none.
func boxName(folder string) string {
	switch {
	case folder == "pacer/core":
		return ""
	case within(folder, "pacer/kube", "pacer/kube/internal", "pacer/kube/kubetest"):
		return ""
	case within(folder, "pacer/kube"):
		return folder
	case within(folder, "pacer/core"):
		return strings.TrimPrefix(folder, "pacer/")
	case within(folder, "pacer"):
		return strings.Split(folder, "/")[1]
	case within(folder, "simulate", "plugin"):
		return strings.Split(folder, "/")[0]
	}
	return ""
}

// picture draws an arrow for each import. It leaves out arrows that follow from others: with a --> b --> c there is no
// a --> c.
func picture(packages []goPackage) string {
	imports := map[string]map[string]bool{}
	for _, p := range packages {
		from := boxName(p.folder())
		if from == "" {
			continue
		}
		if imports[from] == nil {
			imports[from] = map[string]bool{}
		}
		for _, path := range p.Imports {
			folder, internal := strings.CutPrefix(path, module+"/")
			if to := boxName(folder); internal && to != "" && to != from {
				imports[from][to] = true
			}
		}
	}
	var reaches func(from, to string) bool
	reaches = func(from, to string) bool {
		return from == to || slices.ContainsFunc(slices.Collect(maps.Keys(imports[from])), func(next string) bool { return reaches(next, to) })
	}
	var b strings.Builder
	b.WriteString("```mermaid\nflowchart TD\n")
	for _, from := range slices.Sorted(maps.Keys(imports)) {
		for _, to := range slices.Sorted(maps.Keys(imports[from])) {
			if !slices.ContainsFunc(slices.Collect(maps.Keys(imports[from])), func(next string) bool { return next != to && reaches(next, to) }) {
				fmt.Fprintf(&b, "  %s --> %s\n", path.Base(from), path.Base(to))
			}
		}
	}
	b.WriteString("```\n")
	return b.String()
}

// The last picture in docs/contributing/architecture.md is drawn from the code.
func TestThePictureShowsTheImports(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(architecturePage)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(text), "<!-- drawn from the imports by test/arch -->\n")
	drawn, after, found := strings.Cut(rest, "\n```\n")
	if !found {
		t.Fatalf("%s has no picture of the imports", architecturePage)
	}
	want := picture(load(t))
	if *update {
		page := before + "<!-- drawn from the imports by test/arch -->\n" + want + after
		if err := os.WriteFile(architecturePage, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, drawn+"\n```\n"); diff != "" {
		t.Errorf("%s is not current; run go test ./test/arch -update (-want +got):\n%s", architecturePage, diff)
	}
}
