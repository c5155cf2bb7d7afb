// Package search runs a scenario with different values: on a grid, or until it finds the smallest or the largest value that
// meets a goal.
//
// The package knows no scenario and runs none. The caller gives it a function that turns a value into figures, with the
// same random numbers each time.
package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pullpace/pace/simulate/report"
)

// Try is the result for one value.
type Try struct {
	// Value is written as in the scenario.
	Value string `json:"value"`
	// Actual is the figure of replication 0, or null if there is none.
	Actual *float64 `json:"actual"`
	// Met means that every replication met the goal.
	Met bool `json:"met"`
}

// Solution is the result of a search.
type Solution struct {
	// Answer is the smallest value that met the goal, or empty if none did.
	Answer string `json:"answer,omitempty"`
	// Largest means that a larger value is worse. Answer is then the largest value that met the goal, and Monotone and Odd are the reverse.
	Largest bool `json:"largest,omitempty"`
	// Most is the largest value of the search, for the message that there is no answer.
	Most string `json:"most"`
	// Tried has all values that were tried, ascending.
	Tried []Try `json:"tried"`
	// Monotone means that all values below the answer missed the goal, and all from the answer on met it. If it is
	// false, a smaller value may do.
	Monotone bool `json:"monotone"`
	// Odd has two values if Monotone is false: the first met the goal, and the second, larger one missed it.
	Odd []string `json:"odd,omitempty"`
}

// Space has the values to search: multiples of a step, with a unit.
type Space struct {
	from, to int64 // in steps
	// usual is up to where values are tried to learn whether a larger one is worse, if that is less than to. A search without a
	// range would otherwise simulate a thousand times the scenario.
	usual int64
	step  float64
	unit  string
}

var quantity = regexp.MustCompile(`^\s*([0-9]+(?:\.[0-9]+)?)([A-Za-z%]+|/[0-9]*[a-z]+)?\s*$`)

// maxSteps limits a space, so that a search needs some tens of runs at most.
const maxSteps = 1 << 40

// NewSpace reads a range such as "1..5000" or "0.5/s..20/s". The step is 1, or 0.01 for rates, unless step says
// otherwise.
func NewSpace(within string, step float64) (Space, error) {
	r, err := parseRange(within)
	if err != nil {
		return Space{}, err
	}
	if r.n != 0 {
		return Space{}, fmt.Errorf("range %q is searched by bisection, so omit the count", within)
	}
	if r.whole {
		step = cmp.Or(step, 1)
	}
	step = cmp.Or(step, 0.01)
	s := Space{step: step, unit: r.unit}
	if !(step > 0) || r.to/step > maxSteps {
		return s, fmt.Errorf("range %q has more steps of %v than can be searched", within, step)
	}
	s.from, s.to = int64(math.Ceil(r.from/step-1e-9)), int64(math.Floor(r.to/step+1e-9))
	if s.to < s.from {
		return s, fmt.Errorf("range %q contains no multiple of %v", within, step)
	}
	return s, nil
}

// Around returns the space for a search without a range: from 1, or 0.01 for rates, to a thousand times the current
// value.
func Around(now string, step float64) (Space, error) {
	m := quantity.FindStringSubmatch(now)
	if m == nil {
		if now == "" {
			return Space{}, errors.New("the scenario has no value there; specify a range with --within 1..5000")
		}
		return Space{}, fmt.Errorf("the scenario has %q there, which is not a number; specify a range with --within 1..5000", now)
	}
	v, _ := strconv.ParseFloat(m[1], 64) // a number with too many digits fails in NewSpace
	first := "1"
	if strings.HasPrefix(m[2], "/") {
		first = "0.01"
	}
	top := strconv.FormatFloat(math.Max(math.Ceil(v*1000), 1000), 'f', -1, 64)
	space, err := NewSpace(first+m[2]+".."+top+m[2], step)
	space.usual = space.to / 250 // four times the current value
	return space, err
}

// value writes a number of steps as in a scenario.
func (s Space) value(steps int64) string {
	_, decimals, _ := strings.Cut(strconv.FormatFloat(s.step, 'f', -1, 64), ".")
	return strconv.FormatFloat(float64(steps)*s.step, 'f', len(decimals), 64) + s.unit
}

// Solve finds the value at which a goal begins or ceases to be met. If small values meet the goal and large ones miss it, that is the
// largest that meets it. Otherwise it is the smallest: Solve doubles the value until the goal is met, and then halves the gap. After that
// it tries some more values. If a larger one misses the goal, the search starts again above it. try runs one value and sets Actual and Met.
func Solve(ctx context.Context, space Space, try func(ctx context.Context, value string) (Try, error)) (Solution, error) {
	s := newSolver(ctx, space, try)
	if s.largerIsWorse() {
		return s.largest()
	}
	for start := space.from; start <= space.to && s.err == nil; {
		best := s.first(start, true)
		s.checkMonotone(best)
		start = 1
		for steps, t := range s.seen {
			if steps > best && !t.Met {
				start = max(start, steps+1)
			}
		}
		if start <= best {
			break
		}
	}
	if s.err != nil {
		return Solution{}, s.err
	}
	return s.solution(), nil
}

