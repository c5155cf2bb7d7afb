package policy

import (
	"math"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// never is later than any run ends.
const never = time.Duration(math.MaxInt64)

// clock turns a time of the run into one for the engine. Runs begin with the year 2026.
func clock(sinceStart time.Duration) time.Time {
	return time.Unix(1767225600, int64(sinceStart)).UTC()
}

// sinceStart turns a time of the engine back into one of the run.
func sinceStart(t time.Time) time.Duration { return t.Sub(clock(0)) }

// feed brings events to the engine. The parts of a controller queue what they see, and the next cycle tells it.
type feed struct {
	// These never change for a controller: the cluster that it runs in and its policy.
	spec    *scenario.Spec
	world   *model.World // set when the run begins
	cluster string       // empty if the scenario names no clusters
	index   int          // of the cluster
	policy  v1alpha1.PacePolicySpec
	enforce bool // the policy holds pods; otherwise it only watches

	engine decider // nil while the controller is away

	nodeNews []engine.Event    // nodes and nodePulls: told first in a cycle
	pullEnds []engine.PullSeen // told before the pods
	pullNews []engine.Event    // answers about images and failed pulls: told after the pods
	readings []engine.Event    // told last

	signalled bool          // something changed since the last cycle
	debounce  time.Duration // how long a cycle waits for more changes
	cycleAt   time.Duration // the next cycle
	timer     int32         // starts the next cycle; timers with other numbers are out of date
	writtenAt time.Duration // when the last write of a cycle will be done

	collected *engine.World // all events for an engine that starts; nil: the engine hears each at once
	pod       engine.Pod    // reused for each pod that the engine hears of
}

// owns reports whether a node belongs to this cluster.
func (f *feed) owns(n model.Node) bool { return f.spec.NodePools[n.Pool].Cluster == f.cluster }

// pullsFirst reports whether an event of a pull is about a pod that pulls for a held deletion.
func (f *feed) pullsFirst(e model.Event) bool { return f.world.PullsFor(e.Puller) != model.None }

// reset forgets what a controller has only in memory.
func (f *feed) reset() {
	f.nodeNews = nil
	f.pullEnds = nil
	f.pullNews = nil
	f.readings = nil
	f.signalled = false
	f.cycleAt = never
}

func (f *feed) away() bool { return f.engine == nil }

func (f *feed) now() time.Time { return clock(f.world.Now()) }

// signal has a cycle come soon. It waits a moment for other changes, and until the last cycle has written all.
func (f *feed) signal() {
	if f.signalled || f.away() {
		return
	}
	f.signalled = true
	f.wakeAt(max(f.world.Now()+f.debounce, f.writtenAt))
}

// wakeAt sets the timer of the next cycle. Timers of all clusters share one number: those of cluster 3 are 3, 19, 35 ...
func (f *feed) wakeAt(due time.Duration) {
	f.cycleAt = due
	f.timer = (f.timer/maxClusters+1)%(1<<20)*maxClusters + int32(f.index)
	f.world.SetTimer(due, f.timer)
}

// tell has the engine observe an event.
func (f *feed) tell(event engine.Event) {
	if f.collected != nil {
		f.collected.Events = append(f.collected.Events, event)
		return
	}
	f.engine.Observe(f.now(), event)
}

// announcePod tells of a pod. The engine keeps no part of it, so that all pods can share one variable.
func (f *feed) announcePod(pod *engine.Pod) {
	if f.collected != nil {
		f.tell(engine.Event{Pod: new(*pod)})
		return
	}
	f.pod = *pod
	f.tell(engine.Event{Pod: &f.pod})
}

// announceAll tells a queue of events and empties it.
func (f *feed) announceAll(queue *[]engine.Event) {
	for _, event := range *queue {
		f.tell(event)
	}
	clear(*queue)
	*queue = (*queue)[:0]
}
