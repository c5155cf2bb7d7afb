package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Metric is a figure of a policy that goals and searches can use.
type Metric struct {
	// Name is the path of the figure in the JSON of [Policy].
	Name string
	// Unit is what the figure counts.
	Unit   string
	figure func(Policy) *float64
}

// Of returns the figure of a policy, or nil if there is none.
func (m Metric) Of(p Policy) *float64 { return m.figure(p) }

// Seconds reports whether the figure is a time. Goals may then use durations.
func (m Metric) Seconds() bool { return m.Unit == "s" }

const fractionOfPods = "a fraction of a workload's pods"

// CheckValue rejects a value of a goal that is on another scale than the metric, such as 50 for a half. No result could
// change the outcome of that goal.
func (m Metric) CheckValue(value float64) error {
	if m.Unit == fractionOfPods && (value < 0 || value > 1) {
		return fmt.Errorf("is %g, but %s is a fraction from 0 to 1: write 0.5 for 50%%", value, m.Name)
	}
	return nil
}

// Metrics returns all metrics.
func Metrics() []Metric {
	return []Metric{
		{"makespanSeconds", "s", func(p Policy) *float64 { return p.MakespanSeconds }},
		{"nodesReadySeconds", "s", func(p Policy) *float64 { return p.NodesReadySeconds }},
		{"firstPullStartSeconds", "s", func(p Policy) *float64 { return p.FirstPullStartSeconds }},
		{"lastPullStartSeconds", "s", func(p Policy) *float64 { return p.LastPullStartSeconds }},
		{"podReadySeconds.p50", "s", func(p Policy) *float64 { return p.PodReadySeconds.P50 }},
		{"podReadySeconds.p90", "s", func(p Policy) *float64 { return p.PodReadySeconds.P90 }},
		{"podReadySeconds.p95", "s", func(p Policy) *float64 { return p.PodReadySeconds.P95 }},
		{"podReadySeconds.p99", "s", func(p Policy) *float64 { return p.PodReadySeconds.P99 }},
		{"podReadySeconds.max", "s", func(p Policy) *float64 { return p.PodReadySeconds.Max }},
		{"podReadySeconds.mean", "s", func(p Policy) *float64 { return p.PodReadySeconds.Mean }},
		{"halfReadySeconds", "s", func(p Policy) *float64 { return p.HalfReadySeconds }},
		{"pulls", "pulls", func(p Policy) *float64 { return new(float64(p.Pulls)) }},
		{"unitsCharged", "units", func(p Policy) *float64 { return new(float64(p.UnitsCharged)) }},
		{"throttled", "answers", func(p Policy) *float64 { return new(float64(p.Throttled)) }},
		{"throttledAttempts", "attempts", func(p Policy) *float64 { return new(float64(p.ThrottledAttempts)) }},
		{"foreignThrottled", "units", func(p Policy) *float64 { return new(float64(p.ForeignThrottled)) }},
		{"kubeletRefusedPods", "pods", func(p Policy) *float64 { return new(float64(p.KubeletRefusedPods)) }},
		{"restarts", "pods", func(p Policy) *float64 { return new(float64(p.Restarts)) }},
		{"evictions", "pods", func(p Policy) *float64 { return new(float64(p.Evictions)) }},
		{"concentration", fractionOfPods, func(p Policy) *float64 { return &p.Concentration }},
		{"crowdedSeconds", "s", func(p Policy) *float64 { return &p.CrowdedSeconds }},
		{"unfinishedPods", "pods", func(p Policy) *float64 { return new(float64(p.UnfinishedPods)) }},
		{"heldNeverCharged", "pods", func(p Policy) *float64 { return new(float64(p.HeldNeverCharged)) }},
		{"idleNodeHours", "node hours", func(p Policy) *float64 { return &p.IdleNodeHours }},
		{"bound.seconds", "s", func(p Policy) *float64 { return p.Bound.Seconds }},
		{"bound.withReserveSeconds", "s", func(p Policy) *float64 { return p.Bound.WithReserveSeconds }},
		{"ratioToBound", "", func(p Policy) *float64 { return p.RatioToBound }},
		{"events", "events", func(p Policy) *float64 { return new(float64(p.Events)) }},
	}
}

