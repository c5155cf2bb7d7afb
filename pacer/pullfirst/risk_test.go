package pullfirst

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/intake"
)

func TestWhichDeletionsAreHeld(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		deletion Deletion
		answer   Risk
		short    bool
		want     Risk
		counted  bool // the quota was asked, and so has counted a deletion that passes
	}{
		"nothing is wrong":                   {deletion: Deletion{Lacks: true}, counted: true},
		"the node has the images":            {deletion: Deletion{Always: true, Paused: true, Waves: true, OthersHeld: true}, answer: RegistryFails, short: true},
		"the quota is short":                 {deletion: Deletion{Lacks: true}, short: true, want: QuotaShort, counted: true},
		"the image is missing":               {deletion: Deletion{Lacks: true}, answer: ImageMissing, want: ImageMissing},
		"the workload is paused":             {deletion: Deletion{Lacks: true, Paused: true}, want: Paused},
		"the policy has waves":               {deletion: Deletion{Lacks: true, Waves: true}, want: Waves},
		"the setting is Always":              {deletion: Deletion{Lacks: true, Always: true}, want: Always},
		"another deletion is held":           {deletion: Deletion{Lacks: true, OthersHeld: true}, want: OthersHeld},
		"only a HEAD, which needs no quota":  {deletion: Deletion{Asks: true, Waves: true}, short: true},
		"only a HEAD, with Always":           {deletion: Deletion{Asks: true, Always: true}, want: Always},
		"only its own node has the images":   {deletion: Deletion{OthersLack: true}, want: OtherNodesLack},
		"only a HEAD, which gets no answer":  {deletion: Deletion{Asks: true}, answer: RegistryFails, want: RegistryFails},
		"only a HEAD, while another is held": {deletion: Deletion{Asks: true, OthersHeld: true}, want: OthersHeld},
	} {
		counted := false
		tc.deletion.Probe = func() Risk { return tc.answer }
		tc.deletion.Covered = func() bool {
			counted = true
			return !tc.short
		}
		if got := tc.deletion.Judge(); got != tc.want || counted != tc.counted {
			t.Errorf("%s: held for %q, quota asked: %t; want %q, %t", name, got, counted, tc.want, tc.counted)
		}
	}
}

func TestWhatAnAccountCanSpare(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		edit func(*engine.View)
		want core.Units
	}{
		"half of what the least urgent class may spend": {func(*engine.View) {}, 20},
		"as much as starts without a gate":              {func(v *engine.View) { v.Headroom = 30 }, 30},
		"no limit":                                      {func(v *engine.View) { v.Unlimited, v.Headroom = true, 7 }, 7},
		"pods wait":                                     {func(v *engine.View) { v.Held = 1 }, 0},
		"paused":                                        {func(v *engine.View) { v.Paused = true }, 0},
		"the circuit breaker is open":                   {func(v *engine.View) { v.Breaker.State = feedback.Paused }, 0},
	} {
		var view engine.View
		view.Available = []core.Units{core.ClassNodeCritical: 45, core.ClassCI: 40}
		view.Breaker.State = feedback.OK
		tc.edit(&view)
		if got := AccountOf(&view).Spare(); got != tc.want {
			t.Errorf("%s: %d units, want %d", name, got, tc.want)
		}
	}
}

func twoUnits() []intake.Need[string] { return []intake.Need[string]{{Payer: "hub", Units: 2}} }

func TestTheQuotaCountsDeletionsUntilTheBooksHaveThem(t *testing.T) {
	t.Parallel()
	var q Quota[string, string]
	if q.Covers(began, "db", 1, twoUnits()) || !q.Covers(began, "db", 1, nil) {
		t.Fatal("want that a payer without books covers nothing, and that a pull without a payer is covered")
	}
	q.Offer("hub", 5)
	for i, want := range []bool{true, true, false} {
		if got := q.Covers(began, "agent", 1, twoUnits()); got != want {
			t.Fatalf("5 units cover deletion %d: %t, want %t", i+1, got, want)
		}
	}
	q.Booked(began)
	if !q.Covers(began.Add(time.Minute), "agent", 1, twoUnits()) {
		t.Error("deletions that the books have are counted twice")
	}
	q.Gone("hub")
	if q.Covers(began.Add(time.Minute), "agent", 1, twoUnits()) {
		t.Error("a payer that is gone still covers a deletion")
	}
}

func TestPodsThatAreDeletedTogetherGetOneAnswer(t *testing.T) {
	t.Parallel()
	var q Quota[string, string]
	q.Offer("hub", 7)
	if q.Covers(began, "wiki", 4, twoUnits()) {
		t.Fatal("7 units cover 4 pods of 2 units")
	}
	if !q.Covers(began, "wiki", 3, twoUnits()) || q.Covers(began, "db", 1, twoUnits()) {
		t.Fatal("want that the first of 3 pods takes 6 of 7 units")
	}
	q.Offer("hub", 0)
	if !q.Covers(began.Add(AskedWithin-1), "wiki", 2, twoUnits()) {
		t.Error("the second pod is held, although the first is gone")
	}
	if q.Covers(began.Add(AskedWithin), "wiki", 1, twoUnits()) {
		t.Error("the answer still counts when the controller has asked for all pods")
	}
}
