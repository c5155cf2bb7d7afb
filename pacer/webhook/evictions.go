package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/wording"
)

// chosenWithin is how long an eviction waits for the controller to choose a node that has the images, so that it need not be denied.
// Together with a probe, that stays below the 5 s that the API server waits.
const chosenWithin = 1500 * time.Millisecond

// evicted is a Ready or kept pod that somebody evicts.
type evicted struct {
	pod       *corev1.Pod
	namespace *corev1.Namespace
	node      *corev1.Node
	workload  client.Object
	terms     ruleset.DrainTerms
}

// eviction holds the evictions of operators, of failing rollouts and of drains. Nothing here depends on the eviction taking place, because a
// PodDisruptionBudget may still refuse it.
func (w *Webhook) eviction(ctx context.Context, req admission.Request) admission.Response {
	if w.Writer == nil || w.Ready(nil) != nil || w.own(req) || byTerminationHandler(req) || isDryRun(req) {
		return admission.Allowed("")
	}
	mayHold := w.mayHoldDeletions()
	if mayHold {
		if response := w.evictionByOperator(ctx, req); !response.Allowed {
			return response
		}
	}
	rules := w.rules.Load()
	holdsDrains := mayHold && rules.HoldsDrains()
	if !holdsDrains && !w.failing.isIn(req.Namespace) {
		return admission.Allowed("")
	}
	ctx, cancel := context.WithTimeout(ctx, neededWithin)
	defer cancel()
	e, serves := w.evictedBy(ctx, req)
	if !serves {
		return admission.Allowed("")
	}
	if response, decided := w.evictionInFailingRollout(ctx, rules, e); decided {
		return response
	}
	if holdsDrains {
		return w.evictionInDrain(ctx, rules, e)
	}
	return admission.Allowed("")
}

// evictionInDrain denies the eviction of a running pod until another node has its images. It marks the pod as [Webhook.deletion] does.
func (w *Webhook) evictionInDrain(ctx context.Context, rules *ruleset.Rules, e evicted) admission.Response {
	var holds bool
	if e.terms, holds = rules.DrainTermsOf(e.pod, e.namespace, e.workload.GetAnnotations()); !holds {
		return admission.Allowed("")
	}
	if e.node = w.nodeThatMayWait(ctx, e.pod); e.node == nil || !inspect.Drains(e.node, e.pod) {
		return admission.Allowed("")
	}
	clock := w.joinDrain(ctx, e.node, e.pod)
	since := clock.since()
	mark, marked := gate.DeletionOf(e.pod)
	if mark.Drains() && mark.Since.Before(since) {
		since = mark.Since
	}
	until := since.Add(e.terms.MaxHold)
	// The release of a rollout does not count, because its images may be on the node that is drained.
	if !clock.now.Before(until) || mark.Drains() && mark.State == v1alpha1.DeletionReleased {
		return admission.Allowed("")
	}
	warm := false
	if !marked || !gate.Kept(e.pod) { // a pod that is kept for a rollout keeps that mark
		var risk pullfirst.Risk
		if risk, warm = w.riskOfEviction(ctx, rules, e); risk == "" {
			return admission.Allowed("")
		}
		mark = v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: since, State: v1alpha1.DeletionQueued, Risk: string(risk)}
		if err := w.keep(ctx, e.pod, mark, until); err != nil {
			log.FromContext(ctx).Error(err, "pod not marked, eviction admitted", "pod", client.ObjectKeyFromObject(e.pod).String())
			return admission.Allowed("")
		}
	}
	if warm && w.isReleasedSoon(ctx, e.pod) {
		return admission.Allowed("")
	}
	w.noteDenial(ctx, clock, e.pod)
	w.DeletionJudged(v1alpha1.Enforce, string(pullfirst.KnownRisk(mark.Risk)))
	_, why, _ := strings.Cut(e.pod.Annotations[v1alpha1.AnnotationHoldReason], ": ")
	return denied(wording.DeniedEviction(e.node.Name, why, mark.State == v1alpha1.DeletionFailing, until))
}

// isDryRun also looks into the Eviction, because that is where kubectl drain --dry-run=server says so.
func isDryRun(req admission.Request) bool {
	var eviction policyv1.Eviction
	if err := json.Unmarshal(req.Object.Raw, &eviction); err != nil {
		return true // in doubt, nothing is written
	}
	return req.DryRun != nil && *req.DryRun || eviction.DeleteOptions != nil && len(eviction.DeleteOptions.DryRun) > 0
}

// byTerminationHandler reports whether the caller drains machines that are about to stop. By default, that of AWS sets no taint.
func byTerminationHandler(req admission.Request) bool {
	return strings.HasSuffix(req.UserInfo.Username, "termination-handler")
}

// evictedBy returns the pod of an eviction, without its node and its terms. It returns false if the pod does not serve.
func (w *Webhook) evictedBy(ctx context.Context, req admission.Request) (evicted, bool) {
	pod, _ := w.readPod(ctx, client.ObjectKey{Namespace: req.Namespace, Name: req.Name})
	e := evicted{pod: pod, namespace: w.namespace(ctx, req.Namespace)}
	if pod == nil || !inspect.Serves(pod) {
		return e, false
	}
	e.workload = w.workloadOf(ctx, e.pod)
	return e, true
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

// riskOfEviction returns why the replacement of a pod needs a node that has its images, or nothing. warm says that one has them.
func (w *Webhook) riskOfEviction(ctx context.Context, rules *ruleset.Rules, e evicted) (risk pullfirst.Risk, warm bool) {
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

// isReleasedSoon waits until the controller has chosen a node for a pod that was just marked, and reports whether the hold is over.
func (w *Webhook) isReleasedSoon(ctx context.Context, pod *corev1.Pod) bool {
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
