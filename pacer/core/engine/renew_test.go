package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/evictions"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// retry chooses the throttled pods to replace with the free units of a decision, and books them. Each pull has the same price.
func retry(r *retries, d Decision, pods []evictions.ThrottledPod, price core.Units) []evictions.ThrottledPod {
	chosen := r.pulls.Choose(d.At, r.freeUnits(d.At, d.Accounts), pods, func(core.Image, core.AccountID) core.Units { return price })
	for _, p := range chosen {
		r.note(d.At, p.Pull, d.Accounts)
	}
	return chosen
}

// Each probe result is used once. If the next pod is refused too, the one after it comes later each time, like the
// back-off of a kubelet.
func TestPodsAreReplacedNoMoreOftenThanTheyLearnFrom(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	one := []evictions.ThrottledPod{{ID: "a", Pull: evictions.Pull{Node: "n", Image: "app"}, Account: hub}} // refused long ago, and again each time
	shows := func(when, read time.Time, remaining core.Units) Decision {
		return Decision{At: when, Accounts: []View{{Account: hub, Breaker: feedback.View{State: feedback.OK}, Books: quota.Books{Remaining: remaining, SentAt: read}}}}
	}
	var r retries
	var after []time.Duration
	for when := start; when.Before(start.Add(time.Hour)); when = when.Add(10 * time.Second) {
		if len(retry(&r, shows(when, when, 1), one, 1)) > 0 {
			after = append(after, when.Sub(start))
		}
	}
	// A minute, and twice as long each time: 1, 2, 4, 8, 16 and 32 minutes apart, the last beyond the hour.
	if want := []time.Duration{0, time.Minute, 3 * time.Minute, 7 * time.Minute, 15 * time.Minute, 31 * time.Minute}; !slices.Equal(after, want) {
		t.Errorf("others are made after %v, want %v", after, want)
	}

	r = retries{}
	two := []evictions.ThrottledPod{{ID: "a", Pull: evictions.Pull{Node: "n", Image: "app"}, Account: hub}, {ID: "b", Pull: evictions.Pull{Node: "m", Image: "app"}, Account: hub}}
	if got := retry(&r, shows(start, start, 1), two, 1); len(got) != 1 {
		t.Errorf("%d pods are replaced for one unit", len(got))
	}
	if got := retry(&r, shows(start.Add(time.Second), start, 1), two, 1); len(got) != 0 {
		t.Error("a reading is spent twice")
	}
	r = retries{}
	if got := retry(&r, shows(start, start, 3), two, 2); len(got) != 1 {
		t.Errorf("%d pods are replaced for three units, and each asks for two", len(got))
	}
	r = retries{}
	aged := []evictions.ThrottledPod{{ID: "a", Pull: evictions.Pull{Node: "n", Image: "app"}, Account: hub, FailedAt: start}, {ID: "b", Pull: evictions.Pull{Node: "m", Image: "app"}, Account: hub, FailedAt: start.Add(-time.Minute)}}
	if got := retry(&r, shows(start.Add(time.Minute), start, 1), aged, 1); len(got) != 1 || got[0].ID != "b" {
		t.Errorf("replaced are %v, want the one that was refused longest ago", got)
	}
	r = retries{}
	waited := shows(start, start, 2)
	waited.Accounts[0].Demand, waited.Accounts[0].Available = 2, slices.Repeat([]core.Units{2}, 7)
	if got := retry(&r, waited, two, 1); len(got) != 0 {
		t.Errorf("%d pods are replaced with the units that held pods wait for", len(got))
	}
	paused := shows(start.Add(time.Minute), start.Add(time.Minute), 9)
	paused.Accounts[0].Breaker.State = feedback.Paused
	if got := retry(&r, paused, two, 1); len(got) != 0 {
		t.Error("a pod is replaced while its account is paused")
	}
}

// A node's agent waits alone for its pull, and longest. Three pods of a service wait for another. One unit comes back.
func TestTheUnitGoesToThePullThatStartsMostPods(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	d := Decision{At: now, Accounts: []View{{Account: hub, Breaker: feedback.View{State: feedback.OK}, Books: quota.Books{Remaining: 1, SentAt: now}}}}
	// A pod that was refused a second ago is not replaced: its kubelet asks sooner. The unit is left for that.
	for ago, want := range map[time.Duration][]core.PodID{time.Minute: {"web-1"}, time.Second: nil} {
		refused := []evictions.ThrottledPod{{ID: "agent", Pull: evictions.Pull{Node: "n", Image: "agent"}, Account: hub, FailedAt: now.Add(-time.Hour)}}
		for _, id := range []core.PodID{"web-1", "web-2", "web-3"} {
			refused = append(refused, evictions.ThrottledPod{ID: id, Pull: evictions.Pull{Node: "n", Image: "web"}, Account: hub, FailedAt: now.Add(-ago)})
		}
		var got []core.PodID
		for _, p := range retry(&retries{}, d, refused, 1) {
			got = append(got, p.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("refused %v ago: %v are replaced, want %v", ago, got, want)
		}
	}
}
