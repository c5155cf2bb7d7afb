package tracking

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// These are messages of kubelets, shortened.
const (
	refused   = "failed: 429 Too Many Requests\ntoomanyrequests: You have reached your pull rate limit"
	missing   = `failed to resolve reference "docker.io/acme/web:v1": docker.io/acme/web:v1: not found`
	forbidden = "unexpected status from HEAD request to https://registry-1.docker.io/v2/acme/web/manifests/v1: 403 Forbidden"
)

// failedOf returns the classes of the failures that were announced.
func failedOf(events []engine.Event) []feedback.Class {
	var out []feedback.Class
	for _, ev := range events {
		if ev.Failed != nil {
			out = append(out, ev.Failed.Class)
		}
	}
	return out
}

func TestEachFailedAttemptIsToldOnce(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	steps := []struct {
		reason, message string
		want            []feedback.Class
	}{
		{"ErrImagePull", missing, []feedback.Class{feedback.NotFound}},
		{"ErrImagePull", missing, nil},
		{"ImagePullBackOff", `Back-off pulling image "a": ErrImagePull: ` + missing, nil},
		{"ErrImagePull", missing, []feedback.Class{feedback.NotFound}},
		{"ImagePullBackOff", `Back-off pulling image "a"`, nil},
		{"ImagePullBackOff", `Back-off pulling image "a"`, nil},
		{"ErrImagePull", "dial tcp: lookup docker.io: no such host", []feedback.Class{feedback.DNS}},
		{"ErrImagePull", missing, []feedback.Class{feedback.NotFound}}, // the back-off was not seen
		{"ImagePullBackOff", `Back-off pulling image "a": ErrImagePull: ` + missing + "!", nil},
		{"ImagePullBackOff", `Back-off pulling image "a": ErrImagePull: 404 not found`, []feedback.Class{feedback.NotFound}}, // the attempt was not seen
		{"ErrImagePull", "404 not found", []feedback.Class{feedback.NotFound}},
		{"ErrImagePull", "404 not found, once more", []feedback.Class{feedback.NotFound}},
	}
	for i, step := range steps {
		now := kubetest.Start.Add(time.Duration(i) * time.Second)
		got := failedOf(tr.Pod(now, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting(step.reason, step.message))))
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("step %d (-want +got):\n%s", i, diff)
		}
	}
	failing := tr.FailingPulls()
	if len(failing) != 1 {
		t.Fatalf("%d pulls fail, want 1", len(failing))
	}
	f := failing[0]
	if !f.Last.Equal(kubetest.Start.Add(11 * time.Second)) {
		t.Errorf("the last attempt was at %v, want 11 s after the first", f.Last)
	}
	if f.Account != "docker.io/anonymous" || f.Image != "docker.io/acme/web:v1" {
		t.Errorf("account %q, image %q", f.Account, f.Image)
	}
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n1")))
	if len(tr.FailingPulls()) != 0 || len(tr.failures.failing) != 0 {
		t.Error("a pod that runs is still among those whose pulls fail")
	}
}

// A kubelet marks the containers of a deleted pod as ended, also those that it never made. Only one that ran shows that
// its node has the image.
func TestAPodThatEndsWithoutItsImageHasNotPulled(t *testing.T) {
	t.Parallel()
	for reason, wantPulled := range map[string]bool{"ContainerStatusUnknown": false, "Error": true} {
		for _, phase := range []corev1.PodPhase{corev1.PodPending, corev1.PodFailed} {
			tr := makeTracker(t)
			tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", refused)))
			deleted := kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Ended(reason))
			deleted.Status.Phase = phase
			pulled := slices.ContainsFunc(tr.Pod(kubetest.Start, deleted), func(ev engine.Event) bool {
				return ev.Pod != nil && (ev.Pod.Phase == engine.PodPulled || len(ev.Pod.Started) > 0)
			})
			if pulled != wantPulled {
				t.Errorf("%s in phase %s: pulled is %t, want %t", reason, phase, pulled, wantPulled)
			}
		}
	}
}

