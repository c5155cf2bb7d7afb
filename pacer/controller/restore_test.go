package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// rolledOut makes the rollout of a Deployment complete.
func rolledOut(d *appsv1.Deployment) {
	d.Annotations["deployment.kubernetes.io/revision"] = "1"
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: 4, UpdatedReplicas: 4, ReadyReplicas: 4, AvailableReplicas: 4}
}

// TestOldPodsStayWhenNewOnesWait: a rollout began far from the limit, so admission changed nothing. Then a person paused
// the account.
func TestOldPodsStayWhenNewOnesWait(t *testing.T) {
	t.Parallel()
	budget, web := shop.Budget(1), shop.Deployment(func(d *appsv1.Deployment) { d.Annotations = map[string]string{} })
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: "{}"}
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), web, shop.Pod(1), shop.ReplicaSet("v1", 1))
	if err := b.take(0); err != nil {
		t.Fatal(err)
	}
	if got := shop.Fields(shop.Web(t, b.client)); got != shop.Imposed {
		t.Errorf("got  %s\nwant %s", got, shop.Imposed)
	}
}

// On full nodes, a rollout frees capacity by deleting old pods. With maxUnavailable at 0 it would wait for the autoscaler.
func TestARolloutThatLacksOnlyCapacityGetsItsMaxUnavailableBack(t *testing.T) {
	t.Parallel()
	for _, lacksOnlyCapacity := range []bool{false, true} {
		held := shop.HeldDeployment(func(d *appsv1.Deployment) {
			d.Annotations["deployment.kubernetes.io/revision"], d.Status.ObservedGeneration = "1", 1
		})
		b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), held, shop.Pod(1), shop.ReplicaSet("v1", 1))
		d := engine.Decision{Holds: []engine.Hold{{Group: webGroup(b), Count: 1, NodesFor: 1, Rest: lacksOnlyCapacity}}}
		b.cycle.restorer.settle(t.Context(), shop.Start, b.cycle.objects.tracker, d)
		web := shop.Web(t, b.client)
		saved, isHeld := gate.SavedOf(web)
		if !isHeld || saved.Strategy() == lacksOnlyCapacity || *web.Spec.ProgressDeadlineSeconds != gate.Lifted {
			t.Errorf("lacks only room: %t. The Deployment has %s, and must keep the deadline of a hold", lacksOnlyCapacity, shop.Fields(web))
		}
	}
}

// The ReplicaSet of a second attempt is old, and wants pods that the controller has yet to see.
func TestASecondAttemptKeepsItsOldPodsUntilItStandsStill(t *testing.T) {
	t.Parallel()
	held := shop.HeldDeployment(func(d *appsv1.Deployment) {
		d.Annotations["deployment.kubernetes.io/revision"] = "4"
		d.Status.ObservedGeneration = 1
	})
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), held, shop.ReplicaSet("v1", 4, shop.Returned, shop.Serving))
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{0, shop.Imposed}, {intake.RolloutQuietTime - time.Second, shop.Imposed}, {time.Second, shop.Untouched}} {
		if err := b.take(step.after); err != nil {
			t.Fatal(err)
		}
		if got := shop.Fields(shop.Web(t, b.client)); got != step.want {
			t.Errorf("%s later: got %s, want %s", step.after, got, step.want)
		}
	}
}

