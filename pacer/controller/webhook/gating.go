package webhook

import (
	"context"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
)

// pod puts the gate on a new pod if it has to wait. A dry run gets the same answer. If a later webhook changes the pod,
// the API server asks again, and the pod is judged by its final images.
func (w *Webhook) pod(ctx context.Context, req admission.Request) admission.Response {
	_, pod := read[corev1.Pod](ctx, w, req)
	// Pace's dry run of a replacement must not count as a pod, and a pre-pull pod has waited before it is created.
	if pod == nil || w.own(req) && (strings.HasPrefix(pod.GenerateName, ruleset.DryRunName) || inspect.PullsFirst(pod)) {
		return admission.Allowed("")
	}
	before, dryRun := bare(pod).DeepCopy(), req.DryRun != nil && *req.DryRun
	ns, now := w.namespace(ctx, pod.Namespace), w.Clock.Now()
	earlier := earlierAnswerOf(pod, now)
	gate.StripMarks(pod)
	if ns != nil && dryRun && proof.Asked(pod, ns.Labels) {
		w.prove(pod, now)
		return patched(ctx, "", before, bare(pod))
	}
	verdict := w.judge(ctx, pod, ns, earlier)
	if (verdict.Hold || verdict.Lead || verdict.Passes()) && !w.ControllerRuns() {
		verdict = ruleset.Verdict{Reason: core.FailOpen}
	}
	verdict = w.suspensions.apply(now, pod, verdict, dryRun, earlier)
	if earlier == notAsked || verdict.Hold && earlier != gated {
		w.Admitted(verdict)
	}
	rules := w.rules.Load()
	unmarked := ns != nil && rules != nil && rules.OnlyPlaces(pod, ns)
	if verdict.Passes() && !unmarked {
		gate.Pass(pod, now, string(verdict.Reason))
	}
	if dryRun && ns != nil {
		w.quote(ctx, pod, ns)
	}
	switch {
	case verdict.Hold:
		gate.Hold(pod, now, verdict.MaxHold)
		w.explain(pod, ns)
	case verdict.Lead:
		gate.Hold(pod, now, verdict.MaxHold)
	case unmarked:
	case ns == nil || ns.Labels[v1alpha1.LabelPace] == v1alpha1.LabelPaceEnabled:
		// Pods without this mark never passed the webhook, and are counted. The API server sends only pods of
		// namespaces that are opted in, so one that is not in the cache yet is opted in too.
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, v1alpha1.AnnotationSeen, now.UTC().Format(time.RFC3339))
	}
	return patched(ctx, verdict.Reason, before, bare(pod))
}

// earlierAnswer is what the webhook did when the API server first asked about a pod.
type earlierAnswer int

const (
	notAsked earlierAnswer = iota
	notPaced
	passed // the pod was counted against the quota or the capacity that needs no gate
	gated
)

// askedAgainWithin is the longest time between two calls for one pod: no webhook may take more than 30 s.
const askedAgainWithin = 30 * time.Second

// earlierAnswerOf reads the marks of the first call. A request does not say that it is the second, so marks that a
// manifest copied from another pod are told apart by their age. A mistake only changes what is counted.
func earlierAnswerOf(pod *corev1.Pod, now time.Time) earlierAnswer {
	seenAt, err := time.Parse(time.RFC3339, pod.Annotations[v1alpha1.AnnotationSeen])
	switch {
	case err != nil || now.Sub(seenAt).Abs() > askedAgainWithin:
		return notAsked
	case gate.Gated(pod):
		return gated
	case !gate.ReleasedAt(pod).IsZero():
		return passed
	}
	return notPaced
}

// bare returns the parts of a pod that admission may change. Comparing the others would take longer than all the rest.
func bare(pod *corev1.Pod) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels, Annotations: pod.Annotations},
		Spec:       corev1.PodSpec{SchedulingGates: pod.Spec.SchedulingGates, Affinity: pod.Spec.Affinity},
	}
}

// explain writes on a held pod why it waits. It is an annotation, as `kubectl describe` does not show the message of
// a condition. Written at admission it costs no further request, so it says nothing that changes later.
func (w *Webhook) explain(pod *corev1.Pod, ns *corev1.Namespace) {
	images := w.rules.Load().Budgeted(&pod.Spec, ns.Labels)
	if len(images) == 0 {
		return
	}
	registry, _, _ := strings.Cut(string(images[0].Image), "/")
	owner := workload.OwnerOf(pod)
	pod.Annotations[v1alpha1.AnnotationHoldReason] = fmt.Sprintf("%s: %s is rate limiting pulls. This pod is queued, and starts by %s at the latest. For the expected time, run: %s",
		core.WaitingForBudget, registry, pod.Annotations[v1alpha1.AnnotationHoldUntil],
		shell.Command("kubectl pace explain %s/%s -n %s", strings.ToLower(owner.Kind), owner.Name, owner.Namespace))
}

// prove answers the dry run that asks whether pods get the gate. The pod gets it, or an annotation says why no pod
// would.
func (w *Webhook) prove(pod *corev1.Pod, now time.Time) {
	answer := v1alpha1.ProofGated
	if err := w.Ready(nil); err != nil {
		answer = err.Error()
	} else if !w.ControllerRuns() {
		answer = "the controller has not reconciled for " + heartbeat.Fresh.String() + ", so no pod is held"
	} else {
		gate.Hold(pod, now, time.Minute)
	}
	pod.Annotations[v1alpha1.AnnotationProof] = answer
}

