package webhook

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// readBudget returns a PullBudget with a reading, and so many pulls free for rollouts.
func readBudget(free int64) *v1alpha1.PullBudget {
	b := shop.Budget(100)
	b.Spec.Limit = nil
	sent := metav1.NewMicroTime(shop.Start.Add(-10 * time.Second))
	b.Status.Accounts = []v1alpha1.AccountStatus{{
		Account: "docker.io/anonymous", Grade: "OK", Limit: 100, Window: metav1.Duration{Duration: time.Hour}, Remaining: free + 5,
		Source: "203.0.113.42", SentAt: &sent, Available: []v1alpha1.ClassUnits{{Class: "rollout", Units: free}},
		Forecast: &v1alpha1.Forecast{From: metav1.NewTime(shop.Start.Add(20 * time.Minute)), To: metav1.NewTime(shop.Start.Add(40 * time.Minute))},
	}}
	return b
}

// quoted asks for a quote by the dry run of a pod.
func quoted(t *testing.T, a *Webhook, ask v1alpha1.QuoteAsk) v1alpha1.PodQuote {
	t.Helper()
	raw := sent(func(pod map[string]any) {
		meta := pod["metadata"].(map[string]any)
		delete(meta, "ownerReferences")
		meta["annotations"] = map[string]any{v1alpha1.AnnotationQuote: ask.String()}
	})
	response := a.pod(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		DryRun: new(true), Namespace: "shop", Object: runtime.RawExtension{Raw: raw},
	}})
	for _, op := range response.Patches {
		if strings.HasSuffix(op.Path, "pullpace.dev~1quote") {
			quote, err := v1alpha1.ParsePodQuote(op.Value.(string))
			if err != nil {
				t.Fatal(err)
			}
			return quote
		}
	}
	t.Fatalf("no quote in %+v", response.Patches)
	return v1alpha1.PodQuote{}
}

// A tenant needs only the right to create pods. The answer to the dry run has all parts of the price.
func TestADryRunIsPriced(t *testing.T) {
	t.Parallel()
	a := makeWebhook(t, shop.Namespace(nil), readBudget(1), shop.Pod(7))
	a.rule(t, readBudget(1), shop.Policy())
	strategy := appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType}
	got := quoted(t, a, v1alpha1.QuoteAsk{Kind: "Deployment", Name: "web", Pods: 2, Strategy: &strategy})
	free := int64(1)
	want := v1alpha1.PodQuote{
		At: shop.Start, Pods: 2, Nodes: 2, Class: "rollout", Verdict: "hold", Reason: "WaitingForBudget", Needs: v1alpha1.Range{Min: 1, Max: 2},
		Images: []v1alpha1.QuotedImage{{
			Image: "docker.io/acme/web:1", Manifests: 1, Account: "docker.io/anonymous", Budget: "hub", Cold: 2,
			Units: v1alpha1.Range{Min: 1, Max: 2}, Why: estimate.WhyPlacement,
		}},
		Accounts: []v1alpha1.QuotedAccount{{
			Account: "docker.io/anonymous", Budget: "hub", Needs: v1alpha1.Range{Min: 1, Max: 2}, Free: &free, Limit: 100, Window: &metav1.Duration{Duration: time.Hour},
			SeenAs: "203.0.113.42", ReadAt: shop.Start.Add(-10 * time.Second), More: *readBudget(1).Status.Accounts[0].Forecast,
		}},
		Finish:    v1alpha1.Forecast{From: metav1.NewTime(shop.Start), To: metav1.NewTime(shop.Start.Add(time.Hour))},
		HoldUntil: shop.Start.Add(24 * time.Hour), Gated: 1, MaxGated: 10000, DeleteFirst: "SurgeOnly",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("quote (-want +got):\n%s", diff)
	}
	strategy.Type = appsv1.RecreateDeploymentStrategyType
	got = quoted(t, a, v1alpha1.QuoteAsk{Kind: "Deployment", Name: "web", Pods: 2, Strategy: &strategy})
	if got.NotHeld != "Recreate" || !got.HoldUntil.IsZero() || got.Needs.Max != 2 {
		t.Errorf("Recreate: not held for %q until %s, %d units; want it priced and not held", got.NotHeld, got.HoldUntil, got.Needs.Max)
	}
	if got = quoted(t, a, v1alpha1.QuoteAsk{Kind: "DaemonSet", Name: "agent", Pods: 1}); got.Pods != 2 || got.Needs.Min != 2 {
		t.Errorf("a DaemonSet: %d pods for %d units at least, want one on each of 2 nodes", got.Pods, got.Needs.Min)
	}
	a.ControllerRuns = func() bool { return false }
	if got = quoted(t, a, v1alpha1.QuoteAsk{}); got.Verdict != "unknown" || got.Accounts[0].Free != nil {
		t.Errorf("nobody takes turns: %s with %v free, want unknown", got.Verdict, got.Accounts[0].Free)
	}
}

