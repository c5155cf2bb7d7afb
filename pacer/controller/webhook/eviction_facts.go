package webhook

import (
	"cmp"
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/pullfirst/admit"
)

// chosenWithin is how long an eviction waits for the controller to choose a node that has the images, so that it need not be denied.
// Together with a probe, that stays below the 5 s that the API server waits.
const chosenWithin = 1500 * time.Millisecond

// noteDrainWithin leaves enough time to answer after a write that the answer does not depend on.
const noteDrainWithin = 3 * time.Second

// evicted is a pod that somebody evicts.
type evicted struct {
	pod       *corev1.Pod
	namespace *corev1.Namespace
	workload  client.Object
	terms     ruleset.DrainTerms
	// failing has the pods that are kept because the rollout of its workload fails.
	failing []failingPod
	node    *corev1.Node
	clock   *drainClock // nil: the node is not drained
}

// fillDrainFacts does one of the actions that fill in [admit.Drain].
func (w *Webhook) fillDrainFacts(ctx context.Context, r *review, verdict admit.Verdict) {
	if verdict.Action == admit.ReadEvictedPod {
		r.readAt = time.Now()
	}
	ctx, cancel := context.WithDeadline(ctx, r.readAt.Add(neededWithin))
	defer cancel()
	f := &r.facts.Drain
	e := &r.evicted
	switch verdict.Action {
	case admit.ReadEvictedPod:
		w.readEvictedPod(ctx, r)
	case admit.ReadNode:
		e.node = w.nodeThatMayWait(ctx, e.pod)
		f.MayWait = e.node != nil
		f.Drained = f.MayWait && inspect.Drains(e.node, e.pod)
	case admit.JoinDrain:
		e.clock = w.joinDrain(ctx, e.node, e.pod)
		f.Since = e.clock.since()
		f.NotedSince = e.notedDrain().Since
	case admit.AssessMove:
		f.Risk, f.Warm = w.assessEviction(ctx, r.rules, e)
	case admit.MarkEvictedPod:
		mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: verdict.Since, State: v1alpha1.DeletionQueued, Risk: string(f.Risk)}
		f.Write, _ = w.markPod(ctx, e.pod, mark, verdict.Until)
	case admit.AwaitMove:
		f.Released = w.awaitRelease(ctx, e.pod)
	}
}

func (w *Webhook) readEvictedPod(ctx context.Context, r *review) {
	f := &r.facts.Drain
	e := &r.evicted
	e.pod, _ = w.readPod(ctx, client.ObjectKey{Namespace: r.request.Namespace, Name: r.request.Name})
	if f.Pod = w.describePod(e.pod); !f.Pod.Serves {
		return
	}
	e.namespace = w.namespace(ctx, e.pod.Namespace)
	e.workload = w.workloadOf(ctx, e.pod)
	e.failing = w.marked.listFailing(workload.OwnerOf(e.pod))
	e.terms, f.Held = r.rules.DrainTermsOf(e.pod, e.namespace, e.workload.GetAnnotations())
	f.Moves = workload.Moves(e.pod)
	f.MaxHold = e.terms.MaxHold
	if maxHold, holds := r.rules.FailingTermsOf(e.pod, e.namespace, e.workload.GetAnnotations()); holds && len(e.failing) > 0 {
		f.WouldNotReturn = w.wouldNotReturn(ctx, e)
		f.MaxHold = maxHold
	}
}

// wouldNotReturn reports whether the replacement of a pod would have the template of its workload's failing rollout.
func (w *Webhook) wouldNotReturn(ctx context.Context, e *evicted) bool {
	if mark, marked := gate.DeletionOf(e.pod); marked && !mark.Drains() && mark.State != v1alpha1.DeletionPulled {
		return gate.Kept(e.pod) // otherwise its own node has pulled, or a person has released it
	}
	var set *appsv1.ReplicaSet
	if owner := metav1.GetControllerOf(e.pod); owner != nil && owner.Kind == "ReplicaSet" {
		set = find[appsv1.ReplicaSet](ctx, w, client.ObjectKey{Namespace: e.pod.Namespace, Name: owner.Name}, owner.UID)
	}
	return workload.ReturnsFromNewestTemplate(e.workload, set, e.pod)
}

// notedDrain returns the drain of the pod's node as the marks of its failing rollout have it, or zero. A mark has its drain for as long
// as the node stays closed, even if the drainer gave up long ago.
func (e *evicted) notedDrain() v1alpha1.WaitingDrain {
	for _, p := range e.failing {
		if p.drain.Node == e.node.Name && e.clock.now.Sub(p.drain.Until) < drainGivenUpAfter {
			return p.drain
		}
	}
	return v1alpha1.WaitingDrain{}
}

// noteDrainInMark writes a drain into the mark of a failing pod, so that the controller can warn of it.
func (w *Webhook) noteDrainInMark(ctx context.Context, e *evicted, drain v1alpha1.WaitingDrain) {
	free := slices.IndexFunc(e.failing, func(p failingPod) bool { return !e.clock.now.Before(p.drain.Until) })
	if free < 0 || e.notedDrain().Node != "" {
		return
	}
	key := client.ObjectKey{Namespace: e.pod.Namespace, Name: e.failing[free].name}
	ctx, cancel := context.WithTimeout(ctx, noteDrainWithin)
	defer cancel()
	var pod corev1.Pod
	if !tryGet(ctx, cmp.Or(w.Live, w.Client), key, &pod) {
		return
	}
	mark, fails := failsInRollout(&pod)
	if !fails {
		return
	}
	mark.Drain = drain
	next := pod.DeepCopy()
	next.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	if err := w.marks().Write(ctx, &pod, next, client.MergeFromWithOptimisticLock{}); err != nil { // the next eviction tries again
		log.FromContext(ctx).Error(err, "drain not noted", "pod", key.String())
	}
}

