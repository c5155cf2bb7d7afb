package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/engine/internal/placement"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
)

// This file decides every eviction. A pod that has never run is evicted if one of the methods of [evictionPlanner] finds a use for that, and
// there is no [Obstacle].

// evictionPlanner adds evictions to a decision. It works on the snapshot that the releases have left, so a pod is evicted
// only for a place that its successor can get.
type evictionPlanner struct {
	cycle   *cycle
	retries *retries // only read
}

// obstacleTo returns what keeps a pod from being evicted in this decision.
func (x evictionPlanner) obstacleTo(reason EvictionReason, p *pod) Obstacle {
	cy := x.cycle
	if slices.ContainsFunc(cy.decision.Evictions, func(e Eviction) bool { return e.Pod == p.id }) {
		return ObstacleUnderWay
	}
	obstacle, until := cy.rules.obstacleTo(reason, p, cy.evictedFrom)
	if !until.IsZero() {
		cy.wakeAt(until)
	}
	if obstacle == ObstacleHasRun && !p.ran { // it ends with the attempt; see mayRunUnreported
		cy.expireAt(cy.now)
	}
	return obstacle
}

// evict adds an eviction to the decision, unless the earlier ones have used up the limit of its workload.
func (x evictionPlanner) evict(e Eviction) {
	cy := x.cycle
	if p := cy.cluster.pods.find(e.Pod); x.obstacleTo(e.Reason, p) == "" {
		cy.decision.Evictions = append(cy.decision.Evictions, e)
		cy.evictedFrom = append(cy.evictedFrom, p.group.Get().Workload)
	}
}

// replaceWaiting evicts pods that have not started, and whose successors start sooner. Call it when the decision has its
// accounts.
func (x evictionPlanner) replaceWaiting() {
	if !x.cycle.rules.abilities.Evict {
		return
	}
	x.cycle.rules.moves.reserve(&x.cycle.snapshot, x.cycle.rescued)
	x.replaceSuperseded()
	x.moveToCachedImages()
	x.retryPulls()
}

// replaceWaitingAgain is replaceWaiting while the last decision stands. Only these evictions depend on each probe result,
// or on each failed attempt.
func (x evictionPlanner) replaceWaitingAgain() {
	if x.cycle.rules.abilities.Evict {
		x.cycle.rules.moves.reserve(&x.cycle.snapshot, nil)
		x.replaceSuperseded()
		x.retryPulls()
	}
}

// replaceSuperseded evicts pods that fail to pull for a revision which nobody wants any more. A StatefulSet waits for such a pod to
// become Ready, even after a rollback (kubernetes/kubernetes#67250).
func (x evictionPlanner) replaceSuperseded() {
	var stuck []*pod
	for _, g := range x.cycle.cluster.groupsThatAre(failing) {
		if g.Owner.Superseded {
			stuck = append(stuck, g.bound.matching(func(p *pod) bool { return len(p.failures) > 0 && x.obstacleTo(EvictSuperseded, p) == "" })...)
		}
	}
	x.evictOldest(stuck, EvictSuperseded)
}

func (x evictionPlanner) evictOldest(pods []*pod, reason EvictionReason) {
	slices.SortFunc(pods, olderFirst)
	for _, p := range pods[:min(len(pods), maxEvictions)] {
		x.evict(Eviction{Pod: p.id, Reason: reason})
	}
}

// moveToCachedImages evicts pods that wait for a registry while another node has their images and capacity. The successor
// starts there without a pull, whatever the quota and the circuit breaker say.
func (x evictionPlanner) moveToCachedImages() {
	cy := x.cycle
	stalls := cy.searchesStalledPods()
	groups := cy.snapshot.mayBeStuck(stalls)
	if !slices.ContainsFunc(groups, func(g *group) bool { return g.Owner.Replaces }) {
		return // thousands of throttled Job pods need no look
	}
	mayEvict := func(p *pod) bool { return x.obstacleTo(EvictToCachedImage, p) == "" }
	rescues := planRescues(cy, stuckPods(&cy.snapshot, groups, stalls, mayEvict))
	for _, rescue := range rescues {
		x.evict(rescue)
	}
	if stalls && len(rescues) == 0 {
		cy.stallSearch = stallSearch{at: cy.now, next: cy.now.Add(pauseAfterSearching(groups))}
	}
}

// searchesStalledPods reports whether a registry does not keep up, and this cycle looks at the pods that wait for it.
func (cy *cycle) searchesStalledPods() bool {
	last := cy.cluster.stallSearch
	return cy.snapshot.pullsStall() && (cy.now.Equal(last.at) || !cy.now.Before(last.next))
}

