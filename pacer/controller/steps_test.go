package controller

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// canaryPod returns pod number i of revision v2 of the Rollout.
func canaryPod(i int, edit ...func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: fmt.Sprint("web-v2-", i), UID: types.UID(fmt.Sprint("canary-", i)),
		Labels:            map[string]string{"app": "web", "rollouts-pod-template-hash": "v2"},
		CreationTimestamp: metav1.NewTime(shop.Start.Add(time.Hour)),
		OwnerReferences:   []metav1.OwnerReference{{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: "ReplicaSet", Name: "web-v2", UID: "set", Controller: new(true)}},
	}}
	p.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/web:2"}}
	p.Spec.ServiceAccountName = "default"
	for _, e := range edit {
		e(p)
	}
	return p
}

// onSixNodes returns a cluster in which six pods of one image cost six pulls.
func onSixNodes(more ...client.Object) []client.Object {
	for i := range 6 {
		more = append(more, shop.Node(fmt.Sprint("n", i)))
	}
	return append(more, shop.Policy(), shop.Namespace(nil))
}

// argo shows objects of Argo to the cycle and to the gate.
func (b *bench) argo(objects ...*unstructured.Unstructured) {
	b.t.Helper()
	for _, object := range objects {
		b.cycle.feed.seeArgo(b.rollouts, nil, object)
	}
}

// ask asks the gate whether a step of the Rollout may go on.
func (b *bench) ask(step string) argo.Answer {
	b.t.Helper()
	return askAs(b.t, b.gate, fmt.Sprintf(`{"namespace":"shop","rollout":"web","uid":"r1","hash":"v2","step":%q}`, step))
}

func askAs(t testing.TB, gate http.Handler, body string) (a argo.Answer) {
	t.Helper()
	w := httptest.NewRecorder()
	gate.ServeHTTP(w, httptest.NewRequest(http.MethodPost, workload.GatePath, strings.NewReader(body)))
	if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
		t.Fatal(err)
	}
	return a
}

func TestAStepWaitsForBudgetAndGoes(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(4))...)
	b.argo(shop.Rollout(0), shop.Run("0", "", ""))
	b.mustTake(0)
	if a := b.ask("0"); a.Decision != workload.Allow || a.Reason != core.Budget {
		t.Fatalf("answer %+v with a full account of 4 for 3 pods, want Budget", a)
	}
	if a := b.ask("0"); a.Decision != workload.Allow {
		t.Errorf("asked again %+v, want the same", a)
	}
	// The three pods are there. One unit is left, so the next three wait.
	b.argo(shop.Rollout(1), shop.Run("0", "Successful", `{"decision":"allow"}`))
	for i := range 3 {
		b.cycle.feed.put(canaryPod(i, func(p *corev1.Pod) { p.Spec.NodeName = fmt.Sprint("n", i) }), false)
	}
	b.argo(shop.Rollout(2), shop.Run("2", "", ""))
	b.mustTake(time.Second)
	b.mustTake(time.Second)
	a := b.ask("2")
	if a.Decision != workload.Wait || a.Need != 3 || a.Free >= 3 {
		t.Errorf("answer %+v, want to wait for three with less than that free", a)
	}
	if a.Expected.IsZero() || a.Message == "" {
		t.Errorf("answer %+v does not say when and why", a)
	}
}

// Pods of an allowed step are in the books once: as part of the step until we see them, then as pods.
func TestWhatTheGateOpenedIsBookedOnce(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(100))...)
	b.argo(shop.Rollout(0), shop.Run("0", "", ""))
	for range 3 {
		b.mustTake(settled)
	}
	if a := b.ask("0"); a.Decision != workload.Allow {
		t.Fatalf("answer %+v, want allow", a)
	}
	books := func() core.Units {
		v := b.cycle.engines.acting.Decide(b.clock.Now()).Accounts[0]
		return v.Reserved + v.Ungated
	}
	if n := books(); n != 3 {
		t.Fatalf("%d units are booked, want 3 for the pods that the step makes", n)
	}
	b.argo(shop.Rollout(1), shop.Run("0", "Successful", `{"decision":"allow"}`))
	for i := range 3 {
		b.cycle.feed.put(canaryPod(i, func(p *corev1.Pod) { p.Spec.NodeName = fmt.Sprint("n", i) }), false)
		b.mustTake(100 * time.Millisecond)
		if n := books(); n != 3 {
			t.Errorf("%d units are booked after pod %d came, want 3", n, i)
		}
	}
}

