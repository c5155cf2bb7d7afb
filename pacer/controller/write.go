package controller

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/wording"
)

var (
	errForeignGate = errors.New("the pod has another controller's scheduling gate")
	errGone        = errors.New("the object is gone or no longer held")
)

// writer writes holds on nodes, and takes holds off pods and nodes. It is safe for concurrent use.
type writer struct {
	client client.Client
	live   client.Reader // reads past the cache, which may lag behind a conflict
}

// placementRefusedError says that the API server does not let us choose the node of a pod. The pod is still held, because its
// price was computed for that node.
type placementRefusedError struct {
	nomination bool // the nomination was refused. Otherwise it was the node affinity
	err        error
}

func (e *placementRefusedError) Error() string { return e.err.Error() }

func (e *placementRefusedError) Unwrap() error { return e.err }

// releasePod takes our hold off a pod, and sends it to its node if the release names one. After errors other than errGone
// the pod is still held, as far as we know.
func (w *writer) releasePod(ctx context.Context, pod *corev1.Pod, options gate.ReleaseOptions) error {
	if !options.Nominate {
		return w.ungate(ctx, pod, options, false)
	}
	nominated, err := w.nominate(ctx, pod, options.Node)
	switch {
	case errors.Is(err, errGone):
		return err
	case isRefusal(err):
		return &placementRefusedError{nomination: true, err: err}
	case err != nil: // a timeout is not worth a hold: the pod still prefers its node
		log.FromContext(ctx).Error(err, "pod not nominated", "pod", client.ObjectKeyFromObject(pod), "node", options.Node)
		return w.ungate(ctx, pod, options, false)
	}
	err = w.ungate(ctx, nominated, options, true)
	if err != nil && !errors.Is(err, errGone) {
		// The scheduler and autoscalers would reserve capacity on that node for as long as the pod is held.
		if _, err := w.nominate(ctx, nominated, ""); err != nil && !errors.Is(err, errGone) {
			log.FromContext(ctx).Error(err, "nomination not removed", "pod", client.ObjectKeyFromObject(pod))
		}
	}
	return err
}

// ungate takes our gate off a pod and adds its preferred nodes. If a policy denies the node affinity, the pod starts without
// it, unless its price depends on it.
func (w *writer) ungate(ctx context.Context, pod *corev1.Pod, options gate.ReleaseOptions, nominated bool) error {
	err := w.tryUngate(ctx, w.client, pod, options)
	saysWhere := len(options.Hostnames) > 0
	if !isRefusal(err) || errors.Is(err, errForeignGate) || !saysWhere {
		return err
	}
	plain := gate.ReleaseOptions{Mark: options.Mark}
	plain.Mark.Nominated = nominated
	logger := log.FromContext(ctx).WithValues("pod", client.ObjectKeyFromObject(pod).String())
	if options.Node != "" && !nominated {
		// A dry run tells whether only the node affinity is refused, or every write.
		if plainErr := w.tryUngate(ctx, client.NewDryRunClient(w.client), pod, plain); plainErr != nil {
			logger.V(1).Info("dry run of the release without node affinity failed too", "cause", plainErr.Error())
			return err
		}
		return &placementRefusedError{err: err}
	}
	if plainErr := w.tryUngate(ctx, w.client, pod, plain); plainErr != nil {
		logger.V(1).Info("release without node affinity failed too", "cause", plainErr.Error())
		return err
	}
	logger.Info("pod released without its preferred nodes", "cause", err.Error())
	return nil
}

func (w *writer) tryUngate(ctx context.Context, c client.Client, pod *corev1.Pod, options gate.ReleaseOptions) error {
	return retryOnConflict(ctx, w.live, fmt.Sprintf("releasing pod %s/%s", pod.Namespace, pod.Name), pod, func(current *corev1.Pod, reread bool) error {
		next := current.DeepCopy()
		switch {
		case !gate.Release(next, options):
			return errGone
		case reread && gate.ForeignGate(current):
			return errForeignGate
		}
		err := patch(ctx, c, current, next)
		if isAnswerLost(err) && w.awaitOutcome(ctx, pod) {
			return nil
		}
		return err
	})
}

