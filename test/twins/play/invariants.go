//go:build linux

package play

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/twins/history"
)

// A Fault is a way in which Pace fails a history.
type Fault string

// These break an invariant. None depends on how long the twin took.
const (
	NeverEnds     Fault = "never ends"
	LeavesMarks   Fault = "leaves marks"
	OutlastsPace  Fault = "keeps a pod beyond the failsafe's deadline"
	LosesPod      Fault = "loses a pod to a broken release"
	BlocksDrain   Fault = "blocks a drain beyond maxDrainHold"
	DeniesInVain  Fault = "denies a safe eviction"
	UndoesWrongly Fault = "misleads rollout undo"
	RestartsPod   Fault = "evicts a pod that has run"
	MixesVersions Fault = "starts a version beside the kept one"
	StartsInPause Fault = "starts another version in a pause"
)

// A Violation is a broken invariant.
type Violation struct {
	Fault  Fault
	Detail string
}

const (
	// reactsWithin is how long Pace and the controllers may take to act on a change.
	reactsWithin = 2 * time.Second
	// recoversWithin is how long the controller may be away after a crash or a lost node: 50 s until a node is NotReady, and 15 s for
	// the leader's Lease.
	recoversWithin = 70 * time.Second
	// drainSlack covers the drainer's retries.
	drainSlack = 30 * time.Second
)

// A guard checks the invariants of one side while a history is played.
type guard struct {
	history    history.History
	trace      func(text string)
	violations []Violation

	// running has the pods that have been Ready and are still there, by their last state.
	running map[types.UID]*corev1.Pod
	// excused has the pods that a step has removed, and surplus is how many more may go for a scale-down.
	excused map[types.UID]bool
	surplus int
	// evictedBySteps has the pods whose eviction the history has asked for.
	evictedBySteps map[types.UID]bool
	// version is the wanted one, and isBroken whether it lacks its image or its ServiceAccount.
	version  int
	isBroken bool
	// overlapsUntil is until when a pod may still go for a sound release that the wanted version has interrupted.
	overlapsUntil time.Time
	// failingSince is since when Pace has marked the wanted version as failing, or zero.
	failingSince time.Time
	// paceLeft says that Pace has been stopped or removed, which ends its holds. After a crash, it fails open until awayUntil.
	paceLeft  bool
	awayUntil time.Time
	// freedBy is when the failsafe must have ended all holds, or zero while the controller runs.
	freedBy time.Time
	denials map[string]denial // by the name of the pod

	recreation recreation
}

// A denial is an eviction that Pace has denied while some version was wanted.
type denial struct {
	pod     types.UID
	version int
}

func newGuard(h history.History, trace func(string)) guard {
	return guard{
		history: h, trace: trace,
		running: map[types.UID]*corev1.Pod{}, excused: map[types.UID]bool{}, evictedBySteps: map[types.UID]bool{}, denials: map[string]denial{},
		recreation: recreation{seen: sets.New[types.UID](), wasKept: sets.New[types.UID]()},
	}
}

// report keeps the first violation of each kind.
func (g *guard) report(fault Fault, detail string) {
	if !slices.ContainsFunc(g.violations, func(v Violation) bool { return v.Fault == fault }) {
		g.violations = append(g.violations, Violation{Fault: fault, Detail: detail})
		g.trace(fmt.Sprintf("%s: %s", fault, detail))
	}
}

func (g *guard) excuse(p *corev1.Pod) { g.excused[p.UID] = true }

// noteFailed also forgets a denied eviction. A failed pod goes so fast that its StatefulSet may still count it, and then choose
// another revision than after an eviction.
func (g *guard) noteFailed(p *corev1.Pod) {
	g.excuse(p)
	delete(g.denials, p.Name)
}

// noteUnready excuses a pod unless the release is already known to fail, because replacing it is a repair.
func (g *guard) noteUnready(p *corev1.Pod) {
	if g.failingSince.IsZero() || time.Since(g.failingSince) < reactsWithin {
		g.excuse(p)
	}
}

func (g *guard) notePace(verb history.Verb) {
	switch verb {
	case history.PaceCrashes:
		g.awayUntil = time.Now().Add(recoversWithin)
	case history.ControllerStops, history.PaceStops, history.PaceRemoved:
		g.paceLeft = true
		g.recreation.isUnprotected = g.recreation.isUnprotected || verb == history.PaceRemoved
		g.freedBy = time.Now().Add(v1alpha1.FailsafeWithin)
	case history.PaceStarts:
		g.freedBy = time.Time{}
	}
}

