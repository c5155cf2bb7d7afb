//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
	"github.com/pullpace/pace/test/twins/play"
)

const (
	// firstHostPort lies below the ports of Services and of outgoing connections.
	firstHostPort = 20000
	// endsWithin exceeds a kubelet's longest back-off of 5 minutes.
	endsWithin = 6 * time.Minute
)

// A player plays histories on one real cluster.
type player struct {
	settings settings
	lab      *stage.Lab

	pairs atomic.Int32
	// inUse is locked for writing by a history that disturbs nodes or Pace.
	inUse    sync.RWMutex
	clearing sync.WaitGroup
}

func (p *player) Play(ctx context.Context, t play.Trial) play.Report {
	lock := p.inUse.RLocker()
	if t.History.DisturbsCluster() {
		lock = &p.inUse
	}
	lock.Lock()
	defer lock.Unlock()
	number := p.pairs.Add(1)
	lab := p.lab.ForCase(fmt.Sprintf("%s-%d", t.Name, number))
	options := play.Options{Name: lab.Case, HostPort: firstHostPort + 2*number, Mode: t.Mode, EndsWithin: endsWithin, Trace: &play.Trace{}}
	result, err := play.Play(ctx, &realCluster{lab: lab, stages: map[string]*stage.Stage{}}, t.History, options)
	report := play.Report{Result: result, Trace: options.Trace.String(), Err: err}
	if ctx.Err() != nil {
		return report
	}
	if err != nil || result.Failure() != "" {
		lab.KeepEvidence(ctx)
	}
	if t.History.DisturbsCluster() {
		report.Err = errors.Join(err, p.restore(ctx, t.History))
	}
	p.clearing.Go(func() { // slow shutdowns need not delay the next history
		if err := lab.ClearCase(ctx); err != nil && ctx.Err() == nil {
			fmt.Printf("%s was not cleared: %v\n", lab.Case, err)
		}
	})
	return report
}

func (p *player) Commands(t play.Trial) []string {
	command := "go run ./test/twins "
	if p.settings.commit != "" {
		command += "-commit " + p.settings.commit + " "
	}
	return []string{command + t.Arguments()}
}

func (p *player) install(ctx context.Context) error {
	defer p.lab.FavourControllers(ctx)
	flags := stage.Enforcing()
	if p.settings.setup.WithoutPacing {
		flags = append(flags, "--without-pacing")
	}
	if p.settings.commit == "" {
		return p.lab.Install(ctx, flags...)
	}
	earlier, err := p.lab.Earlier(ctx, p.settings.commit)
	if err != nil {
		return err
	}
	return earlier.Install(ctx, p.lab.Ground, flags...)
}

// restore installs Pace again, whatever a history has done to it.
func (p *player) restore(ctx context.Context, h history.History) error {
	if !h.Does(history.PaceRemoved) {
		return p.install(ctx)
	}
	err := stage.Poll(ctx, "Pace's namespace to be gone", func(ctx context.Context) (bool, string, error) {
		err := p.lab.Client.Get(ctx, client.ObjectKey{Name: v1alpha1.Namespace}, &corev1.Namespace{})
		return apierrors.IsNotFound(err), "it exists", client.IgnoreNotFound(err)
	})
	return errors.Join(err, p.install(ctx))
}

// A realCluster is the cluster as one history sees it.
type realCluster struct {
	lab    *stage.Lab
	stages map[string]*stage.Stage
}

func (c *realCluster) Clients() (client.Client, kubernetes.Interface) {
	return c.lab.Client, c.lab.Cluster.Client()
}

func (c *realCluster) Nodes() (names []string) {
	for _, n := range c.lab.Cluster.Nodes() {
		names = append(names, n.Name())
	}
	return names
}

func (c *realCluster) NewStage(ctx context.Context, name string, o stage.Options) (play.Stage, error) {
	s, err := c.lab.New(ctx, name, o)
	if err != nil {
		return play.Stage{}, err
	}
	c.stages[name] = s
	return play.Stage{Name: name, Host: s.Host, Identity: s.Identity(), Log: s.Registry.Log()}, nil
}

func (c *realCluster) Push(ctx context.Context, image string) error { return c.lab.Push(ctx, image) }

func (c *realCluster) StartWebhook(ctx context.Context, namespace string) (*stage.Webhook, error) {
	return c.stages[namespace].StartWebhook(ctx, stage.WebhookOptions{})
}

func (c *realCluster) node(name string) *cluster.Node {
	return c.lab.Cluster.Nodes()[slices.Index(c.Nodes(), name)]
}

func (c *realCluster) PowerOff(ctx context.Context, node string) error { return c.node(node).Kill(ctx) }

func (c *realCluster) PowerOn(ctx context.Context, node string) error { return c.node(node).Start(ctx) }

func (c *realCluster) ShutDown(context.Context, string) error {
	return errors.New("a graceful node shutdown needs systemd, which the test cluster lacks")
}
