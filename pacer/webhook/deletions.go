package webhook

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/tracking"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/wording"
)

// reasonWouldHold is the reason of the Event about a deletion that Enforce mode would have held.
const reasonWouldHold = "WouldHoldDeletion"

// unreadyFor is how long a kept pod may be not Ready. After that, its replacement is a repair, and waits only if it cannot pull.
const unreadyFor = 2 * time.Minute

// workloadWithin is how long the API server gets to return a workload. A cache that lacks the new template lets the deletion pass.
const workloadWithin = 3 * time.Second

// neededWithin limits the requests without which a deletion cannot be held. Giving up sooner than the API server, which waits 5 s for
// the webhook, would only delete the pod sooner.
const neededWithin = 5 * time.Second

// deletion denies the deletion of a running pod until its replacement can pull. The pod is marked first, so the controller, the
// failsafe and the plugin find every held deletion. When they end the hold, their change of the mark wakes the pod's owner.
func (w *Webhook) deletion(ctx context.Context, req admission.Request) admission.Response {
	var pod corev1.Pod
	if err := w.decoder.DecodeRaw(req.OldObject, &pod); err != nil {
		log.FromContext(ctx).Error(err, "pod not decoded, deletion admitted")
		return admission.Allowed("")
	}
	dryRun := req.DryRun != nil && *req.DryRun
	switch user := req.UserInfo.Username; {
	case dryRun, !w.mayHoldDeletions():
	case workload.ByOwnController(user, &pod):
		return w.holdDeletion(ctx, user, &pod)
	case w.rules.Load().NamesOperator(user):
		return w.holdForOperator(ctx, req.UserInfo, &pod)
	}
	return admission.Allowed("")
}

// holdDeletion answers a user that may be rolling out the pod's workload.
func (w *Webhook) holdDeletion(ctx context.Context, user string, pod *corev1.Pod) admission.Response {
	if !inspect.Serves(pod) {
		return admission.Allowed("")
	}
	marking, cancel := context.WithTimeout(ctx, markedWithin)
	defer cancel()
	rules := w.rules.Load()
	d := w.deletionOf(ctx, rules, user, pod)
	if rules.RollsBack(d) {
		return denied(wording.RolledBackDeletion)
	}
	next, replaces := rules.ReplacementOf(d)
	if !replaces {
		return admission.Allowed("")
	}
	if response, decided := w.answerMarked(pod, next); decided {
		return response
	}
	// What follows writes. Anybody who reaches this port can make up a request, so the pod must really be such a pod.
	d.Pod = w.currentPod(ctx, pod)
	if d.Pod == nil {
		return admission.Allowed("")
	}
	d.Node = w.fleet.NodeNamed(d.Pod.Spec.NodeName)
	if next, replaces = rules.ReplacementOf(d); !replaces {
		return admission.Allowed("")
	}
	if response, decided := w.answerMarked(d.Pod, next); decided {
		return response
	}
	if w.isPremature(ctx, d) {
		if next.Mode != v1alpha1.Enforce {
			return admission.Allowed("")
		}
		return denied(wording.PrematureDeletion)
	}
	if risk := w.judgeDeletion(ctx, rules, d, next); risk != "" {
		return w.beginHold(marking, d, next, risk)
	}
	return admission.Allowed("")
}

// answerMarked answers by the mark of a pod. It returns false if the pod has none that applies.
func (w *Webhook) answerMarked(pod *corev1.Pod, next ruleset.Replacement) (admission.Response, bool) {
	mark, marked := gate.DeletionOf(pod)
	overdue := mark.Expires() && pullfirst.Overdue(w.Clock.Now(), gate.HoldUntil(pod))
	unreadySince := inspect.UnreadySince(pod)
	needsRepair := !unreadySince.IsZero() && w.Clock.Since(unreadySince) > unreadyFor && mark.State != v1alpha1.DeletionFailing
	switch {
	case !marked || mark.Revision != next.Revision || next.Mode != v1alpha1.Enforce:
	case mark.State == v1alpha1.DeletionReleased, gate.Kept(pod) && (overdue || needsRepair || w.suspensions.releases(pod)):
		return admission.Allowed(""), true
	case gate.Kept(pod):
		return w.deny(pod, next, mark), true
	}
	return admission.Response{}, false
}

