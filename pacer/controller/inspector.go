package controller

import (
	"context"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

const (
	// inspectionsAtOnce is per namespace, so that the slow webhooks of one tenant delay no other.
	inspectionsAtOnce = 8
	inspectWithin     = time.Minute
)

// inspector asks the API server and the registries about the replacements of kept pods. Both may be slow, so it works beside the
// cycles. Only the cycle calls it.
type inspector struct {
	preview func(context.Context, ruleset.PreviewRequest) (ruleset.Preview, error)
	probe   func(context.Context, deletions.ProbeRequest) (deletions.ProbeResult, error)
	wake    func()

	underWay inspect.Index[string, inspection, bool] // by namespace
	running  sync.WaitGroup

	mu      sync.Mutex
	answers []inspectionAnswer
}

// inspection is a dry run or a probe.
type inspection struct {
	key     ruleset.ReplacementKey
	isProbe bool
}

type inspectionAnswer struct {
	question inspection
	preview  ruleset.Preview
	probe    deletions.ProbeResult
	err      error
}

// ask begins the inspections that are not under way. The tracker repeats those for which there is no capacity. Dry runs need the
// permission to pre-pull.
func (i *inspector) ask(ctx context.Context, held deletions.Result, mayPrePull bool) {
	for _, request := range held.Previews {
		i.begin(ctx, inspection{key: request.Key}, func(ctx context.Context, answer *inspectionAnswer) {
			if mayPrePull {
				answer.preview, answer.err = i.preview(ctx, request)
			} else {
				answer.preview = request.Guess()
			}
		})
	}
	for _, request := range held.Probes {
		i.begin(ctx, inspection{key: request.Key, isProbe: true}, func(ctx context.Context, answer *inspectionAnswer) {
			answer.probe, answer.err = i.probe(ctx, request)
		})
	}
}

func (i *inspector) begin(ctx context.Context, question inspection, inspect func(context.Context, *inspectionAnswer)) {
	namespace := question.key.Owner.Namespace
	if i.underWay[namespace][question] || len(i.underWay[namespace]) >= inspectionsAtOnce {
		return
	}
	i.underWay.Note(namespace, question, true, true)
	i.running.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, inspectWithin)
		defer cancel()
		answer := inspectionAnswer{question: question}
		inspect(ctx, &answer)
		i.mu.Lock()
		i.answers = append(i.answers, answer)
		i.mu.Unlock()
		i.wake()
	})
}

// tell passes on the answers that have arrived.
func (i *inspector) tell(ctx context.Context, now time.Time, tracker *tracking.Tracker) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, answer := range i.answers {
		key := answer.question.key
		i.underWay.Note(key.Owner.Namespace, answer.question, true, false)
		if answer.err != nil {
			log.FromContext(ctx).Error(answer.err, "replacement not inspected", "workload", key.Owner.String())
		}
		if !answer.question.isProbe {
			tracker.Previewed(now, key, answer.preview)
		} else if answer.err == nil {
			tracker.Probed(now, key, answer.probe)
		}
	}
	i.answers = nil
}
