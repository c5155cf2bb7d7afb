package controller

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// Pace reads the Events of few pods, and directly: a cache of all Events in a cluster costs more than that.
const (
	hintsPerSecond = 2
	hintsAtOnce    = 10 // pods in one cycle
)

// hinter reads in Events why pulls failed if the status of the pod does not say. An Event is only a hint: it may
// be lost or old. A hinter is safe for concurrent use.
type hinter struct {
	live    client.Reader
	wake    func()
	limiter *rate.Limiter
	running sync.WaitGroup
	// hints wait for the next cycle. If it is full, further hints are dropped.
	hints chan tracking.Hint
}

func newHinter(live client.Reader, wake func()) *hinter {
	return &hinter{live: live, wake: wake, limiter: rate.NewLimiter(hintsPerSecond, hintsAtOnce), hints: make(chan tracking.Hint, 100)}
}

// ask reads the Events of some pods in the background.
func (h *hinter) ask(ctx context.Context, pods []*corev1.Pod) {
	if len(pods) == 0 {
		return
	}
	h.running.Go(func() {
		for _, pod := range pods {
			if h.limiter.Wait(ctx) != nil {
				return
			}
			hints, err := h.read(ctx, pod)
			if err != nil {
				log.FromContext(ctx).V(1).Info("events not read", "pod", client.ObjectKeyFromObject(pod), "cause", err.Error())
				continue
			}
			for _, hint := range hints {
				select {
				case h.hints <- hint:
					h.wake()
				default:
				}
			}
		}
	})
}

// read returns the newest Event about a failed pull for each container of a pod.
func (h *hinter) read(ctx context.Context, pod *corev1.Pod) ([]tracking.Hint, error) {
	var events corev1.EventList
	if err := h.live.List(ctx, &events, client.InNamespace(pod.Namespace), client.MatchingFields{"involvedObject.uid": string(pod.UID)}); err != nil {
		return nil, fmt.Errorf("listing events: %w", err)
	}
	slices.SortStableFunc(events.Items, func(a, b corev1.Event) int {
		_, lastA := inspect.EventTimes(&a)
		_, lastB := inspect.EventTimes(&b)
		return lastB.Compare(lastA)
	})
	var hints []tracking.Hint
	for _, event := range events.Items {
		container := inspect.ContainerIn(event.InvolvedObject.FieldPath)
		known := slices.ContainsFunc(hints, func(hint tracking.Hint) bool { return hint.Container == container })
		if _, failed := inspect.FailedPull(event.Reason, event.Message); failed && !known && container != "" {
			hints = append(hints, tracking.Hint{Pod: inspect.PodID(pod), Container: container, Message: event.Message})
		}
	}
	return hints, nil
}
