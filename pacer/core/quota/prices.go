package quota

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// PerPull returns the most that one cold pull is charged. Until probe results show the price, that is one unit for each
// manifest, and one more if the registry charges for HEADs, because runtimes begin with one. A [Fixed] limit counts
// pulls, or all requests.
func (l *Ledger) PerPull(host string, manifests int) core.Units {
	return l.priceOf(pullKind{host: host, manifests: manifests})
}

// MeanPerPull returns what such pulls were charged on average. It is far below PerPull where a mirror answers all but
// the first pull of each image.
func (l *Ledger) MeanPerPull(host string, manifests int) float64 {
	known := l.prices[pullKind{host: host, manifests: manifests}]
	if pulls := known.proved.pulls + known.cheaper.pulls; pulls >= minPulls {
		return float64(known.proved.units+known.cheaper.units) / float64(pulls)
	}
	return float64(l.PerPull(host, manifests))
}

// PerSharedPull is PerPull for an image that another node has. Such a pull costs nothing as long as nodes or a mirror
// serve it.
func (l *Ledger) PerSharedPull(host string, manifests int) core.Units {
	return l.priceOf(pullKind{host, manifests, l.Shares()})
}

// Shares reports whether only the first pull of an image is expected to cost something: nodes serve each other, or
// there is a declared mirror. Probe results and throttled pulls correct that.
func (l *Ledger) Shares() bool { return l.settings.Peers || l.settings.Mirrored }

// neverProbedAgain reports whether no probe result will tell what pulls are charged: the limit is declared, or probing
// has stopped because HEADs are charged.
func (l *Ledger) neverProbedAgain() bool { return l.fixed != nil || l.HeadsCharged() }

func (l *Ledger) priceOf(kind pullKind) core.Units {
	known, seen := l.prices[kind]
	manifests := core.Units(kind.manifests)
	switch {
	case kind.shared && (!seen || known.isFree()):
		return 0
	case kind.shared:
		return l.PerPull(kind.host, kind.manifests)
	case l.CountsRequests() && manifests > 0:
		return requestsOfPull(kind.manifests)
	case l.fixed != nil:
		return min(manifests, 1)
	case known.trusted:
		return min(known.proved.highest, manifests)
	case l.HeadsCharged():
		return manifests + 1
	}
	return manifests
}

// HasFreePulls reports whether a pull of some kind may cost nothing.
func (l *Ledger) HasFreePulls() bool {
	for _, known := range l.prices {
		if known.isFree() {
			return true
		}
	}
	return l.Shares()
}

// Sure reports whether a pull is charged exactly PerPull, and not perhaps less.
func (l *Ledger) Sure(host string, manifests int) bool {
	known := l.prices[pullKind{host: host, manifests: manifests}]
	return l.fixed != nil || manifests <= 1 || known.trusted
}

// Sharing returns how many pulls are in flight that other nodes should serve, and whether probe results have proven
// that nodes do serve some.
func (l *Ledger) Sharing() (pulls int, proven bool) {
	for kind, known := range l.prices {
		served := known.isFree() && known.proved.batches > 0
		proven = proven || (kind.shared && served)
	}
	for _, c := range l.claims.byID {
		if c.Shared && c.closed.IsZero() {
			pulls++
		}
	}
	return pulls, proven
}

// Charges lists the learned prices, by host, fewest manifests first.
func (l *Ledger) Charges() []Charge { return l.prices.charges() }

// batchOfOneSort returns the part of the current batch that a probe result tells about, if it has both shared pulls and first
// pulls of an image. What the first pulls do not explain belongs to the shared ones. If `remaining` fell by less, the first
// pulls cost less than assumed, as behind a mirror with a login of its own.
func (l *Ledger) batchOfOneSort(obs Observation) batch {
	first := l.batch.only(false)
	shared := l.batch.only(true)
	if first.pulls == 0 || shared.pulls == 0 {
		return l.batch
	}
	for kind, pulls := range first.kinds {
		shared.from.Header.Remaining -= core.Units(pulls) * l.priceOf(kind)
	}
	if shared.from.Header.Remaining < obs.Header.Remaining {
		return first
	}
	return shared
}

