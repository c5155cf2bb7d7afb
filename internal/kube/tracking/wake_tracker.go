package tracking

import (
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// wakeTracker finds the ReplicaSets that back off because of a hold. While a kept pod fills a ResourceQuota, the new ReplicaSet fails
// to create its pod. It does not watch the old pod, so nothing tells it when that has gone.
type wakeTracker struct {
	pods      *podState
	workloads *workloadState
	deletions *deletionState

	byOwner map[workload.Owner]*wakeSchedule
}

// longestBackOff is that of a workload's controller. Source: DefaultTypedControllerRateLimiter in client-go.
const longestBackOff = 1000 * time.Second

// wakeSchedule says when the ReplicaSets of a Deployment are woken.
type wakeSchedule struct {
	marked  sets.Set[core.PodID] // the marked pods that count against a ResourceQuota
	freedAt time.Time            // when the last of them went, or lost its mark
	dueAt   time.Time
}

// advance implements [Tracker.Deletions]. A ResourceQuota shows the free capacity only later, so one attempt is not enough. The
// intervals grow, because the failure may have another cause: they are 1 s at first, and 15 s after a minute.
func (t *wakeTracker) advance(now time.Time, out *Deletions) {
	t.noteFreed(now)
	var woken []*wakeSchedule
	for _, id := range sortedOwners(t.workloads.failingSets) {
		set := t.workloads.sets[id]
		if set == nil {
			continue
		}
		s := t.byOwner[set.owner]
		switch {
		case s == nil, now.Sub(s.freedAt) > longestBackOff, !t.pods.namespace(id.Namespace).paced:
		case now.Before(s.dueAt):
			out.RecheckAt = quota.Earlier(out.RecheckAt, s.dueAt)
		default:
			out.BackingOff = append(out.BackingOff, t.workloads.failingSets[id])
			woken = append(woken, s)
		}
	}
	for _, s := range woken {
		s.dueAt = now.Add(max(time.Second, now.Sub(s.freedAt)/4))
		out.RecheckAt = quota.Earlier(out.RecheckAt, s.dueAt)
	}
}

func (t *wakeTracker) noteFreed(now time.Time) {
	for key := range t.deletions.marked {
		if workload.WakingOf(key.Kind) == workload.ByMarkAndReplicaSet && !key.drain {
			keep(t.byOwner, key.Owner, wakeSchedule{})
		}
	}
	for owner, s := range t.byOwner {
		marked := sets.New[core.PodID]()
		for id, p := range t.deletions.marked[heldKey{Owner: owner}] {
			if !p.finished {
				marked.Insert(id)
			}
		}
		if !marked.IsSuperset(s.marked) {
			s.freedAt = now
			s.dueAt = now
		}
		s.marked = marked
		if len(marked) == 0 && now.Sub(s.freedAt) > longestBackOff {
			delete(t.byOwner, owner)
		}
	}
}