func TestABareBackOffKeepsWhatWasKnown(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", missing)))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ImagePullBackOff", `Back-off pulling image "a"`)))
	f := tr.FailingPulls()[0]
	if f.Class != feedback.NotFound || f.Message != missing {
		t.Errorf("class %s, message %q; want what the attempt told", f.Class, f.Message)
	}
}

// withStatus gives a status to a container of any list.
func withStatus(list func(*corev1.Pod) *[]corev1.ContainerStatus, name, reason, message string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		s := list(p)
		*s = append(*s, corev1.ContainerStatus{Name: name,
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}})
	}
}

func TestEveryContainerIsLookedAt(t *testing.T) {
	t.Parallel()
	always := corev1.ContainerRestartPolicyAlways
	inits := func(p *corev1.Pod) *[]corev1.ContainerStatus { return &p.Status.InitContainerStatuses }
	mains := func(p *corev1.Pod) *[]corev1.ContainerStatus { return &p.Status.ContainerStatuses }
	ephemerals := func(p *corev1.Pod) *[]corev1.ContainerStatus { return &p.Status.EphemeralContainerStatuses }
	cases := map[string]struct {
		edit func(*corev1.Pod)
		want []inspect.PullFailure
	}{
		"an init container": {func(p *corev1.Pod) {
			p.Spec.InitContainers = []corev1.Container{{Name: "setup", Image: "acme/setup:1"}}
			withStatus(inits, "setup", "ErrImagePull", missing)(p)
		}, []inspect.PullFailure{{Container: "setup", Image: "docker.io/acme/setup:1", Host: "docker.io", Reason: "ErrImagePull", Message: missing, Attempt: true,
			Failure: feedback.Failure{Class: feedback.NotFound}}}},
		"a sidecar": {func(p *corev1.Pod) {
			p.Spec.InitContainers = []corev1.Container{{Name: "proxy", Image: "ghcr.io/acme/proxy:1", RestartPolicy: &always}}
			withStatus(inits, "proxy", "ImagePullBackOff", `Back-off pulling image "x"`)(p)
		}, []inspect.PullFailure{{Container: "proxy", Image: "ghcr.io/acme/proxy:1", Host: "ghcr.io", Reason: "ImagePullBackOff", Message: `Back-off pulling image "x"`,
			Failure: feedback.Failure{Class: feedback.Unknown}}}},
		"an ephemeral container": {func(p *corev1.Pod) {
			p.Spec.EphemeralContainers = []corev1.EphemeralContainer{{EphemeralContainerCommon: corev1.EphemeralContainerCommon{Name: "debug", Image: "busybox"}}}
			withStatus(ephemerals, "debug", "ErrImagePull", refused)(p)
		}, []inspect.PullFailure{{Container: "debug", Image: "docker.io/library/busybox:latest", Host: "docker.io", Reason: "ErrImagePull", Message: refused, Attempt: true,
			Failure: feedback.Failure{Class: feedback.Throttled, Kind: feedback.KindPull}}}},
		"an image volume": {func(p *corev1.Pod) {
			p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{Image: &corev1.ImageVolumeSource{Reference: "quay.io/acme/data:1"}}}}
			withStatus(mains, "app", "ImagePullBackOff", `Back-off pulling image "quay.io/acme/data:1"`)(p)
		}, []inspect.PullFailure{{Container: "app", Image: "quay.io/acme/data:1", Host: "quay.io", Reason: "ImagePullBackOff", Message: `Back-off pulling image "quay.io/acme/data:1"`,
			Failure: feedback.Failure{Class: feedback.Unknown}}}},
		"one that ran before": {func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1", RestartCount: 1,
				LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}},
				State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: refused}}}}
		}, []inspect.PullFailure{{Container: "app", Image: "docker.io/acme/web:v1", Host: "docker.io", Reason: "ErrImagePull", Message: refused, Attempt: true,
			Failure: feedback.Failure{Class: feedback.Throttled, Kind: feedback.KindPull}}}},
		"one that waits for something else": {kubetest.Waiting("CreateContainerConfigError", `secret "x" not found`), nil},
		"a name that is none": {func(p *corev1.Pod) {
			p.Spec.Containers[0].Image = "ACME/%%"
			withStatus(mains, "app", "InvalidImageName", `Failed to apply default image tag "ACME/%%": couldn't parse image name`)(p)
		}, []inspect.PullFailure{{Container: "app", Reason: "InvalidImageName", Message: `Failed to apply default image tag "ACME/%%": couldn't parse image name`, Attempt: true,
			Failure: feedback.Failure{Class: feedback.ShortName}}}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tc.want, inspect.Failing(kubetest.Pod("v1", 1, kubetest.Bound("n1"), tc.edit))); diff != "" {
				t.Errorf("failing (-want +got):\n%s", diff)
			}
		})
	}
}

