package argo

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/kube/workload"
)

// This file finds out for which step a caller asks, and whether Argo really waits there.

// maxName is the length of the longest name of an object.
const maxName = 253

// readQuestion reads what a caller says of its step. It ignores fields that it does not know.
func readQuestion(body io.Reader) (workload.Step, error) {
	var question struct {
		Namespace, Rollout, UID, Hash string
		Step                          json.RawMessage
	}
	if json.NewDecoder(io.LimitReader(body, 4<<10)).Decode(&question) != nil || question.UID == "" {
		return workload.Step{}, errors.New("the request must be a JSON object of at most 4 KiB with the uid of a Rollout")
	}
	// Argo sends the step as text. Somebody who asks by hand may send a number.
	var index string
	if json.Unmarshal(question.Step, &index) != nil {
		index = string(question.Step)
	}
	for _, field := range []string{question.Namespace, question.Rollout, question.UID, question.Hash, index} {
		if len(field) > maxName {
			return workload.Step{}, errors.New("a field of the request is longer than any name")
		}
	}
	return workload.Step{Namespace: question.Namespace, Rollout: question.Rollout, UID: types.UID(question.UID), Hash: question.Hash, Index: index}, nil
}

// complete fills in what a caller has left out. It returns false if the Rollout is not known.
//
// The step that waits for quota is taken from the API server. The cache may still be at the step before, whose answer was to go on.
// If the API server is slow, the cache counts all the same, because the gate fails open.
func (g *Gate) complete(ctx context.Context, asked workload.Step) (workload.Step, bool) {
	if asked.Namespace != "" && asked.Rollout != "" && asked.Hash != "" && asked.Index != "" {
		return asked, true
	}
	known, found := g.watch.rollout(asked.UID)
	current := known.step
	if found && asked.Index != workload.StepHealth && (asked.Hash == "" || asked.Index == "") {
		if live, isRead := g.readLive(ctx, asked.UID); isRead {
			current = live.CurrentStep()
		}
	}
	return workload.Step{
		Namespace: cmp.Or(asked.Namespace, current.Namespace),
		Rollout:   cmp.Or(asked.Rollout, current.Rollout),
		UID:       asked.UID,
		Hash:      cmp.Or(asked.Hash, current.Hash),
		Index:     cmp.Or(asked.Index, current.Index),
	}, found
}

// isCurrent reports whether the API server confirms that a Rollout still wants the revision of a step. Otherwise an answer about a
// broken revision could abort or freeze the one that corrects it.
func (g *Gate) isCurrent(ctx context.Context, step workload.Step) bool {
	live, found := g.readLive(ctx, step.UID)
	return found && live.HasRevisionOf(step) && live.Observed()
}

// readLive reads a Rollout past the cache. Each Rollout has a limit of its own on that, so no tenant can use up that of another.
func (g *Gate) readLive(ctx context.Context, uid types.UID) (*workload.Rollout, bool) {
	known, found := g.watch.rollout(uid)
	if !found || !known.reads.Allow() {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	object := workload.NewRollout()
	if err := g.live.Get(ctx, client.ObjectKey{Namespace: known.step.Namespace, Name: known.step.Rollout}, object); err != nil {
		log.FromContext(ctx).V(1).Info("Rollout not read", "step", known.step.String(), "cause", err.Error())
		return nil, false
	}
	rollout, err := workload.ReadRollout(object)
	return rollout, err == nil && rollout.UID == uid
}

// verify returns since when an AnalysisRun waits at a step. It returns false if there is none. A run that was created a
// moment ago may be missing in the cache, so verify also asks the API server.
func (g *Gate) verify(ctx context.Context, step workload.Step) (time.Time, bool) {
	if since, ok := g.watch.waiting(step); ok {
		return since, true
	}
	if !g.limiter.Allow() {
		return time.Time{}, false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	runs := workload.NewRuns()
	selector, err := workload.RunsOf(step)
	if err != nil {
		log.FromContext(ctx).V(1).Info("caller of the gate not verified", "step", step.String(), "cause", err.Error())
		return time.Time{}, false
	}
	if err := g.live.List(ctx, runs, client.InNamespace(step.Namespace), client.MatchingLabelsSelector{Selector: selector}); err != nil {
		log.FromContext(ctx).V(1).Info("caller of the gate not verified", "step", step.String(), "cause", err.Error())
		return time.Time{}, false
	}
	for i := range runs.Items {
		if run, ok := workload.ReadRun(&runs.Items[i]); ok && run.Step == step && !run.Completed {
			return run.Created, true
		}
	}
	return time.Time{}, false
}
