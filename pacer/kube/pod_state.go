package kube

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// podState is what is known of pods and their namespaces.
type podState struct {
	namespaces map[string]*trackedNamespace
	pods       map[core.PodID]*trackedPod
	groups     map[core.GroupID]*trackedGroup
	byOwner    Index[Owner, core.GroupID, *trackedGroup]
	slipped    map[core.PodID]string // pods that the webhook never saw, with the PacePolicy that would have held them
	inShadow   map[string]int        // how many pods of each namespace are held in the books of mode Shadow

	stuck    map[core.PodID]time.Time // pods that fit on none of the nodes that we chose for them, and since when
	mayEvict bool                     // the API server lets us evict pods
}

// trackedNamespace is what is known of a Namespace.
type trackedNamespace struct {
	object *corev1.Namespace // nil: not seen yet, so nothing is known of it
	labels map[string]string
	since  time.Time // when it was opted in. Zero: not known
	paced  bool      // its label opts in, and no annotation switches Pace off
	pods   map[core.PodID]*trackedPod
}

// trackedPod is a pod with what was last announced of it.
type trackedPod struct {
	id        core.PodID
	object    *corev1.Pod
	owner     Owner
	set       Owner // its ReplicaSet. Zero: it has none
	group     core.GroupID
	announced engine.Pod

	lane      engine.Lane
	laneKnown bool // the lane was decided, and stays

	releasing   bool         // its release is under way, and not in the cache yet
	order       releaseOrder // a person's order to release it
	shadowUntil time.Time    // when its hold would have ended in mode Enforce. Zero: it would not be held

	step           *rollouts.Step // it stands in for a pod of this step of a Rollout. nil: it is a real pod
	stepReleasedAt time.Time      // when the step that made it was released. Zero: no such step

	countedLive bool         // it counts among the live pods of its ReplicaSet
	requests    engine.Spare // what it takes from its node
	countedOn   core.NodeID  // the node where its requests are counted
}

// belongsToStep reports whether a step of a Rollout pays for the pod's pulls, wherever the scheduler puts it.
func (p *trackedPod) belongsToStep() bool { return p.step != nil || !p.stepReleasedAt.IsZero() }

// trackedGroup is pods that are alike for the engine.
type trackedGroup struct {
	announced engine.Group
	owner     Owner
	set       Owner
	pods      map[core.PodID]*trackedPod
	held      map[core.PodID]*trackedPod

	placementRefused bool // the API server refused to nominate its pods, or to change their node affinity
}

// anyPod returns a pod of the group. All are alike for every rule, and a group without pods is gone.
func (g *trackedGroup) anyPod() *trackedPod {
	for _, p := range g.pods {
		return p
	}
	return nil
}

// hasUnplaced reports whether a pod of the group has no node yet.
func (g *trackedGroup) hasUnplaced() bool {
	for _, p := range g.pods {
		if p.announced.Node == "" {
			return true
		}
	}
	return false
}

// namespace returns what is known of a namespace, to read it only. It is never nil.
func (s *podState) namespace(name string) *trackedNamespace {
	if ns := s.namespaces[name]; ns != nil {
		return ns
	}
	return &trackedNamespace{}
}

// Known reports whether a pod exists and has not finished.
func (s *podState) Known(id core.PodID) bool { return s.pods[id] != nil }

// onePodPerGroup iterates over the groups, with one pod of each and its namespace.
func (s *podState) onePodPerGroup(yield func(*trackedPod, *trackedNamespace) bool) {
	for _, g := range s.groups {
		if ns := s.namespace(g.announced.Namespace); ns.object != nil && !yield(g.anyPod(), ns) {
			return
		}
	}
}

// gatedIn counts the pods of a namespace that are held.
func (s *podState) gatedIn(namespace string) int {
	n := 0
	for _, p := range s.namespace(namespace).pods {
		if gate.Gated(p.object) {
			n++
		}
	}
	return n
}

// HeldPods returns the pods of a group that we hold, oldest first. It leaves out those whose
// release is under way.
func (s *podState) HeldPods(id core.GroupID) []*corev1.Pod {
	g := s.groups[id]
	if g == nil {
		return nil
	}
	var pods []*corev1.Pod
	for _, p := range inOrder(g.held) {
		if !p.releasing {
			pods = append(pods, p.object)
		}
	}
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return pods
}

// FirstExpiry returns when the first hold in a group ends by itself. Zero: none does.
func (s *podState) FirstExpiry(id core.GroupID) time.Time {
	var first time.Time
	if g := s.groups[id]; g != nil {
		for _, p := range g.held {
			first = quota.Earlier(first, p.announced.HoldUntil)
		}
	}
	return first
}

// Choose returns the pods of a release: those that it names, or else the oldest ones that only we
// hold.
func (s *podState) Choose(r engine.Release) []*corev1.Pod {
	pods := slices.DeleteFunc(s.HeldPods(r.Group), func(p *corev1.Pod) bool {
		return gate.ForeignGate(p) || len(r.Pods) > 0 && !slices.Contains(r.Pods, PodID(p))
	})
	return pods[:min(r.Count, len(pods))]
}

// Choosing returns a function that chooses the pods of each release of a decision, like Choose. It
// never returns a pod twice, nor one that goes anyway.
func (s *podState) Choosing(d engine.Decision, released map[core.PodID]bool) func(engine.Release) []*corev1.Pod {
	namedPods, remaining := map[core.PodID]bool{}, map[core.GroupID][]*corev1.Pod{}
	for _, r := range d.Releases {
		for _, id := range r.Pods {
			namedPods[id] = true
		}
	}
	return func(r engine.Release) []*corev1.Pod {
		if len(r.Pods) > 0 {
			return s.Choose(r)
		}
		pods, known := remaining[r.Group]
		if !known {
			pods = slices.DeleteFunc(s.HeldPods(r.Group), func(p *corev1.Pod) bool {
				return gate.ForeignGate(p) || released[PodID(p)] || namedPods[PodID(p)]
			})
		}
		n := min(r.Count, len(pods))
		remaining[r.Group] = pods[n:]
		return pods[:n]
	}
}

// Drawing returns the workloads that have this account as the first choice for an image, sorted.
func (s *podState) Drawing(id core.AccountID) []Owner {
	owners := map[Owner]bool{}
	for _, g := range s.groups {
		for _, use := range g.announced.Images {
			if len(use.Accounts) > 0 && use.Accounts[0] == id {
				owners[g.owner] = true
			}
		}
	}
	return sortedOwners(owners)
}

// AccountsOf returns the accounts that the images of a revision draw on, sorted.
func (s *podState) AccountsOf(owner Owner, revision string) []core.AccountID {
	var out []core.AccountID
	for _, g := range s.byOwner[owner] {
		for _, use := range g.announced.Images {
			if g.announced.Revision == revision {
				out = append(out, use.Accounts...)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// newestSlipped is how many slipped pods are named.
const newestSlipped = 5

// SlippedPods counts the slipped pods that still exist.
func (s *podState) SlippedPods() int { return len(s.slipped) }

// Slipped counts the slipped pods that still exist, by PacePolicy.
func (s *podState) Slipped() map[string]int {
	n := map[string]int{}
	for _, policy := range s.slipped {
		n[policy]++
	}
	return n
}

// NewestSlipped returns the newest slipped pods of a PacePolicy, as namespace/name.
func (s *podState) NewestSlipped(policy string) []string {
	var all []*corev1.Pod
	for id, policyName := range s.slipped {
		if policyName == policy {
			all = append(all, s.pods[id].object)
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
