// Package explain says why one pod, workload or node is held, or why it is not.
package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/status/overview"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// What Explanation.Answer says.
const (
	AnswerHeld     = string(core.Held)
	answerReleased = string(core.Released)
	answerNotHeld  = string(core.NotHeld)
)

// Explainer fills in the Explanation of target.
type Explainer struct {
	view.Explanation
	s       *cli.Session
	c       client.Reader
	objects *inventory.Inventory
	target  cluster.Target
	// reasons is empty for a user who may not read PullBudgets.
	reasons holds.Reasons
	// failingPods are the names of the object's own pods that fail to pull.
	failingPods []string
}

// Target reads an object and explains it from the object itself and its pods.
func Target(ctx context.Context, s *cli.Session, c *cluster.Cluster, t cluster.Target) (client.Object, *Explainer, error) {
	obj, err := cluster.GetObject(ctx, c.Client, c.Namespace, t)
	if err != nil {
		return nil, nil, err
	}
	budgets, _ := cluster.Budgets(ctx, c.Client) // without them, the conditions of the pods give the reason
	e := &Explainer{Explanation: view.Explanation{Object: t.String(), Namespace: obj.GetNamespace()}, s: s, c: c.Client, objects: inventory.New(c), target: t, reasons: holds.NewReasons(budgets)}
	return obj, e, e.explain(ctx, obj)
}

// AddDetails adds what policies, accounts, the failsafe and events say. It notes what cannot be read.
func (e *Explainer) AddDetails(ctx context.Context, obj client.Object) {
	for _, part := range []struct {
		name string
		read func(context.Context, client.Object) error
	}{{"policies", e.addShadowHold}, {"pull first", e.addProtection}, {"accounts", e.addAccounts}, {"held pods", e.addClues}, {"failsafe", e.addFailsafe}, {"events", e.addHistory}, {"related pulls", e.judgeFailing}} {
		if err := part.read(ctx, obj); err != nil {
			e.Unknown = append(e.Unknown, fmt.Sprintf("%s: %v", part.name, e.s.ExplainError(err)))
		}
	}
	if info, ok := core.Reason(e.Reason).Info(); ok {
		e.Meaning, e.Remedy = info.Text, info.Remedy
	}
	if d := e.HeldDeletion; d != nil && (d.Failure != nil || d.State != string(v1alpha1.DeletionQueued)) {
		e.Remedy = "" // the failing pull has its own fix, and one in progress needs none
	}
	if e.Aborted {
		e.Remedy = "fix the new revision and roll it out again, or retry it with `" + shell.Command("kubectl argo rollouts retry rollout %s -n %s", obj.GetName(), e.Namespace) + "`"
	}
}

func (e *Explainer) explain(ctx context.Context, obj client.Object) error {
	switch obj := obj.(type) {
	case *corev1.Pod:
		e.explainPod(obj)
		e.addFailing([]corev1.Pod{*obj})
		e.addPause(ctx, []corev1.Pod{*obj})
		e.addDeletion(ctx, []corev1.Pod{*obj})
	case *corev1.Node:
		e.explainNode(obj)
	case *unstructured.Unstructured:
		return e.explainRollout(ctx, obj)
	default:
		return e.explainPods(ctx, obj)
	}
	return nil
}

func (e *Explainer) setHeld(hold view.HeldGroup) {
	e.Answer, e.Reason, e.Message, e.Pods = AnswerHeld, hold.Reason, hold.Message, hold.Pods
	e.Since, e.Until, e.Expected = hold.Since, hold.Until, hold.Expected
}

