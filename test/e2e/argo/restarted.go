//go:build linux

package argo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// poller asks all replicas again and again and records wrong answers.
type poller struct {
	argoStage
	question []byte
	mu       sync.Mutex
	// reasons counts the answers by their reason.
	reasons map[core.Reason]int
	wrong   error
}

// askAll asks until ctx ends.
func (k *poller) askAll(ctx context.Context) {
	for ctx.Err() == nil {
		pods, _ := k.Controllers(ctx) // the next round lists them again
		for _, pod := range pods {
			if pod.Status.PodIP == "" {
				continue // it does not run yet
			}
			k.record(k.askPod(ctx, pod.Name, k.question))
		}
		_ = stage.Pass(ctx, 50*time.Millisecond)
	}
}

// record checks an answer. A replica that does not listen gives none.
func (k *poller) record(text []byte, err error) {
	if err != nil && notListening(text, err) {
		return
	}
	var a answer
	if err == nil {
		err = json.Unmarshal(text, &a)
	}
	if err == nil && !slices.Contains([]string{workload.Allow, workload.Wait, workload.Abort}, a.Decision) {
		err = errors.New("no decision")
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.reasons[core.Reason(a.Reason)]++
	if err != nil {
		k.wrong = errors.Join(k.wrong, fmt.Errorf("answer %q: %w", text, err))
	}
}

// notListening reports whether the API server could not reach the replica, or nobody asks any more.
func notListening(text []byte, err error) bool {
	return errors.Is(err, context.Canceled) || apierrors.IsNotFound(err) || strings.Contains(string(text), "error trying to reach service")
}

// awaitBothAnswers waits until the leader and another replica have answered.
func (k *poller) awaitBothAnswers(ctx context.Context) error {
	return stage.Poll(ctx, "the leader and another to answer", func(context.Context) (bool, string, error) {
		k.mu.Lock()
		defer k.mu.Unlock()
		return k.reasons[core.NotLeader] > 0 && k.reasons[core.Paused] > 0, fmt.Sprint(k.reasons), nil
	})
}

// controllerRestarted deletes all replicas of the controller while a step waits. Every replica that
// listens must answer completely. The new leader must know who waits, so nothing starts too early.
func controllerRestarted(ctx context.Context, a argoStage, r *suite.Report) error {
	images, err := a.pushImages(ctx)
	if err != nil {
		return err
	}
	if err := inOrder(ctx, a.creates(options{steps: gated}, len(images)), a.Pause, a.updates(images...), a.waitsAt(0)); err != nil {
		return err
	}
	theirs, err := a.waitingQuestion(ctx)
	if err != nil {
		return err
	}
	question, err := json.Marshal(theirs)
	if err != nil {
		return fmt.Errorf("encoding a question: %w", err)
	}
	k := &poller{argoStage: a, question: question, reasons: map[core.Reason]int{}}
	asking, stop := context.WithCancel(ctx)
	defer stop()
	var ended sync.WaitGroup
	ended.Go(func() { k.askAll(asking) })
	if out := a.Kubectl(ctx, "delete", "pods", "-n", v1alpha1.Namespace, "-l", "app.kubernetes.io/name=pacer"); out.Code != 0 {
		return fmt.Errorf("taking the controller away: %s", out)
	}
	err = inOrder(ctx, func(ctx context.Context) error { return a.awaitAnswerAfter(ctx, time.Now(), `"hold"`, `"Paused"`) }, k.awaitBothAnswers)
	stop()
	ended.Wait()
	r.Note("answers", fmt.Sprint(k.reasons))
	if err := errors.Join(err, k.wrong); err != nil {
		return err
	}
	s, err := a.readState(ctx)
	if err != nil {
		return err
	}
	if s.step != 0 || s.phase != "Progressing" || a.Charges("") != 0 {
		return fmt.Errorf("the rollout is %s after %d pulls, want it held", s, a.Charges(""))
	}
	return inOrder(ctx, a.Resume, a.awaits("the second revision to serve", func(s state) bool { return healthy(s) && s.step == 5 }))
}
