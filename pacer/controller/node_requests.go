package controller

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/wording"
)

// requestNodes marks the held pods for which an autoscaler is to add nodes, and unmarks the others. What there is no time for is
// written by the next cycle, which these writes cause.
func (r *releaser) requestNodes(ctx context.Context, d engine.Decision) {
	tracker := r.engines.tracker
	uncached := map[core.PodID]string{}
	requests := slices.DeleteFunc(tracker.NodeRequests(d), func(request tracking.NodeRequest) bool {
		id := inspect.PodID(request.Pod)
		version, written := r.uncachedMarks[id]
		if written = written && version == request.Pod.ResourceVersion; written {
			uncached[id] = version
		}
		return written
	})
	r.uncachedMarks = uncached
	deadline := r.clock.Now().Add(engine.WritesWithin)
	tried := make([]bool, len(requests))
	errs := make([]error, len(requests))
	workqueue.ParallelizeUntil(ctx, patchesInFlight, len(requests), func(i int) {
		if tried[i] = !r.clock.Now().After(deadline); tried[i] {
			errs[i] = r.writer.requestNode(ctx, requests[i], r.clock.Now())
		}
	})
	for i, request := range requests {
		switch err := errs[i]; {
		case !tried[i]:
		case err == nil, apierrors.IsConflict(err), apierrors.IsNotFound(err):
			uncached[inspect.PodID(request.Pod)] = request.Pod.ResourceVersion
		case isRefusal(err):
			if events := tracker.NodeRequestRefused(request.Group); len(events) > 0 {
				r.engines.observe(r.clock.Now(), events...)
				r.wake()
				r.announcer.say(request.Pod, corev1.EventTypeWarning, reasonPlacementRefused,
					wording.Event("The API server does not let Pace ask for nodes, so pods of this workload that find no room are released: "+err.Error()))
			}
		default:
			log.FromContext(ctx).Error(err, "node not requested", "pod", client.ObjectKeyFromObject(request.Pod))
		}
	}
}

// requestNode writes one mark, unless the pod has changed: it may have lost its gate. The patch is strategic, because cached pods
// lack the conditions of others.
func (w *writer) requestNode(ctx context.Context, request tracking.NodeRequest, now time.Time) error {
	next := request.Pod.DeepCopy()
	gate.RequestNode(next, request.Mark, now)
	unchanged := client.StrategicMergeFrom(request.Pod, client.MergeFromWithOptimisticLock{})
	return w.client.Status().Patch(ctx, next, unchanged, client.FieldOwner(v1alpha1.FieldManager))
}
