package tracking

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Group returns a group of pods or of new nodes, as last announced.
func (t *Tracker) Group(id core.GroupID) (engine.Group, bool) {
	if g := t.groups.byID[id]; g != nil {
		return g.announced, true
	}
	if g := t.arrivals.bundles[id]; g != nil {
		return g.announced, true
	}
	return engine.Group{}, false
}

// LackOnlyCapacity returns the workloads whose rollout waits for nodes and not for quota; see [engine.Hold.Rest].
func (t *Tracker) LackOnlyCapacity(holds []engine.Hold) map[workload.Owner]bool {
	owners := map[workload.Owner]bool{}
	for i := range holds {
		if g := t.groups.byID[holds[i].Group]; holds[i].Rest && g != nil {
			owners[g.owner] = true
		}
	}
	return owners
}

// WhyNotPlaced returns why the pods of a hold are not sent to nodes that have their image, although their policy asks for
// it. It is empty if they are, or if their own scheduling constraints are the reason.
func (t *Tracker) WhyNotPlaced(h engine.Hold) string {
	g := t.groups.byID[h.Group]
	if g == nil || !h.NotPlaced {
		return ""
	}
	if policy := t.policies.groupPolicy(g); policy == nil || policy.Spec.EngineFollow() == nil {
		return ""
	}
	switch pod := g.anyPod().object(); {
	case g.placementRefused:
		return "the API server does not let Pace choose their nodes"
	case inspect.HasOtherScheduler(pod):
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
func (t *Tracker) Freed() []Freed {
	var freed []Freed
	for _, g := range t.groups.byID {
		reason := core.Reason("") // the same for all pods of a group
		for _, p := range g.gated {
			reason = cmp.Or(reason, t.policies.freeReason(p.object(), g.announced.Lane))
			if reason == "" {
				break
			}
			goesToNode := p.announced.Prepared != "" && g.announced.Mode == engine.Enforce // the engine releases it at once
			if !p.releasing && !goesToNode && !gate.ForeignGate(p.object()) {
				freed = append(freed, Freed{Pod: p.object(), Reason: reason})
			}
		}
	}
	slices.SortFunc(freed, func(a, b Freed) int { return cmp.Compare(inspect.PodID(a.Pod), inspect.PodID(b.Pod)) })
	return freed
}

// HeldByPolicy counts the held pods of each PacePolicy.
func (t *Tracker) HeldByPolicy() map[string]int {
	held := map[string]int{}
	for _, g := range t.groups.byID {
		if policy := t.policies.groupPolicy(g); policy != nil {
			held[policy.Name] += len(g.gated)
		}
	}
	return held
}

// Enforced reports whether a policy in Enforce mode applies to pods of a workload.
func (t *Tracker) Enforced(owner workload.Owner) bool {
	for _, g := range t.groups.byOwner[owner] {
		if p := t.policies.groupPolicy(g); p != nil && p.Spec.Mode == v1alpha1.Enforce {
			return t.OptedIn(owner.Namespace)
		}
	}
	return false
}

// OptedIn reports whether a namespace is opted in, and not switched off.
func (t *Tracker) OptedIn(namespace string) bool { return t.pods.namespace(namespace).paced }

// Policies returns the names of the PacePolicies, the oldest first.
func (t *Tracker) Policies() []string {
	var names []string
	for _, p := range ruleset.Policies(t.policies.rules) {
		names = append(names, p.Name)
	}
	return names
}

// Overlap says that a PacePolicy loses pods to an older one.
type Overlap struct {
	Older string
	// Complete says that no pod is left for it.
	Complete bool
}

// Overlapped returns the overlaps of PacePolicies, by name. It finds them by the pods that exist, or if the older one selects all that
// the younger one does.
func (t *Tracker) Overlapped() map[string]Overlap {
	type pair struct{ younger, older *ruleset.Policy }
	overlap := map[pair]bool{}
	applies := map[*ruleset.Policy]bool{}
	out := map[string]Overlap{}
	for p, ns := range t.onePodPerGroup {
		first := t.policies.podPolicy(p.object())
		applies[first] = applies[first] || ns.paced
		for _, other := range ruleset.Policies(t.policies.rules) {
			if other != first && ns.paced && other.Selects(ns.labels, p.object().Labels) {
				overlap[pair{other, first}] = true
			}
		}
	}
	for i, p := range ruleset.Policies(t.policies.rules) {
		for _, older := range ruleset.Policies(t.policies.rules)[:i] {
			if overlap[pair{p, older}] || older.Includes(p) {
				out[p.Name] = Overlap{Older: older.Name, Complete: !applies[p]}
				break
			}
		}
	}
	return out
}

// ShadowHold is how Enforce mode would have held a pod that Shadow mode let pass.
type ShadowHold struct {
	// Policy is the PacePolicy in Shadow mode that applies to the pod.
	Policy string
	// HoldUntil is when its hold would have ended at the latest.
	HoldUntil time.Time
	// ForeignGate says that the pod has a gate of somebody else.
	ForeignGate bool
}

// ShadowHold returns how a pod would have been held in Enforce mode. It is false if it would not, or if
// no policy in Shadow mode applies to it any more.
func (t *Tracker) ShadowHold(id core.PodID) (ShadowHold, bool) {
	p := t.pods.byID[id]
	if p == nil || p.shadowUntil.IsZero() {
		return ShadowHold{}, false
	}
	policy := t.WatchedBy(id)
	return ShadowHold{Policy: policy, HoldUntil: p.shadowUntil, ForeignGate: gate.ForeignGate(p.object())}, policy != ""
}

// WatchedBy returns the PacePolicy in Shadow mode that applies to a pod, or nothing.
func (t *Tracker) WatchedBy(id core.PodID) string {
	if p := t.pods.byID[id]; p != nil && t.pods.namespace(p.object().Namespace).paced {
		if policy := t.policies.podPolicy(p.object()); policy != nil && policy.Spec.Mode == v1alpha1.Shadow {
			return policy.Name
		}
	}
	return ""
}

// Shadows returns the names of the policies in Shadow mode.
func (t *Tracker) Shadows() []string {
	var names []string
	for _, p := range ruleset.Policies(t.policies.rules) {
		if p.Spec.Mode == v1alpha1.Shadow {
			names = append(names, p.Name)
		}
	}
	return names
}

// Known reports whether a pod exists and has not finished.
func (t *Tracker) Known(id core.PodID) bool { return t.pods.byID[id] != nil }

// onePodPerGroup iterates over the groups, with one pod of each and its namespace.
func (t *Tracker) onePodPerGroup(yield func(*trackedPod, *trackedNamespace) bool) {
	for _, g := range t.groups.byID {
		if ns := t.pods.namespace(g.announced.Namespace); ns.object != nil && !yield(g.anyPod(), ns) {
			return
		}
	}
}

// HeldPods returns the pods of a group that we hold, oldest first. It leaves out those whose
// release is under way.
func (t *Tracker) HeldPods(id core.GroupID) []*corev1.Pod {
	g := t.groups.byID[id]
	if g == nil {
		return nil
	}
	var pods []*corev1.Pod
	for _, p := range inspect.InOrder(g.gated) {
		if !p.releasing {
			pods = append(pods, p.object())
		}
	}
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return pods
}

// FirstExpiry returns when the first hold in a group ends by itself. Zero: none does.
func (t *Tracker) FirstExpiry(id core.GroupID) time.Time {
	var first time.Time
	if g := t.groups.byID[id]; g != nil {
		for _, p := range g.gated {
			first = quota.Earlier(first, p.announced.HoldUntil)
		}
	}
	return first
}

// Choose returns the pods of a release: those that it names, or else the oldest ones that only we
// hold.
func (t *Tracker) Choose(r engine.Release) []*corev1.Pod {
	pods := slices.DeleteFunc(t.HeldPods(r.Group), func(p *corev1.Pod) bool {
		return t.waitsForOthers(p) || (len(r.Pods) > 0 && !slices.Contains(r.Pods, inspect.PodID(p)))
	})
	return pods[:min(r.Count, len(pods))]
}

// waitsForOthers reports whether a held pod could not start if we released it, or must not.
func (t *Tracker) waitsForOthers(p *corev1.Pod) bool {
	return gate.ForeignGate(p) || t.AwaitsPredecessor(p)
}

// AwaitsPredecessor reports whether a held pod waits for the pod that it replaces. The engine's holds do not include such a pod.
func (t *Tracker) AwaitsPredecessor(p *corev1.Pod) bool {
	known := t.pods.byID[inspect.PodID(p)]
	return known != nil && known.awaitsPredecessor
}

// PodChooser returns a function that chooses the pods of each release of a decision, like Choose. It
// never returns a pod twice, nor one that goes anyway.
func (t *Tracker) PodChooser(d engine.Decision, released map[core.PodID]bool) func(engine.Release) []*corev1.Pod {
	namedPods := map[core.PodID]bool{}
	remaining := map[core.GroupID][]*corev1.Pod{}
	for _, r := range d.Releases {
		for _, id := range r.Pods {
			namedPods[id] = true
		}
	}
	return func(r engine.Release) []*corev1.Pod {
		if len(r.Pods) > 0 {
			return t.Choose(r)
		}
		pods, known := remaining[r.Group]
		if !known {
			pods = slices.DeleteFunc(t.HeldPods(r.Group), func(p *corev1.Pod) bool {
				return t.waitsForOthers(p) || released[inspect.PodID(p)] || namedPods[inspect.PodID(p)]
			})
		}
		n := min(r.Count, len(pods))
		remaining[r.Group] = pods[n:]
		return pods[:n]
	}
}

// newestSlipped is how many slipped pods are named.
const newestSlipped = 5

// Slipped counts the slipped pods that still exist, by PacePolicy.
func (t *Tracker) Slipped() map[string]int {
	n := map[string]int{}
	for _, policy := range t.ungated.slipped {
		n[policy]++
	}
	return n
}

// NewestSlipped returns the newest slipped pods of a PacePolicy, as namespace/name.
func (t *Tracker) NewestSlipped(policy string) []string {
	var all []*corev1.Pod
	for id, policyName := range t.ungated.slipped {
		if policyName == policy {
			all = append(all, t.pods.byID[id].object())
		}
	}
	slices.SortFunc(all, func(a, b *corev1.Pod) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	var names []string
	for _, p := range all[:min(len(all), newestSlipped)] {
		names = append(names, p.Namespace+"/"+p.Name)
	}
	return names
}

// Protection is [inspect.Protection] under the policy that applies to a pod.
func (t *Tracker) Protection(p *corev1.Pod) string {
	return inspect.ProtectionUnder(t.policies.podPolicy(p).Settings(), p)
}
