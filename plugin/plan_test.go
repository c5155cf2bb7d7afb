package plugin

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/simulate/report"
)

func daemonSetOf(name, image string) string {
	return fmt.Sprintf("---\n{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: %s}, spec: {template: {spec: {containers: [{name: main, image: %q}]}}}}\n", name, image)
}

// planFiles has manifests for `plan`. In agents.yaml, each node needs two pulls from Docker Hub.
func planFiles() map[string]string {
	return map[string]string{
		"agents.yaml": daemonSetOf("logs", "acme/logs:1") + daemonSetOf("metrics", "acme/metrics:1"),
		"web.yaml":    `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 40, template: {spec: {containers: [{name: web, image: "ghcr.io/acme/web:1"}]}}}}`,
		// Manifests are assumed to run in three zones, so the fourth replica gets no node.
		"zones.yaml": `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 4, template: {metadata: {labels: {app: db}}, spec: {
			affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: db}}}]}},
			containers: [{name: main, image: "ghcr.io/acme/db:1"}]}}}}`,
	}
}

// said returns the output as one line, so that a test need not know where it wraps.
func said(h *harness) string { return strings.Join(strings.Fields(h.out.String()), " ") }

func planned(t *testing.T, h *harness, flags string) (plan report.Plan, code int) {
	t.Helper()
	code = h.run(strings.Fields("plan -o json " + flags)...)
	if err := json.Unmarshal(h.out.Bytes(), &plan); err != nil {
		t.Fatalf("%s: exit code %d, %v: %s", flags, code, err, &h.err)
	}
	return plan, code
}

// The manifests of db and wiki delete first. With the registry down, their new pods wait for the assumed hour of the outage.
func TestPlanSaysWhichServicesGoDown(t *testing.T) {
	t.Parallel()
	const flags = "-f apps.yaml --nodes 5 --roll-out --outage ghcr.io"
	files := map[string]string{"apps.yaml": `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {template: {spec: {containers: [{name: c, image: "ghcr.io/acme/db:1"}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: wiki}, spec: {replicas: 2, strategy: {type: Recreate}, template: {spec: {containers: [{name: c, image: "ghcr.io/acme/wiki:1"}]}}}}`}
	h := repositoryHarness(t, files)
	h.expect(h.run(strings.Fields("plan "+flags)...), ExitHold)
	for _, text := range []string{"Without Pace, db and wiki are down for about 1 hour", "With Pace, each service is down for at most", "do first Use Pace with `pullFirst.rollouts: Always`", "REMEDY DOWNTIME"} {
		if !strings.Contains(said(h), text) {
			t.Errorf("want %q in\n%s", text, &h.out)
		}
	}
	plan, _ := planned(t, repositoryHarness(t, files), flags)
	isCured := func(d report.PlannedDowntime) bool {
		return d.WithoutPace >= 3600 && d.WithPace != nil && *d.WithPace < 10
	}
	if len(plan.Downtime) != 2 || !isCured(plan.Downtime[0]) || !isCured(plan.Downtime[1]) {
		t.Errorf("want an hour without Pace and the 5 s of a start with it, got %+v", plan.Downtime)
	}
}

func TestPlanProtectsTheOnlyPodOfADeploymentThatSurges(t *testing.T) {
	t.Parallel()
	files := map[string]string{"gateway.yaml": `{apiVersion: apps/v1, kind: Deployment, metadata: {name: gateway}, spec: {replicas: 1,
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}, template: {spec: {containers: [{name: c, image: "registry.example.com/gateway:1"}]}}}}`}
	plan, _ := planned(t, repositoryHarness(t, files), "-f gateway.yaml --nodes 4 --roll-out --outage registry.example.com")
	if d := plan.Downtime; len(d) != 1 || d[0].WithoutPace < 3600 || d[0].WithPace == nil || *d[0].WithPace >= 10 {
		t.Errorf("want an hour without Pace and the 5 s of a start with it, got %+v", d)
	}
}

