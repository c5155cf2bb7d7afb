//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
)

var start = time.Date(2026, 3, 2, 14, 0, 0, 0, time.UTC)

func second(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }

// deployment returns a Deployment with so many wanted and ready pods.
func deployment(wanted, ready int32) *appsv1.Deployment {
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api"},
		Spec:       appsv1.DeploymentSpec{Replicas: &wanted},
		Status:     appsv1.DeploymentStatus{ReadyReplicas: ready, Replicas: ready, UpdatedReplicas: ready},
	}
}

func TestWatcherSeesReadyPodsFall(t *testing.T) {
	t.Parallel()
	type look struct {
		second        int
		wanted, ready int32
		hurt          bool
	}
	tests := map[string]struct {
		missing int32
		looks   []look
		want    bool
	}{
		"all the time ready":             {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 4}}, false},
		"not ready yet":                  {0, []look{{second: 60, wanted: 4, ready: 2}}, false},
		"one missing":                    {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 3}}, true},
		"one may be missing":             {25, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 3}}, false},
		"two missing":                    {25, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 2}}, true},
		"scaled up":                      {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 8, ready: 4}}, false},
		"scaled up, fewer than before":   {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 8, ready: 3}}, true},
		"scaled down":                    {0, []look{{second: 60, wanted: 8, ready: 8}, {second: 61, wanted: 4, ready: 4}}, false},
		"hurt by others":                 {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 3, hurt: true}}, false},
		"hurt, its status comes late":    {0, []look{{second: 60, wanted: 4, ready: 4}, {second: 61, wanted: 4, ready: 4, hurt: true}, {second: 62, wanted: 4, ready: 3}}, false},
		"hurt, recovered and then fewer": {0, []look{{second: 60, wanted: 4, ready: 4, hurt: true}, {second: 90, wanted: 4, ready: 4}, {second: 91, wanted: 4, ready: 3}}, true},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWatcher(nil)
			w.promise("shop", "api", tc.missing)
			got := ""
			for _, l := range tc.looks {
				if l.hurt {
					w.hurt("shop", "api", second(l.second))
				}
				got += w.checkReady(deployment(l.wanted, l.ready), second(l.second))
			}
			if (got != "") != tc.want {
				t.Errorf("said %q, want something: %t", got, tc.want)
			}
		})
	}
}

func TestWatcherSeesHoldsOutliveTheirBound(t *testing.T) {
	t.Parallel()
	w := newWatcher(nil)
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api-1", UID: "1", Annotations: map[string]string{v1alpha1.AnnotationHoldUntil: second(60).Format(time.RFC3339)}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Image: "hub.test/a:1"}}, SchedulingGates: []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}},
	}
	w.pod(p, false, start)
	if late := w.overdue(second(60).Add(overdueAfter)); len(late) > 0 {
		t.Errorf("late already at the end of the grace: %v", late)
	}
	if late := w.overdue(second(61).Add(overdueAfter)); len(late) != 1 {
		t.Errorf("late %v, want the pod", late)
	}
	if late := w.overdue(second(62).Add(overdueAfter)); len(late) > 0 {
		t.Errorf("told twice: %v", late)
	}
}

