package tracking

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

func pullingEvent(p *corev1.Pod, image string) *corev1.Event {
	return &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: p.Namespace},
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		Reason:         "Pulling",
		Message:        `Pulling image "` + image + `"`,
	}
}

func pullsAmong(events []engine.Event) (pulls []engine.PullSeen) {
	for _, ev := range events {
		if ev.Pull != nil {
			pulls = append(pulls, *ev.Pull)
		}
	}
	return pulls
}

func TestAnEventCountsOnlyIfThePodMayBePulling(t *testing.T) {
	t.Parallel()
	withInit := func(policy *corev1.ContainerRestartPolicy, state corev1.ContainerState) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.InitContainers = []corev1.Container{{Name: "first", Image: "acme/first:1", RestartPolicy: policy}}
			p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "first", ImageID: "sha256:1", State: state}}
		}
	}
	runs := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	noSandbox := func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse}}
	}
	for name, tc := range map[string]struct {
		pod     func(*corev1.Pod)
		event   func(*corev1.Event)
		kubelet string
		want    bool
	}{
		"an ordinary pull":           {want: true},
		"another image":              {event: func(e *corev1.Event) { e.Message = `Pulling image "acme/other:1"` }},
		"from another namespace":     {event: func(e *corev1.Event) { e.Namespace = "mallory" }},
		"an earlier pod of the name": {event: func(e *corev1.Event) { e.InvolvedObject.UID = "gone" }},
		"no node yet":                {pod: func(p *corev1.Pod) { p.Spec.NodeName = "" }},
		"an init container runs":     {pod: withInit(nil, runs)},
		"it has succeeded":           {pod: withInit(nil, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}), want: true},
		"a sidecar runs":             {pod: withInit(new(corev1.ContainerRestartPolicyAlways), runs), want: true},
		"no sandbox on 1.36":         {pod: noSandbox, kubelet: "v1.36.0"},
		"the same status on 1.35":    {pod: noSandbox, kubelet: "v1.35.4", want: true},
	} {
		tr := makeTracker(t)
		tr.Node(kubetest.Start, kubetest.Node("n1", func(n *corev1.Node) { n.Status.NodeInfo.KubeletVersion = tc.kubelet }))
		p := kubetest.Pod("v1", 1, kubetest.Ungated, kubetest.Bound("n1"))
		e := pullingEvent(p, p.Spec.Containers[0].Image)
		if tc.pod != nil {
			tc.pod(p)
		}
		if tc.event != nil {
			tc.event(e)
		}
		tr.Pod(kubetest.Start, p)
		seen, ok := ReadPullEvent(e)
		if got := ok && len(pullsAmong(tr.PullEvent(kubetest.Start, seen))) == 1; got != tc.want {
			t.Errorf("%s: counted %t, want %t", name, got, tc.want)
		}
	}
}

func TestAnEventWaitsForItsPodAndGetsTheSizeThatANodeLists(t *testing.T) {
	t.Parallel()
	for late, want := range map[time.Duration]int{time.Second: 1, statusWithin + time.Second: 0} {
		tr := makeTracker(t)
		p := kubetest.Pod("v1", 1, kubetest.Ungated, kubetest.Bound("n1"))
		image := p.Spec.Containers[0].Image
		tr.Node(kubetest.Start, kubetest.Node("n2", func(n *corev1.Node) {
			n.Status.Images = []corev1.ContainerImage{{Names: []string{image}, SizeBytes: 42}}
		}))
		seen, _ := ReadPullEvent(pullingEvent(p, image))
		tr.PullEvent(kubetest.Start, seen)
		tr.Advance(kubetest.Start.Add(late))
		tr.Pod(kubetest.Start.Add(late), p)
		if got := pullsAmong(tr.Advance(kubetest.Start.Add(late))); len(got) != want || (want > 0 && got[0].Bytes != 42) {
			t.Errorf("the pod is seen %v later: %+v, want %d of 42 bytes", late, got, want)
		}
	}
}