func TestTheCyclePutsFieldsBack(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		deployment *appsv1.Deployment
		namespace  map[string]string
		sets       []client.Object
		want       string
		says       string
	}{
		"a pod is held":                  {deployment: shop.HeldDeployment(), want: shop.Imposed},
		"complete":                       {deployment: shop.HeldDeployment(rolledOut), want: shop.Untouched},
		"switched off":                   {deployment: shop.HeldDeployment(), namespace: map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}, want: shop.Untouched},
		"a person's write went past us":  {deployment: shop.HeldDeployment(shop.Unavailable(1), shop.Deadline(900)), want: `0 25% 2147483646 {"maxUnavailable":1,"maxSurge":"25%","progressDeadlineSeconds":900} held`},
		"junk":                           {deployment: shop.HeldDeployment(shop.Remembers("[")), want: "0 25% 600", says: "Warning FailOpen"},
		"junk, but a set has a copy":     {deployment: shop.HeldDeployment(shop.Remembers(`{"progressDeadlineSeconds":-1}`)), sets: []client.Object{shop.ReplicaSet("v1", 1, savedCopy(`{"maxUnavailable":1,"progressDeadlineSeconds":70}`))}, want: "1 25% 70", says: "Warning FailOpen"},
		"lost, but a set has a copy":     {deployment: shop.HeldDeployment(func(d *appsv1.Deployment) { d.Annotations = nil }), sets: []client.Object{shop.ReplicaSet("v1", 1, savedCopy(`{"maxUnavailable":1,"progressDeadlineSeconds":70}`))}, want: "1 25% 70", says: "Warning FailOpen"},
		"came with an undo past us":      {deployment: shop.Deployment(shop.Remembers(`{"maxUnavailable":7,"progressDeadlineSeconds":7}`), rolledOut), want: shop.Untouched},
		"hostile":                        {deployment: shop.HeldDeployment(shop.Remembers(strings.Repeat("[", 1<<16))), want: "0 25% 600", says: "Warning FailOpen"},
		"a copy is left on a set of old": {deployment: shop.Deployment(), sets: []client.Object{shop.ReplicaSet("v1", 1, savedCopy("{}"))}, want: shop.Untouched},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := append(tc.sets, shop.Budget(1), shop.Policy(), shop.Namespace(tc.namespace), tc.deployment)
			if name == "a pod is held" || strings.HasPrefix(name, "a person") {
				objects = append(objects, shop.Pod(1), shop.ReplicaSet("v1", 1))
				if tc.deployment.Annotations["deployment.kubernetes.io/revision"] = "1"; tc.namespace == nil {
					tc.deployment.Status.ObservedGeneration = 1
				}
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			for range 2 {
				if err := b.take(0); err != nil {
					t.Fatal(err)
				}
			}
			if got := shop.Fields(shop.Web(t, b.client)); got != tc.want {
				t.Errorf("got  %s\nwant %s", got, tc.want)
			}
			said := strings.Join(b.newEvents(), "\n")
			if (tc.says == "") == strings.Contains(said, "FailOpen") || !strings.Contains(said, tc.says) {
				t.Errorf("events %q, want %q", said, tc.says)
			}
			var sets appsv1.ReplicaSetList
			if err := b.client.List(t.Context(), &sets); err != nil {
				t.Fatal(err)
			}
			for _, rs := range sets.Items {
				if _, left := rs.Annotations[v1alpha1.AnnotationSaved]; left {
					t.Errorf("ReplicaSet %s has a copy still", rs.Name)
				}
			}
		})
	}
}

func TestAPausedRolloutGoesOnWhenItsFirstPodsCanBePaid(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.PausedDeployment())
	verdict, asked := v1alpha1.QuoteHold, 0
	b.cycle.restorer.price = func(_ context.Context, template ruleset.Template, pods int) (v1alpha1.PodQuote, error) {
		asked = pods
		if template.Owner.Name != "web" || template.Namespace.Name != "shop" {
			t.Errorf("priced %+v", template.Owner)
		}
		return v1alpha1.PodQuote{Verdict: verdict}, nil
	}
	for _, want := range []string{shop.Paused, `25% 25% 2147483646 {"progressDeadlineSeconds":600} held`} {
		for range 2 {
			if err := b.take(time.Second); err != nil {
				t.Fatal(err)
			}
		}
		if got := shop.Fields(shop.Web(t, b.client)); got != want || asked != 2 {
			t.Errorf("priced %d pods, got\n%s, want\n%s", asked, got, want)
		}
		verdict = v1alpha1.QuoteAllow
	}
}