func TestANewLeaderKnowsWhatWasAllowedAndWhoWaits(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(100))...)
	again := b.restart()
	again.argo(shop.Rollout(1), shop.Run("0", "Successful", `{"decision":"allow","reason":"Budget"}`))
	again.mustTake(0)
	if v := again.cycle.engines.acting.Decide(again.clock.Now()).Accounts[0]; v.Reserved != 3 {
		t.Errorf("%d units are reserved, want 3 for what the last leader allowed", v.Reserved)
	}
	budget := shop.Budget(100)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "maintenance"}.String()}
	held := makeBench(t, interceptor.Funcs{}, onSixNodes(budget)...)
	held.argo(shop.Rollout(0), shop.Run("0", "Running", `{"decision":"hold"}`))
	held.mustTake(0)
	if v := held.cycle.engines.acting.Decide(held.clock.Now()).Accounts[0]; v.Held != 3 {
		t.Errorf("%d pods are held, want the three that the run waits for before it asks again", v.Held)
	}
}

func TestWhatReleasesAClaim(t *testing.T) {
	t.Parallel()
	cases := map[string]func(b *bench){
		"its rollout goes back": func(b *bench) {
			u := shop.Rollout(0)
			u.Object["status"].(map[string]any)["abort"] = true
			b.argo(u)
		},
		"its step is skipped": func(b *bench) { b.argo(shop.Rollout(1)) },
		"all steps are skipped": func(b *bench) {
			u := shop.Rollout(0)
			u.Object["status"].(map[string]any)["promoteFull"] = true
			b.argo(u)
		},
		"another revision is rolled out": func(b *bench) {
			u := shop.Rollout(0)
			u.Object["status"].(map[string]any)["currentPodHash"] = "v3"
			b.argo(u)
		},
		"it is rolled back": func(b *bench) {
			u := shop.Rollout(3)
			u.Object["status"].(map[string]any)["currentPodHash"] = "v1"
			b.argo(u)
		},
		"its run ended": func(b *bench) { b.argo(shop.Run("0", "Failed", `{"decision":"hold"}`)) },
		"its run is gone": func(b *bench) {
			b.cycle.feed.seeArgo(b.rollouts, shop.Run("0", "Running", ""), nil)
		},
		"its rollout is gone": func(b *bench) { b.cycle.feed.seeArgo(b.rollouts, shop.Rollout(0), nil) },
		"nobody asks any more": func(b *bench) {
			b.clock.Step(intake.QuestionTTL + time.Second)
		},
	}
	for name, end := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := stepPaused(t)
			if a := b.ask("0"); a.Decision != workload.Wait || a.Reason != core.Paused {
				t.Fatalf("answer %+v on a paused account, want Paused", a)
			}
			end(b)
			b.mustTake(time.Second)
			if v := b.cycle.engines.acting.Decide(b.clock.Now()).Accounts[0]; v.Held != 0 {
				t.Errorf("%d pods are held still", v.Held)
			}
		})
	}
}

// stepPaused returns a cluster in which a step of a Rollout waits for an account that somebody paused.
func stepPaused(t *testing.T) *bench {
	t.Helper()
	budget := shop.Budget(1)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "maintenance"}.String()}
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(budget)...)
	b.argo(shop.Rollout(0), shop.Run("0", "Running", ""))
	b.mustTake(settled)
	return b
}

