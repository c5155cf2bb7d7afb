package engine

import (
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// Refused is a pod that waits in back-off because a registry refused its pull. If it is evicted, its owner makes
// another one at no cost.
type Refused struct {
	Pod     core.PodID
	Node    core.NodeID
	Image   core.Image
	Account core.AccountID
	At      time.Time // of the last attempt
	Held    bool      // the next pod will be held until a turn sends it to a node
	Repair  bool      // it will also replace a lost one, and so start even if its workload is paused
}

// A refused kubelet asks again after 10 s, then after twice as long, up to 5 min. The back-off belongs to the pod, so
// another pod in its place pulls at once. Source: Kubernetes 1.37, pkg/kubelet/images/image_manager.go.
const (
	// renewAfter is how long a pod must have been in back-off: as long again is still to come, and a new pod takes
	// about 4 s to ask, measured on a real kubelet.
	renewAfter = 20 * time.Second
	// renewPause is how long the next pod waits that lacks the same image on the same node: once the image is there,
	// all of them start. It doubles after each refusal, or Pace would ask more often than kubelets do.
	renewPause = time.Minute
	// maxRenewals is how many pods are replaced at once.
	maxRenewals = 16
)

// Renewals chooses refused pods to replace when units are free again. It remembers which it chose lately. The zero
// value is ready to use.
type Renewals struct {
	spentReadings map[core.AccountID]time.Time // when each reading was sent that was used already
	recent        map[refusedPull]lastRenewal
}

// refusedPull is an image that a node was refused.
type refusedPull struct {
	node  core.NodeID
	image core.Image
}

// lastRenewal is when a pod was replaced for a pull, and how long no other is.
type lastRenewal struct {
	renewedAt time.Time
	wait      time.Duration
}

// Choose returns the refused pods to replace now, at most one for each node and image, as far as the decision shows free
// units. The price of a whole pull must be free: a pull that gets only some of its units still pays for these, and
// begins again. Pulls that start most pods come first.
func (r *Renewals) Choose(d Decision, refused iter.Seq[Refused], price func(core.Image, core.AccountID) core.Units) []Refused {
	free := r.freeUnits(d)
	if len(free) == 0 {
		return nil
	}
	var out []Refused
	for _, w := range mostPodsFirst(refused) {
		if len(out) == maxRenewals {
			break
		}
		p := w.first
		pull, units := refusedPull{p.Node, p.Image}, max(1, price(p.Image, p.Account))
		earlier := r.recent[pull]
		rests := d.At.Sub(p.At) < renewAfter || d.At.Sub(earlier.renewedAt) < earlier.wait
		if free[p.Account] < units || rests && w.pods == 1 {
			continue
		}
		if free[p.Account] -= units; rests {
			continue // the unit is left for its kubelet's next attempt: it starts several pods there
		}
		if len(out) == 0 {
			r.noteReadings(d)
		}
		r.recent[pull] = lastRenewal{d.At, max(renewPause, 2*earlier.wait)}
		out = append(out, p)
	}
	return out
}

// longestRefused sorts pods by how long ago they were refused, the longest first.
func longestRefused(refused iter.Seq[Refused]) []Refused {
	return slices.SortedStableFunc(refused, func(a, b Refused) int { return a.At.Compare(b.At) })
}

// waitingPull is the pod that has waited longest for a refused pull, and how many wait for it.
type waitingPull struct {
	first Refused
	pods  int
}

// mostPodsFirst lists refused pulls by how many pods each would start, then by how long ago they were refused.
func mostPodsFirst(refused iter.Seq[Refused]) (pulls []waitingPull) {
	index := map[refusedPull]int{}
	for _, p := range longestRefused(refused) {
		i, known := index[refusedPull{p.Node, p.Image}]
		if !known {
			i = len(pulls)
			pulls = append(pulls, waitingPull{first: p})
			index[refusedPull{p.Node, p.Image}] = i
		}
		pulls[i].pods++
	}
	slices.SortStableFunc(pulls, func(a, b waitingPull) int { return b.pods - a.pods })
	return pulls
}

// freeUnits returns the free units of accounts with a new reading, less what held pods may take of them now. Held
// pods cannot ask for themselves.
func (r *Renewals) freeUnits(d Decision) map[core.AccountID]core.Units {
	free := map[core.AccountID]core.Units{}
	for i := range d.Accounts {
		a := &d.Accounts[i]
		var taken core.Units
		if len(a.Available) > 0 {
			taken = min(a.Demand, a.Available[core.ClassRollout])
		}
		switch {
		case a.Breaker.State != feedback.OK, a.Paused:
		case a.Unlimited:
			free[a.Account] = math.MaxInt64
		case a.SentAt.IsZero(): // the limit is declared
			free[a.Account] = a.Available[core.ClassRollout] - taken
		case a.Remaining > 0 && !a.SentAt.Equal(r.spentReadings[a.Account]):
			free[a.Account] = a.Remaining - taken
		}
	}
	return free
}

// noteReadings marks the readings of a decision as used, and forgets old renewals.
func (r *Renewals) noteReadings(d Decision) {
	r.spentReadings = make(map[core.AccountID]time.Time, len(d.Accounts))
	for i := range d.Accounts {
		r.spentReadings[d.Accounts[i].Account] = d.Accounts[i].SentAt
	}
	if r.recent == nil {
		r.recent = map[refusedPull]lastRenewal{}
	}
	maps.DeleteFunc(r.recent, func(_ refusedPull, last lastRenewal) bool { return d.At.Sub(last.renewedAt) >= 2*last.wait })
}
