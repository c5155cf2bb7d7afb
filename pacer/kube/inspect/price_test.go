package inspect

import (
	"testing"
)

func TestAttemptsOn429(t *testing.T) {
	t.Parallel()
	for runtime, want := range map[string]int{
		"containerd://1.7.35": 6, "containerd://2.2.9": 6, "containerd://2.3.1": 6, "containerd://2.3.2": 5, "containerd://2.3.10": 5, "containerd://v2.4.2": 5,
		"cri-o://1.33.3": 5, "cri-o://1.33.4": 10, "cri-o://1.34.0": 10, "cri-o://1.32.9": 5, "docker://20.10": 0, "": 0,
	} {
		if got := AttemptsOn429(runtime); got != want {
			t.Errorf("%q sends %d requests, want %d", runtime, got, want)
		}
	}
}
