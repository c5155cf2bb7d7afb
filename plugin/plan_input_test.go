package plugin_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/test/cluster/binaries"
)

// planner runs `plan` on files on the disk. In its arguments, DIR stands for their directory.
type planner struct {
	t        *testing.T
	env      plugin.Env
	dir      string
	out, err bytes.Buffer
}

func newPlanner(t *testing.T, dir string) *planner {
	env := plugin.System()
	env.In = strings.NewReader("")
	env.Terminal = false
	env.Connect = nil
	env.Helm = plugin.HelmAt("no-such-helm")
	return &planner{t: t, env: env, dir: dir}
}

// run runs a command and returns its exit code.
func (p *planner) run(args ...string) int {
	p.out.Reset()
	p.err.Reset()
	env := p.env
	env.Args = append([]string{"kubectl-pace"}, args...)
	env.Out, env.Err = &p.out, &p.err
	return plugin.Main(p.t.Context(), env)
}

// expect checks the exit code of the last run, and texts in its output.
func (p *planner) expect(code, want int, texts ...string) {
	p.t.Helper()
	said := strings.Join(strings.Fields(p.out.String()+p.err.String()), " ")
	if code != want || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(said, text) }) {
		p.t.Errorf("exit code %d, want %d with %q in\n%s%s", code, want, texts, &p.out, &p.err)
	}
}

// plannerOf writes files to a new directory. A text that begins with "-> " is the target of a link.
func plannerOf(t *testing.T, files map[string]string) *planner {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "shop")
	for name, text := range files {
		path := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if target, isLink := strings.CutPrefix(text, "-> "); isLink && err == nil {
			err = os.Symlink(target, path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(text), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return newPlanner(t, dir)
}

// realHelm returns the program of a major version of Helm.
func realHelm(t *testing.T, major string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds Helm; make test runs it")
	}
	builder, err := binaries.New(t.Context(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	dir, err := builder.HelmOf(t.Context(), major)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "helm")
}

// answer is the JSON of `plan`, with its exit code.
type answer struct {
	report.Plan
	code int
}

// ask runs `plan` with some flags, or a command that it has printed.
func (p *planner) ask(line string) (a answer) {
	p.t.Helper()
	if rest, isPrinted := strings.CutPrefix(line, "kubectl pace "); isPrinted {
		line = rest
	} else {
		line = "plan -o json " + strings.ReplaceAll(line, "DIR", p.dir)
	}
	a.code = p.run(plugin.Words(line)...)
	if err := json.Unmarshal(p.out.Bytes(), &a.Plan); err != nil {
		p.t.Fatalf("%s: exit code %d, %v: %s", line, a.code, err, &p.err)
	}
	if open := len(a.Input.NotCounted) > 0; a.code == plugin.ExitOK && open || a.code == plugin.ExitUnknown && !open {
		p.t.Errorf("%s: exit code %d, and these are not counted: %+v", line, a.code, a.Input.NotCounted)
	}
	return a
}

// codes returns the codes of what is not counted, sorted and without repetitions.
func (a answer) codes() string {
	var codes []string
	for _, e := range a.Input.NotCounted {
		codes = append(codes, e.Code)
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(codes))), " ")
}

func (a answer) expect(t *testing.T, code int, pulls int64, codes string) {
	t.Helper()
	if a.code != code || a.Verdict.Pulls != pulls || a.codes() != codes {
		t.Errorf("exit code %d and %d pulls, want %d and %d with %q not counted. These are not: %+v", a.code, a.Verdict.Pulls, code, pulls, codes, a.Input.NotCounted)
	}
}