func (e *Explainer) explainPod(pod *corev1.Pod) {
	e.Workload = cluster.OwnerOf(pod)
	release, released := cluster.ReleaseOf(pod)
	deletion, _ := gate.DeletionOf(pod)
	switch {
	case inspect.PullsFirst(pod):
		e.Answer = answerNotHeld
		e.Message = "this pod only pulls the images for the replacement of " + e.Workload + ", which Pace keeps running meanwhile"
	case deletion.State == v1alpha1.DeletionReleased:
		e.Answer, e.Reason = answerReleased, deletion.Reason
		e.Message = "Pace no longer holds the deletion of this pod, so its rollout or a drain may replace it"
	case gate.Gated(pod):
		e.setHeld(e.reasons.WithFigures(e.reasons.OfPod(pod)))
	case released:
		e.Answer, e.Reason, e.Decision = answerReleased, release.Reason, release.Decision
		switch {
		case !release.Placed():
		case len(release.Cost) > 0:
			e.Placement = "This pod pulls the image, and other pods of its workload are placed on the same node."
		default:
			e.Placement = "This pod prefers nodes that have its image or are pulling it."
		}
		if inspect.Unschedulable(pod) && e.s.Env.Now().Sub(release.Time) >= engine.ParkAfter {
			e.Message = "parked: the scheduler has found no node for it. Unless a node is on its way, other pods may use the quota that was reserved for this pod"
		}
	case pod.Annotations[v1alpha1.AnnotationSeen] != "":
		e.Answer, e.Message = answerNotHeld, "the admission webhook admitted the pod without holding it"
		e.addExemption(pod)
	default:
		e.Answer, e.Reason, e.Message = answerNotHeld, string(core.NotOptedIn), "the pod bypassed the admission webhook, because its namespace is not opted in or Pace was down when it was created"
	}
}

// addExemption says why Pace never holds pods like this one, if that is so.
func (e *Explainer) addExemption(pod *corev1.Pod) {
	if reason := inspect.WhyNeverHeld(pod); reason != "" {
		e.Reason, e.Message = string(reason), wording.Reason(reason)
	}
}

func (e *Explainer) explainNode(node *corev1.Node) {
	hold, isHeld := cluster.HeldNode(node)
	release, released := cluster.ReleaseOf(node)
	switch {
	case isHeld:
		e.setHeld(view.HeldGroup{Reason: cmp.Or(hold.Reason, string(core.NodeHeld)), Message: hold.Message, Since: hold.Since, Until: hold.Until, Expected: hold.Expected})
		if e.Until.IsZero() {
			e.Message = "the node registered with the taint, and the controller has not set a deadline for it yet. If Pace is down, the taint stays until you remove it"
		}
	case released:
		e.Answer, e.Reason, e.Decision = answerReleased, release.Reason, release.Decision
	default:
		e.Answer, e.Message = answerNotHeld, "the node does not carry the taint "+v1alpha1.Taint
	}
}

// explainPods explains a workload from its held pods and deletions.
func (e *Explainer) explainPods(ctx context.Context, owner client.Object) error {
	e.Workload = e.Object
	pods, err := cluster.PodsOf(ctx, e.c, owner.GetNamespace(), e.target)
	if err != nil {
		return err
	}
	e.addFailing(pods)
	e.addPause(ctx, pods)
	e.Placement = placementText(pods)
	e.explainGated(owner, slices.Clone(pods))
	e.addDeletion(ctx, pods)
	return nil
}

// addPause adds the newest pause that one of the pods reports.
func (e *Explainer) addPause(ctx context.Context, pods []corev1.Pod) {
	if pauses := cluster.ReadPauses(ctx, e.c, pods); len(pauses) > 0 {
		e.Pause = &pauses[len(pauses)-1]
	}
}

// addDeletion makes a held deletion the answer, if one of the pods is kept. Gated pods of the same workload only wait for that.
func (e *Explainer) addDeletion(ctx context.Context, pods []corev1.Pod) {
	d := holds.DeletionOfOne(ctx, e.c, pods, e.reasons)
	if d == nil {
		return
	}
	if d.Rollback == "" && d.Drained == "" {
		kept := &pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == d.Pod })]
		d.Rollback = cluster.RollbackFor(ctx, e.c, kept)
	}
	if d.Failure != nil {
		e.Failing = append(e.Failing, *d.Failure)
	}
	e.setHeld(view.HeldGroup{Reason: d.Reason, Message: d.Message, Pods: e.Pods, Since: d.Since, Until: d.Until, Expected: d.Expected})
	e.HeldDeletion = d
	e.Decision, e.Placement = "", "" // they are about the start of the old pods
	holds.NoteSuccessors(e.Groups, []view.HeldDeletion{*d})
}

