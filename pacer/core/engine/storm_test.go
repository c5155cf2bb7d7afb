package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// throttledOn puts a pod of the group web on a node, where it gets a 429.
func (m *machine) throttledOn(node core.NodeID, id core.PodID, retryAfter time.Duration) {
	failure := throttled
	failure.RetryAfter = retryAfter
	m.observe(Event{Pod: &Pod{ID: id, Group: "web", Phase: PodBound, Node: node}})
	m.observe(Event{Failed: &PullFailed{Pod: id, Image: "web", Account: hub, At: m.now, Failure: failure}})
}

func TestARepeated429KeepsItsRetryAfter(t *testing.T) {
	t.Parallel()
	m := followed(100, 100, 2, 30)
	m.follower("web", Follow{MinNodes: 1}, 1)
	m.throttledOn("n0", "a", 0)
	m.advance(10 * time.Second)
	m.throttledOn("n0", "a", 7*time.Minute)
	if got, want := m.engine.cluster.accounts[hub].breaker.Until, m.now.Add(7*time.Minute); !got.Equal(want) {
		t.Errorf("the circuit breaker is open until %v, want %v", got, want)
	}
}

// Each pod in back-off adds 100 µs, within the bounds of 50 and 500 ms.
func TestCyclesComeLessOftenInAStormOf429s(t *testing.T) {
	t.Parallel()
	for pods, want := range map[int]time.Duration{500: 50 * time.Millisecond, 1000: 100 * time.Millisecond, 6000: 500 * time.Millisecond} {
		m := followed(100, 0, 200, 30)
		m.follower("web", Follow{MinNodes: 1}, 0)
		for i := range pods {
			m.throttledOn(core.NodeID(fmt.Sprint("n", i%200)), core.PodID(fmt.Sprint("p", i)), 0)
		}
		if d := m.decide(); d.Debounce() != want {
			t.Errorf("with %d pods in back-off the pause is %v, want %v", pods, d.Debounce(), want)
		}
	}
}

// Two pods wait for one pull, and only a has failed so far.
func TestANodeFailsToPullOnlyWhileAPodThereDoes(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		event Event
		fails bool
	}{
		"the other pod leaves":  {Event{PodGone: "b"}, true},
		"the failed pod leaves": {Event{PodGone: "a"}, false},
		"the image arrives":     {Event{Pod: &Pod{ID: "b", Group: "web", Phase: PodPulled, Node: "n0"}}, false},
		"the node leaves":       {Event{NodeGone: "n0"}, false},
	} {
		m := followed(100, 0, 2, 30)
		m.follower("web", Follow{MinNodes: 1}, 0)
		m.throttledOn("n0", "a", 0)
		m.observe(Event{Pod: &Pod{ID: "b", Group: "web", Phase: PodBound, Node: "n0"}})
		m.observe(tc.event)
		if fails := !m.engine.cluster.nodesFailingToPull(m.engine.cluster.groups["web"]).IsEmpty(); fails != tc.fails {
			t.Errorf("%s: a node fails: %t, want %t", name, fails, tc.fails)
		}
	}
}