func unready(n *corev1.Node) {
	n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionUnknown})
}

func ready(n *corev1.Node) {
	n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue})
}

func TestAnUnreachableNodeTellsNothing(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Node(kubetest.Start, kubetest.Node("n1", unready))
	if got := failedOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", missing)))); len(got) != 0 {
		t.Errorf("%v was told of a node that is not ready", got)
	}
	if f := tr.FailingPulls(); len(f) != 1 {
		t.Errorf("failing %+v, want one", f)
	}
	if got := failedOf(tr.Node(kubetest.Start, kubetest.Node("n1", ready))); !cmp.Equal(got, []feedback.Class{feedback.NotFound}) {
		t.Errorf("told %v when the node was back, want NotFound", got)
	}
	if got := failedOf(tr.Node(kubetest.Start, kubetest.Node("n1", ready))); len(got) != 0 {
		t.Errorf("%v was told again", got)
	}
}

func TestARefusalBesideThrottlesIsSuspect(t *testing.T) {
	t.Parallel()
	suspect := func(events []engine.Event) bool {
		for _, ev := range events {
			if ev.Failed != nil {
				return ev.Failed.Suspect && !ev.Failed.OfWorkload()
			}
		}
		return false
	}
	tr := makeTracker(t)
	alone := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", forbidden)))
	if suspect(alone) {
		t.Error("a refusal alone is suspect")
	}
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 2, kubetest.Bound("n2"), kubetest.Waiting("ErrImagePull", refused)))
	beside := tr.Pod(kubetest.Start.Add(time.Second), kubetest.Pod("v1", 3, kubetest.Bound("n3"), kubetest.Waiting("ErrImagePull", forbidden)))
	if !suspect(beside) {
		t.Error("a refusal beside a throttle is not suspect")
	}
	later := tr.Pod(kubetest.Start.Add(time.Second+feedback.DisguiseWindow), kubetest.Pod("v1", 4, kubetest.Bound("n3"), kubetest.Waiting("ErrImagePull", forbidden)))
	if suspect(later) {
		t.Error("a refusal long after a throttle is suspect")
	}
}

func TestAThrottledProbeMakesSuspectToo(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Throttled(kubetest.Start, "docker.io/anonymous")
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", forbidden)))
	if f := tr.FailingPulls(); !f[0].Suspect {
		t.Error("a refusal beside a throttled probe is not suspect")
	}
}

func TestAnEventTellsWhatABackOffLost(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	pod := kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ImagePullBackOff", `Back-off pulling image "a"`))
	tr.Pod(kubetest.Start, pod)
	asked := tr.FailingWithoutCause(kubetest.Start, 5)
	if len(asked) != 1 || inspect.PodID(asked[0]) != inspect.PodID(pod) {
		t.Fatalf("asked for %d pods, want the one whose cause is lost", len(asked))
	}
	if again := tr.FailingWithoutCause(kubetest.Start.Add(askEvery-1), 5); len(again) != 0 {
		t.Error("asked for it again at once")
	}
	if again := tr.FailingWithoutCause(kubetest.Start.Add(askEvery), 5); len(again) != 1 {
		t.Error("not asked for it again after a while")
	}
	hint := Hint{Pod: inspect.PodID(pod), Container: "app", Message: "Failed to pull image \"a\": " + missing}
	if got := failedOf(tr.Hint(kubetest.Start.Add(time.Second), hint)); !cmp.Equal(got, []feedback.Class{feedback.NotFound}) {
		t.Errorf("the hint told %v, want NotFound", got)
	}
	if got := failedOf(tr.Hint(kubetest.Start.Add(time.Second), hint)); len(got) != 0 {
		t.Errorf("the same hint told %v again", got)
	}
	if len(tr.FailingWithoutCause(kubetest.Start.Add(time.Hour), 5)) != 0 {
		t.Error("asked for words that are known")
	}
	if got := tr.Hint(kubetest.Start, Hint{Pod: core.PodID("gone"), Container: "app", Message: missing}); got != nil {
		t.Errorf("a hint about a pod that is gone told %v", got)
	}
}

