package controller

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/wording"
)

const (
	// holdsInFlight is how many nodes are held at the same time: a new node takes pods within seconds.
	holdsInFlight = 32
	// tidyAgain is how long a node rests after we took marks off it.
	tidyAgain = 10 * time.Second
)

// nodeHolds holds new nodes before they take pods, and cleans nodes that somebody else released. Only the
// cycle uses it.
type nodeHolds struct {
	clock     clock.PassiveClock
	writer    *writer
	writes    *engine.Writes // how many releases a cycle can write in time
	engines   *engines
	announcer *announcer
	metrics   *metrics.Metrics
	// suspensions says whether the release of a node was rejected. No further node is held then.
	suspensions *suspensions
	// tidyAgainAt is when a node may be cleaned again.
	tidyAgainAt map[types.UID]time.Time
}

// hold holds the new nodes that a decision does not release. Those that there is no time for are looked at
// again in the next cycle. excess are held nodes that the cluster cannot spare: they must be released.
func (h *nodeHolds) hold(ctx context.Context, d engine.Decision) (excess []tracking.NodeRelease) {
	tracker, now := h.engines.tracker, h.clock.Now()
	waiting, needed := tracker.Waiting(d)
	for _, next := range needed {
		if gate.NodeHeld(next.Node) {
			excess = append(excess, tracking.NodeRelease{Node: next.Node, Reason: core.Excluded})
			continue
		}
		h.engines.observe(now, tracker.ExemptNode(now, next.Node, core.Excluded)...)
	}
	if h.suspensions.has(refusal.Nodes) {
		for _, next := range waiting {
			h.engines.observe(now, tracker.ExemptNode(now, next.Node, core.HoldsSuspended)...)
		}
		return excess
	}
	// 32 nodes are written at the same time, and 8 releases: in the time of 100 releases we can hold 400 nodes.
	limit := holdsInFlight / patchesInFlight * h.writes.Bound(engine.MostWrites)
	waiting = waiting[:min(len(waiting), limit)]
	if len(waiting) == 0 {
		return excess
	}
	holds := map[core.GroupID]engine.Hold{}
	for _, hold := range d.Holds {
		holds[hold.Group] = hold
	}
	notes, errs := make([]string, len(waiting)), make([]error, len(waiting))
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), holdsInFlight, len(waiting), func(i int) {
		hold := holds[waiting[i].Group]
		notes[i] = string(cmp.Or(hold.Reason, core.WaitingForBudget)) + ": " + wording.Timed(wording.Hold("node", hold, ""), hold.Expected)
		errs[i] = h.writer.holdNode(ctx, waiting[i].Node, waiting[i].Until, notes[i])
	})
	for i, next := range waiting {
		switch err := errs[i]; {
		case err == nil:
			h.metrics.NodeHolds.Inc()
			h.announcer.events.Eventf(next.Node, nil, corev1.EventTypeNormal, string(core.NodeHeld), "Hold", "%s", wording.Event("waits: "+notes[i]))
		case errors.Is(err, errGone), apierrors.IsConflict(err):
			// Somebody else writes to the node. The next cycle sees it as it is then.
		default:
			h.metrics.NodeHoldErrors.Inc()
			log.FromContext(ctx).Error(err, "node not held", "node", next.Node.Name)
			h.engines.observe(now, tracker.ExemptNode(now, next.Node, core.ReleaseRefused)...)
		}
	}
	return excess
}

// removeStaleMarks takes our marks off nodes that somebody else released, and takes our taint off again where it came back
// after the release.
func (h *nodeHolds) removeStaleMarks(ctx context.Context, d engine.Decision) {
	now := h.clock.Now()
	maps.DeleteFunc(h.tidyAgainAt, func(_ types.UID, again time.Time) bool { return !now.Before(again) })
	for _, stale := range h.engines.tracker.NodesWithStaleMarks(now) {
		if !h.tidyAgainAt[stale.Node.UID].IsZero() {
			continue
		}
		releasedAt := gate.NodeReleasedAt(stale.Node)
		mark := v1alpha1.ReleaseMark{Decision: d.ID, Time: cmp.Or(releasedAt, now).UTC(), Reason: string(stale.Reason)}
		h.tidyAgainAt[stale.Node.UID] = now.Add(tidyAgain)
		err := h.writer.releaseNode(ctx, stale.Node, mark)
		switch {
		case err == nil && releasedAt.IsZero():
			h.metrics.NodeReleases.WithLabelValues(string(stale.Reason)).Inc()
			h.announcer.events.Eventf(stale.Node, nil, corev1.EventTypeNormal, string(stale.Reason), "Release", "another client removed the taint from this node, and Pace does not add it again%s", h.announcer.orderedBy(ctx, stale.Node, stale.Reason))
		case err != nil && !errors.Is(err, errGone):
			log.FromContext(ctx).Error(err, "marks not taken off", "node", stale.Node.Name)
		}
	}
}

// rightsEvery is how often Pace asks the API server what it may do: roles come and go.
const rightsEvery = 10 * time.Second

// permissions tell whether the API server lets us hold nodes and evict pods. Only the cycle uses them.
type permissions struct {
	client               client.Client
	checkedAt            time.Time
	holdNodes, evictPods bool
	deletePods           bool
	err                  error
}

func (r *permissions) check(ctx context.Context, now time.Time) {
	if now.Sub(r.checkedAt) < rightsEvery {
		return
	}
	r.checkedAt, r.err = now, nil
	// A question that fails leaves the last answer: a busy API server takes no permission away.
	allowed := func(before bool, verb, resource, subresource string) bool {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Resource: resource, Subresource: subresource}}}
		if err := r.client.Create(ctx, review); err != nil {
			r.err = cmp.Or(r.err, err)
			return before
		}
		return review.Status.Allowed
	}
	r.holdNodes = allowed(r.holdNodes, "patch", "nodes", "") && allowed(r.holdNodes, "patch", "nodes", "status")
	r.evictPods = allowed(r.evictPods, "create", "pods", "eviction")
	r.deletePods = allowed(r.deletePods, "delete", "pods", "")
	if r.err != nil {
		log.FromContext(ctx).Error(r.err, "permissions not checked")
	}
}

// failsafeReplacesPods reports whether the failsafe may delete held pods. Every way of installing Pace grants it that
// permission exactly if the controller may both evict and delete pods.
func (r *permissions) failsafeReplacesPods() bool { return r.evictPods && r.deletePods }

// whyNoNodeHolds returns why no node can be held. It is empty if nodes can be held.
func (r *permissions) whyNoNodeHolds() string {
	switch {
	case r.holdNodes:
		return ""
	case r.err != nil:
		return "asking whether nodes may be patched: " + r.err.Error()
	}
	return "the controller lacks the permission to patch nodes; grant it with `kubectl pace install --node-waves`"
}
