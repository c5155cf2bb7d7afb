package doctor

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// downInScope returns the services that are down, as far as the user asks about their pods.
func (e *exam) downInScope() []view.Down {
	if len(e.Down) == 0 {
		return nil
	}
	asked, serving := sets.New[podKey](), sets.New[podKey]()
	for i := range e.Pods {
		p := &e.Pods[i]
		key := downKey(workload.OwnerOf(p))
		if e.podInScope(p) {
			asked.Insert(key)
		}
		if cluster.Ready(p) && p.DeletionTimestamp == nil { // the status of its workload may lag behind
			serving.Insert(key)
		}
	}
	return lists.Filter(e.Down, func(d view.Down) bool {
		key := podKey{d.Namespace, d.Workload}
		return asked.Has(key) && (d.Nodes > 0 || !serving.Has(key))
	})
}

// downKey names a workload as view.Down does.
func downKey(owner workload.Owner) podKey {
	return podKey{owner.Namespace, cluster.Target{Kind: cluster.Kind(owner.Kind), Name: owner.Name}.String()}
}

// isOfNewRelease reports whether a rollout asks for an image that no node has.
func (e *exam) isOfNewRelease(f failure) bool {
	if !f.ongoing || f.named == nil || f.ofSandbox() || len(e.holders(f.image))+len(e.runningPods[f.image]) > 0 {
		return false
	}
	isUpdating := func(s appsv1.StatefulSet) bool {
		return f.owner == workload.Owner{Kind: "StatefulSet", Namespace: s.Namespace, Name: s.Name} && s.Status.CurrentRevision != s.Status.UpdateRevision
	}
	failing, all := e.revisions().of(f)
	return len(all) > 1 && failing == all[len(all)-1] && e.beganWithItsRevision(f.named) || e.keptFor(f.named) != nil || slices.ContainsFunc(e.StatefulSets, isUpdating)
}

// beganWithItsRevision tells a rollout from the replacement of pods that once had their image.
func (e *exam) beganWithItsRevision(p *corev1.Pod) bool {
	ref := metav1.GetControllerOfNoCopy(p)
	return ref != nil && p.CreationTimestamp.Sub(e.setsCreated()[podKey{p.Namespace, ref.Name}]) < soonAfter
}

func (e *exam) indexSetsCreated() map[podKey]time.Time {
	created := map[podKey]time.Time{}
	for i := range e.ReplicaSets {
		rs := &e.ReplicaSets[i]
		created[podKey{rs.Namespace, rs.Name}] = rs.CreationTimestamp.Time
	}
	return created
}

// lacksOnlyNewReleases reports whether a registry may never have had any of the images that it does not find.
func (e *exam) lacksOnlyNewReleases(host string) bool {
	return !slices.ContainsFunc(e.allFailures, func(f failure) bool {
		return f.host == host && f.ongoing && f.Class == feedback.NotFound && !e.isOfNewRelease(f)
	})
}

// stopsAService reports whether a rollout has left a workload without a Ready pod. A rollback may then help, whoever is at fault.
func (e *exam) stopsAService(f failure) bool {
	key := downKey(f.owner)
	return slices.ContainsFunc(e.down(), func(d view.Down) bool { return podKey{d.Namespace, d.Workload} == key }) && e.isOfNewRelease(f)
}
