package tracking

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// BudgetsOf returns the names of the PullBudgets that pace such pods, sorted.
func (t *Tracker) BudgetsOf(namespace string, spec *corev1.PodSpec) []string {
	var names []string
	for _, b := range t.policies.rules.Budgeted(spec, t.pods.namespace(namespace).labels) {
		names = append(names, b.Budget)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Anonymous returns the workloads that a PullBudget with credentials selects although their pods lack
// the pull secret for it, sorted.
func (t *Tracker) Anonymous(budget string) []workload.Owner {
	owners := map[workload.Owner]bool{}
	for _, b := range ruleset.Budgets(t.policies.rules) {
		if b.Name != budget || !b.HasLoginForSome() {
			continue
		}
		for p, ns := range t.onePodPerGroup {
			if b.LacksLogin(&p.object().Spec, ns.labels) {
				owners[p.owner()] = true
			}
		}
	}
	return workload.SortedOwners(owners)
}

// FailingPulls returns the pulls that fail now, in the order of pods and containers.
func (t *Tracker) FailingPulls() []FailingPull {
	all := map[core.PodID]*trackedPod{}
	for _, pods := range t.failures.failing {
		for id := range pods {
			all[id] = t.pods.byID[id]
		}
	}
	return t.failuresOf(all)
}

// PullFails reports whether a pod that stays fails to pull.
func (t *Tracker) PullFails(id core.PodID) bool {
	p := t.pods.byID[id]
	return p != nil && !p.announced.Terminating && len(t.failures.failuresIn(p)) > 0
}

// PodsWithCondition returns the pods of opted-in namespaces that have a condition. It unpacks each of them, so it is for rare use.
func (t *Tracker) PodsWithCondition(kind corev1.PodConditionType) (pods []*corev1.Pod) {
	for _, ns := range t.pods.namespaces {
		if !ns.paced {
			continue
		}
		for _, p := range ns.pods {
			if pod := p.object(); slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind }) {
				pods = append(pods, pod)
			}
		}
	}
	return pods
}

// FailuresOf returns the pulls that fail now for a revision of a workload.
func (t *Tracker) FailuresOf(owner workload.Owner, revision string) []FailingPull {
	var out []FailingPull
	for _, g := range inspect.InOrder(t.groups.byOwner[owner]) {
		if g.announced.Revision == revision {
			out = append(out, t.failuresOf(g.pods)...)
		}
	}
	return out
}

func (t *Tracker) failuresOf(pods map[core.PodID]*trackedPod) (out []FailingPull) {
	for _, p := range inspect.InOrder(pods) {
		for _, failure := range inspect.InOrder(t.failures.failuresIn(p)) {
			pull := failure.FailingPull
			pull.Pod = p.object()
			pull.Account = t.failures.accountOf(p, failure.PullFailure)
			pull.Unreachable = t.nodes.unreachable(p)
			out = append(out, pull)
		}
	}
	return out
}

// Unpaced counts the pods of opted-in namespaces whose pulls a registry throttles while
// no PullBudget paces them, by registry.
func (t *Tracker) Unpaced() map[string]int {
	refused := map[string]int{}
	for _, pull := range t.FailingPulls() {
		if pull.ThrottledBy(pull.Host) && pull.Account == "" && t.pods.namespace(pull.Pod.Namespace).paced {
			refused[pull.Host]++
		}
	}
	return refused
}

// UnknownRegistries counts the pods that ask for nodes without a gate, by each of their registries that has no PullBudget. Enforce
// mode would have guarded their scale-up otherwise.
func (t *Tracker) UnknownRegistries() map[string]int {
	pods := map[string]int{}
	for id := range t.pods.askForNodes {
		g := t.groups.byID[t.pods.byID[id].group]
		if g.announced.Mode != engine.Enforce || !g.announced.Owner.Gated || g.announced.Owner.System || g.gated[id] != nil {
			continue
		}
		for host := range t.hostsWithoutBudget(g) {
			pods[host]++
		}
	}
	return pods
}

// HoldsWithoutBudget reports whether a gated pod has an image from a registry that has no PullBudget.
func (t *Tracker) HoldsWithoutBudget(host string) bool {
	if ruleset.HasBudgetFor(t.policies.rules, host) {
		return false
	}
	for _, g := range t.groups.byID {
		if len(g.gated) > 0 && t.hostsWithoutBudget(g).Has(host) {
			return true
		}
	}
	return false
}

func (t *Tracker) hostsWithoutBudget(g *trackedGroup) sets.Set[string] {
	hosts := sets.New[string]()
	for _, use := range g.announced.Images {
		if len(use.Accounts) == 0 && !ruleset.HasBudgetFor(t.policies.rules, use.Image.Host()) {
			hosts.Insert(use.Image.Host())
		}
	}
	return hosts
}

