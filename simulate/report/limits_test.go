package report

import (
	"slices"
	"testing"
)

func TestStepsOfARolloutAreBlamedOnlyIfTheyMatterMost(t *testing.T) {
	t.Parallel()
	// The last pod waits for 3,000 s, 1,000 s of them after its creation. Without the steps it would wait for 1,000 s.
	const strategy = "your rollout strategy: pods are created only after earlier pods or steps"
	for name, tc := range map[string]struct {
		waits Waits
		want  string
	}{
		"fast pulls would leave 300 s":   {Waits{ForImages: 900, ForStart: 100}, causes[ForImages]},
		"fast pulls would leave 1,200 s": {Waits{ForImages: 600, ForStart: 400}, strategy},
		"ready nodes would leave 300 s":  {Waits{ForNode: 900, ForStart: 100}, causes[ForNode]},
		"applications start slowly":      {Waits{ForImages: 100, ForStart: 900}, strategy},
	} {
		p := Policy{MakespanSeconds: new(3000.0), Waits: tc.waits, LongestWait: &Wait{WaitedSeconds: 3000, BeforeCreationSeconds: 2000, Ready: true}}
		if got := (Result{Policies: []Policy{p}}).bottleneck(p, nil); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestHalfReadyIsADetailWhereTheTimelineDecidesIt(t *testing.T) {
	t.Parallel()
	for longestWait, want := range map[float64]bool{20: true, 7200: false} {
		r := Result{Policies: []Policy{{HalfReadySeconds: new(7200.0), LongestWait: &Wait{WaitedSeconds: longestWait}}}}
		columns := r.Table()
		i := slices.IndexFunc(columns, func(c Column) bool { return c.Head == "HALF READY" })
		if got := columns[i].Detail; got != want {
			t.Errorf("half of the pods are ready after 2 h, and none waits over %v s: Detail is %t, want %t", longestWait, got, want)
		}
	}
}
