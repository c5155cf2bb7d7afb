package arch

import (
	"slices"
	"strings"
	"testing"
)

// pureImports are the packages of the standard library that the decision code and the simulator's kernel may import.
// None does I/O or blocks. TestDecisionCodeIsPure checks that they do not read the clock with package time.
var pureImports = []string{
	"bytes", "cmp", "container/heap", "encoding/json", "errors", "fmt", "iter", "maps", "math", "math/bits", "math/rand/v2",
	"net/netip", "regexp", "slices", "strconv", "strings", "time",
}

// pureFolders must be pure: no I/O, no clock, no goroutines, no globals.
var pureFolders = []string{"pacer/core", "pacer/pullfirst", "simulate/kernel", "simulate/identify", "simulate/limiter", "simulate/model", "simulate/policy"}

// modelImports are further packages for the simulator, which needs hashes of its event logs.
var modelImports = []string{"crypto/sha256", "encoding/binary", "encoding/hex", "hash"}

func TestCoreImportsOnlyPureStandardPackages(t *testing.T) {
	t.Parallel()
	checked := 0
	for _, p := range load(t) {
		if !within(p.folder(), pureFolders...) || testOnly(p) {
			continue
		}
		checked++
		for _, path := range p.Imports {
			if strings.HasPrefix(path, module+"/") || slices.Contains(pureImports, path) {
				continue
			}
			if within(p.folder(), "simulate") && slices.Contains(modelImports, path) {
				continue
			}
			t.Errorf("%s imports %q: it may do no I/O, read no clock and depend on nobody, so that the same events give the same decisions everywhere; allowed are %v",
				p.folder(), path, pureImports)
		}
	}
	if checked < 4 {
		t.Errorf("%d pure packages were checked, want core, quota, feedback and engine at least", checked)
	}
}

// testOnly reports whether a package is only for tests, such as kubetest.
func testOnly(p goPackage) bool { return strings.HasSuffix(p.Name, "test") }

// ban forbids to import a package.
type ban struct {
	path    string
	folders []string // none: the whole module
	except  []string
	// tests: the ban is also for test files.
	tests bool
	why   string
}

func bans() []ban {
	return []ban{
		{path: "testing", except: []string{"test", "docs"}, why: "a program must not carry the flags of the test binary"},
		{path: "log", except: []string{"test", "cmd/kubectl-pace"}, why: "it is a global, which only main may mute; code logs through logr from its context"},
		{path: "math/rand", tests: true, why: "it is seeded globally; math/rand/v2 with a source of its own repeats"},
		{path: "io/ioutil", tests: true, why: "os and io have it all"},
		{path: "net/http/pprof", why: "it registers itself on a global mux"},
		{path: "expvar", why: "it registers itself on a global mux"},
		{path: module + "/pacer/core/registries", folders: []string{"pacer/registry", "pacer/probe", "pacer/controller/readings"}, why: "a new alias must never widen where credentials go"},
		{path: "k8s.io/client-go/kubernetes", folders: []string{"plugin/view", "simulate"}, why: "views and the simulator need no cluster"},
		{path: "k8s.io/api/core/v1", folders: []string{"plugin/view", "pacer/registry", "simulate"}, why: "only pacer/kube and those that act on objects know them"},
	}
}

func (b ban) covers(folder string) bool {
	return (len(b.folders) == 0 || within(folder, b.folders...)) && !within(folder, b.except...)
}

func TestBannedPackagesAreNotImported(t *testing.T) {
	t.Parallel()
	for _, p := range load(t) {
		for _, b := range bans() {
			imports := p.Imports
			if b.tests {
				imports = slices.Concat(imports, p.TestImports, p.XTestImports)
			}
			allowed := b.path == "testing" && testOnly(p) || !b.covers(p.folder())
			if !allowed && slices.Contains(imports, b.path) {
				t.Errorf("%s imports %q: %s", p.folder(), b.path, b.why)
			}
		}
	}
}

// A ban with a mistyped name would forbid nothing.
func TestBannedPackagesExist(t *testing.T) {
	t.Parallel()
	var paths []string
	for _, b := range bans() {
		paths = append(paths, b.path)
	}
	paths = append(paths, pureImports...)
	paths = append(paths, modelImports...)
	pkgs, err := list(append([]string{"-e"}, paths...)...)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	for _, p := range pkgs {
		found[p.ImportPath] = p.Dir != ""
	}
	for _, path := range paths {
		if !found[path] {
			t.Errorf("%q is in a rule, but there is no such package", path)
		}
	}
	for _, folder := range bannedFolders() {
		exists := slices.ContainsFunc(load(t), func(p goPackage) bool { return within(p.folder(), folder) })
		if !exists {
			t.Errorf("%s is in a rule, but there is no such folder", folder)
		}
	}
}

func bannedFolders() []string {
	var out []string
	for _, b := range bans() {
		out = append(out, b.folders...)
	}
	return out
}

func TestOnlyTheEnvUsesOS(t *testing.T) {
	t.Parallel()
	users := map[string]bool{}
	for _, p := range load(t) {
		if !within(p.folder(), "plugin") {
			continue
		}
		for _, s := range parse(t, p) {
			for _, imp := range s.file.Imports {
				if imp.Path.Value == `"os"` {
					users[s.name] = true
				}
			}
		}
	}
	if !users["plugin/env.go"] {
		t.Error("plugin/env.go does not use os: the rule guards nothing")
	}
	delete(users, "plugin/env.go")
	for name := range users {
		t.Errorf("%s imports os: only the Env of the plugin touches the machine, so that commands are tested whole", name)
	}
}
