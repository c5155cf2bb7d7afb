package plugin

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

func TestExplain(t *testing.T) {
	t.Parallel()
	released := heldPod("api-9", "api")
	released.Spec.SchedulingGates = nil
	released.Annotations[v1alpha1.AnnotationRelease] = v1alpha1.ReleaseMark{Decision: "d7", Reason: "Budget", Time: now}.String()
	parked := released.DeepCopy()
	parked.Name, parked.UID = "api-8", "api-8"
	parked.Annotations[v1alpha1.AnnotationRelease] = v1alpha1.ReleaseMark{Decision: "d6", Reason: "Budget", Time: now.Add(-4 * time.Minute)}.String()
	parked.Status.Conditions = append(parked.Status.Conditions, corev1.PodCondition{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable})
	watching := heartbeat(now.Add(-8 * time.Second))
	watching.Name = v1alpha1.FailsafeHeartbeat
	event := &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "e1"}, EventTime: metav1.NewMicroTime(now.Add(-time.Minute)),
		Reason: "WaitingForBudget", Note: "held", ReportingController: "pullpace",
		Regarding: corev1.ObjectReference{Kind: "Pod", Name: "api-1", Namespace: "shop", UID: "api-1"},
	}
	foreign := event.DeepCopy()
	foreign.Name, foreign.ReportingController, foreign.Note = "e2", "kubelet", "not ours"
	short, free, orphan := taintedNode(), taintedNode(), taintedNode()
	short.Name, short.Annotations[v1alpha1.AnnotationHoldReason] = "short", "WaitingForBudget: its bundle needs 12 units, 8 free"
	free.Name, free.Spec.Taints = "free", nil
	free.Annotations = map[string]string{v1alpha1.AnnotationRelease: v1alpha1.ReleaseMark{Decision: "d9", Reason: "Budget", Time: now}.String()}
	orphan.Name, orphan.Annotations = "orphan", nil
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), heldPod("api-1", "api"), released, parked, watching, event, foreign, taintedNode(), deployment("web"),
		short, free, orphan, node("plain", 0))...)
	tests := map[string]struct {
		arg      string
		wantCode int
		want     []string
	}{
		"held pod": {"pod/api-1", ExitOK, []string{"HELD 20m", "WaitingForBudget", "15:10:00", "docker.io/anonymous: 0 (probed", "14:09:00  WaitingForBudget  held", "rollout undo deploy/api",
			"even if the controller is down (failsafe ok, seen 8s ago)"}},
		"bare name":      {"api-1", ExitOK, []string{"HELD 20m"}},
		"released pod":   {"pod/api-9", ExitOK, []string{"RELEASED  Budget", "decision d7"}},
		"parked pod":     {"pod/api-8", ExitOK, []string{"RELEASED  Budget", "parked: the scheduler has found no node for it"}},
		"deployment":     {"deploy/api", ExitOK, []string{"HELD", "1 pod", "expedite deploy/api"}},
		"idle":           {"deploy/web", ExitOK, []string{"NOT HELD", "none of its pods is held"}},
		"node":           {"node/worker", ExitOK, []string{"HELD", "NodeHeld"}},
		"node with why":  {"node/short", ExitOK, []string{"HELD", "WaitingForBudget", "needs 12 units, 8 free"}},
		"node let go":    {"node/free", ExitOK, []string{"RELEASED", "Budget", "d9"}},
		"node by itself": {"node/plain", ExitOK, []string{"NOT HELD", "does not carry the taint"}},
		"node of nobody": {"node/orphan", ExitOK, []string{"HELD", "registered with the taint", "the taint stays until you remove it"}},
		"unknown kind":   {"thing/x", ExitUsage, []string{"unknown kind"}},
		"other kind":     {"cronjob/x", ExitUsage, []string{"explain supports"}},
		"missing object": {"pod/none", ExitError, []string{"is not in namespace"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			h.t = t
			h.expect(h.run("explain", tc.arg), tc.wantCode, tc.want...)
			if strings.Contains(h.out.String(), "not ours") {
				t.Error("an Event of somebody else is shown")
			}
		})
	}
}

