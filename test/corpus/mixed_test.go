package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/simulate/report"
)

// The days of a seed must never change, because results are compared over years.
func TestMixedDaysAreThoseOfTheirSeeds(t *testing.T) {
	t.Parallel()
	h := sha256.New()
	for seed := 1; seed <= 600; seed++ {
		h.Write([]byte(newMixedDay(seed).scenario(100, 1, "")))
	}
	const want = "d38b2bba856f77e28e369cac2d20d19291d952064dbb36e0b811959212be07ac"
	if got := hex.EncodeToString(h.Sum(nil)); got != want {
		t.Errorf("the mixed days of seeds 1 to 600 have changed: sha256 %s, want %s", got, want)
	}
}

func TestHarmBeginsAboveWhatIsForgiven(t *testing.T) {
	t.Parallel()
	// The bounds are 1.25*100+60 = 185 s, 1.25*400+60 = 560 s and 1.25*40+20 = 70 attempts.
	limited := outcome{meanWait: 100, longestWait: 400, throttled: 40}
	for name, tc := range map[string]struct {
		supply       supply
		alone, paced outcome
		want         []harm
	}{
		"at every bound":               {supply: shortSupply, alone: limited, paced: outcome{meanWait: 185, longestWait: 560, throttled: 70}},
		"the mean wait":                {supply: shortSupply, alone: limited, paced: outcome{meanWait: 186}, want: []harm{laterHarm}},
		"the longest wait":             {supply: shortSupply, alone: limited, paced: outcome{longestWait: 561}, want: []harm{laterHarm}},
		"throttled attempts":           {supply: shortSupply, alone: limited, paced: outcome{throttled: 71}, want: []harm{refusedHarm}},
		"an eviction with ample quota": {supply: ampleSupply, paced: outcome{evictions: 1}, want: []harm{meddlingHarm}},
		"an eviction with tight quota": {supply: tightSupply, paced: outcome{evictions: 1}},
		"an eviction after throttling": {supply: ampleSupply, alone: limited, paced: outcome{evictions: 1}},
		"a pod that never starts":      {supply: shortSupply, alone: limited, paced: outcomeOf(report.Policy{UnfinishedPods: 1}), want: []harm{laterHarm}},
		"five 429s for each attempt":   {supply: shortSupply, paced: outcomeOf(report.Policy{Throttled: 100, ThrottledAttempts: 20})},
		"no new pod":                   {supply: shortSupply, paced: outcomeOf(report.Policy{})},
	} {
		if got := harmsOf(tc.alone, tc.paced, tc.supply); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %v, want %v", name, got, tc.want)
		}
	}
}

func TestHarmCountsOnlyIfItShowsInEveryDraw(t *testing.T) {
	t.Parallel()
	later := outcome{meanWait: 1000}
	refused := outcome{throttled: 1000}
	both := outcome{meanWait: 1000, throttled: 1000}
	for name, tc := range map[string]struct {
		draws []outcome // all that may be played
		want  []harm
	}{
		"never":                 {draws: []outcome{{}}},
		"twice":                 {draws: []outcome{later, later, {}}},
		"another one each time": {draws: []outcome{later, refused}},
		"one of two":            {draws: []outcome{both, both, refused}, want: []harm{refusedHarm}},
	} {
		var r mixedResult
		err := r.findHarms(func(draw int) (alone, paced outcome, err error) { return outcome{}, tc.draws[draw-1], nil })
		if err != nil || !slices.Equal(r.harms, tc.want) || r.paced != tc.draws[0] {
			t.Errorf("%s: %v with %+v (%v), want %v with the first draw", name, r.harms, r.paced, err, tc.want)
		}
	}
}

func TestABrokenPromiseOfMixedDaysIsSaid(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		days    int
		harmful [][]harm
		failed  int
		want    int
	}{
		"kept":                  {days: 600},
		"one day in 600":        {days: 600, harmful: [][]harm{{laterHarm, refusedHarm}}},
		"that day among fewer":  {days: 30, harmful: [][]harm{{laterHarm}}},
		"two days in 600":       {days: 600, harmful: [][]harm{{laterHarm}, {refusedHarm}}, want: 1},
		"two days in 1200":      {days: 1200, harmful: [][]harm{{laterHarm}, {refusedHarm}}},
		"meddling in 1200 days": {days: 1200, harmful: [][]harm{{meddlingHarm}}, want: 1},
		"not simulated":         {failed: 1, want: 1},
	} {
		days := make([]mixedResult, tc.days)
		for i, harms := range tc.harmful {
			days[i].harms = harms
		}
		if broken := brokenMixedPromises(days, tc.failed); len(broken) != tc.want {
			t.Errorf("%s: %d promises are broken, want %d: %q", name, len(broken), tc.want, broken)
		}
	}
}

func TestAHarmfulDayIsWrittenAsAScenarioWithTheSameResult(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Setenv("TMPDIR", t.TempDir())
	day, err := compareMixed(t.Context(), newMixedDay(3), "")
	if err != nil || day.alone.throttled == 0 || day.alone == day.paced {
		t.Fatalf("the day must meet its limit, or the test proves nothing: %s (%v)", day, err)
	}
	day.harms = []harm{meddlingHarm} // so that the test needs no fault in the engine
	var printed bytes.Buffer
	if err := (settings{worst: 1}).reportMixed([]mixedResult{day}, 0, &printed); err == nil {
		t.Error("a day with meddling is no error")
	}
	_, rest, found := strings.Cut(printed.String(), "kubectl pace simulate ")
	if !found {
		t.Fatalf("no command is printed:\n%s", &printed)
	}
	file, _, _ := strings.Cut(rest, "\n")

	var out, messages bytes.Buffer
	env := plugin.System()
	env.Args = []string{"kubectl-pace", "simulate", strings.Trim(file, "'"), "-o", "json"}
	env.Out = &out
	env.Err = &messages
	code := plugin.Main(t.Context(), env)
	var result report.Result
	if err := json.Unmarshal(out.Bytes(), &result); err != nil || code != plugin.ExitOK {
		t.Fatalf("exit code %d, %v:\n%s", code, err, &messages)
	}
	if alone, paced := outcomeOf(result.Policies[0]), outcomeOf(result.Policies[1]); alone != day.alone || paced != day.paced {
		t.Errorf("the command gives %+v and %+v, want %+v and %+v", alone, paced, day.alone, day.paced)
	}
}

// The first days take under 15 s of CPU. They are chosen by their number, and not by their result. The command plays all.
func TestPromisesHoldOnTheFirstMixedDays(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	const days = "1-48"
	seeds, err := parseSeeds(days)
	if err != nil {
		t.Fatal(err)
	}
	var printed bytes.Buffer
	if err := (settings{worst: 10}).runMixed(t.Context(), seeds, &printed); err != nil {
		t.Errorf("go run ./test/corpus -mixed %s: %v", days, err)
	}
	t.Log(printed.String())
}