// Largest is [Solve] for a field of which a larger value is known to be worse.
func Largest(ctx context.Context, space Space, try func(ctx context.Context, value string) (Try, error)) (Solution, error) {
	return newSolver(ctx, space, try).largest()
}

func newSolver(ctx context.Context, space Space, try func(ctx context.Context, value string) (Try, error)) *solver {
	return &solver{space: space, seen: map[int64]Try{}, stopped: ctx.Err, try: func(value string) (Try, error) { return try(ctx, value) }}
}

// largerIsWorse reports whether the smallest value meets the goal, and a large one misses it.
func (s *solver) largerIsWorse() bool {
	return s.meets(s.space.from) && !s.meets(max(s.space.from, cmp.Or(s.space.usual, s.space.to)))
}

// largest returns the value before the first that misses the goal.
func (s *solver) largest() (Solution, error) {
	s.checkMonotone(s.first(s.space.from, false) - 1)
	if s.err != nil {
		return Solution{}, s.err
	}
	out := Solution{Largest: true, Monotone: true, Most: s.space.value(s.space.to)}
	missed := ""
	for _, steps := range slices.Sorted(maps.Keys(s.seen)) {
		t := s.seen[steps]
		switch {
		case !t.Met:
			missed = cmp.Or(missed, t.Value)
		case missed == "":
			out.Answer = t.Value
		case out.Monotone:
			out.Monotone, out.Odd = false, []string{missed, t.Value}
		}
		out.Tried = append(out.Tried, t)
	}
	return out, nil
}

type solver struct {
	space   Space
	try     func(value string) (Try, error)
	seen    map[int64]Try
	stopped func() error // why the caller has given up, or nil
	err     error        // the first error ends the search
}

// meets reports whether a value meets the goal. It tries each value once.
func (s *solver) meets(steps int64) bool {
	if t, ok := s.seen[steps]; ok || s.err != nil {
		return t.Met || !ok
	}
	value := s.space.value(steps)
	t, err := s.try(value)
	if err != nil {
		s.err = fmt.Errorf("trying %s: %w", value, err)
		return true
	}
	t.Value = value
	s.seen[steps] = t
	return t.Met
}

// first returns the smallest number of steps from start on that meets the goal, or that misses it. If none does, it returns one more than
// the space has.
func (s *solver) first(start int64, met bool) int64 {
	before, found := start-1, start
	for s.meets(found) != met && s.err == nil {
		if found == s.space.to {
			return found + 1
		}
		before, found = found, min(max(found*2, found+1), s.space.to)
	}
	for found-before > 1 {
		if middle := before + (found-before)/2; s.meets(middle) == met {
			found = middle
		} else {
			before = middle
		}
	}
	return found
}

// extraTries is how many more values are tried on each side of an answer: below it at equal distances, above it by
// doubling.
const extraTries = 3

func (s *solver) checkMonotone(best int64) {
	if s.err != nil {
		return
	}
	below := best - s.space.from
	for i := int64(1); i <= extraTries; i++ {
		for _, steps := range []int64{s.space.from + below*i/(extraTries+1), max(best, 1) << i} {
			if steps >= s.space.from && steps <= s.space.to {
				s.meets(steps)
			}
			if s.stopped() == nil {
				s.err = nil // the scenario may not allow so large a value, and the answer stands without it
			}
		}
	}
}

// solution returns the result of all tries. The answer is the first value from which on all tries met the goal.
func (s *solver) solution() Solution {
	out := Solution{Monotone: true, Most: s.space.value(s.space.to)}
	for i, steps := range slices.Sorted(maps.Keys(s.seen)) {
		t := s.seen[steps]
		if t.Met {
			out.Answer = cmp.Or(out.Answer, t.Value)
		} else if out.Answer != "" {
			out.Answer, out.Monotone, out.Odd = "", false, []string{out.Tried[i-1].Value, t.Value}
		}
		out.Tried = append(out.Tried, t)
	}
	return out
}

// Of turns the result of a scenario with one goal into a Try.
func Of(r report.Result) (Try, error) {
	if len(r.Goals) != 1 {
		return Try{}, fmt.Errorf("the result has %d goals, want one", len(r.Goals))
	}
	return Try{Actual: r.Goals[0].Actual, Met: r.Goals[0].Met}, nil
}

// maxValues limits one axis of a grid, maxPoints the whole grid.
const (
	maxValues = 1000
	maxPoints = 10_000
)

// ranged matches FROM..TO [log|lin] N. The unit is at both ends, or only at the second one.
var ranged = regexp.MustCompile(`^\s*([0-9]+(?:\.[0-9]+)?)([A-Za-z%]+|/[0-9]*[a-z]+)?\.\.([0-9]+(?:\.[0-9]+)?)([A-Za-z%]+|/[0-9]*[a-z]+)?(?:\s+(log|lin)\s+([0-9]+))?\s*$`)

