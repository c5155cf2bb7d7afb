package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/learner"
	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
	"github.com/pullpace/pace/pacer/core/engine/internal/supply"
	"github.com/pullpace/pace/pacer/core/quota"
)

// observer takes in the events about accounts, nodes, groups and pods. Each of them may begin or end pulls.
type observer struct {
	cluster  *cluster
	breakers *breakers
	pulls    *pullTracker
	strays   map[core.PodID]bool // pods whose group or node has not been seen yet
	moves    *moves
}

func (o *observer) reset() {
	o.strays = map[core.PodID]bool{}
	o.moves.underWay = nil
}

func (o *observer) observeAccount(now time.Time, a Account) {
	known := o.cluster.accounts[a.ID]
	if known == nil {
		o.addAccount(now, a)
		return
	}
	known.ledger.Configure(a.Settings, a.Credentials)
	if a.Resumed.After(known.Resumed) && (known.Host != "" || a.Resumed.After(known.breaker.Since)) {
		o.breakers.resume(now, known)
	}
	if limit, _ := known.learner.Limit(now); a.Resumed.After(known.Resumed) && a.Resumed.After(limit.Since) {
		known.touchAllPulls(&known.starvation.due)
		known.learner.Forget() // not for an older order, which a new leader sees again
		known.history = supply.History{}
	}
	if rate, _ := known.startRate.Limit(now); a.Resumed.After(known.Resumed) && a.Resumed.After(rate.Last) {
		known.startRate = learner.StartRate{}
	}
	if known.Generation != 0 && known.Generation != a.Generation && a.Settings.Fixed == nil {
		known.ledger.Anew()
	}
	known.Account = a
}

// addAccount takes in a new account. Pods may have been bound before it was known: their pulls count from now on.
func (o *observer) addAccount(now time.Time, a Account) {
	o.cluster.addAccount(newAccount(now, a))
	for _, g := range o.cluster.sortedGroups() {
		if !slices.ContainsFunc(g.Images, func(u ImageUse) bool { return slices.Contains(u.Accounts, a.ID) }) {
			continue
		}
		for _, p := range g.bound.matching(func(*pod) bool { return true }) {
			o.trackPulls(now, g, p)
		}
	}
}

func (o *observer) observeNode(now time.Time, n Node) {
	before := o.cluster.nodes.find(n.ID)
	isNewToZone := before == nil || before.Zone != n.Zone
	if !isNewToZone && (before.Egress != n.Egress || before.Coming != n.Coming) {
		o.cluster.forgetNodeQueues()
	}
	before.touchPulls()
	o.cluster.nodes.observe(now, n, o.cluster.replacing)
	if isNewToZone {
		o.cluster.forgetNodeIndexes()
		o.fileStrays(now)
	}
}

func (o *observer) dropNode(now time.Time, id core.NodeID) {
	n := o.cluster.nodes.find(id)
	if n == nil {
		return
	}
	for _, running := range slices.Clone(n.pulls) {
		o.pulls.end(now, running, n.abandoned())
	}
	for len(n.announced) > 0 {
		o.cluster.nodes.endAnnounced(now, n, n.announced[0].pod, "")
	}
	o.cluster.nodes.drop(n)
	if !n.Coming {
		o.cluster.nodes.lastGone = now
	}
	o.cluster.forgetNodeIndexes()
}

func (o *observer) observeGroup(now time.Time, g Group) {
	known := o.cluster.groups[g.ID]
	if known == nil {
		o.cluster.addGroup(g)
		o.fileStrays(now)
		return
	}
	if g.Resumed.After(known.Resumed) {
		known.revision.endPause(now)
		known.revision.rollout.Excuse(now)
	}
	moved := known.Workload != g.Workload || known.Revision != g.Revision
	if moved {
		o.cluster.leaveRevision(known)
	}
	o.cluster.noteSeparations(&known.Group, &g)
	if moved || known.Namespace != g.Namespace || known.Login != g.Login || known.Class != g.Class || known.Pinned != g.Pinned || known.PullsFirst != g.PullsFirst {
		known.touchPulls()
	}
	known.Group = g
	o.cluster.groupIndex.note(known)
	known.uses = nil
	if moved {
		o.cluster.joinRevision(known)
	}
}

