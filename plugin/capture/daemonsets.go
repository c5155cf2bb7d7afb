package capture

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/simulate/scenario"
)

// covers reports whether the pods of a DaemonSet run on most nodes of the pool. A scenario runs it on all of them or on none.
func (p *pool) covers(daemons []*corev1.Pod) bool { return 2*len(daemons) > len(p.nodes) }

// readDaemonSets makes workloads of the DaemonSets whose objects were read, so that a timeline can roll them out. The others
// are only images of their pools.
func (s *capture) readDaemonSets() {
	for _, pool := range s.pools {
		for owner, pods := range pool.daemons {
			if !pool.covers(pods) || s.objects[owner] == nil {
				continue
			}
			for _, p := range pods {
				s.addPod(owner, p, pool)
			}
		}
	}
}

// asDaemonSet sets the fields that only a DaemonSet has, and names what it left out.
func asDaemonSet(d *draft.Workload, set *appsv1.DaemonSet) (leftOut []string) {
	d.Kind = scenario.DaemonSet
	if set == nil {
		return nil
	}
	if set.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		return []string{"its update strategy OnDelete: a new image replaces one pod at a time here"}
	}
	if r := set.Spec.UpdateStrategy.RollingUpdate; r != nil {
		surge, unavailable := ptr.Deref(r.MaxSurge, intstr.FromInt32(0)), ptr.Deref(r.MaxUnavailable, intstr.FromInt32(1))
		if r.MaxUnavailable == nil && !gate.IsZero(&surge) { // a DaemonSet has only one of the two
			unavailable = intstr.FromInt32(0)
		}
		d.Strategy = draft.Strategy{MaxSurge: &surge, MaxUnavailable: &unavailable}
	}
	return nil
}
