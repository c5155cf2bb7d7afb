//go:build linux

package stage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/puller"
)

// Setup describes a cluster. The zero value has Nodes nodes, and Pace in Enforce mode.
type Setup struct {
	// Machines is the number of nodes with a kubelet. 0 means Nodes.
	Machines int
	// Helm is set if cases deploy charts.
	Helm bool
	// FakeNodes lets cases add nodes without a kubelet. Their pods pull from the registry, but start no container.
	FakeNodes bool
	// FakeWorkers has all pods of cases run on Nodes such nodes, which takes a fraction of the processor time. The machines are for Pace
	// alone, whose pods must not be replaced. It implies FakeNodes.
	FakeWorkers bool
	// Karpenter adds such nodes for NodePools. It implies FakeNodes.
	Karpenter bool
	// Argo starts the controller of Argo Rollouts.
	Argo bool
	// Peers makes the nodes serve images to each other.
	Peers bool
	// ControllerManagerArgs are added to the arguments of kube-controller-manager.
	ControllerManagerArgs []string
	// Prepare, if set, is called before Pace is installed. What it starts ends with its context.
	Prepare func(ctx context.Context, l *Lab) error
	// WithoutPace leaves the installation to the case.
	WithoutPace bool
	// DiscoversRegistries lets Pace write PullBudgets, as it does by default. Otherwise, only what a case declares is paced.
	DiscoversRegistries bool
	// Flags are added to the install command.
	Flags []string
	// Installed, if set, changes the installation before the first case.
	Installed func(ctx context.Context, l *Lab) error
	// Calibrates is set if benchmarks calibrate the simulator. All programs then have their default settings and priorities.
	Calibrates bool
}

// A Plan is one cluster, and the cases that run on it. Its other fields are those of [suite.Group].
type Plan struct {
	Name        string
	Setup       Setup
	Cases, Last []Case
	Parallel    int
	Alone       string
	Exclusive   bool
}

// Shared runs cases side by side on one cluster. They may change only what they own.
func (s Setup) Shared(name string, cases ...Case) []Plan {
	return []Plan{{Name: name, Setup: s, Cases: cases}}
}

// Alone gives each case a cluster of its own, which it may leave in any state.
func (s Setup) Alone(because string, cases ...Case) []Plan {
	var plans []Plan
	for _, c := range cases {
		plans = append(plans, s.InTurn(c.Name, because, c)...)
	}
	return plans
}

// InTurn runs cases one after the other on one cluster, in any order.
func (s Setup) InTurn(name, because string, cases ...Case) []Plan {
	return []Plan{{Name: name, Setup: s, Cases: cases, Alone: because}}
}

// Exclusive is InTurn while no other cluster runs on the machine.
func (s Setup) Exclusive(name, because string, cases ...Case) []Plan {
	return []Plan{{Name: name, Setup: s, Cases: cases, Alone: because, Exclusive: true}}
}

// Build builds the programs of other projects that the cluster runs.
func (s Setup) Build(ctx context.Context, builder *binaries.Builder) error {
	for _, program := range []struct {
		isNeeded bool
		build    func(context.Context) (string, error)
	}{
		{isNeeded: true, build: builder.Components},
		{isNeeded: s.Helm, build: builder.Helm},
		{isNeeded: s.FakeNodes || s.FakeWorkers || s.Karpenter, build: builder.Autoscaler},
		{isNeeded: s.Argo, build: builder.Argo},
		{isNeeded: s.Peers, build: builder.Spegel},
	} {
		if !program.isNeeded {
			continue
		}
		if _, err := program.build(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Open starts the cluster. The caller must end ctx and stop the lab, unless Open fails.
func (s Setup) Open(ctx context.Context, o ground.Options) (*Lab, error) {
	o.Nodes = Machines(cmp.Or(s.Machines, Nodes))
	for i := range o.Nodes {
		// Three requests that one case delays would otherwise stall the pulls of all other cases on that node.
		o.Nodes[i].UnlimitedDownloads = !s.Calibrates
	}
	o.Helm = s.Helm
	o.Peers = s.Peers
	o.ControllerManagerArgs = s.ControllerManagerArgs
	o.Frugal = !s.Calibrates
	l, err := Open(ctx, o)
	if err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context, *Lab) error{s.startAddons, s.Prepare, s.install, s.Installed, s.addFakeWorkers} {
		if step == nil {
			continue
		}
		if err := step(ctx, l); err != nil {
			return nil, errors.Join(err, l.Stop())
		}
	}
	return l, nil
}

func (s Setup) startAddons(ctx context.Context, l *Lab) (err error) {
	if s.Argo {
		if err := l.Cluster.StartArgo(ctx); err != nil {
			return err
		}
	}
	switch {
	case s.Karpenter:
		err = l.Cluster.StartAutoscaler(ctx)
	case s.FakeNodes, s.FakeWorkers:
		err = l.Cluster.StartKwok(ctx)
	default:
		return nil
	}
	if err != nil {
		return err
	}
	// Fake nodes leave the network by the same address as the others.
	l.FakeKubelets, err = puller.Start(ctx, puller.Options{
		Client:   l.Cluster.Client(),
		Selector: cluster.LabelUnrun + "=" + cluster.LabelUnrunValue,
		Registry: func(*corev1.Node) *http.Client { return l.Registry.Client(l.Address) },
	})
	return err
}

func (s Setup) install(ctx context.Context, l *Lab) error {
	if s.WithoutPace {
		return nil
	}
	flags := append(Enforcing(), s.Flags...)
	if s.DiscoversRegistries {
		discovery, err := l.DiscoveryFlags()
		if err != nil {
			return err
		}
		flags = append(flags, discovery...)
	}
	if err := l.Install(ctx, flags...); err != nil {
		return fmt.Errorf("%w\n%s", err, l.Kubectl(ctx, "describe", "pods", "-n", v1alpha1.Namespace))
	}
	if !s.Calibrates {
		l.FavourControllers(ctx)
	}
	return nil
}

// DiscoveryFlags returns the install flags with which Pace finds the lab's registries, and trusts them.
func (l *Lab) DiscoveryFlags() ([]string, error) {
	bundle := filepath.Join(l.Cluster.LogsDir(), "registry-ca.pem")
	return []string{"--budgets", "write", "--ca-bundle", bundle}, os.WriteFile(bundle, l.Registry.CA().PEM(), 0o600)
}
