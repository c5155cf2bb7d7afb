package v1alpha1

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Settings returns the rules for the accounts of the budget.
func (s *PullBudgetSpec) Settings() quota.Settings {
	spec := s.DeepCopy()
	spec.Default()
	out := quota.Settings{
		Fixed:           spec.Limit.fixed(),
		ReservePercent:  int(*spec.Reserve.Percent),
		RollbackReserve: spec.Reserve.Rollback == RollbackAuto,
		Mirrored:        len(spec.Mirrors) > 0,
		Peers:           spec.ServesPeers(false),
	}
	out.ProbeInterval = ptr.Deref(ptr.Deref(spec.Probe, Probe{}).Interval, metav1.Duration{}).Duration
	if share := spec.Share; share != nil {
		out.Guard = core.Units(share.Guard)
		out.MaxPerWindow = core.Units(share.MaxPerWindow)
		if share.FractionOfRemaining != nil {
			out.Fraction = share.FractionOfRemaining.AsApproximateFloat64()
		}
	}
	return out
}

// EngineAccount returns what the budget says of each of its accounts.
func (s *PullBudgetSpec) EngineAccount() engine.Account {
	limit := ptr.Deref(s.Limit, Limit{})
	return engine.Account{
		Credentials: s.Identity == Credentials,
		Settings:    s.Settings(),
		Breaker:     s.BreakerSettings(),
		Learn:       ptr.Deref(limit.Learn, true),
		MaxInFlight: int(limit.MaxInFlight),
	}
}

// fixed returns the declared limit, or nil if the registry reports one.
func (l *Limit) fixed() *quota.Fixed {
	if l == nil || l.Source != Fixed {
		return nil
	}
	f := &quota.Fixed{Pulls: core.Units(l.Pulls), Burst: core.Units(l.Burst), Window: ptr.Deref(l.Window, metav1.Duration{}).Duration}
	f.Requests = l.Counts == CountsRequests
	if l.Rate != nil {
		f.Rate = l.Rate.AsApproximateFloat64()
	}
	return f
}

// Found reports whether Pace made the PullBudget, and nobody changed it since.
func (b *PullBudget) Found() bool {
	return b.Labels[LabelManagedBy] == ManagedByPace && b.Generation <= 1
}

// AnonymousOnly reports whether the PullBudget is the one that Pace made for anonymous pulls from Docker Hub. It does
// not cover pods with pull secrets, except for those in status.anonymousPullSecrets. That stays so if somebody tunes
// it, for example with a reserve. It ends if they say which pods or which limit it is for, or remove Pace's label.
func (b *PullBudget) AnonymousOnly() bool {
	madeByPace := b.Labels[LabelManagedBy] == ManagedByPace
	anonymous := b.Spec.Identity == "" || b.Spec.Identity == Anonymous
	redefined := b.Spec.Match != nil || b.Spec.Limit.fixed() != nil
	return madeByPace && anonymous && !redefined && core.RegistryHost(b.Spec.Registry) == core.DockerHub
}

// ServesPeers reports whether nodes serve each other images of the registry. found says whether Pace found that they
// do.
func (s *PullBudgetSpec) ServesPeers(found bool) bool {
	return s.Peers == PeersAlways || found && s.Peers != PeersNever
}

// MeteredByAddress reports whether the registry counts pulls by the address that they come from. Readings must then
// come from the same address.
func (s *PullBudgetSpec) MeteredByAddress() bool {
	anonymous := s.Identity == "" || s.Identity == Anonymous
	return anonymous && (s.Limit == nil || s.Limit.Source != Fixed)
}

// BreakerSettings returns when failing pulls pause the accounts of the budget.
func (s *PullBudgetSpec) BreakerSettings() feedback.Settings {
	b := ptr.Deref(s.Breaker, Breaker{})
	return feedback.Settings{
		FailurePercent: int(ptr.Deref(b.FailurePercent, DefaultFailurePercent)),
		Base:           ptr.Deref(b.Base, metav1.Duration{Duration: DefaultBreakerBase}).Duration,
		Max:            ptr.Deref(b.Max, metav1.Duration{Duration: DefaultBreakerMax}).Duration,
	}
}

// InEffect returns a copy of the spec that has its defaults, and lacks what pullFirst.only turns off.
func (s *PacePolicySpec) InEffect() *PacePolicySpec {
	spec := s.DeepCopy()
	if spec.OnlyPullsFirst() {
		spec.DeleteFirst = NeverHold
		spec.Placement = &Placement{Follow: FollowNever, NewNodes: FollowNever}
		spec.Nodes = nil
		spec.Rollouts = nil
	}
	spec.Default()
	return spec
}

// EvictsWithEmptyDir reports whether an emptyDir volume does not protect a pod from eviction.
func (s *PacePolicySpec) EvictsWithEmptyDir() bool {
	return s.Placement != nil && s.Placement.EvictWithEmptyDir
}

// EngineFollow returns how pods go to nodes that have their image. Nil: the scheduler alone chooses.
func (s *PacePolicySpec) EngineFollow() *engine.Follow {
	return s.InEffect().follow()
}

