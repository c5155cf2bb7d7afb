package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// makeWebhook returns a webhook that knows the objects, a limit of Docker Hub, and two empty nodes.
func makeWebhook(t testing.TB, objects ...client.Object) *Webhook {
	t.Helper()
	c := shop.Cluster(objects...).Build()
	w := New(Options{Client: c, Scheme: c.Scheme(), Clock: clocktesting.NewFakePassiveClock(shop.Start), Namespace: v1alpha1.Namespace,
		ControllerRuns: func() bool { return true }, Manifests: func(context.Context, ruleset.Budgeted) int { return 1 }, Admitted: func(ruleset.Verdict) {}})
	for _, o := range objects {
		if pod, ok := o.(*corev1.Pod); ok {
			w.gated.count(pod, false)
		}
	}
	w.fleet.Node(shop.Node("a"))
	w.fleet.Node(shop.Node("b"))
	w.seen.Store(true)
	w.rule(t, shop.Budget(5), shop.Policy())
	return w
}

// rule replaces the rules of the webhook.
func (w *Webhook) rule(t testing.TB, budget *v1alpha1.PullBudget, policy *v1alpha1.PacePolicy) {
	t.Helper()
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{*budget}, []v1alpha1.PacePolicy{*policy})
	if err != nil {
		t.Fatal(err)
	}
	w.rules.Store(rules)
}

