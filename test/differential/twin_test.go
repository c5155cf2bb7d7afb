package differential

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
)

// twin is the controller that a cluster would have. It takes each of its turns together with the simulator. Only the simulator's
// decisions are carried out, so the twin's engine books those.
type twin struct {
	cluster  *cluster
	findings *findings
	// distort changes the simulator's events before the twin takes them in, to show that the test can fail. It may be nil.
	distort func(*engine.Event)

	engine *engine.Engine
	names  names

	simulated *view
	tracked   *view
	aligner   *aligner
	// shared are the simulator's events of this turn that come from no rendered object.
	shared   []engine.Event
	diverged bool // after one different decision, the later ones say nothing
}

// hear repeats a call to the simulator's engine.
func (t *twin) hear(call engine.Record, d *engine.Decision) {
	switch {
	case call.Begin != nil:
		t.engine = engine.New(call.Begin.Config)
		t.cluster.tracker = nil
		t.names = newNames()
		t.simulated = newView()
		t.tracked = newView()
		t.cluster.tracked = t.tracked
		t.aligner = &aligner{simulated: t.simulated, tracked: t.tracked}
		t.shared = nil
	case call.Restore != nil:
		t.engine.Restore(call.At, *call.Restore)
	case call.Replace != nil:
		for _, event := range call.Replace.Events {
			t.observe(call.At, event)
		}
		t.engine.Replace(call.At, engine.World{Events: t.collect()})
	case call.Event != nil:
		t.observe(call.At, *call.Event)
	case d != nil:
		for _, event := range t.collect() {
			t.engine.Observe(call.At, event)
		}
		t.decide(call, *d)
	}
}

// staleDecision is the field of a mismatch in which the simulator repeats a decision that is out of date. The values are
// decisions.
const staleDecision = "Decision"

// decide compares with a full decision, even where the simulator saves that by repeating its last one.
func (t *twin) decide(call engine.Record, simulated engine.Decision) {
	full := t.engine.Decide(call.At)
	if repeated := !call.Decide; repeated && !t.diverged && actions(simulated) != actions(full) {
		t.findings.judge(mismatch{field: staleDecision, subject: "a brief turn", simulated: simulated, tracked: full}, t.cluster)
		return
	}
	t.compareDecisions(simulated, full)
}

// observe takes in an event of the simulator.
func (t *twin) observe(now time.Time, event engine.Event) {
	event = cloneEvent(event)
	if t.distort != nil {
		t.distort(&event)
	}
	switch {
	case event.Released != nil, event.Evicting != nil, event.ProbeResult != nil && now.Before(clock(0)): // not part of the next cycle
		t.engine.Observe(now, event)
		return
	case event.ProbeResult != nil, event.Shape != nil, event.Abilities != nil, event.NotEvicted != nil, isOfPrePull(event):
		t.shared = append(t.shared, event)
		return
	case event.Pool != nil: // see collect
		t.shared = append(t.shared, event)
	case event.Group != nil:
		t.names.poolOf[event.Group.Workload] = event.Group.Pool
	case event.Node != nil && !event.Node.Coming:
		t.cluster.reporting[nodeNumber(event.Node.ID)] = true
	}
	if !t.simulated.observe(event) {
		t.findings.fail("the test does not know the simulator's event %s", describe(event))
	}
}

func isOfPrePull(e engine.Event) bool {
	name := string(e.PodGone) + string(e.GroupGone)
	switch {
	case e.Group != nil:
		name = string(e.Group.ID)
	case e.Pod != nil:
		name = string(e.Pod.ID)
	case e.Pull != nil:
		name = string(e.Pull.Pod)
	case e.Failed != nil:
		name = string(e.Failed.Pod)
		if name == "" { // its pre-pull has ended
			return true
		}
	}
	return strings.HasPrefix(name, "PrePull/")
}

// collect has the tracker look at the cluster, compares its events with the simulator's, and returns those for the twin's engine.
func (t *twin) collect() []engine.Event {
	var events []engine.Event
	watched := t.cluster.watch()
	t.names.learnPools(watched)
	for _, event := range watched {
		event = t.names.translate(event)
		if !t.tracked.observe(event) {
			t.findings.fail("the test does not know the tracker's event %s", describe(event))
		}
		if event.PoolGone != "" {
			event = engine.Event{Pool: new(t.simulated.pools[event.PoolGone])}
		}
		events = append(events, event)
	}
	// Pre-pulls may name a pool that the tracker does not know, because no pod uses it.
	t.shared = slices.DeleteFunc(t.shared, func(e engine.Event) bool { return e.Pool != nil && t.tracked.pools[e.Pool.ID].ID != "" })
	if t.simulated.changed || t.tracked.changed {
		var decisive []mismatch
		for _, m := range compareViews(t.simulated, t.tracked) {
			if t.findings.judge(m, t.cluster).changesDecisions {
				decisive = append(decisive, m)
			}
		}
		events = t.aligner.align(events, decisive)
	}
	for _, v := range []*view{t.simulated, t.tracked} {
		v.changed = false
		clear(v.failures)
		clear(v.pulls)
	}
	events = append(events, t.shared...)
	t.shared = nil
	return events
}

func (t *twin) compareDecisions(simulated, tracked engine.Decision) {
	if a, b := actions(simulated), actions(tracked); !t.diverged && a != b {
		t.diverged = true
		t.findings.fail("the decisions differ\nsimulator:\n%scontroller:\n%s", a, b)
	}
}

// actions returns what a decision releases, holds, marks, evicts and pre-pulls, and the states of its scale-ups.
func actions(d engine.Decision) string {
	var out strings.Builder
	for _, r := range d.Releases {
		fmt.Fprintf(&out, "  release %s\n", describe(r))
	}
	for _, h := range d.Holds {
		fmt.Fprintf(&out, "  hold %d of %s: %s, and ask for nodes for %d\n", h.Count, h.Group, h.Reason, h.NodesFor)
	}
	for _, e := range d.Evictions {
		fmt.Fprintf(&out, "  evict %s\n", describe(e))
	}
	for _, s := range d.ScaleUps {
		fmt.Fprintf(&out, "  scale-up of %s: %s\n", s.Pool, s.State)
	}
	return out.String()
}
