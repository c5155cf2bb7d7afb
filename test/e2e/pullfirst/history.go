//go:build linux

package pullfirst

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A sighting is the state of a pod from a moment on.
type sighting struct {
	at  time.Time
	uid types.UID
	// service is empty for a pre-pull pod.
	service string
	// old says that the pod existed before the upgrade.
	old bool
	// ready is false for a pod that is being deleted, because it gets no more traffic.
	ready, deleted bool
	// touched says that the pod has Pace's gate or the mark of a held deletion, or is a pre-pull pod.
	touched bool
}

// history is all sightings in a namespace, the oldest first. It begins with the old pods.
type history []sighting

// An outcome is what a rollout meant for one service. Its times count from the start of the upgrade.
type outcome struct {
	down time.Duration
	// firstDeletion is when the first old pod was deleted, and done is when all new pods were Ready. Each is 0 until then.
	firstDeletion, done time.Duration
	// mostReady is the largest number of pods that were Ready at once.
	mostReady int
}

// outcome returns what happened to a service between two times.
func (h history) outcome(s service, began, now time.Time) outcome {
	var o outcome
	ready := map[types.UID]sighting{}
	counted := began
	countUntil := func(t time.Time) {
		if t.After(counted) {
			o.down += t.Sub(counted) * time.Duration(s.missing(len(ready)))
			counted = t
		}
	}
	for _, seen := range h {
		if seen.service != s.name {
			continue
		}
		countUntil(seen.at)
		delete(ready, seen.uid)
		if seen.ready {
			ready[seen.uid] = seen
		}
		o.mostReady = max(o.mostReady, len(ready))
		if seen.old && seen.deleted && o.firstDeletion == 0 {
			o.firstDeletion = seen.at.Sub(began)
		}
		if o.done == 0 && countNew(ready) == s.pods {
			o.done = seen.at.Sub(began)
		}
	}
	countUntil(now)
	return o
}

func countNew(pods map[types.UID]sighting) int {
	n := 0
	for _, seen := range pods {
		if !seen.old {
			n++
		}
	}
	return n
}

// prePulls returns how many pre-pull pods there have been.
func (h history) prePulls() int {
	pods := map[types.UID]bool{}
	for _, seen := range h {
		if seen.service == "" {
			pods[seen.uid] = true
		}
	}
	return len(pods)
}

// touched reports whether Pace has held or created any pod.
func (h history) touched() bool {
	return slices.ContainsFunc(h, func(seen sighting) bool { return seen.touched })
}
