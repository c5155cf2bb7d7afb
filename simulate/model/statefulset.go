package model

import "github.com/pullpace/pace/simulate/scenario"

// statefulSet is the state of a StatefulSet's controller. Pods have no ordinals here, so with OrderedReady any pod that is not
// Ready delays the next one.
type statefulSet struct {
	terminating int32 // deleted pods that still hold their names
}

// statefulPodsMissing returns how many pods a StatefulSet may create now.
func (l *workload) statefulPodsMissing() int32 {
	all, ready := l.existing()
	lack := l.replicas - all - l.stateful.terminating
	switch {
	case l.spec.PodManagementPolicy == scenario.Parallel:
		return lack
	case ready < all || l.stateful.terminating > 0:
		return 0
	}
	return min(lack, 1)
}

// syncStatefulSet scales down, and deletes the next outdated pod once all replicas are Ready. As in Kubernetes, a pod that
// cannot start therefore blocks even a rollback.
func (l *workload) syncStatefulSet(w *World) {
	all, _ := l.existing()
	all -= l.current.trim(w, all-l.replicas) // the highest ordinals were updated first
	for _, s := range l.sets {
		all -= s.trim(w, all-l.replicas)
	}
	if _, ready := l.existing(); ready < l.replicas {
		return
	}
	if l.kept.count == 0 {
		l.replaceReady(w, 1)
	} else if id := l.nextDeletable(w); id != None {
		id.deletePod(w)
	}
}
