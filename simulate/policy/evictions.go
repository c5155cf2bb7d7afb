package policy

import (
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// This file reads the facts by which the engine decides on evictions, and carries its evictions out.

const systemNamespace = "kube-system"

// ownerOf returns what never changes of a workload. A Job would count an eviction as a failure.
func ownerOf(w *scenario.Workload) engine.Owner {
	inSystemNamespace := w.Namespace == systemNamespace || w.Namespace == v1alpha1.Namespace
	return engine.Owner{Replaces: !w.IsBatch(), Ordered: w.Kind == scenario.StatefulSet,
		System: inSystemNamespace || w.Class.Core() == core.ClassNodeCritical, NeverPack: w.NeverPack}
}

// describeWork sets what a pod would lose by an eviction. A pod that never ran has neither work nor data.
func (f *feed) describeWork(out *engine.Pod, id model.PodID) {
	pod := f.world.Pod(id)
	w := &f.spec.Workloads[pod.Workload]
	out.Ran = pod.Working
	out.Protected = (pod.Working && f.keepsData(w)) || (pod.Pulled > 0 && w.DoNotDisrupt)
}

// keepsData reports whether local storage protects the running pods of a workload. It counts as an emptyDir.
func (f *feed) keepsData(w *scenario.Workload) bool {
	return w.LocalStorage && !f.policy.EvictsWithEmptyDir()
}

// evict evicts a pod.
func (c *controller) evict(eviction engine.Eviction) {
	id := model.PodID(numberIn(string(eviction.Pod), podPrefix))
	if id == model.None {
		c.nodePulls.evict(eviction.Pod)
		return
	}
	if slices.ContainsFunc(c.failures.shown[id], func(f engine.PullFailed) bool { return f.Class.RefusesImage() }) {
		c.admission.siblings.SeeRefusedDeletion(c.pods.group(id).owner(), c.now())
	}
	c.world.Evict(id)
}

// notEvicted takes in that the API server refused an eviction.
func (c *controller) notEvicted(e model.Event) {
	if e.Pod != model.None {
		c.pullNews = append(c.pullNews, engine.Event{NotEvicted: &engine.NotEvicted{Pod: c.pods.name(e.Pod), Rejected: e.ByBudget}})
		c.signal()
	}
}
