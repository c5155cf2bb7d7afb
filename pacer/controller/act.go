package controller

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
)

// patchesInFlight is how many objects a cycle patches at the same time.
const patchesInFlight = 8

// release carries out the releases of a decision, and returns how many pods started. It first stores the reserved quota in the
// PullBudgets. After a crash in between, pods wait longer, but the rate limit is not exceeded.
func (cy *cycle) release(ctx context.Context, d engine.Decision) (int, error) {
	excess := cy.nodes.hold(ctx, d)
	cy.nodes.removeStaleMarks(ctx, d)
	starts := cy.releaser.choose(d, excess)
	if len(starts) == 0 {
		return 0, nil
	}
	now := cy.clock.Now()
	cy.releaser.book(now, d, starts)
	if err := cy.books.Write(ctx, now, cy.summary(d), true); err != nil {
		cy.releaser.cancel(starts, err)
		return 0, fmt.Errorf("booking %d releases: %w", len(starts), err)
	}
	return cy.releaser.release(ctx, starts), nil
}

// releaser releases what a decision lets start: pods that wait at their gate, new nodes with our taint, steps of Argo Rollouts, and
// the pulls for held deletions.
type releaser struct {
	clock     clock.PassiveClock
	writer    *writer
	writes    *engine.Writes // how many releases a cycle can write in time
	engines   *engines
	restorer  *restorer
	explainer *status.Explainer
	announcer *announcer
	metrics   *metrics.Metrics
	wake      func() // asks for another cycle soon

	writing     *releaseWrites
	permissions *permissions
	suspensions *suspensions
	// uncachedMarks has the pods that were just marked or unmarked, with the outdated version that the cache still has.
	uncachedMarks map[core.PodID]string
}

// start is one pod, node or step of a Rollout that starts in this cycle.
type start struct {
	// object gets the Event. For a step it is the Rollout.
	object client.Object
	step   workload.Step
	// ids are the pods that the engine knows it by. A step has one for each pod that it will make.
	ids     []core.PodID
	release engine.Release
	options gate.ReleaseOptions
	// together counts the pods of its group that start for the same reason, in this cycle or the next ones.
	together int
	// preview is the replacement that the stand-in of a held deletion pulls for.
	preview ruleset.Preview
	// created is the pre-pull pod that was made for the stand-in of a held deletion. nil: none can be made.
	created *corev1.Pod
	// testsQuota says that it is released only to find out whether an account that is reported as empty has quota.
	testsQuota bool
	// reservesOnly says that a stand-in gets no pre-pull pod; see [engine.Release.ReservesOnly].
	reservesOnly bool
	err          error
}

// choose returns what starts in this cycle: every hold that no policy allows any more, excess nodes, and what the
// decision releases. If that is more than the API server can take in time, the rest starts in the next cycles.
func (r *releaser) choose(d engine.Decision, excess []tracking.NodeRelease) []*start {
	tracker, limit := r.engines.tracker, r.writes.Bound(math.MaxInt)
	var starts []*start
	chosen := map[core.PodID]bool{}
	add := func(id core.PodID, s start) {
		if chosen[id] || len(starts) >= limit || r.suspensions.backsOff(d.At, s.object) || r.writing.isSlow(s.object) {
			return
		}
		sharing := s.release.Count
		s.ids = []core.PodID{id}
		if step, ids, ok := tracker.StepOf(id); ok {
			s.object, s.step, s.ids, sharing = tracker.RolloutOf(workload.OwnerOfStep(step)), step, ids, 1
		}
		for _, id := range s.ids {
			chosen[id] = true
		}
		s.options.Mark = releaseMark(d, s.release, sharing)
		s.preview = tracker.PreviewFor(id)
		s.testsQuota = testsQuota(d, s.release)
		s.reservesOnly = !r.permissions.deletePods || s.release.ReservesOnly && !tracker.NeedsProof(id)
		starts = append(starts, &s)
	}
	for _, freed := range append(tracker.FreedNodes(), excess...) {
		add(inspect.NodePodID(freed.Node), start{object: freed.Node, release: engine.Release{Reason: freed.Reason}})
	}
	for _, release := range d.Releases {
		for _, node := range tracker.ChooseNodes(release) {
			add(inspect.NodePodID(node), start{object: node, release: release})
		}
	}
	for _, freed := range tracker.Freed() {
		add(inspect.PodID(freed.Pod), start{object: freed.Pod, release: engine.Release{Reason: freed.Reason}})
	}
	together := map[groupReason]int{} // a group may have several releases, one for each node that its pods go to
	for _, release := range d.Releases {
		together[groupReason{release.Group, release.Reason}] += release.Count
	}
	podsOf := tracker.PodChooser(d, chosen)
	for _, release := range d.Releases {
		if len(starts) >= limit {
			break
		}
		options := r.destination(release)
		for i, pod := range podsOf(release) {
			options.DeletionCost = release.DeletionCost(i)
			add(inspect.PodID(pod), start{object: pod, release: release, options: options, together: together[groupReason{release.Group, release.Reason}]})
		}
	}
	// Where holds are suspended, new pods pull without waiting, and would keep using the quota that held pods wait for.
	for _, hold := range d.Holds {
		release := engine.Release{Group: hold.Group, Reason: core.HoldsSuspended}
		for id, object := range r.suspensions.holdsToEnd(d.At, tracker, hold) {
			add(id, start{object: object, release: release})
		}
	}
	return starts
}

