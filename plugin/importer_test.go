package plugin

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/plugin/manifest"
)

const (
	plainWeb    = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, template: {spec: {containers: [{name: c, image: 'acme/web:1'}]}}}}\n"
	shopRelease = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: shop}, spec: {chart: {spec: {chart: shop}}, values: {a: 1}}}\n"
)

// folderHarness reads a new folder with some files. In its output and its arguments, DIR stands for that folder.
func folderHarness(t *testing.T, files map[string]string) (h *harness, run func(line string) (code int, said string)) {
	t.Helper()
	folder := t.TempDir()
	for name, text := range files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h = simulateHarness(t, nil)
	h.env.ReadDir, h.env.ReadFile = os.ReadDir, os.ReadFile
	h.env.Kustomize = func(folder string) ([]byte, error) { return manifest.Kustomize(filesys.MakeFsOnDisk(), folder) }
	return h, func(line string) (int, string) {
		code := h.run(words(strings.ReplaceAll(line, "DIR", folder))...)
		return code, strings.ReplaceAll(h.err.String(), folder, "DIR")
	}
}

func TestASuggestedCommandKeepsTheFlags(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"kustomization.yaml", "Kustomization"} {
		h, run := folderHarness(t, map[string]string{name: "resources: [web.yaml]\nreplicas: [{name: web, count: 50}]\n", "web.yaml": plainWeb})
		_, said := run("simulate import -f DIR --nodes 10 --grow-to 50 --login=paid --outage docker.io --name friday -n shop --token secret")
		_, command, _ := strings.Cut(strings.TrimSpace(said), "Run: kubectl pace ")
		if strings.Contains(said+h.out.String(), "--token") {
			t.Errorf("the credentials are repeated: %s", said)
		}
		code, _ := run(command)
		h.expect(code, ExitOK, "replicas: 50, namespace: shop", "count: 40", "PaidLogin", "outage:", "name: friday")
	}
}

func TestASuggestedCommandReadsWhatWasRead(t *testing.T) {
	t.Parallel()
	const choose = `yq 'select(.kind == "HelmRelease" and .metadata.name == "shop").spec.values' `
	variable := strings.Replace(plainWeb, "acme/web:1", "${IMAGE}", 1)
	files := map[string]string{
		"flux/kustomization.yaml": "resources: [release.yaml]\n", "flux/release.yaml": shopRelease,
		"vars/kustomization.yaml": "resources: [web.yaml]\n", "vars/web.yaml": variable,
		"both/web.yaml": plainWeb, "both/release.yaml": shopRelease,
		"clusters/apps.yaml": "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps, namespace: team}, spec: {path: ./flux}}\n",
	}
	for line, want := range map[string]string{
		"simulate import -k DIR/flux --nodes 40 --grow-to 200": "kubectl kustomize DIR/flux | " + choose + "- | helm template shop shop --values - | kubectl pace simulate import --grow-to 200 --nodes 40 -f -",
		"simulate import -f DIR/both --nodes 4 --roll-out":     choose + "DIR/both/release.yaml | helm template shop shop --values - | kubectl pace simulate import --nodes 4 --roll-out -f DIR/both -f -",
		"cost -f - -n shop":    "envsubst | kubectl pace cost -n shop -f -",
		"cost -k DIR/vars":     "kubectl kustomize DIR/vars | envsubst | kubectl pace cost -f -",
		"cost -f DIR/clusters": "flux build kustomization apps --dry-run --kustomization-file DIR/clusters/apps.yaml --path DIR/flux -n team | kubectl pace cost -f -",
	} {
		h, run := folderHarness(t, files)
		h.env.In = strings.NewReader(variable)
		if _, said := run(line); !strings.Contains(said, "Run: "+want+"\n") {
			t.Errorf("%s says %s, want the command %s", line, said, want)
		}
	}
}

func TestAScenarioSaysWhichManifestHadASlip(t *testing.T) {
	t.Parallel()
	api := strings.NewReplacer("web", "api", "replicas", "replica").Replace(plainWeb)
	h, run := folderHarness(t, map[string]string{"all.yaml": plainWeb + "---\n" + api})
	code, _ := run("simulate import -f DIR --nodes 10")
	h.expect(code, ExitError, "weight: NotCounted", "code: Event")
	if got := fmt.Sprint(h.scenario().Spec.Assumptions[0].Objects); !strings.Contains(got, "Deployment api") {
		t.Errorf("the first assumption is about %s, want the Deployment api", got)
	}
}

func TestNumbersInFlagsAreReadAsTyped(t *testing.T) {
	t.Parallel()
	const web = "simulate import -f DIR --nodes "
	for line, want := range map[string]string{
		web + "10 --grow-by 2x":     "such as 2 for twice",
		web + "10 --grow-by 200%":   "such as 2 for twice",
		web + "10 --grow-by 1e9":    "at most 500000 nodes, such as 1.5",
		web + "10 --grow-by 100000": "at most 500000 nodes",
		web + "10 --grow-to 2.5":    "such as 200; for a factor, use --grow-by",
		web + "10 --login paid":     "write --login=paid",
		web + "ten":                 "a whole number, such as 10",
		"check mirror --nodes all":  "a whole number, such as 10",
	} {
		_, run := folderHarness(t, map[string]string{"web.yaml": plainWeb})
		if code, said := run(line); code != ExitUsage || !strings.Contains(said, want) || strings.Contains(said, "strconv") {
			t.Errorf("%s exits with %d and says %s, want %d and %q", line, code, said, ExitUsage, want)
		}
	}
	h, run := folderHarness(t, map[string]string{"web.yaml": plainWeb})
	code, _ := run(web + "010 --grow-to 019")
	h.expect(code, ExitOK, "nodes: 10\n", "count: 9}")
}

func TestPlanCannotTellFromChartsAlone(t *testing.T) {
	t.Parallel()
	const set = "{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: shop}, spec: {}}"
	for _, text := range []string{shopRelease, set} {
		for _, event := range []string{"--grow-to 200", "--roll-out", "--replace-nodes --login"} {
			h, run := folderHarness(t, map[string]string{"shop.yaml": text})
			code, _ := run("plan -f DIR --nodes 40 " + event)
			h.expect(code, ExitUnknown, "Cannot tell", "shop")
			code, _ = run("simulate import -f DIR --nodes 40 " + event)
			h.expect(code, ExitError)
		}
	}
}
