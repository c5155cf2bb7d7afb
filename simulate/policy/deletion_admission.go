package policy

import (
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// deletionAdmission is the webhook for deletions: it collects what [pullfirst.Deletion] judges by.
type deletionAdmission struct {
	*feed
	registries *registries
	deletions  *deletions
	probes     *imageProbes

	quota pullfirst.Quota[*account, replicaSet]
	// failing has the new pods whose status has shown a failed pull, for each rollout that has deleted a pod.
	failing map[replicaSet]map[model.PodID]bool
}

// judge returns why the deletion of pods is denied, which their workload replaces together. Empty: it passes.
func (a *deletionAdmission) judge(w *workload, pods []model.PodID) pullfirst.Risk {
	when := a.pullFirstOf(w.spec)
	if when == v1alpha1.PullFirstNever {
		return ""
	}
	next := replicaSet{w.id, a.world.Workload(w.id).Revision}
	var nodes []model.NodeID
	for _, id := range pods {
		nodes = append(nodes, a.world.Pod(id).Node)
	}
	lacking, asked := a.probes.imagesFor(next, nodes)
	group := engine.Group{Namespace: w.spec.Namespace}
	a.policy.ApplyTo(&group, v1alpha1.UnplaceablePods)
	rollout := a.deletions.rolloutOf(w)
	return pullfirst.Deletion{
		Lacks:      len(lacking) > 0,
		Asks:       len(asked) > len(lacking),
		OthersLack: len(lacking) == 0 && w.spec.Kind != scenario.DaemonSet && a.world.SomeNodeLacks(w.id),
		Always:     when == v1alpha1.PullFirstAlways,
		Waves:      engine.NeedsGate(&group),
		OthersHeld: a.hasFailingPod(next) || (rollout != nil && rollout.held > 0),
		Probe:      func() pullfirst.Risk { return a.probes.probe(asked, lacking) },
		Covered:    func() bool { return a.quota.Covers(a.now(), next, len(pods), a.registries.needsOf(lacking)) },
	}.Judge()
}

// hasFailingPod reports whether a new pod of a rollout fails to pull. Failures are collected from the first call on.
func (a *deletionAdmission) hasFailingPod(rollout replicaSet) bool {
	if a.failing[rollout] == nil {
		a.failing[rollout] = map[model.PodID]bool{}
	}
	for id := range a.failing[rollout] {
		if a.world.Pod(id).Phase == model.PodBinding {
			return true
		}
		delete(a.failing[rollout], id)
	}
	return false
}

// noteFailure takes in that the status of a pod shows a failed pull.
func (a *deletionAdmission) noteFailure(id model.PodID) {
	if len(a.failing) == 0 {
		return
	}
	pod := a.world.Pod(id)
	if pods := a.failing[replicaSet{pod.Workload, pod.Revision}]; pods != nil {
		pods[id] = true
	}
}