type groupReason struct {
	group  core.GroupID
	reason core.Reason
}

// destination returns where the pods of a release go.
func (r *releaser) destination(release engine.Release) gate.ReleaseOptions {
	tracker := r.engines.tracker
	best := tracker.Hostnames([]core.NodeID{release.Node})
	others := slices.DeleteFunc(slices.Clone(release.Nodes), func(node core.NodeID) bool { return node == release.Node })
	return gate.ReleaseOptions{Hostnames: append(best, tracker.Hostnames(others)...), First: len(best) > 0, Node: string(release.Node), Nominate: release.Nominate}
}

// releaseMark returns the mark for one of the pods that share a release. Each bears its part of the cost,
// rounded up: 5 units for 3 pods are 2 on each.
func releaseMark(d engine.Decision, release engine.Release, sharing int) v1alpha1.ReleaseMark {
	mark := v1alpha1.ReleaseMark{Decision: d.ID, Time: d.At.UTC(), Reason: string(release.Reason), Unpacked: release.Unpacked}
	pods := core.Units(max(sharing, 1))
	for _, cost := range release.Cost {
		mark.Cost = append(mark.Cost, v1alpha1.MarkCost{Account: string(cost.Account), Units: int64((cost.Units + pods - 1) / pods)})
	}
	return mark
}

// book tells the engine what is about to start, so that the units are taken before anything is written.
func (r *releaser) book(now time.Time, d engine.Decision, starts []*start) {
	for _, s := range starts {
		r.markStarting(s, true)
		for _, id := range s.ids {
			r.engines.observe(now, engine.Event{Released: new(s.release.Booking(id, d.ID))})
		}
	}
}

// cancel gives up releases that could not be stored in the PullBudgets.
func (r *releaser) cancel(starts []*start, err error) {
	for _, s := range starts {
		r.takeBack(s, true)
		r.explainer.Refused(s.release.Group, refusedText(err))
	}
}

// release ends the holds, and returns how many pods started. If the API server is too slow for all of them,
// the next cycle decides on the rest again.
func (r *releaser) release(ctx context.Context, starts []*start) int {
	began := r.clock.Now()
	deadline := began.Add(r.writes.Within())
	isInTime := func() bool { return !r.clock.Now().After(deadline) }
	written, untried := r.writing.run(ctx, starts, r.write, isInTime)
	for _, s := range untried {
		r.takeBack(s, false)
	}
	r.writes.Took(len(starts)-len(untried), r.clock.Since(began))
	return r.finish(ctx, written)
}

// write ends one hold. A step needs no write, because it gets the answer to its next request.
func (r *releaser) write(ctx context.Context, s *start) error {
	switch object := s.object.(type) {
	case *corev1.Pod:
		if inspect.IsStandIn(object) {
			return r.pullFirst(ctx, s, object)
		}
		return r.writer.releasePod(ctx, object, s.options)
	case *corev1.Node:
		return r.writer.releaseNode(ctx, object, s.options.Mark)
	}
	return nil
}

