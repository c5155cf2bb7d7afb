package engine

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// A throttled kubelet asks again after 10 s, then after twice as long, up to 5 min. The back-off belongs to the pod, so
// another pod in its place pulls at once. Source: Kubernetes 1.37, pkg/kubelet/images/image_manager.go.
const (
	// retryAfter is how long a pod must have been in back-off: as long again is still to come, and a new pod takes
	// about 4 s to ask, measured on a real kubelet.
	retryAfter = 20 * time.Second
	// retryPause is how long the next pod waits that lacks the same image on the same node: once the image is there,
	// all of them start. It doubles after each 429, or Pace would ask more often than kubelets do.
	retryPause = time.Minute
)

// retries shares the quota that comes back among throttled pods. The zero value is ready to use.
type retries struct {
	spentReadings map[core.AccountID]time.Time // when each probe was sent whose result was used already
	recent        map[nodeImage]lastRetry
}

// nodeImage is an image that a node needs.
type nodeImage struct {
	node  core.NodeID
	image core.Image
}

// lastRetry is when a pod was replaced for a pull, and how long no other is.
type lastRetry struct {
	retriedAt time.Time
	wait      time.Duration
}

// throttledPod is a pod in back-off after a 429.
type throttledPod struct {
	id       core.PodID
	pull     nodeImage
	account  core.AccountID
	failedAt time.Time
	// scatters says that Pace cannot choose nodes for the pods of its workload. If it shares its pull with others, its successor
	// would need one more pull on another node.
	scatters bool
}

// choose returns the pods to replace now, at most one for each node and image, and takes their units off free. The price of
// a whole pull must be free: a pull that gets only some of its units still pays for these, and begins again. Pulls that start
// most pods come first.
func (r *retries) choose(now time.Time, free map[core.AccountID]core.Units, pods []throttledPod, price func(core.Image, core.AccountID) core.Units) []throttledPod {
	var out []throttledPod
	for _, w := range mostPodsFirst(pods) {
		if len(out) == maxRetries {
			break
		}
		p := w.first
		units := max(1, price(p.pull.image, p.account))
		earlier := r.recent[p.pull]
		rests := now.Sub(p.failedAt) < retryAfter || now.Sub(earlier.retriedAt) < earlier.wait || (p.scatters && w.pods > 1)
		if free[p.account] < units || (rests && w.pods == 1) {
			continue
		}
		free[p.account] -= units
		if !rests { // otherwise the unit is left for the kubelet's next attempt, which starts several pods there
			out = append(out, p)
		}
	}
	return out
}

const maxRetries = 16 // in one decision

// waitingPull is the pod that has waited longest for a throttled pull, and how many wait for it.
type waitingPull struct {
	first throttledPod
	pods  int
}

// mostPodsFirst lists throttled pulls by how many pods each would start, then by how long ago they failed. It sorts pods.
func mostPodsFirst(pods []throttledPod) (pulls []waitingPull) {
	slices.SortStableFunc(pods, func(a, b throttledPod) int { return a.failedAt.Compare(b.failedAt) })
	index := map[nodeImage]int{}
	for _, p := range pods {
		i, known := index[p.pull]
		if !known {
			i = len(pulls)
			pulls = append(pulls, waitingPull{first: p})
			index[p.pull] = i
		}
		pulls[i].pods++
	}
	slices.SortStableFunc(pulls, func(a, b waitingPull) int { return b.pods - a.pods })
	return pulls
}

// freeUnits returns the free units of accounts with a new probe result, less what held pods may take of them now. Held
// pods cannot ask for themselves. Accounts without free units are left out.
func (r *retries) freeUnits(accounts []View) map[core.AccountID]core.Units {
	free := map[core.AccountID]core.Units{}
	for i := range accounts {
		a := &accounts[i]
		var taken, units core.Units
		if len(a.Available) > 0 {
			taken = min(a.Demand, a.Available[core.ClassRollout])
		}
		switch {
		case a.Breaker.State != feedback.OK, a.Paused:
		case a.Unlimited:
			units = math.MaxInt64
		case a.SentAt.IsZero(): // the limit is declared
			units = a.Available[core.ClassRollout] - taken
		case !a.SentAt.Equal(r.spentReadings[a.Account]):
			units = a.Remaining - taken
		}
		if units > 0 {
			free[a.Account] = units
		}
	}
	return free
}

// note takes in that a pod is replaced for a pull. That uses up the probe results of the accounts.
func (r *retries) note(now time.Time, pull nodeImage, accounts []View) {
	r.spentReadings = make(map[core.AccountID]time.Time, len(accounts))
	for i := range accounts {
		r.spentReadings[accounts[i].Account] = accounts[i].SentAt
	}
	if r.recent == nil {
		r.recent = map[nodeImage]lastRetry{}
	}
	wait := max(retryPause, 2*r.recent[pull].wait)
	maps.DeleteFunc(r.recent, func(_ nodeImage, last lastRetry) bool { return now.Sub(last.retriedAt) >= 2*last.wait })
	r.recent[pull] = lastRetry{now, wait}
}
