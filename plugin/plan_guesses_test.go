package plugin_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

// In this event, a DaemonSet pulls 160 times, and a Deployment of 2 pods 8 times. Docker Hub allows 100 pulls.
const to200Nodes = " --nodes 40 --grow-to 200"

// guessCase is an input with its exit code, the pulls at Docker Hub in both readings, and words of the answer's first paragraph.
type guessCase struct {
	files     map[string]string
	flags     string
	code      int
	low, high int64
	says      string
}

func (c guessCase) check(t *testing.T) {
	t.Helper()
	p := helmPlannerOf(t, c.files)
	got := p.ask("-f DIR" + c.flags)
	var low, high int64
	switch {
	case got.Readings != nil:
		low, high = got.Readings.Low.Pulls, got.Readings.High.Pulls
	case len(got.Verdict.Quotas) > 0:
		low, high = got.Verdict.Quotas[0].Needed, got.Verdict.Quotas[0].Needed
	}
	if says := strings.ReplaceAll(c.says, "DIR", p.dir); got.code != c.code || low != c.low || high != c.high || !strings.Contains(got.Summary, says) {
		t.Fatalf("exit code %d with %d to %d pulls, want %d with %d to %d and %q: %s", got.code, low, high, c.code, c.low, c.high, says, got.Summary)
	}
	if !got.Readings.Disagree() || len(got.Readings.Guesses) > 1 {
		return
	}
	var codes []int
	for _, s := range got.Readings.Guesses[0].Settlements {
		codes = append(codes, p.ask(s.Command).code)
	}
	if len(codes) > 0 && (slices.Contains(codes, plugin.ExitUnknown) || !slices.Contains(codes, plugin.ExitOK) || codes[len(codes)-1] != plugin.ExitHold) {
		t.Errorf("the commands that settle the guess exit with %v, want both verdicts", codes)
	}
}

func checkGuesses(t *testing.T, cases map[string]guessCase) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.check(t)
		})
	}
}

// podsOf returns a workload whose pods have further fields.
func podsOf(kind, name, spec, pod string) string {
	return fmt.Sprintf("---\n{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: {%s template: {spec: {%s containers: [{name: c, image: 'acme/%[2]s:1'}]}}}}\n", kind, name, spec, pod)
}

func besideWeb(text string) map[string]string {
	return map[string]string{"all.yaml": podsOf("Deployment", "web", "replicas: 2,", "") + text}
}

func TestNoGuessDecidesAVerdictInSilence(t *testing.T) {
	t.Parallel()
	in := func(dir string) map[string]string { return archived(t, "guesses", dir) }
	checkGuesses(t, map[string]guessCase{
		"pinned-daemonset":     {in("pinned-daemonset"), to200Nodes, plugin.ExitUnknown, 8, 168, "node selector of mounter. Add --assume NodeSelectors=low"},
		"cron-scaler":          {in("cron-scaler"), to200Nodes, plugin.ExitOK, 10, 10, ""},
		"sync-hooks":           {in("sync-hooks"), to200Nodes, plugin.ExitOK, 88, 88, ""},
		"mirror-in-repository": {in("mirror-in-repository"), to200Nodes, plugin.ExitUnknown, 0, 160, "hosts.toml. Add --mirror docker.io"},
		"late-cronjob":         {in("late-cronjob"), to200Nodes, plugin.ExitOK, 8, 8, "(9 in total)"},
		"sidecar-first":        {in("sidecar-first"), " --nodes 150 --roll-out", plugin.ExitHold, 150, 150, ""},
	})
}

