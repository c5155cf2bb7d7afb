package controller

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/webhook"
)

// A replica may take 350 MB for 5,000 nodes and 55,000 pods. The program needs 50 MB of that, and garbage and the Go runtime
// add half to what stays on the heap. That leaves 200 MB, or 3,636 bytes for a pod and its eleventh of a node.
//
// The test is not parallel, because it measures the heap of the process.
func TestARunningPodTakesLittleMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts three controllers")
	}
	const pods, maxBytesPerPod = 5500, 200e6 / 55_000
	empty := lead(t, largeCluster{replicas: 1})
	for name, meshed := range map[string]bool{"plain": false, "meshed": true} {
		used := lead(t, largeCluster{nodes: pods / 11, pods: pods, replicas: 100, meshed: meshed})
		perPod := (float64(used.live) - float64(empty.live)) / pods
		t.Logf("a %s pod takes %.0f bytes", name, perPod)
		if perPod > maxBytesPerPod {
			t.Errorf("a %s pod takes %.0f bytes, want at most %.0f", name, perPod, maxBytesPerPod)
		}
	}
}

// BenchmarkMemory runs a whole leader on 5,000 nodes and 55,000 running pods, with the GOGC of its Deployment. It reports the
// heap that stays, and the most memory that the Go runtime held.
func BenchmarkMemory(b *testing.B) {
	for name, meshed := range map[string]bool{"plain": false, "meshed": true} {
		b.Run(name, func(b *testing.B) {
			defer debug.SetGCPercent(debug.SetGCPercent(40))
			for b.Loop() {
				debug.FreeOSMemory()
				used := lead(b, largeCluster{nodes: 5000, pods: 55_000, replicas: 100, meshed: meshed})
				b.ReportMetric(float64(used.live)/1e6, "live-MB")
				b.ReportMetric(float64(used.peak)/1e6, "peak-MB")
			}
		})
	}
}

// memoryUse is in bytes.
type memoryUse struct{ live, peak uint64 }

// lead runs all parts of the controller until it has completed a cycle and is ready, and returns its memory then.
func lead(t testing.TB, cluster largeCluster) (used memoryUse) {
	t.Helper()
	const beat = "apis/coordination.k8s.io/v1/namespaces/pullpace-system/leases/" + v1alpha1.Heartbeat
	turned := make(chan struct{})
	scheme, err := Scheme()
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(streamingServer{
		others: &apiServer{written: map[string]chan struct{}{beat: turned}, objects: map[string][]byte{}},
		codecs: serializer.NewCodecFactory(scheme), cluster: cluster,
	})
	defer server.Close()
	o := Options{MetricsAddress: "0", HealthAddress: fmt.Sprint("127.0.0.1:", freePort(t)), GateAddress: "0", Registerer: prometheus.NewRegistry()}.withDefaults()
	certificate := webhook.NewCertificate(o.Namespace, o.WebhookService, o.WebhookConfig, nil)
	options := managerOptions(o, scheme, newWebhookServer("127.0.0.1", freePort(t), certificate))
	options.Logger = logr.Discard()
	mgr, err := manager.New(&rest.Config{Host: server.URL, QPS: -1, ContentConfig: rest.ContentConfig{ContentType: "application/json"}}, options)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := compose(ctx, mgr, o, certificate); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	err = wait.PollUntilContextTimeout(ctx, 10*time.Millisecond, 5*time.Minute, true, func(context.Context) (bool, error) {
		used.peak = max(used.peak, readMetric("/memory/classes/total:bytes")-readMetric("/memory/classes/heap/released:bytes"))
		select {
		case <-turned:
			return answersOK("http://" + o.HealthAddress + "/readyz/rules"), nil // the webhook has seen all pods too
		case err := <-ended:
			return false, fmt.Errorf("the controller ended: %w", err)
		default:
			return false, nil
		}
	})
	if err != nil {
		t.Fatalf("no turn was completed: %v", err)
	}
	used.live = liveHeap()
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("ended with %v", err)
	}
	return used
}

func answersOK(url string) bool {
	response, err := http.Get(url)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func liveHeap() uint64 {
	runtime.GC()
	runtime.GC() // pools are emptied in the second cycle
	return readMetric("/gc/heap/live:bytes")
}

func readMetric(name string) uint64 {
	samples := []runtimemetrics.Sample{{Name: name}}
	runtimemetrics.Read(samples)
	return samples[0].Value.Uint64()
}
