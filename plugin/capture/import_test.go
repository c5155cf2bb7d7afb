package capture

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// failer is what testing.T and rapid.T have in common.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// question is an import of manifests. Its zero values are those of a cluster that grows from 40 to 200 nodes.
type question struct {
	manifests string
	files     fstest.MapFS // further files beside the manifests
	recursive bool
	nodes     int
	plan      Plan
	names     Names
}

func (q question) read(t failer) Manifests {
	t.Helper()
	files := fstest.MapFS{"app.yaml": {Data: []byte(q.manifests)}}
	maps.Copy(files, q.files)
	r := manifest.NewReader(manifest.Options{
		Program: "pace", Command: "pace plan", Validation: manifest.Auto, Scenario: true,
		Owned:    func(manifest.OwnerKey) (int64, []string) { return 0, nil },
		ReadText: func(name string, _ input.Size) ([]byte, error) { return fs.ReadFile(files, name) },
		ReadDir:  files.ReadDir,
		Notef:    func(string, ...any) {},
	})
	r.Read(".", q.recursive)
	if err := r.Finish(nil); err != nil {
		t.Fatalf("%v\n%s", err, q.manifests)
	}
	return Manifests{Files: r.Result(""), Namespace: "default", Nodes: cmp.Or(q.nodes, 40)}
}

func (q question) text(t failer) string {
	t.Helper()
	if !q.plan.HasEvent() {
		q.plan.GrowBy = 5
	}
	d, err := DraftManifests(q.read(t), "test", q.names, q.plan)
	if err != nil {
		t.Fatalf("%v\n%s", err, q.manifests)
	}
	return string(d.YAML())
}

