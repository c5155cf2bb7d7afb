package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// The days of a seed must never change, because results are compared over years.
func TestMixedDaysAreThoseOfTheirSeeds(t *testing.T) {
	t.Parallel()
	h := sha256.New()
	for seed := 1; seed <= 600; seed++ {
		h.Write([]byte(newMixedDay(seed).scenario(100, "")))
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
		if got := (mixedResult{supply: tc.supply, alone: tc.alone, paced: tc.paced}).shownHarms(); !slices.Equal(got, tc.want) {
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
		r, harms, err := findHarms(func(draw int) (mixedResult, error) { return mixedResult{paced: tc.draws[draw]}, nil })
		if err != nil || !slices.Equal(harms, tc.want) || r.paced != tc.draws[0] {
			t.Errorf("%s: %v with %+v (%v), want %v with the first draw", name, harms, r.paced, err, tc.want)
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
		"one day in 200":        {days: 200, harmful: [][]harm{{laterHarm, refusedHarm}}},
		"that day among fewer":  {days: 30, harmful: [][]harm{{laterHarm}}},
		"two days in 200":       {days: 200, harmful: [][]harm{{laterHarm}, {refusedHarm}}, want: 1},
		"two days in 400":       {days: 400, harmful: [][]harm{{laterHarm}, {refusedHarm}}},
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

// The harm of this made-up fault needs two workloads, an event of the first and the sidecar of the second.
func TestADayShrinksToWhatItsHarmNeeds(t *testing.T) {
	t.Parallel()
	for seed := 1; seed <= 30; seed++ {
		day := newMixedDay(seed)
		changed := slices.IndexFunc(day.timeline, func(e mixedEvent) bool { return strings.HasPrefix(e.target, "w") })
		if changed < 0 {
			continue
		}
		event := day.timeline[changed]
		withSidecar := slices.IndexFunc(day.workloads, func(w mixedWorkload) bool { return len(w.images) > 1 && w.name != event.target })
		if withSidecar < 0 {
			continue
		}
		sidecar := "images: [" + day.workloads[withSidecar].name + ", proxy]"
		before := day.unlimitedScenario()
		small := shrink(day, func(d *mixedDay) bool {
			return slices.Contains(d.timeline, event) && strings.Contains(d.unlimitedScenario(), sidecar)
		})
		text := small.unlimitedScenario()
		if len(small.workloads) != 2 || len(small.timeline) != 1 || len(small.pools) > 2 || strings.Count(text, "proxy") != 1 ||
			strings.Contains(text, "autoscaler") || strings.Contains(text, "localStorage: true") || strings.Contains(text, "Always") {
			t.Errorf("day %d keeps more than %q and %q:\n%s", seed, event.action, sidecar, text)
		}
		if day.unlimitedScenario() != before {
			t.Errorf("shrinking has changed day %d itself", seed)
		}
	}
}

func TestEachFeatureIsTurnedOffAlone(t *testing.T) {
	t.Parallel()
	for _, f := range features() {
		s, err := scenario.With([]byte(newMixedDay(3).scenario(100, "placement: {}")), f.edit())
		if err != nil {
			t.Fatalf("%s: %v", f.name, err)
		}
		policy := s.Spec.Policies[1].Pace.Policy
		off := map[string]bool{
			"packing":       policy.Placement.Follow == "Never",
			"the guard":     policy.Placement.NewNodes == "Never",
			"pulling first": policy.PullFirst != nil && policy.PullFirst.Rollouts == "Never",
		}
		for name, isOff := range off {
			if isOff != (name == f.name) {
				t.Errorf("without %s, %s is off: %t", f.name, name, isOff)
			}
		}
	}
}

func TestAHarmfulDayIsWrittenAsAScenarioWithTheSameResult(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Setenv("TMPDIR", t.TempDir())
	day, err := compareMixed(t.Context(), newMixedDay(3), "", minDemand)
	if err != nil || day.alone.throttled == 0 || day.alone == day.paced {
		t.Fatalf("the day must meet its limit, or the test proves nothing: %s (%v)", day, err)
	}
	day.harms = []harm{meddlingHarm} // so that the test needs no fault in the engine
	var printed bytes.Buffer
	if err := (settings{worst: 1}).reportMixed(t.Context(), []mixedResult{day}, 0, &printed); err == nil {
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

// Each scenario is a mixed day that was made small. Its story names the decision on which it depends.
func TestSmallDaysAtTheEdgeOfAQuotaShowNoHarm(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/harm/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d scenarios: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			play := mixedResult{scenario: string(text), supply: tightSupply}.player(t.Context())
			for draw := range harmDraws {
				if day, err := play(draw); err != nil || len(day.shownHarms()) > 0 {
					t.Errorf("draw %d: %v, %+v without Pace and %+v with it (%v)", draw, day.shownHarms(), day.alone, day.paced, err)
				}
			}
		})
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
