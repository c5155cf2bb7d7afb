package plugin

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestPrintedCommandsReachTheClusterThatWasAskedAbout(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, interceptor.Funcs{})
	for _, line := range []string{
		"doctor --replay=false", "doctor --fix 1 --dry-run", "doctor --fix 1 --dry-run -o json", "doctor --fix 3 --dry-run",
		"doctor --fix 9 --dry-run", "status", "uninstall --print",
	} {
		h.run(append(strings.Fields(line), "--context", "staging", "--token", "sesame")...)
		text := h.out.String() + h.err.String()
		commands := strings.Count(text, "kubectl ")
		if commands == 0 || strings.Count(text, " --context=staging") != commands || strings.Contains(text, "sesame") {
			t.Errorf("%s: want the context once in each command, and no token:\n%s", line, text)
		}
	}
}

func TestPrintedCommandsKeepThePoolAndTheNamespace(t *testing.T) {
	t.Parallel()
	w := newWorld(t, machine("old-1", now.Add(-time.Hour)), serving("api-old-1", "old-1"))
	w.expect(w.run("drain", "nodepool/old-1", "--pool-label", corev1.LabelHostname, "--dry-run"), ExitOK,
		"drain nodepool/old-1 --pool-label "+corev1.LabelHostname)
	h := followedRollout(t)
	h.typeKeys("q")
	h.expect(h.run("rollout", "deploy/api", "--follow"), ExitPaused, "rollout deploy/api -n shop")
}

func TestPrintedCommandsOverwriteNoFile(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.env.ReadDir = fstest.MapFS{"release.yaml": {}, "release-2.yaml": {}}.ReadDir
	h.expect(h.run("simulate", "release"), ExitOK, "> release-3.yaml")
}