// If the limit allows a whole rollout, it goes on as fast as its user wants, even if its first pods were held for a
// moment.
func TestARolloutThatNothingKeepsHasItsOwnBoundsAtOnce(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pulls int64
		want  string
	}{
		"a pull for each node":       {10, `25% 25% 2147483646 {"progressDeadlineSeconds":600} held`},
		"a pull for the first alone": {1, shop.Imposed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			web := shop.HeldDeployment(func(d *appsv1.Deployment) {
				d.Annotations["deployment.kubernetes.io/revision"], d.Status.ObservedGeneration = "1", 1
			})
			b := makeBench(t, interceptor.Funcs{}, shop.Budget(tc.pulls), shop.Policy(), shop.Namespace(nil), web, shop.ReplicaSet("v1", 1, func(rs *appsv1.ReplicaSet) { rs.Spec.Replicas = new(int32(1)) }), shop.Pod(1),
				shop.Node("n1"), shop.Node("n2"), shop.Node("n3"), shop.Node("n4"))
			for _, after := range []time.Duration{settled, time.Second, engine.SparedAfter} {
				if err := b.take(after); err != nil {
					t.Fatal(err)
				}
			}
			if got := shop.Fields(shop.Web(t, b.client)); got != tc.want || len(b.held(1)) > 0 {
				t.Errorf("held %v, got\n%s, want\n%s", b.held(1), got, tc.want)
			}
		})
	}
}

// If an image cannot be pulled, the deadline of its rollout runs, though more of its pods are held.
func TestARolloutThatFailsMissesItsDeadline(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		failing []engine.Failing
		want    int32
	}{
		"its pods wait":        {nil, gate.Lifted},
		"its image is missing": {[]engine.Failing{{Workload: "Deployment/shop/web"}}, 600},
	} {
		web := shop.HeldDeployment(func(d *appsv1.Deployment) {
			d.Annotations["deployment.kubernetes.io/revision"], d.Status.ObservedGeneration = "1", 1
		})
		b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), web,
			shop.ReplicaSet("v1", 1, func(rs *appsv1.ReplicaSet) { rs.Spec.Replicas = new(int32(1)) }), shop.Pod(1))
		b.cycle.restorer.settle(t.Context(), shop.Start.Add(time.Minute), b.cycle.objects.tracker, engine.Decision{Failing: tc.failing})
		if got := *shop.Web(t, b.client).Spec.ProgressDeadlineSeconds; got != tc.want {
			t.Errorf("%s: a deadline of %d s, want %d", name, got, tc.want)
		}
	}
}

// A rollout that has missed its deadline creates another pod, which the pause holds.
func TestAPauseLiftsNoDeadline(t *testing.T) {
	t.Parallel()
	for want, failing := range map[string][]engine.Failing{shop.Imposed: nil, shop.Untouched: {{Workload: "Deployment/shop/web"}}} {
		web := shop.Deployment(func(d *appsv1.Deployment) { d.Annotations = map[string]string{} })
		b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), web, shop.Pod(1), shop.ReplicaSet("v1", 1))
		b.cycle.restorer.settle(t.Context(), shop.Start, b.cycle.objects.tracker, engine.Decision{Failing: failing})
		if got := shop.Fields(shop.Web(t, b.client)); got != want {
			t.Errorf("with %+v:\ngot  %s\nwant %s", failing, got, want)
		}
	}
}

func savedCopy(text string) func(*appsv1.ReplicaSet) {
	return func(rs *appsv1.ReplicaSet) { rs.Annotations[v1alpha1.AnnotationSaved] = text }
}

