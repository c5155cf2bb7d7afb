package drain

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

var began = time.Date(2026, 3, 2, 14, 10, 0, 0, time.UTC)

// node returns a ready node with 1 CPU. Those whose name begins with "old" are replaced.
func node(name string, edit ...func(*corev1.Node)) corev1.Node {
	n := corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), Labels: map[string]string{corev1.LabelHostname: name}, CreationTimestamp: metav1.NewTime(began.Add(time.Minute))}}
	if strings.HasPrefix(name, "old") {
		n.CreationTimestamp = metav1.NewTime(began)
	}
	gate.MarkUpgrade(&n, began)
	n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("1Gi"), corev1.ResourcePods: resource.MustParse("10")}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	n.Status.Images = []corev1.ContainerImage{{Names: []string{"registry.k8s.io/pause:3.10"}}}
	for _, e := range edit {
		e(&n)
	}
	return n
}

func inZone(zone string) func(*corev1.Node) {
	return func(n *corev1.Node) { n.Labels[corev1.LabelTopologyZone] = zone }
}

func having(app string) func(*corev1.Node) {
	return func(n *corev1.Node) {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{"docker.io/acme/" + app + ":1"}})
	}
}

// pod returns a ready pod of an app that takes 600 of a node's 1,000 millicores.
func pod(app, node string, edit ...func(*corev1.Pod)) corev1.Pod {
	p := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: app + "-" + node, UID: types.UID(app + node), Labels: map[string]string{"app": app}, CreationTimestamp: metav1.NewTime(began),
		OwnerReferences: []metav1.OwnerReference{{Kind: "StatefulSet", Name: app, Controller: new(true)}}}}
	p.Spec = corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "app", Image: "docker.io/acme/" + app + ":1",
		Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("600m")}}}}}
	p.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}}
	for _, e := range edit {
		e(&p)
	}
	return p
}

func notReady(p *corev1.Pod) { p.Status.Conditions = nil }

func small(p *corev1.Pod) {
	p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")}
}

func runsOnce(p *corev1.Pod) {
	p.Spec.RestartPolicy, p.OwnerReferences[0].Kind = corev1.RestartPolicyNever, "TaskRun"
}

func ofDaemonSet(p *corev1.Pod) { p.OwnerReferences[0].Kind = "DaemonSet" }

// ahead returns the PrePulls that bring an app's image from an old node to a new one.
func ahead(app, from, to string, edit func(*v1alpha1.PrePullStatus)) v1alpha1.PrePull {
	old, moving := node(from), pod(app, from)
	p := prePullsOf(&old, []lack{{&moving, to}})[0]
	edit(&p.Status)
	return *p
}

func finished(s *v1alpha1.PrePullStatus) { s.FinishedAt = new(metav1.NewTime(began)) }

