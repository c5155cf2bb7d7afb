package controller

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// evictedPod returns a pod on node a, as the webhook leaves it when it denies its eviction.
func evictedPod(owner client.Object, i int) *corev1.Pod {
	pod := shop.OutdatedPod(owner, i, "a")
	mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: shop.Start, State: queued, Risk: string(pullfirst.QuotaShort)}
	gate.Keep(pod, mark, shop.Start.Add(v1alpha1.DefaultDrainHold), "Queued: -")
	return pod
}

// drainBench is a pullFirstBench whose node a is being drained.
func drainBench(t *testing.T, pulls int64, objects ...client.Object) *bench {
	t.Helper()
	drained := readyNode("a")
	drained.Spec.Unschedulable = true
	return benchWithPullers(t, nil, append(objects, shop.Namespace(nil), shop.DrainPolicy(v1alpha1.PullFirstWhenAtRisk), hourlyBudget(pulls),
		drained, readyNode("b"), readyNode("c"))...)
}

func (b *bench) cordon(node string, cordoned bool) {
	b.t.Helper()
	rewrite(b, readyNode(node), func(n *corev1.Node) { n.Spec.Unschedulable = cordoned })
}

func (b *bench) wantReleased(when string, pod *corev1.Pod, reason string) {
	b.t.Helper()
	if mark, _ := gate.DeletionOf(b.current(pod)); mark.State != released || mark.Reason != reason {
		b.t.Fatalf("%s: mark %v, want it released for %s", when, mark, reason)
	}
}

func TestAnEvictionPassesOnceAnotherNodeHasPulledAndTheReplacementGoesThere(t *testing.T) {
	t.Parallel()
	for name, strategy := range map[string]func(*appsv1.Deployment){"rolling": func(*appsv1.Deployment) {}, "Recreate": shop.Recreate} {
		set := shop.ReplicaSet("v1", 1)
		pod := evictedPod(set, 0)
		pod.Finalizers = []string{"test/exits-slowly"}
		b := drainBench(t, 10, shop.Deployment(strategy), set, pod)
		b.runCycles(3)
		b.wantPullers(name, "b")
		b.kubelet("b", "")
		b.wantReleased(name, pod, "Warm")
		b.wantPullers(name)

		// A ReplicaSet replaces the pod while that still exits.
		exiting := b.current(pod)
		exiting.DeletionTimestamp = new(metav1.NewTime(b.clock.Now()))
		b.cycle.feed.put(b.cached(exiting), false)
		b.runCycles(1)
		next := shop.OutdatedPod(set, 1, "")
		next.Status = corev1.PodStatus{}
		gate.Hold(next, shop.Start, time.Hour)
		b.createPods(next)
		b.runCycles(2)
		if next = b.current(next); gate.Gated(next) || next.Status.NominatedNodeName != "b" {
			t.Errorf("%s: the replacement is gated %v and nominated for %q, want node b", name, gate.Gated(next), next.Status.NominatedNodeName)
		}
	}
}

func TestAllPodsOfADrainedNodeArePreparedAtOnce(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{evictedPod(shop.ReplicaSet("v1", 1), 0), shop.OutdatedPod(db, 0, "a"), shop.OutdatedPod(shop.DaemonSet(), 0, "a")}
	pods[1].Spec.Containers[0].Image = "acme/db:v1"
	b := drainBench(t, 10, db, pods[0], pods[1], pods[2])
	b.runCycles(6)
	b.wantStates("after one eviction was denied", pods, pulling, pulling, "")
	b.wantPullers("after one eviction was denied", "b", "c")
	b.cordon("a", false)
	b.wantStates("after the drain was given up", pods, "", "", "")
	b.wantPullers("after the drain was given up")
}

// closeByTaint begins a drain as EKS does, without a cordon.
func (b *bench) closeByTaint(node string) {
	b.t.Helper()
	rewrite(b, readyNode(node), func(n *corev1.Node) {
		n.Spec = corev1.NodeSpec{Taints: []corev1.Taint{{Key: "eks.amazonaws.com/nodegroup", Value: "unschedulable", Effect: corev1.TaintEffectNoSchedule}}}
	})
}