func (q question) scenario(t failer) *scenario.Scenario {
	t.Helper()
	text := q.text(t)
	s, err := scenario.Decode([]byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return s
}

// runs returns the runs without Pace and with it.
func runs(t *testing.T, s *scenario.Scenario) (alone, paced report.Policy) {
	t.Helper()
	r, err := simulate.Run(t.Context(), s, simulate.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return r.Policies[0], r.Policies[1]
}

// assumed returns the assumption with a code. It is zero if there is none.
func assumed(s *scenario.Scenario, code string) scenario.Assumption {
	if i := slices.IndexFunc(s.Spec.Assumptions, func(a scenario.Assumption) bool { return a.Code == code }); i >= 0 {
		return s.Spec.Assumptions[i]
	}
	return scenario.Assumption{}
}

// app returns a workload whose image on Docker Hub has its name. spec and pod are further fields, each with its comma.
func app(kind, name, spec, pod string) string {
	return fmt.Sprintf("---\n{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: {%s template: "+
		"{metadata: {labels: {app: %[2]s}}, spec: {%[4]s containers: [{name: c, image: 'acme/%[2]s:1'}]}}}}\n", kind, name, spec, pod)
}

func web(replicas int, pod string) string {
	return app("Deployment", "web", fmt.Sprintf("replicas: %d,", replicas), pod)
}

func cronJob(version, spec string) string {
	return "---\n{apiVersion: batch/" + version + ", kind: CronJob, metadata: {name: report}, spec: {" + spec +
		", jobTemplate: {spec: {template: {spec: {containers: [{name: c, image: 'acme/report:1'}]}}}}}}\n"
}

func other(apiVersion, kind, metadata, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n", apiVersion, kind, metadata, rest)
}

func helmRelease(name string) string {
	return other("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: "+name, "spec: {chart: {spec: {chart: "+name+"}}}")
}

func marked(metadata string) string {
	return strings.Replace(web(4, ""), "labels: {app: web}", metadata, 1)
}

func TestWhatIsNotCountedIsNamed(t *testing.T) {
	t.Parallel()
	one := web(1, "")
	file := &fstest.MapFile{Data: []byte(app("Deployment", "api", "", ""))}
	istio := other("v1", "Namespace", "name: default, labels: {istio-injection: enabled}", "spec: {}")
	for name, tc := range map[string]struct {
		question
		code, object string // empty: everything is counted
	}{
		"plain manifests":     {question: question{manifests: one + other("v1", "Service", "name: web", "spec: {}")}},
		"charts of Flux":      {question{manifests: one + helmRelease("shop") + helmRelease("logs")}, "UnrenderedCharts", "HelmRelease logs"},
		"a rendered chart":    {question: question{manifests: one + helmRelease("shop") + other("v1", "Service", "name: a, labels: {helm.sh/chart: a, app.kubernetes.io/instance: shop}", "spec: {}")}},
		"a namesake of it":    {question{manifests: one + helmRelease("shop") + other("v1", "Service", "name: a, labels: {app.kubernetes.io/instance: shop}", "spec: {}")}, "UnrenderedCharts", "HelmRelease shop"},
		"a chart of Argo CD":  {question{manifests: one + other("argoproj.io/v1alpha1", "Application", "name: shop", "spec: {source: {chart: shop}}")}, "UnrenderedCharts", "Application shop"},
		"an ApplicationSet":   {question{manifests: one + other("argoproj.io/v1alpha1", "ApplicationSet", "name: all", "spec: {}")}, "UnrenderedManifests", "ApplicationSet all"},
		"a Subscription":      {question{manifests: one + other("operators.coreos.com/v1alpha1", "Subscription", "name: db", "spec: {}")}, "UnrenderedManifests", "Subscription db"},
		"a kustomization":     {question{manifests: one, files: fstest.MapFS{"Kustomization": {Data: []byte("resources: [app.yaml]")}}}, "UnrenderedManifests", "Kustomization"},
		"a subdirectory":      {question{manifests: one, files: fstest.MapFS{"more/apps/api.yaml": file}}, "UnreadFiles", "more"},
		"the same with -R":    {question: question{manifests: one, files: fstest.MapFS{"more/apps/api.yaml": file}, recursive: true}},
		"one without any":     {question: question{manifests: one, files: fstest.MapFS{"docs/README.md": file, ".github/ci.yaml": file}}},
		"a link with -R":      {question{manifests: one, files: fstest.MapFS{"shared": {Mode: fs.ModeSymlink, Data: []byte("a")}, "a/api.yaml": file}, recursive: true}, "UnreadFiles", "shared"},
		"a template":          {question{manifests: one, files: fstest.MapFS{"api.yaml.j2": file}}, "UnreadFiles", "api.yaml.j2"},
		"a slip":              {question{manifests: one + app("Deployment", "api", "replica: 40,", "")}, "InvalidManifests", "Deployment api"},
		"an image in a flag":  {question{manifests: strings.Replace(one, "name: c,", "name: c, args: [--engine-image, 'acme/engine:1'],", 1)}, "UncountedImages", "acme/engine:1"},
		"an operator's image": {question{manifests: one + other("example.com/v1", "Database", "name: db", "spec: {instances: 3}")}, "OperatorImages", "Database db"},
		"a mesh":              {question{manifests: one + istio}, "InjectedContainers", "web: istio-injection"},
		"a pod outside it":    {question: question{manifests: marked("labels: {sidecar.istio.io/inject: 'false'}") + istio}},
		"a pod with a proxy":  {question: question{manifests: web(1, "initContainers: [{name: istio-proxy, image: 'istio/proxyv2:1.30.0'}],") + istio}},
		"Linkerd":             {question{manifests: marked("annotations: {linkerd.io/inject: enabled}")}, "InjectedContainers", "linkerd.io/inject"},
		"Vault":               {question{manifests: marked("annotations: {vault.hashicorp.com/agent-inject: 'true'}")}, "InjectedContainers", "agent-inject"},
	} {
		first := tc.scenario(t).Spec.Assumptions[0]
		if tc.code == "" && first.Weight == scenario.NotCounted {
			t.Errorf("%s: %+v, want everything counted", name, first)
		}
		if tc.code != "" && (first.Code != tc.code || first.Weight != scenario.NotCounted || first.Action == "" || !strings.Contains(fmt.Sprint(first.Objects), tc.object)) {
			t.Errorf("%s: the first assumption is %+v, want %s with %q and an action", name, first, tc.code, tc.object)
		}
		tc.names = Anonymous([]byte("salt"))
		if hidden := tc.scenario(t).Spec.Assumptions[0]; hidden.Code != first.Code || tc.code != "" && strings.Contains(fmt.Sprint(hidden), tc.object) {
			t.Errorf("%s: an anonymous scenario has %+v, want %s without names", name, hidden, first.Code)
		}
	}
}

func TestWhatIsLeftOutOrAssumedIsNamed(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ manifests, code, says string }{
		"no DaemonSet":        {web(40, ""), "NoDaemonSets", "no DaemonSet"},
		"some DaemonSets":     {app("DaemonSet", "logs", "", ""), "OtherDaemonSets", "only the DaemonSets that are counted"},
		"image sizes":         {web(1, ""), "ImageSize", "100 MB"},
		"the network":         {web(1, ""), "Network", "10Gbps"},
		"a published limit":   {strings.ReplaceAll(web(1, ""), "acme/", "public.ecr.aws/acme/"), "PublishedRateLimit", "public.ecr.aws"},
		"a vague limit":       {strings.ReplaceAll(web(1, ""), "acme/", "quay.io/acme/"), "KnownRateLimits", "quay.io"},
		"an unknown limit":    {strings.ReplaceAll(web(1, ""), "acme/", "registry.test/"), "NoRateLimit", "registry.test"},
		"a CronJob on Friday": {cronJob("v1", "schedule: '*/5 * * * FRI'"), "CronJobDays", "report"},
		"a time zone":         {cronJob("v1", "schedule: '0 9 * * *', timeZone: Asia/Tokyo"), "JobSettings", "timeZone"},
		"one in the schedule": {cronJob("v1", "schedule: 'CRON_TZ=Asia/Tokyo 0 9 * * *'"), "UnsupportedRules", "time zone"},
		"a suspended CronJob": {web(1, "") + cronJob("v1", "schedule: '@daily', suspend: true"), "Suspended", "report"},
		"a suspended Job":     {strings.Replace(app("Job", "train", "suspend: true, parallelism: 30,", ""), "apps/v1", "batch/v1", 1), "Suspended", "train"},
		"an unknown kind":     {web(1, "") + other("v1", "ResourceQuota", "name: q", "spec: {}"), "OtherKinds", "ResourceQuota"},
		"an unknown field":    {web(1, "futureField: 1,"), "ManifestWarnings", "futureField"},
		"a second definition": {web(1, "") + web(2, ""), "RedefinedWorkloads", "web"},
		"an invalid budget":   {web(1, "") + other("pullpace.dev/v1alpha1", "PullBudget", "name: b", "spec: {}"), "InvalidPaceObjects", "PullBudget b"},
	} {
		a := assumed(question{manifests: tc.manifests}.scenario(t), tc.code)
		if !strings.Contains(fmt.Sprint(a.Message, a.Objects), tc.says) {
			t.Errorf("%s: %s is %+v, want it to say %q", name, tc.code, a, tc.says)
		}
	}
}

// 40 nodes grow to 200. Without a limit, a Deployment grows fivefold.
func TestAWorkloadGrowsNoFurtherThanItsManifestsAllow(t *testing.T) {
	t.Parallel()
	const volume = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],"
	claim := func(mode string) string {
		return other("v1", "PersistentVolumeClaim", "name: data", "spec: {accessModes: ["+mode+"]}")
	}
	apart := func(key string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: " + key + ", labelSelector: {matchLabels: {app: web}}}]}},"
	}
	autoscaler := func(most int) string {
		return other("autoscaling/v2", "HorizontalPodAutoscaler", "name: web", fmt.Sprintf("spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: %d}", most))
	}
	for name, tc := range map[string]struct {
		manifests string
		want      int
	}{
		"no limit":                     {web(1, ""), 5},
		"a claim for one node":         {web(1, volume) + claim("ReadWriteOnce"), 1},
		"a claim for one pod":          {web(1, volume) + claim("ReadWriteOncePod"), 1},
		"a shared claim":               {web(1, volume) + claim("ReadWriteMany"), 5},
		"an unknown claim":             {web(1, volume), 1},
		"one that two pods have":       {web(2, volume), 10},
		"Recreate":                     {app("Deployment", "web", "strategy: {type: Recreate},", ""), 1},
		"one pod per zone":             {web(2, apart("topology.kubernetes.io/zone")), 3},
		"one pod per node":             {web(2, apart("kubernetes.io/hostname")) + autoscaler(500), 200},
		"an autoscaler":                {web(2, "") + autoscaler(7), 7},
		"an autoscaler below its pods": {web(30, "") + autoscaler(10), 30},
	} {
		if got := (question{manifests: tc.manifests}).scenario(t).Spec.Pods()["web"]; got != tc.want {
			t.Errorf("%s: web grows to %d pods, want %d", name, got, tc.want)
		}
	}
}

