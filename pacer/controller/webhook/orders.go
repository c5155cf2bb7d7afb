package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/prose"
)

// order records who gave an order. People give orders by annotations, and could write any name there. So the webhook
// writes the user that the API server knows, and adds the order to the audit log.
func (w *Webhook) order(ctx context.Context, req admission.Request) admission.Response {
	if w.own(req) {
		return admission.Allowed("")
	}
	after, err := annotationsOf(req.Object.Raw)
	before, errBefore := annotationsOf(req.OldObject.Raw)
	if err := errors.Join(err, errBefore); err != nil {
		log.FromContext(ctx).Error(err, "annotation not decoded, object admitted unchanged")
		return admission.Allowed("")
	}
	s := stamper{user: prose.Cut(req.UserInfo.Username, 253), now: w.Clock.Now().UTC(), before: before, after: after, stamped: labels.Merge(after, nil)}
	s.stampOrders()
	annotated := func(annotations map[string]string) client.Object {
		return &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Annotations: annotations}}
	}
	resp := patched(ctx, "", annotated(after), annotated(s.stamped))
	resp.AuditAnnotations = s.audit
	return resp
}

func annotationsOf(raw []byte) (map[string]string, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	var o metav1.PartialObjectMetadata
	err := json.Unmarshal(raw, &o)
	return o.Annotations, err
}

// stamper writes a user and a time into the orders of one request.
type stamper struct {
	user string
	now  time.Time
	// before and after are the object's annotations before the request, and as the user wrote them.
	before, after map[string]string
	// stamped are the annotations that the object gets. audit describes the last order for the log.
	stamped, audit map[string]string
}

// stampOrders looks for an order to release, a pause, and an order to resume.
func (s *stamper) stampOrders() {
	const released, paused, resumed = v1alpha1.AnnotationOverride, v1alpha1.AnnotationPaused, v1alpha1.AnnotationResumed
	isNew := func(key string) bool { return s.after[key] != "" && s.after[key] != s.before[key] }
	if isNew(released) {
		s.stamp(released, "release", "the held pods get the next available quota")
	}
	oldResume, newResume := s.before[resumed], s.after[resumed]
	if s.before[paused] != "" && s.after[paused] == "" { // taking the pause off resumes, with or without a reason
		order := s.parse(newResume)
		if newResume == oldResume {
			order = v1alpha1.Order{By: s.user}
		}
		order.At = s.now
		s.write(resumed, order, "resume", "the held pods start as the quota allows")
		return
	}
	if isNew(paused) {
		s.stamp(paused, "pause", "no more pods are released until it is resumed")
	}
	switch {
	case newResume == oldResume:
	case newResume == "" || s.after[paused] != "":
		s.set(resumed, oldResume) // the last order stays on record; a pause ends only when it is taken off
	default:
		s.stamp(resumed, "resume", "earlier failures are forgotten, and the held pods start as the quota allows")
	}
}

// stamp records that the user gave an order, unless it repeats the one that is there: tools apply the same manifest
// over and over.
func (s *stamper) stamp(key, action, decision string) {
	oldText, text := s.before[key], s.after[key]
	order := s.parse(text)
	if old, err := v1alpha1.ParseOrder(oldText); err == nil && old.By != "" && isRepeated(key, old, order, text) {
		s.set(key, oldText)
		return
	}
	if key != v1alpha1.AnnotationOverride {
		order.At = s.now // a pause or a resume counts from now on, whatever time it has
	} else if order.Now {
		decision = "the held pods are released immediately"
	}
	s.write(key, order, action, decision)
}

// isRepeated reports whether an order says the same as the old one. text is the order as it was written.
func isRepeated(key string, old, order v1alpha1.Order, text string) bool {
	written, err := v1alpha1.ParseOrder(text)
	hasTime := err == nil && !written.At.IsZero()
	switch {
	case key == v1alpha1.AnnotationResumed && hasTime:
		return !written.At.After(old.At) // the old one has the time when it was given, not the one that was written
	case old.Reason != order.Reason || old.Now != order.Now:
		return false
	case key == v1alpha1.AnnotationOverride && hasTime:
		return written.At.Equal(old.At) // it releases what waited at that time, so another time is another order
	}
	return true
}

// write puts an order on the object, and describes it for the audit log. The log adds object and time.
func (s *stamper) write(key string, order v1alpha1.Order, action, decision string) {
	s.set(key, order.String())
	s.audit = map[string]string{"by": s.user, "action": action, "reason": order.Reason, "decision": decision}
}

// parse returns an order by this user. Text that is not an order becomes its reason. A time in the future becomes
// now.
func (s *stamper) parse(text string) v1alpha1.Order {
	order, err := v1alpha1.ParseOrder(text)
	if err != nil {
		order = v1alpha1.Order{Reason: text}
	}
	order.By, order.Reason = s.user, prose.Cut(order.Reason, 500)
	if order.At.IsZero() || order.At.After(s.now) {
		order.At = s.now
	}
	return order
}

// set gives the object an annotation, or removes it if value is empty.
func (s *stamper) set(key, value string) {
	if s.stamped[key] = value; value == "" {
		delete(s.stamped, key)
	}
}
