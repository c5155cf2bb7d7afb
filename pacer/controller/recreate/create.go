package recreate

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// errChanged ends an attempt that began with an earlier template. The deletion is asked for again, and then finds the new one.
var errChanged = errors.New("the template has changed meanwhile")

// create creates the ReplicaSet of the template. It copies the template as unstructured data, because the Deployment controller
// recognizes its ReplicaSet by comparing every field, and a newer Kubernetes has fields that Pace does not know.
func (r *ReplicaSets) create(ctx context.Context, s state) error {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(workload.DeploymentKind))
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(s.deployment), live); err != nil {
		return fmt.Errorf("reading the Deployment: %w", err)
	}
	var d appsv1.Deployment
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &d); err != nil {
		return fmt.Errorf("reading the Deployment: %w", err)
	}
	if d.UID != s.deployment.UID || !workload.SameTemplate(&d, &s.deployment.Spec.Template) {
		return errChanged
	}
	set := emptySetOf(&d)
	gate.Await(set, s.leaving)
	object, err := withTemplateSpec(set, live)
	if err != nil {
		return fmt.Errorf("copying the template: %w", err)
	}
	// The other replica of Pace chooses the same name.
	if err := r.Writer.Create(ctx, object, client.FieldOwner(v1alpha1.FieldManager)); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("creating ReplicaSet %s: %w", set.Name, err)
	}
	return nil
}

// emptySetOf returns the ReplicaSet that the Deployment controller would create, but without replicas and annotations. The controller
// adds the revision.
func emptySetOf(d *appsv1.Deployment) *appsv1.ReplicaSet {
	hash := hashOf(d)
	withHash := func(labels map[string]string) map[string]string {
		all := map[string]string{}
		maps.Copy(all, labels)
		all[appsv1.DefaultDeploymentUniqueLabelKey] = hash
		return all
	}
	selector := d.Spec.Selector.DeepCopy()
	selector.MatchLabels = withHash(selector.MatchLabels)
	template := d.Spec.Template
	template.Labels = withHash(template.Labels)
	// blockOwnerDeletion would need a permission on the Deployment's finalizers in some clusters.
	owner := metav1.OwnerReference{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: workload.DeploymentKind, Name: d.Name, UID: d.UID, Controller: new(true)}
	return &appsv1.ReplicaSet{
		TypeMeta:   metav1.TypeMeta{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: workload.ReplicaSetKind},
		ObjectMeta: metav1.ObjectMeta{Namespace: d.Namespace, Name: d.Name + "-" + hash, Labels: template.Labels, OwnerReferences: []metav1.OwnerReference{owner}},
		Spec:       appsv1.ReplicaSetSpec{Replicas: new(int32(0)), MinReadySeconds: d.Spec.MinReadySeconds, Selector: selector, Template: template},
	}
}

// hashOf returns a pod-template-hash in the format of Kubernetes. It covers the UID, so that it differs from that of a ReplicaSet which
// an earlier Deployment of this name has left.
func hashOf(d *appsv1.Deployment) string {
	hash := fnv.New32a()
	fmt.Fprint(hash, d.UID, inspect.Digest(&d.Spec.Template))
	return rand.SafeEncodeString(fmt.Sprint(hash.Sum32()))
}

func withTemplateSpec(set *appsv1.ReplicaSet, deployment *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	path := []string{"spec", "template", "spec"}
	fields, errSet := runtime.DefaultUnstructuredConverter.ToUnstructured(set)
	spec, _, errSpec := unstructured.NestedMap(deployment.Object, path...)
	if err := errors.Join(errSet, errSpec); err != nil {
		return nil, err
	}
	return &unstructured.Unstructured{Object: fields}, unstructured.SetNestedMap(fields, spec, path...)
}