// How a release whose answer was lost looks for its outcome. An API server restarts within seconds.
const (
	outcomeEvery  = 250 * time.Millisecond
	outcomeWithin = 20 * time.Second
)

// isAnswerLost reports whether the connection broke while a request was under way, so that the API server may have stored it.
func isAnswerLost(err error) bool {
	return errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) || utilnet.IsProbableEOF(err) || utilnet.IsHTTP2ConnectionLost(err)
}

// awaitOutcome waits until the API server can be read again, and reports whether the pod was released. Its quota stays reserved
// meanwhile. Otherwise other pods would get that quota while this one pulls.
func (w *writer) awaitOutcome(ctx context.Context, pod *corev1.Pod) bool {
	var stored corev1.Pod
	err := wait.PollUntilContextTimeout(ctx, outcomeEvery, outcomeWithin, true, func(ctx context.Context) (bool, error) {
		err := w.live.Get(ctx, client.ObjectKeyFromObject(pod), &stored)
		if apierrors.IsNotFound(err) {
			return false, err
		}
		return err == nil, nil
	})
	return err == nil && stored.UID == pod.UID && !gate.Gated(&stored)
}

// nominate has the scheduler try a node first for a held pod, and returns the pod as it is then. An empty name removes the
// nomination.
func (w *writer) nominate(ctx context.Context, pod *corev1.Pod, node string) (next *corev1.Pod, err error) {
	err = retryOnConflict(ctx, w.live, fmt.Sprintf("nominating pod %s/%s", pod.Namespace, pod.Name), pod, func(current *corev1.Pod, _ bool) error {
		if !gate.Gated(current) {
			return errGone
		}
		next = current.DeepCopy()
		if !gate.Nominate(next, node) {
			return nil
		}
		unchanged := client.MergeFromWithOptions(current, client.MergeFromWithOptimisticLock{})
		return w.client.Status().Patch(ctx, next, unchanged, client.FieldOwner(v1alpha1.FieldManager))
	})
	return next, err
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
	return !gate.NodeHeld(node) && (released || inspect.TakesPods(node))
}

func (w *writer) releaseNode(ctx context.Context, node *corev1.Node, mark v1alpha1.ReleaseMark) error {
	return edit(ctx, w, "writing node "+node.Name, node, func(next *corev1.Node, _ bool) error {
		gate.ReleaseNode(next, mark)
		return nil
	})
}

// objectPointer is a pointer to an API type.
type objectPointer[T any] interface {
	*T
	client.Object
}

// edit patches an object as change says; see retryOnConflict.
func edit[T any, P objectPointer[T]](ctx context.Context, w *writer, doing string, object P, change func(next P, reread bool) error) error {
	return retryOnConflict(ctx, w.live, doing, object, func(current P, reread bool) error {
		next := current.DeepCopyObject().(P)
		if err := change(next, reread); err != nil {
			return err
		}
		return patch(ctx, w.client, current, next)
	})
}

// retryOnConflict calls write with an object. If somebody else changed the object meanwhile, it reads the object again and
// calls write with the new state and reread set. It returns errGone if there is nothing left to do.
func retryOnConflict[T any, P objectPointer[T]](ctx context.Context, live client.Reader, doing string, object P, write func(current P, reread bool) error) error {
	attempts := 0
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		attempts++
		if attempts == 1 {
			return write(object, false)
		}
		current := P(new(T))
		if err := live.Get(ctx, client.ObjectKeyFromObject(object), current); err != nil {
			return err
		}
		if current.GetUID() != object.GetUID() {
			return errGone
		}
		return write(current, true)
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
func isRefusal(err error) bool { return refusal.Is(err) || errors.Is(err, errForeignGate) }

// refusedText tells people why a release was not written. It may quote somebody else's webhook.
func refusedText(err error) string {
	if !isRefusal(err) {
		return wording.Event("the release could not be written: " + err.Error())
	}
	return wording.Event(wording.Reason(core.ReleaseRefused) + ": " + err.Error())
}
