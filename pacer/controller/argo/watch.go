package argo

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Watch knows which AnalysisRuns wait, and notices Rollouts that go on past our gate. It is safe for concurrent use.
type Watch struct {
	bypassed func(workload.Bypass)

	mu       sync.Mutex
	rollouts map[types.UID]knownRollout
	runs     map[types.NamespacedName]workload.Run // those that are not completed
	// bypasses learns of every change in its order: only the order shows how a Rollout went on.
	bypasses *workload.Bypasses
}

// knownRollout is a Rollout as the cache has it.
type knownRollout struct {
	step  workload.Step
	reads *rate.Limiter // bounds how often callers make the gate read it
}

// NewWatch returns a watch that has seen nothing. allowed reports whether we let a step go on. The watch calls
// bypassed each time that a Rollout goes on past our gate.
func NewWatch(allowed func(workload.Step) bool, bypassed func(workload.Bypass)) *Watch {
	return &Watch{bypassed: bypassed, rollouts: map[types.UID]knownRollout{}, runs: map[types.NamespacedName]workload.Run{}, bypasses: workload.NewBypasses(allowed)}
}

// See takes in a Rollout or an AnalysisRun. gone says that it was deleted.
func (w *Watch) See(object *unstructured.Unstructured, gone bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	see := w.seeRun
	if object.GetKind() == workload.RolloutKind {
		see = w.seeRollout
	}
	for _, bypass := range see(object, gone) {
		w.bypassed(bypass)
	}
}

func (w *Watch) seeRollout(object *unstructured.Unstructured, gone bool) []workload.Bypass {
	if gone {
		delete(w.rollouts, object.GetUID())
		w.bypasses.RolloutGone(object.GetUID())
		return nil
	}
	rollout, err := workload.ReadRollout(object)
	if err != nil {
		log.Log.V(1).Info("Rollout not understood, so its steps are not paced", "rollout", client.ObjectKeyFromObject(object), "cause", err.Error())
		return nil
	}
	known := w.rollouts[rollout.UID]
	known.step = rollout.CurrentStep()
	if known.reads == nil {
		known.reads = rate.NewLimiter(1, 10)
	}
	w.rollouts[rollout.UID] = known
	return w.bypasses.Rollout(rollout)
}

func (w *Watch) rollout(uid types.UID) (knownRollout, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	known, found := w.rollouts[uid]
	return known, found
}

func (w *Watch) seeRun(object *unstructured.Unstructured, gone bool) []workload.Bypass {
	run, ok := workload.ReadRun(object)
	if !ok {
		return nil
	}
	name := client.ObjectKeyFromObject(object)
	if gone || run.Completed {
		delete(w.runs, name)
	} else {
		w.runs[name] = run
	}
	return w.bypasses.Run(run, gone)
}

// waiting returns since when an AnalysisRun waits at a step. It returns false if none is known.
func (w *Watch) waiting(step workload.Step) (since time.Time, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, run := range w.runs {
		if run.Step == step {
			since, ok = quota.Earlier(since, run.Created), true
		}
	}
	return since, ok
}
