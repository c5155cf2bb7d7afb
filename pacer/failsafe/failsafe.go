// Package failsafe lets go of what Pace holds when the controller does not. If the controller has been gone for a
// while, everything goes. While it is there, only holds go whose time is over. The failsafe runs beside the
// controller, as a process with its own service account, and can only take off what Pace put on. If the API server
// rejects that, the failsafe deletes the held pod so that its owner replaces it, or asks a person to end the hold.
//
// It knows no budget, reads no registry and shares no decision code, so that it still works when those are broken.
// While the controller completes cycles, the failsafe leaves decisions to it.
package failsafe

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/marks"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// These Reasons are in the list of the decision code, which this package does not use.
const (
	reasonFailsafe    = "Failsafe"
	reasonHoldExpired = "HoldExpired"
	reasonRefused     = "ReleaseRefused"
	reasonSuspended   = "HoldsSuspended"
	reasonPaused      = "Paused"
)

// lookEvery is the time between two looks. Each look ends at most one hold whose time is over.
const lookEvery = time.Second

// leastSpread is the least time in which everything goes. The failsafe may notice late that the controller is gone.
const leastSpread = 30 * time.Second

// failingGrace is how much longer the pods of failing rollouts are kept once the controller counts as gone. They go down when they are
// freed, and a controller may still be in its back-off after a long outage of the API server. A corrected release continues after
// 4 minutes, and so has time to end within [v1alpha1.FailsafeWithin].
const failingGrace = 2 * time.Minute

// markUpdateWithin is [marks.Writer.UpdateWithin]. It is short, because pods are freed one after the other.
const markUpdateWithin = time.Second

// An object rests after it was freed, until the cache shows that. It rests longer if it could not be freed, except
// after the first rejection: the second one lets the failsafe replace a pod.
const (
	restFreed   = 10 * time.Second
	restOnce    = 10 * time.Second
	restRefused = 30 * time.Second
)

// Failsafe watches the controller's heartbeat and what Pace holds. Only one goroutine may use it.
type Failsafe struct {
	client  client.Client // reads held objects from a cache
	live    client.Reader // asks the API server
	events  recorder.EventRecorder
	clock   clock.PassiveClock
	metrics *Metrics
	// onlyPods says that it may not read the other kinds that Pace can hold.
	onlyPods bool

	lease client.ObjectKey  // the Lease that the controller renews after each cycle
	watch heartbeat.Watch   // tells the age of that Lease
	beat  *heartbeat.Writer // renews the failsafe's own Lease

	goneSince time.Time               // when the failsafe noticed that the controller is gone; zero: it is there
	next      time.Time               // when the next object goes while the controller is gone
	resting   map[types.UID]time.Time // until when objects rest

	// beside is true in the controller, which may not replace pods and leaves rejected releases to the failsafe proper.
	beside    bool
	suspended map[string]refusal.Suspension // where the controller has suspended holds
	troubled  map[types.UID]*troubledHold   // the holds there, and those whose release was rejected
}

// Start looks until ctx ends. It implements manager.Runnable.
func (f *Failsafe) Start(ctx context.Context) error {
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		if err := f.look(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "holds not checked")
		}
	}, lookEvery)
	f.leave(ctx)
	return nil
}

// look checks the heartbeat and the held objects once, and frees those that are due.
func (f *Failsafe) look(ctx context.Context) error {
	now := f.clock.Now()
	// A cache may be cut off from the API server, and would make a living controller look dead.
	if err := f.watch.Read(ctx, f.live, f.lease, now); err != nil {
		return err
	}
	all, err := f.listHeld(ctx)
	if err != nil {
		return err
	}
	lastCycle, gone := f.watch.Gone(now)
	f.metrics.looked(now, gone, len(all))
	f.suspended = refusal.Parse(f.watch.Refusals()).Suspended
	f.noteTroubled(now, all)
	f.freeTroubled(ctx, now, all)
	held := f.withoutResting(now, all)
	if gone {
		f.freeAll(ctx, now, lastCycle, held)
	} else {
		f.goneSince, f.next = time.Time{}, time.Time{}
		f.freeExpired(ctx, now, held)
	}
	f.reportStuck(all)
	return f.beat.Beat(ctx, now)
}

