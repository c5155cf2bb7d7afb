package inspect

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func TestWordsAreBounded(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("<html>", 5000) + "429 the end"
	got := Failing(kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", long)))[0].Message
	if len(got) > MaxMessage || !strings.HasSuffix(got, "429 the end") {
		t.Errorf("%d bytes that end in %q, want %d at most and the end kept", len(got), got[len(got)-11:], MaxMessage)
	}
}

func TestAFailureKeepsNoSignedURL(t *testing.T) {
	t.Parallel()
	signed := `Get "https://blobs.test/layer?X-Amz-Security-Token=` + strings.Repeat("madeup", MaxMessage) + `": i/o timeout`
	got := Failing(kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", signed)))[0].Message
	if want := `Get "https://blobs.test/layer?X-Amz-Security-Token=REDACTED": i/o timeout`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
