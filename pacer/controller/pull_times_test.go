package controller

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/shop"
)

// scriptedEvents answers a watch with its changes and then ends it. It records all requests.
type scriptedEvents struct {
	present  string
	changes  []watch.Event
	refusal  error
	requests []string
}

func (s *scriptedEvents) List(_ context.Context, o metav1.ListOptions) (*corev1.EventList, error) {
	s.requests = append(s.requests, fmt.Sprint("list ", o.Limit))
	return &corev1.EventList{ListMeta: metav1.ListMeta{ResourceVersion: s.present}}, nil
}

func (s *scriptedEvents) Watch(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
	s.requests = append(s.requests, "watch "+o.FieldSelector+" from "+o.ResourceVersion)
	changes := make(chan watch.Event, len(s.changes))
	for _, change := range s.changes {
		changes <- change
	}
	close(changes)
	return watch.NewProxyWatcher(changes), s.refusal
}

func scriptedPullTimes(t *testing.T, events *scriptedEvents) (*pullTimes, *prometheus.Registry) {
	t.Helper()
	scheme, err := Scheme()
	if err != nil {
		t.Fatal(err)
	}
	budget := shop.Budget(5)
	budget.Spec.UpstreamOf = []string{"cache.test", "idle.test"}
	budgets := fake.NewClientBuilder().WithScheme(scheme).WithObjects(budget).Build()
	registry := prometheus.NewPedanticRegistry()
	return &pullTimes{events: events, budgets: budgets, metrics: metrics.New(registry), see: func(engine.PullSeen) {}}, registry
}

func pulledChange(how watch.EventType, kind, message string) watch.Event {
	return watch.Event{Type: how, Object: &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{ResourceVersion: "12"},
		InvolvedObject: corev1.ObjectReference{Kind: kind},
		Reason:         "Pulled",
		Message:        message,
	}}
}

func TestPullTimesCountEachEventOnceByRegistry(t *testing.T) {
	t.Parallel()
	of := func(image string) string {
		return fmt.Sprintf("Successfully pulled image %q in 2s (7s including waiting). Image size: 9 bytes.", image)
	}
	p, registry := scriptedPullTimes(t, &scriptedEvents{present: "10", changes: []watch.Event{
		pulledChange(watch.Added, "Pod", of("acme/web:1")),
		pulledChange(watch.Modified, "Pod", of("acme/web:1")),
		pulledChange(watch.Deleted, "Pod", of("acme/web:1")),
		pulledChange(watch.Added, "Node", of("acme/web:1")),
		pulledChange(watch.Added, "Pod", `Container image "acme/web:1" already present on machine`),
		pulledChange(watch.Added, "Pod", of("no//image")),
		pulledChange(watch.Added, "Pod", of("cache.test/web:1")),
		pulledChange(watch.Added, "Pod", of("one.test/web:1")),
		pulledChange(watch.Added, "Pod", of("two.test/web:1")),
	}})
	if err := p.follow(t.Context()); err != nil {
		t.Fatal(err)
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, family := range families {
		name, ok := strings.CutPrefix(family.GetName(), "pullpace_pull_")
		for _, m := range family.GetMetric() {
			if h := m.GetHistogram(); ok && h != nil {
				got[name+" "+m.GetLabel()[0].GetValue()] = fmt.Sprintf("%d in %vs", h.GetSampleCount(), h.GetSampleSum())
			}
		}
	}
	want := map[string]string{
		"duration_seconds docker.io": "1 in 2s", "queued_seconds docker.io": "1 in 5s",
		"duration_seconds cache.test": "1 in 2s", "queued_seconds cache.test": "1 in 5s",
		"duration_seconds idle.test": "0 in 0s", "queued_seconds idle.test": "0 in 0s",
		"duration_seconds (other)": "2 in 4s", "queued_seconds (other)": "2 in 10s",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("histograms (-want +got):\n%s", diff)
	}
}

func TestPullTimesNeverAskForAnEventTwice(t *testing.T) {
	t.Parallel()
	events := &scriptedEvents{}
	p, _ := scriptedPullTimes(t, events)
	expired := watch.Event{Type: watch.Error, Object: &apierrors.NewResourceExpired("too old").ErrStatus}
	forbidden := apierrors.NewForbidden(corev1.Resource("events"), "", errors.New("no watch"))
	for i, step := range []struct {
		server scriptedEvents
		want   []string
	}{
		{scriptedEvents{present: "10", changes: []watch.Event{pulledChange(watch.Added, "Pod", "")}}, []string{"list 1", "watch " + pullEvents + " from 10"}},
		{scriptedEvents{present: "20", refusal: forbidden}, []string{"watch " + pullEvents + " from 12"}},
		{scriptedEvents{present: "30", changes: []watch.Event{expired}}, []string{"watch " + pullEvents + " from 12"}},
		{scriptedEvents{present: "40"}, []string{"list 1", "watch " + pullEvents + " from 40"}},
	} {
		*events = step.server
		if err := p.follow(t.Context()); !errors.Is(err, step.server.refusal) {
			t.Errorf("step %d: error %v, want %v", i, err, step.server.refusal)
		}
		if diff := cmp.Diff(step.want, events.requests); diff != "" {
			t.Errorf("step %d: requests (-want +got):\n%s", i, diff)
		}
	}
}
