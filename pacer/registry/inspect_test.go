package registry_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/registry"
	throttled "github.com/pullpace/pace/test/registry"
)

func TestInspectTellsWhichAnswersHaveNoLimit(t *testing.T) {
	t.Parallel()
	c := newClock()
	s, err := throttled.New(throttled.Options{Clock: c.Now})
	if err != nil {
		t.Fatal(err)
	}
	tokens, err := s.AddTokenService(throttled.DockerHubToken(nil))
	if err != nil {
		t.Fatal(err)
	}
	config := throttled.DockerHub(tokens, 100, 200, time.Hour)
	for i := range config.Limiters {
		config.Limiters[i].ExemptRepositories = []string{"publisher/app"}
	}
	if _, err := s.AddHost(config); err != nil {
		t.Fatal(err)
	}
	client := serve(t, s).client(t, registry.Config{Host: "docker.io", Clock: c.Now})
	for ref, want := range map[string]bool{"docker.io/publisher/app:1": true, "docker.io/acme/app:1": false} {
		push(t, s, ref)
		if got, err := client.Inspect(t.Context(), ref); err != nil || got.NoLimit != want || got.Manifests != 1 {
			t.Errorf("%s: %+v, %v; want one manifest, and NoLimit %t", ref, got, err, want)
		}
	}
}

func TestErrorsAndUnreadableHeadersShowNoExemption(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		status int
		header string
		want   bool
	}{
		"only the source":     {http.StatusOK, "Docker-RateLimit-Source", true},
		"an unreadable limit": {http.StatusOK, "RateLimit-Limit", false},
		"throttled":           {http.StatusTooManyRequests, "Server", false},
		"a failing proxy":     {http.StatusBadGateway, "Server", false},
	} {
		n := wire(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
			w.Header().Set(tc.header, "x")
			w.WriteHeader(tc.status)
		})
		got, _ := n.client(t, registry.Config{Host: "registry.test"}).Inspect(t.Context(), "team/app:1")
		if got.NoLimit != tc.want {
			t.Errorf("%s: NoLimit is %t, want %t", name, got.NoLimit, tc.want)
		}
	}
}

func TestAThrottledLookupSaysWhenToRetry(t *testing.T) {
	t.Parallel()
	n := wire(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "25")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	_, err := n.client(t, registry.Config{Host: "registry.test"}).Inspect(t.Context(), "team/app:1")
	if got, ok := errors.AsType[*registry.ThrottledError](err); !ok || got.RetryAfter != 25*time.Second {
		t.Errorf("the error is %v (%+v), want one to retry after 25 s", err, got)
	}
}
