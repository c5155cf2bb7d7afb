package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
)

const managedPoolLabel = "eks.amazonaws.com/nodegroup"

// onePerNode returns a Deployment without pods, whose host port keeps its pods apart.
func onePerNode(name string, edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := deployment(name)
	d.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}}
	for _, e := range edit {
		e(d)
	}
	return d
}

// runningPodOf returns a running pod that a workload owns directly.
func runningPodOf(kind, name string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: name + "-0",
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: name, Controller: new(true)}},
		},
		Spec: corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "app", Image: "docker.io/acme/db:1"}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
			{Name: "app", Ready: true, ImageID: "sha256:1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}},
	}
}

// unguardedBy runs a command, and returns the unguarded workloads by reason, and what could not be told.
func (h *harness) unguardedBy(wantCode int, args ...string) (byReason map[string][]string, unknown string) {
	h.t.Helper()
	h.expect(h.run(append(args, "-o", "json")...), wantCode)
	var answer struct{ Guard view.ScaleUpGuard }
	if err := json.Unmarshal(h.out.Bytes(), &answer); err != nil {
		h.t.Fatal(err)
	}
	byReason = map[string][]string{}
	for _, u := range answer.Guard.Unguarded {
		byReason[u.Reason] = u.Objects
	}
	return byReason, answer.Guard.Unknown
}

func TestDoctorNamesUnguardedWorkloadsOnlyWhereItMatters(t *testing.T) {
	t.Parallel()
	karpenter := []unstructured.Unstructured{karpenterPool("general")}
	plainNode := poolNode("a", "rack", "1")
	mirrored := budget(50)
	mirrored.Spec.Mirrors = []string{"mirror.example"}
	unlimited := budget(50)
	unlimited.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/anonymous", Grade: "Never", Unlimited: true}}
	autoscalerStatus := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "cluster-autoscaler-status"}}
	autoscalerPod := runningPodOf("ReplicaSet", "autoscaler")
	autoscalerPod.Namespace = "ops"
	autoscalerPod.Spec.Containers[0].Image = "registry.k8s.io/autoscaling/cluster-autoscaler:v1.34.3"
	recreated := deployment("legacy")
	recreated.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
	// Each cluster also has shop/api, which can be guarded, and shop/edge, which cannot.
	edge := map[string][]string{"OnePodPerNode": {"shop/edge"}}
	unseen := map[string][]string{"OnePodPerNode": {"shop/edge"}, "AutoscalerUnknown": {"shop/api"}}
	for name, tc := range map[string]struct {
		pools   []unstructured.Unstructured
		objects []client.Object
		want    map[string][]string
	}{
		"Karpenter":                     {karpenter, []client.Object{budget(50), plainNode}, edge},
		"cluster-autoscaler":            {nil, []client.Object{budget(50), plainNode, autoscalerStatus}, edge},
		"managed nodes":                 {nil, []client.Object{budget(50), poolNode("a", managedPoolLabel, "workers")}, unseen},
		"an autoscaler without status":  {nil, []client.Object{budget(50), plainNode, autoscalerPod}, unseen},
		"a cluster of fixed size":       {nil, []client.Object{budget(50), plainNode}, map[string][]string{}},
		"a mirror":                      {karpenter, []client.Object{mirrored, plainNode}, map[string][]string{}},
		"a registry without rate limit": {karpenter, []client.Object{unlimited, plainNode}, map[string][]string{}},
		"workloads that do not matter": {karpenter, []client.Object{
			budget(50), plainNode, runningPodOf("DaemonSet", "agent"),
			onePerNode("not-opted-in", func(d *appsv1.Deployment) { d.Namespace = "other" }),
			onePerNode("other-registry", func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "ghcr.io/acme/api:1" }),
			onePerNode("fixed-pool", func(d *appsv1.Deployment) { d.Spec.Template.Spec.NodeSelector = map[string]string{"rack": "1"} }),
		}, edge},
		"workloads that never wait": {
			karpenter, []client.Object{budget(50), plainNode, runningPodOf("StatefulSet", "db"), recreated},
			map[string][]string{"OnePodPerNode": {"shop/edge"}, "NeverHeld": {"shop/legacy", "shop/statefulset/db"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := pacedCluster(onePerNode("edge"))
			for _, o := range tc.objects {
				objects = append(objects, o.DeepCopyObject().(client.Object))
			}
			h := newHarness(t, listing(tc.pools...), objects...)
			got, unknown := h.unguardedBy(ExitOK, "doctor", "--replay=false")
			if diff := cmp.Diff(tc.want, got); diff != "" || unknown != "" {
				t.Errorf("unknown: %q; unguarded (-want +got):\n%s", unknown, diff)
			}
			if h.expect(h.run("doctor", "--replay=false"), ExitOK, "HEALTHY"); len(tc.want) == 0 {
				h.expectNone("scale-up")
			}
		})
	}
}