// sent returns a pod as the ReplicaSet controller creates it, with a field that this program does not know.
func sent(edit func(pod map[string]any)) []byte {
	pod := map[string]any{
		"apiVersion": "v1", "kind": "Pod",
		"metadata": map[string]any{"generateName": "web-v1-", "labels": map[string]any{"pod-template-hash": "v1"},
			"ownerReferences": []any{map[string]any{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-v1", "uid": "1", "controller": true}}},
		"spec": map[string]any{"containers": []any{map[string]any{"name": "app", "image": "acme/web:1"}}, "fieldOfTomorrow": "kept"},
	}
	if edit != nil {
		edit(pod)
	}
	raw, err := json.Marshal(pod)
	if err != nil {
		panic(err)
	}
	return raw
}

// admitted returns the pod that was sent as it is after the answer.
func admitted(t *testing.T, a *Webhook, raw []byte, dryRun bool) map[string]any {
	t.Helper()
	resp := a.pod(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Namespace: "shop", DryRun: &dryRun, Object: runtime.RawExtension{Raw: raw}}})
	var out map[string]any
	if err := json.Unmarshal(shop.Admitted(t, raw, resp), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestAdmissionPutsTheGateOnAndNothingElse(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(map[string]any){
		"nothing there": func(p map[string]any) { delete(p["metadata"].(map[string]any), "annotations") },
		"annotations and another gate": func(p map[string]any) {
			p["metadata"].(map[string]any)["annotations"] = map[string]any{"theirs": "kept"}
			p["spec"].(map[string]any)["schedulingGates"] = []any{map[string]any{"name": "other.dev/gate"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var want map[string]any
			if err := json.Unmarshal(sent(edit), &want); err != nil {
				t.Fatal(err)
			}
			meta, spec := want["metadata"].(map[string]any), want["spec"].(map[string]any)
			annotations, _ := meta["annotations"].(map[string]any)
			if annotations == nil {
				annotations = map[string]any{}
				meta["annotations"] = annotations
			}
			annotations[v1alpha1.AnnotationSeen] = shop.Start.Format(time.RFC3339)
			annotations[v1alpha1.AnnotationHoldUntil] = shop.Start.Add(24 * time.Hour).Format(time.RFC3339)
			annotations[v1alpha1.AnnotationHoldReason] = "WaitingForBudget: docker.io is rate limiting pulls. This pod is queued, and starts by 2026-03-02T12:00:00Z at the latest. " +
				"For the expected time, run: kubectl pace explain deployment/web -n shop"
			meta["labels"].(map[string]any)[v1alpha1.LabelHeld] = "true"
			gates, _ := spec["schedulingGates"].([]any)
			spec["schedulingGates"] = append(gates, map[string]any{"name": v1alpha1.Gate})
			a := makeWebhook(t, shop.Namespace(nil))
			for _, dryRun := range []bool{false, true} {
				if diff := cmp.Diff(want, admitted(t, a, sent(edit), dryRun)); diff != "" {
					t.Errorf("dry run %v (-want +got):\n%s", dryRun, diff)
				}
			}
		})
	}
}

// A pod of a StatefulSet does not wait. It has the gate until the next cycle, and only if turns complete.
func TestPodsOfStatefulSetsAreLed(t *testing.T) {
	t.Parallel()
	raw := sent(func(p map[string]any) {
		p["metadata"].(map[string]any)["ownerReferences"].([]any)[0].(map[string]any)["kind"] = "StatefulSet"
	})
	for _, beating := range []bool{true, false} {
		a := makeWebhook(t, shop.Namespace(nil))
		a.ControllerRuns = func() bool { return beating }
		var counted []ruleset.Verdict
		a.Admitted = func(v ruleset.Verdict) { counted = append(counted, v) }
		pod := admitted(t, a, raw, false)
		_, gated := pod["spec"].(map[string]any)["schedulingGates"]
		notes := pod["metadata"].(map[string]any)["annotations"].(map[string]any)
		until, waits := notes[v1alpha1.AnnotationHoldUntil], notes[v1alpha1.AnnotationHoldReason]
		if gated != beating || beating && until != shop.Start.Add(15*time.Second).Format(time.RFC3339) || waits != nil {
			t.Errorf("turns complete: %v; gated: %v until %v, and is told to wait: %v", beating, gated, until, waits)
		}
		if len(counted) != 1 || counted[0].Hold {
			t.Errorf("counted as %+v, want as not held", counted)
		}
	}
}

func TestAdmissionLetsThroughWhatIsNotHeld(t *testing.T) {
	t.Parallel()
	recreate := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "1"}}
	recreate.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
	bare := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-v1",
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: "1", Controller: new(true)}}}}
	before := recreate.DeepCopy()
	before.UID, before.Spec.Strategy = "0", appsv1.DeploymentStrategy{}
	cases := map[string]struct {
		objects []client.Object
		young   []client.Object // too young for the caches
		raw     []byte
		rules   bool
		stuck   bool // the controller completes no cycles
		junk    bool // the pod cannot be decoded
	}{
		"namespace not known":                             {raw: sent(nil), rules: true},
		"no turn completes":                               {objects: []client.Object{shop.Namespace(nil)}, raw: sent(nil), rules: true, stuck: true},
		"rules not read":                                  {objects: []client.Object{shop.Namespace(nil)}, raw: sent(nil)},
		"recreated":                                       {objects: []client.Object{shop.Namespace(nil), recreate, bare}, raw: sent(nil), rules: true},
		"recreated, too young for the cache":              {objects: []client.Object{shop.Namespace(nil), bare}, young: []client.Object{recreate}, raw: sent(nil), rules: true},
		"recreated, as its ReplicaSet too young":          {objects: []client.Object{shop.Namespace(nil)}, young: []client.Object{recreate}, raw: sent(nil), rules: true},
		"recreated, the cache knows another of that name": {objects: []client.Object{shop.Namespace(nil), bare, before}, young: []client.Object{recreate}, raw: sent(nil), rules: true},
		"not a pod":                                       {objects: []client.Object{shop.Namespace(nil)}, raw: []byte(`{"spec":{"containers":"junk"}}`), rules: true, junk: true},
		"not even JSON":                                   {objects: []client.Object{shop.Namespace(nil)}, raw: []byte(`{`), rules: true, junk: true},
		"image of no budget": {objects: []client.Object{shop.Namespace(nil)}, rules: true, raw: sent(func(p map[string]any) {
			p["spec"].(map[string]any)["containers"] = []any{map[string]any{"name": "a", "image": "ghcr.io/a/b"}}
		})},
		"switched off":           {objects: []client.Object{shop.Namespace(map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff})}, raw: sent(nil), rules: true},
		"scheduled by its owner": {objects: []client.Object{shop.Namespace(nil)}, rules: true, raw: sent(func(p map[string]any) { p["spec"].(map[string]any)["nodeName"] = "n1" })},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t, tc.objects...)
			a.Live = shop.Cluster(tc.young...).Build()
			if !tc.rules {
				a.rules.Store(nil)
			}
			a.ControllerRuns = func() bool { return !tc.stuck }
			resp := a.pod(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{Namespace: "shop", Object: runtime.RawExtension{Raw: tc.raw}}})
			if !resp.Allowed || len(resp.Patch) > 0 {
				t.Fatalf("answer %+v, want allowed", resp)
			}
			if said := resp.Result != nil && resp.Result.Message == string(core.FailOpen); said != tc.stuck {
				t.Errorf("said %+v, want FailOpen: %v", resp.Result, tc.stuck)
			}
			if tc.junk {
				if len(resp.Patches) > 0 {
					t.Errorf("patched %v", resp.Patches)
				}
				return
			}
			var want map[string]any
			if err := json.Unmarshal(tc.raw, &want); err != nil {
				t.Fatal(err)
			}
			want["metadata"].(map[string]any)["annotations"] = map[string]any{v1alpha1.AnnotationSeen: shop.Start.Format(time.RFC3339)}
			if diff := cmp.Diff(want, admitted(t, a, tc.raw, false)); diff != "" {
				t.Errorf("want it marked as seen and nothing else (-want +got):\n%s", diff)
			}
		})
	}
}

