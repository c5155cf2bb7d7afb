package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// evictable lets the controller evict, and makes web a Deployment under a policy in Enforce mode.
func (m *machine) evictable(edit func(*Group, *Abilities)) {
	g := m.engine.cluster.groups["web"].Group
	g.Namespace = "shop"
	g.Mode = Enforce
	g.Owner = Owner{Replaces: true, Gated: true}
	abilities := Abilities{Evict: true, Gate: true}
	if edit != nil {
		edit(&g, &abilities)
	}
	m.observe(Event{Group: &g})
	m.observe(Event{Abilities: &abilities})
}

// throttledBesideACache has one pod of web throttled on n0 without quota, while n1 and n2 have its image.
func throttledBesideACache() (*machine, *machinePod) {
	m := followed(100, 0, 3, 9)
	m.haveWeb("n1", "n2")
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
	m.runWebElsewhere(2)
	return m, m.pods[m.refusedOn("n0", "web", 1)[0]]
}

func TestEachObstacleKeepsAThrottledPod(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		group func(*Group, *Abilities)
		pod   func(*Pod)
		want  Obstacle
	}{
		"nothing":          {},
		"terminating":      {pod: func(p *Pod) { p.Terminating = true }, want: ObstacleTerminating},
		"protected":        {pod: func(p *Pod) { p.Protected = true }, want: ObstacleProtected},
		"it has run":       {pod: func(p *Pod) { p.Ran = true }, want: ObstacleHasRun},
		"a Job":            {group: func(g *Group, _ *Abilities) { g.Owner.Replaces = false }, want: ObstacleNotReplaced},
		"a system pod":     {group: func(g *Group, _ *Abilities) { g.Owner.System = true }, want: ObstacleSystemPod},
		"Shadow mode":      {group: func(g *Group, _ *Abilities) { g.Mode = Shadow }, want: ObstacleNotEnforced},
		"no policy":        {group: func(g *Group, _ *Abilities) { g.Mode = "" }, want: ObstacleNotEnforced},
		"paused":           {group: func(g *Group, _ *Abilities) { g.Paused = true }, want: ObstaclePaused},
		"a StatefulSet":    {group: func(g *Group, _ *Abilities) { g.Owner.Ordered = true }, want: ObstacleStatefulSet},
		"never gated":      {group: func(g *Group, _ *Abilities) { g.Owner.Gated = false }, want: ObstacleNoGate},
		"no webhook":       {group: func(_ *Group, a *Abilities) { a.Gate = false }, want: ObstacleNoGate},
		"holds suspended":  {group: func(_ *Group, a *Abilities) { a.SuspendedIn = []string{"shop"} }, want: ObstacleNoGate},
		"no permission":    {group: func(_ *Group, a *Abilities) { a.Evict = false }, want: ObstacleNoPermission},
		"others suspended": {group: func(_ *Group, a *Abilities) { a.SuspendedIn = []string{"bank"} }},
	} {
		m, p := throttledBesideACache()
		m.evictable(tc.group)
		if tc.pod != nil {
			tc.pod(&p.Pod)
			m.see(p)
		}
		e := m.engine
		if d := e.Ask(m.now); (len(d.Evictions) == 1) != (tc.want == "") {
			t.Errorf("%s: evictions %+v, want one only without an obstacle", name, d.Evictions)
		}
		planner := evictionPlanner{cycle: &cycle{now: m.now, cluster: e.cluster, rules: e.evictionRules(m.now)}}
		if got := planner.obstacleTo(EvictToCachedImage, e.cluster.pods.find(p.ID)); got != tc.want {
			t.Errorf("%s: the obstacle is %q, want %q", name, got, tc.want)
		}
	}
}

// Both nodes are equally good at the eviction. Then another pod lands on the chosen one.
func TestTheSuccessorGoesToTheNodeThatTheEvictionNamed(t *testing.T) {
	t.Parallel()
	m, p := throttledBesideACache()
	m.evictable(nil)
	eviction := m.decide().Evictions[0]
	m.observe(Event{Pod: &Pod{ID: "sibling", Group: "web", Phase: PodPulled, Node: eviction.Node, Created: epoch}})
	m.observe(Event{Evicting: &eviction})
	m.observe(Event{PodGone: p.ID})
	next := m.create("web")
	if m.carryOut(m.decide()); eviction.Node == "" || m.pods[next].to != eviction.Node {
		t.Errorf("the eviction named %q, and the successor goes to %q", eviction.Node, m.pods[next].to)
	}
}

