package recreate

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// A bench has a Recreate Deployment that ran v1, then v0, then v1 again, and now wants v2. Both pods of v1 are kept.
type bench struct {
	t      *testing.T
	client client.WithWatch
	sets   *ReplicaSets
	web    *appsv1.Deployment
	old    *appsv1.ReplicaSet
	pods   []*corev1.Pod
}

func newBench(t *testing.T) *bench {
	b := &bench{t: t}
	b.web, _ = shop.Replacing(shop.Recreate)
	b.old = shop.ReplicaSet("v1", 3)
	b.old.CreationTimestamp = metav1.NewTime(shop.Start.Add(-2 * time.Hour))
	rolledBack := shop.ReplicaSet("v0", 2)
	rolledBack.CreationTimestamp = metav1.NewTime(shop.Start.Add(-time.Hour))
	objects := []client.Object{b.web, b.old, rolledBack}
	for i := range 2 {
		p := shop.OutdatedPod(b.old, i, "a")
		gate.Keep(p, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start, State: v1alpha1.DeletionFailing}, shop.Start, "Failing: -")
		b.pods = append(b.pods, p)
		objects = append(objects, p)
	}
	b.client = shop.Cluster(objects...).Build()
	b.sets = &ReplicaSets{Cached: b.client, Live: b.client, Writer: b.client}
	return b
}

func (b *bench) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *bench) list() []appsv1.ReplicaSet {
	b.t.Helper()
	var sets appsv1.ReplicaSetList
	b.must(b.client.List(b.t.Context(), &sets))
	return sets.Items
}

func (b *bench) prepare() error { return b.sets.Prepare(b.t.Context(), b.web, b.list()) }

func (b *bench) reconcile() {
	b.t.Helper()
	_, err := b.sets.Reconcile(b.t.Context(), client.ObjectKeyFromObject(b.web))
	b.must(err)
}

// wantAwaited checks how many pods the ReplicaSet of each tag awaits, and that there is no other ReplicaSet.
func (b *bench) wantAwaited(want map[string]int) {
	b.t.Helper()
	got := map[string]int{}
	sets := b.list()
	for _, set := range sets {
		for tag := range want {
			if workload.SameTemplate(shop.Deployment(shop.Tag(tag)), &set.Spec.Template) && metav1.IsControlledBy(&set, b.web) {
				got[tag] = gate.AwaitedPods(&set).Len()
			}
		}
	}
	if !maps.Equal(got, want) || len(sets) != len(want) {
		b.t.Errorf("%d ReplicaSets await %v, want %v", len(sets), got, want)
	}
}

func TestAHoldHasItsReplicaSetAndAllEmptyOnesAwaitTheOldPods(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(*bench){
		"from its start":   func(b *bench) { b.must(b.prepare()) },
		"after an upgrade": (*bench).reconcile,
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			begin(b)
			b.wantAwaited(map[string]int{"v0": 2, "v1": 0, "v2": 2})
			b.sets.Writer = nil // nothing is left to write
			begin(b)
		})
	}
}

func TestTheReplicaSetKeepsFieldsThatPaceDoesNotKnow(t *testing.T) {
	t.Parallel()
	field := []string{"spec", "template", "spec", "fromTheFuture"}
	var created *unstructured.Unstructured
	b := newBench(t)
	newer := interceptor.NewClient(b.client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			return errors.Join(c.Get(ctx, key, o), unstructured.SetNestedField(o.(*unstructured.Unstructured).Object, true, field...))
		},
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			created = o.(*unstructured.Unstructured)
			return nil
		},
	})
	b.sets.Live = newer
	b.sets.Writer = newer
	b.must(b.prepare())
	if _, found, _ := unstructured.NestedBool(created.Object, field...); !found {
		t.Errorf("created %v", created.Object)
	}
}

func TestAnEditDuringAPauseStartsNoVersionThatWasRolledBack(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.web.Spec.Paused = true
	b.must(b.client.Update(t.Context(), b.web))
	b.reconcile() // Kubernetes would scale up v0, which was created last
	b.wantAwaited(map[string]int{"v0": 2, "v1": 0, "v2": 2})
}

func TestAnEditDuringAPauseGetsNoReplicaSet(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	held := shop.ReplicaSet("v2", 4)
	held.CreationTimestamp = metav1.NewTime(shop.Start)
	b.must(b.client.Create(t.Context(), held))
	b.web.Spec.Paused = true
	shop.Tag("v3")(b.web)
	b.must(b.client.Update(t.Context(), b.web))
	b.reconcile()
	b.wantAwaited(map[string]int{"v0": 2, "v1": 0, "v2": 2})
}

func TestNoHoldBeginsOnceAPauseHasStartedAnotherVersion(t *testing.T) {
	t.Parallel()
	for _, seenInTime := range []bool{true, false} {
		b := newBench(t)
		sets := b.list()
		started := sets[0].DeepCopy() // v0
		shop.Serving(started)
		b.must(b.client.Update(t.Context(), started))
		if seenInTime {
			b.web.Spec.Paused = true
			sets = b.list()
		}
		if err := b.sets.Prepare(t.Context(), b.web, sets); !errors.Is(err, ErrStarted) {
			t.Errorf("seen in time: %t, error %v", seenInTime, err)
		}
	}
}

func TestReplicaSetsAwaitOnlyPodsThatAreInTheWay(t *testing.T) {
	t.Parallel()
	eachPod := func(b *bench, edit func(*corev1.Pod), isStatus bool) {
		for _, p := range b.pods {
			b.must(b.client.Get(b.t.Context(), client.ObjectKeyFromObject(p), p))
			if edit(p); isStatus {
				b.must(b.client.Status().Update(b.t.Context(), p))
			} else {
				b.must(b.client.Update(b.t.Context(), p))
			}
		}
	}
	for name, tc := range map[string]struct {
		happen  func(*bench)
		awaited int
	}{
		"the hold has ended": {func(b *bench) { eachPod(b, func(p *corev1.Pod) { gate.Unkeep(p) }, false) }, 2},
		"they have failed":   {happen: func(b *bench) { eachPod(b, func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }, true) }},
		"an undo wants them": {happen: func(b *bench) {
			shop.Serving(b.old)
			b.must(b.client.Update(b.t.Context(), b.old))
		}},
		"the strategy has changed": {happen: func(b *bench) {
			b.web.Spec.Strategy = shop.Deployment().Spec.Strategy
			b.must(b.client.Update(b.t.Context(), b.web))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.must(b.prepare())
			tc.happen(b)
			b.reconcile()
			b.wantAwaited(map[string]int{"v0": tc.awaited, "v1": 0, "v2": tc.awaited})
		})
	}
}
