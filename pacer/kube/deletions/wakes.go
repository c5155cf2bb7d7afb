package deletions

import (
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// While a kept pod fills a ResourceQuota, the new ReplicaSet fails to create its pod, and backs off. It does not watch the old pod, so
// nothing tells it when that has gone.

// longestBackOff is that of a workload's controller. Source: DefaultTypedControllerRateLimiter in client-go.
const longestBackOff = 1000 * time.Second

// wakeReplicaSets lists the ReplicaSets that must try again. A ResourceQuota shows the free capacity only later, so one attempt is not enough.
// The intervals grow, because the failure may have another cause: they are 1 s at first, and 15 s after a minute.
func (t *Tracker) wakeReplicaSets(now time.Time, out *Result) {
	t.recordFreedPods(now)
	var woken []*wakeSchedule
	failing := t.cluster.FailingReplicaSets()
	for _, id := range workload.SortedOwners(failing) {
		set := t.cluster.ReplicaSet(id)
		if set == nil {
			continue
		}
		s := t.wakes[set.Owner]
		namespace := t.cluster.Namespace(id.Namespace)
		switch {
		case s == nil, now.Sub(s.freedAt) > longestBackOff, namespace == nil, !inspect.IsOptedIn(namespace), inspect.IsSwitchedOff(namespace):
		case now.Before(s.dueAt):
			out.RecheckAt = quota.Earlier(out.RecheckAt, s.dueAt)
		default:
			out.BackingOff = append(out.BackingOff, failing[id])
			woken = append(woken, s)
		}
	}
	for _, s := range woken {
		s.dueAt = now.Add(max(time.Second, now.Sub(s.freedAt)/4))
		out.RecheckAt = quota.Earlier(out.RecheckAt, s.dueAt)
	}
}

func (t *Tracker) recordFreedPods(now time.Time) {
	for key := range t.marked {
		if workload.WakingOf(key.Kind) == workload.ByMarkAndReplicaSet && !key.drain && t.wakes[key.Owner] == nil {
			t.wakes[key.Owner] = &wakeSchedule{}
		}
	}
	for owner, s := range t.wakes {
		marked := sets.New[core.PodID]()
		for id, p := range t.marked[heldKey{Owner: owner}] {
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
			delete(t.wakes, owner)
		}
	}
}
