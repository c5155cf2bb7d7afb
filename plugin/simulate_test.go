package plugin

import (
	"encoding/json"
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// wave has 20 pods on 20 cold nodes, and a limit of 10 pulls a minute.
const wave = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: wave}
spec:
  horizon: 1h
  registries: [{name: hub, host: docker.io, limiters: [{type: FixedWindow, limit: 10, window: 1m}]}]
  egress: [{name: nat}]
  nodePools: [{name: general, nodes: 20, egress: nat, podsPerNode: 1}]
  images: [{name: app, registry: hub, layers: [{digest: app, size: 1Mi}]}]
  workloads: [{name: web, image: app, replicas: 20, cold: true}]
  policies: [{name: none, unpaced: {}}, {name: two, fixedParallelism: {nodes: 2}}]
  goals:
  - {policy: none, metric: unfinishedPods, op: "==", value: 0}
  - {policy: two, metric: throttled, op: ">=", value: 0}
`

// simulateHarness has scenario files, and a cluster that no command may ask.
func simulateHarness(t *testing.T, files map[string]string) *harness {
	t.Helper()
	h := newHarness(t, interceptor.Funcs{})
	h.env.Connect = nil
	h.env.ReadFile = func(name string) ([]byte, error) {
		if text, ok := files[name]; ok {
			return []byte(text), nil
		}
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return h
}

func TestSimulate(t *testing.T) {
	t.Parallel()
	missed := strings.Replace(wave, `metric: throttled, op: ">="`, `metric: throttled, op: "<"`, 1)
	files := map[string]string{"wave.yaml": wave, "missed.yaml": missed, "wrong.yaml": strings.Replace(wave, "limit: 10", "limits: 10", 1),
		"worse.yaml": strings.Replace(wave, "horizon: 1h", "horizon: 60", 1)}
	for name, tc := range map[string]struct {
		args  []string
		code  int
		words []string
		not   string
	}{
		"goals are met":       {[]string{"wave.yaml"}, ExitOK, []string{"wave: all 2 goals are met", "REMEDY", "no change", "policy two", "Docker Hub allows 10 pulls a minute", "next", "kubectl pace simulate wave.yaml --html"}, "sha256"},
		"a goal is missed":    {[]string{"missed.yaml"}, ExitHold, []string{"1 of 2 goals missed", "MISSED", "kubectl pace simulate solve missed.yaml --policy two --path 'registries[hub].limiters[0].limit' --goal 'throttled < 0'"}, ""},
		"two files":           {[]string{"wave.yaml", "missed.yaml"}, ExitHold, []string{"all 2 goals are met", "1 of 2 goals missed"}, ""},
		"one policy":          {[]string{"missed.yaml", "--policy", "none"}, ExitOK, []string{"its goal is met", "no change"}, "two"},
		"another seed":        {[]string{"wave.yaml", "--seed", "9", "--replications", "3"}, ExitOK, []string{"seed 9, 3 runs of each policy", "over all 3"}, ""},
		"wide":                {[]string{"wave.yaml", "-o", "wide"}, ExitOK, []string{"sha256", "RELAXED FOR POLICY two", "met: 0", "WITH RESERVE", "429 RESPONSES", "registries[hub].limiters[0]"}, ""},
		"names":               {[]string{"wave.yaml", "-o", "name"}, ExitOK, []string{"none\ntwo\n"}, "THROTTLED"},
		"no file":             {nil, ExitUsage, []string{"specify a scenario"}, ""},
		"no such file":        {[]string{"gone.yaml"}, ExitError, []string{"gone.yaml", "simulate --list"}, ""},
		"no such policy":      {[]string{"wave.yaml", "--policy", "pace"}, ExitUsage, []string{`no policy "pace"`, "none, two"}, ""},
		"no run":              {[]string{"wave.yaml", "--replications", "0"}, ExitUsage, []string{"--replications is 0"}, ""},
		"errors of all files": {[]string{"wrong.yaml", "wave.yaml", "worse.yaml"}, ExitUsage, []string{"wrong.yaml: line 7: ", "limits", "worse.yaml: line 6: ", "horizon"}, "goals are met"},
		"html of two files":   {[]string{"wave.yaml", "missed.yaml", "--html", "x.html"}, ExitUsage, []string{"one scenario"}, ""},
		"unknown output":      {[]string{"wave.yaml", "-o", "csv"}, ExitUsage, []string{"csv"}, ""},
		"a file and a list":   {[]string{"--list", "wave.yaml"}, ExitUsage, []string{"takes no file"}, ""},
		"a file to begin":     {[]string{"--list", "release"}, ExitOK, []string{"# A release, with and without credentials", "count: 40"}, ""},
		"list and explain":    {[]string{"--list", "--explain"}, ExitUsage, []string{"cannot be combined"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := simulateHarness(t, files)
			h.expect(h.run(append([]string{"simulate"}, tc.args...)...), tc.code, tc.words...)
			if tc.not != "" && strings.Contains(h.out.String(), tc.not) {
				t.Errorf("says %q:\n%s", tc.not, h.out.String())
			}
		})
	}
}

// After the verdict, a reader of five lines learns what was simulated, whether Pace helps, and at what price.
func TestBuiltInAnswersFitTheFirstScreen(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	stories, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	opening := regexp.MustCompile(`(?s)\ASimulated: .*\nPace (changes nothing|makes this worse|.*delays others|.*\nPrice: )`)
	finding := regexp.MustCompile(`\A(The pulls succeed|Pods would wait|Pulls would fail): `)
	for _, story := range stories {
		t.Run(story.Name, func(t *testing.T) {
			t.Parallel()
			h := simulateHarness(t, nil)
			h.expect(h.run("simulate", story.Name), ExitOK, "What limits you", "simulate --list "+story.Name+" > "+story.Name+".yaml")
			if text := h.out.String(); !strings.Contains(text, "Do first: ") && !strings.Contains(text, "Try next: ") {
				t.Errorf("the answer has no advice:\n%s", text)
			}
			verdict, rest, _ := strings.Cut(h.out.String(), "\n\n")
			first := strings.Join(strings.Split(rest, "\n")[:5], "\n")
			if !finding.MatchString(verdict) || strings.Count(verdict, "\n") > 3 || !opening.MatchString(first) {
				t.Errorf("the answer begins with\n%s\n\n%s", verdict, first)
			}
			if heads := tableHead.FindAllString(h.out.String(), -1); len(heads) != 1 {
				t.Errorf("want one table, got %q", heads)
			}
			for line := range strings.SplitSeq(h.out.String(), "\n") {
				if len(line) > 100 {
					t.Errorf("%d columns: %s", len(line), line)
				}
			}
		})
	}
}

// tableHead matches the first line of a table.
var tableHead = regexp.MustCompile(`(?m)^[A-Z]+  +[A-Z].*$`)

func TestTheOneTableHasWhatTheReaderNeeds(t *testing.T) {
	t.Parallel()
	for command, tc := range map[string]struct{ has, lacks []string }{
		"broken-release":                  {[]string{"DOWNTIME", "no change", "Pace (do first)"}, []string{"POLICY", "a mirror", "ASSUMES"}},
		"broken-release -o wide":          {[]string{"DOWNTIME", "a mirror", "POLICY"}, nil},
		"broken-release --replications 2": {[]string{"POLICY", "[min-max]"}, []string{"REMEDY"}},
		"release":                         {[]string{"a login and Pace", "a mirror"}, []string{"RESTARTS", "POLICY", "baked images"}},
		"canary-at-the-gates":             {[]string{"-o wide shows", "Rollout step"}, []string{"POLICY"}},
		"canary-at-the-gates -o wide":     {[]string{"WaitingForBudget"}, nil},
	} {
		h := simulateHarness(t, nil)
		h.expect(h.run(strings.Fields("simulate "+command)...), ExitOK, tc.has...)
		h.expectNone(tc.lacks...)
	}
}

func TestGoalsAreToldFromTheVerdict(t *testing.T) {
	t.Parallel()
	const verdict = "The first sentence is about the cluster without Pace."
	h := simulateHarness(t, map[string]string{"wave.yaml": wave, "ample.yaml": strings.Replace(wave, "limit: 10", "limit: 100", 1)})
	h.expect(h.run("simulate", "broken-release"), ExitOK, "Pulls would fail", "its goal is met", verdict, "judged for the run with Pace")
	h.expect(h.run("simulate", "wave.yaml"), ExitOK, "Pods would wait", "all 2 goals are met", verdict, "judged for the run that it names")
	h.expect(h.run("simulate", "ample.yaml"), ExitOK, "The pulls succeed", "all 2 goals are met")
	h.expectNone(verdict)
}

func TestTrialsRunOnlyWhereTheyAreShown(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		options simulateOptions
		want    simulate.Trials
	}{
		"a table":         {simulateOptions{out: "table"}, simulate.CheapTrials},
		"on request":      {simulateOptions{out: "wide", findLimit: true}, simulate.AllTrials},
		"JSON":            {simulateOptions{out: "json", findLimit: true}, simulate.NoTrials},
		"JSON and a page": {simulateOptions{out: "json", html: "report.html"}, simulate.CheapTrials},
	} {
		if got := tc.options.trials(); got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}

// The file "-" is standard input.
func TestSimulateReadsStandardInput(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, nil)
	h.env.In = strings.NewReader(wave)
	h.expect(h.run("simulate", "-"), ExitOK, "all 2 goals are met")
	if strings.Contains(h.out.String(), "\nnext ") {
		t.Errorf("what was read once is to be read again:\n%s", h.out.String())
	}
}

// The answer is one object with the names of the result. YAML has the same.
func TestSimulateJSON(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, map[string]string{"wave.yaml": wave})
	h.expect(h.run("simulate", "wave.yaml", "-o", "json"), ExitOK)
	var fromJSON, fromYAML report.Result
	d := json.NewDecoder(&h.out)
	d.DisallowUnknownFields()
	if err := d.Decode(&fromJSON); err != nil {
		t.Fatal(err)
	}
	if d.More() || h.err.Len() > 0 {
		t.Errorf("there is more than one object, or something on standard error: %s", h.err.String())
	}
	h.expect(h.run("simulate", "wave.yaml", "-o", "yaml"), ExitOK)
	if err := yaml.UnmarshalStrict(h.out.Bytes(), &fromYAML); err != nil {
		t.Fatal(err)
	}
	fromJSON.EventsPerSecond, fromYAML.EventsPerSecond = 0, 0
	if diff := cmp.Diff(fromJSON, fromYAML); diff != "" {
		t.Errorf("(-json +yaml)\n%s", diff)
	}
	if p := fromJSON.Policies[0]; p.Name != "none" || p.Pulls != 20 || p.Bound.Seconds == nil || *p.Bound.Seconds != 60 || fromJSON.Goals[0].Policy != "none" {
		t.Errorf("20 pulls at 10 a minute take 60 s at least, got %+v", p)
	}
}

func TestSimulateHTML(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, map[string]string{"wave.yaml": wave})
	written := map[string]string{}
	h.env.WriteFile = func(name string, data []byte) error {
		written[name] = string(data)
		return nil
	}
	h.expect(h.run("simulate", "wave.yaml", "--html", "out.html"), ExitOK, "all 2 goals are met", "wrote out.html")
	if !strings.HasPrefix(written["out.html"], "<!DOCTYPE html>") || !strings.Contains(written["out.html"], "<polyline") {
		t.Errorf("out.html is %.80q", written["out.html"])
	}
	h.expect(h.run("simulate", "wave.yaml", "--html", "-"), ExitOK, "<!DOCTYPE html>")
	if strings.Contains(h.out.String(), "REMEDY") {
		t.Error("the table is in the page")
	}
	h.env.WriteFile = func(string, []byte) error { return fs.ErrPermission }
	h.expect(h.run("simulate", "wave.yaml", "--html", "out.html"), ExitError, "writing out.html", "permission")
}

// It prints the defaults of PacePolicy and PullBudget word for word, with and without a file.
func TestExplainPrintsTheDefaultsOfTheCode(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"simulate", "--explain"}, {"simulate", "--explain", "wave.yaml"}} {
		h := simulateHarness(t, map[string]string{"wave.yaml": wave})
		h.expect(h.run(append(args, "-o", "json")...), ExitOK)
		var got view.Defaulted
		if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		var want []view.DefaultedField
		for _, d := range v1alpha1.Defaults() {
			want = append(want, view.DefaultedField{Field: d.Field, Value: d.Value})
		}
		if diff := cmp.Diff(want, got.Policy); diff != "" {
			t.Errorf("%q (-code +printed)\n%s", args, diff)
		}
		h.expect(h.run(args...), ExitOK, "maxHold", "24h (class ci: 2m)", "registryPullQPS", "KubeletConfiguration")
	}
}

// It lists the fields that a file leaves out, and no others.
func TestExplainSaysWhatAFileLeavesOut(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, map[string]string{"wave.yaml": wave})
	h.expect(h.run("simulate", "--explain", "wave.yaml", "-o", "name"), ExitOK, "seed", "bindQPS")
	if strings.Contains(h.out.String(), "horizon") {
		t.Errorf("the horizon is in the file:\n%s", h.out.String())
	}
	h.expect(h.run("simulate", "--explain", "gone.yaml"), ExitError, "gone.yaml")
}

// The list has every built-in scenario, and each can be printed by its name.
func TestEveryStoryIsListed(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, nil)
	h.expect(h.run("simulate", "--list", "-o", "name"), ExitOK)
	stories, err := scenario.BuiltIn()
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, s := range stories {
		want = append(want, s.Name)
	}
	if diff := cmp.Diff(want, strings.Fields(h.out.String())); diff != "" || len(want) < 9 {
		t.Errorf("(-built in +listed)\n%s", diff)
	}
	h.expect(h.run("simulate", "--list"), ExitOK, "next", "kubectl pace simulate "+want[0])
	h.expect(h.run("simulate", "--explain", want[0]), ExitOK, want[0])
}

func TestSweep(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		args  []string
		code  int
		words []string
	}{
		"a grid": {[]string{"--path", "registries[hub].limiters[0].limit", "--values", "10, 20", "--path", "nodePools[0].nodes", "--values", "20..40 lin 2", "--policy", "none"}, ExitOK,
			[]string{"wave: 4 points", "10", "20", "40"}},
		"metrics":            {[]string{"--path", "seed", "--values", "1,2", "--metric", "pulls,podReadySeconds.p50"}, ExitOK, []string{"pulls", "podReadySeconds.p50"}},
		"a wrong path":       {[]string{"--path", "registries[docker].limiters[0].limit", "--values", "1"}, ExitUsage, []string{"wave.yaml", "docker"}},
		"a wrong value":      {[]string{"--path", "horizon", "--values", "1h,x"}, ExitUsage, []string{`"x"`, "horizon"}},
		"no values":          {[]string{"--path", "seed"}, ExitUsage, []string{"1 --path and 0 --values"}},
		"an unknown metric":  {[]string{"--path", "seed", "--values", "1", "--metric", "own429"}, ExitUsage, []string{"own429"}},
		"a range without N":  {[]string{"--path", "seed", "--values", "1..5"}, ExitUsage, []string{"lacks a count"}},
		"a goal is missed":   {[]string{"--path", "horizon", "--values", "30s,1h"}, ExitHold, []string{"a goal is missed at 1 of these points", "1 of 1 missed"}},
		"as names of points": {[]string{"--path", "seed", "--values", "1,2", "-o", "name"}, ExitOK, []string{"1\n2\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := simulateHarness(t, map[string]string{"wave.yaml": wave})
			h.expect(h.run(append([]string{"simulate", "sweep", "wave.yaml"}, tc.args...)...), tc.code, tc.words...)
		})
	}
}

// With 20 pulls a window all 20 pods start at once, with 19 they do not.
func TestSolve(t *testing.T) {
	t.Parallel()
	limit := []string{"--path", "registries[hub].limiters[0].limit", "--policy", "none"}
	for name, tc := range map[string]struct {
		args  []string
		code  int
		words []string
	}{
		"a quota":           {append(limit, "--goal", "makespanSeconds <= 30s"), ExitOK, []string{"registries[hub].limiters[0].limit = 20", "(now 10)", "policy none meets makespanSeconds <= 30.0s", "19", "missed"}},
		"within":            {append(limit, "--goal", "throttled == 0", "--within", "1..64"), ExitOK, []string{"limit = 20"}},
		"not enough":        {append(limit, "--goal", "throttled == 0", "--within", "1..19"), ExitHold, []string{"no value of registries[hub].limiters[0].limit up to 19 meets the goal"}},
		"only the name":     {append(limit, "--goal", "throttled == 0", "-o", "name"), ExitOK, []string{"20\n"}},
		"no policy":         {[]string{"--path", "registries[0].limiters[0].limit", "--goal", "throttled == 0"}, ExitUsage, []string{"specify one --policy", "none, two"}},
		"two policies":      {[]string{"--path", "seed", "--goal", "throttled == 0", "--policy", "none,two"}, ExitUsage, []string{"one --policy"}},
		"no goal":           {limit, ExitUsage, []string{"--path and --goal are required"}},
		"a wrong goal":      {append(limit, "--goal", "own429 == 0"), ExitUsage, []string{"own429"}},
		"a wrong path":      {[]string{"--path", "registries[9].limiters[0].limit", "--policy", "none", "--goal", "throttled == 0"}, ExitUsage, []string{"wave.yaml", "9"}},
		"no number there":   {[]string{"--path", "registries[0].host", "--policy", "none", "--goal", "throttled == 0"}, ExitUsage, []string{"docker.io", "--within"}},
		"a wrong range":     {append(limit, "--goal", "throttled == 0", "--within", "9..1"), ExitUsage, []string{"is descending"}},
		"a value of no use": {[]string{"--path", "registries[0].limiters[0].window", "--policy", "none", "--goal", "throttled == 0", "--within", "1..9"}, ExitUsage, []string{"window = 1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := simulateHarness(t, map[string]string{"wave.yaml": wave})
			h.expect(h.run(append([]string{"simulate", "solve", "wave.yaml"}, tc.args...)...), tc.code, tc.words...)
		})
	}
}

// The command in the line "next" names the same file when it is pasted.
func TestAFileNameStaysAFileName(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{"q$(echo X).yaml": "simulate 'q$(echo X).yaml' --html", "-x.yaml": "simulate ./-x.yaml --html"} {
		h := simulateHarness(t, map[string]string{file: wave})
		h.expect(h.run("simulate", "--", file), ExitOK, want)
	}
}

// endlessComment is standard input that never ends.
type endlessComment struct{}

func (endlessComment) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = '#'
	}
	return len(p), nil
}

func TestSimulateRefusesInputPastItsLimits(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, map[string]string{"empty.jsonl": strings.Repeat("\n", maxTraceLines+1)})
	h.env.In = endlessComment{}
	h.expect(h.run("simulate", "-"), ExitUsage, "-: is larger than the limit of 64 MiB")
	h.expect(h.run("simulate", "replay", "empty.jsonl"), ExitError, "more than the limit of 10000000 lines")
}

// 3 million objects of 400 bytes are more than a GiB. The note comes before the trace is decoded, and found to be wrong.
func TestMuchMemoryIsSaidFirst(t *testing.T) {
	t.Parallel()
	h := simulateHarness(t, map[string]string{"large.jsonl": "x\n" + strings.Repeat("{", 3_000_000)})
	h.expect(h.run("simulate", "replay", "large.jsonl"), ExitError, "large.jsonl needs up to about 2.0 GiB of memory")
}
