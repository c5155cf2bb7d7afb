//go:build linux

package stage

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/puller"
)

// Nodes is the number of nodes. All leave the network by one address. So a Deployment with a pod on
// each makes Nodes cold pulls.
const Nodes = 4

// SecondNodes is the number of nodes of the second cluster. It has fewer because a machine can
// watch only so many files, and each kubelet watches many.
const SecondNodes = 2

// StaticPods is the folder, under a node's /var/lib, from which its kubelet runs static pods.
const StaticPods = "/var/lib/static"

// Runtime is part of the user agent of every request from a node, and of no other request.
const Runtime = "containerd"

// Unmetered is an image from a registry without a limit.
const Unmetered = ground.Infra + "/pace/idle:1"

// Lab is a cluster with its registry.
type Lab struct {
	*ground.Ground
	// Client has all rights, also on Pace's objects.
	Client client.WithWatch
	// Address is the address that registries see for every node.
	Address string
	// FakeKubelets starts the pods of fake nodes. It is nil if the cluster can have none.
	FakeKubelets *puller.Agent
	// Case is the name of the case that the lab is for.
	Case string
	// IsBenchmark is set if missed bounds fail the case. Otherwise, it may leave out control runs and repetitions.
	IsBenchmark bool

	// machines are the nodes with which the cluster started.
	machines []*cluster.Node
	owned    *owned
}

// Open starts a lab without Pace. It has Nodes nodes unless the options say otherwise.
func Open(ctx context.Context, o ground.Options) (*Lab, error) {
	if o.Nodes == nil {
		o.Nodes = Machines(Nodes)
	}
	// Nodes read their mirrors only when they start, so these are set before any stage exists.
	o.Registries = map[string]cluster.Registry{}
	for _, name := range []string{Mirrored, MirroredDeclared} {
		o.Registries[hostOf(name)] = cluster.Registry{Mirrors: []string{"https://" + mirrorOf(name)}}
	}
	o.Registries[hostOf(MirrorLost)] = cluster.Registry{Server: "https://" + mirrorOf(MirrorLost)}
	g, err := ground.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	l, err := On(ctx, g)
	if err != nil {
		return nil, fmt.Errorf("%w (then: %v)", err, g.Stop())
	}
	return l, nil
}

// Machines returns the options of n nodes. Cases share them. So a slow pull of one case must not
// delay the pulls of others, and neither may the kubelet's own limit.
func Machines(n int) (all []cluster.NodeOptions) {
	for range n {
		all = append(all, cluster.NodeOptions{Kubelet: map[string]any{
			"serializeImagePulls": false, "registryPullQPS": 0,
			"staticPodPath": StaticPods, "fileCheckFrequency": "2s",
		}})
	}
	return all
}

// Second starts another cluster with Pace. Its nodes pull from the same registry. It stops with the
// lab.
func (l *Lab) Second(ctx context.Context) (*Lab, error) {
	g, err := l.Neighbour(ctx, ground.Options{Nodes: Machines(SecondNodes), Frugal: true, LogsDir: filepath.Join(l.Cluster.LogsDir(), "second")})
	if err != nil {
		return nil, err
	}
	second, err := On(ctx, g)
	if err != nil {
		return nil, err
	}
	if err := second.Install(ctx, "--enforce"); err != nil {
		return nil, err
	}
	second.FavourControllers(ctx)
	return second, nil
}

// On returns a lab on a ground that is already up.
func On(ctx context.Context, g *ground.Ground) (*Lab, error) {
	l := &Lab{Ground: g, machines: g.Cluster.Nodes(), owned: new(owned)}
	return l, l.connect(ctx)
}

func (l *Lab) connect(ctx context.Context) error {
	address, err := l.Cluster.EgressAddress(ctx, "")
	if err != nil {
		return err
	}
	l.Address = address.String()
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	if l.Client, err = client.NewWithWatch(l.Cluster.RESTConfig(), client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	return l.Push(ctx, Unmetered)
}

// FavourControllers gives the controller's replicas CPU time before other processes. Here they
// share two cores with four kubelets and a dozen runtimes, and the API server lets a pod through if
// the webhook does not answer in time. If the machine cannot do it, the cases run all
// the same.
func (l *Lab) FavourControllers(ctx context.Context) {
	if err := l.favourControllers(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "e2e: the controller shares its time with all others:", err)
	}
}

func (l *Lab) favourControllers(ctx context.Context) error {
	pods, err := l.Controllers(ctx)
	for _, p := range pods {
		err = errors.Join(err, l.Favour(ctx, p.Namespace, p.Name))
	}
	return err
}

// Controllers returns the pods of the controller. It is an error if there are none.
func (l *Lab) Controllers(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := l.Client.List(ctx, &list, client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": "pacer"})
	if err == nil && len(list.Items) == 0 {
		err = errors.New("there are none")
	}
	if err != nil {
		return nil, fmt.Errorf("listing the controller's pods: %w", err)
	}
	return list.Items, nil
}

// ControllerGone waits until no pod of the controller is left. Until then its processes still
// answer.
func (l *Lab) ControllerGone(ctx context.Context) error {
	return Poll(ctx, "the controller to be gone", func(ctx context.Context) (bool, string, error) {
		var list corev1.PodList
		err := l.Client.List(ctx, &list, client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": "pacer"})
		return len(list.Items) == 0, fmt.Sprintf("%d pods", len(list.Items)), err
	})
}

// Nodes ask a mirror first for the images of these stages. The mirror has all images and no limit.
const (
	Mirrored         = "mirror"
	MirroredDeclared = "mirror-declared"
	MirrorLost       = "lost-mirror" // its mirror has no name, and nodes ask nobody else
)

func mirrorOf(stage string) string { return stage + ".test" }

// hostOf returns the registry host of a stage.
func hostOf(stage string) string { return stage + ".hub.test" }