// finish reports the outcome of the releases in Events and to the engine, and returns how many pods started.
func (r *releaser) finish(ctx context.Context, starts []*start) int {
	started := 0
	decisions := log.FromContext(ctx).V(decisionVerbosity)
	crowds := r.announcer.announceCrowds(ctx, r.clock.Now(), starts)
	refused := map[core.GroupID]int{}
	notPlaced := map[core.GroupID]bool{}
	for _, s := range starts {
		placement, placementRefused := errors.AsType[*placementRefusedError](s.err)
		switch {
		case placementRefused:
			r.takeBack(s, false)
			if !notPlaced[s.release.Group] {
				notPlaced[s.release.Group] = true
				r.notePlacementRefused(ctx, s, placement)
			}
		case s.err == nil && s.pullsFirst() && s.created == nil && s.testsQuota:
			// Without a pre-pull, the test would cost a running pod.
			r.engines.observe(r.clock.Now(), r.engines.tracker.QueuePullAgain(s.ids[0])...)
		case s.err == nil && s.pullsFirst():
			started++
			logRelease(decisions, s)
			r.engines.observe(r.clock.Now(), r.engines.tracker.PrePullCreated(r.clock.Now(), s.ids[0], s.created)...)
		case s.err == nil:
			started += len(s.ids)
			logRelease(decisions, s)
			r.noteStarted(s)
			r.announcer.warnOfLastingPacking(ctx, r.clock.Now(), s)
			if crowds[s.crowd()] == nil {
				r.announcer.announce(ctx, s)
			}
		case errors.Is(s.err, errGone):
		default:
			refused[s.release.Group]++
			r.noteRefused(ctx, s, refused[s.release.Group])
		}
	}
	return started
}

// noteStarted counts a release and ends what was said of its hold.
func (r *releaser) noteStarted(s *start) {
	reason := s.release.Reason
	if _, isNode := s.object.(*corev1.Node); isNode {
		r.suspensions.released(r.clock.Now(), s.object)
		r.metrics.NodeReleases.WithLabelValues(string(reason)).Inc()
		return
	}
	for range s.ids {
		r.metrics.Releases.WithLabelValues(string(reason)).Inc()
	}
	if pod, isPod := s.object.(*corev1.Pod); isPod {
		r.suspensions.released(r.clock.Now(), pod)
		r.explainer.Released(pod, reason)
		r.restorer.spared[workload.OwnerOf(pod)] = s.release.Rest
		return
	}
	now := r.clock.Now()
	r.engines.observe(now, r.engines.tracker.StepReleased(now, s.step, s.options.Mark)...)
}

// noteRefused takes a release back that could not be written. The first of a group gives the reason that all
// its pods show in their condition, and the first few get an Event each.
func (r *releaser) noteRefused(ctx context.Context, s *start, refusedInGroup int) {
	r.takeBack(s, true)
	r.metrics.ReleaseErrors.Inc()
	log.FromContext(ctx).Error(s.err, "release not written", "object", client.ObjectKeyFromObject(s.object), "reason", s.release.Reason)
	if refusedInGroup == 1 {
		r.explainer.Refused(s.release.Group, refusedText(s.err))
	}
	if !isRefusal(s.err) || s.pullsFirst() { // the creation of a pre-pull pod is repeated, and its old pod runs meanwhile
		return
	}
	r.metrics.ReleaseRefused.Inc()
	r.suspensions.refused(ctx, r.clock.Now(), s.object, s.err)
	if refusedInGroup <= status.EachAtOnce {
		r.announcer.say(s.object, corev1.EventTypeWarning, core.ReleaseRefused, refusedText(s.err))
	}
}

// reasonPlacementRefused is the reason of the Event that says that Pace may not choose the node of a pod.
const reasonPlacementRefused core.Reason = "PlacementRefused"

// notePlacementRefused has the next cycle decide on a group again, without the means that the API server refused.
func (r *releaser) notePlacementRefused(ctx context.Context, s *start, refusal *placementRefusedError) {
	r.engines.observe(r.clock.Now(), r.engines.tracker.PlacementRefused(s.release.Group, refusal.nomination)...)
	r.wake()
	log.FromContext(ctx).Error(refusal, "placement refused", "pod", client.ObjectKeyFromObject(s.object), "node", s.release.Node)
	text := "The API server rejected the node affinity, so each pod of this workload counts as a pull: "
	if refusal.nomination {
		text = "The API server rejected the nomination, so with more than 100 nodes each pod of this workload counts as a pull: "
	}
	r.announcer.say(s.object, corev1.EventTypeWarning, reasonPlacementRefused, wording.Event(text+refusal.Error()))
}

// takeBack returns the units of a release that the API server rejected, or for which the cycle had no time.
func (r *releaser) takeBack(s *start, refused bool) {
	r.markStarting(s, false)
	for _, id := range s.ids {
		event := engine.Event{Withdrawn: id}
		if refused {
			event = engine.Event{Refused: id}
		}
		r.engines.observe(r.clock.Now(), event)
	}
}

// markStarting notes whether a release is under way, so that nothing is released twice.
func (r *releaser) markStarting(s *start, underWay bool) {
	if node, isNode := s.object.(*corev1.Node); isNode {
		r.engines.tracker.MarkNodeReleasing(node, underWay)
		return
	}
	for _, id := range s.ids {
		r.engines.tracker.MarkReleasing(id, underWay)
	}
}
