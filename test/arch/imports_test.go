package arch

import (
	"slices"
	"strings"
	"testing"
)

// layer is a folder and what it may import of this module, besides its own subfolders.
type layer struct {
	folder  string
	allowed []string
	why     string
}

// layers lists every folder with code. The first that matches a package counts.
func layers() []layer {
	return []layer{
		{"pacer/core", []string{"pacer/core/registries"},
			"the decision code runs in the cluster, in the simulator and in dry runs, so it depends on none of them"},
		{"pacer/api", []string{"pacer/core"}, "the types of the API, and the only code that converts them to core"},
		{"pacer/kube/gate", []string{"pacer/api"}, "the failsafe removes gates too, and must not depend on the decision code"},
		{"pacer/kube/heartbeat", []string{"pacer/api"}, "the failsafe reads signs of life too, and must not depend on the decision code"},
		{"pacer/core/intake", []string{"pacer/core"}, "the controller and the simulator both use it, so it depends on neither"},
		{"pacer/kube", []string{"pacer/core", "pacer/api", "pacer/kube/gate", "pacer/core/intake", "pacer/kube/pulled"}, "it converts between cluster objects and core, and needs the API types that select them"},
		{"pacer/kube/pulled", nil, "it reads the Events of kubelets, for the controller and the plugin"},
		{"pacer/core/shadow", []string{"pacer/core"}, "only the engine decides, also for policies that only watch"},
		{"pacer/registry", []string{"pacer/core", "pacer/wording"}, "a probe needs a registry and no cluster"},
		{"pacer/kube/proof", []string{"pacer/api"}, "the controller and the plugin share it, and no decision depends on it"},
		{"pacer/probe", []string{"pacer/core", "pacer/registry", "pacer/wording"}, "the pod that asks from an egress group needs only the registry, not what is paced"},
		{"pacer/failsafe", []string{"pacer/api", "pacer/kube/gate", "pacer/kube/heartbeat"},
			"it starts pods when the controller is gone, perhaps because the decision code is broken, so it must not depend on that"},
		{"pacer/controller/dryrun", []string{"pacer/api", "pacer/kube"}, "the webhook and the controller both ask what a replacement will be"},
		{"pacer/controller/access", nil, "the API server decides who may read an endpoint, whatever that serves"},
		{"pacer/controller/tape", []string{"pacer/core"}, "it records calls of the engine, whoever makes them"},
		{"pacer/controller/metrics", []string{"pacer/core", "pacer/api", "pacer/kube", "pacer/kube/proof", "pacer/core/shadow"}, "all that count things import it, so it imports none of them"},
		{"pacer/controller/readings", []string{"pacer/core", "pacer/api", "pacer/kube", "pacer/probe", "pacer/registry"}, "the controller tells it what to ask"},
		{"pacer/controller/status", []string{"pacer/core", "pacer/api", "pacer/kube/gate", "pacer/controller/access", "pacer/kube", "pacer/controller/metrics", "pacer/kube/proof", "pacer/core/shadow", "pacer/wording"},
			"the controller hands it the result of a turn to write down"},
		{"pacer/controller/webhook", []string{"pacer/core", "pacer/api", "pacer/kube/gate", "pacer/kube/heartbeat", "pacer/core/intake", "pacer/controller/dryrun", "pacer/kube", "pacer/kube/proof", "pacer/controller/recreate", "pacer/wording"},
			"every replica answers admission, also those that take no turns"},
		{"pacer/controller/recreate", []string{"pacer/api", "pacer/kube/gate", "pacer/kube"}, "the webhook and the controller both write the ReplicaSets of a held Recreate Deployment"},
		{"pacer/controller/prepull", []string{"pacer/core", "pacer/api", "pacer/kube/gate", "pacer/core/intake", "pacer/kube", "pacer/wording"}, "it pulls images with pods, which the engine starts like all others"},
		{"pacer/controller/argo", []string{"pacer/core", "pacer/core/intake", "pacer/kube", "pacer/wording"}, "every replica answers for steps of Rollouts, from the result of the last turn"},
		{"pacer/wording", []string{"pacer/core"}, "it makes texts from Reasons and holds, without cluster objects"},
		{"pacer/controller", []string{"pacer", "pacer/kube"}, "it puts all parts of the controller together"},
		{"pacer", []string{"pacer/controller", "pacer/failsafe", "pacer/probe", "pacer/registry"}, "it starts the parts that run in a cluster, and the plugin brings it there"},
		{"simulate/kernel", nil, "it is an event queue and needs no registries"},
		{"simulate/report", nil, "scenarios and the plugin both use it, so it depends on neither"},
		{"simulate/search", []string{"simulate/report"}, "it varies a scenario, and its caller runs it"},
		{"simulate", []string{"pacer/core", "pacer/api", "pacer/core/intake", "pacer/pullfirst"}, "the simulator uses the same engine as the controller, and no cluster"},
		{"plugin/view", []string{"simulate/report", "simulate/search", "pacer/core", "pacer/kube/heartbeat", "pacer/wording"},
			"a view turns a model into text: results of simulations are models, and signs of life and times read as in the controller"},
		{"plugin", []string{"simulate", "pacer/core", "pacer/kube", "pacer/kube/pulled", "pacer/api", "pacer/kube/gate", "pacer/registry", "pacer/kube/proof", "pacer/wording", "manifests", "docs"},
			"the plugin talks to the API server, not to the controller's code"},
		{"release", []string{"plugin", "manifests"}, "a release is built from the sources, with the manifests that the plugin installs"},
		{"cmd", []string{"plugin", "pacer"}, "commands only put packages together"},
		{"pacer/pullfirst", []string{"pacer/core", "pacer/api", "pacer/core/intake"}, "the controller and the simulator both use it, so it depends on neither"},
		{"pacer/kube/imagecheck", []string{"pacer/core", "pacer/api", "pacer/registry", "pacer/wording", "pacer/kube"}, "the controller and the plugin both check images, so it depends on neither"},
		{"simulate/declare", []string{"pacer/core", "pacer/api"}, "the simulator and the plugin both use it, so it depends on neither"},
		{"pacer/kube/marks", []string{"pacer/api", "pacer/kube/gate"}, "the webhook, the controller, the failsafe and the plugin all write the marks of kept pods"},
		{"internal", nil, "every program may use these packages, so they depend on none"},
		{"manifests", nil, "embedded files"},
		{"docs", []string{"pacer", "plugin", "simulate", "manifests"}, "programs embed some pages, and tests run the examples in others"},
		{"test", []string{"pacer/kube", "cmd", "plugin", "pacer", "simulate", "manifests", "release", "docs"}, "tests may use everything"},
	}
}

