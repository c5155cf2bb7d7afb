package engine

import (
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/quota"
)

const maxUnlisted = 32 // with more new nodes that have an image, those that are forgotten are hardly missed

// pullTracker begins and ends pulls, and keeps their claims in the ledgers.
type pullTracker struct {
	cluster  *cluster
	breakers *breakers
	lastID   uint64
	// starts are those that bound pods are about to send. Few pods have any, so they are no field of a pod.
	starts map[*pod][]reservedStart
	// keptImages is of how many images an answer was kept when the unused ones were last forgotten.
	keptImages int
}

// join makes a pod wait for a pull, and reserves units if the pull is new. containerd fetches an image once, however many
// pods wait for it. For CRI-O see bookJoiners.
func (t *pullTracker) join(now time.Time, key pullKey, p *pod) {
	running := key.find()
	if running == nil {
		running = t.begin(now, key, p)
	}
	if !slices.Contains(p.pulls, running) {
		running.pods = append(running.pods, p)
		p.pulls = append(p.pulls, running)
		running.reviewFailures()
		if last := p.failureOf(key.image); last != nil {
			last.price = notBooked
		}
	}
	t.book(now, running, false)
}

func (t *pullTracker) begin(now time.Time, key pullKey, first *pod) *pull {
	having := t.cluster.nodes.imageNodes[key.image]
	running := &pull{
		key:        key,
		nodes:      ensure(t.cluster.pullingNodes, imageAccount{key.image, key.account}),
		claimID:    t.newClaimID(key),
		startedAt:  stamp.Of(now),
		expectedAt: stamp.Of(now),
		fromPeer:   t.cluster.pricesAt(now).othersServe(key.image, key.account),
		wasPresent: having != nil && having.Has(key.node.index) && !key.node.unexplainedSince(key.image, first.boundSince()),
	}
	running.inherited = t.cluster.replacing
	running.unpaid = !running.inherited && !first.waitedForQuota() && key.account.ledger.Exhausted(now)
	running.pods = running.firstPod[:0]
	running.link()
	return running
}

func (t *pullTracker) newClaimID(key pullKey) string {
	t.lastID++
	return "pull/" + string(key.node.ID) + "/" + string(key.image) + "/" + strconv.FormatUint(t.lastID, 10)
}

// book reserves the units of a pull, or none while no attempt can have been charged. succeeded says that an attempt got
// through. The workload of the first pod pays.
func (t *pullTracker) book(now time.Time, running *pull, succeeded bool) {
	image := running.key.image
	a := running.key.account
	claim := quota.Claim{Ungated: true, Again: running.wasPresent}
	notCharged := !succeeded
	for _, p := range running.pods {
		if notCharged {
			f := p.failureOf(image)
			notCharged = f != nil && f.free && !running.chargesNextAttempt(p)
		}
		claim.Ungated = claim.Ungated && !p.wasReleased()
	}
	if !notCharged && !t.cluster.images.isExempt(image, a) {
		claim.Manifests = t.cluster.images.manifests(image)
		claim.Guessed = t.cluster.images.manifestCounts[image] == 0
		claim.Host = image.Host()
		claim.Shared = running.fromPeer && a.ledger.Shares()
		claim.Units = a.ledger.PerPull(claim.Host, claim.Manifests)
		switch {
		case claim.Shared:
			claim.Units = a.ledger.PerSharedPull(claim.Host, claim.Manifests)
		case running.wasPresent && a.ledger.CountsRequests(): // no layer is requested
			claim.Units = t.cluster.pricesAt(now).requestsOfStart(image, running.key.node.AlwaysCosts)
		}
		if len(running.pods) > 0 && running.pods[0].group.Get() != nil {
			claim.By = running.pods[0].group.Get().Workload
		}
	}
	a.ledger.Set(now, running.claimID, claim)
	t.bookJoiners(now, running, claim)
}

// expectStart reserves the starts of a bound pod from an image.
func (t *pullTracker) expectStart(now time.Time, key pullKey, u *use, p *pod) {
	a := key.account
	if a == nil || t.startOf(p, u.image) >= 0 || p.failureOf(u.image) != nil {
		return
	}
	starts := u.repeats
	if beginsWithStart(key, u, p) {
		starts++
	}
	if starts == 0 {
		return
	}
	g := p.group.Get()
	charge := t.cluster.pricesAt(now).startChargeOf(g, u, a, key.node.AlwaysCosts)
	if !charge.counts() {
		return
	}
	start := reservedStart{image: u.image, account: a, claimID: t.newClaimID(key)}
	t.starts[p] = append(t.starts[p], start)
	units := core.Units(starts) * charge.price
	a.ledger.Set(now, start.claimID, quota.Claim{Units: units, Ungated: !p.wasReleased(), By: g.Workload, Again: u.always, Start: true})
	if charge.measured && !t.cluster.replacing {
		for range starts {
			a.startRate.Take(now)
		}
	}
}

