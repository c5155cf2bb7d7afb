package scene

import (
	"flag"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/limiter"
)

func parse(t *testing.T, args ...string) *Scene {
	t.Helper()
	set := flag.NewFlagSet("demo", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	s, err := Parse(set, args)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The real cluster must be the simulated one, also when flags change it.
func TestOneCase(t *testing.T) {
	t.Parallel()
	for name, args := range map[string][]string{"as it is": nil, "by flags": {"-nodes", "5", "-limit", "7", "-window", "2m"}} {
		s := parse(t, args...)
		spec := s.scenario.Spec
		if args != nil && (s.Nodes != 5 || s.Limit != 7 || s.Window != 2*time.Minute || s.Workloads[0].Replicas != 5) {
			t.Errorf("%s: the flags are lost: %+v", name, s)
		}
		simulatedNodes := 0
		for _, pool := range spec.NodePools {
			simulatedNodes += pool.Nodes
		}
		if simulatedNodes != s.Nodes {
			t.Errorf("%s: %d nodes are simulated, %d are started", name, simulatedNodes, s.Nodes)
		}
		want := limiter.Config{Type: limiter.RollingLog, Limit: s.Limit, Window: s.Window, Headers: true}
		if diff := cmp.Diff(want, spec.Registries[0].Limiters[0].Config()); diff != "" {
			t.Errorf("%s: limit (-real +simulated):\n%s", name, diff)
		}
		changed := map[string]string{}
		changedAt := map[string]time.Duration{}
		for _, e := range spec.Timeline {
			if e.SetImage == nil {
				t.Errorf("%s: the real cluster does not play %+v", name, e)
				continue
			}
			changed[e.SetImage.Workload] = e.SetImage.Image
			changedAt[e.SetImage.Workload] = e.At
		}
		var simulated []Workload
		for _, w := range spec.Workloads {
			simulated = append(simulated, Workload{Name: w.Name, Replicas: w.Replicas, ReleasedAfter: changedAt[w.Name]})
		}
		if diff := cmp.Diff(s.Workloads, simulated); diff != "" {
			t.Errorf("%s: workloads (-real +simulated):\n%s", name, diff)
		}
		for _, w := range s.Workloads {
			if changed[w.Name] != w.Name {
				t.Errorf("%s: %s gets image %q, on the real cluster one of its own", name, w.Name, changed[w.Name])
			}
		}
	}
}

// The times are those of demo.yaml. A release that takes long does not delay the next.
func TestReleasesBeginAtTheirTimes(t *testing.T) {
	t.Parallel()
	s := parse(t)
	synctest.Test(t, func(t *testing.T) {
		first := time.Now()
		var began sync.Map
		err := s.Release(t.Context(), func(w Workload) error {
			began.Store(w.Name, time.Since(first))
			time.Sleep(time.Minute)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]time.Duration{"api": 0, "web": 3 * time.Second, "search": 6 * time.Second} {
			if got, _ := began.Load(name); got != want {
				t.Errorf("the release of %s began after %v, want %s", name, got, want)
			}
		}
	})
}

func TestOneNodeCannotBeLost(t *testing.T) {
	t.Parallel()
	if _, err := Parse(flag.NewFlagSet("demo", flag.ContinueOnError), []string{"-nodes", "1"}); err == nil {
		t.Error("a single node is taken, and then lost: no pod would ever be ready again")
	}
}

// Spread over all nodes the pods need more pulls than the registry allows. On three nodes for each
// workload they do not.
func TestLimitsMatter(t *testing.T) {
	t.Parallel()
	s := parse(t)
	if spread := int64(s.Pods()); spread <= s.Limit {
		t.Errorf("%d pulls fit into %d: there is nothing to show", spread, s.Limit)
	}
	if joined := int64(3 * len(s.Workloads)); joined > s.Limit {
		t.Errorf("%d pulls do not fit into %d", joined, s.Limit)
	}
}

func TestSimulated(t *testing.T) {
	t.Parallel()
	s := parse(t)
	played, err := s.Simulate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if played.Alone.Refused == 0 || played.Alone.Pulls != int64(s.Pods()) {
		t.Errorf("left alone: %+v, want refusals and a pull for each of %d pods", played.Alone, s.Pods())
	}
	if err := played.Verdict(); err != nil {
		t.Error(err)
	}
	if played.Alone.Lost.Took <= 0 || played.Paced.Lost.Took <= 0 {
		t.Errorf("no pod was replaced after the loss of a node: left alone %+v, with Pace %+v", played.Alone.Lost, played.Paced.Lost)
	}
}

func TestVerdict(t *testing.T) {
	t.Parallel()
	alone := Outcome{Took: 90 * time.Second, Refused: 40}
	for name, tc := range map[string]struct {
		played Played
		wants  string
	}{
		"kept":                     {Played{alone, Outcome{Took: 30 * time.Second}}, ""},
		"too slow":                 {Played{alone, Outcome{Took: 31 * time.Second}}, "2.9 times as fast"},
		"refused":                  {Played{alone, Outcome{Took: time.Second, Refused: 2}}, "throttled 2 requests"},
		"refused after a loss":     {Played{alone, Outcome{Took: time.Second, Lost: Loss{Refused: 3}}}, "throttled 3 requests"},
		"slow after a loss":        {Played{alone, Outcome{Took: time.Second, Lost: Loss{Took: 81 * time.Second}}}, "ready 1m21s later"},
		"half on one node":         {Played{alone, Outcome{Took: time.Second, FullestNode: map[string]float64{"web": 0.5}}}, ""},
		"five of eight":            {Played{alone, Outcome{Took: time.Second, FullestNode: map[string]float64{"web": 0.625}}}, "62% of a service"},
		"never ready":              {Played{alone, Outcome{}}, "0.0 times as fast"},
		"no limit in reach, equal": {Played{Outcome{Took: 30 * time.Second}, Outcome{Took: 30 * time.Second}}, ""},
	} {
		err := tc.played.Verdict()
		if (err == nil) != (tc.wants == "") || err != nil && !strings.Contains(err.Error(), tc.wants) {
			t.Errorf("%s: %v, want %q", name, err, tc.wants)
		}
	}
}

// Programs read these keys.
func TestLine(t *testing.T) {
	t.Parallel()
	s := parse(t, "-nodes", "4", "-limit", "8", "-window", "1m")
	real := Played{
		Alone: Outcome{Took: 150 * time.Second, Refused: 200, Pulls: 16, FullestNode: map[string]float64{"api": 0.25}, Lost: Loss{Took: 9 * time.Second, Refused: 3}},
		Paced: Outcome{Took: 75 * time.Second, Pulls: 16, Spread: 66 * time.Second, FullestNode: map[string]float64{"api": 0.5, "web": 0.375}, Lost: Loss{Took: 8 * time.Second}},
	}
	// 16 pulls at 8 a minute: the last is a minute after the first at the earliest.
	want := "demo nodes=4 pods=12 pulls=16 limit=8 window_s=60 unpaced_429=200 unpaced_s=150 paced_429=0 paced_s=75 bound_s=60 ratio=1.100 "
	if got := s.Line(Played{}, real); !strings.HasPrefix(got, want) || !strings.Contains(got, " faster=2.0 ") || strings.Contains(got, "\n") {
		t.Errorf("%s\nwant %s...", got, want)
	}
	want = " unpaced_fullest_node=0.250 unpaced_lost_node_429=3 unpaced_lost_node_s=9 paced_fullest_node=0.500 paced_lost_node_429=0 paced_lost_node_s=8 simulated_unpaced_fullest_node="
	if got := s.Line(Played{}, real); !strings.Contains(got, want) {
		t.Errorf("%s\nwant ...%s...", got, want)
	}
}

func TestTableIsSideBySide(t *testing.T) {
	t.Parallel()
	one := Played{
		Outcome{Took: 2 * time.Minute, Pulls: 32, Refused: 275, Nodes: map[string]int{"api": 8, "web": 8}, Lost: Loss{Took: 40 * time.Second, Refused: 15}},
		Outcome{Took: 12 * time.Second, Pulls: 12, Nodes: map[string]int{"api": 4, "web": 3, "cart": 3}, FullestNode: map[string]float64{"api": 0.25, "web": 0.375}, Lost: Loss{Took: 8 * time.Second}},
	}
	var text strings.Builder
	if err := Table(&text, Column{"SIMULATED", one}, Column{"REAL", one}); err != nil {
		t.Fatal(err)
	}
	want := `                              SIMULATED                  REAL
                              without Pace   with Pace   without Pace   with Pace
all pods ready after          2m00s          12.0s       2m00s          12.0s
pulls                         32             12          32             12
throttled (429)               275            0           275            0
nodes a service runs on       8              3 to 4      8              3 to 4
share of the fullest node     -              38%         -              38%
a node is lost: ready after   40.0s          8.00s       40.0s          8.00s
throttled meanwhile           15             0           15             0
`
	if diff := cmp.Diff(want, text.String()); diff != "" {
		t.Errorf("table (-want +got):\n%s", diff)
	}
}
