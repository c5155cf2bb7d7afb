package kubelet

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// status returns the fields and conditions that the kubelet owns, for a pod that has not ended.
func (w *podWorker) status() corev1.PodStatus {
	pod := w.latest.Load()
	initialized := !slices.ContainsFunc(w.containers, func(c *container) bool { return c.isInit && c.run == nil })
	ready := !slices.ContainsFunc(w.containers, func(c *container) bool { return !c.isReady() })
	status := corev1.PodStatus{Phase: corev1.PodRunning, StartTime: new(metav1.NewTime(w.startedAt).Rfc3339Copy())}
	if pod.Status.Phase != corev1.PodRunning && slices.ContainsFunc(w.containers, func(c *container) bool { return c.run == nil }) {
		status.Phase = corev1.PodPending
	}
	status.Conditions = []corev1.PodCondition{
		condition(corev1.PodReadyToStartContainers, w.hasSandbox),
		condition(corev1.PodInitialized, initialized),
		condition(corev1.PodReady, ready && passesReadinessGates(pod)),
		condition(corev1.ContainersReady, ready),
		condition(corev1.PodScheduled, true),
	}
	notTried := "ContainerCreating"
	if len(pod.Spec.InitContainers) > 0 {
		notTried = "PodInitializing"
	}
	for _, c := range w.containers {
		s := corev1.ContainerStatus{
			Name: c.spec.Name, Image: c.spec.Image, State: c.state(notTried), Ready: c.isReady(), Started: new(c.isRunning()), RestartCount: c.restarts,
		}
		if image, _ := w.kubelet.machine.images.get(c.spec.Image); c.run != nil {
			s.ImageID = image.ID()
			s.ContainerID = "containerd://" + string(pod.UID) + "-" + c.spec.Name
		}
		if c.isInit {
			status.InitContainerStatuses = append(status.InitContainerStatuses, s)
		} else {
			status.ContainerStatuses = append(status.ContainerStatuses, s)
		}
	}
	return status
}

// finalStatus returns the status once all containers have stopped. With a reason, the pod fails whatever their exit codes are.
func (w *podWorker) finalStatus(reason string) corev1.PodStatus {
	status := w.status()
	status.Phase = corev1.PodSucceeded
	status.Reason = reason
	if reason != "" || slices.ContainsFunc(w.containers, func(c *container) bool { return !c.hasExited() || c.run.exitCode != 0 }) {
		status.Phase = corev1.PodFailed
	}
	for _, statuses := range [][]corev1.ContainerStatus{status.InitContainerStatuses, status.ContainerStatuses} {
		for i := range statuses {
			if statuses[i].State.Terminated == nil {
				statuses[i].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}}
			}
		}
	}
	return status
}

func condition(kind corev1.PodConditionType, holds bool) corev1.PodCondition {
	if holds {
		return corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue}
	}
	return corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse}
}

func passesReadinessGates(pod *corev1.Pod) bool {
	return !slices.ContainsFunc(pod.Spec.ReadinessGates, func(gate corev1.PodReadinessGate) bool {
		_, c := podutil.GetPodCondition(&pod.Status, gate.ConditionType)
		return c == nil || c.Status != corev1.ConditionTrue
	})
}

// report writes a status, and keeps the conditions of others. A write that fails is repeated with another sync.
func (w *podWorker) report(status corev1.PodStatus) {
	known := w.latest.Load()
	pods := w.kubelet.client.CoreV1().Pods(known.Namespace)
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		pod, err := pods.Get(w.ctx, known.Name, metav1.GetOptions{})
		if err != nil || pod.UID != known.UID {
			return err
		}
		next := *status.DeepCopy()
		next.QOSClass = pod.Status.QOSClass
		next.Conditions = slices.Clone(pod.Status.Conditions)
		for _, c := range status.Conditions {
			podutil.UpdatePodCondition(&next, &c)
		}
		if equality.Semantic.DeepEqual(next, pod.Status) {
			return nil
		}
		pod.Status = next
		_, err = pods.UpdateStatus(w.ctx, pod, metav1.UpdateOptions{})
		return err
	})
	if err != nil {
		w.wakeAfter(retrySyncAfter)
	}
}
