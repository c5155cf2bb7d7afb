package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// logLine has the keys and values of one line of the log.
type logLine map[string]any

// logOf returns the lines that do logs at a verbosity, by their message.
func logOf(t *testing.T, verbosity int, do func(context.Context)) map[string][]logLine {
	t.Helper()
	var mu sync.Mutex
	lines := map[string][]logLine{}
	logger := funcr.NewJSON(func(text string) {
		var line logLine
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Errorf("reading %s: %v", text, err)
		}
		mu.Lock()
		defer mu.Unlock()
		message := fmt.Sprint(line["msg"])
		lines[message] = append(lines[message], line)
	}, funcr.Options{Verbosity: verbosity})
	do(log.IntoContext(t.Context(), logger))
	return lines
}

// takeLogged runs a cycle, and returns its log.
func (b *bench) takeLogged(verbosity int, d time.Duration) map[string][]logLine {
	b.t.Helper()
	return logOf(b.t, verbosity, func(ctx context.Context) {
		if err := b.takeIn(ctx, d); err != nil {
			b.t.Fatal(err)
		}
	})
}

// wantLines checks the number of lines, and that each has the wanted values.
func wantLines(t *testing.T, lines []logLine, n int, want logLine) {
	t.Helper()
	if len(lines) != n {
		t.Fatalf("%d lines, want %d with %v: %v", len(lines), n, want, lines)
	}
	for _, line := range lines {
		for key, value := range want {
			if fmt.Sprint(line[key]) != fmt.Sprint(value) {
				t.Errorf("%s is %v, want %v: %v", key, line[key], value, line)
			}
		}
	}
}

// fiveOfEight returns a cluster with quota for five of its eight held pods.
func fiveOfEight(t *testing.T) *bench {
	t.Helper()
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(5)}
	for i := range 8 {
		objects = append(objects, shop.Node(fmt.Sprint("n", i)), shop.Pod(i))
	}
	return makeBench(t, interceptor.Funcs{}, objects...)
}

func TestTheLogShowsEachReleaseAndEachChangeOfAHold(t *testing.T) {
	t.Parallel()
	b := fiveOfEight(t)
	lines := b.takeLogged(2, settled)
	wantLines(t, lines["turn decided"], 1, logLine{"released": 5, "held": 3, "changedHolds": 1})
	id := lines["turn decided"][0]["decision"].(string)
	if pod := b.pod(0); id == "" || !strings.Contains(fmt.Sprint(pod.Annotations), id) {
		t.Errorf("the released pod does not name the decision %q: %v", id, pod.Annotations)
	}
	wantLines(t, lines["released"], 5, logLine{"decision": id, "workload": "Deployment/shop/web", "account": hubAccount, "reason": core.Budget})
	wantLines(t, lines["released"][:1], 1, logLine{"pod": "shop/web-v1-0"})
	wantLines(t, lines["held"], 1, logLine{"decision": id, "workload": "Deployment/shop/web", "account": hubAccount, "reason": core.WaitingForBudget, "count": 3})

	lines = b.takeLogged(2, time.Second)
	wantLines(t, lines["turn decided"], 1, logLine{"released": 0, "held": 3, "changedHolds": 0})
	wantLines(t, lines["held"], 0, nil)

	b.createPods(shop.Pod(8))
	wantLines(t, b.takeLogged(2, time.Second)["held"], 1, logLine{"count": 4})
}

func TestDecisionsAreNotLoggedBelowVerbosity2(t *testing.T) {
	t.Parallel()
	b := fiveOfEight(t)
	lines := b.takeLogged(1, settled)
	if held := b.held(0, 7); len(held) != 1 {
		t.Fatalf("pods %v are held, want one release and one hold", held)
	}
	for _, message := range []string{"released", "held", "turn decided"} {
		wantLines(t, lines[message], 0, nil)
	}
	if b.cycle.decisions.logged != nil {
		t.Error("holds are remembered although they are not logged")
	}
}

func TestTheLogNamesTheNodeOfARelease(t *testing.T) {
	t.Parallel()
	lines := logOf(t, 2, func(ctx context.Context) {
		logRelease(log.FromContext(ctx), &start{object: shop.Pod(0), release: engine.Release{Node: "a"}})
		logRelease(log.FromContext(ctx), &start{object: shop.Node("a")})
	})
	wantLines(t, lines["released"], 2, logLine{"node": "a"})
}

func TestTheLogNamesHeldNodes(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, scaleUp(2, fourNewNodes()...)...)
	held := b.takeLogged(2, time.Second)["held"]
	held = append(held, b.takeLogged(2, time.Second)["held"]...)
	wantLines(t, held, 2, logLine{"account": hubAccount, "reason": core.WaitingForBudget})
	wantLines(t, held[:1], 1, logLine{"node": "new-2"})
	wantLines(t, held[1:], 1, logLine{"node": "new-3"})
}

func TestAThrottledPullIsLoggedWithPodNodeAndImage(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"))
	b.cycle.feed.put(shop.Pod(1, failedPull("ErrImagePull", limitMet)), false)
	wantLines(t, b.takeLogged(0, time.Second)["a pull was throttled"], 1,
		logLine{"account": hubAccount, "pod": "shop/web-v1-1", "node": "a", "image": "docker.io/acme/web:1"})
}

func TestARefusedNodeAffinityIsLoggedAlthoughThePodStarts(t *testing.T) {
	t.Parallel()
	hasAffinity := func(p *corev1.Pod) bool { return p.Spec.Affinity != nil }
	b := makeBench(t, refusing(hasAffinity, hasAffinity), shop.Pod(0))
	lines := logOf(t, 0, func(ctx context.Context) {
		if err := b.cycle.releaser.writer.releasePod(ctx, b.pod(0), gate.ReleaseOptions{Hostnames: []string{"a"}}); err != nil {
			t.Fatal(err)
		}
	})
	wantLines(t, lines["pod released without its preferred nodes"], 1, logLine{"pod": "shop/web-v1-0"})
}

func TestAFailedPermissionCheckIsLogged(t *testing.T) {
	t.Parallel()
	failing := shop.Cluster().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
			return errors.New("timeout")
		},
	}).Build()
	lines := logOf(t, 0, func(ctx context.Context) { (&permissions{client: failing}).check(ctx, shop.Start) })
	wantLines(t, lines["permissions not checked"], 1, logLine{"error": "timeout"})
}
