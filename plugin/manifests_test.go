package plugin

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/plugin/view"
)

// diskHarness has a controller, two nodes, plenty of pulls, and files.
func diskHarness(t *testing.T) *harness {
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(90), node("a", 0), node("b", 0))...)
	h.env.ReadFile, h.env.ReadDir, h.env.Kustomize = os.ReadFile, os.ReadDir, System().Kustomize
	return h
}

// pricedPods returns how many pods of each workload the last run priced.
func (h *harness) pricedPods() map[string]int32 {
	h.t.Helper()
	pods := map[string]int32{}
	for decoder := json.NewDecoder(&h.out); ; {
		var cost view.Cost
		err := decoder.Decode(&cost)
		if errors.Is(err, io.EOF) {
			return pods
		}
		if err != nil {
			h.t.Fatal(err)
		}
		if cost.Total().Max == 0 {
			h.t.Errorf("%s costs nothing, although no node has its image", cost.Workload)
		}
		pods[cost.Workload] += cost.Pods // an object with several images has several prices
	}
}

// Every workload is priced. Each document with a mistake gets a line of its own, and the others are priced all the
// same.
func TestCostReadsWhatPeopleHave(t *testing.T) {
	t.Parallel()
	const in = "testdata/manifests/"
	tests := map[string]struct {
		args []string
		code int
		pods map[string]int32
		said []string // on standard error, one a line
	}{
		"a list of kubectl get": {[]string{"-f", in + "listed.yaml"}, ExitOK, map[string]int32{"deploy/billing": 4, "sts/ledger": 2},
			[]string{in + "listed.yaml: ConfigMap billing is skipped, because no container with an image was found"}},
		"every kind": {[]string{"-f", in + "kinds.yaml"}, ExitOK, map[string]int32{
			"sts/broker": 3, "ds/agent": 2, "rs/old": 2, "rc/older": 2, "job/import-": 5, "cronjob/report": 1, "pod/shell": 1, "rollout/cart": 6, "cloneset/clones": 7,
		}, nil},
		// The numbers are explained in the file.
		"pods anywhere": {[]string{"-f", in + "anywhere.yaml"}, ExitOK, map[string]int32{
			"leaderworkerset/model": 8, "strimzipodset/broker": 3, "jobset/train": 13, "scaledjob/encode": 20, "raycluster/ray": 7, "workflow/build": 3,
			"task/lint": 1, "job/simulation": 5, "manifestwork/edge": 2,
		}, []string{
			in + "anywhere.yaml: ClusterPolicy no-latest is skipped, because no container with an image was found",
			in + "anywhere.yaml: Workflow build: image {{inputs.parameters.tool}} is not counted, because it is set at run time",
		}},
		"an image beside a number": {[]string{"-f", in + "operators.yaml"}, ExitOK, map[string]int32{
			"cluster/app-db": 3, "sparkapplication/report": 41, "perconaxtradbcluster/orders": 5, "redisreplication/cache": 3, "solrcloud/search": 4, "service/hello": 50,
		}, []string{in + "operators.yaml: ImageRepository watched is skipped, because no container with an image was found"}},
		"a typed list": {[]string{"-f", in + "typed.json"}, ExitOK, map[string]int32{"sts/queue": 3}, nil},
		"made by other tools": {[]string{"-R", "-f", in + "rendered"}, ExitError, map[string]int32{}, []string{
			in + "rendered/flux.yaml: HelmRepository charts is skipped, because no container with an image was found",
			"error: " + in + "rendered/chart/Chart.yaml: line 1: must be rendered first. Run: helm template " + in + "rendered/chart | kubectl pace cost -f -",
			"error: " + in + "rendered/charted/kustomization.yaml: line 1: must be rendered first. Run: kubectl kustomize --enable-helm " + in + "rendered/charted | kubectl pace cost -f -",
			"error: " + in + "rendered/flux.yaml: line 1: must be rendered first. Run: yq 'select(.kind == \"HelmRelease\" and .metadata.name == \"podinfo\").spec.values' " + in +
				"rendered/flux.yaml | helm template podinfo podinfo --repo https://charts.example.com --version 6.x --values - | kubectl pace cost -f -",
			"error: " + in + "rendered/openshift.yaml: line 1: must be rendered first. Run: oc process --local -f " + in + "rendered/openshift.yaml -p TAG=... | kubectl pace cost -f -",
		}},
		"a kustomization with charts": {[]string{"-k", in + "rendered/charted"}, ExitError, map[string]int32{}, []string{
			"error: " + in + "rendered/charted uses Helm charts. Run: kubectl kustomize --enable-helm " + in + "rendered/charted | kubectl pace cost -f -",
		}},
		"a template of a chart": {[]string{"-f", in + "rendered/chart/templates/api.yaml"}, ExitError, map[string]int32{}, []string{
			"error: " + in + "rendered/chart/templates/api.yaml: line 2: is not valid YAML: it is a template. Run: helm template " + in + "rendered/chart | kubectl pace cost -f -",
		}},
		"others beside": {[]string{"-f", in + "beside.yaml"}, ExitError, map[string]int32{"deploy/fine": 1}, []string{
			in + "beside.yaml: TrafficRule inner, the object that begins in line 8 are skipped, because no container with an image was found",
			"error: " + in + "beside.yaml: line 13: is not valid YAML: found character that cannot start any token",
			"error: " + in + "beside.yaml: line 18: Deployment texts: spec.replicas is a string, want int32",
			"error: " + in + "beside.yaml: line 28: Deployment chart: container c: no image reference: it is a template. Run: helm template CHART | kubectl pace cost -f -",
		}},
		"autoscalers":       {[]string{"-f", in + "scaled.yaml"}, ExitOK, map[string]int32{"deploy/search": 9, "deploy/worker": 12}, nil},
		"several":           {[]string{"-f", in + "team/api.yml", "-f", in + "team/web.json"}, ExitOK, map[string]int32{"deploy/api": 2, "deploy/web": 3}, nil},
		"a folder":          {[]string{"-f", in + "team"}, ExitOK, map[string]int32{"deploy/api": 2, "deploy/web": 3}, nil},
		"folders in it too": {[]string{"-R", "-f", in + "team"}, ExitOK, map[string]int32{"deploy/api": 2, "deploy/web": 3, "job/nightly": 1}, nil},
		"a kustomization":   {[]string{"-k", in + "overlay"}, ExitOK, map[string]int32{"deploy/eu-api": 8}, nil},
		"a folder with a kustomization": {[]string{"-f", in + "overlay"}, ExitOK, map[string]int32{"deploy/api": 1}, []string{
			in + "overlay/kustomization.yaml: line 1: must be rendered first. Run: kubectl pace cost -k " + in + "overlay",
		}},
		"an image for one of several":      {[]string{"-f", in + "team", "--image", "web=nats:3"}, ExitOK, map[string]int32{"deploy/api": 2, "deploy/web": 3}, nil},
		"pods that a Deployment describes": {[]string{"-f", in + "referring.yaml"}, ExitOK, map[string]int32{"rollout/basket": 5, "deploy/basket": 1}, nil},
		"one is not there": {[]string{"-f", in + "team", "-f", "none.yaml"}, ExitError, map[string]int32{"deploy/api": 2, "deploy/web": 3},
			[]string{"error: reading none.yaml: open none.yaml: no such file or directory"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := diskHarness(t)
			h.expect(h.run(append([]string{"cost", "-o", "json"}, tc.args...)...), tc.code)
			if diff := cmp.Diff(tc.pods, h.pricedPods()); diff != "" {
				t.Errorf("pods (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(strings.Join(tc.said, "\n"), strings.TrimSpace(h.err.String())); diff != "" {
				t.Errorf("said (-want +got):\n%s", diff)
			}
		})
	}
}

// Editors and systems save the same file in many ways.
func TestCostReadsFilesAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/manifests/kinds.yaml")
	if err != nil {
		t.Fatal(err)
	}
	plain := string(text)
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(plain)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	want := diskHarness(t)
	want.expect(want.run("cost", "-f", "testdata/manifests/kinds.yaml", "-o", "json"), ExitOK)
	pods := want.pricedPods()
	for name, saved := range map[string]string{
		"byte-order mark":    "\ufeff" + plain,
		"UTF-16":             string(wide),
		"Windows line ends":  strings.ReplaceAll(plain, "\n", "\r\n"),
		"old Mac line ends":  strings.ReplaceAll(plain, "\n", "\r"),
		"a trailing ---":     plain + "---\n",
		"markers with words": "---\n" + strings.ReplaceAll(plain, "---\n", "--- # next\t\n"),
		"other letter case":  strings.NewReplacer("kind: S", "kind: s", "kind: Job", "kind: JOB").Replace(plain),
	} {
		h := diskHarness(t)
		h.env.In = strings.NewReader(saved)
		h.expect(h.run("cost", "-f", "-", "-o", "json"), ExitOK)
		if diff := cmp.Diff(pods, h.pricedPods()); diff != "" {
			t.Errorf("%s: pods (-want +got):\n%s", name, diff)
		}
	}
	h := diskHarness(t)
	const shell, web = `{"kind": "Pod", "metadata": {"name": "shell"}, "spec": {"containers": [{"name": "c", "image": "nats:2"}]}}`, `{"kind": "Pod", "metadata": {"name": "web"}, "spec": {"containers": [{"name": "c", "image": "nats:2"}]}}`
	for name, saved := range map[string]string{"JSON without separators": shell + "\n" + web + "\n", "items alone": "- " + shell + "\n- " + web} {
		h.env.In = strings.NewReader(saved)
		h.expect(h.run("cost", "-f", "-", "-o", "json"), ExitOK)
		if diff := cmp.Diff(map[string]int32{"pod/shell": 1, "pod/web": 1}, h.pricedPods()); diff != "" {
			t.Errorf("%s: pods (-want +got):\n%s", name, diff)
		}
	}
	h.env.In = strings.NewReader("kind: Deployment\nmetadata:\n\u00a0 name: api\n  labels: {}\n")
	h.expect(h.run("cost", "-f", "-"), ExitError, "-: line 3: is not valid YAML: indent with plain spaces")
	h.env.In = strings.NewReader("kind: Deployment\nmetadata:\n  name: caf\xe9\n")
	h.expect(h.run("cost", "-f", "-"), ExitError, "-: line 3: is not UTF-8: save the file as UTF-8")
	h.env.In = strings.NewReader("{\n\t// mine\n\t\"kind\": \"Pod\"\n}\n")
	h.expect(h.run("cost", "-f", "-"), ExitError, "-: line 2: is not valid YAML")
}

// Without a PullBudget every price would be 0 units, with or without a controller.
func TestCostProposesABudget(t *testing.T) {
	t.Parallel()
	h := newHarness(t, noCRDs(), node("a", 0), node("b", 0))
	h.env.ReadFile, h.env.ReadDir = os.ReadFile, os.ReadDir
	h.expect(h.run("cost", "-f", "testdata/manifests/team/api.yml"), ExitOK,
		"The pulls use 1 - 4 units", "there is no PullBudget. The estimate assumes PullBudget docker-hub for docker.io, which `kubectl pace install` proposes")
	for _, namespace := range []string{"shop", "elsewhere"} {
		h = newHarness(t, interceptor.Funcs{}, pacedCluster(node("a", 0), node("b", 0))...)
		h.env.In = strings.NewReader("kind: Deployment\nmetadata: {name: api, namespace: " + namespace + "}\nspec: {replicas: 2, template: {spec: {containers: [{name: c, image: nats}]}}}\n")
		h.expect(h.run("cost", "-f", "-"), ExitOK, "ALLOW", "The pulls use 1 - 4 units", "there is no PullBudget. The estimate assumes PullBudget docker-hub")
	}
}
