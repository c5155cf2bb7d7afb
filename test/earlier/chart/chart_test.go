//go:build unix

package chart

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/test/cluster/binaries"
)

var update = flag.Bool("update", false, "record the charts of the earlier commits again")

// inputs returns the flags of `helm template` that are recorded. Each value that controls a permission is also null.
func inputs() []string {
	return []string{
		"--is-upgrade",
		"--set mode=Shadow",
		"--set mode=Enforce --is-upgrade",
		"--set mode=Enforce,nodeWaves=true",
		"--set policy.mode=Off,policy.maxHold=1h,policy.placement.rebalance=false",
		"--set policy.mode=Enforce,mode=Shadow --is-upgrade",
		"--set image=r.example/pacer:v2,imagePullSecrets[0].name=corp",
		"--set imageRegistry=r.example/mirror/",
		"--set egress.httpsProxy=http://proxy.example:3128,egress.noProxy=.a.example",
		"--set trace=64Mi",
		"--set controller.replicas=3,controller.resources.limits.memory=2Gi,controller.pod.nodeSelector.pool=infra",
		"--set failsafe.replicas=2,failsafe.pod.priorityClassName=high",
		"--set controller.verbosity=2,controller.podLabels.team=infra,controller.podAnnotations.a=b,controller.ports.metrics=9402",
		"--set webhook.hostNetwork=true,webhook.port=10260",
		"--set monitoring.podMonitors=true,monitoring.rules=true,monitoring.dashboard=true,monitoring.labels.release=prometheus",
		"--set monitoring.podMonitors=true,metrics.secure=true,metrics.tokenSecret=scrape",
		"--set networkPolicy.enabled=true,networkPolicy.metricsFrom[0].ipBlock.cidr=10.0.0.0/8",
		"--set namespace.create=false",
		"--set crds.install=false",
		"--set crds.keep=false",
		"--set evictions=false",
		"--set evictions=null",
		"--set evictions=null --is-upgrade",
		"--set prePulls=false",
		"--set prePulls=null",
		"--set prePulls=null --is-upgrade",
		"--set registries=false",
		"--set registries=true --is-upgrade",
		"--set registries=null",
		"--set registries=null --is-upgrade",
		"--set nodeWaves=true",
		"--set nodeWaves=null",
		"--set nodeWaves=null --is-upgrade",
		"--set metrics.readers[0].kind=Group,metrics.readers[0].name=monitoring",
		"--set metrics.readers=null",
		"--set metrics=null",
		"--set rbac.viewers[0].kind=Group,rbac.viewers[0].name=platform",
		"--set-json rbac.viewers=[]",
		"--set rbac.viewers=null",
		"--set rbac=null",
	}
}

// withholding takes away every permission that a value controls.
const withholding = "--set evictions=false,prePulls=false,registries=false,nodeWaves=false --set-json rbac.viewers=[]"

// record is what the chart of one commit gave.
type record struct {
	// Defaults has the objects and permissions of an installation without values. Its settings are left out, because
	// they are no promise of a value.
	Defaults []string `json:"defaults"`
	// Effects has each input that the chart accepted.
	Effects map[string]effect `json:"effects"`
}

// effect is how the facts of an input differ from those without values.
type effect struct {
	Adds    []string `json:"adds,omitempty"`
	Removes []string `json:"removes,omitempty"`
}

// excused reports whether today's chart may differ from that of a commit in a fact, because the recorded commits
// disagree about it and only one can be followed. No input sets pullFirst or spareCopies, which have other defaults in a new
// installation.
func excused(commit, input, fact string) bool {
	if !strings.Contains(input, "--is-upgrade") {
		return strings.HasSuffix(fact, `.spec.pullFirst.rollouts="WhenAtRisk"`) || strings.HasSuffix(fact, `.spec.placement.spareCopies="true"`)
	}
	switch commit {
	case "0996a1be": // an upgrade leaves the namespace alone, and Helm keeps it
		return strings.Contains(fact, "Namespace/pullpace-system")
	case "715aefe1": // it granted the permission to create PullBudgets in an upgrade that did not ask for it
		ofRegistries := strings.HasSuffix(fact, "/pacer-registries") || strings.HasSuffix(fact, " pullbudgets.pullpace.dev")
		return ofRegistries && !strings.Contains(input, "registries=true")
	}
	return false
}

// isSharedWithFailsafe reports whether a fact is a permission that was added since: the failsafe's, to delete a gated
// pod whose release is rejected. Only values that already let the controller evict and delete pods may grant it.
func isSharedWithFailsafe(fact string, now sets.Set[string]) bool {
	return fact == permissionFact+"ServiceAccount/pacer-failsafe may delete pods" &&
		now.HasAll(permissionFact+"ServiceAccount/pacer may delete pods", permissionFact+"ServiceAccount/pacer may create pods/eviction")
}

// readsSelectors reports whether a fact is one of the permissions with which pre-pull pods avoid selectors. Only a new installation
// that may create pods gets them.
func readsSelectors(input, fact string, now sets.Set[string]) bool {
	const may = permissionFact + "ServiceAccount/pacer may "
	return (fact == may+"list services" || fact == may+"list poddisruptionbudgets.policy") && now.Has(may+"create pods") &&
		!strings.Contains(input, "--is-upgrade")
}