func TestAnEvictionFromANodeThatIsOnlyTaintedStaysHeld(t *testing.T) {
	t.Parallel()
	pods := []*corev1.Pod{evictedPod(shop.StatefulSet(), 0)}
	b := drainBench(t, 10, pods[0])
	b.closeByTaint("a")
	b.wantStates("with the taint", pods, pulling)
	b.wantPullers("with the taint", "b")
}

func TestADrainThatOnlyTaintsIsReportedWhileItWaitsForAFailingRollout(t *testing.T) {
	t.Parallel()
	b, _, pods := failingBench(t)
	b.closeByTaint("a")
	rewrite(b, pods[0], func(p *corev1.Pod) {
		mark, _ := gate.DeletionOf(p)
		mark.Drain = v1alpha1.WaitingDrain{Node: "a", Since: shop.Start, Until: shop.Start.Add(v1alpha1.DefaultDrainHold)}
		p.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	})
	if shop.Scrape(b.metrics)["pullpace_drain_replacement_failing{kind=StatefulSet,namespace=shop,node=a,workload=db}"] != 1 {
		t.Error("the metric of the alert is not set")
	}
}

func TestAnEvictedPrePullPodDoesNotReturnToANodeThatIsOnlyTainted(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	b := pullFirstBench(t, 10, nil, agent, keptPod(agent, agent, 0, "a"))
	b.probesFind(pullfirst.ImageMissing)
	b.kubelet("a", noSuchTag)
	b.closeByTaint("a")
	b.wantPullers("before its eviction", "a")
	b.deletePod(b.pullers()[0])
	for range 5 { // the circuit breaker has closed again by then
		b.see()
		b.mustTake(pullfirst.ProbeEvery)
		b.runCycles(3)
		b.wantPullers("after its eviction")
	}
}

func TestAnEvictionDoesNotWaitForANodeThatHasTheImages(t *testing.T) {
	t.Parallel()
	set := shop.ReplicaSet("v1", 1)
	pod := evictedPod(set, 0)
	b := drainBench(t, 10, pod, shop.OutdatedPod(set, 1, "c"), shop.OutdatedPod(set, 2, "elsewhere"))
	b.runCycles(3)
	b.wantReleased("with a sibling on c", pod, "Warm")
	b.wantPullers("with a sibling on c")
}

func TestAntiAffinityKeepsAReplacementFromItsSiblings(t *testing.T) {
	t.Parallel()
	set := shop.ReplicaSet("v1", 1)
	pods := []*corev1.Pod{evictedPod(set, 0), shop.OutdatedPod(set, 1, "b"), shop.OutdatedPod(set, 2, "elsewhere")}
	for _, pod := range pods {
		pod.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
			{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: "v1"}}},
		}}}
	}
	b := drainBench(t, 10, pods[0], pods[1], pods[2])
	b.runCycles(3)
	b.wantPullers("with a sibling on b", "c")
}

func TestAFailingPullStopsADrainOnlyUntilItsDeadline(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{evictedPod(db, 0)}
	b := drainBench(t, 10, db, pods[0])
	b.runCycles(3)
	b.kubelet("b", "failed to resolve image: docker.io/acme/web:v1: not found")
	b.wantStates("after the failure", pods, failing)
	if said := b.newEventsAbout(reasonReplacementFailing); len(said) != 1 || !strings.Contains(said[0], "drain of node a waits, because node b cannot pull") {
		t.Errorf("Events: %q", said)
	}
	if shop.Scrape(b.metrics)["pullpace_drain_replacement_failing{kind=StatefulSet,namespace=shop,node=a,workload=db}"] != 1 {
		t.Error("the metric of the alert is not set")
	}
	rewrite(b, shop.Policy(), func(p *v1alpha1.PacePolicy) {
		p.Generation++
		p.Spec.PullFirst.MaxDrainHold = &metav1.Duration{Duration: time.Hour}
	})
	b.mustTake(30 * time.Minute)
	b.runCycles(3)
	b.wantStates("after the limit was raised", pods, failing)
	if until := gate.HoldUntil(b.current(pods[0])); !until.Equal(shop.Start.Add(time.Hour)) {
		t.Errorf("the pod says that its hold ends at %v", until)
	}
	b.mustTake(30 * time.Minute)
	b.runCycles(3)
	b.wantReleased("after the deadline", pods[0], "HoldExpired")
	b.wantPullers("after the deadline")
}

