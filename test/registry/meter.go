package registry

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/pullpace/pace/test/registry/dialect"
	"github.com/pullpace/pace/test/registry/limit"
)

// Per is what has its own limit: each address, each account or the registry.
type Per string

// Counts is what a limiter charges for.
type Counts string

// Answer is what a HEAD of a manifest gets when the limit is used up.
type Answer string

// Who is whose requests a limiter judges.
type Who string

// Values of Per, Counts, Answer and Who. An empty value means the first one.
const (
	PerEgressIP Per = "EgressIP"
	// PerAccount counts by account, and anonymous requests by address.
	PerAccount Per = "Account"
	// PerRegistry is one limit that all share.
	PerRegistry Per = "Registry"

	CountsPull        Counts = "Pull"
	CountsManifestGET Counts = "ManifestGET"
	// CountsManifest charges for the HEAD of a manifest as for a GET.
	CountsManifest Counts = "Manifest"
	CountsRequest  Counts = "Request"

	Allow Answer = "Allow"
	Deny  Answer = "Deny"

	Everybody         Who = "Everybody"
	OnlyAnonymous     Who = "Anonymous"
	OnlyAuthenticated Who = "Authenticated"
)

// A Limiter is a limit model and how a registry applies it.
type Limiter struct {
	limit.Spec
	Per    Per
	Counts Counts
	// For restricts the limiter to anonymous or to authenticated requests.
	For Who
	// Exempt are accounts that the limiter does not judge. It sends them no headers.
	Exempt []string
	// ExemptRepositories are repositories that the limiter does not judge. Their answers have no headers.
	ExemptRepositories []string
	// CountsDenied charges refused requests too.
	CountsDenied bool
	// NoHeaders keeps the limiter out of the headers.
	NoHeaders bool
	// HeadWhenEmpty is whether a HEAD of a manifest is refused when nothing is left, by a limiter that does not charge
	// for HEADs.
	HeadWhenEmpty Answer
}

// meteredRequest is what a meter needs to know of a request.
type meteredRequest struct {
	id   Identity
	kind Kind
	repo string
	// freeChild: the manifest is in an index that the identity has just pulled.
	freeChild bool
	// notFound: the store does not have the manifest.
	notFound bool
	// challenged: the request gets a 401 or 405, so only limiters that count requests charge it.
	challenged bool
}

// units returns what the limiter charges for the request.
func (l Limiter) units(req meteredRequest) int64 {
	switch {
	case l.Counts == CountsRequest:
		return 1
	case req.challenged:
		return 0
	case l.Counts == CountsManifest && req.kind == ManifestHEAD:
		return 1
	case req.kind != ManifestGET:
		return 0
	case l.Counts == CountsManifest || l.Counts == CountsManifestGET:
		return 1
	case req.freeChild || req.notFound:
		return 0
	}
	return 1
}

func (l Limiter) appliesTo(id Identity) bool {
	switch {
	case id.Account != "" && (l.For == OnlyAnonymous || slices.Contains(l.Exempt, id.Account)):
		return false
	case id.Account == "" && l.For == OnlyAuthenticated:
		return false
	}
	return true
}

func (l Limiter) key(id Identity) string {
	switch l.Per {
	case PerRegistry:
		return ""
	case PerAccount:
		return id.String()
	}
	return id.Address
}

// meter applies limiters to identities. It is not safe for concurrent use.
type meter struct {
	start    time.Time
	limiters []Limiter
	counts   []map[string]*limit.Limiter // for each limiter, by its key
}

func newMeter(start time.Time, limiters []Limiter) (*meter, error) {
	m := &meter{start: start}
	for i, l := range limiters {
		if err := l.Validate(); err != nil {
			return nil, fmt.Errorf("limiter %d: %w", i, err)
		}
		m.limiters = append(m.limiters, l)
		m.counts = append(m.counts, map[string]*limit.Limiter{})
	}
	return m, nil
}

// countFor returns what limiter i counts for an identity. A new identity has used nothing.
func (m *meter) countFor(i int, id Identity) *limit.Limiter {
	key := m.limiters[i].key(id)
	l, ok := m.counts[i][key]
	if !ok {
		l, _ = limit.New(m.limiters[i].Spec, m.start) // validated by newMeter
		m.counts[i][key] = l
	}
	return l
}

// judges reports whether the limiter applies to a request.
func (l Limiter) judges(req meteredRequest) bool {
	return l.appliesTo(req.id) && !slices.Contains(l.ExemptRepositories, req.repo)
}