func TestASelectorMayOrMayNotMatch(t *testing.T) {
	t.Parallel()
	agent := func(pod string) map[string]string { return besideWeb(podsOf("DaemonSet", "agent", "", pod+",")) }
	affinity := func(term string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" + term + "]}}}"
	}
	pool := agent("nodeSelector: {pool: a}")
	checkGuesses(t, map[string]guessCase{
		"Linux":                {agent("nodeSelector: {kubernetes.io/os: linux}"), to200Nodes, plugin.ExitHold, 168, 168, ""},
		"all but some nodes":   {agent(affinity("{matchExpressions: [{key: type, operator: NotIn, values: [fargate]}]}")), to200Nodes, plugin.ExitHold, 168, 168, ""},
		"a pool":               {pool, to200Nodes, plugin.ExitUnknown, 8, 168, "8 to 168 pulls"},
		"a pool that fits":     {pool, " --nodes 40 --grow-to 80", plugin.ExitOK, 2, 42, "The count ranges from 2 to 42"},
		"settled by name":      {pool, to200Nodes + " --assume agent=low --assume NodeSelectors=high", plugin.ExitOK, 8, 8, ""},
		"with a mirror":        {map[string]string{"a.yaml": podsOf("DaemonSet", "agent", "", "nodeSelector: {pool: a},")}, to200Nodes + " --mirror docker.io", plugin.ExitOK, 0, 160, ""},
		"a host name":          {agent("nodeSelector: {kubernetes.io/hostname: a}"), to200Nodes, plugin.ExitOK, 8, 8, ""},
		"a field":              {agent(affinity("{matchFields: [{key: metadata.name, operator: In, values: [a]}]}")), to200Nodes, plugin.ExitOK, 8, 8, ""},
		"a pinned Deployment":  {besideWeb(podsOf("Deployment", "db", "replicas: 40,", "nodeName: a,")), to200Nodes, plugin.ExitOK, 8, 8, ""},
		"a single pod":         {besideWeb(podsOf("Deployment", "db", "", "nodeSelector: {disk: a},")), to200Nodes, plugin.ExitOK, 8, 12, "node selector of db"},
		"pods in a pool":       {besideWeb(podsOf("Deployment", "db", "replicas: 30,", "nodeSelector: {pool: a},")), to200Nodes, plugin.ExitHold, 128, 128, ""},
		"Windows in a rollout": {agent("os: {name: windows}"), " --nodes 150 --roll-out", plugin.ExitUnknown, 2, 152, "agent"},
		"accepted":             {agent("os: {name: windows}"), " --nodes 150 --roll-out --accept DaemonSetsOfOtherNodes", plugin.ExitOK, 2, 2, "The counted pulls succeed"},
	})
}

func TestAnAutoscalerMayOrMayNotReachItsMaximum(t *testing.T) {
	t.Parallel()
	hpa := func(least, most int) map[string]string {
		return besideWeb(objectOf("autoscaling/v2", "HorizontalPodAutoscaler", fmt.Sprintf("spec: {minReplicas: %d, maxReplicas: %d, scaleTargetRef: {kind: Deployment, name: web}}", least, most)))
	}
	keda := func(triggers string) map[string]string {
		return besideWeb(objectOf("keda.sh/v1alpha1", "ScaledObject", "spec: {maxReplicaCount: 122, scaleTargetRef: {name: web}, triggers: ["+triggers+"]}"))
	}
	const cron = "{type: cron, metadata: {desiredReplicas: '5'}}, {type: cron, metadata: {desiredReplicas: 7}}"
	checkGuesses(t, map[string]guessCase{
		"far above the growth": {hpa(2, 122), to200Nodes, plugin.ExitUnknown, 8, 120, "takes web to its maximum"},
		"below the growth":     {hpa(2, 6), to200Nodes, plugin.ExitOK, 4, 4, ""},
		"too much either way":  {plus(hpa(2, 62), "a.yaml", podsOf("DaemonSet", "a", "", "")), to200Nodes, plugin.ExitHold, 168, 220, "The count ranges from 168 to 220"},
		"only schedules":       {keda(cron), to200Nodes, plugin.ExitOK, 5, 5, ""},
		"a further trigger":    {keda(cron + ", {type: kafka}"), to200Nodes, plugin.ExitUnknown, 8, 120, "AutoscalerMaximum"},
	})
	// Where 400 pods land is partly chance, so the count is not exact.
	if got := plannerOf(t, hpa(2, 400)).ask("-f DIR --nodes 150 --roll-out"); !got.Readings.Disagree() {
		t.Errorf("a release may come while an autoscaler is at its maximum: %s", got.Summary)
	}
}

