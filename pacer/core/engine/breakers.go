package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// breakers is what fails, and what is paused because of it.
type breakers struct {
	prices
	revisions     map[string]*revision // those with groups, and those that fail
	openRevisions []*revision          // those whose breaker is not closed, sorted
	failingNodes  []*node              // the nodes that are to blame for failures, sorted
	egressRates   map[string]*feedback.Rate
	beside        feedback.Pulls // what fails and succeeds beside a pull
	answers       map[core.Image]answer
}

// answer is what a registry told Pace about an image.
type answer struct {
	heardAt time.Time
	missing bool
	denied  bool
}

// evidence returns all that is known of a new failure.
func (b *breakers) evidence(now time.Time, p *pod, f PullFailed) feedback.Evidence {
	e := feedback.Evidence{Failure: f.Failure, Image: f.Image, Host: f.Image.Host()}
	n, g := p.node.get(), p.group.get()
	if n == nil || g == nil {
		return e
	}
	e.Node, e.Login = n.ID, g.Login
	pull := attempt(p, g, n, f.Image)
	pull.Failure = f.Failure
	b.beside.Failed(f.At, pull)
	e.Beside = b.beside.Beside(now, pull)
	if nodes := b.nodes.imageNodes[f.Image]; nodes != nil {
		var here bitset
		here.add(n.index)
		if nodes.countUpTo(1, b.nodes.alive, here) > 0 {
			e.Facts |= feedback.Runs
		}
	}
	// What was told before pulls failed proves nothing: the image may have been removed since.
	switch told, asked := b.answers[f.Image]; {
	case asked && told.missing:
		e.Facts |= feedback.Lacks
	case asked && told.denied:
		e.Facts |= feedback.Refuses
	case asked && !told.heardAt.Before(e.Since):
		e.Facts |= feedback.Has
	}
	return e
}

func attempt(p *pod, g *group, n *node, image core.Image) feedback.Attempt {
	return feedback.Attempt{Pod: p.ID, Image: image, Workload: g.Workload, Node: n.ID, Login: g.Login}
}

// blame finds out whether an account, a revision or a node is to blame for a new failure, and pauses that.
func (b *breakers) blame(now time.Time, p *pod, f PullFailed) {
	e := b.evidence(now, p, f)
	fault := e.Judge()
	a, cause := b.accounts[f.Account], feedback.CauseOf(e, fault)
	if a != nil && a.trial.pod == f.Pod && !fault.PausesAccount() && f.Class != feedback.KubeletQPS {
		a.trial = trial{} // it told nothing about the account
	}
	if g := p.group.get(); g != nil && b.blameRevision(now, g.revision, p, f, fault, cause) {
		return
	}
	// A rate tells whether one node has lost its way to the registry, or all have. Such failures also pass by themselves.
	lostItsWay := fault.Part == feedback.AtNode && f.Class.OfRoute() && !f.Mirrored
	switch {
	case fault.AvoidsNode() && !lostItsWay:
		b.blameNode(p.node.get(), f, cause)
	case a == nil, !fault.PausesAccount() && !lostItsWay:
	case !a.breaker.Closed():
		a.trial.fails(&a.breaker, f, cause, b.backOff(a, f.RetryAfter))
	case f.Class == feedback.Throttled && f.Kind != feedback.KindUpstream && f.Kind != feedback.KindForeign:
		b.openAccount(a, f.At, cause, f.RetryAfter) // the account is refused, not a cache or somebody else
	default:
		b.countFailure(now, a, p, f, cause)
	}
}

// hearImage judges the failing pulls of an image again, since the registry told something about it.
func (b *breakers) hearImage(now time.Time, image core.Image, told answer) {
	b.answers[image] = told
	for _, pull := range b.beside.Failing(image) {
		p := b.pods.find(pull.Pod)
		if p == nil || p.failureOf(image) == nil || p.group.get() == nil || !p.group.get().revision.breaker.Closed() {
			continue
		}
		last := p.failureOf(image)
		f := PullFailed{Pod: p.ID, Image: image, Account: last.account, At: last.failedAt.time(), Failure: pull.Failure}
		e := b.evidence(now, p, f)
		if fault := e.Judge(); fault.HoldsRevision() {
			b.blameRevision(now, p.group.get().revision, p, f, fault, feedback.CauseOf(e, fault))
		}
	}
}

