package controller

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/test/shop"
)

// The anonymous quota is exhausted. A pod with a pull secret starts, and the PullBudget says that it is not paced. Once
// Docker Hub has throttled such a pod as anonymous, the next one waits, also under a new leader.
func TestAPodWithAPullSecretWaitsOnlyIfItPullsAnonymously(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(0)
	budget.Spec.Limit = nil
	budget.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
	namespace := shop.Namespace(nil)
	namespace.Labels[corev1.LabelMetadataName] = namespace.Name
	secret := func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "regcred"}} }
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), namespace, shop.Node("n1"), shop.Node("n2"), shop.Pod(1, secret))
	settle := func() *v1alpha1.PullBudget {
		t.Helper()
		b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 100, HasLimit: true, HasRemaining: true, Window: time.Hour}}
		for range 4 {
			if err := b.take(10 * time.Second); err != nil {
				t.Fatalf("turn: %v", err)
			}
		}
		return b.list(budget)[0].(*v1alpha1.PullBudget)
	}
	create := func(o client.Object) {
		t.Helper()
		if err := b.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	c := meta.FindStatusCondition(settle().Status.Conditions, v1alpha1.ConditionPullSecretsPaced)
	if len(b.held(1)) > 0 {
		t.Error("a pod with a pull secret waits for the anonymous quota")
	}
	if c == nil || c.Status != "False" || !strings.Contains(c.Message, "shop/regcred") || !strings.Contains(c.Message, "kubectl create secret") {
		t.Errorf("condition %+v, want it to name the pull secret and the remedy", c)
	}

	throttled := func(i int, message string) *corev1.Pod {
		return shop.Pod(i, secret, func(p *corev1.Pod) {
			p.Spec.SchedulingGates = nil
			p.Spec.NodeName = "n1"
			waiting := &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "429 Too Many Requests: toomanyrequests: " + message}
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: p.Spec.Containers[0].Name, State: corev1.ContainerState{Waiting: waiting}}}
		})
	}
	create(throttled(2, "You have reached your pull rate limit as 'acme'."))
	if breaker := settle().Status.Accounts[0].Breaker; breaker.State != "ok" {
		t.Errorf("a 429 for credentials left the anonymous account %+v", breaker)
	}
	policy := b.list(&v1alpha1.PacePolicy{})[0].(*v1alpha1.PacePolicy)
	if c := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.ConditionUnpaced); c == nil || !strings.Contains(c.Message, "kubectl create secret") {
		t.Errorf("condition %+v, want the advice to copy the credentials", c)
	}

	anonymous := throttled(3, "You have reached your unauthenticated pull rate limit.")
	create(anonymous)
	if got := settle().Status.AnonymousPullSecrets; len(got) != 1 || got[0].Secret != "shop/regcred" {
		t.Fatalf("anonymous pull secrets %v, want shop/regcred", got)
	}
	newImage := func(p *corev1.Pod) { p.Spec.Containers[0].Image = "acme/other:2" }
	create(shop.Pod(4, secret, newImage))
	settle()
	if len(b.held(4)) == 0 {
		t.Error("a pod that is known to pull anonymously does not wait")
	}

	if err := b.client.Delete(t.Context(), anonymous); err != nil {
		t.Fatal(err)
	}
	b = b.restart()
	settle()
	if len(b.held(4)) == 0 {
		t.Error("a new leader forgot that the pod pulls anonymously")
	}
	b.clock.Step(24 * time.Hour)
	if got := settle().Status.AnonymousPullSecrets; len(got) > 0 {
		t.Errorf("after a day the anonymous pull secrets are still %v", got)
	}
}
