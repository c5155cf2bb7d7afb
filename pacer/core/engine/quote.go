package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Question is about pods that do not exist yet: what would they cost, how many would start now, and when the rest?
type Question struct {
	World    World                            // what matters to them of the cluster, each event after those that it names
	State    State                            // what is known of the accounts
	Readings []Reading                        // what their class has left there
	Ahead    map[core.AccountID]core.Units    // what others wait for and get first
	Books    map[core.AccountID]*quota.Ledger // says when accounts expect more units
	// Group is theirs, and Pods how many come. If the group is pinned, each goes to the node at its place in To.
	Group Group
	Pods  int
	To    []core.NodeID
}

// Answer is what an engine decides on the pods of a Question.
type Answer struct {
	// Pulls are in the order of the group's images. After them come those of new nodes, and of other groups.
	Pulls   []Pulling
	Now     int   // how many pods go at once
	Joining int   // how many of all go to nodes that have their images, or pull them for others
	Hold    *Hold // what the rest waits for; nil: all go
}

// Pulling is the pulls of one image that one account pays for.
type Pulling struct {
	Image       core.Image
	Account     core.AccountID
	Least, Most int        // how many pulls there will be
	Alone       int        // how many there might be if the scheduler alone chose the nodes
	Price       core.Units // the most that one of them costs
	Sure        bool       // it costs no less
	Exempt      bool       // the rate limit does not apply to the image
}

// Quote answers a question. It makes an engine of its own, and changes nothing.
func Quote(now time.Time, q Question) Answer {
	e := New(Config{})
	e.ahead = q.Ahead
	e.Restore(now.Add(-time.Minute), q.State) // the readings must be newer
	events := slices.Clone(q.World.Events)
	for i := range q.Readings {
		events = append(events, Event{Reading: &q.Readings[i]})
	}
	events = append(events, Event{Group: &q.Group})
	for i := range q.Pods {
		p := Pod{ID: core.PodID(fmt.Sprintf("%08d", i)), Group: q.Group.ID, Phase: PodGated, Created: now}
		if q.Group.Pinned {
			p.Node = q.To[i]
		}
		events = append(events, Event{Pod: &p})
	}
	e.takeIn(now, events)
	if q.Pods == 0 {
		return Answer{}
	}
	return e.answer(now, q, e.Decide(now))
}

// answer reads from a decision what happens to the pods of a question.
func (e *Engine) answer(now time.Time, q Question, d Decision) Answer {
	g := e.groups[q.Group.ID]
	c := &g.candidate
	var out Answer
	var pulling bitset
	for _, r := range d.Releases {
		out.Now += r.Count
		n := e.nodes.find(r.Node)
		if n == nil {
			continue
		}
		if out.Joining += r.Count; pulling.has(n.index) { // a node may get several releases, and pulls once
			continue
		}
		pulling.add(n.index)
		for i, pull := range e.newPulls(g, n) {
			if i == 0 {
				out.Joining--
			}
			p := out.pulling(pull.Image, pull.Account)
			p.Most++
			if !n.Truncated {
				p.Least++
			}
		}
	}
	follows := c.seats != nil && !c.noSeats
	if follows {
		out.Joining += max(0, c.stillHeld-c.seats.newPulls)
	}
	for _, charge := range e.chargesOf(g) {
		p := out.pulling(charge.Image, charge.Account)
		charge.Price = 1 // this counts pulls, not units
		p.Alone = int(charge.UpTo(q.Pods))
		rest := int(c.need(&charge, c.stillHeld))
		p.Most += int(charge.UpTo(out.Now-c.seated)) + rest // the first term is for pods that the scheduler places
		if follows {
			p.Least += rest
		}
	}
	for _, other := range e.sortedGroups() {
		for _, charge := range e.chargesOf(other) {
			p := out.pulling(charge.Image, charge.Account)
			p.Price, p.Sure = charge.Price, charge.account.ledger.Sure(charge.Image.Host(), e.manifests(charge.Image))
			p.Exempt = e.isExempt(charge.Image, charge.account)
		}
	}
	if i := slices.IndexFunc(d.Holds, func(h Hold) bool { return h.Group == g.ID }); i >= 0 {
		out.Hold = &d.Holds[i]
		if ledger := q.Books[out.Hold.Account]; ledger != nil {
			a := e.accounts[out.Hold.Account]
			a.tally.ledger = *ledger
			out.Hold.Expected = a.expected(now, out.Hold.Reason, q.Ahead[a.ID]+out.Hold.Need-out.Hold.Free)
		}
	}
	return out
}

func (a *Answer) pulling(image core.Image, account core.AccountID) *Pulling {
	i := slices.IndexFunc(a.Pulls, func(p Pulling) bool { return p.Image == image && p.Account == account })
	if i < 0 {
		i, a.Pulls = len(a.Pulls), append(a.Pulls, Pulling{Image: image, Account: account})
	}
	return &a.Pulls[i]
}
