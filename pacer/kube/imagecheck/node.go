package imagecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
)

const (
	pollEvery = 250 * time.Millisecond
	// answerWithin is how long a kubelet may take. It usually needs 2 s, but its pulls may wait behind a download.
	answerWithin = time.Minute
	writeWithin  = 15 * time.Second
	// abandonedAfter is the age at which no check can still be waiting for its pod, even if clocks differ.
	abandonedAfter = 5 * time.Minute
	// maxText is how many bytes an answer quotes of the API server or a kubelet.
	maxText = 200
)

// NodeAnswer is the result of asking a node. At most one of Pulled, Failure and Why is set.
type NodeAnswer struct {
	// Digest is what the node was asked for.
	Digest core.Image
	// HasPeers is that of the [Copy].
	HasPeers bool
	Pulled   bool
	// Failure is why the pull failed, if trying again cannot help.
	Failure feedback.Class
	// Why says why the node gave no such answer.
	Why string

	throttled bool
	// mayLackSecret says that the registry denied the pull without rejecting a login.
	mayLackSecret bool
	// mayTryNext says that the pod never pulled, for a reason that another node or namespace may not have.
	mayTryNext bool
}

// Nodes asks nodes whether they can still pull an image that they have.
type Nodes struct {
	Client client.Client
	// Live reads from the API server, and not from a cache.
	Live client.Reader
}

// checkPod returns a pod that makes a node ask the registry, and runs nothing.
//
// It names the digest. A pull by tag would move the node's tag if the registry's has moved, and the next pod with IfNotPresent would
// then run another image.
func checkPod(c Copy) *corev1.Pod {
	r := c.Requester
	image := string(c.Digest)
	if r.Repository != "" {
		image = r.Repository + image[strings.Index(image, "@"):]
	}
	pod := pullpod.For(&corev1.PodSpec{ServiceAccountName: r.ServiceAccount, ImagePullSecrets: r.PullSecrets, Tolerations: r.Tolerations}, c.Node, []string{image})
	pod.Namespace = r.Namespace
	pod.Name = inspect.CheckPodPrefix + rand.String(10)
	pod.Labels[v1alpha1.LabelPullsFirst] = inspect.CheckValue
	pod.Labels[v1alpha1.LabelPrePull] = "" // people exempt pre-pull pods from their webhooks by this label
	pod.Labels["velero.io/exclude-from-backup"] = "true"
	if r.Owner != nil {
		pod.OwnerReferences = []metav1.OwnerReference{*r.Owner}
	}
	pod.Spec.NodeName = c.Node
	pod.Spec.ActiveDeadlineSeconds = new(int64(answerWithin.Seconds())) // the kubelet stops retrying even if Pace is killed
	pod.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
	return pod
}

// ask asks the first node of a use that runs the pod. The error says that a pod is left.
func (n Nodes) ask(ctx context.Context, use *Use) (answer NodeAnswer, err error) {
	for _, c := range use.Copies {
		answer, err = n.askOne(ctx, c)
		// A busy kubelet pulls without a Secret that it has not fetched within a second. It has those of running pods already.
		if answer.mayLackSecret && !use.Runs() && err == nil {
			answer, err = n.askOne(ctx, c)
		}
		// A node names any one of the digests under which it has pulled an image, and a cleanup may have deleted just that one.
		for _, other := range c.OtherDigests {
			if answer.Failure == feedback.NotFound && err == nil {
				c.Digest = other
				answer, err = n.askOne(ctx, c)
			}
		}
		answer.Digest = c.Digest
		answer.HasPeers = c.HasPeers
		if !answer.mayTryNext || err != nil || ctx.Err() != nil {
			break
		}
	}
	return answer, err
}

func (n Nodes) askOne(ctx context.Context, c Copy) (answer NodeAnswer, left error) {
	pod, admitted, err := n.admissible(ctx, c)
	if err != nil {
		return notCreated(err), nil
	}
	if !onlyChecks(&admitted.Spec, c.Digest) {
		return NodeAnswer{Why: "no node was asked, because admission adds a container to the pod or changes its image. " +
			"Make the webhook skip pods with the label " + v1alpha1.LabelPrePull, mayTryNext: true}, nil
	}
	// An interrupted request could still create the pod, after its deletion.
	creating, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeWithin)
	defer cancel()
	_, err = pullpod.CreateUrgent(creating, n.Client, pod)
	if !apierrors.IsForbidden(err) && !apierrors.IsAlreadyExists(err) {
		defer func() { left = n.remove(ctx, pod.ObjectMeta) }()
	}
	if err != nil {
		return notCreated(err), nil
	}
	return n.await(ctx, client.ObjectKeyFromObject(pod), c.Node), nil
}

