package quota

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// shared pulls n images that another node has. The next probe result shows that charged units are gone.
func (l *lab) shared(n int, fall core.Units) {
	l.now++
	for i := range n {
		id := string(rune('a' + i))
		l.Set(clock(l.now), id, Claim{Units: l.PerSharedPull("hub", 1), Manifests: 1, Host: "hub", Shared: true})
		l.Close(clock(l.now+1), id, Pulled)
	}
	l.now += 10
	l.remaining -= fall
	read(l.Ledger, says(l.now, l.remaining))
}

// We believe that nodes serve each other until more than a quarter of the pulls, and one that asked too early, are
// charged. We believe it again after several batches that cost nothing.
func TestNodesServeEachOtherUntilTheyDoNot(t *testing.T) {
	t.Parallel()
	type batch struct {
		pulls int
		fall  core.Units
	}
	tests := map[string]struct {
		batches []batch
		want    core.Units
	}{
		"nothing seen":              {nil, 0},
		"all were served":           {[]batch{{8, 0}}, 0},
		"three of eight missed":     {[]batch{{8, 3}}, 0},
		"four of eight missed":      {[]batch{{8, 4}}, 1},
		"the mirror died":           {[]batch{{8, 0}, {8, 8}}, 1},
		"one pull, and it missed":   {[]batch{{1, 1}}, 0},
		"it works again, seen once": {[]batch{{8, 8}, {8, 0}}, 1},
		"it works again, for good":  {[]batch{{8, 8}, {8, 0}, {8, 0}, {8, 0}, {8, 0}}, 0},
	}
	for name, tc := range tests {
		l := makeLab(Settings{Peers: true}, false, 100)
		for _, b := range tc.batches {
			l.shared(b.pulls, b.fall)
		}
		if got := l.PerSharedPull("hub", 1); got != tc.want {
			t.Errorf("%s: price %d, want %d", name, got, tc.want)
		}
		if got := l.restarted().PerSharedPull("hub", 1); got != tc.want {
			t.Errorf("%s: price %d after a restart, want %d", name, got, tc.want)
		}
		if got := l.PerPull("hub", 1); got != 1 {
			t.Errorf("%s: the first pull of an image costs %d, want 1", name, got)
		}
	}
}

// One pull had to go to the registry. The rest of the fall tells how many of the others missed.
func TestWhatNodesServedIsCounted(t *testing.T) {
	t.Parallel()
	l := makeLab(Settings{Peers: true}, false, 100)
	l.Set(clock(l.now+1), "seed", Claim{Units: 1, Manifests: 1, Host: "hub"})
	l.Close(clock(l.now+2), "seed", Pulled)
	l.shared(20, 1+2) // the seed, and two that missed
	for _, c := range l.Charges() {
		if c.Shared && (c.Samples != 20 || c.Mean != 0.1) {
			t.Errorf("%+v, want 2 charged of 20 pulls", c)
		}
	}
	if got := l.Charges(); len(got) != 1 {
		t.Errorf("learned %+v, want what shared pulls cost", got)
	}
}

// A mirror with a login of its own makes even the first pull of an image free. Every rollout mixes that pull with shared ones.
func TestThePriceOfFirstPullsIsLearnedAmongSharedOnes(t *testing.T) {
	t.Parallel()
	for _, charged := range []core.Units{0, 1} {
		l := makeLab(Settings{Mirrored: true}, false, 100)
		for range minBatches {
			for _, id := range []string{"first of web", "first of api"} {
				l.Set(clock(l.now+1), id, Claim{Units: 1, Manifests: 1, Host: "hub"})
				l.Close(clock(l.now+2), id, Pulled)
			}
			l.shared(6, 2*charged)
		}
		if first, shared := l.PerPull("hub", 1), l.PerSharedPull("hub", 1); first != charged || shared != 0 {
			t.Errorf("a first pull costs %d and a shared one %d, want %d and 0", first, shared, charged)
		}
	}
}

// If nodes do not serve each other, each of them pays for the image.
func TestWithoutPeersASharedPullIsAPull(t *testing.T) {
	t.Parallel()
	l := makeLab(Settings{}, false, 100)
	if got := l.PerSharedPull("hub", 2); got != 2 {
		t.Errorf("price %d, want 2", got)
	}
}

// A 429 for a pull that another node should have served shows that it did not. A single one may only have asked too
// early.
func TestRefusedPullsTellThatNodesServeNoMore(t *testing.T) {
	t.Parallel()
	l := makeLab(Settings{Peers: true}, false, 100)
	for _, id := range []string{"a", "b"} {
		l.Set(clock(l.now), id, Claim{Manifests: 1, Host: "hub", Shared: true})
	}
	for i, want := range []core.Units{0, 1} {
		l.Missed(clock(l.now))
		if got := l.PerSharedPull("hub", 1); got != want {
			t.Errorf("after %d refused: price %d, want %d", i+1, got, want)
		}
	}
	if got := l.restarted().PerSharedPull("hub", 1); got != 1 {
		t.Errorf("after a restart: price %d, want 1, or as many are refused again", got)
	}
}

// No probe result tells that a failed mirror works again. So the first pull that ends after half an hour without a refusal
// is enough.
func TestADeclaredMirrorIsBelievedAgain(t *testing.T) {
	t.Parallel()
	l := makeLab(Settings{Mirrored: true, Fixed: &Fixed{Pulls: 10, Window: time.Hour}}, false, 0)
	pull := func() core.Units {
		price := l.PerSharedPull("hub", 1)
		l.Set(clock(l.now), "a", Claim{Units: price, Manifests: 1, Host: "hub", Shared: true})
		l.Close(clock(l.now), "a", Pulled)
		return price
	}
	if got := pull(); got != 0 {
		t.Errorf("price %d while the mirror answers, want 0", got)
	}
	for _, id := range []string{"b", "c"} {
		l.Set(clock(l.now), id, Claim{Manifests: 1, Host: "hub", Shared: true})
	}
	for range 2 {
		l.Missed(clock(l.now))
		l.Throttled(clock(l.now), 0)
	}
	for _, want := range []core.Units{1, 1, 1, 0} {
		if got := pull(); got != want {
			t.Errorf("price %d at %v, want %d", got, clock(l.now), want)
		}
		l.now += MaxRetryAfter.Seconds()/2 + 1
	}
}

// restarted returns a new ledger with the exported state of this one.
func (l *lab) restarted() *Ledger {
	next := New(clock(l.now), l.settings, l.credentials)
	next.Restore(clock(l.now), l.Export(clock(l.now)))
	return next
}
