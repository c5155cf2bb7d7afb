package controller

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

const (
	queued      = v1alpha1.DeletionQueued
	pulling     = v1alpha1.DeletionPulling
	failing     = v1alpha1.DeletionFailing
	released    = v1alpha1.DeletionReleased
	pulledAhead = v1alpha1.DeletionPulled

	noSuchTag = `failed to resolve image: docker.io/acme/web:v2: not found`
)

// keptPod returns a pod as the webhook leaves it when it denies its deletion for two hours.
func keptPod(object, owner client.Object, i int, node string) *corev1.Pod {
	pod := shop.OutdatedPod(owner, i, node)
	template, _ := workload.TemplateOf(object)
	gate.Keep(pod, v1alpha1.DeletionMark{Revision: inspect.Digest(template), Since: shop.Start, State: queued}, shop.Start.Add(2*time.Hour), "Queued: -")
	return pod
}

// pullFirstBench is a cluster of the nodes a, b and c with a quota of that many pulls an hour.
func pullFirstBench(t *testing.T, pulls int64, reject error, objects ...client.Object) *bench {
	t.Helper()
	return benchWithPullers(t, reject, append(objects, shop.Namespace(nil), shop.PullFirstPolicy(v1alpha1.PullFirstWhenAtRisk), hourlyBudget(pulls),
		readyNode("a"), readyNode("b"), readyNode("c"))...)
}

// benchWithPullers is a cluster whose API server gives pre-pull pods their UIDs or rejects them, and whose watches report deletions.
func benchWithPullers(t *testing.T, reject error, objects ...client.Object) *bench {
	t.Helper()
	var b *bench
	var created atomic.Int32
	funcs := interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			if pod, isPod := o.(*corev1.Pod); isPod && inspect.PullsFirst(pod) {
				if reject != nil {
					return reject
				}
				pod.UID = types.UID(fmt.Sprint("created-", created.Add(1)))
				pod.CreationTimestamp = metav1.NewTime(b.clock.Now())
			}
			return c.Create(ctx, o, options...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			b.cycle.feed.put(b.cached(o.DeepCopyObject().(client.Object)), true)
			return c.Delete(ctx, o, options...)
		},
	}
	b = makeBench(t, funcs, objects...)
	return b
}

func (b *bench) current(pod *corev1.Pod) *corev1.Pod {
	b.t.Helper()
	var out corev1.Pod
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(pod), &out); err != nil {
		b.t.Fatal(err)
	}
	return &out
}

// wantStates checks the marks of pods. An empty state means that the pod has none.
func (b *bench) wantStates(when string, pods []*corev1.Pod, want ...v1alpha1.DeletionState) {
	b.t.Helper()
	var got []v1alpha1.DeletionState
	for _, pod := range pods {
		pod = b.current(pod)
		mark, _ := gate.DeletionOf(pod)
		got = append(got, mark.State)
		if held := mark.State != "" && mark.State != released && mark.State != pulledAhead; gate.Kept(pod) != held {
			b.t.Errorf("%s: %s in state %q has the labels %v", when, pod.Name, mark.State, pod.Labels)
		}
	}
	if !slices.Equal(got, want) {
		b.t.Fatalf("%s: states %q, want %q", when, got, want)
	}
}

func (b *bench) pullers() (pods []*corev1.Pod) {
	for _, object := range b.list(&corev1.Pod{}) {
		if pod := object.(*corev1.Pod); inspect.PullsFirst(pod) {
			pods = append(pods, pod)
		}
	}
	return pods
}

func (b *bench) wantPullers(when string, nodes ...string) {
	b.t.Helper()
	var got []string
	for _, pod := range b.pullers() {
		got = append(got, pod.Spec.NodeName)
	}
	slices.Sort(got)
	if !slices.Equal(got, nodes) {
		b.t.Fatalf("%s: pre-pull pods on %q, want %q", when, got, nodes)
	}
}

// kubelet reports how the pull on a node has ended: with an error message, or else with the image. Then some turns pass.
func (b *bench) kubelet(node, failure string) {
	b.t.Helper()
	for _, pod := range b.pullers() {
		if pod.Spec.NodeName != node {
			continue
		}
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: failure}}
		if failure == "" {
			state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "StartError", ExitCode: 128}}
			pod.Status.Phase = corev1.PodFailed
		}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "image-0", State: state}}
		if err := b.client.Status().Update(b.t.Context(), pod); err != nil {
			b.t.Fatal(err)
		}
	}
	b.see()
	b.runCycles(3)
}

