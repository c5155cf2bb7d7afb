package capture_test

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/simulate/scenario"
)

func planned(t *testing.T, c capture.Cluster, plan capture.Plan) scenario.Spec {
	t.Helper()
	text, err := plannedFile(c, "test", capture.Plain(), plan)
	if err != nil {
		t.Fatal(err)
	}
	return decoded(t, text).Spec
}

func TestARunningJobIsPartOfItsCronJob(t *testing.T) {
	t.Parallel()
	for job, workloads := range map[string]int{"report-29000000": 1, "report-by-hand": 2, "other-29000000": 2} {
		p := pod("shop", "p", "node-1", metav1.OwnerReference{Kind: "Job", Name: job}, "acme/report:1")
		c := oneWorkload(p)
		c.CronJobs = []batchv1.CronJob{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}, Spec: batchv1.CronJobSpec{Schedule: "@hourly"}}}
		c.CronJobs[0].Spec.JobTemplate.Spec.Template.Spec.Containers = p.Spec.Containers
		if got := planned(t, c, capture.Plan{}).Workloads; len(got) != workloads {
			t.Errorf("%s: the workloads are %+v, want %d", job, got, workloads)
		}
	}
}

// web has 4 pods on the usable nodes, and would grow to 40.
func TestALiveWorkloadStopsAtTheMaximumOfItsAutoscaler(t *testing.T) {
	t.Parallel()
	c := cluster()
	c.Autoscalers = []autoscalingv2.HorizontalPodAutoscaler{{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop"},
		Spec:       autoscalingv2.HorizontalPodAutoscalerSpec{ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{Kind: "Deployment", Name: "web"}, MaxReplicas: 12},
	}}
	spec := planned(t, c, capture.Plan{GrowBy: 10})
	if got := spec.Pods()["shop/web"]; got != 12 {
		t.Errorf("web grows to %d pods, want 12", got)
	}
}

func TestWhatALiveScenarioLacksIsNamed(t *testing.T) {
	t.Parallel()
	taint := func(c *capture.Cluster) {
		c.Nodes[3].Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
	}
	for name, tc := range map[string]struct {
		edit       func(*capture.Cluster)
		plan       capture.Plan
		notCounted string
	}{
		"a control plane and a pending replica": {edit: func(*capture.Cluster) {}, plan: capture.Plan{ReplaceNodes: true}},
		"a tainted worker in a scale-up":        {taint, capture.Plan{GrowBy: 2}, "TaintedPools"},
		"a worker that is not ready in a scale-up": {edit: func(c *capture.Cluster) {
			c.Nodes[3].Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}}
		}, plan: capture.Plan{GrowBy: 2}},
		"a tainted worker in a replacement": {taint, capture.Plan{ReplaceNodes: true}, "TaintedNodes"},
		"forbidden CronJobs":                {func(c *capture.Cluster) { c.UnreadWorkloads = []string{"CronJobs."} }, capture.Plan{}, "UnreadWorkloads"},
		"a workload without a node": {func(c *capture.Cluster) {
			c.Pods = append(c.Pods, pod("shop", "new-1", "", replicaSet("new"), "acme/new:1"))
		}, capture.Plan{}, "UnscheduledWorkloads"},
		"a DaemonSet on one node of three": {func(c *capture.Cluster) {
			c.Pods = append(c.Pods, pod("shop", "rare-1", "node-1", metav1.OwnerReference{Kind: "DaemonSet", Name: "rare"}, "acme/rare:1"))
		}, capture.Plan{}, "PartialDaemonSets"},
	} {
		c := cluster()
		tc.edit(&c)
		got := ""
		for _, a := range planned(t, c, tc.plan).Assumptions {
			if a.Weight == scenario.NotCounted {
				got += a.Code
			}
		}
		if got != tc.notCounted {
			t.Errorf("%s: not counted are %q, want %q", name, got, tc.notCounted)
		}
	}
}

// The API server fills in defaults, which say nothing.
func TestOnlyTheSettingsOfALiveWorkloadAreNamed(t *testing.T) {
	t.Parallel()
	p := pod("shop", "web-1", "node-1", replicaSet("web"), "acme/web:1")
	p.Spec.SchedulerName, p.Spec.Priority, p.Spec.PreemptionPolicy = corev1.DefaultSchedulerName, new(int32(0)), new(corev1.PreemptLowerPriority)
	p.Spec.Tolerations = []corev1.Toleration{{Key: corev1.TaintNodeNotReady}}
	c := oneWorkload(p)
	c.Deployments = []appsv1.Deployment{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: appsv1.DeploymentSpec{MinReadySeconds: 30}}}
	var got []string
	for _, a := range planned(t, c, capture.Plan{}).Assumptions {
		if strings.HasSuffix(a.Code, "Settings") {
			got = append(got, a.Objects...)
		}
	}
	if want := []string{"shop/web: minReadySeconds"}; !slices.Equal(got, want) {
		t.Errorf("the settings are %q, want %q", got, want)
	}
}
