package plugin_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/simulate/report"
)

// archived returns the files of one directory in an archive.
func archived(t *testing.T, archive, dir string) map[string]string {
	t.Helper()
	all, err := txtar.ParseFile("testdata/planning/" + archive + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range all.Files {
		if name, has := strings.CutPrefix(f.Name, dir+"/"); has {
			files[name] = string(f.Data)
		}
	}
	return files
}

// helmPlannerOf is plannerOf with Helm, if the files have a chart.
func helmPlannerOf(t *testing.T, files map[string]string) *planner {
	t.Helper()
	p := plannerOf(t, files)
	if slices.ContainsFunc(slices.Collect(maps.Keys(files)), func(name string) bool { return strings.HasSuffix(name, "Chart.yaml") }) {
		p.env.Helm = plugin.HelmAt(realHelm(t, "v4"))
	}
	return p
}

// runPrinted runs every command of an answer, while downloads fail and other tools print nothing. None may then lose a pull, or
// give an all-clear unless it names the parts of a directory.
func (p *planner) runPrinted(a answer) {
	p.t.Helper()
	offline := newPlanner(p.t, p.dir)
	offline.env.Helm = func(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
		if args[0] == "pull" {
			return nil, errors.New("there is no network")
		}
		return p.env.Helm(ctx, stdin, args...)
	}
	texts := []string{a.DoFirstCommand, a.AcceptCommand}
	for _, e := range a.Input.NotCounted {
		texts = append(texts, e.Command, e.Reason)
	}
	for _, text := range slices.Compact(slices.Sorted(slices.Values(texts))) {
		i := strings.Index(text, "kubectl pace plan ")
		if i < 0 {
			continue
		}
		if strings.Contains(text, "--fetch") && downloadsWithKustomize(a) {
			continue // kustomize cannot be kept from the network
		}
		got := offline.ask(text[i:])
		if got.Verdict.Pulls < a.Verdict.Pulls || got.code == plugin.ExitOK && a.codes() != undeployed {
			p.t.Errorf("%s exits with code %d, and counts %d of %d pulls", text, got.code, got.Verdict.Pulls, a.Verdict.Pulls)
		}
	}
}

func downloadsWithKustomize(a answer) bool {
	return slices.ContainsFunc(a.Input.NotCounted, func(e report.InputEntry) bool { return e.Reason == "needs a download" })
}

// In the rollout, each pod pulls once, and a DaemonSet has 150. In the scale-up, a DaemonSet gets 160 new pods, and a Deployment four
// for each that it has.
func TestRepositoriesThatOnceGotAWrongAnswer(t *testing.T) {
	t.Parallel()
	const ok, short, unknown = plugin.ExitOK, plugin.ExitHold, plugin.ExitUnknown
	events := map[string]string{"rollout": " --nodes 150 --roll-out", "scale-up": " --nodes 40 --grow-to 200"}
	for _, tc := range []struct {
		name, flags string
		more        []string
		code        int
		pulls       int64
		codes, says string
	}{
		{name: "rollout/override-order", code: short, pulls: 150},
		{name: "rollout/dropped-field", code: short, pulls: 152},
		{name: "rollout/cluster-facts", flags: "-f DIR --assume AutoscalerMaximum=low", code: short, pulls: 132}, // measured with `helm template --api-versions`; some pods share a node
		{name: "rollout/encrypted-values", code: unknown, pulls: 4, codes: "UnknownValues"},
		{name: "rollout/shared-link", flags: "-f DIR/envs/prod", more: []string{"envs/prod/agent.yaml", "-> ../staging/agent.yaml"}, code: short, pulls: 153},
		{name: "rollout/absent-content", code: unknown, pulls: 2, codes: "UnreadFiles", says: "submodule"},
		{name: "rollout/tool-folder", code: short, pulls: 152},
		{name: "rollout/one-label", code: unknown, pulls: 1, codes: "RemoteSources"},
		{name: "rollout/worked-before", code: ok, pulls: 4},
		{name: "rollout/advice", code: short, pulls: 150, codes: "InvalidManifests"},
		{name: "rollout/ignore-file", code: ok, pulls: 2, says: "is ignored by Flux"},
		{name: "rollout/ordinary-refused", code: ok, pulls: 4},
		{name: "rollout/password-in-error", code: unknown, pulls: 2, codes: "InvalidManifests", says: "api.yaml: line 17: is not valid YAML"},
		{name: "rollout/values-overlooked", flags: "-f DIR/chart --values DIR/chart/prod.yaml", code: short, pulls: 152},
		{name: "rollout/argo-variable", code: short, pulls: 132},
		{name: "rollout/failed-output", code: unknown, pulls: 2, codes: "FailedCommands", says: "line 1 of .*agents.yaml"},
		{name: "rollout/built-in-refused", code: ok, pulls: 2},
		{name: "rollout/address-as-image", code: ok, pulls: 2},
		{name: "rollout/command-fails", code: unknown, pulls: 4, codes: "MisnamedKustomizations", says: "Rename the file to kustomization.yaml"},

		{name: "scale-up/accept-everything", code: unknown, pulls: 8, codes: "RemoteSources"},
		{name: "scale-up/accept-everything", flags: "-f DIR --accept HelmRelease/node-agent", code: ok, pulls: 8},
		{name: "scale-up/chart-asks-cluster", code: unknown, pulls: 8, codes: "UnknownValues", says: "APIs of the cluster"},
		{name: "scale-up/values-not-applied", code: unknown, pulls: 8, codes: "UnknownValues"},
		{name: "scale-up/operator-node-pods", code: unknown, pulls: 8, codes: "UnknownPods"},
		{name: "scale-up/foreign-pull-secret", code: short, pulls: 160, says: "allows 100"},
		{name: "scale-up/same-repository-name", code: unknown, pulls: 8, codes: "OtherRepositories", says: "--checkout"},
		{name: "scale-up/same-repository-name", more: []string{".git/config", "url = git@git.example.invalid:acme/deploy.git"}, code: unknown, pulls: 8, codes: "OtherRepositories"},
		{name: "scale-up/unseen-source", code: unknown, pulls: 8, codes: "UnreadFiles"},
		{name: "scale-up/switched-off", code: unknown, codes: undeployed, says: "apps/logs"},
		{name: "scale-up/switched-off", flags: "-f DIR/clusters/prod", code: ok, pulls: 8},
		{name: "scale-up/switched-off", flags: "-f DIR/clusters/prod -f DIR/apps/logs", code: short, pulls: 168},
		{name: "scale-up/wrong-headline", code: short, pulls: 164, says: "Pods would wait: 160 pulls are needed, and Docker Hub"},
		{name: "scale-up/remedy-for-a-part", code: short, pulls: 160, codes: "UncountedImages", says: `"doFirst": "Set up a pull-through cache.*for the counted part`},
		{name: "scale-up/failing-command", code: unknown, pulls: 8, codes: "InvalidManifests"},
		{name: "scale-up/missing-secret-file", code: short, pulls: 160},
		{name: "scale-up/false-alarm", code: ok, pulls: 8},
		{name: "scale-up/helper-image", code: ok, pulls: 8 + 4 + 1, says: "(?s)uses 8 of 100 pulls.*HelperPods.*cert-manager-acmesolver: 1 pod"},
		{name: "scale-up/unused-base", code: unknown, codes: undeployed, says: "base/retired"},
		{name: "scale-up/unused-base", flags: "-f DIR/overlays/prod", code: ok, pulls: 8},
		{name: "scale-up/patched-remote", code: short, pulls: 160, codes: "RemoteSources"},
		{name: "scale-up/other-cluster", flags: "-f DIR/clusters/prod", code: ok, pulls: 8},
		{name: "scale-up/no-daemonset", flags: "-f DIR/overlays/staging", code: short, pulls: 160},
		{name: "scale-up/secrets", code: ok, pulls: 8},
		{name: "scale-up/podless-kind", code: ok, pulls: 8},
		{name: "scale-up/no-image", code: ok, pulls: 8},
		{name: "scale-up/flux-path", more: []string{".git/HEAD", "ref: refs/heads/main"}, code: short, pulls: 160},
		{name: "scale-up/warnings", code: ok, pulls: 12},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			event, dir, _ := strings.Cut(tc.name, "/")
			p := helmPlannerOf(t, plus(archived(t, event, dir), tc.more...))
			got := p.ask(cmp.Or(tc.flags, "-f DIR") + events[event])
			if got.codes() == undeployed && tc.codes != undeployed { // the case is about all parts together
				got = p.ask(got.DoFirstCommand)
			}
			got.expect(t, tc.code, tc.pulls, tc.codes)
			if !regexp.MustCompile(tc.says).Match(p.out.Bytes()) || strings.Contains(tc.flags, "--accept") && got.Verdict.Margin.Nodes > 0 {
				t.Errorf("want %q, and no margin in nodes with --accept:\n%s", tc.says, &p.out)
			}
			p.runPrinted(got)
		})
	}
}