func TestPlanAnswersFirstAndFitsOneScreen(t *testing.T) {
	t.Parallel()
	for flags, tc := range map[string]struct {
		code  int
		first string
		later []string
	}{
		"-f agents.yaml --nodes 40 --grow-to 90": {ExitOK, "The pulls succeed: the event uses 100 of 100 pulls at Docker Hub, which leaves no margin.",
			[]string{"The pulls succeed with up to 90 nodes; with 91, the longest wait of a pod is 1 hour", "do first Widen the margin"}},
		"-f agents.yaml --nodes 40 --grow-to 200": {ExitHold, "Pods would wait: 320 pulls are needed, and Docker Hub allows 100 an hour per egress IP.",
			[]string{"up to 90 nodes", "do first Set up a pull-through cache", "320 for DaemonSets (logs, metrics)", "unlimited bandwidth"}},
		"-f agents.yaml --nodes 40 --grow-to 200 --mirror docker.io":                   {ExitOK, "The pulls succeed: the event needs 320 pulls", []string{"still succeed with 2,000 nodes"}},
		"-f agents.yaml -f zones.yaml --nodes 10":                                      {ExitUnknown, "Cannot tell whether the pulls succeed", []string{"No node is found", "(db)", "do first Check the number", "uses 20 of 100 pulls"}},
		"-f docs/samples --nodes 10":                                                   {ExitOK, "The pulls succeed", []string{"for DaemonSets (logs, metrics)"}},
		"-f docs/samples/shop -f zones.yaml --nodes 40 --grow-to 120 --outage quay.io": {ExitHold, "Pods would wait", []string{"quay.io is also down", "No node is found"}},
	} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			h := repositoryHarness(t, planFiles())
			h.expect(h.run(strings.Fields("plan "+flags)...), tc.code)
			if lines := strings.Count(h.out.String(), "\n"); !strings.HasPrefix(said(h), tc.first) || lines > 36 {
				t.Errorf("want at most 36 lines that begin with %q, got %d:\n%s", tc.first, lines, &h.out)
			}
			for _, text := range tc.later {
				if !strings.Contains(said(h), text) {
					t.Errorf("want %q in\n%s", text, &h.out)
				}
			}
		})
	}
}

func deploymentOf(fields, container string) string {
	return fmt.Sprintf("---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 40, template: {%s spec: {containers: [{name: web, %s}]}}}}\n", fields, container)
}

func helmReleaseOf(name string) string {
	return fmt.Sprintf("---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: %s}, spec: {chart: {spec: {chart: %[1]s}}}}\n", name)
}

// What the import knows must reach `plan`, its report, and `simulate` on the scenario alone.
func TestEveryAnswerSaysWhatItDoesNotKnow(t *testing.T) {
	t.Parallel()
	web := deploymentOf("", "image: ghcr.io/acme/web:1")
	for name, tc := range map[string]struct {
		manifests string
		code      int
		want      []string
	}{
		"charts":              {web + helmReleaseOf("shop") + helmReleaseOf("logs") + helmReleaseOf("network"), ExitUnknown, []string{"3 Helm charts are not counted", "the live cluster"}},
		"images in arguments": {deploymentOf("", "image: ghcr.io/acme/web:1, args: [--engine-image, docker.io/acme/engine:1]"), ExitUnknown, []string{"not counted", "acme/engine:1"}},
		"a service mesh":      {deploymentOf(`metadata: {labels: {sidecar.istio.io/inject: "true"}},`, "image: ghcr.io/acme/web:1"), ExitUnknown, []string{"injected sidecars"}},
		"no DaemonSet":        {web, ExitOK, []string{"no DaemonSet"}},
		"a published limit":   {daemonSetOf("cni", "public.ecr.aws/acme/cni:1"), ExitHold, []string{"published rate limit", "public-service-quotas.html"}},
		"a vague limit":       {daemonSetOf("cni", "quay.io/acme/cni:1"), ExitOK, []string{"No rate limit is assumed", "quay.io"}},
		"a CronJob of Friday": {`{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: "0 6 * * FRI",
			jobTemplate: {spec: {template: {spec: {containers: [{name: main, image: "acme/report:1"}]}}}}}}`, ExitOK, []string{"runs 1 scheduled Job"}},
		"a mirror": {daemonSetOf("logs", "acme/logs:1") + daemonSetOf("metrics", "acme/metrics:1"), ExitHold, []string{"unlimited bandwidth", "anonymous"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"in.yaml": tc.manifests}
			h := repositoryHarness(t, files)
			h.expect(h.run(strings.Fields("plan -f in.yaml --nodes 40 --grow-to 150 --save saved.yaml --html report.html")...), tc.code)
			answers := map[string]string{"plan": said(h), "the report": files["report.html"]}
			h.expect(h.run("simulate", "saved.yaml"), ExitOK, "100 MB")
			answers["simulate"] = said(h)
			for where, answer := range answers {
				for _, text := range tc.want {
					if !strings.Contains(answer, text) {
						t.Errorf("%s does not say %q:\n%.4000s", where, text, answer)
					}
				}
				allClear := strings.Contains(answer, "The pulls succeed:") || strings.Contains(answer, "What limits you: nothing")
				if allClear != (tc.code == ExitOK) || name == "no DaemonSet" && strings.Contains(answer, "Try next") {
					t.Errorf("%s does not fit the exit code %d, or gives advice for a short wait:\n%.4000s", where, tc.code, answer)
				}
			}
			if !strings.Contains(answers["the report"], "100 MB") {
				t.Error("the report does not state the size of images")
			}
		})
	}
}

