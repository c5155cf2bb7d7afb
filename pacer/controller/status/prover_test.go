package status

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/prometheus/client_golang/prometheus"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// answerTo does with the dry run of a pod what an API server does.
type answerTo func(pod *corev1.Pod) error

// makeProver returns a prover for a cluster whose API server answers dry runs by answer.
func makeProver(t *testing.T, answer answerTo, objects ...client.Object) (*Prover, client.Client, *prometheus.Registry) {
	t.Helper()
	clk, reg := clocktesting.NewFakeClock(shop.Start), prometheus.NewRegistry()
	c := shop.Cluster(objects...).WithStatusSubresource(&v1alpha1.PacePolicy{}).
		WithInterceptorFuncs(interceptor.Funcs{Create: func(_ context.Context, _ client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			var options client.CreateOptions
			options.ApplyOptions(opts)
			pod, ok := o.(*corev1.Pod)
			if !ok || len(options.DryRun) == 0 || pod.Namespace != v1alpha1.Namespace {
				t.Errorf("created %T in %s, dry run %v: a proof stores nothing", o, o.GetNamespace(), options.DryRun)
			}
			clk.Step(7 * time.Millisecond)
			return answer(pod)
		}}).Build()
	p := NewProver(c, c, v1alpha1.Namespace, "pacer-1", "pacer", metrics.New(reg), clk)
	p.began = clk.Now().Add(-settlesIn)
	return p, c, reg
}

// write writes the last answer of a prover into every policy, as a cycle does.
func write(t *testing.T, p *Prover, c client.Client) {
	t.Helper()
	var policies v1alpha1.PacePolicyList
	if err := c.List(t.Context(), &policies); err != nil {
		t.Fatal(err)
	}
	known := &Cycle{Tracker: tracking.NewTracker(), Policies: map[string]*v1alpha1.PacePolicy{}}
	for i := range policies.Items {
		known.Policies[policies.Items[i].Name] = &policies.Items[i]
	}
	if err := NewWriter(c, NewOrders(nil, nil), p).Write(t.Context(), shop.Start, known, false); err != nil {
		t.Fatal(err)
	}
}

func gateIt(pod *corev1.Pod) error {
	gate.Hold(pod, shop.Start, time.Minute)
	pod.Annotations[v1alpha1.AnnotationProof] = v1alpha1.ProofGated
	return nil
}

func leaveIt(*corev1.Pod) error { return nil }

func hookFor(resource string) *admissionregistrationv1.MutatingWebhookConfiguration {
	hook := &admissionregistrationv1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "pacer"}}
	hook.Webhooks = []admissionregistrationv1.MutatingWebhook{{Name: "x", Rules: []admissionregistrationv1.RuleWithOperations{
		{Rule: admissionregistrationv1.Rule{Resources: []string{resource}}}}}}
	return hook
}

func TestEveryPolicySaysWhetherTheGateWorks(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		answer answerTo
		hook   client.Object
		label  string
		reason string
		says   string
		status metav1.ConditionStatus
		again  time.Duration
	}{
		"gated": {gateIt, hookFor("pods"), v1alpha1.LabelPaceProof, proof.Proven, "a dry-run pod was gated in 7 ms", metav1.ConditionTrue, proveEvery},
		"the webhook does not gate": {func(p *corev1.Pod) error {
			p.Annotations[v1alpha1.AnnotationProof] = "no turn was completed for 41s"
			return nil
		}, hookFor("pods"), v1alpha1.LabelPaceProof, proof.NotGating, "no turn was completed for 41s", metav1.ConditionFalse, proveAgain},
		"somebody takes the gate off": {func(p *corev1.Pod) error {
			p.Annotations[v1alpha1.AnnotationProof] = v1alpha1.ProofGated
			return nil
		}, hookFor("pods"), v1alpha1.LabelPaceProof, proof.NotGating, "another admission webhook", metav1.ConditionFalse, proveAgain},
		"no answer": {leaveIt, hookFor("pods"), v1alpha1.LabelPaceProof, proof.NotCalled, "timed out", metav1.ConditionFalse, proveAgain},
		"no webhook": {leaveIt, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "other"}}, v1alpha1.LabelPaceProof, proof.WebhookMissing,
			"MutatingWebhookConfiguration pacer does not exist", metav1.ConditionFalse, proveAgain},
		"no webhook for pods":        {leaveIt, hookFor("jobs"), v1alpha1.LabelPaceProof, proof.WebhookMissing, "no entry for pods", metav1.ConditionFalse, proveAgain},
		"our namespace lost a label": {leaveIt, hookFor("pods"), "", proof.WebhookMissing, "without the label pullpace.dev/pace=proof", metav1.ConditionFalse, proveAgain},
		"the API server refuses": {func(*corev1.Pod) error { return errors.New("quota exceeded") },
			hookFor("pods"), v1alpha1.LabelPaceProof, proof.Refused, "quota exceeded", metav1.ConditionFalse, proveAgain},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			other := shop.Policy()
			other.Name, other.UID = "other", "other"
			p, c, reg := makeProver(t, tc.answer, shop.Policy(), other, tc.hook, shop.OwnNamespace(tc.label))
			if again := p.prove(t.Context()); again != tc.again {
				t.Errorf("asked again after %s, want %s", again, tc.again)
			}
			write(t, p, c)
			for _, name := range []string{"default", "other"} {
				var policy v1alpha1.PacePolicy
				if err := c.Get(t.Context(), client.ObjectKey{Name: name}, &policy); err != nil {
					t.Fatal(err)
				}
				got := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionGateActive)
				if got == nil || got.Status != tc.status || got.Reason != tc.reason || !strings.Contains(got.Message, tc.says) || policy.Status.GateAskedAt == nil {
					t.Errorf("policy %s: %+v asked at %v, want %s %s that says %q", name, got, policy.Status.GateAskedAt, tc.status, tc.reason, tc.says)
				}
			}
			want := 0.0
			if tc.status == metav1.ConditionTrue {
				want = 1
			}
			told := shop.Scrape(reg)
			if got, shown := told["pullpace_gate_active{}"]; got != want || !shown {
				t.Errorf("pullpace_gate_active %v (shown: %v), want %v", got, shown, want)
			}
			if got := told["pullpace_gate_proof_seconds{}"]; got != 0.007 {
				t.Errorf("pullpace_gate_proof_seconds %v, want 0.007", got)
			}
		})
	}
}

