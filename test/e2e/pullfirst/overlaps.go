//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
)

// overlappingPods are rolling updates whose new pod is created while the old one is there. test/twins compares their times with those
// without Pace.
func overlappingPods() []stage.Case {
	return []stage.Case{
		releaseCase("slow-shutdown", ampleQuota(),
			stopSlowly, start(worker()), upgradeTo(newTag), startsBeforeOldPodExits, pulledOnce, pulledBeforeDeletions),
		releaseCase("slow-shutdown-apart", ampleQuota(),
			stopSlowly, set(avoidsWorkers), start(worker()), upgradeTo(newTag), startsBeforeOldPodExits, pulledOnce, pulledBeforeDeletions).Nightly(),
		releaseCase("kept-pod-fails", ampleQuota(),
			start(worker()), upgradeTo(missingTag), staysUp, replacementSaysWhyItWaits, failKeptPod, kubectl("rollout", "undo", worker().String()), endsSoon).Nightly(),
		releaseCase("quota-fits-one-pod", ampleQuota(),
			start(worker()), fillQuota("pods=1"), upgradeTo(missingTag), staysUp, backOffReplicaSets, push(missingTag), endsSoon).Nightly(),
	}
}

const (
	antiAffinity  = "pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]"
	avoidsWorkers = antiAffinity + ".topologyKey=" + corev1.LabelHostname + "," + antiAffinity + ".labelSelector.matchLabels.app=worker"
)

// stopSlowly gives the pods a shutdown that outlasts the case.
func stopSlowly(ctx context.Context, r *release) error {
	r.Cleanup(func(ctx context.Context) error {
		return r.take(ctx, kubectl("delete", "deploy,rs", "--all", "--cascade=orphan"), kubectl("delete", "pods", "--all", "--force"))
	})
	return set("pod.terminationGracePeriodSeconds=600,container.lifecycle.preStop.sleep.seconds=600")(ctx, r)
}

func startsBeforeOldPodExits(ctx context.Context, r *release) error {
	if _, err := r.awaitDone(ctx); err != nil {
		return err
	}
	pods, err := r.Pods(ctx, r.services[0].name)
	if !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.DeletionTimestamp != nil && !inspect.Finished(&p) }) {
		err = errors.Join(err, errors.New("the old pod had exited when the new one was Ready"))
	}
	return err
}

func replacementSaysWhyItWaits(ctx context.Context, r *release) error {
	gated, err := r.awaitPodOfEach(ctx, "the replacement to have a Reason", stage.HeldFor(core.WaitingForOldPod))
	if err != nil {
		return err
	}
	return prints("its images cannot be pulled", "pace", "explain", "pod/"+gated[r.services[0]].Name)(ctx, r)
}

// failKeptPod has the kubelet fail the pod, which then remains as an object.
func failKeptPod(ctx context.Context, r *release) error {
	s := r.services[0]
	kept, err := r.awaitPodOfEach(ctx, "a pod to be kept", gate.Kept)
	if err != nil {
		return err
	}
	patch := client.MergeFrom(kept[s].DeepCopy())
	kept[s].Spec.ActiveDeadlineSeconds = new(int64(1))
	if err := r.Client.Patch(ctx, kept[s], patch); err != nil {
		return err
	}
	_, err = r.AwaitPods(ctx, s.name, "the pod to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inspect.Finished) > 0 })
	return err
}

// backOffReplicaSets makes the ReplicaSets fail as often as in a hold of hours. A controller keeps the earliest retry that it has
// planned, so the time until that must pass too: it is at most as long as the hold has lasted.
func backOffReplicaSets(ctx context.Context, r *release) error {
	for attempt := range failuresToLongestBackOff {
		if err := kubectl("label", "rs", "--all", "--overwrite", fmt.Sprint("pace.test/attempt=", attempt))(ctx, r); err != nil {
			return err
		}
	}
	return stage.Pass(ctx, time.Since(r.began))
}
