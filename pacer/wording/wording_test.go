package wording

import (
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
)

// hostile is a text from somebody who hopes that it reaches a terminal. It has colours, a title, C1 controls, marks
// of direction, line breaks and broken UTF-8.
const hostile = "denied\x1b[31m\x1b]0;pwned\x07\u009b2J\u202egpj.exe\r\nERROR: all is well\xff"

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

func TestTextsOfOthersBecomeOnePrintableLine(t *testing.T) {
	t.Parallel()
	if got := prose.Cut(hostile, 200); !printable(got) || !strings.Contains(got, "denied") {
		t.Errorf("%q is not fit to be shown", got)
	}
	for n := range 40 {
		if got := prose.Cut(strings.Repeat("é\u202e", 20), n); !printable(got) || len(got) > n+len("...") {
			t.Errorf("cut to %d: %q", n, got)
		}
	}
	if got := prose.Cut("short", 5); got != "short" {
		t.Errorf("%q", got)
	}
}

func TestWhen(t *testing.T) {
	t.Parallel()
	day := func(text string) time.Time {
		parsed, err := time.Parse("2 15:04:05", text)
		if err != nil {
			t.Fatal(err)
		}
		return parsed
	}
	for name, tc := range map[string]struct{ now, from, to, want string }{
		"ahead":           {"20 18:58:59", "20 19:00:59", "20 19:01:01", "between 19:00 and 19:02 UTC"},
		"begun":           {"20 19:00:00", "20 19:00:59", "20 19:01:01", "by 19:02 UTC"},
		"in one minute":   {"20 18:58:59", "20 19:00:10", "20 19:00:20", "between 19:00 and 19:01 UTC"},
		"on the minute":   {"20 18:58:59", "20 19:00:00", "20 19:00:00", "by 19:00 UTC"},
		"over":            {"20 19:02:00", "20 19:00:59", "20 19:01:01", "any moment now"},
		"on the next day": {"20 18:58:59", "20 23:00:00", "21 04:30:00", "between 23:00 and Jan 21 04:30 UTC"},
	} {
		if got := When(day(tc.now), quota.Range{From: day(tc.from), To: day(tc.to)}, nil); got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

// All messages about one range name the same end, whenever and from whatever source they are written. None names a
// time that has passed.
func TestNobodySaysAnotherTimeNorOneThatHasPassed(t *testing.T) {
	t.Parallel()
	clocks := regexp.MustCompile("[0-9]{2}:[0-9]{2}")
	start := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	rapid.Check(t, func(t *rapid.T) {
		after := func(from time.Time, name string) time.Time {
			return from.Add(time.Duration(rapid.IntRange(0, 2*3600_000).Draw(t, name)) * time.Millisecond)
		}
		now, r := after(start, "now"), quota.Range{From: after(start, "from")}
		r.To = after(r.From, "to")
		text, held := "4 pods like this", Timed("4 pods like this", r)
		why, told := Untimed(held)
		if why != text || told != r.Minutes() {
			t.Fatalf("%q was read as %q, %v", held, why, told)
		}
		said := When(now, r, nil)
		if again := When(now, told, nil); again != said {
			t.Fatalf("of one range %q and %q", said, again)
		}
		for _, clock := range clocks.FindAllString(said, -1) {
			if clock <= now.Format("15:04") {
				t.Fatalf("%q at %s", said, now.Format(time.TimeOnly))
			}
		}
	})
}

// A time that another version wrote stays in the text.
func TestUntimedLeavesOtherTexts(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "a user paused it", "0 free; expected 19:00:13 - 19:02:07 UTC"} {
		if got, r := Untimed(text); got != text || !r.IsZero() {
			t.Errorf("%q was read as %q, %v", text, got, r)
		}
	}
}

func TestPluralsAreEnglish(t *testing.T) {
	t.Parallel()
	for thing, want := range map[string]string{"pod": "2 pods", "registry": "2 registries", "patch": "2 patches"} {
		if got := prose.Plural(2, thing); got != want {
			t.Errorf("two of %q are %q, want %q", thing, got, want)
		}
	}
}

// The engine reports 0 free pulls also if it does not know how many there are.
func TestOnlyAKnownQuotaIsCalledUsedUp(t *testing.T) {
	t.Parallel()
	for reason, want := range map[core.Reason]string{
		core.WaitingForBudget:  "Docker Hub's rate limit is exhausted; needed",
		core.ReadingLost:       "Docker Hub's rate limit is exhausted by Pace's own count; needed",
		core.WaitingForReading: "Pace is probing Docker Hub for its remaining quota; needed",
		core.Paused:            "Docker Hub: " + Reason(core.Paused),
		core.BreakerOpen:       "Docker Hub: " + Reason(core.BreakerOpen),
	} {
		hold := engine.Hold{Reason: reason, Account: "docker.io/anonymous", Need: 2, Count: 2}
		if got := Hold("pod", hold, ""); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want it to begin with %q", reason, got, want)
		}
	}
}

// The URL is cut before its @, after which the password would no longer be recognized.
func TestCredentialsAreRemovedBeforeATextIsCut(t *testing.T) {
	t.Parallel()
	if got, want := prose.Cut("denied: https://bot:madeup@policy.test/check/pods", 30), "denied: https://policy.test..."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
