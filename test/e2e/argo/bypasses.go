//go:build linux

package argo

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// bypassLine finds a line of the metric that counts bypassed gates.
var bypassLine = regexp.MustCompile(`(?m)^pullpace_gate_bypasses_total\{kind="([^"]+)"\} (\d+)$`)

// bypassCounts returns how often each kind of bypass was counted, by all replicas together.
func (a argoStage) bypassCounts(ctx context.Context) (bypasses, error) {
	var pods corev1.PodList
	if err := a.Client.List(ctx, &pods, client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": "pacer"}); err != nil {
		return nil, fmt.Errorf("listing the replicas: %w", err)
	}
	sum := bypasses{}
	for _, pod := range pods.Items {
		text, err := a.Scrape(ctx, &pod)
		if err != nil {
			return nil, fmt.Errorf("reading metrics: %w", err)
		}
		for _, m := range bypassLine.FindAllStringSubmatch(string(text), -1) {
			n, err := strconv.Atoi(m[2])
			if err != nil {
				return nil, fmt.Errorf("reading metrics: %w", err)
			}
			sum[workload.Bypass(m[1])] += n
		}
	}
	if len(sum) != len(workload.BypassKinds()) {
		return nil, fmt.Errorf("counted are %v, want all of %v", sum, workload.BypassKinds())
	}
	return sum, nil
}

// bypasses holds how often each kind of bypass should have been counted.
type bypasses map[workload.Bypass]int

// countsOne does something that bypasses a gate. The counter of that kind must go up by one, and no
// other.
func (a argoStage) countsOne(want bypasses, kind workload.Bypass, bypass action) action {
	return func(ctx context.Context) error {
		want[kind]++
		if err := bypass(ctx); err != nil {
			return fmt.Errorf("%s: %w", kind, err)
		}
		return stage.Poll(ctx, "one more "+string(kind), a.countsAre(want))
	}
}

// countsAre reports whether the counters are as they should be.
func (a argoStage) countsAre(want bypasses) func(ctx context.Context) (bool, string, error) {
	return func(ctx context.Context) (bool, string, error) {
		got, err := a.bypassCounts(ctx)
		return maps.Equal(got, want), fmt.Sprintf("%v, want %v", got, want), err
	}
}

// endsWaitingRun ends the AnalysisRun that waits at a step, as `kubectl argo rollouts terminate`
// does.
func (a argoStage) endsWaitingRun(step int64) action {
	return func(ctx context.Context) error {
		run, err := a.awaitHeld(ctx, step)
		if err != nil {
			return err
		}
		return a.Client.Patch(ctx, run, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"terminate":true}}`)))
	}
}

// restart restarts the pods, as `kubectl argo rollouts restart` does.
func (a argoStage) restart(ctx context.Context) error {
	return a.patch(ctx, map[string]any{"spec": map[string]any{"restartAt": time.Now().UTC().Format(time.RFC3339)}}, "")
}

// scaleUp adds a pod through the scale subresource, which a HorizontalPodAutoscaler writes too.
func (a argoStage) scaleUp(ctx context.Context) error {
	if out := a.Kubectl(ctx, "scale", "rollouts.argoproj.io/"+rolloutName, "-n", a.Name, fmt.Sprint("--replicas=", stage.Nodes+1)); out.Code != 0 {
		return fmt.Errorf("scaling up: %s", out)
	}
	return nil
}

// awaitHeld waits for the AnalysisRun that waits at a step of the newest revision.
func (a argoStage) awaitHeld(ctx context.Context, step int64) (run *unstructured.Unstructured, err error) {
	err = stage.Poll(ctx, fmt.Sprintf("a run that waits at step %d", step), func(ctx context.Context) (bool, string, error) {
		s, err := a.readState(ctx)
		if err != nil || s.step != step {
			return false, s.String(), err
		}
		list := workload.NewRuns()
		if err := a.Client.List(ctx, list, client.InNamespace(a.Name)); err != nil {
			return false, "", err
		}
		for i := range list.Items {
			r, ok := workload.ReadRun(&list.Items[i])
			sameStep := ok && r.Step.Hash == s.hash && r.Step.Index == fmt.Sprint(step)
			if sameStep && !r.Completed && r.Decision == workload.Wait {
				run = &list.Items[i]
			}
		}
		return run != nil, s.String() + ", no run waits", nil
	})
	return run, err
}

// bypassGates bypasses gates in every possible way. At the end no pulls may be reserved for the
// steps that waited there.
func bypassGates(ctx context.Context, a argoStage, r *suite.Report) error {
	images, err := a.pushImages(ctx)
	if err != nil {
		return err
	}
	if err := a.createRollout(ctx, options{steps: gated}, 1); err != nil {
		return err
	}
	n, err := a.bypassCounts(ctx)
	if err != nil {
		return err
	}
	r.Note("ways", len(n))
	return inOrder(ctx,
		a.Pause, a.updates(images[0]), a.waitsAt(0),
		a.countsOne(n, workload.BypassPromote, a.setsStatus(map[string]any{"pauseConditions": nil, "currentStepIndex": 1})),
		a.countsOne(n, workload.BypassTerminate, a.endsWaitingRun(2)),
		a.waitsAt(4),
		a.countsOne(n, workload.BypassRestart, a.restart),
		a.countsOne(n, workload.BypassScale, a.scaleUp),
		a.countsOne(n, workload.BypassRollback, a.updates(stage.Unmetered)),
		a.awaits("the first revision to serve again", healthy),
		a.updates(images[1]), a.waitsAt(0),
		a.countsOne(n, workload.BypassFull, a.setsStatus(map[string]any{"promoteFull": true})),
		a.awaits("the promoted revision to serve", healthy),
		a.awaitsAccount("nothing to be held or set aside", func(s v1alpha1.AccountStatus) bool { return s.Held == 0 && s.Reserved == 0 }),
		func(ctx context.Context) error { return stage.Poll(ctx, "no way to be counted twice", a.countsAre(n)) },
	)
}
