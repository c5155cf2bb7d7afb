package suite

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func group(cases ...Case) Group {
	return Group{
		Name: "cluster", Cases: cases,
		Open:  func(context.Context) error { return nil },
		Close: func(context.Context, bool) error { return nil },
	}
}

// starts records after how many seconds of the fake clock each case began.
type starts struct {
	began time.Time
	mu    sync.Mutex
	after map[string]int
}

func newStarts() *starts { return &starts{began: time.Now(), after: map[string]int{}} }

func (s *starts) takes(name string, seconds int) Case {
	return Case{Name: name, Run: func(context.Context, *Report) error {
		s.mu.Lock()
		s.after[name] = int(time.Since(s.began).Seconds())
		s.mu.Unlock()
		time.Sleep(time.Duration(seconds) * time.Second)
		return nil
	}}
}

func TestAMissedBoundFailsACaseUnlessItIsTolerated(t *testing.T) {
	t.Parallel()
	slow := errors.New("it took 16 s")
	broken := errors.New("a pod was lost")
	for name, tc := range map[string]struct {
		tolerates        bool
		missed, returned error
		wantErr          error
	}{
		"within its bounds":    {},
		"missed":               {missed: slow, wantErr: slow},
		"tolerated":            {tolerates: true, missed: slow},
		"tolerated and broken": {tolerates: true, missed: slow, returned: broken, wantErr: broken},
	} {
		c := Case{Name: name, ToleratesMisses: tc.tolerates, Run: func(_ context.Context, r *Report) error {
			r.Miss(tc.missed)
			return tc.returned
		}}
		result := c.run(t.Context(), time.Minute)
		if !errors.Is(result.Err, tc.wantErr) {
			t.Errorf("%s: the error is %v, want %v", name, result.Err, tc.wantErr)
		}
		if shown := strings.Contains(result.String(), slow.Error()); shown != (tc.missed != nil) {
			t.Errorf("%s: the result is shown as\n%s", name, result)
		}
	}
}

func TestRunCountsWhatBecameOfCases(t *testing.T) {
	t.Parallel()
	pass := Case{Name: "pass", Run: func(context.Context, *Report) error { return nil }}
	fail := Case{Name: "fail", Run: func(context.Context, *Report) error { return errors.New("429 seen") }}
	crash := Case{Name: "crash", Run: func(context.Context, *Report) error { panic("no pod") }}
	lacking := Case{Name: "lacking", Lacks: "a program", Run: fail.Run}
	tests := map[string]struct {
		cases   []Case
		want    string
		wantErr string
	}{
		"all pass":         {cases: []Case{pass}, want: "e2e suite=s passed=1 failed=0 skipped=0 seconds=0"},
		"one fails":        {cases: []Case{pass, fail}, want: "e2e suite=s passed=1 failed=1 skipped=0 seconds=0", wantErr: "1 cases failed: fail"},
		"a panic fails":    {cases: []Case{crash, pass}, want: "e2e suite=s passed=1 failed=1 skipped=0 seconds=0", wantErr: "1 cases failed: crash"},
		"one is not run":   {cases: []Case{pass, lacking}, want: "e2e suite=s passed=1 failed=0 skipped=0 seconds=0 not_run=1"},
		"nothing selected": {want: "e2e suite=s passed=0 failed=0 skipped=0 seconds=0", wantErr: "no case was run"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := Run(t.Context(), Options{Name: "s", Patience: time.Minute}, []Group{group(tc.cases...)})
				if diff := cmp.Diff(tc.want, s.String()); diff != "" {
					t.Errorf("summary (-want +got):\n%s", diff)
				}
				got := ""
				if err := s.Err(); err != nil {
					got = err.Error()
				}
				if diff := cmp.Diff(tc.wantErr, got); diff != "" {
					t.Errorf("error (-want +got):\n%s", diff)
				}
			})
		})
	}
}

// Two groups may be open, and the first takes two cases at a time. The third opens when the second closes after 4 s, and the exclusive one when the first
// does after 11 s.
func TestCasesRunSideBySideUnlessTheyHaveAReason(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStarts()
		exclusive := group(s.takes("timed", 1))
		exclusive.Exclusive = true
		shared := group(s.takes("long", 10), s.takes("short", 1), s.takes("next", 1))
		shared.Parallel = 2
		shared.Last = []Case{s.takes("replay", 1)}
		inTurn := group(s.takes("kill", 2), s.takes("drain", 2))
		inTurn.Alone = "it stops the controller"
		Run(t.Context(), Options{Groups: 2, Parallel: 10, Patience: time.Hour}, []Group{exclusive, shared, inTurn, group(s.takes("third", 1))})
		want := map[string]int{"long": 0, "short": 0, "next": 1, "replay": 10, "kill": 0, "drain": 2, "third": 4, "timed": 11}
		if diff := cmp.Diff(want, s.after); diff != "" {
			t.Errorf("began (-want +got):\n%s", diff)
		}
	})
}

