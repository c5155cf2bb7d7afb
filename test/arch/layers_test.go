package arch

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers returns the rows of the table on the architecture page, from top to bottom. A package may import its own folder, and the
// rows below it.
func layers(t *testing.T) (rows [][]string) {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root(), "docs/contributing/architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Layers\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, row := range regexp.MustCompile("(?m)^\\| `(.*?)` \\|").FindAllStringSubmatch(section, -1) {
		rows = append(rows, strings.Split(row[1], "`, `"))
	}
	return rows
}

// layerOf returns the folder of the table that has a package, and its row. plugin and pacer stand only for the package of that name.
func layerOf(rows [][]string, folder string) (layer string, row int) {
	for row, layers := range rows {
		for _, layer := range layers {
			if folder == layer || within(folder, layer) && layer != "plugin" && layer != "pacer" {
				return layer, row
			}
		}
	}
	return "", -1
}

// ownImports returns the folders of this module that a package imports.
func ownImports(p goPackage) (folders []string) {
	for _, path := range p.Imports {
		if folder, isOwn := strings.CutPrefix(path, module+"/"); isOwn {
			folders = append(folders, folder)
		}
	}
	return folders
}

func TestImportsGoDownTheLayers(t *testing.T) {
	t.Parallel()
	rows := layers(t)
	used := map[string]bool{}
	for _, p := range load(t) {
		layer, row := layerOf(rows, p.folder())
		if layer == "" {
			t.Errorf("%s is in no layer of the architecture page", p.folder())
			continue
		}
		used[layer] = true
		for _, folder := range ownImports(p) {
			if imported, importedRow := layerOf(rows, folder); imported != layer && importedRow <= row {
				t.Errorf("%s imports %s, but %s is not below %s", p.folder(), folder, imported, layer)
			}
		}
	}
	for _, layer := range slices.Concat(rows...) {
		if !used[layer] {
			t.Errorf("no package is in the layer %s", layer)
		}
	}
}

// limit allows a folder fewer imports than its layer does.
type limit struct {
	folder  string
	allowed []string
	why     string
}

func limits() []limit {
	marks := []string{"pacer/api", "pacer/text", "pacer/kube/gate", "pacer/kube/heartbeat", "pacer/kube/marks", "pacer/kube/refusal"}
	const failsafe = "the failsafe releases pods when the controller is gone, perhaps because the decision code is broken"
	belowController := []string{"pacer/kube", "pacer/registry", "pacer/wording", "pacer/pullfirst", "pacer/api", "pacer/core", "pacer/text"}
	return []limit{
		{"pacer/failsafe", marks, failsafe},
		{"pacer/kube/gate", marks, failsafe},
		{"pacer/kube/heartbeat", marks, failsafe},
		{"pacer/kube/marks", marks, failsafe},
		{"pacer/probe", []string{"pacer/registry", "pacer/wording", "pacer/core", "pacer/text"}, "a probe needs a registry and no cluster"},
		{"simulate", []string{"pacer/pullfirst", "pacer/api", "pacer/core", "pacer/text"}, "the simulator shares the decision code, and needs no cluster"},
		{"simulate/kernel", nil, "it is an event queue"},
		{"simulate/report", []string{"pacer/text"}, "scenarios and the plugin both use it"},
		{"simulate/search", []string{"simulate/report"}, "it varies a scenario, and its caller runs it"},
		{"plugin", append(belowController, "simulate", "manifests", "docs"), "the plugin talks to the API server, and not to the controller's code"},
		{"plugin/view", []string{"plugin/lists", "simulate/report", "simulate/search", "pacer/kube/heartbeat", "pacer/wording", "pacer/core", "pacer/text"},
			"a view only turns a model into text"},
	}
}

func TestSomeFoldersImportLessThanTheirLayerMay(t *testing.T) {
	t.Parallel()
	for _, l := range limits() {
		packages := slices.DeleteFunc(slices.Clone(load(t)), func(p goPackage) bool { return !within(p.folder(), l.folder) })
		if len(packages) == 0 {
			t.Errorf("%s has no package, so its rule guards nothing", l.folder)
		}
		for _, p := range packages {
			for _, folder := range ownImports(p) {
				if !within(folder, l.folder) && !within(folder, l.allowed...) {
					t.Errorf("%s imports %s, but may import only %v: %s", p.folder(), folder, l.allowed, l.why)
				}
			}
		}
	}
}

// Go names may change in any version, so a former name is removed and not marked.
func TestNothingIsDeprecated(t *testing.T) {
	t.Parallel()
	deprecation := regexp.MustCompile(`(?m)^Deprecated\b`)
	for _, p := range load(t) {
		for _, s := range parse(t, p) {
			for _, comment := range s.file.Comments {
				if deprecation.MatchString(comment.Text()) {
					t.Errorf("%s: remove what is deprecated, and give the upgrade step in the changelog", s.position(comment))
				}
			}
		}
	}
}
