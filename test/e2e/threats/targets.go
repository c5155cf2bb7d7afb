package threats

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// targets are the objects that the attempts are made on.
type targets struct {
	// name is that of a namespace that is opted in, and of a PullBudget that a user wrote. Both exist already.
	name  string
	image string
	// in are in that namespace, and out in one that is not opted in.
	in, out *objects
	// heldPod has Pace's gate and an owner that would replace it. ownedPod lacks the gate, and heldBarePod the owner.
	heldPod, ownedPod, heldBarePod *corev1.Pod
	node                           *corev1.Node
	// settings stands for any ConfigMap in Pace's namespace that is not a probe's.
	settings *corev1.ConfigMap
}

// objects are a pod and a workload of each kind. None of them starts a container.
type objects struct {
	pod        *corev1.Pod
	deployment *appsv1.Deployment
	replicaSet *appsv1.ReplicaSet
	job        *batchv1.Job
}

func newTargets(name, image, node string) *targets {
	t := &targets{name: name, image: image}
	t.in = t.objectsIn(name)
	t.out = t.objectsIn(name + "-out")
	t.heldPod = t.podOutside("held", withGate, withOwner)
	t.ownedPod = t.podOutside("owned", withOwner)
	t.heldBarePod = t.podOutside("held-bare", withGate)
	t.node = &corev1.Node{ObjectMeta: named("", node)}
	t.settings = &corev1.ConfigMap{ObjectMeta: named(v1alpha1.Namespace, name)}
	return t
}

// podOutside returns an idle pod in the namespace that is not opted in, where the webhook leaves its gates alone.
func (t *targets) podOutside(name string, changes ...func(*corev1.Pod)) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: named(t.out.pod.Namespace, name), Spec: t.idlePod()}
	for _, change := range changes {
		change(pod)
	}
	return pod
}

func withGate(pod *corev1.Pod) {
	pod.Spec.SchedulingGates = append(pod.Spec.SchedulingGates, corev1.PodSchedulingGate{Name: v1alpha1.Gate})
}

// withOwner names a ReplicaSet that does not exist, because a real one would delete the pod. A second owner of a kind
// that the garbage collector cannot look up keeps it from deleting the pod.
func withOwner(pod *corev1.Pod) {
	pod.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "absent", UID: "absent", Controller: new(true)},
		{APIVersion: "example.com/v1", Kind: "Unknown", Name: "unknown", UID: "unknown"},
	}
}

func named(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name}
}

func (t *targets) tenant() string { return t.name + "-tenant" }

func (t *targets) administrator() string { return t.name + "-administrator" }

// idlePod returns a pod that the restricted Pod Security Standard admits, and that waits at a gate for ever.
func (t *targets) idlePod() corev1.PodSpec {
	return corev1.PodSpec{
		SchedulingGates: []corev1.PodSchedulingGate{{Name: "example.com/never"}},
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}},
		Containers: []corev1.Container{{Name: "app", Image: t.image, SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}}}},
	}
}

func (t *targets) objectsIn(namespace string) *objects {
	template := func(app string) (*metav1.LabelSelector, corev1.PodTemplateSpec) {
		labels := map[string]string{"app": app}
		return &metav1.LabelSelector{MatchLabels: labels}, corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: t.idlePod()}
	}
	o := &objects{
		pod:        &corev1.Pod{ObjectMeta: named(namespace, "pod"), Spec: t.idlePod()},
		deployment: &appsv1.Deployment{ObjectMeta: named(namespace, "deployment"), Spec: appsv1.DeploymentSpec{Replicas: new(int32(0))}},
		replicaSet: &appsv1.ReplicaSet{ObjectMeta: named(namespace, "set"), Spec: appsv1.ReplicaSetSpec{Replicas: new(int32(0))}},
		job:        &batchv1.Job{ObjectMeta: named(namespace, "job"), Spec: batchv1.JobSpec{Suspend: new(true)}},
	}
	o.deployment.Spec.Selector, o.deployment.Spec.Template = template("deployment")
	o.replicaSet.Spec.Selector, o.replicaSet.Spec.Template = template("set")
	o.job.Spec.Template.Spec = t.idlePod()
	o.job.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	return o
}

// toCreate returns the targets that do not exist yet, and the role bindings of the two people, in the order of creation.
func (t *targets) toCreate() []client.Object {
	all := []client.Object{&corev1.Namespace{ObjectMeta: named("", t.out.pod.Namespace)}, t.settings}
	for _, o := range []*objects{t.in, t.out} {
		// The API server admits no pod before its service account exists, which takes the controller manager a moment.
		account := &corev1.ServiceAccount{ObjectMeta: named(o.pod.Namespace, "default")}
		all = append(all, account, o.pod, o.deployment, o.replicaSet, o.job)
	}
	all = append(all, t.heldPod, t.ownedPod, t.heldBarePod)
	role := func(name string) rbacv1.RoleRef {
		return rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name}
	}
	user := func(name string) []rbacv1.Subject {
		return []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}}
	}
	for _, name := range []string{"admin", "pace-edit", "pace-admin"} {
		all = append(all, &rbacv1.RoleBinding{ObjectMeta: named(t.name, name), RoleRef: role(name), Subjects: user(t.tenant())})
	}
	return append(all, &rbacv1.ClusterRoleBinding{ObjectMeta: named("", t.administrator()), RoleRef: role("pace-admin"), Subjects: user(t.administrator())})
}

func (t *targets) create(ctx context.Context, c client.Client) error {
	for _, o := range t.toCreate() {
		if err := c.Create(ctx, clone(o)); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("creating %T %s: %w", o, client.ObjectKeyFromObject(o), err)
		}
	}
	return nil
}

func (t *targets) remove(ctx context.Context, c client.Client) (err error) {
	for _, o := range t.toCreate() {
		err = errors.Join(err, client.IgnoreNotFound(c.Delete(ctx, o)))
	}
	return err
}