func TestExplainSaysWhyAPodIsNeverHeld(t *testing.T) {
	t.Parallel()
	pod := heldPod("api-1", "api")
	pod.Spec.SchedulingGates = nil
	pod.Annotations = map[string]string{v1alpha1.AnnotationSeen: now.Format(time.RFC3339)}
	pod.Labels["serving.knative.dev/revision"] = "api-00001"
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), pod)...)
	for _, object := range []string{"pod/api-1", "deploy/api"} {
		h.expect(h.run("explain", object), ExitOK, "NOT HELD  Knative", "marks a revision as failed")
	}
}

func TestExplainDoesNotCallAPodParkedThatMayStillBeScheduled(t *testing.T) {
	t.Parallel()
	pod := heldPod("api-9", "api")
	pod.Spec.SchedulingGates = nil
	pod.Annotations[v1alpha1.AnnotationRelease] = v1alpha1.ReleaseMark{Decision: "d7", Reason: "Budget", Time: now.Add(-2 * time.Minute)}.String()
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(pod)...)
	h.expect(h.run("explain", "pod/api-9"), ExitOK, "RELEASED  Budget")
	if strings.Contains(h.out.String(), "parked") {
		t.Errorf("a pod released 2 min ago is parked already:\n%s", h.out.String())
	}
}

// failingPod returns a released pod that cannot pull its image.
func failingPod(name, owner, reason, message string) *corev1.Pod {
	pod := heldPod(name, owner)
	delete(pod.Labels, v1alpha1.LabelHeld)
	pod.Spec.SchedulingGates, pod.Status.Conditions = nil, nil
	pod.Spec.NodeName = "worker"
	pod.Annotations[v1alpha1.AnnotationRelease] = v1alpha1.ReleaseMark{Decision: "d7", Reason: "Budget", Time: now}.String()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "api",
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
	return pod
}

// pausedAccount returns a budget whose account is paused, since pulls failed.
func pausedAccount(cause string) *v1alpha1.PullBudget {
	b := budget(0)
	b.Status.Accounts[0].Breaker = &v1alpha1.BreakerStatus{State: "paused", Cause: cause, Until: new(metav1.NewTime(now.Add(40 * time.Second)))}
	return b
}

func TestExplainFailingPulls(t *testing.T) {
	t.Parallel()
	const missing = "failed to resolve image: docker.io/acme/api:1: not found\x1b[2J"
	lost := failingPod("api-3", "api", "ImagePullBackOff", `Back-off pulling image "docker.io/acme/api:1"`)
	event := &eventsv1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "e"}, Reason: "Failed", ReportingController: "kubelet",
		Note:      `Failed to pull image "docker.io/acme/api:1": no match for platform in manifest: not found`,
		Regarding: corev1.ObjectReference{Kind: "Pod", Name: "api-3", Namespace: "shop", UID: "api-3", FieldPath: "spec.containers{api}"}}
	waits := heldPod("web-1", "web")
	waits.Status.Conditions[0].Reason = "BreakerOpen"
	fails := heldPod("api-5", "api")
	fails.Status.Conditions[0].Reason, fails.Status.Conditions[0].Message = "ImageFailing", "docker.io/acme/api:1: pulls fail (NotFound), starting with 5 of 6 pods"
	proven := failingPod("api-2", "api", "ErrImagePull", missing)
	proven.Status.Conditions = append(proven.Status.Conditions, corev1.PodCondition{Type: v1alpha1.ConditionRolloutPaused, Status: corev1.ConditionTrue, Reason: v1alpha1.ReasonBadImage})
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(pausedAccount("a pull was throttled (429)"), lost, event, waits, fails,
		failingPod("api-1", "api", "ErrImagePull", missing), proven,
		failingPod("api-4", "api", "ErrImagePull", "429 Too Many Requests"))...)
	tests := map[string]struct {
		arg  string
		want []string
	}{
		"a bound pod":           {"pod/api-1", []string{"RELEASED  Budget, and a pull FAILS: NotFound", "NotFound  docker.io/acme/api:1  1 pod", "docker.io/acme/api:1: not found?[2J", "correct the name, or push the image"}},
		"its throttle":          {"pod/api-4", []string{"a pull FAILS: Throttled", "docker.io/anonymous is open until 14:10:40: a pull was throttled (429)", "releases one pod as a trial"}},
		"a cause that was lost": {"pod/api-3", []string{"a pull FAILS: WrongPlatform", "no match for platform"}},
		"a held pod":            {"pod/web-1", []string{"HELD 20m  BreakerOpen", "docker.io/anonymous is open until 14:10:40", "releases one pod as a trial"}},
		"a workload":            {"deploy/api", []string{"PAUSED", "ImageFailing", "NotFound  docker.io/acme/api:1  2 pods", "Throttled (Unsaid)  docker.io/acme/api:1  1 pod"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			h.t = t
			h.expect(h.run("explain", tc.arg), ExitOK, tc.want...)
			if strings.Contains(h.out.String(), "\x1b") {
				t.Error("an escape of somebody else reaches the terminal")
			}
		})
	}
}

