package kube

import (
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

// workloadTracker takes in Deployments, their ReplicaSets, and Jobs.
type workloadTracker struct {
	*changes
	groupTracker
}

// ReplicaSet takes in a ReplicaSet.
func (t *workloadTracker) ReplicaSet(rs *appsv1.ReplicaSet) []engine.Event {
	id := Owner{Kind: replicaSetKind, Namespace: rs.Namespace, Name: rs.Name}
	r := keep(t.sets, id, replicaSet{})
	r.owner = id
	if ref := metav1.GetControllerOf(rs); ref != nil {
		r.owner = Owner{Kind: ref.Kind, Namespace: rs.Namespace, Name: ref.Name}
	}
	r.observe(rs)
	_, copied := rs.Annotations[v1alpha1.AnnotationSaved]
	note(t.copies, id, rs, copied)
	if w := t.keepWorkload(r.owner); !slices.Contains(w.Revisions, &r.setRevision) {
		w.Revisions = append(w.Revisions, &r.setRevision)
	}
	t.findRollback(r.owner)
	t.updateGroups(r.owner)
	return t.takeEvents()
}

// ReplicaSetGone takes in the end of a ReplicaSet.
func (t *workloadTracker) ReplicaSetGone(namespace, name string) []engine.Event {
	id := Owner{Kind: replicaSetKind, Namespace: namespace, Name: name}
	delete(t.copies, id)
	r := t.sets[id]
	if r == nil {
		return nil
	}
	w := t.knownWorkload(r.owner)
	w.Revisions = slices.DeleteFunc(w.Revisions, func(other *setRevision) bool { return other == &r.setRevision })
	r.deleted = true
	if r.Live <= 0 {
		delete(t.sets, id)
	}
	return nil
}

// Deployment takes in a Deployment.
func (t *workloadTracker) Deployment(d *appsv1.Deployment) []engine.Event {
	owner := Owner{Kind: deploymentKind, Namespace: d.Namespace, Name: d.Name}
	w := t.keepWorkload(owner)
	replaced := w.deployment == nil || !reflect.DeepEqual(w.deployment.Spec.Strategy, d.Spec.Strategy)
	w.deployment, w.Settled, w.Replicas = d, isSettled(d), int(ptr.Deref(d.Spec.Replicas, 1))
	note(t.altered, owner, true, isAltered(d))
	if replaced {
		t.recheckSlipped(owner)
	}
	t.takeOrders(owner, d)
	return t.takeEvents()
}

// DeploymentGone takes in the end of a Deployment.
func (t *workloadTracker) DeploymentGone(namespace, name string) []engine.Event {
	owner := Owner{Kind: deploymentKind, Namespace: namespace, Name: name}
	delete(t.workloads, owner)
	delete(t.altered, owner)
	t.updateGroups(owner)
	return t.takeEvents()
}

// Job takes in a Job.
func (t *workloadTracker) Job(_ time.Time, j *batchv1.Job) []engine.Event {
	owner := Owner{Kind: jobKind, Namespace: j.Namespace, Name: j.Name}
	w := t.keepWorkload(owner)
	if w.job == nil || w.job.UID != j.UID {
		*w = trackedWorkload{job: j} // another Job with the same name
		t.recheckSlipped(owner)
	}
	w.job = j
	_, marked := j.Annotations[v1alpha1.AnnotationSaved]
	note(t.timedJobs, owner, true, marked || HasDeadline(j) && !jobEnded(j))
	t.takeOrders(owner, j)
	return t.takeEvents()
}

// JobGone takes in the end of a Job. PodGone comes for each of its pods.
func (t *workloadTracker) JobGone(namespace, name string) []engine.Event {
	owner := Owner{Kind: jobKind, Namespace: namespace, Name: name}
	delete(t.timedJobs, owner)
	delete(t.workloads, owner)
	return nil
}

// DeadlineStays notes that the API server does not let us lengthen the deadline of a Job. The holds
// of its pods then end when half of the deadline is over.
func (t *workloadTracker) DeadlineStays(j *batchv1.Job) []engine.Event {
	owner := Owner{Kind: jobKind, Namespace: j.Namespace, Name: j.Name}
	if w := t.knownWorkload(owner); w.job != nil && w.job.UID == j.UID && !w.deadlineFixed {
		w.deadlineFixed = true
		for _, g := range t.byOwner[owner] {
			for _, p := range g.held {
				t.translate(p)
			}
		}
	}
	return t.takeEvents()
}
