package ruleset

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
)

// SelectorOf returns the selector of a workload, or nil.
func SelectorOf(workload client.Object) *metav1.LabelSelector {
	switch w := workload.(type) {
	case *appsv1.StatefulSet:
		return w.Spec.Selector
	case *appsv1.DaemonSet:
		return w.Spec.Selector
	case *appsv1.Deployment:
		return w.Spec.Selector
	}
	return nil
}

// Deletion is a request to delete a pod, with what is known around it.
type Deletion struct {
	// User is the name under which the API server knows the caller.
	User      string
	Pod       *corev1.Pod
	Namespace *corev1.Namespace
	// Node runs the pod. nil: not known.
	Node *corev1.Node
	// Workload is the pod's StatefulSet, DaemonSet or Deployment. Sets are the ReplicaSets of a Deployment. A controller deletes a
	// pod right after it has read the change, so a cache may not have that yet.
	Workload client.Object
	Sets     []appsv1.ReplicaSet
}

// Replacement is the pod that a rollout starts in place of one that it deletes.
type Replacement struct {
	Owner workload.Owner
	// Revision identifies its template.
	Revision string
	Spec     *corev1.PodSpec
	// FitsNode says that it may run on the node of the deleted pod.
	FitsNode bool
	// Together is how many pods the rollout deletes before it starts any.
	Together int

	// These are the terms of its policy.
	When    v1alpha1.PullFirstWhen
	Mode    v1alpha1.Mode
	MaxHold time.Duration
	// Paused says that a person paused the workload, and Waves that the policy limits how many nodes pull at once.
	Paused, Waves bool
}

// controllerManager is the user of all controllers, unless each has its own service account.
const controllerManager = "system:kube-controller-manager"

// ByOwnController reports whether a user is the controller that Kubernetes runs for the owner of a pod. Of the other controllers in
// the same program, those that delete running pods are the garbage collector and the eviction for taints. [Rules.ReplacementOf] tells
// their deletions apart by the state of the workload and the pod.
func ByOwnController(user string, pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil || owner.APIVersion != appsv1.SchemeGroupVersion.String() {
		return false
	}
	accounts := map[string]string{workload.StatefulSetKind: "statefulset-controller", workload.DaemonSetKind: "daemon-set-controller", workload.ReplicaSetKind: "replicaset-controller"}
	account, known := accounts[owner.Kind]
	return known && (user == controllerManager || user == "system:serviceaccount:kube-system:"+account)
}

// isPartOfRollout reports whether a deletion comes from the user that rolls out the workload.
func (r *Rules) isPartOfRollout(d Deletion) bool {
	if !workload.UpdatesOnDelete(d.Workload) {
		return ByOwnController(d.User, d.Pod)
	}
	policy := r.pullFirstPolicy(d.Workload, d.Namespace)
	return policy != nil && policy.namesOperator(d.User) && inspect.UnreadySince(d.Pod).IsZero() // operators also delete pods to repair them
}

// ReplacementOf returns the pod that follows a deleted one. It returns false for all deletions that are never held: only the
// workload's own controller or operator is held, when it deletes a Ready or kept pod in a rollout, and pullFirst is on for the workload.
func (r *Rules) ReplacementOf(d Deletion) (Replacement, bool) {
	if d.Workload == nil || d.Workload.GetDeletionTimestamp() != nil || d.Node == nil || d.Namespace == nil || d.Namespace.DeletionTimestamp != nil {
		return Replacement{}, false
	}
	if !r.isPartOfRollout(d) || !inspect.Serves(d.Pod) || !MayBeKept(d.Pod, d.Workload) {
		return Replacement{}, false
	}
	next, on := r.NextPod(d.Workload, d.Namespace, d.Pod)
	if !on {
		return Replacement{}, false
	}
	next.FitsNode = inspect.FitsNode(next.Spec, d.Node)
	switch w := d.Workload.(type) {
	case *appsv1.StatefulSet:
		return next, metav1.IsControlledBy(d.Pod, w) && workload.UpdatesOrdinal(w, d.Pod)
	case *appsv1.DaemonSet:
		isCurrent := d.Pod.Labels[workload.TemplateGenerationLabel] == w.Annotations[appsv1.DeprecatedTemplateGeneration]
		return next, metav1.IsControlledBy(d.Pod, w) && !isCurrent && (next.FitsNode || gate.Kept(d.Pod) && inspect.SelectsNode(next.Spec, d.Node))
	case *appsv1.Deployment:
		next.Together = replacedAtOnce(w, d.Pod, d.Sets)
		return next, next.Together > 0
	}
	return Replacement{}, false
}

// NextPod returns the next pod of a workload, or false if pullFirst is off for it. sibling is another of its pods, and shows what
// admission adds to them.
func (r *Rules) NextPod(object client.Object, namespace *corev1.Namespace, sibling *corev1.Pod) (Replacement, bool) {
	policy := r.pullFirstPolicy(object, namespace)
	if policy == nil {
		return Replacement{}, false
	}
	template, _ := workload.TemplateOf(object)
	group := engine.Group{Namespace: namespace.Name}
	policy.Spec.ApplyTo(&group, v1alpha1.UnplaceablePods)
	next := Replacement{
		Owner:    workload.Owner{Kind: workload.KindName(object), Namespace: namespace.Name, Name: object.GetName()},
		Revision: inspect.Digest(template),
		Spec:     guessSpec(&template.Spec, sibling),
		Together: 1,
		When:     policy.Spec.PullFirstFor(object.GetAnnotations()),
		Mode:     policy.Spec.Mode,
		MaxHold:  policy.Spec.HoldFor(policy.ClassOf(sibling)),
		Paused:   object.GetAnnotations()[v1alpha1.AnnotationPaused] != "",
		Waves:    engine.NeedsGate(&group),
	}
	return next, next.When != v1alpha1.PullFirstNever
}

// replacedAtOnce returns how many pods a Deployment deletes together with this one. It is 0 if none of them is replaced, as in a
// scale-down. If only some are, all are held, and the controller releases the surplus.
func replacedAtOnce(d *appsv1.Deployment, pod *corev1.Pod, sets []appsv1.ReplicaSet) int {
	wanted := int(ptr.Deref(d.Spec.Replicas, 1))
	surplus, staying := 0, 0
	for i := range sets {
		set := &sets[i]
		if !metav1.IsControlledBy(set, d) {
			continue
		}
		staying += int(min(set.Status.ReadyReplicas, ptr.Deref(set.Spec.Replicas, 1)))
		if metav1.IsControlledBy(pod, set) && set.DeletionTimestamp == nil && !workload.SameTemplate(d, &set.Spec.Template) {
			// Its status may still count a pod that is gone, or lack one that is there.
			surplus = max(int(set.Status.Replicas-ptr.Deref(set.Spec.Replicas, 1)), 1)
			if workload.Recreates(d) && ptr.Deref(set.Spec.Replicas, 1) > 0 {
				return 0
			}
		}
	}
	// A rolling update of 5 replicas whose ReplicaSets go from 7 Ready pods to 5 is being scaled down. Recreate deletes all pods in any case.
	if wanted == 0 || !workload.Recreates(d) && staying >= wanted {
		return 0
	}
	return surplus
}
