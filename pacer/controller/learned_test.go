package controller

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

func (b *bench) hubStatus() v1alpha1.PullBudgetStatus {
	b.t.Helper()
	var budget v1alpha1.PullBudget
	if err := b.client.Get(b.t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		b.t.Fatal(err)
	}
	return budget.Status
}

// Two nodes are throttled by a registry that reports no limit. The next leader sees no failing pod, and still paces a burst.
func TestALearnedLimitSurvivesARestart(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(1)
	budget.Spec.Limit = nil
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), budget, shop.Deployment()}
	for i := range 12 {
		objects = append(objects, shop.Node(fmt.Sprint("n", i)))
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	b.registry.answer = quota.Observation{Status: 200}
	for range 10 { // one answer without a limit does not show that the registry has none
		b.clock.Step(time.Minute)
		b.runCycles(1)
	}
	for i := range 2 {
		b.createPods(shop.Pod(i, func(p *corev1.Pod) {
			gate.Release(p, gate.ReleaseOptions{})
			p.Spec.NodeName = fmt.Sprint("n", i)
		}))
		b.runCycles(1)
		b.editPodStatus(i, failedPull("ErrImagePull", "429 Too Many Requests"))
		b.see()
	}
	b.runCycles(3)
	learned := b.hubStatus().Accounts[0].Learned
	if learned == nil || learned.Strain != "Throttled" || learned.MaxInFlight == 0 || learned.FailedPulls == 0 {
		t.Fatalf("learned %+v, want a bound because of 429s", learned)
	}
	if said := b.newEventsAbout("RegistryBusy"); len(said) != 1 || !strings.Contains(said[0], "throttled pulls (429)") {
		t.Errorf("said %q, want once that the registry throttles", said)
	}
	for i := range 2 {
		if err := b.client.Delete(t.Context(), b.pod(i)); err != nil {
			t.Fatal(err)
		}
	}

	b = b.restart()
	b.registry.answer = quota.Observation{Status: 200}
	b.runCycles(3)
	if diff := cmp.Diff(learned, b.hubStatus().Accounts[0].Learned); diff != "" {
		t.Errorf("learned (-before +after the restart):\n%s", diff)
	}
	if said := b.newEventsAbout("RegistryBusy"); len(said) != 0 {
		t.Errorf("said again: %q", said)
	}
	burst := []int{2, 3, 4, 5, 6, 7, 8, 9, 10, 11}
	for _, i := range burst {
		b.createPods(shop.Pod(i, func(p *corev1.Pod) { p.Spec.Containers[0].Image = fmt.Sprint("acme/web:", i) }))
	}
	b.runCycles(4)
	held := b.held(burst...)
	if started := len(burst) - len(held); started != int(learned.MaxInFlight) {
		t.Fatalf("%d pods started, want %d", started, learned.MaxInFlight)
	}
	status := b.hubStatus()
	if got := status.Accounts[0].InFlight; got != learned.MaxInFlight {
		t.Errorf("%d pulls are in flight by the status, want %d", got, learned.MaxInFlight)
	}
	for _, kind := range []string{"Reading", "Flowing"} {
		if c := meta.FindStatusCondition(status.Conditions, kind); c.Status != metav1.ConditionTrue || !strings.Contains(c.Message, "Pace limits concurrent pulls") {
			t.Errorf("condition %+v does not tell of the learned limit", c)
		}
	}
	b.cycle.explainer.Flush(t.Context())
	why := b.pod(held[0]).Status.Conditions[0]
	if why.Reason != "RegistryBusy" || !strings.HasPrefix(why.Message, "Docker Hub throttled pulls (429), so Pace limits concurrent pulls; ") || strings.Contains(why.Message, "expected") {
		t.Errorf("the pod is held for %s: %s", why.Reason, why.Message)
	}
	shown := shop.Scrape(b.metrics)
	for _, name := range []string{"pulls_in_flight", "learned_max_in_flight"} {
		if got := shown["pullpace_account_"+name+"{account=docker.io/anonymous}"]; got != float64(learned.MaxInFlight) {
			t.Errorf("%s is %v, want %d", name, got, learned.MaxInFlight)
		}
	}
}

// makeOutageBench returns a cluster whose registry has been down for some time. Only the pod of the node pulls from there.
func makeOutageBench(t *testing.T, downFor time.Duration, learn bool) *bench {
	t.Helper()
	policy := shop.Policy()
	policy.Spec.Nodes = &v1alpha1.Nodes{PauseDisruption: true}
	budget := shop.Budget(1)
	budget.Spec.Limit = &v1alpha1.Limit{Learn: &learn}
	budget.Status = v1alpha1.PullBudgetStatus{
		ObservedGeneration: budget.Generation,
		Accounts: []v1alpha1.AccountStatus{{Account: string(hubAccount), Unlimited: true, Breaker: &v1alpha1.BreakerStatus{
			State: "paused",
			Kept:  &v1alpha1.BreakerKept{State: "paused", Class: "Reset", Opened: 1, Since: new(metav1.NewMicroTime(shop.Start))},
		}}},
		Conditions: []metav1.Condition{{Type: "Flowing", Status: "False", Reason: "BreakerOpen", LastTransitionTime: metav1.NewTime(shop.Start.Add(-downFor))}},
	}
	node := oldNode("a")
	node.Labels[inspect.LabelNodePool] = "general"
	pod := shop.Pod(1)
	pod.Spec.SchedulingGates = nil
	pod.Spec.NodeName = node.Name
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), policy, budget, makeNodePool(), node, pod)
	b.registry.answer = quota.Observation{Status: 503}
	b.seePools()
	b.runCycles(2)
	return b
}

func TestAnOutagePausesReplacementsForAnHour(t *testing.T) {
	t.Parallel()
	paused := func(b *bench) bool { return len(b.seePools()) == 2 }
	if paused(makeOutageBench(t, time.Minute, false)) {
		t.Error("paused although limit.learn is false")
	}
	b := makeOutageBench(t, 50*time.Minute, true)
	if !paused(b) {
		t.Fatal("not paused after 50 minutes")
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "No node is replaced until it recovers, or until 12:10 UTC") {
		t.Errorf("the Events do not say why and until when:\n%s", said)
	}
	b.clock.Step(10 * time.Minute)
	b.runCycles(1)
	if paused(b) || b.breaker().State == "ok" {
		t.Errorf("after an hour: paused %t, circuit breaker %s; want the pause to end during the outage", paused(b), b.breaker().State)
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "still down") {
		t.Errorf("the Events do not say that the outage goes on:\n%s", said)
	}
	b = b.restart()
	b.seePools()
	b.runCycles(2)
	if paused(b) {
		t.Error("the next leader pauses again")
	}
}