func TestDoctorNamesOnlyTheWorkloadThatItWasAskedAbout(t *testing.T) {
	t.Parallel()
	objects := pacedCluster(budget(50), poolNode("a", inspect.LabelNodePool, "general"), onePerNode("edge"), onePerNode("proxy"))
	h := newHarness(t, listing(karpenterPool("general")), objects...)
	h.expect(h.run("doctor", "deploy/edge"), ExitOK, "would not guard 1 of 1 workload", "shop/edge, because", "make the rule a preference")
	h.expectNone("shop/proxy")
	for _, target := range []string{"deploy/api", "node/a"} {
		h.expect(h.run("doctor", target), ExitOK)
		h.expectNone("scale-up")
	}
}

func TestAnAutoscalerThatCannotBeReadIsNotCalledMissing(t *testing.T) {
	t.Parallel()
	for name, failure := range map[string]error{
		"forbidden": apierrors.NewForbidden(corev1.Resource("configmaps"), "cluster-autoscaler-status", errors.New("denied")),
		"failing":   apierrors.NewInternalError(errors.New("etcd")),
	} {
		hooks := listing()
		hooks.Get = func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if key.Name == "cluster-autoscaler-status" {
				return failure
			}
			return c.Get(ctx, key, obj, opts...)
		}
		h := newHarness(t, hooks, pacedCluster(nodesBudget(50), poolNode("a", managedPoolLabel, "workers"), onePerNode("edge"))...)
		for _, args := range [][]string{{"doctor", "--replay=false"}, {"check", "scaleup", "workers", "--nodes", "1"}} {
			got, unknown := h.unguardedBy(ExitOK, args...)
			if diff := cmp.Diff(map[string][]string{"OnePodPerNode": {"shop/edge"}}, got); diff != "" || unknown == "" {
				t.Errorf("%s, %s: unknown is %q, want a reason; unguarded (-want +got):\n%s", name, args[0], unknown, diff)
			}
			h.expect(h.run(append(args, "-o", "table")...), ExitOK, "cannot tell whether Pace sees an autoscaler")
		}
	}
}

func TestCheckScaleUpNamesTheUnguardedWorkloadsOfItsPool(t *testing.T) {
	t.Parallel()
	selecting := func(key, pool string) func(*appsv1.Deployment) {
		return func(d *appsv1.Deployment) { d.Spec.Template.Spec.NodeSelector = map[string]string{key: pool} }
	}
	onWorkers := deployment("batch")
	selecting(managedPoolLabel, "workers")(onWorkers)
	objects := pacedCluster(nodesBudget(2), agents(), poolNode("a", managedPoolLabel, "workers"), onWorkers, onePerNode("anywhere"),
		onePerNode("edge", selecting(inspect.LabelNodePool, "general")), onePerNode("train", selecting(inspect.LabelNodePool, "gpu")))
	h := newHarness(t, listing(karpenterPool("general"), karpenterPool("gpu")), objects...)
	for pool, want := range map[string]map[string][]string{
		"general": {"OnePodPerNode": {"shop/anywhere", "shop/edge"}},
		"gpu":     {"OnePodPerNode": {"shop/anywhere", "shop/train"}},
		"workers": {"OnePodPerNode": {"shop/anywhere"}, "AutoscalerUnknown": {"shop/batch"}},
	} {
		// Each node pulls the two images of the DaemonSet, so the quota of 2 covers one node.
		for nodes, code := range map[string]int{"1": ExitOK, "2": ExitHold} {
			got, _ := h.unguardedBy(code, "check", "scaleup", pool, "--nodes", nodes)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", pool, diff)
			}
		}
	}
}
