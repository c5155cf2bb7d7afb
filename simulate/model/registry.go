package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/limiter"
	"github.com/pullpace/pace/simulate/scenario"
)

type request uint8

const (
	reqHead  request = iota // HEAD of a manifest, also the one that is answered 401
	reqFirst                // GET of the first manifest of a pull
	reqMore                 // GET of a further manifest
	reqBlob                 // GET of the config or a layer
)

type verdict uint8

const (
	accepted    verdict = iota
	throttled           // answered 429
	unavailable         // an outage, or a mirror that cannot serve: answered 5xx, or not at all

	answered404
	answered403
	// The rest come from the status of a limiter, or from random failures.
	answered500
	answered502
	answered503
	answered504
	unanswered
	connectionReset
)

type registry struct {
	id       RegistryID
	limiters []*limits
	rtt      kernel.Delay
	link     *link // nil: unlimited
	mirrors  []*mirror
	failures *failures // nil: no pull fails at random
	// limitsHeads means that a limiter charges or may refuse HEAD. Only then is each request at the beginning of a pull
	// an event of its own.
	limitsHeads, countsDenied bool

	outage      scenario.OutageMode          // empty: none
	slow        float64                      // factor for answers and downloads; 1: normal speed
	lie         scenario.LieMode             // empty: headers are true
	offset      int64                        // that a lie adds to what remains
	lastHeaders map[AddressID]limiter.Header // for headers that are stuck
}

type limits struct {
	config   limiter.Config
	units    [4]int64 // by kind of request
	refusal  verdict  // for requests above the limit
	accounts []*limiter.Limiter
	due      []Demand // by account
	use      Use
}

func addRegistry(w *World, s *scenario.Registry) {
	r := &registry{rtt: delay(s.RTT), link: newLink(w, s.Bandwidth.BytesPerSecond()), slow: 1, lastHeaders: map[AddressID]limiter.Header{}}
	r.id = RegistryID(len(w.registries))
	r.failures = newFailures(s.Failures)
	if s.Knee != nil && r.link != nil {
		r.link.knee = &knee{pulls: s.Knee.Pulls, floor: s.Knee.Floor.BytesPerSecond()}
	}
	for i, spec := range s.Limiters {
		l := &limits{config: spec.Config(), units: [4]int64{reqFirst: 1}, refusal: verdictOf(spec.Status, throttled), due: make([]Demand, 1)}
		l.use.Limit = l.config.Limit
		switch spec.Counts {
		case scenario.CountManifestGET:
			l.units[reqMore] = 1
		case scenario.CountRequest:
			l.units = [4]int64{1, 1, 1, 1}
		}
		if spec.Per == scenario.PerEgressIP || spec.Per == "" {
			l.due = make([]Demand, len(w.addresses))
		}
		for range l.due {
			account, err := limiter.New(l.config)
			if err != nil {
				panic("model: a scenario that was not validated: " + err.Error())
			}
			if spec.Spent > 0 {
				account.Charge(kernel.Time(min(cmp.Or(spec.SpentFor, spec.Window)-spec.Window, 0)), spec.Spent) // a trial may shorten the window
			}
			l.accounts = append(l.accounts, account)
		}
		r.limitsHeads = r.limitsHeads || l.units[reqHead] > 0 || spec.HeadWhenEmpty == scenario.HeadDeny
		r.countsDenied = r.countsDenied || spec.CountsDenied
		r.limiters = append(r.limiters, l)
		w.series.out.Remaining = append(w.series.out.Remaining, RemainingSeries{Registry: RegistryID(len(w.registries)), Limiter: i})
	}
	w.registries = append(w.registries, r)
	w.names.registry[s.Name] = r
}

// account returns the account that an address uses: its own, or the only one.
func (l *limits) account(address AddressID) *limiter.Limiter {
	return l.accounts[min(int(address), len(l.accounts)-1)]
}

// allows reports whether a limiter would let a request pass now. Some refuse even a free HEAD when nothing is left.
func (l *limits) allows(w *World, address AddressID, kind request) bool {
	account, units := l.account(address), l.units[kind]
	if units > 0 {
		return account.Allows(w.now, units)
	}
	return kind != reqHead || account.AllowsFree(w.now)
}

// demand returns what was needed from the account that an address uses.
func (l *limits) demand(address AddressID) *Demand { return &l.due[min(int(address), len(l.due)-1)] }