// Values reads the values of a parameter: "a,b,c", or a range. "50..5000 log 20" has 20 values with equal ratios,
// "0..100 lin 5" has 5 with equal distances. Between whole numbers all values are whole.
func Values(text string) ([]string, error) {
	if !strings.Contains(text, "..") {
		parts := strings.Split(text, ",")
		for i := range parts {
			if parts[i] = strings.TrimSpace(parts[i]); parts[i] == "" {
				return nil, fmt.Errorf("values %q contain an empty value", text)
			}
		}
		if len(parts) > maxValues {
			return nil, fmt.Errorf("%d values are given, want at most %d", len(parts), maxValues)
		}
		return parts, nil
	}
	r, err := parseRange(text)
	if err != nil {
		return nil, err
	}
	if r.n == 0 {
		return nil, fmt.Errorf("range %q lacks a count: want %s log 20 or %s lin 20", text, text, text)
	}
	var out []string
	for i := range r.n {
		part := float64(i) / float64(max(r.n-1, 1))
		v := r.from + (r.to-r.from)*part
		if r.log {
			v = r.from * math.Pow(r.to/r.from, part)
		}
		out = append(out, r.print(v))
	}
	return slices.Compact(out), nil
}

type span struct {
	from, to float64
	unit     string
	whole    bool
	log      bool
	n        int
}

func parseRange(text string) (span, error) {
	m := ranged.FindStringSubmatch(text)
	if m == nil {
		return span{}, fmt.Errorf("range %q is not like 50..5000 log 20", text)
	}
	from, err1 := strconv.ParseFloat(m[1], 64)
	to, err2 := strconv.ParseFloat(m[3], 64)
	r := span{from: from, to: to, unit: m[4], log: m[5] == "log"}
	switch {
	case err1 != nil || err2 != nil:
		return r, fmt.Errorf("range %q has a bound that is not a number", text)
	case m[2] != "" && m[2] != m[4]:
		return r, fmt.Errorf("range %q has bounds with different units", text)
	case to < from:
		return r, fmt.Errorf("range %q is descending", text)
	case r.log && from == 0:
		return r, fmt.Errorf("range %q begins at 0, which a logarithmic scale cannot: use lin", text)
	}
	if m[6] != "" {
		n, err := strconv.Atoi(m[6])
		if err != nil || n < 1 || n > maxValues {
			return r, fmt.Errorf("range %q wants %s values: 1 to %d are possible", text, m[6], maxValues)
		}
		r.n = n
	}
	isRateOrPercent := strings.Contains(r.unit, "/") || r.unit == "%"
	r.whole = !isRateOrPercent && from == math.Trunc(from) && to == math.Trunc(to)
	return r, nil
}

// print writes a value of the range, as a whole number or with four digits.
func (r span) print(v float64) string {
	if r.whole {
		return strconv.FormatFloat(math.Round(v), 'f', -1, 64) + r.unit
	}
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 4, 64), 64)
	return strconv.FormatFloat(v, 'f', -1, 64) + r.unit
}

// Grid returns all combinations of the values on some axes. The last axis changes first.
func Grid(axes [][]string) ([][]string, error) {
	points := [][]string{{}}
	for _, values := range axes {
		if len(points)*len(values) > maxPoints {
			return nil, fmt.Errorf("the grid has more than %d points", maxPoints)
		}
		var longer [][]string
		for _, point := range points {
			for _, value := range values {
				longer = append(longer, append(slices.Clone(point), value))
			}
		}
		points = longer
	}
	return points, nil
}

// stated matches METRIC OP VALUE.
var stated = regexp.MustCompile(`^\s*([A-Za-z0-9.]+)\s*(==|!=|<=|>=|<|>)\s*(\S+)\s*$`)

// Goal reads a goal such as "podReadySeconds.p95 <= 20m". The value is a number, or a duration if the metric is in
// seconds.
func Goal(text string) (report.Goal, error) {
	m := stated.FindStringSubmatch(text)
	if m == nil {
		return report.Goal{}, fmt.Errorf("goal %q is not like 'podReadySeconds.p95 <= 20m'", text)
	}
	metric, err := report.MetricOf(m[1])
	if err != nil {
		return report.Goal{}, err
	}
	value, err := strconv.ParseFloat(m[3], 64)
	if err != nil && metric.Seconds() {
		var d time.Duration
		d, err = time.ParseDuration(m[3])
		value = d.Seconds()
	}
	if err != nil || value != value {
		return report.Goal{}, fmt.Errorf("goal %q compares with %q: want a number, or a duration such as 20m for a metric of seconds", text, m[3])
	}
	if err := metric.CheckValue(value); err != nil {
		return report.Goal{}, fmt.Errorf("the value of goal %q %w", text, err)
	}
	return report.Goal{Metric: m[1], Op: m[2], Value: value}, nil
}
