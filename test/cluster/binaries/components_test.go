//go:build unix

package binaries

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

func readModule(t *testing.T, module string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", "modules", module, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestEveryComponentIsPinnedAsATool(t *testing.T) {
	t.Parallel()
	for _, c := range slices.Concat(components(), oldest(), helm("v3"), helm("v4"), promtool(), autoscaler(), argo(), spegel()) {
		line := regexp.MustCompile(`(?m)^(tool )?\s*` + regexp.QuoteMeta(c.pkg) + "$")
		if !line.MatchString(readModule(t, c.module)) {
			t.Errorf("module %s has no tool line for %s", c.module, c.pkg)
		}
	}
}

func TestStampedVersionIsTheOneBuilt(t *testing.T) {
	t.Parallel()
	for module, version := range map[string]string{"cluster": kubernetesVersion, "oldest": oldestKubernetes} {
		if !regexp.MustCompile(`k8s.io/kubernetes ` + regexp.QuoteMeta(version) + `\s`).MatchString(readModule(t, module)) {
			t.Errorf("module %s does not require k8s.io/kubernetes %s", module, version)
		}
	}
}

func TestMissingNamesWhatIsNotBuilt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if got, want := len(missing(components(), dir)), len(components()); got != want {
		t.Errorf("an empty folder lacks %d components, want %d", got, want)
	}
	for _, c := range components()[1:] {
		if err := os.WriteFile(filepath.Join(dir, c.name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if got := missing(components(), dir); len(got) != 1 || got[0] != components()[0] {
		t.Errorf("a folder without %s lacks %v", components()[0].name, got)
	}
}

// Shared packages are compiled once only if both modules use the same version.
func TestTheMainModuleAndTheClusterShareTheirVersions(t *testing.T) {
	t.Parallel()
	for _, module := range []string{"cluster", "helm", "karpenter", "kwok", "../../upstream"} {
		checkSharedVersions(t, module)
	}
}

func checkSharedVersions(t *testing.T, module string) {
	t.Helper()
	content, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	// If a module appears twice, the last line counts: replacements come after requirements.
	line := regexp.MustCompile(`(?m)^(?:require |replace )?\t?(?:\S+ => )?(\S+) (v\S+)`)
	versions := map[string]string{}
	for _, found := range line.FindAllStringSubmatch(readModule(t, module), -1) {
		versions[found[1]] = found[2]
	}
	shared := 0
	for _, found := range line.FindAllStringSubmatch(string(content), -1) {
		theirs, both := versions[found[1]]
		// containerd needs a newer version, and few packages use it.
		if !both || found[1] == "github.com/sirupsen/logrus" {
			continue
		}
		shared++
		if theirs != found[2] {
			t.Errorf("%s is %s in the main module and %s in the module %s: replace it there", found[1], found[2], theirs, module)
		}
	}
	if shared < 50 {
		t.Errorf("the main module and %s share %d others: are their files read right?", module, shared)
	}
}
