package workload

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Workload is an object that describes pods. Each kind implements as many of the interfaces in this file as it can.
type Workload interface {
	// Template returns its pod template, and how many pods it wants: 1 if each node gets one.
	Template() (*corev1.PodTemplateSpec, int)
}

// Rolling is a workload that replaces its pods when its template changes, so Pace can pull first for it.
type Rolling interface {
	Workload
	Selector() *metav1.LabelSelector
	Order() Order
	Counts() Counts
	// Recreates reports whether it deletes all outdated pods before it creates any.
	Recreates() bool
	// Replaces reports whether a pod that the controller deletes is outdated, and gets a replacement. together is how many pods the
	// rollout deletes before it starts any.
	Replaces(d Deleted) (together int, replaces bool)
	// IsPremature reports whether the controller cannot want the deletion of an outdated pod yet. It is false wherever Kubernetes
	// does not guarantee an order, because a mistake would stall the rollout. readPod returns a pod of the same namespace.
	IsPremature(d Deleted, readPod func(name string) (*corev1.Pod, error)) bool
	// MayRetainPod reports whether a rollback may have made the workload want a pod that its controller is still about to delete.
	// own is the pod's ReplicaSet, if it has one and that is known.
	MayRetainPod(pod *corev1.Pod, own SetRevision) bool
	// ReturnsFromNewestTemplate reports whether it answers the loss of a pod with one of its newest template. set is the pod's
	// ReplicaSet, or nil.
	ReturnsFromNewestTemplate(set *appsv1.ReplicaSet, pod *corev1.Pod) bool
	// Complete adds to a pod of its template what the controller would add when it replaces a running pod.
	Complete(next, running *corev1.Pod)
}

// Replicated is a Rolling workload that has a ReplicaSet for each of its templates. sets are those ReplicaSets.
type Replicated interface {
	Rolling
	// HasTemplate reports whether the template of a ReplicaSet is its newest.
	HasTemplate(*corev1.PodTemplateSpec) bool
	// AsRolledOut returns the object with the strategy and the template that are in effect.
	AsRolledOut(sets []*SetRevision) client.Object
	// CountUnwantedPods counts the pods that the ReplicaSets of earlier templates have and no longer want.
	CountUnwantedPods(sets []*SetRevision) int
	// CountServingPods returns how many pods serve, given how many of each ReplicaSet run.
	CountServingPods(running map[*SetState]int) int
	// IsAltered reports whether Pace has changed its fields for the sake of gated pods.
	IsAltered() bool
}

// Set is a Rolling workload that owns its pods itself, without ReplicaSets.
type Set interface {
	Rolling
	// IsUpdated reports whether a pod has the newest template that the controller has seen.
	IsUpdated(pod *corev1.Pod) bool
}

// Ordered is a Set whose replacements keep the names of their predecessors, and whose status names its revisions.
type Ordered interface {
	Set
	// NewestRevision returns the revision label of its next pods, or "".
	NewestRevision() string
	// WillUpdate reports whether its rollout is to replace a pod.
	WillUpdate(pod *corev1.Pod) bool
	// HasLeftRevision reports whether it would create no pod of this one's revision any more.
	HasLeftRevision(pod *corev1.Pod) bool
	HasOutdatedPods() bool
	// DeletesUnreadyPods reports whether its rolling update deletes an outdated pod out of turn if that is not Ready.
	DeletesUnreadyPods() bool
	// UndoesRollout reports whether its newest template is the one from before a rollout that was not complete.
	UndoesRollout() bool
}

// Stepwise is a Rolling workload whose controller asks for the deletion of a pod only when its turn has come.
type Stepwise interface {
	Rolling
	// StepSize returns how many pods it deletes before their replacements run. It is 0 if it surges, is paused, deletes all pods at once,
	// or leaves that to others.
	StepSize() int
	// CompareTurns sorts outdated pods in the order in which they will probably go.
	CompareTurns(a, b Outdated) int
}

// PerNode is a Set with one pod on each node.
type PerNode interface {
	Set
	// AtOnce returns how many nodes may lack their pod during a rollout without surge.
	AtOnce() int
	// MayDeleteAnother reports whether fewer than that do.
	MayDeleteAnother() bool
}

// Order says how a rollout replaces a pod.
type Order int