// Two pods are evicted for the last two places on n1. The request for the first is lost, and the successor of the second misses
// the webhook and lands on n1. One place is left, and nobody else needs it.
func TestALostEvictionIsRepeatedAfterAnotherSuccessorMissedTheWebhook(t *testing.T) {
	t.Parallel()
	for _, successorFirst := range []bool{false, true} {
		m := followed(100, 0, 3, 0)
		m.haveWeb("n1")
		m.spare("n1", 2)
		m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout, Follow: &Follow{MinNodes: 3}}, 0)
		m.runWebElsewhere(2)
		m.refusedOn("n0", "web", 2)
		m.evictable(nil)
		evictions := m.decide().Evictions
		if len(evictions) != 2 {
			t.Fatalf("evictions: %+v, want two", evictions)
		}
		m.observe(Event{Evicting: &evictions[0]})
		m.observe(Event{Evicting: &evictions[1]})
		events := []Event{{PodGone: evictions[1].Pod}, {Pod: &Pod{ID: "successor", Group: "web", Phase: PodPulled, Node: "n1", Created: m.now}}}
		if successorFirst {
			slices.Reverse(events)
		}
		for _, event := range events {
			m.observe(event)
		}
		delete(m.pods, evictions[1].Pod)
		m.spare("n1", 1)
		m.advance(CycleIdle)
		if again := m.decide().Evictions; len(again) != 1 || again[0].Pod != evictions[0].Pod {
			t.Errorf("successor seen first: %t: evictions %+v, want that of %s again", successorFirst, again, evictions[0].Pod)
		}
	}
}

// A policy rejects every eviction. The pauses are 30 s, doubled each time.
func TestRejectedEvictionsBackOff(t *testing.T) {
	t.Parallel()
	m, _ := throttledBesideACache()
	m.evictable(nil)
	start := m.now
	var tried []time.Duration
	for ; m.now.Sub(start) < 50*time.Minute; m.advance(15 * time.Second) {
		for _, eviction := range m.decide().Evictions {
			tried = append(tried, m.now.Sub(start)/time.Second)
			m.observe(Event{Evicting: &eviction})
			m.observe(Event{NotEvicted: &NotEvicted{Pod: eviction.Pod, Rejected: true}})
		}
	}
	if want := []time.Duration{0, 30, 90, 210, 450, 930, 1890}; !slices.Equal(tried, want) {
		t.Errorf("evictions after %d seconds, want %d", tried, want)
	}
}

func TestAPodThatHadChangedIsChosenAgainAtOnce(t *testing.T) {
	t.Parallel()
	m, p := throttledBesideACache()
	m.evictable(nil)
	m.observe(Event{Evicting: &m.decide().Evictions[0]})
	if d := m.decide(); len(d.Evictions) > 0 {
		t.Fatalf("evictions %+v while the first is under way", d.Evictions)
	}
	m.observe(Event{NotEvicted: &NotEvicted{Pod: p.ID}})
	if d := m.decide(); len(d.Evictions) != 1 {
		t.Errorf("evictions %+v after a conflict, want the pod again", d.Evictions)
	}
}

func TestATraceHasTheEvictions(t *testing.T) {
	t.Parallel()
	m, _ := throttledBesideACache()
	m.fullCyclesOnly = true
	m.evictable(nil)
	want := m.decide().Evictions
	replayed := Replay(Config{}, m.trace)
	if got := replayed[len(replayed)-1].Evictions; len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("the replay evicts %+v, want %+v", got, want)
	}
}