// rewrite changes an object, and then some turns pass.
func rewrite[P client.Object](b *bench, object P, edit func(P)) {
	b.t.Helper()
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
		b.t.Fatal(err)
	}
	edit(object)
	if err := b.client.Update(b.t.Context(), object); err != nil {
		b.t.Fatal(err)
	}
	b.see()
	b.runCycles(3)
}

func (b *bench) deletePod(pod *corev1.Pod) {
	b.t.Helper()
	if err := b.client.Delete(b.t.Context(), b.current(pod)); err != nil {
		b.t.Fatal(err)
	}
}

// gatedReplacement returns a new pod as it leaves the webhook.
func gatedReplacement(owner client.Object, i int) *corev1.Pod {
	pod := shop.OutdatedPod(owner, i, "")
	pod.UID += "-new"
	pod.CreationTimestamp = metav1.NewTime(shop.Start)
	pod.Spec.Containers[0].Image = "acme/web:v2"
	pod.Status = corev1.PodStatus{}
	for label := range pod.Labels {
		pod.Labels[label] = "v2"
	}
	gate.Hold(pod, shop.Start, 2*time.Hour)
	return pod
}

func threeKeptAgents() (*appsv1.DaemonSet, []*corev1.Pod, []client.Object) {
	agent := shop.DaemonSet()
	agent.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(3))
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a"), keptPod(agent, agent, 1, "b"), keptPod(agent, agent, 2, "c")}
	return agent, pods, []client.Object{agent, pods[0], pods[1], pods[2]}
}

func TestADeletionPassesOnceItsNodeHasPulledAndTheReplacementGoesThere(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.runCycles(3)
	b.wantPullers("with quota", "c")
	b.wantStates("with quota", pods, pulling)
	b.kubelet("c", "")
	b.wantStates("after the pull", pods, released)
	b.wantPullers("after the pull")

	b.deletePod(pods[0])
	next := gatedReplacement(db, 2)
	b.createPods(next)
	b.runCycles(2)
	if next = b.current(next); gate.Gated(next) || next.Status.NominatedNodeName != "c" {
		t.Errorf("the replacement: gated %v, nominated for %q, want node c", gate.Gated(next), next.Status.NominatedNodeName)
	}
	// The stand-in, the pre-pull pod and the replacement share one pull.
	var budget v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		t.Fatal(err)
	}
	if free := budget.Status.Accounts[0].Available[0].Units; free != 9 {
		t.Errorf("%d of 10 pulls are left, want 9", free)
	}
}

func TestADaemonSetIsPulledAsTheQuotaAllowsAndListedUnderItsName(t *testing.T) {
	t.Parallel()
	_, pods, objects := threeKeptAgents()
	b := pullFirstBench(t, 2, nil, objects...)
	b.runCycles(4)
	b.wantPullers("with two pulls", "a", "b")
	b.wantStates("with two pulls", pods, pulling, pulling, queued)
	if shop.Scrape(b.metrics)["pullpace_workload_rollout_held{kind=DaemonSet,namespace=shop,workload=agent}"] != 1 {
		t.Error("the metric that inhibits KubeDaemonSetRolloutStuck is not set")
	}
	if holds := b.storedHolds(); holds == nil || holds.Entries[0].Pods != 1 || holds.Entries[0].Workloads[0] != "DaemonSet/shop/agent" {
		t.Errorf("holds in the PullBudget: %+v", holds)
	}
	b.kubelet("a", "")
	b.wantStates("after one pull", pods, released, pulling, queued)

	// The DaemonSet's controller picks its pods at random, so one wake-up is not enough.
	before := b.current(pods[0]).ResourceVersion
	b.runCycles(3)
	if b.current(pods[0]).ResourceVersion == before {
		t.Error("the DaemonSet is not woken again")
	}
}