// only returns the batch with just its shared pulls, or just the others.
func (b batch) only(shared bool) batch {
	b.kinds = maps.Clone(b.kinds)
	for kind, pulls := range b.kinds {
		if kind.shared != shared {
			b.pulls -= pulls
			delete(b.kinds, kind)
		}
	}
	return b
}

// evaluateBatch learns prices from how far `remaining` fell over a batch, unless a refill may hide a part of the fall.
// It reports whether the batch is over. If it is not, more pulls will join it.
//
// Example: 10 pulls ended, and 90 of 100 remain. If nothing else was in flight, a pull costs 1. Otherwise it costs at
// most 1, which is still worth knowing if the price was assumed to be 2.
func (l *Ledger) evaluateBatch(obs Observation) (over bool) {
	b := l.batchOfOneSort(obs)
	fall := b.from.Header.Remaining - obs.Header.Remaining
	if fall < 0 || !l.comparable(b.from, obs) {
		return true
	}
	alone := !b.ambiguous && len(l.claims.byID) == 0
	if alone && b.pulls == 0 {
		return true
	}
	hidden := l.refillPossible(obs, b.pulls, maxRefillShare)
	if !alone && (hidden || b.pulls < minPulls) {
		// Wait for the pulls that are in flight, unless a refill may hide even the larger batch.
		return l.refillHidesAll(obs, b.pulls)
	}
	return hidden || l.learnFrom(b, fall, alone, obs)
}

// comparable reports whether the difference of two probe results tells what was charged between them.
func (l *Ledger) comparable(from, to Observation) bool {
	return !from.SentAt.IsZero() && l.probes.usable && from.Header.Limit == to.Header.Limit
}

// refillHidesAll reports whether a refill may hide what some pulls cost, together with those that began in this batch and that no
// probe result covers yet. There may be thousands of these, so it counts only as many as it takes.
func (l *Ledger) refillHidesAll(obs Observation, pulls int) bool {
	hides := func(pulls int) bool { return l.refillPossible(obs, max(minPulls, pulls), maxRefillShare) }
	if !hides(pulls) || hides(pulls+len(l.claims.byID)) {
		return hides(pulls)
	}
	for _, c := range l.claims.byID {
		if c.Manifests > 0 && l.batch.beganBefore(c) {
			pulls++
			if !hides(pulls) {
				return false
			}
		}
	}
	return true
}

// learnFrom learns what the pulls of a batch cost, given how far `remaining` fell. alone says that nothing else can
// have caused the fall.
func (l *Ledger) learnFrom(b batch, fall core.Units, alone bool, obs Observation) (over bool) {
	usual := fall <= l.othersMayTake(b.from.SentAt, obs) // other users spend this much anyway
	if !l.settings.Peers && usual && float64(fall) <= maxFreeShare*float64(b.pulls) {
		fall = 0
	}
	perPull := perPullOf(fall, b.pulls)
	if perPull == 0 && l.refillPossible(obs, b.pulls, maxFreeShare) {
		return true
	}
	if len(b.kinds) > 1 && fall > 0 {
		return l.learnFromMixed(b, fall, obs) || alone
	}
	for _, kind := range slices.SortedFunc(maps.Keys(b.kinds), compareKinds) { // the loop may end early, so its order matters
		pulls := b.kinds[kind]
		if !alone && perPull >= l.priceOf(kind) {
			return false // something else may have been charged, so this says nothing yet
		}
		l.prices.learn(kind, pulls, fall, l.priceOf(kind), obs)
	}
	return true
}

