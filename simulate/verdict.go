package simulate

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// isAsItIs reports whether a run is of the cluster as it is: without pacing, and without an option.
func (j *job) isAsItIs() bool { return j.policy.Unpaced != nil && j.variant.Name == "" }

// withVerdict adds the verdict to a result. The pulls succeed only if they do in every replication.
func withVerdict(ctx context.Context, r report.Result, runs []*job, o Options) (report.Result, error) {
	judged := runs[max(0, slices.IndexFunc(runs, func(j *job) bool { return !j.figures.Holds() }))]
	free := judged
	if judged.figures.Troubled() {
		// A throttled run shows only what was allowed. What was needed takes a run in which the limits count but never refuse.
		var err error
		if free, err = playOnce(ctx, scenario.Option{Spec: metered(*judged.spec)}, judged.policy.Name, o); err != nil {
			return r, err
		}
	}
	if unfinished, some := unfinishedPods(free.figures, r.HorizonSeconds); some {
		r.Assumptions = report.WithAccepted(slices.Insert(r.Assumptions, len(r.Missing()), unfinished))
	}
	r.Verdict = r.Judge(judged.figures, quotas(judged, free), outages(judged))
	r.Verdict.Mirrored = mirrored(judged.spec)
	return r, nil
}

// metered returns a scenario whose limiters keep their windows, and allow everything.
func metered(spec scenario.Spec) scenario.Spec {
	dropFaults(&spec, func(f scenario.Fault) bool { return f.Quota != nil })
	edit.Each(&spec.Registries, func(r *scenario.Registry) {
		edit.Each(&r.Limiters, func(l *scenario.Limiter) {
			if _, refill, refills := l.Config().Says(); l.Type == scenario.TokenBucket && refills {
				l.Type = scenario.RollingLog
				l.Window = max(refill, l.Rate.Every/time.Duration(l.Rate.Units), 1) // a bucket without a burst refills in no time
			}
			l.Limit = math.MaxInt32
		})
	})
	return spec
}

// quotas compares the demand of the free run with the limits that the judged run met.
func quotas(judged, free *job) (all []report.Quota) {
	spec := judged.spec
	shared := slices.ContainsFunc(spec.Egress, func(e scenario.Egress) bool { return e.Foreign.Per+e.Foreign.PerWindow > 0 })
	for i, due := range judged.due {
		demand := free.due[i].Use
		if demand.Peak == 0 {
			continue
		}
		registry := &spec.Registries[due.Registry]
		limiter := registry.Limiters[due.Limiter]
		_, window, _ := limiter.Config().Says()
		allowance := allowance(limiter, report.Grouped)
		if due.Use.Limit != limiter.Config().Limit {
			allowance = report.Grouped(due.Use.Limit) + " after its rate limit changes"
		}
		all = append(all, report.Quota{
			Registry:      registryName(registry),
			Unit:          unitOf(limiter),
			Needed:        demand.Peak,
			Allowed:       due.Use.Limit,
			WindowSeconds: window.Seconds(),
			Total:         demand.Total,
			Allowance:     allowance,
			Spent:         limiter.Spent,
			Shared:        shared,
			Curve:         limitInWords(registry, limiter),
		})
	}
	return all
}

// outages returns the registries that are down, if pods wait for any.
func outages(run *job) (names []string) {
	if !run.figures.RegistryFailed() {
		return nil
	}
	for i := range run.spec.Registries {
		r := &run.spec.Registries[i]
		isDown := func(f scenario.Fault) bool {
			return f.Outage != nil && f.Outage.Registry == r.Name && f.Outage.Mode != scenario.OutageSlow
		}
		if slices.ContainsFunc(run.spec.Faults, isDown) {
			names = append(names, registryName(r))
		}
	}
	return names
}

// mirrored returns the rate-limited registries that have a mirror.
func mirrored(spec *scenario.Spec) (names []string) {
	for _, r := range limitedRegistries(spec) {
		if slices.ContainsFunc(spec.Mirrors, func(m scenario.Mirror) bool { return slices.Contains(m.For, r.Name) }) {
			names = append(names, registryName(r))
		}
	}
	return names
}
