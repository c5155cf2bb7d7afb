package controller

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// objects are the objects of the cluster that a cycle knows: those in the tracker, and a few more.
type objects struct {
	tracker *tracking.Tracker
	// These are by name.
	budgets   map[string]*v1alpha1.PullBudget
	policies  map[string]*v1alpha1.PacePolicy
	nodePools map[string]*unstructured.Unstructured // Karpenter's
	// rules are made of budgets and policies.
	rules        *ruleset.Rules
	installation pullfirst.Installation
}

func newObjects() *objects {
	return &objects{tracker: tracking.NewTracker(), rules: &ruleset.Rules{}, budgets: map[string]*v1alpha1.PullBudget{}, policies: map[string]*v1alpha1.PacePolicy{}, nodePools: map[string]*unstructured.Unstructured{}}
}

// budgetOf returns the PullBudget that declares an account, or nil if that is gone.
func (o *objects) budgetOf(id core.AccountID) *v1alpha1.PullBudget {
	return o.budgets[o.tracker.BudgetOf(id)]
}

// observe takes changes in and returns what they mean for the engine. Rules are made once for all changed budgets
// and policies, before the changes that follow them.
func (o *objects) observe(now time.Time, changes []change) (events []engine.Event) {
	rulesChanged := false
	updateRules := func() {
		if !rulesChanged {
			return
		}
		o.rules, _ = ruleset.NewRules(values(o.budgets), values(o.policies)) // their status tells what is invalid
		o.rules = o.rules.Installed(o.installation)
		events, rulesChanged = append(events, o.tracker.Rules(o.rules)...), false
	}
	for _, c := range changes {
		switch object := c.object.(type) {
		case *v1alpha1.PullBudget:
			rulesChanged = update(o.budgets, object, c.gone) || rulesChanged
		case *v1alpha1.PacePolicy:
			rulesChanged = update(o.policies, object, c.gone) || rulesChanged
		default:
			updateRules()
			events = append(events, o.observeObject(now, c)...)
		}
	}
	updateRules()
	return events
}

func values[T any](pointers map[string]*T) (out []T) {
	for _, pointer := range pointers {
		out = append(out, *pointer)
	}
	return out
}

// update takes in a PullBudget or a PacePolicy, and reports whether it may rule anew.
func update[T client.Object](known map[string]T, object T, gone bool) bool {
	before, existed := known[object.GetName()]
	if gone {
		delete(known, object.GetName())
		return existed
	}
	known[object.GetName()] = object
	return !existed || before.GetUID() != object.GetUID() || mayRuleAnew(before, object)
}

// mayRuleAnew reports whether somebody changed what a PullBudget or PacePolicy says, or ordered it to pause or to resume,
// or whether Pace learned something about pull secrets.
func mayRuleAnew(before, after client.Object) bool {
	changed := func(order string) bool { return before.GetAnnotations()[order] != after.GetAnnotations()[order] }
	return before.GetGeneration() != after.GetGeneration() || changed(v1alpha1.AnnotationPaused) || changed(v1alpha1.AnnotationResumed) ||
		ruleset.SelectsOtherPods(before, after)
}

func (o *objects) observeObject(now time.Time, c change) []engine.Event {
	if untyped, ok := c.object.(*unstructured.Unstructured); ok {
		return o.observeOptional(now, c, untyped)
	}
	tracker := o.tracker
	if pod, isPod := packed.RefOf(c.object); isPod {
		if c.gone {
			return tracker.PodGone(core.PodID(pod.Key()))
		}
		return tracker.PackedPod(now, pod)
	}
	if c.gone {
		switch object := c.object.(type) {
		case *corev1.Namespace:
			return tracker.NamespaceGone(object.Name)
		case *corev1.Node:
			return tracker.NodeGone(object.Name)
		case *appsv1.DaemonSet:
			return tracker.DaemonSetGone(now, object.Namespace, object.Name)
		case *appsv1.Deployment:
			return tracker.DeploymentGone(object.Namespace, object.Name)
		case *appsv1.ReplicaSet:
			return tracker.ReplicaSetGone(object.Namespace, object.Name)
		case *batchv1.Job:
			return tracker.JobGone(object.Namespace, object.Name)
		}
	}
	switch object := c.object.(type) {
	case *corev1.Namespace:
		return tracker.Namespace(object)
	case *corev1.Node:
		return tracker.Node(now, object)
	case *appsv1.DaemonSet:
		return tracker.DaemonSet(now, object)
	case *appsv1.Deployment:
		return tracker.Deployment(object)
	case *appsv1.ReplicaSet:
		var events []engine.Event
		if c.mostServed != nil && c.mostServed != object {
			events = slices.Clone(tracker.ReplicaSet(c.mostServed))
		}
		return append(events, tracker.ReplicaSet(object)...)
	case *batchv1.Job:
		return tracker.Job(now, object)
	}
	switch kind := workload.KindName(c.object); {
	case !workload.Is[workload.Set](kind):
		return nil
	case c.gone:
		return tracking.ForgetSet(tracker, workload.Owner{Kind: kind, Namespace: c.object.GetNamespace(), Name: c.object.GetName()})
	}
	return tracking.ObserveSet(tracker, c.object)
}

// observeOptional takes in objects of Argo Rollouts and Karpenter.
func (o *objects) observeOptional(now time.Time, c change, object *unstructured.Unstructured) []engine.Event {
	if run, ok := analysisRun(c); ok {
		return o.tracker.Run(now, run, c.gone)
	}
	switch kind := object.GetKind(); {
	case kind == workload.RolloutKind && c.gone:
		return o.tracker.RolloutGone(object.GetNamespace(), object.GetName())
	case kind == workload.RolloutKind:
		return o.tracker.Rollout(now, object)
	case kind == inspect.NodePoolKind().Kind && c.gone:
		delete(o.nodePools, object.GetName())
		return o.tracker.NodePoolGone(now, object.GetName())
	case kind == inspect.NodePoolKind().Kind:
		o.nodePools[object.GetName()] = object
		return o.tracker.NodePool(now, object)
	case kind == inspect.NodeClaimKind().Kind && c.gone:
		return o.tracker.NodeClaimGone(object.GetName())
	case kind == inspect.NodeClaimKind().Kind:
		return o.tracker.NodeClaim(now, object)
	}
	return nil // an AnalysisRun that belongs to no step of a Rollout
}
