package controller

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// A cycle sees every change of a node, but a mere heartbeat does not wake it.
func TestAHeartbeatWaitsForTheNextCycle(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		edit func(*corev1.Node)
		wake bool
	}{
		"a heartbeat": {func(n *corev1.Node) {
			n.Status.Conditions[0].LastHeartbeatTime = metav1.NewTime(time.Unix(300, 0))
			n.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubelet"}}
		}, false},
		"our condition": {func(n *corev1.Node) {
			n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: v1alpha1.ConditionPullBudgetGranted, Status: corev1.ConditionTrue})
		}, false},
		"ready no more": {func(n *corev1.Node) { n.Status.Conditions[0].Status = corev1.ConditionFalse }, true},
		"an image": {func(n *corev1.Node) {
			n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{"b:1"}})
		}, true},
		"a taint":       {func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{{Key: "a"}} }, true},
		"an annotation": {func(n *corev1.Node) { n.Annotations = map[string]string{"a": "b"} }, true},
		"an end":        {func(n *corev1.Node) { n.DeletionTimestamp = new(metav1.NewTime(time.Unix(300, 0))) }, true},
		"another node":  {func(n *corev1.Node) { n.UID = "other" }, true},
		"less room":     {func(n *corev1.Node) { n.Status.Allocatable[corev1.ResourceCPU] = resource.MustParse("1") }, true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", UID: "a", ResourceVersion: "1"}}
			before.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
			before.Status.Images = []corev1.ContainerImage{{Names: []string{"a:1"}}}
			before.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("2")}
			after := before.DeepCopy()
			after.ResourceVersion = "2"
			tc.edit(after)
			f := seeChange(t, before, after, tc.wake)
			if got := f.take(); len(got) != 1 || got[0].object != after {
				t.Errorf("taken in is %+v, want the node as it is now", got)
			}
		})
	}
}

// Pace writes what it knows into the status of PullBudgets every few seconds. A cycle for each would write again.
func TestOnlyRulesAndOrdersOnABudgetWakeTheCycle(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		edit func(*v1alpha1.PullBudget)
		wake bool
	}{
		"its status": {func(b *v1alpha1.PullBudget) { b.Status.Accounts = make([]v1alpha1.AccountStatus, 1) }, false},
		"its spec":   {func(b *v1alpha1.PullBudget) { b.Generation++ }, true},
		"an order":   {func(b *v1alpha1.PullBudget) { b.Annotations = map[string]string{v1alpha1.AnnotationPaused: "a"} }, true},
	}
	for name, tc := range cases {
		before := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub", UID: "a", ResourceVersion: "1", Generation: 1}}
		after := before.DeepCopy()
		after.ResourceVersion = "2"
		tc.edit(after)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seeChange(t, before, after, tc.wake)
		})
	}
}

// seeChange shows a change to a new feed, and checks whether that wakes the cycle.
func seeChange(t *testing.T, before, after client.Object, wake bool) *feed {
	t.Helper()
	f := newFeed()
	f.see(before, after)
	if woken := len(f.signal) > 0; woken != wake {
		t.Errorf("a turn is taken: %v, want %v", woken, wake)
	}
	return f
}

func TestTheFeedKeepsTheLastStateAndTheOrder(t *testing.T) {
	t.Parallel()
	f := newFeed()
	f.put(shop.Pod(2), false)
	f.put(shop.Pod(1), false)
	f.put(shop.Pod(3, func(p *corev1.Pod) { gate.Release(p, gate.ReleaseOptions{}) }), false)
	f.put(shop.Pod(4), false)
	f.put(shop.Pod(4), true)
	f.put(shop.Node("n1"), false)
	f.see(nil, shop.Namespace(nil))
	var got []string
	for _, c := range f.take() {
		name := c.object.GetName()
		if c.gone {
			name += " gone"
		}
		got = append(got, name)
	}
	want := []string{"shop", "n1", "web-v1-4 gone", "web-v1-3", "web-v1-1", "web-v1-2"}
	if !slices.Equal(got, want) {
		t.Errorf("order %q, want %q", got, want)
	}
	if again := f.take(); len(again) != 0 {
		t.Errorf("taken twice: %d changes", len(again))
	}
	select {
	case <-f.signal:
	default:
		t.Error("no signal after changes")
	}
}

func ordering(action, annotation, person string, after time.Duration) func(client.Object) client.Object {
	return func(o client.Object) client.Object {
		o.SetAnnotations(map[string]string{annotation: v1alpha1.Order{By: person, Reason: action, At: shop.Start.Add(after)}.String()})
		return o
	}
}

// A cycle sees only the last state of an object, but people are told of every order.
func TestOrdersOfOneMomentAreAllRecorded(t *testing.T) {
	t.Parallel()
	f := newFeed()
	states := []func(*v1alpha1.PullBudget) client.Object{
		func(b *v1alpha1.PullBudget) client.Object {
			return ordering("leaks", v1alpha1.AnnotationPaused, "kim", time.Second)(b)
		},
		func(b *v1alpha1.PullBudget) client.Object {
			return ordering("really", v1alpha1.AnnotationPaused, "kim", 2*time.Second)(b)
		},
		func(b *v1alpha1.PullBudget) client.Object {
			return ordering("no more", v1alpha1.AnnotationResumed, "kim", 3*time.Second)(b)
		},
		func(b *v1alpha1.PullBudget) client.Object { return b },
	}
	for _, state := range states {
		f.put(state(shop.Budget(5)), false)
	}
	said := events.NewFakeRecorder(100)
	o := status.NewOrders(said, nil)
	for _, object := range f.takeOrders() {
		o.Observe(shop.Start.Add(time.Minute), object)
	}
	close(said.Events)
	var got []string
	for e := range said.Events {
		got = append(got, e)
	}
	if diff := cmp.Diff([]string{"Normal Paused paused by kim: leaks", "Normal Paused paused by kim: really", "Normal Resumed resumed by kim: no more"}, got); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
	if left := f.takeOrders(); len(left) > 0 {
		t.Errorf("%d states are told of twice", len(left))
	}
}