func TestARefusedRestoreIsSaidAndTriedAgainLater(t *testing.T) {
	t.Parallel()
	refusing, tries := true, 0
	b := makeBench(t, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if _, isDeployment := o.(*appsv1.Deployment); isDeployment && refusing {
			tries++
			return apierrors.NewForbidden(schema.GroupResource{Resource: "deployments"}, o.GetName(), errors.New("a policy denies it"))
		}
		return c.Patch(ctx, o, p, opts...)
	}}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.HeldDeployment(rolledOut))
	for range 3 {
		if err := b.take(time.Second); err != nil {
			t.Fatalf("a refusal stopped the turn: %v", err)
		}
	}
	if said := strings.Join(b.newEvents(), "\n"); tries != 1 || !strings.Contains(said, "Warning ReleaseRefused") || !strings.Contains(said, "a policy denies it") {
		t.Errorf("%d tries, events %q", tries, said)
	}
	refusing = false
	if err := b.take(restoreAgain); err != nil {
		t.Fatal(err)
	}
	if got := shop.Fields(shop.Web(t, b.client)); got != shop.Untouched {
		t.Errorf("got %s", got)
	}
}

// A Deployment with a held pod needs another look only when it changes or the pod starts.
func TestAHeldDeploymentRestsUntilItChanges(t *testing.T) {
	t.Parallel()
	released := func(p *corev1.Pod) { gate.Release(p, gate.ReleaseOptions{}) }
	for name, tc := range map[string]struct {
		change func(*tracking.Tracker)
		rests  bool
	}{
		"nothing happens":     {func(*tracking.Tracker) {}, true},
		"another pod is held": {func(t *tracking.Tracker) { t.Pod(shop.Start, shop.Pod(2)) }, true},
		"it changes":          {func(t *tracking.Tracker) { t.Deployment(shop.HeldDeployment(shop.Unavailable(1))) }, false},
		"its pod is let go":   {func(t *tracking.Tracker) { t.Pod(shop.Start, shop.Pod(1, released)) }, false},
		"it may not be held": {func(t *tracking.Tracker) {
			t.Namespace(shop.Namespace(map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}))
		}, false},
		"its pod went and came": {func(t *tracking.Tracker) {
			t.Pod(shop.Start, shop.Pod(1, released))
			t.Deployment(shop.HeldDeployment())
			t.Pod(shop.Start, shop.Pod(3))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(nil), shop.HeldDeployment(), shop.Pod(1), shop.ReplicaSet("v1", 1))
			if err := b.take(0); err != nil {
				t.Fatal(err)
			}
			tracker := b.cycle.objects.tracker
			tc.change(tracker)
			if got := slices.ContainsFunc(tracker.Altered(), b.cycle.restorer.rests); got != tc.rests {
				t.Errorf("the Deployment rests: %v, want %v", got, tc.rests)
			}
		})
	}
}

// BenchmarkSettleHeld measures a cycle with 500 Deployments that have a held pod and need no write.
func BenchmarkSettleHeld(b *testing.B) {
	const deployments = 500
	tracker := tracking.NewTracker()
	tracker.Namespace(shop.Namespace(nil))
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{*shop.Budget(1)}, []v1alpha1.PacePolicy{*shop.Policy()})
	if err != nil {
		b.Fatal(err)
	}
	tracker.Rules(rules)
	for i := range deployments {
		name := fmt.Sprint("web-", i)
		d := shop.HeldDeployment()
		d.Name, d.UID = name, types.UID(name)
		tracker.Deployment(d)
		tracker.ReplicaSet(shop.ReplicaSet("v1", 1, func(rs *appsv1.ReplicaSet) { rs.Name, rs.OwnerReferences[0].Name = name+"-v1", name }))
		tracker.Pod(shop.Start, shop.Pod(i, func(p *corev1.Pod) { p.OwnerReferences[0].Name = name + "-v1" }))
	}
	r := newRestorer(fake.NewClientBuilder().Build(), events.NewFakeRecorder(1), nil, &suspensions{})
	if all := tracker.Altered(); len(all) != deployments || !all[0].Held {
		b.Fatalf("%d Deployments are altered", len(all))
	}
	for b.Loop() {
		r.settle(b.Context(), shop.Start, tracker, engine.Decision{})
	}
}
