package differential

import (
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// laws checks what Pace promises for every run. It goes by the scenario and the world, and not by what an engine was told.
type laws struct {
	cluster  *cluster
	findings *findings
	mode     v1alpha1.Mode
}

// checkWrite is called whenever Pace changes something.
func (l *laws) checkWrite(what string) {
	if l.mode != v1alpha1.Enforce {
		l.findings.fail("Pace %s in %s mode", what, l.mode)
	}
}

func (l *laws) checkEviction(p *pod, reason engine.EvictionReason) {
	w := l.cluster.world
	workload := &w.Spec().Workloads[w.Pod(p.id).Workload]
	name := podName(p.id)
	l.checkWrite("evicts " + name)
	switch {
	case workload.Kind == scenario.Job:
		l.findings.fail("Pace evicts %s, which belongs to a Job", name)
	case (p.works() && workload.LocalStorage) || (p.hasRun() && workload.DoNotDisrupt):
		l.findings.fail("Pace evicts %s, which is protected", name)
	case p.works():
		l.findings.fail("Pace evicts %s, which has run, as %s", name, reason)
	}
}

// checkOutcome finds the writes that neither admission nor the engine sees, such as a change of a rollout's bounds. Outside
// Enforce mode, they would make the run differ from one without Pace.
func (l *laws) checkOutcome(got *model.Outcome) {
	if l.mode == v1alpha1.Enforce {
		return
	}
	alone := model.Run(l.cluster.world.Spec(), 0, nil)
	figures := func(o *model.Outcome) []any { return []any{o.ReadyAt, o.Pulls, o.Workloads} }
	rounding := cmpopts.EquateApprox(1e-9, 0)
	if diff := cmp.Diff(figures(alone), figures(got), rounding); diff != "" {
		l.findings.fail("Pace changes the run in %s mode (-without Pace +with):\n%s", l.mode, diff)
	}
}