// explainGated explains a workload from its gated pods. The largest group with a recorded reason gives the answer.
func (e *Explainer) explainGated(owner client.Object, pods []corev1.Pod) {
	if !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return gate.Gated(&p) }) {
		e.Answer, e.Message = answerNotHeld, "none of its pods is held"
		if workload.PodDeadline(owner) > 0 {
			e.Reason, e.Message = string(core.Excluded), "Pace does not hold the pods of a Job with activeDeadlineSeconds, because that deadline would run meanwhile"
		}
		if len(pods) > 0 {
			e.addExemption(&pods[0])
		}
		return
	}
	pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool { return !gate.Gated(&p) })
	slices.SortStableFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	e.Groups = e.reasons.Groups(pods)
	explained := lists.Filter(e.Groups, func(g view.HeldGroup) bool { return g.Reason != "" })
	if len(explained) == 0 {
		explained = e.Groups
	}
	e.setHeld(slices.MaxFunc(explained, func(a, b view.HeldGroup) int { return cmp.Compare(a.Pods, b.Pods) }))
	e.Pods = len(pods)
	if why := cluster.PausedBy(owner); why != "" {
		e.Reason, e.Message, e.Expected = string(core.Paused), why, view.Window{}
	}
}

// placementText says how many pods went to nodes that have their image. It is empty if none did.
func placementText(pods []corev1.Pod) string {
	nodes, placed, joined := sets.New[string](), 0, 0
	for i := range pods {
		release, released := cluster.ReleaseOf(&pods[i])
		if !released || !release.Placed() || pods[i].Spec.NodeName == "" {
			continue
		}
		placed++
		nodes.Insert(pods[i].Spec.NodeName)
		if len(release.Cost) == 0 {
			joined++
		}
	}
	if joined == 0 {
		return ""
	}
	return fmt.Sprintf("%d of %d pods joined nodes that have the image. Nodes in use: %d.", joined, placed, len(nodes))
}

// addProtection says of a workload that deletes first whether Pace keeps its old pods.
func (e *Explainer) addProtection(ctx context.Context, obj client.Object) error {
	facts, err := cluster.CoverageOf(ctx, e.c, obj)
	if facts != nil {
		e.PullFirst = new(report.Protection(facts.Describe(e.Object)))
	}
	return err
}

// addFailsafe tells of a held object whether the failsafe works, which frees it if the controller fails.
func (e *Explainer) addFailsafe(ctx context.Context, _ client.Object) error {
	if e.Answer != AnswerHeld {
		return nil
	}
	failsafe, err := cluster.FailsafeOf(ctx, e.c)
	if err == nil {
		e.Failsafe = &failsafe
	}
	return err
}

// addAccounts adds the accounts that the object waits for, and those that are paused since its pulls fail.
func (e *Explainer) addAccounts(ctx context.Context, obj client.Object) error {
	if e.Answer != AnswerHeld && len(e.Failing) == 0 {
		return nil
	}
	rows, err := accountsFor(ctx, e.c, obj, e.s.Env.Now())
	for _, row := range rows {
		account := cluster.Account(row)
		paused := account.Breaker.State != "" && slices.ContainsFunc(e.Failing, func(f view.FailingPull) bool { return strings.HasPrefix(f.Image, row.Registry+"/") })
		if e.Answer == AnswerHeld && row.Held > 0 || paused {
			e.Accounts = append(e.Accounts, account)
		}
	}
	return err
}

