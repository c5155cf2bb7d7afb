// Package pacer is the program that runs in a cluster: as the controller, as the failsafe or as a probe. The plugin has
// it too, so that it can bring its own controller.
package pacer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"

	// The image has no certificate authorities, only this program. These are Mozilla's. A machine's own ones come first.
	_ "golang.org/x/crypto/x509roots/fallback"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/controller"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/probe"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/pacer/text/redact"
)

// Name is what the program is called in its image.
const Name = "pacer"

// Main runs the program and returns its exit code. stamp is the version of a release, which the linker sets.
func Main(stamp string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	hostname, _ := os.Hostname()
	env := environment{identity: cmp.Or(os.Getenv("POD_NAME"), hostname, Name), version: version(stamp)}
	if err := newRoot(env).ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, Name+":", redact.Credentials(err.Error()))
		return 1
	}
	return 0
}

// environment is what the commands know of their process.
type environment struct {
	identity string // the name of its pod, or else of its host
	version  string
}

func newRoot(env environment) *cobra.Command {
	root := &cobra.Command{
		Use: Name, Short: "Release pods as the rate limits of registries allow",
		SilenceUsage: true, SilenceErrors: true,
	}
	root.SetOut(os.Stdout)
	root.AddCommand(newController(env), newFailsafe(env), newProbe(env), &cobra.Command{
		Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(cmd.OutOrStdout(), env.version)
			return err
		},
	})
	return root
}

// clusterCommand returns a command that connects to a cluster and then calls run.
func clusterCommand(name, short string, namespace *string, run func(cmd *cobra.Command, config *rest.Config) error) *cobra.Command {
	var kubeconfig string
	var verbosity int
	cmd := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		logger := newLogger(os.Stderr, verbosity)
		log.SetLogger(logger)
		klog.SetLogger(logger)
		config, err := rest.InClusterConfig()
		if kubeconfig != "" {
			config, err = clientcmd.BuildConfigFromFlags("", kubeconfig)
		}
		switch {
		case err != nil && kubeconfig == "":
			return fmt.Errorf("reading the in-cluster configuration: %w; outside a cluster, pass --kubeconfig", err)
		case err != nil:
			return fmt.Errorf("reading %s: %w", kubeconfig, redact.Error(err))
		}
		return run(cmd, config)
	}}
	cmd.Flags().StringVar(&kubeconfig, "kubeconfig", "", "path of a kubeconfig file; defaults to the in-cluster configuration")
	cmd.Flags().StringVar(namespace, "namespace", cmp.Or(os.Getenv("POD_NAMESPACE"), *namespace), "namespace that Pace runs in")
	cmd.Flags().IntVarP(&verbosity, "verbosity", "v", 0, "log level; 0: changes and errors, 1: also failures that Pace works around, 2: also each release and hold")
	return cmd
}

// newLogger returns a logger that writes one JSON object a line, without credentials.
func newLogger(out io.Writer, verbosity int) logr.Logger {
	return logr.FromSlogHandler(slog.NewJSONHandler(redactedLog{out: out}, &slog.HandlerOptions{Level: slog.Level(-verbosity)}))
}

// redactedLog removes credentials from log records, also from those of libraries. slog writes each record in one call.
type redactedLog struct {
	out io.Writer
}

func (l redactedLog) Write(record []byte) (int, error) {
	if _, err := l.out.Write(redact.JSON(record)); err != nil {
		return 0, err
	}
	return len(record), nil
}

// addProxyFlag adds a flag that defaults to HTTPS_PROXY. The help names the variable, because its value may have a password.
func addProxyFlag(cmd *cobra.Command, proxy *string, name string) {
	cmd.Flags().StringVar(proxy, name, "", "proxy for requests to registries, by default $HTTPS_PROXY; it is never used for the API server")
	*proxy = os.Getenv("HTTPS_PROXY")
}

// version returns the stamp. In other builds it is the version of the module, which names the commit.
func version(stamp string) string {
	if info, ok := debug.ReadBuildInfo(); ok && stamp == "" && info.Main.Version != "(devel)" {
		return cmp.Or(info.Main.Version, "dev")
	}
	return cmp.Or(stamp, "dev")
}

func newFailsafe(env environment) *cobra.Command {
	o := failsafe.Defaults()
	o.Version = env.version
	cmd := clusterCommand("failsafe", "Release held pods and nodes when the controller is down", &o.Namespace, func(cmd *cobra.Command, config *rest.Config) error {
		return failsafe.Run(cmd.Context(), config, o)
	})
	flags := cmd.Flags()
	flags.StringVar(&o.Identity, "identity", env.identity, "name of this process in its heartbeat")
	flags.BoolVar(&o.OnlyPods, "without-pacing", false, "watch only pods, for an installation that only pulls first")
	flags.StringVar(&o.HealthAddress, "health-address", o.HealthAddress, "address of /healthz and /readyz; 0: none")
	flags.StringVar(&o.MetricsAddress, "metrics-address", o.MetricsAddress, "address of /metrics; 0: none")
	return cmd
}

