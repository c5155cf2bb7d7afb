//go:build linux

package cluster

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// startTimeout is the time limit of each starting step. Even a busy machine with two cores needs
// only a fraction of it.
const startTimeout = 2 * time.Minute

// startControlPlane starts everything except nodes.
func (c *Cluster) startControlPlane(ctx context.Context) error {
	if err := c.writeKeys(); err != nil {
		return err
	}
	etcd := []string{
		"etcd", "--data-dir=" + c.path("etcd"), "--log-level=warn",
		"--listen-client-urls=http://127.0.0.1:2379,unix://" + c.path(etcdSocket), "--advertise-client-urls=http://127.0.0.1:2379",
		"--listen-peer-urls=http://127.0.0.1:2380",
		// No data must survive a crash of the machine.
		"--unsafe-no-fsync",
	}
	if err := c.launchOther(ctx, "etcd", etcd); err != nil {
		return err
	}
	if err := c.startAPIServer(ctx); err != nil {
		return err
	}
	if err := c.StartControllers(ctx); err != nil {
		return err
	}
	return c.StartScheduler(ctx)
}

// StopScheduler kills the scheduler.
func (c *Cluster) StopScheduler(ctx context.Context) error {
	return c.stopOther(ctx, kubeScheduler)
}

// StartScheduler starts the scheduler after StopScheduler.
func (c *Cluster) StartScheduler(ctx context.Context) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	scheduler := append([]string{
		kubeScheduler, "--kubeconfig=" + c.path("admin.kubeconfig"), "--leader-elect=false",
		"--bind-address=127.0.0.1", "--kube-api-qps=200", "--kube-api-burst=300",
	}, c.options.SchedulerArgs...)
	return c.launchOther(ctx, kubeScheduler, scheduler)
}

// launchOther starts a program in the world, with additions to its environment.
func (c *Cluster) launchOther(ctx context.Context, name string, args []string, env ...string) error {
	p, err := c.launch(ctx, c.world.Cell, name, args, env)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.otherProcesses = append(c.otherProcesses, p)
	return nil
}

// StopControllers kills the controller manager. Unlike a frozen one, the next lists all objects before it acts on any. So it
// does not add pods to a ReplicaSet whose pods it has not seen yet.
func (c *Cluster) StopControllers(ctx context.Context) error {
	return c.stopOther(ctx, controllerManager)
}

// stopOther kills a process that launchOther started.
func (c *Cluster) stopOther(ctx context.Context, name string) error {
	p, err := c.find(name)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.otherProcesses = slices.DeleteFunc(c.otherProcesses, func(other *process) bool { return other == p })
	c.mu.Unlock()
	return p.kill(ctx)
}

// StartControllers starts the controller manager after StopControllers. Each of its controllers acts as its own service account,
// as with kubeadm, so admission sees the users that it would see in production.
func (c *Cluster) StartControllers(ctx context.Context) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	manager := append([]string{
		controllerManager, "--kubeconfig=" + c.path(managerKubeconfig), "--use-service-account-credentials", "--leader-elect=false",
		"--bind-address=127.0.0.1", "--root-ca-file=" + c.path("pki", "ca.crt"),
		"--service-account-private-key-file=" + c.path("pki", "accounts.key"),
		"--kube-api-qps=200", "--kube-api-burst=300",
	}, c.options.ControllerManagerArgs...)
	return c.launchOther(ctx, controllerManager, manager)
}

// FreezeControllers stops the controller manager until thaw is called. It then finds all changes at
// once.
func (c *Cluster) FreezeControllers(ctx context.Context) (thaw func() error, err error) {
	return c.freeze(ctx, controllerManager)
}

// FreezeScheduler stops the scheduler until thaw is called.
func (c *Cluster) FreezeScheduler(ctx context.Context) (thaw func() error, err error) {
	return c.freeze(ctx, kubeScheduler)
}

func (c *Cluster) freeze(ctx context.Context, name string) (thaw func() error, err error) {
	p, err := c.find(name)
	if err != nil {
		return nil, err
	}
	return p.freeze(ctx)
}

