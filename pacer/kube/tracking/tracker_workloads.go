package tracking

import (
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// ReplicaSet takes in a ReplicaSet.
func (t *Tracker) ReplicaSet(rs *appsv1.ReplicaSet) []engine.Event {
	id := workload.Owner{Kind: workload.ReplicaSetKind, Namespace: rs.Namespace, Name: rs.Name}
	r := keep(t.workloads.sets, id, replicaSet{})
	r.Owner = id
	if ref := metav1.GetControllerOf(rs); ref != nil {
		r.Owner = workload.Owner{Kind: ref.Kind, Namespace: rs.Namespace, Name: ref.Name}
	}
	r.Observe(rs)
	_, copied := rs.Annotations[v1alpha1.AnnotationSaved]
	note(t.workloads.copies, id, rs, copied)
	note(t.workloads.failingSets, id, rs, failsToCreate(rs))
	if w := t.workloads.keepWorkload(r.Owner); !slices.Contains(w.Revisions, &r.SetRevision) {
		w.Revisions = append(w.Revisions, &r.SetRevision)
	}
	t.groupTracker.findRollback(r.Owner)
	t.groupTracker.updateGroups(r.Owner)
	return t.events.take()
}

// ReplicaSetGone takes in the end of a ReplicaSet.
func (t *Tracker) ReplicaSetGone(namespace, name string) []engine.Event {
	id := workload.Owner{Kind: workload.ReplicaSetKind, Namespace: namespace, Name: name}
	delete(t.workloads.copies, id)
	delete(t.workloads.failingSets, id)
	r := t.workloads.sets[id]
	if r == nil {
		return nil
	}
	w := t.workloads.knownWorkload(r.Owner)
	w.Revisions = slices.DeleteFunc(w.Revisions, func(other *workload.SetRevision) bool { return other == &r.SetRevision })
	r.deleted = true
	if r.Live <= 0 {
		delete(t.workloads.sets, id)
	}
	return nil
}

// Deployment takes in a Deployment.
func (t *Tracker) Deployment(d *appsv1.Deployment) []engine.Event {
	owner := workload.Owner{Kind: workload.DeploymentKind, Namespace: d.Namespace, Name: d.Name}
	w := t.workloads.keepWorkload(owner)
	replaced := w.deployment == nil || !reflect.DeepEqual(w.deployment.Spec.Strategy, d.Spec.Strategy)
	w.deployment = d
	w.Settled = workload.IsSettled(d)
	w.Replicas = int(ptr.Deref(d.Spec.Replicas, 1))
	note(t.workloads.altered, owner, true, workload.IsAltered(d))
	if replaced {
		t.ungated.recheckSlipped(owner)
	}
	t.groupTracker.takeOrders(owner, d)
	return t.events.take()
}

// DeploymentGone takes in the end of a Deployment.
func (t *Tracker) DeploymentGone(namespace, name string) []engine.Event {
	owner := workload.Owner{Kind: workload.DeploymentKind, Namespace: namespace, Name: name}
	delete(t.workloads.byOwner, owner)
	delete(t.workloads.altered, owner)
	t.groupTracker.updateGroups(owner)
	return t.events.take()
}

// Job takes in a Job.
func (t *Tracker) Job(_ time.Time, j *batchv1.Job) []engine.Event {
	owner := workload.Owner{Kind: workload.JobKind, Namespace: j.Namespace, Name: j.Name}
	w := t.workloads.keepWorkload(owner)
	if w.job == nil || w.job.UID != j.UID {
		*w = trackedWorkload{job: j} // another Job with the same name
		t.ungated.recheckSlipped(owner)
	}
	w.job = j
	if w.hasDeadline() {
		t.groupTracker.stopWaiting(owner)
	}
	t.groupTracker.takeOrders(owner, j)
	return t.events.take()
}

// JobGone takes in the end of a Job. PodGone comes for each of its pods.
func (t *Tracker) JobGone(namespace, name string) []engine.Event {
	delete(t.workloads.byOwner, workload.Owner{Kind: workload.JobKind, Namespace: namespace, Name: name})
	return nil
}

// Rollout takes in a Rollout that was seen at now.
func (t *Tracker) Rollout(now time.Time, u *unstructured.Unstructured) []engine.Event {
	t.stepTracker.updateRollout(now, u)
	return t.events.take()
}

// RolloutGone takes in the end of a Rollout. PodGone comes for each of its pods.
func (t *Tracker) RolloutGone(namespace, name string) []engine.Event {
	t.stepTracker.removeRollout(namespace, name)
	return t.events.take()
}

// AskStep takes in that somebody has waited at a step since some time, and returns whether the step
// is held. hopeless has the PullBudgets whose demand exceeds their supply. A step that is not held
// is forgotten at once. The Reason is Unverified if the Rollout is not at that step: our cache may
// be older than the question.
func (t *Tracker) AskStep(now time.Time, s rollouts.Step, since time.Time, hopeless map[string]bool) (ruleset.Verdict, []engine.Event) {
	verdict := t.stepTracker.askStep(now, s, since, hopeless)
	return verdict, t.events.take()
}

// Run takes in an AnalysisRun. When it ends, nobody waits at its step any more. If the run ended
// before this process saw it, and with our permission, an earlier process had released the step.
func (t *Tracker) Run(now time.Time, r rollouts.Run, gone bool) []engine.Event {
	t.stepTracker.updateRun(now, r, gone)
	return t.events.take()
}

// Paused returns the runs that ended without a result because we held their step, by Rollout. Argo
// paused these Rollouts. They ask again when they go on.
func (t *Tracker) Paused() map[workload.Owner][]rollouts.Run {
	return t.stepTracker.paused()
}

// StepReleased takes in that a step was released.
func (t *Tracker) StepReleased(now time.Time, s rollouts.Step, mark v1alpha1.ReleaseMark) []engine.Event {
	t.stepTracker.releaseStep(now, s, mark)
	return t.events.take()
}

// EndStep takes in that nobody waits at a step any more. A released step no longer blocks others,
// and is counted as its pods come.
func (t *Tracker) EndStep(now time.Time, s rollouts.Step) []engine.Event {
	t.stepTracker.endStep(now, s)
	return t.events.take()
}

// ObserveSet takes in a [workload.Set]. For one whose pods run on new nodes, see [Tracker.DaemonSet].
func ObserveSet(t *Tracker, set client.Object) []engine.Event {
	owner := workload.Owner{Kind: workload.KindName(set), Namespace: set.GetNamespace(), Name: set.GetName()}
	t.workloads.keepWorkload(owner).observeSet(set)
	t.deletions.ObserveSet(owner, set)
	t.groupTracker.takeOrders(owner, set)
	return t.events.take()
}

// ForgetSet takes in the end of a [workload.Set].
func ForgetSet(t *Tracker, owner workload.Owner) []engine.Event {
	delete(t.workloads.byOwner, owner)
	t.deletions.ObserveSet(owner, nil)
	t.groupTracker.updateGroups(owner)
	return t.events.take()
}
