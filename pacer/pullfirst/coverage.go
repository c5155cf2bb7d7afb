package pullfirst

import (
	"cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Gap says why a rollout that deletes first may delete a pod whose replacement cannot pull. Empty: the workload is protected.
type Gap string

// With these gaps, no setting for the workload applies.
const (
	OtherKind         Gap = "OtherKind"
	Exempt            Gap = "Exempt"
	SystemWorkload    Gap = "SystemWorkload"
	OnDeleteDaemonSet Gap = "OnDeleteDaemonSet"
	OnDelete          Gap = "OnDelete"
	SystemDaemonSet   Gap = "SystemDaemonSet"
	KubeSystem        Gap = "KubeSystem"
	NotOptedIn        Gap = "NotOptedIn"
	SwitchedOff       Gap = "SwitchedOff"
	NoPolicy          Gap = "NoPolicy"
	ModeOff           Gap = "ModeOff"
	PausedInstead     Gap = "PausedInstead"
)

// These gaps come from the settings.
const (
	AnnotatedNever  Gap = "AnnotatedNever"
	PolicyNever     Gap = "PolicyNever"
	ShadowMode      Gap = "ShadowMode"
	AnnotatedAtRisk Gap = "AnnotatedWhenAtRisk"
	PolicyAtRisk    Gap = "PolicyWhenAtRisk"
	NoPrePulls      Gap = "NoPrePulls"
)

// MarkRejected is a gap that only a rollout shows.
const MarkRejected Gap = "MarkRejected"

// Workload is what decides whether Pace pulls first for a workload whose rollouts delete first. The webhook, the controller, the
// simulator and all commands judge by it.
type Workload struct {
	DaemonSet bool
	// OnDelete says that its controller leaves the deletions of a rollout to others.
	OnDelete bool
	// System says that the cluster depends on its pods, and InKubeSystem that they run in that namespace.
	System, InKubeSystem bool
	// Exempt says that Pace leaves its pods alone for another reason.
	Exempt bool
	// Annotation is its own setting, or empty.
	Annotation v1alpha1.PullFirstWhen

	// NotOptedIn and SwitchedOff describe its namespace.
	NotOptedIn, SwitchedOff bool
	// Policy applies to its pods, and has its defaults. nil: there is none.
	Policy     *v1alpha1.PacePolicySpec
	PolicyName string
	// PausedInstead says that deleteFirst: Pause keeps its old pods.
	PausedInstead bool
	Installation  Installation
}

// Installation is what an administrator has permitted. Its zero value is a default installation.
type Installation struct {
	KubeSystem      bool
	WithoutPrePulls bool
	WithoutPacing   bool
}

// Limit returns what is in effect of a policy in this installation. Without pacing, it only pulls first, and only where it asks for that.
func (i Installation) Limit(policy *v1alpha1.PacePolicySpec) *v1alpha1.PacePolicySpec {
	spec := policy.DeepCopy()
	if i.WithoutPacing {
		spec.PullFirst = cmp.Or(spec.PullFirst, &v1alpha1.PullFirst{})
		spec.PullFirst.Rollouts = policy.PullFirstFor(nil)
		spec.PullFirst.Only = true
	}
	return spec.InEffect()
}

// Exclusion returns why no setting applies to the workload, or nothing. What nobody can change comes first.
func (w Workload) Exclusion() Gap {
	switch {
	case w.Exempt:
		return Exempt
	case w.System && !w.DaemonSet:
		return SystemWorkload
	case w.OnDelete && w.DaemonSet:
		return OnDeleteDaemonSet
	case w.InKubeSystem && !w.Installation.KubeSystem:
		return KubeSystem
	case w.System && w.Annotation != v1alpha1.PullFirstAlways:
		return SystemDaemonSet
	case w.NotOptedIn:
		return NotOptedIn
	case w.SwitchedOff:
		return SwitchedOff
	case w.Policy == nil:
		return NoPolicy
	case w.OnDelete && len(w.Policy.OperatorAccounts()) == 0:
		return OnDelete
	case w.Policy.Mode == v1alpha1.Off:
		return ModeOff
	case w.PausedInstead:
		return PausedInstead
	}
	return ""
}

// When returns the setting that applies to the workload in Enforce mode.
func (w Workload) When() v1alpha1.PullFirstWhen {
	if w.Exclusion() != "" {
		return v1alpha1.PullFirstNever
	}
	return cmp.Or(w.Annotation, w.Policy.PullFirstFor(nil))
}

// Gap returns the first reason why the workload is not protected against every failing pull, or nothing.
func (w Workload) Gap() Gap {
	switch exclusion := w.Exclusion(); {
	case exclusion != "":
		return exclusion
	case w.Annotation == v1alpha1.PullFirstNever:
		return AnnotatedNever
	case w.When() == v1alpha1.PullFirstNever:
		return PolicyNever
	case w.Policy.Mode != v1alpha1.Enforce:
		return ShadowMode
	case w.Annotation == v1alpha1.PullFirstWhenAtRisk:
		return AnnotatedAtRisk
	case w.When() == v1alpha1.PullFirstWhenAtRisk:
		return PolicyAtRisk
	case w.Installation.WithoutPrePulls:
		return NoPrePulls
	}
	return ""
}
