//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// paused is the Deployment of the cases about pauses.
const paused = "api"

// ampleQuota leaves failures as the only reason for a hold.
func ampleQuota() stage.Options { return stage.Options{Limit: 1000, Window: time.Hour} }

func nextImage(s *stage.Stage) string { return s.Host.Name() + "/" + paused + ":2" }

func setImage(ctx context.Context, s *stage.Stage, image string) error {
	if out := s.Kubectl(ctx, "set", "image", "deploy/"+paused, "app="+image, "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	return nil
}

// missingTagPauses rolls out a tag that does not exist. Nothing else is pulled from the registry, so the image is never proven bad.
func missingTagPauses(ctx context.Context, s *scene, r *suite.Report) error {
	const replicas = 5
	if err := s.Deploy(ctx, paused, replicas); err != nil {
		return err
	}
	if err := errors.Join(s.Await(ctx, paused), setImage(ctx, s.Stage, nextImage(s.Stage))); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, paused, "all new pods to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) == replicas }); err != nil {
		return err
	}
	target, wayBack := "deploy/"+paused, "rollout undo"
	err := errors.Join(
		s.Says(ctx, 0, []string{"PAUSED", "not found", wayBack}, "pace", "explain", target, "-n", s.Name),
		s.Says(ctx, 0, []string{wayBack + " " + target + " -n " + s.Name}, "pace", "status", "-o", "json"),
		s.Says(ctx, 4, []string{"state=paused", "reason=ImageFailing"}, "pace", "rollout", target, "-n", s.Name, "--max-wait", "2s"),
	)
	if err != nil {
		return err
	}

	// A Deployment gives further replicas to both revisions. Those of the running one must start.
	if out := s.Kubectl(ctx, "scale", target, "-n", s.Name, fmt.Sprintf("--replicas=%d", replicas+2)); out.Code != 0 {
		return fmt.Errorf("scaling: %s", out)
	}
	_, err = s.AwaitPods(ctx, paused, "two more old pods to run, and two new ones to be held", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == replicas+2 && stage.Count(pods, stage.HeldFor(core.ImageFailing)) == 2
	})
	if err := errors.Join(err, s.Push(ctx, nextImage(s.Stage))); err != nil {
		return err
	}
	return s.Says(ctx, 0, []string{"state=done", "images=" + nextImage(s.Stage)}, "pace", "rollout", target, "-n", s.Name)
}

// A trouble is a reason for failing pulls that passes by itself.
type trouble struct {
	// isFirst says that the Deployment has no running revision.
	isFirst bool
	// begin starts the trouble on one stage, and returns what ends it.
	begin func(ctx context.Context, s *stage.Stage) (end func() error, err error)
	// isLocal says that only some nodes fail, so nothing may be paused.
	isLocal bool
}

// troubleLasts is between two attempts of a kubelet, which come after about 43 and 95 s. So no race decides which twin ends first.
const troubleLasts = time.Minute

func lateTag(isFirst bool) trouble {
	return trouble{isFirst: isFirst, begin: func(ctx context.Context, s *stage.Stage) (func() error, error) {
		return func() error { return s.Push(ctx, nextImage(s)) }, nil
	}}
}

// unresolved breaks the registry's name on some nodes.
func unresolved(nodes ...*cluster.Node) trouble {
	return trouble{isLocal: true, begin: func(ctx context.Context, s *stage.Stage) (func() error, error) {
		setBroken := func(broken bool) {
			for _, node := range nodes {
				node.SetNameBroken(s.Host.Name(), broken)
			}
		}
		setBroken(true)
		return func() error { setBroken(false); return nil }, s.Push(ctx, nextImage(s))
	}}
}

func badNode(ctx context.Context, s *scene, r *suite.Report) error {
	nodes, err := nodesWithoutController(ctx, s)
	if err != nil {
		return err
	}
	return unresolved(nodes[0]).besideTwin(ctx, s, r)
}

// badZone puts the nodes without a controller into one zone, which cannot reach the registry.
func badZone(ctx context.Context, s *scene, r *suite.Report) error {
	bad, err := nodesWithoutController(ctx, s)
	if err != nil {
		return err
	}
	labels := [][]string{{"--all", corev1.LabelTopologyZone + "=good"}}
	for _, node := range bad {
		labels = append(labels, []string{node.Name(), corev1.LabelTopologyZone + "=bad"})
	}
	for _, args := range labels {
		if out := s.Kubectl(ctx, append([]string{"label", "nodes", "--overwrite"}, args...)...); out.Code != 0 {
			return fmt.Errorf("labelling nodes: %s", out)
		}
	}
	return unresolved(bad...).besideTwin(ctx, s, r)
}

// besideTwin plays the trouble with and without Pace at the same time. The margin is the noise between two twins without Pace; see
// test/twins/README.md.
func (t trouble) besideTwin(ctx context.Context, s *scene, r *suite.Report) error {
	const noise = 15 * time.Second
	options := ampleQuota()
	options.NotPaced, options.NoBudget = true, true
	twin, err := s.New(ctx, s.Name+"-twin", options)
	if err != nil {
		return err
	}
	var paced, alone time.Duration
	var group errgroup.Group
	group.Go(func() (err error) { paced, err = t.rollOut(ctx, s.Stage); return err })
	group.Go(func() (err error) { alone, err = t.rollOut(ctx, twin); return err })
	if err := group.Wait(); err != nil {
		return err
	}
	r.Note("paced", paced.Round(time.Second))
	r.Note("twin", alone.Round(time.Second))
	if paced > alone+noise {
		r.Miss(fmt.Errorf("the rollout took %s with Pace, and %s without", paced, alone))
	}
	if failed, err := failedPulls(s.witness, paused); err != nil || len(failed) == 0 {
		return errors.Join(err, errors.New("no pull failed: nothing is proved"))
	}
	if t.isLocal {
		return checkNeverHeldFor(s.witness, []string{paused}, core.ImageFailing, core.BreakerOpen)
	}
	return nil
}

// rollOut returns how long a rollout with the default strategy takes that meets the trouble.
func (t trouble) rollOut(ctx context.Context, s *stage.Stage) (time.Duration, error) {
	d, err := s.Deployment(ctx, paused, 2*stage.Nodes)
	if err != nil {
		return 0, err
	}
	d.Spec.Strategy = appsv1.DeploymentStrategy{}
	release := func() error { return setImage(ctx, s, nextImage(s)) }
	if t.isFirst {
		d.Spec.Template.Spec.Containers[0].Image = nextImage(s)
		release = func() error { return s.Create(ctx, d) }
	} else if err := errors.Join(s.Create(ctx, d), s.Await(ctx, paused)); err != nil {
		return 0, err
	}
	end, err := t.begin(ctx, s)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := errors.Join(release(), stage.Pass(ctx, troubleLasts), end()); err != nil {
		return 0, err
	}
	err = s.Await(ctx, paused)
	return time.Since(began), err
}
