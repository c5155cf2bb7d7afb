package controller

import (
	"context"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/tracking"
)

// standby remembers each ReplicaSet as it was when most of its pods served, while this replica does not lead. A drain
// may evict the leader together with other pods, and the next leader must know that their successors are repairs.
type standby struct {
	cache  cache.Informers
	mu     sync.Mutex
	served map[types.UID]*appsv1.ReplicaSet // nil: this replica leads
}

// NeedLeaderElection returns false: it watches for the time when this replica leads.
func (s *standby) NeedLeaderElection() bool { return false }

// Start watches for as long as the cache does. It implements manager.Runnable.
func (s *standby) Start(ctx context.Context) error {
	_, _, err := watchKinds(ctx, s.cache, s.see, &appsv1.ReplicaSet{})
	return err
}

// mostServed returns the newer state of a ReplicaSet, unless it lost pods that it still wants. 8 served and now 4 do: the
// new state counts only if no more than 4 are wanted. earlier may be nil.
func mostServed(earlier, newer *appsv1.ReplicaSet) *appsv1.ReplicaSet {
	if earlier == nil || earlier.UID != newer.UID {
		return newer
	}
	if newer.Status.ReadyReplicas >= min(earlier.Status.ReadyReplicas, ptr.Deref(newer.Spec.Replicas, 1)) {
		return newer
	}
	return earlier
}

func (s *standby) see(before, after client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch set, _ := after.(*appsv1.ReplicaSet); {
	case s.served == nil:
	case set == nil:
		delete(s.served, before.GetUID())
	default:
		s.served[set.UID] = mostServed(s.served[set.UID], set)
	}
}

// handOver shows a new tracker what served, before it sees the cluster as it is now.
func (s *standby) handOver(tracker *tracking.Tracker, cluster []change) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range cluster {
		if set := s.served[c.object.GetUID()]; set != nil {
			tracker.ReplicaSet(set) // no event follows while no pod is known
		}
	}
	s.served = nil
}
