package webhook

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

func TestForeignMutationsOfAReleaseAreReverted(t *testing.T) {
	t.Parallel()
	for kind, tc := range map[string]struct{ old, mutated, want string }{
		"Pod": {
			old:     `metadata: {finalizers: [a]}, spec: {schedulingGates: [{name: pullpace.dev/budget}], containers: [{image: "web:1"}], tomorrow: 1}`,
			mutated: `metadata: {finalizers: [a, b], labels: {stamp: x}}, spec: {affinity: {}, containers: [{image: "other:1"}], tomorrow: 2, nodeSelector: {a: b}}`,
			want:    `metadata: {finalizers: [a], labels: {stamp: x}}, spec: {affinity: {}, containers: [{image: "web:1"}], tomorrow: 1}`,
		},
		"Node": {
			old:     `metadata: {labels: {pool: a, pullpace.dev/held: "true"}}, spec: {taints: [{key: pullpace.dev/held}]}`,
			mutated: `metadata: {labels: {pool: b, audited: x}, annotations: {stamp: x, pullpace.dev/release: r}}, spec: {unschedulable: true}`,
			want:    `metadata: {labels: {pool: a}, annotations: {pullpace.dev/release: r}}, spec: {}`,
		},
		"Deployment": {
			old:     `metadata: {name: web}, spec: {paused: true, replicas: 3, progressDeadlineSeconds: 9}`,
			mutated: `metadata: {name: web, finalizers: [b]}, spec: {replicas: 2, progressDeadlineSeconds: 600}`,
			want:    `metadata: {name: web}, spec: {replicas: 3, progressDeadlineSeconds: 600}`,
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			raw := func(fields string) []byte {
				text, err := yaml.YAMLToJSON([]byte("{apiVersion: v1, kind: " + kind + ", " + fields + "}"))
				if err != nil {
					t.Fatal(err)
				}
				return text
			}
			for user, want := range map[string]string{"system:serviceaccount:pullpace-system:pacer": tc.want, "kim": tc.mutated} {
				answer := makeWebhook(t).revert(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
					Kind: metav1.GroupVersionKind{Kind: kind}, UserInfo: authenticationv1.UserInfo{Username: user},
					OldObject: runtime.RawExtension{Raw: raw(tc.old)}, Object: runtime.RawExtension{Raw: raw(tc.mutated)}}})
				got, err := yaml.YAMLToJSON(shop.Admitted(t, raw(tc.mutated), answer)) // sorts the keys
				if diff := cmp.Diff(string(raw(want)), string(got)); err != nil || diff != "" {
					t.Errorf("written by %s: %v (-want +got):\n%s", user, err, diff)
				}
			}
		})
	}
}

// admitPod returns a pod as it is after the webhook's answer.
func admitPod(t *testing.T, w *Webhook, pod *corev1.Pod, dryRun bool) *corev1.Pod {
	t.Helper()
	raw := shop.Raw(pod)
	answer := w.pod(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{Namespace: pod.Namespace, DryRun: &dryRun, Object: raw}})
	var out corev1.Pod
	if err := json.Unmarshal(shop.Admitted(t, raw.Raw, answer), &out); err != nil {
		t.Fatal(err)
	}
	return &out
}

// newPod returns a pod of the Deployment "web" before admission.
func newPod(t *testing.T) *corev1.Pod {
	t.Helper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop"}}
	if err := json.Unmarshal(sent(nil), pod); err != nil {
		t.Fatal(err)
	}
	return pod
}

func (w *Webhook) suspend(namespace string, trialAt time.Time) {
	w.suspensions.read = refusal.Report{Suspended: map[string]refusal.Suspension{namespace: {TrialAt: trialAt}}}.String
}

func TestNothingIsHeldWhereHoldsAreSuspended(t *testing.T) {
	t.Parallel()
	for namespace, wantHeld := range map[string]bool{"shop": false, "other": true, refusal.Nodes: true} {
		w := makeWebhook(t, shop.Namespace(nil))
		w.suspend(namespace, shop.Start.Add(time.Second))
		if got := gate.Gated(admitPod(t, w, newPod(t), false)); got != wantHeld {
			t.Errorf("suspended in %q: gated is %v", namespace, got)
		}
		written, _ := shop.Write(t, admission.HandlerFunc(w.deployment), "kim", shop.Deployment(), shop.Deployment(shop.Tag("2")))
		if _, got := gate.SavedOf(written); got != wantHeld {
			t.Errorf("suspended in %q: the Deployment is changed: %v", namespace, got)
		}
	}
}

func TestOneReplaceablePodIsGatedAsATrial(t *testing.T) {
	t.Parallel()
	w := makeWebhook(t, shop.Namespace(nil))
	w.suspend("shop", shop.Start)
	bare := newPod(t)
	bare.OwnerReferences = nil
	if gate.Gated(admitPod(t, w, bare, false)) || gate.Gated(admitPod(t, w, newPod(t), true)) {
		t.Error("a pod without an owner, or a dry run, is the trial")
	}
	trial := admitPod(t, w, newPod(t), false)
	if !gate.Gated(trial) || !gate.Gated(admitPod(t, w, trial, false)) {
		t.Error("the trial pod has no gate, or loses it when the API server asks again")
	}
	if gate.Gated(admitPod(t, w, newPod(t), false)) {
		t.Error("a second pod is gated during the trial")
	}
}

// Vault's injector, for example, runs after Pace's webhook. The API server then calls Pace again.
func TestAPodIsJudgedByTheImagesThatALaterWebhookGivesIt(t *testing.T) {
	t.Parallel()
	const paced, unpaced = "acme/web:1", "registry.example.com/web:1"
	for name, tc := range map[string]struct {
		first, final string
		held         bool
		counted      int
	}{
		"a paced image is added":     {first: unpaced, final: paced, held: true, counted: 2},
		"a paced image is rewritten": {first: paced, final: unpaced, counted: 1},
		"the image stays":            {first: paced, final: paced, held: true, counted: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := makeWebhook(t, shop.Namespace(nil))
			counted := 0
			w.Admitted = func(ruleset.Verdict) { counted++ }
			pod := newPod(t)
			pod.Spec.Containers[0].Image = tc.first
			pod = admitPod(t, w, pod, false)
			pod.Spec.Containers[0].Image = tc.final
			pod = admitPod(t, w, pod, false)
			if gates := len(pod.Spec.SchedulingGates); (gates == 1) != tc.held || (pod.Labels[v1alpha1.LabelHeld] != "") != tc.held || counted != tc.counted {
				t.Errorf("%d gates, labels %v, counted %d times", gates, pod.Labels, counted)
			}
		})
	}
}

func TestTheTestOfTheWebhookSurvivesASecondCall(t *testing.T) {
	t.Parallel()
	w := makeWebhook(t, shop.OwnNamespace(v1alpha1.LabelPaceProof))
	pod := admitPod(t, w, admitPod(t, w, proof.Pod(v1alpha1.Namespace, "pacer"), true), true)
	if !gate.Gated(pod) || pod.Annotations[v1alpha1.AnnotationProof] != v1alpha1.ProofGated {
		t.Errorf("gates %v, annotations %v", pod.Spec.SchedulingGates, pod.Annotations)
	}
}