func TestOnlyAReleaseRunsHooks(t *testing.T) {
	t.Parallel()
	hook := func(annotation string) map[string]string {
		return besideWeb(fmt.Sprintf("---\n{apiVersion: batch/v1, kind: Job, metadata: {name: a, annotations: {%s}}, spec: {parallelism: 1, "+
			"template: {spec: {containers: [{name: a, image: 'acme/a:1'}]}}}}\n", annotation))
	}
	const release = " --nodes 40 --roll-out"
	checkGuesses(t, map[string]guessCase{
		"an upgrade in a scale-up": {hook("helm.sh/hook: pre-upgrade"), to200Nodes, plugin.ExitOK, 8, 8, ""},
		"no hook":                  {hook(""), to200Nodes, plugin.ExitOK, 9, 9, ""},
		"an upgrade":               {hook("helm.sh/hook: 'pre-install, post-upgrade'"), release, plugin.ExitOK, 3, 3, ""},
		"a sync":                   {hook("argocd.argoproj.io/hook: PreSync"), release, plugin.ExitOK, 3, 3, ""},
		"a failed sync":            {hook("argocd.argoproj.io/hook: SyncFail"), release, plugin.ExitOK, 2, 3, "runs the hook a"},
	})
}

func TestAReleaseMayRenewAnyContainer(t *testing.T) {
	t.Parallel()
	agent := func(metadata string, containers ...string) map[string]string {
		return map[string]string{"a.yaml": fmt.Sprintf("{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: shop-agent}, spec: {template: {%s spec: {containers: [%s]}}}}", metadata, strings.Join(containers, ", "))}
	}
	const hub, own, release = "{name: a, image: 'acme/a:1'}", "{name: b, image: 'r.test/b:1'}", " --nodes 150 --roll-out"
	checkGuesses(t, map[string]guessCase{
		"a sidecar from Docker Hub": {agent("", hub, "{name: agent, image: 'r.test/b:1'}"), release, plugin.ExitUnknown, 0, 150, "which containers of shop-agent"},
		"the default container":     {agent("metadata: {annotations: {kubectl.kubernetes.io/default-container: a}},", own, hub), release, plugin.ExitHold, 150, 150, ""},
		"both from Docker Hub":      {agent("", hub, "{name: b, image: 'acme/b:1'}"), release, plugin.ExitHold, 150, 300, "150 to 300"},
		"one image twice":           {agent("", hub, "{name: b, image: 'acme/a:1'}"), release, plugin.ExitHold, 150, 150, ""},
		"an unknown main one":       {agent("", own, hub), release + " --assume RenewedContainers=low", plugin.ExitHold, 150, 150, ""},
	})
}

func TestNamesakesMayBeCopies(t *testing.T) {
	t.Parallel()
	copies := map[string]string{
		"new/web.yaml": podsOf("Deployment", "web", "replicas: 16,", ""),
		"old/web.yaml": strings.Replace(podsOf("Deployment", "web", "replicas: 15,", ""), "acme/web", "acme/site", 1),
	}
	guessCase{copies, to200Nodes, plugin.ExitUnknown, 60, 124, "workloads of one name"}.check(t)
}

func TestWhatTheInputSetsUpIsNotAdvisedAgain(t *testing.T) {
	t.Parallel()
	const login = "---\n{apiVersion: v1, kind: Secret, metadata: {name: hub}, type: kubernetes.io/dockerconfigjson, " +
		`stringData: {.dockerconfigjson: '{"auths": {"https://index.docker.io/v1/": {"auth": "RVhBTVBMRQ=="}}}'}}`
	guessCase{besideWeb(podsOf("DaemonSet", "agent", "", "") + login), to200Nodes, plugin.ExitUnknown, 0, 168, "Add --login for a free account, --login=paid"}.check(t)
	// The 8 new pods of web have no pull secret.
	guessCase{besideWeb(podsOf("DaemonSet", "agent", "", "imagePullSecrets: [{name: a}],")), to200Nodes, plugin.ExitUnknown, 8, 168, "set up in Secret/a"}.check(t)

	// The pulls fail at ECR Public, with the mirror of Docker Hub or without it.
	p := plannerOf(t, plus(archived(t, "guesses", "mirror-in-repository"), "cni.yaml", daemonSetOf("cni", "public.ecr.aws/acme/cni:1")))
	got := p.ask("-f DIR" + to200Nodes)
	if got.code != plugin.ExitHold || strings.Contains(got.Summary+got.DoFirst, "Docker Hub") || !strings.Contains(p.out.String(), "hosts.toml") {
		t.Errorf("want only ECR Public to fail, and the mirror to be named: %s %s", got.Summary, got.DoFirst)
	}
}

