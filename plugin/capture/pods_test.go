package capture_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/simulate/scenario"
)

func oneWorkload(p corev1.Pod, budgets ...policyv1.PodDisruptionBudget) capture.Cluster {
	return capture.Cluster{Nodes: []corev1.Node{node("node-1", "general", "a")}, Pods: []corev1.Pod{p}, DisruptionBudgets: budgets}
}

func firstWorkload(t *testing.T, c capture.Cluster) scenario.Workload {
	t.Helper()
	return decoded(t, scenarioFile(c, "test", capture.Plain())).Spec.Workloads[0]
}

func TestContainersAreImported(t *testing.T) {
	t.Parallel()
	p := pod("shop", "web-1", "node-1", replicaSet("web"), "r.io/web:1", "r.io/logs:1", "r.io/baked:1")
	p.Spec.Containers[1].ImagePullPolicy, p.Spec.Containers[2].ImagePullPolicy = corev1.PullAlways, corev1.PullNever
	p.Spec.InitContainers = []corev1.Container{
		{Name: "migrate", Image: "r.io/web:1"},
		{Name: "envoy", Image: "r.io/envoy:1", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)},
	}
	p.Spec.Volumes = []corev1.Volume{{Name: "c0", VolumeSource: corev1.VolumeSource{Image: &corev1.ImageVolumeSource{Reference: "r.io/model:1"}}}}
	ran := &corev1.ContainerStateTerminated{StartedAt: metav1.Unix(100, 0), FinishedAt: metav1.Unix(107, 0)}
	p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "migrate", State: corev1.ContainerState{Terminated: ran}}}
	got := firstWorkload(t, oneWorkload(p))
	inits := []scenario.InitContainer{
		{Name: "migrate", Image: "r.io/web:1", Runs: scenario.Distribution{Constant: new(7 * time.Second)}},
		{Name: "envoy", Image: "r.io/envoy:1", RestartPolicy: scenario.RestartAlways},
	}
	if diff := cmp.Diff(inits, got.InitContainers); diff != "" {
		t.Errorf("init containers (-want +got):\n%s", diff)
	}
	containers := []scenario.Container{{Name: "c0", Image: "r.io/web:1"}, {Name: "c1", Image: "r.io/logs:1", ImagePullPolicy: scenario.Always}, {Image: "r.io/model:1"}}
	if diff := cmp.Diff(containers, got.Containers); diff != "" {
		t.Errorf("containers (-want +got):\n%s", diff)
	}
	if text := string(scenarioFile(oneWorkload(p), "test", capture.Anonymous([]byte("salt")))); strings.Contains(text, "migrate") || strings.Contains(text, "envoy") {
		t.Errorf("an anonymous file names a container:\n%s", text)
	}
}

func TestProtectionIsImported(t *testing.T) {
	t.Parallel()
	for annotation, want := range map[string]struct{ local, doNotDisrupt bool }{
		"team":                        {local: true},
		"karpenter.sh/do-not-disrupt": {local: true, doNotDisrupt: true},
		"cluster-autoscaler.kubernetes.io/safe-to-evict": {},
	} {
		p := pod("shop", "web-1", "node-1", replicaSet("web"), "web:1")
		p.Annotations, p.Status.Phase = map[string]string{annotation: "true"}, corev1.PodPending
		p.Spec.Volumes = []corev1.Volume{{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
		p.Spec.TerminationGracePeriodSeconds = new(int64(90))
		got := firstWorkload(t, oneWorkload(p))
		if got.LocalStorage != want.local || got.DoNotDisrupt != want.doNotDisrupt || got.TerminationGracePeriod != 0 { // the 90 s are only a limit
			t.Errorf("%s: localStorage %v, doNotDisrupt %v and %v to exit; want %+v and no time", annotation, got.LocalStorage, got.DoNotDisrupt, got.TerminationGracePeriod, want)
		}
	}
}

func TestPodDisruptionBudgetsAreImported(t *testing.T) {
	t.Parallel()
	budget := func(namespace, hash string, minAvailable intstr.IntOrString, expected int32) policyv1.PodDisruptionBudget {
		return policyv1.PodDisruptionBudget{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace},
			Spec:       policyv1.PodDisruptionBudgetSpec{MinAvailable: &minAvailable, Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"pod-template-hash": hash}}},
			Status:     policyv1.PodDisruptionBudgetStatus{ExpectedPods: expected},
		}
	}
	one, half := intstr.FromInt32(1), budget("shop", "abc", intstr.FromString("50%"), 1)
	tests := map[string]struct {
		budgets []policyv1.PodDisruptionBudget
		want    scenario.PodDisruptionBudget
	}{
		"of other pods": {budgets: []policyv1.PodDisruptionBudget{budget("ml", "abc", one, 1), budget("shop", "xyz", one, 1)}},
		"its own":       {[]policyv1.PodDisruptionBudget{half}, scenario.PodDisruptionBudget{MinAvailable: &scenario.Portion{Number: 50, Percent: true}}},
		"1 of 4 pods":   {[]policyv1.PodDisruptionBudget{budget("shop", "abc", one, 4)}, scenario.PodDisruptionBudget{MaxUnavailable: &scenario.Portion{Number: 3}}},
		"two":           {[]policyv1.PodDisruptionBudget{half, half}, scenario.PodDisruptionBudget{MaxUnavailable: &scenario.Portion{}}},
	}
	for name, tc := range tests {
		got := firstWorkload(t, oneWorkload(pod("shop", "web-1", "node-1", replicaSet("web"), "web:1"), tc.budgets...))
		if diff := cmp.Diff(tc.want, got.PodDisruptionBudget); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
