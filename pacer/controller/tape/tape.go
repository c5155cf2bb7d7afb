// Package tape records the calls of the engine, so that another process can repeat its decisions.
//
// What it does not do: it changes no call, and nobody waits for those who read the tape.
package tape

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Path is where the tape can be read, on the loopback address of the pod. Whoever may forward a port of this pod may
// read it.
const Path = "/v1/trace"

// maxTape bounds the size that people can ask for. A pod has capacity for that besides everything else.
const maxTape = 256 << 20

// Engine is an engine whose calls are recorded, if somebody wants that.
type Engine struct {
	*engine.Engine
	tape *Tape // nil: nothing is recorded
}

// NewEngine returns an engine that records its calls on a tape. With a nil tape it records nothing.
func NewEngine(config engine.Config, version string, t *Tape) *Engine {
	if t != nil {
		t.first = engine.Begin{Version: version, Config: config}
	}
	return &Engine{Engine: engine.New(config), tape: t}
}

// Observe takes in an event.
func (e *Engine) Observe(now time.Time, ev engine.Event) {
	e.tape.keep(engine.Record{At: now, Event: &ev})
	e.Engine.Observe(now, ev)
}

// Restore takes an exported state back.
func (e *Engine) Restore(now time.Time, s engine.State) {
	e.tape.keep(engine.Record{At: now, Restore: &s})
	e.Engine.Restore(now, s)
}

// Replace replaces everything that is known by w.
func (e *Engine) Replace(now time.Time, w engine.World) {
	e.tape.keep(engine.Record{At: now, Replace: &w})
	e.Engine.Replace(now, w)
}

// Decide decides on everything that is held.
func (e *Engine) Decide(now time.Time) engine.Decision {
	d := e.Engine.Decide(now)
	if e.tape != nil {
		if answer, err := json.Marshal(d); err != nil {
			e.tape.keep(engine.Record{At: now, End: "a decision could not be encoded: " + err.Error()})
		} else {
			e.tape.keep(engine.Record{At: now, Decide: true, Decision: answer})
		}
	}
	return d
}

// Tape holds compressed records, from when this replica begins to lead until the tape is full. It may exceed its
// limit by one call. The engine does not wait for readers: they get a copy of the list of pages. It is safe for
// concurrent use.
type Tape struct {
	limit int
	sets  func() int // returns how often the wall clock was set; the tape ends when that changes

	first engine.Begin // the first record: the configuration of the engine

	mu       sync.Mutex
	begun    bool
	ended    bool
	setsThen int
	kept     pages
	zip      *gzip.Writer
}

// New returns a tape for so many bytes, or nil for zero.
func New(limit int, sets func() int) *Tape {
	if limit <= 0 {
		return nil
	}
	t := &Tape{limit: min(limit, maxTape), sets: sets, setsThen: sets()}
	t.zip, _ = gzip.NewWriterLevel(&t.kept, gzip.BestSpeed) // cannot fail: the level is valid
	return t
}

// keep appends one call, or the reason why the tape ends.
func (t *Tape) keep(r engine.Record) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.begun {
		t.begun = true
		t.write(engine.Record{At: r.At, Begin: &t.first})
	}
	switch {
	case t.sets() != t.setsThen: // times before and after cannot be compared
		r = engine.Record{At: r.At, End: "the node's clock was adjusted"}
	case t.kept.size >= t.limit:
		r = engine.Record{At: r.At, End: fmt.Sprintf("the trace has reached %d bytes", t.limit)}
	}
	t.write(r)
}

// write appends a record, unless the tape has ended. The caller holds the lock. Writing to memory cannot fail.
func (t *Tape) write(r engine.Record) {
	if t.ended {
		return
	}
	line, err := engine.EncodeRecord(r)
	if err != nil {
		line, _ = engine.EncodeRecord(engine.Record{At: r.At, End: "a call could not be encoded: " + err.Error()})
	}
	t.ended = r.End != "" || err != nil
	_, _ = t.zip.Write(line)
}

// copy returns the tape as a complete gzip file, and false if it has not begun.
func (t *Tape) copy() (parts net.Buffers, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	_ = t.zip.Close()
	t.zip.Reset(&t.kept) // later records go into another member of the file
	// Pages are only appended to. The copy does not show what comes later, because its slices keep their length.
	return slices.Clone(t.kept.all), t.begun
}

// ServeHTTP sends the tape.
func (t *Tape) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet {
		http.Error(w, "want GET", http.StatusMethodNotAllowed)
		return
	}
	parts, ok := t.copy()
	if !ok {
		// This replica does not lead, so it decides nothing.
		w.Header().Set("Retry-After", "2")
		http.Error(w, string(core.NotLeader), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/jsonl")
	w.Header().Set("Content-Encoding", "gzip")
	if _, err := parts.WriteTo(w); err != nil {
		log.FromContext(r.Context()).V(1).Info("trace not sent", "cause", err.Error())
	}
}

// Server returns a server for the tape and nothing else.
func (t *Tape) Server() *http.Server {
	mux := http.NewServeMux()
	mux.Handle(Path, t)
	return &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second, WriteTimeout: time.Minute}
}

const pageSize = 64 << 10 // memory that a tape takes at once

// pages are bytes that never move. So copying the list of pages is enough to copy them.
type pages struct {
	all  [][]byte
	size int
}

func (p *pages) Write(b []byte) (int, error) {
	last := len(p.all) - 1
	if last < 0 || len(p.all[last])+len(b) > cap(p.all[last]) {
		p.all = append(p.all, make([]byte, 0, max(pageSize, len(b))))
		last++
	}
	p.all[last] = append(p.all[last], b...)
	p.size += len(b)
	return len(b), nil
}