// ask decides on a request that is sent now. Either all limiters allow it and charge, or none charges. The outcome of
// the cluster counts it.
func (r *registry) ask(w *World, asker imageOnNode, address AddressID, kind request, cluster *ClusterOutcome) verdict {
	switch r.outage {
	case scenario.OutageTimeout, scenario.OutageReset, scenario.Outage503:
		return unavailable
	case scenario.HeadOnly429:
		if kind == reqHead {
			return throttle(w, address, kind, cluster)
		}
	}
	address = w.addresses[address]
	refuser := slices.IndexFunc(r.limiters, func(l *limits) bool { return !l.allows(w, address, kind) })
	refused := refuser >= 0
	// Only requests that the limiters allow can fail at random. Otherwise each retry of a 429 would be another chance.
	if r.failures != nil && kind == reqFirst && !refused && r.failures.strike(w, asker) {
		return failRequest(w, address, r.failures.verdict)
	}
	for i, l := range r.limiters {
		account, units := l.account(address), l.units[kind]
		switch {
		case units == 0:
		case refused:
			account.Deny(w.now, units)
			l.use.refused(account, w.now)
		default:
			account.Charge(w.now, units)
			l.use.charged(account, w.now, units)
			if d := l.demand(address); kind == reqFirst {
				d.Others = d.Taken
			}
			if i == 0 {
				w.out.UnitsCharged += units
				cluster.UnitsCharged += units
			}
		}
	}
	if refused {
		if v := r.limiters[refuser].refusal; v != throttled {
			return failRequest(w, address, v)
		}
		return throttle(w, address, kind, cluster)
	}
	if kind == reqFirst || kind == reqMore {
		w.record(recAccepted, int32(address), int64(kind))
	}
	return accepted
}

// askFor is ask for a request about an image. The limiters do not see those about an exempt image. A probe has no node.
func (r *registry) askFor(w *World, asker imageOnNode, address AddressID, kind request, cluster *ClusterOutcome) verdict {
	if im := asker.image; im != nil && im.refusal != accepted && (r.outage == "" || r.outage == scenario.OutageSlow) {
		return failRequest(w, address, im.refusal)
	}
	if im := asker.image; im == nil || !im.exempt {
		return r.ask(w, asker, address, kind, cluster)
	}
	unlimited := registry{outage: r.outage, failures: r.failures}
	return unlimited.ask(w, asker, address, kind, cluster)
}

// releaseFor is release for a request about an image.
func (r *registry) releaseFor(w *World, im *image, address AddressID, kind request, ended bool) {
	if im == nil || !im.exempt {
		r.release(w, address, kind, ended)
	}
}

func throttle(w *World, address AddressID, kind request, cluster *ClusterOutcome) verdict {
	w.out.Throttled++
	cluster.Throttled++
	w.record(recDenied, int32(address), int64(kind))
	return throttled
}

// release gives back concurrency units of a request. A limiter that counts pulls gets them when the pull has ended, any
// other one with the answer.
func (r *registry) release(w *World, address AddressID, kind request, ended bool) {
	for _, l := range r.limiters {
		pulls := l.units[reqMore] == 0
		if units := l.units[kind]; units > 0 && l.config.Type == limiter.Concurrency && pulls == ended {
			l.account(w.addresses[address]).Release(w.now, units)
		}
	}
}

func (r *registry) failureCause(v verdict) Cause {
	switch {
	case v == throttled:
		return Throttled
	case v == answered404:
		return NotFound
	case v == answered403:
		return Denied
	case v == unanswered:
		return TimedOut
	case v == connectionReset:
		return WasReset
	case v.serverError() != 0:
		return Unavailable
	case r.outage == scenario.OutageTimeout:
		return TimedOut
	case r.outage == scenario.OutageReset:
		return WasReset
	}
	return Unavailable
}

func (r *registry) answerTime(n *node) time.Duration {
	if r.outage == scenario.OutageTimeout {
		return dialTimeout
	}
	return r.stretch(r.rtt.Draw(&n.rtt))
}

func (r *registry) stretch(d time.Duration) time.Duration {
	if r.slow == 1 {
		return d
	}
	return nanoseconds(float64(d) * r.slow)
}

// dialTimeout is how long containerd waits for a registry that does not answer.
const dialTimeout = 30 * time.Second

// headers returns what an answer to an address shows now, or false without headers. A fault can make it lie.
func (r *registry) headers(w *World, address AddressID) (limiter.Header, bool) {
	if r.lie == scenario.LieMissing {
		return limiter.Header{}, false
	}
	address = w.addresses[address]
	var header limiter.Header
	known := false
	for _, l := range r.limiters {
		if header, known = l.account(address).Header(w.now); known {
			break
		}
	}
	switch last, kept := r.lastHeaders[address]; {
	case r.lie == scenario.LieStuck && kept:
		return last, last != limiter.Header{}
	case r.lie == scenario.LieOffset && known:
		header.Remaining = max(0, header.Remaining+r.offset)
	}
	r.lastHeaders[address] = header
	return header, known
}