// pauseAfterSearching grows with the pods that pull, because a search looks at each, and the end of each pull asks for a cycle.
//
// Example: up to 500 pods are searched in every cycle, and 10,000 every 19 s.
func pauseAfterSearching(groups []*group) time.Duration {
	const inEveryCycle, perPod = 500, 2 * time.Millisecond
	pods := 0
	for _, g := range groups {
		pods += len(g.bound.pods)
	}
	return min(time.Duration(max(0, pods-inEveryCycle))*perPod, time.Minute)
}

// stuckPods returns the matching pods of some groups that would start sooner on a node with their images, those that have waited longest
// first. stalls says that slow pulls count too. Hundreds of pods may be throttled for hours, so it leaves out the groups for which no such
// node has capacity.
func stuckPods(s *snapshot, groups []*group, stalls bool, match func(*pod) bool) []waitingPod {
	var stuck []waitingPod
	for _, g := range groups {
		if !s.cluster.canPlace(g) || g.Follow.Unsure || !s.hasCachedPlace(g) {
			continue
		}
		isLost := s.cluster.waitForLostImage(s.now, g) > 0
		for _, p := range g.bound.pods {
			waiting, isStuck := p.waitsForRegistry(s.now, stalls)
			if !isStuck && isLost {
				waiting, isStuck = p.waitsForLostImage()
			}
			if isStuck && match(p) {
				stuck = append(stuck, waiting)
			}
		}
	}
	slices.SortFunc(stuck, func(a, b waitingPod) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.pod.id, b.pod.id))
	})
	return stuck
}

// mayBeStuck returns the groups whose pods may wait for a registry. stalls says that slow pulls count too.
func (s *snapshot) mayBeStuck(stalls bool) []*group {
	if stalls {
		return s.cluster.groupsThatAre(pulling)
	}
	return s.cluster.groupsThatAre(failing)
}

func (s *snapshot) pullsStall() bool {
	return slices.ContainsFunc(s.cluster.accountList, func(a *account) bool { return a.stalls(s.now) })
}

// waitsForRegistry returns the pull that a pod waits for, if the registry is all that keeps the pod from starting.
func (p *pod) waitsForRegistry(now time.Time, stalls bool) (waitingPod, bool) {
	if p.waitsInBackOff() && !slices.ContainsFunc(p.failures, func(f failure) bool { return !f.throttled && !f.outage }) {
		last := p.lastFailure()
		return waitingPod{pod: p, image: last.image, since: last.failedAt}, true
	}
	if !stalls {
		return waitingPod{}, false
	}
	if running := p.stalledPull(now); running != nil {
		return waitingPod{pod: p, image: running.key.image, since: running.startedAt}, true
	}
	return waitingPod{}, false
}

// waitsForLostImage returns a pull that the registry refuses to a pod, if nothing but the registry keeps the pod from starting.
func (p *pod) waitsForLostImage() (waitingPod, bool) {
	i := slices.IndexFunc(p.failures, func(f failure) bool { return f.refused })
	if i < 0 || slices.ContainsFunc(p.failures, func(f failure) bool { return !f.refused && !f.throttled && !f.outage }) {
		return waitingPod{}, false
	}
	return waitingPod{pod: p, image: p.failures[i].image, since: p.failures[i].failedAt}, true
}

// planRescues finds a node for the successors of as many pods as it can, and takes the capacity off the snapshot. A pod stays
// if its wait is below the price of one more pod on that node.
func planRescues(cy *cycle, stuck []waitingPod) (rescues []Eviction) {
	byGroup := map[*group]*targets{}
	leastGain := map[*group]time.Duration{}
	for _, waiting := range stuck {
		if len(rescues) == maxEvictions {
			break
		}
		if !startsElsewhere(&cy.snapshot, waiting) {
			continue
		}
		g := waiting.pod.group.Get()
		x := ensure(byGroup, g)
		if x.group == nil {
			x.findForSuccessor(&cy.snapshot, g, cy.rules.moves)
			leastGain[g] = cy.cluster.waitForLostImage(cy.now, g)
			if g.repairsPacked() {
				leastGain[g] = max(leastGain[g], placement.WorthAnyPacking)
			}
		}
		gain := max(cy.gainOfRescue(waiting), leastGain[g])
		packing := cy.cluster.packingOf(g)
		needsSibling := failsDespiteImage(cy.cluster, waiting)
		isWorthIt := func(to *placement.Node) bool {
			if needsSibling && g.revision.runningPods()[to.Index] == 0 {
				return false
			}
			price := max(packing.Price(to.Pods+1), placement.PriceOfSoundSpread)
			if gain <= price && price != placement.NeverWorthIt {
				if due := waiting.pod.boundSince().Add(price + time.Second).Time(); due.After(cy.now) { // on a busy registry, pods wait beyond it
					cy.wakeAt(due)
				}
				cy.expireAt(cy.now) // each failed attempt changes the gain
			}
			return gain > price
		}
		if to := x.chooseWarm((*placement.Node).HasImages, x.awayFrom(waiting.pod.node.Get()), isWorthIt); to != nil {
			x.take(to)
			rescues = append(rescues, Eviction{Pod: waiting.pod.id, Reason: EvictToCachedImage, Node: x.node(to).ID})
		}
	}
	return rescues
}

