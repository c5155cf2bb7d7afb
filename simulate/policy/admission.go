package policy

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/simulate/model"
)

// admission decides which pods are held, and counts them.
type admission struct {
	*feed
	registries *registries
	held       map[string]int // pods, by namespace; none has 0
	maxHeld    int            // in a namespace
	overCap    int            // pods that were not held because of maxHeld
	hopeless   int            // pods that were not held because waiting would not help
	// passes tells which pods need no cycle. Pods whose images are everywhere are simulated with a cycle, which lets them go
	// at once.
	passes   intake.Passes[*account]
	siblings intake.Siblings[replicaSet]
	group    engine.Group // what the policy says of every group
}

func (a *admission) reset() {
	a.held = map[string]int{}
	a.siblings = intake.Siblings[replicaSet]{}
}

// judge returns why pods of a workload are not held, or nothing if they are. Then they may still pass.
func (a *admission) judge(w *workload, revision int32, pods int) core.Reason {
	reason := intake.Situation{
		Enforced: a.enforce, Watched: !a.enforce, Exempt: w.neverHeld, Full: a.held[w.spec.Namespace] >= a.maxHeld,
		Hopeless: a.registries.hopeless(w.id, revision),
	}.Judge()
	switch {
	case reason == core.Excluded && !w.neverHeld:
		a.overCap += pods
	case reason == core.Hopeless:
		a.hopeless += pods
	}
	return reason
}

// leads reports whether pods of a workload that never wait for the limit are sent to nodes that have their image.
func (a *admission) leads(w *workload) bool {
	return a.enforce && !w.neverHeld && a.policy.EngineFollow() != nil && a.held[w.spec.Namespace] < a.maxHeld
}

// pass reports whether a new pod of a group starts without a cycle, and counts it if so.
func (a *admission) pass(g *group) bool {
	w := g.workload
	coming := max(0, w.Replicas-w.revision(g.revision).Live) + g.held + 1
	return a.mayPass() && !a.siblings.NeedGate(a.now(), g.owner()) && a.passes.Start(a.now(), coming, a.registries.needs(w.id, g.revision))
}

// passNode reports whether a new node starts its DaemonSets without a cycle, and counts it if so.
func (a *admission) passNode(bundle engine.Group, images []model.ImageID) bool {
	return !a.engine.NeedsGate(&bundle) && a.passes.Start(a.now(), 1, a.registries.needsOf(images))
}

// fits reports whether no pod of a workload would wait if all were made now.
func (a *admission) fits(w *workload, revision int32) bool {
	return a.mayPass() && a.passes.Allows(w.Replicas, a.registries.needs(w.id, revision))
}

// mayPass reports whether pods start without a cycle at all.
func (a *admission) mayPass() bool { return !a.away() && !a.engine.NeedsGate(&a.group) }

// count notes that more pods of a workload are held now, or fewer.
func (a *admission) count(w *workload, change int) {
	a.held[w.spec.Namespace] += change
	if a.held[w.spec.Namespace] == 0 {
		delete(a.held, w.spec.Namespace)
	}
}

func (a *admission) holdsPods() bool { return len(a.held) > 0 }
