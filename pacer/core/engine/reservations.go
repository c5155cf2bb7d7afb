package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
)

// reservations is what each pod waits for, what is set aside for that, and how much each namespace got. Events about
// the cluster arrive here, since each of them may begin or end pulls.
type reservations struct {
	breakers
	lastPullID   uint64
	strays       map[core.PodID]bool // pods whose group or node has not been seen yet
	fair         plan.Fair           // how much each namespace got, per class
	displaced    displacedPods       // the throttled pods that left, and whose successors are still to be placed
	lastDecision Decision            // the last one from Decide
}

func (r *reservations) observeAccount(now time.Time, a Account) {
	known := r.accounts[a.ID]
	if known == nil {
		r.addAccount(&account{Account: a, ledger: quota.New(now, a.Settings, a.Credentials)})
		// Pods may have been bound before the account was known: their pulls count from now on.
		for _, g := range r.sortedGroups() {
			if slices.ContainsFunc(g.Images, func(u ImageUse) bool { return slices.Contains(u.Accounts, a.ID) }) {
				for _, p := range g.bound.matching(func(*pod) bool { return true }) {
					r.placeOnNode(now, g, p)
				}
			}
		}
		return
	}
	known.ledger.Configure(a.Settings, a.Credentials)
	if a.Resumed.After(known.Resumed) && (known.Host != "" || a.Resumed.After(known.breaker.Since)) {
		r.resume(now, known)
	}
	if known.Generation != 0 && known.Generation != a.Generation && a.Settings.Fixed == nil {
		known.ledger.Anew()
	}
	known.Account = a
}

// dropAccount forgets an account. Pulls that it paid for cost nothing any more.
func (r *reservations) dropAccount(id core.AccountID) {
	gone := r.accounts[id]
	delete(r.accounts, id)
	r.accountList = nil
	r.accountChanges++
	r.everyPull(func(running *pull) {
		if running.account == gone {
			running.forget()
		}
	})
	maps.DeleteFunc(r.pullingNodes, func(key imageAccount, _ *bitset) bool { return key.account == gone })
}

func (r *reservations) observeNode(now time.Time, n Node) {
	known := r.nodes.find(n.ID) != nil
	r.nodes.observe(now, n, r.replacing)
	if !known {
		r.rebuildPools()
		r.placeStrays(now)
	}
}

func (r *reservations) dropNode(now time.Time, id core.NodeID) {
	if n := r.nodes.find(id); n != nil {
		for _, running := range slices.Clone(n.pulls) {
			r.endPull(now, running, n.abandoned())
		}
		if r.nodes.drop(n); !n.Coming {
			r.nodes.lastGone = now
		}
		r.rebuildPools()
	}
}

func (r *reservations) observeGroup(now time.Time, g Group) {
	known := r.groups[g.ID]
	if known == nil {
		fresh := &group{Group: g, oldestHeld: noTime, firstHoldEnd: noTime, inbound: map[*node]int{}, nameHash: r.hashName(string(g.ID))}
		r.joinRevision(fresh)
		r.groups[g.ID] = fresh
		r.groupRefs.set(g.ID, fresh)
		r.groupList = nil
		r.placeStrays(now)
		return
	}
	if g.Resumed.After(known.Resumed) {
		known.revision.breaker.Close(now)
	}
	moved := known.Workload != g.Workload || known.Revision != g.Revision
	if moved {
		r.leaveRevision(known)
	}
	known.Group, known.uses = g, nil
	if moved {
		r.joinRevision(known)
	}
}

// dropGroup forgets a group. Its pods become strays until another group has that name.
func (r *reservations) dropGroup(now time.Time, id core.GroupID) {
	g := r.groups[id]
	if g == nil {
		return
	}
	r.leaveRevision(g)
	delete(r.groups, id)
	r.groupRefs.set(id, nil)
	r.groupList = nil
	for _, set := range []*podSet{&g.held, &g.unbound, &g.bound, &g.pulled} {
		for _, p := range set.pods {
			p.set = nil
			r.strays[p.ID] = true
		}
	}
}

func (r *reservations) observePod(now time.Time, seen *Pod) {
	p := r.pods.find(seen.ID)
	if p == nil {
		p = &pod{ID: seen.ID}
		r.pods.set(seen.ID, p)
	}
	if seen.Terminating {
		r.displaced.noteLeaving(now, p)
	}
	p.group.get().remove(p)
	if p.group != nil && p.group.id != seen.Group {
		r.leavePulls(now, p, (*node).abandoned)
		// A new PullBudget or policy changes the group too. The pod fails as before, and nobody tells that again.
		if !p.failsAlikeIn(r.groups[seen.Group]) {
			r.forgetFailures(now, p, "")
		}
	}
	p.group, p.node = r.groupRefs.change(p.group, seen.Group), r.nodes.refs.change(p.node, seen.Node)
	p.observe(now, seen)
	r.place(now, p)
}

