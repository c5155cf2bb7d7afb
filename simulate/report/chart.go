package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// The size of a panel, in units of its view box.
const (
	plotLeft, plotRight = 56, 552
	plotTop, plotBottom = 10, 190
	columns             = 48 // areas that show values under the pointer
)

// panel is one picture, with a curve for each policy.
type panel struct {
	Title  string
	Curves []curve
	Y, X   []mark
	Bounds []mark
	Values []column

	kind Kind
	name string
	top  float64
	end  float64 // of the time axis
}

// curve is one policy in a panel.
type curve struct {
	Policy string
	Class  string
	Points string
	Last   string
	Most   string

	points []Point
}

// column is a time in a panel, with the values of all policies at that time.
type column struct {
	From, At, Wide, Text float64
	Left                 bool // the text is to the left of the pointer
	Time                 string
	Curves               []curve // Last has the value
}

// mark is a tick on an axis, or a line at a time through all panels.
type mark struct {
	At, Y float64
	Text  string
}

// charted returns the runs that get curves. More than a few would hide each other.
func (r Result) charted() []Policy {
	const few = 4
	r = r.schedulable()
	shown := slices.DeleteFunc(slices.Clone(r.Policies), func(p Policy) bool { return p.Option != "" && len(r.Policies) > few })
	if best, found := r.recommended(); found && !slices.ContainsFunc(shown, func(p Policy) bool { return p.Name == best.Name }) {
		shown = append(shown, best)
	}
	return shown
}

func class(i int) string { return fmt.Sprintf("c%d", i%8) }

// colour returns the class of a run among the charted ones. The first colour is red, which a run gets only if its pulls are
// throttled, fail or are slow, and pods wait for them.
func (r Result) colour(charted []Policy, p Policy) string {
	i := slices.IndexFunc(charted, func(shown Policy) bool { return shown.Name == p.Name })
	if i < 0 || i == 0 && (p.Holds() || r.longestWait(p) < worthwhile) {
		return grey
	}
	return class(i)
}

// mainCharts divides the panels into the two that answer the question, and the others. These two show when pods are ready,
// and the tightest quota.
func (r Result) mainCharts(all []panel) (main, others []panel) {
	second := slices.IndexFunc(all, func(pn panel) bool {
		return pn.kind == Remaining && (r.Verdict == nil || len(r.Verdict.Quotas) == 0 || pn.name == r.Verdict.Quotas[0].Curve)
	})
	if second < 0 {
		second = slices.IndexFunc(all, func(pn panel) bool { return pn.kind != Ready })
	}
	for i, pn := range all {
		if pn.kind == Ready || i == second {
			main = append(main, pn)
		} else {
			others = append(others, pn)
		}
	}
	return main, others
}

// isFlat reports whether all curves have one value throughout.
func (pn panel) isFlat() bool {
	return !slices.ContainsFunc(pn.Curves, func(c curve) bool {
		return slices.ContainsFunc(c.points, func(pt Point) bool { return pt.Value != pn.top })
	})
}

func panels(r Result) []panel {
	order := []Kind{Ready, Remaining, Nodes, Serving, Throttled, InFlight}
	titles := map[Kind]string{
		Nodes: "Nodes with all DaemonSet pods ready", Serving: "Ready pods, without DaemonSets", Remaining: "Remaining quota",
		Ready: "New pods ready, with DaemonSets", Throttled: "Throttled pulls so far", InFlight: "Pulls in flight",
	}
	shown := r
	shown.Policies = r.charted()
	end := lastTime(shown)
	var out []panel
	for _, p := range shown.Policies {
		for _, s := range p.Series {
			i := slices.IndexFunc(out, func(pn panel) bool { return pn.kind == s.Kind && pn.name == s.Name })
			if i < 0 {
				i = len(out)
				title := strings.TrimSuffix(titles[s.Kind]+": "+s.Name, ": ")
				out = append(out, panel{Title: title, X: timeTicks(end, p), Bounds: bounds(shown, end), end: end, kind: s.Kind, name: s.Name})
			}
			if last := len(s.Points) - 1; last >= 0 && (s.Kind == Nodes || s.Kind == Serving) { // they stay when the run has ended
				s.Points = append(slices.Clip(s.Points), Point{Seconds: max(end, s.Points[last].Seconds), Value: s.Points[last].Value})
			}
			out[i].Curves = append(out[i].Curves, curve{Policy: r.runName(p), Class: r.colour(shown.Policies, p), points: s.Points})
			for _, pt := range s.Points {
				out[i].top = max(out[i].top, pt.Value)
			}
		}
	}
	out = slices.DeleteFunc(out, panel.isFlat)
	slices.SortStableFunc(out, func(a, b panel) int { return slices.Index(order, a.kind) - slices.Index(order, b.kind) })
	for i := range out {
		pn := &out[i]
		pn.Y = valueTicks(&pn.top)
		for j := range pn.Curves {
			pn.Curves[j].draw(pn.end, pn.top)
		}
		pn.Values = pn.valuesAt(pn.end, r.Policies[0])
	}
	return out
}

