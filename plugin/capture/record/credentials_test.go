package record

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/simulate/trace"
)

func TestAnInvalidImageIsRecordedWithoutItsCredentials(t *testing.T) {
	t.Parallel()
	r := &Recorder{counts: map[types.UID]int32{}}
	var pod trace.Pod
	event := &corev1.Event{Reason: "InspectFailed", Message: `Failed to apply default image tag "bot:madeup@ghcr.io/acme/api": invalid reference format`}
	r.addEvent(time.Time{}, &pod, event)
	if want := []trace.Pull{{Image: "REDACTED@ghcr.io/acme/api", Failed: 1}}; !slices.Equal(pod.Pulls, want) {
		t.Errorf("got %+v, want %+v", pod.Pulls, want)
	}
}