// failsAlikeIn reports whether another group has the revision of the pod and all images that it fails to pull.
func (p *pod) failsAlikeIn(next *group) bool {
	before := p.group.get()
	sameRevision := before != nil && next != nil && before.revision == next.revision
	return sameRevision && !slices.ContainsFunc(p.failures, func(f failure) bool { return next.use(f.image) == nil })
}

func (r *reservations) dropPod(now time.Time, id core.PodID) {
	p := r.pods.find(id)
	if p == nil {
		return
	}
	r.displaced.noteLeaving(now, p)
	p.group.get().remove(p)
	r.forgetFailures(now, p, "")
	r.leavePulls(now, p, (*node).abandoned)
	delete(r.strays, id)
	r.groupRefs.unuse(p.group)
	r.nodes.refs.unuse(p.node)
	r.pods.set(id, nil)
}

// place puts a pod into the right set of its group, and begins or ends its pulls.
func (r *reservations) place(now time.Time, p *pod) {
	delete(r.strays, p.ID)
	g := p.group.get()
	if g == nil {
		r.strays[p.ID] = true
		return
	}
	g.remove(p) // it may be a stray that has a group
	switch {
	case p.isHeld():
		r.leavePulls(now, p, (*node).abandoned)
		g.addHeld(now, p)
	case p.isUnbound() && !g.Pinned:
		g.add(&g.unbound, p)
	case p.phase == PodBound || p.isUnbound():
		g.add(&g.bound, p)
		r.placeOnNode(now, g, p)
	case p.phase == PodPulled:
		g.add(&g.pulled, p)
		g.pastPulls = max(g.pastPulls, len(g.pulled.pods))
		r.placeOnNode(now, g, p)
	}
}

// placeOnNode ends the pulls of images that have started, and begins those that the pod still needs.
func (r *reservations) placeOnNode(now time.Time, g *group, p *pod) {
	n := p.node.get()
	if n == nil {
		r.strays[p.ID] = true
		return
	}
	if pulls := p.pulls; len(pulls) > 0 && pulls[0].node != n {
		r.leavePulls(now, p, (*node).abandoned)
	}
	for i := range g.Images {
		use := &r.uses(g)[i]
		key := pullKey{imageAccount{use.image, use.accountOn(n)}, n}
		started := p.phase == PodPulled || slices.Contains(p.started, use.image)
		switch {
		case started:
			r.startUnseen(now, key, use, p)
			r.endPullOf(now, key, use, p)
			r.forgetFailures(now, p, use.image)
			r.nodes.believe(now, n, use.image)
		case p.needsPull(key, use):
			r.joinPull(now, key, p)
		default:
			n.explained(use.image) // it was there before the pod
		}
	}
}

// needsPull reports whether a pod needs the pull of an image. It does if the node lacks the image or pulls it. It also
// does if the image came after the pod could be bound, without a pull that we saw: it was probably this one.
func (p *pod) needsPull(key pullKey, use *use) bool {
	if key.account == nil {
		return false
	}
	if key.find() != nil || !use.presentOn(key.node) {
		return true
	}
	return p.letGo() && key.node.unexplainedSince(use.image, p.boundSince())
}

// startUnseen begins the pull of an image that had started before we saw the pod wait for it: of changes that come
// together, informers show only the last. While a whole world is taken in, we cannot tell when its pods pulled.
func (r *reservations) startUnseen(now time.Time, key pullKey, use *use, p *pod) {
	if slices.Contains(p.notedStarts, use.image) {
		return
	}
	if p.notedStarts == nil {
		p.notedStarts = use.alone // most pods have one image
	} else {
		p.notedStarts = append(p.notedStarts, use.image)
	}
	if r.replacing || key.account == nil {
		return
	}
	if eachPays := use.always && key.node.AlwaysCosts; key.find() != nil && !eachPays {
		return
	}
	if !use.presentOn(key.node) || key.node.unexplainedSince(use.image, p.boundSince()) {
		r.joinPull(now, key, p)
	} else if use.always {
		r.bookAskedAgain(now, key, p.group.get(), 1)
	}
}

