package model

import (
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
)

// The kubelet's image manager, as in Kubernetes 1.37. Each pod and image has a back-off of 10 s that doubles up to 300 s
// and is forgotten after 600 s. The kubelet looks at a failed pod again after 10 to 15 s, on the next tick of a second.
// It checks its pull QPS when a pull leaves its queue. If two pods want the same image, the runtime finds out, not the
// kubelet.
const (
	backoffFirst = 10 * time.Second
	backoffMax   = 300 * time.Second
	backoffTTL   = 2 * backoffMax

	minLookInterval = kernel.Time(10 * time.Second)
	lookSpread      = kernel.Time(5 * time.Second)
	tick            = kernel.Time(time.Second)
)

// ensure goes on with a sync of a bound pod at its current container. The kubelet starts the containers in order, and waits
// for each pull. It skips a container in back-off, unless that is an init container. Source: SyncPod in
// pkg/kubelet/kuberuntime/kuberuntime_manager.go.
func (id PodID) ensure(w *World) {
	p := &w.pods[id]
	n, containers, states := w.nodes[p.node], p.containers(&w.parts), p.states(&w.parts)
	for ; int(p.step) < len(containers); p.step++ {
		c, state := &containers[p.step], &states[p.step]
		switch {
		case state.started:
		case !c.always && n.cache.has(c.image.number+cacheWhole):
			p.endBackOff(w)
			id.startContainer(w)
			return
		case !state.inBackOff(w.now):
			p.endBackOff(w)
			n.queue = append(n.queue, id)
			id.writeEvent(w, Event{Kind: PullQueued, Image: c.image.id})
			n.serveQueue(w)
			return
		case c.init:
			id.endSync(w)
			return
		}
	}
	id.endSync(w)
}

// currentImage returns the image of the container that the kubelet works on.
func (p *pod) currentImage(w *World) *image { return p.containers(&w.parts)[p.step].image }

// startContainer starts the current container of a pod, which has its image, and goes on with the next.
func (id PodID) startContainer(w *World) {
	p := &w.pods[id]
	c := &p.containers(&w.parts)[p.step]
	p.states(&w.parts)[p.step] = containerState{changedAt: w.now, started: true, unreported: w.statusesWatched}
	p.flags |= podChanged
	id.tell(w, Event{Kind: PullFinished, Image: c.image.id})
	if !c.init {
		id.ensure(w)
		return
	}
	id.planStatusAfterStart(w)
	runs := p.drawTime(w, c.runs, "init container "+strconv.Itoa(int(p.step)))
	p.waited(w, report.ForStart, runs)
	id.continueAfter(w, runs)
}

// fail notes that the pull for the current container failed, and goes on with the sync. The failure is a nanosecond late on
// purpose: a look exactly at the end of the back-off comes too early, as on a real kubelet.
func (id PodID) fail(w *World, cause Cause, fetched bool) {
	p := &w.pods[id]
	im, states := p.currentImage(w), p.states(&w.parts)
	for i, c := range p.containers(&w.parts) {
		if c.image == im && !states[i].started { // the back-off belongs to the image
			states[i].fail(w.now+1, cause)
		}
	}
	states[p.step].fetched, states[p.step].unreported = fetched, w.statusesWatched
	p.failures++
	w.record(recFailed, int32(id), int64(cause))
	id.tell(w, Event{Kind: PullFailed, Cause: cause, Fetched: fetched, Image: im.id})
	id.ensure(w)
}

// endSync has a pod start if all its containers have. Otherwise it plans the first look at which the kubelet can do something
// for the pod. Earlier looks change nothing, unless an image comes: then wake plans one.
func (id PodID) endSync(w *World) {
	p := &w.pods[id]
	earliest, containers := kernel.Never, p.containers(&w.parts)
	for i, state := range p.states(&w.parts) {
		if state.started {
			continue
		}
		c := &containers[i]
		earliest = min(earliest, state.changedAt.Add(backoff(state.backoffLevel)))
		if len(containers) > 1 && !c.always && w.nodes[p.node].cache.has(c.image.number+cacheWhole) {
			earliest = w.now // the image came while the kubelet pulled another
		}
		if c.init {
			break
		}
	}
	if earliest == kernel.Never {
		id.planStatusAfterStart(w)
		id.pulled(w)
		return
	}
	p.flags |= podBackingOff
	id.planStatusAfterFailure(w)
	id.lookFrom(w, earliest)
}

// syncedAt returns when the kubelet last did something for a pod.
func (p *pod) syncedAt(w *World) (last kernel.Time) {
	for _, state := range p.states(&w.parts) {
		last = max(last, state.changedAt)
	}
	return last
}

// lookFrom sets the timer of a pod in back-off to the first look of the kubelet at or after a time.
func (id PodID) lookFrom(w *World, earliest kernel.Time) {
	p := &w.pods[id]
	p.timer = w.queue.Push(p.lookAt(w, earliest), duePod, int(id))
}

