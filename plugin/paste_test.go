package plugin

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/plugin/view"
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

func TestClusterFlagsStandWhereProgramsAcceptThem(t *testing.T) {
	t.Parallel()
	s := newSession(Env{Args: []string{"pace"}})
	*s.flags.Context = "a b"
	for text, want := range map[string]string{
		"run `pace status`":                 "run `pace status '--context=a b'`",
		"kubectl pace expedite pod/a":       "kubectl pace expedite '--context=a b' pod/a",
		"kubectl argo rollouts promote web": "kubectl argo rollouts promote '--context=a b' web",
		"helm install spegel":               "helm install '--kube-context=a b' spegel",
		"kubectl krew upgrade pace":         "kubectl krew upgrade pace",
		"the namespace status":              "the namespace status",
	} {
		if got := s.inSameCluster(text); got != want {
			t.Errorf("got %q, want %q", got, want)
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
	h.expect(h.run("rollout", "deploy/api", "--follow"), ExitOK, "rollout deploy/api --follow -n shop")
}

func TestPrintedCommandsOverwriteNoFile(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.env.ReadDir = fstest.MapFS{"release.yaml": {}, "release-2.yaml": {}}.ReadDir
	h.expect(h.run("simulate", "release"), ExitOK, "> release-3.yaml")
	eks := &corev1.Node{Spec: corev1.NodeSpec{ProviderID: "aws://i-1"}}
	for _, command := range []string{saveCommand("cri-o://1.34", nil, "a/b:1"), saveCommand("", eks, "a/b:1"), saveCommand("", nil, "a/b:1")} {
		if !strings.HasPrefix(command, "mkdir saved-a-b-1 && ") || !strings.Contains(command, " saved-a-b-1/") || strings.Contains(command, "/mnt") {
			t.Errorf("%s does not keep to a new directory", command)
		}
	}
}

func TestALongCommandIsPrintedWhole(t *testing.T) {
	t.Parallel()
	command := saveCommand("", nil, "docker.io/"+strings.Repeat("a", 200))
	var page strings.Builder
	err := view.AuditPage(&page, view.Audit{Images: []view.LostImage{{Nodes: []string{"n1"}, Save: command}}}, view.Style{})
	if err != nil || !strings.Contains(page.String(), command+"\n") {
		t.Errorf("%v: the page lacks %s:\n%s", err, command, page.String())
	}
}
