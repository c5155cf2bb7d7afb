package simulate

import (
	"context"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// withUnpacedRemedies adds a run without pacing for each standard remedy that the scenario does not list, unless the result has
// these runs.
func withUnpacedRemedies(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	if len(r.Remedies) > 0 {
		return r, nil
	}
	for _, remedy := range spec.Remedies() {
		outcome, err := runOnce(ctx, remedy, r.Baseline().Name, o)
		if err != nil {
			return r, err
		}
		r.Remedies = append(r.Remedies, outcome)
	}
	o.share(r)
	return r, nil
}

// withRemedies adds the standard remedies. Each runs without pacing, which is quick, and only the best also runs with Pace. It also
// tries parallel pulls and declared limits where they apply.
func withRemedies(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	baseline := r.Baseline()
	if !baseline.Alone {
		return r, nil
	}
	r, err := withUnpacedRemedies(ctx, r, spec, o)
	if err != nil {
		return r, err
	}
	if r, err = withParallelPulls(ctx, r, spec, o); err != nil {
		return r, err
	}
	remedies := spec.Remedies()
	best, found := r.BestUnpaced()
	isBest := func(v scenario.Option) bool { return found && v.Name == best.Option }
	if i := slices.IndexFunc(remedies, isBest); i >= 0 && r.Main().Paced {
		outcome, err := runOnce(ctx, remedies[i], r.Main().Name, o)
		if err != nil {
			return r, err
		}
		unpaced := slices.IndexFunc(r.Remedies, func(p report.Policy) bool { return p.Name == best.Name })
		r.Remedies = slices.Insert(slices.Clip(r.Remedies), unpaced+1, outcome)
	}
	if r, err = withDeclaredLimits(ctx, r, spec, o); err != nil {
		return r, err
	}
	variants := append(spec.Variants(), remedies...)
	r, err = withOtherWindow(ctx, r, variants[0], baseline, o)
	i := slices.IndexFunc(variants, isBest)
	if i < 0 || err != nil {
		return r, err
	}
	if r, err = withOtherWindow(ctx, r, variants[i], best, o); err != nil {
		return r, err
	}
	return withRealMirror(ctx, r, variants[i], best, o)
}

// withRealMirror repeats the run of a standard remedy whose pull-through cache has unlimited bandwidth, with one network card.
func withRealMirror(ctx context.Context, r report.Result, remedy scenario.Option, assumed report.Policy, o Options) (report.Result, error) {
	const tenGbps = 10e9
	i := slices.IndexFunc(remedy.Spec.Mirrors, func(m scenario.Mirror) bool { return len(m.For) > 0 && !m.Peers && m.Bandwidth == 0 })
	if i < 0 || remedy.Action == "" {
		return r, nil
	}
	edit.At(&remedy.Spec.Mirrors, i, func(m *scenario.Mirror) { m.Bandwidth = tenGbps })
	otherwise, err := runOnce(ctx, remedy, r.Baseline().Name, o)
	r.Doubts = append(r.Doubts, report.Doubt{Condition: "the mirror delivers 10 Gbit/s", Assumed: assumed, Otherwise: otherwise})
	return r, err
}

// withOtherWindow repeats a run with the other of the two windows that Docker publishes for its quota.
func withOtherWindow(ctx context.Context, r report.Result, variant scenario.Option, assumed report.Policy, o Options) (report.Result, error) {
	hub, quota := variant.Spec.HubQuota()
	if hub < 0 {
		return r, nil
	}
	limiter := variant.Spec.Registries[hub].Limiters[quota]
	doubt := report.Doubt{Assumed: assumed}
	switch {
	case limiter.Limit != scenario.HubLimit && limiter.Limit != scenario.HubLoginLimit:
		return r, nil
	case limiter.Window == scenario.HubWindow:
		limiter.Window = scenario.HubDocumentedWindow
		doubt.Condition = "Docker Hub counts pulls over 6 hours, as its documentation says"
	case limiter.Window == scenario.HubDocumentedWindow:
		limiter.Window = scenario.HubWindow
		doubt.Condition = "Docker Hub counts pulls over 1 hour, as its headers say"
	default:
		return r, nil
	}
	limiter.Phase %= limiter.Window
	edit.At(&variant.Spec.Registries, hub, func(r *scenario.Registry) {
		edit.At(&r.Limiters, quota, func(l *scenario.Limiter) { *l = limiter })
	})
	var err error
	doubt.Otherwise, err = runOnce(ctx, variant, strings.TrimSuffix(assumed.Name, ", "+assumed.Option), o)
	r.Doubts = append(r.Doubts, doubt)
	return r, err
}