// backOff returns how long the breaker of an account stays open at least. The window of the limit bounds the first
// back-off.
func (b *breakers) backOff(a *account, retryAfter time.Duration) feedback.Wait {
	s := a.Breaker.WithDefaults()
	if w := a.ledger.Window(); w > 0 {
		s.Base = min(s.Base, w)
	}
	return feedback.Wait{
		Told: min(retryAfter, quota.MaxRetryAfter), Base: s.Base, Max: s.Max, Lot: b.jitter(string(a.ID), a.breaker.Opened, a.breaker.Failed),
		Readable: b.headTells(a, b.now) && a.ledger.Limit() > 0,
	}
}

// headTells reports whether a HEAD can tell how the account is.
func (b *breakers) headTells(a *account, now time.Time) bool {
	return a.Settings.Fixed == nil && !a.ledger.HeadsCharged() && a.ledger.Grade(now) != quota.GradeStale
}

func (b *breakers) openAccount(a *account, failedAt time.Time, cause feedback.Cause, retryAfter time.Duration) {
	a.breaker.Open(failedAt, cause, b.backOff(a, retryAfter))
	a.failureRate.Clear()
}

// countFailure counts a failure for its account and egress group, and opens the breaker of whatever fails too often.
func (b *breakers) countFailure(now time.Time, a *account, p *pod, f PullFailed, cause feedback.Cause) {
	n := p.node.get()
	if n == nil {
		return
	}
	where := feedback.Where{Node: n.ID, Egress: n.Egress}
	if g := p.group.get(); g != nil {
		where.Revision = g.revision.name
	}
	a.failureRate.Fail(f.At, f.Pod, where, f.Class)
	succeeded := func(w feedback.Where) int {
		switch r := b.revisions[w.Revision]; {
		case r != nil:
			return r.rate.Succeeded(now, r.pauseOn)
		case w.Egress != "":
			return ensure(b.egressRates, w.Egress).Succeeded(now, feedback.Threshold{})
		}
		return 0
	}
	switch v := a.failureRate.Judge(now, a.threshold(), b.nodesChargedTo(a), succeeded); v.Blame {
	case feedback.BlameAll:
		cause = cause.Counted(v.Cause)
		b.openAccount(a, f.At, cause, 0)
		for _, other := range b.listAccounts() { // if the way to the registry fails, it fails for them too
			if v.Cause.Class.OfRoute() && other.Host == a.Host && other.unproven(now) {
				b.openAccount(other, f.At, cause, 0)
			}
		}
	case feedback.BlameNode:
		b.blameNode(b.nodes.find(v.Of.Node), f, cause.Counted(v.Cause))
	}
	if f.Class.OfRoute() {
		b.countEgressFailure(now, a, n, f)
	}
}

// unproven reports whether an account is not paused, and too few of its pulls succeeded lately to show that it works.
func (a *account) unproven(now time.Time) bool {
	return a.breaker.Closed() && !a.failureRate.Works(now, a.threshold())
}

// failsToo reports whether a pull of the account failed, or its last HEAD got no answer.
func (a *account) failsToo(now time.Time) bool {
	return a.failureRate.Fails(now, a.threshold()) || a.ledger.Unanswered()
}

func (b *breakers) nodesChargedTo(a *account) int {
	return b.nodes.egressSet(a.Egress).count(b.nodes.alive)
}

