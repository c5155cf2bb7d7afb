package kube

import (
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
)

// refuses returns why pods of a Deployment are not held because of how it replaces them, or
// nothing. Pace keeps the old pods while new ones wait, which takes an extra pod. A Deployment that
// never makes an extra pod may not tolerate one.
func (p *policy) refuses(d *appsv1.Deployment) core.Reason {
	if d == nil {
		return ""
	}
	if d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return core.Recreate
	}
	r := d.Spec.Strategy.RollingUpdate
	replacesInPlace := p.spec.DeleteFirst != v1alpha1.PauseRollout && r != nil && gate.IsZero(r.MaxSurge)
	if replacesInPlace || p.spec.DeleteFirst == v1alpha1.NeverHold && DeletesFirst(d) {
		return core.Excluded
	}
	return ""
}
