package controller

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/wording"
)

var (
	errForeignGate = errors.New("another owner's scheduling gate is on the pod")
	errGone        = errors.New("it is gone or not held any more")
)

// writer writes holds on nodes, and takes holds off pods and nodes. It is safe for concurrent use.
type writer struct {
	client client.Client
	live   client.Reader // reads past the cache, which may lag behind a conflict
}

// releasePod takes our hold off a pod. If the API server refuses that, releasePod tries once more without
// saying where the pod should go: a policy may deny the affinity, and preferred nodes are not worth a hold.
// After errors other than errGone the pod is still held, as far as we know.
func (w *writer) releasePod(ctx context.Context, pod *corev1.Pod, letting gate.Letting) error {
	if letting.Only {
		pod = w.nominate(ctx, pod, letting.Node)
	}
	err := w.tryReleasePod(ctx, pod, letting)
	saysWhere := len(letting.Hostnames) > 0
	if !isRefusal(err) || errors.Is(err, errForeignGate) || !saysWhere {
		return err
	}
	if w.tryReleasePod(ctx, pod, gate.Letting{Mark: letting.Mark}) == nil {
		return nil
	}
	return err
}

func (w *writer) tryReleasePod(ctx context.Context, pod *corev1.Pod, letting gate.Letting) error {
	return edit(ctx, w, fmt.Sprintf("releasing pod %s/%s", pod.Namespace, pod.Name), pod, func(next *corev1.Pod, reread bool) error {
		foreign := reread && gate.ForeignGate(next)
		switch {
		case !gate.Release(next, letting):
			return errGone
		case foreign:
			return errForeignGate
		}
		return nil
	})
}

// nominate has the scheduler try a node first, and returns the pod as it is then. If that fails, the pod still prefers
// the node.
func (w *writer) nominate(ctx context.Context, pod *corev1.Pod, node string) *corev1.Pod {
	next := pod.DeepCopy()
	if !gate.Nominate(next, node) || w.client.Status().Patch(ctx, next, client.MergeFrom(pod), client.FieldOwner(v1alpha1.FieldManager)) != nil {
		return pod
	}
	return next
}

// holdNode holds a node. It leaves a node alone that took pods while we tried.
func (w *writer) holdNode(ctx context.Context, node *corev1.Node, until time.Time, why string) error {
	return edit(ctx, w, "writing node "+node.Name, node, func(next *corev1.Node, reread bool) error {
		if reread && missedNode(next) || !gate.HoldNode(next, until) {
			return errGone
		}
		next.Annotations[v1alpha1.AnnotationHoldReason] = wording.Event(why)
		return nil
	})
}

// missedNode reports whether it is too late to hold a node: it was released, or takes pods already.
func missedNode(node *corev1.Node) bool {
	released := !gate.NodeReleasedAt(node).IsZero()
	return !gate.NodeHeld(node) && (released || kube.TakesPods(node))
}

func (w *writer) releaseNode(ctx context.Context, node *corev1.Node, mark v1alpha1.ReleaseMark) error {
	return edit(ctx, w, "writing node "+node.Name, node, func(next *corev1.Node, _ bool) error {
		gate.LetNode(next, mark)
		return nil
	})
}

// edit patches an object as change says. If somebody else changed the object meanwhile, edit reads it again
// and calls change with the new state and reread set. It returns errGone if there is nothing left to do.
func edit[T any, P interface {
	*T
	client.Object
}](ctx context.Context, w *writer, doing string, object P, change func(next P, reread bool) error) error {
	reread := false
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		if reread {
			current := P(new(T))
			if err := w.live.Get(ctx, client.ObjectKeyFromObject(object), current); err != nil {
				return err
			}
			if current.GetUID() != object.GetUID() {
				return errGone
			}
			object = current
		}
		next := object.DeepCopyObject().(P)
		if err := change(next, reread); err != nil {
			return err
		}
		reread = true
		return patch(ctx, w.client, object, next)
	})
	if apierrors.IsNotFound(err) {
		return errGone
	}
	if err != nil && !errors.Is(err, errGone) {
		return fmt.Errorf("%s: %w", doing, err)
	}
	return err
}

// patch writes the difference between two states of an object, and fails if the object has changed since
// before: a patch replaces whole lists, and would drop what others added to them. Afterwards next is what the
// API server made of it.
func patch(ctx context.Context, c client.Client, before, next client.Object) error {
	unchanged := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	return c.Patch(ctx, next, unchanged, client.FieldOwner(v1alpha1.FieldManager))
}

// isRefusal reports whether the API server or an admission webhook said no. Other errors are faults on the way.
func isRefusal(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		apierrors.IsMethodNotSupported(err) || apierrors.IsRequestEntityTooLargeError(err) || errors.Is(err, errForeignGate)
}

// refusedText tells people why a release was not written. It may quote somebody else's webhook.
func refusedText(err error) string {
	if !isRefusal(err) {
		return wording.Event("the release could not be written: " + err.Error())
	}
	return wording.Event(wording.Reason(core.ReleaseRefused) + ": " + err.Error())
}
