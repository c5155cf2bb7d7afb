package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// The user has the role edit of Kubernetes 1.34, which lacks the API group events.k8s.io.
func TestEventsNeedOnlyTheCoreGroup(t *testing.T) {
	t.Parallel()
	forbidden := apierrors.NewForbidden(eventsv1.Resource("events"), "", errors.New("no role allows it"))
	c := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
			if _, isNewer := obj.(*eventsv1.Event); isNewer {
				return forbidden
			}
			return c.Create(ctx, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, isNewer := list.(*eventsv1.EventList); isNewer {
				return forbidden
			}
			return c.List(ctx, list, opts...)
		},
	}).Build()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	api := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api", UID: "1"}}
	web := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "2"}}
	for _, pod := range []*corev1.Pod{api, web} {
		if err := Record(t.Context(), c, pod, now, "Override", "released by kim: "+pod.Name); err != nil {
			t.Fatal(err)
		}
	}
	events, err := EventsOf(t.Context(), c, api)
	if err != nil || len(events) != 1 {
		t.Fatalf("got %d Events and the error %v, want one Event", len(events), err)
	}
	if e := &events[0]; e.Reason != "Override" || e.Note != "released by kim: api" || e.ReportingController != reporter || !EventTime(e).Equal(now) {
		t.Errorf("the Event is %+v", e)
	}
}
