package plugin

import (
	"encoding/json"
	"slices"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// The field "with" names the flag that asks for a rule, unless the command line has that flag.
func TestExplainRBACNamesTheFlagsOfARule(t *testing.T) {
	t.Parallel()
	for flag, with := range map[string]string{"--shadow": "--node-waves", "--node-waves": ""} {
		h := newHarness(t, interceptor.Funcs{})
		h.expect(h.run("install", "--explain-rbac", flag, "-o", "json"), ExitOK)
		var got view.Permissions
		if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(got.Rules, func(r view.Permission) bool { return r.Who == installation.NodeWavesRole }) {
			t.Fatalf("with %s, no rule is for %s", flag, installation.NodeWavesRole)
		}
		for _, r := range got.Rules {
			if r.Who == installation.NodeWavesRole && (r.With != with || r.Without != "--node-waves=false") || r.Who != installation.NodeWavesRole && r.With != "" {
				t.Errorf("with %s, a rule is %+v", flag, r)
			}
		}
	}
}
