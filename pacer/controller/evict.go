package controller

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/wording"
)

// stuckAtOnce bounds how many pods without room are evicted in one turn.
const stuckAtOnce = 16

// evictions replaces pods that never ran by new ones, where those start sooner: Pace evicts the pod, and its
// owner makes another.
type evictions struct {
	client  client.Client
	events  recorder.EventRecorder
	engines *engines
	rights  *rights
	// mayGate reports whether new pods get the gate; nil: they do. A pod without it would be refused on the same node again.
	mayGate func() bool
}

// replaceStuck evicts pods that found no room on the nodes that we sent them to. Nobody can change the
// affinity of a pod once its gate is off.
func (e *evictions) replaceStuck(ctx context.Context, now time.Time) {
	stuck, events := e.engines.tracker.Stuck(now, stuckAtOnce)
	e.engines.observe(now, events...)
	e.evict(ctx, stuck, core.FailOpen, "The nodes that have its image have no room. Another pod takes its place, and may go to any node.",
		"The nodes that have its image have no room. Delete the pod, and another may go to any node: the API server refused to evict it: ")
}

// replaceRefused evicts pods whose pull was refused, and whose kubelet waits before it asks again. It does so
// when another node has their images, or the registry has pulls left again.
func (e *evictions) replaceRefused(ctx context.Context, d engine.Decision) {
	if !e.rights.evictPods {
		return
	}
	tracker, acting := e.engines.tracker, e.engines.acting
	if e.mayGate == nil || e.mayGate() {
		e.evict(ctx, tracker.Movable(d.At, acting.Engine), core.Repair, "Another node has the image, and room. A new pod starts there now: this one would have waited for the registry.", "")
	}
	e.evict(ctx, tracker.Renewable(d, acting.Price), core.Budget, "The registry has pulls left again. Another pod takes its place now: this one would have waited for up to 5 minutes more.", "")
}

// evict evicts pods and tells people why. If the API server refuses, evict says refused, unless that is empty.
// It leaves a pod to the next turn that changed since we saw it: the pod may have found room.
func (e *evictions) evict(ctx context.Context, pods []*corev1.Pod, reason core.Reason, why, refused string) {
	for _, pod := range pods {
		name := metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}
		unchanged := metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}
		err := e.client.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: name},
			&policyv1.Eviction{ObjectMeta: name, DeleteOptions: &metav1.DeleteOptions{Preconditions: &unchanged}})
		switch {
		case err == nil:
			e.events.Eventf(pod, nil, corev1.EventTypeNormal, string(reason), "Evict", "%s", why)
		case !apierrors.IsNotFound(err) && !apierrors.IsConflict(err):
			log.FromContext(ctx).Error(err, "pod not evicted", "pod", client.ObjectKeyFromObject(pod), "because", reason)
			if refused != "" {
				e.events.Eventf(pod, nil, corev1.EventTypeWarning, string(core.ReleaseRefused), "Evict", "%s", wording.Event(refused+err.Error()))
			}
		}
	}
}