// verdict is what the limiters decided about a request.
type verdict struct {
	denied bool
	// charges has the units of each limiter, in their order.
	charges []int64
	// limited: a limiter judged the request. charged and remaining are those of the first that did.
	limited            bool
	charged, remaining int64
	// state is what the headers say. nil: no headers.
	state *dialect.State
	// wait is the time until a unit is free. 0: now or never.
	wait    time.Duration
	release func()
}

// peek returns what the headers would say, and charges nothing.
func (m *meter) peek(now time.Time, req meteredRequest) verdict {
	v := verdict{charges: make([]int64, len(m.limiters)), release: func() {}}
	m.finish(now, req, &v)
	return v
}

// judge decides whether a request is allowed, and charges it.
func (m *meter) judge(now time.Time, req meteredRequest) verdict {
	v := verdict{charges: make([]int64, len(m.limiters)), release: func() {}}
	for i, l := range m.limiters {
		if l.judges(req) && !m.allows(i, now, req) {
			v.denied = true
		}
	}
	for i, l := range m.limiters {
		chargesDenied := l.CountsDenied && l.Kind != limit.Concurrency // a refused request does not run
		if l.judges(req) && (!v.denied || chargesDenied) {
			v.charges[i] = l.units(req)
			m.countFor(i, req.id).Charge(now, v.charges[i])
		}
	}
	if !v.denied {
		v.release = func() { m.release(req.id, v.charges) }
	}
	m.finish(now, req, &v)
	return v
}

func (m *meter) allows(i int, now time.Time, req meteredRequest) bool {
	l, count := m.limiters[i], m.countFor(i, req.id)
	if n := l.units(req); n > 0 {
		return count.Allow(now, n)
	}
	if l.HeadWhenEmpty == Deny && req.kind == ManifestHEAD && !req.challenged {
		return count.Remaining(now) > 0
	}
	return true
}

// charge charges the request even if nothing is left.
func (m *meter) charge(now time.Time, req meteredRequest) verdict {
	v := verdict{charges: make([]int64, len(m.limiters)), release: func() {}}
	for i, l := range m.limiters {
		if l.judges(req) && l.Kind != limit.Concurrency {
			v.charges[i] = l.units(req)
			m.countFor(i, req.id).Charge(now, v.charges[i])
		}
	}
	m.finish(now, req, &v)
	return v
}

// finish completes the verdict with what the log and the headers say.
func (m *meter) finish(now time.Time, req meteredRequest, v *verdict) {
	id := req.id
	for i, l := range m.limiters {
		if !l.judges(req) {
			continue
		}
		count := m.countFor(i, id)
		if next, ok := count.NextFree(now); ok {
			v.wait = max(v.wait, next.Sub(now))
		}
		if !v.limited {
			v.limited, v.charged, v.remaining = true, v.charges[i], count.Remaining(now)
		}
		if l.NoHeaders || count.Unlimited() || l.Kind == limit.Concurrency {
			continue
		}
		n, window := count.Quota()
		quota := dialect.Quota{Limit: n, Window: window}
		if v.state == nil {
			v.state = &dialect.State{Quota: quota, Remaining: count.Remaining(now), Now: now, Reset: count.Reset(now),
				Source: id.String(), Denied: v.denied}
			continue
		}
		v.state.Others = append(v.state.Others, quota)
	}
}

// release ends a request for the limiters that count concurrent ones.
func (m *meter) release(id Identity, charges []int64) {
	for i := range m.limiters {
		m.countFor(i, id).Release(charges[i])
	}
}

// spend pulls n times, as somebody else would who shares the identity, and returns how many pulls were admitted.
func (m *meter) spend(now time.Time, id Identity, n int64) (admitted int64) {
	for range n {
		v := m.judge(now, meteredRequest{id: id, kind: ManifestGET})
		if !v.denied {
			admitted++
		}
		v.release()
	}
	return admitted
}

// remaining returns what limiter i has left for an identity.
func (m *meter) remaining(now time.Time, i int, id Identity) int64 {
	if !m.limiters[i].appliesTo(id) {
		return math.MaxInt64
	}
	return m.countFor(i, id).Remaining(now)
}

// setLimit changes limiter i for all identities, also for new ones.
func (m *meter) setLimit(now time.Time, i int, n int64) {
	if m.limiters[i].Kind == limit.TokenBucket {
		m.limiters[i].Burst = n
	} else {
		m.limiters[i].Limit = n
	}
	for _, count := range m.counts[i] {
		count.SetLimit(now, n)
	}
}
