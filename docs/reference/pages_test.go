package reference_test

import (
	"flag"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/test/pages"
)

var update = flag.Bool("update", false, "rewrite the pages")

func TestPagesAreCurrent(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"reasons.md":  pages.Reasons(),
		"failures.md": pages.Failures(),
		"metrics.md":  pages.Metrics(),

		"registries.md": pages.Registries(),

		"../alerts/README.md": alertIndex(t),

		"api.md":    pages.API(crds(t)),
		"result.md": result(t),
		"plan.md":   plan(t),
		"doctor.md": diagnosis(t),

		"scenario.md":          pages.Scenario(scenarioSchema(t)),
		"scenario.schema.json": asJSON(t, scenarioSchema(t)),
	} {
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		got, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, string(got)); diff != "" {
			t.Errorf("%s is not current; run go test ./docs/reference -update (-want +got):\n%s", file, diff)
		}
	}
}

func alertIndex(t *testing.T) string {
	t.Helper()
	page, err := pages.AlertIndex(rules(t))
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func result(t *testing.T) string {
	t.Helper()
	source, err := os.ReadFile("../../simulate/report/result.go")
	if err != nil {
		t.Fatal(err)
	}
	page, err := pages.Result(source)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func plan(t *testing.T) string {
	t.Helper()
	var sources [][]byte
	for _, file := range []string{"plan.go", "verdict.go", "assumptions.go", "input.go", "declaration.go", "policies.go", "node_only.go", "readings.go", "downtime.go"} {
		source, err := os.ReadFile("../../simulate/report/" + file)
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, source)
	}
	page, err := pages.Plan(sources...)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func diagnosis(t *testing.T) string {
	t.Helper()
	source, err := os.ReadFile("../../plugin/view/diagnosis.go")
	if err != nil {
		t.Fatal(err)
	}
	page, err := pages.Diagnosis(source)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func crds(t *testing.T) []*apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	var out []*apiextensionsv1.CustomResourceDefinition
	for _, file := range []string{"crd/pullpace.dev_pullbudgets.yaml", "crd/pullpace.dev_pacepolicies.yaml", "crd/pullpace.dev_prepulls.yaml"} {
		text, err := manifests.Files().ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.UnmarshalStrict(text, crd); err != nil {
			t.Fatal(err)
		}
		out = append(out, crd)
	}
	return out
}