func TestNext(t *testing.T) {
	t.Parallel()
	budget := policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}},
		Status: policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: 1}}
	for name, tc := range map[string]struct {
		cluster Cluster
		pays    int // for so many nodes the limits pay
		// want has for each old node its state, what is done, and a part of the reason.
		want []string
	}{
		"images go first": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1")}}, 1,
			[]string{"images, to new-1"}},
		"images are there": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1", having("web"))}, Pods: []corev1.Pod{pod("web", "old-1")}}, 0,
			[]string{"draining, drain"}},
		"images are on their way": {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2"), node("new-1"), node("new-2")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "old-2")},
			PrePulls: []v1alpha1.PrePull{ahead("web", "old-1", "new-1", func(*v1alpha1.PrePullStatus) {})}}, 2, []string{"images", "waiting"}},
		"images have come": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1")},
			PrePulls: []v1alpha1.PrePull{ahead("web", "old-1", "new-1", finished)}}, 0, []string{"draining, drain"}},
		"the new node is gone": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-2")}, Pods: []corev1.Pod{pod("web", "old-1")},
			PrePulls: []v1alpha1.PrePull{ahead("web", "old-1", "new-1", finished)}}, 1, []string{"images, drop, to new-2"}},
		"as many as the limits pay for": {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2"), node("old-3"), node("new-1"), node("new-2"), node("new-3")},
			Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "old-2"), pod("db", "old-3")}}, 2, []string{"images, to new-1", "images, to new-2", "waiting"}},
		"a limit that is used up": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1")}}, 0, []string{"waiting: used up"}},
		"no room":                 {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "old-2")}}, 2, []string{"images, to new-1", "waiting, no room: no new node has capacity for pod shop/api-old-2"}},
		"an autoscaler makes room": {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "old-2")}, Autoscaler: true}, 2,
			[]string{"draining, drain", "waiting"}},
		"a pod waits for that room": {Cluster{Nodes: []corev1.Node{node("old-1")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "")}, Autoscaler: true}, 1, []string{"waiting, no room"}},
		"room is given once":        {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("api", "")}}, 1, []string{"waiting, no room"}},
		"the zone of its volumes": {Cluster{Nodes: []corev1.Node{node("old-1", inZone("b")), node("new-1", inZone("a")), node("new-2", inZone("b"))}, Pods: []corev1.Pod{pod("web", "old-1")}}, 1,
			[]string{"images, to new-2"}},
		"one new node for one old": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1"), node("new-2")}, Pods: []corev1.Pod{pod("web", "old-1", small), pod("api", "old-1", small)}}, 1,
			[]string{"images, to new-1"}},
		"a service without a budget": {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2"), node("new-1", having("web")), node("new-2", having("web"))}, Pods: []corev1.Pod{pod("web", "old-1"), pod("web", "old-2")}}, 2,
			[]string{"draining, drain", "waiting: one node at a time"}},
		"a service with a budget": {Cluster{Nodes: []corev1.Node{node("old-1"), node("old-2"), node("new-1", having("web")), node("new-2", having("web"))}, Pods: []corev1.Pod{pod("web", "old-1"), pod("web", "old-2")},
			Budgets: []policyv1.PodDisruptionBudget{budget}}, 2, []string{"draining, drain", "draining, drain"}},
		"a service that still starts": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1", having("web")), node("new-2")}, Pods: []corev1.Pod{pod("web", "old-1"), pod("web", "new-2", notReady)}}, 2,
			[]string{"waiting: one node at a time"}},
		"a step of a pipeline": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1", having("build"))}, Pods: []corev1.Pod{pod("build", "old-1", runsOnce)}}, 1,
			[]string{"waiting: pod shop/build-old-1 has to finish first"}},
		"a pod that its owner protects": {Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1", having("web"))}, Pods: []corev1.Pod{pod("web", "old-1", func(p *corev1.Pod) {
			p.Annotations = map[string]string{"karpenter.sh/do-not-disrupt": "true"}
		})}}, 1, []string{"waiting: pod shop/web-old-1 is protected by the annotation karpenter.sh/do-not-disrupt"}},
		"nothing runs there": {Cluster{Nodes: []corev1.Node{node("old-1")}}, 0, []string{"draining"}},
		"only its own pods are left": {Cluster{Nodes: []corev1.Node{node("old-1", gate.Cordon), node("new-1")}, Pods: []corev1.Pod{pod("agent", "old-1", ofDaemonSet)}, PrePulls: []v1alpha1.PrePull{ahead("web", "old-1", "new-1", finished)}}, 0,
			[]string{"empty, drop"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.cluster.Now, tc.cluster.Pool = began.Add(time.Minute), func(*corev1.Node) bool { return true }
			tc.cluster.Affordable = func() (int, string) {
				if tc.pays == 0 {
					return 0, "used up"
				}
				return tc.pays, ""
			}
			steps := Next(tc.cluster)
			if len(steps) != len(tc.want) {
				t.Fatalf("%d steps, want %d", len(steps), len(tc.want))
			}
			for i, step := range steps {
				want, why, _ := strings.Cut(tc.want[i], ": ")
				if got := describe(step); got != want || !strings.Contains(step.Why, why) {
					t.Errorf("%s: %s, since %q; want %s", step.Name, got, step.Why, tc.want[i])
				}
			}
		})
	}
}

// A node that is drained names the budget that keeps its pods. Pods that are not ready may often go all the same.
func TestABudgetIsNamedOnlyIfItKeepsAPod(t *testing.T) {
	t.Parallel()
	always := policyv1.AlwaysAllow
	for name, tc := range map[string]struct {
		healthy int32
		policy  *policyv1.UnhealthyPodEvictionPolicyType
		edit    func(*corev1.Pod)
		kept    bool
	}{
		"ready":                              {2, nil, func(*corev1.Pod) {}, true},
		"not ready, enough others are":       {2, nil, notReady, false},
		"not ready, too few are":             {1, nil, notReady, true},
		"not ready, which the budget spares": {1, &always, notReady, false},
		"ready, though":                      {1, &always, func(*corev1.Pod) {}, true},
	} {
		b := policyv1.PodDisruptionBudget{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}, UnhealthyPodEvictionPolicy: tc.policy},
			Status: policyv1.PodDisruptionBudgetStatus{CurrentHealthy: tc.healthy, DesiredHealthy: 2, ExpectedPods: 3}}
		steps := Next(Cluster{Nodes: []corev1.Node{node("old-1"), node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1", tc.edit)}, Budgets: []policyv1.PodDisruptionBudget{b},
			Now: began.Add(time.Minute), Pool: func(*corev1.Node) bool { return true }, Draining: map[string]bool{"old-1": true}})
		if kept := strings.Contains(steps[0].Why, "allows no eviction"); kept != tc.kept {
			t.Errorf("%s: it waits for %q; want a budget: %t", name, steps[0].Why, tc.kept)
		}
	}
}

// describe returns the state of a node, and what a step does about it.
func describe(step Step) string {
	text := step.State
	if step.NoRoom {
		text += ", no room"
	}
	if len(step.Drop) > 0 {
		text += ", drop"
	}
	if step.Request {
		text += ", request"
	}
	if step.Drain {
		text += ", drain"
	}
	for _, p := range step.Bring {
		text += ", to " + p.Spec.NodeSelector[corev1.LabelHostname]
	}
	return text
}
