package controller

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/tape"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// heldRollouts returns the steps of n Rollouts, each held with six pods on an account that somebody paused. 80
// Rollouts share a namespace: a policy holds no more pods in one.
func heldRollouts(b *testing.B, n int) (*rolloutSteps, *argo.Watch, []string) {
	b.Helper()
	objects := newObjects()
	s := &rolloutSteps{objects: objects, questions: argo.NewQuestions(clock.RealClock{}, func() {}),
		engines: &engines{acting: &tape.Engine{Engine: engine.New(engine.Config{})}, tracker: objects.tracker}}
	s.questions.Lead(true)
	budget := shop.Budget(1)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "bench"}.String()}
	changes := []change{{object: shop.Policy()}, {object: budget}}
	for i := range 6 {
		changes = append(changes, change{object: shop.Node(fmt.Sprint("n", i))})
	}
	waiting := argo.NewWatch(s.questions.Allowed, func(workload.Bypass) {})
	asks := make([]string, n)
	for i := range n {
		namespace, uid := fmt.Sprint("shop-", i/80), types.UID(fmt.Sprint("uid-", i))
		if i%80 == 0 {
			ns := shop.Namespace(nil)
			ns.Name = namespace
			changes = append(changes, change{object: ns})
		}
		r, run := shop.Rollout(0), shop.Run("0", "Running", "")
		r.SetNamespace(namespace)
		r.SetName(fmt.Sprint("web-", i))
		r.SetUID(uid)
		run.SetNamespace(namespace)
		run.SetCreationTimestamp(metav1.Now()) // none has waited for as long as it may
		run.SetName(r.GetName() + "-v2-2-0")
		owners := run.GetOwnerReferences()
		owners[0].Name, owners[0].UID = r.GetName(), uid
		run.SetOwnerReferences(owners)
		waiting.See(run, false)
		changes = append(changes, change{object: r}, change{object: run})
		asks[i] = fmt.Sprintf(`{"namespace":%q,"rollout":%q,"uid":%q,"hash":"v2","step":"0"}`, namespace, r.GetName(), uid)
	}
	now := time.Now()
	s.engines.observe(now, objects.observe(now, changes)...)
	s.observe(now, changes)
	s.answer(now, s.engines.acting.Decide(now))
	return s, waiting, asks
}

// asksEvery is how often a Rollout asks with the templates that we ship. cycleEvery is how often turns are taken here.
const (
	asksEvery  = 20 * time.Second
	cycleEvery = time.Second
)

// BenchmarkGatePolledBy1000HeldRollouts lets each Rollout ask over HTTP every 20 s while turns are taken. One
// operation is one question from each of them.
func BenchmarkGatePolledBy1000HeldRollouts(b *testing.B) {
	const n = 1000
	before := heap()
	steps, waiting, asks := heldRollouts(b, n)
	held := heap() - before
	g := argo.NewGate(steps.questions, waiting, nil, func(string) {})
	server := httptest.NewServer(g)
	defer server.Close()
	if a := askAs(b, g, asks[n/2]); a.Reason != core.Paused {
		b.Fatalf("answer %+v, want a hold", a)
	}
	stop := make(chan struct{})
	var cycles sync.WaitGroup
	cycles.Go(func() { runCycles(steps, stop) })
	var took []time.Duration
	for range b.N {
		took = append(took, poll(b, server.URL+workload.GatePath, asks)...)
	}
	close(stop)
	cycles.Wait()
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds()), "p50-µs")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "p99-µs")
	b.ReportMetric(float64(took[len(took)-1].Microseconds()), "max-µs")
	b.ReportMetric(held/n, "B/rollout")
	b.ReportMetric(heap()/(1<<20), "heap-MiB")
	runtime.KeepAlive(steps)
}

// heap returns how many bytes live objects take.
func heap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// runCycles answers the steps each second until it is stopped.
func runCycles(steps *rolloutSteps, stop <-chan struct{}) {
	tick := time.NewTicker(cycleEvery)
	defer tick.Stop()
	for {
		select {
		case <-stop:
			return
		case now := <-tick.C:
			steps.observe(now, nil)
			steps.answer(now, steps.engines.acting.Decide(now))
		}
	}
}

// poll asks every question once, spread evenly over asksEvery, and returns how long each answer took.
func poll(b *testing.B, url string, asks []string) []time.Duration {
	b.Helper()
	took := make([]time.Duration, len(asks))
	failed := make([]error, len(asks))
	tick := time.NewTicker(asksEvery / time.Duration(len(asks)))
	defer tick.Stop()
	var all sync.WaitGroup
	for i := range asks {
		<-tick.C
		all.Go(func() {
			began := time.Now()
			failed[i] = askHeld(url, asks[i])
			took[i] = time.Since(began)
		})
	}
	all.Wait()
	if err := errors.Join(failed...); err != nil {
		b.Fatal(err)
	}
	return took
}

// askHeld asks a question and returns an error unless the answer is to wait.
func askHeld(url, question string) error {
	response, err := http.Post(url, "application/json", strings.NewReader(question))
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	var a argo.Answer
	if err := json.NewDecoder(response.Body).Decode(&a); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK || a.Decision != workload.Wait || a.Reason != core.Paused {
		return fmt.Errorf("status %d, answer %+v: want a hold", response.StatusCode, a)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

// BenchmarkCycleOf1000HeldRollouts measures what 1000 held Rollouts add to a cycle.
func BenchmarkCycleOf1000HeldRollouts(b *testing.B) {
	steps, _, _ := heldRollouts(b, 1000)
	for b.Loop() {
		now := time.Now()
		steps.observe(now, nil)
		steps.answer(now, steps.engines.acting.Decide(now))
	}
}
