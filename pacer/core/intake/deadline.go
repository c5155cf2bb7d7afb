package intake

import "time"

// Patience is the longest use of the scheduling gate that the pods of a Job can afford. The deadline of a Job runs while its pods
// have the gate, and Pace cannot know how much of it the Job needs.
type Patience int

const (
	// MayWait pods have no deadline, and are held like any others.
	MayWait Patience = iota
	// MayBePlaced pods have the gate only until a cycle has chosen their node. They take the lane of repairs, which nothing holds.
	MayBePlaced
	// MustStart pods get no gate.
	MustStart
)

// shortestPlacedDeadline is the deadline below which even placement is too costly. Choosing a node takes up to 3 s, which is 1% of
// it. If the controller fails at that moment, the gate stays for about 30 s, which is 10%.
const shortestPlacedDeadline = 5 * time.Minute

// PatienceFor returns the patience of pods that must end within a deadline. Zero means no deadline.
func PatienceFor(deadline time.Duration) Patience {
	switch {
	case deadline == 0:
		return MayWait
	case deadline < shortestPlacedDeadline:
		return MustStart
	}
	return MayBePlaced
}
