package controller

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// evictionTimeout bounds one eviction. If the status of a PodDisruptionBudget is out of date, the API server answers 429 with
// Retry-After: 10, and client-go would retry ten times.
const evictionTimeout = 3 * time.Second

// maxEvictionsInFlight bounds the load on the API server. Pods beyond it are chosen again in a later cycle.
const maxEvictionsInFlight = 64

// evictionNote returns the text of the Event on an evicted pod.
func evictionNote(e engine.Eviction) string {
	switch e.Reason {
	case engine.EvictToCachedImage:
		return fmt.Sprintf("Pace evicts this pod, because it cannot pull from the registry while another node has its image and enough capacity. "+
			"Its replacement starts on %s now.", e.Node)
	case engine.EvictToRetryPull:
		return "Pace evicts this pod, because the registry has quota again and the kubelet's back-off would last up to 5 more minutes. " +
			"Its replacement pulls now."
	default:
		return "Pace evicts this pod, because it cannot pull the image of a revision that its StatefulSet has left. " +
			"Its replacement has the current template."
	}
}

// evictor carries out all evictions of the controller. It does so in the background, so that a slow answer delays no cycle.
// It is safe for concurrent use.
type evictor struct {
	client  client.Client
	events  recorder.EventRecorder
	metrics *metrics.Metrics
	tracker *tracking.Tracker // only for start, which runs in a cycle
	wake    func()            // asks for another cycle soon
	running sync.WaitGroup

	mu       sync.Mutex
	inFlight map[core.PodID]bool
	failures []engine.Event // for the next cycle
}

func newEvictor(c client.Client, events recorder.EventRecorder, metrics *metrics.Metrics, tracker *tracking.Tracker, wake func()) *evictor {
	return &evictor{client: c, events: events, metrics: metrics, tracker: tracker, wake: wake, inFlight: map[core.PodID]bool{}}
}

// start begins an eviction and returns at once.
func (e *evictor) start(ctx context.Context, pod *corev1.Pod, eviction engine.Eviction) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.inFlight[eviction.Pod] || len(e.inFlight) >= maxEvictionsInFlight {
		return
	}
	e.inFlight[eviction.Pod] = true
	protection := e.tracker.Protection(pod)
	e.running.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, evictionTimeout)
		defer cancel()
		err := e.evict(ctx, pod, eviction, protection)
		rejected := err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err)
		if rejected {
			e.reportError(ctx, pod, eviction, err)
		}
		e.finish(eviction.Pod, err, rejected)
	})
}

// evict evicts a pod unless it is protected. The preconditions make sure that the pod is still as the engine judged it: it may
// have started meanwhile, or got an annotation.
func (e *evictor) evict(ctx context.Context, pod *corev1.Pod, eviction engine.Eviction, protection string) error {
	if protection != "" {
		return fmt.Errorf("it is protected by %s", protection)
	}
	name := metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}
	unchanged := metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}
	request := &policyv1.Eviction{ObjectMeta: name, DeleteOptions: &metav1.DeleteOptions{Preconditions: &unchanged}}
	if err := e.client.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: name}, request); err != nil {
		return err
	}
	e.metrics.Evictions.WithLabelValues(string(eviction.Reason)).Inc()
	e.events.Eventf(pod, nil, corev1.EventTypeNormal, string(eviction.Reason), "Evict", "%s", evictionNote(eviction))
	log.FromContext(ctx).Info("pod evicted", "pod", client.ObjectKeyFromObject(pod), "node", pod.Spec.NodeName, "reason", eviction.Reason,
		"successorNode", eviction.Node)
	return nil
}

func (e *evictor) reportError(ctx context.Context, pod *corev1.Pod, eviction engine.Eviction, err error) {
	e.metrics.EvictionErrors.Inc()
	log.FromContext(ctx).Error(err, "pod not evicted", "pod", client.ObjectKeyFromObject(pod), "reason", eviction.Reason)
}

func (e *evictor) finish(id core.PodID, err error, rejected bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.inFlight, id)
	if err != nil && !apierrors.IsNotFound(err) {
		e.failures = append(e.failures, engine.Event{NotEvicted: &engine.NotEvicted{Pod: id, Rejected: rejected}})
		e.wake()
	}
}

// takeFailures returns an event for each eviction that has failed since the last call.
func (e *evictor) takeFailures() []engine.Event {
	e.mu.Lock()
	defer e.mu.Unlock()
	failures := e.failures
	e.failures = nil
	return failures
}
