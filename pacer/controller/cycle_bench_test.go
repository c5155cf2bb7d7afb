package controller

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/readings"
	"github.com/pullpace/pace/pacer/controller/tape"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/shop"
)

// BenchmarkCycleWithWaitingWorkloads measures one whole cycle with default settings, from observing to the heartbeat, while
// Deployments wait for an exhausted quota. Turns are one second apart, so each bears its share of the periodic work.
func BenchmarkCycleWithWaitingWorkloads(b *testing.B) {
	for _, workloads := range []int{200, 2000} {
		b.Run(fmt.Sprint(workloads), func(b *testing.B) {
			ctx := log.IntoContext(b.Context(), logr.Discard())
			cluster := newWaitingCluster(ctx, b, workloads)
			b.ReportAllocs()
			for b.Loop() {
				if cluster.clock.Since(shop.Start) > 50*time.Minute { // the holds expire after an hour
					b.StopTimer()
					cluster = newWaitingCluster(ctx, b, workloads)
					b.StartTimer()
				}
				cluster.take(ctx, b)
			}
			// The quota of 10 pulls starts a few workloads.
			held := shop.Scrape(cluster.metrics)["pullpace_held_pods{class=rollout,reason=WaitingForBudget}"]
			if want := (workloads - 10) * podsPerWaitingWorkload; int(held) < want {
				b.Fatalf("%v pods wait for quota, want at least %d", held, want)
			}
		})
	}
}

const podsPerWaitingWorkload = 4

// waitingCluster is a leader in a cluster of 50 nodes, in which many Deployments wait.
type waitingCluster struct {
	cycle   *cycle
	clock   *clocktesting.FakeClock
	metrics *prometheus.Registry
}

// newWaitingCluster returns a cluster in which the quota is spent and every hold has been explained.
func newWaitingCluster(ctx context.Context, b *testing.B, workloads int) *waitingCluster {
	b.Helper()
	budget := shop.Budget(10)
	budget.Spec.Limit.Window.Duration = 6 * time.Hour
	objects := []client.Object{shop.Policy(), budget}
	for i := range 50 {
		objects = append(objects, readyNode(fmt.Sprint("n", i)))
	}
	for i := range workloads {
		objects = append(objects, waitingWorkload(i)...)
	}

	cluster := &waitingCluster{clock: clocktesting.NewFakeClock(shop.Start), metrics: prometheus.NewRegistry()}
	c := cluster.apiServer(objects)
	cluster.cycle = newCycle(cycleConfig{
		Options: Options{Namespace: v1alpha1.Namespace, Identity: "bench"},
		client:  c,
		live:    c,
		clock:   cluster.clock,
		events:  &events.FakeRecorder{},
		metrics: metrics.New(cluster.metrics),
		engine:  tape.NewEngine(engine.Config{}, "bench", nil),
		registries: func(context.Context, *v1alpha1.PullBudget) (readings.Asker, error) {
			return &fakeRegistry{manifests: 1}, nil
		},
		logins:     func(context.Context, string) ([]string, error) { return nil, nil },
		autoscaler: func() bool { return false },
	})
	cluster.cycle.permissions.client = allowing{c}
	for _, object := range objects {
		cluster.cycle.feed.put(object, false)
	}
	if err := cluster.cycle.begin(ctx); err != nil {
		b.Fatal(err)
	}
	cluster.cycle.objects.tracker.NewImages() // the prober would look them up at its own pace, in real time
	for range 20 {
		cluster.take(ctx, b)
		cluster.cycle.explainer.Flush(ctx)
	}
	return cluster
}

// apiServer returns a client that reads from a map, as a cache does, and shows each patched object to the next cycle. The
// fake client encodes every object that it handles, which would take longer than the cycle.
func (w *waitingCluster) apiServer(objects []client.Object) client.Client {
	deployments := map[client.ObjectKey]*appsv1.Deployment{}
	for _, object := range objects {
		if deployment, ok := object.(*appsv1.Deployment); ok {
			deployments[client.ObjectKeyFromObject(deployment)] = deployment
		}
	}
	return shop.Cluster().WithInterceptorFuncs(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
			if deployment, ok := into.(*appsv1.Deployment); ok && deployments[key] != nil {
				deployments[key].DeepCopyInto(deployment)
				return nil
			}
			return c.Get(ctx, key, into, opts...)
		},
		Patch: func(_ context.Context, _ client.WithWatch, object client.Object, _ client.Patch, _ ...client.PatchOption) error {
			switch object.(type) {
			case *corev1.Pod, *appsv1.Deployment:
				w.cycle.feed.put(object, false)
			}
			return nil
		},
		SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
			return nil
		},
	}).Build()
}

func (w *waitingCluster) take(ctx context.Context, b *testing.B) {
	w.clock.Step(time.Second)
	if _, err := w.cycle.run(ctx); err != nil {
		b.Fatal(err)
	}
}

// waitingWorkload returns a Deployment with an image of its own, its ReplicaSet and its held pods. Ten workloads share a
// namespace, which is returned with the first of them.
func waitingWorkload(i int) []client.Object {
	name := fmt.Sprint("web", i)
	namespace := shop.Namespace(nil)
	namespace.Name = fmt.Sprint("shop-", i/10)
	image := "acme/" + name + ":1"

	deployment := shop.HeldDeployment()
	deployment.Namespace = namespace.Name
	deployment.Name = name
	deployment.UID = types.UID(name)
	deployment.Spec.Replicas = new(int32(podsPerWaitingWorkload))
	deployment.Spec.Template.Spec.Containers[0].Image = image

	set := shop.ReplicaSet("v1", 1)
	set.Namespace = namespace.Name
	set.Name = name + "-v1"
	set.UID = types.UID(set.Name)
	set.OwnerReferences[0].Name = name
	set.OwnerReferences[0].UID = deployment.UID
	set.Spec.Replicas = deployment.Spec.Replicas
	set.Spec.Template.Spec.Containers[0].Image = image

	objects := []client.Object{deployment, set}
	if i%10 == 0 {
		objects = append(objects, namespace)
	}
	for j := range podsPerWaitingWorkload {
		pod := shop.Pod(j)
		pod.Namespace = namespace.Name
		pod.Name = fmt.Sprint(set.Name, "-", j)
		pod.UID = types.UID(pod.Name)
		pod.OwnerReferences[0].Name = set.Name
		pod.OwnerReferences[0].UID = set.UID
		pod.Spec.Containers[0].Image = image
		objects = append(objects, pod)
	}
	return objects
}
