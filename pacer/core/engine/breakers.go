package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/hash"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// nodeFailingFor is how long a node is reported as failing: longer than a kubelet's longest back-off.
const nodeFailingFor = 10 * time.Minute

// excusedFor is how late a failure may arrive that began before a person resumed the account. Kubelets on a busy
// machine reported failed pulls after 10 to 17 s.
const excusedFor = 30 * time.Second

func newBreakers(c *cluster) *breakers {
	return &breakers{cluster: c, egressRates: map[string]*feedback.Rate{}, answers: map[core.Image]imageAnswer{}}
}

// reset forgets everything but the revisions that fail. Call it after the cluster was reset.
func (b *breakers) reset() {
	b.failingNodes = nil
	b.failingRollouts = nil
	b.egressRates = map[string]*feedback.Rate{}
	b.beside = feedback.Pulls{}
	for _, r := range b.openRevisions {
		r.failingPods = 0
		r.groups = nil
		r.running = nil
		r.rate.Clear()
		r.rollout = feedback.Rollout{}
		r.allFailSince = time.Time{}
		b.cluster.addRevision(r)
	}
}

// record keeps a failure as evidence about others.
func (b *breakers) record(p *pod, f PullFailed) {
	if g, n := p.group.Get(), p.node.Get(); g != nil && n != nil {
		failed := attempt(p, g, n, f.Image)
		failed.Failure = f.Failure
		b.beside.Failed(f.At, failed)
	}
}

