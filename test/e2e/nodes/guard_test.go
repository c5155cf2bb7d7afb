//go:build linux

package nodes

import (
	"testing"

	"github.com/pullpace/pace/simulate/scenario"
)

// The cases need a cluster, so a scenario that no longer loads would otherwise be noticed late.
func TestTheScenariosOfTheGuardCasesLoad(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]guardCluster{
		"placeholder": withPlaceholder(), "zones": withZones(), "spot": withSpot(), "slow nodes": withSlowNodes(), "empty group": withEmptyGroup(),
	} {
		if _, err := scenario.Decode(c.scenario(c.limit, "{name: pace, pace: {}}", guardWindow)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEachBoundOfTheGainIsChecked(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		edit    func(paced, alone *guardOutcome)
		wantErr bool
	}{
		"at every bound":           {edit: func(_, _ *guardOutcome) {}},
		"too few stuck alone":      {edit: func(_, alone *guardOutcome) { alone.stuck-- }, wantErr: true},
		"too many stuck":           {edit: func(paced, _ *guardOutcome) { paced.stuck++ }, wantErr: true},
		"too many 429s":            {edit: func(paced, _ *guardOutcome) { paced.throttled++ }, wantErr: true},
		"too many nodes":           {edit: func(paced, _ *guardOutcome) { paced.nodes++ }, wantErr: true},
		"simulator too low, paced": {edit: func(paced, _ *guardOutcome) { paced.simulatedPulls-- }, wantErr: true},
		"simulator too high alone": {edit: func(_, alone *guardOutcome) { alone.simulatedPulls++ }, wantErr: true},
	}
	for name, tc := range tests {
		// A third of 160 pods is 53.3, and a fifth of 54 is 10.8.
		paced := guardOutcome{stuck: 10, throttled: 100, nodes: 11, pulls: 60, simulatedPulls: 40}
		alone := guardOutcome{stuck: 54, throttled: 1000, nodes: 10, pulls: 120, simulatedPulls: 160}
		tc.edit(&paced, &alone)
		if err := checkGain(paced, alone); (err != nil) != tc.wantErr {
			t.Errorf("%s: got error %v, want one: %t", name, err, tc.wantErr)
		}
	}
}
