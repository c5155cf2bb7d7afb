package pacer

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// The logger of a process can be set only once, so each case runs in a process of its own.
func TestVerbositySetsTheLogLevel(t *testing.T) {
	t.Parallel()
	if args := os.Getenv("PACE_TEST_LOG_ARGS"); args != "" {
		cmd := clusterCommand("log", "", new(string), func(cmd *cobra.Command, _ *rest.Config) error {
			log.FromContext(cmd.Context()).V(2).Info("a decision")
			return nil
		})
		cmd.SetArgs(strings.Split(args, "\n"))
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		return
	}
	kubeconfig := filepath.Join(t.TempDir(), "config")
	const text = "---\n{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: 'https://unused.test'}}]}"
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]bool{"--verbosity=1": false, "--verbosity=2": true} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "PACE_TEST_LOG_ARGS=--kubeconfig="+kubeconfig+"\n"+flag)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", flag, err, out)
		}
		if got := strings.Contains(string(out), `"msg":"a decision"`); got != want {
			t.Errorf("%s: level 2 is logged: %t, want %t\n%s", flag, got, want, out)
		}
	}
}
