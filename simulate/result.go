package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func figuresOf(spec *scenario.Spec, p scenario.Policy, out *model.Outcome) report.Policy {
	figures := report.NewPolicy(p.Name, report.Raw{
		Took: allWaits(out), ReadyAt: out.ReadyAt, Unfinished: out.Unfinished, NodesReady: out.NodesReady,
		FirstPull: out.FirstPullStart, LastPull: out.LastPullStart,
		Pulls: int64(out.Pulls), UnitsCharged: out.UnitsCharged, Throttled: out.Throttled, ThrottledAttempts: out.ThrottledAttempts,
		ForeignThrottled: out.ForeignThrottled, HeldNeverCharged: int64(out.HeldNeverCharged), Events: out.Events, IdleNode: out.IdleNode,
	}, bound(spec, p, out.Due))
	figures.BeganSeconds, figures.LongestHoldSeconds = out.Began.Seconds(), out.LongestHold.Seconds()
	figures.FailedAttempts = out.FailedAttempts
	figures.FailedImages = failedImagesOf(spec, out)
	figures.FailedImageSeconds = out.FailedImageSeconds
	pending := out.StillWaiting[report.ForNode]
	figures.Unschedulable = pending > 0 && out.StillWaiting == [len(out.StillWaiting)]int{report.ForNode: pending}
	figures.KubeletRefusedPods = out.QPSExceededPods
	figures.Concentration = out.Concentration
	for _, w := range out.Workloads {
		figures.Restarts += w.Restarts
		figures.Evictions += w.Evictions
		figures.CrowdedSeconds = max(figures.CrowdedSeconds, w.CrowdedSeconds)
	}
	figures.SettledSeconds = settled(spec, out)
	figures.NodeHours = out.NodeHours
	figures.OnlyLimit = onlyLimit(spec)
	figures.WastefulMirror = wastefulMirror(spec, p)
	figures.Alone, figures.Paced = p.Unpaced != nil, p.Pace != nil
	figures.Start, figures.Waits, figures.BroughtSeconds = spec.Start, out.Waits, report.Seconds(out.Brought)
	if out.Longest.WaitedSeconds > 0 {
		figures.LongestWait = new(out.Longest) // a pointer into the outcome would keep the whole simulated cluster in memory
	}
	figures.NodesPerWorkload, figures.FullestNode, figures.Workloads = out.Nodes, out.FullestNode, out.Workloads
	for i, c := range out.Clusters {
		figures.Clusters = append(figures.Clusters, report.Cluster{
			Name: spec.Clusters[i], Pulls: int64(c.Pulls), UnitsCharged: c.UnitsCharged, Throttled: c.Throttled, ThrottledAttempts: c.ThrottledAttempts,
			UnfinishedPods: int64(c.Unfinished), LastPullStartSeconds: report.Seconds(c.LastPullStart),
		})
	}
	return figures
}

// settled returns [report.Policy.SettledSeconds]. It is never before the longest wait can have ended, which may be a Job's.
func settled(spec *scenario.Spec, out *model.Outcome) *float64 {
	end, scheduled := out.NodesReady.Seconds(), false
	for i, w := range out.Workloads {
		if spec.Workloads[i].Kind == scenario.CronJob {
			scheduled = true
		} else if w.ReadySeconds != nil {
			end = max(end, *w.ReadySeconds)
		}
	}
	if !scheduled || end <= 0 || out.Unfinished > 0 {
		return nil
	}
	return new(max(end, out.Longest.WaitedSeconds))
}

// allWaits returns the waits that are over, ascending.
func allWaits(out *model.Outcome) []time.Duration {
	if len(out.WithdrawnAfter) == 0 {
		return out.ReadyAfter
	}
	all := slices.Concat(out.ReadyAfter, out.WithdrawnAfter)
	slices.Sort(all)
	return all
}

// series returns the curves of a run, until nothing was left to happen.
func series(spec *scenario.Spec, out *model.Outcome) []report.Series {
	s := out.Series
	points := func(values ...int64) []report.Point {
		points := make([]report.Point, len(values))
		for i, v := range values {
			points[i] = report.Point{Seconds: min(time.Duration(i)*s.Step, out.End).Seconds(), Value: float64(v)}
		}
		return points
	}
	var all []report.Series
	for _, r := range s.Remaining {
		registry := &spec.Registries[r.Registry]
		full := registry.Limiters[r.Limiter].Config().Limit
		all = append(all, report.Series{Kind: report.Remaining, Name: limitInWords(registry, registry.Limiters[r.Limiter]), Points: points(slices.Insert(r.Left, 0, full)...)})
	}
	return append(all,
		report.Series{Kind: report.Nodes, Points: points(slices.Insert(s.Nodes, 0, int64(nodesAtStart(spec)))...)},
		report.Series{Kind: report.Serving, Points: points(slices.Insert(s.Serving, 0, s.ServingAtStart)...)},
		report.Series{Kind: report.Ready, Points: points(slices.Insert(s.Ready, 0, 0)...)},
		report.Series{Kind: report.Throttled, Points: points(slices.Insert(s.Refused, 0, 0)...)},
		report.Series{Kind: report.InFlight, Points: points(append(s.InFlight, 0)...)})
}

