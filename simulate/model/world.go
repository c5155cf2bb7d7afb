package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// The kinds of queued events. A function costs an allocation, so what happens in every pull has its own kind. So has a
// timer that a later one may replace.
const (
	dueAction   uint8 = iota // a function that was given to World.queueAction
	dueCreate                // the controllers' client may create the next pod
	dueSchedule              // the scheduler's client may bind the next pod
	duePod                   // a pod has its sandbox, ends an init container, looks for its image again, is ready, or exits
	duePull                  // the answer to a request of a pull
	dueLayer                 // the answer to a request for a layer
	dueUnpack                // a layer is unpacked
	dueLink                  // a download ends
	dueStatus                // a kubelet writes the status of a pod
	dueStep                  // a Rollout's pause ends, or its gate asks again or gets an answer

	// The rest goes on for ever and moves no pod by itself. A run ends when nothing else is left.
	dueForeign // others draw on an account
	dueProbe   // the answer to a probe
	dueTimer   // a timer of the pacer
)

// World is the state of a run, and all that may happen to it.
type World struct{ parts }

// parts is what a world is made of. Its methods show that to a pacer, and change nothing.
type parts struct {
	spec              *scenario.Spec
	streams           kernel.Streams
	pacer             Pacer
	statusesWatched   bool
	pullEventsWatched bool
	statusesDue       int
	controllerAway    bool // the controller is restarting: it sees and does nothing
	awaySince         kernel.Time
	checkedPods       PodID // the failsafe has looked at all pods before this one
	lookSeed          uint64

	now        kernel.Time
	changedAt  kernel.Time   // last, by the timeline
	moments    []kernel.Time // when waits began
	horizon    kernel.Time
	queue      *kernel.Queue
	actions    map[kernel.Ticket]func() // of queued dueAction and dueProbe events
	digest     *kernel.Digest
	prefetched int32    // has no meaning; see prefetch
	check      *checker // nil except in tests

	names      names
	registries []*registry
	egresses   []*egress
	addresses  []AddressID // by address: the one that registries see, which differs when a NAT has collapsed
	links      []*link
	nicsOnly   *link // for downloads that only the nodes' cards limit
	foreigns   []foreign
	pools      []*pool
	groups     []*group
	images     []*image
	cacheSize  int   // bits
	purgeMask  cache // the bits that remain when a node's images are removed
	nodes      []*node
	pulls      []*pull
	freePulls  []int32
	// firstGrantedAt is when a failed pull got its first manifest. The next attempt counts from there.
	firstGrantedAt map[imageOnNode]kernel.Time
	loads          []*load
	freeLoads      []int32

	workloads []*workload
	sets      []*set
	pods      []pod
	// containerStates has those of all pods, so that a pod needs no pointer.
	containerStates []containerState
	dirty           []*workload
	kept            map[PodID]*keptPod
	pullsFor        map[PodID]PodID     // the kept pod of each pod that has pulled first
	pullersAhead    map[PodID][]PodID   // the pods that pull ahead, by the outdated pod that owns them
	prePulls        []*scenario.PrePull // that the timeline has asked for

	planes      []*plane          // by cluster
	held        int64             // pods
	entriesLeft int               // of the timeline and of faults, still to come
	faults      []*scenario.Fault // under way, the latest last
	notReady    int               // pods, those of DaemonSets included
	steps       []*StepOutcome
	out         Outcome
	series      recorder
}

// Run plays one replication of a scenario. With a nil pacer nothing is paced.
func Run(spec *scenario.Spec, replication int, pacer Pacer) *Outcome {
	return RunWatched(spec, replication, pacer, nil)
}

// RunWatched is Run, and reports the simulated time up to some thousand times.
func RunWatched(spec *scenario.Spec, replication int, pacer Pacer, reached func(time.Duration)) *Outcome {
	w := newWorld(spec, replication, pacer)
	w.series.reached = reached
	w.begin()
	w.run()
	return w.outcome()
}

// RunChecked is Run for tests of pacers. It checks during the run that no pod, pull or place was lost or made up, and
// returns the first fault. It takes many times as long.
func RunChecked(spec *scenario.Spec, replication int, pacer Pacer) (*Outcome, error) {
	w := newWorld(spec, replication, pacer)
	w.begin()
	w.check = &checker{every: int64(1 + (len(w.nodes)+len(w.pods))/100)}
	w.run()
	w.check.look(w)
	return w.outcome(), w.check.err
}

