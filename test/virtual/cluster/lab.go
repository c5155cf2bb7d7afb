//go:build linux

// Package cluster runs Kubernetes' controllers and scheduler, model kubelets, a registry and Pace in one testing/synctest bubble.
package cluster

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/version"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/features"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/controller"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/virtual/apiserver"
)

// A Lab runs one cluster after another, and keeps what is costly to make. Kubernetes has global feature gates, schemes and error
// handlers, so a process can have only one Lab.
type Lab struct {
	server *apiserver.Server
	scheme *runtime.Scheme
	ca     *registry.CA
	// installed has the objects with which a cluster begins.
	installed map[Installation]*apiserver.Database
}

// Options say what a cluster is like.
type Options struct {
	Nodes int
	// Kubernetes is the version whose feature gates apply, such as 1.34.
	Kubernetes string
	// StatefulSetRecreate turns on the alpha strategy Recreate.
	StatefulSetRecreate bool
	Installation        Installation
}

// Installation is how much of Pace a cluster has.
type Installation int

// The small installation is that of --without-pacing.
const (
	DefaultInstallation Installation = iota
	SmallInstallation
	NoInstallation
)

// NewLab must be called outside a bubble.
func NewLab() (*Lab, error) {
	// The second handler limits the rate of errors by the real time, and would put a worker to sleep from the bubble's year 2000 until today.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1]
	// The scheduler listens for this signal. The first such call starts a goroutine, which must not be in a bubble.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR2)
	objects, err := render(DefaultInstallation)
	if err != nil {
		return nil, err
	}
	definitions, err := setup.Typed[apiextensionsv1.CustomResourceDefinition](objects, "CustomResourceDefinition")
	if err != nil {
		return nil, err
	}
	l := &Lab{installed: map[Installation]*apiserver.Database{}}
	if l.scheme, err = controller.Scheme(); err != nil {
		return nil, err
	}
	l.server, err = apiserver.New(definitions)
	return l, err
}

// Run calls use with a new cluster, in virtual time, once Pace is ready. The feature gates stay set until t ends.
func (l *Lab) Run(t *testing.T, o Options, use func(context.Context, *Cluster) error) (err error) {
	emulated, err := version.ParseMajorMinor(o.Kubernetes)
	if err != nil {
		return fmt.Errorf("reading the version of Kubernetes: %w", err)
	}
	if l.installed[o.Installation] == nil {
		if err := inBubble(t, func(ctx context.Context) error { return l.install(ctx, o.Installation) }); err != nil {
			return err
		}
	}
	featuregatetesting.SetFeatureGateEmulationVersionDuringTest(t, utilfeature.DefaultFeatureGate, emulated)
	if o.StatefulSetRecreate {
		featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.StatefulSetRecreateStrategy, true)
	}
	return inBubble(t, func(ctx context.Context) error {
		c, err := l.start(ctx, o)
		if err != nil {
			return err
		}
		return use(ctx, c)
	})
}

func inBubble(t *testing.T, run func(context.Context) error) (err error) {
	synctest.Test(t, func(*testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		err = run(ctx)
		cancel()
		time.Sleep(time.Hour) // time stops with this goroutine, and some of the others end only after a timer
	})
	return err
}

func (l *Lab) install(ctx context.Context, installation Installation) (err error) {
	if l.ca == nil { // it must be valid in the bubble's time
		if l.ca, err = registry.NewCA(); err != nil {
			return err
		}
	}
	c := &Cluster{server: l.server}
	database := &apiserver.Database{}
	if _, err := l.server.Start(ctx, database, c.webhookTransport()); err != nil {
		return err
	}
	admin, err := client.New(l.server.Config(ctx, apiserver.Admin), client.Options{Scheme: l.scheme})
	if err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	if err := install(ctx, admin, installation); err != nil {
		return err
	}
	l.installed[installation] = database
	return nil
}