// beginsWithStart reports whether a pod asks for an image that its node has, or pulls for another pod. On CRI-O that request is a
// pull, and is booked as one.
func beginsWithStart(key pullKey, u *use, p *pod) bool {
	if key.node.AlwaysCosts {
		return false
	}
	if running := key.find(); running != nil {
		return running.pods[0] != p
	}
	return u.always
}

// startOf returns the index of the start that is reserved for an image of a pod, or -1.
func (t *pullTracker) startOf(p *pod, image core.Image) int {
	return slices.IndexFunc(t.starts[p], func(s reservedStart) bool { return s.image == image })
}

// endStart closes the start of a pod from an image. It returns false if none was reserved.
func (t *pullTracker) endStart(now time.Time, p *pod, image core.Image, outcome quota.Outcome) bool {
	i := t.startOf(p, image)
	if i < 0 {
		return false
	}
	start := t.starts[p][i]
	start.account.ledger.Close(now, start.claimID, outcome)
	t.starts[p] = slices.Delete(t.starts[p], i, i+1)
	if len(t.starts[p]) == 0 {
		delete(t.starts, p)
	}
	return true
}

// bookJoiners reserves the units of the pods that joined a pull on CRI-O. The kubelet calls the runtime for each pod, and
// CRI-O requests the manifests each time. A pod in back-off does not count: it finds the image at its next attempt.
func (t *pullTracker) bookJoiners(now time.Time, running *pull, first quota.Claim) {
	if !running.key.node.AlwaysCosts || (len(running.pods) <= 1 && running.joinersID == "") {
		return
	}
	if running.joinersID == "" {
		running.joinersID = t.newClaimID(running.key)
	}
	claim := quota.Claim{Ungated: first.Ungated, By: first.By, Again: first.Again}
	for i, p := range running.pods {
		if i > 0 && (p.failureOf(running.key.image) == nil || running.chargesNextAttempt(p)) {
			claim.Units += first.Units
		}
	}
	running.key.account.ledger.Set(now, running.joinersID, claim)
}

// chargesNextAttempt reports whether a pod whose kubelet has postponed a pull will be charged although the image is there by then.
// That is so with imagePullPolicy Always on CRI-O.
func (running *pull) chargesNextAttempt(p *pod) bool {
	f := p.failureOf(running.key.image)
	g := p.group.Get()
	if !running.key.node.AlwaysCosts || f == nil || !f.postponed || g == nil {
		return false
	}
	u := g.use(running.key.image)
	return u != nil && u.Always
}

// bookAgain books the running pulls of an image again, because its price may have changed.
func (t *pullTracker) bookAgain(now time.Time, image core.Image) {
	for _, a := range t.cluster.accountList {
		for running := range t.cluster.pullsOf(image, a) {
			t.book(now, running, false)
		}
	}
}

// endFor closes the pull of an image that has started in a pod. With imagePullPolicy Always on CRI-O that was only this
// pod's request: the others that wait still have to send theirs.
func (t *pullTracker) endFor(now time.Time, key pullKey, u *use, started *pod) {
	running := key.find()
	if running == nil {
		return
	}
	if !u.always || !key.node.AlwaysCosts {
		t.end(now, running, quota.Pulled)
		return
	}
	if !slices.Contains(running.pods, started) {
		return
	}
	others := slices.DeleteFunc(slices.Clone(running.pods), func(p *pod) bool { return p == started })
	for _, p := range others {
		p.pulls = slices.DeleteFunc(p.pulls, func(q *pull) bool { return q == running })
	}
	running.pods = append(running.pods[:0], started)
	t.end(now, running, quota.Pulled)
	t.cluster.nodes.assumeImage(now, key.node, u.image)
	for _, p := range others {
		t.join(now, key, p)
	}
}

// end closes a pull for all pods that wait for it.
func (t *pullTracker) end(now time.Time, running *pull, outcome quota.Outcome) {
	key := running.key
	a := key.account
	if outcome == quota.Pulled {
		t.book(now, running, true)
	}
	a.ledger.Close(now, running.claimID, outcome)
	a.ledger.Close(now, running.joinersID, outcome)
	if outcome == quota.Pulled {
		kept := a.lastPulled[max(0, len(a.lastPulled)+1-maxUnlisted):]
		a.lastPulled = append(kept, Pulled{key.node.ID, key.image, now})
		if !running.over { // the Event is late or lost
			a.endedPulls++
		}
		t.breakers.pullSucceeded(now, running)
		t.cluster.noteServed(running)
		t.cluster.noteDownload(running)
		if !t.cluster.replacing {
			a.learnFromSuccess(now, running)
		}
		for _, p := range running.pods {
			t.breakers.forgetFailures(p, key.image)
		}
	}
	running.unlink()
}

// leave takes a pod from its pulls and starts. A pull without pods ends with the outcome that end returns.
func (t *pullTracker) leave(now time.Time, p *pod, end func(*node) quota.Outcome) {
	for _, running := range slices.Clone(p.pulls) {
		running.pods = slices.DeleteFunc(running.pods, func(q *pod) bool { return q == p })
		running.reviewFailures()
		if len(running.pods) == 0 {
			t.end(now, running, end(running.key.node))
		}
	}
	p.pulls = nil
	for _, start := range t.starts[p] {
		start.account.ledger.Close(now, start.claimID, quota.Gone)
	}
	delete(t.starts, p)
}

