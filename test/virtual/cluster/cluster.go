//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/inprocess"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/twins/play"
	"github.com/pullpace/pace/test/virtual/apiserver"
	"github.com/pullpace/pace/test/virtual/kubelet"
)

// A Cluster plays histories. It lives as long as its bubble.
type Cluster struct {
	server     *apiserver.Server
	client     client.Client
	clientset  kubernetes.Interface
	registries *registries
	service    service
	nodes      map[string]*node
	// neighbours has the webhooks of other teams, by host name.
	neighbours sync.Map
}

var _ play.Cluster = (*Cluster)(nil)

// A node is a machine, and its kubelet since the last boot.
type node struct {
	machine  *kubelet.Machine
	kubelet  *kubelet.Kubelet
	cutPower context.CancelFunc
}

func (l *Lab) start(ctx context.Context, o Options) (*Cluster, error) {
	c := &Cluster{server: l.server, nodes: map[string]*node{}}
	caches, err := l.server.Start(ctx, l.installed[o.Installation].Clone(), c.webhookTransport())
	if err != nil {
		return nil, err
	}
	c.service.pods = caches.Core().V1().Pods().Lister()
	caches.Start(ctx.Done())
	admin := l.server.Config(ctx, apiserver.Admin)
	c.clientset = kubernetes.NewForConfigOrDie(admin)
	if c.client, err = client.New(admin, client.Options{Scheme: l.scheme}); err != nil {
		return nil, fmt.Errorf("making a client: %w", err)
	}
	if c.registries, err = startRegistries(ctx, l.ca); err != nil {
		return nil, err
	}
	if _, err := c.registries.AddHost(registry.HostConfig{Name: ground.Infra}); err != nil {
		return nil, err
	}
	errs := []error{c.Push(ctx, stage.Unmetered)}
	for i := range o.Nodes {
		name := fmt.Sprint("node-", i+1)
		c.nodes[name] = &node{machine: &kubelet.Machine{
			Name: name, Version: "v" + o.Kubernetes + ".0", Registries: c.registries.server.Transport(egressIP),
			Programs: map[string]kubelet.Program{paceImage: c.runPace},
		}}
		errs = append(errs, c.PowerOn(ctx, name))
	}
	if err := errors.Join(append(errs, startControlPlane(ctx, l.server))...); err != nil {
		return nil, err
	}
	if o.Installation == NoInstallation {
		return c, nil
	}
	return c, await(ctx, "Pace to be ready", func(ctx context.Context) (bool, string, error) {
		var policy v1alpha1.PacePolicy
		err := c.client.Get(ctx, client.ObjectKey{Name: "default"}, &policy)
		ready := len(c.service.endpoints())
		return ready == 2 && policy.Status.ObservedGeneration > 0, fmt.Sprintf("%d replicas are Ready", ready), err
	})
}

func await(ctx context.Context, goal string, check stage.Check) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return stage.PollEvery(ctx, time.Second, goal, check)
}

func (c *Cluster) webhookTransport() http.RoundTripper {
	return &inprocess.Transport{Handler: func(r *http.Request) (http.Handler, error) {
		if neighbour, ok := c.neighbours.Load(r.Host); ok {
			return neighbour.(http.Handler), nil
		}
		return c.service.connect()
	}}
}

// Clients returns the clients of the administrator.
func (c *Cluster) Clients() (client.Client, kubernetes.Interface) { return c.client, c.clientset }

// Nodes returns the names of the nodes.
func (c *Cluster) Nodes() []string { return slices.Sorted(maps.Keys(c.nodes)) }

// Push pushes an image.
func (c *Cluster) Push(ctx context.Context, image string) error { return c.registries.push(ctx, image) }

// NewStage creates what [stage.Lab.New] creates on a real cluster.
func (c *Cluster) NewStage(ctx context.Context, name string, o stage.Options) (play.Stage, error) {
	host, _, err := o.AddHost(c.registries, name)
	if err != nil {
		return play.Stage{}, err
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if !o.NotPaced {
		namespace.Labels = map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}
	}
	errs := []error{c.Push(ctx, host.Name()+"/probe:1"), c.client.Create(ctx, namespace)}
	if o.Login {
		errs = append(errs, c.client.Create(ctx, ground.NewPullSecret(name, name, host.Name(), name, stage.Password)))
	}
	if o.Login && !o.NoBudget {
		errs = append(errs, c.client.Create(ctx, ground.NewPullSecret(v1alpha1.Namespace, name, host.Name(), name, stage.Password)))
	}
	if !o.NoBudget {
		errs = append(errs, c.addBudget(ctx, o.Budget(name, host, c.registries.server.CA()), o))
	}
	return play.Stage{Name: name, Host: host, Identity: o.Identity(name, egressIP), Log: c.registries.server.Log()}, errors.Join(errs...)
}

func (c *Cluster) addBudget(ctx context.Context, budget *v1alpha1.PullBudget, o stage.Options) error {
	if err := c.client.Create(ctx, budget); err != nil {
		return err
	}
	return await(ctx, "a first probe", func(ctx context.Context) (bool, string, error) {
		err := c.client.Get(ctx, client.ObjectKeyFromObject(budget), budget)
		return slices.ContainsFunc(budget.Status.Accounts, o.IsRead), fmt.Sprintf("%+v", budget.Status), err
	})
}

// StartWebhook registers another team's webhook for the pods of a namespace.
func (c *Cluster) StartWebhook(ctx context.Context, namespace string) (*stage.Webhook, error) {
	webhook := &stage.Webhook{}
	host := namespace + ".policy.test"
	c.neighbours.Store(host, webhook)
	var configuration admissionregistrationv1.ValidatingWebhookConfiguration
	if err := yaml.Unmarshal([]byte(stage.WebhookOptions{}.Configuration(namespace, host, "")), &configuration); err != nil {
		return nil, fmt.Errorf("reading a webhook's configuration: %w", err)
	}
	return webhook, c.client.Create(ctx, &configuration)
}

// PowerOn boots a node, which runs until ctx ends.
func (c *Cluster) PowerOn(ctx context.Context, name string) (err error) {
	n := c.nodes[name]
	if n.cutPower != nil { // a graceful shutdown may still be under way
		n.cutPower()
	}
	ctx, n.cutPower = context.WithCancel(ctx)
	n.kubelet, err = n.machine.Boot(ctx, kubernetes.NewForConfigOrDie(c.server.Config(ctx, "system:node:"+name)))
	return err
}

// PowerOff kills a node.
func (c *Cluster) PowerOff(_ context.Context, name string) error {
	c.nodes[name].cutPower()
	return nil
}

// ShutDown begins the graceful shutdown of a node.
func (c *Cluster) ShutDown(ctx context.Context, name string) error {
	n := c.nodes[name]
	time.AfterFunc(kubelet.ShutdownGracePeriod, n.cutPower)
	return n.kubelet.ShutDown(ctx)
}
