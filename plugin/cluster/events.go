package cluster

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/reference"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The API server serves the same Events in two API groups. On Kubernetes 1.34 the roles view and edit cover only the core group,
// so that is used where events.k8s.io is forbidden.

const reporter = "pullpace.dev/plugin"

// EventsOf lists the Events about an object.
func EventsOf(ctx context.Context, c client.Reader, obj client.Object) ([]eventsv1.Event, error) {
	isObject := func(r corev1.ObjectReference) bool { return r.UID == obj.GetUID() && r.Name == obj.GetName() }
	namespace := client.InNamespace(cmp.Or(obj.GetNamespace(), metav1.NamespaceDefault))
	events, err := List(ctx, c, "events", &eventsv1.EventList{}, func(e *eventsv1.Event) bool { return isObject(e.Regarding) }, namespace)
	if !apierrors.IsForbidden(err) {
		return events, err
	}
	inCore, err := List(ctx, c, "events", &corev1.EventList{}, func(e *corev1.Event) bool { return isObject(e.InvolvedObject) }, namespace)
	for i := range inCore {
		events = append(events, fromCore(&inCore[i]))
	}
	return events, err
}

// fewNamespaces is how many namespaces are searched one by one. For more, one search of the cluster is faster.
const fewNamespaces = 10

// eventsWithReason lists the Events with a reason that are in some namespaces, or in all if there are none. It may return others too.
func eventsWithReason(ctx context.Context, c client.Reader, namespaces []string, reason string) ([]corev1.Event, error) {
	if len(namespaces) == 0 || len(namespaces) > fewNamespaces {
		namespaces = []string{metav1.NamespaceAll}
	}
	var all []corev1.Event
	for _, namespace := range namespaces {
		events, err := List[corev1.Event](ctx, c, "events", &corev1.EventList{}, nil, client.InNamespace(namespace), client.MatchingFields{"reason": reason})
		if err != nil {
			return nil, err
		}
		all = append(all, events...)
	}
	return all, nil
}

// EventTime returns when an Event last happened.
func EventTime(e *eventsv1.Event) time.Time {
	if e.Series != nil {
		return e.Series.LastObservedTime.Time
	}
	return cmp.Or(e.EventTime.Time, e.DeprecatedLastTimestamp.Time, e.CreationTimestamp.Time)
}

// Record writes an Event about an object. verb says what was done ("Pause"), note says who did it and why.
func Record(ctx context.Context, c client.Client, obj client.Object, now time.Time, verb, note string) error {
	regarding, err := reference.GetReference(c.Scheme(), obj)
	if err != nil {
		return fmt.Errorf("naming the object of an Event: %w", err)
	}
	event := &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{GenerateName: obj.GetName() + "-", Namespace: cmp.Or(obj.GetNamespace(), metav1.NamespaceDefault)},
		EventTime:  metav1.NewMicroTime(now), ReportingController: reporter, ReportingInstance: reporter,
		Action: verb, Reason: verb, Type: corev1.EventTypeNormal,
		Note:      strings.ToValidUTF8(note[:min(len(note), 1024)], ""), // the API allows no more
		Regarding: *regarding,
	}
	err = c.Create(ctx, event, client.FieldOwner(FieldManager))
	if apierrors.IsForbidden(err) {
		err = c.Create(ctx, toCore(event), client.FieldOwner(FieldManager))
	}
	if err != nil {
		return fmt.Errorf("writing an Event about %s: %w", obj.GetName(), err)
	}
	return nil
}

// fromCore converts the fields that the plugin reads.
func fromCore(e *corev1.Event) eventsv1.Event {
	out := eventsv1.Event{
		ObjectMeta:              e.ObjectMeta,
		EventTime:               e.EventTime,
		ReportingController:     e.ReportingController,
		Reason:                  e.Reason,
		Regarding:               e.InvolvedObject,
		Note:                    e.Message,
		DeprecatedLastTimestamp: e.LastTimestamp,
	}
	if e.Series != nil {
		out.Series = &eventsv1.EventSeries{Count: e.Series.Count, LastObservedTime: e.Series.LastObservedTime}
	}
	return out
}

// toCore converts the fields that [Record] sets.
func toCore(e *eventsv1.Event) *corev1.Event {
	return &corev1.Event{
		ObjectMeta:          e.ObjectMeta,
		EventTime:           e.EventTime,
		ReportingController: e.ReportingController,
		ReportingInstance:   e.ReportingInstance,
		Action:              e.Action,
		Reason:              e.Reason,
		Type:                e.Type,
		InvolvedObject:      e.Regarding,
		Message:             e.Note,
	}
}