// Registries returns what pods pull from the registries that Pace may contact: public ones that a
// paced pod names, and those that answered a node with an image or a 429. Whoever may make pods may
// name any other address, and Pace must not ask there. It leaves out Pace's own pods, which never
// wait, and returns nothing until a namespace is opted in.
func (t *Tracker) Registries() map[string]*ruleset.RegistryUse {
	uses := map[string]*ruleset.RegistryUse{}
	if !slices.ContainsFunc(slices.Collect(maps.Values(t.pods.namespaces)), func(ns *trackedNamespace) bool { return ns.paced }) {
		return uses
	}
	for _, g := range t.groups.byID {
		if g.announced.Namespace == v1alpha1.Namespace {
			continue
		}
		for _, use := range g.announced.Images {
			if p := t.vouches(g, use.Image); p != nil {
				keep(uses, use.Image.Host(), ruleset.RegistryUse{}).AddIn(p.object().Namespace, len(g.pods), p.object().Spec.ImagePullSecrets)
			}
		}
	}
	return uses
}

// vouches returns a pod of the group that shows that Pace may contact the registry of an image, or nil.
func (t *Tracker) vouches(g *trackedGroup, image core.Image) *trackedPod {
	if mode := g.announced.Mode; (mode == engine.Enforce || mode == engine.Shadow) && registries.Public(image.Host()) {
		return g.anyPod()
	}
	return t.answered(g, image)
}

// answered returns a pod of the group to which a registry answered when it pulled the image, or nil.
func (t *Tracker) answered(g *trackedGroup, image core.Image) *trackedPod {
	if len(g.gated) == len(g.pods) { // a held pod is on no node
		return nil
	}
	for _, p := range g.pods {
		if inspect.ServedBy(p.running(), image.Host()) || t.nodeLists(p, image) {
			return p
		}
		for _, failure := range t.failures.failuresIn(p) {
			if failure.Image == image && failure.ThrottledBy(image.Host()) {
				return p
			}
		}
	}
	return nil
}

// nodeLists reports whether the node of a pod lists an image. The status of the pod may lack it: it does not name image
// volumes, and has only one name of an image that came from several registries.
func (t *Tracker) nodeLists(p *trackedPod, image core.Image) bool {
	n := t.nodes.byID[core.NodeID(p.object().Spec.NodeName)]
	return n != nil && slices.Contains(n.announced.Images, image)
}

// FoundInUse returns the names of the PullBudgets that Pace made and that pods still need. One for a whole registry is needed
// while a pod has an image from there, even if another PullBudget paces that pod: Pace would make it again at once.
func (t *Tracker) FoundInUse() sets.Set[string] {
	hosts := sets.New[string]()
	used := sets.New[string]()
	for _, g := range t.groups.byID {
		for _, use := range g.announced.Images {
			hosts.Insert(use.Image.Host())
			if n := len(use.Accounts); n > 0 {
				used.Insert(t.accounts.budgetOf[use.Accounts[n-1]]) // a PullBudget for all nodes ends the list
			}
		}
	}
	names := sets.New[string]()
	for _, b := range ruleset.Budgets(t.policies.rules) {
		if b.Found && (used.Has(b.Name) || (len(b.PullSecrets) == 0 && hosts.HasAny(b.Hosts...))) {
			names.Insert(b.Name)
		}
	}
	return names
}

// BudgetOf returns the name of the PullBudget that declares an account.
func (t *Tracker) BudgetOf(id core.AccountID) string { return t.accounts.budgetOf[id] }

// EgressOf returns the egress group of an account. Empty: the account covers every node.
func (t *Tracker) EgressOf(id core.AccountID) string { return t.accounts.byID[id].Egress }

// Accounts returns the accounts that a PullBudget declares, sorted.
func (t *Tracker) Accounts(name string) []core.AccountID {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.accounts.budgetOf)), func(id core.AccountID) bool { return t.accounts.budgetOf[id] != name })
}

// ResumedSince reports whether a person resumed an account at that time or later.
func (t *Tracker) ResumedSince(account core.AccountID, since time.Time) bool {
	resumed := t.accounts.byID[account].Resumed
	return !resumed.IsZero() && !resumed.Before(since)
}

// Drawing returns the workloads that have this account as the first choice for an image, sorted.
func (t *Tracker) Drawing(id core.AccountID) []workload.Owner {
	owners := map[workload.Owner]bool{}
	for _, g := range t.groups.byID {
		for _, use := range g.announced.Images {
			if len(use.Accounts) > 0 && use.Accounts[0] == id {
				owners[g.owner] = true
			}
		}
	}
	return workload.SortedOwners(owners)
}

// AccountsOf returns the accounts that the images of a revision draw on, sorted.
func (t *Tracker) AccountsOf(owner workload.Owner, revision string) []core.AccountID {
	var out []core.AccountID
	for _, g := range t.groups.byOwner[owner] {
		for _, use := range g.announced.Images {
			if g.announced.Revision == revision {
				out = append(out, use.Accounts...)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
