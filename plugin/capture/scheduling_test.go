package capture_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/simulate/scenario"
)

// imported returns the file of a cluster, and the workload of that name in it.
func imported(t *testing.T, c capture.Cluster, name string) (string, scenario.Workload) {
	t.Helper()
	text := scenarioFile(c, "monday", capture.Plain())
	all := decoded(t, text).Spec.Workloads
	i := slices.IndexFunc(all, func(w scenario.Workload) bool { return w.Name == name })
	if i < 0 {
		t.Fatalf("there is no workload %s:\n%s", name, text)
	}
	return string(text), all[i]
}

func TestSpreadRulesAreImported(t *testing.T) {
	t.Parallel()
	own := &metav1.LabelSelector{MatchLabels: map[string]string{"pod-template-hash": "abc"}}
	others := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}}
	c := cluster()
	for i := range c.Pods {
		spec := &c.Pods[i].Spec
		spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 2, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: own},
			{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: own},
			{TopologyKey: "rack", MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: own},
		}
		spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
				{TopologyKey: corev1.LabelHostname, LabelSelector: own}, {TopologyKey: corev1.LabelHostname, LabelSelector: others},
			},
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
				{PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelTopologyZone, LabelSelector: own}},
			},
		}}
	}
	text, web := imported(t, c, "shop/web")
	constraints := []scenario.SpreadConstraint{
		{TopologyKey: scenario.ZoneKey, MaxSkew: 2, WhenUnsatisfiable: scenario.DoNotSchedule},
		{TopologyKey: scenario.HostnameKey, MaxSkew: 1, WhenUnsatisfiable: scenario.ScheduleAnyway},
	}
	terms := []scenario.AntiAffinityTerm{{TopologyKey: scenario.HostnameKey}, {TopologyKey: scenario.ZoneKey, Preferred: true}}
	if diff := cmp.Diff(constraints, web.TopologySpreadConstraints) + cmp.Diff(terms, web.PodAntiAffinity); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if !strings.Contains(text, "# Left out: a spread rule with a topology key other than hostname and zone, a spread rule about other pods.") {
		t.Errorf("the file does not say what it leaves out:\n%s", text)
	}

	delete(c.Nodes[3].Labels, corev1.LabelTopologyZone)
	if text, web = imported(t, c, "shop/web"); len(web.TopologySpreadConstraints) != 1 || !strings.Contains(text, "some nodes have no zone") {
		t.Errorf("a constraint over zones is not left out for a pool without zones:\n%s", text)
	}
}

func TestDaemonSetsAreImportedWithTheirStrategy(t *testing.T) {
	t.Parallel()
	c := cluster()
	c.Pods = slices.DeleteFunc(c.Pods, func(p corev1.Pod) bool { return p.Name == "agent-3" }) // the one in the pool gpu
	c.DaemonSets = []appsv1.DaemonSet{{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "agent"}}}
	c.DaemonSets[0].Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: new(intstr.FromString("10%"))}
	text, agent := imported(t, c, "kube-system/agent/daemonset")
	want := scenario.Strategy{MaxUnavailable: scenario.Portion{Number: 10, Percent: true}}
	if agent.Kind != scenario.DaemonSet || agent.Strategy != want || !slices.Equal(agent.NodePools, []string{"general-m6i.large"}) {
		t.Errorf("the workload is %+v, want a DaemonSet of the general pool with %+v", agent, want)
	}
	if strings.Contains(text, `daemonSets: ["`) {
		t.Errorf("the DaemonSet is also an image of its pool:\n%s", text)
	}
}

// Without permission to read a kubelet's configuration, the node's version and labels tell whether it pulls in parallel.
func TestManagedNodesPullInParallel(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		version, label string
		parallel       bool
	}{
		{"v1.34.1-eks-113cf36", "other", true},
		{"v1.31.0", "kubernetes.azure.com/cluster", true},
		{"v1.30.9", "kubernetes.azure.com/cluster", false},
		{"v1.34.1", "other", false},
	} {
		n := node("a", "general", "eu-1a")
		n.Status.NodeInfo.KubeletVersion, n.Labels[tc.label] = tc.version, "x"
		s := decoded(t, scenarioFile(capture.Cluster{Nodes: []corev1.Node{n}, Pods: []corev1.Pod{pod("x", "p", "a", replicaSet("r"), "busybox")}}, "managed", capture.Plain()))
		if got := s.Spec.NodePools[0].Kubelet; got.SerializeImagePulls == tc.parallel {
			t.Errorf("%s with the label %s has %+v, want parallel pulls: %v", tc.version, tc.label, got, tc.parallel)
		}
	}
}