func TestEarlierValuesGiveWhatTheyGave(t *testing.T) {
	files, err := filepath.Glob("testdata/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("the records are %v: %v", files, err)
	}
	today := renderer{helm: helm(t), chart: t.TempDir()}
	if err := os.CopyFS(today.chart, manifests.Files()); err != nil {
		t.Fatal(err)
	}
	// The product may need new permissions. Only those that a value controls are compared.
	unconditional := today.mustRender(t, withholding)
	records := map[string]record{}
	for _, file := range files {
		commit := strings.TrimSuffix(filepath.Base(file), ".yaml")
		if *update {
			write(t, file, today.helm, commit)
		}
		records[commit] = read(t, file)
	}
	for _, input := range append(inputs(), "") {
		t.Run(input, func(t *testing.T) {
			t.Parallel()
			now := today.mustRender(t, input)
			recorded := false
			for commit, earlier := range records {
				effect, accepted := earlier.Effects[input]
				if !accepted {
					continue
				}
				recorded = true
				for _, d := range differences(earlier.Defaults, effect, now, unconditional) {
					if !excused(commit, input, d.fact) && !isSharedWithFailsafe(d.fact, now) && !readsSelectors(input, d.fact, now) {
						t.Errorf("compared with %s, this %s: %s", commit, d.how, d.fact)
					}
				}
			}
			if !recorded {
				t.Error("no record has this input: run the test with -update")
			}
		})
	}
}

// difference is a fact in which today's chart breaks a promise.
type difference struct {
	how  string
	fact string
}

// differences compares today's facts of an input with the recorded ones.
func differences(defaults []string, e effect, now, unconditional sets.Set[string]) []difference {
	earlier := sets.New(defaults...).Insert(e.Adds...).Delete(e.Removes...)
	var all []difference
	add := func(how string, facts sets.Set[string]) {
		for _, fact := range sets.List(facts) {
			all = append(all, difference{how: how, fact: fact})
		}
	}
	// The product may also stop needing a permission, unless a value asked for it.
	promised := only(earlier, objectFact).Insert(e.Adds...)
	add("is missing", promised.Difference(now))
	add("is no longer left out", now.Intersection(sets.New(e.Removes...)))
	add("is newly granted", only(now, permissionFact).Difference(earlier).Difference(unconditional).Delete(e.Removes...))
	return all
}

func TestEachKindOfDifferenceIsFound(t *testing.T) {
	t.Parallel()
	defaults := []string{"object A", "object B", "permission old"}
	recorded := effect{Adds: []string{"setting C"}, Removes: []string{"object B"}}
	now := sets.New("object B", "object new", "permission old", "permission new", "permission always", "setting new")
	want := []difference{
		{how: "is missing", fact: "object A"},
		{how: "is missing", fact: "setting C"},
		{how: "is no longer left out", fact: "object B"},
		{how: "is newly granted", fact: "permission new"},
	}
	if got := differences(defaults, recorded, now, sets.New("permission always")); !slices.Equal(got, want) {
		t.Errorf("the differences are %v, want %v", got, want)
	}
}

// renderer runs `helm template` on a chart.
type renderer struct {
	helm  string
	chart string
}

// errRefused says that the chart does not accept an input.
var errRefused = errors.New("helm refused")

func (r renderer) render(t *testing.T, input string) (sets.Set[string], error) {
	t.Helper()
	args := append([]string{"template", "pace", r.chart, "--namespace", "pullpace-system"}, strings.Fields(input)...)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), r.helm, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		return nil, fmt.Errorf("%w %q: %s", errRefused, input, &stderr)
	}
	if err != nil {
		return nil, err
	}
	return factsOf(string(out))
}

func (r renderer) mustRender(t *testing.T, input string) sets.Set[string] {
	t.Helper()
	facts, err := r.render(t, input)
	if err != nil {
		t.Fatal(err)
	}
	return facts
}

func helm(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds Helm; make test runs it")
	}
	builder, err := binaries.New(t.Context(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	dir, err := builder.HelmOf(t.Context(), "v4")
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "helm")
}

func read(t *testing.T, file string) record {
	t.Helper()
	var r record
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.UnmarshalStrict(text, &r)
	}
	if err != nil || len(r.Effects) == 0 {
		t.Fatalf("%s has no record: %v", file, err)
	}
	return r
}

// write records the chart of a commit.
func write(t *testing.T, file, helm, commit string) {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join(dir, "chart.tar")
	for _, command := range [][]string{{"git", "-C", "../../..", "archive", "-o", archive, commit, "manifests"}, {"tar", "-xf", archive, "-C", dir}} {
		if out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("taking %s from the history: %v\n%s", commit, err, out)
		}
	}
	earlier := renderer{helm: helm, chart: filepath.Join(dir, "manifests")}
	defaults := earlier.mustRender(t, "")
	r := record{Defaults: sets.List(defaults.Difference(only(defaults, settingFact))), Effects: map[string]effect{"": {}}}
	for _, input := range inputs() {
		facts, err := earlier.render(t, input)
		if errors.Is(err, errRefused) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		r.Effects[input] = effect{Adds: sets.List(facts.Difference(defaults)), Removes: sets.List(defaults.Difference(facts))}
	}
	text, err := yaml.Marshal(r)
	if err == nil {
		err = os.WriteFile(file, text, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}
