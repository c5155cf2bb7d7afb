package policy

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
)

// The pull for a held deletion waits in the engine's queue as a stand-in, a gated pod on the node of the kept pod. After its release,
// it stands for the pod that pulls there.

// standInPrefix and the number of the kept pod make the name of a stand-in. For a pull ahead, the name of its node follows.
const standInPrefix = "first-"

// standInLine is the queued pulls of a rollout on the nodes of one exit, which the same accounts pay for.
type standInLine struct {
	gated   int             // how many of them the engine knows
	waiting []*heldDeletion // the others, the oldest first
}

// mostGated is how many stand-ins of a line the engine knows at a time. A cycle releases no more than this many.
const mostGated = engine.MostWrites

func (d *deletions) lineOf(h *heldDeletion) *standInLine {
	return &h.rollout.lines[d.registries.exitIndex(d.world.Node(h.node).Address)]
}

func (d *deletions) queue(h *heldDeletion) {
	h.hold.Facts.PrePull = pullfirst.InQueue
	d.touch(h.rollout)
	line := d.lineOf(h)
	line.waiting = append(line.waiting, h)
}

// queueStandIns tells the engine of the next queued pulls.
func (d *deletions) queueStandIns(r *heldRollout) {
	for i := range r.lines {
		line := &r.lines[i]
		for ; len(line.waiting) > 0 && line.gated < mostGated; line.waiting = line.waiting[1:] {
			if h := line.waiting[0]; !h.isOver() {
				line.gated++
				d.addStandIn(h)
			}
		}
	}
}

func (d *deletions) addStandIn(h *heldDeletion) {
	r := h.rollout
	if r.standIns == 0 {
		d.announceGroup(r)
	}
	r.standIns++
	h.standIn = core.PodID(standInPrefix + strconv.Itoa(int(h.pod)))
	if h.isAhead {
		h.standIn += "-" + core.PodID(d.nodes.names[h.node])
	}
	d.byStandIn[h.standIn] = h
	d.announceStandIn(h)
	if h.retries {
		d.nodeNews = append(d.nodeNews, engine.Event{Override: &engine.Override{Pod: h.standIn, Now: true}})
	}
}

func (d *deletions) announceGroup(r *heldRollout) {
	r.group.Images = d.workloads.uses(r.workload, r.revision)
	r.group.Together = r.endsTogether()
	r.group.AtOnce = max(r.group.AtOnce, d.world.DaemonsAtOnce(r.workload.id))
	d.nodeNews = append(d.nodeNews, engine.Event{Group: new(r.group)})
}

// announceStandIn tells how far the pull for a deletion is, as the status of the pre-pull pod shows it.
func (d *deletions) announceStandIn(h *heldDeletion) {
	r := h.rollout
	d.touch(r)
	pod := engine.Pod{ID: h.standIn, Group: r.group.ID, Created: h.hold.Terms.Since, Node: d.nodes.names[h.node], Phase: engine.PodGated, HoldUntil: h.hold.Terms.Until}
	if h.hold.Facts.PrePull != pullfirst.InQueue {
		pod.Phase, pod.HoldUntil, pod.ReleasedAt = engine.PodBound, time.Time{}, h.releasedAt
		pod = intake.Brings(pod, r.group.Images, func(image core.Image) bool { return d.hasPulled(h, image) })
		if !h.isAhead {
			r.changed = append(r.changed, h)
		}
	}
	d.nodeNews = append(d.nodeNews, engine.Event{Pod: &pod})
	if pod.Phase != engine.PodPulled {
		return
	}
	h.hold.Facts.PrePull = pullfirst.Succeeded
	r.pulled++
	r.ahead.rule.Pulled(d.now(), h.releasedAt)
	d.dropStandIn(h)
	if h.isAhead {
		d.endAheadPull(h)
	}
}

func (d *deletions) hasPulled(h *heldDeletion, name core.Image) bool {
	puller := d.pullerOf(h)
	return puller != model.None && slices.ContainsFunc(h.rollout.images, func(image model.ImageID) bool {
		_, started := d.world.Started(puller, image)
		return started && d.registries.images[image] == name
	})
}

func (d *deletions) dropStandIn(h *heldDeletion) {
	if h.standIn == "" {
		return
	}
	if h.hold.Facts.PrePull == pullfirst.Skipped { // it has sent no request, so its unit is free again
		d.nodeNews = append(d.nodeNews, engine.Event{Withdrawn: h.standIn})
	}
	d.nodeNews = append(d.nodeNews, engine.Event{PodGone: h.standIn})
	delete(d.byStandIn, h.standIn)
	h.standIn = ""
	if h.hold.Facts.PrePull == pullfirst.InQueue {
		d.lineOf(h).gated--
	}
	r := h.rollout
	d.touch(r)
	r.standIns--
	if r.standIns == 0 {
		d.nodeNews = append(d.nodeNews, engine.Event{GroupGone: r.group.ID})
		// In a cluster, the finished pre-pull pod keeps the group until the next node is queued, so no canary is repeated.
		r.group.Waves.Canary = max(0, r.group.Waves.Canary-r.pulled)
		r.pulled = 0
	}
}

