package plugin

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/informer"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/status/tree"
	"github.com/pullpace/pace/plugin/view"
)

// follower is what following the rollouts of all kinds has in common.
type follower struct {
	s        *cli.Session
	reader   *tree.Reader
	screen   cli.LiveScreen
	narrator view.Narrator
	patience cli.Patience
}

func (o *rolloutOptions) newFollower(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) *follower {
	f := &follower{s: o.s, reader: tree.NewReader(o.s, c, o.Target), screen: cli.LiveScreen{S: o.s}}
	remark := "the rollout continues: " + o.s.Program() + shell.Command(" rollout %s -n %s", o.Target, c.Namespace)
	f.patience = cli.Patience{Started: f.reader.Started, Timeout: o.maxWait, Flag: "--max-wait", Remark: remark}
	ctx, cancel := context.WithTimeout(ctx, firstListsWithin)
	defer cancel()
	f.reader.ReadTerms(ctx, w)
	if o.waves.limit() && !f.reader.HasWaves() {
		o.s.Notef("Warning: the waves have no effect, because Pace neither holds the new pods of %s nor pulls first for it", o.Target)
	}
	return f
}

// narrate tells a log what has changed.
func (f *follower) narrate(t view.Tree) {
	for _, sentence := range f.narrator.Tell(t, f.s.Style()) {
		f.s.Notef("%s", sentence)
	}
}

// verdict reports whether the wait is over, with the exit code as an error. Pace's own pause may end by itself, unless the image is
// proven bad.
func (f *follower) verdict(t view.Tree, object client.Object) (bool, error) {
	hasBadImage := t.Pause.IsForBadImage() || t.HeldDeletion != nil && t.HeldDeletion.BadImage
	switch state := t.State; {
	case hasBadImage && state != view.Done && state != view.Failed:
		return true, &cli.CodeError{Code: cli.ExitPaused}
	case state == view.PausedState && t.Pause != nil && cluster.PausedBy(object) == "":
		return f.s.WaitVerdict(view.HeldState, f.patience)
	default:
		return f.s.WaitVerdict(state, f.patience)
	}
}

// stopped returns err, unless the user has interrupted the command. The rollout is not complete then, so the exit code is not 0.
func (f *follower) stopped(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		return err
	}
	f.s.Notef("stopped watching; %s", f.patience.Remark)
	return &cli.CodeError{Code: cli.ExitPaused}
}

// watchInPlace shows every change of a StatefulSet or a DaemonSet until all pods are updated and available.
func (o *rolloutOptions) watchInPlace(ctx context.Context, c *cluster.Cluster, object client.Object) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f := o.newFollower(ctx, c, cluster.Describe(object))
	readPods, err := f.podsInPlace(ctx, c, object)
	if err != nil {
		return f.stopped(ctx, err)
	}
	var shown view.InPlace
	return f.stopped(ctx, o.s.Every(ctx, cli.PollInterval, func() (bool, error) {
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
			return true, fmt.Errorf("checking progress: %w", err)
		}
		counts := workload.CountsOf(object)
		if !counts.Observed { // its status is still that of the last rollout
			return o.s.WaitVerdict(view.Progressing, f.patience)
		}
		f.reader.Refresh(ctx)
		t := f.reader.OfInPlace(ctx, object, readPods())
		line := view.InPlace{State: t.State, New: counts.Updated, Ready: counts.Ready, Wanted: counts.Wanted, Started: t.Started, At: t.At,
			HeldDeletion: t.HeldDeletion, PulledNodes: t.PulledNodes, Images: strings.Join(t.Images, ",")}
		var err error
		if o.s.Env.Terminal {
			err = f.screen.DrawTree(t)
		} else {
			if !shown.Same(line) {
				err = view.InPlaceLine(o.s.Env.Out, line, o.s.Style())
			}
			shown = line
			f.narrate(t)
		}
		if err != nil {
			return true, err
		}
		return f.verdict(t, object)
	}))
}

// podsInPlace returns a function that reads the pods of a StatefulSet or a DaemonSet. A log needs no permission for them, because
// its counts are in the workload's status.
func (f *follower) podsInPlace(ctx context.Context, c *cluster.Cluster, object client.Object) (func() []*corev1.Pod, error) {
	if !f.s.Env.Terminal {
		return func() []*corev1.Pod {
			options := []client.ListOption{client.InNamespace(c.Namespace)}
			if selector := workload.SelectorOf(object); selector != nil {
				options = append(options, client.MatchingLabels(selector.MatchLabels))
			}
			pods, _ := cluster.List(ctx, c.Client, "pods", &corev1.PodList{}, func(*corev1.Pod) bool { return true }, options...)
			return lists.Map(pods, func(pod corev1.Pod) *corev1.Pod { return &pod })
		}, nil
	}
	pods, err := f.reader.WatchPodsOf(ctx, object)
	if err != nil {
		return nil, err
	}
	return func() []*corev1.Pod { return informer.Items[corev1.Pod](pods) }, f.reader.WatchNodes(ctx)
}
