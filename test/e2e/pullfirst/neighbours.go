//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/test/e2e/stage"
)

// troubledNeighbours are releases beside a policy engine that is down, slow or strict. Most have a private repository, in which only a
// pre-pull can find the missing tag.
func troubledNeighbours() []stage.Case {
	validates, mutates := besideWebhook(stage.WebhookOptions{}), besideWebhook(stage.WebhookOptions{Mutates: true})
	return []stage.Case{
		releaseCase("updates-fail", ampleQuota(),
			validates, start(queue(), ledger()), upgradeTo(missingTag), staysUp, follows(failsUpdates), upgradeTo("wrong"), staysUpFor(":wrong"),
			suspendGates, isDeniedAgain, follows(nil), upgradeTo(newTag), ends),
		releaseCase("sound-while-updates-fail", ampleQuota(),
			validates, start(queue(), ledger(), shipper()), follows(failsUpdates), upgradeTo(newTag), endsSoon, gatedNoPod),
		releaseCase("engine-restarts", unknownToPace(),
			validates, logIn, start(queue(), shipper()), follows(failsAll), upgradeTo(missingTag), isDeniedAgain, follows(nil), staysUp, awaitFailingPrePulls),
		releaseCase("pre-pull-fails-once", unknownToPace(),
			validates, logIn, start(queue()), follows(failsFirstPrePull()), upgradeTo(missingTag), staysUp),
		releaseCase("updates-hang", ampleQuota(),
			validates, start(queue(), worker()), follows(hangsOnUpdates), upgradeTo(missingTag), staysUp, upgradeTo(newTag), heartbeatStaysFresh,
			hasLostNoPod(worker()), follows(nil), ends),
		releaseCase("policy-newer-than-pod", unknownToPace(),
			validates, logIn, start(queue(), shipper()), follows(deniesOldImage), upgradeTo(missingTag), staysUp, isDeniedAgain, upgradeTo(newTag), endsSoon),
		releaseCase("expedite-while-updates-rejected", ampleQuota(),
			start(queue()), upgradeTo(missingTag), staysUp, keptByPolicy, rejectUpdates, isExpedited(queue())),
		releaseCase("cpu-limits-denied", unknownToPace(),
			validates, logIn, start(queue()), follows(deniesCPULimits), upgradeTo(missingTag), staysUp),
		releaseCase(stage.Mutated+"init-injected", unknownToPace(),
			mutates, follows(injectsInitContainer), logIn, start(queue()), upgradeTo(missingTag), staysUp, upgradeTo(newTag), endsSoon, pulledBeforeDeletions),
		releaseCase("no-mark-accepted", ampleQuota(),
			besideWebhook(stage.WebhookOptions{SeesStatus: true}), start(queue()), follows(deniesUpdatesOfPace), upgradeTo(newTag), endsSoon,
			says("Unprotected", stage.Denial), prints("no-mark-accepted/sts/queue", "pace", "status"), prints("Pace could not keep the old pods", "pace", "doctor", queue().String())),
	}
}

func besideWebhook(o stage.WebhookOptions) step {
	return func(ctx context.Context, r *release) (err error) {
		r.neighbour, err = r.StartWebhook(ctx, o)
		return err
	}
}

func follows(rule stage.Rule) step {
	return func(_ context.Context, r *release) error {
		r.neighbour.Follow(rule)
		return nil
	}
}

func failsAll(context.Context, stage.Write) (stage.Ruling, error) {
	return stage.Ruling{}, stage.ErrDown
}

func failsUpdates(_ context.Context, w stage.Write) (stage.Ruling, error) {
	if w.Creates {
		return stage.Ruling{}, nil
	}
	return stage.Ruling{}, stage.ErrDown
}

func failsFirstPrePull() stage.Rule {
	var hasFailed atomic.Bool
	return func(_ context.Context, w stage.Write) (stage.Ruling, error) {
		if w.Creates && !w.DryRun && isPrePull(w.Pod) && !hasFailed.Swap(true) {
			return stage.Ruling{}, stage.ErrDown
		}
		return stage.Ruling{}, nil
	}
}

func hangsOnUpdates(ctx context.Context, w stage.Write) (stage.Ruling, error) {
	if !w.Creates {
		<-ctx.Done()
	}
	return stage.Ruling{}, ctx.Err()
}

func hasContainer(p *corev1.Pod, matches func(corev1.Container) bool) bool {
	return slices.ContainsFunc(p.Spec.Containers, matches)
}