// startsElsewhere reports whether the successor of a pod would start on a node that has its images.
func startsElsewhere(s *snapshot, waiting waitingPod) bool {
	c := s.cluster
	p := waiting.pod
	from := p.node.Get()
	use := p.group.Get().use(waiting.image)
	if from == nil || use == nil || len(use.Accounts) == 0 {
		return false // we do not track which nodes have an image that no budget paces
	}
	if alwaysAsksInVain(s, p.group.Get()) {
		return false
	}
	if !use.Always {
		return true
	}
	// With imagePullPolicy Always, any node needs an answer to a HEAD request. The pod gets none in an outage, or if it is
	// throttled on a node that has its image.
	f := p.failureOf(waiting.image)
	return f != nil && f.throttled && !failsDespiteImage(c, waiting)
}

// failsDespiteImage reports whether a pod waits for an image that its node has. From Kubernetes 1.35, the kubelet asks the registry
// if the image was pulled with other credentials. Only a running sibling then shows that the successor would start on a node.
func failsDespiteImage(c *cluster, waiting waitingPod) bool {
	return c.nodes.has(waiting.pod.node.Get(), waiting.image)
}

// alwaysAsksInVain reports whether a container of a group has imagePullPolicy Always, and its registry is down.
func alwaysAsksInVain(s *snapshot, g *group) bool {
	isDown := func(a *account) bool { return s.of(a).supply.State == supply.Down }
	return slices.ContainsFunc(s.cluster.uses(g), func(u use) bool { return u.always && slices.ContainsFunc(u.accounts, isDown) })
}

// retryPulls evicts throttled pods once their account has quota again. The back-off of a kubelet belongs to the pod, so the
// successor pulls at once.
func (x evictionPlanner) retryPulls() {
	cy := x.cycle
	if cy.decision.FailingPods == 0 {
		return
	}
	free := x.retries.freeUnits(cy.now, cy.decision.Accounts)
	if len(free) == 0 {
		return
	}
	var throttled []evictions.ThrottledPod
	for _, g := range cy.cluster.groupsThatAre(failing) {
		if !g.failsOnAny(free) { // a registry without a limit has free units in every cycle
			continue
		}
		for _, p := range g.bound.pods {
			if !p.onlyThrottled() {
				continue
			}
			if last := p.lastFailure(); free[last.account] > 0 && retryIsPaced(&cy.snapshot, p) && x.obstacleTo(EvictToRetryPull, p) == "" {
				throttled = append(throttled, evictions.ThrottledPod{
					ID:       p.id,
					Pull:     evictions.Pull{Node: p.node.Name(), Image: last.image},
					Account:  last.account,
					FailedAt: last.failedAt.Time(),
					Scatters: !cy.cluster.canPlace(g) || g.Follow.Unsure,
				})
			}
		}
	}
	if len(throttled) > 0 {
		cy.lookAgain(cy.now.Add(CycleIdle)) // their pauses end without an event
	}
	price := func(image core.Image, id core.AccountID) core.Units {
		return cy.snapshot.prices.price(image, cy.cluster.accounts[id])
	}
	for _, p := range x.retries.pulls.Choose(cy.now, free, throttled, price) {
		x.evict(Eviction{Pod: p.ID, Reason: EvictToRetryPull})
	}
}

// retryIsPaced reports whether a quota or a gate keeps the successor of a throttled pod from the next 429. Otherwise the kubelet's
// back-off is the only brake, and an eviction would reset it.
//
// Example: a registry serves one pull a second, and does not say so. Of 100 DaemonSet pods that are replaced, 99 are throttled again.
func retryIsPaced(s *snapshot, p *pod) bool {
	a := s.named(p.lastFailure().account)
	return p.group.Get().Owner.Gated || (a != nil && !a.unlimited)
}

// onlyThrottled reports whether the kubelet backs off from a pod because of 429s alone.
func (p *pod) onlyThrottled() bool {
	return len(p.failures) > 0 && !p.retrying && !slices.ContainsFunc(p.failures, func(f failure) bool { return !f.throttled })
}