// planned are folders that need not exist yet.
var planned = []string{"pacer/failsafe", "pacer/controller", "simulate"}

func layerOf(folder string) (layer, bool) {
	for _, l := range layers() {
		if within(folder, l.folder) {
			return l, true
		}
	}
	return layer{}, false
}

func TestPackagesImportOnlyWhatTheirLayerMay(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, p := range load(t) {
		l, ok := layerOf(p.folder())
		if !ok {
			t.Errorf("%s is in no layer: add it to the table with a reason", p.folder())
			continue
		}
		seen[l.folder] = true
		for _, path := range p.Imports {
			folder, internal := strings.CutPrefix(path, module+"/")
			if within(folder, "internal") && !within(folder, "pacer/kube") && !within(p.folder(), pureFolders...) {
				continue
			}
			if internal && !within(folder, append(l.allowed, l.folder)...) {
				t.Errorf("%s imports %s, but %s may import %v only: %s", p.folder(), folder, l.folder, l.allowed, l.why)
			}
		}
	}
	for _, l := range layers() {
		if !seen[l.folder] && !slices.Contains(planned, l.folder) {
			t.Errorf("no package is in layer %s: the rule guards nothing", l.folder)
		}
	}
}

// pureImports are the packages of the standard library that the decision code and the simulator's kernel may import.
// None does I/O or blocks. TestDecisionCodeIsPure checks that they do not read the clock with package time.
var pureImports = []string{
	"bytes", "cmp", "container/heap", "encoding/json", "errors", "fmt", "iter", "maps", "math", "math/bits", "math/rand/v2",
	"net/netip", "regexp", "slices", "strconv", "strings", "time",
}

// pureFolders must be pure: no I/O, no clock, no goroutines, no globals.
var pureFolders = []string{"pacer/core", "pacer/core/intake", "pacer/pullfirst", "pacer/core/registries", "pacer/core/shadow", "simulate/kernel", "simulate/identify", "simulate/limiter", "simulate/model", "simulate/policy"}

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
		{path: module + "/internal/registries", folders: []string{"pacer/registry", "pacer/probe", "pacer/controller/readings"}, why: "a new alias must never widen where credentials go"},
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
		if !exists && !slices.Contains(planned, folder) {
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
