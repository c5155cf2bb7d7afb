//go:build linux

// Command scale measures Pace on a cluster with a real control plane and thousands of nodes and pods without
// a kubelet: how long turns and the webhooks take, how fast pods are released, how much memory the controller
// needs, and how many Events it writes.
//
//	go run ./test/bench/scale [-nodes 5000] [-pods 50000] [-held 5000] [-against COMMIT]
//	go run ./test/bench/scale -answers -nodes 1000 -pods 30000 -each 30 -share 3
//
// The first form bounds no time. It compares Pace with others that work in turns with it on the same cluster: the controller of an
// earlier commit, a webhook that answers at once, and a client that only patches pods. The second form measures how long people wait
// for commands that only read.
//
// It prints a line with key=value for each measurement. Its exit status is not 0 if a bound is missed. The
// controllers and this program get CPU time before everything else on the machine, as if they had their own nodes.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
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
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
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

// beforePacking is a commit whose controller kept whole pods in memory. Saving that memory must not slow admission down.
const beforePacking = "b3f96ffe"

// The bounds are ratios within one run, except that of memory.
const (
	maxOfBaseline = 1.25 // the p99 of a webhook, and the mean time of a cycle
	maxOfRequests = 3.   // the p99 of the webhook for deletions, of that of the API requests that it needs
	minOfBare     = 0.8  // pods released in a second
	maxMemory     = 350. // MB, of a replica
)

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
	flag.DurationVar(&s.rest, "rest", time.Minute, "how long to measure at rest; deletions are measured for twice as long")
	flag.StringVar(&s.logs, "logs", "", "folder that keeps the logs of all processes")
	flag.StringVar(&s.baseline, "against", beforePacking, "commit whose webhook and turns are compared with this tree's; empty: none")
	flag.Parse()
	benchmark := run
	if s.answers {
		benchmark = answers
	}
	if err := benchmark(ctx, s); err != nil {
		fmt.Fprintln(os.Stderr, "scale:", err)
		stop()
		os.Exit(1)
	}
}

// bench is a stage in the only namespace with Pace.
type bench struct {
	settings
	measure.Bounds
	*stage.Stage
	// fast is a client without a rate limit.
	fast kubernetes.Interface
	// leader is the pod that takes the turns.
	leader string
}

func run(ctx context.Context, s settings) (err error) {
	b := &bench{settings: s}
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
	if err := b.populate(ctx, lab.Ground); err != nil {
		return err
	}
	if err := b.startControllers(ctx, lab.Ground); err != nil {
		return err
	}
	if err := b.install(ctx, lab); err != nil {
		return err
	}
	err = errors.Join(b.atRest(ctx), b.holdAndRelease(ctx))
	return errors.Join(err, b.Err())
}

// install installs Pace with its defaults, and declares a registry with ample quota.
func (b *bench) install(ctx context.Context, lab *stage.Lab) error {
	if err := lab.Install(ctx, "--enforce", "--wait=false"); err != nil {
		return err
	}
	began := time.Now()
	if err := b.awaitReplicas(ctx, lab, "app.kubernetes.io/name=pacer", 2); err != nil {
		return err
	}
	fmt.Printf("installed seconds=%.0f\n", time.Since(began).Seconds())
	var err error
	if b.Stage, err = lab.New(ctx, "scale", stage.Options{Limit: 1 << 20, Window: time.Hour}); err != nil {
		return err
	}
	b.leader, err = measure.Leader(ctx, lab)
	return err
}

// readyWithin is enough for a replica to read the cluster on a busy machine.
const readyWithin = 10 * time.Minute

// awaitReplicas waits until n pods of a controller are ready. From its start, each gets the CPU time that it would have on a node with
// spare capacity.
func (b *bench) awaitReplicas(ctx context.Context, lab *stage.Lab, selector string, n int) error {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	return stage.PollEvery(ctx, time.Second, "the pods "+selector+" to be ready", func(ctx context.Context) (bool, string, error) {
		pods, err := b.fast.CoreV1().Pods(v1alpha1.Namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
		if err != nil {
			return false, "", err
		}
		ready := 0
		for _, p := range pods.Items {
			if b.favour && p.Status.Phase == corev1.PodRunning {
				err = errors.Join(err, lab.FavourOverControlPlane(ctx, p.Namespace, p.Name))
			}
			if slices.ContainsFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Ready }) {
				ready++
			}
		}
		return ready == n, fmt.Sprintf("%d of %d are ready", ready, n), err
	})
}

// atRest measures while nothing happens.
func (b *bench) atRest(ctx context.Context) error {
	return b.phase(ctx, "rest", func() error { return stage.Pass(ctx, b.rest) })
}

// phase prints what both replicas use while do runs.
func (b *bench) phase(ctx context.Context, name string, do func() error) error {
	before, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	after, err := measure.Look(ctx, b.Lab)
	if err != nil {
		return err
	}
	show(name, before, after)
	b.AtMost(name+"_peak_mb", after.Peak/1e6, maxMemory)
	return nil
}

// show prints what was used between two moments.
func show(label string, before, after measure.Cost) {
	took := after.At.Sub(before.At).Seconds()
	fmt.Printf("%s seconds=%.0f cpu_millicores=%.1f memory_mib=%.0f peak_mib=%.0f api_requests_per_second=%.1f turns=%.0f turn_mean_ms=%.1f turn_p50_ms<=%.0f turn_p99_ms<=%.0f\n",
		label, took, 1000*(after.CPU-before.CPU)/took, after.Memory/(1<<20), after.Peak/(1<<20), (after.Requests-before.Requests)/took,
		after.Turn.Count(before.Turn), after.MeanTurn(before), 1000*after.Turn.Quantile(before.Turn, 0.5), 1000*after.Turn.Quantile(before.Turn, 0.99))
}
