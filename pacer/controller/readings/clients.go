package readings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/registry"
)

// Asker asks one registry as one identity.
type Asker interface {
	Probe(ctx context.Context, repository string) (quota.Observation, error)
	Shape(ctx context.Context, ref string) (manifests int, digest string, err error)
}

var _ Asker = (*registry.Client)(nil)

// Open returns the asker for a PullBudget. In production it is [Clients.Open].
type Open func(ctx context.Context, budget *v1alpha1.PullBudget) (Asker, error)

// inspector is an Asker that also tells whether an answer had rate limit headers.
type inspector interface {
	Inspect(ctx context.Context, ref string) (registry.Image, error)
}

var _ inspector = (*registry.Client)(nil)

// shape asks how many manifests an image is made of, and whether it is exempt from the rate limit.
func (open Open) shape(ctx context.Context, image core.Image, budget *v1alpha1.PullBudget) (engine.ImageShape, error) {
	var answer registry.Image
	client, err := open(ctx, budget)
	if err == nil {
		answer, err = inspectImage(ctx, client, image)
	}
	if err != nil && !errors.Is(err, registry.ErrNoImage) {
		log.FromContext(ctx).V(1).Info("image not checked", "image", image, "cause", err.Error())
	}
	shape := engine.ImageShape{Image: image, Manifests: answer.Manifests, Public: err == nil && budget.Spec.Credentials == nil}
	shape.Exempt = answer.NoLimit && reportsLimit(ctx, client, budget)
	return shape, err
}

func inspectImage(ctx context.Context, client Asker, image core.Image) (registry.Image, error) {
	if i, ok := client.(inspector); ok {
		return i.Inspect(ctx, string(image))
	}
	manifests, digest, err := client.Shape(ctx, string(image))
	return registry.Image{Manifests: manifests, Digest: digest}, err
}

// reportsLimit reports whether the same client gets rate limit headers for the probe repository right now. Only then
// does their absence say something about an image. An earlier probe would not do: it may have left from another node, or
// before a proxy began to strip headers.
func reportsLimit(ctx context.Context, client Asker, budget *v1alpha1.PullBudget) bool {
	repository := probeRepository(budget)
	if repository == "" || budget.Spec.Settings().Fixed != nil || hasNoLimit(budget) {
		return false
	}
	answer, err := client.Probe(ctx, repository)
	if err != nil {
		log.FromContext(ctx).V(1).Info("probe for rate limit headers failed", "budget", budget.Name, "cause", err.Error())
		return false
	}
	return answer.Header.HasLimit && answer.Header.HasRemaining
}

// hasNoLimit reports whether all accounts of a PullBudget are known to be unlimited. Then no answer has the headers, and a
// second HEAD for each image would be wasted.
func hasNoLimit(budget *v1alpha1.PullBudget) bool {
	limited := func(a v1alpha1.AccountStatus) bool { return !a.Unlimited }
	return len(budget.Status.Accounts) > 0 && !slices.ContainsFunc(budget.Status.Accounts, limited)
}

// probeRepository returns the repository that probes of a PullBudget ask for, or "" if any image has to do.
func probeRepository(budget *v1alpha1.PullBudget) string {
	named := ptr.Deref(budget.Spec.Probe, v1alpha1.Probe{}).Repository
	return cmp.Or(named, registry.DefaultRepository(budget.Spec.Registry))
}

// Clients makes an asker for each PullBudget, and keeps it with its tokens until the PullBudget or its Secret
// changes. It is safe for concurrent use.
type Clients struct {
	reader    client.Reader
	namespace string
	common    registry.Config // what all clients share: the user agent, the cluster's network and the clock

	mu   sync.Mutex
	kept map[string]keptClient
}

// Network is how a cluster reaches registries. Proxy and NoProxy are as in HTTPS_PROXY and NO_PROXY. Authorities, as
// PEM, are trusted besides those of the system.
type Network struct {
	Proxy, NoProxy, Authorities string
	// Dialer replaces the machine's network and the proxy, unless it is nil.
	Dialer Dialer
}