func TestWhatARenderingLacksIsReported(t *testing.T) {
	t.Parallel()
	one, chart := map[string]string{"web.yaml": appOf("web", 1)}, chartIn("web", "web", "")
	asks := func(condition string) map[string]string {
		return plus(chart, "web/templates/more.yaml", "{{ if "+condition+" }}\n"+appOf("more", 2)+"{{ end }}")
	}
	release := func(spec string) string {
		return fluxRelease("chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system}}}, " + spec)
	}
	for name, tc := range map[string]repositoryCase{
		"a pointer of LFS":         {plus(one, "a/a.yaml", "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n"), 1, "UnreadFiles"},
		"a link as text":           {plus(one, "a/a.yaml", "../b/agent.yaml"), 1, "UnreadFiles"},
		"a link to nothing":        {plus(one, "agents", "-> ../none"), 1, "UnreadFiles"},
		"git-crypt":                {plus(one, "a/a.yaml", "\x00GITCRYPT\x00abc"), 1, "UnreadFiles"},
		"a whole submodule":        {plus(one, ".gitmodules", "\tpath = a\r\n", "a/a.yaml", appOf("a", 2)), 3, ""},
		"a link to an example":     {plus(one, "examples/a/a.yaml", appOf("a", 2), "a", "-> examples/a"), 3, ""},
		"names of two stages":      {map[string]string{"dev-portal/a.yaml": appOf("a", 2), "qa-bot/b.yaml": appOf("b", 3)}, 5, ""},
		"overrides of Argo CD":     {map[string]string{"a.yaml": argoApp("a", ownSource("a", "")), "a/a.yaml": appOf("a", 2), "a/.argocd-source.yaml": "{}"}, 2, "UnknownValues"},
		"a function of a variable": {map[string]string{"a/a.yaml": appOf("a", "${A%x}"), "k.yaml": fluxKustomization("a", "path: a, postBuild: {substitute: {A: 3x}}")}, 3, ""},

		"a built-in kind":       {asks(`.Capabilities.APIVersions.Has "apps/v1/DaemonSet"`), 3, ""},
		"an API without pods":   {plus(chart, "web/templates/a.yaml", `{{ if .Capabilities.APIVersions.Has "a.test/v1" }}{apiVersion: v1, kind: Service, metadata: {name: a}}{{ end }}`), 1, ""},
		"the version":           {asks(`semverCompare "<1.33" .Capabilities.KubeVersion.Version`), 1, "UnknownValues"},
		"a lookup":              {asks(`lookup "v1" "Namespace" "" "logs"`), 1, "UnknownValues"},
		"a kept password":       {plus(chart, "web/templates/_a.tpl", `{{ define "a" }}{{ lookup "v1" "Secret" "a" "a" }}{{ end }}`), 1, ""},
		"an encrypted value":    {plus(chart, "a.yaml", release("values: {agent: 'ENC[AES256_GCM,data:a,type:bool]'}")), 1, "UnknownValues"},
		"an encrypted password": {plus(chart, "a.yaml", release("values: {password: 'ENC[AES256_GCM,data:a,type:str]'}")), 1, ""},
		"optional values":       {plus(chart, "a.yaml", release("valuesFrom: [{kind: ConfigMap, name: v, optional: true}]")), 1, ""},
		"values in a missing file": {plus(chart, "a/a.yaml", release("valuesFrom: [{kind: Secret, name: v}]"), "a/kustomization.yaml",
			"resources: [a.yaml]\nsecretGenerator: [{name: v, files: [values.yaml], options: {disableNameSuffixHash: true}}]"), 1, "UnknownValues"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.check(t, helmPlannerOf(t, tc.files))
		})
	}
}

