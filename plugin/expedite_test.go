package plugin

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/wording"
)

func TestReleaseAsksTheController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, withObedientController(asKim()), pacedCluster(heldPod("api-1", "api"))...)
	h.expect(h.run("expedite", "deploy/api", "--now", "--reason", "customers wait"), ExitOK, "deploy/api in shop released", "kubectl pace status -w")
	wantOrder(t, read(h, deployment("api")), v1alpha1.AnnotationOverride, v1alpha1.Order{By: "kim", Reason: "customers wait", At: now, Now: true})
	if gate.ReleasedAt(read(h, heldPod("api-1", "api"))).IsZero() {
		t.Error("the gate is the controller's to take off while it works")
	}
	var events eventsv1.EventList
	if err := h.client.List(t.Context(), &events); err != nil || len(events.Items) > 0 {
		t.Errorf("%d Events, %v: the controller records orders while it works", len(events.Items), err)
	}
}

func TestReleaseAllOrdersOncePerWorkload(t *testing.T) {
	t.Parallel()
	node := taintedNode()
	h := newHarness(t, asKim(), pacedCluster(heldPod("api-1", "api"), heldPod("api-2", "api"), node)...)
	h.expect(h.run("expedite", "--all", "--reason", "incident", "-o", "name"), ExitOK)
	if diff := cmp.Diff("node/worker\ndeploy/api\n", h.out.String()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

// A controller that works gives nodes the next units. Without one, --now takes the taint off.
func TestReleaseOfNodes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), pacedCluster(taintedNode())...)
	h.expect(h.run("expedite", "node/worker", "--reason", "needed"), ExitOK, "node/worker first in line")
	got := read(h, taintedNode())
	wantOrder(t, got, v1alpha1.AnnotationOverride, v1alpha1.Order{By: "kim", Reason: "needed", At: now})
	if len(got.Spec.Taints) != 2 {
		t.Error("the taint is the controller's to take off while it works")
	}
	for _, args := range [][]string{{"expedite", "node/worker"}, {"expedite", "--all"}} {
		h = newHarness(t, asKim(), taintedNode())
		h.expect(h.run(append(args, "--reason", "dead")...), ExitError, "Use --now to remove the scheduling gates")
		h.expect(h.run(append(args, "--now", "--reason", "dead")...), ExitOK, "node/worker released")
		got = read(h, taintedNode())
		if diff := cmp.Diff([]corev1.Taint{{Key: "other.example/taint", Effect: corev1.TaintEffectNoSchedule}}, got.Spec.Taints); diff != "" {
			t.Errorf("taints (-want +got)\n%s", diff)
		}
		h.expect(h.run("expedite", "node/worker", "--now", "--reason", "again"), ExitError, "node/worker is not held")
	}
}

// Others write to a new node at the same time. The order is written all the same, and their changes stay.
func TestReleaseOfANodeThatOthersWriteTo(t *testing.T) {
	t.Parallel()
	writes := 0
	hooks := asKim()
	hooks.Patch = func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
		if writes++; writes <= 3 {
			var n corev1.Node
			if err := c.Get(ctx, client.ObjectKeyFromObject(obj), &n); err != nil {
				return err
			}
			n.Labels = map[string]string{"of-others": fmt.Sprint(writes)}
			if err := c.Update(ctx, &n); err != nil {
				return err
			}
		}
		return c.Patch(ctx, obj, p, opts...)
	}
	h := newHarness(t, hooks, taintedNode())
	h.expect(h.run("expedite", "--all", "--now", "--reason", "dead"), ExitOK, "node/worker released")
	got := read(h, taintedNode())
	if len(got.Spec.Taints) != 1 || got.Labels["of-others"] != "3" || writes != 4 {
		t.Errorf("taints %v, labels %v after %d writes", got.Spec.Taints, got.Labels, writes)
	}
}

func TestReleaseNowWithoutController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), deployment("api"), heldPod("api-1", "api"), heldPod("web-1", "web"))
	h.expect(h.run("expedite", "deploy/api", "--now", "--reason", "dead"), ExitOK, "pod/api-1 in shop released")
	got := read(h, heldPod("api-1", "api"))
	if diff := cmp.Diff([]corev1.PodSchedulingGate{{Name: "other.example/gate"}}, got.Spec.SchedulingGates); diff != "" {
		t.Errorf("gates (-want +got)\n%s", diff)
	}
	if _, ok := got.Labels[v1alpha1.LabelHeld]; ok || got.Annotations["kept"] != "yes" {
		t.Errorf("labels %v, annotations %v", got.Labels, got.Annotations)
	}
	if len(read(h, heldPod("web-1", "web")).Spec.SchedulingGates) != 2 {
		t.Error("a pod of another Deployment was released")
	}
}

