//go:build linux

package frames

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pullpace/pace/test/e2e/stage"
)

// The states that a check tells apart.
const (
	held      = "held"
	ready     = "ready"
	throttled = "throttled"
	released  = "released" // any other
)

type pod struct{ node, state string }

// moment is the state of all pods, by name, from a time until the next moment.
type moment struct {
	since time.Time
	pods  map[string]pod
}

// History has every state that some pods of a stage have been in, in the API server's order. It is safe for concurrent use.
type History struct {
	mu      sync.Mutex
	moments []moment
}

// Watch records the pods that match until ctx ends. None of them may exist yet.
func Watch(ctx context.Context, s *stage.Stage, matches func(*corev1.Pod) bool) (*History, error) {
	changes, err := s.Cluster.Client().CoreV1().Pods(s.Name).Watch(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	h := &History{moments: []moment{{since: time.Now(), pods: map[string]pod{}}}}
	go func() {
		for change := range changes.ResultChan() {
			if p, ok := change.Object.(*corev1.Pod); ok && matches(p) {
				h.add(p, change.Type == watch.Deleted || p.DeletionTimestamp != nil)
			}
		}
	}()
	return h, nil
}

func (h *History) add(p *corev1.Pod, gone bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	pods := maps.Clone(h.moments[len(h.moments)-1].pods)
	pods[p.Name] = pod{node: nodeOf(p), state: stateOf(p)}
	if gone {
		delete(pods, p.Name)
	}
	h.moments = append(h.moments, moment{since: time.Now(), pods: pods})
}

func (h *History) snapshot() []moment {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.moments)
}

// nodeOf returns the node of a pod. That of a DaemonSet is known before the pod is bound.
func nodeOf(p *corev1.Pod) string {
	if owner := metav1.GetControllerOf(p); p.Spec.NodeName == "" && owner != nil && owner.Kind == "DaemonSet" {
		return p.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields[0].Values[0]
	}
	return p.Spec.NodeName
}

func stateOf(p *corev1.Pod) string {
	switch {
	case stage.Held(p):
		return held
	case stage.Ready(p):
		return ready
	case slices.ContainsFunc(p.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && strings.Contains(c.State.Waiting.Message, "Too Many Requests")
	}):
		return throttled
	}
	return released
}