func (g *guard) noteEvicted(p *corev1.Pod) {
	g.excuse(p)
	g.evictedBySteps[p.UID] = true
}

// checkEviction judges the eviction of a pod whose main container has run. Only the steps and Pace use the Eviction API.
func (g *guard) checkEviction(p *corev1.Pod) {
	if !g.evictedBySteps[p.UID] {
		g.report(RestartsPod, p.Name)
	}
}

func (g *guard) noteDeniedEviction(p *corev1.Pod, wantedVersion int) {
	g.denials[p.Name] = denial{pod: p.UID, version: wantedVersion}
}

// checkPods compares the live pods of the workload with those of the last look.
func (g *guard) checkPods(live []*corev1.Pod, w wanted, broken map[int]bool) {
	g.noteVersion(live, w.version.number, broken[w.version.number])
	before := g.running
	g.running = map[types.UID]*corev1.Pod{}
	for _, p := range live {
		if before[p.UID] != nil || serves(p) {
			g.running[p.UID] = p
		}
		if before[p.UID] != nil && !serves(p) {
			g.noteUnready(p)
		}
		if gate.Kept(p) && !g.freedBy.IsZero() && time.Now().After(g.freedBy) {
			g.report(OutlastsPace, p.Name)
		}
		// A StatefulSet's pod returns under its name. If it returns with the old template, the broken one was no reason to keep it.
		if d, wasDenied := g.denials[p.Name]; wasDenied && d.pod != p.UID {
			delete(g.denials, p.Name)
			if d.version == w.version.number && versionOf(p) != d.version {
				g.report(DeniesInVain, fmt.Sprintf("%s has returned with version %d", p.Name, versionOf(p)))
			}
		}
	}
	for uid, p := range before {
		switch {
		case g.running[uid] != nil, g.excused[uid]:
		case g.surplus > 0:
			g.surplus--
		case len(g.running) < w.replicas && g.mustKeep(p):
			g.report(LosesPod, p.Name)
		}
	}
}

func (g *guard) noteVersion(live []*corev1.Pod, version int, isBroken bool) {
	if version != g.version {
		for _, p := range g.running {
			if !g.isBroken && versionOf(p) != g.version {
				g.overlapsUntil = time.Now().Add(reactsWithin)
			}
			if !serves(p) {
				g.excuse(p)
			}
		}
		g.failingSince = time.Time{}
		clear(g.denials) // even if their version is wanted again, a controller may first act on the one in between
	}
	g.version = version
	g.isBroken = isBroken
	fails := slices.ContainsFunc(live, func(p *corev1.Pod) bool {
		mark, _ := gate.DeletionOf(p)
		return mark.State == v1alpha1.DeletionFailing
	})
	switch {
	case !fails:
		g.failingSince = time.Time{}
	case g.failingSince.IsZero():
		g.failingSince = time.Now()
	}
}

// mustKeep reports whether the manual promises that a pod's controller cannot delete it now.
func (g *guard) mustKeep(p *corev1.Pod) bool {
	failsOpen := time.Now().Before(g.awayUntil) && p.Labels[v1alpha1.LabelFailing] == ""
	return g.history.Kind.DeletesFirst() && g.isBroken && time.Now().After(g.overlapsUntil) && !g.paceLeft && !failsOpen
}

// checkDrain judges an eviction that Pace has denied some time after the drain's first denial.
func (g *guard) checkDrain(p *corev1.Pod, sinceFirstDenial time.Duration) {
	if sinceFirstDenial > v1alpha1.DefaultDrainHold+drainSlack {
		g.report(BlocksDrain, fmt.Sprintf("%s is denied after %s", p.Name, sinceFirstDenial.Round(time.Second)))
	}
}

// checkUndo accepts the previous version, as without Pace, and one that still runs.
func (g *guard) checkUndo(got, previous int, live []*corev1.Pod) {
	if got != previous && !slices.ContainsFunc(live, func(p *corev1.Pod) bool { return versionOf(p) == got }) {
		g.report(UndoesWrongly, fmt.Sprintf("it has deployed version %d instead of %d", got, previous))
	}
}
