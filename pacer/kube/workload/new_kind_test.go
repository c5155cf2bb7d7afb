package workload_test

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/test/shop"
)

// WorkerSet is a kind that Pace does not know. It deletes an outdated pod, and then creates another.
type WorkerSet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Template          corev1.PodTemplateSpec `json:"template"`
}

func (s *WorkerSet) DeepCopyObject() runtime.Object {
	return &WorkerSet{ObjectMeta: *s.ObjectMeta.DeepCopy(), Template: *s.Template.DeepCopy()}
}

// workerSet is its adapter.
type workerSet struct{ object *WorkerSet }

func (s workerSet) Template() (*corev1.PodTemplateSpec, int) { return &s.object.Template, 1 }
func (s workerSet) Selector() *metav1.LabelSelector          { return nil }
func (s workerSet) Order() workload.Order                    { return workload.DeletesBefore }
func (s workerSet) Counts() workload.Counts                  { return workload.Counts{Wanted: 1, Observed: true} }
func (s workerSet) Recreates() bool                          { return false }
func (s workerSet) Complete(_, _ *corev1.Pod)                {}

func (s workerSet) IsUpdated(pod *corev1.Pod) bool {
	return pod.Spec.Containers[0].Image == s.object.Template.Spec.Containers[0].Image
}

func (s workerSet) Replaces(old workload.Deleted) (int, bool)                      { return 1, !s.IsUpdated(old.Pod) }
func (s workerSet) MayRetainPod(*corev1.Pod, workload.SetRevision) bool            { return false }
func (s workerSet) ReturnsFromNewestTemplate(*appsv1.ReplicaSet, *corev1.Pod) bool { return true }

func (s workerSet) IsPremature(workload.Deleted, func(string) (*corev1.Pod, error)) bool {
	return false
}

func TestANewKindGetsGatingAndPullFirstFromItsAdapter(t *testing.T) {
	set := &WorkerSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "workers", UID: "workers"}, Template: shop.Deployment(shop.Tag("v2")).Spec.Template}
	old := shop.OutdatedPod(set, 0, "a")
	old.OwnerReferences[0].APIVersion = "example.com/v1"
	old.OwnerReferences[0].Kind = "WorkerSet"
	next := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", OwnerReferences: old.OwnerReferences}, Spec: set.Template.Spec}
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{*shop.Budget(100)}, []v1alpha1.PacePolicy{*shop.PullFirstPolicy(v1alpha1.PullFirstAlways)})
	if err != nil {
		t.Fatal(err)
	}
	creation := ruleset.Case{Pod: next, Namespace: shop.Namespace(nil)}
	deletion := ruleset.Deletion{User: "system:serviceaccount:kube-system:worker-controller", Pod: old, Namespace: shop.Namespace(nil), Node: shop.Node("a"), Workload: set}
	if _, replaces := replacementOf(rules, deletion); replaces || rules.Judge(creation).Hold {
		t.Fatal("something is held without an adapter")
	}

	kind := workload.Kind{Name: "WorkerSet", Short: "ws", Object: &WorkerSet{}, Watched: true, Hold: workload.HeldSingly, Serves: true, Replaces: true}
	workload.AddAdapter(t, kind, func(s *WorkerSet) workload.Workload { return workerSet{s} }, "worker-controller", "example.com/v1")
	if verdict := rules.Judge(creation); !verdict.Hold {
		t.Errorf("its new pod gets no gate: %+v", verdict)
	}
	replacement, replaces := replacementOf(rules, deletion)
	if !replaces {
		t.Fatal("the deletion of its outdated pod is not held")
	}

	// The webhook marks the pod. The tracker then asks for a dry run of the replacement, and queues its pull on the pod's node.
	gate.Keep(old, v1alpha1.DeletionMark{Revision: replacement.Revision, Since: shop.Start, State: v1alpha1.DeletionQueued}, shop.Start.Add(time.Hour), "Queued: -")
	tracker := tracking.NewTracker()
	tracker.Rules(rules)
	tracker.Namespace(shop.Namespace(nil))
	tracker.Node(shop.Start, shop.Node("a"))
	tracking.ObserveSet(tracker, set)
	tracker.Pod(shop.Start, old)
	asked, _ := tracker.Deletions(shop.Start)
	if len(asked.Previews) != 1 || asked.Previews[0].Written.Spec.Containers[0].Image != "acme/web:v2" {
		t.Fatalf("the dry runs are %+v, want one of the new template", asked.Previews)
	}
	tracker.Previewed(shop.Start, asked.Previews[0].Key, ruleset.Preview{Pod: asked.Previews[0].Written, Verified: true})
	held, events := tracker.Deletions(shop.Start.Add(time.Second))
	pullsFirst := slices.ContainsFunc(events, func(e engine.Event) bool { return e.Group != nil && e.Group.PullsFirst })
	onItsNode := slices.ContainsFunc(events, func(e engine.Event) bool { return e.Pod != nil && e.Pod.Phase == engine.PodGated && e.Pod.Node == "a" })
	if !pullsFirst || !onItsNode || !slices.Equal(held.Rollouts, []workload.Owner{replacement.Owner}) {
		t.Errorf("a group pulls first: %t, on node a: %t, and the held rollouts are %v", pullsFirst, onItsNode, held.Rollouts)
	}
}

// status, pause and cost take the kinds of RollingKinds, and know an object by its description.
func TestANewKindReachesThePluginThroughItsAdapter(t *testing.T) {
	kind := workload.Kind{Name: "WorkerSet", Short: "ws", Object: &WorkerSet{}}
	workload.AddAdapter(t, kind, func(s *WorkerSet) workload.Workload { return workerSet{s} }, "worker-controller", "example.com/v1")
	target, err := cluster.ParseTarget("ws/workers")
	if err != nil || !target.Kind.IsSet() || !slices.Contains(cluster.RollingKinds(), target.Kind) {
		t.Fatalf("ws/workers is %+v (%v), want a set among %v", target, err, cluster.RollingKinds())
	}
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(schema.GroupVersion{Group: "example.com", Version: "v1"}, &WorkerSet{})
	set := &WorkerSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "workers"}, Template: shop.Deployment(shop.Tag("v2")).Spec.Template}
	w, err := cluster.ReadWorkload(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(set).Build(), "shop", target)
	if err != nil || w.Target() != target || w.Template.Spec.Containers[0].Image != "acme/web:v2" {
		t.Errorf("it is described as %+v (%v)", w, err)
	}
}

// replacementOf returns the pod that follows a deleted one, and whether such a deletion may be held.
func replacementOf(rules *ruleset.Rules, d ruleset.Deletion) (ruleset.Replacement, bool) {
	next, facts := ruleset.DescribeDeletion(rules, d)
	return next, facts.WhyNeverHeld() == ""
}