// A Dialer opens connections, as a [net.Dialer] does.
type Dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// NewClients returns the clients of a cluster whose Secrets are in a namespace.
func NewClients(c client.Reader, namespace, version string, n Network, now func() time.Time) (*Clients, error) {
	proxy, err := registry.ParseProxy(n.Proxy, n.NoProxy)
	if err != nil {
		return nil, fmt.Errorf("reading the proxy of probes: %w", err)
	}
	common := registry.Config{UserAgent: "pace/" + version, Proxy: proxy, CABundle: []byte(n.Authorities), Clock: now}
	if n.Dialer != nil {
		common.Dial = n.Dialer.DialContext
	}
	return &Clients{reader: c, namespace: namespace, common: common, kept: map[string]keptClient{}}, nil
}

// maxClients bounds the clients that are kept, because discovered PullBudgets come and go.
const maxClients = 1024

// keptClient is a client with the version of the PullBudget and the Secret that it was made for.
type keptClient struct {
	madeFor string
	client  *registry.Client
}

// Open returns the asker for a PullBudget.
func (c *Clients) Open(ctx context.Context, budget *v1alpha1.PullBudget) (Asker, error) {
	cfg, secretVersion, err := c.config(ctx, budget)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	version := fmt.Sprint(budget.UID, "/", budget.Generation, "/", secretVersion)
	if kept := c.kept[budget.Name]; kept.madeFor == version {
		return kept.client, nil
	}
	client, err := registry.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("reading PullBudget %q: %w", budget.Name, err)
	}
	if len(c.kept) >= maxClients {
		clear(c.kept) // costs each PullBudget that still exists one more token
	}
	c.kept[budget.Name] = keptClient{version, client}
	return client, nil
}

// Logins returns the names of the Secrets that have a login for a registry.
func (c *Clients) Logins(ctx context.Context, host string) (names []string, err error) {
	var secrets corev1.SecretList
	if err := c.reader.List(ctx, &secrets, client.InNamespace(c.namespace)); err != nil {
		return nil, fmt.Errorf("looking for credentials: %w", err)
	}
	for _, s := range secrets.Items {
		if _, _, err := registry.Credentials(s.Data[corev1.DockerConfigJsonKey], host); err == nil && s.Type == corev1.SecretTypeDockerConfigJson {
			names = append(names, s.Name)
		}
	}
	return names, nil
}

// config returns how to ask the registry of a PullBudget, and the version of its Secret.
func (c *Clients) config(ctx context.Context, budget *v1alpha1.PullBudget) (registry.Config, string, error) {
	cfg := c.common
	cfg.Host = budget.Spec.Registry
	if probe := budget.Spec.Probe; probe != nil {
		cfg.Endpoint, cfg.RealmHosts = probe.Endpoint, probe.TokenRealmHosts
		if probe.CABundle != "" {
			cfg.CABundle = []byte(string(c.common.CABundle) + "\n" + probe.CABundle)
		}
	}
	if budget.Spec.Credentials == nil {
		return cfg, "", nil
	}
	var secret corev1.Secret
	key := client.ObjectKey{Namespace: c.namespace, Name: budget.Spec.Credentials.SecretName}
	if err := c.reader.Get(ctx, key, &secret); err != nil {
		return cfg, "", fmt.Errorf("reading the credentials of PullBudget %q: %w", budget.Name, err)
	}
	if secret.Type != corev1.SecretTypeDockerConfigJson {
		// A Secret of another type is for something else, and must not leave the cluster.
		return cfg, "", fmt.Errorf("reading Secret %q of PullBudget %q: it is of type %q, want %s", key.Name, budget.Name, secret.Type, corev1.SecretTypeDockerConfigJson)
	}
	var err error
	cfg.Username, cfg.Password, err = registry.Credentials(secret.Data[corev1.DockerConfigJsonKey], budget.Spec.Registry)
	if err != nil {
		return cfg, "", fmt.Errorf("reading Secret %q of PullBudget %q: %w", key.Name, budget.Name, err)
	}
	return cfg, secret.ResourceVersion, nil
}