// valuesAt returns the values of all curves at evenly spaced times. A curve has values only until its run ends.
func (pn *panel) valuesAt(end float64, p Policy) []column {
	out := make([]column, columns)
	for i := range out {
		t, wide := end*(float64(i)+0.5)/columns, float64(plotRight-plotLeft)/columns
		x := xOf(t, end)
		c := column{From: x - wide/2, At: x, Wide: wide, Text: x + 6, Left: i >= columns/2, Time: p.clock(&t)}
		if c.Left {
			c.Text = x - 6
		}
		for _, then := range pn.Curves {
			if n := slices.IndexFunc(then.points, func(pt Point) bool { return pt.Seconds > t }); n > 0 {
				then.Last = Grouped(int64(math.Round(then.points[n-1].Value)))
				c.Curves = append(c.Curves, then)
			}
		}
		out[i] = c
	}
	return out
}

// lastTime returns the end of the time axis: when the slowest policy was done, or the horizon. Images that come to more
// nodes hours later, and CronJobs, would squeeze what matters into a corner.
func lastTime(r Result) float64 {
	end := 0.0
	for _, p := range r.Policies {
		end = max(end, r.orHorizon(cmp.Or(p.SettledSeconds, p.end())))
	}
	near := 1.5 * end // a bound that is not much later is shown too
	for _, p := range r.Policies {
		for _, bound := range []*float64{p.Bound.Seconds, p.Bound.WithReserveSeconds} {
			if bound != nil && *bound <= near {
				end = max(end, *bound)
			}
		}
	}
	return max(cmp.Or(end, r.HorizonSeconds)*1.03, 1e-3)
}

// bounds marks the bound of each policy. Equal bounds share a line. A mark names its run, because another run may need
// fewer pulls, and end much earlier.
func bounds(r Result, end float64) []mark {
	var marks []mark
	for _, p := range r.Policies {
		for _, b := range []struct {
			seconds *float64
			text    string
		}{{p.Bound.Seconds, r.runName(p) + ": not before"}, {p.Bound.WithReserveSeconds, "with reserve"}} {
			if b.seconds == nil || *b.seconds <= 0 || *b.seconds > end {
				continue
			}
			m := mark{At: xOf(*b.seconds, end), Y: plotTop - 6 - 14*float64(len(marks)%2), Text: b.text + " " + p.clock(b.seconds)}
			if !slices.ContainsFunc(marks, func(o mark) bool { return math.Abs(o.At-m.At) < 1 }) {
				marks = append(marks, m)
			}
		}
	}
	return marks
}

func xOf(seconds, end float64) float64 {
	return plotLeft + (plotRight-plotLeft)*min(max(seconds/end, 0), 1)
}

func yOf(value, top float64) float64 {
	return plotBottom - (plotBottom-plotTop)*min(max(value/top, 0), 1)
}

// draw turns the points of a curve into steps. A run has some hundred.
func (c *curve) draw(end, top float64) {
	c.Last, c.Most = "-", "-"
	var line strings.Builder
	y, peak := math.NaN(), 0.0
	for i, pt := range c.points {
		if pt.Seconds > end {
			break
		}
		x, before := xOf(pt.Seconds, end), y
		if y = yOf(pt.Value, top); i > 0 && y != before {
			fmt.Fprintf(&line, "%.1f,%.1f ", x, before)
		}
		fmt.Fprintf(&line, "%.1f,%.1f ", x, y)
		peak = max(peak, pt.Value)
		c.Last, c.Most = Grouped(int64(math.Round(pt.Value))), Grouped(int64(math.Round(peak)))
	}
	c.Points = strings.TrimSpace(line.String())
}

// timeTicks returns up to seven round times, as times of day if the scenario has one.
func timeTicks(end float64, p Policy) []mark {
	steps := []float64{0.001, 0.01, 0.1, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400, 172800, 432000, 864000}
	step := steps[0]
	for i := 1; end/step > 6; i++ {
		if step *= 2; i < len(steps) {
			step = steps[i]
		}
	}
	var ticks []mark
	for i := 0; float64(i)*step <= end; i++ {
		t := float64(i) * step
		tick := mark{At: xOf(t, end), Text: moment(t)}
		if p.Start != "" && step >= 60 && end < 86400 {
			tick.Text, _, _ = strings.Cut(p.clock(&t), " ")
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

// moment writes a time on the axis.
func moment(t float64) string {
	d := time.Duration(t * float64(time.Second)).Round(time.Millisecond)
	if d >= 24*time.Hour && d%(24*time.Hour) == 0 {
		return fmt.Sprintf("%dd", d/(24*time.Hour))
	}
	return Short(d)
}

// Short writes a duration without parts that are zero.
func Short(d time.Duration) string {
	text := d.String()
	for _, zero := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, zero) {
			text = text[:len(text)-2]
		}
	}
	return text
}

// valueTicks returns about four round values from 0 on. It raises top to the highest of them.
func valueTicks(top *float64) []mark {
	*top = max(*top, 1)
	step := math.Pow(10, math.Floor(math.Log10(*top/4)))
	for _, m := range []float64{1, 2, 2.5, 5, 10} {
		if *top/(step*m) <= 4 {
			step *= m
			break
		}
	}
	step = max(step, 1)
	n := math.Ceil(*top / step)
	*top = n * step
	var ticks []mark
	for i := 0.0; i <= n; i++ {
		ticks = append(ticks, mark{At: yOf(i*step, *top), Text: Grouped(int64(math.Round(i * step)))})
	}
	return ticks
}
