package tracking

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// workloadState stores the owners of pods.
type workloadState struct {
	byOwner  map[workload.Owner]*trackedWorkload
	sets     map[workload.Owner]*replicaSet
	rollouts map[workload.Owner]*trackedRollout
	altered  map[workload.Owner]bool               // Deployments with fields that Pace changed
	copies   map[workload.Owner]*appsv1.ReplicaSet // ReplicaSets with a copy of the annotation that remembers these fields

	failingSets map[workload.Owner]*appsv1.ReplicaSet // ReplicaSets that fail to create a pod
}

// trackedWorkload is what is known of a workload.
type trackedWorkload struct {
	intake.Workload[*corev1.PodTemplateSpec]
	deployment *appsv1.Deployment // nil: it is none, or was not seen yet
	job        *batchv1.Job       // nil: it is none, or was not seen yet
	set        client.Object      // nil: it is no [workload.Set], or was not seen yet
	paused     bool
	neverPack  bool
	waves      engine.Waves // those that its annotations ask for
	resumedAt  time.Time    // when a person last resumed it
	override   string       // a person's order to release its pods, as written
	judged     judged

	// templates are those of set.
	templates templateHistory
	// prePullsAtOnce is that of [deletions.Queue.WidenPrePulls].
	prePullsAtOnce int
}

// object returns the Deployment or the set, or nil.
func (w *trackedWorkload) object() client.Object {
	if w.deployment != nil {
		return w.deployment
	}
	return w.set
}

// hasDeadline reports whether it is a Job whose pods must not be held.
func (w *trackedWorkload) hasDeadline() bool {
	return intake.PatienceFor(workload.PodDeadline(w.job)) != intake.MayWait
}

// observeSet takes in a [workload.Set].
func (w *trackedWorkload) observeSet(set client.Object) {
	if w.set == nil || w.set.GetGeneration() != set.GetGeneration() {
		template, _ := workload.TemplateOf(set)
		w.templates.add(inspect.Digest(template))
	}
	w.set = set
}

// judged is the last answer of mayHold, and what it was for.
type judged struct {
	deployment *appsv1.Deployment
	namespace  *corev1.Namespace
	rules      *ruleset.Rules
	mayHold    bool
}

// replicaSet is what is known of a ReplicaSet, to tell what its pods are for.
type replicaSet struct {
	workload.SetState
	deleted bool // it was deleted, but its pods still exist
}

type trackedRollout struct {
	*rollouts.Rollout
	object *unstructured.Unstructured
}

// failsToCreate reports whether a ReplicaSet lacks pods and reports a failure. The reason of that condition does not count, because it
// stays FailedDelete if that came first.
func failsToCreate(rs *appsv1.ReplicaSet) bool {
	fails := slices.ContainsFunc(rs.Status.Conditions, func(c appsv1.ReplicaSetCondition) bool {
		return c.Type == appsv1.ReplicaSetReplicaFailure && c.Status == corev1.ConditionTrue
	})
	return fails && rs.Status.Replicas < ptr.Deref(rs.Spec.Replicas, 1)
}

// laneOf returns what a pod of the ReplicaSet is for. live counts the pods that we saw, including
// this one. The ReplicaSet may report more, as the two are watched apart. In doubt the answer is a
// normal rollout: after a restart we know only of pods that serve now.
func (w *trackedWorkload) laneOf(r *replicaSet, live int) engine.Lane {
	return engine.LaneOf(w.GoesBack(&r.SetRevision), max(live, r.ReportedPods), r.Served)
}

// rollsOut is [engine.Group.RollsOut] for the pods of a ReplicaSet, which may be nil. A new ReplicaSet may be seen after its pods,
// and before the change of its Deployment.
func (w *trackedWorkload) rollsOut(r *replicaSet) bool {
	if r == nil || r.Template == nil {
		return true
	}
	isNewer := w.deployment != nil && r.Number > workload.Revision(w.deployment)
	return isNewer || w.RollsOut(&r.SetRevision)
}

// replacesPods is [engine.Group.RollsOut] for the pulls of held deletions. A drain holds those of a workload that is complete.
func (w *trackedWorkload) replacesPods() bool {
	if w.deployment != nil {
		return !w.Settled
	}
	counts := workload.CountsOf(w.set)
	return !counts.Observed || counts.Updated < counts.Wanted
}

