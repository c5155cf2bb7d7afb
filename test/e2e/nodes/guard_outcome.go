//go:build linux

package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	guardPollEvery = 2 * time.Second
	// gatedPodsRestFor is how long nothing must change before gated pods count as stuck. Pace holds pods until a probe shows what
	// the last pulls cost, and probes every 20 s. Judging too early can only count against Pace.
	gatedPodsRestFor = time.Minute
)

// guardOutcome is what a scale-up has cost.
type guardOutcome struct {
	stuck     int // pods of services that are not ready
	throttled int
	nodes     int
	// pulls are those that the scale-up has asked of the limited registry: the served ones, and one for each image that a node
	// is still retrying.
	pulls          int
	simulatedPulls int
}

func (o guardOutcome) String() string {
	return fmt.Sprintf("[stuck=%d/%d 429=%d nodes=%d pulls=%d simulated_pulls=%d]", o.stuck, guardNewPods, o.throttled, o.nodes, o.pulls, o.simulatedPulls)
}

// guardProgress is how far a scale-up has come.
type guardProgress struct {
	orderedNodes, readyNodes int
	// pods and ready count the pods of services.
	pods, ready int
	// gated and starting count all pods. A starting pod waits for the autoscaler, the scheduler or its first attempt to pull.
	gated, starting int
	retriedPulls    int
}

// isSettled reports whether the autoscaler, the scheduler and the kubelets have done what they can.
func (p guardProgress) isSettled() bool {
	return p.readyNodes == p.orderedNodes && p.starting == 0
}

// awaitSettled waits until every pod that can start without more quota has started.
func (r *guardRun) awaitSettled(ctx context.Context) error {
	var last guardProgress
	var changedAt time.Time
	return stage.PollEvery(ctx, guardPollEvery, "the scale-up to settle", func(ctx context.Context) (bool, string, error) {
		p, err := r.progress(ctx)
		if p != last {
			last = p
			changedAt = time.Now()
		}
		hasAllPods := p.pods == guardServices*r.setup.replicasAfter(surgeSteps-1)
		isAtRest := p.gated == 0 || time.Since(changedAt) >= gatedPodsRestFor
		return hasAllPods && p.isSettled() && isAtRest, fmt.Sprintf("%+v", p), err
	})
}

func (r *guardRun) measure(ctx context.Context) error {
	p, err := r.progress(ctx)
	r.outcome = guardOutcome{
		stuck:     guardServices*r.setup.replicasAfter(surgeSteps-1) - p.ready,
		throttled: r.Throttled(time.Time{}),
		nodes:     p.orderedNodes,
		pulls:     int(r.Charges("")-r.firstPulls) + p.retriedPulls,
	}
	return err
}

func (r *guardRun) progress(ctx context.Context) (p guardProgress, err error) {
	if p.orderedNodes, err = r.orderedNodes(ctx); err != nil {
		return p, err
	}
	var nodes corev1.NodeList
	if err := r.Client.List(ctx, &nodes, client.MatchingLabels{r.poolLabel(): r.Name}); err != nil {
		return p, fmt.Errorf("listing nodes: %w", err)
	}
	for i := range nodes.Items {
		if takesPods(&nodes.Items[i]) {
			p.readyNodes++
		}
	}
	var pods corev1.PodList
	if err := r.Client.List(ctx, &pods, client.InNamespace(r.Name)); err != nil {
		return p, fmt.Errorf("listing pods: %w", err)
	}
	p.countPods(pods.Items)
	return p, nil
}

func (r *guardRun) orderedNodes(ctx context.Context) (int, error) {
	if r.group != nil {
		return r.group.targetSize(ctx)
	}
	claims, err := r.claimsMadeAt(ctx)
	return len(claims), err
}

// takesPods reports whether a node has no taint left but that of its pool.
func takesPods(n *corev1.Node) bool {
	return !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key != stage.PoolTaint && t.Effect != corev1.TaintEffectPreferNoSchedule
	})
}

func (p *guardProgress) countPods(pods []corev1.Pod) {
	type pull struct{ node, image string }
	retried := map[pull]bool{}
	for i := range pods {
		pod := &pods[i]
		if pod.DeletionTimestamp != nil {
			continue
		}
		isService := strings.HasPrefix(pod.Name, "service-")
		if isService {
			p.pods++
		}
		switch image := retriedImage(pod); {
		case stage.Ready(pod):
			if isService {
				p.ready++
			}
		case gate.Gated(pod):
			p.gated++
		case image != "":
			retried[pull{node: pod.Spec.NodeName, image: image}] = true
		default:
			p.starting++
		}
	}
	p.retriedPulls = len(retried)
}

// retriedImage returns the image that a pod has failed to pull, if there is one.
func retriedImage(pod *corev1.Pod) string {
	for _, c := range pod.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && (w.Reason == "ErrImagePull" || w.Reason == "ImagePullBackOff") {
			return c.Image
		}
	}
	return ""
}
