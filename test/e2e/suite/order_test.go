package suite

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Two at a time, the cases need 300 s. The long one must start in the first second, and each of the 20 others does so once in 291 draws.
func TestASeedDecidesTheOrderAndALongCaseComesEarly(t *testing.T) {
	t.Parallel()
	timings := Timings{"long": {Took: 300 * time.Second}}
	for i := range 20 {
		timings[fmt.Sprint(i)] = Timing{Took: 10 * time.Second}
	}
	all := slices.Sorted(maps.Keys(timings))
	var g Group
	for _, name := range all {
		g.Cases = append(g.Cases, Case{Name: name})
	}
	order := func(seed uint64) (names []string) {
		for _, c := range Shuffle([]Group{g}, seed, timings, Options{Parallel: 2})[0].Cases {
			names = append(names, c.Name)
		}
		return names
	}
	for seed := range uint64(10) {
		got := order(seed)
		if !slices.Equal(got, order(seed)) || slices.Equal(got, order(seed+1)) {
			t.Errorf("seed %d gives %v and %v, and the next seed %v", seed, got, order(seed), order(seed+1))
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), all) || slices.Index(got, "long") > 1 {
			t.Errorf("seed %d gives %v; want every case once, and the long one among the first two", seed, got)
		}
	}
}

func TestTimingsAreReadAsWrittenAndTheSlowestComeFirst(t *testing.T) {
	t.Parallel()
	timings := Timings{"a/quick": {Took: time.Second}, "b/gone": {Took: 5 * time.Minute, Alone: "it stops Pace"}, "c/paced": {Took: 40 * time.Second}}
	read, err := ParseTimings(strings.ReplaceAll(timings.String(), "\n", "\r\n"))
	if diff := cmp.Diff(timings, read); err != nil || diff != "" {
		t.Errorf("read with %v (-want +got):\n%s", err, diff)
	}
	const want = "CASE     TOOK  RUNS ALONE BECAUSE\nb/gone   300s  it stops Pace\nc/paced  40s\n"
	if diff := cmp.Diff(want, timings.Slowest(2)); diff != "" {
		t.Errorf("the slowest (-want +got):\n%s", diff)
	}
	if _, err := ParseTimings(want + "d/new soon\n"); err == nil || !strings.Contains(err.Error(), "line 4") {
		t.Errorf("a wrong duration gives %v, want its line", err)
	}
}
