package workload

import (
	"cmp"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

func deploymentAdapter() adapter {
	return adapter{
		kind: Kind{
			Name: DeploymentKind, Short: "deploy", Group: "apps", Object: &appsv1.Deployment{}, Watched: true,
			HashLabel: appsv1.DefaultDeploymentUniqueLabelKey, Hold: HeldSingly, Eventful: true, Serves: true,
		},
		adapt:  adapting(func(d *appsv1.Deployment) Workload { return deployment{d} }),
		waking: ByMarkAndReplicaSet,
	}
}

type deployment struct{ object *appsv1.Deployment }

var (
	_ Replicated = deployment{}
	_ Stepwise   = deployment{}
)

func (d deployment) Template() (*corev1.PodTemplateSpec, int) {
	return &d.object.Spec.Template, int(d.Counts().Wanted)
}
func (d deployment) Selector() *metav1.LabelSelector            { return d.object.Spec.Selector }
func (d deployment) Complete(_, _ *corev1.Pod)                  {}
func (d deployment) Recreates() bool                            { return Recreates(d.object) }
func (d deployment) IsAltered() bool                            { return IsAltered(d.object) }
func (d deployment) HasTemplate(t *corev1.PodTemplateSpec) bool { return SameTemplate(d.object, t) }

func (d deployment) Order() Order {
	if !Surges(d.object) || losesAllPods(d.object) {
		return DeletesBefore
	}
	return CreatesFirst
}

func (d deployment) StepSize() int {
	if d.Order() != DeletesBefore || d.Recreates() || d.object.Spec.Paused {
		return 0
	}
	_, unavailable := Bounds(d.object)
	return max(int(unavailable), 1)
}

func (d deployment) Counts() Counts {
	s := &d.object.Status
	return Counts{
		Wanted: ptr.Deref(d.object.Spec.Replicas, 1), Ready: s.ReadyReplicas, Available: s.AvailableReplicas, Updated: s.UpdatedReplicas,
		Observed: s.ObservedGeneration >= d.object.Generation,
	}
}

func (d deployment) Replaces(old Deleted) (together int, replaces bool) {
	together = replacedAtOnce(d.object, old)
	return together, together > 0
}

// replacedAtOnce returns how many pods a Deployment deletes together with this one. It is 0 if none of them is replaced, as in a
// scale-down. If only some are, all are held, and the controller releases the surplus.
func replacedAtOnce(d *appsv1.Deployment, old Deleted) int {
	wanted := int(ptr.Deref(d.Spec.Replicas, 1))
	surplus, staying := 0, 0
	for i := range old.Sets {
		set := &old.Sets[i]
		if !metav1.IsControlledBy(set, d) {
			continue
		}
		staying += int(min(set.Status.ReadyReplicas, ptr.Deref(set.Spec.Replicas, 1)))
		if metav1.IsControlledBy(old.Pod, set) && set.DeletionTimestamp == nil && !SameTemplate(d, &set.Spec.Template) {
			// Its status may still count a pod that is gone, or lack one that is there.
			surplus = max(int(set.Status.Replicas-ptr.Deref(set.Spec.Replicas, 1)), 1)
			if Recreates(d) && ptr.Deref(set.Spec.Replicas, 1) > 0 {
				return 0
			}
		}
	}
	// A rolling update of 5 replicas whose ReplicaSets go from 7 Ready pods to 5 is being scaled down. Recreate deletes all pods in any case.
	scalesDown := !Recreates(d) && staying >= wanted
	// Beside marked pods, the controller alone chooses the surplus. From 3 replicas to 1, it may just have released 2 other pods.
	if wanted == 0 || scalesDown && !old.OthersMarked {
		return 0
	}
	return surplus
}

// IsPremature is true while the pod's ReplicaSet wants all its pods.
func (d deployment) IsPremature(old Deleted, _ func(string) (*corev1.Pod, error)) bool {
	return slices.ContainsFunc(old.Sets, func(set appsv1.ReplicaSet) bool {
		return metav1.IsControlledBy(old.Pod, &set) && set.Status.ObservedGeneration >= set.Generation && !hasSurplus(&set)
	})
}

func (d deployment) MayRetainPod(_ *corev1.Pod, own SetRevision) bool {
	return own.Template != nil && SameTemplate(d.object, own.Template) && !d.object.Spec.Paused && own.Live <= int(d.Counts().Wanted)
}

// ReturnsFromNewestTemplate is false if an old ReplicaSet replaces the pod itself.
func (d deployment) ReturnsFromNewestTemplate(set *appsv1.ReplicaSet, _ *corev1.Pod) bool {
	return set != nil && (SameTemplate(d.object, &set.Spec.Template) || hasSurplus(set))
}

// AsRolledOut differs from the spec because a Deployment does not undo the step that it has begun:
//
//   - Its old ReplicaSet stays scaled down if it gets more replicas or a lower maxUnavailable.
//   - While it is paused, it ignores changes of its template. The replacements are still those of the ReplicaSet that it has scaled up,
//     or will scale up.
func (d deployment) AsRolledOut(sets []*SetRevision) client.Object {
	out := d.object
	keepsPods := slices.ContainsFunc(sets, func(r *SetRevision) bool { return r.Served > 0 })
	if !keepsPods && len(sets) > 1 && d.Order() != DeletesBefore {
		out = new(*out)
		out.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("100%"))}
	}
	var starting *SetRevision
	for _, r := range sets {
		if r.Template != nil && r.Served < r.Wanted && (starting == nil || r.Number > starting.Number) {
			starting = r
		}
	}
	if starting == nil && d.Recreates() {
		starting = d.nextInPause(sets)
	}
	if out.Spec.Paused && starting != nil && !d.HasTemplate(starting.Template) {
		out = new(*out)
		out.Spec.Template = *starting.Template.DeepCopy()
		delete(out.Spec.Template.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	}
	return out
}

