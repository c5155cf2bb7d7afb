package pulled

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	begin = `Successfully pulled image "acme/api:1" in `
	usual = begin + `1.5s (1m3.5s including waiting). Image size: 6398986 bytes.`
)

func TestMessagesOfKubeletsAreRead(t *testing.T) {
	t.Parallel()
	full := Report{"acme/api:1", 1500 * time.Millisecond, 62 * time.Second, 6398986}
	bare := Report{Image: "acme/api:1", Took: 2 * time.Second}
	for text, want := range map[string]Report{
		usual: full,
		"(combined from similar events): " + usual:                                   full,
		usual + " Layers: 3.":                                                        full,
		begin + `2s (2s including waiting)`:                                          bare,
		begin + `2s (1s including waiting)`:                                          bare,
		begin + `2s (2s including waiting). Image size: 18446744073709551615 bytes.`: bare,
		begin + `2s (2s including waiting). Image size: 9000000000000000000 bytes.`:  bare,
		begin + `0s (250µs including waiting)`:                                       {Image: "acme/api:1", Queued: 250 * time.Microsecond},
	} {
		if got, ok := Read(&corev1.Event{Reason: Reason, Message: text}); !ok || got != want {
			t.Errorf("%s: got %+v (%t), want %+v", text, got, ok, want)
		}
	}
}

func TestOtherMessagesAreNoPulls(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		``,
		`Container image "acme/api:1" already present on machine`,
		`Container image "acme/api:1" already present on machine and can be accessed by the pod`,
		`Container image "` + usual + `" already present on machine`,
		begin + `-1s (1s including waiting)`,
		begin + `soon (1s including waiting)`,
		begin + `1s (later including waiting)`,
		begin + `1s (25h including waiting)`,
		begin + `99999999999h (1s including waiting)`,
		strings.Replace(usual, "api", "\x1b[2J", 1),
		strings.Replace(usual, "api", strings.Repeat("a", maxMessage), 1),
	} {
		if got, ok := Read(&corev1.Event{Reason: Reason, Message: text}); ok {
			t.Errorf("%.100q is read as %+v", text, got)
		}
	}
	if got, ok := Read(&corev1.Event{Reason: "Failed", Message: usual}); ok {
		t.Errorf("an Event with another reason is read as %+v", got)
	}
}
