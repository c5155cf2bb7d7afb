package registry

import (
	"context"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/pullpace/pace/test/registry/dialect"
)

// front is what a registry host and a token service have in common: limiters, headers, faults and the log.
type front struct {
	server *Server
	name   string

	mu      sync.Mutex
	meter   *meter
	faults  faults
	dialect dialect.Dialect
	denial  Denial
}

func newFront(s *Server, name string, limiters []Limiter) (*front, error) {
	m, err := newMeter(s.start, limiters)
	if err != nil {
		return nil, err
	}
	return &front{server: s, name: name, meter: m}, nil
}

// Inject starts a fault. lift ends it, and may be called more than once.
func (f *front) Inject(fault Fault) (lift func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	active := f.faults.add(fault)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.faults.lift(active)
	}
}

// ClearFaults ends all faults.
func (f *front) ClearFaults() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.faults.list = nil
}

// SetLimit changes the limit of limiter i for all identities, or the burst of a token bucket. What was charged stays
// charged.
func (f *front) SetLimit(i int, limit int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.meter.setLimit(f.server.options.Clock(), i, limit)
}

// SetLimiters replaces all limiters. Nobody has used anything of the new ones, and their phases start now.
func (f *front) SetLimiters(limiters ...Limiter) error {
	m, err := newMeter(f.server.options.Clock(), limiters)
	if err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.meter = m
	return nil
}

// SetDialect changes the headers that are sent.
func (f *front) SetDialect(d dialect.Dialect) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dialect = d
}

// Spend makes n pulls now, as somebody else would who shares the identity, and returns how many were admitted. They are
// not in the log.
func (f *front) Spend(id Identity, n int64) (admitted int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.meter.spend(f.server.options.Clock(), id, n)
}

// Remaining returns what limiter i has left for an identity, or math.MaxInt64 if the limiter does not apply to it.
func (f *front) Remaining(i int, id Identity) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.meter.remaining(f.server.options.Clock(), i, id)
}

// An exchange is one request and what happened to it.
type exchange struct {
	w       http.ResponseWriter
	r       *http.Request
	now     time.Time
	remote  string
	call    call
	id      Identity
	faults  faultsHit
	verdict verdict
}

// endedByFault applies the faults that match the request, and returns whether one of them ended it. challenged: without
// a fault the request would get a 401.
func (f *front) endedByFault(x *exchange, challenged bool) bool {
	f.mu.Lock()
	x.faults = f.faults.hit(x.call, x.id, challenged)
	f.mu.Unlock()
	if !sleep(x.r.Context(), x.faults.delay()) {
		f.mu.Lock()
		f.record(x, 0)
		f.mu.Unlock()
		return true
	}
	fault := x.faults.blocking()
	if fault == nil {
		return false
	}
	f.mu.Lock()
	req := meteredRequest{id: x.id, kind: x.call.kind, repo: x.call.repo, challenged: challenged}
	if fault.Charge {
		x.verdict = f.meter.charge(x.now, req)
	} else {
		x.verdict = f.meter.peek(x.now, req)
	}
	if fault.Drop != "" {
		f.record(x, 0)
		f.mu.Unlock()
		drop(x, fault.Drop)
		return true
	}
	res := fault.Answer.answer(x.now, x.id, x.verdict.wait)
	if res.status < http.StatusInternalServerError {
		f.addHeaders(x, res.header)
	}
	f.record(x, res.status)
	f.mu.Unlock()
	f.send(x, res)
	return true
}

// refused sends the limiters' refusal. The caller holds the lock, and refused releases it.
func (f *front) refused(x *exchange) {
	res := f.denial.answer(x.now, x.id, x.verdict.wait)
	f.addHeaders(x, res.header)
	f.record(x, res.status)
	f.mu.Unlock()
	f.send(x, res)
}

// addHeaders sets the rate-limit headers after the request. A Retry-After that the denial set stays.
func (f *front) addHeaders(x *exchange, h http.Header) {
	manifest := x.call.kind == ManifestGET || x.call.kind == ManifestHEAD
	if x.verdict.state == nil || f.dialect.ManifestsOnly() && !manifest {
		return
	}
	retry := h.Get("Retry-After")
	x.faults.write(h, f.dialect, *x.verdict.state)
	if retry != "" {
		h.Set("Retry-After", retry)
	}
}

// record adds the request to the log. The caller holds the lock, so manifests are in the order in which they were
// charged.
func (f *front) record(x *exchange, status int) {
	v := x.verdict
	f.server.log.add(Entry{
		Time: x.now, Host: f.name, Identity: x.id, Remote: x.remote, Method: x.r.Method, Path: x.r.URL.Path,
		Kind: x.call.kind, Repo: x.call.repo, Reference: x.call.reference, Status: status,
		Limited: v.limited, Charged: v.charged, Remaining: v.remaining, Charges: v.charges, Denied: v.denied,
		Fault: x.faults.name(), UserAgent: x.r.UserAgent(),
	})
}

// send writes the response to the client.
func (f *front) send(x *exchange, res *answer) {
	w := x.writer()
	maps.Copy(w.Header(), res.header)
	w.WriteHeader(res.status)
	if x.r.Method != http.MethodHead {
		_, _ = w.Write(res.body.Bytes()) // the client may be gone, and the log has the answer
	}
}

// sleep waits, and returns false if the context ended first.
func sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return true
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// drop ends the request without an answer. It may panic with http.ErrAbortHandler, which the caller must let pass.
func drop(x *exchange, how Drop) {
	if how == DropTimeout {
		<-x.r.Context().Done()
		panic(http.ErrAbortHandler)
	}
	if hj, ok := x.w.(http.Hijacker); ok {
		if conn, _, err := hj.Hijack(); err == nil {
			reset(conn)
			return
		}
	}
	panic(http.ErrAbortHandler)
}

// reset closes a connection so that the client sees a reset.
func reset(conn net.Conn) {
	raw := conn
	if t, ok := conn.(interface{ NetConn() net.Conn }); ok { // TLS would first end the session properly
		raw = t.NetConn()
	}
	if tcp, ok := raw.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // if this fails the client sees an end of file, which is no answer either
	}
	_ = raw.Close()
}