// freeAll frees everything at an even pace. It keeps no count, but divides what is held now by the time that is left.
// So it ends in time after a restart too, and if more objects come.
func (f *Failsafe) freeAll(ctx context.Context, now, lastCycle time.Time, held []client.Object) {
	if f.goneSince.IsZero() {
		f.goneSince = now
		log.FromContext(ctx).Info("the controller is down, releasing all holds", "since", lastCycle, "objects", len(held))
	}
	end := lastCycle.Add(v1alpha1.FailsafeWithin)
	if earliest := f.goneSince.Add(leastSpread); end.Before(earliest) {
		end = earliest
	}
	for _, o := range held {
		if isKeptByPolicy(o) && now.Sub(f.goneSince) >= failingGrace {
			f.free(ctx, now, o, reasonFailsafe)
		}
	}
	held = slices.DeleteFunc(held, isKeptByPolicy)
	pulling := slices.DeleteFunc(slices.Clone(held), func(o client.Object) bool { return rank(o) == rankFields })
	if len(pulling) == 0 || !now.Before(end) {
		for _, o := range held[len(pulling):] {
			f.free(ctx, now, o, reasonFailsafe)
		}
	}
	for _, o := range pulling[:f.countDue(now, end, len(pulling))] {
		f.free(ctx, now, o, reasonFailsafe)
	}
}

// countDue returns how many of n objects go now, if the last one is to go at end. Example: 60 objects and 180 s left
// make one object every 3 s.
func (f *Failsafe) countDue(now, end time.Time, n int) int {
	left := end.Sub(now)
	if left < lookEvery {
		return n
	}
	if f.next.IsZero() {
		f.next = now
	}
	due := 0
	for interval := left / time.Duration(max(n, 1)); due < n && !now.Before(f.next); due++ {
		f.next = f.next.Add(interval)
	}
	return due
}

// FreeDue ends one hold whose time is over, and returns the object, or nil. Replicas of the controller call it while
// no cycles complete.
func (f *Failsafe) FreeDue(ctx context.Context) (client.Object, error) {
	now := f.clock.Now()
	held, err := f.held(ctx, now, client.HasLabels{v1alpha1.LabelHeld}) // a replica's cache has all pods, not only held ones
	return f.freeExpired(ctx, now, held), err
}

// freeExpired ends one hold whose time is over, and returns the object, or nil. While the controller completes cycles
// it ends holds itself, as fast as the limit refills. The failsafe then frees only what the controller cannot: it has
// another service account, which may be allowed to.
func (f *Failsafe) freeExpired(ctx context.Context, now time.Time, held []client.Object) client.Object {
	controllerActs := f.watch.Fresh(now)
	i := slices.IndexFunc(held, func(o client.Object) bool {
		pod, isPod := o.(*corev1.Pod)
		leftToController := controllerActs && !isRefused(o) && !isOverdue(o, now)
		gatedByOthers := isPod && gate.ForeignGate(pod)
		return isExpired(o, now) && !leftToController && !gatedByOthers
	})
	if i < 0 || !f.free(ctx, now, held[i], reasonHoldExpired) {
		return nil
	}
	return held[i]
}

// free ends the hold of one object, unless somebody changed the object since it was read: a controller that came back
// wins. It reports whether it ended the hold.
func (f *Failsafe) free(ctx context.Context, now time.Time, o client.Object, reason string) bool {
	next := o.DeepCopyObject().(client.Object)
	if !gate.Lift(next, v1alpha1.ReleaseMark{Time: now.UTC(), Reason: reason}) {
		f.resting[o.GetUID()] = now.Add(restRefused) // there is no hold on it, only its label
		return false
	}
	logger := log.FromContext(ctx).WithValues("object", client.ObjectKeyFromObject(o).String(), "reason", reason)
	if pod, isPod := o.(*corev1.Pod); isPod {
		if err := f.stopAwaiting(ctx, pod); err != nil {
			logger.Error(err, "ReplicaSets still await a finished pod, delete it")
		}
	}
	err := f.write(ctx, o, next)
	switch {
	case err == nil:
		f.resting[o.GetUID()] = now.Add(restFreed)
		f.metrics.released.WithLabelValues(reason).Inc()
		logger.Info("hold released")
		f.events.Eventf(o, nil, corev1.EventTypeWarning, reason, "Release", "%s", why(reason))
	case !refusal.Is(err) && (apierrors.IsNotFound(err) || apierrors.IsConflict(err)):
		// The object is gone or changed. The next look sees it as it is then.
	default:
		f.resting[o.GetUID()] = now.Add(restRefused)
		f.metrics.errors.Inc()
		logger.Error(err, "hold not released")
		if refusal.Is(err) && !f.beside {
			f.handleRefusal(ctx, now, o, reason, err)
		}
	}
	return err == nil
}

