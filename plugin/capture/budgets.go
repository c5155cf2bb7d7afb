package capture

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/declare"
	"github.com/pullpace/pace/simulate/scenario"
)

// budgetsOf returns the valid PullBudgets of a registry, those for all pods first. The first stands for all pulls.
func (s *capture) budgetsOf(host string) []v1alpha1.PullBudget {
	valid := lists.Filter(s.Budgets, func(b v1alpha1.PullBudget) bool {
		return inspect.Host(b.Spec.Registry) == host && len(b.Spec.Validate()) == 0
	})
	forAllPods := func(b v1alpha1.PullBudget) bool { return b.Spec.Match == nil }
	first := lists.Filter(valid, forAllPods)
	return append(first, slices.DeleteFunc(valid, forAllPods)...)
}

func hasCredentials(budgets []v1alpha1.PullBudget) bool {
	return len(budgets) > 0 && (budgets[0].Spec.Identity == v1alpha1.Credentials || budgets[0].Spec.Identity == v1alpha1.NodeCredentials)
}

// wasProbed reports whether the controller has looked at the account of the first budget. If it found no limit there, the
// account has a paid plan. A budget in a manifest has no status, and says nothing of that.
func wasProbed(budgets []v1alpha1.PullBudget) bool {
	return hasCredentials(budgets) && len(budgets[0].Status.Accounts) > 0
}

func scopeOf(budgets []v1alpha1.PullBudget) scenario.Scope {
	if hasCredentials(budgets) {
		return scenario.PerAccount
	}
	return scenario.PerEgressIP
}

// declaredLimiters returns the limit that the first budget declares, if any.
func declaredLimiters(budgets []v1alpha1.PullBudget) []draft.Limiter {
	if len(budgets) == 0 {
		return nil
	}
	l := budgets[0].Spec.Limit
	if l == nil || l.Source != v1alpha1.Fixed {
		return nil
	}
	counts := counting(l.Counts == v1alpha1.CountsRequests)
	if l.Rate != nil {
		return []draft.Limiter{{Type: scenario.TokenBucket, Per: scopeOf(budgets), Counts: counts, Rate: l.Rate.AsDec().String() + "/s", Burst: &l.Burst, Headers: new(false)}}
	}
	return []draft.Limiter{{Type: scenario.RollingLog, Per: scopeOf(budgets), Counts: counts, Limit: &l.Pulls, Window: l.Window.Duration, Headers: new(false)}}
}

func counting(requests bool) scenario.Counting {
	if requests {
		return scenario.CountRequest
	}
	return scenario.CountPull
}

func hasProbedLimit(a v1alpha1.AccountStatus) bool { return a.Limit > 0 && a.Window.Duration > 0 }

// probedLimiters returns the limit that the controller read for the first budget, if any.
func probedLimiters(budgets []v1alpha1.PullBudget) []draft.Limiter {
	if len(budgets) == 0 {
		return nil
	}
	for _, a := range budgets[0].Status.Accounts {
		if hasProbedLimit(a) {
			counts := counting(a.Counts == v1alpha1.CountsRequests)
			return []draft.Limiter{{Type: scenario.RollingLog, Per: scopeOf(budgets), Counts: counts, Limit: &a.Limit, Window: a.Window.Duration}}
		}
	}
	return nil
}

// measuredLimiters returns the limit that the controller measured for the first budget, if any. The best minute shows only that
// a registry allows at least so much, so it corrects a published limit only upwards: 400 pulls show that 1 a second is wrong.
func measuredLimiters(budgets []v1alpha1.PullBudget, published registries.Limit) []draft.Limiter {
	if len(budgets) == 0 || published.Reported {
		return nil
	}
	for _, a := range budgets[0].Status.Accounts {
		l, found := declare.Measured(a)
		if !found || published.Count > 0 && l.Count*int64(published.Window) <= published.Count*int64(l.Window) {
			continue
		}
		counts := counting(l.Unit == registries.Requests)
		if l.Burst > 0 {
			rate := fmt.Sprintf("%d/m", l.Count)
			return []draft.Limiter{{Type: scenario.TokenBucket, Per: scopeOf(budgets), Counts: counts, Rate: rate, Burst: &l.Burst, Headers: new(false)}}
		}
		return []draft.Limiter{{Type: scenario.RollingLog, Per: scopeOf(budgets), Counts: counts, Limit: &l.Count, Window: l.Window, Headers: new(false)}}
	}
	return nil
}

