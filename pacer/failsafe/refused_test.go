package failsafe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

const aDay = 24 * time.Hour

func ownedBy(apiVersion, kind string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: "owner", UID: "owner", Controller: new(true)}}
	}
}

func ofReplicaSet(p *corev1.Pod) { ownedBy("apps/v1", "ReplicaSet")(p) }

func ofJob(p *corev1.Pod) { ownedBy("batch/v1", "Job")(p) }

// refusingBench rejects every patch.
func refusingBench(t *testing.T, objects ...client.Object) *bench {
	t.Helper()
	b := makeBench(t, objects...)
	b.refuse = func(string) bool { return true }
	return b
}

// suspend has the controller report that holds are suspended in these namespaces.
func (b *bench) suspend(namespaces ...string) {
	report := refusal.Report{Suspended: map[string]refusal.Suspension{}}
	for _, namespace := range namespaces {
		report.Suspended[namespace] = refusal.Suspension{Since: b.clock.Now(), LastRefusal: b.clock.Now()}
	}
	b.cycles.Refusals = report.String()
}

func (b *bench) podNames() (names []string) {
	b.t.Helper()
	var list corev1.PodList
	if err := b.client.List(b.t.Context(), &list); err != nil {
		b.t.Fatal(err)
	}
	for _, p := range list.Items {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}

func (b *bench) reportedStuck() []types.UID {
	b.t.Helper()
	var lease coordinationv1.Lease
	if err := b.client.Get(b.t.Context(), b.f.beat.Lease, &lease); err != nil {
		b.t.Fatal(err)
	}
	return refusal.Parse(lease.Annotations[refusal.Annotation]).Stuck
}

func (b *bench) stuckGauge() int { return int(valueOf(b.t, b.f.metrics.stuck)) }

// eventsWith returns the Events since the last call that have this reason.
func (b *bench) eventsWith(reason string) (found []string) {
	recorded := b.f.events.(*events.FakeRecorder).Events
	for len(recorded) > 0 {
		if event := <-recorded; strings.HasPrefix(event, "Warning "+reason+" ") {
			found = append(found, event)
		}
	}
	return found
}

func TestOnlyPodsThatAnOwnerReplacesAreDeletedWhereHoldsAreSuspended(t *testing.T) {
	t.Parallel()
	elsewhere := func(p *corev1.Pod) { p.Namespace = "other" }
	ungated := func(p *corev1.Pod) { p.Spec.SchedulingGates = nil }
	b := refusingBench(t,
		pod(0, aDay, ofReplicaSet),
		pod(1, aDay, ownedBy("apps/v1", "StatefulSet")),
		pod(2, aDay),
		pod(3, aDay, ownedBy("example.com/v1", "ReplicaSet")),
		pod(4, aDay, ofReplicaSet, elsewhere),
		pod(5, aDay, ofReplicaSet, because(reasonPaused)),
		pod(6, aDay, ofReplicaSet, foreign),
		pod(7, aDay, ofReplicaSet, ungated), // a person removed the gate and left the label, so it may be running
		pod(8, aDay, ownedBy("pullpace.dev/v1alpha1", "PrePull")))
	b.suspend("shop")
	b.pass(controllerFirst, true)
	if got := b.podNames(); len(got) != 9 {
		t.Fatalf("only %v are left while the controller may still succeed", got)
	}
	b.pass(time.Minute-controllerFirst, true)
	if diff := cmp.Diff([]string{"pod-2", "pod-3", "pod-4", "pod-5", "pod-6", "pod-7", "pod-8"}, b.podNames()); diff != "" {
		t.Errorf("pods after a minute (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]types.UID{"uid-2", "uid-3"}, b.reportedStuck()); diff != "" {
		t.Errorf("stuck (-want +got):\n%s", diff)
	}
	if got := valueOf(t, b.f.metrics.replaced); got != 2 {
		t.Errorf("%v replaced pods are counted, want 2", got)
	}
}

func TestAPauseProtectsAPodOnlyUntilItsHoldExpires(t *testing.T) {
	t.Parallel()
	b := refusingBench(t, pod(0, time.Minute, ofReplicaSet, because(reasonPaused)))
	b.suspend("shop")
	b.pass(time.Minute-time.Second, true)
	if len(b.podNames()) != 1 {
		t.Fatal("the pod was replaced during its pause")
	}
	b.pass(time.Minute, true)
	if len(b.podNames()) != 0 {
		t.Error("the pod is still held a minute after its hold expired")
	}
}

func TestThePodIsReleasedAndNotReplacedIfOnlyTheControllerIsRejected(t *testing.T) {
	t.Parallel()
	b := makeBench(t, pod(0, aDay, ofReplicaSet), pod(1, aDay))
	b.suspend("shop")
	b.pass(time.Minute, true)
	if diff := cmp.Diff([]string{"pod-0 HoldsSuspended", "pod-1 HoldsSuspended"}, b.marked()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestASuspensionThatEndsInTimeEndsNoHold(t *testing.T) {
	t.Parallel()
	b := makeBench(t, pod(0, aDay, ofReplicaSet))
	b.suspend("shop")
	b.pass(12*time.Second, true)
	b.suspend()
	b.pass(time.Minute, true)
	if len(b.marked()) > 0 || len(b.podNames()) != 1 {
		t.Errorf("released %v and left %v, want the pod held", b.marked(), b.podNames())
	}
}

func TestWithoutTheControllerAPodIsReplacedWithinAMinuteOfItsRejection(t *testing.T) {
	t.Parallel()
	// The controller's last cycle is at 10 s. It counts as gone 2 min later.
	for name, tc := range map[string]struct{ hold, firstTry time.Duration }{
		"its hold expires":       {hold: time.Minute, firstTry: time.Minute},
		"the controller is gone": {hold: aDay, firstTry: 130 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := refusingBench(t, pod(0, tc.hold, ofReplicaSet))
			b.pass(10*time.Second, true)
			b.pass(tc.firstTry-9*time.Second, false)
			if valueOf(t, b.f.metrics.errors) != 1 || len(b.podNames()) != 1 {
				t.Fatalf("%v rejections and pods %v, want the pod to survive its first rejection", valueOf(t, b.f.metrics.errors), b.podNames())
			}
			b.pass(15*time.Second, false)
			if got := b.podNames(); len(got) > 0 {
				t.Errorf("%v was not replaced", got)
			}
			if got := b.eventsWith(reasonReplaced); len(got) != 1 || !strings.Contains(got[0], "a policy") {
				t.Errorf("Events %q, want one that quotes the rejection", got)
			}
		})
	}
}

// While the controller runs and has not suspended holds, each replacement would be gated and deleted again.
func TestNoPodIsReplacedWhileItsReplacementWouldBeHeld(t *testing.T) {
	t.Parallel()
	b := refusingBench(t, pod(0, time.Second, ofReplicaSet, because(reasonRefused)))
	b.pass(2*time.Minute, true)
	if len(b.podNames()) != 1 {
		t.Error("the pod was deleted")
	}
}

func TestAStuckHoldIsReportedWithItsCommandUntilItEnds(t *testing.T) {
	t.Parallel()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "worker", UID: "worker"}}
	gate.HoldNode(node, start.Add(aDay))
	paused := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "web"}}
	gate.Pause(paused, start.Add(aDay))
	for command, held := range map[string]client.Object{
		"kubectl pace expedite pod/pod-0 -n shop --now --reason stuck":  pod(0, aDay),
		"kubectl pace expedite node/worker --now --reason stuck":        node,
		"kubectl pace expedite deploy/web -n shop --now --reason stuck": paused,
	} {
		t.Run(gate.Name(held), func(t *testing.T) {
			t.Parallel()
			b := refusingBench(t, held)
			b.suspend(held.GetNamespace())
			b.pass(5*time.Minute, true)
			if got := b.eventsWith(reasonStuck); len(got) != 1 || !strings.Contains(got[0], command) {
				t.Errorf("Events %q, want one with %q", got, command)
			}
			if !slices.Equal(b.reportedStuck(), []types.UID{held.GetUID()}) || b.stuckGauge() != 1 {
				t.Errorf("%v are reported as stuck, want it and its metric", b.reportedStuck())
			}
			b.refuse = func(string) bool { return false }
			b.pass(time.Minute, true)
			if len(b.marked()) != 1 || len(b.reportedStuck())+b.stuckGauge() > 0 {
				t.Errorf("released %v and stuck %v after the policy is gone", b.marked(), b.reportedStuck())
			}
		})
	}
}

