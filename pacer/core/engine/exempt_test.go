package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

func (m *machine) exempt(image core.Image) {
	m.observe(Event{Shape: &ImageShape{Image: image, Manifests: 1, Exempt: true}})
}

// The account is empty, and a 429 for another image has opened its circuit breaker.
func TestAnExemptImageWaitsForNoQuota(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 4, 9)
	m.follower("api", Follow{MinNodes: 3}, 0)
	m.refusedOn("n0", "api", 1)
	m.follower("web", Follow{MinNodes: 3}, 4)
	m.exempt("web")
	d := m.decide()
	if _, units := sentTo(d, "web"); releasedOf(d, "web") != 4 || units != 0 {
		t.Fatalf("%d pods go for %d units, want 4 for 0", releasedOf(d, "web"), units)
	}
	m.carryOut(d)
	m.now = m.now.Add(time.Second)
	for i, id := range m.phase(PodUnbound, every) {
		m.leap(id, core.NodeID(fmt.Sprintf("n%d", i)))
	}
	if m.engine.cluster.accounts[hub].breaker.Closed() {
		t.Error("pulls that the limit does not apply to have closed the circuit breaker")
	}
}

// Three batches of four pulls leave the quota as it is. Two would be enough to learn a price of 0.
func TestAnExemptImageTeachesNoPrice(t *testing.T) {
	t.Parallel()
	m := followed(100, 50, 12, 9)
	m.groupAs(Group{ID: "web", Class: core.ClassRollout}, 0)
	m.exempt("web")
	for i := range 12 {
		p := m.pods[m.create("web")]
		p.Node = core.NodeID(fmt.Sprintf("n%d", i))
		m.finish(p.ID)
		if i%4 == 3 {
			m.answer(hub, 200, 50)
		}
	}
	m.observe(Event{Shape: &ImageShape{Image: "api", Manifests: 1}})
	if got := m.engine.Price("api", hub); got != 1 {
		t.Errorf("another image costs %d, want 1", got)
	}
	if got := m.decide().Accounts[0].Grade; got != quota.GradeOK {
		t.Errorf("the grade is %s, want OK", got)
	}
}

func TestAThrottledPullEndsAnExemption(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 3, 9)
	m.groupAs(Group{ID: "web", Class: core.ClassRollout}, 0)
	m.exempt("web")
	m.refusedOn("n0", "web", 1)
	m.exempt("web") // the image is looked at again after a failure
	if got := m.engine.Price("web", hub); got != 1 {
		t.Errorf("after a 429 the image costs %d, want 1", got)
	}
	m.advance(exemptionDoubtedFor)
	m.exempt("web")
	if got := m.engine.Price("web", hub); got != 0 {
		t.Errorf("a day later the image costs %d, want 0", got)
	}
}

func TestADeclaredLimitExemptsNothing(t *testing.T) {
	t.Parallel()
	m := newMachine(10, time.Hour, 1, quota.Settings{Fixed: &quota.Fixed{Pulls: 10, Window: time.Hour}})
	m.exempt("web")
	if got := m.engine.Price("web", hub); got != 1 {
		t.Errorf("the image costs %d, want 1", got)
	}
}