// The machine is busy for 30 s, and each look takes 1 s.
func TestABusyMachineRunsFewCasesAndOpensGroupsLast(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStarts()
		busy := func(context.Context) bool {
			time.Sleep(time.Second)
			return time.Since(s.began) < 30*time.Second
		}
		var cases []Case
		for i := range 6 {
			cases = append(cases, s.takes(fmt.Sprint(i+1), 100))
		}
		Run(t.Context(), Options{Groups: 2, Parallel: 10, Patience: time.Hour, Busy: busy}, []Group{group(cases...), group(s.takes("other", 1))})
		if s.after["4"] >= 30 || s.after["5"] != 30 || s.after["other"] <= s.after["6"] {
			t.Errorf("began after %v s; want four cases while the machine is busy, the fifth after 30 s, and the other group last", s.after)
		}
	})
}

func TestAFixtureThatFailsFailsTheRunAndNoOtherGroup(t *testing.T) {
	t.Parallel()
	pass := Case{Name: "pass", Run: func(context.Context, *Report) error { return nil }}
	broken, leaky := group(pass), group(pass)
	broken.Open = func(context.Context) error { return errors.New("no node is Ready") }
	leaky.Close = func(context.Context, bool) error { return errors.New("a policy is left") }
	s := Run(t.Context(), Options{Patience: time.Minute}, []Group{broken, leaky, group(pass)})
	if diff := cmp.Diff([]int{2, 2, 1}, []int{s.Passed, s.Failed, s.Skipped}); diff != "" {
		t.Errorf("passed, failed, skipped (-want +got):\n%s", diff)
	}
}

func TestACaseEndsAtItsTimeLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var got Result
		Run(t.Context(), Options{Patience: time.Minute, Finished: func(r Result) { got = r }}, []Group{group(Case{
			Name:    "slow",
			Run:     func(ctx context.Context, _ *Report) error { <-ctx.Done(); return errors.New("waiting for pods") },
			Inspect: func(context.Context) string { return "held: 3 pods" },
		})})
		want := "FAILED   slow                                   60.0s\n" +
			"" +
			"    waiting for pods (the case took longer than 1m0s)\n    held: 3 pods"
		if diff := cmp.Diff(want, got.String()); diff != "" {
			t.Errorf("result (-want +got):\n%s", diff)
		}
	})
}

func TestACaseRunsOnceAndIsClearedAfterItsEvidence(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		run      func(context.Context) error
		clearErr error
		want     string
	}{
		"passes":            {run: func(context.Context) error { return nil }, want: "run clear close"},
		"fails":             {run: func(context.Context) error { return errors.New("429") }, want: "run inspect clear keep-logs close"},
		"panics":            {run: func(context.Context) error { panic("no pod") }, want: "run inspect clear keep-logs close"},
		"times out":         {run: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }, want: "run inspect clear keep-logs close"},
		"cannot be cleared": {run: func(context.Context) error { return nil }, clearErr: errors.New("stuck"), want: "run clear keep-logs close"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var calls []string
			called := func(ctx context.Context, what string) {
				if ctx.Err() == nil {
					calls = append(calls, what)
				}
			}
			g := group(Case{
				Run: func(ctx context.Context, _ *Report) error {
					called(ctx, "run")
					return tc.run(ctx)
				},
				Inspect: func(ctx context.Context) string {
					called(ctx, "inspect")
					return ""
				},
				Clear: func(ctx context.Context) error {
					called(ctx, "clear")
					return tc.clearErr
				},
			})
			g.Close = func(ctx context.Context, anyFailed bool) error {
				if anyFailed {
					called(ctx, "keep-logs")
				}
				called(ctx, "close")
				return nil
			}
			Run(t.Context(), Options{Patience: time.Minute}, []Group{g})
			if got := strings.Join(calls, " "); got != tc.want {
				t.Errorf("a case that %s: %s, want %s", name, got, tc.want)
			}
		})
	}
}

func TestAnInterruptSkipsWhatHasNotBegun(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	s := Run(ctx, Options{Patience: time.Minute}, []Group{
		group(
			Case{Name: "first", Run: func(context.Context, *Report) error { cancel(); return nil }},
			Case{Name: "second", Run: func(context.Context, *Report) error { return nil }},
		),
		group(Case{Name: "third", Run: func(context.Context, *Report) error { return nil }}),
	})
	if diff := cmp.Diff([]int{1, 0, 2}, []int{s.Passed, s.Failed, s.Skipped}); diff != "" {
		t.Errorf("passed, failed, skipped (-want +got):\n%s", diff)
	}
	if s.Err() == nil {
		t.Error("a run with skipped cases passed")
	}
}

func TestNotesEndTheLine(t *testing.T) {
	t.Parallel()
	var r Report
	r.Note("pulls", 24)
	r.Note("429", 0)
	line := Result{Case: "rollout", Took: 21300 * time.Millisecond, Notes: r.String()}.String()
	if !strings.HasSuffix(line, "21.3s  pulls=24 429=0") || !strings.HasPrefix(line, "ok ") {
		t.Errorf("line %q", line)
	}
}
