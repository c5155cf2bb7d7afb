//go:build linux

// Command scale measures Pace on a cluster with a real control plane and thousands of nodes and pods without
// a kubelet: how long turns and the webhook take, how fast pods are released, how much memory the controller
// needs, and how many Events it writes.
//
//	go run ./test/bench/scale [-nodes 5000] [-pods 50000] [-held 5000] [-against COMMIT]
//	go run ./test/bench/scale -answers -nodes 1000 -pods 30000 -each 30 -share 3
//
// The first form runs twice, each time on a new cluster: with this tree's controller, and with that of the baseline commit,
// which must not release pods faster. The second form measures how long people wait for commands that only read.
//
// It prints a line with key=value for each measurement. Its exit status is not 0 if a bound is missed. The
// controller's replicas get CPU time before everything else on the machine, as if they had their own nodes.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/puller"
)

// settings holds the flags.
type settings struct {
	nodes, pods, held int
	each, rate        int // pods in a workload, and how many are created in a second altogether
	share             int // workloads of one image
	answers           bool
	favour            bool
	rest              time.Duration
	logs              string
	baseline          string // a commit. Empty: none
}

// beforePacking is a commit whose controller kept whole pods in memory. Saving that memory must not slow releases down.
const beforePacking = "b3f96ffe"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	s := settings{}
	flag.IntVar(&s.nodes, "nodes", 5000, "nodes of the cluster")
	flag.IntVar(&s.pods, "pods", 50_000, "pods that run when it begins")
	flag.IntVar(&s.held, "held", 5000, "pods that are then held, and let go at once")
	flag.IntVar(&s.each, "each", 100, "pods of a workload")
	flag.IntVar(&s.share, "share", 20, "workloads of the same image")
	flag.BoolVar(&s.answers, "answers", false, "measure commands that only read, and nothing else")
	flag.IntVar(&s.rate, "rate", 25, "pods that the controller manager makes a second at most")
	flag.BoolVar(&s.favour, "favour", true, "give the controller time before all others on this machine")
	flag.DurationVar(&s.rest, "rest", time.Minute, "how long to measure at rest")
	flag.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flag.StringVar(&s.baseline, "against", beforePacking, "commit whose controller must not release pods faster; empty: run only this tree's")
	flag.Parse()
	measure := run
	if s.answers {
		measure = answers
	}
	if err := measure(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "scale:", err)
		stop()
		os.Exit(1)
	}
}

// bench is a stage in the only namespace with Pace.
type bench struct {
	settings
	bounds
	*stage.Stage
	// fast is a client without a rate limit.
	fast kubernetes.Interface
	// releaseRate is how many pods were released in a second.
	releaseRate float64
}

func run(ctx context.Context, s settings) error {
	current := &bench{settings: s}
	if err := current.measureController(ctx, ""); err != nil {
		return err
	}
	if s.baseline == "" {
		return current.bounds.err()
	}
	fmt.Printf("baseline commit=%s\n", s.baseline)
	baseline := &bench{settings: s}
	if s.logs != "" {
		baseline.logs = filepath.Join(s.logs, "baseline")
	}
	if err := baseline.measureController(ctx, s.baseline); err != nil {
		return errors.Join(current.bounds.err(), fmt.Errorf("measuring the baseline: %w", err))
	}
	ratio := current.releaseRate / baseline.releaseRate
	fmt.Printf("compared per_second=%.0f baseline_per_second=%.0f ratio=%.2f\n", current.releaseRate, baseline.releaseRate, ratio)
	current.atLeast("releases_against_baseline", ratio, 1)
	return current.bounds.err()
}

