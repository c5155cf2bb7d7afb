package plugin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/capture/record"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/simulate/trace"
)

func newRecord(s *cli.Session) *cobra.Command {
	var decisions, all bool
	var span time.Duration
	cmd := &cobra.Command{
		Use:   "record [--for TIME] > FILE",
		Short: "Record pod starts and image pulls in a cluster as a trace, without changing anything",
		Long: "Watch one or all namespaces, and record when new pods are created, released, scheduled\n" +
			"and ready, and whether their image pulls succeed. The trace ends with a draft\n" +
			"scenario for the simulator, which you complete by hand.\n" +
			"Recording stops after the --for duration, or on Ctrl-C. `simulate replay` compares the\n" +
			"trace with a simulation of the scenario in it.\n\n" +
			"With --decisions, the command uses a port-forward to fetch the controller's events and decisions\n" +
			"since it became the leader. That requires `install --trace 64Mi`.\n\n" +
			"Nothing in the cluster is changed. Traces contain names of pods, nodes, images and\n" +
			"workloads, and no secrets.",
		Example: s.Examples("simulate record -n shop --for 10m > run.jsonl", "simulate record --decisions > decisions.jsonl"),
		Args:    cli.ArgCount(0, 0),
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			if decisions && (all || cmd.Flags().Changed("for")) {
				return cli.Usagef("--decisions fetches an existing trace, so it cannot be combined with --for or --all-namespaces; usage: %s", cmd.UseLine())
			}
			if span <= 0 {
				return cli.Usagef("--for must be a duration above zero, not %s", span)
			}
			return nil
		},
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			if all {
				c.Namespace = ""
			}
			read := c.Trace
			if !decisions {
				read = func(ctx context.Context) ([]byte, error) { return recordPods(ctx, s, c, span) }
			}
			text, err := read(ctx)
			if errors.Is(err, cluster.ErrNoTrace) {
				return fmt.Errorf("%w: run `%s install --trace 64Mi` to keep one from the controller's next start", err, s.Program())
			}
			if err != nil {
				return err
			}
			_, err = s.Env.Out.Write(text)
			return err
		}),
	}
	cmd.Flags().BoolVar(&decisions, "decisions", false, "fetch the controller's trace of events and decisions")
	cmd.Flags().BoolVarP(&all, "all-namespaces", "A", false, "record pods of all namespaces")
	cmd.Flags().DurationVar(&span, "for", 10*time.Minute, "maximum duration of the recording")
	return cmd
}

// recordPods returns the trace of what happens in the namespace of c, or in all if that is empty.
func recordPods(ctx context.Context, s *cli.Session, c *cluster.Cluster, span time.Duration) ([]byte, error) {
	r := record.New(s.Env.Now())
	if err := cluster.Each(ctx, c.Client, &corev1.PodList{}, r.Before, client.InNamespace(c.Namespace)); err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	tick, stop := s.Env.Tick(span)
	defer stop()
	if err := recordChanges(ctx, s, c, r, tick); err != nil {
		return nil, err
	}
	// Ctrl-C has ended ctx, but the nodes must still be read.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	if err := cluster.Each(last, c.Client, &corev1.NodeList{}, r.Node); err != nil {
		return nil, fmt.Errorf("listing nodes: %w", err)
	}
	run := r.Run(s.Env.Now())
	run.Begin.Version = s.Env.Version
	if info, err := c.Version(); err == nil {
		run.Begin.Cluster = info.GitVersion
	}
	s.Notef("recorded %d pods", len(run.Pods))
	return trace.Encode(run), nil
}

// recordChanges passes changes of pods and events to the recorder, until end fires or the user interrupts it.
func recordChanges(ctx context.Context, s *cli.Session, c *cluster.Cluster, r *record.Recorder, end <-chan time.Time) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	changes, failed := make(chan watch.Event), make(chan error, 2)
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.EventList{}} {
		go func() { failed <- forwardChanges(ctx, c, list, changes) }()
	}
	s.Notef("recording; Ctrl-C ends it")
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-end:
			return nil
		case err := <-failed:
			return err
		case change := <-changes:
			now := s.Env.Now()
			switch object := change.Object.(type) {
			case *corev1.Pod:
				r.Pod(now, object)
				if change.Type == watch.Deleted {
					r.Gone(now, object)
				}
			case *corev1.Event:
				r.Event(now, object)
			}
		}
	}
}

// forwardChanges sends all changes of a kind to changes. The API server ends every watch after some minutes, so it
// starts a new one.
func forwardChanges(ctx context.Context, c *cluster.Cluster, list client.ObjectList, changes chan<- watch.Event) error {
	for {
		watching, err := c.Client.Watch(ctx, list, client.InNamespace(c.Namespace))
		if err != nil {
			return fmt.Errorf("watching %T: %w", list, err)
		}
		for change := range watching.ResultChan() {
			select {
			case changes <- change:
			case <-ctx.Done():
				watching.Stop()
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second): // a server that ends each watch at once gets one a second
		}
	}
}
