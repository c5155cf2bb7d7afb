package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Each reading is used once. If the next pod is refused too, the one after it comes later each time, like the
// back-off of a kubelet.
func TestPodsAreReplacedNoMoreOftenThanTheyLearnFrom(t *testing.T) {
	t.Parallel()
	const hub = core.AccountID("hub")
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	one := []engine.Refused{{Pod: "a", Node: "n", Image: "app", Account: hub}} // refused long ago, and again each time
	shows := func(when, read time.Time, remaining core.Units) engine.Decision {
		return engine.Decision{At: when, Accounts: []engine.View{{Account: hub, Breaker: feedback.View{State: feedback.OK}, Books: quota.Books{Remaining: remaining, SentAt: read}}}}
	}
	costs := func(units core.Units) func(core.Image, core.AccountID) core.Units {
		return func(core.Image, core.AccountID) core.Units { return units }
	}
	var renewals engine.Renewals
	var after []time.Duration
	for when := start; when.Before(start.Add(time.Hour)); when = when.Add(10 * time.Second) {
		if len(renewals.Choose(shows(when, when, 1), slices.Values(one), costs(1))) > 0 {
			after = append(after, when.Sub(start))
		}
	}
	// A minute, and twice as long each time: 1, 2, 4, 8, 16 and 32 minutes apart, the last beyond the hour.
	if want := []time.Duration{0, time.Minute, 3 * time.Minute, 7 * time.Minute, 15 * time.Minute, 31 * time.Minute}; !slices.Equal(after, want) {
		t.Errorf("others are made after %v, want %v", after, want)
	}

	renewals = engine.Renewals{}
	two := []engine.Refused{{Pod: "a", Node: "n", Image: "app", Account: hub}, {Pod: "b", Node: "m", Image: "app", Account: hub}}
	if got := renewals.Choose(shows(start, start, 1), slices.Values(two), costs(1)); len(got) != 1 {
		t.Errorf("%d pods are replaced for one unit", len(got))
	}
	if got := renewals.Choose(shows(start.Add(time.Second), start, 1), slices.Values(two), costs(1)); len(got) != 0 {
		t.Error("a reading is spent twice")
	}
	renewals = engine.Renewals{}
	if got := renewals.Choose(shows(start, start, 3), slices.Values(two), costs(2)); len(got) != 1 {
		t.Errorf("%d pods are replaced for three units, and each asks for two", len(got))
	}
	renewals = engine.Renewals{}
	aged := []engine.Refused{{Pod: "a", Node: "n", Image: "app", Account: hub, At: start}, {Pod: "b", Node: "m", Image: "app", Account: hub, At: start.Add(-time.Minute)}}
	if got := renewals.Choose(shows(start.Add(time.Minute), start, 1), slices.Values(aged), costs(1)); len(got) != 1 || got[0].Pod != "b" {
		t.Errorf("replaced are %v, want the one that was refused longest ago", got)
	}
	renewals = engine.Renewals{}
	waited := shows(start, start, 2)
	waited.Accounts[0].Demand, waited.Accounts[0].Available = 2, slices.Repeat([]core.Units{2}, 7)
	if got := renewals.Choose(waited, slices.Values(two), costs(1)); len(got) != 0 {
		t.Errorf("%d pods are replaced with the units that held pods wait for", len(got))
	}
	paused := shows(start.Add(time.Minute), start.Add(time.Minute), 9)
	paused.Accounts[0].Breaker.State = feedback.Paused
	if got := renewals.Choose(paused, slices.Values(two), costs(1)); len(got) != 0 {
		t.Error("a pod is replaced while its account is paused")
	}
}

// A node's agent waits alone for its pull, and longest. Three pods of a service wait for another. One unit comes back.
func TestTheUnitGoesToThePullThatStartsMostPods(t *testing.T) {
	t.Parallel()
	const hub = core.AccountID("hub")
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	d := engine.Decision{At: now, Accounts: []engine.View{{Account: hub, Breaker: feedback.View{State: feedback.OK}, Books: quota.Books{Remaining: 1, SentAt: now}}}}
	// A pod that was refused a second ago is not replaced: its kubelet asks sooner. The unit is left for that.
	for ago, want := range map[time.Duration][]core.PodID{time.Minute: {"web-1"}, time.Second: nil} {
		refused := []engine.Refused{{Pod: "agent", Node: "n", Image: "agent", Account: hub, At: now.Add(-time.Hour)}}
		for _, id := range []core.PodID{"web-1", "web-2", "web-3"} {
			refused = append(refused, engine.Refused{Pod: id, Node: "n", Image: "web", Account: hub, At: now.Add(-ago)})
		}
		var got []core.PodID
		for _, p := range new(engine.Renewals).Choose(d, slices.Values(refused), func(core.Image, core.AccountID) core.Units { return 1 }) {
			got = append(got, p.Pod)
		}
		if !slices.Equal(got, want) {
			t.Errorf("refused %v ago: %v are replaced, want %v", ago, got, want)
		}
	}
}
