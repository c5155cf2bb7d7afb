package engine

import (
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