// quote writes a price on a pod whose annotation asks for one.
func (w *Webhook) quote(ctx context.Context, pod *corev1.Pod, ns *corev1.Namespace) {
	ask, err := v1alpha1.ParseQuoteAsk(pod.Annotations[v1alpha1.AnnotationQuote])
	if err != nil {
		if pod.Annotations[v1alpha1.AnnotationQuote] != "" {
			log.FromContext(ctx).V(1).Info("not quoted", "pod", pod.Namespace+"/"+pod.GenerateName, "cause", err.Error())
		}
		return
	}
	t := ruleset.Template{
		Namespace: ns, Owner: workload.Owner{Kind: ask.Kind, Namespace: pod.Namespace, Name: ask.Name}, EachNode: workload.KindOf(ask.Kind).EachNode,
		Pods:     &corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels, Annotations: pod.Annotations}, Spec: pod.Spec},
		Deadline: time.Duration(ask.DeadlineSeconds) * time.Second,
	}
	if ask.Strategy != nil {
		t.Deployment = &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Strategy: *ask.Strategy}}
	}
	ctx, cancel := context.WithTimeout(ctx, PriceWithin)
	defer cancel()
	quote, err := w.Price(ctx, t, max(int(ask.Pods), 1))
	if err != nil {
		log.FromContext(ctx).V(1).Info("not quoted", "pod", pod.Namespace+"/"+pod.GenerateName, "cause", err.Error())
		return
	}
	pod.Annotations[v1alpha1.AnnotationQuote] = quote.String()
}

// judge decides whether a new pod waits: what is known of it, one rule, one answer.
func (w *Webhook) judge(ctx context.Context, pod *corev1.Pod, ns *corev1.Namespace, earlier earlierAnswer) ruleset.Verdict {
	switch {
	case w.Ready(nil) != nil:
		return ruleset.Verdict{Reason: core.Excluded}
	case ns == nil:
		return ruleset.Verdict{Reason: core.NotOptedIn}
	}
	c, rules := w.caseOf(ctx, pod, ns), w.rulesForPods()
	if verdict, gated := w.judgeReplacement(ctx, rules, c); gated {
		return verdict
	}
	verdict := rules.Judge(c)
	if w.LastCycle == nil || !rules.MayPass(c, verdict) {
		return verdict
	}
	now, needs := w.Clock.Now(), rules.Needs(&pod.Spec, ns.Labels)
	switch {
	case w.passes.needsCycle(now, pod):
	case earlier == passed && w.passes.allows(1, needs):
		return ruleset.Verdict{Reason: core.Budget}
	case earlier == passed && w.warmCapacity(pod) > 0:
		return ruleset.Verdict{Reason: core.Warm}
	case w.passes.startFar(now, w.LastCycle(), c, needs):
		return ruleset.Verdict{Reason: core.Budget}
	case w.passes.startWarm(now, w.warmCapacity(pod)):
		return ruleset.Verdict{Reason: core.Warm}
	}
	return verdict
}

// caseOf returns what is known of a new pod.
func (w *Webhook) caseOf(ctx context.Context, pod *corev1.Pod, ns *corev1.Namespace) ruleset.Case {
	c := ruleset.Case{Pod: pod, Namespace: ns, Gated: w.gated.in(pod.Namespace), Hopeless: map[string]bool{}}
	var set *appsv1.ReplicaSet
	if c.Deployment, set = w.deploymentOf(ctx, pod); c.Deployment != nil {
		c.RolledOut = workload.IsSettled(c.Deployment) && workload.Revision(set) == workload.Revision(c.Deployment)
	}
	var budgets v1alpha1.PullBudgetList
	if tryList(ctx, w.Client, &budgets, client.UnsafeDisableDeepCopy) {
		for i := range budgets.Items {
			c.Hopeless[budgets.Items[i].Name] = budgets.Items[i].Hopeless()
		}
	}
	if ref := metav1.GetControllerOf(pod); ref != nil && ref.Kind == "Job" && !w.WithoutPacing {
		// A Job makes its pods at once, often before the cache has the Job.
		c.Job = find[batchv1.Job](ctx, w, client.ObjectKey{Namespace: pod.Namespace, Name: ref.Name}, ref.UID)
	}
	return c
}

// warmCapacity returns how many pods like this one may start without a gate because their images are wherever they go. If
// nodes may be added, each replica fills only a tenth of the capacity: a new node would have to pull.
func (w *Webhook) warmCapacity(pod *corev1.Pod) int {
	capacity, adds := w.fleet.WarmCapacity(pod), w.adds.Load()
	if adds != nil && !adds.Autoscaler && len(adds.NodePools) == 0 {
		return capacity
	}
	if !inspect.FillsCapacity(pod) {
		return 0
	}
	return capacity / 10
}

// deploymentOf returns the Deployment that a pod belongs to, or nil, and its ReplicaSet, which is empty if the
// cache lacks it. A new Deployment often makes pods before the
// cache has it, or while the cache still has an older one of that name. So it goes by the UID that the ReplicaSet
// has.
func (w *Webhook) deploymentOf(ctx context.Context, pod *corev1.Pod) (*appsv1.Deployment, *appsv1.ReplicaSet) {
	owner := workload.OwnerOf(pod)
	if owner.Kind != "Deployment" {
		return nil, nil
	}
	var set appsv1.ReplicaSet
	key := client.ObjectKey{Namespace: pod.Namespace, Name: metav1.GetControllerOf(pod).Name}
	tryGet(ctx, w.Client, key, &set, client.UnsafeDisableDeepCopy) // without it any UID matches
	return find[appsv1.Deployment](ctx, w, client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}, ownerUID(&set)), &set
}