// addClues adds what else is known about held pods whose reason the controller has not recorded.
func (e *Explainer) addClues(ctx context.Context, obj client.Object) error {
	if e.Answer != AnswerHeld || e.Reason != "" || e.Workload == "" || e.HeldDeletion != nil || e.Steps.Unanswered() {
		return nil
	}
	pods, err := cluster.HeldPods(ctx, e.c, e.Namespace)
	budgets, _ := cluster.FiguresOfBudgets(ctx, e.c) // addAccounts reports this error
	controller, unread := cluster.ControllerOf(ctx, e.c)
	now := e.s.Env.Now()
	clues := holds.Clues{Groups: cluster.Groups(pods), Budgets: budgets, Now: now, ControllerDown: unread == nil && !controller.Alive(now)}
	e.Message += clues.About(e.Namespace, e.Workload, cmp.Or(workload.PodsIn(obj), &corev1.PodSpec{}))
	for i := range e.Groups { // without any reason there is at most one group
		e.Groups[i].Message = e.Message
	}
	return err
}

// accountsFor returns the accounts that pulls of an object count for. If it names no image, as a node, that is all of them.
func accountsFor(ctx context.Context, c client.Reader, obj client.Object, now time.Time) ([]view.Budget, error) {
	pods := cmp.Or(workload.PodsIn(obj), &corev1.PodSpec{})
	namesNoImage := len(inspect.Pulls(pods)) == 0
	budgets, err := cluster.FiguresOfBudgets(ctx, c)
	counts := func(b v1alpha1.PullBudget) bool {
		return namesNoImage || ruleset.CoversPod(&b, obj.GetNamespace(), pods)
	}
	return cluster.RowsAt(lists.Filter(budgets, counts), now), err
}

// addHistory adds the last 10 Events that Pace wrote about the object, the oldest first. Events of others may say why a
// pull fails.
func (e *Explainer) addHistory(ctx context.Context, obj client.Object) error {
	events, err := cluster.EventsOf(ctx, e.c, obj)
	slices.SortStableFunc(events, func(a, b eventsv1.Event) int { return cluster.EventTime(&a).Compare(cluster.EventTime(&b)) })
	for _, event := range slices.Backward(events) {
		e.addEventWords(event) // the newest one counts
	}
	for _, event := range events {
		if strings.HasPrefix(event.ReportingController, v1alpha1.FieldManager) {
			e.History = append(e.History, view.Entry{At: cluster.EventTime(&event), Reason: event.Reason, Note: event.Note})
			if e.Aborted && event.Reason == string(core.ImageFailing) {
				e.Reason = event.Reason // Pace aborted the Rollout
			}
		}
	}
	e.History = e.History[max(len(e.History)-10, 0):]
	return err
}

// addFailing adds the failing pulls of pods: one entry for each image and cause, those of most pods first.
func (e *Explainer) addFailing(pods []corev1.Pod) {
	for i := range pods {
		for _, f := range inspect.Failing(&pods[i]) {
			e.failingPods = append(e.failingPods, pods[i].Name)
			next := holds.FailingPull(f)
			if n := slices.IndexFunc(e.Failing, func(f view.FailingPull) bool { return f.Image == next.Image && f.Class == next.Class }); n >= 0 {
				e.Failing[n].Pods++
				continue
			}
			e.Failing = append(e.Failing, next)
		}
	}
	slices.SortStableFunc(e.Failing, func(a, b view.FailingPull) int {
		return cmp.Or(cmp.Compare(b.Pods, a.Pods), cmp.Compare(a.Image, b.Image), cmp.Compare(a.Class, b.Class))
	})
}

// judgeFailing says who is at fault for the failing pulls, by the other pulls that the user may see.
func (e *Explainer) judgeFailing(ctx context.Context, _ client.Object) error {
	if len(e.Failing) == 0 {
		return nil
	}
	r := inventory.NewReader(e.s, e.objects)
	r.ReadPulls(ctx, e.Namespace)
	for _, v := range doctor.Verdicts(r.Snapshot) {
		if v.Pod != "" && !slices.Contains(e.failingPods, v.Pod) {
			continue
		}
		for i, known := range e.Failing {
			if v.Namespace == e.Namespace && v.Image == known.Image && string(v.Class) == known.Class {
				e.Failing[i] = holds.Judged(known, v.Evidence, v.Fault)
			}
		}
	}
	return r.Err
}

