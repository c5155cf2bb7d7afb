package controller

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/shop"
)

// crowdedWeb returns a cluster where Pace put four pods on one node, and another node has their image.
func crowdedWeb(rebalance bool, ready int32, edit func(*corev1.Pod)) []client.Object {
	policy, set := shop.Policy(), shop.ReplicaSet("v1", 4)
	policy.Spec.Placement = &v1alpha1.Placement{Rebalance: rebalance}
	set.Spec.Replicas, set.Status.ReadyReplicas = new(int32(4)), ready
	objects := []client.Object{shop.Namespace(nil), policy, shop.Budget(100), set}
	for i := range 4 {
		objects = append(objects, shop.Pod(i, func(p *corev1.Pod) {
			gate.Release(p, gate.Letting{Mark: v1alpha1.ReleaseMark{Time: shop.Start}, Hostnames: []string{"n1"}})
			p.Spec.NodeName, p.Status.Phase = "n1", corev1.PodRunning
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		}, edit))
	}
	for _, name := range []string{"n1", "n2"} {
		n := readyNode(name)
		n.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:1"}}}
		objects = append(objects, n)
	}
	return objects
}

// Once the limit is far one pod moves, if
// all are ready and the policy says so.
func TestCrowdedPodsMoveOneByOne(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rebalance bool
		ready     int32
		left      int // how many of the pods stay
		rollsOut  bool
		obstacle  string
	}{
		"all are ready":            {true, 4, 3, false, ""},
		"one is not ready":         {true, 3, 4, false, "Unsettled"},
		"the policy does not want": {false, 4, 4, false, ""},
		"a rollout replaces them":  {true, 4, 4, true, "Unsettled"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := crowdedWeb(tc.rebalance, tc.ready, func(*corev1.Pod) {})
			if tc.rollsOut {
				objects = append(objects, shop.Deployment(shop.Tag("2")))
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			b.mustTake(settled)
			var pods corev1.PodList
			if err := b.client.List(t.Context(), &pods, client.InNamespace("shop")); err != nil {
				t.Fatal(err)
			}
			if len(pods.Items) != tc.left {
				t.Errorf("%d pods are left, want %d", len(pods.Items), tc.left)
			}
			if said := strings.Join(b.newEvents(), "\n"); strings.Contains(said, "Normal EvictedToRebalance ") != (tc.left < 4) {
				t.Errorf("said %q, want why a pod moves if one does", said)
			}
			if shown := shop.Scrape(b.metrics)["pullpace_crowded_workloads{}"]; shown != 1 {
				t.Errorf("the metric is %v, want 1", shown)
			}
			if shown := shop.Scrape(b.metrics)["pullpace_evictions_total{reason=EvictedToRebalance}"]; int(shown) != 4-tc.left {
				t.Errorf("%v evictions are counted, want %d", shown, 4-tc.left)
			}
			want := &v1alpha1.CrowdedStatus{Workloads: 1, Worst: []v1alpha1.CrowdedWorkload{
				{Workload: "Deployment/shop/web", Pods: 4, Fullest: 4, Nodes: 1, Spread: 2, Stays: !tc.rebalance, Obstacle: tc.obstacle},
			}}
			if diff := cmp.Diff(want, b.list(&v1alpha1.PullBudget{})[0].(*v1alpha1.PullBudget).Status.Crowded); diff != "" {
				t.Errorf("the status (-want +got):\n%s", diff)
			}
		})
	}
}

func TestProtectedPodsStayAndTheStatusSaysWhy(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, crowdedWeb(true, 4, func(p *corev1.Pod) {
		p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	})...)
	b.mustTake(settled)
	// Even if somebody chose such a pod, the evictor would spare it.
	b.turn.evictor.start(t.Context(), b.clock.Now(), b.pod(0), engine.Eviction{Pod: inspect.PodID(b.pod(0)), Reason: engine.EvictToRebalance})
	b.turn.evictor.running.Wait()
	if pods := b.list(&corev1.Pod{}); len(pods) != 4 {
		t.Errorf("%d pods are left, want all 4", len(pods))
	}
	crowded := b.list(&v1alpha1.PullBudget{})[0].(*v1alpha1.PullBudget).Status.Crowded
	if len(crowded.Worst) != 1 || !crowded.Worst[0].Protected || !crowded.Worst[0].Stays {
		t.Errorf("the status has %+v, want that the workload stays because it is protected", crowded)
	}
}

