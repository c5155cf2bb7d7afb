package ruleset

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst/admit"
)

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
	// OthersMarked is [workload.Deleted.OthersMarked].
	OthersMarked bool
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
	// WaveSize is [engine.Group.WaveSize].
	WaveSize int
}

// isPartOfRollout reports whether a deletion comes from the user that rolls out the workload.
func (r *Rules) isPartOfRollout(d Deletion) bool {
	if !workload.UpdatesOnDelete(d.Workload) {
		return workload.ByOwnController(d.User, d.Pod)
	}
	policy := r.pullFirstPolicy(d.Workload, d.Namespace)
	return policy != nil && policy.namesOperator(d.User) && inspect.UnreadySince(d.Pod).IsZero() // operators also delete pods to repair them
}

// DescribeDeletion returns the pod that follows a deleted one, and what admission must know of their workload.
func DescribeDeletion(r *Rules, d Deletion) (Replacement, admit.Workload) {
	if d.Workload == nil || d.Workload.GetName() == "" || d.Node == nil || d.Namespace == nil {
		return Replacement{}, admit.Workload{Unknown: true}
	}
	next, on := r.NextPod(d.Workload, d.Namespace, d.Pod)
	facts := admit.Workload{
		Deleted:    d.Workload.GetDeletionTimestamp() != nil || d.Namespace.DeletionTimestamp != nil,
		PullsFirst: on,
		Enforced:   next.Mode == v1alpha1.Enforce,
		ByUpdater:  r.isPartOfRollout(d),
		Exempt:     !MayBeKept(d.Pod, d.Workload),
		Revision:   next.Revision,
	}
	if !on {
		return Replacement{}, facts
	}
	next.FitsNode = inspect.FitsNode(next.Spec, d.Node)
	w, _ := workload.As[workload.Rolling](d.Workload) // only such a workload has a next pod
	next.Together, facts.Replaces = w.Replaces(workload.Deleted{
		Pod: d.Pod, Node: d.Node, Sets: d.Sets, OthersMarked: d.OthersMarked, Next: next.Spec, FitsNode: next.FitsNode,
	})
	return next, facts
}

// ownSet returns the ReplicaSet of the pod, or nil.
func (d Deletion) ownSet() *appsv1.ReplicaSet {
	for i := range d.Sets {
		if metav1.IsControlledBy(d.Pod, &d.Sets[i]) {
			return &d.Sets[i]
		}
	}
	return nil
}

// IsPremature is [workload.Rolling.IsPremature]. readPod returns a pod with its whole status.
func (d Deletion) IsPremature(readPod func(name string) (*corev1.Pod, error)) bool {
	w, isRolling := workload.As[workload.Rolling](d.Workload)
	return isRolling && w.IsPremature(workload.Deleted{Pod: d.Pod, Node: d.Node, Sets: d.Sets}, readPod)
}

// NextPod returns the next pod of a workload, or false if pullFirst is off for it. sibling is another of its pods, and shows what
// admission adds to them.
func (r *Rules) NextPod(object client.Object, namespace *corev1.Namespace, sibling *corev1.Pod) (Replacement, bool) {
	policy := r.pullFirstPolicy(object, namespace)
	if policy == nil {
		return Replacement{}, false
	}
	template, _ := workload.TemplateOf(object)
	group := engine.Group{Namespace: namespace.Name, RollsOut: true}
	group.OwnWaves, _ = v1alpha1.OwnWaves(object.GetAnnotations())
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
		WaveSize: group.WaveSize(),
	}
	return next, next.When != v1alpha1.PullFirstNever
}
