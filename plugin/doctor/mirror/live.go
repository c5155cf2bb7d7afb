package mirror

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
)

// PodPrefix begins the names of test pods. Their failed pulls are intended, so doctor ignores them.
const PodPrefix = "pace-mirror-test-"

const (
	pollEvery  = time.Second
	pullWithin = 2 * time.Minute
	// probeWithin is longer than the 5 minutes between the probes of an idle controller.
	probeWithin = 7 * time.Minute
	// chargedWithin covers Events that are timed to the second, and clocks that differ a little.
	chargedWithin = 3 * time.Second
	// lookupKept is how long Spegel remembers that no peer has an image.
	lookupKept  = 5 * time.Second
	writeWithin = 15 * time.Second
)

// Live is a real cluster.
type Live struct {
	Client              client.Client
	Namespace, Registry string
	Now                 func() time.Time
	// Every calls f now and then once per interval, until f is done or fails, or ctx ends.
	Every func(ctx context.Context, interval time.Duration, f func() (done bool, err error)) error
	// Notef reports progress.
	Notef func(format string, args ...any)
}

// Pod returns a pod that pulls an image on a node, and runs nothing of it.
func (l Live) Pod(node, image string, policy corev1.PullPolicy) *corev1.Pod {
	pod := pullpod.New(image)
	pod.Namespace = l.Namespace
	pod.Name = PodPrefix + inspect.Digest([]any{node, image, l.Now()})
	pod.Labels["app.kubernetes.io/name"] = "pace-mirror-test"
	pod.Spec.NodeName = node
	pod.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	pod.Spec.ActiveDeadlineSeconds = new(int64(pullWithin.Seconds())) // the kubelet stops retrying even if the plugin is killed
	pod.Spec.Containers[0].ImagePullPolicy = policy
	return pod
}

// Pull implements Cluster. It deletes its pod even if ctx ends.
func (l Live) Pull(ctx context.Context, node, image string, policy corev1.PullPolicy) (pull Pull, err error) {
	if ctx.Err() != nil {
		return pull, ctx.Err()
	}
	l.Notef("pulling on %s", node)
	pod := l.Pod(node, image, policy)
	// An interrupted request could still create the pod, after its deletion.
	creating, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeWithin)
	defer cancel()
	err = l.Client.Create(creating, pod)
	if !apierrors.IsForbidden(err) && !apierrors.IsAlreadyExists(err) {
		defer func() { err = cmp.Or(l.delete(ctx, pod), err) }()
	}
	if err != nil {
		return pull, fmt.Errorf("creating a test pod: %w", err)
	}
	if got := inspect.ImageUsers(&pod.Spec); len(got) != 1 || got[0].Image != image {
		return pull, UnknownError("an admission webhook changed the images of the test pod. Use -n to choose a namespace that the webhook ignores")
	}
	deadline := l.Now().Add(pullWithin)
	err = l.Every(ctx, pollEvery, func() (done bool, err error) {
		pull, done, err = l.observe(ctx, pod)
		if !done && l.Now().After(deadline) {
			pull = Pull{Problem: fmt.Sprint("the kubelet reported no pull within ", pullWithin)}
			return true, err
		}
		return done, err
	})
	return pull, err
}

func (l Live) delete(ctx context.Context, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeWithin)
	defer cancel()
	if err := client.IgnoreNotFound(l.Client.Delete(ctx, pod, client.GracePeriodSeconds(0))); err != nil {
		l.Notef("a test pod may be left; remove it with `%s`", shell.Command("kubectl delete pod %s -n %s", pod.Name, pod.Namespace))
		return fmt.Errorf("deleting a test pod: %w", err)
	}
	return nil
}

func (l Live) observe(ctx context.Context, pod *corev1.Pod) (pull Pull, done bool, err error) {
	if err := l.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
		return pull, false, fmt.Errorf("reading a test pod: %w", err)
	}
	if failing := inspect.Failing(pod); len(failing) > 0 {
		return Pull{Problem: "the pull failed: " + failing[0].Message, Failure: failing[0].Failure}, true, nil
	}
	if len(pod.Status.ContainerStatuses) == 0 || pod.Status.ContainerStatuses[0].ImageID == "" {
		return Pull{Problem: "the pod ended without a pull: " + pod.Status.Message}, inspect.Finished(pod), nil
	}
	// Only the Event tells a pull from an image that was already there.
	var events corev1.EventList
	if err := l.Client.List(ctx, &events, client.InNamespace(pod.Namespace), client.MatchingFields{"reason": pulled.Reason}); err != nil {
		return pull, false, fmt.Errorf("listing Events: %w", err)
	}
	i := slices.IndexFunc(events.Items, func(e corev1.Event) bool { return e.InvolvedObject.UID == pod.UID })
	if i < 0 {
		return pull, false, nil
	}
	_, pull.Digest, _ = strings.Cut(pod.Status.ContainerStatuses[0].ImageID, "@")
	_, pull.At = inspect.EventTimes(&events.Items[i])
	pull.Present = strings.Contains(events.Items[i].Message, "already present")
	return pull, true, nil
}

// Remaining implements Cluster.
func (l Live) Remaining(ctx context.Context, after time.Time) (remaining int64, err error) {
	deadline := l.Now().Add(probeWithin)
	err = l.Every(ctx, pollEvery, func() (bool, error) {
		budgets, err := cluster.Budgets(ctx, l.Client)
		if err != nil {
			return false, err
		}
		if l.Now().After(deadline) {
			return false, UnknownError(fmt.Sprintf("the controller did not probe %s within %s. Check it with `kubectl pace budget`", l.Registry, probeWithin))
		}
		var probed time.Time
		remaining, probed, err = Quota(budgets, l.Registry)
		return probed.After(after.Add(chargedWithin)), err
	})
	return remaining, err
}

// Pause implements Cluster.
func (l Live) Pause(ctx context.Context) error {
	until := l.Now().Add(lookupKept)
	return l.Every(ctx, pollEvery, func() (bool, error) { return !l.Now().Before(until), nil })
}
