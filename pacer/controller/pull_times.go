package controller

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// eventSource reads the Events of all namespaces.
type eventSource interface {
	List(ctx context.Context, opts metav1.ListOptions) (*corev1.EventList, error)
	Watch(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error)
}

// pullEvents selects the Events Pulling and Pulled in one watch, which keeps them in order. A field selector has no "or", so it
// leaves out the other frequent Events of pods.
const pullEvents = "involvedObject.kind=Pod,type=Normal,reason!=Scheduled,reason!=Created,reason!=Started,reason!=Killing,reason!=BackOff"

// pullTimes passes the kubelets' Events about pulls to the cycle, and makes metrics of them. It runs on the leader only, so that
// a sum over all replicas has each pull once. It uses no informer, because an informer would keep an hour of Events in memory.
type pullTimes struct {
	events  eventSource
	budgets client.Reader
	metrics *metrics.Metrics
	see     func(engine.PullSeen)
	// version is the resourceVersion up to which Events are counted. If it is empty, counting starts at the present.
	version string
}

func newPullTimes(from cluster.Cluster, m *metrics.Metrics, see func(engine.PullSeen)) (*pullTimes, error) {
	core, err := corev1client.NewForConfigAndClient(from.GetConfig(), from.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("making a client for Events: %w", err)
	}
	return &pullTimes{events: core.Events(metav1.NamespaceAll), budgets: from.GetClient(), metrics: m, see: see}, nil
}

// Start counts pulls until ctx ends. It never fails, because only the detection of slow registries needs Events.
func (p *pullTimes) Start(ctx context.Context) error {
	// The delay grows so that a missing permission does not fill the log.
	delay := wait.Backoff{Duration: time.Second, Factor: 2, Steps: 10, Cap: 2 * time.Minute}.DelayFunc()
	for ctx.Err() == nil {
		pause := time.Second
		if err := p.follow(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "Events are not watched, so pull durations are not measured and a slow registry is not detected")
			pause = delay()
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	return nil
}

// follow counts pulls until one watch ends. The next call continues where it stopped.
func (p *pullTimes) follow(ctx context.Context) error {
	p.metrics.ExpectPulls(p.registries(ctx))
	if p.version == "" {
		// A watch without a version would replay old Events, which an earlier leader has counted. Only the version of
		// this list is needed. It has no selector, since the API server would scan Events until one matches.
		list, err := p.events.List(ctx, metav1.ListOptions{Limit: 1})
		if err != nil {
			return fmt.Errorf("listing Events: %w", err)
		}
		p.version = list.ResourceVersion
	}
	err := p.watch(ctx)
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		p.version = "" // pulls in the gap are lost rather than counted twice
		return nil
	}
	return err
}

func (p *pullTimes) watch(ctx context.Context) error {
	options := metav1.ListOptions{FieldSelector: pullEvents, ResourceVersion: p.version, AllowWatchBookmarks: true}
	w, err := p.events.Watch(ctx, options)
	if err != nil {
		return fmt.Errorf("watching Events: %w", err)
	}
	defer w.Stop()
	for change := range w.ResultChan() { // closed when ctx ends
		event, ok := change.Object.(*corev1.Event)
		if !ok {
			return fmt.Errorf("watching Events: %w", apierrors.FromObject(change.Object))
		}
		p.version = event.ResourceVersion
		// A kubelet's next attempt updates its Event Pulling.
		if seen, ok := tracking.ReadPullEvent(event); ok && (change.Type == watch.Added || change.Type == watch.Modified) {
			p.see(seen)
		}
		// Without the previous state of an Event, an update that repeats a pull looks like any other update.
		if change.Type == watch.Added {
			p.count(ctx, event)
		}
	}
	return nil
}

func (p *pullTimes) count(ctx context.Context, event *corev1.Event) {
	pull, ok := pulled.Read(event)
	if !ok || event.InvolvedObject.Kind != "Pod" {
		return
	}
	_, host, ok := inspect.NormalImage(pull.Image)
	if !ok {
		return
	}
	if !slices.Contains(p.registries(ctx), host) {
		host = "" // tenants choose the names of images, and must not be able to add series
	}
	p.metrics.Pulled(host, pull.Took, pull.Queued)
}

// registries returns the hosts that PullBudgets are for.
func (p *pullTimes) registries(ctx context.Context) []string {
	var budgets v1alpha1.PullBudgetList
	if err := p.budgets.List(ctx, &budgets, client.UnsafeDisableDeepCopy); err != nil {
		return nil // the cache fails only while the controller stops
	}
	var hosts []string
	for i := range budgets.Items {
		spec := &budgets.Items[i].Spec
		hosts = append(hosts, inspect.Host(spec.Registry))
		for _, host := range spec.UpstreamOf {
			hosts = append(hosts, inspect.Host(host))
		}
	}
	return hosts
}