func TestAFailingPullKeepsThePodsBeyondTheDeadlineUntilARollback(t *testing.T) {
	t.Parallel()
	agent, pods, objects := threeKeptAgents()
	agent.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(1))
	b := pullFirstBench(t, 10, nil, objects...)
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	b.wantStates("after the failure, with one pod replaced at a time", pods, failing, queued, queued)
	if said := b.newEventsAbout(reasonReplacementFailing); len(said) != 1 || !strings.Contains(said[0], "node a cannot pull docker.io/acme/web:v2") {
		t.Errorf("Events: %q", said)
	}
	b.mustTake(3 * time.Hour)
	b.runCycles(3)
	b.wantStates("after the deadline", pods, failing, failing, failing)
	b.wantPullers("after the deadline", "a")
	if shop.Scrape(b.metrics)["pullpace_workload_replacement_failing{kind=DaemonSet,namespace=shop,workload=agent}"] != 1 {
		t.Error("the metric of the alert is not set")
	}
	rewrite(b, agent, func(d *appsv1.DaemonSet) { d.Spec.Template.Spec.Containers[0].Image = "acme/web:v1" })
	b.wantStates("after the rollback", pods, failing, failing, failing)
	b.wantPullers("after the rollback")
	agent.Status.ObservedGeneration = agent.Generation
	if err := b.client.Status().Update(t.Context(), agent); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.runCycles(3)
	b.wantStates("when the DaemonSet's controller has seen the rollback", pods, "", "", "")
}

func TestAHoldForQuotaEndsAtItsDeadline(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 1, nil, db, pods[0])
	b.runCycles(3)
	b.kubelet("c", limitMet)
	b.mustTake(time.Hour)
	b.wantStates("before the deadline", pods, pulling)
	b.mustTake(time.Hour)
	b.wantStates("at the deadline", pods, released)
	if mark, _ := gate.DeletionOf(b.current(pods[0])); mark.Reason != string(core.HoldExpired) {
		t.Errorf("released as %s", mark.Reason)
	}
}

func TestWithoutAPrePullHoldsRestOnTheQuota(t *testing.T) {
	t.Parallel()
	_, pods, objects := threeKeptAgents()
	b := pullFirstBench(t, 1, apierrors.NewForbidden(corev1.Resource("pods"), "", fmt.Errorf("exceeded quota")), objects...)
	b.runCycles(5)
	// The one unit stays reserved for the first replacement, although nothing has pulled yet.
	b.wantStates("with one pull", pods, released, queued, queued)
	b.mustTake(2 * time.Hour)
	b.runCycles(3)
	for _, pod := range pods {
		if gate.Kept(b.current(pod)) {
			t.Errorf("%s is kept after its deadline", pod.Name)
		}
	}
	if b.cycle.suspensions.has("shop") {
		t.Error("a rejected pre-pull pod has suspended the holds of its namespace")
	}
}

// CRI-O charges each replacement again. Another node has pulled the new image, and the three old pods have used 3 of 10 pulls.
func TestOnCRIOADeletionPassesOnItsQuotaUnlessItsImageIsInDoubt(t *testing.T) {
	t.Parallel()
	for risk, want := range map[pullfirst.Risk]v1alpha1.DeletionState{pullfirst.QuotaShort: released, pullfirst.ImageMissing: pulling} {
		agent, _, _ := threeKeptAgents()
		container := &agent.Spec.Template.Spec.Containers[0]
		container.ImagePullPolicy = corev1.PullAlways
		other := readyNode("d")
		other.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/" + container.Image}}}
		b := pullFirstBench(t, 10, nil, agent, other)
		var pods []*corev1.Pod
		for i, name := range []string{"a", "b", "c"} {
			node := readyNode(name)
			if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(node), node); err != nil {
				t.Fatal(err)
			}
			node.Status.NodeInfo.ContainerRuntimeVersion = "cri-o://1.34.0"
			if err := b.client.Status().Update(t.Context(), node); err != nil {
				t.Fatal(err)
			}
			pod := keptPod(agent, agent, i, name)
			mark, _ := gate.DeletionOf(pod)
			mark.Risk = string(pullfirst.OthersHeld)
			if i == 0 {
				mark.Risk = string(risk)
			}
			gate.Keep(pod, mark, gate.HoldUntil(pod), "Queued: -")
			pods = append(pods, pod)
		}
		b.createPods(pods...)
		b.see()
		b.runCycles(5)
		b.wantStates(string(risk), pods, want, want, want)
	}
}