func TestReleaseDryRun(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), pacedCluster(heldPod("api-1", "api"))...)
	for _, mode := range []string{"client", "server"} {
		before := read(h, heldPod("api-1", "api")).ResourceVersion
		h.expect(h.run("expedite", "pod/api-1", "--reason", "x", "--dry-run="+mode), ExitOK, "first in line (dry run)")
		if after := read(h, heldPod("api-1", "api")).ResourceVersion; after != before {
			t.Errorf("--dry-run=%s changed the pod", mode)
		}
	}
}

// taintedNode returns a node that Pace holds.
func taintedNode() *corev1.Node {
	return &corev1.Node{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Node"},
		ObjectMeta: metav1.ObjectMeta{Name: "worker", UID: "worker", Annotations: map[string]string{v1alpha1.AnnotationHoldUntil: now.Add(time.Minute).Format(time.RFC3339)}},
		Spec: corev1.NodeSpec{Taints: []corev1.Taint{
			{Key: "other.example/taint", Effect: corev1.TaintEffectNoSchedule}, {Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule},
		}},
		Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{
			{Type: corev1.NodeReady, Status: corev1.ConditionTrue}, {Type: v1alpha1.ConditionPullBudgetGranted, Status: corev1.ConditionFalse},
		}},
	}
}

// release says when the pods start that are now first in line. With --now it says what the risk is.
func TestReleaseSaysWhenItStarts(t *testing.T) {
	t.Parallel()
	hooks := asKim()
	hooks.Patch = func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
		if err := c.Patch(ctx, obj, p, opts...); err != nil || obj.GetAnnotations()[v1alpha1.AnnotationOverride] == "" {
			return err
		}
		var pod corev1.Pod
		if err := c.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "api-1"}, &pod); err != nil {
			return err
		}
		pod.Status.Conditions[0].Message = wording.Timed("1 pod like this"+wording.First, quota.Range{From: now.Add(5 * time.Minute), To: now.Add(9 * time.Minute)})
		return c.Status().Update(ctx, &pod)
	}
	for _, target := range []string{"deploy/api", "pod/api-1"} {
		h := newHarness(t, hooks, pacedCluster(heldPod("api-1", "api"))...)
		h.expect(h.run("expedite", target, "--reason", "customers wait"), ExitOK, target+" in shop first in line", "the last pod starts between 14:15 and 14:19")
		h.expect(h.run("explain", target), ExitOK, "starts between 14:15 and 14:19", wording.First)
		h.expect(h.run("expedite", target, "--now", "--reason", "customers wait"), ExitOK, target+" in shop released", "opens the circuit breaker for all workloads that use the same registry account. More quota is expected between 14:15 and 14:19")
	}
}

// jobPod returns a held pod of Job "plain".
func jobPod() *corev1.Pod {
	p := heldPod("plain-1", "plain")
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "plain", UID: "plain", Controller: new(true)}}
	return p
}

func namedJob(name string) *batchv1.Job {
	return &batchv1.Job{TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}, ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: "plain"}}
}

func TestHeldJobsAreShown(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), jobPod(), namedJob("plain"), namedJob("idle"))...)
	h.expect(h.run("status"), ExitOK, "Pace is holding 1 pod.", "job/plain", "WaitingForBudget")
	h.expect(h.run("explain", "job/plain"), ExitOK, "HELD", "1 pod")
	h.expect(h.run("explain", "job/idle"), ExitOK, "NOT HELD", "none of its pods is held")
}

func TestAJobWithADeadlineIsNotHeld(t *testing.T) {
	t.Parallel()
	job := namedJob("timed")
	job.Spec.ActiveDeadlineSeconds = new(int64(600))
	h := newHarness(t, asKim(), pacedCluster(budget(0), job)...)
	h.expect(h.run("explain", "job/timed"), ExitOK, "NOT HELD", "Excluded", "activeDeadlineSeconds")
	h.expect(h.run("expedite", "job/timed", "--reason", "cannot wait"), ExitError, "job/timed is not held")
}

func TestReleaseOfAJobAsksTheController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), pacedCluster(jobPod(), namedJob("plain"), namedJob("idle"))...)
	order := v1alpha1.Order{By: "kim", Reason: "cannot wait", At: now}
	h.expect(h.run("expedite", "job/plain", "--reason", "cannot wait"), ExitOK, "job/plain in shop first in line")
	wantOrder(t, read(h, namedJob("plain")), v1alpha1.AnnotationOverride, order)
	h.expect(h.run("expedite", "job/idle", "--reason", "cannot wait"), ExitError, "job/idle is not held")
	h.expect(h.run("expedite", "--all", "--reason", "incident"), ExitOK, "pod/plain-1 in shop first in line")
}

func TestReleaseNowOfAJobWithoutController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), jobPod(), namedJob("plain"))
	h.expect(h.run("expedite", "job/plain", "--now", "--reason", "dead"), ExitOK, "pod/plain-1 in shop released")
	if gate.Gated(read(h, jobPod())) {
		t.Error("the pod of a Job without a deadline is held still")
	}
}
