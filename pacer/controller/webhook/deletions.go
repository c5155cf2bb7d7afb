package webhook

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/pullfirst/admit"
	"github.com/pullpace/pace/pacer/wording"
)

// neededWithin limits the requests without which a deletion cannot be held. Giving up sooner than the API server, which waits 5 s for
// the webhook, would only delete the pod sooner.
const neededWithin = 5 * time.Second

// review is a request to delete or evict a pod, with the objects that were read for it. It finds the facts that [admit.Decide] asks for.
type review struct {
	request admission.Request
	rules   *ruleset.Rules
	facts   admit.Request
	// readAt is when the pod was at hand. The time limits of later steps count from then.
	readAt time.Time

	deletion ruleset.Deletion
	next     ruleset.Replacement
	evicted  evicted
	// unprotected tells the workload's owner why the hold of a rollout could not begin.
	unprotected string
}

// deletion answers the deletion of a pod. A pod is marked before its deletion is denied, so the controller, the failsafe and the
// plugin find every hold. When they end it, their change of the mark wakes the pod's owner.
func (w *Webhook) deletion(ctx context.Context, req admission.Request) admission.Response {
	r := w.newReview(req)
	r.deletion.Pod = &corev1.Pod{}
	if err := w.decoder.DecodeRaw(req.OldObject, r.deletion.Pod); err != nil {
		log.FromContext(ctx).Error(err, "pod not decoded")
		r.facts.Malformed = true
	}
	if workload.ByOwnController(req.UserInfo.Username, r.deletion.Pod) {
		r.facts.Caller = admit.Controller
	}
	return w.answer(ctx, r)
}

// eviction answers the eviction of a pod.
func (w *Webhook) eviction(ctx context.Context, req admission.Request) admission.Response {
	r := w.newReview(req)
	var eviction policyv1.Eviction
	r.facts.Evicts = true
	r.facts.Malformed = json.Unmarshal(req.Object.Raw, &eviction) != nil
	// kubectl drain --dry-run=server says so only in the Eviction.
	r.facts.DryRun = r.facts.DryRun || eviction.DeleteOptions != nil && len(eviction.DeleteOptions.DryRun) > 0
	r.facts.HoldsDrains = r.facts.Synced && r.rules.HoldsDrains()
	r.facts.NamespaceFails = w.marked.failsIn(req.Namespace)
	switch {
	case w.own(req):
		r.facts.Caller = admit.Pace
	case strings.HasSuffix(req.UserInfo.Username, "termination-handler"): // by default, that of AWS sets no taint
		r.facts.Caller = admit.TerminationHandler
	}
	return w.answer(ctx, r)
}

func (w *Webhook) newReview(req admission.Request) *review {
	synced := w.Writer != nil && w.Ready(nil) == nil
	r := &review{request: req, rules: w.rules.Load()}
	r.facts = admit.Request{DryRun: ptr.Deref(req.DryRun, false), Synced: synced, ControllerRuns: synced && w.ControllerRuns()}
	if synced && r.rules.NamesOperator(req.UserInfo.Username) {
		r.facts.Caller = admit.Operator
	}
	return r
}

// answer does what [admit.Decide] asks for, until that allows or denies the request.
func (w *Webhook) answer(ctx context.Context, r *review) admission.Response {
	for {
		verdict := admit.Decide(w.Clock.Now(), &r.facts)
		switch verdict.Action {
		case admit.Allow, admit.Deny:
			r.logVerdict(ctx, verdict)
			return w.respond(ctx, r, verdict)
		case admit.ReadPod, admit.ReadWorkload, admit.ConfirmPod, admit.CheckOrder, admit.AssessRisk, admit.Mark, admit.AwaitRelease:
			w.fillRolloutFacts(ctx, r, verdict.Action)
		default:
			w.fillDrainFacts(ctx, r, verdict)
		}
		r.facts.Done = append(r.facts.Done, verdict.Action)
	}
}

