//go:build linux

package play

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/twins/history"
)

const (
	// evictEvery is that of kubectl drain.
	evictEvery = 5 * time.Second
	// cluster-autoscaler gives up after triesFor. It returns after at least 5 minutes by default, which is shortened here.
	triesFor  = 2 * time.Minute
	pausesFor = time.Minute
)

// A drain is under way on one node.
type drain struct {
	how  history.Verb
	node string

	began, evictedAt time.Time
	isClosed         bool
	firstDeniedAt    time.Time
}

func (s *side) beginDrain(ctx context.Context, node string, how history.Verb) error {
	s.drain = &drain{how: how, node: node, began: time.Now()}
	return s.continueDrain(ctx)
}

func (s *side) continueDrain(ctx context.Context) error {
	d := s.drain
	if d == nil {
		return nil
	}
	pods := s.pods(func(p *corev1.Pod) bool { return p.Spec.NodeName == d.node && !inspect.Finished(p) })
	isPaused := d.how == history.DrainInTries && time.Since(d.began)%(triesFor+pausesFor) > triesFor
	err := s.closeNode(ctx, len(pods) > 0 && !isPaused)
	if len(pods) == 0 {
		s.trace(d.node + " is drained")
		s.drain = nil
	}
	if !d.isClosed || time.Since(d.evictedAt) < evictEvery {
		return err
	}
	d.evictedAt = time.Now()
	for _, p := range slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return !isLive(p) }) {
		denied, failed := s.evict(ctx, p)
		err = errors.Join(err, failed)
		if denied && d.firstDeniedAt.IsZero() {
			d.firstDeniedAt = time.Now()
		}
		if denied {
			s.guard.checkDrain(p, time.Since(d.firstDeniedAt))
		}
	}
	return err
}

// closeNode cordons or taints the drained node, or reopens it.
func (s *side) closeNode(ctx context.Context, closed bool) error {
	d := s.drain
	if d.isClosed == closed {
		return nil
	}
	d.isClosed = closed
	taintKey := map[history.Verb]string{
		history.DrainByTaint: "eks.amazonaws.com/nodegroup",
		history.DrainInTries: "ToBeDeletedByClusterAutoscaler",
	}[d.how]
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		var node corev1.Node
		if err := s.client.Get(ctx, client.ObjectKey{Name: d.node}, &node); err != nil {
			return err
		}
		switch {
		case taintKey == "":
			node.Spec.Unschedulable = closed
		case closed:
			node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: taintKey, Effect: corev1.TaintEffectNoSchedule})
		default:
			node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == taintKey })
		}
		return s.client.Update(ctx, &node)
	})
}

func (s *side) loseNode(ctx context.Context, node string, how history.Verb) error {
	s.lostNode = node
	for _, p := range s.pods(func(p *corev1.Pod) bool { return p.Spec.NodeName == node }) {
		s.guard.excuse(p)
	}
	if how == history.NodeShutsDown {
		return s.cluster.ShutDown(ctx, node)
	}
	return s.cluster.PowerOff(ctx, node)
}

func (s *side) returnNode(ctx context.Context) error {
	node := s.lostNode
	if node == "" {
		return nil
	}
	s.lostNode = ""
	return s.cluster.PowerOn(ctx, node)
}
