package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// constraints is an ordered list. The first that holds a pod gives the Reason.
type constraints []Constraint

// defaultConstraints returns the constraints of every engine.
func defaultConstraints() constraints {
	return constraints{
		// While pulls fail, no other answer matters, and people must hear that first.
		breakerConstraint{},
		// A person asked for waves, so they apply even where there is quota.
		waveConstraint{},
		// Pods that wait for a seed will need no quota, so they must not block an account.
		peersConstraint{},
		// A slot for a pull is free again within seconds, so a group that lacks one must not block an account either.
		inFlightConstraint{},
		startRateConstraint{},
		// The quota comes last, because a group that it holds blocks the account for those behind it.
		quotaConstraint{},
	}
}

// startConstraints returns those that apply to a pod whose node needs no pull, if its start counts against a limit.
func startConstraints() constraints { return constraints{startRateConstraint{}, quotaConstraint{}} }

// NeedsGate reports whether admission must gate all pods of a group, however much [View.Headroom] their accounts have.
func NeedsGate(g *Group) bool { return defaultConstraints().gates(g) }

func (list constraints) gates(g *Group) bool {
	return slices.ContainsFunc(list, func(c Constraint) bool { return c.Gates(g) })
}

// allow returns the first verdict that holds the pods, or else the fewest pods that any constraint allows.
func (list constraints) allow(r Request) Verdict {
	allowed := Verdict{Pods: Unbounded}
	for _, constraint := range list {
		v := constraint.Allow(r)
		if !v.RetryAt.IsZero() {
			r.cycle.wakeAt(v.RetryAt)
		}
		if v.Pods <= 0 {
			return v
		}
		allowed.Pods = min(allowed.Pods, v.Pods)
		allowed.Reason = cmp.Or(v.Reason, allowed.Reason)
	}
	return allowed
}

// release releases n pods of a candidate to the nodes that were chosen for them, if all constraints allow it, and returns
// what they may cost. Otherwise it notes why they wait.
func (list constraints) release(cy *cycle, c *candidate, n int) (units core.Units, released bool) {
	request := Request{cycle: cy, candidate: c, pods: n}
	v := list.allow(request)
	if v.Pods <= 0 {
		c.hold(v.Reason, cmp.Or(v.Account, c.blockedOn))
		return 0, false
	}
	for _, constraint := range list {
		constraint.Reserve(request)
	}
	for _, cost := range c.costOf(n) {
		units += cost.Units
	}
	cy.release(c, n, cmp.Or(v.Reason, core.Budget))
	return units, true
}

// releaseAnywhere releases the next pods of a candidate, and leaves their nodes to the scheduler. Pods that cost units are
// released one by one, so that namespaces take turns.
func (list constraints) releaseAnywhere(cy *cycle, c *candidate) (units core.Units, released bool) {
	n := min(cy.releasable(c), c.allowed)
	if c.grows() || len(c.costOf(n)) > 0 {
		n = 1
	}
	return list.release(cy, c, n)
}

func (list constraints) headroom(u Usage) core.Units {
	units := core.Units(Unbounded)
	for _, constraint := range list {
		units = min(units, constraint.Headroom(u))
	}
	return units
}