// A Deployment grows with the nodes, and each new pod pulls on a new node. A DaemonSet pulls once on each new node.
func TestInputsThatOnceHeldWrongly(t *testing.T) {
	t.Parallel()
	const fourfold, fivefold = " --nodes 40 --grow-to 160", " --nodes 40 --grow-to 200"
	for flags, want := range map[string]struct {
		code  int
		pulls int64
		codes string
	}{
		"-f DIR/inputs/web.yaml -f -" + fourfold:                                    {plugin.ExitUnknown, 6, "EmptyInput"},
		"-f DIR/inputs/per-node-resource.yaml" + fourfold:                           {plugin.ExitUnknown, 6, "UnknownPods"},
		"-f DIR/inputs/budget-mistake.yaml" + fourfold:                              {plugin.ExitUnknown, 120, "InvalidPaceObjects"},
		"-f DIR/inputs/owner-absent.yaml --nodes 4 --grow-to 160":                   {plugin.ExitUnknown, 0, "UnknownPods"},
		"-f DIR/inputs/owner-present.yaml --nodes 120 --roll-out":                   {plugin.ExitOK, 60, ""},
		"-f DIR/inputs/owner-present-clean.yaml --nodes 120 --roll-out":             {plugin.ExitOK, 60, ""},
		"-f DIR/inputs/self-marked.yaml" + fourfold:                                 {plugin.ExitUnknown, 6, "OtherRepositories"},
		"-f DIR/inputs/logs.yaml -f DIR/inputs/advice/app --nodes 40 --grow-to 138": {plugin.ExitHold, 98 + 5, ""},
		"-f DIR/inputs/after-notes.yaml" + fourfold:                                 {plugin.ExitUnknown, 6, "PossibleExamples"},
		"-f DIR/inputs/passed-over" + fourfold:                                      {plugin.ExitUnknown, 6, "UnreadFiles"},

		"-f DIR/repositories/same-name.yaml" + fivefold:                                {plugin.ExitUnknown, 40, "RedefinedWorkloads"},
		"-f - -f DIR/repositories/small.yaml" + fivefold:                               {plugin.ExitUnknown, 8, "EmptyInput"},
		"-f DIR/repositories/remote-task.yaml" + fivefold:                              {plugin.ExitUnknown, 0, "UnknownPods"},
		"-f DIR/repositories/patched/prod -R" + fivefold:                               {plugin.ExitOK, 8, ""},
		"-f DIR/repositories/operator-only.yaml" + fivefold:                            {plugin.ExitUnknown, 0, "OperatorImages"},
		"-f DIR/repositories/chart -f DIR/repositories/chart-rendered.yaml" + fivefold: {plugin.ExitOK, 40, ""},
		"-f DIR/repositories/repo" + fivefold:                                          {plugin.ExitOK, 8, ""},
	} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			p := newPlanner(t, "testdata/planning")
			got := p.ask(flags)
			if strings.Contains(flags, "remote-task") { // whether its one known pod starts during the event is not at issue
				want.pulls = got.Verdict.Pulls
			}
			got.expect(t, want.code, want.pulls, want.codes)
			p.runPrinted(got)
		})
	}
}

// 160 new pods get to at least 101 of the 160 new nodes.
func TestEveryKustomizationThatIsMeantIsBuilt(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string][]string{
		"-f DIR/tree -R":                   {"web"},
		"-k DIR/two/big -k DIR/two/little": {"big", "little"},
	} {
		p := newPlanner(t, "testdata/planning/repositories")
		got := p.ask(flags + " --nodes 40 --grow-to 200")
		if got.codes() == undeployed {
			got = p.ask(got.DoFirstCommand)
		}
		for _, name := range want {
			if got.code != plugin.ExitHold || !slices.ContainsFunc(got.Causes, func(c report.PullCause) bool { return c.Workload == name }) {
				t.Errorf("%s: exit code %d with the causes %+v, want %d with %s", flags, got.code, got.Causes, plugin.ExitHold, name)
			}
		}
	}
}

// 90 new nodes pull the agent, and 10 replicas grow to 33.
func TestAChartAddsUpWithOtherInput(t *testing.T) {
	t.Parallel()
	p := newPlanner(t, "testdata/planning/repositories")
	p.env.Helm = plugin.HelmAt(realHelm(t, "v4"))
	p.ask("-f DIR/chart -f DIR/agent.yaml --nodes 40 --grow-to 130").expect(t, plugin.ExitHold, 90+23, "")
}

func TestAPrintedCommandKeepsAllInputAndFlags(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{
		"logs.yaml":            daemonSetOf("logs", "acme/logs:1"),
		"k/kustomization.yaml": "resources: [web.yaml]", "k/web.yaml": appOf("web", 4),
		"other/template.yaml": "{apiVersion: template.openshift.io/v1, kind: Template, metadata: {name: db}, objects: []}",
		"other/app.yaml":      argoApp("remote", "source: {repoURL: 'https://git.test/other', path: apps}"),
		"other/skaffold.yaml": "{apiVersion: skaffold/v4beta11, kind: Config, deploy: {helm: {}}}",
		"other/chart.yaml":    argoApp("chart", "source: {repoURL: 'https://charts.test', chart: db}"),
	})
	p.env.In = strings.NewReader(daemonSetOf("piped", "ghcr.io/acme/piped:1"))
	got := p.ask("-f DIR/logs.yaml -f DIR/other -f - -k DIR/k --nodes 4 --grow-to 9 --login --accept Gateway")
	commands := []string{got.DoFirstCommand}
	for _, e := range got.Input.NotCounted {
		commands = append(commands, e.Command)
	}
	if len(commands) != 1+4 {
		t.Errorf("want the four objects in other, got %+v", got.Input.NotCounted)
	}
	for _, command := range commands {
		for _, flag := range []string{"-f DIR/logs.yaml", "-f DIR/other", "-f -", "-k DIR/k", "--nodes 4", "--grow-to 9", "--login", "--accept Gateway"} {
			if strings.Count(command+" ", " "+strings.ReplaceAll(flag, "DIR", p.dir)+" ") != 1 {
				t.Errorf("want %s once in %q", flag, command)
			}
		}
	}
}

