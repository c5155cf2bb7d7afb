package engine

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
)

// wilfulCluster runs one Deployment. Its scheduler binds each successor where it likes, and every pull is throttled.
type wilfulCluster struct {
	machine  *machine
	nodes    []core.NodeID
	warm     []core.NodeID // these have the image
	schedule func(nominated core.NodeID) core.NodeID
	evicted  []time.Time
	restarts int // how many of the evicted pods were running
}

func newWilfulCluster(nodes, warm int, podsOn ...core.NodeID) *wilfulCluster {
	c := &wilfulCluster{machine: followed(100, 100, nodes, 100)}
	for i := range nodes {
		c.nodes = append(c.nodes, core.NodeID(fmt.Sprint("n", i)))
	}
	c.warm = c.nodes[:warm]
	m := c.machine
	m.haveWeb(c.warm...)
	m.groupAs(Group{ID: "web", Workload: "Deployment/shop/web", Revision: "1", Lane: LaneRepair, Follow: &Follow{MinNodes: 3}}, 0)
	m.evictable(nil)
	for _, record := range m.trace {
		if record.Event != nil && record.Event.ProbeResult == nil {
			m.world.Events = append(m.world.Events, *record.Event)
		}
	}
	for _, node := range podsOn {
		c.bind(m.create("web"), node)
	}
	return c
}

func (c *wilfulCluster) bind(id core.PodID, node core.NodeID) {
	m := c.machine
	p := m.pods[id]
	p.Node = node
	p.Placed = true
	p.Phase = PodBound
	if slices.Contains(c.warm, node) {
		p.Phase = PodPulled
	}
	m.see(p)
	m.observe(Event{Failed: &PullFailed{Pod: id, Image: "web", Account: hub, At: m.now, Failure: throttled}}) // ignored if it runs
}

// changeLeader starts an engine that knows only the exported state and the cluster.
func (c *wilfulCluster) changeLeader() {
	m := c.machine
	state := m.engine.Export()
	events := slices.Clone(m.world.Events)
	for _, id := range slices.Sorted(maps.Keys(m.pods)) {
		events = append(events, Event{Pod: new(m.pods[id].Pod)}, Event{Failed: &PullFailed{Pod: id, Image: "web", Account: hub, At: m.now, Failure: throttled}})
	}
	m.engine = New(Config{})
	m.engine.Restore(m.now, state)
	m.engine.Replace(m.now, World{Events: events})
}

const wilfulStep = 15 * time.Second

// step lets some time pass, and carries out a decision.
func (c *wilfulCluster) step() {
	m := c.machine
	m.trace = nil
	m.advance(wilfulStep)
	m.probe()
	evictions := m.engine.Decide(m.now).Evictions
	for _, e := range evictions {
		if m.pods[e.Pod].Phase == PodPulled {
			c.restarts++
		}
		m.observe(Event{Evicting: &e})
	}
	for _, e := range evictions {
		c.evicted = append(c.evicted, m.now)
		delete(m.pods, e.Pod)
		m.observe(Event{PodGone: e.Pod})
		c.bind(m.create("web"), c.schedule(e.Node))
	}
}

// mostInAnHour returns the most evictions within any 60 minutes.
func (c *wilfulCluster) mostInAnHour() (most int) {
	for i, first := range c.evicted {
		end, _ := slices.BinarySearchFunc(c.evicted, first.Add(time.Hour), time.Time.Compare)
		most = max(most, end-i)
	}
	return most
}

// The bound is that of docs/reference/evictions.md: twice the replicas in any hour, and 6 for smaller workloads.
func TestEvictionsStayWithinTheirLimitWhateverTheSchedulerDoes(t *testing.T) {
	t.Parallel()
	reachedLimit := false
	rapid.Check(t, func(t *rapid.T) {
		random := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		nodes := rapid.IntRange(2, 8).Draw(t, "nodes")
		podsOn := make([]core.NodeID, rapid.IntRange(1, 24).Draw(t, "replicas"))
		favourites := random.Perm(nodes)[:rapid.IntRange(1, nodes).Draw(t, "nodes that the scheduler likes")]
		favourite := func() core.NodeID { return core.NodeID(fmt.Sprint("n", favourites[random.IntN(len(favourites))])) }
		for i := range podsOn {
			podsOn[i] = favourite()
		}
		c := newWilfulCluster(nodes, rapid.IntRange(0, nodes).Draw(t, "nodes with the image"), podsOn...)
		obeyed := rapid.IntRange(0, 100).Draw(t, "percent of nominations that hold")
		c.schedule = func(nominated core.NodeID) core.NodeID {
			if nominated != "" && random.IntN(100) < obeyed {
				return nominated
			}
			return favourite()
		}
		leadsFor := rapid.IntRange(2, 500).Draw(t, "steps of a leader")
		for range 150 * time.Minute / wilfulStep {
			c.step()
			if random.IntN(leadsFor) == 0 {
				c.changeLeader()
			}
		}
		limit := max(2*len(podsOn), 6)
		if got := c.mostInAnHour(); got > limit {
			t.Fatalf("%d evictions in an hour, want at most %d", got, limit)
		}
		if c.restarts > 0 {
			t.Fatalf("%d running pods were evicted", c.restarts)
		}
		reachedLimit = reachedLimit || c.mostInAnHour() == limit
	})
	if !reachedLimit {
		t.Error("no workload reached its limit, so the test shows nothing")
	}
}

func TestTheLimitIsReportedAndEndsAnHourAfterTheLastEviction(t *testing.T) {
	t.Parallel()
	c := newWilfulCluster(2, 1, "n1")
	c.schedule = func(core.NodeID) core.NodeID { return "n1" }
	for range time.Hour / wilfulStep {
		c.step()
	}
	blocked := c.machine.engine.BlockedEvictions(c.machine.now)
	if len(c.evicted) != 6 || len(blocked) != 1 || blocked[0].Obstacle != ObstacleLimitReached || !blocked[0].Until.Equal(c.evicted[5].Add(time.Hour)) {
		t.Fatalf("evictions at %v and %+v, want 6 and the limit for an hour", c.evicted, blocked)
	}
	for c.machine.now.Before(blocked[0].Until) {
		c.step()
	}
	if len(c.evicted) != 7 {
		t.Errorf("%d evictions when the limit has ended, want 7", len(c.evicted))
	}
}
