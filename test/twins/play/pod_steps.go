//go:build linux

package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

const (
	// readinessGate is how a history makes a pod unready, as the controller of a load balancer can.
	readinessGate = "pace.test/ready"
	unreadyFor    = 10 * time.Second
)

// actOnPod takes pods that correspond on both sides: where Pace keeps an old pod, the twin has a new one that is not Ready.
func (s *side) actOnPod(ctx context.Context, verb history.Verb) error {
	pods := s.pods(func(p *corev1.Pod) bool { return p.Spec.NodeName != "" && !inspect.Finished(p) })
	if len(pods) == 0 {
		return nil
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(s.progressOf(a)-s.progressOf(b), cmp.Compare(a.Name, b.Name))
	})
	pod := pods[len(pods)-1].DeepCopy()
	if verb.TakesOtherPod() {
		pod = pods[0].DeepCopy()
	}
	s.trace(fmt.Sprintf("%s takes %s on %s", verb, pod.Name, pod.Spec.NodeName))
	switch verb {
	case history.Delete, history.DeleteOther:
		s.guard.excuse(pod)
		return s.client.Delete(ctx, pod)
	case history.Fail:
		s.guard.noteFailed(pod)
		patch := client.MergeFrom(pod.DeepCopy())
		pod.Spec.ActiveDeadlineSeconds = new(int64(1))
		return s.client.Patch(ctx, pod, patch)
	case history.Evict, history.EvictOther:
		_, err := s.evict(ctx, pod)
		return err
	case history.Unready, history.UnreadyOther:
		s.guard.noteUnready(pod)
		s.unreadyUntil[pod.Name] = time.Now().Add(unreadyFor)
		return nil
	case history.NodeLost, history.NodeShutsDown:
		return s.loseNode(ctx, pod.Spec.NodeName, verb)
	}
	return s.beginDrain(ctx, pod.Spec.NodeName, verb)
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

// evict reports whether Pace has denied the eviction. Any denial is an answer, and no error.
func (s *side) evict(ctx context.Context, pod *corev1.Pod) (deniedByPace bool, err error) {
	_, clientset := s.cluster.Clients()
	// This client does not retry a 429, so that the other side does not wait.
	err = clientset.PolicyV1().Evictions(pod.Namespace).Evict(ctx, &policyv1.Eviction{ObjectMeta: objectMeta(pod.Namespace, pod.Name)})
	switch {
	case err == nil:
		s.guard.noteEvicted(pod)
	case !apierrors.IsTooManyRequests(err):
		return false, client.IgnoreNotFound(err)
	case strings.Contains(err.Error(), "evictions."+v1alpha1.Group):
		s.guard.noteDeniedEviction(pod, s.wanted.version.number)
		return true, nil
	}
	return false, nil
}

// setReadinessGates lets every pod become Ready, except while a step says otherwise.
func (s *side) setReadinessGates(ctx context.Context) (err error) {
	maps.DeleteFunc(s.unreadyUntil, func(_ string, until time.Time) bool { return time.Now().After(until) })
	for _, p := range s.pods(func(p *corev1.Pod) bool { return isLive(p) && len(p.Spec.ReadinessGates) > 0 && p.Spec.NodeName != "" }) {
		status := corev1.ConditionTrue
		if _, isUnready := s.unreadyUntil[p.Name]; isUnready {
			status = corev1.ConditionFalse
		}
		if !slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == readinessGate && c.Status == status }) {
			patch := fmt.Appendf(nil, `{"status":{"conditions":[{"type":%q,"status":%q}]}}`, readinessGate, status)
			failed := s.client.Status().Patch(ctx, p.DeepCopy(), client.RawPatch(types.StrategicMergePatchType, patch))
			err = errors.Join(err, client.IgnoreNotFound(failed))
		}
	}
	return err
}

// deleteLeftPods deletes the pods that Kubernetes leaves to a person or an operator.
func (s *side) deleteLeftPods(ctx context.Context) (err error) {
	var pods []*corev1.Pod
	switch s.history.Kind {
	case history.OnDelete:
		pods = s.pods(s.isOutdated)
	case history.Recreate: // a failed pod stalls the rollout, even without Pace: kubernetes/kubernetes#128798
		pods = s.pods(func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodFailed && p.DeletionTimestamp == nil })
	}
	for _, p := range pods {
		if failed := s.client.Delete(ctx, p.DeepCopy(), client.Preconditions{UID: &p.UID}); !apierrors.IsConflict(failed) {
			err = errors.Join(err, client.IgnoreNotFound(failed))
		}
	}
	return err
}