// HoldsNodes reports whether new nodes wait, and for how long at most.
func (s *PacePolicySpec) HoldsNodes() (maxHold time.Duration, holds bool) {
	spec := s.InEffect()
	return spec.Nodes.MaxHold.Duration, spec.Mode == Enforce && spec.Nodes.Hold
}

// PausesDisruption reports whether Karpenter may replace only as many nodes as the limits pay for.
func (s *PacePolicySpec) PausesDisruption() bool {
	return s.Mode == Enforce && s.Nodes != nil && s.Nodes.PauseDisruption && !s.OnlyPullsFirst()
}

// InstalledNodes returns the setting of a new installation with --node-waves: new nodes wait until the limit allows what
// their DaemonSets pull. In a policy without this field they do not wait.
func InstalledNodes() *Nodes { return &Nodes{Hold: true} }

// InstalledPullFirst returns the setting of a new installation. In a policy without this field, no deletion is held.
func InstalledPullFirst() *PullFirst { return &PullFirst{Rollouts: PullFirstAlways} }

// PullFirstFor returns the setting for the rollouts of a workload with these annotations. The annotation's case does not matter,
// and a value that is no setting is ignored.
func (s *PacePolicySpec) PullFirstFor(annotations map[string]string) PullFirstWhen {
	if when, valid := ParsePullFirst(annotations[AnnotationPullFirst]); valid {
		return when
	}
	if s.OnlyPullsFirst() {
		return cmp.Or(s.PullFirst.Rollouts, PullFirstAlways)
	}
	return cmp.Or(ptr.Deref(s.PullFirst, PullFirst{}).Rollouts, PullFirstNever)
}

// OnlyPullsFirst reports whether everything but pulling first is turned off.
func (s *PacePolicySpec) OnlyPullsFirst() bool { return s.PullFirst != nil && s.PullFirst.Only }

// AuditsFromNodes reports whether the daily check of images may create pods.
func (s *PacePolicySpec) AuditsFromNodes() bool {
	return s.Mode == Enforce && s.Audit != nil && s.Audit.FromNodes
}

// OperatorAccounts returns the ServiceAccounts whose rollouts of OnDelete StatefulSets are held.
func (s *PacePolicySpec) OperatorAccounts() []ServiceAccountReference {
	if s.PullFirst == nil || s.PullFirst.Operators == nil {
		return nil
	}
	return s.PullFirst.Operators.ServiceAccounts
}

// DrainsFor returns the setting for the evictions of a workload with these annotations, and how long the drain of a node may be held.
// An annotation can only turn the setting off: a workload's owner must not delay whoever runs the nodes.
func (s *PacePolicySpec) DrainsFor(annotations map[string]string) (when PullFirstWhen, maxHold time.Duration) {
	settings := ptr.Deref(s.PullFirst, PullFirst{})
	maxHold = ptr.Deref(settings.MaxDrainHold, metav1.Duration{Duration: DefaultDrainHold}).Duration
	if own, _ := ParsePullFirst(annotations[AnnotationPullFirst]); own == PullFirstNever {
		return PullFirstNever, maxHold
	}
	return cmp.Or(settings.Drains, PullFirstNever), maxHold
}

// ParsePullFirst reads the value of AnnotationPullFirst.
func ParsePullFirst(value string) (when PullFirstWhen, valid bool) {
	for _, when := range []PullFirstWhen{PullFirstNever, PullFirstWhenAtRisk, PullFirstAlways} {
		if strings.EqualFold(strings.TrimSpace(value), string(when)) {
			return when, true
		}
	}
	return "", false
}

// ClassOf returns the class of pods with this PriorityClass.
func (s *PacePolicySpec) ClassOf(priorityClass string) core.Class {
	for _, m := range s.Classes {
		if m.PriorityClass == priorityClass {
			return m.Class.Core()
		}
	}
	return s.DefaultClass.Core()
}

// Maps reports whether the spec names a class for this PriorityClass.
func (s *PacePolicySpec) Maps(priorityClass string) bool {
	return slices.ContainsFunc(s.Classes, func(m ClassMapping) bool { return m.PriorityClass == priorityClass })
}

// Core returns the class of the decision code. An unknown class becomes rollout.
func (c Class) Core() core.Class {
	parsed, err := core.ParseClass(string(c))
	if err != nil {
		return core.ClassRollout
	}
	return parsed
}

// HoldFor returns how long a pod of a class may wait.
func (s *PacePolicySpec) HoldFor(class core.Class) time.Duration {
	longest := ptr.Deref(s.MaxHold, metav1.Duration{Duration: DefaultMaxHold}).Duration
	if class == core.ClassCI {
		return min(longest, DefaultMaxHoldCI)
	}
	return longest
}

// WeightOf returns how much a namespace gets when several compete.
func (s *PacePolicySpec) WeightOf(namespace string) int {
	for _, w := range s.Weights {
		if w.Namespace == namespace {
			return int(w.Weight)
		}
	}
	return 1
}
