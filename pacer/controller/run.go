package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/access"
	"github.com/pullpace/pace/pacer/controller/readings"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// Scheme returns every kind that the controller reads or writes.
func Scheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("building the scheme: %w", err)
	}
	return scheme, nil
}

// Run runs the controller until ctx ends, then drains its webhook connections and shuts down. After an error a new
// process may do better.
func Run(ctx context.Context, config *rest.Config, o Options) error {
	o = o.withDefaults()
	scheme, err := Scheme()
	if err != nil {
		return err
	}
	config = rest.CopyConfig(config)
	config.QPS, config.Burst = 300, 500 // each pod that starts takes a request of its own
	config.UserAgent = "pacer/" + o.Version
	BypassProxy(config)
	certificate := webhook.NewCertificate(o.Namespace, o.WebhookService, o.WebhookConfig, o.WebhookHosts)
	server := newWebhookServer("", o.WebhookPort, certificate)
	mgr, err := manager.New(config, managerOptions(o, scheme, server))
	if err != nil {
		return fmt.Errorf("connecting to the cluster: %w", err)
	}
	if err := compose(ctx, mgr, o, certificate); err != nil {
		return err
	}
	if err := mgr.Start(server.drainAfter(ctx)); err != nil && !errors.Is(err, context.Canceled) {
		return fmt.Errorf("running the controller: %w", err)
	}
	return nil
}

// BypassProxy makes requests to the API server ignore the proxy in the environment, which is for registries. A proxy
// that the kubeconfig names stays.
func BypassProxy(config *rest.Config) {
	if config.Proxy == nil {
		config.Proxy = http.ProxyURL(nil)
	}
}

func managerOptions(o Options, scheme *runtime.Scheme, server *webhookServer) manager.Options {
	ownNamespace := map[string]cache.Config{o.Namespace: {}}
	trimmer := tracking.NewTrimmer()
	return manager.Options{
		Scheme:   scheme,
		NewCache: packed.NewCache,
		Cache: cache.Options{
			NewInformer:      pagingInformers(trimmer),
			DefaultTransform: cache.TransformStripManagedFields(),
			ByObject: map[client.Object]cache.ByObject{
				// Only the managed fields of a namespace tell when it was opted in.
				&corev1.Namespace{}: {Transform: tracking.TrimNamespace},
				&corev1.Pod{}:       {Transform: trimmer.PackedPod},
				&corev1.Node{}:      {Transform: trimmer.Node},
				&corev1.Secret{}:    {Namespaces: ownNamespace},
				&corev1.ConfigMap{}: {Namespaces: ownNamespace, Label: readings.Questions()},
				&coordinationv1.Lease{}: {Namespaces: map[string]cache.Config{o.Namespace: {
					FieldSelector: fields.OneTermEqualSelector("metadata.name", v1alpha1.Heartbeat)}}},
			},
		},
		LeaderElection: o.LeaderElect, LeaderElectionID: "pullpace-leader", LeaderElectionNamespace: o.Namespace,
		LeaderElectionReleaseOnCancel: true,
		Metrics:                       metricsOptions(o, scheme),
		HealthProbeBindAddress:        o.HealthAddress,
		GracefulShutdownTimeout:       new(8 * time.Second), // less than what the preStop hook and draining leave of the grace period
		WebhookServer:                 server,
	}
}

// metricsOptions returns how /metrics is served. The filter of controller-runtime would do the same, but links much of the
// API server into the controller, and so into the plugin.
func metricsOptions(o Options, scheme *runtime.Scheme) metricsserver.Options {
	options := metricsserver.Options{BindAddress: o.MetricsAddress}
	if !o.MetricsSecure {
		return options
	}
	options.SecureServing = true // a token must not cross the network in the clear
	options.FilterProvider = func(config *rest.Config, httpClient *http.Client) (metricsserver.Filter, error) {
		c, err := client.New(config, client.Options{HTTPClient: httpClient, Scheme: scheme})
		if err != nil {
			return nil, fmt.Errorf("making a client to authorize readers of metrics: %w", err)
		}
		needed := access.Permission{URL: &authorizationv1.NonResourceAttributes{Verb: "get", Path: "/metrics"}}
		return func(_ logr.Logger, metrics http.Handler) (http.Handler, error) {
			return new(access.Reviewer).Require(c, needed, metrics), nil
		}, nil
	}
	return options
}