// ofStandIn returns the deletion that a pod of the engine stands in for, or nil if it is no stand-in.
func (d *deletions) ofStandIn(name core.PodID) *heldDeletion { return d.byStandIn[name] }

// release creates the pre-pull pod for a stand-in, and returns when that is done.
func (d *deletions) release(h *heldDeletion, r engine.Release, decision string) time.Duration {
	d.tell(engine.Event{Released: new(r.Booking(h.standIn, decision))})
	d.touch(h.rollout)
	d.lineOf(h).gated--
	h.hold.Facts.PrePull = pullfirst.Running
	h.releasedAt = d.now()
	if h.isAhead {
		d.announceStandIn(h)
		return d.world.PullAhead(h.pod, h.node)
	}
	if !h.retries {
		h.rollout.active = append(h.rollout.active, h)
	}
	if r.ReservesOnly && !h.rollout.needsProof() {
		h.hold.Facts.PrePull = pullfirst.Skipped
		h.rollout.changed = append(h.rollout.changed, h)
		h.rollout.recheckAt = d.now()
		return d.world.Now()
	}
	d.announceStandIn(h)
	return d.world.PullFirstOn(h.pod, h.node)
}

// needsProof looks at the released pulls only. A queued one that is in doubt is older than the others, and so was released first.
func (r *heldRollout) needsProof() bool {
	var rule pullfirst.Rollout
	for _, h := range r.active {
		if !h.isOver() {
			rule.Holds = append(rule.Holds, h.hold)
		}
	}
	return rule.NeedsProof()
}

// pulling returns the hold or the pull ahead that a pre-pull pod is for, or nil if it is no longer wanted.
func (d *deletions) pulling(puller model.PodID) *heldDeletion {
	kept := d.world.PullsFor(puller)
	if h := d.byPod[kept]; h != nil && h.standIn != "" && h.hold.Facts.PrePull != pullfirst.InQueue && d.world.Puller(kept) == puller {
		return h
	}
	if r := d.rolloutOfPuller(puller); r != nil {
		if pull := r.aheadPullOn(d.world.Pod(puller).Node); pull != nil && d.pullerOf(pull) == puller {
			return pull
		}
	}
	return nil
}

func (d *deletions) rolloutOfPuller(puller model.PodID) *heldRollout {
	owner := d.world.PullsFor(puller)
	if owner == model.None {
		return nil
	}
	return d.rolloutOf(d.workloads.all[d.world.Pod(owner).Workload])
}

// showFailure sets what the status of a pre-pull pod says of an image. failure is nil if the node has the image.
func (d *deletions) showFailure(h *heldDeletion, image model.ImageID, failure *engine.PullFailed) {
	h.failures = slices.DeleteFunc(h.failures, func(f engine.PullFailed) bool { return f.Image == d.registries.images[image] })
	if failure != nil {
		h.failures = append(h.failures, *failure)
	}
	d.touch(h.rollout)
	before := h.hold.Facts.PrePull
	h.hold.Facts.PrePull = pullfirst.Running
	for _, f := range h.failures {
		h.hold.Facts.PrePull = h.hold.Facts.PrePull.After(f.Class)
	}
	if failure != nil {
		h.rollout.ahead.rule.Failed(d.now())
	}
	switch {
	case h.isAhead && failure != nil:
		d.endAheadPull(h)
	case !h.isAhead && h.hold.Facts.PrePull != before:
		h.rollout.changed = append(h.rollout.changed, h)
	}
}

// started takes in that a pre-pull pod has one of its images.
func (d *deletions) started(h *heldDeletion, image model.ImageID) {
	d.showFailure(h, image, nil)
	d.announceStandIn(h)
	d.signal()
}

// announceAgain tells a new engine of all stand-ins, and of the failures that pre-pull pods still show.
func (d *deletions) announceAgain() {
	for _, r := range append(d.sortedRollouts(), d.drains...) {
		if r.standIns > 0 {
			d.announceGroup(r)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(d.byPod)) {
		h := d.byPod[id]
		if h.standIn == "" || h.hold.Facts.PrePull == pullfirst.Skipped { // no pod shows that reservation
			continue
		}
		h.failures = slices.DeleteFunc(h.failures, func(f engine.PullFailed) bool { return d.hasPulled(h, f.Image) })
		for _, f := range h.failures {
			f.At = d.now()
			d.pullNews = append(d.pullNews, engine.Event{Failed: &f})
		}
		d.announceStandIn(h)
	}
}
