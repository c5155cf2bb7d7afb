package workload

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/intake"
)

// RevisionAnnotation numbers the ReplicaSets of a Deployment in the order in which they became
// current, and rolloutRevision those of a Rollout. A rollback gives the old one a new, higher number.
const RevisionAnnotation, rolloutRevision = "deployment.kubernetes.io/revision", "rollout.argoproj.io/revision"

// HistoryAnnotation lists the numbers that a ReplicaSet had, such as "2,5". Only a return to its
// template puts an earlier number there.
const HistoryAnnotation, rolloutHistory = RevisionAnnotation + "-history", rolloutRevision + "-history"

// Revision returns the number of a revision. Zero: it has none yet.
func Revision(o metav1.Object) int {
	notes := o.GetAnnotations()
	n, _ := strconv.Atoi(cmp.Or(notes[RevisionAnnotation], notes[rolloutRevision]))
	return n
}

// FirstRevision returns the lowest number that a ReplicaSet has had. Controllers also write the
// current number into the history when they copy another annotation.
//
// Revision 5, history "2,5": it was revision 2 before. Revision 5, history "5": it is new.
func FirstRevision(rs *appsv1.ReplicaSet) int {
	first := Revision(rs)
	for text := range strings.SplitSeq(cmp.Or(rs.Annotations[HistoryAnnotation], rs.Annotations[rolloutHistory]), ",") {
		if n, err := strconv.Atoi(text); err == nil {
			first = min(first, n)
		}
	}
	return first
}

// IsSettled reports whether the last rollout of a Deployment is complete.
func IsSettled(d *appsv1.Deployment) bool {
	condition := progressCondition(d)
	return d.Status.ObservedGeneration >= d.Generation && condition.Status == corev1.ConditionTrue && condition.Reason == "NewReplicaSetAvailable"
}

// progressCondition returns what the Deployment controller says of the last rollout. Zero: nothing
// yet.
func progressCondition(d *appsv1.Deployment) (condition appsv1.DeploymentCondition) {
	for _, c := range d.Status.Conditions {
		if c.Type == appsv1.DeploymentProgressing {
			condition = c
		}
	}
	return condition
}

// isComplete reports whether all pods of a Deployment run its newest template, and no others exist.
// The condition alone does not tell: after a return to an earlier template it may still be that of
// the rollout before.
func isComplete(d *appsv1.Deployment) bool {
	s, replicas := d.Status, ptr.Deref(d.Spec.Replicas, 1)
	onlyNewest := s.UpdatedReplicas == replicas && s.Replicas == replicas
	if s.ObservedGeneration < d.Generation || !onlyNewest {
		return false
	}
	return s.AvailableReplicas == replicas || IsSettled(d)
}

// IsAltered reports whether Pace changed fields of a Deployment.
func IsAltered(d *appsv1.Deployment) bool {
	_, saved := d.Annotations[v1alpha1.AnnotationSaved]
	return saved || d.Labels[v1alpha1.LabelHeld] != ""
}

// DeletesFirst reports whether a rolling update of a Deployment may delete pods before their
// successors are ready.
func DeletesFirst(d *appsv1.Deployment) bool {
	r := d.Spec.Strategy.RollingUpdate
	return r != nil && r.MaxUnavailable != nil && !gate.IsZero(r.MaxUnavailable)
}

// DaemonsAtOnce returns how many nodes may lack their pod while a DaemonSet without surge rolls out.
func DaemonsAtOnce(set *appsv1.DaemonSet) int {
	bound := ptr.Deref(set.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateDaemonSet{}).MaxUnavailable
	allowed, _ := intstr.GetScaledValueFromIntOrPercent(bound, int(set.Status.DesiredNumberScheduled), true) // 0 with an error
	return max(allowed, 1)
}

// Bounds returns how many pods a rolling update may add, and how many it may remove, at once. It
// goes by what the user wrote, and not by what Pace changed while pods are held.
func Bounds(d *appsv1.Deployment) (surge, unavailable int32) {
	d = d.DeepCopy()
	gate.Restore(d)
	replicas := ptr.Deref(d.Spec.Replicas, 1)
	bound := func(value *intstr.IntOrString, roundUp bool) int32 {
		n, _ := intstr.GetScaledValueFromIntOrPercent(cmp.Or(value, new(intstr.FromString("25%"))), int(replicas), roundUp)
		return min(max(int32(n), 0), replicas) // the API server rejects other text
	}
	rolling := ptr.Deref(d.Spec.Strategy.RollingUpdate, appsv1.RollingUpdateDeployment{})
	return bound(rolling.MaxSurge, true), bound(rolling.MaxUnavailable, false)
}

// SameTemplate reports whether a ReplicaSet runs a Deployment's template. The hash that the
// Deployment controller adds does not count.
func SameTemplate(d *appsv1.Deployment, template *corev1.PodTemplateSpec) bool {
	want, got := d.Spec.Template, *template // copies: only their labels are replaced
	want.Labels, got.Labels = withoutHash(want.Labels), withoutHash(got.Labels)
	return apiequality.Semantic.DeepEqual(&want, &got)
}

func withoutHash(labels map[string]string) map[string]string {
	out := maps.Clone(labels)
	delete(out, appsv1.DefaultDeploymentUniqueLabelKey)
	return out
}

// HasDeadline reports whether a Job must end within some time after its start. That time runs while
// its pods are held.
func HasDeadline(j *batchv1.Job) bool { return j.Spec.ActiveDeadlineSeconds != nil }

// JobPods returns how many pods a Job runs at once, at most.
func JobPods(j *batchv1.Job) int {
	wanted := int(ptr.Deref(j.Spec.Parallelism, 1))
	if j.Spec.Completions != nil {
		wanted = min(wanted, int(*j.Spec.Completions-j.Status.Succeeded))
	}
	return max(wanted, 0)
}

// JobEnded reports whether a Job is complete or has failed.
func JobEnded(j *batchv1.Job) bool {
	return slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool {
		return (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue
	})
}

// DueJob is a Job that must be changed, since its pods are held or no longer are.
type DueJob struct {
	*batchv1.Job
	// Since is when the first held pod was created. Until is when the last hold ends, as far as is
	// known. Zero: no pod is held.
	Since, Until time.Time
}

// Settle changes a Job to what it must be at now.
func (d DueJob) Settle(next *batchv1.Job, now time.Time) {
	switch {
	case gate.Unsuspend(next): // the Job makes its pods, and each is held by itself
	case d.Since.IsZero():
		gate.EndHolds(next, now)
	default:
		gate.Lengthen(next, d.Since, d.Until)
	}
	if JobEnded(next) {
		delete(next.Annotations, v1alpha1.AnnotationSaved)
	}
}

// TemplateGenerationLabel is on the pods of a DaemonSet. Source: IsPodUpdated in pkg/controller/daemon/util of Kubernetes 1.37.
const TemplateGenerationLabel = "pod-template-generation"

// SetRevision is a revision of a workload that makes ReplicaSets.
type SetRevision = intake.Revision[*corev1.PodTemplateSpec]