// countEgressFailure counts a failure on the way to a registry for its egress group. If several registries fail from
// there, it opens the breakers of all accounts that fail too. Accounts without any failure are still reached.
func (b *breakers) countEgressFailure(now time.Time, a *account, n *node, f PullFailed) {
	r := ensure(b.egressRates, n.Egress)
	r.Fail(f.At, f.Pod, feedback.Where{Node: n.ID, Revision: a.Host}, f.Class) // hosts take the place of revisions
	v := r.Judge(now, a.threshold(), b.nodesChargedTo(a), func(w feedback.Where) int {
		sum := 0
		for _, other := range b.accounts {
			if other.Host == w.Revision && (other.Egress == "" || other.Egress == n.Egress) {
				sum += other.failureRate.Succeeded(now, feedback.Threshold{})
			}
		}
		return sum
	})
	if v.Blame != feedback.BlameAll || !r.Several(feedback.BlameRevision) {
		return
	}
	for _, other := range b.listAccounts() {
		if other.Egress == n.Egress && other.unproven(now) && other.failsToo(now) {
			b.openAccount(other, f.At, v.Cause, 0)
		}
	}
	r.Clear()
}

// hearHead tells an open breaker the answer to a HEAD.
func (a *account) hearHead(answer quota.Observation) {
	good := answer.Status != 0 && answer.Status != 429 && answer.Status < 500
	a.breaker.Heard(answer.SentAt, good, answer.Header.Empty())
	if a.breaker.Closed() {
		a.trial = trial{}
	}
}

// nodeFailingFor is how long a node is reported as failing: longer than a kubelet's longest back-off.
const nodeFailingFor = 10 * time.Minute

func (b *breakers) blameNode(n *node, f PullFailed, cause feedback.Cause) {
	if n == nil {
		return
	}
	if n.breaker == nil {
		n.breaker = &feedback.Breaker{}
		b.failingNodes = append(b.failingNodes, n)
		slices.SortFunc(b.failingNodes, func(a, b *node) int { return cmp.Compare(a.ID, b.ID) })
	}
	n.breaker.Close(f.At)
	n.breaker.Open(f.At, cause, feedback.Wait{Told: nodeFailingFor})
}

// pullSucceeded counts a success. Call it before the failures of its pods are forgotten.
func (b *breakers) pullSucceeded(now time.Time, running *pull) {
	if b.replacing {
		return
	}
	a := running.account
	if running.node.breaker != nil {
		running.node.breaker.Close(now)
	}
	retried := false
	firstSeen, seen := b.nodes.firstSeen[running.image]
	isNew := !seen || firstSeen >= running.startedAt
	for _, p := range running.pods {
		failed := p.failureOf(running.image) != nil
		retried = retried || failed
		if g := p.group.get(); g != nil && !running.wasPresent {
			b.beside.Succeeded(running.startedAt.time(), attempt(p, g, running.node, running.image), isNew)
		}
		if a.breaker.Closed() {
			a.failureRate.Succeed(now, p.ID, feedback.DefaultWindow)
			ensure(b.egressRates, running.node.Egress).Succeed(now, p.ID, feedback.DefaultWindow)
		}
		if g := p.group.get(); g != nil && (failed || p.phase == PodPulled) {
			g.revision.rate.Succeed(now, p.ID, g.PauseOn.WithDefaults().Window)
			g.revision.breaker.Succeed(now)
		}
	}
	if b.passesThrottle(running.image, a) {
		return
	}
	if !a.breaker.Closed() && (retried || a.breaker.Before(running.startedAt.time())) {
		if a.breaker.Succeed(now); a.breaker.Closed() {
			a.trial = trial{}
		}
	}
}

// excusedFor is how late a failure may arrive that began before a person resumed the account. Kubelets on a busy
// machine reported failed pulls after 10 to 17 s.
const excusedFor = 30 * time.Second

// resume carries out a person's order to go on.
func (b *breakers) resume(now time.Time, a *account) {
	a.breaker.Close(now)
	a.trial = trial{}
	a.failureRate.Clear()
	a.ledger.Excuse(now)
	a.excused, a.excusedUntil = map[core.PodID]bool{}, now.Add(excusedFor)
	b.everyPull(func(running *pull) {
		for _, p := range running.pods {
			if running.account == a {
				a.excused[p.ID] = true
			}
		}
	})
}

