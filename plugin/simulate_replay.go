package plugin

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/plan/simulation"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/identify"
	"github.com/pullpace/pace/simulate/memory"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/trace"
)

type replayOptions struct {
	s        *cli.Session
	out      cli.Output
	scenario string // a file
	policy   string
}

func newReplay(s *cli.Session) *cobra.Command {
	o := &replayOptions{s: s}
	cmd := &cobra.Command{
		Use:   "replay FILE",
		Short: "Compare a recorded trace with a simulation, or replay its decisions",
		Long: "FILE is a trace from `simulate record`, or - for standard input. No cluster is contacted.\n\n" +
			"For a trace of pods, replay simulates the scenario in the trace, and compares the simulated\n" +
			"quota usage, pulls, 429 responses and pod waiting times with the recorded ones.\n" +
			"The recorded scenario lacks the registries' rate limits, so add them to a copy of the\n" +
			"scenario and pass that file with --scenario.\n\n" +
			"For a trace from `simulate record --decisions`, this command makes every decision again\n" +
			"from the recorded events. It compares the new decisions with the recorded ones, byte\n" +
			"for byte.\n\n" +
			"Exit codes: 0 done, 1 error, 2 invalid usage, 3 a decision differs from the recorded one.",
		Example: s.Examples("simulate replay run.jsonl --scenario run.yaml", "simulate replay decisions.jsonl"),
		Args:    cli.ArgCount(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := readTrace(s, args[0])
			switch {
			case err != nil:
				return err
			case trace.Is(text):
				return o.compareRun(cmd.Context(), args[0], text)
			case o.scenario != "" || o.policy != "":
				return cli.Usagef("%s is a trace of decisions, and --scenario and --policy apply only to recorded runs", args[0])
			}
			return o.decideAgain(args[0], text)
		},
	}
	o.out.AddFlag(cmd, "table")
	cmd.Flags().StringVar(&o.scenario, "scenario", "", "scenario file to simulate instead of the one in the trace")
	cmd.Flags().StringVar(&o.policy, "policy", "", "which of the scenario's policies was in effect during the recording; defaults to \"pace\" if pods were held, and otherwise to \"none\"")
	return cmd
}

// maxTraceLines limits a trace of either kind.
const maxTraceLines = 10_000_000

// readTrace reads a trace within its limits, and says if decoding it takes much memory.
func readTrace(s *cli.Session, file string) ([]byte, error) {
	text, err := s.ReadInput(file)
	if err != nil {
		return nil, err
	}
	if bytes.Count(text, []byte("\n")) > maxTraceLines {
		return nil, fmt.Errorf("%s: has more than the limit of %d lines", file, maxTraceLines)
	}
	simulation.NoteMemory(s, file, memory.ToReplay(text))
	return text, nil
}

// compareRun simulates a recorded run and compares both.
func (o *replayOptions) compareRun(ctx context.Context, file string, text []byte) error {
	run, err := trace.Decode(text)
	if err != nil {
		return fmt.Errorf("reading %s: %w", file, err)
	}
	sc, err := o.recordedScenario(file, run)
	if err != nil {
		return err
	}
	simulation.NoteMemory(o.s, sc.Metadata.Name, simulation.MemoryFor(sc))
	result, err := simulate.Run(ctx, sc, simulate.Options{Version: o.s.Env.Version, Now: o.s.Env.Now})
	if err != nil {
		return err
	}
	rows, err := run.Compare(result.Policies[0])
	if err != nil {
		return err
	}
	model := view.Prediction{
		File: file, Recorded: run.Begin.Version, Cluster: run.Begin.Cluster, Scenario: sc.Metadata.Name, Policy: result.Policies[0].Name,
		Replications: result.Replications, Seed: result.Seed, Pods: len(run.Pods),
	}
	for _, r := range rows {
		row := view.PredictionRow{Metric: r.Metric, Actual: r.Actual, Predicted: r.Predicted, Min: r.Min, Max: r.Max, Within: r.Within()}
		if off, ok := r.Error(); ok {
			row.Error = &off
		}
		model.Rows = append(model.Rows, row)
	}
	return cli.Show(o.s, o.out, model, view.PredictionTable)
}

