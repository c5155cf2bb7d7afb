package intake

import (
	"maps"
	"time"
)

// successorWithin is how long after the eviction of a pod its successor may be created.
const successorWithin = time.Minute

// Siblings is what admission knows of the other pods of each owner. O identifies an owner. The zero value is ready to use.
type Siblings[O comparable] struct {
	failing map[O]int       // how many pods fail to pull
	refused map[O]time.Time // when a pod was last deleted whose image the registry refuses
}

// CountFailing notes that more pods of an owner fail to pull, or fewer.
func (s *Siblings[O]) CountFailing(owner O, change int) {
	if s.failing == nil {
		s.failing = map[O]int{}
	}
	s.failing[owner] += change
	if s.failing[owner] <= 0 {
		delete(s.failing, owner)
	}
}

// Fails reports whether a pod of an owner fails to pull.
func (s *Siblings[O]) Fails(owner O) bool { return s.failing[owner] > 0 }

// SeeRefusedDeletion takes in the deletion of a pod whose image the registry refuses. The pod may be gone before its successor is
// created, and nothing else would then tell that the successor needs a node with the image.
func (s *Siblings[O]) SeeRefusedDeletion(owner O, now time.Time) {
	if s.refused == nil {
		s.refused = map[O]time.Time{}
	}
	maps.DeleteFunc(s.refused, func(_ O, deletedAt time.Time) bool { return now.Sub(deletedAt) >= successorWithin })
	s.refused[owner] = now
}

// NeedGate reports whether a new pod gets the gate however much quota remains, so that the controller can choose its node.
func (s *Siblings[O]) NeedGate(now time.Time, owner O) bool {
	if deletedAt, deleted := s.refused[owner]; deleted && now.Sub(deletedAt) < successorWithin {
		return true
	}
	return s.failing[owner] > 0
}