// Somebody restarts the pods of a Rollout while its step waits. The step goes on waiting.
func TestARestartLeavesAClaimAlone(t *testing.T) {
	t.Parallel()
	b := stepPaused(t)
	restarted := shop.Rollout(0)
	restarted.Object["spec"].(map[string]any)["restartAt"] = "2026-03-01T12:00:05Z"
	b.argo(restarted)
	b.mustTake(time.Second)
	if v := b.cycle.engines.acting.Decide(b.clock.Now()).Accounts[0]; v.Held != 3 {
		t.Errorf("%d pods are held, want the three of the step still", v.Held)
	}
}

// If a person holds a step, the answer says who and why. The order may be on the Rollout or on the PullBudget.
func TestAStepSaysWhoPausedIt(t *testing.T) {
	t.Parallel()
	order := map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{By: "kim", Reason: "it leaks"}.String()}
	for name, on := range map[string]func(*unstructured.Unstructured, *v1alpha1.PullBudget){
		"the Rollout":    func(u *unstructured.Unstructured, _ *v1alpha1.PullBudget) { u.SetAnnotations(order) },
		"the PullBudget": func(_ *unstructured.Unstructured, budget *v1alpha1.PullBudget) { budget.Annotations = order },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u, budget := shop.Rollout(0), shop.Budget(100)
			on(u, budget)
			b := makeBench(t, interceptor.Funcs{}, onSixNodes(budget)...)
			b.argo(u, shop.Run("0", "Running", ""))
			b.mustTake(settled)
			if a := b.ask("0"); a.Reason != core.Paused || !strings.HasSuffix(a.Message, "it leaks (kim)") || !a.Expected.IsZero() {
				t.Errorf("answer %+v, want Paused by kim, who says that it leaks, until nobody knows when", a)
			}
		})
	}
}

// longMessage is what containerd 2.4 says about an image with a long name.
const longMessage = `failed to pull and unpack image "123456789012.dkr.ecr.eu-central-1.amazonaws.com/team/web:2": failed to resolve image: 123456789012.dkr.ecr.eu-central-1.amazonaws.com/team/web:2: not found`

func TestHealthOfARollout(t *testing.T) {
	t.Parallel()
	waiting := func(reason, message string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.NodeName = "n1"
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
		}
	}
	cases := map[string]struct {
		pod    func(*corev1.Pod)
		want   string
		reason core.Reason
		words  string
	}{
		"well": {func(p *corev1.Pod) { p.Spec.NodeName = "n1" }, workload.Allow, core.Budget, ""},
		"throttled": {waiting("ErrImagePull", `failed to pull image "acme/web:2": httpReadSeeker: failed open: unexpected status code 429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit.`),
			workload.Wait, core.BreakerOpen, "toomanyrequests"},
		"with a long name": {waiting("ErrImagePull", longMessage), workload.Abort, core.ImageFailing, longMessage},
		"no such image":    {waiting("ErrImagePull", `failed to resolve reference "docker.io/acme/web:2": docker.io/acme/web:2: not found`), workload.Abort, core.ImageFailing, "docker.io/acme/web:2: not found"},
		"no name":          {waiting("InvalidImageName", `Failed to apply default image tag "acme/web:2": couldn't parse image name`), workload.Abort, core.ImageFailing, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(100), shop.Rollout(1))...)
			if tc.reason == core.ImageFailing {
				b.registry.missing = "docker.io/acme/web:2"
			}
			b.argo(shop.Rollout(1), shop.Run(workload.StepHealth, "", ""))
			b.cycle.feed.put(canaryPod(1, tc.pod), false)
			for range 2 { // the registry answers between them
				b.mustTake(settled)
			}
			a := b.ask(workload.StepHealth)
			if a.Decision != tc.want || a.Reason != tc.reason || !strings.Contains(a.Message, tc.words) {
				t.Errorf("answer %+v, want %s for %s with %q", a, tc.want, tc.reason, tc.words)
			}
		})
	}
}

