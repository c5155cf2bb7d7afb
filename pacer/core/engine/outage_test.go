package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// One failing pod opens no circuit breaker, but it is moved. Without a gate its successor would land on the same node again.
func TestNoPodSkipsTheGateWhileOnePodWaitsInAnOutage(t *testing.T) {
	t.Parallel()
	m := newMachine(1000, time.Hour, 4, quota.Settings{})
	m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Learn: true}})
	m.group("app", "shop", core.ClassRollout)
	m.observe(Event{Pod: &Pod{ID: "p", Group: "app", Phase: PodBound, Node: "n0", Created: m.now}})
	headroom := func(after time.Duration) core.Units {
		m.advance(after)
		m.probe()
		return m.decide().Accounts[0].Headroom
	}
	before := headroom(10 * time.Second)
	m.observe(Event{Failed: &PullFailed{Pod: "p", Image: "app", Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Reset}}})
	if during, after := headroom(time.Second), headroom(longestMoveBackOff); before == 0 || during != 0 || after == 0 {
		t.Errorf("the headroom is %d before the failure, %d after it and %d later, want none in between", before, during, after)
	}
}

// failsWith5xx has an attempt of a pod fail with a 5xx error.
func (m *machine) failsWith5xx(id core.PodID) {
	m.observe(Event{Failed: &PullFailed{Pod: id, Image: m.pods[id].image, Account: hub, At: m.now, Failure: feedback.Failure{Class: feedback.Reset}}})
}

// Each letter is a pull on a node of its own: s is served, r still runs, and f fails. Over 20 % fail in each case, which opens a
// circuit breaker for other kinds of failure.
func TestRandomFailuresOpenNoCircuitBreaker(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pulls          string
		failurePercent int
		opens          bool
	}{
		"two of seven fail":               {pulls: "sssssff"},
		"every other fails":               {pulls: "sfsfsfsfsf"},
		"all fail":                        {pulls: "fffff", opens: true},
		"an outage begins":                {pulls: "ssssssssssfffff", opens: true},
		"the others still run":            {pulls: "rrrrrrrrrrfffff"},
		"most fail while others run":      {pulls: "rrrrfffff", opens: true},
		"an administrator asked for 10 %": {pulls: "sssssff", failurePercent: 10, opens: true},
	} {
		for _, statesLimit := range []bool{false, true} {
			m := followed(1000, 1000, 20, 9)
			if !statesLimit {
				m.reportNoLimit()
			}
			m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Learn: true, Breaker: feedback.Settings{FailurePercent: tc.failurePercent}}})
			for i, outcome := range tc.pulls {
				app := fmt.Sprint("app", i)
				m.group(app, "shop", core.ClassRollout)
				id := m.create(app)
				m.bind(id, core.NodeID(fmt.Sprint("n", i)))
				m.observe(Event{Pull: &PullSeen{Pod: id, Image: core.Image(app)}})
				m.advance(time.Second)
				switch outcome {
				case 's':
					m.finish(id)
				case 'f':
					m.failsWith5xx(id)
				}
			}
			if breaker := m.decide().Accounts[0].Breaker; (breaker.State != feedback.OK) != tc.opens {
				t.Errorf("%s, stated limit %t: the circuit breaker is %q, want open: %t", name, statesLimit, breaker.State, tc.opens)
			}
		}
	}
}

// Probes are answered, so the kubelet's next attempt will probably get through. The attempts come after 0, 10 and 30 s, and an
// eviction must save over 15 s.
func TestAPodStaysIfItsNextAttemptComesSoon(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		attemptsAfter []time.Duration // the one before
		lookAfter     time.Duration
		evictions     int
	}{
		"the second attempt is due":   {[]time.Duration{0}, 16 * time.Second, 0},
		"the third comes in 10 s":     {[]time.Duration{0, 10 * time.Second}, 10 * time.Second, 0},
		"the fourth comes after 40 s": {[]time.Duration{0, 10 * time.Second, 20 * time.Second}, 0, 1},
	} {
		m := followed(100, 100, 3, 9)
		m.observe(Event{Account: &Account{ID: hub, Host: "docker.io", Learn: true}})
		m.haveWeb("n1", "n2")
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
		m.evictable(nil)
		id := m.create("web")
		m.bind(id, "n0")
		for _, pause := range tc.attemptsAfter {
			m.advance(pause)
			m.failsWith5xx(id)
		}
		m.advance(tc.lookAfter)
		m.probe()
		if got := m.decide().Evictions; len(got) != tc.evictions {
			t.Errorf("%s: evictions %+v, want %d", name, got, tc.evictions)
		}
	}
}