func TestAPodIsStuckIfTheFailsafeMayNotDeleteIt(t *testing.T) {
	t.Parallel()
	b := refusingBench(t, pod(0, aDay, ofReplicaSet))
	b.f.client = interceptor.NewClient(b.client, interceptor.Funcs{Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error {
		return apierrors.NewForbidden(corev1.Resource("pods"), "pod-0", errors.New("RBAC"))
	}})
	b.suspend("shop")
	b.pass(time.Minute, true)
	if got := b.eventsWith(reasonStuck); len(got) != 1 || !strings.Contains(got[0], "not allowed to delete") {
		t.Errorf("Events %q", got)
	}
}

// A Job fails when it has more failed pods than backoffLimit, and counts a deleted pod as failed.
func TestPodsOfAJobAreReplacedOnlyIfTheJobSurvives(t *testing.T) {
	t.Parallel()
	onCondition := []batchv1.PodFailurePolicyOnPodConditionsPattern{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse}}
	for name, tc := range map[string]struct {
		spec     batchv1.JobSpec
		failed   int32
		replaced bool
	}{
		"2 held and 4 failed of 6": {spec: batchv1.JobSpec{BackoffLimit: new(int32(6))}, failed: 4, replaced: true},
		"2 held and 5 failed of 6": {spec: batchv1.JobSpec{BackoffLimit: new(int32(6))}, failed: 5},
		"no retries":               {spec: batchv1.JobSpec{BackoffLimit: new(int32(0))}},
		"a retry for each index":   {spec: batchv1.JobSpec{BackoffLimit: new(int32(6)), BackoffLimitPerIndex: new(int32(1))}, replaced: true},
		"no retry for an index":    {spec: batchv1.JobSpec{BackoffLimit: new(int32(6)), BackoffLimitPerIndex: new(int32(0))}},
		"another controller":       {spec: batchv1.JobSpec{BackoffLimit: new(int32(6)), ManagedBy: new("example.com/queue")}},
		"fails on a condition": {spec: batchv1.JobSpec{BackoffLimit: new(int32(6)), PodFailurePolicy: &batchv1.PodFailurePolicy{
			Rules: []batchv1.PodFailurePolicyRule{{Action: batchv1.PodFailurePolicyActionFailJob, OnPodConditions: onCondition}}}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			firstTry := func(p *corev1.Pod) { p.Annotations[batchv1.JobIndexFailureCountAnnotation] = "0" }
			job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "owner", UID: "owner"}, Spec: tc.spec, Status: batchv1.JobStatus{Failed: tc.failed}}
			b := refusingBench(t, job, pod(0, aDay, ofJob, firstTry), pod(1, aDay, ofJob, firstTry))
			b.suspend("shop")
			b.pass(time.Minute, true)
			want := 2
			if tc.replaced {
				want = 0
			}
			if len(b.podNames()) != want || len(b.reportedStuck()) != want {
				t.Errorf("%v are left and %v are stuck, want %d", b.podNames(), b.reportedStuck(), want)
			}
		})
	}
}

// The API server drops an Event whose note exceeds 1 KiB.
func TestTheEventOfAStuckHoldIsShortAndPrintable(t *testing.T) {
	t.Parallel()
	longest := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: strings.Repeat("n", 63), Name: strings.Repeat("p", 253)}}
	text := stuckText(longest, "deleting the pod could make its Job fail", errors.New(strings.Repeat("\x1b[2J\nü", 500)))
	if len(text) > 1024 || strings.ContainsAny(text, "\x1b\n") {
		t.Errorf("%d bytes: %q", len(text), text)
	}
}
