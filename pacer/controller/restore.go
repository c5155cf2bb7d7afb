package controller

import (
	"cmp"
	"context"
	"maps"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
)

// restoreAgain is how long a workload rests after the API server refused to change it.
const restoreAgain = 10 * time.Second

// priceFunc quotes what it takes to start so many pods of a template now.
type priceFunc func(ctx context.Context, template ruleset.Template, pods int) (v1alpha1.PodQuote, error)

// restorer puts back the fields of Deployments that admission changed, when none of their pods is held any more.
// What it needs to know is on the objects, so a new leader goes on from there. Only the cycle uses it.
type restorer struct {
	client client.Client
	events recorder.EventRecorder
	price  priceFunc // nil: nothing can be priced
	// suspensions learns of Deployments whose fields could not be restored.
	suspensions *suspensions
	// retryAt is when a workload may be tried again that the API server refused to change.
	retryAt map[types.UID]time.Time
	// resting are Deployments with held pods that need no write until they change. Without it we would look at
	// them again in the cycle of every single pod.
	resting map[types.UID]*appsv1.Deployment
	// spared says of a workload that all its remaining pods could start together with the last one that did.
	spared map[workload.Owner]bool
	// began has the time at which each rollout that reuses a ReplicaSet was first seen with no pod held.
	began map[reuse]time.Time
}

// reuse identifies a rollout to a ReplicaSet that an earlier one made.
type reuse struct {
	deployment types.UID
	revision   int
}

func newRestorer(c client.Client, events recorder.EventRecorder, price priceFunc, suspensions *suspensions) *restorer {
	return &restorer{client: c, events: events, price: price, suspensions: suspensions, retryAt: map[types.UID]time.Time{}, spared: map[workload.Owner]bool{}}
}

// fieldWrite brings the fields of one object up to date.
type fieldWrite struct {
	object client.Object
	write  func() error
	err    error
}

// settle brings the fields of all Deployments to what they should be now. Writes that fail are tried again in a later cycle.
func (r *restorer) settle(ctx context.Context, now time.Time, tracker *tracking.Tracker, d engine.Decision) {
	// A slow webhook must not make the heartbeat stale. This is more than the 10 s that a webhook gets by default.
	ctx, cancel := context.WithTimeout(ctx, heartbeat.Fresh/2)
	defer cancel()
	maps.DeleteFunc(r.retryAt, func(_ types.UID, retryAt time.Time) bool { return !now.Before(retryAt) })
	var writes []*fieldWrite
	add := func(object client.Object, write func() error) {
		if _, refused := r.retryAt[object.GetUID()]; !refused {
			writes = append(writes, &fieldWrite{object: object, write: write})
		}
	}
	failing := failingOwners(d)
	deployments := r.altered(tracker, d, failing)
	r.dateReuses(now, deployments)
	resting := make([]bool, len(deployments))
	for i, altered := range deployments {
		resting[i] = r.rests(altered)
		if !resting[i] {
			add(altered.Deployment, func() (err error) {
				resting[i], err = r.settleDeployment(ctx, now, altered)
				return err
			})
		}
	}
	for _, deployment := range tracker.Unprepared() {
		// A pause postpones no progress deadline.
		owner := workload.Owner{Kind: workload.DeploymentKind, Namespace: deployment.Namespace, Name: deployment.Name}
		if !r.suspensions.has(deployment.Namespace) && !failing[owner] {
			add(deployment, func() error { return r.prepare(ctx, deployment) })
		}
	}
	for _, replicaSet := range tracker.Copies() {
		add(replicaSet, func() error {
			next := replicaSet.DeepCopy()
			delete(next.Annotations, v1alpha1.AnnotationSaved)
			return patch(ctx, r.client, replicaSet, next)
		})
	}
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), patchesInFlight, len(writes), func(i int) { writes[i].err = writes[i].write() })
	r.resting = make(map[types.UID]*appsv1.Deployment, len(deployments))
	for i, altered := range deployments {
		if resting[i] {
			r.resting[altered.Deployment.UID] = altered.Deployment
		}
	}
	for _, done := range writes {
		r.noteError(ctx, now, done.object, done.err)
		if _, isHeld := gate.SavedOf(done.object); isHeld && isDeployment(done.object) {
			r.suspensions.refused(ctx, now, done.object, done.err)
		}
		if done.err == nil && isDeployment(done.object) {
			r.suspensions.released(now, done.object)
		}
	}
}

func isDeployment(object client.Object) bool {
	_, is := object.(*appsv1.Deployment)
	return is
}

// failingOwners returns the workloads of which a revision is paused.
func failingOwners(d engine.Decision) map[workload.Owner]bool {
	failing := map[workload.Owner]bool{}
	for _, f := range d.Failing {
		if owner, ok := workload.ParseOwner(f.Workload); ok {
			failing[owner] = true
		}
	}
	return failing
}

