package measure

import (
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
)

func TestAWebhookThatFailsOpenGivesNoSample(t *testing.T) {
	t.Parallel()
	for inPatch, wantSamples := range map[string]int{"": 1, "schedulingGates": 0} {
		calls := Instant(t.Context(), Request{Path: "/", Review: &admissionv1.AdmissionRequest{UID: "1"}})
		calls.request.InPatch = inPatch
		calls.record(calls.call(t.Context()))
		err := failures([]*Calls{calls})
		if len(calls.Times) != wantSamples || (err == nil) != (wantSamples > 0) {
			t.Errorf("expecting %q in the patch gave %d samples and the error %v, want %d samples", inPatch, len(calls.Times), err, wantSamples)
		}
	}
}
