package webhook

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// annotated returns a Deployment with annotations, or nothing for nil.
func annotated(annotations map[string]string) runtime.RawExtension {
	if annotations == nil {
		return runtime.RawExtension{}
	}
	raw, err := json.Marshal(map[string]any{"kind": "Deployment", "metadata": map[string]any{"name": "web", "annotations": annotations}, "spec": map[string]any{"fieldOfTomorrow": 1}})
	if err != nil {
		panic(err)
	}
	return runtime.RawExtension{Raw: raw}
}

// An order may name anybody. It is recorded as that of the user that the API server knows.
func TestOrdersAreStampedWithWhoGaveThem(t *testing.T) {
	t.Parallel()
	const paused, override, resumed = v1alpha1.AnnotationPaused, v1alpha1.AnnotationOverride, v1alpha1.AnnotationResumed
	order := func(user, reason string, givenAt time.Time) string {
		return v1alpha1.Order{By: user, Reason: reason, At: givenAt}.String()
	}
	earlier := shop.Start.Add(-time.Hour)
	kims := order("kim", "it leaks", earlier)
	cases := map[string]struct {
		user          string
		before, after map[string]string
		want          map[string]string
		audit         map[string]string
	}{
		"a pause that claims another": {after: map[string]string{paused: order("the boss", "it leaks", earlier), "theirs": "kept"}, before: map[string]string{},
			want:  map[string]string{paused: order("eve", "it leaks", shop.Start), "theirs": "kept"},
			audit: map[string]string{"by": "eve", "action": "pause", "reason": "it leaks", "decision": "no more pods are released until it is resumed"}},
		"a pause by hand": {before: map[string]string{}, after: map[string]string{paused: "it leaks"},
			want:  map[string]string{paused: order("eve", "it leaks", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "pause", "reason": "it leaks", "decision": "no more pods are released until it is resumed"}},
		"a pause at creation": {after: map[string]string{paused: order("kim", "not yet", earlier)},
			want:  map[string]string{paused: order("eve", "not yet", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "pause", "reason": "not yet", "decision": "no more pods are released until it is resumed"}},
		"the same pause again": {before: map[string]string{paused: kims}, after: map[string]string{paused: order("eve", "it leaks", shop.Start)},
			want: map[string]string{paused: kims}},
		"a release of before now": {before: map[string]string{}, after: map[string]string{override: order("kim", "customers wait", earlier)},
			want:  map[string]string{override: order("eve", "customers wait", earlier)},
			audit: map[string]string{"by": "eve", "action": "release", "reason": "customers wait", "decision": "the held pods get the next available quota"}},
		"a release of tomorrow, at once": {before: map[string]string{}, after: map[string]string{override: v1alpha1.Order{Reason: "now", At: shop.Start.Add(24 * time.Hour), Now: true}.String()},
			want:  map[string]string{override: v1alpha1.Order{By: "eve", Reason: "now", At: shop.Start, Now: true}.String()},
			audit: map[string]string{"by": "eve", "action": "release", "reason": "now", "decision": "the held pods are released immediately"}},
		"the same release again": {before: map[string]string{override: kims}, after: map[string]string{override: order("eve", "it leaks", earlier)},
			want: map[string]string{override: kims}},
		"another release for the same reason": {before: map[string]string{override: kims}, after: map[string]string{override: order("kim", "it leaks", shop.Start)},
			want:  map[string]string{override: order("eve", "it leaks", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "release", "reason": "it leaks", "decision": "the held pods get the next available quota"}},
		"a release that is taken off": {before: map[string]string{override: kims}, after: map[string]string{}, want: map[string]string{}},
		"a resume with its reason": {before: map[string]string{paused: kims}, after: map[string]string{resumed: order("the boss", "fixed", earlier)},
			want:  map[string]string{resumed: order("eve", "fixed", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "resume", "reason": "fixed", "decision": "the held pods start as the quota allows"}},
		"a resume by hand": {before: map[string]string{paused: kims, resumed: kims}, after: map[string]string{resumed: kims},
			want:  map[string]string{resumed: order("eve", "", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "resume", "reason": "", "decision": "the held pods start as the quota allows"}},
		"a resume of what no person paused": {before: map[string]string{resumed: kims}, after: map[string]string{resumed: order("the boss", "the tag is there now", shop.Start)},
			want:  map[string]string{resumed: order("eve", "the tag is there now", shop.Start)},
			audit: map[string]string{"by": "eve", "action": "resume", "reason": "the tag is there now", "decision": "earlier failures are forgotten, and the held pods start as the quota allows"}},
		"the same resume again": {before: map[string]string{resumed: kims}, after: map[string]string{resumed: order("eve", "it leaks", earlier.Add(-time.Hour))},
			want: map[string]string{resumed: kims}},
		"a resume in a pause": {before: map[string]string{paused: kims, resumed: kims}, after: map[string]string{paused: kims, resumed: order("eve", "lies", shop.Start)},
			want: map[string]string{paused: kims, resumed: kims}},
		"a resume that is taken off": {before: map[string]string{resumed: kims}, after: map[string]string{}, want: map[string]string{resumed: kims}},
		"our own writes": {user: "system:serviceaccount:pullpace-system:pacer", before: map[string]string{paused: kims}, after: map[string]string{paused: "x"},
			want: map[string]string{paused: "x"}},
		"nothing of ours": {before: map[string]string{"theirs": "a"}, after: map[string]string{"theirs": "b"}, want: map[string]string{"theirs": "b"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t)
			req := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
				UserInfo: authenticationv1.UserInfo{Username: "eve"}, Object: annotated(tc.after), OldObject: annotated(tc.before),
			}}
			if tc.user != "" {
				req.UserInfo.Username = tc.user
			}
			resp := a.order(t.Context(), req)
			if diff := cmp.Diff(tc.audit, resp.AuditAnnotations); diff != "" {
				t.Errorf("audit (-want +got):\n%s", diff)
			}
			got, err := annotationsOf(shop.Admitted(t, req.Object.Raw, resp))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("annotations (-want +got):\n%s", diff)
			}
			// A tool that applies its own version again changes nothing.
			if tc.user == "" {
				again := req
				again.OldObject.Raw = shop.Admitted(t, req.Object.Raw, resp)
				second := a.order(t.Context(), again)
				if same, err := annotationsOf(shop.Admitted(t, again.Object.Raw, second)); err != nil || !cmp.Equal(got, same) {
					t.Errorf("applied again (-first +second): %v\n%s", err, cmp.Diff(got, same))
				}
			}
		})
	}
}

// Junk does not stop a write, and the annotation stays short.
func TestHostileOrders(t *testing.T) {
	t.Parallel()
	a := makeWebhook(t)
	for name, object := range map[string]runtime.RawExtension{
		"not JSON":    {Raw: []byte("{")},
		"not a map":   {Raw: []byte(`{"metadata":{"annotations":[1]}}`)},
		"very long":   annotated(map[string]string{v1alpha1.AnnotationPaused: strings.Repeat("x", 200<<10)}),
		"not to read": annotated(map[string]string{v1alpha1.AnnotationPaused: "\x1b[2J\u202e"}),
	} {
		resp := a.order(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
			UserInfo: authenticationv1.UserInfo{Username: strings.Repeat("u", 10_000)}, Object: object,
		}})
		if !resp.Allowed {
			t.Errorf("%s: refused", name)
		}
		for _, op := range resp.Patches {
			if text := fmt.Sprint(op.Value); len(text) > 2000 {
				t.Errorf("%s: a mark of %d bytes", name, len(text))
			}
		}
	}
}