// nextInPause returns the ReplicaSet that a pause scales up if none wants pods and none has the template. Kubernetes takes the one that
// was created last. Unless that is also the newest revision, it was rolled back, so the result is nil and the template counts.
func (d deployment) nextInPause(sets []*SetRevision) *SetRevision {
	if len(sets) == 0 || slices.ContainsFunc(sets, func(r *SetRevision) bool { return r.Template == nil || r.Wanted > 0 || d.HasTemplate(r.Template) }) {
		return nil
	}
	hashOf := func(r *SetRevision) string { return r.Template.Labels[appsv1.DefaultDeploymentUniqueLabelKey] }
	last := slices.MaxFunc(sets, func(a, b *SetRevision) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(hashOf(a), hashOf(b)))
	})
	if last.Number > 0 && slices.ContainsFunc(sets, func(r *SetRevision) bool { return r.Number > last.Number }) {
		return nil
	}
	return last
}

func (d deployment) CountUnwantedPods(sets []*SetRevision) (pods int) {
	effective := d.AsRolledOut(sets).(*appsv1.Deployment)
	for _, r := range sets {
		wanted := r.Wanted
		if losesAllPods(effective) && !effective.Spec.Paused { // with a surge, it scales them down only after it has created new pods
			wanted = 0
		}
		if r.Live > wanted && r.Template != nil && !SameTemplate(effective, r.Template) {
			pods += r.Live - wanted
		}
	}
	return pods
}

// CountServingPods takes the lower of two counts, because a cache does not know which pods are Ready, and the status of a ReplicaSet
// lags behind deletions.
func (d deployment) CountServingPods(running map[*SetState]int) (serving int) {
	for set, pods := range running {
		if set == nil || set.Template == nil {
			continue
		}
		if d.HasTemplate(set.Template) { // nothing keeps the pods that it does not want
			pods = min(pods, set.Wanted)
		}
		serving += min(pods, set.AvailablePods)
	}
	return serving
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

func Recreates(d *appsv1.Deployment) bool {
	return d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType
}

// Surges reports whether a Deployment may have more pods than replicas.
func Surges(d *appsv1.Deployment) bool {
	rolling := d.Spec.Strategy.RollingUpdate
	return !Recreates(d) && (rolling == nil || !gate.IsZero(rolling.MaxSurge))
}

// losesAllPods reports whether the maxUnavailable of a Deployment lets all its pods go at once, as 1 does for one replica.
func losesAllPods(d *appsv1.Deployment) bool {
	if !DeletesFirst(d) {
		return false
	}
	replicas := int(ptr.Deref(d.Spec.Replicas, 1))
	unavailable, _ := intstr.GetScaledValueFromIntOrPercent(d.Spec.Strategy.RollingUpdate.MaxUnavailable, replicas, false) // 0 with an error
	return replicas > 0 && unavailable >= replicas
}
