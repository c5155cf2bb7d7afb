//go:build linux

package stage

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/registry/dialect"
	"github.com/pullpace/pace/test/registry/limit"
)

// Options say how a stage differs from the usual one, which allows 8 pulls in any 10 s and reports
// them in the headers of Docker Hub.
type Options struct {
	Limit  int64
	Window time.Duration
	Counts registry.Counts
	// Taken is how much somebody else has used of the limit before Pace first asks.
	Taken int64
	// Fixed declares the limit in the PullBudget. The registry then sends no headers.
	Fixed bool
	// Silent makes the registry send no headers, although the PullBudget declares no limit.
	Silent bool
	// Unlimited makes the registry serve every pull and report no rate limit, as most private registries do.
	Unlimited bool
	// MaxInFlight is declared in the PullBudget of an Unlimited registry, unless it is 0.
	MaxInFlight int32
	// NotPaced leaves out the label that turns Pace on in the namespace.
	NotPaced bool
	// NoBudget leaves out the PullBudget.
	NoBudget bool
	// Policy applies to the stage's namespace instead of the default policy.
	Policy *v1alpha1.PacePolicySpec
	// Login makes the registry count by user. The user is called like the stage. Pods have a pull
	// secret, and Pace has the login too.
	Login bool
	// Strict makes the registry refuse a wrong login. Otherwise it treats the request as anonymous,
	// as Docker Hub does.
	Strict  bool
	Share   *v1alpha1.Share
	Breaker *v1alpha1.Breaker
	Peers   v1alpha1.Peers
	// PullSecrets are the names of further pull secrets that log in to the account.
	PullSecrets []string
}

// Limit and Window are the limit of a stage unless its options say otherwise.
const (
	Limit  = 8
	Window = 10 * time.Second
)

// Stage is the corner of one case. Its namespace and its PullBudget have its name, and its registry
// host begins with it.
type Stage struct {
	*Lab
	Name string
	Host *registry.Host
	// Tokens is the token service of the host, or nil if nobody logs in.
	Tokens  *registry.TokenService
	Options Options

	// neighbourObjects are the policies and bindings that Bind has applied, as kind/name.
	neighbourObjects []string
}

// New creates a stage. If it has a PullBudget, New waits for the first reading.
func (l *Lab) New(ctx context.Context, name string, o Options) (*Stage, error) {
	if o.Limit == 0 {
		o.Limit = Limit
	}
	if o.Window == 0 {
		o.Window = Window
	}
	if o.Counts == "" {
		o.Counts = registry.CountsManifestGET
	}
	s := &Stage{Lab: l, Name: name, Options: o}
	if err := s.addRegistry(ctx); err != nil {
		return nil, err
	}
	s.Host.Spend(s.Identity(), o.Taken)
	return s, s.addObjects(ctx)
}

// OtherNamespace creates a namespace whose pods pull from the stage's registry host, under the stage's PullBudget.
func (s *Stage) OtherNamespace(ctx context.Context, suffix string, paced bool) (*Stage, error) {
	other := &Stage{Lab: s.Lab, Name: s.Name + "-" + suffix, Host: s.Host, Options: Options{NoBudget: true, NotPaced: !paced}}
	return other, other.addObjects(ctx)
}

// Beside creates the same stage on another cluster. Both share the registry host and, with a login,
// the account.
func (s *Stage) Beside(ctx context.Context, other *Lab) (*Stage, error) {
	if err := other.Reach(s.Host.Name()); err != nil {
		return nil, err
	}
	twin := &Stage{Lab: other, Name: s.Name, Host: s.Host, Tokens: s.Tokens, Options: s.Options}
	return twin, twin.addObjects(ctx)
}

// Hosts is where registry hosts and token services are added.
type Hosts interface {
	AddHost(registry.HostConfig) (*registry.Host, error)
	AddToken(registry.TokenConfig) (*registry.TokenService, error)
}

// AddHost adds the registry host of the stage with some name, and its token service if it has one.
func (o Options) AddHost(hosts Hosts, name string) (host *registry.Host, tokens *registry.TokenService, err error) {
	config := registry.HostConfig{
		Name: hostOf(name), Dialect: dialect.DockerHub, Denial: registry.HubDenial(),
		Limiters: []registry.Limiter{{
			Spec: limit.Spec{Kind: limit.RollingLog, Limit: o.Limit, Window: o.Window},
			Per:  registry.PerEgressIP, Counts: o.Counts,
		}},
	}
	if o.Fixed || o.Silent {
		config.Dialect = dialect.None
	}
	if o.Login {
		config.Auth, config.Limiters[0].Per = registry.BearerAuth, registry.PerAccount
		config.Token, err = hosts.AddToken(registry.TokenConfig{Host: config.Name, Accounts: map[string]string{name: Password}, Downgrade: !o.Strict})
		if err != nil {
			return nil, nil, err
		}
		if o.Strict {
			config.Private = []string{"*"}
		}
	}
	if o.Unlimited {
		config.Dialect = dialect.None
		config.Limiters = nil
	}
	host, err = hosts.AddHost(config)
	return host, config.Token, err
}

// addRegistry adds the registry host, and its token service and mirror if it has them.
func (s *Stage) addRegistry(ctx context.Context) (err error) {
	if s.Host, s.Tokens, err = s.Options.AddHost(s, s.Name); err != nil {
		return err
	}
	if s.Mirror() != "" {
		if _, err := s.AddHost(registry.HostConfig{Name: s.Mirror(), Store: s.Host.Store()}); err != nil {
			return err
		}
	}
	return s.Push(ctx, s.Image("probe"))
}