// updateBreakers finds out how failing revisions and nodes are now.
func (b *breakers) updateBreakers(now time.Time) {
	for _, r := range b.openRevisions {
		r.breakerNow = r.breaker
		r.breakerNow.Turn(now, false)
		if len(r.groups) == 0 && now.Sub(r.breakerNow.Since) >= rememberFor {
			r.breakerNow.Close(now)
		}
	}
	for _, n := range b.failingNodes {
		n.avoided = !n.breaker.Closed() && now.Before(n.breaker.Until) && b.nodes.find(n.ID) == n
	}
}

const rememberFor = time.Hour // how long a revision without pods is remembered as failing

// revision is what the groups of one revision of a workload share. It outlives its pods while it fails, so that new
// pods do not fail all over again.
type revision struct {
	workload, revision string
	name               string // both
	breaker            feedback.Breaker
	breakerNow         feedback.Breaker // a copy, brought up to the time of the turn
	rate               feedback.Rate
	pauseOn            feedback.Threshold
	heldFor            core.Image // the image that is at fault; empty after a restart
	trial              trial
	failingPods        int // how many of its pods failed to pull last
	groups             []*group
	running            map[int]int // see runningPods; nil: has to be counted again
}

// blameRevision holds a revision if its image is shown to be at fault, and starts it again if something else is. It
// returns false if the failure may say something about others.
func (b *breakers) blameRevision(now time.Time, r *revision, p *pod, f PullFailed, fault feedback.Fault, cause feedback.Cause) bool {
	if n := p.node.get(); n != nil {
		r.rate.Fail(f.At, f.Pod, feedback.Where{Node: n.ID, Revision: r.name, Egress: n.Egress}, f.Class)
	}
	isHeld := !r.breaker.Closed()
	switch {
	case fault.HoldsRevision() && f.Class == feedback.Unknown && !isHeld:
		own := r.rate.Judge(now, r.pauseOn, 1, func(feedback.Where) int { return 0 })
		if own.Blame == feedback.NoBlame {
			return false // too few to say that of words that nobody understands
		}
		cause = cause.Counted(own.Cause)
	case fault.HoldsRevision(), isHeld && fault.Part == feedback.Unclear:
	case isHeld && r.heldFor == f.Image && r.breaker.Cause.Class == f.Class: // the same words mean something else by now
		r.breaker.Close(now)
		r.trial = trial{}
		return false
	default:
		return false
	}
	r.heldFor = f.Image
	b.openRevision(r, f, cause)
	return true
}

func (b *breakers) openRevision(r *revision, f PullFailed, cause feedback.Cause) {
	s := feedback.Settings{}.WithDefaults()
	b.listOpen(r)
	r.trial.fails(&r.breaker, f, cause, feedback.Wait{Base: s.Base, Max: s.Max, Lot: b.jitter(r.name, r.breaker.Opened, r.breaker.Failed)})
}

func (b *breakers) listOpen(r *revision) {
	if !slices.Contains(b.openRevisions, r) {
		b.openRevisions = append(b.openRevisions, r)
		slices.SortFunc(b.openRevisions, func(a, b *revision) int {
			return cmp.Or(cmp.Compare(a.workload, b.workload), cmp.Compare(a.revision, b.revision))
		})
	}
}

func (b *breakers) joinRevision(g *group) {
	g.revision = b.revisionNamed(g.Workload, g.Revision)
	g.revision.pauseOn = g.PauseOn
	g.revision.groups, g.revision.running = append(g.revision.groups, g), nil
}

// leaveRevision takes a group out of its revision. The revision is forgotten unless it fails.
func (b *breakers) leaveRevision(g *group) {
	g.revision.groups, g.revision.running = slices.DeleteFunc(g.revision.groups, func(m *group) bool { return m == g }), nil
	if len(g.revision.groups) == 0 && g.revision.breaker.Closed() {
		delete(b.revisions, g.revision.name)
	}
}

func (b *breakers) revisionNamed(workload, revision string) *revision {
	name := workload + "@" + revision
	r := ensure(b.revisions, name)
	r.workload, r.revision, r.name = workload, revision, name
	return r
}

