package webhook

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/recreate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

func failingUpdates(err error) interceptor.Funcs {
	return interceptor.Funcs{Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
		return err
	}}
}

// Nobody could find such a hold, and so nobody would wake the StatefulSet.
func TestADeletionPassesWithAnEventIfItsPodCannotBeMarked(t *testing.T) {
	t.Parallel()
	for err, deniedFor := range map[error]time.Duration{
		apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("by a policy")): 0,
		apierrors.NewInternalError(errors.New("failed calling webhook")):               pullfirst.TriesWithin,
	} {
		db := shop.StatefulSet()
		pod := shop.OutdatedPod(db, 2, "a")
		d := makeDeleting(t, failingUpdates(err), db, pod)
		for at := time.Duration(0); at <= deniedFor; at += time.Minute {
			d.clock.SetTime(shop.Start.Add(at))
			if allowed := d.ask(statefulSetController, pod).Allowed; allowed != (at == deniedFor) {
				t.Errorf("%v: after %s, allowed is %t", err, at, allowed)
			}
		}
		if len(d.events.Events) != 1 || !strings.Contains(<-d.events.Events, "Unprotected") {
			t.Errorf("%v: there is not exactly one Event that says so", err)
		}
	}
}

func TestAPodWhoseUpdatesFailIsKeptAndItsReplacementGetsNoGate(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	funcs := failingUpdates(apierrors.NewBadRequest("by a policy"))
	funcs.SubResourcePatch = shop.StatusTakesMetadata
	d := makeDeleting(t, funcs, db, pod)
	d.webhook.LastCycle = func() time.Time { return time.Time{} }
	if d.ask(statefulSetController, pod).Allowed || !gate.Kept(d.stored(pod)) {
		t.Fatal("the pod is not kept")
	}
	d.offer(v1alpha1.AccountStatus{Headroom: 100})
	for _, after := range []client.Object{d.stored(pod), nil} {
		d.webhook.see(t.Context(), d.stored(pod), after)
		if d.gates(replacementOf(db)) {
			t.Errorf("the replacement is gated; the old pod is gone: %t", after == nil)
		}
	}
}

func TestOnlyTheReleaseOfItsOwnPodOnTheHeartbeatEndsAHold(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	d := makeDeleting(t, interceptor.Funcs{}, db, pod)
	report := refusal.Report{Suspended: map[string]refusal.Suspension{"shop": {Since: shop.Start}}, Released: []types.UID{"other"}}
	d.webhook.suspensions.read = func() string { return report.String() }
	for _, request := range []string{"first", "second"} {
		if d.ask(statefulSetController, pod).Allowed {
			t.Errorf("the %s request passes because gates are suspended", request)
		}
	}
	report.Released = append(report.Released, pod.UID)
	if !d.ask(statefulSetController, pod).Allowed {
		t.Error("a released deletion is denied")
	}
}

func TestANewMarkIsWholeAlthoughTheControllerHasJustRemovedTheLastOne(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	gate.Keep(pod, v1alpha1.DeletionMark{Revision: "earlier", Since: shop.Start, State: v1alpha1.DeletionQueued}, shop.Start.Add(v1alpha1.DefaultMaxHold), "-")
	db.Status.ObservedGeneration = db.Generation
	db.Status.UpdateRevision = "v2"
	unmarksFirst := interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
		var stored corev1.Pod
		err := c.Get(ctx, client.ObjectKeyFromObject(o), &stored)
		gate.Unkeep(&stored)
		return errors.Join(err, c.Update(ctx, &stored), c.Patch(ctx, o, patch, options...))
	}}
	d := makeDeleting(t, unmarksFirst, db, pod)
	d.ask(statefulSetController, pod)
	if stored := d.stored(pod); !gate.Kept(stored) || gate.HoldUntil(stored).IsZero() || stored.Labels[v1alpha1.LabelFailing] != "" {
		t.Errorf("the pod has the labels %v and the annotations %v", stored.Labels, stored.Annotations)
	}
}

func TestARecreateDeploymentIsHeldOnlyWithItsReplicaSet(t *testing.T) {
	t.Parallel()
	overQuota := apierrors.NewForbidden(appsv1.Resource("replicasets"), "web-v2", errors.New("exceeded quota"))
	for name, tc := range map[string]struct {
		err            error
		denied, marked bool
	}{
		"it is created":      {denied: true, marked: true},
		"it is rejected":     {err: overQuota},
		"a pause came first": {err: recreate.ErrStarted},
		"there is no answer": {err: context.DeadlineExceeded, denied: true},
	} {
		web, old := shop.Replacing(shop.Recreate)
		pod := shop.OutdatedPod(old, 0, "a")
		d := makeDeleting(t, interceptor.Funcs{}, web, old, pod)
		d.webhook.PrepareRecreate = func(context.Context, *appsv1.Deployment, []appsv1.ReplicaSet) error { return tc.err }
		if denied := !d.ask(replicaSetController, pod).Allowed; denied != tc.denied || gate.Kept(d.stored(pod)) != tc.marked {
			t.Errorf("%s: denied is %t, and marked is %t", name, denied, gate.Kept(d.stored(pod)))
		}
		if !tc.denied && (len(d.events.Events) != 1 || !strings.Contains(<-d.events.Events, "Unprotected")) {
			t.Errorf("%s: there is not exactly one Event that says so", name)
		}
	}
}
