//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/twins/history"
)

// take takes one step, and does not wait for its effect.
func (s *side) take(ctx context.Context, step history.Step) error {
	switch step.Verb {
	case history.Release:
		image := s.nextImage()
		return errors.Join(s.stage.Push(ctx, image), s.rollOut(ctx, s.newVersion(image)))
	case history.Break:
		image := s.nextImage()
		s.unpushed = append(s.unpushed, image)
		return s.rollOut(ctx, s.newVersion(image))
	case history.Push:
		return s.pushMissing(ctx)
	case history.Revert:
		return s.rollOut(ctx, s.previous)
	case history.Restart:
		return s.rollOut(ctx, s.newVersion(s.wanted.version.image))
	case history.Pause, history.Resume:
		return s.change(ctx, func(w *wanted) { w.paused = step.Verb == history.Pause })
	case history.Scale:
		return s.scale(ctx, step.Replicas)
	case history.Delete, history.DeleteOther, history.Evict, history.Fail:
		return client.IgnoreNotFound(s.removePod(ctx, step.Verb))
	case history.Outage:
		s.stage.Host.Inject(registry.Failing(http.StatusServiceUnavailable))
	case history.Recover:
		s.stage.Host.ClearFaults()
	case history.SpendQuota:
		s.stage.Host.Spend(s.stage.Identity(), s.stage.Options.Limit)
		s.spentUntil = time.Now().Add(s.stage.Options.Window)
	case history.WebhookFails:
		s.webhook.Follow(func(context.Context, stage.Write) (stage.Ruling, error) { return stage.Ruling{}, stage.ErrDown })
	case history.WebhookSlow:
		s.webhook.Follow(func(ctx context.Context, _ stage.Write) (stage.Ruling, error) {
			return stage.Ruling{}, stage.Pass(ctx, slowWebhook)
		})
	case history.WebhookRejects:
		s.webhook.Follow(func(_ context.Context, w stage.Write) (stage.Ruling, error) {
			return stage.Ruling{Denies: !w.Creates && w.Pod.Spec.NodeName != ""}, nil
		})
	case history.WebhookRecovers:
		return s.recoverWebhook(ctx)
	}
	return nil
}

// recoverWebhook also has the controllers retry that could not create a pod. Their back-off doubles with each attempt, and chance
// decides how many they made: in one history where Pace held nothing, one side waited for 10 s and the other for more than 45 s.
func (s *side) recoverWebhook(ctx context.Context) error {
	if s.webhook == nil {
		return nil
	}
	s.webhook.Follow(nil)
	if !s.history.Does(history.WebhookFails) {
		return nil
	}
	recovered := fmt.Sprint("pace.test/recovered=", time.Now().UnixNano())
	return s.stage.Kubectl(ctx, "annotate", "sts,ds,rs", "--all", "--overwrite", "-n", s.stage.Name, recovered).Tells(0)
}

// slowWebhook is longer than Pace's own webhook waits for a dry run or for the update of a pod.
const slowWebhook = 3 * time.Second

// keepQuotaSpent takes the units that return from earlier pulls. Those were made at different times on the two sides, so one side
// would be able to pull before the other.
func (s *side) keepQuotaSpent() {
	if time.Now().Before(s.spentUntil) {
		s.stage.Host.Spend(s.stage.Identity(), 1)
	}
}

// endTrouble removes whatever would keep the workload from being rolled out. It changes no template, because that would hide a stall.
func (s *side) endTrouble(ctx context.Context) error {
	s.stage.Host.ClearFaults()
	return errors.Join(s.recoverWebhook(ctx), s.pushMissing(ctx), s.take(ctx, history.Step{Verb: history.Resume}))
}

func (s *side) nextImage() string {
	return fmt.Sprintf("%s/%s:v%d", s.stage.Host.Name(), app, s.versions+1)
}

func (s *side) newVersion(image string) version {
	s.versions++
	return version{number: s.versions, image: image}
}

func (s *side) pushMissing(ctx context.Context) (err error) {
	for _, image := range s.unpushed {
		err = errors.Join(err, s.stage.Push(ctx, image))
	}
	s.unpushed = nil
	return err
}

func (s *side) rollOut(ctx context.Context, next version) error {
	s.previous = s.wanted.version
	return s.change(ctx, func(w *wanted) { w.version = next })
}

// change patches only the fields that differ, as kubectl does.
func (s *side) change(ctx context.Context, edit func(*wanted)) error {
	before := s.workload()
	unchanged := s.wanted
	edit(&s.wanted)
	if s.wanted == unchanged {
		return nil
	}
	return s.stage.Client.Patch(ctx, s.workload(), client.StrategicMergeFrom(before))
}

// scale keeps a ResourceQuota as tight as it was.
func (s *side) scale(ctx context.Context, replicas int) error {
	if s.history.Has(history.PodQuota, history.CPUQuota) {
		if err := s.stage.Client.Patch(ctx, s.quota(replicas), client.MergeFrom(s.quota(s.wanted.replicas))); err != nil {
			return err
		}
	}
	return s.change(ctx, func(w *wanted) { w.replicas = replicas })
}

// removePod takes pods that correspond on both sides: where Pace keeps an old pod, the twin has a new one that is not Ready.
func (s *side) removePod(ctx context.Context, how history.Verb) error {
	pods := s.pods(func(p *corev1.Pod) bool {
		return p.Spec.NodeName != "" && !inspect.PullsFirst(p) && !inspect.Finished(p)
	})
	if len(pods) == 0 {
		return nil
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(s.progressOf(a)-s.progressOf(b), cmp.Compare(a.Name, b.Name))
	})
	pod := pods[len(pods)-1].DeepCopy()
	switch how {
	case history.DeleteOther:
		pod = pods[0].DeepCopy()
	case history.Fail:
		patch := client.MergeFrom(pod.DeepCopy())
		pod.Spec.ActiveDeadlineSeconds = new(int64(1))
		return s.stage.Client.Patch(ctx, pod, patch)
	case history.Evict:
		if err := s.stage.Client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{}); !apierrors.IsTooManyRequests(err) {
			return err
		}
		return nil
	}
	return s.stage.Client.Delete(ctx, pod)
}

// progressOf ranks pods from those that a rollout has not reached to the one that it is replacing.
func (s *side) progressOf(p *corev1.Pod) int {
	switch {
	case !serves(p) && isLive(p):
		return 4
	case stage.Touched(p) && isLive(p):
		return 3
	case !isLive(p):
		return 2
	case !s.isOutdated(p):
		return 1
	}
	return 0
}

// tend deletes the pods that Kubernetes leaves to a person or an operator.
func (s *side) tend(ctx context.Context) (err error) {
	var pods []*corev1.Pod
	switch s.history.Kind {
	case history.OnDelete:
		pods = s.pods(s.isOutdated)
	case history.Recreate: // a failed pod stalls the rollout, even without Pace: kubernetes/kubernetes#128798
		pods = s.pods(func(p *corev1.Pod) bool { return wasFailed(p) && inspect.Finished(p) && p.DeletionTimestamp == nil })
	}
	for _, p := range pods {
		if failed := s.stage.Client.Delete(ctx, p.DeepCopy(), client.Preconditions{UID: &p.UID}); !apierrors.IsConflict(failed) {
			err = errors.Join(err, client.IgnoreNotFound(failed))
		}
	}
	return err
}