// podsOn returns how many pods of the revision are on a node or on their way there.
func (r *revision) podsOn(n *node) int {
	pods := 0
	for _, g := range r.groups {
		if n.inbound.Pods > 0 {
			pods += g.inbound[n]
		}
		if g.occupiedNodes().has(n.index) {
			pods += int(g.podCounts.perNode[n.index])
		}
	}
	return pods
}

// forgetFailures forgets the failures of a pod for an image that is there now, or for all images ("").
func (b *breakers) forgetFailures(now time.Time, p *pod, image core.Image) {
	if len(p.failures) == 0 {
		return
	}
	p.failures = slices.DeleteFunc(p.failures, func(f failure) bool {
		over := image == "" || f.image == image
		if over {
			b.beside.Forget(p.ID, f.image)
		}
		if a := b.accounts[f.account]; over && a != nil {
			a.failureRate.Forget(p.ID)
		}
		return over
	})
	if r := p.failingRevision; r != nil && len(p.failures) == 0 {
		p.failingRevision = nil
		r.rate.Forget(p.ID)
		if r.failingPods--; r.failingPods == 0 && r.breaker.Passed > 0 {
			r.breaker.Close(now)
			r.trial = trial{}
		}
	}
}

const trialFor = 10 * time.Minute // how long a trial keeps other pods waiting: longer than most pulls take

// trialServedAfter is how long a pull must run to show that the registry serves it. Refused pulls end within seconds,
// and kubelets of a busy machine reported them after 17 s at most.
const trialServedAfter = 20 * time.Second

// trial is the one pod that goes while a breaker tries.
type trial struct {
	pod       core.PodID
	startedAt time.Time
}

// trialRuns reports whether a pod is being tried. No other may go until it has pulled or failed.
func (b *breakers) trialRuns(now time.Time, t trial) bool {
	p := b.pods.find(t.pod)
	if p == nil || p.isHeld() || p.phase == PodPulled {
		return false
	}
	return !b.parked(p, now) && now.Sub(t.startedAt) < trialFor
}

// trialServedAt returns when the running trial of an account will show that the registry serves it, so that others
// need not wait for the end of a large image. Zero: there is no such pull.
func (b *breakers) trialServedAt(a *account) time.Time {
	p := b.pods.find(a.trial.pod)
	if a.breaker.Closed() || p == nil || len(p.failures) > 0 {
		return time.Time{}
	}
	for _, running := range p.pulls {
		if running.account == a {
			return running.startedAt.time().Add(trialServedAfter)
		}
	}
	return time.Time{}
}

// startTrials makes a released pod the trial of all open breakers that it depends on.
func (b *breakers) startTrials(now time.Time, g *group, p *pod) {
	if !g.revision.breaker.Closed() && !b.trialRuns(now, g.revision.trial) {
		g.revision.trial = trial{p.ID, now}
	}
	for a := range b.payers(g, func(a *account) bool { return !a.breaker.Closed() && !b.trialRuns(now, a.trial) }) {
		a.trial = trial{p.ID, now}
	}
}

// findTrials chooses trials among the pods that are on their way, after a whole world was taken in. Which pods were
// tried before is not stored.
func (b *breakers) findTrials(now time.Time) {
	for _, g := range b.sortedGroups() {
		for _, set := range []*podSet{&g.unbound, &g.bound} {
			for _, p := range set.matching(func(p *pod) bool { return p.letGo() && len(p.failures) == 0 }) {
				b.startTrials(now, g, p)
			}
		}
	}
}

// fails tells a breaker about a failure, of the tried pod or of another.
func (t *trial) fails(breaker *feedback.Breaker, f PullFailed, cause feedback.Cause, wait feedback.Wait) {
	if f.Pod == "" || t.pod != f.Pod {
		breaker.Open(f.At, cause, wait)
		return
	}
	*t = trial{}
	breaker.TryFailed(f.At, cause, wait)
}

// openForThrottling reports whether a circuit breaker is open or half-open because the registry answered 429.
func openForThrottling(b *feedback.Breaker) bool {
	return !b.Closed() && b.Cause.Class == feedback.Throttled
}
