package pacer

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestAProbeAsksTheAPIServerThroughTheProxyOfItsKubeconfig(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first := make(chan string, 1)
	server := func(name string) string {
		s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			select {
			case first <- name:
			default:
			}
			cancel()
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	kubeconfig := filepath.Join(t.TempDir(), "config")
	text := fmt.Sprintf(`{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: %q, proxy-url: %q}}]}`,
		server("the API server"), server("the proxy"))
	if err := os.WriteFile(kubeconfig, []byte("---\n"+text), 0o600); err != nil {
		t.Fatal(err)
	}
	root := newRoot(environment{})
	root.SetArgs([]string{"probe", "--kubeconfig", kubeconfig, "--egress", "office"})
	err := root.ExecuteContext(ctx)
	select {
	case name := <-first:
		if name != "the proxy" {
			t.Errorf("it asked %s first, want the proxy", name)
		}
	default:
		t.Errorf("it asked nobody: %v", err)
	}
}

func TestTheControllerAsksWhoReadsNamesByDefault(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"metrics-secure", "authorize-budgets"} {
		if on, err := newController(environment{}).Flags().GetBool(name); err != nil || !on {
			t.Errorf("--%s is %t (%v), want true", name, on, err)
		}
	}
}