// The engine lets one pull try when others have emptied an account at once, because the registry may be wrong.
func TestOnlyAPrePullTriesAnAccountThatIsReportedAsEmpty(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		reject error
		want   v1alpha1.DeletionState
	}{
		"with a pre-pull": {nil, pulling},
		"without":         {apierrors.NewForbidden(corev1.Resource("pods"), "", fmt.Errorf("exceeded quota")), queued},
	} {
		db := shop.StatefulSet()
		pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
		b := pullFirstBench(t, 10, tc.reject, db)
		rewrite(b, shop.Budget(0), func(budget *v1alpha1.PullBudget) {
			budget.Spec.Limit = nil
			budget.Generation++
		})
		probeFor := func(remaining core.Units, cycles int) {
			for range cycles {
				b.setRemaining(remaining)
				b.mustTake(settled)
			}
		}
		probeFor(10, 3)
		b.mustTake(time.Hour) // soon after a start, the pulls of an earlier leader would explain the empty account
		probeFor(10, 3)
		b.mustTake(time.Minute) // the next probe of an idle account is minutes away
		b.setRemaining(0)
		b.createPods(pods[0])
		b.runCycles(3)
		b.wantStates(name+", on a probe result from before the hold", pods, queued)
		probeFor(0, 10)
		b.wantStates(name, pods, tc.want)
		if tc.reject != nil {
			probeFor(10, 10)
			b.wantStates("when the quota is back", pods, released)
		}
	}
}

func TestARecreateDeploymentLosesItsPodsTogether(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Recreate)
	pods := []*corev1.Pod{keptPod(web, old, 0, "a"), keptPod(web, old, 1, "c")}
	b := pullFirstBench(t, 10, nil, web, old, pods[0], pods[1])
	b.runCycles(3)
	b.kubelet("a", "")
	b.wantStates("after one pull", pods, pulling, pulling)
	b.kubelet("c", "")
	b.wantStates("after both pulls", pods, released, released)

	b.deletePod(pods[0])
	b.deletePod(pods[1])
	set := shop.ReplicaSet("v2", 2)
	next := []*corev1.Pod{gatedReplacement(set, 0), gatedReplacement(set, 1)}
	b.create(set, next[0], next[1])
	b.runCycles(2)
	nodes := []string{b.current(next[0]).Status.NominatedNodeName, b.current(next[1]).Status.NominatedNodeName}
	if !slices.Equal(nodes, []string{"a", "c"}) {
		t.Errorf("the replacements are nominated for %q, want a and c", nodes)
	}
}

func TestAfterARollbackAPodIsKeptUntilItsReplicaSetWantsIt(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*bench, *appsv1.ReplicaSet){
		"it is scaled up": func(b *bench, old *appsv1.ReplicaSet) {
			rewrite(b, old, func(set *appsv1.ReplicaSet) { set.Spec.Replicas = new(int32(2)) })
		},
		"it never is": func(b *bench, _ *appsv1.ReplicaSet) { b.mustTake(30 * time.Second) },
	} {
		web, old := shop.Replacing(shop.Surge(0))
		pods := []*corev1.Pod{keptPod(web, old, 0, "a"), keptPod(web, old, 1, "c")}
		b := pullFirstBench(t, 10, nil, web, old, pods[0], pods[1])
		b.runCycles(3)
		rewrite(b, web, shop.Tag("v1"))
		b.wantStates("after the rollback", pods, pulling, pulling)
		b.wantPullers("after the rollback")
		end(b, old)
		b.wantStates(name, pods, "", "")
	}
}