// web has 16 new pods, each on a new node. A DaemonSet that runs there adds 160 pulls.
func TestDaemonSetsOfOtherNodesDoNotPull(t *testing.T) {
	t.Parallel()
	const windows = "nodeSelector: {kubernetes.io/os: windows},"
	affinity := func(terms string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" + terms + "]}}},"
	}
	const controlPlane = "{matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]}"
	for name, tc := range map[string]struct {
		web, agent string
		pulls      int64
	}{
		"Windows":              {"nodeSelector: {kubernetes.io/os: linux},", windows, 16},
		"the control plane":    {"", "nodeSelector: {node-role.kubernetes.io/control-plane: ''},", 16},
		"the same by affinity": {"", affinity(controlPlane), 16},
		"not Linux":            {"", affinity("{matchExpressions: [{key: kubernetes.io/os, operator: NotIn, values: [linux]}]}"), 16},
		"or another label":     {"", affinity(controlPlane + ", {matchExpressions: [{key: edge, operator: Exists}]}"), 176},
		"all on Windows":       {windows, windows, 176},
	} {
		s := question{manifests: web(4, tc.web) + app("DaemonSet", "agent", "", tc.agent)}.scenario(t)
		s.Spec.Registries[0].Limiters = nil
		if alone, _ := runs(t, s); alone.Pulls != tc.pulls {
			t.Errorf("%s: %d pulls, want %d", name, alone.Pulls, tc.pulls)
		}
	}
}

