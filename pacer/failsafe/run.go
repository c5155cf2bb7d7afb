package failsafe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
)

// Options say how the failsafe runs. See [Defaults].
type Options struct {
	// Namespace is where Pace runs.
	Namespace string
	// Identity is the name of this process in its heartbeat.
	Identity string
	// The program listens on HealthAddress and MetricsAddress. "0": it does not.
	HealthAddress, MetricsAddress string
	// OnlyPods is for an installation that holds nothing else.
	OnlyPods bool
	// Version is part of the user agent that the API server sees.
	Version string
	// Registerer takes the metrics. nil: controller-runtime's registry.
	Registerer prometheus.Registerer
}

// Defaults returns the options for a pod in the cluster.
func Defaults() Options {
	return Options{Namespace: v1alpha1.Namespace, Identity: "pacer-failsafe", HealthAddress: ":8081", MetricsAddress: ":8080", Version: "dev"}
}

// Run watches until ctx ends. It connects again whenever the API server was away.
func Run(ctx context.Context, config *rest.Config, o Options) error {
	config = rest.CopyConfig(config)
	config.UserAgent = "pacer-failsafe/" + o.Version
	// In a large cluster thousands of objects must go within minutes.
	config.QPS, config.Burst = 100, 200
	registerer := cmp.Or[prometheus.Registerer](o.Registerer, metrics.Registry)
	f := &Failsafe{onlyPods: o.OnlyPods, clock: clock.RealClock{}, lease: client.ObjectKey{Namespace: o.Namespace, Name: v1alpha1.Heartbeat}, metrics: NewMetrics(registerer)}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := f.run(ctx, config, o); ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "connecting again")
		}
	}, 2*time.Second) // if the program ended instead, the kubelet would wait longer before each restart
	return nil
}

// slim drops the status of a node, which says nothing about holds. The list of images would take most of the memory.
func slim(object any) (any, error) {
	if n, ok := object.(*corev1.Node); ok {
		n.ManagedFields, n.Status = nil, corev1.NodeStatus{}
	}
	return object, nil
}

// run connects to the cluster and watches until ctx ends or the connection fails.
func (f *Failsafe) run(ctx context.Context, config *rest.Config, o Options) error {
	held, _ := labels.Parse(v1alpha1.LabelHeld) // cannot fail: the key is a constant
	onlyHeld := cache.ByObject{Label: held}
	watched := map[client.Object]cache.ByObject{&corev1.Pod{}: onlyHeld}
	if !f.onlyPods {
		watched[&appsv1.Deployment{}] = onlyHeld
		// All nodes, as one that registers with our taint has no label yet.
		watched[&corev1.Node{}] = cache.ByObject{Transform: slim}
	}
	mgr, err := manager.New(config, manager.Options{
		HealthProbeBindAddress: o.HealthAddress, Metrics: metricsserver.Options{BindAddress: o.MetricsAddress},
		Cache: cache.Options{DefaultTransform: cache.TransformStripManagedFields(), ByObject: watched},
	})
	if err != nil {
		return fmt.Errorf("connecting to the cluster: %w", err)
	}
	for object := range watched {
		if _, err := mgr.GetCache().GetInformer(ctx, object, cache.BlockUntilSynced(false)); err != nil {
			return fmt.Errorf("watching %T: %w", object, err)
		}
	}
	f.client, f.live, f.events = mgr.GetClient(), mgr.GetAPIReader(), mgr.GetEventRecorder(v1alpha1.FieldManager)
	f.beat = &heartbeat.Writer{Client: f.client, Live: f.live, Identity: o.Identity,
		Lease: client.ObjectKey{Namespace: o.Namespace, Name: v1alpha1.FailsafeHeartbeat}}
	if err := errors.Join(mgr.Add(f), mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("caches", Synced(mgr.GetCache()))); err != nil {
		return fmt.Errorf("composing the failsafe: %w", err)
	}
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("watching what is held: %w", err)
	}
	return nil
}

// Synced returns a check that fails until a cache has read all objects.
func Synced(c cache.Cache) healthz.Checker {
	return func(r *http.Request) error {
		ctx, cancel := context.WithTimeout(r.Context(), 100*time.Millisecond)
		defer cancel()
		if !c.WaitForCacheSync(ctx) {
			return errors.New("caches are not synced yet")
		}
		return nil
	}
}