func (w *World) run() {
	for e, ok := w.nextEvent(); ok; e, ok = w.nextEvent() {
		if e.At > w.horizon {
			w.now = w.horizon
			break
		}
		w.series.sampleUntil(w, e.At)
		w.now = e.At
		if e.Kind() >= dueForeign && w.isOver() {
			break
		}
		w.handle(e)
		w.settle()
		if w.check != nil {
			w.check.after(w)
		}
	}
}

// Wanter is a Pacer that may want something when all pods are Ready, such as an image that it brings ahead. The run goes
// on until it wants nothing, or until the horizon.
type Wanter interface{ Wants() bool }

func (w *World) pacerWants() bool {
	wanter, ok := w.pacer.(Wanter)
	return ok && wanter.Wants()
}

// isOver reports whether nothing can change any more.
func (w *World) isOver() bool {
	return w.notReady == 0 && w.entriesLeft == 0 && w.statusesDue == 0 && len(w.kept) == 0 && !w.pacerWants() &&
		!slices.ContainsFunc(w.planes, func(c *plane) bool { return len(c.creating) > 0 }) &&
		!slices.ContainsFunc(w.pools, func(p *pool) bool { return p.booting() > 0 || p.held > 0 }) &&
		!slices.ContainsFunc(w.workloads, (*workload).underway)
}

// isCurrent reports whether an event belongs to the timer that was set last. If so, it clears the timer.
func isCurrent(timer *kernel.Ticket, e kernel.Event) bool {
	if *timer != e.Ticket() {
		return false
	}
	*timer = kernel.NoTicket
	return true
}

// queueAction has something done at a time.
func (w *World) queueAction(due kernel.Time, do func()) {
	w.actions[w.queue.Push(due, dueAction, 0)] = do
}

// expect is queueAction for what the scenario announces. The run does not end before that is done.
func (w *World) expect(due kernel.Time, do func()) {
	w.entriesLeft++
	w.queueAction(due, func() {
		w.entriesLeft--
		do()
	})
}

func (w *World) handle(e kernel.Event) {
	i := e.Index()
	switch e.Kind() {
	case dueAction, dueProbe:
		w.actions[e.Ticket()]()
		delete(w.actions, e.Ticket())
	case dueCreate:
		isCurrent(&w.planes[i].creation, e)
	case dueSchedule:
		isCurrent(&w.planes[i].binding, e)
	case duePod:
		if isCurrent(&w.pods[i].timer, e) {
			PodID(i).continueAfter(w, 0)
		}
	case duePull:
		if p := w.pulls[i]; isCurrent(&p.timer, e) && p.step(w) {
			p.advance(w)
		}
	case dueLayer:
		if w.loads[i].replied(w) {
			w.loads[i].send(w)
		}
	case dueUnpack:
		if p := w.pulls[i]; isCurrent(&p.timer, e) {
			p.layerUnpacked(w)
		}
	case dueLink:
		if isCurrent(&w.links[i].timer, e) {
			w.links[i].due(w)
		}
	case dueStatus:
		PodID(i).writeStatus(w)
	case dueStep:
		if isCurrent(&w.workloads[i].canary.current.timer, e) {
			w.workloads[i].stepDue(w)
		}
	case dueForeign:
		w.foreigns[i].due(w, i)
	case dueTimer:
		w.observe(Event{Kind: TimerFired, Timer: int32(i)})
	}
}

// settle lets controllers and schedulers react to what has just happened. They do not react where it happens, because
// they would then call themselves.
func (w *World) settle() {
	for again := true; again; {
		for len(w.dirty) > 0 {
			last := len(w.dirty) - 1
			l := w.dirty[last]
			w.dirty = w.dirty[:last]
			l.dirty = false
			l.sync(w)
		}
		again = slices.ContainsFunc(w.planes, func(c *plane) bool { return c.act(w) })
	}
}

func (w *World) record(kind uint8, index int32, value int64) {
	w.out.Events++
	w.digest.Add(w.now, kind, int(index), value)
}

func (w *World) observe(e Event) {
	if w.pacer != nil && !w.controllerAway {
		w.pacer.Observe(e)
	}
}

func (w *World) after(d time.Duration) kernel.Time { return w.now.Add(d) }

// What the digest records.
const (
	recCreated uint8 = iota
	recReleased
	recBound
	recBegan
	recAccepted
	recDenied
	recFailed
	recFinished
	recReady
	recGone
	recNode
	recForeign
	recProbe
	recEntry
	recFault
	recLetGo
	recStep
	recBroken
	recKept
)
