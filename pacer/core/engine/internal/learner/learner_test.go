package learner

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

func at(seconds int) time.Time { return time.Unix(1_767_225_600+int64(seconds), 0) }

// throttle reports a 429 on a node, a second after the pull began.
func throttle(l *Learner, second, node int) {
	l.Failed(Failure{Node: core.NodeID(fmt.Sprint(node)), BeganAt: at(second - 1), FailedAt: at(second), Throttled: true})
}

// throttled returns a learner that met a 429 on two nodes at second 1.
func throttled() *Learner {
	l := &Learner{}
	throttle(l, 1, 1)
	throttle(l, 1, 2)
	return l
}

func limitAt(t *testing.T, l *Learner, second int) feedback.LearnedLimit {
	t.Helper()
	limit, known := l.Limit(at(second))
	if !known {
		t.Fatalf("nothing is learned at second %d", second)
	}
	return limit
}

func TestOneNodeTeachesNothing(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	for second := range 100 {
		throttle(l, second, 1)
	}
	throttle(l, 100+int(evidenceWithin.Seconds()), 2)
	if limit, known := l.Limit(at(300)); known {
		t.Errorf("learned %+v from one node, and from another much later", limit)
	}
}

func TestTheLimitOfOneTenantAppliesToOthersOnlyWhenTheyMeetItToo(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	fail := func(node core.NodeID, tenant string) {
		l.Failed(Failure{Node: node, BeganAt: at(0), FailedAt: at(1), Throttled: true, Tenant: tenant})
	}
	fail("a", "shop")
	fail("b", "shop")
	if got := limitAt(t, l, 1).OnlyFor; got != "shop" {
		t.Errorf("the limit is for %q, want the one tenant", got)
	}
	fail("c", "mail")
	if got := limitAt(t, l, 1).OnlyFor; got != "" {
		t.Errorf("the limit is for %q, want everybody", got)
	}
}

// The registry accepts so many pulls at once, and each takes 3 s. From second 300 on it accepts three times as many.
func TestTheBoundFollowsALimitOnConnections(t *testing.T) {
	t.Parallel()
	for _, accepts := range []int{2, 10, 50} {
		l := throttled()
		round := func(second, slots int) (served, refused int) {
			started := limitAt(t, l, second).InFlight
			served = min(started, slots)
			for i := served; i < started; i++ {
				l.Failed(Failure{Node: core.NodeID(fmt.Sprint(i)), BeganAt: at(second), FailedAt: at(second + 1), Throttled: true, Beside: served, Announced: true})
			}
			for range served {
				l.Served(at(second+3), Pull{Took: 3 * time.Second}, true)
			}
			return served, started - served
		}
		for phase, slots := range []int{accepts, 3 * accepts} {
			served := 0
			refused := 0
			for i := range 100 {
				s, r := round(3+300*phase+3*i, slots)
				if i >= 30 {
					served += s
					refused += r
				}
			}
			// At the limit each round adds one to the bound, and the next round loses it again.
			if served != 70*slots || refused > 70 {
				t.Errorf("%d slots: %d pulls served and %d refused in 70 rounds, want %d and at most 70", slots, served, refused, 70*slots)
			}
		}
	}
}

func TestPullsAreSpacedOutWhileEvenOneIsRefused(t *testing.T) {
	t.Parallel()
	l := throttled()
	for node := range 3 { // from 4 to 1
		throttle(l, 5, node)
	}
	second := 5
	for _, want := range []int{1, 2, 4, 8, 16, 20, 20} {
		second += 30
		throttle(l, second, 1)
		if got := l.NotBefore(); !got.Equal(at(second + want)) {
			t.Fatalf("the next pull may begin after %v, want %d s", got.Sub(at(second)), want)
		}
	}
	l.Failed(Failure{Node: "1", BeganAt: at(second), FailedAt: at(second + 1), Throttled: true, RetryAfter: 5 * time.Minute})
	if got := l.NotBefore(); !got.Equal(at(second + 301)) {
		t.Errorf("the next pull may begin after %v, want the registry's Retry-After", got.Sub(at(second+1)))
	}
}

// 4 + 8 + ... + 256 = 508.
func TestAnOldLimitThatIsGoneDelaysABurstBySevenRounds(t *testing.T) {
	t.Parallel()
	l := throttled()
	rounds := 0
	for served := 0; served < 500; rounds++ {
		second := 4000 + 3*rounds
		started := limitAt(t, l, second).InFlight
		for range started {
			l.Served(at(second+3), Pull{Took: 3 * time.Second}, true)
		}
		served += started
	}
	if rounds != 7 {
		t.Errorf("500 pulls took %d rounds, want 7", rounds)
	}
}

func TestAnOutageIsForgottenSoonAndALimitAfterAWeek(t *testing.T) {
	t.Parallel()
	down := &Learner{}
	down.Failed(Failure{Node: "a", BeganAt: at(0), FailedAt: at(1)})
	down.Failed(Failure{Node: "b", BeganAt: at(0), FailedAt: at(1)})
	for l, keptFor := range map[*Learner]time.Duration{down: 10 * time.Minute, throttled(): 7 * 24 * time.Hour} {
		_, before := l.Limit(at(0).Add(keptFor))
		_, after := l.Limit(at(1).Add(keptFor))
		if !before || after {
			t.Errorf("known just before %v: %t, and then: %t", keptFor, before, after)
		}
	}
}

func TestAForgedLimitCannotStopPulls(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	l.Restore(at(0), feedback.LearnedLimit{Strain: feedback.StrainThrottled, InFlight: 1, Interval: time.Hour, Last: at(1e9)})
	if limit := limitAt(t, l, 0); limit.Interval > longestInterval || limit.Last.After(at(0)) {
		t.Errorf("restored %+v", limit)
	}
}