// currentPod returns a pod as the API server has it, or nil.
func (w *Webhook) currentPod(ctx context.Context, named *corev1.Pod) *corev1.Pod {
	pod, isCached := w.readPod(ctx, client.ObjectKeyFromObject(named))
	if pod == nil || pod.UID != named.UID {
		return nil
	}
	if isCached { // the cache does not keep whether a pod is Ready
		pod.Status.Conditions = named.Status.Conditions
	}
	return pod
}

// readPod returns a pod, or nil. If the API server cannot be asked, the cache must do, or a flood of requests would let deletions pass.
func (w *Webhook) readPod(ctx context.Context, key client.ObjectKey) (pod *corev1.Pod, isCached bool) {
	live, cancel := context.WithTimeout(ctx, neededWithin)
	defer cancel()
	pod = &corev1.Pod{}
	err := cmp.Or(w.Live, w.Client).Get(live, key, pod)
	switch {
	case err == nil:
		return pod, false
	case apierrors.IsNotFound(err):
		return nil, false
	}
	log.FromContext(ctx).Error(err, "pod not read, admission continues with the cache", "pod", key.String())
	if !tryGet(ctx, w.Client, key, pod) {
		return nil, false
	}
	return pod, true
}

// isPremature reports whether the API server shows that a pod's controller does not want this deletion yet. Such a request is made up,
// or its controller has an outdated cache and will look again. So it is denied without a mark, and begins no hold.
func (w *Webhook) isPremature(ctx context.Context, d ruleset.Deletion) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return d.IsPremature(func(name string) (*corev1.Pod, error) {
		var sibling corev1.Pod
		return &sibling, cmp.Or(w.Live, w.Client).Get(ctx, client.ObjectKey{Namespace: d.Pod.Namespace, Name: name}, &sibling)
	})
}

// judgeDeletion returns why a deletion that is not held yet must be, or nothing.
func (w *Webhook) judgeDeletion(ctx context.Context, rules *ruleset.Rules, d ruleset.Deletion, next ruleset.Replacement) pullfirst.Risk {
	// Shadow mode reports the releases that are at risk, and not the seconds that every sound one would wait.
	observes := next.Mode != v1alpha1.Enforce
	if observes {
		next.When = v1alpha1.PullFirstWhenAtRisk
	}
	risk := w.riskOfDeletion(ctx, rules, d, next)
	if !observes {
		return risk
	}
	if risk != "" && risk != pullfirst.OtherNodesLack {
		w.DeletionJudged(next.Mode, string(risk))
		w.Events.Eventf(d.Workload, nil, corev1.EventTypeWarning, reasonWouldHold, "Delete", "%s", wording.WouldHoldDeletion(string(risk)))
	}
	return ""
}

// mayHoldDeletions reports whether somebody would end a new hold soon.
func (w *Webhook) mayHoldDeletions() bool {
	return w.Writer != nil && w.Ready(nil) == nil && w.Beating()
}

