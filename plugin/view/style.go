package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/simulate/report"
)

// Style describes the reader's terminal. The zero value is plain text of unlimited width, in UTC.
type Style struct {
	Program  string         // how the reader calls the plugin: "kubectl pace" or "pace"
	Color    bool           // the terminal shows colours
	Wide     bool           // the reader asked for `-o wide`
	Width    int            // the number of columns; 0 is unlimited
	Height   int            // the number of lines; 0 is not known
	Now      time.Time      // ages are counted back from here
	Location *time.Location // the reader's time zone; nil is UTC
	// PoolLabel is the reader's --pool-label. Without it, a suggested command may find another pool of the same name.
	PoolLabel string
}

// paint is the colour code of a terminal.
type paint string

const (
	good  paint = "32"
	warn  paint = "33"
	bad   paint = "31"
	faint paint = "2"
	bold  paint = "1"
)

type painted struct {
	text  string
	paint paint
}

// phrase is a text for readers in one situation.
type phrase struct {
	applies bool
	text    string
	colour  paint
}

// choose returns the first phrase that applies. The last one must always apply.
func choose(phrases []phrase) painted {
	chosen := phrases[slices.IndexFunc(phrases, func(p phrase) bool { return p.applies })]
	return painted{chosen.text, chosen.colour}
}

func (s Style) render(p painted) string {
	text := prose.Clean(p.text)
	if !s.Color || p.paint == "" || text == "" {
		return text
	}
	return "\x1b[" + string(p.paint) + "m" + text + "\x1b[0m"
}

func (s Style) cleanArg(arg any) any {
	switch v := arg.(type) {
	case painted:
		return s.render(v)
	case string:
		return prose.Clean(v)
	case error:
		return prose.Clean(v.Error())
	case fmt.Stringer:
		return prose.Clean(v.String())
	}
	return arg
}

// maxText is how many bytes of one string from the cluster are shown. Longer strings are cut.
const maxText = prose.MaxLine

// when returns the text if the condition holds, and nothing otherwise.
func when(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func goodIf(condition bool, otherwise paint) paint {
	if condition {
		return good
	}
	return otherwise
}

func dash(s string) string { return cmp.Or(s, "-") }

func number(n *int64) string {
	if n == nil {
		return "-"
	}
	return fmt.Sprint(*n)
}

// Units is a price, or a range if the exact price is not known.
type Units struct {
	Min int64 `json:"min"`
	Max int64 `json:"max"`
}

// String returns one number if the price is exact, else a range.
func (u Units) String() string {
	if u.Min == u.Max {
		return fmt.Sprint(u.Min)
	}
	return fmt.Sprintf("%d - %d", u.Min, u.Max)
}

// Window is the time in which something is expected. It is not known if both ends are zero.
type Window = quota.Range

func (s Style) zone() *time.Location { return cmp.Or(s.Location, time.UTC) }

func (s Style) clock(t time.Time) string {
	return dash(when(!t.IsZero(), wording.Clock(s.Now, t, s.zone(), "15:04:05")))
}

// expected returns a window in words, or "not known".
func (s Style) expected(w Window) string {
	return cmp.Or(when(!w.IsZero(), wording.When(s.Now, w, s.zone())), "not known")
}

func (s Style) age(t time.Time) string {
	return dash(when(!t.IsZero(), duration(max(s.Now.Sub(t), 0))))
}

func (s Style) command(args ...string) string {
	return cmp.Or(s.Program, "kubectl pace") + " " + strings.Join(args, " ")
}

// quotedCommand returns a command of the plugin whose values are quoted for a shell, as by [shell.Command].
func (s Style) quotedCommand(pattern string, values ...any) string {
	return s.command(shell.Command(pattern, values...))
}

// samePool returns the flag with which the reader selected a node pool, or nothing.
func (s Style) samePool() string {
	return when(s.PoolLabel != "", shell.Command(" --pool-label %s", s.PoolLabel))
}

// inNamespace returns the flag that selects a namespace, or nothing for a cluster-scoped object.
func inNamespace(namespace string) string {
	return when(namespace != "", shell.Command(" -n %s", namespace))
}

// duration returns a duration in its two largest units: 12s, 3m20s, 4h5m, 2d3h.
func duration(d time.Duration) string {
	const day = 24 * time.Hour
	d = d.Round(time.Second)
	switch {
	case d >= day:
		return fmt.Sprintf("%dd", d/day) + when(d%day >= time.Hour, fmt.Sprintf("%dh", d%day/time.Hour))
	case d >= time.Hour:
		d = d.Truncate(time.Minute)
	}
	return report.Short(d)
}

// seconds returns a duration that a model holds as a number.
func seconds[N int64 | float64](n N) string {
	return duration(time.Duration(float64(n) * float64(time.Second)))
}
