package held

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/containerd/containerd/v2/core/remotes/docker"
)

// Pace learns of a throttled pull from the error in the pod's status. containerd leaves the header Retry-After out of that
// error, and does not wait for it either. docs/measured-limits.md says so.
func TestContainerdNeitherReportsNorAwaitsRetryAfter(t *testing.T) {
	t.Parallel()
	const tenDays = "864000" // longer than any port number
	var requests atomic.Int32
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", tenDays)
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer registry.Close()
	resolver := docker.NewResolver(docker.ResolverOptions{Hosts: docker.ConfigureDefaultRegistries(docker.WithPlainHTTP(docker.MatchLocalhost))})
	_, _, err := resolver.Resolve(t.Context(), registry.Listener.Addr().String()+"/acme/web:2")
	if err == nil || !strings.Contains(err.Error(), "429 Too Many Requests") {
		t.Fatalf("error %v, want one with the status 429", err)
	}
	if text := strings.ToLower(err.Error()); strings.Contains(text, tenDays) || strings.Contains(text, "retry") {
		t.Errorf("containerd reports the delay, so Pace can use it: %v", err)
	}
	if got := requests.Load(); got < 2 {
		t.Errorf("%d requests, want retries at once", got)
	}
}
