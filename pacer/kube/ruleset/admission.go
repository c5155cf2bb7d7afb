package ruleset

import (
	"cmp"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Case is a pod at admission, with what is known around it.
type Case struct {
	Pod       *corev1.Pod
	Namespace *corev1.Namespace
	// Deployment owns the pod's ReplicaSet, Job owns the pod. nil: not known.
	Deployment *appsv1.Deployment
	Job        *batchv1.Job
	// RolledOut says that the revision of the pod has completed its rollout, so the pod adds to it or replaces a lost one.
	RolledOut bool
	// Gated is how many pods of the namespace are held already.
	Gated int
	// Hopeless has the names of PullBudgets whose demand exceeds their supply.
	Hopeless map[string]bool
}

// Verdict is what admission does with a pod.
type Verdict struct {
	// Hold says that the pod gets our gate, for at most MaxHold. In mode Shadow it does not, Reason
	// is Shadow, and MaxHold is how long it would have it.
	Hold    bool
	MaxHold time.Duration
	// Lead says that the pod gets our gate although it does not wait. The next cycle removes the
	// gate and sends the pod to nodes that have its image. If no cycle comes, the gate goes after
	// MaxHold.
	Lead bool
	// Pause says that the rollout of its Deployment must be paused before its first pod.
	Pause bool
	// Reason says why the pod is not held. Empty: it is held.
	Reason core.Reason
}

// Passes reports whether the pod starts without a gate, as it would have been released at once.
func (v Verdict) Passes() bool { return v.Reason == core.Budget || v.Reason == core.Warm }

// Judge decides whether a pod is held at admission. In doubt it is not.
func (r *Rules) Judge(c Case) Verdict { return r.judge(c, c.heldSingly()) }

// JudgeStep decides whether a step of a Rollout is held. The pod of the case stands for all pods of
// the step, which go together.
func (r *Rules) JudgeStep(c Case) Verdict {
	ungated := *c.Pod
	ungated.Spec.SchedulingGates = nil
	c.Pod = &ungated
	return r.judge(c, true)
}

// JudgeRollout decides whether pods of a Deployment, as its user wrote it, would be held. If so,
// the Deployment must keep its old pods meanwhile. In doubt they are not held.
func (r *Rules) JudgeRollout(d *appsv1.Deployment, namespace *corev1.Namespace) Verdict {
	return r.Judge(DeploymentCase(d, namespace))
}

// judge decides about a pod. holdable says that pods of its kind can be held.
func (r *Rules) judge(c Case, holdable bool) Verdict {
	if inspect.OnlyPulls(c.Pod) { // a PrePull always waits, whatever is paced here
		return Verdict{Hold: true, MaxHold: v1alpha1.DefaultMaxHold}
	}
	if c.Pod.Spec.NodeName != "" || gate.Gated(c.Pod) || inspect.WhyNeverHeld(c.Pod) == core.Excluded {
		return Verdict{Reason: core.Excluded}
	}
	if c.Namespace == nil || !inspect.IsOptedIn(c.Namespace) || inspect.IsSwitchedOff(c.Namespace) {
		return Verdict{Reason: core.NotOptedIn}
	}
	policy := PolicyFor(r, c.Namespace.Labels, c.Pod.Labels)
	holdable = holdable && !r.OnlyPlaces(c.Pod, c.Namespace)
	switch {
	case policy == nil:
		return Verdict{Reason: core.NotOptedIn}
	case inspect.IsNeverHeld(c.Pod):
		return Verdict{Reason: inspect.WhyNeverHeld(c.Pod)}
	case c.workloadIsGang():
		return Verdict{Reason: core.Gang}
	case !holdable && !policy.sendsToImage(c):
		return Verdict{Reason: core.Excluded}
	case len(r.Budgeted(&c.Pod.Spec, c.Namespace.Labels)) == 0:
		return Verdict{Reason: core.NoBudget}
	}
	v := Verdict{Reason: core.Excluded, Lead: true, MaxHold: intake.PlacedWithin}
	if r.leadsRecreated(c, policy) {
		v.Reason = core.Recreate
	} else if holdable {
		v = r.judgeHold(c, policy)
	}
	return v
}

// leadsRecreated reports whether a pod of a Recreate Deployment is sent to a node that has its images. Its old pods were not held if
// their nodes had the images, so the scheduler must not choose a node that would be throttled.
func (r *Rules) leadsRecreated(c Case, policy *Policy) bool {
	if c.Deployment == nil || !workload.Recreates(c.Deployment) || !HoldsDeletions(r, c.Deployment, c.Namespace) {
		return false
	}
	return policy.Spec.EngineFollow() != nil && c.Gated < int(*policy.Spec.MaxGatedPerNamespace)
}

// JudgeReplacement decides about a new pod of a workload whose deletions are held or were a moment ago. It gets the gate even if
// quota is plentiful, to be sent to the node that has pulled for it. It waits only for its predecessor.
func (r *Rules) JudgeReplacement(c Case) (v Verdict, gated bool) {
	if c.Namespace == nil || !inspect.IsOptedIn(c.Namespace) || inspect.IsSwitchedOff(c.Namespace) || c.Pod.Spec.NodeName != "" || inspect.IsNeverHeld(c.Pod) {
		return Verdict{}, false
	}
	policy := PolicyFor(r, c.Namespace.Labels, c.Pod.Labels)
	if policy == nil || policy.Spec.Mode != v1alpha1.Enforce || c.Deployment != nil && !HoldsDeletions(r, c.Deployment, c.Namespace) {
		return Verdict{}, false
	}
	v = Verdict{Reason: core.Excluded, Lead: true, MaxHold: intake.PlacedWithin}
	if c.Deployment != nil && !workload.Recreates(c.Deployment) {
		v.MaxHold += policy.Spec.HoldFor(policy.ClassOf(c.Pod))
	}
	return v, true
}

// JudgeMoved decides about a new pod that may replace one whose eviction was held. It gets the gate even if quota is plentiful, to be
// sent to the node that has its images. It returns false if that does not apply to the pod.
func (r *Rules) JudgeMoved(c Case) (v Verdict, gated bool) {
	if PolicyForMove(r, c.Pod, c.Namespace, nil) == nil || c.Pod.Spec.NodeName != "" {
		return Verdict{}, false
	}
	if v = r.Judge(c); v.Hold || v.Lead { // it may as well belong to a scale-up, which waits as usual
		return v, true
	}
	return Verdict{Reason: core.Excluded, Lead: true, MaxHold: intake.PlacedWithin}, true
}

// judgeHold decides about a pod that can be held, and that the policy selects.
func (r *Rules) judgeHold(c Case, policy *Policy) Verdict {
	enforced := policy.Spec.Mode == v1alpha1.Enforce
	reason := cmp.Or(policy.Refuses(c.Deployment), intake.Situation{
		Enforced: enforced, Watched: policy.Spec.Mode == v1alpha1.Shadow,
		Full:     c.Gated >= int(*policy.Spec.MaxGatedPerNamespace),
		Hopeless: intake.Hopeless(r.budgetsPerImage(&c.Pod.Spec, c.Namespace.Labels), func(b *Budget) bool { return c.Hopeless[b.Name] }),
	}.Judge())
	if reason != "" && reason != core.Shadow {
		return Verdict{Reason: reason}
	}
	v := Verdict{Hold: reason == "", Reason: reason, MaxHold: policy.Spec.HoldFor(policy.ClassOf(c.Pod))}
	v.Pause = v.Hold && policy.Spec.DeleteFirst == v1alpha1.PauseRollout && c.Deployment != nil && workload.DeletesFirst(c.Deployment)
	return v
}

// MayPass reports whether a pod with this verdict starts without a gate after all if its limits are far, or its images
// are on every node. Waves, a person's pause and a PrePull need a scheduling cycle.
func (r *Rules) MayPass(c Case, v Verdict) bool {
	if !v.Hold && !v.Lead || inspect.OnlyPulls(c.Pod) || c.isPaused() {
		return false
	}
	group := engine.Group{Namespace: c.Namespace.Name, RollsOut: !c.RolledOut}
	if c.Deployment != nil {
		group.OwnWaves, _ = v1alpha1.OwnWaves(c.Deployment.Annotations)
	}
	PolicyFor(r, c.Namespace.Labels, c.Pod.Labels).Spec.ApplyTo(&group, v1alpha1.PlaceablePods)
	return !engine.NeedsGate(&group)
}

// heldSingly reports whether a pod can be held by itself: pods of Deployments, pods of Jobs
// without a deadline, and pods without an owner, which CI runners make.
func (c Case) heldSingly() bool {
	kind := workload.KindOf(workload.OwnerOf(c.Pod).Kind)
	if c.patience() != intake.MayWait {
		return false
	}
	if kind.Name == workload.PodKind && metav1.GetControllerOf(c.Pod) != nil {
		return false // another pod controls it, as Spark's driver does, and we do not know how long that waits
	}
	return kind.Hold == workload.HeldSingly
}

// patience returns what the Job of the pod can afford. A Job that could not be read may have any deadline, and Kueue decides itself
// when its Jobs start. The pods of other kinds have no such deadline.
func (c Case) patience() intake.Patience {
	if workload.OwnerOf(c.Pod).Kind != workload.JobKind {
		return intake.MayWait
	}
	if c.Job == nil || inspect.IsOfKueue(c.Job) {
		return intake.MustStart
	}
	return intake.PatienceFor(workload.PodDeadline(c.Job))
}

// workloadIsGang reports whether the workload of the pod declares a gang.
func (c Case) workloadIsGang() bool {
	if c.Deployment != nil {
		return inspect.DeclaresGang(c.Deployment.Annotations)
	}
	return c.Job != nil && inspect.DeclaresGang(c.Job.Annotations)
}

// isPaused reports whether a person paused the workload of the pod.
func (c Case) isPaused() bool {
	if c.Deployment != nil {
		return c.Deployment.Annotations[v1alpha1.AnnotationPaused] != ""
	}
	return c.Job != nil && c.Job.Annotations[v1alpha1.AnnotationPaused] != ""
}

// PodsToStart returns how many pods the workload of the pod has at once. 1: not known.
func (c Case) PodsToStart() int {
	switch {
	case c.Deployment != nil:
		return int(ptr.Deref(c.Deployment.Spec.Replicas, 1))
	case c.Job != nil:
		return int(ptr.Deref(c.Job.Spec.Parallelism, 1))
	}
	return 1
}

// sendsToImage reports whether a pod that never waits for the limit is still sent to nodes that
// have its image.
func (p *Policy) sendsToImage(c Case) bool {
	hasDeadline := c.patience() == intake.MayBePlaced
	if !hasDeadline && !p.OnlyPlaces(c.Pod) || p.Spec.Mode != v1alpha1.Enforce {
		return false
	}
	if hasDeadline || HasUnknownDeadline(c.Pod) {
		if _, target := inspect.ConstraintsOf(&c.Pod.Spec); target != "" || inspect.HasOtherScheduler(c.Pod) || gate.ForeignGate(c.Pod) {
			return false // somebody else chooses where or when it starts
		}
	}
	return p.Spec.EngineFollow() != nil && c.Gated < int(*p.Spec.MaxGatedPerNamespace)
}

// OnlyPlaces reports whether a pod may have the gate only for as long as it takes to choose its node. By mapping its PriorityClass,
// an administrator says that a pod without an owner may wait.
func (p *Policy) OnlyPlaces(pod *corev1.Pod) bool {
	if metav1.GetControllerOfNoCopy(pod) == nil && workload.OwnerOf(pod).Kind == workload.PodKind && p != nil && p.Spec.Maps(pod.Spec.PriorityClassName) {
		return false
	}
	return workload.KindOf(workload.OwnerOf(pod).Kind).Hold == workload.PlacedOnly || HasUnknownDeadline(pod)
}

// HasUnknownDeadline reports whether a program that Pace does not know waits for a pod. That is its owner, such as a Tekton TaskRun or
// Spark's driver, or whoever has created a task without an owner, as GitLab Runner and Airflow do. Some give up after two minutes.
func HasUnknownDeadline(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return inspect.RunsToCompletion(pod)
	}
	return (owner.Kind == workload.PodKind || workload.KindOf(owner.Kind).Short == "") && !inspect.OnlyPulls(pod)
}

