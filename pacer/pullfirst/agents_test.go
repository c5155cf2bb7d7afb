package pullfirst

import (
	"testing"
	"time"
)

func agentHold(facts Facts) Hold {
	h := Begin(Terms{Risk: Always, Since: began, Until: began.Add(maxHold), NetworkAgent: true})
	h.Facts = facts
	return h
}

// Pace cannot reach the registry either, so the engine releases nothing. No pre-pull pod gets a network.
func TestTheRepairOfTheNetworkWaitsOnceAndAtMostTwoMinutes(t *testing.T) {
	t.Parallel()
	cutOff := Facts{PrePull: InQueue, Probed: true, Probe: RegistryFails}
	r := Rollout{Holds: []Hold{agentHold(cutOff), agentHold(cutOff), agentHold(cutOff)}}
	pods := 0
	for now := began; r.Holds[0].State() != Released; now = now.Add(time.Second) {
		if now.Sub(began) > TriesWithin {
			t.Fatalf("still held: %+v", r.Holds)
		}
		r.Holds, _ = r.Next(now)
		for i := range r.Holds {
			if r.Holds[i].State() == Retrying {
				r.Holds[i].Facts.PrePull = Created
				pods++
			}
		}
	}
	later, _ := Rollout{Holds: []Hold{agentHold(Facts{})}, Stalled: true}.Next(began)
	for _, h := range append(r.Holds, later...) {
		if h.Reason() != NotStarted {
			t.Errorf("not released together with the first: %+v", h)
		}
	}
	if pods != 1 {
		t.Errorf("%d pre-pull pods bypassed the queue, want 1", pods)
	}
}

func TestANetworkAgentStaysIfItsReplacementWouldRepairNothing(t *testing.T) {
	t.Parallel()
	notStarted := agentHold(Facts{PrePull: Created, Probed: true})
	for name, holds := range map[string][]Hold{
		"the tag is missing":         {agentHold(Facts{PrePull: Created, Probed: true, Probe: ImageMissing})},
		"another node fails to pull": {notStarted, agentHold(Facts{PrePull: Failed})},
		"its own node downloads":     {agentHold(Facts{PrePull: Running}), notStarted},
		"the quota is spent":         {agentHold(Facts{PrePull: InQueue, Probed: true, Probe: QuotaShort})},
	} {
		holds, _ = Rollout{Holds: holds}.Next(began)
		holds, _ = Rollout{Holds: holds}.Next(began.Add(2 * TriesWithin))
		if state := holds[0].State(); state == Released || state == Retrying {
			t.Errorf("%s: the hold is %s", name, state)
		}
	}
}
