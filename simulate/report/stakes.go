package report

import (
	"cmp"
	"slices"
)

// An assumption matters if another value could change the verdict. One that can only add pulls does not change DoNotHold, and
// the size of an image does not matter while no download comes near the deadline.

// stake says how an assumption could change a verdict.
type stake struct {
	code string
	// mayHurt says that the truth may bring more pulls or less quota, and mayHelp the opposite.
	mayHurt, mayHelp bool
	// beyondQuota says that it may also help if the pulls fail for another reason than a quota.
	beyondQuota bool
	// occasion, if set, has the only pulls that the truth can spare.
	occasion Occasion
	// isAboutTime says that it changes how long a download takes.
	isAboutTime bool
	// hasReadings says that `plan` judges both of its readings, unless the user has settled it.
	hasReadings bool
}

// stakes has the codes of imported scenarios, first those that change most.
func stakes() []stake {
	all := []stake{
		{code: "Event", mayHurt: true, mayHelp: true, beyondQuota: true},
		{code: "RepositoryMirror", mayHurt: true, mayHelp: true, beyondQuota: true},
		{code: "RepositoryLogin", mayHurt: true, mayHelp: true},
		{code: "NodeSelectors", hasReadings: true},
		{code: "Namesakes", hasReadings: true},
		{code: "AutoscalerMaximum", hasReadings: true},
		{code: "RenewedContainers", hasReadings: true},
		{code: "Hooks", hasReadings: true},
		{code: "NoDaemonSets", mayHurt: true},
		{code: "KnownRateLimits", mayHurt: true},
		{code: "InvalidPaceObjects", mayHurt: true, mayHelp: true},
		{code: "PullBudgetSettings", mayHurt: true, mayHelp: true},
		{code: "DefaultValues", mayHurt: true, mayHelp: true, beyondQuota: true},
		{code: "AbsentValues", mayHurt: true, mayHelp: true},
		{code: "PullSecrets", mayHelp: true},
		{code: "PodsWithoutLogin", mayHelp: true},
		{code: "Login", mayHurt: true, mayHelp: true},
		{code: "AnonymousPulls", mayHurt: true, mayHelp: true},
		{code: "Growth", mayHelp: true, occasion: ByNewReplica},
		{code: "BatchWork", mayHelp: true, occasion: ByJob},
		{code: "CronJobTimes", mayHelp: true, occasion: ByJob},
		{code: "CronJobDays", mayHelp: true, occasion: ByJob},
		{code: "Rollout", mayHelp: true, occasion: ByRollout},
		{code: "Replacement", mayHelp: true},
		{code: "EgressIP", mayHelp: true},
		{code: "OtherDaemonSets", mayHurt: true},
		{code: "PaidLogin", mayHurt: true},
		{code: "Mirror", mayHurt: true},
		{code: "NoRateLimit", mayHurt: true},
		{code: "PublishedRateLimit", mayHurt: true, mayHelp: true},
		{code: "ProbedRateLimits", mayHurt: true},
		{code: "MeasuredRateLimits", mayHurt: true, mayHelp: true},
		{code: "Share", mayHelp: true},
		{code: "RegistryAliases", mayHelp: true},
		{code: "ExemptImages", mayHelp: true},
		{code: "HelperPods", mayHurt: true, mayHelp: true, occasion: ByJob},
		{code: "PlacementSettings", mayHelp: true, occasion: ByNewReplica},
		{code: "RolloutSettings", mayHelp: true, occasion: ByRollout},
	}
	for _, code := range []string{
		"DaemonSetsOfOtherNodes", "TaintedNodes", "Unread", "UnscheduledPods", "PodCounts", "CustomResources", "Suspended", "IdleHooks",
		"LimitedGrowth", "SameRepository", "ManifestWarnings",
	} {
		all = append(all, stake{code: code, mayHurt: true})
	}
	for _, code := range []string{"ImageSize", "Network", "ImageLayers", "KubeletDefaults", "Nodes"} {
		all = append(all, stake{code: code, isAboutTime: true})
	}
	for _, code := range []string{
		// The verdict repeats these.
		AcceptedOmissions, AcceptedAssumptions,
		// These change when pods start, or the run with Pace.
		"CapacitySettings", "JobSettings", "StartupSettings", "OtherSettings", "OtherKinds", "UnsupportedRules", "Startup",
		"Outage", "NodeAutoscaler", "NodeCapacity", "NeverPullsFirst", "NamedOperator", "PacePolicy", "WorstSeed",
	} {
		all = append(all, stake{code: code})
	}
	return all
}

// mayChange reports whether the truth behind an assumption could change a verdict.
func (s stake) mayChange(r Result) bool {
	v := r.Verdict
	switch {
	case v == nil:
		return true
	case s.hasReadings:
		return r.Readings == nil
	case s.isAboutTime: // an image may well be ten times as large as assumed
		return !v.Run.Troubled() && 10*v.Run.waitForDownloads() >= progressDeadline
	case v.Run.Holds():
		return s.mayHurt
	case len(v.Quotas) == 0 || !v.Quotas[0].isExceeded() || len(v.Outages) > 0: // a higher quota would not help
		return s.beyondQuota
	case s.occasion == "":
		return s.mayHelp
	}
	q := v.Quotas[0]
	var spared int64
	for _, source := range v.Run.Sources {
		if source.Occasion == s.occasion && source.Registry == q.Registry {
			spared += source.Pulls
		}
	}
	return q.Needed-spared <= q.Allowed
}

// rankOf returns the place of a code among the stakes. It is -1 for an unknown code, which may change anything.
func rankOf(known []stake, code string) int {
	return slices.IndexFunc(known, func(s stake) bool { return s.code == code })
}

// ByStake returns a function that compares the codes of two assumptions, to sort those first that could change a verdict most.
func ByStake() func(a, b string) int {
	known := stakes()
	return func(a, b string) int { return cmp.Compare(rankOf(known, a), rankOf(known, b)) }
}

// Guesses divides what the scenario leaves out or assumes into at most a number of entries to show first, and the rest. Only those that
// could change the verdict are shown first. Both lists begin with what could change most.
func (r Result) Guesses(count int) (first, rest []Assumption) {
	known := stakes()
	byStake := ByStake()
	all := slices.DeleteFunc(slices.Clone(r.Assumptions), func(a Assumption) bool { return a.Weight == NotCounted || a.Remedy != "" })
	slices.SortStableFunc(all, func(a, b Assumption) int { return byStake(a.Code, b.Code) })
	var idle []Assumption
	for _, a := range all {
		if i := rankOf(known, a.Code); i < 0 || known[i].mayChange(r) {
			first = append(first, a)
		} else {
			idle = append(idle, a)
		}
	}
	count = min(count, len(first))
	return first[:count:count], slices.Concat(first[count:], idle)
}
