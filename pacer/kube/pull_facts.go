package kube

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// pullFacts answers who pulls from which registry, and whose pulls fail.
type pullFacts struct{ *facts }

// BudgetsOf returns the names of the PullBudgets that pace such pods, sorted.
func (f *pullFacts) BudgetsOf(namespace string, spec *corev1.PodSpec) []string {
	var names []string
	for _, b := range f.rules.Budgeted(spec, f.namespace(namespace).labels) {
		names = append(names, b.Budget)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Anonymous returns the workloads that a PullBudget with a login selects although their pods lack
// the pull secret for it, sorted.
func (f *pullFacts) Anonymous(budget string) []Owner {
	owners := map[Owner]bool{}
	for _, b := range f.rules.budgets {
		if b.name != budget || !b.hasLoginForSome() {
			continue
		}
		for p, ns := range f.onePodPerGroup {
			if b.lacksLogin(&p.object.Spec, ns.labels) {
				owners[p.owner] = true
			}
		}
	}
	return sortedOwners(owners)
}

// hasLoginForSome reports whether the budget has a login, and selects some pods only.
func (b *budget) hasLoginForSome() bool {
	return b.accountTemplate.Credentials && (b.namespaces != nil || len(b.serviceAccounts) > 0)
}

// lacksLogin reports whether the budget selects the pod, but the registry will not charge the
// budget's login, as the pod has no pull secret for it. The secrets of a ServiceAccount count too:
// admission copies them into the pod.
func (b *budget) lacksLogin(spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !b.selectsPod(spec, namespaceLabels) {
		return false
	}
	anySecretFits := len(b.pullSecrets) == 0
	if b.hasPullSecret(spec) || anySecretFits && len(spec.ImagePullSecrets) > 0 {
		return false
	}
	return slices.ContainsFunc(Pulls(spec), func(i Pull) bool { return slices.Contains(b.hosts, i.Host) })
}

// FailingPulls returns the pulls that fail now, in the order of pods and containers.
func (f *pullFacts) FailingPulls() []FailingPull {
	all := map[core.PodID]*trackedPod{}
	for _, pods := range f.failing {
		for id := range pods {
			all[id] = f.pods[id]
		}
	}
	return f.failuresOf(all)
}

// FailuresOf returns the pulls that fail now for a revision of a workload.
func (f *pullFacts) FailuresOf(owner Owner, revision string) []FailingPull {
	var out []FailingPull
	for _, g := range inOrder(f.byOwner[owner]) {
		if g.announced.Revision == revision {
			out = append(out, f.failuresOf(g.pods)...)
		}
	}
	return out
}

func (f *pullFacts) failuresOf(pods map[core.PodID]*trackedPod) (out []FailingPull) {
	for _, p := range inOrder(pods) {
		for _, failure := range inOrder(f.failuresIn(p)) {
			pull := failure.FailingPull
			pull.Pod, pull.Account, pull.Unreachable = p.object, f.accountOf(p, failure.PullFailure), f.unreachable(p)
			out = append(out, pull)
		}
	}
	return out
}

// Unpaced counts the pods of opted-in namespaces whose pulls a registry refuses for its rate while
// no PullBudget paces them, by registry.
func (f *pullFacts) Unpaced() map[string]int {
	refused := map[string]int{}
	for _, pull := range f.FailingPulls() {
		if pull.Class == feedback.Throttled && pull.Account == "" && f.namespace(pull.Pod.Namespace).paced {
			refused[pull.Host]++
		}
	}
	return refused
}

// Registries returns what pods pull from the registries that answered a node: a pull succeeded
// there, or was refused for its rate. Whoever may make pods may name any address, and Pace must not
// ask there. It leaves out the registry of Pace's own image, and returns nothing until a namespace
// is opted in.
func (f *pullFacts) Registries() map[string]*RegistryUse {
	uses := map[string]*RegistryUse{}
	if !slices.ContainsFunc(slices.Collect(maps.Values(f.namespaces)), func(ns *trackedNamespace) bool { return ns.paced }) {
		return uses
	}
	var own []string
	for _, g := range f.groups {
		for _, use := range g.announced.Images {
			host := use.Image.Host()
			if g.announced.Namespace == v1alpha1.Namespace {
				own = append(own, host)
			}
			if p := f.answered(g, use.Image); p != nil {
				keep(uses, host, RegistryUse{}).Add(len(g.pods), p.object.Spec.ImagePullSecrets)
			}
		}
	}
	maps.DeleteFunc(uses, func(host string, _ *RegistryUse) bool { return slices.Contains(own, host) })
	return uses
}

// answered returns a pod of the group to which a registry answered when it pulled the image, or nil.
func (f *pullFacts) answered(g *trackedGroup, image core.Image) *trackedPod {
	for _, p := range g.pods {
		if p.announced.Phase == engine.PodPulled || slices.Contains(p.announced.Started, image) {
			return p
		}
		for _, failure := range f.failuresIn(p) {
			if failure.Image == image && failure.Class == feedback.Throttled {
				return p
			}
		}
	}
	return nil
}