// write stores an object without its hold. A running pod has only marks to lose, which needs no update of the pod itself.
func (f *Failsafe) write(ctx context.Context, before, next client.Object) error {
	if pod, isPod := before.(*corev1.Pod); isPod && !gate.Gated(pod) {
		writer := marks.Writer{Pods: f.client, Status: f.client.Status(), UpdateWithin: markUpdateWithin}
		return writer.Write(ctx, pod, next.(*corev1.Pod), client.MergeFromWithOptimisticLock{})
	}
	patch := client.StrategicMergeFrom(before, client.MergeFromWithOptimisticLock{})
	return f.client.Patch(ctx, next, patch, client.FieldOwner(v1alpha1.FieldManager))
}

func why(reason string) string {
	switch reason {
	case reasonFailsafe:
		return "released by the failsafe, because the controller has not reconciled for " + heartbeat.Gone.String()
	case reasonSuspended:
		return "released by the failsafe, because the API server rejects the controller's releases"
	}
	return "released by the failsafe, because its hold-until time has passed"
}

const deployment = "pacer-failsafe"

// leaveFor is how long the failsafe goes on when Pace is being removed. Replicas of the controller end at the same
// time, and may hold pods until then. The failsafe's pod has a longer grace period. Its token is valid for a minute
// after the pod was deleted: see pkg/serviceaccount/claims.go of Kubernetes 1.37.
const leaveFor = 15 * time.Second

// leave frees everything if no other process comes after this one. It stops if Pace is installed again meanwhile.
func (f *Failsafe) leave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveFor)
	defer cancel()
	if removed, _ := f.isRemoved(ctx); !removed {
		return
	}
	log.FromContext(ctx).Info("Pace is being removed, releasing all holds")
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if removed, known := f.isRemoved(ctx); known && !removed {
			cancel()
		} else if _, err := f.freeNow(ctx); err != nil {
			log.FromContext(ctx).Error(err, "holds not checked")
		}
	}, lookEvery)
}

// isRemoved reports whether somebody deleted the failsafe's Deployment or scaled it to 0, and whether the API server
// answered.
func (f *Failsafe) isRemoved(ctx context.Context) (removed, known bool) {
	var own appsv1.Deployment
	err := f.live.Get(ctx, client.ObjectKey{Namespace: f.lease.Namespace, Name: deployment}, &own)
	if apierrors.IsNotFound(err) {
		return true, true
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "the failsafe's Deployment was not read")
		return false, false
	}
	return own.DeletionTimestamp != nil || own.Spec.Replicas != nil && *own.Spec.Replicas <= 0, true
}

// freeNow frees everything that is held at this moment, and returns how many objects that were.
func (f *Failsafe) freeNow(ctx context.Context) (int, error) {
	held, err := f.held(ctx, f.clock.Now())
	for _, o := range held {
		f.free(ctx, f.clock.Now(), o, reasonFailsafe)
	}
	return len(held), err
}

// Beside returns a failsafe for use in another program. It watches no heartbeat, and only does what it is called for.
func Beside(c client.Client, events recorder.EventRecorder, clk clock.PassiveClock) *Failsafe {
	return &Failsafe{client: c, live: c, events: events, clock: clk, metrics: NewMetrics(prometheus.NewRegistry()), beside: true}
}

// OnlyPods says whether pods are all that Pace holds in this installation. It returns f.
func (f *Failsafe) OnlyPods(only bool) *Failsafe {
	f.onlyPods = only
	return f
}

// FreeAll frees everything that Pace holds, at once. It is for the removal of Pace. It returns how many objects that
// were, when nothing is held any more or ctx ends.
func (f *Failsafe) FreeAll(ctx context.Context) (int, error) {
	for total := 0; ; {
		n, err := f.freeNow(ctx)
		if total += n; n == 0 || err != nil || ctx.Err() != nil {
			return total, errors.Join(err, ctx.Err())
		}
	}
}