// logVerdict leaves out the pods that serve nobody, unless the log is verbose.
func (r *review) logVerdict(ctx context.Context, verdict admit.Verdict) {
	logger := log.FromContext(ctx)
	if verdict.Reason == admit.NotServing {
		logger = logger.V(1)
	}
	logger.Info("pod deletion reviewed", "pod", r.request.Namespace+"/"+r.request.Name, "eviction", r.facts.Evicts, "allowed", verdict.Action == admit.Allow,
		"reason", string(verdict.Reason))
}

// respond carries out a verdict.
func (w *Webhook) respond(ctx context.Context, r *review, verdict admit.Verdict) admission.Response {
	switch verdict.Reason {
	case admit.RolledBack:
		return denied(wording.RolledBackDeletion)
	case admit.Premature:
		return denied(wording.PrematureDeletion)
	case admit.MarkPending:
		return denied(wording.UnmarkedDeletion(r.facts.Rollout.RetriesUntil()))
	case admit.KeptForRollout:
		return w.denyDeletion(r.deletion.Pod, r.next)
	case admit.KeptForDrain:
		return w.denyEviction(ctx, &r.evicted, verdict)
	case admit.WouldNotReturn:
		return w.denyInFailingRollout(ctx, &r.evicted, verdict)
	}
	if verdict.Reason == admit.NotMarked && r.unprotected != "" {
		w.Events.Eventf(r.deletion.Workload, nil, corev1.EventTypeWarning, v1alpha1.EventUnprotected, "Delete", "%s", r.unprotected)
	}
	return admission.Allowed("")
}

func (w *Webhook) denyDeletion(pod *corev1.Pod, next ruleset.Replacement) admission.Response {
	mark, _ := gate.DeletionOf(pod)
	w.DeletionJudged(next.Mode, string(pullfirst.KnownRisk(mark.Risk)))
	until := gate.HoldUntil(pod)
	if !mark.Expires() {
		until = time.Time{}
	}
	return denied(wording.DeniedDeletion(shortName(next.Owner), pod.Namespace, holdReasonOf(pod), until))
}

func (w *Webhook) denyEviction(ctx context.Context, e *evicted, verdict admit.Verdict) admission.Response {
	mark, _ := gate.DeletionOf(e.pod)
	w.noteDenial(ctx, e.clock, e.pod)
	w.DeletionJudged(v1alpha1.Enforce, string(pullfirst.KnownRisk(mark.Risk)))
	return denied(wording.DeniedEviction(e.node.Name, holdReasonOf(e.pod), mark.State == v1alpha1.DeletionFailing, verdict.Until))
}

func (w *Webhook) denyInFailingRollout(ctx context.Context, e *evicted, verdict admit.Verdict) admission.Response {
	if e.clock != nil {
		w.noteDenial(ctx, e.clock, e.pod)
		w.noteDrainInMark(ctx, e, v1alpha1.WaitingDrain{Node: e.node.Name, Since: verdict.Since, Until: verdict.Until})
	}
	w.DeletionJudged(v1alpha1.Enforce, string(pullfirst.OthersHeld))
	return denied(wording.DeniedFailingEviction(shortName(workload.OwnerOf(e.pod)), e.pod.Namespace, e.node.Name, verdict.Until))
}

func shortName(owner workload.Owner) string {
	return workload.KindOf(owner.Kind).Short + "/" + owner.Name
}

func holdReasonOf(pod *corev1.Pod) string {
	_, why, _ := strings.Cut(pod.Annotations[v1alpha1.AnnotationHoldReason], ": ")
	return why
}

// denied answers with 429, as a PodDisruptionBudget does. The pod's owner shows the message in an Event, and tries again.
func denied(message string) admission.Response {
	response := admission.Denied(message)
	response.Result.Code = http.StatusTooManyRequests
	response.Result.Reason = metav1.StatusReasonTooManyRequests
	return response
}