func TestADryRunOfOurNamespaceProvesTheGate(t *testing.T) {
	t.Parallel()
	own := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Namespace, Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceProof}}}
	asks := func(namespace string) []byte {
		raw, err := json.Marshal(proof.Pod(namespace, "ghcr.io/pullpace/pacer:dev"))
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	cases := map[string]struct {
		namespace string
		real      bool
		unread    bool
		stuck     bool
		gated     bool
		answer    string
	}{
		"whatever the rules":       {namespace: v1alpha1.Namespace, gated: true, answer: v1alpha1.ProofGated},
		"rules not read":           {namespace: v1alpha1.Namespace, unread: true, answer: "PullBudgets and PacePolicies are not read yet"},
		"no turn completes":        {namespace: v1alpha1.Namespace, stuck: true, answer: "the controller has not reconciled for 30s, so no pod is held"},
		"never a pod that is made": {namespace: v1alpha1.Namespace, real: true, answer: v1alpha1.AskProof},
		"not elsewhere":            {namespace: "shop", answer: v1alpha1.AskProof},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t, own, shop.Namespace(nil))
			rules, err := ruleset.NewRules(nil, nil) // no budgets, no policies
			if err != nil {
				t.Fatal(err)
			}
			a.rules.Store(rules)
			a.ControllerRuns = func() bool { return !tc.stuck }
			if tc.unread {
				a.rules.Store(nil)
			}
			raw, err := json.Marshal(admitted(t, a, asks(tc.namespace), !tc.real))
			if err != nil {
				t.Fatal(err)
			}
			var pod corev1.Pod
			if err := json.Unmarshal(raw, &pod); err != nil {
				t.Fatal(err)
			}
			if got := gate.Gated(&pod); got != tc.gated || pod.Annotations[v1alpha1.AnnotationProof] != tc.answer {
				t.Errorf("gated %v, answer %q; want %v, %q", got, pod.Annotations[v1alpha1.AnnotationProof], tc.gated, tc.answer)
			}
		})
	}
}

func TestTheFirstPodFromDockerHubGetsTheGateBeforeThereIsAPullBudget(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		image, secret string
		discoveryOff  bool
		want          bool
	}{
		"Docker Hub":                   {image: "acme/web:1", want: true},
		"discovery is off":             {image: "acme/web:1", discoveryOff: true},
		"with a pull secret":           {image: "acme/web:1", secret: "hub"},
		"a registry without a quota":   {image: "ghcr.io/acme/web:1"},
		"a registry that is not known": {image: "hub.corp/web:1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t, shop.Namespace(nil), shop.Policy())
			a.MayDiscover = func(context.Context) (bool, error) { return !tc.discoveryOff, nil }
			if err := errors.Join(a.readDiscovery(t.Context()), a.ReadRules(t.Context())); err != nil {
				t.Fatal(err)
			}
			raw := sent(func(p map[string]any) {
				spec := p["spec"].(map[string]any)
				spec["containers"] = []any{map[string]any{"name": "a", "image": tc.image}}
				if tc.secret != "" {
					spec["imagePullSecrets"] = []any{map[string]any{"name": tc.secret}}
				}
			})
			if _, gated := admitted(t, a, raw, false)["spec"].(map[string]any)["schedulingGates"]; gated != tc.want {
				t.Errorf("gated: %t, want %t", gated, tc.want)
			}
		})
	}
}