func deniesOldImage(_ context.Context, w stage.Write) (stage.Ruling, error) {
	return stage.Ruling{Denies: hasContainer(w.Pod, func(c corev1.Container) bool { return c.Image == oldImage })}, nil
}

func deniesNewImage(_ context.Context, w stage.Write) (stage.Ruling, error) {
	return stage.Ruling{Denies: hasContainer(w.Pod, func(c corev1.Container) bool { return strings.HasSuffix(c.Image, ":"+newTag) })}, nil
}

func deniesCPULimits(_ context.Context, w stage.Write) (stage.Ruling, error) {
	return stage.Ruling{Denies: hasContainer(w.Pod, func(c corev1.Container) bool { return !c.Resources.Limits.Cpu().IsZero() })}, nil
}

func isByPace(w stage.Write) bool {
	return strings.HasPrefix(w.User, "system:serviceaccount:"+v1alpha1.Namespace+":")
}

func deniesUpdatesOfPace(_ context.Context, w stage.Write) (stage.Ruling, error) {
	return stage.Ruling{Denies: !w.Creates && isByPace(w)}, nil
}

func deniesPodsOfPace(_ context.Context, w stage.Write) (stage.Ruling, error) {
	return stage.Ruling{Denies: w.Creates && isByPace(w)}, nil
}

// injectsInitContainer adds a container and its volume to every pod, as k8tz does.
func injectsInitContainer(_ context.Context, w stage.Write) (stage.Ruling, error) {
	if !w.Creates {
		return stage.Ruling{}, nil
	}
	container := `{"name": "zone", "image": "` + stage.Unmetered + `", "restartPolicy": "Always"}`
	add := `{"op": "add", "path": "/spec/initContainers/-", "value": ` + container + `}`
	if len(w.Pod.Spec.InitContainers) == 0 {
		add = `{"op": "add", "path": "/spec/initContainers", "value": [` + container + `]}`
	}
	return stage.Ruling{Patch: `[` + add + `, {"op": "add", "path": "/spec/volumes/-", "value": {"name": "zone", "emptyDir": {}}},
		{"op": "add", "path": "/spec/containers/0/volumeMounts/-", "value": {"name": "zone", "mountPath": "/zone"}}]`}, nil
}

// suspendGates has the release of a gated pod fail, and waits until the failsafe has acted on the suspension that follows.
func suspendGates(ctx context.Context, r *release) error {
	if err := r.Push(ctx, r.Image("gated")); err != nil {
		return err
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: r.Name, Name: "gated"}}
	pod.Spec.Containers = []corev1.Container{{Name: "app", Image: r.Image("gated")}}
	// The webhook would remove the gate, because the quota is ample. It does not receive pods with a label of Kueue.
	pod.Labels = map[string]string{"kueue.x-k8s.io/queue-name": "none"}
	gate.Hold(pod, time.Now(), time.Second)
	if err := r.Client.Create(ctx, pod); err != nil {
		return err
	}
	return stage.Poll(ctx, "the failsafe to give up", func(ctx context.Context) (bool, string, error) {
		var events corev1.EventList
		if err := r.Client.List(ctx, &events, client.InNamespace(r.Name), client.MatchingFields{"reason": "HoldStuck"}); err != nil || len(events.Items) == 0 {
			return false, "no Event says so", err
		}
		return true, "", r.Client.Delete(ctx, pod)
	})
}

// heartbeatStaysFresh watches the controller for longer than a write may hang.
func heartbeatStaysFresh(ctx context.Context, r *release) error {
	until := time.Now().Add(heartbeat.Fresh + 10*time.Second)
	return stage.PollEvery(ctx, time.Second, "the heartbeat to stay fresh", func(ctx context.Context) (bool, string, error) {
		var beat coordinationv1.Lease
		if err := r.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}, &beat); err != nil {
			return false, "", err
		}
		if age := time.Since(beat.Spec.RenewTime.Time); age >= heartbeat.Fresh {
			return true, "", fmt.Errorf("the heartbeat is %s old", seconds(age))
		}
		return time.Now().After(until), "", nil
	})
}

func hasLostNoPod(s service) step {
	return func(_ context.Context, r *release) error { return r.checkUndisturbed(s) }
}

// gatedNoPod returns an error if a replacement got a gate, which nobody could have removed.
func gatedNoPod(ctx context.Context, r *release) error {
	var events corev1.EventList
	err := r.Client.List(ctx, &events, client.InNamespace(r.Name), client.MatchingFields{"reason": "ReleaseRefused"})
	for _, e := range events.Items {
		err = errors.Join(err, fmt.Errorf("%s: %s", e.InvolvedObject.Name, e.Message))
	}
	return err
}