// A PodDisruptionBudget refuses each eviction here, so the pod stays while the nodes around it change.
func TestAReleasedEvictionFollowsTheNodesThatHaveCapacity(t *testing.T) {
	t.Parallel()
	pods := []*corev1.Pod{evictedPod(shop.StatefulSet(), 0)}
	b := drainBench(t, 10, pods[0])
	b.runCycles(3)
	b.kubelet("b", "")
	b.cordon("b", true)
	b.wantStates("after the prepared node was cordoned", pods, pulling)
	b.wantPullers("after the prepared node was cordoned", "c")
	b.cordon("c", true)
	b.wantReleased("without room", pods[0], string(pullfirst.NoCapacity))
	b.wantPullers("without room")
	b.cordon("c", false)
	b.wantStates("with room again", pods, pulling)
}

func TestANewLeaderKeepsTheNodeOfAHeldEviction(t *testing.T) {
	t.Parallel()
	pod := evictedPod(shop.StatefulSet(), 0)
	first := drainBench(t, 10, pod)
	first.cordon("b", true)
	first.wantPullers("under the first leader", "c")
	stored := []client.Object{first.current(pod), first.pullers()[0]}
	for _, object := range stored {
		object.SetResourceVersion("")
	}
	b := drainBench(t, 10, stored...)
	b.runCycles(3)
	b.wantPullers("under the next leader", "c")
	b.kubelet("c", "")
	b.wantReleased("after the pull", pod, "Warm")
}

func TestExpediteEndsTheHoldOfAnEviction(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := evictedPod(db, 0)
	b := drainBench(t, 10, db, pod)
	b.runCycles(3)
	rewrite(b, db, func(s *appsv1.StatefulSet) {
		s.Annotations = map[string]string{v1alpha1.AnnotationOverride: v1alpha1.Order{At: b.clock.Now(), Now: true, Reason: "test"}.String()}
	})
	b.wantReleased("after the order", pod, "Override")
}

// requestBench is a drainBench with the default policy. `kubectl pace drain` has asked for the pods of node a.
func requestBench(t *testing.T, objects ...client.Object) *bench {
	t.Helper()
	drained := readyNode("a")
	gate.Cordon(drained)
	gate.RequestPreparation(drained, shop.Start)
	return benchWithPullers(t, nil, append(objects, shop.Namespace(nil), shop.Policy(), hourlyBudget(10), drained, readyNode("b"), readyNode("c"))...)
}

func TestARequestOnANodePreparesItsPodsWithoutTheSetting(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	db.Annotations = map[string]string{v1alpha1.AnnotationPullFirst: "Never"}
	pods := []*corev1.Pod{shop.OutdatedPod(shop.ReplicaSet("v1", 1), 0, "a"), shop.OutdatedPod(db, 0, "a"), shop.OutdatedPod(shop.DaemonSet(), 0, "a")}
	b := requestBench(t, db, pods[0], pods[1], pods[2])
	b.runCycles(6)
	b.wantStates("after the request", pods, pulling, "", "")
	b.wantPullers("after the request", "b")
	b.kubelet("b", "")
	b.mustTake(2 * time.Hour) // a Job on the node may take that long
	b.runCycles(3)
	b.wantReleased("long after the pull", pods[0], "Warm")
	rewrite(b, readyNode("a"), gate.KeepNode)
	b.wantStates("after the drain was cancelled", pods, "", "", "")
}

func TestARequestOutlastsMaxDrainHoldAndEndsAfterADay(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{shop.OutdatedPod(db, 0, "a")}
	b := requestBench(t, db, pods[0])
	b.runCycles(6)
	b.kubelet("b", "failed to resolve image: docker.io/acme/web:v1: not found")
	if said := b.newEventsAbout(reasonReplacementFailing); len(said) != 1 || !strings.Contains(said[0], "does not drain node a, because node b cannot pull") {
		t.Errorf("Events: %q", said)
	}
	b.mustTake(pullfirst.RequestLasts - time.Hour)
	b.runCycles(3)
	if mark, _ := gate.DeletionOf(b.current(pods[0])); mark.State != failing || mark.Failure.Class != "NotFound" {
		t.Fatalf("after 23 hours the mark is %v, want it to say that the image is not found", mark)
	}
	b.mustTake(time.Hour)
	b.runCycles(3)
	b.wantStates("after a day", pods, "")
	b.wantPullers("after a day")
}