// recordedScenario returns the scenario of --scenario, or else the one in the trace.
func (o *replayOptions) recordedScenario(file string, run trace.Run) (*scenario.Scenario, error) {
	from, text, err := file, []byte(run.Scenario), error(nil)
	switch o.scenario {
	case "":
	case "-":
		return nil, cli.Usagef("--scenario must be a file, not standard input")
	default:
		from = o.scenario
		if text, err = scenarioFile(o.s, from); err != nil {
			return nil, err
		}
	}
	v := variation{policies: []string{cmp.Or(o.policy, run.Begin.Policy)}}
	sc, err := v.apply(text)
	if err != nil {
		return nil, cli.Usagef("the scenario of %s: %w", from, err)
	}
	sc.Spec.Goals, sc.Spec.Options = nil, nil
	return sc, nil
}

// decideAgain gives the recorded calls to this program's engine, and compares the decisions.
func (o *replayOptions) decideAgain(file string, text []byte) error {
	records, err := engine.DecodeTrace(text)
	if err != nil {
		return fmt.Errorf("reading %s: %w", file, redact.Error(err))
	}
	if len(records) == 0 {
		return fmt.Errorf("reading %s: it contains no trace", file)
	}
	checked, err := engine.Check(records)
	if err != nil {
		return fmt.Errorf("reading %s: %w", file, err)
	}
	first, last := records[0], records[len(records)-1]
	model := view.Replay{
		File: file, Replayed: o.s.Env.Version, From: first.At, To: last.At, Ended: last.End,
		Calls: checked.Calls, Starts: checked.Restarts, Decisions: checked.Decisions, Limits: limitRules(checked.Readings),
	}
	if first.Begin != nil {
		model.Recorded = first.Begin.Version
	}
	if d := checked.First; d != nil {
		same := 0 // the length of the common beginning
		for same < min(len(d.Recorded), len(d.Replayed)) && d.Recorded[same] == d.Replayed[same] {
			same++
		}
		model.Difference = &view.ReplayDifference{Decision: d.Decision, At: d.At, Byte: same, Recorded: string(d.Recorded), Replayed: string(d.Replayed)}
	}
	return cli.ExitIf(cli.Show(o.s, o.out, model, view.ReplayPage), model.Difference != nil || model.Decisions == 0, cli.ExitHold)
}

// limitRules tells from the readings of each account how its registry counts, as in a sliding window.
func limitRules(readings []engine.CheckedProbe) []view.ReplayLimit {
	byAccount := map[core.AccountID][]engine.CheckedProbe{}
	for _, r := range readings {
		byAccount[r.Account] = append(byAccount[r.Account], r)
	}
	var out []view.ReplayLimit
	for _, id := range slices.Sorted(maps.Keys(byAccount)) {
		readings := byAccount[id]
		last := readings[len(readings)-1].Header
		limit := view.ReplayLimit{Account: string(id), Limit: int64(last.Limit), WindowSeconds: last.Window.Seconds(), Readings: len(readings)}
		var settled []identify.Reading
		for _, r := range readings {
			if !r.Open {
				settled = append(settled, identify.Reading{At: r.SentAt, Limit: int64(r.Header.Limit), Left: int64(r.Header.Remaining), Window: r.Header.Window, Spent: int64(r.Spent)})
			}
		}
		odds, _ := identify.Of(settled) // empty if there are too few readings
		limit.Rules = lists.Map(odds, func(o identify.Odds) view.ReplayRule { return view.ReplayRule{Type: string(o.Rule), Share: o.Share} })
		out = append(out, limit)
	}
	return out
}