// MetricOf returns the metric with a name.
func MetricOf(name string) (Metric, error) {
	var names []string
	for _, m := range Metrics() {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	return Metric{}, fmt.Errorf("unknown metric %q: want one of %s", name, strings.Join(names, ", "))
}

// Ops returns the comparisons that goals can use.
func Ops() []string { return []string{"==", "!=", "<", "<=", ">", ">="} }

// holds compares a figure with a value. It returns false if there is no figure.
func holds(actual *float64, op string, value float64) bool {
	if actual == nil {
		return false
	}
	// comparisons that are true if the figure is below, equal to or above the value
	satisfied := [3][]string{{"<", "<=", "!="}, {"==", "<=", ">="}, {">", ">=", "!="}}
	return slices.Contains(satisfied[1+cmp.Compare(*actual, value)], op)
}

// Check compares a goal with all replications of its policy.
func (g Goal) Check(replications []Policy) (Goal, error) {
	m, err := MetricOf(g.Metric)
	if err != nil {
		return g, err
	}
	if !slices.Contains(Ops(), g.Op) {
		return g, fmt.Errorf("unknown comparison %q: want one of %s", g.Op, strings.Join(Ops(), " "))
	}
	for _, p := range slices.Backward(replications) { // so that the figure of replication 0 stays
		g.Actual = m.Of(p)
		if !holds(g.Actual, g.Op, g.Value) {
			g.MissedIn++
		}
	}
	g.Met = g.MissedIn == 0 && len(replications) > 0
	return g, nil
}

// Over returns the figures of the first replication. If there are more, it adds how far they differ.
func Over(replications []Policy) Policy {
	p := replications[0]
	if len(replications) == 1 {
		return p
	}
	p.Spread = make(map[string]Spread, len(Metrics()))
	for _, m := range Metrics() {
		p.Spread[m.Name] = spread(m, replications)
	}
	return p
}

// spread returns the median and the range of a metric. A missing value counts as larger than any number.
func spread(m Metric, replications []Policy) Spread {
	values, never := make([]*float64, len(replications)), math.Inf(1)
	for i, p := range replications {
		values[i] = m.Of(p)
	}
	slices.SortFunc(values, func(a, b *float64) int { return cmp.Compare(*cmp.Or(a, &never), *cmp.Or(b, &never)) })
	return Spread{P50: values[rank(len(values), 0.5)], Min: values[0], Max: values[len(values)-1]}
}

// Span writes seconds with the two largest units: 0.42s, 12.3s, 3m20s, 4h05m, 2d03h. Without a value it returns "never".
func Span(seconds *float64) string {
	if seconds == nil {
		return "never"
	}
	s := *seconds
	switch {
	case s == 0:
		return "0s"
	case s < 9.995:
		return strconv.FormatFloat(s, 'f', 2, 64) + "s"
	case s < 59.95:
		return strconv.FormatFloat(s, 'f', 1, 64) + "s"
	}
	d := time.Duration(s * float64(time.Second)).Round(time.Second)
	switch {
	case d < time.Hour:
		return fmt.Sprintf("%dm%02ds", d/time.Minute, d%time.Minute/time.Second)
	case d < 24*time.Hour:
		return fmt.Sprintf("%dh%02dm", d/time.Hour, d%time.Hour/time.Minute)
	}
	return fmt.Sprintf("%dd%02dh", d/(24*time.Hour), d%(24*time.Hour)/time.Hour)
}

// Grouped writes a count with commas between thousands.
func Grouped(n int64) string {
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Figure writes a value of a metric: times like Span, others as numbers.
func (m Metric) Figure(v *float64) string {
	switch {
	case m.Seconds():
		return Span(v)
	case v != nil && *v == float64(int64(*v)):
		return Grouped(int64(*v))
	}
	return ratio(v)
}

// ratio writes a ratio to the bound.
func ratio(r *float64) string {
	if r == nil {
		return "-"
	}
	return strconv.FormatFloat(*r, 'f', 3, 64)
}

// Told writes the figure of replication 0, and the range of all replications if there are more.
func (p Policy) Told(name string) string { return p.told(name, 0) }

// told is Told with the values counted from an origin.
func (p Policy) told(name string, origin float64) string {
	m, err := MetricOf(name)
	if err != nil {
		return err.Error()
	}
	figure := func(v *float64) string {
		if v != nil {
			v = new(max(*v-origin, 0))
		}
		return m.Figure(v)
	}
	text := figure(m.Of(p))
	if s, ok := p.Spread[name]; ok {
		if lowest, highest := figure(s.Min), figure(s.Max); lowest != highest {
			text += " [" + lowest + "-" + highest + "]"
		}
	}
	return text
}

// Sentence writes a goal as the scenario states it.
func (g Goal) Sentence() string {
	m, _ := MetricOf(g.Metric)
	return g.Metric + " " + g.Op + " " + m.Figure(&g.Value)
}

// Outcome writes whether a goal was met, with the actual figure.
func (g Goal) Outcome(replications int) string {
	m, _ := MetricOf(g.Metric)
	text := m.Figure(g.Actual)
	switch {
	case g.Met:
		return "met: " + text
	case g.MissedIn > 0 && replications > 1:
		return fmt.Sprintf("MISSED in %d of %d: %s in replication 0", g.MissedIn, replications, text)
	}
	return "MISSED: " + text
}

// Never is the time of something that did not happen.
const Never = time.Duration(math.MaxInt64)

// Raw is what was counted in one run. Times count from its start.
type Raw struct {
	// Took is how long each pod took from when it was wanted until it was Ready, and ReadyAt is when that was. Both are
	// ascending, and leave out pods from before the start. Unfinished counts pods that did not become Ready.
	Took, ReadyAt []time.Duration
	Unfinished    int
	// NodesReady is when the last node that joined had its DaemonSets; negative: one never had.
	NodesReady time.Duration
	// FirstPull and LastPull are when the registry granted the first manifest of the first and the last cold pull. They
	// are Never or negative without such a pull.
	FirstPull, LastPull time.Duration

	Pulls, UnitsCharged, Throttled, ThrottledAttempts, ForeignThrottled int64
	HeldNeverCharged, Events                                            int64
	IdleNode                                                            time.Duration
}

// NewPolicy returns the figures of one run.
func NewPolicy(name string, raw Raw, bound Bound) Policy {
	took, readyAt := times{raw.Took, raw.Unfinished}, times{raw.ReadyAt, raw.Unfinished}
	p := Policy{
		Name:                  name,
		MakespanSeconds:       readyAt.quantile(1),
		NodesReadySeconds:     Seconds(raw.NodesReady),
		FirstPullStartSeconds: Seconds(raw.FirstPull),
		LastPullStartSeconds:  Seconds(raw.LastPull),
		PodReadySeconds:       took.quantiles(),
		HalfReadySeconds:      readyAt.quantile(0.5),
		Pulls:                 raw.Pulls, UnitsCharged: raw.UnitsCharged, Throttled: raw.Throttled, ThrottledAttempts: raw.ThrottledAttempts,
		ForeignThrottled: raw.ForeignThrottled, UnfinishedPods: int64(raw.Unfinished), HeldNeverCharged: raw.HeldNeverCharged,
		IdleNodeHours: raw.IdleNode.Hours(), Bound: bound, Events: raw.Events,
	}
	if raw.Unfinished > 0 {
		p.Started = &Started{MakespanSeconds: times{reached: raw.ReadyAt}.quantile(1), PodReadySeconds: times{reached: raw.Took}.quantiles()}
	}
	if b := bound.Seconds; b != nil && *b > 0 && p.LastPullStartSeconds != nil {
		p.RatioToBound = new(*p.LastPullStartSeconds / *b)
	}
	return p
}

// times has ascending times, and the number of further ones that were never reached.
type times struct {
	reached []time.Duration
	beyond  int
}

// quantile returns the nearest rank: the smallest time that at least this part of all values does not exceed. It returns
// nil if that time was never reached, and 0 without values.
func (s times) quantile(q float64) *float64 {
	switch i := rank(len(s.reached)+s.beyond, q); {
	case i < 0: // no values
		return Seconds(0)
	case i < len(s.reached):
		return Seconds(s.reached[i])
	}
	return nil
}

func (s times) quantiles() Quantiles {
	return Quantiles{P50: s.quantile(0.50), P90: s.quantile(0.90), P95: s.quantile(0.95), P99: s.quantile(0.99), Max: s.quantile(1), Mean: s.mean()}
}

func (s times) mean() *float64 {
	if s.beyond > 0 {
		return nil
	}
	sum := 0.0
	for _, d := range s.reached {
		sum += d.Seconds()
	}
	return new(sum / max(float64(len(s.reached)), 1))
}

// rank returns the index of quantile q among n sorted values. Because 0.95*20 is a little more than 19 in binary, it
// subtracts a little before it rounds up.
func rank(n int, q float64) int {
	return min(max(int(math.Ceil(float64(q*float64(n))-1e-9))-1, 0), n-1)
}

// Seconds returns a time for a result, or nil if it is Never or negative, and so did not happen.
func Seconds(d time.Duration) *float64 {
	if d == Never || d < 0 {
		return nil
	}
	return new(d.Seconds())
}

// Breakdown is a table with a row for each workload: its name, and a figure for each policy.
type Breakdown struct {
	Title, Meaning string
	Rows           [][]string
}

// Breakdowns says of each workload when it was complete, where it runs, how often it restarted, and how available it was.
func (r Result) Breakdowns() []Breakdown {
	tables := []Breakdown{
		{Title: "READY", Meaning: "The table shows when all pods of each workload were ready. 0s means that the workload never lacked a ready pod."},
		{Title: "NODES", Meaning: "The table shows how many nodes run each workload at the end, and the largest share of its pods on a single node. DaemonSets are left out."},
		{Title: "RESTARTS", Meaning: "The table shows how many ready pods of each workload had to start again, because they were evicted or their node was lost."},
		{Title: "LOWEST AVAILABILITY", Meaning: "The table shows the percentage of each workload's pods that were ready at its worst moment. Pods from a scale-up are ignored while they start, and count as unavailable if they are still not ready when the run ends."},
	}
	if len(r.Policies) == 0 || len(r.Policies[0].Workloads) == 0 {
		return nil
	}
	rowOf := map[string]int{} // by name, because an option may have other workloads
	for row, w := range r.Policies[0].Workloads {
		rowOf[w.Name] = row
		for t := range tables {
			tables[t].Rows = append(tables[t].Rows, append([]string{w.Name}, slices.Repeat([]string{"-"}, len(r.Policies))...))
		}
	}
	for i, p := range r.Policies {
		for _, w := range p.Workloads {
			if row, ok := rowOf[w.Name]; ok {
				tables[0].Rows[row][1+i] = p.clock(w.ReadySeconds)
				if nodes := p.NodesPerWorkload[w.Name]; nodes > 0 {
					tables[1].Rows[row][1+i] = fmt.Sprintf("%d (%.0f%%)", nodes, 100*p.FullestNode[w.Name])
				}
				tables[2].Rows[row][1+i] = Grouped(w.Restarts)
				tables[3].Rows[row][1+i] = w.availability()
			}
		}
	}
	// DaemonSets have no such figure, and finished Jobs run nowhere.
	tables[1].Rows = slices.DeleteFunc(tables[1].Rows, func(row []string) bool { return slices.Max(row[1:]) == "-" })
	return slices.DeleteFunc(tables, func(b Breakdown) bool { return len(b.Rows) == 0 })
}
