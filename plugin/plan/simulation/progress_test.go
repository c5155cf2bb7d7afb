package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func TestLongSimulationGivesItsVerdictOnce(t *testing.T) {
	t.Parallel()
	var notes strings.Builder
	now := time.Unix(0, 0)
	s := cli.NewSession(cli.Env{Err: &notes, Now: func() time.Time { return now }})
	p := &Progress{s: s, scenario: &scenario.Scenario{}, began: now.Add(-longSimulation)}
	p.Keep(report.Result{Verdict: &report.Verdict{Result: report.DoNotHold}})
	p.tell()
	p.tell()
	if said := notes.String(); strings.Count(said, "Pods would wait") != 1 || !strings.Contains(said, "Ctrl-C") {
		t.Errorf("the notes are %q", said)
	}
}

// A long run says on standard error how far it is.
func TestProgressOfALongRun(t *testing.T) {
	t.Parallel()
	for want, got := range map[string]string{
		"running for 4s":                                           progressText(4e9, 0, 0),
		"running for 10s, 2 of 3 runs done":                        progressText(10e9, 2, 3),
		"running for 10s, 10 of 40 runs done, about 30s remaining": progressText(10e9, 10, 40),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
