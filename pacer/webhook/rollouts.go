package webhook

import (
	"maps"
	"math"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/intake"
)

// replacedWithin is how long after a marked pod has gone its replacement may be created.
const replacedWithin = time.Minute

// heldRollouts is what admission knows of the deletions in each rollout. It is safe for concurrent use.
type heldRollouts struct {
	mu       sync.Mutex
	marked   inspect.Index[workload.Owner, types.UID, bool] // true if the pod's replacement gets a gate
	kept     inspect.Index[rollout, types.UID, bool]
	rollouts map[types.UID]rollout        // of the marked pods
	goneAt   map[workload.Owner]time.Time // when a marked pod was last deleted, or lost its mark
	quota    pullfirst.Quota[string, rollout]
}

// rollout is the change of a workload to a revision.
type rollout struct {
	owner    workload.Owner
	revision string
}

func rolloutOf(next ruleset.Replacement) rollout {
	return rollout{owner: next.Owner, revision: next.Revision}
}

func newHeldRollouts() *heldRollouts {
	return &heldRollouts{
		marked:   inspect.Index[workload.Owner, types.UID, bool]{},
		kept:     inspect.Index[rollout, types.UID, bool]{},
		rollouts: map[types.UID]rollout{},
		goneAt:   map[workload.Owner]time.Time{},
	}
}

// seePod takes in a pod.
func (h *heldRollouts) seePod(now time.Time, pod *corev1.Pod, gone bool) {
	mark, marked := gate.DeletionOf(pod)
	h.mu.Lock()
	defer h.mu.Unlock()
	if before, known := h.rollouts[pod.UID]; known {
		h.marked.Note(before.owner, pod.UID, true, false)
		h.kept.Note(before, pod.UID, true, false)
		delete(h.rollouts, pod.UID)
		if !marked {
			h.noteGone(now, before.owner)
		}
	}
	if !marked || mark.Drains() {
		return
	}
	next := rollout{owner: workload.OwnerOf(pod), revision: mark.Revision}
	if gone {
		h.noteGone(now, next.owner)
	} else {
		h.rollouts[pod.UID] = next
		h.marked.Note(next.owner, pod.UID, !mark.ViaStatus, true)
		h.kept.Note(next, pod.UID, true, gate.Kept(pod))
	}
	if mark.ViaStatus { // its replacement gets no gate
		delete(h.goneAt, next.owner)
	}
}

func (h *heldRollouts) noteGone(now time.Time, owner workload.Owner) {
	maps.DeleteFunc(h.goneAt, func(_ workload.Owner, at time.Time) bool { return now.Sub(at) >= replacedWithin })
	h.goneAt[owner] = now
}

// seeBudget takes in a PullBudget. Any of its accounts may pay for a pull, so the one with the least to spare counts. One without
// accounts has not been probed yet.
func (h *heldRollouts) seeBudget(b *v1alpha1.PullBudget, gone bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if gone || len(b.Status.Accounts) == 0 {
		h.quota.Gone(b.Name)
		return
	}
	spare := core.Units(math.MaxInt64)
	for i := range b.Status.Accounts {
		spare = min(spare, accountOf(b, &b.Status.Accounts[i]).Spare())
	}
	h.quota.Offer(b.Name, spare)
}

func accountOf(b *v1alpha1.PullBudget, status *v1alpha1.AccountStatus) pullfirst.Account {
	account := pullfirst.Account{
		Stopped:   b.Annotations[v1alpha1.AnnotationPaused] != "" || status.Breaker != nil && status.Breaker.State != string(feedback.OK),
		Unlimited: status.Unlimited,
		Held:      int(status.Held),
		Headroom:  core.Units(status.Headroom),
	}
	for _, available := range status.Available {
		if available.Class == core.ClassCI.String() {
			account.Free = core.Units(available.Units)
		}
	}
	return account
}

// holds reports whether a deletion of a rollout is held.
func (h *heldRollouts) holds(next ruleset.Replacement) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.kept[rolloutOf(next)]) > 0
}

// heldLately reports whether a new pod of a workload may replace one whose deletion was held.
func (h *heldRollouts) heldLately(now time.Time, owner workload.Owner) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, isGated := range h.marked[owner] {
		if isGated {
			return true
		}
	}
	goneAt, gone := h.goneAt[owner]
	return gone && now.Sub(goneAt) < replacedWithin
}

// marksOthers reports whether a workload has a marked pod other than this one.
func (h *heldRollouts) marksOthers(owner workload.Owner, pod types.UID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for id := range h.marked[owner] {
		if id != pod {
			return true
		}
	}
	return false
}

// covers reports whether the quota covers a replacement. beat is when the controller last completed a turn.
func (h *heldRollouts) covers(now, beat time.Time, next ruleset.Replacement, needs []intake.Need[string]) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.quota.Booked(beat.Add(-intake.BookedWithin))
	return h.quota.Covers(now, rolloutOf(next), next.Together, needs)
}