func TestRateLimitsFollowTheManifests(t *testing.T) {
	t.Parallel()
	const secret = "imagePullSecrets: [{name: hub}],"
	budget := func(spec string) string {
		return other("pullpace.dev/v1alpha1", "PullBudget", "name: hub", "spec: {registry: docker.io, "+spec+"}")
	}
	for name, tc := range map[string]struct {
		manifests string
		limit     int64
		secrets   bool // they are named
	}{
		"anonymous":                   {web(1, ""), scenario.HubLimit, false},
		"a pull secret":               {web(1, secret), scenario.HubLoginLimit, true},
		"that of a ServiceAccount":    {web(1, "") + other("v1", "ServiceAccount", "name: default", secret), scenario.HubLoginLimit, true},
		"beside a pod without one":    {web(1, secret) + app("DaemonSet", "logs", "", ""), scenario.HubLimit, true},
		"perhaps of another registry": {web(1, secret+"initContainers: [{name: i, image: 'ghcr.io/acme/init:1'}],"), scenario.HubLimit, true},
		"a fixed budget":              {web(1, "") + budget("limit: {source: Fixed, pulls: 10, window: 1h}"), 10, false},
		"a budget without a limit":    {web(1, "") + budget(""), scenario.HubLimit, false},
	} {
		s := question{manifests: tc.manifests}.scenario(t)
		if got := s.Spec.Registries[0].Limiters; len(got) != 1 || got[0].Limit != tc.limit || (assumed(s, "PullSecrets").Code != "") != tc.secrets {
			t.Errorf("%s: the limiters are %+v, and PullSecrets is %+v; want %d pulls, and secrets named: %t", name, got, assumed(s, "PullSecrets"), tc.limit, tc.secrets)
		}
	}
}