// Everybody who may create pods may ask, so an answer takes a limited time or fails.
func TestPricesAreBounded(t *testing.T) {
	t.Parallel()
	many := &corev1.PodTemplateSpec{}
	for i := range maxImages + 1 {
		many.Spec.Containers = append(many.Spec.Containers, corev1.Container{Name: fmt.Sprint("c", i), Image: fmt.Sprint("acme/web:", i)})
	}
	few := &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: many.Spec.Containers[:1]}}
	tests := map[string]struct {
		change func(*Webhook)
		pods   *corev1.PodTemplateSpec
		want   string
	}{
		"very many images":      {func(*Webhook) {}, many, "64 at most"},
		"very many asked":       {func(p *Webhook) { p.prices <- struct{}{}; p.prices <- struct{}{} }, few, errBusy.Error()},
		"nodes not read yet":    {func(p *Webhook) { p.seen.Store(false) }, few, "not counted yet"},
		"as few as others have": {func(p *Webhook) { p.prices <- struct{}{} }, few, ""},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := makeWebhook(t, shop.Namespace(nil), readBudget(1))
			tc.change(p)
			ctx, cancel := context.WithCancelCause(t.Context())
			if tc.want == errBusy.Error() {
				cancel(errors.New("the time of the answer is up"))
			}
			defer cancel(nil)
			_, err := p.Price(ctx, ruleset.Template{Namespace: shop.Namespace(nil), Pods: tc.pods}, 1)
			switch {
			case tc.want == "" && err != nil:
				t.Errorf("%v, want a price", err)
			case tc.want != "" && (err == nil || !strings.Contains(err.Error(), tc.want)):
				t.Errorf("error %v, want %q", err, tc.want)
			}
		})
	}
}

func TestOnlyADryRunThatAsksIsQuoted(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		dryRun bool
		asks   string
		want   bool
	}{
		"a dry run that asks":           {true, v1alpha1.AskQuote, true},
		"a real pod that asks":          {false, v1alpha1.AskQuote, false},
		"a dry run that does not ask":   {true, "", false},
		"a dry run with something else": {true, `{"images":[]}`, false},
	}
	for name, tc := range tests {
		a := makeWebhook(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}})
		raw := sent(func(pod map[string]any) {
			pod["metadata"].(map[string]any)["annotations"] = map[string]any{v1alpha1.AnnotationQuote: tc.asks}
		})
		response := a.pod(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
			DryRun: &tc.dryRun, Namespace: "shop", Object: runtime.RawExtension{Raw: raw},
		}})
		quoted := false
		for _, op := range response.Patches {
			quoted = quoted || strings.HasSuffix(op.Path, "pullpace.dev~1quote")
		}
		if quoted != tc.want {
			t.Errorf("%s: quoted %v, want %v", name, quoted, tc.want)
		}
	}
}