func TestTheMarginInNodesIsTrueWhenTried(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{ // want is empty if only the simulation knows the size
		"-f agents.yaml --nodes 40 --grow-to 50":                                                                   "--grow-to 90",  // 50 new nodes take 100 pulls
		"-f agents.yaml --nodes 40 --grow-to 400 --login":                                                          "--grow-to 140", // 100 take 200
		"-f agents.yaml --nodes 20 --replace-nodes":                                                                "--nodes 50",
		"-f docs/samples/shop --nodes 40 --grow-to 100 --assume AutoscalerMaximum=high":                            "",
		"-f docs/samples/shop --nodes 10 --roll-out --assume AutoscalerMaximum=low --assume RenewedContainers=low": "",
	} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			h := repositoryHarness(t, planFiles())
			plan, _ := planned(t, h, flags)
			margin := plan.Verdict.Margin
			if got := fmt.Sprint(margin.Flag, " ", margin.Nodes); margin.Nodes == 0 || margin.AtLeast || want != "" && got != want {
				t.Fatalf("the margin is %+v, want %s", margin, want)
			}
			for nodes, want := range map[int]int{margin.Nodes - 1: ExitOK, margin.Nodes: ExitOK, margin.Nodes + 1: ExitHold} {
				if _, code := planned(t, h, fmt.Sprint(flags, " ", margin.Flag, " ", nodes)); code != want { // the last value of a flag counts
					t.Errorf("%d nodes exit with code %d, want %d", nodes, code, want)
				}
			}
		})
	}
}

func TestPlanHasItsAnswerInJSON(t *testing.T) {
	t.Parallel()
	plan, code := planned(t, repositoryHarness(t, planFiles()), "-f agents.yaml --nodes 40 --grow-by 3")
	want := &report.Verdict{
		Result: report.DoNotHold,
		Margin: report.Margin{Pulls: new(int64(-60)), Nodes: 90, Flag: "--grow-to"},
		Quotas: []report.Quota{{Registry: "Docker Hub", Unit: "pull", Needed: 160, Allowed: 100, WindowSeconds: 3600, Total: 160}},
		Pulls:  160,
		Seeds:  1, // the first settles it
		// These follow from the kubelets' back-offs.
		ThrottledPulls:     plan.Remedies[0].ThrottledPulls,
		LongestWaitSeconds: plan.Remedies[0].LongestWaitSeconds,
	}
	if diff := cmp.Diff(want, plan.Verdict); diff != "" || code != ExitHold || *plan.Verdict.LongestWaitSeconds < 3600 {
		t.Errorf("exit code %d (-want +got)\n%s", code, diff)
	}
	if i := slices.IndexFunc(plan.Remedies, func(r report.Remedy) bool { return r.Recommended }); i < 0 || plan.Remedies[i].Name != "a login" {
		t.Errorf("a login allows 200 pulls and is least work, but the remedies are %+v", plan.Remedies)
	}
	if !slices.ContainsFunc(plan.Assumptions, func(a report.Assumption) bool {
		return a.Remedy == "a mirror" && strings.Contains(a.Message, "bandwidth")
	}) {
		t.Errorf("the mirror's bandwidth is not among %+v", plan.Assumptions)
	}
}