func TestOldAPIVersionsAreImportedAsCurrentOnes(t *testing.T) {
	t.Parallel()
	current := cronJob("v1", "schedule: '0 3 * * *', concurrencyPolicy: Forbid") +
		app("Deployment", "web", "replicas: 2, strategy: {type: Recreate},", "") +
		app("StatefulSet", "db", "podManagementPolicy: Parallel,", "") +
		other("policy/v1", "PodDisruptionBudget", "name: web", "spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}")
	old := strings.NewReplacer("batch/v1", "batch/v1beta1", "apps/v1", "apps/v1beta2", "policy/v1", "policy/v1beta1").Replace(current)
	if got, want := (question{manifests: old}).text(t), (question{manifests: current}).text(t); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestTheDeadlineOfAJobIsImported(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"Job", "CronJob"} {
		manifests := manifestWith(t, kind, []change{{part: inJob, yaml: "activeDeadlineSeconds: 600"}})
		if got := (question{manifests: manifests}).scenario(t).Spec.Workloads[0].Deadline; got != 10*time.Minute {
			t.Errorf("the %s has the deadline %s, want 10m", kind, got)
		}
	}
}

func TestAWeeklyCronJobIsCounted(t *testing.T) {
	t.Parallel()
	for _, schedule := range []string{"0 3 * * FRI", "@weekly", "0 3 15 6 *"} {
		if alone, _ := runs(t, question{manifests: cronJob("v1", "schedule: '"+schedule+"'")}.scenario(t)); alone.Pulls != 1 {
			t.Errorf("%s: %d pulls, want that of its one pod", schedule, alone.Pulls)
		}
	}
}

func TestAnyRegistryHostGivesAScenarioThatRuns(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"[2001:db8::10]:5000", "[::1]", "10.0.0.1:5000", "localhost", "Registry.Test"} {
		q := question{manifests: strings.ReplaceAll(web(1, ""), "acme/", host+"/"), nodes: 1, plan: Plan{GrowTo: 2}}
		if alone, _ := runs(t, q.scenario(t)); alone.Pulls != 1 {
			t.Errorf("%s: %d pulls, want one on the new node", host, alone.Pulls)
		}
	}
}

// 36 new nodes pull 2 DaemonSets each, and each of 3 replicas moves 1 to 3 times. That is within 100 pulls.
func TestAReplacementInventsNoThrottling(t *testing.T) {
	t.Parallel()
	manifests := web(3, "") + app("DaemonSet", "logs", "", "") + app("DaemonSet", "metrics", "", "")
	alone, _ := runs(t, question{manifests: manifests, nodes: 36, plan: Plan{ReplaceNodes: true}}.scenario(t))
	if alone.Pulls < 72+3 || alone.Pulls > 72+9 || alone.Throttled != 0 {
		t.Errorf("%d pulls and %d throttled requests, want 75 to 81 and none", alone.Pulls, alone.Throttled)
	}
}

func TestAllNodesBecomeReadyWithPace(t *testing.T) {
	t.Parallel()
	manifests := strings.Replace(app("DaemonSet", "agent", "", ""), "}]}}}}", "}, {name: b, image: 'acme/b:1'}, {name: d, image: 'acme/d:1'}]}}}}", 1)
	s := question{manifests: manifests}.scenario(t)
	for s.Spec.Seed = 1; s.Spec.Seed <= 3; s.Spec.Seed++ {
		if _, paced := runs(t, s); paced.NodesReadySeconds == nil || paced.Pulls != 3*160 {
			t.Errorf("seed %d: the nodes are ready after %s and %d pulls, want all after 480", s.Spec.Seed, report.Span(paced.NodesReadySeconds), paced.Pulls)
		}
	}
}

// Each of 50 pods on a node asks the registry for the tag latest. One at a time, that is slower than registryPullQPS.
func TestARoundTripTakesTime(t *testing.T) {
	t.Parallel()
	q := question{manifests: strings.Replace(web(50, ""), "acme/web:1", "nginx", 1), nodes: 1, plan: Plan{GrowTo: 3}}
	if alone, _ := runs(t, q.scenario(t)); alone.KubeletRefusedPods != 0 {
		t.Errorf("kubelets reject a pull of %d pods, want none", alone.KubeletRefusedPods)
	}
}