func TestAnyOmissionCanBeAccepted(t *testing.T) {
	t.Parallel()
	const flags = "-f DIR --nodes 4 --grow-to 8 "
	p := plannerOf(t, map[string]string{
		"web.yaml":       appOf("web", 4),
		"more/gate.yaml": "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web}}",
	})
	for name, code := range map[string]int{
		"Gateway/web": plugin.ExitOK, "Gateway": plugin.ExitOK, "UnknownKinds": plugin.ExitOK, "DIR/more/gate.yaml": plugin.ExitOK, "DIR/more/": plugin.ExitOK,
		"Gateway/other": plugin.ExitUnknown, "DIR/mo": plugin.ExitUnknown, "UnknownPods": plugin.ExitUnknown, "''": plugin.ExitUnknown,
	} {
		got := p.ask(flags + "--accept " + name)
		if repeats := strings.Contains(got.Summary, "(Gateway/web)"); got.code != code || repeats != (code == plugin.ExitOK) {
			t.Errorf("--accept %s exits with code %d, want %d: %s", name, got.code, code, got.Summary)
		}
	}
	// The import finds the sidecars, and only the simulation finds that the fourth replica gets no node.
	injected := strings.Replace(appOf("web", 1), "template:", "template:\n    metadata: {labels: {sidecar.istio.io/inject: 'true'}}", 1)
	const onePerZone = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 4, template: {metadata: {labels: {app: db}}, spec: {
		affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: db}}}]}},
		containers: [{name: main, image: "ghcr.io/acme/db:1"}]}}}}`
	p = plannerOf(t, map[string]string{"web.yaml": injected, "db.yaml": onePerZone})
	first := p.ask(flags)
	if got := p.ask(p.ask(flags + "--accept InjectedContainers").AcceptCommand); first.AcceptCommand != "" || first.codes() != "InjectedContainers UnschedulablePods" || got.code != plugin.ExitOK || !strings.Contains(got.Summary, "InjectedContainers") {
		t.Errorf("%q are not counted, and %s exits with code %d: %s", first.codes(), first.AcceptCommand, got.code, got.Summary)
	}
}

func TestAMistakeHasAWayOut(t *testing.T) {
	t.Parallel()
	slip := strings.Replace(appOf("api", 4), "replicas", "replica", 1)
	p := plannerOf(t, map[string]string{"web.yaml": appOf("web", 4), "api.yaml": slip})
	p.expect(p.run("plan", "-o", "json", "-f", p.dir, "--nodes", "4"), plugin.ExitError, "spec.replica", "name it with --accept")
	p.ask("-f DIR --nodes 4 --accept Deployment/api").expect(t, plugin.ExitOK, 4, "")
	// A file that the user has not named may be anything.
	plannerOf(t, map[string]string{"web.yaml": appOf("web", 4), "a/api.yaml": slip}).ask("-f DIR --nodes 4").expect(t, plugin.ExitUnknown, 4, "InvalidManifests")
}

func TestAnyMistakeInAPullBudgetForbidsAnAllClear(t *testing.T) {
	t.Parallel()
	const budget = "{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: b}, spec: {registry: r.test, limit: {source: Fixed, pulls: 2, window: 1h}}}"
	for old, with := range map[string]string{
		"name: b": "name: b", "1h": "1d", "pulls: 2": "pulls: two", "pulls": "pull", "limit": "limits", "source: Fixed, ": "", "Fixed": "fixed",
		"registry: r.test, ": "", "PullBudget": "Pullbudget", "pullpace.dev": "pulpace.dev", "spec": "specs",
	} {
		p := plannerOf(t, map[string]string{"logs.yaml": daemonSetOf("logs", "r.test/logs:1"), "budget.yaml": strings.Replace(budget, old, with, 1)})
		if got := p.ask("-f DIR --nodes 4 --grow-to 8"); got.code == plugin.ExitOK || (old == with) != (got.code == plugin.ExitHold) {
			t.Errorf("%q for %q: exit code %d", with, old, got.code)
		}
	}
}

func TestTheWideAnswerHasTheAccount(t *testing.T) {
	t.Parallel()
	p := newPlanner(t, "")
	code := p.run(strings.Fields("plan -o wide -f testdata/planning/repositories/repo -f testdata/planning/inputs/passed-over/logs.yaml.envsubst -f - --nodes 4")...)
	p.expect(code, plugin.ExitUnknown, "Not counted: 1", "-: has no objects (EmptyInput)", "Counted: 2", "repo/web.yaml:1: Deployment/web", "No pull: 1", "docker-compose.yaml")
}

func TestAnAnonymousAnswerNamesNoInput(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{"web.yaml": appOf("web", 4), "secret-a.yaml.j2": "", "secret-b.yaml.j2": ""})
	p.expect(p.run("plan", "-o", "json", "--anonymize", "-f", p.dir, "--nodes", "4", "--accept", filepath.Join(p.dir, "secret-a.yaml.j2")), plugin.ExitUnknown)
	if strings.Contains(p.out.String(), "secret-") || strings.Contains(p.out.String(), p.dir) {
		t.Errorf("it has names:\n%s", &p.out)
	}
}

// filesIn returns the paths of the files in and below a directory.
func filesIn(t *testing.T, dir string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}
