//go:build unix

package chart

import (
	"bytes"
	"flag"
	"maps"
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
	"github.com/pullpace/pace/test/earlier"
)

var update = flag.Bool("update", false, "record the chart of the released commit again")

const recording = "testdata/" + earlier.Released + ".yaml"

// inputs returns the flags of `helm template` that are recorded. Each value that controls a permission is also null.
func inputs() []string {
	return []string{
		"--is-upgrade",
		"--set policy.mode=Shadow",
		"--set policy.mode=Enforce --is-upgrade",
		"--set policy.mode=Enforce,nodeWaves=true",
		"--set policy.mode=Off,policy.maxHold=1h,policy.placement.rebalance=false",
		"--set policy.mode=Enforce,policy.placement.rebalance=true,policy.placement.spareCopies=true",
		"--set policy.mode=Enforce,policy.pullFirst.rollouts=WhenAtRisk",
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
		"--set pacing=false",
		"--set selectors=false",
		"--set selectors=true --is-upgrade",
		"--set pauseDisruption=true",
		"--set pullFirstKubeSystem=true",
		"--set argoRollouts=true",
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

// record is what the chart of the released commit gave.
type record struct {
	// Defaults has the objects and permissions of an installation without values. Its settings are left out, because
	// they are no promise of a value.
	Defaults []string `json:"defaults"`
	// Effects has each input.
	Effects map[string]effect `json:"effects"`
}

// effect is how the facts of an input differ from those without values.
type effect struct {
	Adds    []string `json:"adds,omitempty"`
	Removes []string `json:"removes,omitempty"`
}

func TestEarlierValuesGiveWhatTheyGave(t *testing.T) {
	today := renderer{helm: helm(t), chart: t.TempDir()}
	if err := os.CopyFS(today.chart, manifests.Files()); err != nil {
		t.Fatal(err)
	}
	if *update {
		write(t, today.helm)
	}
	released := read(t)
	// The product may need new permissions. Only those that a value controls are compared.
	unconditional := today.render(t, withholding)
	inputsOf := map[string][]string{}
	for _, input := range append(inputs(), "") {
		effect, recorded := released.Effects[input]
		if !recorded {
			t.Fatalf("%q is not recorded: run the test with -update", input)
		}
		for _, difference := range differences(released.Defaults, effect, today.render(t, input), unconditional) {
			inputsOf[difference] = append(inputsOf[difference], input)
		}
	}
	for _, problem := range earlier.Problems("chart", slices.Sorted(maps.Keys(inputsOf))) {
		t.Error(problem)
		if affected := inputsOf[strings.TrimPrefix(problem, "chart: ")]; affected != nil {
			t.Logf("that is so for %d inputs, such as %q", len(affected), affected[0])
		}
	}
}

// differences compares today's facts of an input with the recorded ones.
func differences(defaults []string, e effect, now, unconditional sets.Set[string]) []string {
	then := sets.New(defaults...).Insert(e.Adds...).Delete(e.Removes...)
	var all []string
	add := func(how string, facts sets.Set[string]) {
		for _, fact := range sets.List(facts) {
			all = append(all, how+": "+fact)
		}
	}
	// The product may also stop needing a permission, unless a value asked for it.
	promised := only(then, objectFact).Insert(e.Adds...)
	add("is missing", promised.Difference(now))
	add("is no longer left out", now.Intersection(sets.New(e.Removes...)))
	add("is newly granted", only(now, permissionFact).Difference(then).Difference(unconditional).Delete(e.Removes...))
	return all
}

func TestEachKindOfDifferenceIsFound(t *testing.T) {
	t.Parallel()
	defaults := []string{"object A", "object B", "permission old"}
	recorded := effect{Adds: []string{"setting C"}, Removes: []string{"object B"}}
	now := sets.New("object B", "object new", "permission old", "permission new", "permission always", "setting new")
	want := []string{
		"is missing: object A",
		"is missing: setting C",
		"is no longer left out: object B",
		"is newly granted: permission new",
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

func (r renderer) render(t *testing.T, input string) sets.Set[string] {
	t.Helper()
	args := append([]string{"template", "pace", r.chart, "--namespace", "pullpace-system"}, strings.Fields(input)...)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), r.helm, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("rendering %q: %v\n%s", input, err, &stderr)
	}
	facts, err := factsOf(string(out))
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

func read(t *testing.T) record {
	t.Helper()
	var r record
	text, err := os.ReadFile(recording)
	if err == nil {
		err = yaml.UnmarshalStrict(text, &r)
	}
	if err != nil || len(r.Effects) == 0 {
		t.Fatalf("%s has no record: %v", recording, err)
	}
	return r
}

// write records the chart of the released commit.
func write(t *testing.T, helm string) {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join(dir, "chart.tar")
	for _, command := range [][]string{{"git", "-C", "../../..", "archive", "-o", archive, earlier.Released, "manifests"}, {"tar", "-xf", archive, "-C", dir}} {
		if out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("taking %s from the history: %v\n%s", earlier.Released, err, out)
		}
	}
	released := renderer{helm: helm, chart: filepath.Join(dir, "manifests")}
	defaults := released.render(t, "")
	r := record{Defaults: sets.List(defaults.Difference(only(defaults, settingFact))), Effects: map[string]effect{"": {}}}
	for _, input := range inputs() {
		facts := released.render(t, input)
		r.Effects[input] = effect{Adds: sets.List(facts.Difference(defaults)), Removes: sets.List(defaults.Difference(facts))}
	}
	text, err := yaml.Marshal(r)
	if err == nil {
		err = os.WriteFile(recording, text, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}
