package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
)

// maxOverrides is how many orders the status of a PullBudget keeps.
const maxOverrides = 10

// orderAge is how old an order may be to get recorded. A new leader finds orders on objects that are years old.
const orderAge = 10 * time.Minute

// Orders records the orders of people in Events and in PullBudgets. Only the controller's cycles use it.
type Orders struct {
	events    recorder.EventRecorder
	budgets   func(namespace string, spec *corev1.PodSpec) []string // returns the PullBudgets of a pod's images
	overrides map[string][]v1alpha1.OverrideRecord                  // by PullBudget, the newest last
	recorded  map[v1alpha1.OverrideRecord]bool                      // no older than orderAge, or found in a PullBudget
}

// NewOrders returns an empty record of orders. budgets returns the PullBudgets of the images of a pod.
func NewOrders(events recorder.EventRecorder, budgets func(string, *corev1.PodSpec) []string) *Orders {
	return &Orders{events: events, budgets: budgets, overrides: map[string][]v1alpha1.OverrideRecord{}, recorded: map[v1alpha1.OverrideRecord]bool{}}
}

// Restore reads the orders that are recorded in PullBudgets.
func (o *Orders) Restore(budgets []v1alpha1.PullBudget) {
	for i := range budgets {
		o.overrides[budgets[i].Name] = slices.Clone(budgets[i].Status.Overrides)
		for _, r := range budgets[i].Status.Overrides {
			o.recorded[normalized(r)] = true
		}
	}
}

// normalized returns a record that can be compared. The API server stores times in whole seconds.
func normalized(r v1alpha1.OverrideRecord) v1alpha1.OverrideRecord {
	r.At = metav1.NewTime(r.At.UTC().Truncate(time.Second))
	return r
}

// Ordered reports whether an object has an order on it.
func Ordered(object client.Object) bool {
	marks := object.GetAnnotations()
	return shortKind(object) != "" && marks[v1alpha1.AnnotationOverride]+marks[v1alpha1.AnnotationPaused]+marks[v1alpha1.AnnotationResumed] != ""
}

// Observe records the orders on an object, each of them once.
func (o *Orders) Observe(now time.Time, object client.Object) {
	for _, order := range []struct{ annotation, action, event string }{
		{v1alpha1.AnnotationOverride, "released", "Override"}, {v1alpha1.AnnotationPaused, "paused", "Paused"}, {v1alpha1.AnnotationResumed, "resumed", "Resumed"},
	} {
		if text := object.GetAnnotations()[order.annotation]; text != "" {
			o.record(now, object, OrderOf(text), order.action, order.event)
		}
	}
}

// shortKind returns the name of an object's kind in a record, or "" if that kind takes no orders.
func shortKind(object client.Object) string {
	switch kind := workload.KindName(object); {
	case kind == "Node":
		return "node"
	case kind == "PullBudget":
		return "budget"
	case workload.Is[workload.Workload](kind), kind == workload.RolloutKind, kind == workload.PodKind:
		return workload.KindOf(kind).Short
	}
	return ""
}

// budgetsOf returns the PullBudgets that an order on this object affects: those for the images of its pods.
func (o *Orders) budgetsOf(object client.Object) []string {
	if workload.KindName(object) == "PullBudget" {
		return []string{object.GetName()}
	}
	if pods := workload.PodsIn(object); pods != nil {
		return o.budgets(object.GetNamespace(), pods)
	}
	return nil
}

func (o *Orders) record(now time.Time, object client.Object, order v1alpha1.Order, action, event string) {
	record := v1alpha1.OverrideRecord{At: metav1.NewTime(order.At), By: order.By, Action: action, Object: shortKind(object) + "/" + object.GetName(), Reason: order.Reason}
	if object.GetNamespace() != "" {
		record.Object += " -n " + object.GetNamespace()
	}
	if o.recorded[normalized(record)] || now.Sub(order.At) > orderAge {
		return
	}
	maps.DeleteFunc(o.recorded, func(old v1alpha1.OverrideRecord, _ bool) bool { return now.Sub(old.At.Time) > orderAge })
	o.recorded[normalized(record)] = true
	o.events.Eventf(object, nil, corev1.EventTypeNormal, event, "Order", "%s", wording.Event(fmt.Sprintf("%s by %s: %s", action, order.By, order.Reason)))
	for _, name := range o.budgetsOf(object) {
		list := append(o.overrides[name], record)
		o.overrides[name] = list[max(0, len(list)-maxOverrides):]
	}
}

// OrderOf reads an order. If it does not say who gave it or why, or cannot be read, other words stand for that.
func OrderOf(text string) v1alpha1.Order {
	order, _ := v1alpha1.ParseOrder(text) // zero with an error
	order.By, order.Reason = cmp.Or(order.By, "somebody"), cmp.Or(strings.TrimSpace(order.Reason), "no reason given")
	return order
}

// Who says who ordered a pod to start, and why. The order may be on its workload. Empty: nobody did.
func Who(ctx context.Context, reader client.Reader, t *tracking.Tracker, object client.Object, reason core.Reason) string {
	if reason != core.Override {
		return ""
	}
	text := object.GetAnnotations()[v1alpha1.AnnotationOverride]
	if pod, ok := object.(*corev1.Pod); ok && text == "" {
		if workload, _ := Find(ctx, reader, t, workload.OwnerOf(pod)); workload != nil {
			text = workload.GetAnnotations()[v1alpha1.AnnotationOverride]
		}
	}
	if text == "" {
		return ""
	}
	order := OrderOf(text)
	return fmt.Sprintf(" (%s: %s)", order.By, order.Reason)
}
