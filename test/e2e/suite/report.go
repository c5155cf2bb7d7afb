package suite

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// A Report collects the figures of a case. It is safe for concurrent use. The zero value is empty.
type Report struct {
	mu     sync.Mutex
	notes  []string
	missed error
}

// Miss records that a measurement, such as a time or a ratio of two runs, is outside its bound. The case goes on, and fails in the end
// unless it has [Case.ToleratesMisses]. A nil error records nothing.
func (r *Report) Miss(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.missed = errors.Join(r.missed, err)
}

func (r *Report) misses() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.missed
}

// Note adds key=value to the result line of the case.
func (r *Report) Note(key string, value any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.notes = append(r.notes, fmt.Sprintf("%s=%v", key, value))
}

// String returns the notes in their order.
func (r *Report) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.notes, " ")
}

// A Result says how a case ended.
type Result struct {
	Case    string
	Err     error
	Skipped bool
	NotRun  bool // see [Case.Lacks]
	Took    time.Duration
	Notes   string
	Alone   string // see [Group.Alone]
	// Tolerated has the missed bounds that did not fail the case.
	Tolerated error
	// Evidence helps to understand a failure.
	Evidence string
}

// String returns one line, followed by any missed bounds, and for a failure by the errors and the evidence.
func (r Result) String() string {
	verdict := "ok"
	switch {
	case r.Skipped:
		verdict = "skipped"
	case r.NotRun:
		verdict = "not run"
	case r.Err != nil:
		verdict = "FAILED"
	}
	line := strings.TrimRight(fmt.Sprintf("%-8s %-36s %6.1fs  %s", verdict, r.Case, r.Took.Seconds(), r.Notes), " ")
	if r.Tolerated != nil {
		line += "\n" + indent("only a benchmark would fail for this:\n"+r.Tolerated.Error())
	}
	if r.Err == nil {
		return line
	}
	line += "\n" + indent(r.Err.Error())
	if r.Evidence != "" {
		line += "\n" + indent(r.Evidence)
	}
	return line
}

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n    ")
}

type Summary struct {
	Suite                   string
	Passed, Failed, Skipped int
	NotRun                  int
	Took                    time.Duration
	Results                 []Result
	failed                  []string
}

func (s *Summary) add(r Result) {
	s.Results = append(s.Results, r)
	switch {
	case r.Skipped:
		s.Skipped++
	case r.NotRun:
		s.NotRun++
	case r.Err != nil:
		s.Failed++
		s.failed = append(s.failed, r.Case)
	default:
		s.Passed++
	}
}

// Part returns the summary of the cases whose names begin with the name of a suite and a slash. Its time is the sum of theirs.
func (s Summary) Part(suite string) Summary {
	part := Summary{Suite: suite}
	for _, r := range s.Results {
		if strings.HasPrefix(r.Case, suite+"/") {
			part.add(r)
			part.Took += r.Took
		}
	}
	return part
}

// Timings returns those of the cases that passed. A case that failed has often just waited for its time limit.
func (s Summary) Timings() Timings {
	timings := Timings{}
	for _, r := range s.Results {
		if r.Err == nil && !r.Skipped && !r.NotRun {
			timings[r.Case] = Timing{Took: r.Took, Alone: r.Alone}
		}
	}
	return timings
}

// String returns the last line of a run.
func (s Summary) String() string {
	line := fmt.Sprintf("e2e suite=%s passed=%d failed=%d skipped=%d seconds=%.0f", s.Suite, s.Passed, s.Failed, s.Skipped, s.Took.Seconds())
	if s.NotRun > 0 {
		line += fmt.Sprintf(" not_run=%d", s.NotRun)
	}
	return line
}

// Err returns an error if a case failed, a case was skipped, or none was run.
func (s Summary) Err() error {
	switch {
	case s.Failed > 0:
		return fmt.Errorf("%d cases failed: %s", s.Failed, strings.Join(s.failed, ", "))
	case s.Skipped > 0:
		return fmt.Errorf("%d cases were skipped", s.Skipped)
	case s.Passed == 0:
		return errors.New("no case was run")
	}
	return nil
}
