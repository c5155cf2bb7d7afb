package intake

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// PlacedWithin is how long a pod that does not wait has our gate at most. A cycle takes a few seconds at most.
const PlacedWithin = 15 * time.Second

// Situation is what decides whether pods that a policy selects are held as they are created.
type Situation struct {
	// Enforced and Watched are the policy's modes Enforce and Shadow. With neither nothing is held.
	Enforced, Watched bool
	// Exempt pods are never held, whatever the limit says.
	Exempt bool
	// Full says that as many pods of the namespace are held as the policy allows.
	Full bool
	// Hopeless says that waiting would not help.
	Hopeless bool
}

// Judge returns why the pods are not held, or nothing if they are. Then they may still pass: see [Passes].
func (s Situation) Judge() core.Reason {
	switch {
	case !s.Enforced && !s.Watched:
		return core.NotOptedIn
	case s.Exempt, s.Full:
		return core.Excluded
	case s.Hopeless:
		return core.Hopeless
	case s.Watched:
		return core.Shadow
	}
	return ""
}

// Hopeless reports whether waiting would not help a pod, because all accounts that its pulls draw on are hopeless.
// accounts has those of each image.
func Hopeless[A any](accounts [][]A, hopeless func(A) bool) bool {
	all := slices.Concat(accounts...)
	return len(all) > 0 && !slices.ContainsFunc(all, func(a A) bool { return !hopeless(a) })
}

// Passes decides which new pods start without a gate. These are the pods whose accounts stay far from their rate limits, even if each
// pod of the workload pulls. The status of a PullBudget has that headroom. Pods that have started since count against it until the
// status includes them. P identifies an account.
//
// Example: 1000 of 1000 pulls remain, so the headroom is 100. Each replica of the controller admits pods with 100 pulls, and then needs
// a newer status. Even nine replicas cannot exceed the limit.
type Passes[P comparable] struct{ payers map[P]*passedUnits }

// BookedWithin is how long before the controller's heartbeat a pod must have started for the status to include it. The controller
// writes the status every 2 s at most, a cycle takes up to a second, and both arrive a moment later.
const BookedWithin = 10 * time.Second

// Need is what one pod may cost a payer.
type Need[P comparable] struct {
	Payer P
	Units core.Units
}

// passedUnits is the headroom of an account, and the pods that its status does not include yet.
type passedUnits struct {
	headroom, unbooked core.Units
	starts             []passedPod // the oldest first
}

type passedPod struct {
	units     core.Units
	startedAt time.Time
}

// Offer sets the headroom of an account from its newest status.
func (p *Passes[P]) Offer(payer P, headroom core.Units) {
	if p.payers == nil {
		p.payers = map[P]*passedUnits{}
	}
	if p.payers[payer] == nil {
		p.payers[payer] = &passedUnits{}
	}
	p.payers[payer].headroom = headroom
}

// Gone forgets a payer.
func (p *Passes[P]) Gone(payer P) { delete(p.payers, payer) }

// Booked notes that the status includes every pod that started until then.
func (p *Passes[P]) Booked(until time.Time) {
	for _, payer := range p.payers {
		booked := 0
		for ; booked < len(payer.starts) && !payer.starts[booked].startedAt.After(until); booked++ {
			payer.unbooked -= payer.starts[booked].units
		}
		payer.starts = slices.Delete(payer.starts, 0, booked)
	}
}

// Allows reports whether that many pods may start without a gate.
func (p *Passes[P]) Allows(pods int, needs []Need[P]) bool {
	return len(needs) > 0 && !slices.ContainsFunc(needs, func(n Need[P]) bool {
		payer := p.payers[n.Payer]
		return payer == nil || payer.unbooked+core.Units(pods)*n.Units > payer.headroom
	})
}

// Start starts a pod without a gate if that many like it may start. It reports whether it did.
func (p *Passes[P]) Start(now time.Time, pods int, needs []Need[P]) bool {
	if !p.Allows(pods, needs) {
		return false
	}
	for _, n := range needs {
		payer := p.payers[n.Payer]
		payer.unbooked += n.Units
		payer.starts = append(payer.starts, passedPod{n.Units, now})
	}
	return true
}

// AddNeed adds what one more pull may cost to a list with each payer once.
func AddNeed[P comparable](needs []Need[P], payer P, units core.Units) []Need[P] {
	i := slices.IndexFunc(needs, func(n Need[P]) bool { return n.Payer == payer })
	if i < 0 {
		return append(needs, Need[P]{payer, units})
	}
	needs[i].Units += units
	return needs
}