// evidence returns all that is known of a failure that is on record.
func (b *breakers) evidence(now time.Time, p *pod, f PullFailed) feedback.Evidence {
	e := feedback.Evidence{Failure: f.Failure, Image: f.Image, Host: f.Image.Host()}
	n := p.node.Get()
	g := p.group.Get()
	if n == nil || g == nil {
		return e
	}
	e.Node = n.ID
	e.Login = g.Login
	failed := attempt(p, g, n, f.Image)
	failed.Failure = f.Failure
	e.Beside = b.beside.Beside(now, failed)
	if nodes := b.cluster.nodes.imageNodes[f.Image]; nodes != nil {
		var here bitset.Set
		here.Add(n.index)
		if nodes.CountUpTo(1, b.cluster.nodes.alive, here) > 0 {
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
	return feedback.Attempt{Pod: p.id, Image: image, Workload: g.Workload, Node: n.ID, Login: g.Login}
}

// blame finds out what is to blame for a failure, and pauses that. a is the account that the failure names, or nil.
// isNew is false if the pod has failed in the same way before.
func (b *breakers) blame(now time.Time, a *account, p *pod, f PullFailed, isNew bool) {
	// A 429 is the account's whatever happens beside it, so a circuit breaker that is open needs no verdict on it.
	staysOpen := a != nil && f.throttlesAccount() && !a.breaker.Closed() && a.trial.pod != f.Pod
	if isNew || !staysOpen {
		b.record(p, f)
	}
	if staysOpen {
		a.breaker.Open(f.At, a.breaker.Cause, feedback.Wait{Told: min(f.RetryAfter, quota.MaxRetryAfter)})
		b.pauseIfFailing(now, a, p, f, a.breaker.Cause)
		return
	}
	e := b.evidence(now, p, f)
	fault := e.Judge()
	cause := feedback.CauseOf(e, fault)
	if a != nil && a.trial.pod == f.Pod && !(fault.PausesAccount() && f.tellsOfAccount()) && f.Class != feedback.KubeletQPS {
		a.trial = trial{} // it told nothing about the account
	}
	if g := p.group.Get(); g == nil || !b.pauseIfProven(now, g.revision, f, fault, cause) {
		b.blameNodeOrAccount(now, a, p, f, fault, cause)
	}
	b.pauseIfFailing(now, a, p, f, cause)
}

// blameNodeOrAccount takes in a failure for which the image is not shown to be at fault.
func (b *breakers) blameNodeOrAccount(now time.Time, a *account, p *pod, f PullFailed, fault feedback.Fault, cause feedback.Cause) {
	// A rate tells whether one node has lost its route to the registry, or all have. Such failures also pass by themselves.
	lostItsRoute := fault.Part == feedback.AtNode && f.Class.OfRoute() && !f.Mirrored
	switch {
	case f.Unproven:
	case fault.AvoidsNode() && !lostItsRoute:
		b.blameNode(p.node.Get(), f, cause)
	case a == nil, !f.tellsOfAccount(), !fault.PausesAccount() && !lostItsRoute:
	case !a.breaker.Closed():
		a.trial.fails(&a.breaker, f, cause, b.backOff(now, a, f.RetryAfter))
	case f.Class == feedback.Throttled && f.Kind != feedback.KindUpstream && f.Kind != feedback.KindForeign:
		b.openAccount(now, a, f.At, cause, f.RetryAfter) // the account is throttled, not a cache or somebody else
	default:
		b.countFailure(now, a, p, f, cause)
	}
}

// hearImage judges the failing pulls of an image again, since the registry told something about it.
func (b *breakers) hearImage(now time.Time, s ImageShape) {
	b.answers[s.Image] = imageAnswer{heardAt: now, missing: s.Missing, denied: s.Denied}
	for _, failing := range b.beside.Failing(s.Image) {
		p := b.cluster.pods.find(failing.Pod)
		if p == nil {
			continue
		}
		last := p.failureOf(s.Image)
		g := p.group.Get()
		if last == nil || g == nil || g.revision.isProvenBad() {
			continue
		}
		f := PullFailed{Pod: p.id, Image: s.Image, Account: last.account, At: last.failedAt.Time(), Failure: failing.Failure}
		b.record(p, f)
		e := b.evidence(now, p, f)
		switch fault := e.Judge(); {
		case fault.HoldsRevision():
			b.pauseIfProven(now, g.revision, f, fault, feedback.CauseOf(e, fault))
		case g.revision.breaker.Closed() && (s.Missing || s.Denied):
			b.pauseIfFailing(now, b.cluster.accounts[f.Account], p, f, feedback.CauseOf(e, fault))
		}
	}
}

// backOff returns how long the breaker of an account stays open at least. The window of the limit bounds the first
// back-off.
func (b *breakers) backOff(now time.Time, a *account, retryAfter time.Duration) feedback.Wait {
	s := a.Breaker.WithDefaults()
	if w := a.ledger.Window(); w > 0 {
		s.Base = min(s.Base, w)
	}
	return feedback.Wait{
		Told:     min(retryAfter, quota.MaxRetryAfter),
		Base:     s.Base,
		Max:      s.Max,
		Lot:      hash.Jitter(b.cluster.cfg.Seed, string(a.ID), a.breaker.Opened, a.breaker.Failed),
		Readable: a.headTells(now) && a.ledger.Limit() > 0,
	}
}

func (b *breakers) openAccount(now time.Time, a *account, failedAt time.Time, cause feedback.Cause, retryAfter time.Duration) {
	a.breaker.Open(failedAt, cause, b.backOff(now, a, retryAfter))
	a.failureRate.Clear()
}

// countFailure counts a failure for its account and egress group, and opens the breaker of whatever fails too often.
func (b *breakers) countFailure(now time.Time, a *account, p *pod, f PullFailed, cause feedback.Cause) {
	n := p.node.Get()
	if n == nil {
		return
	}
	where := feedback.Where{Node: n.ID, Egress: n.Egress}
	if g := p.group.Get(); g != nil {
		where.Revision = g.revision.name
	}
	a.failureRate.Fail(f.At, f.Pod, where, f.Class)
	succeeded := func(w feedback.Where) int {
		switch r := b.cluster.revisions[w.Revision]; {
		case r != nil:
			return r.rate.Succeeded(now, r.pauseOn)
		case w.Egress != "":
			return ensure(b.egressRates, w.Egress).Succeeded(now, feedback.Threshold{})
		}
		return 0
	}
	switch v := a.failureRate.Judge(now, a.threshold(), b.nodesChargedTo(a), succeeded); v.Blame {
	case feedback.BlameAll:
		if v.Cause.Class.OfRoute() && a.toleratesErrors() {
			break
		}
		cause = cause.Counted(v.Cause)
		b.openAccount(now, a, f.At, cause, 0)
		for _, other := range b.cluster.accountList { // if the route to the registry fails, it fails for them too
			if v.Cause.Class.OfRoute() && other.Host == a.Host && other.unproven(now) {
				b.openAccount(now, other, f.At, cause, 0)
			}
		}
	case feedback.BlameNode:
		b.blameNode(b.cluster.nodes.find(v.Of.Node), f, cause.Counted(v.Cause))
	}
	if f.Class.OfRoute() {
		b.countEgressFailure(now, a, n, f)
	}
}

func (b *breakers) nodesChargedTo(a *account) int {
	return b.cluster.nodes.behind(a.Egress).Count(b.cluster.nodes.alive)
}

// countEgressFailure counts a failure on the route to a registry for its egress group. If several registries fail from
// there, it opens the breakers of all accounts that fail too. Accounts without any failure are still reached.
func (b *breakers) countEgressFailure(now time.Time, a *account, n *node, f PullFailed) {
	r := ensure(b.egressRates, n.Egress)
	r.Fail(f.At, f.Pod, feedback.Where{Node: n.ID, Revision: a.Host}, f.Class) // hosts take the place of revisions
	v := r.Judge(now, a.threshold(), b.nodesChargedTo(a), func(w feedback.Where) int {
		sum := 0
		for _, other := range b.cluster.accountList {
			if other.Host == w.Revision && (other.Egress == "" || other.Egress == n.Egress) {
				sum += other.failureRate.Succeeded(now, feedback.Threshold{})
			}
		}
		return sum
	})
	if v.Blame != feedback.BlameAll || !r.Several(feedback.BlameRevision) || a.toleratesErrors() {
		return
	}
	for _, other := range b.cluster.accountList {
		if other.Egress == n.Egress && other.unproven(now) && other.failsToo(now) {
			b.openAccount(now, other, f.At, v.Cause, 0)
		}
	}
	r.Clear()
}

func (b *breakers) blameNode(n *node, f PullFailed, cause feedback.Cause) {
	if n == nil {
		return
	}
	if n.breaker == nil {
		n.breaker = &feedback.Breaker{}
		b.failingNodes = append(b.failingNodes, n)
		slices.SortFunc(b.failingNodes, func(x, y *node) int { return cmp.Compare(x.ID, y.ID) })
	}
	n.breaker.Close(f.At)
	n.breaker.Open(f.At, cause, feedback.Wait{Told: nodeFailingFor})
}

// pullSucceeded counts a success. Call it before the failures of its pods are forgotten.
func (b *breakers) pullSucceeded(now time.Time, running *pull) {
	if b.cluster.replacing {
		return
	}
	a := running.key.account
	n := running.key.node
	image := running.key.image
	if n.breaker != nil {
		n.breaker.Close(now)
	}
	if !running.wasPresent && !b.cluster.pricesAt(now).passesThrottle(image, a) {
		a.history.Served(now, a.pullingNodes)
	}
	retried := false
	firstSeen, seen := b.cluster.nodes.firstSeen[image]
	isNew := !seen || firstSeen >= running.startedAt
	for _, p := range running.pods {
		g := p.group.Get()
		failed := p.failureOf(image) != nil
		retried = retried || failed
		if g != nil && !running.wasPresent {
			b.beside.Succeeded(running.startedAt.Time(), attempt(p, g, n, image), isNew)
		}
		if a.breaker.Closed() {
			a.failureRate.Succeed(now, p.id, feedback.DefaultWindow)
			ensure(b.egressRates, n.Egress).Succeed(now, p.id, feedback.DefaultWindow)
		}
		if g != nil && (failed || p.phase == PodPulled) {
			g.revision.rate.Succeed(now, p.id, g.PauseOn.WithDefaults().Window)
			b.imageServed(now, g, image)
		}
	}
	if a.breaker.Closed() || b.cluster.pricesAt(now).passesThrottle(image, a) {
		return
	}
	if retried || a.breaker.Before(running.startedAt.Time()) {
		a.breaker.Succeed(now)
		if a.breaker.Closed() {
			a.trial = trial{}
		}
	}
}

// resume carries out a person's order to go on.
func (b *breakers) resume(now time.Time, a *account) {
	a.breaker.Close(now)
	a.trial = trial{}
	a.failureRate.Clear()
	a.ledger.Excuse(now)
	a.excused = map[core.PodID]bool{}
	a.excusedUntil = now.Add(excusedFor)
	for _, running := range a.pulls {
		for _, p := range running.pods {
			a.excused[p.id] = true
		}
	}
}

// forgetFailures forgets the failures of a pod for an image that is there now, or for all images ("").
func (b *breakers) forgetFailures(p *pod, image core.Image) {
	if len(p.failures) == 0 {
		return
	}
	forget := func(f failure) bool {
		if image != "" && f.image != image {
			return false
		}
		b.beside.Forget(p.id, f.image)
		if g := p.group.Get(); g != nil {
			g.revision.rollout.Forget(p.id, f.image)
		}
		if a := b.cluster.accounts[f.account]; a != nil {
			a.failureRate.Forget(p.id)
		}
		return true
	}
	p.changeFailures(func() { p.failures = slices.DeleteFunc(p.failures, forget) })
	r := p.failingRevision
	if r == nil || len(p.failures) > 0 {
		return
	}
	p.failingRevision = nil
	r.failingPods--
}
