package simulate

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/simulate/declare"
	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// withDeclaredLimits adds a run in which PullBudgets declare the limits that Pace would otherwise learn from throttled pulls.
func withDeclaredLimits(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	main := r.Main()
	if !main.Paced || r.Verdict == nil {
		return r, nil
	}
	index := slices.IndexFunc(spec.Policies, func(p scenario.Policy) bool { return p.Name == main.Name })
	pace := scenario.Pace{Policy: spec.Policies[index].Pace.Policy, Budgets: map[string]v1alpha1.PullBudgetSpec{}}
	maps.Copy(pace.Budgets, spec.Policies[index].Pace.Budgets)

	var declared []report.PullBudget
	for _, registry := range limitedRegistries(spec) {
		limiter, found := unreportedLimiter(registry, r.Verdict.Quotas)
		if !found {
			continue
		}
		own := pace.Budgets[registry.Name]
		own.Registry = registry.Host
		simulated, isNew := declare.For(registry.Host, limitOf(limiter), []v1alpha1.PullBudget{{Spec: own}})
		printed, isValid := declare.For(registry.Host, limitOf(limiter), o.Budgets)
		if isNew && isValid {
			pace.Budgets[registry.Name] = simulated.Spec
			declared = append(declared, pullBudgetOf(printed, limiter.Per == scenario.PerEgressIP && egressIPs(spec) > 1))
		}
	}
	if len(declared) == 0 {
		return r, nil
	}

	option := scenario.Option{Name: "a declared limit", Action: declareAction(declared), Spec: *spec}
	edit.At(&option.Spec.Policies, index, func(p *scenario.Policy) { p.Pace = &pace })
	outcome, err := runOnce(ctx, option, main.Name, o)
	if err != nil {
		return r, err
	}
	outcome.Declares = declared
	r.Remedies = append(slices.Clip(r.Remedies), outcome)
	return r, nil
}

// unreportedLimiter returns the rate limit of a registry that delays the event most, unless the registry reports a limit: a
// declared one would take the place of its headers.
func unreportedLimiter(r *scenario.Registry, quotas []report.Quota) (scenario.Limiter, bool) {
	if slices.ContainsFunc(r.Limiters, func(l scenario.Limiter) bool { return l.Headers }) {
		return scenario.Limiter{}, false
	}
	for _, q := range quotas {
		i := slices.IndexFunc(r.Limiters, func(l scenario.Limiter) bool { return limitInWords(r, l) == q.Curve })
		if i >= 0 && q.Needed > q.Allowed && r.Limiters[i].Type != scenario.Concurrency {
			return r.Limiters[i], true
		}
	}
	return scenario.Limiter{}, false
}

func limitOf(l scenario.Limiter) declare.Limit {
	unit := registries.Unit(unitOf(l))
	if l.Type == scenario.TokenBucket {
		return declare.Limit{Count: l.Rate.Units, Unit: unit, Window: l.Rate.Every, Burst: l.Burst}
	}
	return declare.Limit{Count: l.Limit, Unit: unit, Window: l.Window}
}

// egressIPs returns how many IPs the nodes pull from.
func egressIPs(spec *scenario.Spec) (ips int) {
	for _, e := range spec.Egress {
		if slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool { return p.Egress == e.Name }) {
			ips += max(e.IPs, 1)
		}
	}
	return ips
}

func pullBudgetOf(b declare.Budget, forEachIP bool) report.PullBudget {
	described := report.PullBudget{Name: b.Name, Registry: b.Spec.Registry, Caution: declare.Caution(b.Spec.Registry), Command: b.Command()}
	if !b.Exists {
		described.Manifest = strings.Join(b.Manifest(), "\n") + "\n"
	}
	if forEachIP {
		described.Caution += " Each egress IP has its own quota, and needs its own PullBudget with `egress.nodeSelector`."
	}
	return described
}

func declareAction(budgets []report.PullBudget) string {
	if len(budgets) == 1 {
		return "declare the rate limit of " + budgets[0].Registry + " in a PullBudget"
	}
	var hosts []string
	for _, b := range budgets {
		hosts = append(hosts, b.Registry)
	}
	return "declare the rate limits of " + listed(hosts) + " in PullBudgets"
}
