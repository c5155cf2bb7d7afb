//go:build linux

package play

import (
	"context"
	"io"
	"testing"
)

// scriptedPlayer has one result with Pace, and one without.
type scriptedPlayer struct{ withPace, withoutPace Result }

func (scriptedPlayer) Commands(Trial) []string { return nil }

func (p scriptedPlayer) Play(_ context.Context, t Trial) Report {
	if t.Mode.Noise {
		return Report{Result: p.withoutPace}
	}
	return Report{Result: p.withPace}
}

func TestAStallIsExcusedOnlyIfItOccursWithoutPaceAndNothingElseIsBroken(t *testing.T) {
	t.Parallel()
	ends := Result{Paced: Outcome{Ended: true}, Twin: Outcome{Ended: true}}
	stalls := Result{Twin: Outcome{Ended: true}}
	losesPod := Result{Twin: Outcome{Ended: true}, Violations: []Violation{{Fault: LosesPod}}}
	for name, tc := range map[string]struct {
		player scriptedPlayer
		want   Verdict
	}{
		"it stalls only with Pace":   {scriptedPlayer{withPace: stalls, withoutPace: ends}, Broken},
		"it stalls without Pace too": {scriptedPlayer{withPace: stalls, withoutPace: stalls}, Stalled},
		"it also loses a pod":        {scriptedPlayer{withPace: losesPod, withoutPace: stalls}, Broken},
	} {
		campaign := Campaign{Parallel: 1, Replays: 4, Out: io.Discard}
		if tally, err := campaign.Run(t.Context(), tc.player, []Trial{{}}); err != nil || tally[tc.want] != 1 {
			t.Errorf("%s: verdicts %v and error %v, want %s", name, tally, err, tc.want)
		}
	}
}
