package prepull

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

func keepPods(p *v1alpha1.PrePull) { p.Annotations = map[string]string{annotationKeepPods: "true"} }

// releaseFirst lets the Puller create its pods, and releases the first.
func (w *world) releaseFirst() *corev1.Pod {
	w.t.Helper()
	w.look()
	w.release(w.pods()[0])
	return w.pods()[0]
}

// One of two nodes has pulled. Its pod goes at once and gets no successor, even if the node never lists the image.
func TestAPodIsDeletedAsSoonAsItHasItsImages(t *testing.T) {
	t.Parallel()
	for _, listed := range []bool{true, false} {
		w := makeWorld(t, append(nodes(2), shop.Deployment(), makePrePull())...)
		w.pull(w.releaseFirst(), listed)
		for range 3 {
			if ready := w.look().Status.Ready; ready != 1 || len(w.pods()) != 1 {
				t.Fatalf("listed %t: %d nodes are ready and %d pods are left, want 1 and 1", listed, ready, len(w.pods()))
			}
			w.clock.Step(noticedAfter)
		}
		w.pull(w.releaseFirst(), listed)
		if status := w.look().Status; status.FinishedAt == nil || len(w.pods()) != 0 {
			t.Errorf("listed %t: %d pods are left with status %+v, want none and the end", listed, len(w.pods()), status)
		}
	}
}

func TestAnEndedPodIsDeletedAlthoughItsWorkloadIsGone(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull())
	w.pull(w.releaseFirst(), true)
	if err := w.client.Delete(t.Context(), shop.Deployment()); err != nil {
		t.Fatal(err)
	}
	if reason := ready(w.look()).Reason; reason != reasonNoWorkload || len(w.pods()) != 0 {
		t.Errorf("%s with %d pods, want %s and none", reason, len(w.pods()), reasonNoWorkload)
	}
}

func TestANewLeaderFinishesWithoutTheDeletedPods(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, append(nodes(2), shop.Deployment(), makePrePull())...)
	w.pull(w.releaseFirst(), false)
	w.look()
	w.puller = New(w.puller.Options)
	w.pull(w.releaseFirst(), false)
	w.pull(w.releaseFirst(), false)
	if status := w.look().Status; status.FinishedAt == nil || len(w.pods()) != 0 {
		t.Errorf("%d pods are left with status %+v, want none and the end", len(w.pods()), status)
	}
}

func TestAPodThatEndsWithoutItsImagesIsDeletedAtOnceAndReplacedLater(t *testing.T) {
	t.Parallel()
	twoImages := func(p *v1alpha1.PrePull) {
		p.Spec.Images = append(p.Spec.Images, v1alpha1.PrePullImage{Image: "acme/typo:1"})
	}
	for name, tc := range map[string]struct {
		status corev1.PodStatus
		reason string
		pause  time.Duration
	}{
		"rejected by the kubelet": {corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfpods"}, reasonPulling, giveUpAfter},
		"the second image fails": {corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{
			{Name: "image-0", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Error"}}},
			{Name: "image-1", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}}},
		}}, reasonFailing, retryFailedAfter},
	} {
		w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull(twoImages))
		pod := w.releaseFirst()
		pod.Spec.NodeName = "n1"
		pod.Status = tc.status
		w.write(pod)
		for range 2 {
			if reason := ready(w.look()).Reason; reason != tc.reason || len(w.pods()) != 0 {
				t.Errorf("%s: %s with %d pods, want %s and none", name, reason, len(w.pods()), tc.reason)
			}
		}
		w.clock.Step(tc.pause)
		w.look()
		if len(w.pods()) != 1 {
			t.Errorf("%s: %d pods after %s, want a new one", name, len(w.pods()), tc.pause)
		}
	}
}