// OnlyPlaces reports whether a pod belongs to a program that Pace does not know, and so is never held. Admission leaves no mark on
// such a pod, unless it gates it.
func (r *Rules) OnlyPlaces(pod *corev1.Pod, namespace *corev1.Namespace) bool {
	return HasUnknownDeadline(pod) && PolicyFor(r, namespace.Labels, pod.Labels).OnlyPlaces(pod)
}

// quoteHash stands for the hash of a revision that does not exist yet.
const quoteHash = "quote"

// PodOf returns a pod as the controllers of its workload will make it from the template.
func PodOf(owner workload.Owner, template *corev1.PodTemplateSpec) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: template.Spec}
	pod.Namespace, pod.Name, pod.OwnerReferences = owner.Namespace, owner.Name, nil
	ref := metav1.OwnerReference{Kind: owner.Kind, Name: owner.Name, Controller: new(true)}
	switch hashLabel := workload.KindOf(owner.Kind).HashLabel; {
	case owner.Kind == "":
		return pod
	case owner.Kind == workload.CronJobKind:
		ref.Kind = workload.JobKind
	case owner.Kind == inspect.PrePullKind:
		ref.APIVersion = v1alpha1.GroupVersion().String()
	case hashLabel != "": // a ReplicaSet owns its pods
		ref.Kind, ref.Name = workload.ReplicaSetKind, owner.Name+"-"+quoteHash
		metav1.SetMetaDataLabel(&pod.ObjectMeta, hashLabel, quoteHash)
	}
	pod.OwnerReferences = []metav1.OwnerReference{ref}
	return pod
}

// DeploymentCase returns the case of a new pod of a Deployment.
func DeploymentCase(d *appsv1.Deployment, namespace *corev1.Namespace) Case {
	return Case{Pod: PodOf(workload.Owner{Kind: workload.DeploymentKind, Namespace: d.Namespace, Name: d.Name}, &d.Spec.Template), Namespace: namespace, Deployment: d}
}
