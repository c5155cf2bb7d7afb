package explain

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Three pods pull the image and nine join them. One pod was released before Pace chose nodes.
func TestExplainSaysWherePodsWent(t *testing.T) {
	t.Parallel()
	var pods []corev1.Pod
	for i := range 13 {
		mark := v1alpha1.ReleaseMark{Decision: "d1", Time: time.Unix(1, 0), Reason: "Budget", Preferred: 1}
		if i < 3 {
			mark.Cost = []v1alpha1.MarkCost{{Account: "docker.io/anonymous", Units: 1}}
		}
		if i == 12 {
			mark.Preferred = 0
		}
		p := corev1.Pod{Spec: corev1.PodSpec{NodeName: fmt.Sprint("n", i%3)}}
		p.Annotations = map[string]string{v1alpha1.AnnotationRelease: mark.String()}
		pods = append(pods, p)
	}
	if got, want := placementText(pods), "9 of 12 pods joined nodes that have the image. Nodes in use: 3."; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := placementText(pods[12:]); got != "" {
		t.Errorf("%q of pods that nobody sent anywhere", got)
	}
}