func TestWithoutSurgeANewPodStartsOnlyAfterTheOldOneIsDeleted(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Surge(0))
	old.Spec.Replicas = new(int32(1))
	set := shop.ReplicaSet("v2", 2)
	next := gatedReplacement(set, 0)
	pod := shop.OutdatedPod(old, 0, "b")
	b := pullFirstBench(t, 10, nil, web, old, set, pod, shop.OutdatedPod(old, 1, "a"), next)
	b.runCycles(3)
	if !gate.Gated(b.current(next)) {
		t.Fatal("the new pod starts before the webhook has judged the deletion")
	}
	rewrite(b, pod, func(p *corev1.Pod) {
		kept := keptPod(web, old, 0, "b")
		p.Labels = kept.Labels
		p.Annotations = kept.Annotations
	})
	b.mustTake(time.Minute)
	b.kubelet("b", "")
	b.wantStates("after the pull", []*corev1.Pod{pod}, released)
	if !gate.Gated(b.current(next)) {
		t.Fatal("the new pod starts beside the old one")
	}
	b.deletePod(pod)
	b.runCycles(2)
	if next = b.current(next); gate.Gated(next) || next.Status.NominatedNodeName != "b" {
		t.Errorf("the new pod: gated %v, nominated for %q, want node b", gate.Gated(next), next.Status.NominatedNodeName)
	}
}

func TestTheImagesArePulledElsewhereIfThePodsNodeIsCordoned(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	b := pullFirstBench(t, 10, nil, db)
	for _, name := range []string{"a", "c"} {
		rewrite(b, shop.Node(name), func(n *corev1.Node) { n.Spec.Unschedulable = true })
	}
	b.createPods(keptPod(db, db, 2, "c"))
	b.runCycles(3)
	b.wantPullers("with a and c cordoned", "b")
}

func TestHeldDeletionsObeyOrders(t *testing.T) {
	t.Parallel()
	order := v1alpha1.Order{By: "alice", Reason: "incident", At: shop.Start}
	agent, pods, objects := threeKeptAgents()
	agent.Annotations[v1alpha1.AnnotationPaused] = order.String()
	b := pullFirstBench(t, 10, nil, objects[:3]...)
	b.runCycles(3)
	b.wantPullers("paused")
	b.wantStates("paused", pods[:2], queued, queued)

	order.Now = true
	rewrite(b, agent, func(d *appsv1.DaemonSet) { d.Annotations[v1alpha1.AnnotationOverride] = order.String() })
	b.wantStates("expedited", pods[:2], released, released)
	// The order is for the whole rollout, although its controller asks for the last pod only later.
	mark, _ := gate.DeletionOf(pods[2])
	mark.Since = b.clock.Now()
	gate.Keep(pods[2], mark, mark.Since.Add(time.Hour), "")
	b.createPods(pods[2])
	b.runCycles(2)
	b.wantStates("later", pods, released, released, released)
	b.wantPullers("later")
}

func TestMarksAndPrePullPodsGoWhenPaceMayNoLongerHold(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*bench){
		"Shadow mode": func(b *bench) {
			rewrite(b, shop.Policy(), func(p *v1alpha1.PacePolicy) {
				p.Spec.Mode = v1alpha1.Shadow
				p.Generation++
			})
		},
		"opted out": func(b *bench) { rewrite(b, shop.Namespace(nil), func(n *corev1.Namespace) { n.Labels = nil }) },
		"annotated": func(b *bench) {
			rewrite(b, shop.DaemonSet(), func(d *appsv1.DaemonSet) { d.Annotations[v1alpha1.AnnotationPullFirst] = "Never" })
		},
	}
	for name, stop := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, pods, objects := threeKeptAgents()
			b := pullFirstBench(t, 1, nil, objects...)
			b.runCycles(3)
			b.wantPullers("before", "a")
			stop(b)
			b.wantStates("after", pods, "", "", "")
			b.wantPullers("after")
		})
	}
}

func TestANewLeaderGoesOnWithThePullsOfTheLast(t *testing.T) {
	t.Parallel()
	_, pods, objects := threeKeptAgents()
	b := pullFirstBench(t, 2, nil, objects...)
	b.runCycles(4)
	before := b.pullers()
	*b = *b.restart()
	b.runCycles(4)
	if after := b.pullers(); len(after) != 2 || after[0].UID != before[0].UID || after[1].UID != before[1].UID {
		t.Fatalf("there were 2 pre-pull pods, and now there are %d, or others", len(after))
	}
	b.kubelet("b", "")
	b.wantStates("after a pull", pods, pulling, released, queued)
}

func TestAPrePullPodThatNeverBeginsToPullDoesNotStopTheRollout(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.runCycles(3)
	b.mustTake(2 * time.Minute)
	b.runCycles(1) // for the answer of a probe
	b.wantStates("without a sign of the kubelet", pods, released)
}
