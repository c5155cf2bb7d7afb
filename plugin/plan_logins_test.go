package plugin_test

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

// 190 new nodes pull the agent, and Docker Hub allows 100 pulls without a login.
func TestALoginCountsOnlyForThePodsThatHaveIt(t *testing.T) {
	t.Parallel()
	withSecret := func(workload string) string {
		return strings.Replace(workload, "containers:", "imagePullSecrets: [{name: hub}], containers:", 1)
	}
	api, logs := withSecret(daemonSetOf("api", "acme/api:2")), daemonSetOf("logs", "example/logs:3")
	p := plannerOf(t, map[string]string{"some.yaml": api + logs, "all.yaml": api + withSecret(logs), "none.yaml": logs})
	const growth = " --nodes 10 --grow-to 200 --login=paid"
	for flags, want := range map[string]int{
		"-f DIR/some.yaml": plugin.ExitHold, "-f DIR/some.yaml --login-on-nodes": plugin.ExitOK, "-f DIR/all.yaml": plugin.ExitOK, "-f DIR/none.yaml": plugin.ExitOK,
	} {
		got := p.ask(flags + growth)
		if got.code != want || want == plugin.ExitHold && !strings.Contains(got.Summary, "190 pulls") {
			t.Errorf("%s: exit code %d, want %d: %s", flags, got.code, want, got.Summary)
		}
	}
}
