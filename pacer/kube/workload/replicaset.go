package workload

import (
	"cmp"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/intake"
)

func replicaSetAdapter() adapter {
	return adapter{
		kind:    Kind{Name: ReplicaSetKind, Short: "rs", Group: "apps", Object: &appsv1.ReplicaSet{}, Watched: true, Replaces: true},
		deleter: "replicaset-controller", apiVersion: "apps/v1",
	}
}

func hasSurplus(set *appsv1.ReplicaSet) bool {
	return set.Status.Replicas > ptr.Deref(set.Spec.Replicas, 1)
}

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

// firstRevision returns the lowest number that a ReplicaSet has had. Controllers also write the
// current number into the history when they copy another annotation.
//
// Revision 5, history "2,5": it was revision 2 before. Revision 5, history "5": it is new.
func firstRevision(rs *appsv1.ReplicaSet) int {
	first := Revision(rs)
	for text := range strings.SplitSeq(cmp.Or(rs.Annotations[HistoryAnnotation], rs.Annotations[rolloutHistory]), ",") {
		if n, err := strconv.Atoi(text); err == nil {
			first = min(first, n)
		}
	}
	return first
}

// SetRevision is a revision of a workload that makes ReplicaSets.
type SetRevision = intake.Revision[*corev1.PodTemplateSpec]

// SetState is what is known of a ReplicaSet.
type SetState struct {
	SetRevision
	// Owner is its workload, or the ReplicaSet itself if it has none.
	Owner         Owner
	ReportedPods  int  // how many pods its status reports
	AvailablePods int  // how many of those have been ready for minReadySeconds
	Unobserved    bool // its controller has yet to act on its latest spec
}

// Observe records the spec and the status of the ReplicaSet.
func (r *SetState) Observe(rs *appsv1.ReplicaSet) {
	r.Number = Revision(rs)
	r.Created = rs.CreationTimestamp.Time
	r.Template = &rs.Spec.Template
	r.First = firstRevision(rs)
	r.Returned = r.First < r.Number
	r.Wanted = int(ptr.Deref(rs.Spec.Replicas, 1))
	r.Served = min(max(r.Served, int(rs.Status.ReadyReplicas)), r.Wanted)
	r.ReportedPods = int(rs.Status.Replicas)
	r.Unobserved = rs.Status.ObservedGeneration < rs.Generation
	r.AvailablePods = int(rs.Status.ReadyReplicas)
	if rs.Spec.MinReadySeconds > 0 {
		r.AvailablePods = int(rs.Status.AvailableReplicas)
	}
}

// RevisionsOf returns the revisions of those ReplicaSets that belong to a workload.
func RevisionsOf(owner metav1.Object, sets []appsv1.ReplicaSet) (revisions []*SetRevision) {
	for i := range sets {
		if metav1.IsControlledBy(&sets[i], owner) {
			var set SetState
			set.Observe(&sets[i])
			revisions = append(revisions, &set.SetRevision)
		}
	}
	return revisions
}