func TestAFailedDownloadLeaksNoPassword(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	host := server.Listener.Addr().String()
	for _, url := range []string{"http://bot:EXAMPLE@" + host + "/a/b.git//c", "http://EXAMPLE@" + host + "/a.yaml", "http://" + host + "/a.yaml?private_token=EXAMPLE"} {
		p, out := plannerOf(t, map[string]string{"kustomization.yaml": "resources: ['" + url + "']"}), t.TempDir()
		for _, flags := range []string{"", " --fetch"} {
			p.ask("-f DIR --html " + out + "/r.html --save " + out + "/s.yaml" + doubling + flags)
			written := p.out.String() + p.err.String()
			for _, path := range filesIn(t, out) {
				text, _ := os.ReadFile(path)
				written += string(text)
			}
			if strings.Contains(written, "EXAMPLE") {
				t.Errorf("%s%s leaks: %s", url, flags, regexp.MustCompile(`.*EXAMPLE.*`).FindString(written))
			}
		}
	}
}

// The chart would be rendered before the plain files are handed on, so Helm shows whether the limit came first.
func TestLimitsApplyBeforeAnythingIsRendered(t *testing.T) {
	t.Parallel()
	for limit, filler := range map[string]string{
		"64 MiB":           "# " + strings.Repeat("a", 22<<20),
		"200000 documents": strings.Repeat("---\n", 70_000),
	} {
		text := appOf("web", 1) + filler
		p := plannerOf(t, plus(chartIn("web", "web", ""), "a/a.yaml", text, "b/b.yaml", text, "c/c.yaml", text))
		p.env.Helm = func(context.Context, []byte, ...string) ([]byte, error) {
			t.Errorf("Helm runs, although the input exceeds %s", limit)
			return nil, nil
		}
		p.expect(p.run("plan", "-f", p.dir, "--nodes", "4"), plugin.ExitError, "exceeds the limit of "+limit)
	}
}

