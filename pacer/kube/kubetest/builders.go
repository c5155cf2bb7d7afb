// Package kubetest builds the objects that the tests of pacer/kube share.
package kubetest

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// Start is when every test begins.
var Start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func Node(name string, edit ...func(*corev1.Node)) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{
		corev1.LabelHostname: name, corev1.LabelTopologyZone: "a"}}}
	n.Status.NodeInfo.BootID = "boot-" + name
	n.Status.NodeInfo.ContainerRuntimeVersion = "containerd://2.1.4"
	for _, e := range edit {
		e(n)
	}
	return n
}

func Namespace(name string, edit ...func(*corev1.Namespace)) *corev1.Namespace {
	n := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name,
		Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled, corev1.LabelMetadataName: name}}}
	for _, e := range edit {
		e(n)
	}
	return n
}

func Budget(name, registry string, edit ...func(*v1alpha1.PullBudget)) v1alpha1.PullBudget {
	b := v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(Start)}}
	b.Spec.Registry = registry
	for _, e := range edit {
		e(&b)
	}
	return b
}

func Policy(name string, edit ...func(*v1alpha1.PacePolicy)) v1alpha1.PacePolicy {
	p := v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(Start)}}
	for _, e := range edit {
		e(&p)
	}
	return p
}

// Pod returns pod number i of a revision of Deployment shop/web. It is held.
func Pod(hash string, i int, edit ...func(*corev1.Pod)) *corev1.Pod {
	name := fmt.Sprintf("web-%s-%d", hash, i)
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: name, UID: types.UID("uid-" + name),
		Labels:            map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: hash},
		CreationTimestamp: metav1.NewTime(Start.Add(time.Duration(i) * time.Second)),
		OwnerReferences:   []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web-" + hash, Controller: new(true)}},
	}}
	p.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/web:" + hash, ImagePullPolicy: corev1.PullIfNotPresent}}
	gate.Hold(p, Start, time.Hour)
	for _, e := range edit {
		e(p)
	}
	return p
}

func Ungated(p *corev1.Pod) { gate.Release(p, gate.ReleaseOptions{}) }

func Bound(node string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		Ungated(p)
		p.Spec.NodeName = node
	}
}

func Running(node string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		Bound(node)(p)
		p.Status.Phase = corev1.PodRunning
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1",
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	}
}

func Waiting(reason, message string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app",
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
	}
}

func Ended(reason string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app",
			State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: reason, ExitCode: 137}}}}
	}
}

func ReplicaSet(hash string, revision, replicas, ready int, created time.Duration) *appsv1.ReplicaSet {
	rs := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "web-" + hash, CreationTimestamp: metav1.NewTime(Start.Add(created)),
		Annotations:     map[string]string{"deployment.kubernetes.io/revision": fmt.Sprint(revision)},
		OwnerReferences: []metav1.OwnerReference{{Kind: "Deployment", Name: "web", Controller: new(true)}},
	}}
	rs.Spec.Replicas = new(int32(replicas))
	rs.Status.ReadyReplicas = int32(ready)
	return rs
}

func Deployment(replicas int, complete bool, edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
	d.Spec.Replicas = new(int32(replicas))
	reason := "ReplicaSetUpdated"
	if complete {
		reason = "NewReplicaSetAvailable"
	}
	d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: reason}}
	for _, e := range edit {
		e(d)
	}
	return d
}

func Listing(images ...string) func(*corev1.Node) {
	return func(n *corev1.Node) {
		for _, image := range images {
			n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{image}})
		}
	}
}

func WithCRIO(n *corev1.Node) { n.Status.NodeInfo.ContainerRuntimeVersion = "cri-o://1.34" }

func NoSchedule(key string) corev1.Taint {
	return corev1.Taint{Key: key, Effect: corev1.TaintEffectNoSchedule}
}

func NodePool(name string, template map[string]any) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": template}}}
	u.SetAPIVersion("karpenter.sh/v1")
	u.SetKind("NodePool")
	u.SetName(name)
	return u
}

// DaemonSet returns DaemonSet kube-system/NAME, which runs acme/NAME:1 on every node.
func DaemonSet(name string, edit ...func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	d := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: name}}
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "acme/" + name + ":1"}}
	for _, e := range edit {
		e(d)
	}
	return d
}

// LoginBudget returns a PullBudget for pulls from Docker Hub with a login.
func LoginBudget(edit func(*v1alpha1.BudgetMatch)) v1alpha1.PullBudget {
	return Budget("login", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Identity = v1alpha1.Credentials
		b.Spec.Credentials = &v1alpha1.BudgetCredentials{SecretName: "hub"}
		b.Spec.Match = &v1alpha1.BudgetMatch{}
		edit(b.Spec.Match)
	})
}

func WithSecrets(names ...string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		for _, n := range names {
			p.Spec.ImagePullSecrets = append(p.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: n})
		}
	}
}

// HeldDeployment returns a Deployment of 4 pods with changed fields. Its newest template is that of
// revision 2, and it last progressed at start.
func HeldDeployment(edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	return Deployment(4, false, append([]func(*appsv1.Deployment){func(d *appsv1.Deployment) {
		d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType, RollingUpdate: &appsv1.RollingUpdateDeployment{
			MaxUnavailable: new(intstr.FromString("25%")), MaxSurge: new(intstr.FromString("25%"))}}
		d.Spec.ProgressDeadlineSeconds = new(int32(600))
		d.Spec.Template.Spec.Containers = Pod("b", 0).Spec.Containers
		d.Annotations = map[string]string{"deployment.kubernetes.io/revision": "2"}
		d.Status.Conditions[0].LastUpdateTime = metav1.NewTime(Start)
		gate.Override(d, true, nil)
	}}, edit...)...)
}