// altered returns the Deployments whose fields were changed. If the image of one fails, its old pods stay, and its
// deadline runs although new pods are held: the Deployment must report the failure.
func (r *restorer) altered(tracker *tracking.Tracker, d engine.Decision, failing map[workload.Owner]bool) []workload.Altered {
	deployments := tracker.Altered()
	lackOnlyCapacity := tracker.LackOnlyCapacity(d.Holds)
	spared := map[workload.Owner]bool{}
	for i := range deployments {
		altered := &deployments[i]
		owner := altered.Owner()
		fails := failing[owner]
		if fails && altered.Held {
			*altered = tracker.Unheld(*altered)
		}
		altered.LacksOnlyCapacity = lackOnlyCapacity[owner] && !fails
		if r.spared[owner] {
			spared[owner] = true
			altered.Spared = !fails
		}
	}
	r.spared = spared
	return deployments
}

// dateReuses notes when the rollouts began that reuse a ReplicaSet. By the age of that ReplicaSet, a second attempt would seem
// to stand still before its first pod is seen, and would get its maxUnavailable back.
func (r *restorer) dateReuses(now time.Time, deployments []workload.Altered) {
	began := map[reuse]time.Time{}
	for i := range deployments {
		if altered := &deployments[i]; altered.Reused > 0 {
			rollout := reuse{deployment: altered.Deployment.UID, revision: altered.Reused}
			altered.Began = cmp.Or(r.began[rollout], now)
			began[rollout] = altered.Began
		}
	}
	r.began = began
}

// rests reports whether a Deployment has not changed since it needed no write.
func (r *restorer) rests(altered workload.Altered) bool {
	return altered.May && altered.Held && !altered.LacksOnlyCapacity && r.resting[altered.Deployment.UID] == altered.Deployment
}

// noteError logs and tells a failure. An object that is gone or has changed is left to the next cycle.
func (r *restorer) noteError(ctx context.Context, now time.Time, object client.Object, err error) {
	if err == nil || apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return
	}
	r.retryAt[object.GetUID()] = now.Add(restoreAgain)
	log.FromContext(ctx).Error(err, "fields not changed", "workload", object.GetNamespace()+"/"+object.GetName())
	if isRefusal(err) {
		r.events.Eventf(object, nil, corev1.EventTypeWarning, string(core.ReleaseRefused), "Restore", "the API server rejected the change of the Deployment's fields: %s", wording.Event(err.Error()))
	}
}

// settleDeployment writes what a Deployment needs now, and reports whether it needs nothing more until it changes.
func (r *restorer) settleDeployment(ctx context.Context, now time.Time, altered workload.Altered) (rests bool, err error) {
	next := altered.Deployment.DeepCopy()
	if gate.Heal(next, altered.Sets) {
		r.events.Eventf(altered.Deployment, nil, corev1.EventTypeWarning, string(core.FailOpen), "Restore",
			"the original values in annotation %s are lost or unreadable. Check the current ones: maxUnavailable %s, progressDeadlineSeconds %d",
			v1alpha1.AnnotationSaved, ptr.Deref(next.Spec.Strategy.RollingUpdate, appsv1.RollingUpdateDeployment{}).MaxUnavailable, ptr.Deref(next.Spec.ProgressDeadlineSeconds, 0))
		return false, patch(ctx, r.client, altered.Deployment, next)
	}
	altered.Payable = altered.Paused() && r.firstPodsStart(ctx, altered)
	over, deadline := altered.Next(now)
	gate.Ask(next, over, deadline)
	if left, err := r.ask(ctx, altered.Deployment, next); left {
		return false, err
	}
	// The others may need a write as time goes on, without any change.
	return altered.May && altered.Held && !altered.Paused(), nil
}

// prepare has a Deployment keep its old pods while new ones wait.
func (r *restorer) prepare(ctx context.Context, deployment *appsv1.Deployment) error {
	next := deployment.DeepCopy()
	gate.RequestOverride(next)
	_, err := r.ask(ctx, deployment, next)
	return err
}

// ask writes the annotation that asks our webhook to change fields in the same write, so that they stay the property
// of whoever wrote them. If the webhook does not answer, ask writes the fields itself. left is false if the first write
// did it all.
func (r *restorer) ask(ctx context.Context, before, written *appsv1.Deployment) (left bool, err error) {
	if !maps.Equal(before.Annotations, written.Annotations) {
		if err := patch(ctx, r.client, before, written); err != nil {
			return true, err
		}
	}
	next := written.DeepCopy()
	if !gate.ApplyRequest(next) {
		return false, nil
	}
	return true, patch(ctx, r.client, written, next)
}

// firstPodsStart reports whether the first pods of a paused rollout could start now.
func (r *restorer) firstPodsStart(ctx context.Context, altered workload.Altered) bool {
	deployment := altered.Deployment
	if r.price == nil {
		return false
	}
	var namespace corev1.Namespace
	if err := r.client.Get(ctx, client.ObjectKey{Name: deployment.Namespace}, &namespace); err != nil {
		log.FromContext(ctx).V(1).Info("paused rollout not priced", "workload", altered.Owner().String(), "cause", err.Error())
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, webhook.PriceWithin)
	defer cancel()
	template := ruleset.Template{Namespace: &namespace, Owner: altered.Owner(), Pods: &deployment.Spec.Template, Deployment: deployment}
	quote, err := r.price(ctx, template, altered.First())
	if err != nil {
		log.FromContext(ctx).V(1).Info("paused rollout not priced", "workload", template.Owner.String(), "cause", err.Error())
		return false
	}
	return quote.Verdict == v1alpha1.QuoteAllow
}