// sourcesOf returns who caused the pulls of a run, the largest first.
func sourcesOf(spec *scenario.Spec, out *model.Outcome) (all []report.Source) {
	for s, pulls := range out.Sources {
		all = append(all, report.Source{Occasion: s.Occasion, Workload: s.Workload, Registry: registryName(&spec.Registries[s.Registry]), Pulls: pulls})
	}
	slices.SortFunc(all, func(a, b report.Source) int {
		return cmp.Or(cmp.Compare(b.Pulls, a.Pulls), cmp.Compare(a.Workload, b.Workload), cmp.Compare(a.Occasion, b.Occasion), cmp.Compare(a.Registry, b.Registry))
	})
	return all
}

func limiterPath(r *scenario.Registry, index int) string {
	return fmt.Sprintf("registries[%s].limiters[%d]", r.Name, index)
}

func stepsOf(spec *scenario.Spec, out *model.Outcome) []report.Step {
	var all []report.Step
	for _, s := range out.Steps {
		w := &spec.Workloads[s.Workload]
		all = append(all, report.Step{
			Workload: w.Name, Image: spec.Images[s.Image].Name, Step: s.Step.Step, Does: action(w.Steps[s.Step.Step]),
			StartedSeconds: s.Began.Seconds(), WentOnSeconds: report.Seconds(s.Ended), Opens: s.Opens, Asked: s.Asked, Held: s.Held, Went: s.Went,
			WaitedSeconds: report.Seconds(s.Ended - s.Began), // negative, and so nil, if the step was not done
		})
	}
	return all
}

func action(s scenario.Step) string {
	switch {
	case s.SetWeight != nil:
		return fmt.Sprintf("setWeight %d", *s.SetWeight)
	case s.Pause != nil:
		return fmt.Sprintf("pause %v", s.Pause.Duration)
	case s.SetCanaryScale == nil:
		return report.GateStep
	case s.SetCanaryScale.Replicas != nil:
		return fmt.Sprintf("setCanaryScale replicas %d", *s.SetCanaryScale.Replicas)
	case s.SetCanaryScale.Weight != nil:
		return fmt.Sprintf("setCanaryScale weight %d", *s.SetCanaryScale.Weight)
	}
	return "setCanaryScale matchTrafficWeight"
}

// bound returns the earliest time at which the last pull can start, whatever the policy. Each wave of demand on each
// account has such a time, and the latest one counts. What others took meanwhile is not available.
func bound(spec *scenario.Spec, p scenario.Policy, due []model.Due) report.Bound {
	var plain, reserved, latest kernel.Time
	limitedBy, limit := "none", ""
	for _, d := range due {
		r := &spec.Registries[d.Registry]
		l := r.Limiters[d.Limiter]
		left := reserve(spec, p, r.Name, l.Config().Limit)
		for _, account := range d.Accounts {
			units := int64(0)
			for _, w := range slices.Backward(account.Waves) {
				units, latest = units+w.Units, max(latest, w.Since)
				waitedFor := units + max(account.Others-w.Before, 0)
				if t := l.Config().BoundFrom(w.Since, waitedFor, 0); t > plain {
					plain, limitedBy, limit = t, limiterPath(r, d.Limiter), limitInWords(r, l)
				}
				reserved = max(reserved, l.Config().BoundFrom(w.Since, waitedFor, left))
			}
		}
	}
	if plain > 0 {
		plain = max(plain, latest)
	}
	return report.Bound{Seconds: report.Seconds(time.Duration(plain)), WithReserveSeconds: report.Seconds(time.Duration(max(plain, reserved))), LimitedBy: limitedBy, Limit: limit}
}

// onlyLimit returns the limit of a scenario that has exactly one.
func onlyLimit(spec *scenario.Spec) string {
	var all []string
	for i := range spec.Registries {
		for _, l := range spec.Registries[i].Limiters {
			all = append(all, limitInWords(&spec.Registries[i], l))
		}
	}
	if len(all) != 1 {
		return ""
	}
	return all[0]
}

// wastefulMirror returns the first mirror without single flight, unless the policy has a canary or is not Pace's.
func wastefulMirror(spec *scenario.Spec, p scenario.Policy) string {
	if p.Pace == nil || (p.Pace.Policy.Waves != nil && p.Pace.Policy.Waves.Canary > 0) {
		return ""
	}
	for _, m := range spec.Mirrors {
		if !m.Peers && !m.SingleFlight {
			return m.Name
		}
	}
	return ""
}

// reserve returns how much of a limit the least urgent workload must leave to others, by the PullBudget.
func reserve(spec *scenario.Spec, p scenario.Policy, registry string, limit int64) int64 {
	if p.Pace == nil {
		return 0
	}
	budget, left := p.Pace.Budgets[registry], core.Units(0)
	for _, w := range spec.Workloads {
		left = max(left, budget.Settings().Reserve(w.Class.Core(), core.Units(limit)))
	}
	return int64(left)
}