// hasWindow reports whether the limit is a number of pulls per window, of which a cluster can have a fixed share.
func (l rateLimit) hasWindow() bool {
	return len(l.limiters) > 0 && l.limiters[0].Limit != nil && cmp.Or(l.limiters[0].Counts, scenario.CountPull) == scenario.CountPull
}

// shareOf returns a further limiter for this cluster's share of a quota, and records it. The other clusters are assumed to use the rest.
//
// Example: of 200 declared pulls, a fraction of 0.5 leaves 100, a guard of 3 leaves 197, and maxPerWindow is 50. The share is 50.
func (s *capture) shareOf(host string, limit rateLimit) []draft.Limiter {
	budgets := s.budgetsOf(host)
	if len(budgets) == 0 || budgets[0].Spec.Share == nil || !limit.hasWindow() {
		return nil
	}
	share, limiter := budgets[0].Spec.Share, limit.limiters[0]
	whole := *limiter.Limit
	pulls := min(max(whole-share.Guard, 0), cmp.Or(share.MaxPerWindow, whole))
	if share.FractionOfRemaining != nil && limit.basis == declaredLimit {
		pulls = min(pulls, share.FractionOfRemaining.ScaledValue(-6)*whole/1e6)
	}
	if pulls == whole {
		return nil
	}
	s.assume(scenario.Assumption{
		Code: "Share", Weight: scenario.Assumed, Objects: []string{s.names.registry(host)},
		Message: "Other clusters are assumed to leave only the share in the PullBudget, which is " + prose.Plural(int(pulls), "pull") + " per window.",
		Action:  "Edit the PullBudget's `share`, or the scenario's `limiters`.",
	})
	limiter.Limit = &pulls
	limiter.Headers = new(false)
	return []draft.Limiter{limiter}
}

// settingsLeftOut returns what the PullBudgets of a registry declare, and a simulation lacks. Every other field changes the
// rate limit or the run with Pace, which TestEveryFieldOfAPullBudgetAppliesOrIsNamed checks.
func settingsLeftOut(budgets []v1alpha1.PullBudget, limit rateLimit) (names []string) {
	if len(budgets) == 0 {
		return nil
	}
	spec := budgets[0].Spec
	share, probe := ptr.Deref(spec.Share, v1alpha1.Share{}), ptr.Deref(spec.Probe, v1alpha1.Probe{})
	for _, setting := range []struct {
		name      string
		isLeftOut bool
	}{
		{"other PullBudgets", len(budgets) > 1},
		{"limit", len(declaredLimiters(budgets)) > 0 && limit.basis != declaredLimit},
		{"match", spec.Match != nil},
		{"egress", spec.Egress != nil},
		{"mirrors", len(spec.Mirrors) > 0},
		{"upstreamOf", len(spec.UpstreamOf) > 0},
		{"peers", spec.Peers == v1alpha1.PeersAlways},
		{"share", spec.Share != nil && !limit.hasWindow()},
		// A fraction of what remains after each probe is no fixed number of pulls.
		{"share.fractionOfRemaining", share.FractionOfRemaining != nil && limit.hasWindow() && limit.basis != declaredLimit},
		{"probe", probe.Repository+probe.Endpoint+probe.CABundle != "" || len(probe.TokenRealmHosts) > 0},
	} {
		if setting.isLeftOut {
			names = append(names, setting.name)
		}
	}
	return names
}