// Options say how the controller runs. The zero value of a field stands for its default.
type Options struct {
	// Namespace is where the controller runs; pullpace-system.
	Namespace string
	// Identity names this replica in the heartbeat. In a cluster it is the name of its pod.
	Identity string
	// LeaderElect lets one of several replicas run the scheduling cycles.
	LeaderElect bool
	// WebhookPort serves admission and /v1/budgets; 10250.
	WebhookPort int
	// WebhookConfig is the MutatingWebhookConfiguration that gets our authority, and
	// WebhookService the Service that it names; both "pacer".
	WebhookConfig, WebhookService string
	// WebhookHosts are further names and addresses in the certificate.
	WebhookHosts []string
	// MetricsAddress and HealthAddress are where metrics and health are served; ":8080" and ":8081", "0" is off.
	MetricsAddress, HealthAddress string
	// MetricsSecure serves metrics over HTTPS, and only to users who may get the non-resource URL /metrics.
	MetricsSecure bool
	// AuthorizeBudgets serves /v1/budgets only to users who may list PullBudgets, and not to all users of the cluster.
	AuthorizeBudgets bool
	// PullFirstKubeSystem lets annotated DaemonSets in kube-system pull first. The webhook and the admission policies must permit it too.
	PullFirstKubeSystem bool
	// WithoutPacing limits every policy to pulling first, for an installation that lacks the other webhooks and permissions.
	WithoutPacing bool
	// GateAddress is where steps of Argo Rollouts ask without TLS; ":8083", "0" is off.
	GateAddress string
	// ProbeProxy and ProbeNoProxy are as HTTPS_PROXY and NO_PROXY, for probes alone.
	ProbeProxy, ProbeNoProxy string
	// ProbeAuthorities is PEM of authorities that probes trust besides the system's.
	ProbeAuthorities string
	// Trace is how many bytes of the engine's calls are kept, compressed, and served at TraceAddress, which is
	// within the pod; 0: none. See `pace simulate record`.
	Trace        int
	TraceAddress string
	// Version is shown to registries and the API server.
	Version string
	// Registerer takes the metrics; controller-runtime's registry.
	Registerer prometheus.Registerer
	// Dialer connects probes to registries, without a proxy. nil: they use the machine's network.
	Dialer readings.Dialer
	// Mux also gets the routes of the webhook, for an API server in the same process. A negative WebhookPort opens no port for them.
	Mux *http.ServeMux
}

// Defaults returns the options of a replica in its own cluster.
func Defaults() Options {
	return Options{LeaderElect: true, MetricsSecure: true, AuthorizeBudgets: true}.withDefaults()
}

func (o Options) withDefaults() Options {
	o.Namespace = cmp.Or(o.Namespace, v1alpha1.Namespace)
	o.Identity = cmp.Or(o.Identity, "pacer")
	o.WebhookPort = cmp.Or(o.WebhookPort, v1alpha1.WebhookPort)
	o.WebhookConfig = cmp.Or(o.WebhookConfig, "pacer")
	o.WebhookService = cmp.Or(o.WebhookService, "pacer")
	o.MetricsAddress = cmp.Or(o.MetricsAddress, ":8080")
	o.HealthAddress = cmp.Or(o.HealthAddress, ":8081")
	o.GateAddress = cmp.Or(o.GateAddress, ":8083")
	o.TraceAddress = cmp.Or(o.TraceAddress, net.JoinHostPort("127.0.0.1", strconv.Itoa(v1alpha1.TracePort)))
	o.Version = cmp.Or(o.Version, "dev")
	o.Registerer = cmp.Or[prometheus.Registerer](o.Registerer, ctrlmetrics.Registry)
	return o
}
