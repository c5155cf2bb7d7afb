package plugin

import (
	"os"
	"strings"
	"testing"
)

// Each file of testdata/slips has one mistake. Some cases replace it by another of its kind.
func TestASlipGetsOneMessageWithItsLine(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		command, file, old, new string
		code                    int
		want                    string
	}{
		{"simulate", "goal-as-percent", "", "", ExitUsage, "line 11: spec.goals[0].value: is 50, but concentration is a fraction from 0 to 1"},
		{"simulate", "goal-as-percent", "50", "50%", ExitUsage, "a fraction from 0 to 1, such as 0.5"},
		{"simulate", "quoted-boolean", "", "", ExitUsage, "remove the quotes"},
		{"simulate", "budget-as-fraction", "", "", ExitUsage, "want a whole number of at least 0, or a whole percentage"},
		{"simulate", "budget-as-fraction", "0.25", "-1", ExitUsage, "want a whole number of at least 0"},
		{"simulate", "budget-without-value", "", "", ExitUsage, "write a whole number or a percentage"},
		{"simulate", "bare-duration", "", "", ExitUsage, "write {constant: 4s}"},
		{"simulate", "bare-duration", "4s", "{constant: }", ExitUsage, "write a duration"},
		{"simulate", "bare-duration", "4s", "{uniform: }", ExitUsage, "write a mapping with min and max"},
		{"simulate", "curly-quotes", "", "", ExitUsage, `line 10: spec.workloads[0].containers[0].image: is "“api”", want letters, digits`},
		{"simulate", "curly-quotes", ", image: “api”", "", ExitUsage, "line 10: spec.workloads[0].containers[0].image: is missing"},
		{"simulate", "curly-quotes", "“api”}]", "typo.example.com/api}]\n  registries: [{name: r, host: r.example.com}]", ExitUsage, "line 10: "},
		{"cost -f", "count-of-another-kind", "", "", ExitError, "line 6: Deployment api: spec.parallelism is an unknown field: did you mean replicas?"},
		{"cost -f", "count-of-another-kind", "parallelism", "count", ExitError, "did you mean replicas?"},
		{"cost -f", "pull-policy-in-lower-case", "", "", ExitError, `line 21: Deployment api: spec.template.spec.containers[0].imagePullPolicy is "always", want one of Always, IfNotPresent, Never`},
		{"cost -f", "pull-policy-in-lower-case", "always", "${POLICY}", ExitOK, "Warning: "},
		{"cost -f", "container-without-image", "", "", ExitError, "line 22: Deployment api: container mesh: no image"},
		{"cost -f", "container-without-image", "image: acme/migrate:1", "image:", ExitError, "line 16: Deployment api: container migrate: no image"},
		{"cost -f", "operator-sidecars", "", "", ExitOK, "the number of pods that run acme/backup:2, acme/logs:4"},
	} {
		t.Run(tc.file+" "+tc.new, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile("testdata/slips/" + tc.file + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			h := simulateHarness(t, map[string]string{"f.yaml": strings.Replace(string(text), tc.old, tc.new, 1)})
			h.env.Connect = withoutKubeconfig
			h.expect(h.run(append(strings.Fields(tc.command), "f.yaml")...), tc.code, tc.want)
			if strings.Count(h.err.String(), "\n") > 1 {
				t.Errorf("want one message, got\n%s", &h.err)
			}
		})
	}
}

func TestCostSumsUpSkippedObjectsAndNamesTheImagesOfEachNode(t *testing.T) {
	t.Parallel()
	const service = "---\napiVersion: v1\nkind: Service\nmetadata: {name: api}\n"
	h := simulateHarness(t, map[string]string{"a.yaml": shopFiles + service, "b.yaml": service})
	h.env.Connect = withoutKubeconfig
	h.expect(h.run("cost", "-f", "a.yaml", "-f", "b.yaml"), ExitUnknown, "each node", "ghcr.io/acme/logs:1")
	if got, want := h.err.String(), "2 objects are skipped, because no container with an image was found: Service (2)\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