// measureController starts a cluster, and measures the controller of a commit there. Without a commit it is that of this tree.
func (b *bench) measureController(ctx context.Context, commit string) (err error) {
	lab, err := stage.Open(ctx, ground.Options{
		LogsDir: b.logs, Nodes: stage.Machines(2),
		ControllerManagerArgs: []string{
			// Fake nodes send no heartbeat.
			"--node-monitor-grace-period=2h",
			// Pods are created evenly and not in bursts. Otherwise the API server would be the
			// bottleneck.
			fmt.Sprint("--kube-api-qps=", b.rate), fmt.Sprint("--kube-api-burst=", max(1, b.rate/10)),
		},
		// These are the defaults. How fast pods get nodes is not measured.
		SchedulerArgs: []string{"--kube-api-qps=50", "--kube-api-burst=100"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	install, err := installer(ctx, lab.Ground, commit)
	if err != nil {
		return err
	}
	if err := b.populate(ctx, lab.Ground); err != nil {
		return err
	}
	if err := b.startControllers(ctx, lab.Ground); err != nil {
		return err
	}
	began := time.Now()
	if err := install(ctx, "--enforce"); err != nil {
		return err
	}
	fmt.Printf("installed seconds=%.0f\n", time.Since(began).Seconds())
	if err := b.favourController(ctx, lab); err != nil {
		return err
	}
	if b.Stage, err = lab.New(ctx, "scale", stage.Options{Limit: 1 << 20, Window: time.Hour}); err != nil {
		return err
	}
	_, err = puller.Start(ctx, puller.Options{
		Client: b.fast, Selector: cluster.LabelUnrun + "=" + cluster.LabelUnrunValue, Namespace: b.Name, Quiet: true,
		Registry: func(*corev1.Node) *http.Client { return lab.Registry.Client(lab.Address) },
	})
	if err != nil {
		return err
	}
	return errors.Join(b.atRest(ctx), b.holdAndRelease(ctx))
}

// installer returns a function that installs Pace as of a commit, or without one as of this tree.
func installer(ctx context.Context, lab *ground.Ground, commit string) (func(ctx context.Context, flags ...string) error, error) {
	if commit == "" {
		return lab.Install, nil
	}
	earlier, err := lab.Earlier(ctx, commit)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, flags ...string) error {
		return earlier.Install(ctx, lab, flags...)
	}, nil
}

// favourController gives the controller's replicas the CPU time that they would have on nodes with
// room.
func (b *bench) favourController(ctx context.Context, lab *stage.Lab) error {
	if !b.favour {
		return nil
	}
	pods, err := b.fast.CoreV1().Pods(v1alpha1.Namespace).List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=pacer"})
	if err != nil {
		return fmt.Errorf("listing the controller's pods: %w", err)
	}
	for _, p := range pods.Items {
		if err := lab.FavourOverControlPlane(ctx, p.Namespace, p.Name); err != nil {
			return err
		}
	}
	return nil
}

// atRest measures while nothing happens.
func (b *bench) atRest(ctx context.Context) error {
	before, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(b.rest):
	}
	after, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	b.show("rest", before, after)
	return nil
}

// show prints what was measured between two moments.
func (b *bench) show(phase string, before, after measure.Cost) {
	took := after.At.Sub(before.At)
	turn := 1000 * after.Turn.Quantile(before.Turn, 0.99)
	fmt.Printf("%s seconds=%.0f cpu_millicores=%.1f memory_mib=%.0f peak_mib=%.0f api_requests_per_second=%.1f turns=%.0f turn_p50_ms<=%.0f turn_p99_ms<=%.0f\n",
		phase, took.Seconds(), 1000*(after.CPU-before.CPU)/took.Seconds(), after.Memory/(1<<20), after.Peak/(1<<20), (after.Requests-before.Requests)/took.Seconds(),
		after.Turn.Count(before.Turn), 1000*after.Turn.Quantile(before.Turn, 0.5), turn)
	b.atMost(phase+"_turn_p99_ms", turn, maxTurn)
	b.atMost(phase+"_peak_mb", after.Peak/1e6, maxMemory)
	if phase != "holding" {
		return // too few pods are created to judge the webhook
	}
	for _, w := range []struct {
		calls         string
		before, after measure.Histogram
	}{{"pods", before.Pods, after.Pods}, {"all", before.Webhook, after.Webhook}, {"answer", before.Answer, after.Answer}} {
		fmt.Printf("%s webhook=%s calls=%.0f p50_ms=%.1f p99_ms=%.1f p50_ms<=%.0f p99_ms<=%.0f\n", phase, w.calls, w.after.Count(w.before),
			1000*w.after.Estimate(w.before, 0.5), 1000*w.after.Estimate(w.before, 0.99), 1000*w.after.Quantile(w.before, 0.5), 1000*w.after.Quantile(w.before, 0.99))
	}
	// The API server's own figure includes the time that it waits for a CPU. So the replicas'
	// figure is judged.
	b.atMost(phase+"_answer_p99_ms", 1000*after.Answer.Estimate(before.Answer, 0.99), maxWebhook)
}
