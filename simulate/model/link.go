package model

import (
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
	"github.com/pullpace/pace/simulate/scenario"
)

// link is bandwidth that downloads share. The network cards of nodes limit them too. Each download uses one link. If a
// node downloads by two links at once, its card limits each of them alone.
type link struct {
	index int
	bps   float64 // bytes a second
	fluid *kernel.Link
	// members has the number of each node on the link, or None before its first download.
	members []int
	timer   kernel.Ticket
	timerAt kernel.Time // the time that the timer is set to
	perNode float64     // bytes a second that one node adds, where nodes serve each other
	knee    *knee       // nil: load does not lower the bandwidth
}

// newLink returns a link with this many bytes a second, or nil if the bandwidth is unlimited.
func newLink(w *World, bps float64) *link {
	if bps <= 0 {
		return nil
	}
	w.links = append(w.links, &link{index: len(w.links), bps: bps, fluid: kernel.NewLink(bps)})
	return w.links[len(w.links)-1]
}

// narrowestLink returns the slower of the registry's link and the egress group's. Of two equal links it returns
// the one with a knee, which is slower under load.
func (r *registry) narrowestLink(e *egress) *link {
	edge, out := r.link, e.leavesBy.link
	if edge != nil && (out == nil || edge.bps < out.bps || edge.bps == out.bps && edge.knee != nil) {
		return edge
	}
	return out
}

// start begins a download to a node.
func (k *link) start(w *World, n NodeID, nic float64, bytes int64, ref int32) {
	for int(n) >= len(k.members) {
		k.members = append(k.members, None)
	}
	if k.members[n] == None {
		k.members[n] = k.fluid.AddNode(nic)
	}
	k.fluid.Start(w.now, k.members[n], bytes, int(ref))
	k.arm(w)
}

// arm sets the timer to the end of the next download.
func (k *link) arm(w *World) {
	next := k.fluid.Next()
	switch {
	case next == kernel.Never:
		k.timer = kernel.NoTicket
	case k.timer == kernel.NoTicket || next != k.timerAt:
		k.timerAt = next
		k.timer = w.queue.Push(max(next, w.now), dueLink, k.index)
	}
}

func (k *link) due(w *World) {
	for ref, ok := k.fluid.Finish(w.now); ok; ref, ok = k.fluid.Finish(w.now) {
		if k.knee != nil {
			k.countDownload(w, w.loads[ref].pull, -1)
		}
		w.loads[ref].loaded(w)
	}
	k.arm(w)
}

type egress struct {
	id         EgressID
	first, ips int32
	link       *link
	leavesBy   *egress // itself, unless its NAT collapsed into another
}

// address returns the public address of the i-th node of a pool.
func (e *egress) address(i int32) AddressID { return AddressID(e.first + i%e.ips) }

func addEgress(w *World, s *scenario.Egress) {
	e := &egress{id: EgressID(len(w.egresses)), first: int32(len(w.addresses)), ips: int32(max(s.IPs, 1)), link: newLink(w, s.Bandwidth.BytesPerSecond())}
	w.addresses = append(w.addresses, make([]AddressID, e.ips)...)
	e.routeThrough(w, e)
	w.egresses = append(w.egresses, e)
	w.names.egress[s.Name] = e
}

// routeThrough sends the traffic of a group out through another group, or through itself.
func (e *egress) routeThrough(w *World, other *egress) {
	e.leavesBy = other
	for i := range e.ips {
		w.addresses[e.first+i] = other.address(i)
	}
}

// foreign is the use of an egress group's accounts by others, at one registry.
type foreign struct {
	limits *limits
	egress *egress
	step   float64 // nanoseconds between two units
	units  int64   // requested so far
}

func (f *foreign) next() kernel.Time {
	return kernel.Time(nanoseconds((float64(f.units) + 0.5) * f.step))
}

// due uses one more unit. i is the index in World.foreigns.
func (f *foreign) due(w *World, i int) {
	address := w.addresses[f.egress.address(int32(f.units%int64(f.egress.ips)))]
	account := f.limits.account(address)
	f.units++
	switch {
	case !account.Allows(w.now, 1):
		account.Deny(w.now, 1)
		w.out.ForeignThrottled++
	case f.limits.config.Type != limiter.Concurrency: // others hold such units for no time
		account.Charge(w.now, 1)
		f.limits.demand(address).Taken++
	}
	w.record(recForeign, int32(i), f.units)
	w.queue.Push(max(f.next(), w.now+1), dueForeign, i)
}
