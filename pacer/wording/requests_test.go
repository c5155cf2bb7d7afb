package wording

import (
	"testing"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

func TestHoldsOnALimitOnRequests(t *testing.T) {
	t.Parallel()
	for want, hold := range map[string]engine.Hold{
		"quay.io has 1 request left; needed: up to 20 requests for 10 pods": {Reason: core.WaitingForBudget, Requests: true, Free: 1, Need: 20},
		"quay.io throttled pods with imagePullPolicy Always (429), so Pace spaces out their starts; waiting: 10 pods; " +
			"`kubectl pace budget` shows the limit": {Reason: core.RegistryBusy, StartRate: true},
	} {
		hold.Account = "quay.io/anonymous"
		hold.Count = 10
		if got := Hold("pod", hold, ""); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
