package policy

import (
	"cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/scenario"
)

// inEffect returns the policy of a scenario with the settings of a new installation for what it leaves out.
func inEffect(p *scenario.Pace) *v1alpha1.PacePolicySpec {
	policy := p.Policy
	policy.PullFirst = cmp.Or(policy.PullFirst, v1alpha1.InstalledPullFirst())
	return policy.InEffect()
}

// Gap returns why a policy does not protect a workload that deletes first, or nothing.
func Gap(p *scenario.Pace, w *scenario.Workload) pullfirst.Gap {
	facts := coverageOf(inEffect(p), w)
	if facts.Annotation == v1alpha1.PullFirstNever && w.PullFirstReason != "" {
		return pullfirst.Gap(w.PullFirstReason)
	}
	return facts.Gap()
}

// coverageOf takes every namespace as opted in, and the installation as permitting kube-system.
func coverageOf(policy *v1alpha1.PacePolicySpec, w *scenario.Workload) pullfirst.Workload {
	return pullfirst.Workload{
		DaemonSet:  w.Kind == scenario.DaemonSet,
		System:     ownerOf(w).System,
		Exempt:     w.Namespace == v1alpha1.Namespace,
		Annotation: v1alpha1.PullFirstWhen(w.PullFirst),
		Policy:     policy,
	}
}

// pullFirstOf returns when the deletions of a workload are held.
func (f *feed) pullFirstOf(w *scenario.Workload) v1alpha1.PullFirstWhen {
	if !f.enforce {
		return v1alpha1.PullFirstNever
	}
	return coverageOf(&f.policy, w).When()
}