// A certificate error proves nothing about the image.
func TestACanaryThatFailsForAWholeWindowIsAborted(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(100), shop.Rollout(1))...)
	b.argo(shop.Rollout(1), shop.Run(workload.StepHealth, "", ""))
	b.cycle.feed.put(canaryPod(1, func(p *corev1.Pod) {
		p.Spec.NodeName = "n1"
		failure := &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "tls: failed to verify certificate: x509: certificate signed by unknown authority"}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: failure}}}
	}), false)
	b.mustTake(time.Second)
	for _, want := range []string{workload.Allow, workload.Abort} { // the default window is 2 minutes
		b.mustTake(70 * time.Second)
		if a := b.ask(workload.StepHealth); a.Decision != want {
			t.Errorf("answer %+v, want %s", a, want)
		}
	}
}

// A tenant makes a run that names a rollout of somebody else. It holds and books nothing, because the namespace of the
// tenant has no such rollout.
func TestARunThatNamesSomebodyElsesRolloutHoldsNobody(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onSixNodes(shop.Budget(4))...)
	forged := shop.Run("0", "Running", `{"decision":"allow"}`)
	forged.SetNamespace("evil")
	done := shop.Run("0", "Successful", `{"decision":"allow"}`)
	done.SetNamespace("evil")
	done.SetName("done")
	b.argo(shop.Rollout(0), forged, done)
	b.mustTake(settled)
	a := askAs(t, b.gate, strings.Replace(`{"namespace":"shop","rollout":"web","uid":"r1","hash":"v2","step":"0"}`, "shop", "evil", 1))
	if a.Decision != workload.Wait || a.Reason != core.Unverified || a.Need != 0 {
		t.Errorf("answer %+v, want nothing of the claim of another", a)
	}
	if v := b.cycle.engines.acting.Decide(b.clock.Now()).Accounts[0]; v.Held != 0 || v.Reserved != 0 {
		t.Errorf("books %+v, want nothing held and nothing reserved", v)
	}
}

// pausedByAnalysis returns the Rollout at a step where Argo paused it, because an analysis had no result.
func pausedByAnalysis(step int) *unstructured.Unstructured {
	u := shop.Rollout(step)
	status := u.Object["status"].(map[string]any)
	status["controllerPause"] = true
	status["pauseConditions"] = []any{map[string]any{"reason": "InconclusiveAnalysisRun", "startTime": "2026-03-01T12:00:02Z"}}
	return u
}

func TestARolloutThatWeFrozeGoesOn(t *testing.T) {
	t.Parallel()
	throttled := canaryPod(1, func(p *corev1.Pod) {
		p.Spec.NodeName = "n1"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
			Reason: "ErrImagePull", Message: "unexpected status code 429 Too Many Requests - Server message: toomanyrequests: You have reached your pull rate limit."}}}}
	})
	bad := canaryPod(1, func(p *corev1.Pod) {
		p.Spec.NodeName = "n1"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
			Reason: "ErrImagePull", Message: `failed to resolve reference "docker.io/acme/web:2": docker.io/acme/web:2: not found`}}}}
	})
	stepPause := pausedByAnalysis(1)
	stepPause.Object["status"].(map[string]any)["pauseConditions"] = []any{map[string]any{"reason": "CanaryPauseStep"}}
	health := shop.Run(workload.StepHealth, "Inconclusive", `{"decision":"hold"}`)
	cases := map[string]struct {
		rollout, run *unstructured.Unstructured
		pod          *corev1.Pod
		pause        bool
		want         int
	}{
		"its pulls do well again":  {rollout: pausedByAnalysis(1), run: health, want: 1},
		"its pulls are throttled":  {rollout: pausedByAnalysis(1), run: health, pod: throttled},
		"an image is bad":          {rollout: pausedByAnalysis(1), run: health, pod: bad, want: 1},
		"there is budget":          {rollout: pausedByAnalysis(0), run: shop.Run("0", "Inconclusive", `{"decision":"hold"}`), want: 1},
		"there is none":            {rollout: pausedByAnalysis(0), run: shop.Run("0", "Inconclusive", `{"decision":"hold"}`), pause: true},
		"a step pauses it":         {rollout: stepPause, run: health},
		"another analysis did":     {rollout: pausedByAnalysis(1), run: shop.Run("1", "Inconclusive", `{"latency":3}`)},
		"at a step that is behind": {rollout: pausedByAnalysis(1), run: shop.Run("0", "Inconclusive", `{"decision":"hold"}`)},
		"it asks again by itself":  {rollout: pausedByAnalysis(1), run: shop.Run(workload.StepHealth, "Running", `{"decision":"hold"}`)},
		"we told it to abort":      {rollout: pausedByAnalysis(1), run: shop.Run(workload.StepHealth, "Failed", `{"decision":"abort"}`)},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var patches []string
			budget := shop.Budget(100)
			if tc.pause {
				budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "maintenance"}.String()}
			}
			b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
				if u, ok := o.(*unstructured.Unstructured); ok {
					text, err := p.Data(u)
					patches = append(patches, sub+" "+u.GetNamespace()+"/"+u.GetName()+" "+string(text))
					return err
				}
				return c.SubResource(sub).Patch(ctx, o, p, opts...)
			}}, onSixNodes(budget)...)
			b.argo(tc.rollout, tc.run)
			if tc.pod != nil {
				b.cycle.feed.put(tc.pod, false)
			}
			for range 3 {
				b.mustTake(time.Second)
			}
			var want []string
			for range tc.want {
				want = append(want, `status shop/web {"status":{"pauseConditions":null}}`)
			}
			if diff := cmp.Diff(want, patches); diff != "" {
				t.Errorf("writes (-want +got):\n%s", diff)
			}
		})
	}
}

