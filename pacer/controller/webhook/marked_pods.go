package webhook

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// replacedWithin is how long after a marked pod has gone its replacement may be created.
const replacedWithin = time.Minute

// markedPods is what admission knows of the held deletions in each rollout. It is safe for concurrent use.
type markedPods struct {
	mu       sync.Mutex
	marked   inspect.Index[workload.Owner, types.UID, v1alpha1.DeletionMark]
	kept     inspect.Index[rollout, types.UID, bool]
	failing  inspect.Index[string, types.UID, failingPod] // by namespace
	rollouts map[types.UID]rollout                        // of the marked pods
	goneAt   map[workload.Owner]time.Time                 // when a marked pod was last deleted, or lost its mark
	quota    pullfirst.Quota[string, rollout]
}

// failingPod is kept because its rollout fails.
type failingPod struct {
	owner workload.Owner
	name  string
	drain v1alpha1.WaitingDrain
}

func failsInRollout(pod *corev1.Pod) (v1alpha1.DeletionMark, bool) {
	mark, _ := gate.DeletionOf(pod)
	return mark, gate.Kept(pod) && mark.State == v1alpha1.DeletionFailing && !mark.Drains()
}

// rollout is the change of a workload to a revision.
type rollout struct {
	owner    workload.Owner
	revision string
}

func rolloutOf(next ruleset.Replacement) rollout {
	return rollout{owner: next.Owner, revision: next.Revision}
}

func newMarkedPods() *markedPods {
	return &markedPods{
		marked:   inspect.Index[workload.Owner, types.UID, v1alpha1.DeletionMark]{},
		kept:     inspect.Index[rollout, types.UID, bool]{},
		failing:  inspect.Index[string, types.UID, failingPod]{},
		rollouts: map[types.UID]rollout{},
		goneAt:   map[workload.Owner]time.Time{},
	}
}

// observePod records the mark of a pod.
func (m *markedPods) observePod(now time.Time, pod *corev1.Pod, gone bool) {
	mark, marked := gate.DeletionOf(pod)
	m.mu.Lock()
	defer m.mu.Unlock()
	var failing failingPod
	_, fails := failsInRollout(pod)
	if fails {
		failing = failingPod{owner: workload.OwnerOf(pod), name: pod.Name, drain: mark.Drain}
	}
	m.failing.Note(pod.Namespace, pod.UID, failing, fails && !gone)
	if before, known := m.rollouts[pod.UID]; known {
		m.marked.Note(before.owner, pod.UID, mark, false)
		m.kept.Note(before, pod.UID, true, false)
		delete(m.rollouts, pod.UID)
		if !marked {
			m.noteGone(now, before.owner)
		}
	}
	if !marked || mark.Drains() {
		return
	}
	next := rollout{owner: workload.OwnerOf(pod), revision: mark.Revision}
	if gone {
		m.noteGone(now, next.owner)
	} else {
		m.rollouts[pod.UID] = next
		m.marked.Note(next.owner, pod.UID, mark, true)
		m.kept.Note(next, pod.UID, true, gate.Kept(pod))
	}
	if mark.ViaStatus { // its replacement gets no gate
		delete(m.goneAt, next.owner)
	}
}

func (m *markedPods) noteGone(now time.Time, owner workload.Owner) {
	maps.DeleteFunc(m.goneAt, func(_ workload.Owner, at time.Time) bool { return now.Sub(at) >= replacedWithin })
	m.goneAt[owner] = now
}

// observeBudget records the spare quota of a PullBudget. Any of its accounts may pay for a pull, so the one with the least to spare counts. One without
// accounts has not been probed yet.
func (m *markedPods) observeBudget(b *v1alpha1.PullBudget, gone bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if gone || len(b.Status.Accounts) == 0 {
		m.quota.Gone(b.Name)
		return
	}
	spare := core.Units(math.MaxInt64)
	for i := range b.Status.Accounts {
		spare = min(spare, accountOf(b, &b.Status.Accounts[i]).Spare())
	}
	m.quota.Offer(b.Name, spare)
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
func (m *markedPods) holds(next ruleset.Replacement) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.kept[rolloutOf(next)]) > 0
}

// heldLately reports whether a new pod of a workload may replace one whose deletion was held.
func (m *markedPods) heldLately(now time.Time, owner workload.Owner) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, mark := range m.marked[owner] {
		if !mark.ViaStatus {
			return true
		}
	}
	goneAt, gone := m.goneAt[owner]
	return gone && now.Sub(goneAt) < replacedWithin
}

// marksOthers reports whether a workload has a held or released pod other than this one.
func (m *markedPods) marksOthers(owner workload.Owner, pod types.UID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for id, mark := range m.marked[owner] {
		if id != pod && mark.State != v1alpha1.DeletionPulled {
			return true
		}
	}
	return false
}

// failsIn reports whether a rollout in a namespace fails.
func (m *markedPods) failsIn(namespace string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.failing[namespace]) > 0
}

// listFailing returns the failing pods of a workload, by name.
func (m *markedPods) listFailing(owner workload.Owner) (pods []failingPod) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range m.failing[owner.Namespace] {
		if p.owner == owner {
			pods = append(pods, p)
		}
	}
	slices.SortFunc(pods, func(a, b failingPod) int { return cmp.Compare(a.name, b.name) })
	return pods
}

// covers reports whether the quota covers a replacement. beat is when the controller last completed a cycle.
func (m *markedPods) covers(now, beat time.Time, next ruleset.Replacement, needs []intake.Need[string]) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.quota.Booked(beat.Add(-intake.BookedWithin))
	return m.quota.Covers(now, rolloutOf(next), next.Together, needs)
}