func TestPausesAndOptOutsStopEveryKindOfEviction(t *testing.T) {
	t.Parallel()
	for _, reason := range []EvictionReason{EvictToCachedImage, EvictToRetryPull, EvictSuperseded} {
		for _, lane := range []Lane{LaneNormal, LaneRepair, LaneRollback} {
			for want, edit := range map[Obstacle]func(*Group){
				"":                func(*Group) {},
				ObstaclePaused:    func(g *Group) { g.Paused = true },
				ObstacleNeverPack: func(g *Group) { g.Owner.NeverPack = true },
			} {
				g := Group{Lane: lane, Mode: Enforce, Owner: Owner{Replaces: true, Gated: true}}
				edit(&g)
				if got := g.ObstacleTo(reason, &Pod{}); got != want {
					t.Errorf("%s in lane %q: the obstacle is %q, want %q", reason, lane, got, want)
				}
				if g.ObstacleTo(reason, &Pod{Ran: true}) == "" {
					t.Errorf("%s in lane %q: a pod that has run may be evicted", reason, lane)
				}
			}
		}
	}
}

// All nodes have the image, but from another namespace's credentials, so their kubelets ask the registry.
func TestAPodThatFailsBesideItsImageMovesOnlyToASibling(t *testing.T) {
	t.Parallel()
	m, _ := throttledBesideACache()
	m.haveWeb("n0")
	m.evictable(nil)
	if d := m.decide(); len(d.Evictions) > 0 {
		t.Errorf("evictions %+v, although the pod would fail on the other nodes too", d.Evictions)
	}
	m.observe(Event{Pod: &Pod{ID: "sibling", Group: "web", Phase: PodPulled, Node: "n2", Created: epoch}})
	if d := m.decide(); len(d.Evictions) != 1 || d.Evictions[0].Node != "n2" {
		t.Errorf("evictions %+v, want one to the sibling on n2", d.Evictions)
	}
}

func TestAPodStaysWhileAnEarlierContainerMayRun(t *testing.T) {
	t.Parallel()
	m, p := throttledBesideACache()
	m.evictable(func(g *Group, _ *Abilities) { g.LaterImages = []core.Image{"web"} })
	if d := m.engine.Ask(m.now); len(d.Evictions) != 1 {
		t.Errorf("evictions %+v in back-off, where the status is complete, want one", d.Evictions)
	}
	m.observe(Event{Pull: &PullSeen{Pod: p.ID, Image: "web"}})
	if d := m.engine.Ask(m.now); len(d.Evictions) > 0 {
		t.Errorf("evictions %+v while the kubelet pulls for a later container", d.Evictions)
	}
}

// The main container may have started from an image that another pod pulled, which no status shows until after the sidecar's pull.
func TestAPodStaysUntilTheStatusAfterItsSidecarsPull(t *testing.T) {
	t.Parallel()
	m, p := throttledBesideACache()
	m.evictable(func(g *Group, _ *Abilities) { g.LaterImages = []core.Image{"sidecar"} })
	m.observe(Event{Pull: &PullSeen{Pod: p.ID, Image: "sidecar"}})
	m.observe(Event{Pull: &PullSeen{Pod: p.ID, Image: "sidecar", Ended: true}})
	if d := m.engine.Ask(m.now); len(d.Evictions) > 0 {
		t.Errorf("evictions %+v before the status can show a start", d.Evictions)
	}
	m.advance(statusDelay)
	if d := m.engine.Ask(m.now); len(d.Evictions) != 1 {
		t.Errorf("evictions %+v although no status has shown a start, want one", d.Evictions)
	}
}

// A kubelet can report the back-off in the very moment of its next attempt, and the container's start only a second later.
func TestAPodStaysOnceItsKubeletHasPulled(t *testing.T) {
	t.Parallel()
	m := followed(100, 0, 3, 9)
	m.groupAs(Group{ID: "web", Workload: "web", Class: core.ClassRollout}, 0)
	pod := m.refusedOn("n0", "web", 1)[0]
	m.evictable(nil)
	m.advance(2 * time.Hour)
	m.probe()
	if d := m.decide(); len(d.Evictions) != 1 || d.Evictions[0].Reason != EvictToRetryPull {
		t.Fatalf("evictions %+v in back-off with quota, want one", d.Evictions)
	}
	m.observe(Event{Pull: &PullSeen{Pod: pod, Image: "web"}})
	m.observe(Event{Pull: &PullSeen{Pod: pod, Image: "web", Ended: true}})
	if d := m.engine.Ask(m.now); len(d.Evictions) > 0 {
		t.Errorf("evictions %+v after the pull has succeeded", d.Evictions)
	}
}