func TestABadImageIsAbortedWhereAPolicySaysSo(t *testing.T) {
	t.Parallel()
	bad := canaryPod(1, func(p *corev1.Pod) {
		p.Spec.NodeName = "n1"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
			Reason: "ErrImagePull", Message: `failed to resolve reference "docker.io/acme/web:2": docker.io/acme/web:2: not found`}}}}
	})
	gone := shop.Rollout(1)
	gone.Object["status"].(map[string]any)["abort"] = true
	stable := shop.Rollout(1)
	stable.Object["status"].(map[string]any)["stableRS"] = "v2"
	first := shop.Rollout(1)
	first.Object["status"].(map[string]any)["stableRS"] = ""
	cases := map[string]struct {
		rollout *unstructured.Unstructured
		says    bool
		mode    v1alpha1.Mode
		want    int
	}{
		"it does":                   {rollout: shop.Rollout(1), says: true, want: 1},
		"it does not":               {rollout: shop.Rollout(1)},
		"it only watches":           {rollout: shop.Rollout(1), says: true, mode: v1alpha1.Shadow},
		"it is aborted already":     {rollout: gone, says: true},
		"it is the stable revision": {rollout: stable, says: true},
		"it is the first revision":  {rollout: first, says: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var patches []string
			policy := shop.Policy()
			policy.Spec.Mode = tc.mode
			if tc.says {
				policy.Spec.Rollouts = &v1alpha1.Rollouts{AbortBadImage: true}
			}
			objects := []client.Object{shop.Budget(100), policy, shop.Namespace(nil), shop.Node("n1"), shop.Node("n2")}
			b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
				if u, ok := o.(*unstructured.Unstructured); ok {
					text, err := p.Data(u)
					patches = append(patches, sub+" "+u.GetNamespace()+"/"+u.GetName()+" "+string(text))
					return err
				}
				return c.SubResource(sub).Patch(ctx, o, p, opts...)
			}}, objects...)
			b.registry.missing = "docker.io/acme/web:2"
			b.argo(tc.rollout)
			b.cycle.feed.put(bad, false)
			for range 3 {
				b.mustTake(time.Second)
			}
			var want []string
			for range tc.want {
				want = append(want, `status shop/web {"metadata":{"resourceVersion":"`+tc.rollout.GetResourceVersion()+`"},"status":{"abort":true}}`)
			}
			if diff := cmp.Diff(want, patches); diff != "" {
				t.Errorf("writes (-want +got):\n%s", diff)
			}
		})
	}
}
