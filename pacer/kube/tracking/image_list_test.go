package tracking

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// nodeListing returns a node whose kubelet reported some large images, a while after start.
func nodeListing(images int, after time.Duration, edit ...func(*corev1.Node)) *corev1.Node {
	n := kubetest.Node("n1", edit...)
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: metav1.NewTime(kubetest.Start.Add(after))}}
	for i := range images {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{fmt.Sprintf("docker.io/acme/large:%d", i)}})
	}
	return n
}

// podRunning returns a pod that has run an image since start.
func podRunning(image string) *corev1.Pod {
	return kubetest.Pod("v1", 0, kubetest.Running("n1"), func(p *corev1.Pod) {
		p.Spec.Containers[0].Image = image
		p.Status.ContainerStatuses[0].Image = image
		p.Status.ContainerStatuses[0].State.Running.StartedAt = metav1.NewTime(kubetest.Start)
	})
}

func TestAListOfImagesThatIsCutBelowTheDefaultIsFound(t *testing.T) {
	t.Parallel()
	onGKE := func(n *corev1.Node) { n.Labels["cloud.google.com/gke-nodepool"] = "default" }
	small := podRunning("docker.io/acme/small:1")
	// A step is a change of the node or of the pod.
	type step struct {
		node *corev1.Node
		pod  *corev1.Pod
		gone *corev1.Pod
	}
	for name, tc := range map[string]struct {
		steps   []step
		wantCut bool
	}{
		"25 images on GKE":            {steps: []step{{node: nodeListing(25, 0, onGKE)}}, wantCut: true},
		"24 images on GKE":            {steps: []step{{node: nodeListing(24, 0, onGKE)}}},
		"25 images elsewhere":         {steps: []step{{node: nodeListing(25, 0)}}},
		"a running image is listed":   {steps: []step{{pod: podRunning("docker.io/acme/large:3")}, {node: nodeListing(10, time.Hour)}}},
		"a running image is missing":  {steps: []step{{pod: small}, {node: nodeListing(10, time.Hour)}}, wantCut: true},
		"the pod is seen last":        {steps: []step{{node: nodeListing(10, time.Hour)}, {pod: small}}, wantCut: true},
		"the list is older than that": {steps: []step{{pod: small}, {node: nodeListing(10, 20*time.Second)}}},
		"the kubelet lists nothing":   {steps: []step{{pod: small}, {node: nodeListing(0, time.Hour)}}, wantCut: true},
		"the pod went before":         {steps: []step{{pod: small}, {gone: small}, {node: nodeListing(10, time.Hour)}}},
		"the pod went afterwards": {
			steps:   []step{{pod: small}, {node: nodeListing(10, time.Hour)}, {gone: small}, {node: nodeListing(10, 2*time.Hour)}},
			wantCut: true,
		},
		"the cap was raised": {steps: []step{{pod: small}, {node: nodeListing(10, time.Hour)}, {gone: small}, {node: nodeListing(11, 2*time.Hour)}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := NewTracker()
			fleet := estimate.NewFleet()
			var events []engine.Event
			for _, s := range tc.steps {
				switch {
				case s.node != nil:
					events = append(events, tr.Node(kubetest.Start, s.node)...)
					fleet.Node(s.node)
				case s.pod != nil:
					events = append(events, tr.Pod(kubetest.Start, s.pod)...)
					fleet.Pod(s.pod)
				default:
					events = append(events, tr.PodGone(inspect.PodID(s.gone))...)
					fleet.PodGone(inspect.PodID(s.gone))
				}
			}
			truncated := false
			for _, ev := range events {
				if ev.Node != nil {
					truncated = ev.Node.Truncated
				}
			}
			if unsure := fleet.Places(&small.Spec)[0].Unsure; truncated != tc.wantCut || unsure != tc.wantCut {
				t.Errorf("the list is cut for the engine: %t, and for prices: %t, want %t", truncated, unsure, tc.wantCut)
			}
		})
	}
}