// Allocations stand for the work, because they do not depend on the machine. The test is not parallel, as they are counted for the
// whole process.
func TestTenTimesTheKustomizationsTakeTenTimesTheWork(t *testing.T) {
	work := func(count int) float64 {
		files := map[string]string{}
		for i := range count {
			name := fmt.Sprint("s", i)
			files["apps/"+name+"/app.yaml"] = appOf(name, 1)
			files["cluster/"+name+".yaml"] = fluxKustomization(name, "path: apps/"+name+", postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}")
		}
		p := plannerOf(t, files)
		// Values without a chart end the command after the rendering, and before the simulation.
		args := []string{"plan", "-f", p.dir + "/cluster", "--nodes", "9", "--values", p.dir + "/apps/s0/app.yaml"}
		return testing.AllocsPerRun(1, func() { p.expect(p.run(args...), plugin.ExitUsage) })
	}
	if ratio := work(400) / work(40); ratio > 15 {
		t.Errorf("they take %.1f times the allocations, want at most 15", ratio)
	}
}

// A DaemonSet rolls out twice, two hours apart. Twice 80 pulls fit 100 an hour, and twice 150 fit a login's 200 an hour. Neither
// fits into six hours.
func TestTheAnswerSaysWhenDockerHubsWindowDecides(t *testing.T) {
	t.Parallel()
	const twice = `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: twice}, spec: {
  nodePools: [{name: nodes, nodes: %d}], workloads: [{name: agent, kind: DaemonSet}], policies: [{name: none, unpaced: {}}],
  timeline: [{at: 0s, setImage: {workload: agent}}, {at: 2h, setImage: {workload: agent}}]}}`
	p := plannerOf(t, map[string]string{"80.yaml": fmt.Sprintf(twice, 80), "150.yaml": fmt.Sprintf(twice, 150), "agent.yaml": daemonSetOf("agent", "acme/agent:1")})
	p.expect(p.run("simulate", p.dir+"/80.yaml"), plugin.ExitOK, "The pulls succeed", "Pods would wait if Docker Hub counts pulls over 6 hours")
	p.expect(p.run("simulate", p.dir+"/150.yaml"), plugin.ExitOK, "with credentials. Then", "as its documentation says, that is not enough")
	p.expect(p.ask("-f DIR/agent.yaml --nodes 4").code, plugin.ExitOK, "from its headers", "usage/pulls/ says 6 hours")
}