// dropGroup forgets a group. Its pods become strays until another group has that name.
func (o *observer) dropGroup(id core.GroupID) {
	g := o.cluster.groups[id]
	if g == nil {
		return
	}
	o.cluster.removeGroup(g)
	for _, set := range []*podSet{&g.held, &g.unbound, &g.bound, &g.pulled} {
		for _, p := range set.pods {
			p.set = nil
			o.strays[p.id] = true
		}
	}
}

func (o *observer) observePod(now time.Time, seen *Pod) {
	c := o.cluster
	p := c.pods.find(seen.ID)
	skipsRelease := seen.Phase != PodGated && (p == nil || p.isHeld())
	if p == nil {
		if g := c.groups[seen.Group]; g != nil && now.Sub(seen.Created) < seriesWithin {
			c.noteNewPod(g, stamp.Of(seen.Created))
		}
		p = &pod{id: seen.ID}
		c.pods.set(seen.ID, p)
	}
	if skipsRelease && len(o.moves.underWay) > 0 && c.groups[seen.Group] != nil {
		o.moves.noteUngated(now, p, c.groups[seen.Group].revision)
	}
	if seen.Terminating {
		o.moves.noteLeaving(now, p)
	}
	if n := p.promisedNode; n != nil && p.preempts && seen.Node != "" && seen.Node != n.ID {
		n.notPreemptedAt = now
	}
	p.group.Get().remove(p)
	if p.group != nil && p.group.Name() != seen.Group {
		o.pulls.leave(now, p, (*node).abandoned)
		// A new PullBudget or policy changes the group too. The pod fails as before, and nobody tells that again.
		if !failsAlikeIn(p, c.groups[seen.Group]) {
			o.breakers.forgetFailures(p, "")
		}
	}
	p.node.Get().touchPulls()
	p.group = c.groupRefs.Change(p.group, seen.Group)
	p.node = c.nodes.refs.Change(p.node, seen.Node)
	p.observe(now, seen)
	p.prepared = nil
	if seen.Prepared != "" {
		p.prepared = c.nodes.find(seen.Prepared)
	}
	o.file(now, p)
}

// failsAlikeIn reports whether another group has the revision of a pod and all images that it fails to pull.
func failsAlikeIn(p *pod, next *group) bool {
	before := p.group.Get()
	sameRevision := before != nil && next != nil && before.revision == next.revision
	return sameRevision && !slices.ContainsFunc(p.failures, func(f failure) bool { return next.use(f.image) == nil })
}

func (o *observer) dropPod(now time.Time, id core.PodID) {
	p := o.cluster.pods.find(id)
	if p == nil {
		return
	}
	o.moves.noteLeaving(now, p)
	o.pulls.bookVanishedPod(now, p)
	p.group.Get().remove(p)
	o.breakers.forgetFailures(p, "")
	o.pulls.leave(now, p, (*node).abandoned)
	if n := p.node.Get(); n != nil {
		o.cluster.nodes.endAnnounced(now, n, p, "")
	}
	delete(o.strays, id)
	o.cluster.groupRefs.Release(p.group)
	o.cluster.nodes.refs.Release(p.node)
	o.cluster.pods.set(id, nil)
}

// file puts a pod into the right set of its group, and begins or ends its pulls.
func (o *observer) file(now time.Time, p *pod) {
	delete(o.strays, p.id)
	g := p.group.Get()
	if g == nil {
		o.strays[p.id] = true
		return
	}
	g.remove(p) // it may be a stray that has a group
	switch {
	case p.isHeld() && p.standsBy:
	case p.isHeld():
		o.pulls.leave(now, p, (*node).abandoned)
		g.addHeld(now, p)
	case p.isUnbound() && !g.Pinned:
		g.add(&g.unbound, p)
		if o.cluster.replacing && p.phase == PodUnschedulable && o.cluster.scaleUpOf(g.Pool).State != "" {
			p.reported = true // by the last leader
		}
	case p.phase == PodBound || p.isUnbound():
		g.add(&g.bound, p)
		o.trackPulls(now, g, p)
	case p.phase == PodPulled:
		g.add(&g.pulled, p)
		g.pastPulls = max(g.pastPulls, len(g.pulled.pods))
		if g.PullsFirst {
			o.cluster.notePulledFirst(now, g, p)
		}
		o.trackPulls(now, g, p)
	}
}

