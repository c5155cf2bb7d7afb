package status

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// giving returns a function that puts an order on an object.
func giving(action, annotation, user string, after time.Duration) func(client.Object) client.Object {
	return func(o client.Object) client.Object {
		o.SetAnnotations(map[string]string{annotation: v1alpha1.Order{By: user, Reason: action, At: shop.Start.Add(after)}.String()})
		return o
	}
}

// Each order gets one Event on its object and one record in its PullBudgets, also after a change of the leader.
func TestOrdersAreRecordedOnce(t *testing.T) {
	t.Parallel()
	deployment := func() client.Object {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
		d.Spec.Template.Spec.Containers = []corev1.Container{{Image: "acme/web:1"}}
		return d
	}
	pause := giving("it leaks", v1alpha1.AnnotationPaused, "kim", 0)
	ofRollout := v1alpha1.OverrideRecord{At: metav1.NewTime(shop.Start), By: "kim", Action: "paused", Object: "rollout/web -n shop", Reason: "it leaks"}
	record := v1alpha1.OverrideRecord{At: metav1.NewTime(shop.Start), By: "kim", Action: "paused", Object: "deploy/web -n shop", Reason: "it leaks"}
	const said = "Normal Paused paused by kim: it leaks"
	tests := map[string]struct {
		known   []v1alpha1.OverrideRecord
		changes []client.Object
		events  []string
		records []v1alpha1.OverrideRecord
	}{
		"a pause, seen twice":       {nil, []client.Object{pause(deployment()), pause(deployment())}, []string{said}, []v1alpha1.OverrideRecord{record}},
		"of an Argo Rollout":        {nil, []client.Object{pause(shop.Rollout(0)), shop.Run("0", "Running", "")}, []string{said}, []v1alpha1.OverrideRecord{ofRollout}},
		"recorded by another":       {[]v1alpha1.OverrideRecord{record}, []client.Object{pause(deployment())}, nil, []v1alpha1.OverrideRecord{record}},
		"of long ago":               {nil, []client.Object{giving("old", v1alpha1.AnnotationPaused, "kim", -time.Hour)(deployment())}, nil, nil},
		"no order":                  {nil, []client.Object{deployment(), shop.Node("a")}, nil, nil},
		"of a budget and of a node": {nil, []client.Object{giving("b", v1alpha1.AnnotationResumed, "kim", 0)(shop.Budget(5)), giving("n", v1alpha1.AnnotationOverride, "kim", 0)(shop.Node("a"))}, []string{"Normal Resumed resumed by kim: b", "Normal Override released by kim: n"}, []v1alpha1.OverrideRecord{{At: metav1.NewTime(shop.Start), By: "kim", Action: "resumed", Object: "budget/hub", Reason: "b"}}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rec := events.NewFakeRecorder(10)
			o := NewOrders(rec, func(string, *corev1.PodSpec) []string { return []string{"hub"} })
			budget := shop.Budget(5)
			budget.Status.Overrides = tc.known
			o.Restore([]v1alpha1.PullBudget{*budget})
			for _, object := range tc.changes {
				o.Observe(shop.Start.Add(time.Second), object)
			}
			close(rec.Events)
			var got []string
			for e := range rec.Events {
				got = append(got, e)
			}
			if diff := cmp.Diff(tc.events, got); diff != "" {
				t.Errorf("events (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(tc.records, o.overrides["hub"]); diff != "" {
				t.Errorf("records (-want +got):\n%s", diff)
			}
		})
	}
}

func TestTheLastTenOrdersAreKept(t *testing.T) {
	t.Parallel()
	o := NewOrders(events.NewFakeRecorder(100), nil)
	for i := range maxOverrides + 3 {
		o.Observe(shop.Start.Add(time.Minute), giving(fmt.Sprint(i), v1alpha1.AnnotationPaused, "kim", time.Duration(i)*time.Second)(shop.Budget(5)))
	}
	got := o.overrides["hub"]
	if len(got) != maxOverrides || got[0].Reason != "3" || got[maxOverrides-1].Reason != "12" {
		t.Errorf("%d records, %s to %s; want 3 to 12", len(got), got[0].Reason, got[len(got)-1].Reason)
	}
	if err := NewWriter(nil, o, nil).Write(t.Context(), shop.Start, &Cycle{}, true); err != nil {
		t.Fatal(err)
	}
	if left := o.overrides["hub"]; len(left) > 0 {
		t.Errorf("%d records of a PullBudget that is gone", len(left))
	}
}