// learnFromMixed learns from a batch that has pulls of one manifest and pulls of several. A registry charges either per
// pull or per manifest. If `remaining` fell by at most one for each pull, it does not charge per manifest. Otherwise
// the fall does not tell which kind cost what.
//
// Example: 50 pulls have one manifest and 50 have two. If 100 units are gone, each pull costs 1, because by manifests
// it would be 150. This proves nothing if the manifests of the second 50 were only guessed.
func (l *Ledger) learnFromMixed(b batch, fall core.Units, obs Observation) (learned bool) {
	host := ""
	overpriced := 0 // pulls that are priced at more than one unit
	for kind, pulls := range b.kinds {
		if kind.shared || (host != "" && kind.host != host) {
			return false // a mirror may answer some of them
		}
		host = kind.host
		if kind.manifests > 1 && l.priceOf(kind) > 1 {
			overpriced += pulls
		}
	}
	if b.guessed || overpriced == 0 || fall > core.Units(b.pulls) || l.refillPossible(obs, overpriced, maxRefillShare) {
		return false
	}
	for kind, pulls := range b.kinds {
		if kind.manifests > 1 && l.priceOf(kind) > 1 {
			l.prices.learn(kind, pulls, core.Units(pulls), l.priceOf(kind), obs)
		}
	}
	return true
}

// revokeFreePrices revokes every price of zero, either for the pulls that other nodes should serve or for all other
// pulls. Those pulls cost their full price again, even if they are in flight, because the mirror has gone away or nodes
// no longer serve each other.
func (l *Ledger) revokeFreePrices(now time.Time, shared bool) {
	for kind, known := range l.prices {
		if kind.shared == shared && known.isFree() {
			l.prices[kind] = price{corrections: known.corrections + 1, proved: l.evidenceFromThrottling(kind)}
		}
	}
	if l.claims.sums.freePulls == 0 { // the usual case in a storm of 429s
		return
	}
	for _, c := range l.claims.byID {
		if c.isFree() && c.Shared == shared {
			if _, seen := l.prices[c.kind()]; shared && !seen {
				l.prices[c.kind()] = price{corrections: 1, proved: l.evidenceFromThrottling(c.kind())}
			}
			l.claims.change(c, func() { c.Units = l.priceOf(c.kind()) })
			c.unexplained = c.Units
			if !c.closed.IsZero() {
				l.spend(now, c.By, c.Units)
			}
		}
	}
}

// evidenceFromThrottling returns what throttled pulls prove about a kind that other nodes should have served, as each
// of them reached the registry. The evidence survives a restart, so that as many pulls need not be throttled again.
func (l *Ledger) evidenceFromThrottling(kind pullKind) (e evidence) {
	if kind.shared {
		perPull := l.PerPull(kind.host, kind.manifests)
		e.add(l.batch.throttled, core.Units(l.batch.throttled)*perPull, perPull)
	}
	return e
}

// trustSharingAgain assumes again that nodes or a mirror serve images, if no probe will ever tell and the registry has
// throttled nothing for MaxRetryAfter.
func (l *Ledger) trustSharingAgain(now time.Time) {
	if l.neverProbedAgain() && now.Sub(l.probes.throttledAt) >= MaxRetryAfter {
		l.batch.throttled = 0
		maps.DeleteFunc(l.prices, func(kind pullKind, _ price) bool { return kind.shared })
	}
}

// priceToLearn reports whether a pull whose price is not proved yet waits for a probe result to cover it.
func (l *Ledger) priceToLearn() bool {
	for c := range l.claims.closed() {
		if c.Manifests > 0 && !l.prices[c.kind()].proved.enough() {
			return true
		}
	}
	return false
}

// refillPossible reports whether units may have been returned between the beginning of the batch and a probe, so that
// the fall is too small. That is so if our own units left a rolling window, or if a steady refill returned more than a
// share of the pulls.
func (l *Ledger) refillPossible(obs Observation, pulls int, share float64) bool {
	window := obs.Header.Window
	from := l.batch.from.SentAt
	if window <= 0 {
		return true
	}
	elapsed := obs.SentAt.Sub(from)
	ofOthers := l.others.mayHaveReturned(from, obs.SentAt, window)
	returned := elapsed.Seconds()/window.Seconds()*float64(obs.Header.Limit) + float64(ofOthers)
	if returned > share*float64(pulls) {
		return true
	}
	width := window / logBuckets
	return slices.ContainsFunc(l.log.spent, func(s Spent) bool {
		latest := s.End.Add(window)
		return latest.After(from) && latest.Add(-2*width-elapsed).Before(obs.SentAt)
	})
}