// nodeThatMayWait returns the node of a pod, or nil if no eviction from it is held.
func (w *Webhook) nodeThatMayWait(ctx context.Context, pod *corev1.Pod) *corev1.Node {
	node := w.fleet.NodeNamed(pod.Spec.NodeName)
	// kubectl evicts a few milliseconds after it has cordoned the node, before our cache has that.
	if node == nil || !inspect.Drains(node, pod) {
		var current corev1.Node
		if tryGet(ctx, cmp.Or(w.Live, w.Client), client.ObjectKey{Name: pod.Spec.NodeName}, &current) {
			node = &current
		}
	}
	if node == nil || !inspect.EvictionMayWait(node) || w.mayBeInterrupted(ctx, node) {
		return nil
	}
	return node
}

// workloadOf returns the [workload.Rolling] of a pod. It is empty if there is none.
func (w *Webhook) workloadOf(ctx context.Context, pod *corev1.Pod) client.Object {
	owner := workload.OwnerOf(pod)
	if !workload.Is[workload.Rolling](owner.Kind) {
		return &metav1.PartialObjectMetadata{}
	}
	workload := workload.KindOf(owner.Kind).Object.DeepCopyObject().(client.Object)
	tryGet(ctx, w.Client, client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}, workload, client.UnsafeDisableDeepCopy)
	return workload
}

// mayBeInterrupted reports whether Karpenter deletes a spot node without having chosen to. The node looks the same in an
// interruption as in a drift, but its NodeClaim has the condition DisruptionReason only if Karpenter chose it, or has expired.
func (w *Webhook) mayBeInterrupted(ctx context.Context, node *corev1.Node) bool {
	if node.DeletionTimestamp == nil || node.Labels["karpenter.sh/capacity-type"] != "spot" {
		return false
	}
	var claim unstructured.Unstructured
	claim.SetGroupVersionKind(inspect.NodeClaimKind())
	for _, owner := range node.OwnerReferences {
		if owner.Kind == claim.GetKind() {
			tryGet(ctx, cmp.Or(w.Live, w.Client), client.ObjectKey{Name: owner.Name}, &claim)
		}
	}
	expireAfter, _, _ := unstructured.NestedString(claim.Object, "spec", "expireAfter")
	if lifetime, err := time.ParseDuration(expireAfter); err == nil && node.DeletionTimestamp.Sub(claim.GetCreationTimestamp().Time) >= lifetime {
		return false
	}
	conditions, _, _ := unstructured.NestedSlice(claim.Object, "status", "conditions")
	return !slices.ContainsFunc(conditions, func(c any) bool {
		condition, _ := c.(map[string]any)
		return condition["type"] == "DisruptionReason" && condition["status"] == "True"
	})
}

// assessEviction returns why the replacement of a pod needs a node that has its images, or nothing. warm says that one has them.
func (w *Webhook) assessEviction(ctx context.Context, rules *ruleset.Rules, e *evicted) (risk pullfirst.Risk, warm bool) {
	spec := inspect.MovedSpec(e.pod)
	if workload.ReturnsUpdated(e.workload, e.pod) {
		spec = cmp.Or(w.admitted(ctx, e.workload, e.pod).spec, &ruleset.DryRunPod(e.workload, e.pod).Spec)
	}
	pulls := inspect.Pulls(spec)
	zoned := inspect.StaysInZone(e.pod)
	facts := pullfirst.Eviction{
		Always: e.terms.When == v1alpha1.PullFirstAlways,
		Asks:   slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return p.Always }),
	}
	var targets []string
	for _, place := range w.fleet.Places(spec) {
		if place.Takes <= 0 || place.Node == e.node.Name || zoned && place.Zone != e.node.Labels[corev1.LabelTopologyZone] {
			continue
		}
		targets = append(targets, place.Node)
		warm = warm || place.Has
		facts.NodeFails = facts.NodeFails || w.drains.fails(place.Node, pulls)
	}
	lacking := w.fleet.Lacking(targets, spec)
	facts.Targets = len(targets)
	facts.Lacks = len(lacking) > 0
	facts.Probe = func() pullfirst.Risk { return w.probe(ctx, rules.Auditable(spec, e.namespace.Labels), pulls, lacking) }
	facts.Covered = func() bool {
		next := ruleset.Replacement{Owner: workload.OwnerOf(e.pod), Revision: v1alpha1.DrainRevision, Together: 1}
		return w.covers(next, rules.NeedsOf(lacking, spec, e.namespace.Labels))
	}
	return facts.Judge(), warm
}

// awaitRelease waits until the controller has chosen a node for a pod that was just marked, and reports whether the hold is over.
func (w *Webhook) awaitRelease(ctx context.Context, pod *corev1.Pod) bool {
	var mark v1alpha1.DeletionMark
	err := wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, chosenWithin, true, func(ctx context.Context) (bool, error) {
		var cached corev1.Pod
		if tryGet(ctx, w.Client, client.ObjectKeyFromObject(pod), &cached) {
			mark, _ = gate.DeletionOf(&cached)
		}
		return mark.Node != "" || mark.State == v1alpha1.DeletionReleased, nil
	})
	return err == nil && mark.State == v1alpha1.DeletionReleased
}