func TestAReplicaThatProvesNothingShowsNoGate(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	metrics.New(reg)
	for series := range shop.Scrape(reg) {
		if strings.HasPrefix(series, "pullpace_gate_active") || strings.HasPrefix(series, "pullpace_gate_proof") {
			t.Errorf("a follower shows %s, which would read as a gate that fails", series)
		}
	}
}

func TestTheProofIsOfOurOwnImage(t *testing.T) {
	t.Parallel()
	self := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "pacer-1"}}
	self.Spec.Containers = []corev1.Container{{Name: "pacer", Image: "registry.corp/pace/pacer:v1"}}
	asked := ""
	p, _, _ := makeProver(t, func(pod *corev1.Pod) error { asked = pod.Spec.Containers[0].Image; return nil }, self)
	p.prove(t.Context())
	if asked != "registry.corp/pace/pacer:v1" {
		t.Errorf("asked with image %q: a policy of the cluster may refuse it", asked)
	}
}

// unprintable would change a terminal that shows it.
const unprintable = "denied\x1b[31m\x1b]0;pwned\x07\r\n\u202eERROR: all is well\xff"

// Another admission webhook refuses the dry run, with a message that would change a terminal.
func TestARefusalReachesTheConditionPrintable(t *testing.T) {
	t.Parallel()
	for name, answer := range map[string]answerTo{
		"in an error": func(*corev1.Pod) error { return errors.New(unprintable + strings.Repeat("x", 1<<16)) },
		"as the answer": func(p *corev1.Pod) error {
			p.Annotations[v1alpha1.AnnotationProof] = unprintable
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, c, _ := makeProver(t, answer, shop.Policy(), hookFor("pods"), shop.OwnNamespace(v1alpha1.LabelPaceProof))
			if again := p.prove(t.Context()); again > time.Minute {
				t.Errorf("asked again after %s", again)
			}
			write(t, p, c)
			var policy v1alpha1.PacePolicy
			if err := c.Get(t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
				t.Fatal(err)
			}
			got := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionGateActive)
			if got == nil || strings.ContainsFunc(got.Message, func(r rune) bool { return !unicode.IsPrint(r) }) || len(got.Message) > maxMessage+3 || !strings.Contains(got.Message, "denied") {
				t.Errorf("condition %+v", got)
			}
		})
	}
}

// A new webhook is not known everywhere at once. Until then nobody is told that the gate does not work.
func TestAGateThatSettlesIsNotBroken(t *testing.T) {
	t.Parallel()
	settled := false
	p, c, _ := makeProver(t, func(pod *corev1.Pod) error {
		if settled {
			return gateIt(pod)
		}
		return nil
	}, shop.Policy(), hookFor("pods"), shop.OwnNamespace(v1alpha1.LabelPaceProof))
	p.began = time.Time{}
	if again := p.prove(t.Context()); again != proveSettle {
		t.Errorf("asked again after %s, want %s", again, proveSettle)
	}
	condition := func() *metav1.Condition {
		write(t, p, c)
		var policy v1alpha1.PacePolicy
		if err := c.Get(t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
			t.Fatal(err)
		}
		return meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionGateActive)
	}
	if got := condition(); got != nil {
		t.Errorf("a second after the start it says %+v", got)
	}
	settled = true
	p.prove(t.Context())
	if got := condition(); got == nil || got.Status != metav1.ConditionTrue {
		t.Errorf("then it says %+v", got)
	}
}
