package capture

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// budgetsOf returns the valid PullBudgets of a registry, those for all pods first.
func (s *capture) budgetsOf(host string) []*v1alpha1.PullBudget {
	var forAllPods, forSomePods []*v1alpha1.PullBudget
	for i := range s.Budgets {
		switch b := &s.Budgets[i]; {
		case kube.Host(b.Spec.Registry) != host || len(b.Spec.Validate()) > 0:
		case b.Spec.Match == nil:
			forAllPods = append(forAllPods, b)
		default:
			forSomePods = append(forSomePods, b)
		}
	}
	return append(forAllPods, forSomePods...)
}

// limiter writes the limit that a budget declares, or else the one that the controller read.
func (p *page) limiter(b *v1alpha1.PullBudget) {
	per := scenario.PerEgressIP
	if b.Spec.Identity == v1alpha1.Credentials || b.Spec.Identity == v1alpha1.NodeCredentials {
		per = scenario.PerAccount
	}
	if l := b.Spec.Limit; l != nil && l.Source == v1alpha1.Fixed {
		p.linef("    limiters:                # as the PullBudget declares it")
		if l.Rate != nil {
			p.linef("    - {type: TokenBucket, per: %s, counts: Pull, rate: %s/s, burst: %d, headers: false}", per, l.Rate.AsDec().String(), l.Burst)
			return
		}
		p.linef("    - {type: RollingLog, per: %s, counts: Pull, limit: %d, window: %s, headers: false}", per, l.Pulls, report.Short(l.Window.Duration))
		return
	}
	i := slices.IndexFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 && a.Window.Duration > 0 })
	if i < 0 {
		p.linef("    limiters: []   # the PullBudget has read no limit: which does it have?")
		return
	}
	a := b.Status.Accounts[i]
	p.linef("    # Read from the registry; %d were left, but every account starts full. Which kind of window it is, no registry says.", a.Remaining)
	p.linef("    limiters:\n    - {type: RollingLog, per: %s, counts: Pull, limit: %d, window: %s}", per, a.Limit, report.Short(a.Window.Duration))
}

// policy returns the part of a PacePolicy that a scenario supports. It has no labels and no PriorityClasses.
func (s *capture) policy(original v1alpha1.PacePolicySpec) v1alpha1.PacePolicySpec {
	spec := *original.DeepCopy()
	spec.Mode, spec.NamespaceSelector, spec.PodSelector, spec.Classes = "", nil, nil, nil
	if spec.DeleteFirst == v1alpha1.PauseRollout {
		spec.DeleteFirst = ""
	}
	// Without these fields a scenario gets the settings of a new installation, which this cluster does not have.
	spec.Nodes = cmp.Or(spec.Nodes, &v1alpha1.Nodes{})
	spec.Placement = cmp.Or(spec.Placement, &v1alpha1.Placement{})
	for i := range spec.Weights {
		spec.Weights[i].Namespace = s.names.called("namespace", spec.Weights[i].Namespace)
	}
	slices.SortFunc(spec.Weights, func(a, b v1alpha1.NamespaceWeight) int { return cmp.Compare(a.Namespace, b.Namespace) })
	return spec
}

// budget returns the part of a PullBudget that a scenario supports. It has no selectors, and of the probe
// only the interval.
func (s *capture) budget(original v1alpha1.PullBudgetSpec) v1alpha1.PullBudgetSpec {
	host := func(h string) string { return s.names.host(kube.Host(h)) }
	spec := *original.DeepCopy()
	spec.Registry, spec.Mirrors, spec.UpstreamOf = host(spec.Registry), view.Each(spec.Mirrors, host), view.Each(spec.UpstreamOf, host)
	slices.Sort(spec.Mirrors)
	slices.Sort(spec.UpstreamOf)
	spec.Match, spec.Egress = nil, nil
	if spec.Probe != nil {
		spec.Probe = &v1alpha1.Probe{Interval: spec.Probe.Interval}
	}
	if spec.Credentials != nil && s.names.hidden() {
		spec.Credentials.SecretName = "login"
	}
	return spec
}
