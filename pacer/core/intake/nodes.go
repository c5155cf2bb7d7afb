package intake

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// AheadOn returns on how many nodes the next pods of a workload will stand: on as many as its pods do now, and on at
// least minNodes if it has so many replicas.
func AheadOn(nodes, replicas, minNodes int) int { return max(nodes, min(replicas, minNodes), 1) }

const (
	// aheadAtOnce is how many pods that only bring images may pull or wait at a time. AheadLined is how many of them
	// may wait: they count in the quota of their namespace, and would all start at once if Pace were gone.
	aheadAtOnce = 50
	AheadLined  = 10
)

// MoreAhead returns how many more such pods to make: lacking nodes lack images, waiting pods wait, and released ones
// pull.
func MoreAhead(lacking, waiting, released int) int {
	return max(0, min(lacking, AheadLined-waiting, aheadAtOnce-waiting-released))
}

// Purse is what an account has for nodes that replace others.
type Purse struct {
	Unlimited   bool
	Waiting     int // how many pods wait for the account
	Free, Limit core.Units
	Need        core.Units // what all of the nodes cost together
	Down        bool       // see [Outage.PausesReplacement]
}

// Pauses reports whether no node should be replaced now. forNewNodes says that every new node pulls from the account, for its
// DaemonSets. In an outage it is enough that some pod does: its node may have the last copy of the image.
func (p Purse) Pauses(forNewNodes bool) bool {
	if p.Down {
		return forNewNodes || p.Need > 0
	}
	return forNewNodes && p.Short()
}

// OutagePause is how long an outage pauses the replacement of nodes. It is bounded because a registry may be gone for good,
// and nodes must still get their security fixes.
const OutagePause = time.Hour

// Outage follows whether the registry of an account is down. The zero value is a registry that is up.
type Outage struct {
	// Since is when the circuit breaker first opened. The breaker's own time begins anew with each pod that it tries.
	Since time.Time
}

// Note takes in the circuit breaker of the account. learns is the field limit.learn of its PullBudget.
func (o *Outage) Note(breaker feedback.View, learns bool) {
	open := breaker.State == feedback.Paused || breaker.State == feedback.Trying
	switch {
	case !learns || !open || !breaker.Cause.Class.OfRoute():
		o.Since = time.Time{}
	case o.Since.IsZero():
		o.Since = breaker.Since
	}
}

// PausesReplacement reports whether the registry is down, and has been for less than [OutagePause].
func (o Outage) PausesReplacement(now time.Time) bool {
	return !o.Since.IsZero() && now.Sub(o.Since) < OutagePause
}

// Short reports whether no node should be replaced now: pods wait for the account, or nothing is free.
func (p Purse) Short() bool { return !p.Unlimited && (p.Waiting > 0 || p.Free <= 0) }

// NodesAtOnce returns how many of some nodes the free units of all accounts pay for, if all nodes are alike. If one node
// needs more than half of a limit, half of the limit is enough for it: more may never be free.
//
// 10 nodes need 40 units, and 20 are free: 5 nodes may come. One node needs 80 of a limit of 100: it may come once 50
// are free.
func NodesAtOnce(nodes int, purses []Purse) int {
	allowed := core.Units(nodes)
	for _, p := range purses {
		if p.Unlimited || p.Need == 0 {
			continue
		}
		free := max(p.Free, 0)
		affordable := free * core.Units(nodes) / p.Need
		if affordable == 0 && p.Limit > 0 && free >= max(p.Limit/2, 1) {
			affordable = 1
		}
		allowed = min(allowed, affordable)
	}
	return int(allowed)
}