// admissible returns a check pod in the plainest form that its namespace accepts, and what admission makes of it. A dry run shows
// whether admission would make the pod run something, or pull another image.
func (n Nodes) admissible(ctx context.Context, c Copy) (pod, admitted *corev1.Pod, rejection error) {
	plain, dryRun := checkPod(c), client.NewDryRunClient(n.Client)
	labels := func() []map[string]string {
		return workload.LabelsForPullPods(ctx, n.Live, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: plain.Namespace, Labels: c.Requester.Labels}}, nil)
	}
	for form := range pullpod.Forms(labels) {
		pod = form.Apply(plain)
		admitted, err := pullpod.CreateUrgent(ctx, dryRun, pod)
		if !refusal.IsFinal(err) {
			return pod, admitted, err
		}
		rejection = cmp.Or(rejection, err)
	}
	return nil, nil, rejection
}

func notCreated(err error) NodeAnswer {
	return NodeAnswer{Why: "no node was asked, because the pod could not be created: " + prose.Cut(err.Error(), maxText), mayTryNext: true}
}

func onlyChecks(spec *corev1.PodSpec, digest core.Image) bool {
	users := inspect.ImageUsers(spec)
	if len(users) != 1 {
		return false
	}
	image, _, _ := inspect.NormalImage(users[0].Image)
	return image == digest && users[0].ImagePullPolicy == corev1.PullAlways && slices.Equal(users[0].Command, []string{pullpod.Command})
}

// await waits until the kubelet reports the pull of a pod.
func (n Nodes) await(ctx context.Context, key client.ObjectKey, node string) NodeAnswer {
	answer := NodeAnswer{Why: fmt.Sprintf("node %s reported no pull within %s", node, answerWithin)}
	// The answer above stands if the time runs out.
	_ = wait.PollUntilContextTimeout(ctx, pollEvery, answerWithin, true, func(ctx context.Context) (bool, error) {
		var pod corev1.Pod
		err := n.Live.Get(ctx, key, &pod)
		switch failing := inspect.Failing(&pod); {
		case apierrors.IsNotFound(err):
			answer = NodeAnswer{Why: "the pod on node " + node + " was deleted before it pulled", mayTryNext: true}
		case apierrors.IsForbidden(err):
			answer = NodeAnswer{Why: "the pod could not be read: " + prose.Cut(err.Error(), maxText)}
		case err != nil:
			return false, nil
		case len(failing) > 0 && failing[0].Class == feedback.KubeletQPS: // the kubelet tries again
			return false, nil
		case len(failing) > 0:
			answer = failedOn(node, failing[0])
		case inspect.Started(&pod):
			answer = NodeAnswer{Pulled: true}
		case inspect.Finished(&pod):
			answer = NodeAnswer{Why: "node " + node + " did not run the pod: " + prose.Cut(pod.Status.Message, maxText), mayTryNext: true}
		default:
			return false, nil
		}
		return true, nil
	})
	return answer
}

func failedOn(node string, f inspect.PullFailure) NodeAnswer {
	switch f.Class {
	case feedback.NotFound, feedback.Auth, feedback.NoLogin, feedback.Retired, feedback.Payment, feedback.Incomplete, feedback.OldImage, feedback.Policy:
		denied := f.Class == feedback.Auth || f.Class == feedback.NoLogin
		return NodeAnswer{Failure: f.Class, mayLackSecret: denied && !f.LoginRefused}
	}
	return NodeAnswer{Why: "node " + node + " cannot pull it now: " + f.Class.Info().Text, throttled: f.Class == feedback.Throttled}
}

// remove deletes a pod even if ctx has ended. It does not wait for the kubelet, because the pod runs nothing.
func (n Nodes) remove(ctx context.Context, pod metav1.ObjectMeta) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeWithin)
	defer cancel()
	err := n.Client.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}}, client.GracePeriodSeconds(0))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting pod %s in namespace %s: %w", pod.Name, pod.Namespace, err)
	}
	return nil
}

// RemoveAbandoned deletes the pods that a check left because its process was killed.
func (n Nodes) RemoveAbandoned(ctx context.Context, in *Inventory, now time.Time) error {
	var errs []error
	for _, pod := range in.checkPods {
		if now.Sub(pod.CreationTimestamp.Time) > abandonedAfter {
			errs = append(errs, n.remove(ctx, pod))
		}
	}
	return errors.Join(errs...)
}