// addEventWords takes the cause of a failing pull from an Event if the pod's status does not tell it.
func (e *Explainer) addEventWords(event eventsv1.Event) {
	if _, failed := inspect.FailedPull(event.Reason, event.Note); !failed {
		return
	}
	for i, known := range e.Failing {
		if known.Class == string(feedback.Unknown) && inspect.ContainerIn(event.Regarding.FieldPath) == known.Container {
			e.Failing[i] = holds.FailingPull(inspect.PullFailure{Container: known.Container, Image: core.Image(known.Image), Host: core.Image(known.Image).Host(), Message: event.Note,
				Failure: feedback.Classify("", event.Note, core.Image(known.Image).Host())})
		}
	}
}

// explainRollout explains an Argo Rollout: its steps may wait, or its pods as those of any workload.
func (e *Explainer) explainRollout(ctx context.Context, u *unstructured.Unstructured) error {
	a, err := cluster.ReadArgo(u)
	if err != nil {
		return err
	}
	if err := e.explainPods(ctx, u); err != nil {
		return err
	}
	if e.Steps, err = cluster.StepsOf(ctx, e.c, a); err != nil {
		return err
	}
	if a.Aborted {
		e.Pause = nil
	}
	switch s := e.Steps; {
	case s.Unanswered():
		e.Answer, e.Message, e.Since = AnswerHeld, s.Gate.Unreachable(), s.Gate.Since
	case s.Held():
		e.Answer, e.Reason, e.Message = AnswerHeld, s.Gate.Reason, s.Gate.Message
		e.Since, e.Expected = s.Gate.Since, s.Gate.Expected
	case s.Frozen():
		e.Answer, e.Reason, e.Message = AnswerHeld, s.Health.Reason, s.Health.Message
		e.Since = s.Health.AskedAt
	case e.Answer == answerNotHeld:
		e.Aborted = a.Aborted
		e.Message = "Pace holds no step of this Rollout; Argo says " + a.Phase
		if a.Message != "" {
			e.Message += ": " + a.Message
		}
		if a.Phase == "" {
			e.Message = "the Argo Rollouts controller has not observed the last change yet"
		}
		if bad := s.BadImage(); bad != nil && a.Aborted {
			e.Reason = bad.Reason
		}
	}
	return nil
}

// addShadowHold adds how long the pod would wait if its policy were not in mode Shadow.
func (e *Explainer) addShadowHold(ctx context.Context, _ client.Object) error {
	if e.Answer != answerNotHeld || e.Reason != "" || e.Workload == "" {
		return nil
	}
	policies, err := cluster.Policies(ctx, e.c)
	if apierrors.IsForbidden(err) { // nothing is missing unless a policy is in Shadow mode
		visible, unread := cluster.VisiblePolicies(ctx, e.c)
		if unread == nil && !slices.ContainsFunc(visible, func(p v1alpha1.PacePolicy) bool { return p.Spec.Mode == v1alpha1.Shadow }) {
			return nil
		}
	}
	for _, p := range policies {
		if p.Status.Shadow == nil || p.Spec.Mode != v1alpha1.Shadow {
			continue
		}
		for _, hold := range overview.ShadowHolds(p) {
			if hold.Namespace == e.Namespace && hold.Workload == e.Workload {
				e.Reason, e.WouldBe = string(core.Shadow), hold.Expected
				e.Message = fmt.Sprintf("%s of this workload would be held now (%s): %s", prose.Plural(hold.Pods, "pod"), hold.Reason, hold.Message)
				return nil
			}
		}
	}
	return err
}
