package engine

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Constraint is one kind of limit on starting pods. An engine has an ordered list of them, and pods start only if all allow
// it. Cycles, estimates and admission ask the same list, in a cluster and in the simulator.
//
// Constraints do not apply to pods that never wait: repairs, rollbacks, pods that a person released, pods whose hold has
// expired, and pods that need no pull, unless their start counts against a limit on requests.
//
// A constraint keeps no state of its own. What a cycle has released so far is in the Request.
type Constraint interface {
	// Allow says how many more pods of a group may start now. It is asked twice: about the group, and again after nodes
	// were chosen for the next pods, when [Request.Pulls] tells what they pull.
	Allow(Request) Verdict
	// Reserve is told of pods that all constraints allowed, just before they are released.
	Reserve(Request)
	// Headroom returns how many units of an account new pods may cost that admission lets start without a gate. A pod
	// counts as [quota.MaxPerPull] units for each image. [Unbounded]: any number.
	Headroom(Usage) core.Units
	// Gates reports whether all pods of a group need a gate, whatever the headroom of their accounts is.
	Gates(*Group) bool
}

// Unbounded is the number of pods or units with which a [Constraint] sets no limit.
const Unbounded = math.MaxInt

// Verdict is the answer of a [Constraint].
type Verdict struct {
	// Pods is how many pods may start before the constraint is asked again. Pods that must start together need only 1.
	Pods int
	// Reason says why none may, and Account which account they wait for, if any. If pods may start, Reason is that of their
	// release; empty: [core.Budget].
	Reason  core.Reason
	Account core.AccountID
	// RetryAt is when the answer may change without an event; zero: it does not.
	RetryAt time.Time
}

// Request asks whether pods of a group may start. It is valid only during the call.
type Request struct {
	cycle     *cycle
	candidate *candidate
	pods      int // 0: no nodes are chosen yet
}

// Now returns the time of the decision.
func (r Request) Now() time.Time { return r.cycle.now }

// Group returns the group of the pods. Callers must not change it.
func (r Request) Group() *Group { return &r.candidate.group.Group }

// Pulls returns how many pulls the next pods may begin on each account. It is empty while the request is about the group.
func (r Request) Pulls() []AccountPulls {
	if r.pods == 0 {
		return nil
	}
	var out []AccountPulls
	r.cycle.eachPullOf(r.candidate, r.pods, func(a *accountState, pulls int) {
		for i := range out {
			if out[i].Usage.state == a {
				out[i].Pulls += pulls
				return
			}
		}
		out = append(out, AccountPulls{Usage: Usage{cycle: r.cycle, state: a}, Pulls: pulls})
	})
	return out
}

// AccountPulls is a number of pulls on one account.
type AccountPulls struct {
	Usage Usage
	Pulls int
}

// Usage is an account during a cycle, with the pods that the cycle has released so far.
type Usage struct {
	cycle *cycle
	state *accountState
	// ignoredPods is how many of the waiting pods do not count against the headroom.
	ignoredPods int
}

// Account returns the account. Callers must not change it.
func (u Usage) Account() *Account { return &u.state.account.Account }

// InFlight returns how many pulls of the account run or are about to begin. Pulls in back-off do not count.
func (u Usage) InFlight() int { return u.cycle.snapshot.pullsInFlight(u.state) }
