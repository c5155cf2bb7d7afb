package tape

import (
	"bytes"
	"compress/gzip"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/shop"
)

func read(t *testing.T, tape *Tape) []byte {
	t.Helper()
	answer := httptest.NewRecorder()
	tape.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, Path, nil))
	if answer.Code != http.StatusOK || answer.Header().Get("Content-Encoding") != "gzip" {
		t.Fatalf("GET %s: %d %v", Path, answer.Code, answer.Header())
	}
	zip, err := gzip.NewReader(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(zip)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestATraceThatIsReadTwiceGoesOn(t *testing.T) {
	t.Parallel()
	tape := New(1<<20, func() int { return 0 })
	e := NewEngine(engine.Config{}, "v1", tape)
	e.Decide(shop.Start)
	first := read(t, tape)
	e.Decide(shop.Start.Add(time.Second))
	second := read(t, tape)
	if !bytes.HasPrefix(second, first) || len(second) == len(first) {
		t.Errorf("%d bytes were read, then %d: want the first and more", len(first), len(second))
	}
}

func TestAFollowerHasNoTrace(t *testing.T) {
	t.Parallel()
	answer := httptest.NewRecorder()
	New(1, func() int { return 0 }).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, Path, nil))
	if answer.Code != http.StatusServiceUnavailable || !strings.Contains(answer.Body.String(), string(core.NotLeader)) {
		t.Errorf("answer %d %q, want NotLeader", answer.Code, answer.Body)
	}
}

func TestAFullTapeSaysSoAndStops(t *testing.T) {
	t.Parallel()
	const limit = 4 << 10
	tape := New(limit, func() int { return 0 })
	noise := rand.New(rand.NewPCG(1, 2))
	line := func() engine.Record {
		var name strings.Builder
		for range 100 { // does not compress
			name.WriteByte(byte('a' + noise.IntN(26)))
		}
		return engine.Record{At: shop.Start, Event: &engine.Event{NodeGone: core.NodeID(name.String())}}
	}
	const calls = 4000
	for range calls {
		tape.keep(line())
	}
	records, err := engine.DecodeTrace(read(t, tape))
	if err != nil {
		t.Fatal(err)
	}
	// The writer holds back what it may still compress: 64 KiB are more than it does.
	if n := tape.kept.size; n > limit+64<<10 || len(records) < 3 || len(records) >= calls {
		t.Errorf("%d bytes and %d records are kept, limit %d bytes", n, len(records), limit)
	}
	if last := records[len(records)-1]; !strings.Contains(last.End, "4096 bytes") {
		t.Errorf("last record %+v, want the end and why", last)
	}
	if again := read(t, tape); !bytes.Contains(again, []byte(`"end"`)) {
		t.Error("the end is gone when it is read again")
	}
}

func TestATapeEndsWhenTheClockIsSet(t *testing.T) {
	t.Parallel()
	sets := 0
	tape := New(1<<20, func() int { return sets })
	tape.keep(engine.Record{At: shop.Start, Decide: true})
	sets++
	tape.keep(engine.Record{At: shop.Start, Decide: true})
	tape.keep(engine.Record{At: shop.Start, Decide: true})
	records, err := engine.DecodeTrace(read(t, tape))
	if err != nil {
		t.Fatal(err)
	}
	if len(records) != 3 || !strings.Contains(records[2].End, "clock") {
		t.Errorf("records %+v, want the beginning, one call and the end", records)
	}
}

// This process compares times by the monotonic clock, and another one that reads them by wall time. Both must see the
// same distance.
func TestWallTimeLiesAsFarApartAsMonotonicTime(t *testing.T) {
	t.Parallel()
	clock := NewClock()
	first := clock.Now()
	for range 10000 {
		now := clock.Now()
		if here, there := now.Sub(first), now.Round(0).Sub(first.Round(0)); here != there {
			t.Fatalf("%v here, %v from the wall clock", here, there)
		}
	}
}

func TestASteadyClockFollowsAClockThatIsSet(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		wall time.Duration // after a second
		want time.Duration
		sets int
	}{
		"two readings apart": {wall: time.Second + 90*time.Nanosecond, want: time.Second},
		"set forward":        {wall: time.Hour, want: time.Hour, sets: 1},
		"set back":           {wall: -time.Minute, want: -time.Minute, sets: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wall, elapsed := shop.Start, time.Duration(0)
			clock := &Clock{wall: func() time.Time { return wall }, elapsed: func() time.Duration { return elapsed }, base: shop.Start}
			wall, elapsed = shop.Start.Add(tc.wall), time.Second
			if got := clock.Now().Sub(shop.Start); got != tc.want || clock.Sets() != tc.sets {
				t.Errorf("tells %v and was set %d times, want %v and %d", got, clock.Sets(), tc.want, tc.sets)
			}
			wall, elapsed = wall.Add(time.Minute), elapsed+time.Minute
			if got := clock.Now().Sub(shop.Start); got != tc.want+time.Minute || clock.Sets() != tc.sets {
				t.Errorf("a minute on it tells %v and was set %d times, want %v and %d", got, clock.Sets(), tc.want+time.Minute, tc.sets)
			}
		})
	}
}