// The owner protects the pods after the controller's cache has seen them.
func TestAPodThatGetsProtectedAtTheLastMomentStays(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, crowdedWeb(true, 4, func(*corev1.Pod) {})...)
	for i := range 4 {
		p := b.pod(i)
		p.Annotations["karpenter.sh/do-not-disrupt"] = "true"
		if err := b.client.Update(t.Context(), p); err != nil {
			t.Fatal(err)
		}
	}
	b.mustTake(settled)
	if pods := b.list(&corev1.Pod{}); len(pods) != 4 {
		t.Errorf("%d pods are left, want all 4", len(pods))
	}
}

// The API server does not answer an eviction until the turn is over, as while client-go retries a 429.
func TestASlowEvictionDoesNotDelayTheTurn(t *testing.T) {
	t.Parallel()
	turnDone := make(chan struct{})
	var turnCameFirst, hasDeadline bool
	slow := interceptor.Funcs{SubResourceCreate: func(ctx context.Context, _ client.Client, _ string, _, _ client.Object, _ ...client.SubResourceCreateOption) error {
		_, hasDeadline = ctx.Deadline()
		select {
		case <-turnDone:
			turnCameFirst = true
		case <-time.After(time.Minute): // only ends the test if the turn waits for the eviction
		}
		return apierrors.NewTooManyRequests("the disruption budget is still being processed", 10)
	}}
	b := makeBench(t, slow, crowdedWeb(true, 4, func(*corev1.Pod) {})...)
	b.clock.Step(settled)
	if _, err := b.turn.take(t.Context()); err != nil {
		t.Fatal(err)
	}
	close(turnDone)
	b.turn.evictor.running.Wait()
	b.turn.prober.Wait()
	if !turnCameFirst || !hasDeadline {
		t.Errorf("the turn ended before the eviction: %t; the eviction has a deadline: %t; want both", turnCameFirst, hasDeadline)
	}
	if failed := shop.Scrape(b.metrics)["pullpace_eviction_errors_total{}"]; failed != 1 {
		t.Errorf("%v failed evictions are counted, want 1", failed)
	}
}

// The mark of a moving pod has its time, and no other pod inherits it.
func TestMarksOfMovingPods(t *testing.T) {
	t.Parallel()
	p := shop.Pod(1)
	gate.MarkMoving(p, shop.Start)
	if since := gate.MovingSince(p); !since.Equal(shop.Start.Truncate(time.Second)) {
		t.Errorf("moving since %v, want %v", since, shop.Start)
	}
	if gate.Anew(p); !gate.MovingSince(p).IsZero() {
		t.Error("a pod made from the manifest of another has its mark")
	}
}

// Each successor returns to the crowded node, and a new leader takes every turn.
func TestUselessRestartsEndAcrossChangesOfLeader(t *testing.T) {
	t.Parallel()
	d := shop.Deployment()
	d.Status.ObservedGeneration = d.Generation
	d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"}}
	b := makeBench(t, interceptor.Funcs{}, append(crowdedWeb(true, 4, func(*corev1.Pod) {}), d)...)
	template := b.pod(0)
	restarts := 0
	for range 5 {
		b = b.restart()
		b.mustTake(3 * time.Minute) // longer than the back-off
		if len(b.list(&corev1.Pod{})) == 4 {
			continue
		}
		restarts++
		successor := shop.Pod(10 + restarts)
		successor.Annotations = template.Annotations
		successor.Labels = template.Labels
		successor.Spec = template.Spec
		successor.Status = template.Status
		b.createPods(successor)
	}
	if crowded := b.hubStatus().Crowded.Worst[0]; restarts != 2 || crowded.Obstacle != "NoImprovement" || !crowded.Stays {
		t.Errorf("%d restarts and the status %+v, want 2 and that Pace has given up", restarts, crowded)
	}
	if said := strings.Join(b.newEvents(), "\n"); !strings.Contains(said, "Warning NotEvicted Pace does not restart pods") {
		t.Errorf("said %q, want why the pods stay", said)
	}
}

func TestNoPodIsEvictedBeforeThatIsOnRecord(t *testing.T) {
	t.Parallel()
	unwritable := interceptor.Funcs{SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
		return apierrors.NewServiceUnavailable("etcd has no leader")
	}}
	b := makeBench(t, unwritable, crowdedWeb(true, 4, func(*corev1.Pod) {})...)
	if err := b.take(settled); err == nil || !strings.Contains(err.Error(), "recording 1 evictions") {
		t.Errorf("the turn ended with %v, want that the eviction was not recorded", err)
	}
	if pods := b.list(&corev1.Pod{}); len(pods) != 4 {
		t.Errorf("%d pods are left, want all 4", len(pods))
	}
}
