package kube

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// holdFacts answers which pods are held, and by which policy.
type holdFacts struct{ *facts }

// Group returns a group of pods or of new nodes, as last announced.
func (f *holdFacts) Group(id core.GroupID) (engine.Group, bool) {
	if g := f.groups[id]; g != nil {
		return g.announced, true
	}
	if g := f.bundles[id]; g != nil {
		return g.announced, true
	}
	return engine.Group{}, false
}

// OtherHostnames returns the hostname labels of the nodes that pods of a group may use, sorted, without the given ones.
// It returns false if they are more than a term can avoid.
func (f *holdFacts) OtherHostnames(id core.GroupID, given []core.NodeID) (names []string, all bool) {
	g := f.groups[id]
	if g == nil {
		return nil, false
	}
	for node := range inOrder(f.pools[g.announced.Pool].nodes) {
		if !slices.Contains(given, node) {
			names = append(names, f.Hostnames([]core.NodeID{node})...)
		}
	}
	return names, len(names) <= gate.MaxExcluded
}

// WhyNotPlaced returns why the pods of a hold are not sent to nodes that have their image, although their policy asks for
// it. It is empty if they are, or if their own scheduling constraints are the reason.
func (f *holdFacts) WhyNotPlaced(h engine.Hold) string {
	g := f.groups[h.Group]
	if g == nil || !h.NotPlaced {
		return ""
	}
	if policy := f.groupPolicy(g); policy == nil || policy.spec.EngineFollow() == nil {
		return ""
	}
	switch pod := g.anyPod().object; {
	case g.placementRefused:
		return "the API server does not let Pace choose their nodes"
	case hasOtherScheduler(pod):
		return "Pace cannot choose nodes for the scheduler " + pod.Spec.SchedulerName
	case g.announced.Follow != nil:
		return "Pace cannot choose among more than 100 nodes for pods with preemptionPolicy Never"
	}
	return ""
}

// Freed is a held pod that must be released at once, and why.
type Freed struct {
	Pod    *corev1.Pod
	Reason core.Reason
}

// Freed returns the held pods that must be released at once, whatever the engine decides, as
// nothing allows us to hold them any more. They are sorted.
func (f *holdFacts) Freed() []Freed {
	var freed []Freed
	for _, g := range f.groups {
		reason := core.Reason("") // the same for all pods of a group
		for _, p := range g.held {
			if reason = cmp.Or(reason, f.freeReason(p.object)); reason == "" {
				break
			}
			if !p.releasing && !gate.ForeignGate(p.object) {
				freed = append(freed, Freed{Pod: p.object, Reason: reason})
			}
		}
	}
	slices.SortFunc(freed, func(a, b Freed) int { return cmp.Compare(PodID(a.Pod), PodID(b.Pod)) })
	return freed
}

// HeldByPolicy counts the held pods of each PacePolicy.
func (f *holdFacts) HeldByPolicy() map[string]int {
	held := map[string]int{}
	for _, g := range f.groups {
		if policy := f.groupPolicy(g); policy != nil {
			held[policy.name] += len(g.held)
		}
	}
	return held
}

// Enforced reports whether a policy in mode Enforce applies to pods of a workload.
func (f *holdFacts) Enforced(owner Owner) bool {
	for _, g := range f.byOwner[owner] {
		if p := f.groupPolicy(g); p != nil && p.spec.Mode == v1alpha1.Enforce {
			return true
		}
	}
	return false
}

// Policies returns the names of the PacePolicies, the oldest first.
func (f *holdFacts) Policies() []string {
	var names []string
	for _, p := range f.rules.policies {
		names = append(names, p.name)
	}
	return names
}

// Overlapped returns the PacePolicies that lose pods to an older one, with the name of that one. It
// finds them by the pods that exist, or if the older one selects all that the younger one does.
func (f *holdFacts) Overlapped() map[string]string {
	type pair struct{ younger, older *policy }
	overlap, out := map[pair]bool{}, map[string]string{}
	for p, ns := range f.onePodPerGroup {
		first := f.podPolicy(p.object)
		for i, other := range f.rules.policies {
			if other != first && ns.paced && policyFor(f.rules.policies[i:i+1], ns.labels, p.object.Labels) != nil {
				overlap[pair{other, first}] = true
			}
		}
	}
	for i, p := range f.rules.policies {
		for _, older := range f.rules.policies[:i] {
			if overlap[pair{p, older}] || older.includes(p) {
				out[p.name] = older.name
				break
			}
		}
	}
	return out
}

// ShadowHold is how mode Enforce would have held a pod that mode Shadow let pass.
type ShadowHold struct {
	// Policy is the PacePolicy in mode Shadow that applies to the pod.
	Policy string
	// HoldUntil is when its hold would have ended at the latest.
	HoldUntil time.Time
	// ForeignGate says that the pod has a gate of somebody else.
	ForeignGate bool
}

// ShadowHold returns how a pod would have been held in mode Enforce. It is false if it would not, or if
// no policy in mode Shadow applies to it any more.
func (f *holdFacts) ShadowHold(id core.PodID) (ShadowHold, bool) {
	p := f.pods[id]
	if p == nil || p.shadowUntil.IsZero() {
		return ShadowHold{}, false
	}
	policy := f.WatchedBy(id)
	return ShadowHold{Policy: policy, HoldUntil: p.shadowUntil, ForeignGate: gate.ForeignGate(p.object)}, policy != ""
}

// WatchedBy returns the PacePolicy in mode Shadow that applies to a pod, or nothing.
func (f *holdFacts) WatchedBy(id core.PodID) string {
	if p := f.pods[id]; p != nil && f.namespace(p.object.Namespace).paced {
		if policy := f.podPolicy(p.object); policy != nil && policy.spec.Mode == v1alpha1.Shadow {
			return policy.name
		}
	}
	return ""
}

// Shadows returns the names of the policies in mode Shadow.
func (f *holdFacts) Shadows() []string {
	var names []string
	for _, p := range f.rules.policies {
		if p.spec.Mode == v1alpha1.Shadow {
			names = append(names, p.name)
		}
	}
	return names
}