// deletionOf returns what is known around a deletion. Its workload is nil if that cannot be read, or is of no concern.
func (w *Webhook) deletionOf(ctx context.Context, rules *ruleset.Rules, user string, pod *corev1.Pod) ruleset.Deletion {
	d := ruleset.Deletion{User: user, Pod: pod, Namespace: w.namespace(ctx, pod.Namespace), Node: w.fleet.NodeNamed(pod.Spec.NodeName)}
	owner := workload.OwnerOf(pod)
	if !workload.Is[workload.Rolling](owner.Kind) {
		return d
	}
	d.OthersMarked = w.rollouts.marksOthers(owner, pod.UID)
	live, cancel := context.WithTimeout(ctx, workloadWithin)
	defer cancel()
	key := client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}
	empty := func() client.Object { return workload.KindOf(owner.Kind).Object.DeepCopyObject().(client.Object) }
	cached := empty()
	// Most deletions are those of rolling updates and scale-downs, and cost no request.
	wasHeld := gate.Kept(pod) || w.rollouts.heldLately(w.Clock.Now(), owner)
	isCached := tryGet(ctx, w.Client, key, cached, client.UnsafeDisableDeepCopy)
	// If Pace has changed the strategy, the deletion may follow from its restoring that, which the cache does not show yet.
	if deployment, isDeployment := cached.(*appsv1.Deployment); isCached && isDeployment && !wasHeld && !workload.IsAltered(deployment) {
		if _, mode := rules.PullFirst(cached, d.Namespace); mode == "" {
			return d
		}
	}
	// A DaemonSet asks again and again for its kept pods. If the cache is behind, the controller soon removes the mark and so wakes it.
	if workload.WakingOf(owner.Kind) == workload.ByRepeatedMarks && gate.Kept(pod) {
		template, _ := workload.TemplateOf(cached)
		if mark, _ := gate.DeletionOf(pod); mark.Revision == inspect.Digest(template) {
			d.Workload = cached
			return d
		}
	}
	// The controller may have read the new template a moment ago, before our cache has it. If the API server is slow, the cache
	// must do: it knows every rollout that is already held.
	reader := cmp.Or(w.Live, w.Client)
	current := empty()
	if !tryGet(live, reader, key, current) {
		current = cmp.Or(tryListOne(live, reader, owner), cached)
	}
	d.Workload = current
	if deployment, isDeployment := current.(*appsv1.Deployment); isDeployment && deployment.Spec.Selector != nil {
		var sets appsv1.ReplicaSetList
		if when, _ := rules.PullFirst(current, d.Namespace); when != v1alpha1.PullFirstNever || wasHeld {
			if !tryList(live, reader, &sets, client.InNamespace(owner.Namespace), client.MatchingLabels(deployment.Spec.Selector.MatchLabels)) {
				tryList(ctx, w.Client, &sets, client.InNamespace(owner.Namespace))
			}
		}
		d.Sets = sets.Items
		d.Workload = tracking.AsRolledOut(deployment, d.Sets)
	}
	return d
}

// deny answers with 429, as a PodDisruptionBudget does. The pod's owner shows the message in an Event, and tries again.
func (w *Webhook) deny(pod *corev1.Pod, next ruleset.Replacement, mark v1alpha1.DeletionMark) admission.Response {
	w.DeletionJudged(next.Mode, string(pullfirst.KnownRisk(mark.Risk)))
	until := gate.HoldUntil(pod)
	if !mark.Expires() {
		until = time.Time{}
	}
	_, why, _ := strings.Cut(pod.Annotations[v1alpha1.AnnotationHoldReason], ": ")
	name := workload.KindOf(next.Owner.Kind).Short + "/" + next.Owner.Name
	return denied(wording.WithUndo(wording.DeniedDeletion(name, pod.Namespace, why, until), name, pod.Namespace, next.UndoTo))
}

func denied(message string) admission.Response {
	response := admission.Denied(message)
	response.Result.Code = http.StatusTooManyRequests
	response.Result.Reason = metav1.StatusReasonTooManyRequests
	return response
}

// pullsFirst reports whether the deletions of a workload are held if that is needed.
func (w *Webhook) pullsFirst(ctx context.Context, workload client.Object) bool {
	rules := w.rules.Load()
	if rules == nil || w.Writer == nil {
		return false
	}
	when, mode := rules.PullFirst(workload, w.namespace(ctx, workload.GetNamespace()))
	return when != v1alpha1.PullFirstNever && mode == v1alpha1.Enforce
}

// tryListOne reads a workload with a list, because an installation without pre-pulls may watch StatefulSets but not get them. It
// returns nil if that fails, and for the kinds that Pace may get.
func tryListOne(ctx context.Context, reader client.Reader, owner workload.Owner) client.Object {
	list := workload.ListFor(owner.Kind)
	if list == nil || !tryList(ctx, reader, list, client.InNamespace(owner.Namespace), client.MatchingFields{"metadata.name": owner.Name}) {
		return nil
	}
	if items, _ := meta.ExtractList(list); len(items) == 1 {
		return items[0].(client.Object)
	}
	return nil
}
