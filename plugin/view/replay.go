package view

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/simulate/report"
)

// Replay is the answer of `simulate replay` for a trace of decisions: whether this version decides the same.
type Replay struct {
	File       string            `json:"file"`
	Recorded   string            `json:"recorded"` // the version that recorded the trace
	Replayed   string            `json:"replayed"` // the version that decided again
	Calls      int               `json:"calls"`    // how many calls the trace has, up to the first difference
	Starts     int               `json:"starts"`   // how many times the controller started and read the whole cluster
	Decisions  int               `json:"decisions"`
	From       time.Time         `json:"from"`
	To         time.Time         `json:"to"`
	Ended      string            `json:"ended,omitempty"`      // why the recording ended; empty if it was still going on
	Limits     []ReplayLimit     `json:"limits,omitempty"`     // the limit of each account, and how the registry seems to count it
	Difference *ReplayDifference `json:"difference,omitempty"` // the first decision that differs; nil if none does
}

// ReplayLimit is what the readings of an account tell about its limit.
type ReplayLimit struct {
	Account       string       `json:"account"`
	Limit         int64        `json:"limit"` // as the last reading said
	WindowSeconds float64      `json:"windowSeconds"`
	Readings      int          `json:"readings"`
	Rules         []ReplayRule `json:"rules,omitempty"` // the ways in which the registry may count, the likeliest first
}

// ReplayRule is a type of limiter, by its name in scenarios, and how likely it is.
type ReplayRule struct {
	Type  string  `json:"type"`
	Share float64 `json:"share"`
}

// ReplayDifference is a decision that differs from the recorded one.
type ReplayDifference struct {
	Decision int       `json:"decision"` // its number, from 1
	At       time.Time `json:"at"`
	Byte     int       `json:"byte"` // the position of the first difference
	Recorded string    `json:"recorded"`
	Replayed string    `json:"replayed"`
}

// Prediction is the answer of `simulate replay` for a recorded run: how near the simulation came.
type Prediction struct {
	File         string          `json:"file"`
	Recorded     string          `json:"recorded,omitempty"` // the version of Pace that recorded the run
	Cluster      string          `json:"cluster,omitempty"`  // the version of the API server
	Scenario     string          `json:"scenario"`
	Policy       string          `json:"policy"`
	Replications int             `json:"replications"`
	Seed         uint64          `json:"seed"`
	Pods         int             `json:"pods"`
	Rows         []PredictionRow `json:"rows"`
}

// PredictionRow compares one figure. A value is null if only a registry could tell it.
type PredictionRow struct {
	Metric    string   `json:"metric"`
	Actual    *float64 `json:"actual"`
	Predicted *float64 `json:"predicted"` // the median of all replications; Min and Max are the extremes
	Min       *float64 `json:"min"`
	Max       *float64 `json:"max"`
	Error     *float64 `json:"error"`  // Predicted less Actual
	Within    bool     `json:"within"` // Actual is between Min and Max
}

// ReplayPage shows whether all decisions are the same, and where the first one differs.
func ReplayPage(w io.Writer, r Replay, st Style) error {
	p := page{style: st}
	switch d := r.Difference; {
	case r.Decisions == 0:
		p.field("nothing", "%s", painted{"the trace contains no decision to compare", warn})
	case d == nil:
		p.field("same", "%s of %s, replayed by %s: %s", prose.Plural(r.Decisions, "decision"), r.Recorded, r.Replayed, painted{"byte for byte", good})
	default:
		p.field("differs", "%s", painted{fmt.Sprintf("decision %d, made at %s, from byte %d on", d.Decision, d.At.In(st.zone()).Format(time.RFC3339Nano), d.Byte), bad})
		p.field("recorded", "%s", excerpt(d.Recorded, d.Byte))
		p.field("replayed", "%s", excerpt(d.Replayed, d.Byte))
	}
	p.field("trace", "%s, %s - %s: %s, %s", r.File, st.clock(r.From), st.clock(r.To), prose.Plural(r.Calls, "call"), prose.Plural(r.Starts, "start"))
	for _, l := range r.Limits {
		rules, counted := []string{}, ", which is too few to identify the type of rate limiter"
		for _, rule := range l.Rules {
			if rule.Share >= 0.01 { // unlikely rules are left out
				rules = append(rules, fmt.Sprintf("%s %.0f %%", rule.Type, 100*rule.Share))
			}
		}
		if len(rules) > 0 {
			counted = ", likely type " + strings.Join(rules, ", or ")
		}
		p.field("limit", "%s: %d per %s in %s%s", l.Account, l.Limit, seconds(l.WindowSeconds), prose.Plural(l.Readings, "probe result"), counted)
	}
	p.optional("ended", when(r.Ended != "", r.Ended+"; later events are not in the trace"))
	p.optional("versions", when(r.Recorded != r.Replayed, "another version of Pace recorded this trace, so a different decision does not necessarily indicate a bug"), warn)
	return p.flush(w)
}

// excerpt returns the text around an offset.
func excerpt(text string, offset int) string {
	from, to := max(offset-60, 0), min(offset+120, len(text))
	if from >= to {
		return "(ends before)"
	}
	return when(from > 0, "...") + text[from:to] + when(to < len(text), "...")
}

// PredictionTable compares what was predicted with what happened.
func PredictionTable(w io.Writer, m Prediction, st Style) error {
	p, times := page{style: st}, cmp.Or(when(m.Replications != 1, fmt.Sprintf("%d times", m.Replications)), "once")
	p.line("%s: %s, simulated %s with policy %q from scenario %q", m.File, prose.Plural(m.Pods, "pod"), times, m.Policy, m.Scenario)
	p.blank()
	t := table{heads: []string{"FIGURE", ">WAS", ">PREDICTED", ">LEAST", ">MOST", ">ERROR", "WITHIN"}}
	for _, r := range m.Rows {
		within := choose([]phrase{{r.Actual == nil || r.Min == nil || r.Max == nil, "-", faint}, {r.Within, "yes", good}, {true, "no", warn}})
		t.row(r.Metric, r.figure(r.Actual), r.figure(r.Predicted), r.figure(r.Min), r.figure(r.Max), r.errorText(), within)
	}
	p.table(t)
	p.line("%s", painted{"PREDICTED is the median of all runs. A dash means that the value is unknown: only the registry knows how much quota was used and how many 429 responses it sent.", faint})
	return p.flush(w)
}

func (r PredictionRow) inSeconds() bool { return strings.Contains(r.Metric, "Seconds") }

// figure returns a value, with its unit if it is a time.
func (r PredictionRow) figure(v *float64) string {
	switch {
	case v == nil:
		return "-"
	case r.inSeconds():
		return fmt.Sprintf("%.1fs", *v)
	}
	return report.Grouped(int64(math.Round(*v)))
}

// errorText returns the error, also in percent of the actual value: "+2.0s +13%".
func (r PredictionRow) errorText() string {
	switch {
	case r.Error == nil:
		return "-"
	case *r.Error == 0:
		return "0"
	}
	text := fmt.Sprintf("%+.0f", *r.Error)
	if r.inSeconds() {
		text = fmt.Sprintf("%+.1fs", *r.Error)
	}
	if *r.Actual != 0 {
		text += fmt.Sprintf(" %+.0f%%", 100**r.Error / *r.Actual)
	}
	return text
}