const (
	// CreatesFirst keeps the old pod until its replacement runs.
	CreatesFirst Order = iota
	// DeletesBefore deletes each pod before its replacement runs.
	DeletesBefore
	// OnDelete leaves the deletion to a person or an operator.
	OnDelete
)

// Counts are the pods that the status of a workload reports.
type Counts struct {
	Wanted, Ready, Available int32
	// Updated includes the pods that are not meant to get the newest template.
	Updated int32
	// Observed says that the controller has seen the last change.
	Observed bool
}

// Deleted is a pod whose deletion is requested.
type Deleted struct {
	Pod  *corev1.Pod
	Node *corev1.Node
	// Sets are the ReplicaSets of a Deployment.
	Sets []appsv1.ReplicaSet
	// OthersMarked says that the deletion of another pod of the workload is held, or was released and is still to come.
	OthersMarked bool
	// Next is the spec of the workload's next pod, and FitsNode says that this may run on Node.
	Next     *corev1.PodSpec
	FitsNode bool
}

// TemplateOf is [Workload.Template]. It returns nil if the object describes no pods.
func TemplateOf(object client.Object) (*corev1.PodTemplateSpec, int) {
	if w, is := As[Workload](object); is {
		return w.Template()
	}
	return nil, 0
}

// SelectorOf is [Rolling.Selector], or nil.
func SelectorOf(object client.Object) *metav1.LabelSelector {
	if w, is := As[Rolling](object); is {
		return w.Selector()
	}
	return nil
}

// CountsOf is [Rolling.Counts], or zero.
func CountsOf(object client.Object) Counts {
	if w, is := As[Rolling](object); is {
		return w.Counts()
	}
	return Counts{}
}

// DeletesBeforeCreating reports whether the rollouts of a workload delete each pod before its replacement runs.
func DeletesBeforeCreating(object client.Object) bool {
	w, is := As[Rolling](object)
	return is && w.Order() == DeletesBefore
}

// DeletesAllFirst is [Rolling.Recreates], or false.
func DeletesAllFirst(object client.Object) bool {
	w, is := As[Rolling](object)
	return is && w.Recreates()
}

// HoldsEndTogether reports whether a workload starts no new pod while an old one is kept.
func HoldsEndTogether(object client.Object) bool {
	_, isReplicated := As[Replicated](object)
	return isReplicated || DeletesAllFirst(object)
}

// OverlapsPods reports whether a workload creates a replacement while the old pod still exits.
func OverlapsPods(object client.Object) bool {
	w, is := As[Replicated](object)
	return is && !w.Recreates()
}

// AsRolledOut is [Replicated.AsRolledOut], or the object itself.
func AsRolledOut(object client.Object, sets []*SetRevision) client.Object {
	if w, is := As[Replicated](object); is {
		return w.AsRolledOut(sets)
	}
	return object
}

// NextRevision returns the revision label of a workload's next pods, or a value that no pod has if that is not known yet.
func NextRevision(object client.Object, sets []*SetRevision) string {
	var revision string
	if w, is := As[Ordered](object); is && w.Counts().Observed {
		revision = w.NewestRevision()
	}
	for _, set := range sets {
		if w, is := As[Replicated](object); is && set.Template != nil && w.HasTemplate(set.Template) {
			revision = set.Template.Labels[KindOf(KindName(object)).HashLabel]
		}
	}
	return cmp.Or(revision, "next")
}

// UpdatesOnDelete reports whether a person or an operator deletes the pods of a workload to update them.
func UpdatesOnDelete(object client.Object) bool {
	w, is := As[Rolling](object)
	return is && w.Order() == OnDelete
}

// ReturnsFromNewestTemplate is [Rolling.ReturnsFromNewestTemplate], or false.
func ReturnsFromNewestTemplate(object client.Object, set *appsv1.ReplicaSet, p *corev1.Pod) bool {
	w, is := As[Rolling](object)
	return is && w.ReturnsFromNewestTemplate(set, p)
}

// ReturnsUpdated reports whether a workload replaces an evicted pod with one of a newer template. An Ordered one does, even with
// OnDelete.
func ReturnsUpdated(object client.Object, p *corev1.Pod) bool {
	w, is := As[Ordered](object)
	return is && w.ReturnsFromNewestTemplate(nil, p) && RevisionOf(p) != w.NewestRevision()
}