func newController(env environment) *cobra.Command {
	o := controller.Defaults()
	o.Version = env.version
	var trace string
	cmd := clusterCommand("controller", "Hold pods and release them as the quota allows", &o.Namespace, func(cmd *cobra.Command, config *rest.Config) error {
		size, err := resource.ParseQuantity(trace)
		if err != nil {
			return fmt.Errorf("reading --trace: %w", err)
		}
		o.Trace = int(min(size.Value(), math.MaxInt32))
		return controller.Run(cmd.Context(), config, o)
	})
	flags := cmd.Flags()
	flags.StringVar(&o.Identity, "identity", env.identity, "name of this replica")
	flags.BoolVar(&o.LeaderElect, "leader-elect", o.LeaderElect, "use leader election, so that only one replica is active")
	flags.IntVar(&o.WebhookPort, "webhook-port", o.WebhookPort, "port of the admission webhook and of /v1/budgets")
	flags.StringVar(&o.WebhookConfig, "webhook-config", o.WebhookConfig, "MutatingWebhookConfiguration whose CA bundle the controller maintains")
	flags.StringVar(&o.WebhookService, "webhook-service", o.WebhookService, "Service that the webhook configuration refers to")
	flags.StringSliceVar(&o.WebhookHosts, "webhook-host", nil, "additional DNS names and IP addresses for the certificate")
	flags.StringVar(&o.MetricsAddress, "metrics-address", o.MetricsAddress, "address of /metrics; 0: none")
	flags.StringVar(&o.HealthAddress, "health-address", o.HealthAddress, "address of /healthz and /readyz; 0: none")
	flags.BoolVar(&o.MetricsSecure, "metrics-secure", o.MetricsSecure, "serve /metrics over HTTPS, and only to users who may get that URL (ClusterRole pace-metrics)")
	flags.BoolVar(&o.PullFirstKubeSystem, "pull-first-kube-system", false, "pull first for annotated DaemonSets in kube-system; the webhook and the admission policies must permit it too")
	flags.BoolVar(&o.WithoutPacing, "without-pacing", false, "only pull first, whatever a PacePolicy says, and use no permission that only pacing needs")
	flags.BoolVar(&o.AuthorizeBudgets, "authorize-budgets", o.AuthorizeBudgets, "serve /v1/budgets only to users who may list PullBudgets (ClusterRole pace-view)")
	flags.StringVar(&o.GateAddress, "gate-address", o.GateAddress, "address of /v1/gate, which the analysis steps of Argo Rollouts call; 0: none")
	addProxyFlag(cmd, &o.ProbeProxy, "probe-proxy")
	flags.StringVar(&o.ProbeNoProxy, "probe-no-proxy", os.Getenv("NO_PROXY"), "registries that are reached without the proxy")
	flags.StringVar(&o.ProbeAuthorities, "probe-authorities", os.Getenv("PROBE_AUTHORITIES"), "CA bundle for registries in PEM format, in addition to the system's")
	flags.StringVar(&trace, "trace", "0", "memory for a compressed trace of events and decisions, such as 64Mi, for `kubectl pace simulate record --decisions`; 0: no trace")
	return cmd
}

func newProbe(env environment) *cobra.Command {
	o := probe.Options{Agent: "pace/" + env.version, Namespace: controller.Defaults().Namespace}
	var node, proxy, noProxy string
	cmd := clusterCommand("probe", "Probe registries from the egress IP of a group of nodes", &o.Namespace, func(cmd *cobra.Command, config *rest.Config) error {
		if node != "" {
			o.Egress = probe.NodeGroup(node)
		}
		var err error
		if o.Proxy, err = registry.ParseProxy(proxy, noProxy); err != nil {
			return fmt.Errorf("reading the proxy: %w", err)
		}
		controller.BypassProxy(config)
		client, err := kubernetes.NewForConfig(config)
		if err != nil {
			return fmt.Errorf("making a client: %w", err)
		}
		p := probe.Probe{Client: client, Options: o}
		return p.Run(cmd.Context())
	})
	flags := cmd.Flags()
	flags.StringVar(&o.Egress, "egress", "", "egress group to probe for")
	flags.StringVar(&node, "node", "", "node to probe for, if each node has its own egress IP")
	addProxyFlag(cmd, &proxy, "proxy")
	flags.StringVar(&noProxy, "no-proxy", os.Getenv("NO_PROXY"), "registries that are reached without the proxy")
	flags.StringVar(&o.Authorities, "authorities", os.Getenv("PROBE_AUTHORITIES"), "CA bundle for registries in PEM format, in addition to the system's")
	return cmd
}