// A private registry may be a cache that cannot fetch the image, so a pause alone proves nothing.
func TestExplainCallsAnImageMissingOnlyIfTheControllerHasProof(t *testing.T) {
	t.Parallel()
	for reason, isProven := range map[string]bool{v1alpha1.ReasonPullsFailing: false, v1alpha1.ReasonBadImage: true} {
		const image = "registry.example.com/api:2"
		fails := failingPod("api-1", "api", "ErrImagePull", "failed to resolve image: "+image+": not found")
		fails.Spec.Containers[0].Image = image
		fails.Status.Conditions = append(fails.Status.Conditions, corev1.PodCondition{Type: v1alpha1.ConditionRolloutPaused, Status: corev1.ConditionTrue, Reason: reason})
		held := heldPod("api-2", "api")
		held.Status.Conditions[0].Reason = "ImageFailing"
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(fails, held)...)
		h.expect(h.run("explain", "deploy/api"), ExitOK, "PAUSED", "One successful pull ends the")
		if said := strings.Join(strings.Fields(h.out.String()), " "); strings.Contains(said, "the image does not exist") != isProven {
			t.Errorf("%s: %s", reason, h.out.String())
		}
	}
}

func TestExplainPromisesAReplacementNoDeadlineOfItsOwn(t *testing.T) {
	t.Parallel()
	for reason, hasDeadline := range map[string]bool{"WaitingForBudget": true, "WaitingForOldPod": false} {
		pod := heldPod("worker-1", "worker")
		pod.Status.Conditions[0].Reason = reason
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(pod)...)
		h.expect(h.run("explain", "pod/worker-1"), ExitOK, reason)
		if strings.Contains(h.out.String(), "At the latest") != hasDeadline {
			t.Errorf("%s: want a deadline: %t, got:\n%s", reason, hasDeadline, h.out.String())
		}
	}
}

func TestExplainPodInShadow(t *testing.T) {
	t.Parallel()
	pod := heldPod("api-1", "api")
	pod.Spec.SchedulingGates, pod.Status = nil, corev1.PodStatus{}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(shadowPolicy(), pod)...)
	h.expect(h.run("explain", "pod/api-1"), ExitOK, "NOT HELD  Shadow: in Enforce mode it would start between 14:30 and 14:50", "12 pods of this workload would be held now (WaitingForBudget)")
	other := heldPod("web-1", "web")
	other.Spec.SchedulingGates, other.Status = nil, corev1.PodStatus{}
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(shadowPolicy(), other)...)
	h.expect(h.run("explain", "pod/web-1"), ExitOK, "NOT HELD")
	if strings.Contains(h.out.String(), "it would start") {
		t.Errorf("a pod of another workload would be held:\n%s", h.out.String())
	}
}
