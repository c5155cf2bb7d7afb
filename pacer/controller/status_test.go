package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/test/shop"
)

// Pods without the pull secret of their PullBudget pull anonymously. They work until the anonymous limit is used up.
// The PullBudget and the workload say so once, and stop when the secret is there.
func TestASilentDowngradeIsSaid(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(8)
	budget.Spec.Identity = v1alpha1.Credentials
	budget.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"hub"}, NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}}}
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), web, shop.Pod(1), shop.Pod(2))
	condition := func() metav1.Condition {
		t.Helper()
		var got v1alpha1.PullBudget
		if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(budget), &got); err != nil {
			t.Fatal(err)
		}
		c := meta.FindStatusCondition(got.Status.Conditions, "Reading")
		if c == nil {
			t.Fatal("no condition Reading")
		}
		return *c
	}
	for range 3 {
		if err := b.take(10 * time.Second); err != nil {
			t.Fatalf("turn: %v", err)
		}
	}
	if c := condition(); c.Status != "False" || c.Reason != string(core.IdentityMismatch) || !strings.Contains(c.Message, "pulls are anonymous: the pods of Deployment/shop/web and their ServiceAccount have none of the pull secrets hub") {
		t.Errorf("condition %+v, want IdentityMismatch that names shop/web and its secret", c)
	}
	said := slices.DeleteFunc(b.newEvents(), func(s string) bool { return !strings.HasPrefix(s, "Warning IdentityMismatch") })
	if len(said) != 1 || !strings.Contains(said[0], "pulls are anonymous") {
		t.Errorf("events %q, want one on the Deployment", said)
	}
	for i := 1; i <= 2; i++ {
		b.cycle.feed.put(shop.Pod(i, func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "hub"}} }), false)
	}
	b.clock.Step(10 * time.Second)
	if _, err := b.cycle.run(t.Context()); err != nil {
		t.Fatalf("turn: %v", err)
	}
	if c := condition(); c.Status != "True" {
		t.Errorf("with the secret: condition %+v, want True", c)
	}
}

func TestOverlappedIsWrittenAndTakenBack(t *testing.T) {
	t.Parallel()
	old, young := shop.Policy(), shop.Policy()
	young.Name, young.UID, young.CreationTimestamp = "young", "young", metav1.NewTime(shop.Start)
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(8), old, young, shop.Namespace(nil), shop.Node("n1"))
	overlapped := func(name string) *metav1.Condition {
		t.Helper()
		if err := b.take(10 * time.Second); err != nil {
			t.Fatalf("turn: %v", err)
		}
		var p v1alpha1.PacePolicy
		if err := b.client.Get(t.Context(), client.ObjectKey{Name: name}, &p); err != nil {
			t.Fatal(err)
		}
		return meta.FindStatusCondition(p.Status.Conditions, "Overlapped")
	}
	if c := overlapped("young"); c == nil || c.Status != "True" || !strings.Contains(c.Message, `"default"`) {
		t.Errorf("condition of the younger policy %+v, want Overlapped by default", c)
	}
	if c := overlapped("default"); c != nil {
		t.Errorf("condition of the oldest policy %+v, want none", c)
	}
	if err := b.client.Delete(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	b.cycle.feed.put(old, true)
	if c := overlapped("young"); c != nil {
		t.Errorf("after the older is gone: %+v, want none", c)
	}
}

// Demand stays above supply. The PullBudget says so with numbers, new pods are not held, and held pods start one by
// one.
func TestHopelessIsSaidAndNotHeld(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(1)
	budget.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", Limit: 1, Window: metav1.Duration{Duration: time.Minute},
		Spent: []v1alpha1.SpentBucket{{End: metav1.NewMicroTime(shop.Start), Units: 1}},
		Flow:  &v1alpha1.FlowStatus{HopelessSince: new(metav1.NewTime(shop.Start))}}}
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1), shop.Pod(2, func(p *corev1.Pod) {
		p.Spec.Containers[0].Image = "acme/other:1"
	}))
	if err := b.take(time.Second); err != nil {
		t.Fatalf("turn: %v", err)
	}
	if held := b.held(1, 2); len(held) != 1 {
		t.Errorf("%v held after the first turn, want one let go at a time", held)
	}
	var got v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(budget), &got); err != nil {
		t.Fatal(err)
	}
	if c := meta.FindStatusCondition(got.Status.Conditions, "Sufficient"); c == nil || c.Status != "False" || c.Reason != string(core.Hopeless) {
		t.Errorf("condition %+v, want Hopeless", c)
	}
	if said := b.newEvents(); !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, "Normal Hopeless") }) {
		t.Errorf("events %q, want one about a release for Hopeless", said)
	}
	if !got.Hopeless() {
		t.Error("admission does not know of it")
	}
	if err := b.take(time.Minute); err != nil {
		t.Fatalf("turn: %v", err)
	}
	if held := b.held(1, 2); len(held) != 0 {
		t.Errorf("%v held when a unit more refills", held)
	}
}