func TestWatcherSeesPaceEvictARunningPod(t *testing.T) {
	t.Parallel()
	running := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-0"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app"}}},
		Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
	}
	evicted := running.DeepCopy()
	evicted.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "EvictionByEvictionAPI", LastTransitionTime: metav1.NewTime(second(10)),
	}}
	const pace = "system:serviceaccount:pullpace-system:pacer"
	for name, tc := range map[string]struct {
		user, pod    string
		second, code int
		want         int
	}{
		"by Pace":                 {pace, "db-0", 10, 201, 1},
		"by a drain":              {"admin", "db-0", 10, 201, 0},
		"Pace's request failed":   {pace, "db-0", 10, 409, 0},
		"Pace took another pod":   {pace, "db-1", 10, 201, 0},
		"Pace took its successor": {pace, "db-0", 30, 201, 0},
		"Pace took an earlier":    {pace, "db-0", 5, 201, 0},
	} {
		line := fmt.Sprintf(`{"user": {"username": %q}, "objectRef": {"resource": "pods", "subresource": "eviction", "namespace": "shop", "name": %q},
			"requestReceivedTimestamp": "2026-03-02T14:00:%02[3]d.250000Z", "stageTimestamp": "2026-03-02T14:00:%02[3]d.270000Z", "responseStatus": {"code": %d}}`,
			tc.user, tc.pod, tc.second, tc.code)
		var request cluster.AuditEntry
		if err := json.Unmarshal([]byte(line), &request); err != nil {
			t.Fatal(err)
		}
		w := newWatcher(nil)
		w.noteEviction(running, evicted)
		if byPace, _ := w.evictedAfterRunning([]cluster.AuditEntry{request}); len(byPace) != tc.want {
			t.Errorf("%s: Pace has evicted %v, want %d pods", name, byPace, tc.want)
		}
	}
}

func TestPodsThatNobodyCountedOn(t *testing.T) {
	t.Parallel()
	released := func(reason string) string {
		return v1alpha1.ReleaseMark{Decision: "d", Time: second(5), Reason: reason}.String()
	}
	tests := map[string]struct {
		image, mark string
		gated       bool
		want        string
	}{
		"held":                   {image: "hub.test/a:1", gated: true},
		"released by budget":     {image: "hub.test/a:1", mark: released("Budget")},
		"slipped by":             {image: "hub.test/a:1", want: "pods slipped by"},
		"from another registry":  {image: "infra.test/a:1"},
		"released by a person":   {image: "hub.test/a:1", mark: released("Override"), want: "released with Reason Override"},
		"released by its bound":  {image: "hub.test/a:1", mark: released("HoldExpired"), want: "released with Reason HoldExpired"},
		"released without Pace":  {image: "hub.test/a:1", mark: released("Failsafe"), want: "released with Reason Failsafe"},
		"released without words": {image: "hub.test/a:1", mark: released("FailOpen"), want: "released with Reason FailOpen"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWatcher(nil)
			p := &corev1.Pod{
				ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api-1", UID: "1", Annotations: map[string]string{}},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Image: tc.image}}},
			}
			if tc.gated {
				p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
			}
			if tc.mark != "" {
				p.Annotations[v1alpha1.AnnotationRelease] = tc.mark
			}
			w.pod(p, false, start)
			got := ""
			for _, s := range w.unplannedStarts("shop", "hub.test") {
				got += s.why
			}
			if got != tc.want {
				t.Errorf("loose for %q, want %q", got, tc.want)
			}
		})
	}
}

func TestRegistryTimesInTheMachines(t *testing.T) {
	t.Parallel()
	c := &registryClock{steps: []step{{second(13), 3 * time.Second}, {second(25), 5 * time.Second}}}
	for registrys, want := range map[int]int{5: 5, 13: 10, 20: 17, 25: 20, 40: 35} {
		if got := c.machineTime(second(registrys)); !got.Equal(second(want)) {
			t.Errorf("%d s are %v, want %d s", registrys, got.Sub(start), want)
		}
	}
}

// A pod bypasses the webhook, waits 35 s in its kubelet's queue, is throttled, and starts a minute later.
func TestAPodBypassesPaceUntilItsFirstPullIsOver(t *testing.T) {
	t.Parallel()
	w := newWatcher(nil)
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api", CreationTimestamp: metav1.NewTime(second(0))},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Image: "hub.test/api:1"}}},
	}
	for _, look := range []struct {
		second  int
		waiting *corev1.ContainerStateWaiting
	}{
		{1, &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}},
		{35, &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}},
		{95, nil},
	} {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: look.waiting}}}
		w.pod(p, false, second(look.second))
	}
	got := w.unplannedStarts("shop", "hub.test")
	if len(got) != 1 || !got[0].from.Equal(second(0)) || !got[0].to.Equal(second(35)) {
		t.Errorf("it bypasses Pace in %v, want the first 35 s", got)
	}
}