// lookUpImage returns the first look of the kubelet at a pod in back-off, at or after a time.
func (p *pod) lookAt(w *World, earliest kernel.Time) kernel.Time {
	phase := p.tickPhase(w)
	lookAt := p.syncedAt(w)
	if p.flags&podChanged != 0 { // the kubelet looks once more when the runtime reports the sandbox or container
		if lookAt = onTick(lookAt+tick, phase); lookAt >= earliest {
			return lookAt
		}
	}
	dice := w.diceOf(rollLook, p.key(w))
	n := uint64(p.failures) << 8
	// the next look comes 10 to 15 s later, on a tick
	lookAt = onTick(lookAt+minLookInterval+kernel.Time(roll(dice, n)>>23*uint64(lookSpread)>>30), phase)
	for n++; lookAt < earliest; n++ {
		seconds := (roll(dice, n)*uint64(lookSpread/tick) + 1<<53 - 1) >> 53
		lookAt += minLookInterval + kernel.Time(seconds)*tick
	}
	return lookAt
}

// tickPhase returns when in each second the kubelet of a pod has its tick.
func (p *pod) tickPhase(w *World) kernel.Time {
	return kernel.Time(float64(roll(w.diceOf(rollTick, uint64(p.node)), 0)) / (1 << 53) * float64(time.Second))
}

// What random numbers are for.
const (
	rollTick uint64 = iota + 1
	rollLook
	rollFailure
)

// diceOf returns the seed of an entity's random numbers for one purpose. It needs no memory, so that a million pods cost
// nothing until they use it.
func (w *World) diceOf(purpose, entity uint64) uint64 {
	return kernel.Mix(kernel.Mix(w.lookSeed^purpose) ^ entity)
}

// roll returns random number n of a seed, with 53 bits.
func roll(dice, n uint64) uint64 { return kernel.Mix(dice+n) >> 11 }

// onTick returns the first tick at or after a time.
func onTick(t, phase kernel.Time) kernel.Time { return t + ((phase-t)%tick+tick)%tick }

// backingOff returns the first container of a pod that is in back-off for an image, or nil.
func (p *pod) backingOff(w *World, im *image) *container {
	if p.phase != PodBinding || p.flags&podBackingOff == 0 {
		return nil
	}
	containers := p.containers(&w.parts)
	for i, state := range p.states(&w.parts) {
		if containers[i].image == im && state.backoffLevel > 0 {
			return &containers[i]
		}
	}
	return nil
}

// wake lets pods in back-off start at their next look, because their image has come.
func (n *node) wake(w *World, im *image) {
	for _, id := range slices.Backward(n.pods) {
		if c := w.pods[id].backingOff(w, im); c != nil && !c.always { // with Always they ask the registry anyway
			id.lookFrom(w, w.now)
		}
	}
}

// serveQueue starts pulls from the kubelet's queue, as many as it may run at a time.
func (n *node) serveQueue(w *World) {
	if n.servingQueue { // called from within itself
		return
	}
	n.servingQueue = true
	for len(n.queue) > 0 && (n.pool.pulls == 0 || len(n.pulls) < int(n.pool.pulls)) {
		id := n.queue[0]
		n.queue = slices.Delete(n.queue, 0, 1)
		if w.pods[id].phase == PodDeleted {
			continue
		}
		w.out.PullCalls++
		if n.qps.next(w.now) > w.now {
			w.pods[id].countOverQPS(w)
			id.fail(w, QPSExceeded, false)
			continue
		}
		n.qps.take(w.now)
		id.pull(w, n)
	}
	n.servingQueue = false
}

func (p *pod) countOverQPS(w *World) {
	w.out.QPSExceeded++
	if p.flags&podOverQPS == 0 && p.counted() {
		w.out.QPSExceededPods++
	}
	p.flags |= podOverQPS
}

// pulled starts the containers of a pod that has all its images.
func (id PodID) pulled(w *World) {
	p := &w.pods[id]
	p.phase = PodPulled
	if p.heldFor > 0 && p.flags&podBegan == 0 {
		w.out.HeldNeverCharged++
	}
	id.tell(w, Event{Kind: PullsDone})
	wait := p.drawTime(w, w.nodes[p.node].pool.start, "start")
	if p.set != None {
		wait += p.drawTime(w, w.sets[p.set].workload.startup, "startup")
	}
	p.waited(w, report.ForStart, wait)
	id.continueAfter(w, wait)
}

func (p *pod) drawTime(w *World, t kernel.Delay, purpose string) time.Duration {
	if t.Fixed() {
		return t.Draw(nil)
	}
	s := w.streams.Stream(p.key(w), purpose)
	return t.Draw(&s)
}
