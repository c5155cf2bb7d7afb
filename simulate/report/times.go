package report

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
)

// noticeable is the number of seconds below which a wait, or a difference between two waits, is not worth a sentence.
const noticeable = 10

// orHorizon returns a time, or the horizon if it was not reached.
func (r Result) orHorizon(seconds *float64) float64 { return *cmp.Or(seconds, &r.HorizonSeconds) }

// bringsOnly reports whether images came to nodes, and no pod waited for any.
func (p Policy) bringsOnly() bool {
	return p.LastPullStartSeconds != nil && p.MakespanSeconds != nil && *p.MakespanSeconds == 0
}

// end returns when the last pod was ready or, without pods, when the last image was there. It is nil if that was never.
func (p Policy) end() *float64 {
	if p.bringsOnly() {
		return p.BroughtSeconds
	}
	return p.MakespanSeconds
}

// took returns how long a policy needed from when the first pod was wanted.
func (r Result) took(p Policy) float64 { return r.orHorizon(p.end()) - p.BeganSeconds }

// longestWait returns how long any pod waited or, without pods, how long the images took.
func (r Result) longestWait(p Policy) float64 {
	if p.bringsOnly() || p.PodReadySeconds.Max == nil {
		return r.took(p)
	}
	return *p.PodReadySeconds.Max
}

// inOneBurst reports whether the pods were all wanted at about the same time. Otherwise the time of the last pod says little:
// with rollouts at 08:00 and 18:00 that each take a minute, the last pod is ready after ten hours.
func (r Result) inOneBurst(policies ...Policy) bool {
	for _, p := range policies {
		if r.longestWait(p) < 0.75*r.took(p) {
			return false
		}
	}
	return true
}

// since says how long something took since the first pod was wanted, with the time of day if the scenario has one.
func (p Policy) since(end float64) string {
	if p.Start == "" {
		return Lasting(end - p.BeganSeconds)
	}
	return p.after(end)
}

// after says how long something took since the first pod was wanted, and at what time it was over. Without a time of day
// tables count from the start, so that a time is named only if it differs.
func (p Policy) after(end float64) string {
	text := Lasting(end - p.BeganSeconds)
	if p.Start != "" || !asSoon(end, end-p.BeganSeconds) {
		text += " (at " + p.clock(&end) + ")"
	}
	return text
}

// clock writes a time since the start as the time of day, if the scenario has one.
func (p Policy) clock(seconds *float64) string {
	start, err := time.Parse("15:04", p.Start)
	if err != nil || seconds == nil {
		return Span(seconds)
	}
	end := start.Add(time.Duration(*seconds * float64(time.Second)))
	text := end.Format("15:04")
	if days := end.YearDay() - start.YearDay(); days > 0 {
		text += fmt.Sprintf(" on day %d", days+1)
	}
	return text
}

// asSoon reports whether two times are the same for a reader.
func asSoon(a, b float64) bool { return math.Abs(a-b) < max(1, b/100) }

func countOf(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return Grouped(n) + " " + noun
}

// Lasting writes seconds in words, with the two largest units: 24 seconds, 2 hours 3 minutes.
func Lasting(seconds float64) string {
	whole := int64(seconds + 0.5)
	if whole >= 3600 {
		whole = whole / 60 * 60 // as Span does, so that sentences agree with tables
	}
	var parts []string
	for _, u := range []struct {
		name        string
		size, least int64
	}{{"day", 86400, 172800}, {"hour", 3600, 3600}, {"minute", 60, 60}, {"second", 1, 1}} {
		if n := whole / u.size; whole >= u.least && len(parts) < 2 {
			parts = append(parts, countOf(n, u.name))
			whole -= n * u.size
		} else if len(parts) > 0 {
			break
		}
	}
	return cmp.Or(strings.Join(parts, " "), "less than a second")
}
