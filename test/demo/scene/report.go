package scene

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/pullpace/pace/simulate/report"
)

// Outcome is the result of one rollout of all workloads.
type Outcome struct {
	// Took is the time from the first change of an image until all pods were Ready.
	Took time.Duration
	// Pulls is what the registry charged. Refused counts its 429s.
	Pulls   int64
	Refused int
	// Spread is the time from the first charged pull to the last.
	Spread time.Duration
	// Nodes is how many nodes each workload runs on at the end.
	Nodes map[string]int
	// FullestNode is the largest share of each workload's pods on one node.
	FullestNode map[string]float64
	// Lost is the result of the loss of a node after the rollout.
	Lost Loss
}

// Loss is how the workloads recovered from the loss of a node while no pull was left.
type Loss struct {
	// Took is the time from the loss until all pods were Ready again.
	Took time.Duration
	// Refused counts the 429s meanwhile.
	Refused int
}

// Played holds the results without Pace and with it.
type Played struct{ Alone, Paced Outcome }

// Faster returns how many times sooner all pods were ready with Pace.
func (p Played) Faster() float64 {
	if p.Paced.Took <= 0 {
		return 0
	}
	return p.Alone.Took.Seconds() / p.Paced.Took.Seconds()
}

// promised is the least value of Faster that Pace promises if pods without it meet the limit.
const promised = 3

// lossMargin is how much later the pods of a lost node may be ready with Pace. Left alone every node has their image.
const lossMargin = 15 * time.Second

// Verdict returns an error if Pace did not keep its promises.
func (p Played) Verdict() error {
	var errs []error
	if refused := p.Paced.Refused + p.Paced.Lost.Refused; refused > 0 {
		errs = append(errs, fmt.Errorf("with Pace the registry throttled %d requests, want 0", refused))
	}
	if p.Alone.Refused > 0 && p.Faster() < promised {
		errs = append(errs, fmt.Errorf("with Pace all pods were ready %.1f times as fast, want %d at least", p.Faster(), promised))
	}
	if later := p.Paced.Lost.Took - p.Alone.Lost.Took; later > lossMargin {
		errs = append(errs, fmt.Errorf("with Pace the pods of the lost node were ready %s later, want %s at most", later.Round(time.Second), lossMargin))
	}
	if share := p.Paced.share(); share > max(0.5, p.Alone.share()) {
		errs = append(errs, fmt.Errorf("with Pace one node had %s of a service, want half at most", percent(share)))
	}
	return errors.Join(errs...)
}

// Column is a result and the name of where it was played.
type Column struct {
	Name string
	Played
}

// Table prints the results side by side.
func Table(w io.Writer, columns ...Column) error {
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	t := newTable(w, names)
	row := func(name string, cells func(Column) (alone, paced string)) {
		fmt.Fprint(t, name)
		for _, c := range columns {
			alone, paced := cells(c)
			fmt.Fprintf(t, "\t%s\t%s", alone, paced)
		}
		fmt.Fprintln(t)
	}
	row("all pods ready after", func(c Column) (string, string) { return span(c.Alone.Took), span(c.Paced.Took) })
	row("pulls", func(c Column) (string, string) {
		return strconv.FormatInt(c.Alone.Pulls, 10), strconv.FormatInt(c.Paced.Pulls, 10)
	})
	row("throttled (429)", func(c Column) (string, string) { return strconv.Itoa(c.Alone.Refused), strconv.Itoa(c.Paced.Refused) })
	row("nodes a service runs on", func(c Column) (string, string) { return c.Alone.nodes(), c.Paced.nodes() })
	row("share of the fullest node", func(c Column) (string, string) { return percent(c.Alone.share()), percent(c.Paced.share()) })
	row("a node is lost: ready after", func(c Column) (string, string) { return span(c.Alone.Lost.Took), span(c.Paced.Lost.Took) })
	row("throttled meanwhile", func(c Column) (string, string) {
		return strconv.Itoa(c.Alone.Lost.Refused), strconv.Itoa(c.Paced.Lost.Refused)
	})
	return t.Flush()
}

// newTable begins a table that has, for each name, a column without Pace and one with it.
func newTable(w io.Writer, names []string) *tabwriter.Writer {
	t := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	fmt.Fprintln(t, "\t"+strings.Join(names, "\t\t"))
	fmt.Fprintln(t, strings.Repeat("\twithout Pace\twith Pace", len(names)))
	return t
}

// nodes returns how many nodes a workload runs on, or the range if they differ.
func (o Outcome) nodes() string {
	all := slices.Sorted(maps.Values(o.Nodes))
	switch {
	case len(all) == 0:
		return "-"
	case all[0] == all[len(all)-1]:
		return strconv.Itoa(all[0])
	}
	return fmt.Sprintf("%d to %d", all[0], all[len(all)-1])
}

// share returns the largest part of a workload that is on one node. 0 means unknown.
func (o Outcome) share() float64 {
	return slices.Max(append(slices.Collect(maps.Values(o.FullestNode)), 0))
}

func percent(share float64) string {
	if share == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

func span(d time.Duration) string {
	s := d.Seconds()
	return report.Span(&s)
}

// bound returns the shortest possible time between the first and the last of so many pulls, with a
// rolling limit that is unused at first: (ceil(pulls/limit)-1) windows.
func (s *Scene) bound(pulls int64) time.Duration {
	if pulls == 0 || s.Limit == 0 {
		return 0
	}
	return time.Duration((pulls+s.Limit-1)/s.Limit-1) * s.Window
}

// Line returns the result for programs, as key=value.
func (s *Scene) Line(simulated, real Played) string {
	bound := s.bound(real.Paced.Pulls)
	ratio := 0.0
	if bound > 0 {
		ratio = real.Paced.Spread.Seconds() / bound.Seconds()
	}
	return fmt.Sprintf("demo nodes=%d pods=%d pulls=%d limit=%d window_s=%.0f unpaced_429=%d unpaced_s=%.0f paced_429=%d paced_s=%.0f bound_s=%.0f ratio=%.3f",
		s.Nodes, s.Pods(), real.Alone.Pulls, s.Limit, s.Window.Seconds(),
		real.Alone.Refused, real.Alone.Took.Seconds(), real.Paced.Refused, real.Paced.Took.Seconds(), bound.Seconds(), ratio) +
		fmt.Sprintf(" paced_pulls=%d faster=%.1f simulated_unpaced_429=%d simulated_unpaced_s=%.0f simulated_paced_429=%d simulated_paced_s=%.0f simulated_pulls=%d simulated_paced_pulls=%d simulated_faster=%.1f",
			real.Paced.Pulls, real.Faster(), simulated.Alone.Refused, simulated.Alone.Took.Seconds(), simulated.Paced.Refused,
			simulated.Paced.Took.Seconds(), simulated.Alone.Pulls, simulated.Paced.Pulls, simulated.Faster()) +
		real.lost("") + simulated.lost("simulated_")
}

// lost returns the part of the line about the loss of a node.
func (p Played) lost(prefix string) string {
	var text strings.Builder
	for _, side := range []struct {
		name string
		Outcome
	}{{"unpaced", p.Alone}, {"paced", p.Paced}} {
		name := prefix + side.name
		fmt.Fprintf(&text, " %s_fullest_node=%.3f %s_lost_node_429=%d %s_lost_node_s=%.0f",
			name, side.share(), name, side.Lost.Refused, name, side.Lost.Took.Seconds())
	}
	return text.String()
}
