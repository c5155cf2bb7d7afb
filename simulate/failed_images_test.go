package simulate_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
)

func TestAFailedImageIsNotAFailingRegistry(t *testing.T) {
	t.Parallel()
	const (
		release = `horizon: 2h, registries: [{name: own, host: registry.example.com}, {name: unused, host: unused.example.com}],
  nodePools: [{name: p, nodes: 2}], images: [{name: api, count: 2, registry: own}, {name: db, count: 2, registry: own}],
  workloads: [{name: api, image: api-1, replicas: 1}, {name: db, image: db-1, replicas: 1}],
  timeline: [{at: 10m, setImage: {workload: api, image: api-2}}, {at: 10m, setImage: {workload: db, image: db-2}}], `
		missing = "{at: 0s, for: 50m, imageFailure: {image: api-2, mode: Missing}}"
		denied  = "{at: 0s, for: 50m, imageFailure: {image: db-2, mode: Denied}}"
		// No pod pulls the old image.
		unmet       = "{at: 0s, for: 50m, imageFailure: {image: db-1, mode: Missing}}"
		isMissing   = "the image api-2 is missing from its registry"
		push        = "Try next: push the image api-2,"
		prePull     = "ahead of time"
		missingJSON = `"failedImages":[{"image":"api-2","reason":"Missing"}]`
	)
	for name, tc := range map[string]struct {
		spec                      string
		cause, advice, wantInJSON string
	}{
		"a missing image":  {"faults: [" + missing + "]", isMissing, push, missingJSON},
		"a tag never made": {"faults: [" + strings.Replace(missing, "50m", "3h", 1) + "]", isMissing, push, missingJSON},
		"behind a mirror":  {"mirrors: [{name: m, for: [own]}], faults: [" + missing + "]", isMissing, push, missingJSON},
		"beside faults that no pod meets": {
			"faults: [" + missing + ", " + unmet + ", {at: 0s, for: 1h, outage: {registry: unused, mode: Timeout}}]", isMissing, push, missingJSON,
		},
		"denied access": {
			"faults: [" + denied + "]", "access to the image db-2 is denied", "Try next: renew the pull secret for the image db-2,",
			`"failedImages":[{"image":"db-2","reason":"Denied"}]`,
		},
		"both": {
			"faults: [" + missing + ", " + denied + "]", isMissing + "; access to the image db-2 is denied", "Also renew the pull secret for the image db-2,",
			`"failedImages":[{"image":"api-2","reason":"Missing"},{"image":"db-2","reason":"Denied"}]`,
		},
		"after an outage": {
			"faults: [" + missing + ", {at: 0s, for: 15m, outage: {registry: own, mode: Reset}}]",
			"2 pulls are needed from registry.example.com, which is down; " + isMissing, push, missingJSON,
		},
		"only an outage": {
			"faults: [" + unmet + ", {at: 0s, for: 50m, outage: {registry: own, mode: Reset}}]",
			"2 pulls are needed from registry.example.com, which is down", prePull, `"outages":["registry.example.com"]`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := decoded(t, "{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: t}, spec: {"+release+tc.spec+"}}")
			r := run(t, s, simulate.Options{Trials: simulate.CheapTrials})
			want := "Pulls would fail: " + tc.cause + "."
			if tc.advice == prePull {
				want = "Pods would wait: " + tc.cause + "."
			}
			if headline, _ := r.Summary(); headline != want {
				t.Errorf("the headline is %q, want %q", headline, want)
			}
			var page strings.Builder
			if err := report.HTML(&page, r); err != nil {
				t.Fatal(err)
			}
			for form, text := range map[string]string{"answer": strings.Join(r.Answer(), "\n"), "page": page.String()} {
				if !strings.Contains(text, tc.advice) || tc.advice != prePull && strings.Contains(text, prePull) {
					t.Errorf("the %s does not advise only %q:\n%s", form, tc.advice, strings.Join(r.Answer(), "\n"))
				}
			}
			if text, err := json.Marshal(r); err != nil || !strings.Contains(string(text), tc.wantInJSON) {
				t.Errorf("the JSON lacks %s (error: %v)", tc.wantInJSON, err)
			}
			untried := strings.Join(run(t, s, simulate.Options{}).Answer(), "\n")
			if tc.advice != prePull && strings.Contains(untried, "down or failing") {
				t.Errorf("without trials, the answer blames the registry:\n%s", untried)
			}
		})
	}
}