// find returns a process that the cluster may control.
func (c *Cluster) find(name string) (*process, error) {
	if err := c.checkControl(); err != nil {
		return nil, err
	}
	for _, p := range c.processes() {
		if p.name == name {
			return p, nil
		}
	}
	return nil, fmt.Errorf("no %s is running", name)
}

const (
	controllerManager = "kube-controller-manager"
	kubeScheduler     = "kube-scheduler"
	kwok              = "kwok"
)

const managerKubeconfig = "controller-manager.kubeconfig"

// writeKeys writes certificates, keys, and the kubeconfigs of the administrator and the controller manager.
func (c *site) writeKeys() error {
	holders := map[string]identity{
		"admin": {user: "admin", groups: []string{"system:masters"}},
		"api": {user: "kube-apiserver", hosts: []string{
			apiService().String(), c.plan.world().String(), c.plan.bridge().String(), "127.0.0.1",
			"kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local",
		}},
		"accounts": {user: "service-accounts"},
	}
	files := map[string][]byte{c.path("pki", "ca.crt"): c.ca.pem}
	for name, holder := range holders {
		made, err := c.ca.issue(holder)
		if err != nil {
			return err
		}
		files[c.path("pki", name+".crt")], files[c.path("pki", name+".key")] = made.cert, made.key
	}
	for file, content := range files {
		if err := os.WriteFile(file, content, 0o600); err != nil {
			return fmt.Errorf("writing keys: %w", err)
		}
	}
	manager, err := c.ca.issue(identity{user: "system:kube-controller-manager"})
	if err != nil {
		return err
	}
	if err := c.writeKubeconfig(c.path(managerKubeconfig), c.plan.world(), manager); err != nil {
		return err
	}
	admin := certificatePair{files[c.path("pki", "admin.crt")], files[c.path("pki", "admin.key")]}
	c.kubeconfig = c.path("admin.kubeconfig")
	if err := c.writeKubeconfig(c.kubeconfig, c.plan.world(), admin); err != nil {
		return err
	}
	return c.loadKubeconfig()
}

// writeKubeconfig writes a kubeconfig for a client that reaches the API server at that address.
func (c *site) writeKubeconfig(file string, server netip.Addr, client certificatePair) error {
	config := clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"pace": {
			Server: "https://" + server.String(), CertificateAuthorityData: c.ca.pem,
		}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"pace": {ClientCertificateData: client.cert, ClientKeyData: client.key}},
		Contexts:       map[string]*clientcmdapi.Context{"pace": {Cluster: "pace", AuthInfo: "pace"}},
		CurrentContext: "pace",
	}
	if err := clientcmd.WriteToFile(config, file); err != nil {
		return fmt.Errorf("writing kubeconfig: %w", err)
	}
	return nil
}

func (c *site) loadKubeconfig() (err error) {
	if c.rest, err = clientcmd.BuildConfigFromFlags("", c.kubeconfig); err != nil {
		return fmt.Errorf("reading kubeconfig: %w", err)
	}
	c.rest.QPS, c.rest.Burst = 200, 300
	c.rest.WarningHandler = rest.NoWarnings{} // warnings are for people, who see them in kubectl or the plugin
	if c.client, err = kubernetes.NewForConfig(c.rest); err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	return nil
}

// awaitAccount waits until pods can be created in the default namespace.
func (c *Cluster) awaitAccount(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return c.waitFor(ctx, "the default service account", func(ctx context.Context) error {
		_, err := c.client.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{})
		return err
	})
}

// Kubeconfig returns the path of a kubeconfig with all rights.
func (c *site) Kubeconfig() string { return c.kubeconfig }

// RESTConfig returns a client configuration with all rights.
func (c *site) RESTConfig() *rest.Config { return rest.CopyConfig(c.rest) }

// Client returns a client with all rights.
func (c *site) Client() kubernetes.Interface { return c.client }

// ServerCertificate issues a certificate that all nodes trust, for a registry
// or token service with these names or addresses.
func (c *site) ServerCertificate(hosts ...string) (tls.Certificate, error) {
	if err := c.checkControl(); err != nil {
		return tls.Certificate{}, err
	}
	made, err := c.ca.issue(identity{user: hosts[0], hosts: hosts})
	if err != nil {
		return tls.Certificate{}, err
	}
	return made.tls()
}