func (o *observer) fileStrays(now time.Time) {
	for _, id := range slices.Sorted(maps.Keys(o.strays)) {
		o.file(now, o.cluster.pods.find(id))
	}
}

// trackPulls ends the pulls of images that have started in a pod on a node, and begins those that the pod still needs.
func (o *observer) trackPulls(now time.Time, g *group, p *pod) {
	n := p.node.Get()
	if n == nil {
		o.strays[p.id] = true
		return
	}
	n.touchPulls()
	if len(p.pulls) > 0 && p.pulls[0].key.node != n {
		o.pulls.leave(now, p, (*node).abandoned)
	}
	for i := range g.Images {
		u := &o.cluster.uses(g)[i]
		key := u.keyOn(n)
		o.cluster.noteUser(g, u)
		switch {
		case p.phase == PodPulled || slices.Contains(p.started, u.image):
			o.startUnseen(now, key, u, p)
			o.pulls.endFor(now, key, u, p)
			o.cluster.nodes.endAnnounced(now, n, p, u.image)
			o.breakers.forgetFailures(p, u.image)
			o.cluster.nodes.assumeImage(now, n, u.image)
			o.cluster.noteRun(now, g, u, n)
		case needsPull(p, key, u):
			o.pulls.join(now, key, p)
			o.pulls.expectStart(now, key, u, p)
		default:
			n.explained(u.image) // it was there before the pod
			o.pulls.expectStart(now, key, u, p)
		}
	}
}

// needsPull reports whether a pod needs the pull of an image. It does if the node lacks the image or pulls it. It also
// does if the image came after the pod could be bound, without a pull that we saw: it was probably this one.
func needsPull(p *pod, key pullKey, u *use) bool {
	if key.account == nil {
		return false
	}
	if key.find() != nil || !u.presentOn(key.node) {
		return true
	}
	return p.wasReleased() && key.node.unexplainedSince(u.image, p.boundSince())
}

// startUnseen begins the pull of an image that had started before we saw the pod wait for it: of changes that come
// together, informers show only the last. While a whole world is taken in, we cannot tell when its pods pulled.
func (o *observer) startUnseen(now time.Time, key pullKey, u *use, p *pod) {
	if slices.Contains(p.notedStarts, u.image) {
		return
	}
	if slices.Equal(p.notedStarts, u.upTo[:len(u.upTo)-1]) {
		p.notedStarts = u.upTo // most containers start in their order
	} else {
		p.notedStarts = append(p.notedStarts, u.image)
	}
	o.breakers.imageStarted(now, p.group.Get(), p, u.image)
	reserved := o.pulls.endStart(now, p, u.image, quota.Pulled)
	if o.cluster.replacing || key.account == nil {
		return
	}
	if !reserved && u.repeats > 0 {
		o.pulls.bookAskedAgain(now, key, p.group.Get(), u.repeats)
	}
	if eachPays := u.always && key.node.AlwaysCosts; key.find() != nil && !eachPays {
		return
	}
	if !u.presentOn(key.node) || key.node.unexplainedSince(u.image, p.boundSince()) {
		o.pulls.join(now, key, p)
		return
	}
	if !u.always {
		return
	}
	for range 1 + u.repeats {
		key.account.learnFromStart(now, p.group.Get(), reserved)
	}
	if reserved {
		key.account.hearStart(now, p.boundSince().Time())
	} else {
		o.pulls.bookAskedAgain(now, key, p.group.Get(), 1)
	}
}

// override carries out a person's order to release pods.
func (o *observer) override(order Override) {
	var pods []*pod
	if p := o.cluster.pods.find(order.Pod); p != nil {
		pods = append(pods, p)
	}
	if g := o.cluster.groups[order.Group]; g != nil {
		pods = append(pods, g.held.pods...)
	}
	for _, p := range pods {
		g := p.group.Get()
		held := g != nil && p.set == &g.held
		if held {
			g.count(p, -1)
		}
		p.releaseNow = p.releaseNow || order.Now
		p.expedited = true
		if held {
			g.count(p, 1)
		}
	}
}