// addObjects creates the stage's objects. If it has a PullBudget, addObjects waits for the first
// reading.
func (s *Stage) addObjects(ctx context.Context) error {
	if err := s.Namespace(ctx, s.Name, !s.Options.NotPaced); err != nil {
		return err
	}
	if s.Options.Login {
		if err := s.PullSecret(ctx, s.Name, s.Name, s.Host.Name(), s.Name, Password); err != nil {
			return err
		}
	}
	if s.Options.Policy != nil {
		if err := s.applyPolicy(ctx); err != nil {
			return err
		}
	}
	if s.Options.NoBudget {
		return nil
	}
	return s.addBudget(ctx)
}

// Password is the password of every user.
const Password = "correct horse"

// addBudget creates the PullBudget and waits for its first reading.
func (s *Stage) addBudget(ctx context.Context) error {
	if s.Options.Login {
		if err := s.GiveCredentials(ctx, Password); err != nil {
			return err
		}
	}
	if err := s.Client.Create(ctx, s.Budget()); err != nil {
		return fmt.Errorf("creating PullBudget %q: %w", s.Name, err)
	}
	return s.AwaitAccount(ctx, "a first reading", s.Options.IsRead)
}

// IsRead reports whether Pace has probed the stage's registry for the first time.
func (o Options) IsRead(a v1alpha1.AccountStatus) bool {
	if o.Unlimited || o.Silent {
		return a.Grade == "Never"
	}
	return a.Grade == "OK" && a.Limit == o.Limit
}

// GiveCredentials stores the Secret with which Pace logs in as the stage's user.
func (s *Stage) GiveCredentials(ctx context.Context, password string) error {
	if err := s.PullSecret(ctx, v1alpha1.Namespace, s.Name, s.Host.Name(), s.Name, password); err != nil {
		return err
	}
	return s.Adopt(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: s.Name}})
}

// Budget returns the PullBudget of the stage, without creating it.
func (s *Stage) Budget() *v1alpha1.PullBudget {
	budget := s.Options.Budget(s.Name, s.Host, s.Registry.CA())
	if s.Mirror() != "" {
		budget.Spec.Mirrors = []string{s.Mirror()}
	}
	return budget
}

// Budget returns the PullBudget of the stage with some name.
func (o Options) Budget(name string, host *registry.Host, ca *registry.CA) *v1alpha1.PullBudget {
	budget := &v1alpha1.PullBudget{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: v1alpha1.PullBudgetSpec{
			Registry: host.Name(),
			Probe:    &v1alpha1.Probe{Repository: "probe:1", CABundle: string(ca.PEM())},
			Share:    o.Share,
			Breaker:  o.Breaker,
			Peers:    o.Peers,
		},
	}
	if o.Fixed {
		budget.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: o.Limit, Window: &metav1.Duration{Duration: o.Window}}
	}
	if o.MaxInFlight > 0 {
		budget.Spec.Limit = &v1alpha1.Limit{MaxInFlight: o.MaxInFlight}
	}
	if o.Login {
		budget.Spec.Identity, budget.Spec.Credentials = v1alpha1.Credentials, &v1alpha1.BudgetCredentials{SecretName: name}
		budget.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: append([]string{name}, o.PullSecrets...)}
	}
	return budget
}

// Identity returns the login or address that the registry counts the nodes' pulls for.
func (s *Stage) Identity() registry.Identity { return s.Options.Identity(s.Name, s.Address) }

// Identity returns the same for the stage with some name, whose nodes have an egress IP.
func (o Options) Identity(name, address string) registry.Identity {
	if o.Login {
		return registry.Account(name, address)
	}
	return registry.Anonymous(address)
}

// Mirror returns the host that nodes ask first for the stage's images, or nothing if there is none.
func (s *Stage) Mirror() string {
	if strings.HasPrefix(s.Name, Mirrored) {
		return mirrorOf(s.Name)
	}
	return ""
}

// Clear deletes the stage's objects before its case ends. It does not wait until they are gone.
func (s *Stage) Clear(ctx context.Context) error {
	if out := s.Kubectl(ctx, "delete", "namespace", s.Name, "--wait=false", "--ignore-not-found"); out.Code != 0 {
		return fmt.Errorf("clearing the stage: %s", out)
	}
	if s.Options.Policy != nil {
		if err := s.removePolicy(ctx); err != nil {
			return err
		}
	}
	if s.Options.NoBudget {
		return nil
	}
	if out := s.Kubectl(ctx, "delete", "pullbudget", s.Name, "--wait=false"); out.Code != 0 && !strings.Contains(out.Stderr, "not found") {
		return fmt.Errorf("clearing the stage: %s", out)
	}
	return nil
}

// ClearAway deletes the stage's objects and waits until they are gone, also from the nodes.
func (s *Stage) ClearAway(ctx context.Context) error {
	if err := s.Clear(ctx); err != nil {
		return err
	}
	return Poll(ctx, "the stage's objects to be gone", func(ctx context.Context) (bool, string, error) {
		_, err := s.Cluster.Client().CoreV1().Namespaces().Get(ctx, s.Name, metav1.GetOptions{})
		if !apierrors.IsNotFound(err) {
			return false, "the namespace is there", err
		}
		for _, n := range s.Cluster.Nodes() {
			if runs, err := n.Runs(ctx, s.Name); runs || err != nil {
				return false, n.Name() + " still takes its pods down", err
			}
		}
		return true, "", nil
	})
}