func TestAnAnonymousScenarioGivesTheSameResult(t *testing.T) {
	t.Parallel()
	q := question{nodes: 10, plan: Plan{GrowTo: 60}}
	q.manifests = web(20, "") + app("Deployment", "checkout", "replicas: 6,", "") + app("DaemonSet", "logs", "", "") + app("DaemonSet", "zipper", "", "")
	named := q.text(t)
	for _, salt := range []string{"a", "b", "c"} {
		q.names = Anonymous([]byte(salt))
		hidden := q.scenario(t)
		// Probes get their jitter from the registry's host, as from a seed. It decides whether a probe finds all of the returning
		// quota or only a part, and so how far Pace packs. Both runs therefore use the same host.
		plain, err := scenario.Decode([]byte(strings.ReplaceAll(named, "docker.io", hidden.Spec.Registries[0].Host)))
		if err != nil {
			t.Fatal(err)
		}
		alone, paced := runs(t, plain)
		hiddenAlone, hiddenPaced := runs(t, hidden)
		if hiddenAlone.Waits != alone.Waits || hiddenAlone.Throttled != alone.Throttled {
			t.Errorf("salt %s: without Pace, the waits are %v, want %v", salt, hiddenAlone.Waits, alone.Waits)
		}
		// Pace derives its choice among equal nodes from names, which moves a release by seconds.
		if hiddenPaced.Pulls != paced.Pulls || math.Abs(*hiddenPaced.MakespanSeconds-*paced.MakespanSeconds) > 60 {
			t.Errorf("salt %s: with Pace, %d pulls take %s, want %d in %s", salt, hiddenPaced.Pulls, report.Span(hiddenPaced.MakespanSeconds), paced.Pulls, report.Span(paced.MakespanSeconds))
		}
	}
}

// BenchmarkImport shows whether the time of an import is in proportion to its workloads.
func BenchmarkImport(b *testing.B) {
	for _, count := range []int{3000, 12000} {
		var manifests strings.Builder
		for i := range count {
			name := fmt.Sprint("w", i)
			manifests.WriteString(app([]string{"Deployment", "Deployment", "StatefulSet", "DaemonSet"}[i%4], name, "", ""))
			if i%4 == 0 {
				manifests.WriteString(other("policy/v1", "PodDisruptionBudget", "name: "+name, "spec: {minAvailable: 1, selector: {matchLabels: {app: "+name+"}}}"))
			}
		}
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				question{manifests: manifests.String()}.scenario(b)
			}
		})
	}
}

// A cause without words would be missing from the assumptions, and the pulls would succeed without it.
func TestEveryCauseHasWords(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../manifest/omissions.go")
	causes := regexp.MustCompile(`Cause = "(\w+)"`).FindAllSubmatch(source, -1)
	if err != nil || len(causes) == 0 {
		t.Fatalf("no cause was found: %v", err)
	}
	for _, cause := range causes {
		if !slices.ContainsFunc(slices.Concat(omissionWordings(), remarkWordings()), func(w omissionWording) bool { return string(w.cause) == string(cause[1]) }) {
			t.Errorf("%s has no words", cause[1])
		}
	}
}

func TestTheManualListsEveryCode(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../docs/reference/manifests.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, wording := range slices.Concat(omissionWordings(), remarkWordings()) {
		if !strings.Contains(string(manual), "`"+string(wording.cause)+"`") {
			t.Errorf("docs/reference/manifests.md lacks the code %s", wording.cause)
		}
	}
	for _, wording := range guess.Wordings() {
		if !strings.Contains(string(manual), "`"+string(wording.Code)+"`") {
			t.Errorf("docs/reference/manifests.md lacks the code %s", wording.Code)
		}
	}
	sources, _ := filepath.Glob("*.go") // the pattern is valid
	code := regexp.MustCompile(`(?:Code:|\.Code =|Topic,) "(\w+)"`)
	for _, name := range sources {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range code.FindAllSubmatch(source, -1) {
			if !strings.Contains(string(manual), "`"+string(found[1])+"`") {
				t.Errorf("docs/reference/manifests.md lacks the code %s of %s", found[1], name)
			}
		}
	}
}
