package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Record is one call to an engine. A trace has one record a line, as JSON: the stream of events, and a whole world only
// where a restart began with one. Besides At exactly one call is set, or what begins or ends the trace.
type Record struct {
	At time.Time `json:"at"`
	// Begin makes a new engine. End says why recording stopped.
	Begin    *Begin          `json:"begin,omitempty"`
	End      string          `json:"end,omitempty"`
	Event    *Event          `json:"event,omitempty"`
	Replace  *World          `json:"replace,omitempty"`
	Restore  *State          `json:"restore,omitempty"`
	Decide   bool            `json:"decide,omitempty"`
	Decision json.RawMessage `json:"decision,omitempty"` // what Decide answered, if known
}

// Begin is how the engine of a trace was made.
type Begin struct {
	Version string `json:"version"` // of the program that decided
	Config  Config `json:"config"`
}

const maxTraceLine = 256 << 20 // a world of ten thousand nodes fits

// EncodeRecord returns a record as one line, with its line feed.
func EncodeRecord(r Record) ([]byte, error) {
	line, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("encoding trace record: %w", err)
	}
	return append(line, '\n'), nil
}

// DecodeTrace reads a whole trace. A line with unknown fields, or with more or less than one call, is an error that
// names the line.
func DecodeTrace(trace []byte) ([]Record, error) {
	var records []Record
	for i, line := range bytes.Split(trace, []byte{'\n'}) {
		if len(bytes.TrimSpace(line)) == 0 || isRetiredCall(line) {
			continue
		}
		r, err := decodeRecord(line)
		if err != nil {
			return nil, fmt.Errorf("decoding trace line %d: %w", i+1, err)
		}
		records = append(records, r)
	}
	return records, nil
}

func decodeRecord(line []byte) (Record, error) {
	var r Record
	if len(line) > maxTraceLine {
		return r, fmt.Errorf("line of %d bytes is longer than %d", len(line), maxTraceLine)
	}
	dec := json.NewDecoder(bytes.NewReader(withoutRetiredFields(line)))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&r); err != nil {
		return r, err
	}
	if dec.More() {
		return r, fmt.Errorf("more than one record")
	}
	calls := 0
	for _, set := range []bool{r.Begin != nil, r.End != "", r.Event != nil, r.Replace != nil, r.Restore != nil, r.Decide} {
		if set {
			calls++
		}
	}
	switch {
	case calls != 1:
		return r, fmt.Errorf("want one of begin, end, event, replace, restore, decide, have %d", calls)
	case r.Decision != nil && !r.Decide:
		return r, fmt.Errorf("a decision, and nothing was to be decided")
	}
	return r, nil
}

// Replay makes the recorded calls on a new engine and returns its decisions. The same trace and configuration always
// give the same decisions, byte for byte.
func Replay(cfg Config, records []Record) []Decision {
	e := New(cfg)
	var out []Decision
	for _, r := range records {
		if r.Begin != nil {
			e = New(r.Begin.Config)
		}
		if d := e.call(r); d != nil {
			out = append(out, *d)
		}
	}
	return out
}

// call makes a recorded call. It returns nil if that was not Decide.
func (e *Engine) call(r Record) *Decision {
	switch {
	case r.Event != nil:
		e.Observe(r.At, *r.Event)
	case r.Replace != nil:
		e.Replace(r.At, *r.Replace)
	case r.Restore != nil:
		e.Restore(r.At, *r.Restore)
	case r.Decide:
		return new(e.Decide(r.At))
	}
	return nil
}

// Checked is how the decisions of a trace compare with those of a replay.
type Checked struct {
	Calls     int
	Restarts  int            // how many whole worlds were taken in
	Decisions int            // how many had a recorded answer
	Readings  []CheckedProbe // the probe results that state a limit, in order
	First     *Difference    // the first decision that differs; nil: all are the same, byte for byte
}

// CheckedProbe is a probe result, and what the ledger knew of its own charges then.
type CheckedProbe struct {
	Account core.AccountID
	quota.Observation
	Spent core.Units // all charges seen so far
	Open  bool       // there may be more that were not seen yet
}

// Difference is a decision that the replay made otherwise.
type Difference struct {
	Decision int // counts from 1
	At       time.Time
	// Recorded and Replayed are the two decisions as JSON.
	Recorded, Replayed []byte
}

// Check replays a trace and compares the decisions, up to the first difference. Later ones only follow from it.
func Check(records []Record) (Checked, error) {
	var c Checked
	var e *Engine
	for _, r := range records {
		switch {
		case r.Begin != nil:
			e = New(r.Begin.Config)
			continue
		case r.End != "":
			continue
		case e == nil:
			return c, fmt.Errorf("replaying: the trace does not say what the engine was made of")
		}
		c.Calls++
		if r.Replace != nil {
			c.Restarts++
		}
		d := e.call(r)
		if r.Event != nil && r.Event.ProbeResult != nil {
			reading := r.Event.ProbeResult
			if a := e.cluster.accounts[reading.Account]; a != nil && reading.Header.HasLimit && reading.Header.HasRemaining {
				spent, open := a.ledger.Spent()
				c.Readings = append(c.Readings, CheckedProbe{Account: reading.Account, Observation: reading.Observation, Spent: spent, Open: open})
			}
		}
		if d == nil || r.Decision == nil {
			continue
		}
		c.Decisions++
		again, err := json.Marshal(d)
		if err != nil {
			return c, fmt.Errorf("encoding a decision: %w", err)
		}
		if !bytes.Equal(again, r.Decision) {
			c.First = &Difference{Decision: c.Decisions, At: r.At, Recorded: r.Decision, Replayed: again}
			return c, nil
		}
	}
	return c, nil
}
