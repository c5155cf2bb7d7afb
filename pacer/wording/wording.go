// Package wording has the texts that people read in Events, conditions, annotations and Warnings.
//
// What it does not do: it writes nothing down, and knows no object.
package wording

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
)

// Event returns a text that fits into an Event. The API allows 1024 bytes.
func Event(s string) string { return prose.Cut(s, 800) }

// Warning returns a text that fits into a Warning. The API server cuts it at 256 bytes.
func Warning(s string) string { return prose.Cut(s, 250) }

// Reason explains a Reason of a pod in a few words.
func Reason(r core.Reason) string {
	info, _ := r.Info()
	return cmp.Or(info.Text, string(r))
}

// NodeReason explains a Reason of a node in a few words.
func NodeReason(r core.Reason) string {
	switch r {
	case core.Excluded:
		return "holding it would have left too few schedulable nodes"
	case core.NotOptedIn:
		return "no policy holds nodes"
	}
	return Reason(r)
}

// Grade says what the readings of a limit are worth, in a few words.
func Grade(g quota.Grade) string { return cmp.Or(grades[g], string(g)) }

var grades = map[quota.Grade]string{
	quota.GradeNone:     "waiting for the first probe result",
	quota.GradeOK:       "ok",
	quota.GradeNever:    "the registry reports no rate limit",
	quota.GradeLost:     "the registry no longer reports its rate limit",
	quota.GradeStale:    "the registry does not respond",
	quota.GradeMismatch: Reason(core.IdentityMismatch),
}

// Registry returns what people call an account.
func Registry(account string) string {
	name := strings.TrimSuffix(account, "/anonymous")
	if name == "docker.io" {
		return "Docker Hub"
	}
	return name
}

// Hold explains why things wait, which are called thing. If pulls fail or a release was refused, it says the cause.
// If they wait for an account, it has the numbers. Otherwise it says what the Reason means.
func Hold(thing string, h engine.Hold, cause string) string {
	text := Reason(h.Reason)
	switch {
	case h.StartRate:
		text = Registry(string(h.Account)) + " " + SpacesStarts + "; waiting: " + prose.Plural(h.Count, thing) + showsTheLimit
	case h.Reason == core.RegistryBusy && h.Account != "":
		text = busy(thing, h, cause)
	case h.Reason == core.WaitingForNode:
		text = awaitsNodes(h)
	case cause != "":
		text = cause
	case h.Account != "":
		text = remaining(h) + "; " + needed(thing, h)
		if h.Ahead > 0 {
			text += fmt.Sprintf("; ahead: %s", prose.Plural(h.Ahead, thing))
		}
	}
	if h.First {
		text += First
	}
	return text
}

// Cause is [Hold] without figures. It stays true while pods come and go and the quota changes, for as long as the Reason does.
func Cause(h engine.Hold, cause string) string {
	name := Registry(string(h.Account))
	text := Reason(h.Reason)
	switch {
	case h.StartRate:
		text = name + " " + SpacesStarts + showsTheLimit
	case h.Reason == core.RegistryBusy && h.Account != "":
		text = cmp.Or(cause, name+atItsLimit) + "; pods start as other pulls finish" + showsTheLimit
	case h.Reason == core.WaitingForNode:
		text = "no node has room; Pace has asked the autoscaler for nodes, and will group the pods there to save pulls from " + name
	case cause != "":
		text = cause
	case h.Account == "":
	case h.Reason == core.WaitingForBudget && h.Free > 0:
		text = name + " has too little quota left"
	case h.Reason == core.WaitingForBudget, h.Reason == core.WaitingForReading:
		text = remaining(h)
	default:
		text = name + ": " + text
	}
	if h.First {
		text += First
	}
	return text
}

// WithoutDemand returns a text of [Hold] up to the figures of what waits, so that it is the same for all who wait for one account.
func WithoutDemand(text string) string {
	text, _, _ = strings.Cut(text, "; needed: ")
	text, _, _ = strings.Cut(text, "; waiting: ")
	return text
}

const (
	atItsLimit    = " is at its limit of concurrent pulls"
	showsTheLimit = "; `kubectl pace budget` shows the limit"
)

// SpacesStarts says why a measured rate of starts applies. It follows the name of the registry.
const SpacesStarts = "throttled pods with imagePullPolicy Always (429), so Pace spaces out their starts"

// Unit returns what a rate limit counts, in the singular.
func Unit(requests bool) string {
	if requests {
		return "request"
	}
	return "pull"
}

// needed says what the things of a hold may cost. The engine prices pulls on the nodes that it knows, so pods that need a new node
// may wait for quota and have no price yet.
func needed(thing string, h engine.Hold) string {
	if h.Need == 0 {
		return "waiting: " + prose.Plural(h.Count, thing)
	}
	return fmt.Sprintf("needed: up to %s for %s", prose.Plural(h.Need, Unit(h.Requests)), prose.Plural(h.Count, thing))
}

