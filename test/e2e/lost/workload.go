//go:build linux

package lost

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	app      = "web"
	replicas = 8
	// soundNodes is the fewest nodes of a sound spread, which has the pods in pairs.
	soundNodes = replicas / 2
	// readyWithin is how soon the pods of a lost node must be ready elsewhere.
	readyWithin = 15 * time.Second
)

// workload is a workload whose newest image was released with the last pulls of the limit.
type workload struct {
	*stage.Stage
	report  *suite.Report
	witness *stage.Witness
	// fullestNode is the node with most of its pods.
	fullestNode string
	// earlierErr is what was wrong before that node was lost.
	earlierErr error
	// unaware says that Pace cannot read that pulls are refused. Pods may then be refused once, and must move.
	unaware bool
}

// deployment returns a Deployment with default settings.
func deployment(ctx context.Context, s *stage.Stage) (*appsv1.Deployment, error) {
	d, err := s.Deployment(ctx, app, replicas)
	if err != nil {
		return nil, err
	}
	d.Spec.Strategy = appsv1.DeploymentStrategy{}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	return d, nil
}

// releaseInPairs creates a workload, and leaves the rollout of its next image just enough pulls for a sound spread, beyond which a
// rollout must not go.
func releaseInPairs(ctx context.Context, s *stage.Stage, r *suite.Report, d *appsv1.Deployment) (*workload, error) {
	w := &workload{Stage: s, report: r}
	var err error
	if w.witness, err = s.Witness(ctx); err != nil {
		return nil, err
	}
	if err := errors.Join(s.Push(ctx, s.Image("next")), s.Create(ctx, d)); err != nil {
		return nil, err
	}
	const name = "deployment/" + app
	rolledOut := func() error { return s.Kubectl(ctx, "rollout", "status", name, "-n", s.Name).Tells(0) }
	if err := rolledOut(); err != nil {
		return nil, err
	}
	s.Host.Spend(s.Identity(), s.Host.Remaining(0, s.Identity())-soundNodes)
	if err := s.AwaitAccount(ctx, "Pace to know what is left", func(a v1alpha1.AccountStatus) bool { return a.Remaining == soundNodes }); err != nil {
		return nil, err
	}
	began := time.Now()
	if err := s.Kubectl(ctx, "set", "image", name, "app="+s.Image("next"), "-n", s.Name).Tells(0); err != nil {
		return nil, err
	}
	if err := rolledOut(); err != nil {
		return nil, err
	}
	r.Note("released_after", time.Since(began).Round(time.Second))
	pods, err := s.Pods(ctx, app)
	if err != nil {
		return nil, err
	}
	if most := stage.MostOnANode(pods); most > replicas/soundNodes {
		return nil, fmt.Errorf("the rollout has put %d pods on a node, want pairs", most)
	}
	return w, w.findFullestNode(ctx, "pods")
}

// findFullestNode waits until all pods are ready and finds the node with most of them. It notes how they
// stand under that key.
func (w *workload) findFullestNode(ctx context.Context, key string) error {
	pods, err := w.AwaitPods(ctx, app, "all pods to be ready", func(pods []corev1.Pod) bool {
		return len(pods) == replicas && stage.Count(pods, ready) == replicas
	})
	if err != nil {
		return err
	}
	standing := stage.ReadyByNode(pods)
	for _, node := range slices.Sorted(maps.Keys(standing)) {
		if standing[node] > standing[w.fullestNode] {
			w.fullestNode = node
		}
	}
	w.report.Note(key, standing)
	if standing[w.fullestNode] > replicas/2 {
		w.earlierErr = errors.Join(w.earlierErr, fmt.Errorf("%s has %d of %d pods, want half at most", w.fullestNode, standing[w.fullestNode], replicas))
	}
	if n := w.Throttled(time.Time{}); n > 0 {
		w.earlierErr = errors.Join(w.earlierErr, fmt.Errorf("the registry refused %d requests, want none", n))
	}
	return nil
}

func (w *workload) drain(ctx context.Context) (err error) {
	if err := w.loseLimit(ctx); err != nil {
		return err
	}
	began := time.Now()
	defer func() {
		err = errors.Join(err, w.Kubectl(context.WithoutCancel(ctx), "uncordon", w.fullestNode).Tells(0))
	}()
	if err := w.Kubectl(ctx, "drain", w.fullestNode, "--ignore-daemonsets", "--delete-emptydir-data").Tells(0); err != nil {
		return err
	}
	w.report.Note("drained_after", time.Since(began).Round(time.Second/10))
	return w.checkReadyElsewhere(ctx, began)
}

// checkReadyElsewhere returns an error unless all pods become ready on other nodes, without a
// request to the registry. lost is when Kubernetes began to replace them.
func (w *workload) checkReadyElsewhere(ctx context.Context, lost time.Time) error {
	pods, err := w.AwaitPods(ctx, app, fmt.Sprintf("all pods to be ready again after %s went", w.fullestNode), func(pods []corev1.Pod) bool {
		if !w.unaware {
			w.useUpLimit() // also pulls that came back meanwhile
		}
		return stage.Count(pods, func(p *corev1.Pod) bool { return ready(p) && p.Spec.NodeName != w.fullestNode }) == replicas
	})
	took := time.Since(lost).Round(time.Second / 10)
	w.report.Note("back_after", took)
	if took > readyWithin {
		w.report.Miss(fmt.Errorf("all pods were ready again after %s, want at most %s", took, readyWithin))
	}
	if most := stage.MostOnANode(pods); most > replicas/2 {
		err = errors.Join(err, fmt.Errorf("a node has %d of %d pods after the loss, want half at most", most, replicas))
	}
	asked := w.Own()
	asked.Kind, asked.NotBefore = registry.ManifestGET, lost
	if n := w.Registry.Log().Count(asked); n > 0 && !w.unaware {
		refused, missed := w.witness.Sights(func(seen stage.Sight) bool { return seen.Waiting == "ErrImagePull" && seen.At.After(lost) })
		err = errors.Join(err, missed, fmt.Errorf("nodes without the image asked the registry %d times for it, want never; refused: %s", n, podsWithNodes(refused)))
	}
	return errors.Join(w.earlierErr, err)
}

// loseLimit uses the limit up, and waits until Pace has read that, unless it is to be unaware.
func (w *workload) loseLimit(ctx context.Context) error {
	if w.unaware {
		return nil
	}
	w.useUpLimit()
	return w.AwaitAccount(ctx, "Pace to know that nothing is left", func(a v1alpha1.AccountStatus) bool {
		w.useUpLimit()
		return a.Remaining == 0
	})
}

// useUpLimit lets somebody else use all pulls that are left.
func (w *workload) useUpLimit() { w.Host.Spend(w.Identity(), w.Options.Limit) }

// podsWithNodes names each pod once, with its node.
func podsWithNodes(seen []stage.Sight) string {
	var out []string
	for _, sight := range seen {
		out = append(out, sight.Pod+" on "+sight.Node)
	}
	slices.Sort(out)
	return strings.Join(slices.Compact(out), ", ")
}

// ready reports whether a pod is ready and not being deleted.
func ready(p *corev1.Pod) bool {
	return p.DeletionTimestamp == nil && slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