// newest returns the ReplicaSet of a Deployment's newest template, or nil while it is not known.
func (w *trackedWorkload) newest() *workload.SetRevision {
	d := w.deployment
	if d == nil || d.Status.ObservedGeneration < d.Generation {
		return nil
	}
	for _, r := range w.Revisions {
		numbered := strconv.Itoa(r.Number) == d.Annotations[workload.RevisionAnnotation] && w.Current(r)
		if numbered && r.Template != nil && workload.SameTemplate(d, r.Template) {
			return r
		}
	}
	return nil
}

// knownWorkload returns what is known of a workload, to read it only. It is never nil.
func (s *workloadState) knownWorkload(owner workload.Owner) *trackedWorkload {
	if w := s.byOwner[owner]; w != nil {
		return w
	}
	return &trackedWorkload{}
}

// stepProgress returns how far the Rollout is with a step. A Rollout that goes back no longer needs
// the step.
func (s *workloadState) stepProgress(step rollouts.Step) intake.Progress {
	r := s.rollouts[workload.OwnerOfStep(step)]
	if r == nil {
		return intake.Progress{}
	}
	pods, makingStep, ok := r.Opens(step.Index)
	p := intake.Progress{
		Underway: ok && r.RollsOut(step), Waits: r.IsAt(step), Behind: !r.Full && r.Index > makingStep, Opens: pods,
	}
	if set := s.sets[workload.SetOfStep(step)]; set != nil {
		p.Live = set.Live
	}
	return p
}

// stepPod returns the pod that stands for pod i of a step, as far as it is known. It is held while
// the step is. Afterwards it is a pod on its way to a node.
func (s *workloadState) stepPod(c *intake.Claim[rollouts.Step], i int) *corev1.Pod {
	template := &s.rollouts[workload.OwnerOfStep(c.Step)].Template
	if r := s.sets[workload.SetOfStep(c.Step)]; r != nil && r.Template != nil {
		template = r.Template // the Rollout may only refer to a Deployment
	}
	p := standInPod(c.Step, i)
	p.CreationTimestamp = metav1.NewTime(c.Since)
	p.Spec = template.Spec
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: workload.ReplicaSetKind, Name: workload.SetOfStep(c.Step).Name, Controller: new(true)}}
	p.Labels = labels.Merge(template.Labels, labels.Set{rollouts.PodHashLabel: c.Step.Hash})
	p.Spec.ServiceAccountName = cmp.Or(p.Spec.ServiceAccountName, "default")
	p.Spec.SchedulingGates = nil
	if c.Held() {
		p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
		if !c.Until.IsZero() {
			p.Annotations = map[string]string{v1alpha1.AnnotationHoldUntil: c.Until.UTC().Format(time.RFC3339)}
		}
		return p
	}
	p.Annotations = map[string]string{v1alpha1.AnnotationRelease: v1alpha1.ReleaseMark{Time: c.Released, Reason: string(c.Reason)}.String()}
	if c.Idle {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	}
	return p
}

// standInPod returns the name and UID of the pod that stands for pod i of a step.
func standInPod(s rollouts.Step, i int) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: s.Namespace, Name: fmt.Sprintf("%s-%s-step-%s-%d", s.Rollout, s.Hash, s.Index, i),
		UID: types.UID(fmt.Sprintf("%s/%s/%s/%d", s.UID, s.Hash, s.Index, i)),
	}}
}

// keepWorkload returns what is known of a workload, and keeps it from now on.
func (s *workloadState) keepWorkload(owner workload.Owner) *trackedWorkload {
	return keep(s.byOwner, owner, trackedWorkload{Workload: intake.Workload[*corev1.PodTemplateSpec]{Settled: true}})
}

// rollsBack reports whether the rollout that is under way returns to a template that ran before.
func (w *trackedWorkload) rollsBack() bool {
	if w.deployment != nil {
		return slices.ContainsFunc(w.Revisions, func(r *workload.SetRevision) bool {
			return r.Template != nil && workload.SameTemplate(w.deployment, r.Template) && w.GoesBack(r)
		})
	}
	// Even a new leader sees the rollback of a rollout that was not complete.
	set, isOrdered := workload.As[workload.Ordered](w.set)
	return isOrdered && set.UndoesRollout() || w.templates.wentBack
}