func TestPodsThatSlippedByAreToldOf(t *testing.T) {
	t.Parallel()
	opted := shop.Namespace(nil)
	opted.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kim", Operation: metav1.ManagedFieldsOperationUpdate, Time: new(metav1.NewTime(shop.Start.Add(-time.Hour))),
		FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{"f:pullpace.dev/pace":{}}}}`)}}
	slippedPod := func(p *corev1.Pod) {
		gate.Release(p, gate.ReleaseOptions{})
		p.Annotations = nil
	}
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Pod(1, slippedPod), shop.Pod(2, slippedPod), shop.Pod(3))
	b.cycle.feed.put(opted, false) // a client in memory keeps no managed fields
	for range 2 {
		if err := b.take(3 * time.Second); err != nil {
			t.Fatal(err)
		}
		b.cycle.feed.put(opted, false)
	}
	var policy v1alpha1.PacePolicy
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
		t.Fatal(err)
	}
	c := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionNoneSlipped)
	if policy.Status.Slipped != 2 || c == nil || c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "2 pods") || !strings.Contains(c.Message, "shop/web-v1-2, shop/web-v1-1") {
		t.Errorf("slipped %d, newest %v, condition %+v", policy.Status.Slipped, policy.Status.NewestSlipped, c)
	}
}

// The controller's own image may come from a registry that a PullBudget paces.
func TestABudgetSaysThatItPacesPaceItself(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		image string
		edit  func(*v1alpha1.PullBudget)
		want  metav1.ConditionStatus
	}{
		"of the registry":    {"docker.io/acme/pacer:1", nil, metav1.ConditionFalse},
		"of another":         {"registry.corp/acme/pacer:1", nil, metav1.ConditionTrue},
		"of another account": {"docker.io/acme/pacer:1", func(b *v1alpha1.PullBudget) { b.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"hub"}} }, metav1.ConditionTrue},
		"of another namespace": {"docker.io/acme/pacer:1", func(b *v1alpha1.PullBudget) {
			b.Spec.Match = &v1alpha1.BudgetMatch{NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "shop"}}}
		}, metav1.ConditionTrue},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			self := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "pacer-1", UID: "pacer-1"}}
			self.Spec.Containers = []corev1.Container{{Name: "pacer", Image: tc.image}}
			budget := shop.Budget(5)
			if tc.edit != nil {
				tc.edit(budget)
			}
			b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), budget, self, shop.OwnNamespace(v1alpha1.LabelPaceProof))
			b.cycle.self = client.ObjectKeyFromObject(self)
			b.see()
			if err := b.take(3 * time.Second); err != nil {
				t.Fatal(err)
			}
			var got v1alpha1.PullBudget
			if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &got); err != nil {
				t.Fatal(err)
			}
			if c := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionOwnImageApart); c == nil || c.Status != tc.want {
				t.Errorf("condition %+v, want %s", c, tc.want)
			}
		})
	}
}

// Once Pace knows that a registry charges for HEADs, it asks neither for the limit nor what images are made of. The
// PullBudget says so and what to do. After a change of its spec Pace asks again.
func TestHeadsThatCostEndProbes(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(8)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	b.registry.charges = true
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 100, HasLimit: true, Remaining: 60, HasRemaining: true, Window: time.Hour}}
	read := func() *v1alpha1.PullBudget {
		t.Helper()
		var got v1alpha1.PullBudget
		if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(budget), &got); err != nil {
			t.Fatal(err)
		}
		return &got
	}
	cycles := func(n int) {
		t.Helper()
		for range n {
			if err := b.take(20 * time.Second); err != nil {
				t.Fatalf("turn: %v", err)
			}
		}
	}
	for n := 0; !read().ProbesCharged(); n++ {
		if n > 100 {
			t.Fatalf("%d HEADs took a unit each, and nobody found out: %+v", b.registry.probes, read().Status.Accounts)
		}
		cycles(1)
	}
	found := b.registry.probes
	if found > 10 {
		t.Errorf("found after %d HEADs, want 10 at most", found)
	}
	c := meta.FindStatusCondition(read().Status.Conditions, "Reading")
	if c == nil || c.Status != metav1.ConditionFalse || c.Reason != "ProbesCharged" || !strings.Contains(c.Message, "Declare its rate limit") {
		t.Errorf("condition %+v, want ProbesCharged with a remedy", c)
	}
	warned := slices.DeleteFunc(b.newEvents(), func(s string) bool { return !strings.HasPrefix(s, "Warning ProbesCharged") })
	if len(warned) != 1 {
		t.Errorf("events %q, want one", warned)
	}
	looks := b.registry.looks
	other := shop.Pod(2)
	other.Spec.Containers[0].Image = "acme/other:1"
	if err := b.client.Create(t.Context(), other); err != nil {
		t.Fatal(err)
	}
	b.see()
	cycles(30)
	if b.registry.probes != found || b.registry.looks != looks {
		t.Errorf("%d more probes and %d more looks at images, want none", b.registry.probes-found, b.registry.looks-looks)
	}
	b.registry.charges = false
	changed := read()
	changed.Generation++
	changed.Spec.Probe = &v1alpha1.Probe{Repository: "acme/free"}
	if err := b.client.Update(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	b.see()
	cycles(3)
	if got := read(); got.ProbesCharged() || got.Status.Accounts[0].Grade != "OK" {
		t.Errorf("with another spec: %+v, want readings again", got.Status.Accounts)
	}
}

// On a busy API server every write takes long, and pods cannot start before the books of all PullBudgets are written.
func TestStatusesAreWrittenSideBySide(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	meet := make(chan struct{}) // one waits for the other
	other := shop.Budget(50)
	other.Name, other.UID, other.Spec.Registry = "other", "other", "quay.io"
	b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(_ context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
		if _, ok := o.(*v1alpha1.PullBudget); ok {
			select {
			case meet <- struct{}{}:
			case <-meet:
			case <-ctx.Done():
				return errors.New("the other one never came")
			}
		}
		return c.SubResource(sub).Patch(t.Context(), o, p, opts...)
	}}, shop.Namespace(nil), shop.Policy(), shop.Budget(50), other)
	b.mustTake(time.Second)
	for _, o := range b.list(&v1alpha1.PullBudget{}) {
		if budget := o.(*v1alpha1.PullBudget); len(budget.Status.Accounts) != 1 {
			t.Errorf("PullBudget %s says %+v of its accounts, want one", budget.Name, budget.Status.Accounts)
		}
	}
}

// One status cannot be written. The others are, and the cycle does not count as completed.
func TestAStatusThatIsRefusedKeepsNoOtherBack(t *testing.T) {
	t.Parallel()
	broken := shop.Budget(50)
	broken.Name, broken.UID, broken.Spec.Registry = "broken", "broken", "quay.io"
	refused := errors.New("refused")
	b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
		if o.GetName() == broken.Name {
			return refused
		}
		return c.SubResource(sub).Patch(ctx, o, p, opts...)
	}}, shop.Namespace(nil), shop.Policy(), shop.Budget(50), broken)
	if err := b.take(time.Second); !errors.Is(err, refused) {
		t.Errorf("the turn ended with %v, want what was refused", err)
	}
	for _, o := range b.list(&v1alpha1.PullBudget{}) {
		if budget := o.(*v1alpha1.PullBudget); budget.Name != broken.Name && len(budget.Status.Accounts) != 1 {
			t.Errorf("PullBudget %s says %+v of its accounts, want one", budget.Name, budget.Status.Accounts)
		}
	}
}

// A person orders a held pod to start. The pod gets an Event, and its PullBudget lists the order.
func TestAnOrderIsInTheBooks(t *testing.T) {
	t.Parallel()
	order := v1alpha1.Order{By: "kim", Reason: "customers wait", At: shop.Start, Now: true}
	pod := shop.Pod(1, func(p *corev1.Pod) { p.Annotations[v1alpha1.AnnotationOverride] = order.String() })
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"), pod)
	for range 4 {
		if err := b.take(3 * time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if held := b.held(1); len(held) > 0 {
		t.Fatal("the pod is held still")
	}
	var budget v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		t.Fatal(err)
	}
	want := []v1alpha1.OverrideRecord{{At: metav1.NewTime(shop.Start.Local()), By: "kim", Action: "released", Object: "pod/web-v1-1 -n shop", Reason: "customers wait"}}
	if diff := cmp.Diff(want, budget.Status.Overrides); diff != "" {
		t.Errorf("overrides (-want +got):\n%s", diff)
	}
	said := b.newEvents()
	for _, want := range []string{"Normal Override released by kim: customers wait", "Normal Override starts: " + wording.Reason(core.Override) + " (kim: customers wait)"} {
		n := 0
		for _, e := range said {
			if e == want {
				n++
			}
		}
		if n != 1 {
			t.Errorf("%q is said %d times in %q", want, n, said)
		}
	}
}