// bookVanishedPod keeps the units of a pod that is gone before it was seen on a node. Of changes that come together, informers show only
// the last, so the pod may have been bound and have pulled. The next probe frees the units. A declared limit is not probed and would
// lose them for a whole window, so nothing is kept there.
func (t *pullTracker) bookVanishedPod(now time.Time, p *pod) {
	g := p.group.Get()
	if g == nil || p.set != &g.unbound || p.phase == PodUnschedulable {
		return
	}
	nodes := t.cluster.poolNodes(g.Pool)
	if n := p.promisedNode; n != nil {
		nodes = bitset.Set{}
		nodes.Add(n.index)
	}
	for _, charge := range t.cluster.pricesAt(now).appendImageCharges(nil, t.cluster.uses(g), nodes, 1) {
		if a := charge.account; charge.ask.Cold > 0 && !a.ledger.IsFixed() && a.ledger.Limit() > 0 {
			id := "gone/" + string(p.id) + "/" + string(charge.ask.Image)
			a.ledger.Set(now, id, quota.Claim{Units: charge.ask.Price, Ungated: !p.wasReleased()})
			a.ledger.Close(now, id, quota.Gone)
		}
	}
}

// observeSeen takes in what a kubelet's Event says of a pull. The end of a pull frees its slot. Only the status of a pod proves
// that the node has the image.
func (t *pullTracker) observeSeen(now time.Time, seen PullSeen) {
	p := t.cluster.pods.find(seen.Pod)
	if p == nil || p.group.Get() == nil || p.node.Get() == nil {
		return
	}
	n := p.node.Get()
	n.touchPulls()
	var running *pull
	var payer *account
	for _, expected := range p.pulls {
		if expected.key.image == seen.Image {
			running = expected
			payer = expected.key.account
		} else if seen.Ended {
			expected.expectedAt = stamp.Of(now)
		}
	}
	if !seen.Ended {
		if p.phase == PodBound && !slices.Contains(p.started, seen.Image) && (running == nil || !running.over) {
			t.cluster.nodes.announce(now, n, p, seen.Image, payer, seen.Bytes)
		}
		return
	}
	p.pulledAt = stamp.Of(now)
	if last := p.failureOf(seen.Image); last != nil {
		last.outdated = true
	}
	if running != nil && !running.over {
		running.over = true
		payer.endedPulls++
		running.took = seen.Took
		t.cluster.learnFromTransfer(now, running, p, seen)
	}
	t.cluster.nodes.endAnnounced(now, n, p, seen.Image)
}

// unusedImagesKept is of how many images that nothing uses the registry's answer is remembered at least.
const unusedImagesKept = 4096

// forgetUnusedImages bounds what is known of images, because whoever may create pods can name any number of them. It waits
// until their number has doubled, so the search costs a constant for each image.
func (t *pullTracker) forgetUnusedImages() {
	if len(t.breakers.answers) < 2*t.keptImages+unusedImagesKept {
		return
	}
	used := map[core.Image]bool{}
	for _, g := range t.cluster.groups {
		for _, u := range slices.Concat(g.Images, g.Back) {
			used[u.Image] = true
		}
	}
	for image := range t.breakers.answers {
		if !used[image] && t.cluster.nodes.imageNodes[image] == nil {
			delete(t.breakers.answers, image)
			t.cluster.images.forget(image)
		}
	}
	t.keptImages = len(t.breakers.answers)
}

func (t *pullTracker) observeShape(now time.Time, s ImageShape) {
	t.forgetUnusedImages()
	t.breakers.hearImage(now, s)
	t.cluster.images.observeAccess(s)
	if s.Missing || s.Denied {
		return
	}
	t.cluster.images.observe(now, s)
	t.bookAgain(now, s.Image)
}

// observeAgain books what restarted containers ask for. Their pod waits for no pull.
func (t *pullTracker) observeAgain(now time.Time, again AskedAgain) {
	p := t.cluster.pods.find(again.Pod)
	if p == nil || p.group.Get() == nil || p.node.Get() == nil {
		return
	}
	g := p.group.Get()
	for _, u := range t.cluster.uses(g) {
		if key := u.keyOn(p.node.Get()); u.image == again.Image && u.always && key.account != nil {
			t.bookAskedAgain(now, key, g, again.Times)
		}
	}
}

// bookAskedAgain books that many requests for an image that is there.
func (t *pullTracker) bookAskedAgain(now time.Time, key pullKey, g *group, times int) {
	ledger := key.account.ledger
	claim := quota.Claim{Ungated: true, By: g.Workload, Again: true}
	claim.Units = core.Units(times) * t.cluster.pricesAt(now).askPrice(key.image, key.account, key.node.AlwaysCosts)
	if claim.Units > 0 {
		id := t.newClaimID(key)
		ledger.Set(now, id, claim)
		ledger.Close(now, id, quota.Pulled)
	}
}
