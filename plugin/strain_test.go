package plugin

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// strainedBudget returns a registry that reports no rate limit, and last showed strain some time ago.
func strainedBudget(strain feedback.Strain, ago time.Duration) *v1alpha1.PullBudget {
	b := budget(0)
	b.Status.Accounts = []v1alpha1.AccountStatus{{
		Account: "docker.io/anonymous", Grade: "Never", Unlimited: true, Held: 1, InFlight: 3,
		Learned: &v1alpha1.LearnedLimit{
			Strain: string(strain), MaxInFlight: 4, FailedPulls: 17, ServedPerMinute: 24,
			Since: metav1.NewTime(now.Add(-ago - time.Minute)), Last: metav1.NewTime(now.Add(-ago)),
		},
	}}
	return b
}

func withOpenBreaker(b *v1alpha1.PullBudget, class feedback.Class) *v1alpha1.PullBudget {
	b.Status.Accounts[0].Breaker = &v1alpha1.BreakerStatus{State: "paused", Cause: "pulls fail", Kept: &v1alpha1.BreakerKept{State: "paused", Class: string(class)}}
	return b
}

func heldPodFor(reason core.Reason, name, owner string) *corev1.Pod {
	pod := heldPod(name, owner)
	pod.Status.Conditions[0].Reason = string(reason)
	return pod
}

func (h *harness) expectNone(words ...string) {
	h.t.Helper()
	for _, word := range words {
		if strings.Contains(unwrapped(h.out.String()), word) {
			h.t.Errorf("says %q:\n%s", word, h.out.String())
		}
	}
}

func TestStrainComesFirst(t *testing.T) {
	t.Parallel()
	for first, b := range map[string]*v1alpha1.PullBudget{
		"Pulls from Docker Hub are being throttled (429), last seen 12s ago.\n": withOpenBreaker(strainedBudget(feedback.StrainThrottled, 12*time.Second), feedback.Throttled),
		"Pulls from Docker Hub are being throttled (429).\n":                    withOpenBreaker(budget(0), feedback.Throttled),
		"Docker Hub is overloaded":                                              strainedBudget(feedback.StrainOverloaded, time.Second),
		"Docker Hub is slow":                                                    strainedBudget(feedback.StrainSlow, time.Second),
		"Docker Hub is down or unreachable":                                     withOpenBreaker(strainedBudget(feedback.StrainThrottled, time.Second), feedback.Reset),
	} {
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
		for _, command := range []string{"status", "budget"} {
			h.expect(h.run(command), ExitOK)
			if !strings.HasPrefix(h.out.String(), first) {
				t.Errorf("%s does not begin with %q:\n%s", command, first, h.out.String())
			}
		}
	}
}

func TestStrainShowsTheLearnedLimit(t *testing.T) {
	t.Parallel()
	const learned = "learned      Docker Hub: 4 pulls at once; 3 in flight\n" +
		"evidence     The registry throttled pulls (429), first 2d ago and last 2d ago. 17 pulls failed. It\n" +
		"             served up to 24 pulls per minute.\n"
	b := strainedBudget(feedback.StrainThrottled, 48*time.Hour)
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	for _, command := range []string{"status", "budget"} {
		h.expect(h.run(command), ExitOK, learned, "4 at once", "learned limit")
		h.expectNone("are being throttled", "no pods are held")
	}
	h.expect(h.run("budget", "-o", "json"), ExitOK, `"strain": "Throttled"`, `"maxInFlight": 4`, `"inFlight": 3`, `"unlimited": true`)

	b = strainedBudget("", 0)
	b.Status.Accounts[0].Learned = nil
	b.Spec.Limit = &v1alpha1.Limit{MaxInFlight: 10}
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	h.expect(h.run("budget"), ExitOK, "10 at once", "fixed limit", "10 pulls at once (limit.maxInFlight); 3 in flight")
}

// The circuit breaker is open for 429s, but it is the learned limit that holds the pod.
func TestStrainIsExplainedWithoutQuota(t *testing.T) {
	t.Parallel()
	b := withOpenBreaker(strainedBudget(feedback.StrainThrottled, time.Second), feedback.Throttled)
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b, heldPodFor(core.RegistryBusy, "api-1", "api"))...)
	for _, args := range [][]string{{"explain", "deploy/api"}, {"status"}} {
		h.expect(h.run(args...), ExitOK, "RegistryBusy", "as pulls finish", "4 pulls at once")
		h.expectNone("refill", "quota is expected", "units", "not known", "available  ", "breaker")
		t.Log("\n" + h.out.String())
	}
}

func TestStrainNamesWhatCannotStartInAnOutage(t *testing.T) {
	t.Parallel()
	running := func(owner, image string, policy corev1.PullPolicy, phase corev1.PodPhase) *corev1.Pod {
		pod := heldPod(owner+"-1", owner)
		pod.Spec.SchedulingGates = nil
		pod.Spec.Containers = []corev1.Container{{Name: "app", Image: image, ImagePullPolicy: policy}}
		pod.Status = corev1.PodStatus{Phase: phase}
		return pod
	}
	failing := running("cart", "acme/cart:2", corev1.PullIfNotPresent, corev1.PodPending)
	failing.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}}}
	start := func(b *v1alpha1.PullBudget) *harness {
		return newHarness(t, interceptor.Funcs{}, pacedCluster(b, failing.DeepCopy(),
			heldPodFor(core.BreakerOpen, "api-1", "api"), heldPodFor(core.BreakerOpen, "api-2", "api"),
			running("web", "acme/web:1", corev1.PullAlways, corev1.PodRunning),
			running("cached", "acme/cached:1", corev1.PullIfNotPresent, corev1.PodRunning),
			running("elsewhere", "quay.io/acme/web:1", corev1.PullAlways, corev1.PodRunning),
			running("finished", "acme/job:1", corev1.PullAlways, corev1.PodSucceeded))...)
	}
	h := start(withOpenBreaker(budget(0), feedback.Timeout))
	h.expect(h.run("status"), ExitOK,
		"cannot start shop/deploy/api: 2 pods are waiting, because the image must be pulled\n"+
			"cannot start shop/deploy/cart: 1 pod is waiting, because the image must be pulled\n"+
			"cannot start shop/deploy/web: new and restarted pods will fail, because imagePullPolicy is Always\n"+
			"fix          With imagePullPolicy IfNotPresent")
	h.expectNone("cached", "elsewhere", "finished")

	h = start(withOpenBreaker(budget(0), feedback.Throttled))
	h.expect(h.run("status"), ExitOK)
	h.expectNone("cannot start")
}

func TestStrainInShadowModeHoldsNothing(t *testing.T) {
	t.Parallel()
	shadow := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.PacePolicySpec{Mode: v1alpha1.Shadow}}
	h := newHarness(t, interceptor.Funcs{}, heartbeat(now), shadow, strainedBudget(feedback.StrainThrottled, time.Second))
	h.expect(h.run("status"), ExitOK, "Shadow mode holds no pods")
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(strainedBudget(feedback.StrainThrottled, time.Second))...)
	h.expect(h.run("status"), ExitOK)
	h.expectNone("Shadow mode")
}