func TestASavedScenarioKeepsAnOpenGuess(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, archived(t, "guesses", "pinned-daemonset"))
	saved := filepath.Join(t.TempDir(), "saved.yaml")
	p.expect(p.run(plugin.Words("plan --anonymize -o json -f "+p.dir+to200Nodes+" --save "+saved)...), plugin.ExitUnknown)
	answer := p.out.String()
	p.expect(p.run("simulate", saved), plugin.ExitOK, "Cannot tell", "160 pulls")
	if all := answer + p.out.String(); strings.Contains(all, "mounter") || strings.Contains(all, p.dir) {
		t.Errorf("an anonymous answer has names:\n%s", all)
	}
	p.expect(p.run(plugin.Words("plan -f "+p.dir+to200Nodes+" --assume mounter")...), plugin.ExitUsage, "NAME=low")
}

// randomDocuments returns the same objects for the same seed, with the containers in the order that a function gives them.
func randomDocuments(seed uint64, arrange func([]string)) (documents []string) {
	r := rand.New(rand.NewPCG(seed, 2))
	for i := range 2 + r.IntN(3) {
		name := fmt.Sprint("w", i)
		var containers []string
		for j := range 1 + r.IntN(3) {
			image := anyOf(r, "r.test/", "r.test/", "free.test/") + anyOf(r, "proxy", fmt.Sprint(name, "c", j))
			containers = append(containers, fmt.Sprintf("{name: %s, image: '%s:1'}", anyOf(r, []string{name, "main", "app"}[j], fmt.Sprint("c", j)), image))
		}
		arrange(containers)
		kind, spec := "DaemonSet", ""
		if r.IntN(3) > 0 {
			kind, spec = anyOf(r, "Deployment", "StatefulSet"), fmt.Sprint("replicas: ", 1+r.IntN(2), ",")
		}
		documents = append(documents, fmt.Sprintf("---\n{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: {%s template: {spec: {%s containers: [%s]}}}}\n",
			kind, name, spec, anyOf(r, "", "nodeSelector: {pool: a},"), strings.Join(containers, ", ")))
		if kind != "DaemonSet" && r.IntN(2) == 0 {
			documents = append(documents, fmt.Sprintf("---\n{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: %s}, spec: {maxReplicas: %d, scaleTargetRef: {kind: %s, name: %[1]s}}}\n", name, 2+r.IntN(9), kind))
		}
	}
	return append(documents, smallQuota)
}

func TestTheOrderOfContainersDocumentsAndFilesChangesNoVerdict(t *testing.T) {
	t.Parallel()
	forSeeds(t, func(t *testing.T, r *rand.Rand) {
		seed, event := r.Uint64(), anyOf(r, randomEvent(r), " --nodes 6 --roll-out")
		shuffle := func(all []string) { r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] }) }
		plain := strings.Join(randomDocuments(seed, func([]string) {}), "")
		documents := randomDocuments(seed, shuffle)
		shuffle(documents)
		files := map[string]string{}
		for _, d := range documents {
			files[anyOf(r, "a.yaml", "b.yaml", "c/a.yaml", "d/z.yaml")] += d
		}
		want, got := plannerOf(t, map[string]string{"all.yaml": plain}).ask("-f DIR"+event), plannerOf(t, files).ask("-f DIR"+event)
		if got.code != want.code {
			t.Errorf("%s: %q for\n%s\nbecame %q for\n%v", event, want.Summary, plain, got.Summary, files)
		}
	})
}
