package evictions

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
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

// Retries shares the quota that comes back among throttled pods. The zero value is ready to use.
type Retries struct {
	recent map[Pull]lastRetry
}

// Pull is an image that a node needs.
type Pull struct {
	Node  core.NodeID
	Image core.Image
}

// lastRetry is when a pod was replaced for a pull, and how long no other is.
type lastRetry struct {
	retriedAt time.Time
	wait      time.Duration
}

// ThrottledPod is a pod in back-off after a 429.
type ThrottledPod struct {
	ID       core.PodID
	Pull     Pull
	Account  core.AccountID
	FailedAt time.Time
	// Scatters says that Pace cannot choose nodes for the pods of its workload. If it shares its pull with others, its successor
	// would need one more pull on another node.
	Scatters bool
}

// Choose returns the pods to replace now, at most one for each node and image, and takes their units off free. The price of
// a whole pull must be free: a pull that gets only some of its units still pays for these, and begins again. Pulls that start
// most pods come first.
func (r *Retries) Choose(now time.Time, free map[core.AccountID]core.Units, pods []ThrottledPod, price func(core.Image, core.AccountID) core.Units) []ThrottledPod {
	var out []ThrottledPod
	for _, w := range mostPodsFirst(pods) {
		if len(out) == maxRetries {
			break
		}
		p := w.first
		units := max(1, price(p.Pull.Image, p.Account))
		earlier := r.recent[p.Pull]
		rests := now.Sub(p.FailedAt) < retryAfter || now.Sub(earlier.retriedAt) < earlier.wait || (p.Scatters && w.pods > 1)
		if free[p.Account] < units || (rests && w.pods == 1) {
			continue
		}
		free[p.Account] -= units
		if !rests { // otherwise the unit is left for the kubelet's next attempt, which starts several pods there
			out = append(out, *p)
		}
	}
	return out
}

const maxRetries = 16 // in one decision

// waitingPull is the pod that has waited longest for a throttled pull, and how many wait for it.
type waitingPull struct {
	first *ThrottledPod
	pods  int
}

// mostPodsFirst lists throttled pulls by how many pods each would start, then by how long ago they failed.
func mostPodsFirst(pods []ThrottledPod) []waitingPull {
	pulls := make([]waitingPull, 0, len(pods))
	index := make(map[Pull]int, len(pods))
	for i := range pods {
		p := &pods[i]
		k, known := index[p.Pull]
		if !known {
			index[p.Pull] = len(pulls)
			pulls = append(pulls, waitingPull{first: p, pods: 1})
			continue
		}
		pulls[k].pods++
		if failedEarlier(p, pulls[k].first) < 0 {
			pulls[k].first = p
		}
	}
	slices.SortFunc(pulls, func(a, b waitingPull) int {
		if a.pods != b.pods {
			return b.pods - a.pods
		}
		return failedEarlier(a.first, b.first)
	})
	return pulls
}

func failedEarlier(a, b *ThrottledPod) int {
	if order := a.FailedAt.Compare(b.FailedAt); order != 0 {
		return order
	}
	return cmp.Compare(a.ID, b.ID)
}

// Note takes in that a pod is replaced for a pull.
func (r *Retries) Note(now time.Time, pull Pull) {
	if r.recent == nil {
		r.recent = map[Pull]lastRetry{}
	}
	wait := max(retryPause, 2*r.recent[pull].wait)
	maps.DeleteFunc(r.recent, func(_ Pull, last lastRetry) bool { return now.Sub(last.retriedAt) >= 2*last.wait })
	r.recent[pull] = lastRetry{now, wait}
}