func TestASavedScenarioGivesTheSameVerdict(t *testing.T) {
	t.Parallel()
	const flags = " -f agents.yaml -f zones.yaml --nodes 40 --grow-to 100"
	files := planFiles()
	h := repositoryHarness(t, files)
	h.expect(h.run(strings.Fields("plan --save saved.yaml --html report.html"+flags)...), ExitHold, "wrote saved.yaml", "wrote report.html")
	headline, _, _ := strings.Cut(h.out.String(), "\n")
	for _, text := range []string{headline, "up to 90 nodes", "No node is found"} {
		if !strings.Contains(files["report.html"], text) {
			t.Errorf("the report lacks %q", text)
		}
	}
	h.expect(h.run(strings.Fields("simulate import"+flags)...), ExitOK)
	if diff := cmp.Diff(h.out.String(), files["saved.yaml"]); diff != "" {
		t.Errorf("(-imported +saved)\n%s", diff)
	}
	h.expect(h.run("simulate", "saved.yaml"), ExitOK, headline, "No node is found")
	h.expect(h.run("simulate", "saved.yaml", "-o", "json"), ExitOK, `"result": "DoNotHold"`, `"code": "UnschedulablePods"`)
}

func TestPlanOverwritesNoManifests(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--save agents.yaml":      "is not overwritten",
		"--html web.yaml":         "is not overwritten",
		"--save out --html ./out": "the same file",
		"--save -":                "simulate import",
	} {
		files := planFiles()
		h := repositoryHarness(t, files)
		h.expect(h.run(strings.Fields("plan -f agents.yaml --nodes 4 "+flags)...), ExitUsage, want)
		if diff := cmp.Diff(planFiles(), files); diff != "" {
			t.Errorf("%s changed files (-before +after)\n%s", flags, diff)
		}
	}
}

func TestPlanGivesNoVerdictOnManifestsWithMistakes(t *testing.T) {
	t.Parallel()
	files := planFiles()
	files["web.yaml"] = strings.Replace(files["web.yaml"], "replicas", "replica", 1)
	h := repositoryHarness(t, files)
	h.expect(h.run(strings.Fields("plan -f agents.yaml -f web.yaml --nodes 4")...), ExitError, "replica")
	if h.out.Len() > 0 {
		t.Errorf("it printed\n%s", &h.out)
	}
	// A pipe from `simulate import` loses the exit code, so the scenario itself has to tell.
	h.expect(h.run(strings.Fields("simulate import -f agents.yaml -f web.yaml --nodes 4")...), ExitError)
	files["saved.yaml"] = h.out.String()
	h.expect(h.run("simulate", "saved.yaml"), ExitOK, "Cannot tell whether the pulls succeed", "spec.replica")
}

// The cluster has two nodes.
func TestPlanReadsTheCluster(t *testing.T) {
	t.Parallel()
	h := importHarness(t, interceptor.Funcs{})
	plan, _ := planned(t, h, "")
	if !strings.Contains(plan.Event, "2 nodes join") || !strings.Contains(h.err.String(), "doubles") || plan.Verdict.Pulls == 0 {
		t.Errorf("%d pulls for the event %q, with the notes %q", plan.Verdict.Pulls, plan.Event, &h.err)
	}
}

func TestPlanSimulatesPaceInALargeCluster(t *testing.T) {
	t.Parallel()
	files := map[string]string{}
	for i := range 11 {
		files["many.yaml"] += daemonSetOf(fmt.Sprint("agent-", i), fmt.Sprint("acme/agent:", i))
	}
	plan, code := planned(t, repositoryHarness(t, files), "-f many.yaml --nodes 2000 --grow-to 2001")
	hasPace := slices.ContainsFunc(plan.Remedies, func(r report.Remedy) bool { return r.Name == "Pace" })
	if code != ExitOK || plan.Verdict.Margin.Nodes != 2009 || !hasPace { // 9 new nodes take 99 pulls
		t.Errorf("exit code %d: %+v", code, plan)
	}
}
