package engine

import (
	"slices"
	"strconv"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// pull is one expected or running pull, and the pods that wait for it.
type pull struct {
	pullKey
	claimID    string
	joinersID  string // the claim for the pods after the first, on nodes where each is charged; empty: there is none
	fromPeer   bool   // another node served the image when the pull began
	wasPresent bool   // the node had the image already, and asks all the same
	startedAt  stamp
	pods       []*pod
	firstPod   [1]*pod // room for pods: most pulls have one
}

// pullKey identifies the pull of an image to a node.
type pullKey struct {
	imageAccount
	node *node
}

// imageAccount is an image on the account that pays for it.
type imageAccount struct {
	image   core.Image
	account *account
}

// find returns the pull, or nil if there is none.
func (k pullKey) find() *pull {
	for _, p := range k.node.pulls {
		if p.imageAccount == k.imageAccount {
			return p
		}
	}
	return nil
}

// joinPull makes a pod wait for a pull, and reserves units if the pull is new. containerd fetches an image once,
// however many pods wait for it. For CRI-O see bookJoiners.
func (r *reservations) joinPull(now time.Time, key pullKey, p *pod) {
	running := key.find()
	if running == nil {
		running = &pull{pullKey: key, claimID: r.newClaimID(key), startedAt: stampOf(now), fromPeer: r.othersServe(key.image, key.account)}
		nodes := r.nodes.imageNodes[key.image]
		running.wasPresent = nodes != nil && nodes.has(key.node.index) && !key.node.unexplainedSince(key.image, p.boundSince())
		running.pods = running.firstPod[:0]
		key.node.pulls = append(key.node.pulls, running)
		ensure(r.pullingNodes, key.imageAccount).add(key.node.index)
	}
	if !slices.Contains(p.pulls, running) {
		running.pods = append(running.pods, p)
		p.pulls = append(p.pulls, running)
	}
	r.bookPull(now, running, false)
}

func (r *reservations) newClaimID(key pullKey) string {
	r.lastPullID++
	return "pull/" + string(key.node.ID) + "/" + string(key.image) + "/" + strconv.FormatUint(r.lastPullID, 10)
}

// bookPull reserves the units of a pull, or none while no attempt can have been charged. succeeded says that an
// attempt got through. The workload of the first pod pays.
func (r *reservations) bookPull(now time.Time, running *pull, succeeded bool) {
	ungated, notCharged, workload := true, !succeeded, ""
	for i, p := range running.pods {
		f := p.failureOf(running.image)
		notCharged = notCharged && f != nil && f.free
		ungated = ungated && !p.letGo()
		if g := p.group.get(); i == 0 && g != nil {
			workload = g.Workload
		}
	}
	claim := quota.Claim{Ungated: ungated, Again: running.wasPresent}
	if !notCharged && !r.isExempt(running.image, running.account) {
		claim.Manifests, claim.Host, claim.By = r.manifests(running.image), running.image.Host(), workload
		claim.Guessed = r.manifestCounts[running.image] == 0
		claim.Shared = running.fromPeer && running.account.ledger.Shares()
		if claim.Units = running.account.ledger.PerPull(claim.Host, claim.Manifests); claim.Shared {
			claim.Units = r.sharedPrice(running.image, running.account)
		}
	}
	running.account.ledger.Set(now, running.claimID, claim)
	r.bookJoiners(now, running, claim)
}

// bookJoiners reserves the units of the pods that joined a pull on CRI-O. The kubelet calls the runtime for each pod, and
// CRI-O requests the manifests each time. A pod in back-off does not count: it finds the image at its next attempt.
func (r *reservations) bookJoiners(now time.Time, running *pull, first quota.Claim) {
	if !running.node.AlwaysCosts || len(running.pods) <= 1 && running.joinersID == "" {
		return
	}
	if running.joinersID == "" {
		running.joinersID = r.newClaimID(running.pullKey)
	}
	claim := quota.Claim{Ungated: first.Ungated, By: first.By, Again: first.Again}
	for i, p := range running.pods {
		if i > 0 && p.failureOf(running.image) == nil {
			claim.Units += first.Units
		}
	}
	running.account.ledger.Set(now, running.joinersID, claim)
}

// endPullOf closes the pull of an image that has started in a pod. With imagePullPolicy Always on CRI-O that was only this
// pod's request: the others that wait still have to send theirs.
func (r *reservations) endPullOf(now time.Time, key pullKey, use *use, started *pod) {
	running := key.find()
	if running == nil || !use.always || !key.node.AlwaysCosts {
		r.endPull(now, running, quota.Pulled)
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
	r.endPull(now, running, quota.Pulled)
	r.nodes.believe(now, key.node, use.image)
	for _, p := range others {
		r.joinPull(now, key, p)
	}
}

// endPull closes a pull for all pods that wait for it. running may be nil.
func (r *reservations) endPull(now time.Time, running *pull, outcome quota.Outcome) {
	if running == nil {
		return
	}
	ensure(r.pullingNodes, running.imageAccount).remove(running.node.index)
	if outcome == quota.Pulled {
		r.bookPull(now, running, true)
	}
	running.account.ledger.Close(now, running.claimID, outcome)
	running.account.ledger.Close(now, running.joinersID, outcome)
	if outcome == quota.Pulled {
		a := running.account
		a.lastPulled = append(a.lastPulled[max(0, len(a.lastPulled)+1-maxUnlisted):], Pulled{running.node.ID, running.image, now})
		r.pullSucceeded(now, running)
		for _, p := range running.pods {
			r.forgetFailures(now, p, running.image)
		}
	}
	running.forget()
}

// leavePulls takes a pod from its pulls. A pull without pods ends with the outcome that end returns.
func (r *reservations) leavePulls(now time.Time, p *pod, end func(*node) quota.Outcome) {
	for _, running := range slices.Clone(p.pulls) {
		running.pods = slices.DeleteFunc(running.pods, func(q *pod) bool { return q == p })
		if len(running.pods) == 0 {
			r.endPull(now, running, end(running.node))
		}
	}
	p.pulls = nil
}

// forget takes a pull from its node and its pods.
func (p *pull) forget() {
	isThis := func(q *pull) bool { return q == p }
	p.node.pulls = slices.DeleteFunc(p.node.pulls, isThis)
	for _, q := range p.pods {
		q.pulls = slices.DeleteFunc(q.pulls, isThis)
	}
}

func (r *reservations) observeShape(now time.Time, s ImageShape) {
	r.hearImage(now, s.Image, answer{now, s.Missing, s.Denied})
	if s.Missing || s.Denied {
		return
	}
	r.manifestCounts[s.Image] = min(max(s.Manifests, 1), maxManifests)
	r.hearExemption(now, s.Image, s.Exempt)
	r.bookPullsOf(now, s.Image)
}

// bookPullsOf books the running pulls of an image again, because its price may have changed.
func (r *reservations) bookPullsOf(now time.Time, image core.Image) {
	r.everyPull(func(running *pull) {
		if running.image == image {
			r.bookPull(now, running, false)
		}
	})
}

// observeAgain books what restarted containers ask for. Their pod waits for no pull.
func (r *reservations) observeAgain(now time.Time, a AskedAgain) {
	p := r.pods.find(a.Pod)
	if p == nil || p.group.get() == nil || p.node.get() == nil {
		return
	}
	g, n := p.group.get(), p.node.get()
	for _, use := range r.uses(g) {
		if account := use.accountOn(n); use.image == a.Image && use.always && account != nil {
			r.bookAskedAgain(now, pullKey{imageAccount{use.image, account}, n}, g, a.Times)
		}
	}
}

// bookAskedAgain books what a question costs for an image that is there: all manifests if the runtime asks with GET,
// and one unit if the registry charges for HEAD.
func (r *reservations) bookAskedAgain(now time.Time, key pullKey, g *group, times int) {
	claim := quota.Claim{Ungated: true, By: g.Workload, Again: true}
	switch ledger := key.account.ledger; {
	case r.isExempt(key.image, key.account):
	case key.node.AlwaysCosts:
		claim.Units = ledger.PerPull(key.image.Host(), r.manifests(key.image))
	case ledger.HeadsCharged():
		claim.Units = 1
	}
	if claim.Units *= core.Units(times); claim.Units > 0 {
		id := r.newClaimID(key)
		key.account.ledger.Set(now, id, claim)
		key.account.ledger.Close(now, id, quota.Pulled)
	}
}

// failure is the last failed attempt of a pod to pull an image.
type failure struct {
	image     core.Image
	account   core.AccountID
	failedAt  stamp
	free      bool // the attempt cannot have cost anything
	throttled bool // the registry refused it because of a rate limit
}

// failureOf returns the last failed attempt at an image, or nil.
func (p *pod) failureOf(image core.Image) *failure {
	if i := slices.IndexFunc(p.failures, func(f failure) bool { return f.image == image }); i >= 0 {
		return &p.failures[i]
	}
	return nil
}

func (r *reservations) observeFailed(now time.Time, f PullFailed) {
	if f.At.After(now) {
		f.At = now // another clock is ahead of ours
	}
	p := r.pods.find(f.Pod)
	switch {
	case p == nil:
		p = &pod{} // the failure still counts for its account
	case !r.noteFailure(now, p, f):
		return
	}
	a := r.accounts[f.Account]
	if a != nil && !f.OfWorkload() && a.excuses(now, f.Pod) {
		delete(a.excused, f.Pod)
		return
	}
	if a != nil && f.Class == feedback.Throttled && !f.Mirrored {
		if slices.ContainsFunc(p.pulls, func(running *pull) bool { return running.image == f.Image && running.fromPeer }) {
			a.ledger.Missed(f.At)
		}
		r.revokeExemption(now, f.Image)
		if r.sentOnlyHead(p, f.Image) {
			a.ledger.HeadThrottled()
		}
		a.ledger.Throttled(f.At, f.RetryAfter)
	}
	r.blame(now, p, f)
}

// excuses reports whether a failure of a pod began before a person resumed the account.
func (a *account) excuses(now time.Time, id core.PodID) bool {
	return a.excused[id] && now.Before(a.excusedUntil)
}

// noteFailure keeps a failure with its pod. It returns false if it was known already, or the image has started since.
func (r *reservations) noteFailure(now time.Time, p *pod, f PullFailed) bool {
	if p.phase == PodPulled || slices.Contains(p.started, f.Image) {
		return false
	}
	next := failure{image: f.Image, account: f.Account, failedAt: stampOf(f.At), free: f.Free(), throttled: f.Class == feedback.Throttled}
	if known := p.failureOf(f.Image); known != nil {
		if known.failedAt >= next.failedAt {
			return false
		}
		*known = next
	} else {
		p.failures = append(p.failures, next)
	}
	ofRevision := f.Class != feedback.KubeletQPS && f.Class != feedback.Throttled
	if g := p.group.get(); g != nil && ofRevision && p.failingRevision == nil {
		p.failingRevision = g.revision
		g.revision.failingPods++
	}
	for _, running := range p.pulls {
		if running.image == f.Image {
			r.bookPull(now, running, false)
			if f.Fetched && !r.replacing { // this attempt was charged, and the next one will be too
				running.account.ledger.Close(now, running.claimID, quota.Failed)
				running.claimID = r.newClaimID(running.pullKey)
				r.bookPull(now, running, false)
			}
		}
	}
	return true
}