// TestARebuiltWorldTellsTheSame: a controller that starts sees only statuses.
func TestARebuiltWorldTellsTheSame(t *testing.T) {
	t.Parallel()
	pods := []*corev1.Pod{
		kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", missing)),
		kubetest.Pod("v1", 2, kubetest.Bound("n2"), kubetest.Waiting("ImagePullBackOff", `Back-off pulling image "a": ErrImagePull: `+missing)),
		kubetest.Pod("v1", 3, kubetest.Bound("n3"), kubetest.Waiting("ErrImagePull", refused)),
	}
	announced := func() []engine.PullFailed {
		tr := makeTracker(t)
		var out []engine.PullFailed
		for _, p := range pods {
			for _, ev := range tr.Pod(kubetest.Start, p) {
				if ev.Failed != nil {
					out = append(out, *ev.Failed)
				}
			}
		}
		return out
	}
	first := announced()
	if len(first) != 3 {
		t.Fatalf("%d failures were told, want 3", len(first))
	}
	if diff := cmp.Diff(first, announced()); diff != "" {
		t.Errorf("told after a restart (-before +after):\n%s", diff)
	}
}

func TestThrottledIsSaidOncePerAttempt(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	const refused = "failed: 429 Too Many Requests\ntoomanyrequests: retry-after: 3s"
	steps := []struct {
		reason, message string
		want            int
	}{
		{"ErrImagePull", refused, 1},
		{"ErrImagePull", refused, 0},
		{"ImagePullBackOff", `Back-off pulling image "a": ErrImagePull: ` + refused, 0},
		{"ErrImagePull", refused, 1},
		{"ImagePullBackOff", `Back-off pulling image "a"`, 0},
		{"ErrImagePull", "dial tcp: lookup docker.io: no such host", 0},
	}
	for i, step := range steps {
		got := throttledOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting(step.reason, step.message))))
		if len(got) != step.want {
			t.Errorf("step %d (%s): %d throttled, want %d", i, step.reason, len(got), step.want)
		}
		for _, th := range got {
			want := engine.PullFailed{Account: "docker.io/anonymous", Pod: "shop/web-v1-1/uid-web-v1-1", Image: "docker.io/acme/web:v1", At: kubetest.Start,
				Failure: feedback.Failure{Class: feedback.Throttled, Kind: feedback.KindUnsaid, RetryAfter: 3 * time.Second}}
			if diff := cmp.Diff(want, th); diff != "" {
				t.Errorf("step %d (-want +got):\n%s", i, diff)
			}
		}
	}
	again := tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", "dial tcp: lookup docker.io: no such host")))
	if len(again) != 0 {
		t.Errorf("the same failure is said again: %v", again)
	}
}

func TestOfAnAuditOnlyThrottlingCounts(t *testing.T) {
	t.Parallel()
	for message, want := range map[string][]feedback.Class{missing: nil, forbidden: nil, refused: {feedback.Throttled}} {
		pod := kubetest.Pod("v1", 1, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", message))
		pod.Name = inspect.CheckPodPrefix + "1"
		pod.Labels[v1alpha1.LabelPullsFirst] = inspect.CheckValue
		if diff := cmp.Diff(want, failedOf(makeTracker(t).Pod(kubetest.Start, pod))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", message, diff)
		}
	}
}
