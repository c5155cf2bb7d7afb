package feedback

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

// judgeBeside judges a message with facts beside it, and returns the cause and the remedy as one text.
func judgeBeside(image core.Image, message string, facts Fact) (Fault, string) {
	e := Evidence{Failure: Classify("ErrImagePull", message, image.Host()), Beside: Beside{Facts: facts}, Image: image, Host: image.Host(), Node: "n1"}
	f := e.Judge()
	return f, f.Cause + "; " + f.Remedy
}

// A node that got a 5xx from the storage has reached it, whichever address the runtime names.
func TestStorageThatAnswers5xxThrottles(t *testing.T) {
	t.Parallel()
	const (
		open    = "failed to copy: httpReadSeeker: failed open: "
		storage = open + "unexpected status from GET request to https://pkg-containers.githubusercontent.com/ghcr1/blobs/sha256:e4d0?se=2026-01-01T00%3A00%3A00Z&sp=r: "
	)
	for _, message := range []string{
		storage + "503 Egress is over the account limit.",
		storage + "503 Service Unavailable",
		storage + "500 Operation could not be completed within the specified time.",
		open + "unexpected status from GET request to https://layers.s3.example.com/docker/blobs/e4d0/data?X-Amz-Expires=1: 503 Slow Down",
		open + "unexpected status code https://ghcr.io/v2/example/tool/blobs/sha256:e4d0: 503 Egress is over the account limit.",
		"copying system image from manifest list: reading blob sha256:e4d0: fetching blob: received unexpected HTTP status: 503 The server is busy.",
	} {
		for _, facts := range []Fact{0, ImageServed, ImageServed | NodeFails} {
			f, text := judgeBeside("ghcr.io/example/tool:1", message, facts)
			if f.Part != AtRegistry || !f.PausesAccount() || !strings.Contains(text, "storage") || !strings.Contains(text, "throttling") || strings.Contains(text, "reach the host") {
				t.Errorf("with facts %b: %s, pauses %s, %q; want the registry's storage that throttles: %s", facts, f.Part, f.Pauses, text, message)
			}
		}
	}
	const unreachable = open + `failed to do request: Get "https://layers.s3.example.com/docker/blobs/e4d0/data": dial tcp 192.0.2.1:443: i/o timeout`
	if _, text := judgeBeside("ghcr.io/example/tool:1", unreachable, 0); !strings.Contains(text, "reach the host") {
		t.Errorf("storage that does not answer: %q, want the advice to let the nodes reach it", text)
	}
}

func TestARegistryThatServesSomeAndFailsOthersIsOverloaded(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		"failed to resolve reference: unexpected status from HEAD request to https://harbor.example.com/v2/team/app/manifests/1: ",
		"failed to copy: httpReadSeeker: failed open: unexpected status code https://harbor.example.com/v2/team/app/blobs/sha256:1: ",
		"failed to authorize: failed to fetch oauth token: unexpected status from GET request to https://harbor.example.com/service/token?scope=x: ",
		"reading manifest 1 in harbor.example.com/team/app: received unexpected HTTP status: ",
	} {
		for _, status := range []string{"500 Internal Server Error", "502 Bad Gateway", "503 Service Unavailable", "504 Gateway Timeout", "504 Gateway Time-out", "522"} {
			for facts, want := range map[Fact]string{
				ImageServed:               "the registry is overloaded",
				ImageServed | NodeFails:   "the registry is overloaded",
				OthersServed | OthersFail: "the registry is overloaded",
				0:                         "down or overloaded", // nothing shows that it serves anybody
			} {
				// The failure must still count for the account's circuit breaker.
				f, text := judgeBeside("harbor.example.com/team/app:1", request+status, facts)
				if f.Part != AtRegistry || !f.PausesAccount() || !strings.Contains(text, want) || !strings.Contains(text, "fewer pulls at once") {
					t.Errorf("with facts %b: %s, pauses %s, %q; want the registry, %q and fewer pulls: %s", facts, f.Part, f.Pauses, text, want, request+status)
				}
			}
		}
	}
}

func TestOverloadIsClaimedOnlyAsFarAsTheEvidenceGoes(t *testing.T) {
	t.Parallel()
	const (
		head   = `failed to do request: Head "https://harbor.example.com/v2/team/app/manifests/1": `
		mirror = "unexpected status from HEAD request to https://cache.example.com/v2/team/app/manifests/1?ns=harbor.example.com: 502 Bad Gateway"
	)
	for name, tc := range map[string]struct {
		message string
		facts   Fact
		part    Part
		pauses  string
		says    string
	}{
		"a timeout on some nodes":   {head + "dial tcp 192.0.2.1:443: i/o timeout", ImageServed, AtNode, pauseNothing, "either the registry is overloaded or some nodes"},
		"a timeout on one node":     {head + "dial tcp 192.0.2.1:443: i/o timeout", ImageServed | NodeFails, AtNode, pauseNode, "on n1 only"},
		"a certificate":             {head + "x509: certificate signed by unknown authority", ImageServed, AtNode, pauseNothing, "other nodes can pull this image; compare the nodes"},
		"a status that is not load": {"received unexpected HTTP status: 501 Not Implemented", ImageServed, AtNode, pauseNothing, "compare the nodes"},
		"a mirror of some nodes":    {mirror, ImageServed, AtRegistry, pauseNothing, "give the mirror cache.example.com more capacity"},
		"a mirror of one node":      {mirror, ImageServed | NodeFails, AtNode, pauseNode, "on n1 only"},
	} {
		if f, text := judgeBeside("harbor.example.com/team/app:1", tc.message, tc.facts); f.Part != tc.part || f.Pauses != tc.pauses || !strings.Contains(text, tc.says) {
			t.Errorf("%s: %s, pauses %s, %q; want %s, %s, %q", name, f.Part, f.Pauses, text, tc.part, tc.pauses, tc.says)
		}
	}
}
