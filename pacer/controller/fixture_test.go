package controller

import (
	"compress/gzip"
	"context"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/readings"
	"github.com/pullpace/pace/pacer/controller/tape"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

func foreignGate(p *corev1.Pod) {
	p.Spec.SchedulingGates = append(p.Spec.SchedulingGates, corev1.PodSchedulingGate{Name: "other.dev/gate"})
}

// bench runs a cycle on a cluster in memory, with a clock that the test moves.
type bench struct {
	t        *testing.T
	cycle    *cycle
	client   client.WithWatch
	clock    *clocktesting.FakeClock
	events   *events.FakeRecorder
	registry *fakeRegistry
	gate     *argo.Gate
	// rollouts has seen the same objects of Argo as the cycle.
	rollouts *argo.Watch
	trace    *tape.Tape
	metrics  *prometheus.Registry
	trimmer  *tracking.Trimmer
}

// missingImage is how a registry says that it has no such image.
var missingImage = registry.ErrNoImage

// fakeRegistry gives the same answer to every probe.
type fakeRegistry struct {
	answer    quota.Observation
	err       error
	manifests int
	missing   string // an image that it does not have
	// charges says that every HEAD takes a unit.
	charges       bool
	probes, looks int
}

func (f *fakeRegistry) Probe(context.Context, string) (quota.Observation, error) {
	f.probes++
	if f.charges {
		f.answer.Header.Remaining--
	}
	return f.answer, f.err
}

func (f *fakeRegistry) Shape(_ context.Context, image string) (int, string, error) {
	if image == f.missing {
		return 0, "", missingImage
	}
	if f.charges {
		f.looks++
	}
	return f.manifests, "", nil
}

// makeBench creates the objects in a cluster and starts a leader there.
func makeBench(t *testing.T, funcs interceptor.Funcs, objects ...client.Object) *bench {
	t.Helper()
	c := shop.Cluster(objects...).
		WithStatusSubresource(&v1alpha1.PullBudget{}, &v1alpha1.PacePolicy{}, &corev1.Pod{}, &corev1.Node{}).WithInterceptorFuncs(funcs).
		WithIndex(&corev1.Event{}, "involvedObject.uid", func(o client.Object) []string { return []string{string(o.(*corev1.Event).InvolvedObject.UID)} }).Build()
	return startBench(t, c, clocktesting.NewFakeClock(shop.Start))
}

// restart starts another leader on the same cluster.
func (b *bench) restart() *bench {
	b.t.Helper()
	return startBench(b.t, b.client, b.clock)
}

// startBench starts a leader on a cluster.
func startBench(t *testing.T, c client.WithWatch, clk *clocktesting.FakeClock) *bench {
	t.Helper()
	return startBenchWith(t, c, clk, Options{})
}

// startBenchWith is startBench for a leader with flags.
func startBenchWith(t *testing.T, c client.WithWatch, clk *clocktesting.FakeClock, options Options) *bench {
	t.Helper()
	options.Namespace = v1alpha1.Namespace
	options.Identity = "test"
	recorder, metricsRegistry, registry := events.NewFakeRecorder(1000), prometheus.NewRegistry(), &fakeRegistry{manifests: 1}
	m, trace := metrics.New(metricsRegistry), tape.New(math.MaxInt, func() int { return 0 })
	cycle := newCycle(cycleConfig{
		Options: options, client: c, live: c, clock: clk, events: recorder, metrics: m,
		engine:     tape.NewEngine(engine.Config{}, "test", trace),
		registries: func(context.Context, *v1alpha1.PullBudget) (readings.Asker, error) { return registry, nil },
		logins:     func(context.Context, string) ([]string, error) { return nil, nil },
		autoscaler: func() bool { return false },
	})
	cycle.releaser.writing.giveUp = func() <-chan time.Time { return nil } // real time does not count
	cycle.permissions.client, cycle.budgets.Client = allowing{c}, allowing{c}
	rollouts := argo.NewWatch(cycle.steps.questions.Allowed, m.Bypassed)
	b := &bench{t: t, cycle: cycle, client: c, clock: clk, events: recorder, registry: registry, trace: trace, metrics: metricsRegistry, trimmer: tracking.NewTrimmer(),
		rollouts: rollouts, gate: argo.NewGate(cycle.steps.questions, rollouts, c, m.GateAnswered)}
	t.Cleanup(b.playBack)
	b.see()
	if err := b.cycle.begin(t.Context()); err != nil {
		t.Fatalf("begin: %v", err)
	}
	return b
}

// see shows everything in the cluster to the cycle, as informers would.
func (b *bench) see() {
	b.t.Helper()
	for _, kind := range watchedKinds() {
		for _, object := range b.list(kind) {
			b.cycle.feed.put(b.cached(object), false)
		}
	}
}

// cached returns an object as the controller's cache stores it.
func (b *bench) cached(object client.Object) client.Object {
	b.t.Helper()
	transform := b.trimmer.PackedPod
	if _, isNode := object.(*corev1.Node); isNode {
		transform = b.trimmer.Node
	}
	stored, err := transform(object)
	if err != nil {
		b.t.Fatal(err)
	}
	return stored.(client.Object)
}

// list returns copies of all objects of a kind.
func (b *bench) list(kindOfObjects client.Object) (out []client.Object) {
	b.t.Helper()
	kind, err := b.client.GroupVersionKindFor(kindOfObjects)
	if err != nil {
		b.t.Fatal(err)
	}
	made, err := b.client.Scheme().New(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err != nil {
		b.t.Fatal(err)
	}
	list := made.(client.ObjectList)
	if err := b.client.List(b.t.Context(), list); err != nil {
		b.t.Fatal(err)
	}
	_ = meta.EachListItem(list, func(o runtime.Object) error { // fails for what is no list
		out = append(out, o.(client.Object))
		return nil
	})
	return out
}

// take lets some time pass and runs a cycle. The next cycle sees what came of it.
func (b *bench) take(d time.Duration) error {
	b.t.Helper()
	return b.takeIn(b.t.Context(), d)
}

// takeIn is take with a context, which may carry a logger.
func (b *bench) takeIn(ctx context.Context, d time.Duration) error {
	b.t.Helper()
	b.clock.Step(d)
	_, err := b.cycle.run(ctx)
	b.cycle.prober.Wait()
	b.cycle.hinter.running.Wait()
	b.cycle.inspector.running.Wait()
	b.cycle.evictor.running.Wait()
	b.cycle.deletions.background.running.Wait()
	b.see()
	return err
}

// pod returns pod number i as it is now.
func (b *bench) pod(i int) *corev1.Pod {
	b.t.Helper()
	var p corev1.Pod
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(shop.Pod(i)), &p); err != nil {
		b.t.Fatalf("reading pod %d: %v", i, err)
	}
	return &p
}

// held returns which of the pods are still held.
func (b *bench) held(pods ...int) []int {
	b.t.Helper()
	var out []int
	for _, i := range pods {
		if gate.Gated(b.pod(i)) {
			out = append(out, i)
		}
	}
	return out
}

// newEvents returns the Events since the last call, each as "Type Reason note".
func (b *bench) newEvents() []string {
	var out []string
	for {
		select {
		case e := <-b.events.Events:
			out = append(out, e)
		default:
			return out
		}
	}
}

// allowing is a cluster that allows us everything and knows every caller.
type allowing struct{ client.Client }

func (allowing) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	switch o := o.(type) {
	case *authorizationv1.SelfSubjectAccessReview:
		o.Status.Allowed = true
	case *authenticationv1.TokenReview:
		o.Status.Authenticated = true
	}
	return nil
}

// playBack reads the recorded calls as another process would, and decides them again. So every test of cycles also
// tests the trace.
func (b *bench) playBack() {
	b.t.Helper()
	answer := httptest.NewRecorder()
	b.trace.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, tape.Path, nil))
	zip, err := gzip.NewReader(answer.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	text, err := io.ReadAll(zip)
	if err != nil {
		b.t.Fatal(err)
	}
	records, err := engine.DecodeTrace(text)
	if err != nil {
		b.t.Fatalf("reading the trace: %v", err)
	}
	checked, err := engine.Check(records)
	if err != nil {
		b.t.Fatalf("playing back: %v", err)
	}
	if d := checked.First; d != nil {
		b.t.Errorf("decision %d is made otherwise from the trace:\n%s\n%s", d.Decision, d.Recorded, d.Replayed)
	}
	if checked.Restarts == 0 {
		b.t.Error("the trace does not begin with what was there")
	}
}
