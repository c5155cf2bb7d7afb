// Package cluster connects the plugin to a cluster. It finds workloads and their owners, reads what Pace wrote on
// objects, and writes a person's orders there.
//
// What it does not do: it prints nothing and decides nothing about budgets.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/redact"
)

// Cluster is a connection to a cluster.
type Cluster struct {
	Client     client.WithWatch
	Namespace  string                        // as the flags or the context say
	Context    string                        // the context in the kubeconfig; may be empty
	Version    func() (*version.Info, error) // the version of the API server
	Kubernetes kubernetes.Interface          // for the packages of kubectl
	// Kubelet returns the configuration of a node's kubelet, through the API server.
	Kubelet func(ctx context.Context, node string) ([]byte, error)
	// Ask sends an HTTP request to a port of a pod and returns the body of the answer.
	Ask func(ctx context.Context, pod types.NamespacedName, port int, path string) ([]byte, error)
}

// Options has what Connect needs besides the flags.
type Options struct {
	UserAgent string            // names the plugin to the API server
	InPod     bool              // the process runs in a pod of a cluster
	Warn      func(text string) // gets every warning of the API server; may be nil
}

var ErrNoKubeconfig = errors.New("no kubeconfig: set KUBECONFIG, put a file at ~/.kube/config, or name one with --kubeconfig")

func Scheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	kinds := runtime.NewSchemeBuilder(clientgoscheme.AddToScheme, v1alpha1.AddToScheme, apiextensionsv1.AddToScheme)
	if err := kinds.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("building the scheme: %w", err)
	}
	return scheme, nil
}

// Connect prepares a connection to the cluster that the flags name. It sends no request yet.
func Connect(flags *genericclioptions.ConfigFlags, o Options) (*Cluster, error) {
	loader := flags.ToRawKubeConfigLoader()
	raw, err := loader.RawConfig()
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", redact.Error(err))
	}
	if len(raw.Clusters) == 0 && *flags.APIServer == "" && !o.InPod {
		return nil, ErrNoKubeconfig
	}
	namespace, _, err := loader.Namespace()
	config, unusable := flags.ToRESTConfig()
	if err := cmp.Or(err, unusable); err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", redact.Error(err))
	}
	config = rest.CopyConfig(config)
	// The default of 5 requests a second is slow for a person. 50 still leave room for controllers.
	config.UserAgent, config.QPS, config.Burst = o.UserAgent, 50, 100
	config.WarningHandler = warnings(o.Warn)
	scheme, noScheme := Scheme()
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	clientset, noClientset := kubernetes.NewForConfig(config)
	if err := cmp.Or(noScheme, err, noClientset); err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", redact.Credentials(config.Host), redact.Error(err))
	}
	return &Cluster{
		Client: streaming{c, clientset.CoreV1().RESTClient()}, Namespace: namespace, Context: cmp.Or(*flags.Context, raw.CurrentContext),
		Kubernetes: clientset, Version: clientset.ServerVersion, Ask: askPods(config), Kubelet: askKubelets(clientset.RESTClient()),
	}, nil
}

// warnings passes on the warnings of the API server.
type warnings func(text string)

// HandleWarningHeader implements rest.WarningHandler. The API server's own warnings have code 299.
func (w warnings) HandleWarningHeader(code int, _ string, text string) {
	if w != nil && code == 299 && text != "" {
		w(text)
	}
}

// forbidden matches the API server's standard refusal. Source: k8s.io/apiserver/pkg/endpoints/handlers/responsewriters.
var forbidden = regexp.MustCompile(`User "([^"]*)" cannot (\w+) resource "([^"]*)" in API group "([^"]*)"( at the cluster scope| in the namespace "([^"]*)")?`)

// Explain adds to an error of the API what the reader can do about it. program is how the reader calls the plugin.
func Explain(err error, program string) error {
	switch {
	case meta.IsNoMatchError(err):
		return fmt.Errorf("pace is not installed in this cluster: `%s install --dry-run` shows what it would create (%w)", program, err)
	case apierrors.IsForbidden(err):
		if m := forbidden.FindStringSubmatch(err.Error()); m != nil {
			where := "in the whole cluster"
			if m[6] != "" {
				where = "in namespace " + m[6]
			}
			return &forbiddenError{User: m[1], Verb: m[2], Resource: strings.TrimSuffix(m[3]+"."+m[4], "."), Where: where, err: err}
		}
	case apierrors.IsUnauthorized(err):
		return fmt.Errorf("the cluster does not accept these credentials: log in again, or choose another --context (%w)", err)
	case apierrors.IsConflict(err):
		return fmt.Errorf("another client changed the object at the same time, so nothing was written; run the command again (%w)", err)
	case errors.Is(err, context.DeadlineExceeded) || apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err):
		return fmt.Errorf("the cluster did not answer in time (%w)", err)
	}
	if _, ok := errors.AsType[*url.Error](err); ok {
		return fmt.Errorf("cannot reach the cluster; check --context and --server (%w)", err)
	}
	return err
}

// Unseen adds the note if err says that the user may not read something. It returns every other error.
func Unseen(err error, notes *[]string, note string) error {
	if !apierrors.IsForbidden(err) {
		return err
	}
	*notes = append(*notes, note)
	return nil
}

// forbiddenError says what a user may not do, and which role would allow it.
type forbiddenError struct {
	User, Verb, Resource, Where string

	err error
}

func (e *forbiddenError) Error() string {
	role := "the role pace-edit, or for " // the smallest role with this verb
	switch reads := e.Verb == "get" || e.Verb == "list" || e.Verb == "watch"; {
	case reads && e.Resource == "nodes": // no role for users allows that
		role = ""
	case reads && strings.HasSuffix(e.Resource, "."+v1alpha1.Group):
		role = "the role pace-view, or for "
	case reads:
		role = "the role view, or for "
	case e.Where == "in the whole cluster":
		role = "the role pace-admin, or for "
	}
	return fmt.Sprintf("forbidden: user %q cannot %s %s %s; nothing was changed. Ask an administrator for %sthat permission",
		e.User, e.Verb, e.Resource, e.Where, role)
}

func (e *forbiddenError) Unwrap() error { return e.err }
