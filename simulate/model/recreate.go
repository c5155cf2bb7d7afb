package model

import "github.com/pullpace/pace/simulate/scenario"

// A Deployment with the strategy Recreate never runs two revisions at once. Source: rolloutRecreate in
// pkg/controller/deployment/recreate.go of Kubernetes.

func (l *workload) recreates() bool { return l.spec.Strategy.Type == scenario.Recreate }

// syncRecreate scales down, and deletes all pods of other revisions.
func (l *workload) syncRecreate(w *World) {
	l.current.trim(w, l.current.total()-l.replicas)
	l.deleteReleased(w)
	outdated := int32(0)
	for _, s := range l.sets {
		if s == l.current {
			continue
		}
		s.trim(w, s.pending.count)
		if l.replicas == 0 {
			s.trim(w, s.total())
		}
		outdated += s.total()
	}
	l.replaceReady(w, outdated-l.kept.count)
}

// recreatedPodsMissing returns how many pods may be created now. That is none until all pods of other revisions have exited.
func (l *workload) recreatedPodsMissing() int32 {
	for _, s := range l.sets {
		if s != l.current && s.total()+s.terminating > 0 {
			return 0
		}
	}
	return l.replicas - l.current.total()
}
