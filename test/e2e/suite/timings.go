package suite

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// A Timing is how long a case took, and why it ran alone if it did.
type Timing struct {
	Took  time.Duration
	Alone string
}

// Timings has the timing of each case, by name.
type Timings map[string]Timing

const timingsHeading = "CASE\tTOOK\tRUNS ALONE BECAUSE"

// ParseTimings reads what [Timings.String] writes.
func ParseTimings(text string) (Timings, error) {
	timings := Timings{}
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if i == 0 || len(fields) == 0 {
			continue
		}
		if len(fields) == 1 {
			return nil, fmt.Errorf("line %d: the case %s has no duration", i+1, fields[0])
		}
		took, err := time.ParseDuration(fields[1])
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		timings[fields[0]] = Timing{Took: took, Alone: strings.Join(fields[2:], " ")}
	}
	return timings, nil
}

// expected returns how long a case will take. For a new case, it assumes a minute.
func (t Timings) expected(name string) time.Duration {
	return cmp.Or(t[name].Took, time.Minute)
}

// String returns a table of all cases, by name.
func (t Timings) String() string { return t.table(slices.Sorted(maps.Keys(t))) }

// Slowest returns a table of the n slowest cases.
func (t Timings) Slowest(n int) string {
	names := slices.SortedFunc(maps.Keys(t), func(a, b string) int {
		return cmp.Or(cmp.Compare(t[b].Took, t[a].Took), cmp.Compare(a, b))
	})
	return t.table(names[:min(n, len(names))])
}

func (t Timings) table(names []string) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, timingsHeading)
	for _, name := range names {
		fmt.Fprintf(w, "%s\t%.0fs\t%s\n", name, max(t[name].Took.Seconds(), 1), t[name].Alone)
	}
	_ = w.Flush() // a strings.Builder does not fail
	return regexp.MustCompile(" +\n").ReplaceAllString(text.String(), "\n")
}
