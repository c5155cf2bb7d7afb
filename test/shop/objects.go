// Package shop has the objects that most tests use: namespace shop with Deployment web and Job seed. Their images are on
// Docker Hub.
//
// It runs nothing.
package shop

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// Cluster returns a builder for a client of a cluster in memory that has these objects.
func Cluster(objects ...client.Object) *fake.ClientBuilder {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			panic(err) // cannot happen: the types are fixed
		}
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
}

// Start is when each test begins.
var Start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// Budget returns a PullBudget that declares a limit for Docker Hub, in pulls a minute.
func Budget(pulls int64) *v1alpha1.PullBudget {
	b := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub", UID: "hub", Generation: 1}}
	b.Spec.Registry = "docker.io"
	b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: pulls, Window: &metav1.Duration{Duration: time.Minute}}
	return b
}

// Policy returns a PacePolicy with all defaults.
func Policy() *v1alpha1.PacePolicy {
	return &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default", UID: "default", Generation: 1}}
}

// Namespace returns namespace shop, which Pace paces.
func Namespace(annotations map[string]string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Annotations: annotations,
		Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}}}
}

// Node returns a node with its hostname label.
func Node(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}}
}

// Pod returns pod number i of Deployment shop/web, which is held.
func Pod(i int, edit ...func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: fmt.Sprintf("web-v1-%d", i), UID: types.UID(fmt.Sprint("uid-", i)),
		Labels:            map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: "v1"},
		CreationTimestamp: metav1.NewTime(Start.Add(time.Duration(i-100) * time.Second)),
		OwnerReferences:   []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-v1", UID: "rs", Controller: new(true)}},
	}}
	p.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/web:1"}}
	gate.Hold(p, Start, time.Hour)
	for _, e := range edit {
		e(p)
	}
	return p
}

// Job returns Job shop/seed with n pods in parallel.
func Job(n int32, edit ...func(*batchv1.Job)) *batchv1.Job {
	j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "seed", UID: "job", CreationTimestamp: metav1.NewTime(Start)}}
	j.Spec.Parallelism, j.Spec.Completions = &n, &n
	j.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/seed:1"}}
	for _, e := range edit {
		e(j)
	}
	return j
}

// Within gives a Job a deadline.
func Within(seconds int64) func(*batchv1.Job) {
	return func(j *batchv1.Job) { j.Spec.ActiveDeadlineSeconds = &seconds }
}