func (r *reservations) placeStrays(now time.Time) {
	for _, id := range slices.Sorted(maps.Keys(r.strays)) {
		r.place(now, r.pods.find(id))
	}
}

func (r *reservations) override(o Override) {
	var pods []*pod
	if p := r.pods.find(o.Pod); p != nil {
		pods = append(pods, p)
	}
	if g := r.groups[o.Group]; g != nil {
		pods = append(pods, g.held.pods...)
	}
	for _, p := range pods {
		g := p.group.get()
		held := g != nil && p.set == &g.held
		if held {
			g.count(p, -1)
		}
		p.goNow, p.goFirst = p.goNow || o.Now, true
		if held {
			g.count(p, 1)
		}
	}
}

func (r *reservations) bookRelease(now time.Time, b Booking) {
	p := r.pods.find(b.Pod)
	if p == nil || !p.isHeld() {
		return
	}
	if g := p.group.get(); g != nil {
		g.remove(p)
		r.startTrials(now, g, p)
		r.displaced.noteReplaced(now, g.revision)
	}
	p.booked, p.released = true, true
	p.promisedNode = r.nodes.find(b.Node)
	r.place(now, p)
	r.noteServed(now, p, b)
}

// withdraw takes a booking back. It returns the pod, or nil if it was not booked.
func (r *reservations) withdraw(now time.Time, id core.PodID) *pod {
	p := r.pods.find(id)
	if p == nil || !p.booked {
		return nil
	}
	p.group.get().remove(p)
	p.booked, p.released = false, false
	p.promisedNode = nil
	r.leavePulls(now, p, func(*node) quota.Outcome { return quota.Present }) // held nodes have pulls: nothing was sent
	r.place(now, p)
	return p
}

// noteServed counts the units of a released pod for its namespace. If it went without units, the next such pod has to
// wait.
func (r *reservations) noteServed(now time.Time, p *pod, b Booking) {
	g := p.group.get()
	if g == nil {
		return
	}
	served := b.Served
	if served == nil {
		served = r.findRelease(g, b)
	}
	var units core.Units
	for _, c := range served.Cost {
		units += c.Units
		if a := r.accounts[c.Account]; a != nil {
			a.ledger.Granted(now)
		}
	}
	switch served.Reason {
	case core.Budget:
		r.fair.Serve(g.Class, g.Namespace, float64(units)/float64(max(served.Of, 1)), g.Weight)
	case core.FailOpen, core.Hopeless, core.HoldExpired, core.Override:
		if !p.goNow {
			r.delayDrips(now, g, served)
		}
	}
}

// delayDrips notes that a pod went without units. The next one may go when a unit has refilled, or for a held node when
// all its units have.
func (r *reservations) delayDrips(now time.Time, g *group, served *Served) {
	for _, c := range served.Cost {
		a := r.accounts[c.Account]
		if a == nil || !a.dripsFor(now, served.Reason, g.Pinned) {
			continue
		}
		units := 1
		if g.Pinned {
			units = (int(c.Units) + served.Of - 1) / max(served.Of, 1)
		}
		a.lastDrip = now
		a.nextDrip = quota.Later(now, a.nextDrip).Add(time.Duration(units) * a.ledger.Refill())
	}
}

// dripsFor reports whether the account let a pod go without units, given the Reason of the release. A release may also
// be for another account's sake.
func (a *account) dripsFor(now time.Time, reason core.Reason, pinned bool) bool {
	switch {
	case a.ledger.Limit() <= 0:
		return false
	case reason == core.FailOpen || reason == core.Override:
		return a.ledger.Opened(now)
	case reason == core.Hopeless && !pinned:
		return a.ledger.Hopeless() || a.ledger.Contested(now)
	}
	return true
}

// findRelease finds the release of a booking that names only its decision, as in older traces.
func (r *reservations) findRelease(g *group, b Booking) *Served {
	if b.Decision != r.lastDecision.ID {
		return &Served{}
	}
	for _, release := range r.lastDecision.Releases {
		if release.Group != g.ID || release.Node != b.Node {
			continue
		}
		named := slices.Contains(release.Pods, b.Pod)
		switch {
		case g.Pinned && !named:
		case g.Pinned, release.Reason == core.Budget, release.Reason == core.FailOpen, release.Reason == core.Hopeless,
			named && (release.Reason == core.HoldExpired || release.Reason == core.Override):
			return &Served{release.Reason, release.Count, release.Cost}
		}
	}
	return &Served{}
}
