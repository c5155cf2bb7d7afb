//go:build linux

package main

import (
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
)

// An eviction took a pod whose main container had run. Only the audit log tells who asked for it.
type eviction struct {
	namespace, pod string
	at             time.Time // to the second
}

// isByPace reports whether a request of one of Pace's service accounts was this eviction. The time tells apart the pods of a
// StatefulSet, which share their names.
func (e eviction) isByPace(request cluster.AuditEntry) bool {
	isEviction := request.Object.Subresource == "eviction" && request.Response.Code == http.StatusCreated
	isOfPod := request.Object.Namespace == e.namespace && request.Object.Name == e.pod
	isThen := !e.at.Before(request.ReceivedAt.Truncate(time.Second)) && !e.at.After(request.AnsweredAt)
	return isEviction && isOfPod && isThen && strings.HasPrefix(request.User.Username, "system:serviceaccount:"+v1alpha1.Namespace+":")
}

func (w *watcher) noteEviction(before, after *corev1.Pod) {
	if !stage.EvictsPodThatRan(before, after) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.evictions = append(w.evictions, eviction{namespace: after.Namespace, pod: after.Name, at: stage.EvictedAt(after)})
}

// evictedAfterRunning returns those evictions, split by who asked for them.
func (w *watcher) evictedAfterRunning(audit []cluster.AuditEntry) (byPace, byOthers []eviction) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range w.evictions {
		if slices.ContainsFunc(audit, e.isByPace) {
			byPace = append(byPace, e)
		} else {
			byOthers = append(byOthers, e)
		}
	}
	return byPace, byOthers
}

// checkEvictions reports the pods that Pace has evicted after their main container had run.
func (r *round) checkEvictions() {
	audit, err := r.lab.Audit()
	if err != nil {
		r.violate(r.number, "%v", err)
	}
	byPace, byOthers := r.watch.evictedAfterRunning(audit)
	r.logf("round %d  pods evicted after they had run: %d by Pace, %d by drains", r.number, len(byPace), len(byOthers))
	for _, e := range byPace {
		r.violate(r.number, "Pace evicted pod %s/%s at %s, after its main container had run", e.namespace, e.pod, e.at.Format(time.TimeOnly))
	}
}