// awaitsNodes says for how many pods of a hold Pace has asked for nodes, and what limits them.
func awaitsNodes(h engine.Hold) string {
	text := fmt.Sprintf("no node has room; Pace has asked the autoscaler for nodes for %s, and will group them there to save pulls from %s",
		prose.Plural(h.NodesFor, "pod"), Registry(string(h.Account)))
	if rest := h.Count - h.NodesFor; rest > 0 {
		text += fmt.Sprintf("; the quota does not cover %d more yet", rest)
	}
	return text
}

// busy explains a hold by the bound on pulls in flight. It names no quota and no time, because the wait ends when another
// pull does.
func busy(thing string, h engine.Hold, cause string) string {
	text := cmp.Or(cause, Registry(string(h.Account))+atItsLimit)
	text += fmt.Sprintf("; %s %s as other pulls finish", prose.Plural(h.Count, thing), prose.ByCount(h.Count, "starts", "start"))
	if h.Ahead > 0 {
		text += fmt.Sprintf("; ahead: %s", prose.Plural(h.Ahead, thing))
	}
	return text + showsTheLimit
}

// Strain says how a registry showed its limit. It follows the name of the registry, and is in the past tense because a
// learned limit is kept for days.
func Strain(s feedback.Strain) string {
	switch s {
	case feedback.StrainThrottled:
		return "throttled pulls (429)"
	case feedback.StrainOverloaded:
		return "failed pulls under load (5xx or timeouts)"
	case feedback.StrainSlow:
		return "slowed down under load"
	case feedback.StrainRecovering:
		return "had an outage"
	}
	return "did not keep up"
}

// Learned says how a registry showed its limit, and what Pace does about it. It follows the name of the registry. It has no
// figures, because those change with every pull.
func Learned(s feedback.Strain, bounded bool) string {
	switch {
	case !bounded:
		return Strain(s) + ", so Pace prefers nodes that have the image"
	case s == feedback.StrainRecovering:
		return Strain(s) + ", so Pace raises the number of concurrent pulls gradually"
	}
	return Strain(s) + ", so Pace limits concurrent pulls"
}

// remaining says what is left of the account that a hold waits for. The engine also reports 0 free pulls if it has no
// probe result to rely on, so the Reason decides whether that number is stated.
func remaining(h engine.Hold) string {
	name := Registry(string(h.Account))
	left := fmt.Sprintf("%s's rate limit is exhausted", name)
	if h.Free > 0 {
		left = fmt.Sprintf("%s has %s left", name, prose.Plural(h.Free, Unit(h.Requests)))
	}
	switch h.Reason {
	case core.WaitingForReading:
		return fmt.Sprintf("Pace is probing %s for its remaining quota", name)
	case core.Paused, core.BreakerOpen:
		return name + ": " + Reason(h.Reason)
	case core.ReadingLost:
		return left + " by Pace's own count"
	}
	return left
}

// Age returns how long ago something happened, in its largest unit: "45s", "5m", "3h".
func Age(now, then time.Time) string {
	switch age := max(now.Sub(then), 0); {
	case age < time.Minute:
		return fmt.Sprintf("%ds", age/time.Second)
	case age < time.Hour:
		return fmt.Sprintf("%dm", age/time.Minute)
	default:
		return fmt.Sprintf("%dh", age/time.Hour)
	}
}

// First is added to the text of a hold if nothing goes before it.
const First = "; first in line, as a person asked"

// When says when something is expected, in whole minutes. A nil zone means UTC, and the text then says so. All
// messages use it, so that they agree.
func When(now time.Time, r quota.Range, zone *time.Location) string {
	name := ""
	if zone == nil {
		zone, name = time.UTC, " UTC"
	}
	clock := func(t time.Time) string { return Clock(now, t, zone, "15:04") }
	switch r = r.Minutes(); {
	case !r.To.After(now):
		return "any moment now"
	case !r.From.After(now), r.From.Equal(r.To):
		return "by " + clock(r.To) + name
	}
	return "between " + clock(r.From) + " and " + clock(r.To) + name
}

// Clock returns a time in the layout for today, or with its date if it is on another day.
func Clock(now, t time.Time, zone *time.Location, today string) string {
	if t.In(zone).Format(time.DateOnly) != now.In(zone).Format(time.DateOnly) {
		today = "Jan 2 15:04"
	}
	return t.In(zone).Format(today)
}

const expected = "; expected "

// Timed adds to a text when something is expected. Programs read that by Untimed, and say it in their own zone.
func Timed(text string, r quota.Range) string {
	if r.IsZero() {
		return text
	}
	r = r.Minutes()
	return text + expected + r.From.UTC().Format(time.RFC3339) + " - " + r.To.UTC().Format(time.RFC3339)
}

// Untimed returns what Timed was given. Any other text stays as it is.
func Untimed(timed string) (string, quota.Range) {
	text, times, _ := strings.Cut(timed, expected)
	begin, end, _ := strings.Cut(times, " - ")
	from, errFrom := time.Parse(time.RFC3339, begin)
	to, errTo := time.Parse(time.RFC3339, end)
	if errFrom != nil || errTo != nil {
		return timed, quota.Range{}
	}
	return text, quota.Range{From: from, To: to}
}
